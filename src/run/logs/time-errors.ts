/** Finds the times of a log that make it unfit for a check. Several files need no times, and are not sorted. */

import { defined } from '../../base/assert.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { quoteValue } from '../../scenario/values/wording.ts';
import type { CheckOptions } from './check.ts';
import { deadlinesOfLog } from './deadlines.ts';
import { timeForms } from './line.ts';
import type { Recording } from './recording.ts';

/** The recording must be sorted by time. */
export function findTimeError(recording: Recording, options: CheckOptions): ScenarioError | undefined {
  const { latencyMs: eachMs, percentiles = [] } = deadlinesOfLog(recording.options, options);
  const limitsMs = [eachMs ?? [], percentiles.map(({ limitUs }) => limitUs / 1_000)].flat();
  // A limit with a fraction of a second asks most of the times.
  const latencyMs = limitsMs.find((ms) => ms % 1_000 !== 0) ?? limitsMs[0];
  if (!recording.hasClock) return findMissingTime(recording, latencyMs);
  return findCoarseTime(recording, latencyMs) ?? findEarlyDelivery(recording);
}

/** In whole seconds, a delivery after 10 ms may seem to take a second, and so miss a limit of 500 ms. */
function findCoarseTime({ firstCoarseTime }: Recording, latencyMs: number | undefined): ScenarioError | undefined {
  if (firstCoarseTime === undefined || latencyMs === undefined || latencyMs % 1_000 === 0) return undefined;
  const message = `"timestamp" has whole seconds, which cannot show a latency limit of ${latencyMs} ms`;
  return errorAt(firstCoarseTime, message, 'log milliseconds, as `winston.format.timestamp()` does without a format');
}

/** Under a latency limit, a line without a time could hide a late message. */
function findMissingTime(recording: Recording, latencyMs: number | undefined): ScenarioError | undefined {
  const { files, firstUntimedSeq } = recording;
  if (latencyMs === undefined || files.length > 1 || firstUntimedSeq === undefined) return undefined;
  const location = { ...recording.locationOf(firstUntimedSeq), column: 1 };
  return errorAt(location, '"time" is missing, and a latency limit needs it on every line', timeForms);
}

/** A delivery before its broadcast shows that the times do not give the order of events. */
function findEarlyDelivery(recording: Recording): ScenarioError | undefined {
  for (let seq = 0; seq < recording.length; seq++) {
    for (const message of recording.messagesGotAt(seq)) {
      const sentSeq = recording.broadcastOf(message);
      if (sentSeq !== undefined && sentSeq > seq && !recording.isTie(seq, sentSeq))
        return earlyDeliveryError(recording, seq, sentSeq);
    }
  }
  return undefined;
}

function earlyDeliveryError(recording: Recording, seq: number, sentSeq: number): ScenarioError {
  const timeUsOf = (event: number) => defined(recording.timeUsOf(event), 'the time of a line');
  const earlyMs = (timeUsOf(sentSeq) - timeUsOf(seq)) / 1_000;
  const location = { ...recording.locationOf(seq), column: 1 };
  const name = quoteValue(recording.messages.textOf(recording.messageOf(sentSeq)));
  return errorAt(
    location,
    `line ${location.line} delivers message ${name} ${earlyMs} ms before its broadcast in line ${recording.locationOf(sentSeq).line}`,
    'if the lines come from several clocks, pass one file for each machine; otherwise log `broadcast` before the send',
  );
}

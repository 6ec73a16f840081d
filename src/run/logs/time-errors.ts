/** Finds the times of a log that make it unfit for a check. Several files need no times, and are not sorted. */

import { defined } from '../../base/assert.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { quoteValue } from '../../scenario/values/wording.ts';
import type { CheckOptions } from './check.ts';
import { deadlinesOfLog } from './deadlines.ts';
import { timeForms } from './line-time.ts';
import type { Recording } from './recording.ts';

/** The recording must be sorted by time. */
export function findTimeError(recording: Recording, options: CheckOptions): ScenarioError | undefined {
  const { latencyMs: eachMs, percentiles = [] } = deadlinesOfLog(recording.options, options);
  const limitsMs = [eachMs ?? [], percentiles.map(({ limitUs }) => limitUs / 1_000)].flat();
  // A limit with a fraction of a second asks most of the times.
  const latencyMs = limitsMs.find((ms) => ms % 1_000 !== 0) ?? limitsMs[0];
  if (recording.hasClock) return findCoarseTime(recording, latencyMs) ?? findEarlyDelivery(recording);
  return findPartlyTimedFile(recording) ?? findMissingClock(recording, latencyMs);
}

/** In whole seconds, a delivery after 10 ms may seem to take a second, and so miss a limit of 500 ms. */
function findCoarseTime({ timeSurvey }: Recording, latencyMs: number | undefined): ScenarioError | undefined {
  const { coarse } = timeSurvey;
  if (coarse === undefined || latencyMs === undefined || latencyMs % 1_000 === 0) return undefined;
  const message = `"${coarse.field}" has whole seconds, which cannot show a latency limit of ${latencyMs} ms`;
  return errorAt(
    coarse.location,
    message,
    "add milliseconds to your logger's time format; in Go, use time.RFC3339Nano",
  );
}

/** Such a file cannot be sorted, and the order of its lines could hide a wrong order of events. */
function findPartlyTimedFile(recording: Recording): ScenarioError | undefined {
  for (const { start, end } of recording.files) {
    let other = start;
    while (other < end && recording.isTimed(other) === recording.isTimed(start)) other++;
    if (other === end) continue;
    const [timed, untimed] = recording.isTimed(start) ? [start, other] : [other, start];
    return errorAt(
      { ...recording.locationOf(untimed), column: 1 },
      `this event has no time, but the event in line ${recording.locationOf(timed).line} has one`,
      'add "time" to this line: tutti sorts a file by time, so each of its events needs one',
    );
  }
  return undefined;
}

/** One file without times is checked in the order of its lines, unless something in it asks for times. */
function findMissingClock(recording: Recording, latencyMs: number | undefined): ScenarioError | undefined {
  if (recording.files.length > 1 || recording.length === 0) return undefined;
  const { contradiction } = recording.timeSurvey;
  if (contradiction !== undefined)
    return errorAt(
      contradiction.location,
      `"${contradiction.field}" goes back in this line, but without a logger's "level" it may be the time of the message`,
      'if it is the time of the line, add a "level" to each line, and tutti sorts by it; otherwise remove the field',
    );
  if (latencyMs === undefined) return undefined;
  const location = { ...recording.locationOf(0), column: 1 };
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

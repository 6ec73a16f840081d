/**
 * One side of the gate measures the damage of an old entry in longer runs. In a short test, a server that syncs once a
 * second loses as many messages as one that never syncs.
 */

import { defined } from '../../base/assert.ts';
import type { NoCount, RunDamage } from '../../judge/gate.ts';
import { covers, isCutShort } from '../../judge/index.ts';
import type { Case } from '../../scenario/index.ts';
import { RandomStream } from '../../simulator/random/index.ts';
import { lengthen, withFullPowerLosses } from '../plan/transforms/lengthen.ts';
import type { LoadSender } from '../plan/transforms/load.ts';
import { asFound, type Failure, lastEventOf, type RunRecord } from './failure.ts';
import { measureOn, type Side, withoutOtherTests } from './trial.ts';
import { variationOf } from './variations.ts';

export interface RoundDamage {
  readonly outcome: 'measured';
  /** One for each timing of the round. */
  readonly runs: readonly RunDamage[];
}

const timingsPerRound = 3;

const lengthFactor = 10;

/** A case that is long already is stretched only up to about this many events. */
const maxEvents = 1_000_000;

const streamCount = { min: 200, max: 300 };

/** The stream before the faults ends before Linux writes its unsynced data back, which takes 30 s. */
const streamUs = { min: 10_000_000, max: 30_000_000 };

/** A finding without a message counts as one in a run of any length, so it needs no longer run. */
export function hasLongerRuns(failure: Failure): boolean {
  return senderOf(asFound(failure)) !== undefined;
}

export function longerTimeoutMs(timeoutMs: number | undefined): number | undefined {
  return timeoutMs === undefined ? undefined : lengthFactor * timeoutMs;
}

/** Both sides make the same runs for the same `round`, which counts from 0. */
export function measureDamage(failure: Failure, side: Side, round: number): RoundDamage | NoCount {
  const found = withoutOtherTests(asFound(failure));
  const sender = defined(senderOf(asFound(failure)), 'the sender of a finding with longer runs');
  return measureOn(side, (run) => {
    const runs = Array.from({ length: timingsPerRound }, (_, index): RunDamage => {
      const { result } = run(longerCaseOf(found, sender, round * timingsPerRound + index + 1));
      const own = result.findings.filter((each) => !each.causedBy?.isCertain && covers(found.finding, each));
      const messages = new Set(own.flatMap(({ affectedMessageIds = [] }) => affectedMessageIds)).size;
      return { messages: Math.max(messages, Math.min(1, own.length)), isCutShort: isCutShort(result) };
    });
    return { outcome: 'measured', runs };
  });
}

/**
 * Each timing has its own length and number of messages. Another seed alone would not be enough:
 *
 * 1. Both sides sync once a second. A harmless change starts that timer 100 ms later.
 * 2. With each seed, the power loss comes 50 ms after the base's sync, and so 950 ms after the change's.
 * 3. The change loses 19 times as many messages in each run.
 */
function longerCaseOf(found: RunRecord, sender: LoadSender, nth: number): Case {
  const random = RandomStream.ofSeed(`longer run ${nth}`);
  const count = random.integer(streamCount.min, streamCount.max);
  const everyUs = Math.floor(random.integer(streamUs.min, streamUs.max) / count);
  const factor = Math.max(1, Math.min(lengthFactor, Math.floor(maxEvents / Math.max(1, lastEventOf(found)))));
  const longer = lengthen(variationOf(found.case, nth), factor, { ...sender, count, everyUs });
  // One timing of each round keeps the recorded power losses, because the damage may need a torn write.
  return nth % timingsPerRound === 0 ? longer : withFullPowerLosses(longer);
}

/** The id of a message is its sender's name and a number. */
function senderOf({ finding: { messageId, room }, case: given }: RunRecord): LoadSender | undefined {
  const node = messageId?.match(/^(.+)-\d+$/)?.[1];
  const name = room ?? given.topology.rooms?.[0]?.name;
  return node === undefined || name === undefined ? undefined : { node, room: name };
}

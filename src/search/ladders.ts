/**
 * After the run of its own seed, every sixth job of a protocol's search may climb a ladder of large worlds. It stops at
 * the first run that does not pass, or where the last rungs predict too costly a run. A job decides alone, and counts
 * costs in events, so every machine and every shard makes the same runs.
 */

import { itemAt } from '../base/lists.ts';
import { withoutCoverageGaps } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import { RandomStream } from '../simulator/random/index.ts';
import type { JobRunner, RunRequest } from './job.ts';
import type { PreparedScenario } from './load/prepare.ts';
import {
  countIn,
  heightOf,
  type LargeSize,
  ladderOf,
  ladderOfPair,
  largeSizes,
  type Rung,
  seedOfRung,
  withoutFaults,
} from './plan/index.ts';

const jobsPerLadder = 6;

/** The cost that the top rung of most ladders may have. It buys about 280 members, or 280 missed messages. */
const usualBudget = 12_000;

interface Climb {
  readonly sizes: readonly LargeSize[];
  /** For each size, how high its rungs are, in percent of the usual steps. */
  readonly percents: readonly number[];
  readonly budget: number;
  readonly maxHeight?: number;
}

const usualRound = largeSizes.map((size): Climb => ({ sizes: [size], percents: [100], budget: 4 * usualBudget }));

/** A longer search fills the higher gaps. */
const lowerRoundOf = (percent: number) =>
  largeSizes.map((size): Climb => ({ sizes: [size], percents: [percent], budget: usualBudget, maxHeight: 300 }));

const pairOf = (sizes: Climb['sizes'], percents = [100, 100]): Climb => ({ sizes, percents, budget: 4 * usualBudget });

/**
 * The smoke tests have a fixed budget, so that a cheap protocol reaches large worlds too. Their seven rounds divide each
 * step of a ladder evenly, so no count is a quarter above the next lower one.
 */
const smokeClimbs: readonly Climb[] = [
  ...lowerRoundOf(55),
  ...usualRound,
  ...lowerRoundOf(37),
  ...largeSizes.filter((size) => size !== 'members').map((size) => pairOf(['members', size])),
  // A catch-up has the most special paths, so it also meets a larger room, and a long absence.
  pairOf(['members', 'missed'], [100, 25]),
  pairOf(['missed', 'seconds']),
  ...[67, 45, 82, 30].flatMap(lowerRoundOf),
];

/** After the smoke tests, every 5th round of all sizes climbs one rung higher, every 25th two, and so on. */
const roundsPerHigherRound = 5;
const maxHigherRungs = 4;

/** The mean of those budgets. A whole ladder costs about two thirds of its budget. */
const meanBudget = 33_000;

const pairPercent = 40;

/** An event takes about as much CPU time as it takes to send or store this many bytes, of small values or of large ones. */
const bytesPerEvent = { small: 1_500, large: 2_500 };

/** The script and the checker spend about this much on each message. */
const eventsPerMessage = 5;

/** The events of an idle system are cheap (measured: 4 microseconds, against 15 to 70 in the other worlds). */
const idleEventCost = 1 / 4;

/** Four times the members cost sixteen times as much if each sends to all. */
const maxGrowth = 16;

/** Makes the run of the request, and then those of the job's ladder, if it has one. */
export async function runAndClimb(runner: JobRunner, request: RunRequest, prepared: PreparedScenario): Promise<void> {
  const own = (await runner.attempt(request))?.result;
  const { jobIndex, seed } = request;
  if (own === undefined || !hasPassed(own) || (jobIndex + 1) % jobsPerLadder !== 0) return;
  const nth = Math.floor(jobIndex / jobsPerLadder);
  const climb = smokeClimbs[nth] ?? drawClimb(RandomStream.ofSeed(seed).fork('climb'), nth, own);
  if (climb === undefined) return;
  const { sizes, percents, budget, maxHeight = Number.POSITIVE_INFINITY } = climb;
  const rungs =
    sizes.length === 1
      ? ladderOf(itemAt(sizes, 0), itemAt(percents, 0), prepared)
      : ladderOfPair(sizes, percents, prepared);
  const costs: number[] = [];
  let { events } = own;
  for (const rung of rungs.filter((each) => heightOf(each) <= maxHeight)) {
    if (nextCostOf(costs) > budget || maxGrowth * events > prepared.scenario.limits.events) return;
    const attempt = (ending: string) =>
      runner.attempt({ ...request, seed: seedOfRung(seed, rung) + ending, isRung: true });
    const result = (await attempt(''))?.result;
    // No other seed has this size, so only this run can show that a finding needs no fault.
    if (result?.verdict === 'failed' && result.faults.size > 0) await attempt(withoutFaults);
    if (result === undefined || !hasPassed(result)) return;
    events = result.events;
    costs.push(costOf(result, rung));
  }
}

/**
 * Deep flaws need many small runs, so the large worlds get at most half as much as those. The job's own run stands for
 * the small runs since the last ladder: the cheaper it is, the less likely is a climb.
 */
function drawClimb(random: RandomStream, nth: number, own: RunResult): Climb | undefined {
  const allowance = (jobsPerLadder * costOf(own, [])) / 2;
  if (random.integer(1, meanBudget) > allowance) return undefined;
  const first = itemAt(largeSizes, nth % largeSizes.length);
  const second = random.chance(pairPercent) ? random.oneOf(largeSizes) : first;
  const sizes = largeSizes.filter((size) => size === first || size === second);
  const percents = sizes.map(() => random.logUniform(26, 100));
  return { sizes, percents, budget: budgetOf(Math.floor(nth / largeSizes.length)) };
}

function hasPassed(result: RunResult): boolean {
  return withoutCoverageGaps(result).verdict === 'passed';
}

/** In events. */
function costOf({ events, packets, handledBytes }: RunResult, rung: Rung): number {
  const isIdle = rung.length === 1 && countIn(rung, 'seconds') !== undefined;
  const ofEvents = isIdle ? events * idleEventCost : events;
  const ofBytes = handledBytes / bytesPerEvent[countIn(rung, 'bytes') === undefined ? 'small' : 'large'];
  // Memberships need no event.
  const ofMemberships = (countIn(rung, 'members') ?? countIn(rung, 'senders') ?? 0) * (countIn(rung, 'rooms') ?? 0);
  return ofEvents + ofBytes + ofMemberships + packets.broadcasts * eventsPerMessage;
}

function budgetOf(round: number): number {
  let higherRungs = 0;
  while (higherRungs < maxHigherRungs && round % roundsPerHigherRound ** (higherRungs + 1) === 0) higherRungs++;
  return usualBudget * 4 ** higherRungs;
}

/**
 * A run has a fixed cost, and a part that grows at least with its size. So the next difference between two rungs is at
 * least four times the last one. Returns 0 until two rungs have run.
 */
function nextCostOf(costs: readonly number[]): number {
  const [earlier, last] = costs.slice(-2);
  if (earlier === undefined || last === undefined) return 0;
  return last + Math.max(0, last - earlier) * Math.max(4, last / earlier);
}

/**
 * A random walk that shortens an attack of the adversary. Its faults depend on each other, so that removing any one of
 * them often loses the failure. The walk therefore also moves to attacks of the same size, and to other latencies.
 */

import { type Case, nameOfFault, type ScheduledFault } from '../../../scenario/index.ts';
import { faultName, RandomStream } from '../../../simulator/random/index.ts';
import { attackEditsOf, timedFaultsOf } from './attack-edits.ts';
import type { CandidateRunner, FailingRun, RunWithViolation } from './candidate-runner.ts';
import { withoutPacketFaults } from './defaults.ts';
import { type Edit, isOfAdversary, recordedFaultsOf, recordedOperationsOf, withTimingOf } from './edit.ts';
import { sizeOf } from './measure.ts';

/** The search leaves this many faults to the passes that follow. */
const fewFaults = 4;

/** The search ends after this many candidates in a row, for each remaining fault, that remove nothing. */
const missesPerFault = 50;

/** The search may use this share of the runs and events. */
const maxShare = 0.75;

/** A candidate may have its finding this many timeouts later than expected. */
const lateTimeouts = 3;

/** An attack is recorded, and so can be saved, once it has at most this share of the last recorded attack's size. */
const shareToRecord = 0.8;

/** Yields failing cases with ever shorter attacks. `rules` are the faults that the adversary was allowed. */
export function* shorterAttacks(
  first: FailingRun,
  rules: readonly ScheduledFault[],
  runner: CandidateRunner,
): Generator<Case> {
  if (!recordedFaultsOf(first.case).some(isOfAdversary)) return;
  let size = Number.POSITIVE_INFINITY;
  let skipped: Case | undefined;
  for (const attack of walk(first, rules, runner)) {
    skipped = sizeOf(attack) > shareToRecord * size ? attack : undefined;
    if (skipped !== undefined) continue;
    size = sizeOf(attack);
    yield attack;
  }
  if (skipped !== undefined) yield skipped;
}

function* walk(first: FailingRun, rules: readonly ScheduledFault[], runner: CandidateRunner): Generator<Case> {
  const random = RandomStream.ofSeed(first.result.digest);
  const nodes = first.details.nodeNames.filter((name) => name !== undefined);
  // A run with a seed is cheaper than one with pins.
  let current = attackOf(first.seededCase, first);
  // Some findings are only detected at the end of the run, long after their time.
  const canStopEarly = runner.reproduceUnrecorded(current.case, stopUsOf(current.case, current)) !== undefined;
  const moves = attackEditsOf({ rules, nodes }, random).map((edit) => ({ edit, count: 1 }));
  let move = random.oneOf(moves);
  let misses = 0;
  const isPromising = () => current.faults > fewFaults && misses < missesPerFault * current.faults;
  while (isPromising() && !runner.hasUsed(maxShare)) {
    const edited = applyMove(current.case, move);
    // Another timing alone is no progress.
    const candidate = edited === current.case ? edited : withAnyTiming(edited, random);
    const run = runner.reproduceUnrecorded(candidate, canStopEarly ? stopUsOf(candidate, current) : undefined);
    const attack = run && attackOf(candidate, run);
    if (attack !== undefined && sizeOf(attack.case) < sizeOf(current.case)) {
      move.count *= 2;
      misses = 0;
    } else {
      move.count = Math.ceil(move.count / 4);
      move = random.oneOf(moves);
      misses++;
    }
    if (attack === undefined) continue;
    current = attack;
    yield attack.case;
  }
}

/** A candidate applies one edit `count` times. The count grows while the edit succeeds. */
interface Move {
  readonly edit: Edit;
  count: number;
}

function applyMove(start: Case, { edit, count }: Move): Case {
  let edited = start;
  for (let done = 0; done < count && timedFaultsOf(edited).length > 1; done++) edited = edit(edited);
  return edited;
}

interface FailingAttack {
  readonly case: Case;
  /** The number of faults with a fixed time. */
  readonly faults: number;
  readonly findingUs: number;
}

/** Leaves out the faults and operations that did not happen. */
function attackOf(planned: Case, { violation, details }: RunWithViolation): FailingAttack {
  const { injectedFaults, virtualUs, times } = details;
  const injected = new Set(injectedFaults.map(({ fault }) => faultName(fault)));
  const performed = {
    ...planned,
    faults: planned.faults.filter((action) => injected.has(nameOfFault(action))),
    operations: recordedOperationsOf(planned).filter(({ atUs }) => (times.workloadStartUs ?? 0) + atUs <= virtualUs),
  };
  return { case: performed, faults: timedFaultsOf(performed).length, findingUs: violation.atUs };
}

/** The time at which a candidate ends. An edit that cuts out time moves the finding as far as the heal. */
function stopUsOf(candidate: Case, { case: before, findingUs }: FailingAttack): number {
  const cutUs = (before.healAtUs ?? 0) - (candidate.healAtUs ?? 0);
  return Math.max(0, findingUs - cutUs) + lateTimeouts * before.adversary.timeoutUs;
}

/**
 * Keeps the latencies and other random decisions, or takes their defaults, or draws new ones. It may also end the random
 * faults of packets, each of which would be an element of the counterexample.
 */
function withAnyTiming(given: Case, random: RandomStream): Case {
  const reliable = withoutPacketFaults(given);
  const withNewSeed = withTimingOf(String(random.integer(1, 1_000_000)));
  return random.weighted([
    [4, given],
    [2, reliable],
    [2, withTimingOf(undefined)(reliable)],
    [1, withNewSeed(given)],
    [1, withNewSeed(reliable)],
  ]);
}

import { faultName, isOfFault, RandomStream, type Schedule } from '../../../simulator/random/index.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { type Attack, type AttackEdit, attackEdits, timedFaultsOf } from './attack-edits.ts';
import { isOfAdversary } from './edit.ts';
import { operationName, sizeOf, withoutElements } from './elements.ts';
import { withoutPacketFaults } from './smaller-scenario.ts';
import type { Candidate, FailingRun, RunWithViolation, Trials } from './trials.ts';

/** The search leaves this many faults to the passes that follow. */
const fewFaults = 4;

/** The search ends after this many candidates in a row, for each remaining fault, that remove nothing. */
const missesPerFault = 50;

/** The search may use this share of the runs and events. */
const maxShare = 0.75;

/** A trial may have its finding this many timeouts later than expected. */
const lateTimeouts = 3;

/** An attack is recorded, and so can be saved, once it has at most this share of the last recorded attack's length. */
const shareToRecord = 0.8;

/** Yields runs with ever shorter attacks. `schedule` gives the run `first`, and is cheaper if it still has its seed. */
export function* runsWithShorterAttack(first: FailingRun, schedule: Schedule, trials: Trials): Generator<FailingRun> {
  if (!schedule.faults?.some(({ fault }) => isOfAdversary(first, fault))) return;
  for (const attack of withLargeSteps(shorterAttacks(first, { prepared: first.prepared, schedule }, trials))) {
    const run = trials.reproduce(attack);
    // Another seed may have added random faults, such as packet losses.
    if (run !== undefined && sizeOf(run.elements) < sizeOf(first.elements)) yield run;
  }
}

/** Skips the attacks that gain little, except the last one. */
function* withLargeSteps(attacks: Iterable<FailingAttack>): Generator<FailingAttack> {
  let length = Number.POSITIVE_INFINITY;
  let skipped: FailingAttack | undefined;
  for (const attack of attacks) {
    skipped = lengthOf(attack) > shareToRecord * length ? attack : undefined;
    if (skipped !== undefined) continue;
    length = lengthOf(attack);
    yield attack;
  }
  if (skipped !== undefined) yield skipped;
}

function* shorterAttacks(first: FailingRun, start: Candidate, trials: Trials): Generator<FailingAttack> {
  const reliable = withoutPacketFaults(start.prepared);
  const random = RandomStream.ofSeed(first.result.digest);
  let best = attackOf(start, first);
  // Some findings are only detected at the end of the run, long after their time.
  const canStopEarly = trials.reproduceUnrecorded(start, stopUsOf(start, best)) !== undefined;
  const moves = attackEdits.map((edit) => ({ edit, count: 1 }));
  let move = random.oneOf(moves);
  let misses = 0;
  const isPromising = () => best.faults.length > fewFaults && misses < missesPerFault * best.faults.length;
  while (isPromising() && !trials.hasUsed(maxShare)) {
    const edited = { prepared: best.prepared, schedule: applyEdit(best, move, random) };
    // Another timing alone is no progress.
    const candidate = edited.schedule === best.schedule ? edited : withAnyTiming(edited, reliable, random);
    const run = trials.reproduceUnrecorded(candidate, canStopEarly ? stopUsOf(candidate, best) : undefined);
    const attack = run && attackOf(candidate, run);
    if (attack !== undefined && lengthOf(attack) < lengthOf(best)) {
      move.count *= 2;
      misses = 0;
    } else {
      move.count = Math.ceil(move.count / 4);
      move = random.oneOf(moves);
      misses++;
    }
    if (attack === undefined) continue;
    best = attack;
    yield attack;
  }
}

/** A trial applies one kind of edit `count` times. The count grows while the edit succeeds. */
interface Move {
  readonly edit: AttackEdit;
  count: number;
}

function applyEdit(start: Attack, { edit, count }: Move, random: RandomStream): Schedule {
  let attack = start;
  for (let done = 0; done < count && attack.faults.length > 1; done++) {
    const schedule = edit(attack, random);
    attack = { ...attack, schedule, faults: timedFaultsOf(schedule) };
  }
  return attack.schedule;
}

function lengthOf({ faults, schedule: { operations = [] } }: Attack): number {
  return faults.length + operations.length;
}

interface FailingAttack extends Attack {
  readonly findingUs: number;
}

/** Leaves out the faults and operations that did not happen. */
function attackOf({ prepared, schedule: planned }: Candidate, { violation, details }: RunWithViolation): FailingAttack {
  const { injectedFaults, virtualUs, times, scenario, nodeNames } = details;
  const { faults = [], operations = [] } = planned;
  const late = operations.filter(({ atUs }) => (times.workloadStartUs ?? 0) + atUs > virtualUs);
  const unused = new Set([...faults.map(({ fault }) => faultName(fault)), ...late.map(operationName)]);
  for (const { fault } of injectedFaults) unused.delete(faultName(fault));
  const schedule = withoutElements(planned, unused);
  return {
    prepared,
    schedule,
    faults: timedFaultsOf(schedule),
    nodes: nodeNames.filter((name) => name !== undefined),
    timeoutUs: scenario.adversary.timeoutUs,
    findingUs: violation.atUs,
  };
}

/** The time at which a trial ends. An edit that cuts out time moves the finding as far as the heal. */
function stopUsOf(candidate: Candidate, { schedule, findingUs, timeoutUs }: FailingAttack): number {
  const cutUs = (schedule.healAtUs ?? 0) - (candidate.schedule.healAtUs ?? 0);
  return Math.max(0, findingUs - cutUs) + lateTimeouts * timeoutUs;
}

/**
 * Keeps the latencies and other random decisions, or takes their defaults, or draws new ones. `reliable` is the scenario
 * without random faults of packets, each of which would be an element of the counterexample.
 */
function withAnyTiming({ prepared, schedule }: Candidate, reliable: PreparedScenario, random: RandomStream): Candidate {
  const overrides = schedule.overrides.filter(({ decision }) => isOfFault(decision));
  const withDefaults: Schedule = { ...schedule, overrides, base: 'defaults' };
  const withNewSeed: Schedule = { ...schedule, overrides, base: { seed: String(random.integer(1, 1_000_000)) } };
  return random.weighted([
    [4, { prepared, schedule }],
    [2, { prepared: reliable, schedule }],
    [2, { prepared: reliable, schedule: withDefaults }],
    [1, { prepared, schedule: withNewSeed }],
    [1, { prepared: reliable, schedule: withNewSeed }],
  ]);
}

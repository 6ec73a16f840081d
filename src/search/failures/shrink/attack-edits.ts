/**
 * Random edits that make an attack of the adversary shorter. The faults of one period begin at the same time, and each
 * fault has its nodes and its length as choices.
 */
import { groupBy, itemAt } from '../../../base/lists.ts';
import { longestFaultUs } from '../../../scenario/faults/action.ts';
import { type Case, nameOfFault, originOf, type RecordedFault, type ScheduledFault } from '../../../scenario/index.ts';
import { type RandomStream, ruleName } from '../../../simulator/random/index.ts';
import {
  changeFaults,
  chosenLengthUs,
  type Edit,
  recordedFaultsOf,
  recordedOperationsOf,
  withChosenLengths,
  withTime,
} from './edit.ts';

/** A fault with a fixed time. */
interface TimedFault {
  readonly action: RecordedFault;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** The means of the adversary, which a recorded case does not list. */
export interface AttackMeans {
  readonly rules: readonly ScheduledFault[];
  readonly nodes: readonly string[];
}

/** Each edit needs a case with at least two timed faults, and returns the same object if it does not apply. */
export function attackEditsOf(means: AttackMeans, random: RandomStream): readonly Edit[] {
  return [
    (given) => cutFirstPeriods(given, random),
    (given) => removePeriods(given, random),
    (given) => removeRule(given, random),
    (given) => removeShortFaults(given, random),
    (given) => withoutFaults(given, [random.oneOf(timedFaultsOf(given))]),
    (given) => mergeFaults(given, random),
    (given) => removeOperation(given, random),
    (given) => replaceGreyFault(given, means, random),
  ];
}

/** In the order of their times. */
export function timedFaultsOf(given: Case): readonly TimedFault[] {
  return recordedFaultsOf(given)
    .flatMap((action) => {
      const { when } = action.timing;
      return 'atUs' in when ? { action, fromUs: when.atUs, untilUs: when.atUs + (chosenLengthUs(action) ?? 0) } : [];
    })
    .sort((one, other) => one.fromUs - other.fromUs);
}

/**
 * Starts the attack at a later period, and cuts out the time before it. Earlier operations are either removed, or
 * happen at the new start.
 */
function cutFirstPeriods(given: Case, random: RandomStream): Case {
  const faults = timedFaultsOf(given);
  const { timeoutUs } = given.adversary;
  const [{ fromUs: oldStartUs }] = random.oneOf(periodsOf(faults));
  // The protocol may need some time without faults, in which it elects its first leader.
  const newStartUs = Math.min(oldStartUs, given.workload.fromUs + random.integer(0, 2) * timeoutUs);
  // After a shift by a round time, the faults probably meet the same phase of periodic timers.
  const roundUs = 10 ** (String(timeoutUs).length - 1);
  const shiftUs = Math.floor((oldStartUs - newStartUs) / roundUs) * roundUs;
  const moved = (atUs: number) => Math.max(Math.min(atUs, newStartUs), atUs - shiftUs);
  const ended = faults.filter(({ fromUs, untilUs }) => fromUs < oldStartUs && untilUs <= oldStartUs);
  const operations = recordedOperationsOf(given);
  const kept = random.chance(50) ? operations : operations.filter(({ atUs }) => atUs >= oldStartUs);
  return {
    ...changeFaults((fault) => movedFault(fault, moved))(withoutFaults(given, ended)),
    operations: kept.map((action) => ({ ...action, atUs: moved(action.atUs) })),
    healAtUs: moved(given.healAtUs ?? 0),
  };
}

/** Removes the faults of one period, or of several in a row. */
function removePeriods(given: Case, random: RandomStream): Case {
  const periods = periodsOf(timedFaultsOf(given));
  const first = random.integer(0, periods.length - 1);
  return withoutFaults(given, periods.slice(first, first + random.logUniform(1, periods.length)).flat());
}

function removeRule(given: Case, random: RandomStream): Case {
  return withoutFaults(given, random.oneOf(groupBy(timedFaultsOf(given), ({ action }) => ruleName(action.id))));
}

function removeShortFaults(given: Case, random: RandomStream): Case {
  const lengthUs = ({ fromUs, untilUs }: TimedFault) => untilUs - fromUs;
  const byLength = timedFaultsOf(given).toSorted((one, other) => lengthUs(one) - lengthUs(other));
  return withoutFaults(given, byLength.slice(0, random.logUniform(1, byLength.length)));
}

/** Extends a fault over the time of a nearby fault, which it replaces. Often both only keep the same node away. */
function mergeFaults(given: Case, random: RandomStream): Case {
  const faults = timedFaultsOf(given);
  const first = random.integer(0, faults.length - 2);
  const nearby = random.shuffled(faults.slice(first, first + 3));
  const kept = itemAt(nearby, 0);
  const replaced = itemAt(nearby, 1);
  const fromUs = Math.min(kept.fromUs, replaced.fromUs);
  const untilUs = Math.max(kept.untilUs, replaced.untilUs);
  if (!allowsLength(kept.action, untilUs - fromUs)) return given;
  const extended = movedFault(kept.action, (us) => (us === kept.fromUs ? fromUs : untilUs));
  return withFaultReplaced(withoutFaults(given, [replaced]), kept.action, extended);
}

/** Keeps an operation for every two faults, because spare messages let the failure survive other edits. */
function removeOperation(given: Case, random: RandomStream): Case {
  const { operations } = given;
  if (2 * operations.length <= timedFaultsOf(given).length) return given;
  return { ...given, operations: operations.toSpliced(random.integer(0, operations.length - 1), 1) };
}

/** Blocks the links of a grey fault instead, so that the failure no longer depends on the delay of each packet. */
function replaceGreyFault(given: Case, { rules, nodes }: AttackMeans, random: RandomStream): Case {
  const greyFaults = timedFaultsOf(given).filter(({ action }) => action.verb === 'grey');
  if (greyFaults.length === 0) return given;
  const { action: grey, fromUs, untilUs } = random.oneOf(greyFaults);
  const canReplace = (rule: ScheduledFault) =>
    (rule.verb === 'partition' || rule.verb === 'clog') &&
    rule.packets === undefined &&
    allowsLength(rule, untilUs - fromUs);
  const fitting = rules.filter(canReplace);
  if (fitting.length === 0) return given;
  const nth = 1 + Math.max(...recordedFaultsOf(given).map(({ timing }) => timing.nth));
  const choices = [...grey.timing.choices, ...nodes.map((part) => ({ what: 'other', part, value: 1 }))];
  const timing = { ...grey.timing, origin: 'adversary', nth, choices } as const;
  return withFaultReplaced(given, grey, { ...random.oneOf(fitting), timing, atLeast: grey.atLeast });
}

function periodsOf(faults: readonly TimedFault[]) {
  return groupBy(faults, ({ fromUs }) => String(fromUs));
}

/** An edit must not make a fault longer than its rule allows, because the protocol may rely on that bound. */
function allowsLength(rule: ScheduledFault, lengthUs: number): boolean {
  return originOf(rule.timing) === 'adversary' && lengthUs <= longestFaultUs(rule, []);
}

function withoutFaults(given: Case, faults: readonly TimedFault[]): Case {
  const removed = new Set(faults.map(({ action }) => nameOfFault(action)));
  return { ...given, faults: given.faults.filter((action) => !removed.has(nameOfFault(action))) };
}

function withFaultReplaced(given: Case, old: RecordedFault, replacement: RecordedFault): Case {
  return changeFaults((fault) => (fault === old ? replacement : fault))(given);
}

/** Applies `moved` to the times at which the fault begins and ends. */
function movedFault(fault: RecordedFault, moved: (us: number) => number): RecordedFault {
  const { when } = fault.timing;
  if ('after' in when) return fault;
  const atUs = moved(when.atUs);
  return withChosenLengths(withTime(fault, { atUs }), (lengthUs) => moved(when.atUs + lengthUs) - atUs);
}

/**
 * Random edits that make an attack of the adversary shorter. The faults of one period begin at the same time, and each
 * fault has its nodes and its length as overrides.
 */
import { groupBy, itemAt } from '../../../base/lists.ts';
import { ruleIdsOf } from '../../../run/nemesis/nemesis.ts';
import { longestFaultUs } from '../../../scenario/faults/action.ts';
import type { FaultRule } from '../../../scenario/index.ts';
import {
  type FaultId,
  faultName,
  isOfFault,
  type Override,
  type RandomStream,
  ruleName,
  type Schedule,
} from '../../../simulator/random/index.ts';
import { ruleOf } from './edit.ts';
import { isLength, withoutElements } from './elements.ts';
import type { Candidate } from './trials.ts';

/** A fault with a fixed time. */
interface TimedFault {
  readonly fault: FaultId;
  readonly fromUs: number;
  readonly untilUs: number;
}

export interface Attack extends Candidate {
  /** In the order of their times. */
  readonly faults: readonly TimedFault[];
  readonly nodes: readonly string[];
  /** The protocol's timeout. */
  readonly timeoutUs: number;
}

/** Needs an attack with at least two faults. Returns its schedule unchanged if the edit does not apply. */
export type AttackEdit = (attack: Attack, random: RandomStream) => Schedule;

export const attackEdits: readonly AttackEdit[] = [
  cutFirstPeriods,
  removePeriods,
  removeRule,
  removeShortFaults,
  removeFault,
  mergeFaults,
  removeOperation,
  replaceGreyFault,
];

/** By the name of the fault. If a fault hits several nodes, the longest time counts. */
export function faultLengthsOf({ overrides }: Schedule): ReadonlyMap<string, number> {
  const lengthsUs = new Map<string, number>();
  for (const override of overrides) {
    const name = faultOfLength(override);
    if (name !== undefined) lengthsUs.set(name, Math.max(lengthsUs.get(name) ?? 0, Number(override.value)));
  }
  return lengthsUs;
}

export function timedFaultsOf(schedule: Schedule): readonly TimedFault[] {
  const lengthsUs = faultLengthsOf(schedule);
  return (schedule.faults ?? [])
    .flatMap(({ fault, when }) =>
      'atUs' in when ? { fault, fromUs: when.atUs, untilUs: when.atUs + (lengthsUs.get(faultName(fault)) ?? 0) } : [],
    )
    .sort((one, other) => one.fromUs - other.fromUs);
}

/** The name of the fault whose length the override sets. */
function faultOfLength({ decision }: Override): string | undefined {
  return isOfFault(decision) && isLength(decision) ? faultName(decision.fault) : undefined;
}

/**
 * Starts the attack at a later period, and cuts out the time before it. Earlier operations are either removed, or
 * happen at the new start.
 */
function cutFirstPeriods({ schedule, faults, timeoutUs }: Attack, random: RandomStream): Schedule {
  const [{ fromUs: oldStartUs }] = random.oneOf(periodsOf(faults));
  // The protocol may need some time without faults, in which it elects its first leader.
  const newStartUs = Math.min(oldStartUs, random.integer(0, 2) * timeoutUs);
  // After a shift by a round time, the faults probably meet the same phase of periodic timers.
  const roundUs = 10 ** (String(timeoutUs).length - 1);
  const shiftUs = Math.floor((oldStartUs - newStartUs) / roundUs) * roundUs;
  const moved = (atUs: number) => Math.max(Math.min(atUs, newStartUs), atUs - shiftUs);
  const ended = faults.filter(({ fromUs, untilUs }) => fromUs < oldStartUs && untilUs <= oldStartUs);
  const { operations = [], healAtUs = 0 } = schedule;
  const kept = random.chance(50) ? operations : operations.filter(({ atUs }) => atUs >= oldStartUs);
  return {
    ...withMovedFaults(withoutFaults(schedule, ended), faults, moved),
    operations: kept.map((timed) => ({ ...timed, atUs: moved(timed.atUs) })),
    healAtUs: moved(healAtUs),
  };
}

/** Removes the faults of one period, or of several in a row. */
function removePeriods({ schedule, faults }: Attack, random: RandomStream): Schedule {
  const periods = periodsOf(faults);
  const first = random.integer(0, periods.length - 1);
  return withoutFaults(schedule, periods.slice(first, first + random.logUniform(1, periods.length)).flat());
}

function removeRule({ schedule, faults }: Attack, random: RandomStream): Schedule {
  return withoutFaults(schedule, random.oneOf(groupBy(faults, ({ fault }) => ruleName(fault))));
}

function removeShortFaults({ schedule, faults }: Attack, random: RandomStream): Schedule {
  const byLength = faults.toSorted((one, other) => one.untilUs - one.fromUs - (other.untilUs - other.fromUs));
  return withoutFaults(schedule, byLength.slice(0, random.logUniform(1, faults.length)));
}

function removeFault({ schedule, faults }: Attack, random: RandomStream): Schedule {
  return withoutFaults(schedule, [random.oneOf(faults)]);
}

/** Extends a fault over the time of a nearby fault, which it replaces. Often both only keep the same node away. */
function mergeFaults(attack: Attack, random: RandomStream): Schedule {
  const { schedule, faults } = attack;
  const first = random.integer(0, faults.length - 2);
  const nearby = random.shuffled(faults.slice(first, first + 3));
  const kept = itemAt(nearby, 0);
  const replaced = itemAt(nearby, 1);
  const fromUs = Math.min(kept.fromUs, replaced.fromUs);
  const untilUs = Math.max(kept.untilUs, replaced.untilUs);
  if (!allowsLength(ruleOf(attack, kept.fault), untilUs - fromUs)) return schedule;
  return withMovedFaults(withoutFaults(schedule, [replaced]), [kept], (us) => (us === kept.fromUs ? fromUs : untilUs));
}

/** Keeps an operation for every two faults, because spare messages let the failure survive other edits. */
function removeOperation({ schedule, faults }: Attack, random: RandomStream): Schedule {
  const { operations = [] } = schedule;
  if (2 * operations.length <= faults.length) return schedule;
  return { ...schedule, operations: operations.toSpliced(random.integer(0, operations.length - 1), 1) };
}

/** Blocks the links of a grey fault instead, so that the failure no longer depends on the delay of each packet. */
function replaceGreyFault({ prepared, schedule, faults, nodes }: Attack, random: RandomStream): Schedule {
  const greyFaults = faults.filter(({ fault }) => fault.verb === 'grey');
  if (greyFaults.length === 0) return schedule;
  const replaced = random.oneOf(greyFaults);
  const canReplace = (rule: FaultRule) =>
    (rule.verb === 'partition' || rule.verb === 'clog') &&
    rule.packets === undefined &&
    allowsLength(rule, replaced.untilUs - replaced.fromUs);
  const rules = prepared.scenario.faults;
  const ruleIds = ruleIdsOf(rules).filter((_, index) => canReplace(itemAt(rules, index)));
  if (ruleIds.length === 0) return schedule;
  const grey = faultName(replaced.fault);
  const fault = { ...random.oneOf(ruleIds), nth: 1 + Math.max(...faults.map((each) => each.fault.nth)) };
  const renamed = schedule.overrides.map(({ decision, value }) => ({
    decision: isOfFault(decision) && faultName(decision.fault) === grey ? { ...decision, fault } : decision,
    value,
  }));
  const others = nodes.map(
    (part): Override => ({ decision: { about: 'fault', fault, what: 'other', part }, value: 1 }),
  );
  return {
    ...schedule,
    faults: (schedule.faults ?? []).map((each) => (faultName(each.fault) === grey ? { ...each, fault } : each)),
    overrides: [...renamed, ...others],
  };
}

function periodsOf(faults: readonly TimedFault[]) {
  return groupBy(faults, ({ fromUs }) => String(fromUs));
}

/** An edit must not make a fault longer than its rule allows, because the protocol may rely on that bound. */
function allowsLength(rule: FaultRule, lengthUs: number): boolean {
  return rule.timing.kind === 'adversary' && lengthUs <= longestFaultUs(rule, []);
}

function withoutFaults(schedule: Schedule, faults: readonly TimedFault[]): Schedule {
  return withoutElements(schedule, new Set(faults.map(({ fault }) => faultName(fault))));
}

/** Applies `moved` to the times at which these faults begin and end. */
function withMovedFaults(schedule: Schedule, faults: readonly TimedFault[], moved: (us: number) => number): Schedule {
  const startsUs = new Map(faults.map(({ fault, fromUs }) => [faultName(fault), fromUs]));
  return {
    ...schedule,
    faults: (schedule.faults ?? []).map(({ fault, when }) => {
      const fromUs = startsUs.get(faultName(fault));
      return { fault, when: fromUs === undefined ? when : { atUs: moved(fromUs) } };
    }),
    overrides: schedule.overrides.map((override) => {
      const fromUs = startsUs.get(faultOfLength(override) ?? '');
      if (fromUs === undefined) return override;
      return { ...override, value: moved(fromUs + Number(override.value)) - moved(fromUs) };
    }),
  };
}

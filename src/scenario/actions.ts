/**
 * The actions of a case: operations and faults. An action is outside the tests, with times from the start of the
 * workload, or in one phase of a test, with times from the start of that phase. `run/script/README.md` explains phases.
 */
import { defined } from '../base/assert.ts';
import type { Operation } from '../contract/index.ts';
import { type FaultId, faultName, type Override, type RuleId, ruleName } from '../simulator/random/index.ts';
import type { FaultRule } from './faults/index.ts';
import { wordOf } from './faults/print.ts';
import type { RacePlan } from './race.ts';
import type { Path } from './source.ts';
import type { CutShape, Target } from './values/targets.ts';
import type { RecordedTiming } from './values/timing.ts';
import type { PlannedOperation } from './workload.ts';

/** An operation as a run has issued it, with its ids and its body. */
export interface RecordedOperation {
  readonly isRecorded: true;
  readonly atUs: number;
  readonly node: string;
  readonly operation: Operation;
}

export type ScheduledOperation = PlannedOperation | RecordedOperation;

export type ScheduledFault = FaultRule & {
  /** Keys the randomness of the action, and never changes. The recorded faults of one rule differ in `timing.nth`. */
  readonly id: RuleId;
  /** In a phase: a further delay, in round trips. */
  readonly trips?: number;
  /** In a phase: the fault lasts at least until the end of the phase with this number, counted from 1. */
  readonly through?: number;
  /** The fault waits for an event of the first boot. */
  readonly isInStartup?: true;
};

/** One fault as a run has injected it. */
export type RecordedFault = ScheduledFault & { readonly timing: RecordedTiming };

/** The event that ends a phase. */
export type PhaseEnd =
  'first-acknowledged' | 'acknowledged' | 'delivered' | 'healed' | { readonly reconnected: readonly string[] };

export interface PhasePlan {
  /** The phase lasts at least `lastsUs` plus `trips` round trips. */
  readonly lastsUs: number;
  readonly trips: number;
  readonly until: PhaseEnd | undefined;
  /** After this time without progress, the test continues without the event. Without it, the test is inconclusive. */
  readonly patienceUs: number | undefined;
  readonly operations: readonly PlannedOperation[];
  readonly faults: readonly ScheduledFault[];
  /** A phase with a race has no other actions, and ends with that race. */
  readonly race?: RacePlan;
}

export interface TestPlan {
  readonly name: string;
  readonly phases: readonly PhasePlan[];
}

export interface Actions {
  readonly operations: readonly ScheduledOperation[];
  readonly faults: readonly ScheduledFault[];
  /** They run one after another. Each begins when the system has recovered from the previous one. */
  readonly tests: readonly TestPlan[];
}

export function awaitsOwnMessages(until: PhaseEnd | undefined): boolean {
  return until === 'first-acknowledged' || until === 'acknowledged';
}

export function isRecordedFault(action: ScheduledFault): action is RecordedFault {
  return action.timing.kind === 'recorded';
}

export function isRecordedOperation(action: ScheduledOperation): action is RecordedOperation {
  return 'isRecorded' in action;
}

export function faultIdOf({ id, timing }: RecordedFault): FaultId {
  return { nth: timing.nth, ...id };
}

/** `crash-leader`, or `crash-leader #3` for a recorded fault. Unique in a case. */
export function nameOfFault(action: ScheduledFault): string {
  return isRecordedFault(action) ? faultName(faultIdOf(action)) : ruleName(action.id);
}

/** The choices of a recorded fault, as overrides of its decisions. */
export function overridesOf(action: ScheduledFault): readonly Override[] {
  if (!isRecordedFault(action)) return [];
  const fault = faultIdOf(action);
  return action.timing.choices.map(({ value, ...choice }) => ({
    decision: { about: 'fault', fault, ...choice },
    value,
  }));
}

/** The faults outside the tests, and then those of each phase. */
export function faultsOf({ faults, tests }: Pick<Actions, 'faults' | 'tests'>): readonly ScheduledFault[] {
  if (tests.length === 0) return faults;
  return [...faults, ...tests.flatMap(({ phases }) => phases).flatMap((phase) => phase.faults)];
}

/** The operations outside the tests, and then those of each phase. */
export function operationsOf({
  operations,
  tests,
}: Pick<Actions, 'operations' | 'tests'>): readonly ScheduledOperation[] {
  if (tests.length === 0) return operations;
  return [...operations, ...tests.flatMap(({ phases }) => phases).flatMap((phase) => phase.operations)];
}

/** Each action of one kind with its key path, for errors. */
export function locatedActions<Key extends 'operations' | 'faults'>(
  actions: Actions,
  key: Key,
): readonly (readonly [Actions[Key][number], Path])[] {
  const locate = (list: readonly Actions[Key][number][], path: Path) =>
    list.map((action, index) => [action, [...path, key, index]] as const);
  const ofTests = actions.tests.flatMap(({ phases }, test) =>
    phases.flatMap((phase, index) => locate(phase[key], ['tests', test, 'phases', index])),
  );
  return [...locate(actions[key], []), ...ofTests];
}

/**
 * Gives each rule an id, made of verb and target: `crash-leader`, `partition-s1-to-clients`. An id that an `earlier`
 * action or a previous rule has gets a number: `crash-leader/2`. So adding a different rule changes no existing id.
 * An entry of `subjects` takes the place of the target of the rule with that index.
 */
export function withIds<Rule extends FaultRule>(
  rules: readonly Rule[],
  earlier: readonly ScheduledFault[] = [],
  subjects: readonly (string | undefined)[] = [],
): readonly (Rule & Pick<ScheduledFault, 'id'>)[] {
  const copies = new Map<string, number>();
  for (const { id } of earlier) {
    const { copy = 1, ...first } = id;
    copies.set(ruleName(first), Math.max(copy, copies.get(ruleName(first)) ?? 0));
  }
  return rules.map((rule, index) => {
    const first = { verb: rule.verb, target: subjects[index] ?? subjectLabel(rule) };
    const copy = (copies.get(ruleName(first)) ?? 0) + 1;
    copies.set(ruleName(first), copy);
    return { id: copy === 1 ? first : { copy, ...first }, ...rule };
  });
}

function subjectLabel(rule: FaultRule): string {
  return 'cut' in rule ? cutLabel(rule.cut) : targetLabel(rule.target);
}

function cutLabel(cut: CutShape): string {
  switch (cut.kind) {
    case 'isolate':
      return targetLabel(cut.target);
    case 'bridge':
    case 'ring':
    case 'split':
      return `${cut.kind}-${targetLabel(cut.target)}`;
    case 'between':
      return `${targetLabel(cut.a)}-and-${targetLabel(cut.b)}`;
    case 'one-way':
      return `${targetLabel(cut.from)}-to-${targetLabel(cut.to)}`;
    case 'zone':
      return `zone-${cut.zone ?? 'any'}`;
  }
}

function targetLabel(target: Target): string {
  if (target.kind === 'named') return target.names.join('+');
  if (target.kind === 'gateway-of') return `gateway-of-${targetLabel(target.client)}`;
  if (target.kind === 'leader' && target.shard !== undefined) return `leader-of-${target.shard}`;
  return defined(wordOf(target), 'the keyword of a target');
}

/** Converts the script of a test to the phases and actions of a case. */

import { assert } from '../../base/assert.ts';
import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { classOfOperation, distinctClasses } from '../../scenario/fault-classes.ts';
import { isPermanent } from '../../scenario/faults/action.ts';
import {
  type Case,
  type FaultAction,
  type FaultClass,
  faultsOf,
  type PlannedOperation,
  type ScheduledFault,
  type TestPlan,
  type Timing,
  withIds,
} from '../../scenario/index.ts';
import { withMessageNumbers } from '../../scenario/message-numbers.ts';
import { withDefaultsOfModel } from '../../scenario/model.ts';
import { exactly } from '../../scenario/values/units.ts';
import { atLeastNone } from './drawn.ts';
import type { Script, ScriptOperation, TimedFault, Trigger } from './script.ts';

export interface NamedScript {
  readonly name: string;
  readonly script: Script;
}

/**
 * Returns the fault classes that a run counts for this script. They may exceed the classes of its generators: for
 * example, a power loss follows a failed sync.
 */
export function injectedClassesOf({ faults, operations }: Script): readonly FaultClass[] {
  const counters = faults.flatMap(({ fault }) => countersOf(fault));
  return distinctClasses([...counters.map(classOfFault), ...operations.map(classOfOperation)]);
}

/** Returns the names under which the fault catalogue lists the fault. */
function countersOf(fault: FaultAction): readonly string[] {
  const name = fault.verb === 'power-loss' && fault['file-system'] === 'posix' ? 'posix-power-loss' : fault.verb;
  return isPermanent(fault) ? [name, 'retire'] : [name];
}

/** Appends the script to the tests of the case. */
export function withTest(given: Case, { name, script }: NamedScript): Case {
  const { operations, faults, phases } = script;
  const isInPhase = ({ phase }: { readonly phase: number }) => phase >= 1 && phase <= phases.length;
  assert([...operations, ...faults].every(isInPhase), `each step of ${name} is in a phase`);
  const rules = faults.map((timed) => ({ ...withDefaultsOfModel(ruleOf(timed), given.model), ...placeOf(timed) }));
  const subjects = faults.map(({ subject }) => subject);
  const actions = withIds(rules, faultsOf(given), subjects);
  const phasesOfFaults = faults.map(({ phase, trigger }) => (trigger?.isInStartup ? 1 : phase));
  const test: TestPlan = {
    name,
    phases: phases.map(({ phase, atUs, trips, until, patienceUs, race }) => ({
      lastsUs: atUs,
      trips: roundedTrips(trips),
      until,
      patienceUs: patienceUs || undefined,
      operations: operations.filter((each) => each.phase === phase).map(plannedOperationOf),
      faults: actions.filter((_, index) => phasesOfFaults[index] === phase),
      ...(race && { race }),
    })),
  };
  return withMessageNumbers({ ...given, tests: [...given.tests, test] });
}

function plannedOperationOf(timed: ScriptOperation): PlannedOperation {
  const node = timed.kind === 'command' ? timed.node : timed.client;
  return { atUs: timed.atUs, ...delayOf(timed.trips), node, operation: requestOf(timed) };
}

function requestOf(timed: ScriptOperation): PlannedOperation['operation'] {
  switch (timed.kind) {
    case 'command':
      return { kind: 'command', name: timed.name, arguments: {} };
    case 'edit':
      return { kind: 'edit', name: timed.name, text: 'edited' };
    case 'delete':
      return { kind: 'delete', name: timed.name };
    case 'kick':
      return { kind: 'kick', room: timed.room, member: timed.member };
    case 'join':
    case 'leave':
      return { kind: timed.kind, room: timed.room };
    case 'broadcast': {
      const { kind, room, sizeBytes, alphabet, count, everyUs, name, isUnderLoad } = timed;
      const everyTrips = roundedTrips(timed.everyTrips);
      const series = count > 1 && { count, ...(everyUs > 0 && { everyUs }), ...(everyTrips > 0 && { everyTrips }) };
      const options = { ...(alphabet && { alphabet }), ...(name && { name }), ...(isUnderLoad && { isUnderLoad }) };
      return { kind, room, text: '', sizeBytes, ...series, ...options };
    }
  }
}

function ruleOf({ fault, atUs, trigger, isOptional }: TimedFault) {
  const rule = { ...fault, atLeast: isOptional ? atLeastNone : undefined };
  if (trigger === undefined) return { ...rule, timing: { kind: 'at', atUs } as const };
  return { ...rule, timing: trigger.isInStartup ? timingAfter(trigger) : timingAfter(trigger, atUs, trigger.windowUs) };
}

function placeOf({ trips, trigger, through }: TimedFault): Pick<ScheduledFault, 'trips' | 'through' | 'isInStartup'> {
  if (trigger?.isInStartup) return { isInStartup: true };
  return { ...delayOf(trigger ? (trigger.waitTrips ?? 0) : trips), ...(through && { through }) };
}

export function timingAfter({ event, nth }: Trigger, fromUs = 0, windowUs = 0): Timing {
  const window = { ...(fromUs > 0 && { fromUs }), ...(windowUs > 0 && { untilUs: Math.ceil(fromUs + windowUs) }) };
  return { kind: 'after', event, nth, times: 1, delayUs: exactly(0), ...window };
}

function delayOf(trips: number): { readonly trips?: number } {
  return roundedTrips(trips) === 0 ? {} : { trips: roundedTrips(trips) };
}

export function roundedTrips(trips: number): number {
  return Number(trips.toFixed(3));
}

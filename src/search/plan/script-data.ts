/** Converts a test script to the entries of a scenario: phases and operations as data, and faults as rules. */

import { classOfFault } from '../../scenario/fault-catalogue.ts';
import { classOfOperation, distinctClasses } from '../../scenario/fault-classes.ts';
import { isPermanent } from '../../scenario/faults/action.ts';
import type { FaultAction, FaultRule } from '../../scenario/faults/index.ts';
import { type FaultClass, formatDuration } from '../../scenario/index.ts';
import { startupTest, type Timing } from '../../scenario/values/timing.ts';
import { exactly, formatSize, fraction } from '../../scenario/values/units.ts';
import type { ScenarioFragment } from './fragments.ts';
import type { Script, ScriptPhase, TimedFault, TimedOperation, Trigger } from './script.ts';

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

export function operationData(operation: TimedOperation): ScenarioFragment {
  const time = { phase: operation.phase, at: formatDuration(operation.atUs), ...tripsData('trips', operation.trips) };
  if (operation.kind === 'command') {
    const { node, name, arguments: values } = operation;
    return { ...time, node, command: name, ...(values && { arguments: values }) };
  }
  const { client, kind } = operation;
  if (!('room' in operation)) return { ...time, client, [kind]: operation.name };
  const { room } = operation;
  if (operation.kind === 'kick') return { ...time, client, kick: operation.member, room };
  if (operation.kind !== 'broadcast') return { ...time, client, [kind]: room };
  const { sizeBytes, alphabet, count, everyUs, everyTrips, name } = operation;
  const series = count > 1 && {
    count,
    ...(everyUs > 0 && { every: formatDuration(everyUs) }),
    ...tripsData('every-trips', everyTrips),
  };
  return {
    ...time,
    client,
    broadcast: room,
    size: formatSize(sizeBytes),
    ...(alphabet && { alphabet }),
    ...series,
    ...(name && { name }),
  };
}

export function phaseData({
  atUs,
  trips,
  until,
  patienceUs,
}: Pick<ScriptPhase, 'atUs' | 'trips' | 'until' | 'patienceUs'>): ScenarioFragment {
  return {
    ...(atUs > 0 && { lasts: formatDuration(atUs) }),
    ...tripsData('trips', trips),
    ...(until && { until }),
    ...(patienceUs && { patience: formatDuration(patienceUs) }),
  };
}

export function ruleOf(timed: TimedFault, test: string): FaultRule {
  const { fault, phase, atUs, trigger, through, isOptional } = timed;
  const atLeast = isOptional ? { count: 0, ofPpm: fraction.max } : undefined;
  const rule = { ...fault, test, atLeast, ...(through && { through }) };
  if (trigger === undefined)
    return { ...rule, phase, timing: { kind: 'at', atUs }, ...tripsData('trips', timed.trips) };
  const { waitTrips = 0, windowUs, isInStartup } = trigger;
  if (isInStartup) return { ...rule, test: startupTest, timing: timingAfter(trigger) };
  return { ...rule, phase, timing: timingAfter(trigger, atUs, windowUs), ...tripsData('trips', waitTrips) };
}

export function timingAfter({ event, nth }: Trigger, fromUs = 0, windowUs = 0): Timing {
  const window = { ...(fromUs > 0 && { fromUs }), ...(windowUs > 0 && { untilUs: Math.ceil(fromUs + windowUs) }) };
  return { kind: 'after', event, nth, times: 1, delayUs: exactly(0), ...window };
}

export function tripsData(key: string, trips: number): ScenarioFragment {
  return trips === 0 ? {} : { [key]: Number(trips.toFixed(3)) };
}

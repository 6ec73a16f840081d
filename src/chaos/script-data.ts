/**
 * Converts the phases, operations and faults of a test script to the format of a scenario file. Failure files and
 * `tutti plan --print` use this format. Only the scenario parser reads it back.
 */

import { classOfFault } from '../scenario/fault-catalogue.ts';
import { classOfOperation, distinctClasses } from '../scenario/fault-classes.ts';
import { type FaultClass, formatDuration, formatFraction } from '../scenario/index.ts';
import { startupTest } from '../values/timing.ts';
import { formatSize } from '../values/units.ts';
import type { ScenarioFragment } from './random-stream.ts';
import type { Fault, Script, ScriptPhase, ScriptTime, TimedFault, TimedOperation } from './script.ts';

/**
 * Returns the fault classes that a run counts for this script. They may exceed the classes of its generators: for
 * example, a power loss follows a failed sync.
 */
export function injectedClassesOf({ faults, operations }: Script): readonly FaultClass[] {
  const counters = faults.flatMap(({ fault }) => countersOf(fault));
  return distinctClasses([...counters.map(classOfFault), ...operations.map(classOfOperation)]);
}

/** Returns the names under which the fault catalogue lists the fault. */
function countersOf(fault: Fault): readonly string[] {
  const { verb } = fault;
  if (verb === 'silent-disconnect') return ['disconnect'];
  if (verb === 'failing-syncs' || verb === 'failing-writes') return ['disk-fail'];
  const isPermanent = 'forUs' in fault && fault.forUs === Number.POSITIVE_INFINITY;
  return isPermanent ? [verb, 'retire'] : [verb];
}

export function operationData(operation: TimedOperation): ScenarioFragment {
  const time = timeData(operation);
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

export function faultData(timed: TimedFault): ScenarioFragment {
  const { fault, through, isOptional } = timed;
  return {
    ...timingData(timed),
    ...actionData(fault),
    ...(through && { through }),
    ...(isOptional && { 'at-least': 0 }),
  };
}

function timeData({ phase, atUs, trips }: ScriptTime): ScenarioFragment {
  return { phase, at: formatDuration(atUs), ...tripsData('trips', trips) };
}

export function tripsData(key: string, trips: number): ScenarioFragment {
  return trips === 0 ? {} : { [key]: Number(trips.toFixed(3)) };
}

function timingData(timed: TimedFault): ScenarioFragment {
  const { phase, atUs, trigger } = timed;
  if (trigger === undefined) return timeData(timed);
  const { event, nth, waitTrips = 0, windowUs, isInStartup } = trigger;
  if (isInStartup) return { in: startupTest, after: event, nth };
  const window = {
    ...(atUs > 0 && { from: formatDuration(atUs) }),
    ...(windowUs && { until: formatDuration(Math.ceil(atUs + windowUs)) }),
  };
  return { phase, after: event, nth, ...window, ...tripsData('trips', waitTrips) };
}

function actionData(fault: Fault): ScenarioFragment {
  const { verb, target } = fault;
  if (fault.verb === 'clock-step') {
    const direction = fault.byUs < 0 ? 'back' : 'forward';
    return { [verb]: target, by: formatDuration(Math.abs(fault.byUs)), direction };
  }
  if (!('forUs' in fault)) return { [verb]: target };
  const length = Number.isFinite(fault.forUs) ? formatDuration(fault.forUs) : 'never';
  switch (fault.verb) {
    case 'crash':
    case 'deploy':
    case 'upgrade':
    case 'power-loss':
      return { [verb]: target, restart: length };
    case 'posix-power-loss':
      return { 'power-loss': target, restart: length, 'file-system': 'posix' };
    case 'silent-disconnect':
      return { disconnect: target, silent: true, for: length };
    case 'failing-syncs':
      return { 'disk-fail': target, operation: 'sync', for: length };
    case 'failing-writes':
      return { 'disk-fail': target, operation: 'write', for: length };
    case 'slow':
      return { slow: target, cost: formatDuration(Math.ceil(fault.costUs)), for: length };
    case 'grey': {
      const strength = { loss: formatFraction(fault.lossPpm), delay: formatDuration(Math.ceil(fault.delayUs)) };
      return { grey: target, ...strength, for: length };
    }
    default:
      return { [verb]: target, for: length };
  }
}

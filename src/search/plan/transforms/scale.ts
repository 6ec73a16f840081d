/** Raises the counts, lengths and sizes of a scenario, within the limits that it states. */

import { groupBy } from '../../../base/lists.ts';
import { withLength } from '../../../scenario/faults/action.ts';
import type { FaultRule, PlannedOperation, Scenario } from '../../../scenario/index.ts';
import { maxTrips, type Timing } from '../../../scenario/values/timing.ts';
import { duration } from '../../../scenario/values/units.ts';
import { smallBytes } from '../profile.ts';

const maxBytesOfSeries = 50_000_000;

/**
 * Stretches the scenario by `factor`. Each series of messages keeps its rate and lasts longer, and the faults keep
 * their relative positions in it.
 */
export function scale(scenario: Scenario, factor: number): Scenario {
  const { workload, phases, operations, faults, limits } = scenario;
  const longer = (us: number) => Math.max(us, Math.min(us * factor, limits.absenceUs));
  const moreTrips = (trips = 0) => Math.min(trips * factor, maxTrips);
  return {
    ...scenario,
    workload: { ...workload, broadcasts: workload.broadcasts * factor },
    phases: phases.map((phase) => ({ ...phase, lastsUs: longer(phase.lastsUs), trips: moreTrips(phase.trips) })),
    operations: operations.map((planned) => ({
      ...planned,
      atUs: planned.atUs * factor,
      trips: moreTrips(planned.trips),
      operation: withCount(planned.operation, factor),
    })),
    faults: faults.map((rule) => ({
      ...withLength(rule, ({ min, max }) => ({ min: longer(min), max: longer(max) })),
      timing: later(rule.timing, factor),
      // Do not scale the delay after a trigger event, because that delay is aimed at a single message.
      ...(rule.timing.kind !== 'after' && rule.trips && { trips: moreTrips(rule.trips) }),
    })),
  };
}

/** Returns the largest scale factor at which no pause exceeds `limits.absence`, or 1 if there is nothing to scale. */
export function maxFactorOf({ operations, faults, workload, limits }: Scenario): number {
  const hasSeries = operations.some(({ operation }) => operation.kind === 'broadcast' && operation.count !== undefined);
  if (!hasSeries && workload.broadcasts === 0 && faults.length === 0 && operations.length < 2) return 1;
  // `limits.absence` limits the time without activity. If the workload generates messages, the time between two faults
  // is not idle, so ignore the faults.
  const timedFaults = workload.broadcasts > 0 ? [] : faults.map((rule) => ({ ...rule, atUs: startOf(rule) }));
  const starts = [...operations, ...timedFaults].sort((one, other) => one.atUs - other.atUs);
  const gapsUs = groupBy(starts, ({ test, phase }) => `${test} ${phase}`).flatMap((own) =>
    own.map(({ atUs }, index) => atUs - (own[index - 1]?.atUs ?? 0)),
  );
  return Math.floor(limits.absenceUs / gapsUs.reduce((max, us) => Math.max(max, us), 1));
}

/**
 * Multiplies the sizes of large messages by `factor`. Ordinary messages keep their size, because they test no size
 * limit. Returns undefined if no message grows.
 */
export function scaleSizes(scenario: Scenario, factor: number, maxBytes: number): Scenario | undefined {
  const operations = scenario.operations.map((planned) => {
    const { operation } = planned;
    if (operation.kind !== 'broadcast') return planned;
    const { sizeBytes: oldBytes = 0, count = 1 } = operation;
    const sizeBytes = Math.min(oldBytes * factor, maxBytes, Math.floor(maxBytesOfSeries / count));
    const grows = oldBytes > smallBytes && sizeBytes > oldBytes;
    return grows ? { ...planned, operation: { ...operation, sizeBytes } } : planned;
  });
  const hasGrown = operations.some((planned, index) => planned !== scenario.operations[index]);
  return hasGrown ? { ...scenario, operations } : undefined;
}

export function startOf({ timing }: FaultRule): number {
  if (timing.kind === 'adversary') return 0;
  return timing.kind === 'at' ? timing.atUs : (timing.fromUs ?? 0);
}

function withCount(operation: PlannedOperation['operation'], factor: number): PlannedOperation['operation'] {
  if (operation.kind !== 'broadcast' || operation.count === undefined) return operation;
  const count = operation.count * factor;
  return count * (operation.sizeBytes ?? 0) <= maxBytesOfSeries ? { ...operation, count } : operation;
}

function later(timing: Timing, factor: number): Timing {
  if (timing.kind === 'adversary') return timing;
  const scaled = (us: number) => Math.min(us * factor, duration.max);
  if (timing.kind === 'at') return { ...timing, atUs: timing.atUs * factor };
  const { fromUs, untilUs } = timing;
  return { ...timing, ...(fromUs && { fromUs: scaled(fromUs) }), ...(untilUs && { untilUs: scaled(untilUs) }) };
}

/** Raises the counts, lengths and sizes of a case. No result is milder than the given case, whatever the bounds are. */

import { type Message, makeMessage } from '../../../contract/index.ts';
import { withLength } from '../../../scenario/faults/action.ts';
import { isLength } from '../../../scenario/faults/decisions.ts';
import { maxHoldUs } from '../../../scenario/faults/kinds/hold.ts';
import {
  type Case,
  faultsOf,
  isRecordedOperation,
  mapFaults,
  operationsOf,
  type PhasePlan,
  type PlannedOperation,
  type RecordedOperation,
  type ScheduledFault,
  type ScheduledOperation,
  type Timing,
} from '../../../scenario/index.ts';
import { withMessageNumbers } from '../../../scenario/message-numbers.ts';
import { duration } from '../../../scenario/values/units.ts';
import { smallBytes } from '../profile.ts';

const maxBytesOfSeries = 50_000_000;

interface Stretch {
  readonly factor: number;
  later(atUs: number): number;
  longer(lengthUs: number): number;
}

/**
 * Stretches the case by `factor`. The messages keep their rate and last longer, and the faults keep their positions
 * among them. No fault or phase grows beyond `absenceUs`.
 */
export function scale(given: Case, factor: number, absenceUs: number): Case {
  const { workload, adversary, limits, healAtUs } = given;
  const later = (atUs: number) => Math.min(atUs * factor, duration.max);
  const longer = (lengthUs: number) => Math.max(lengthUs, Math.min(lengthUs * factor, absenceUs));
  const stretch = { factor, later, longer };
  const { faults, tests } = mapFaults(given, (action) => scaleFault(action, stretch));
  const scalePhase = (phase: PhasePlan): PhasePlan => ({
    ...phase,
    lastsUs: longer(phase.lastsUs),
    trips: phase.trips * factor,
    operations: phase.operations.map((planned) => scalePlanned(planned, stretch)),
  });
  const recorded = scaleRecorded(given, stretch);
  return withMessageNumbers({
    ...given,
    lastMessageNumber: recorded.lastMessageNumber,
    workload: { ...workload, fromUs: later(workload.fromUs), broadcasts: workload.broadcasts * factor },
    adversary: {
      ...adversary,
      timeoutUs: longer(adversary.timeoutUs),
      forUs: later(adversary.forUs),
      broadcasts: adversary.broadcasts * factor,
    },
    operations: [
      ...recorded.operations,
      ...given.operations.flatMap((action) => (isRecordedOperation(action) ? [] : scalePlanned(action, stretch))),
    ],
    faults,
    tests: tests.map(({ name, phases }) => ({ name, phases: phases.map(scalePhase) })),
    limits: { ...limits, virtualUs: later(limits.virtualUs) },
    ...(healAtUs !== undefined && { healAtUs: later(healAtUs) }),
  });
}

/** Returns the largest factor at which no idle period exceeds `absenceUs`, or 1 if there is nothing to scale. */
export function maxFactorOf(given: Case, absenceUs: number): number {
  const operations = operationsOf(given);
  const hasStream = given.workload.broadcasts + given.adversary.broadcasts > 0 || operations.some(isRecordedMessage);
  const hasSeries = operations.some(({ operation }) => 'count' in operation && operation.count !== undefined);
  if (!hasStream && !hasSeries && faultsOf(given).length === 0 && operations.length < 2) return 1;
  const gapsUs = [given, ...given.tests.flatMap(({ phases }) => phases)].flatMap((part) => {
    // A stream of messages keeps its rate, so it fills the time between two faults.
    const ofFaults = hasStream ? [] : part.faults.map(startOf);
    const ofOperations = part.operations.flatMap((action) =>
      hasStream && isRecordedOperation(action) ? [] : action.atUs,
    );
    const startsUs = [...ofOperations, ...ofFaults].sort((one, other) => one - other);
    return startsUs.map((atUs, index) => atUs - (startsUs[index - 1] ?? 0));
  });
  const leadUs = given.workload.broadcasts > 0 ? given.workload.fromUs : 0;
  return Math.floor(absenceUs / gapsUs.reduce((max, us) => Math.max(max, us), Math.max(1, leadUs)));
}

/** The earliest time of the fault, from the start of its phase or of the workload. */
export function startOf({ timing }: ScheduledFault): number {
  if (timing.kind === 'adversary') return 0;
  if (timing.kind === 'recorded') return 'atUs' in timing.when ? timing.when.atUs : 0;
  return timing.kind === 'at' ? timing.atUs : (timing.fromUs ?? 0);
}

function scaleFault(action: ScheduledFault, { factor, later, longer: unbounded }: Stretch): ScheduledFault {
  const longer = action.verb === 'hold' ? (us: number) => Math.min(unbounded(us), maxHoldUs) : unbounded;
  return {
    ...withLength(action, ({ min, max }) => ({ min: longer(min), max: longer(max) })),
    timing: scaleTiming(action.timing, { factor, later, longer }),
    // The delay after a trigger is aimed at a single message, so it stays.
    ...(action.timing.kind !== 'after' && action.trips && { trips: action.trips * factor }),
  };
}

function scaleTiming(timing: Timing, { later, longer }: Stretch): Timing {
  switch (timing.kind) {
    case 'adversary':
      return timing;
    case 'at':
      return { ...timing, atUs: later(timing.atUs) };
    case 'recorded':
      return {
        ...timing,
        when: 'atUs' in timing.when ? { atUs: later(timing.when.atUs) } : timing.when,
        choices: timing.choices.map((choice) =>
          isLength(choice) ? { ...choice, value: longer(Number(choice.value)) } : choice,
        ),
      };
    default: {
      const { fromUs, untilUs } = timing;
      return { ...timing, ...(fromUs && { fromUs: later(fromUs) }), ...(untilUs && { untilUs: later(untilUs) }) };
    }
  }
}

function scalePlanned(planned: PlannedOperation, { factor, later }: Stretch): PlannedOperation {
  const { atUs, trips, operation } = planned;
  const moved = { ...planned, atUs: later(atUs), ...(trips && { trips: trips * factor }) };
  if (operation.kind !== 'broadcast' || operation.count === undefined) return moved;
  const count = operation.count * factor;
  if (count === operation.count || count * (operation.sizeBytes ?? 0) > maxBytesOfSeries) return moved;
  // The longer series needs new numbers, because the numbers after its own belong to the next action.
  const { number, ...unnumbered } = operation;
  return { ...moved, operation: { ...unnumbered, count } };
}

/** Repeats each message until the next operation, so its sender is still in the room. A repetition has a new number. */
function scaleRecorded(given: Case, { factor, later }: Stretch): Pick<Case, 'operations' | 'lastMessageNumber'> {
  const { healAtUs } = given;
  const actions = given.operations.filter(isRecordedOperation);
  let { lastMessageNumber } = given;
  const operations = actions.flatMap((action, index) => {
    const moved = { ...action, atUs: later(action.atUs) };
    if (!isRecordedMessage(action)) return moved;
    const gapUs = Math.max(0, (actions[index + 1]?.atUs ?? healAtUs ?? action.atUs) - action.atUs);
    const body = bodyOf(action.operation.message);
    const repetitions = Array.from({ length: factor - 1 }, (_, nth) => ({
      ...action,
      atUs: moved.atUs + (nth + 1) * gapUs,
      operation: { ...action.operation, message: makeMessage(`${action.node}-${++lastMessageNumber}`, body) },
    }));
    return [moved, ...repetitions];
  });
  return { operations, lastMessageNumber };
}

/**
 * Multiplies the sizes of large messages by `factor`, up to `maxBytes`. Ordinary messages keep their size, because they
 * test no size limit.
 */
export function scaleSizes(given: Case, factor: number, maxBytes: number): Case {
  const { workload, operations, tests } = given;
  const larger = (bytes: number, count: number) =>
    bytes <= smallBytes
      ? bytes
      : Math.max(bytes, Math.min(bytes * factor, maxBytes, Math.floor(maxBytesOfSeries / count)));
  const growPlanned = (planned: PlannedOperation): PlannedOperation => {
    const { operation } = planned;
    if (operation.kind !== 'broadcast' || operation.sizeBytes === undefined) return planned;
    return { ...planned, operation: { ...operation, sizeBytes: larger(operation.sizeBytes, operation.count ?? 1) } };
  };
  const growRecorded = (action: RecordedOperation): RecordedOperation => {
    if (!isRecordedMessage(action)) return action;
    const { message } = action.operation;
    const bytes = sizeOf(action);
    const times = bytes === 0 ? 1 : Math.floor(larger(bytes, operations.length) / bytes);
    return {
      ...action,
      operation: { ...action.operation, message: makeMessage(message.id, bodyOf(message).repeat(times)) },
    };
  };
  const { min, max } = workload.sizeBytes;
  return {
    ...given,
    workload: {
      ...workload,
      sizeBytes: { min, max: workload.broadcasts > 0 ? larger(max, workload.broadcasts) : max },
    },
    operations: operations.map((action) => (isRecordedOperation(action) ? growRecorded(action) : growPlanned(action))),
    tests: tests.map(({ name, phases }) => ({
      name,
      phases: phases.map((phase) => ({ ...phase, operations: phase.operations.map(growPlanned) })),
    })),
  };
}

/** The size of the largest body that the case generates, or has recorded. */
export function maxBodyBytesOf(given: Case): number {
  const { broadcasts, sizeBytes } = given.workload;
  return operationsOf(given).reduce((max, action) => Math.max(max, sizeOf(action)), broadcasts > 0 ? sizeBytes.max : 0);
}

function sizeOf({ operation }: ScheduledOperation): number {
  if (operation.kind !== 'broadcast') return 0;
  if (!('message' in operation)) return operation.sizeBytes ?? 0;
  return Math.max(0, operation.message.bytes.length - operation.message.id.length - 1);
}

type RecordedMessage = RecordedOperation & { readonly operation: { readonly kind: 'broadcast' } };

function isRecordedMessage(action: ScheduledOperation): action is RecordedMessage {
  return isRecordedOperation(action) && action.operation.kind === 'broadcast';
}

function bodyOf({ id, bytes }: Message): string {
  return new TextDecoder().decode(bytes).slice(id.length + 1);
}

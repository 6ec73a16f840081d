/**
 * The actions of a case as plain data. An action has the notation of its entry in a scenario, with the keys that only
 * tutti writes: `id`, `number`, `recorded`, `trips`, `every-trips`, `under-load`, `through` and `in-startup`.
 */
import { z } from 'zod';
import { makeMessage, type Operation } from '../contract/index.ts';
import {
  isRecordedOperation,
  type PhaseEnd,
  type PhasePlan,
  type RecordedOperation,
  type ScheduledFault,
  type ScheduledOperation,
  type TestPlan,
} from './actions.ts';
import { ruleIdSchema } from './decision-schema.ts';
import { actionSchemaWith } from './faults/index.ts';
import { printFault } from './faults/print.ts';
import { raceSchema } from './race.ts';
import { addIssue, count, isMapping, keyword, list, mapping, oneOf, quantity, text } from './values/fields.ts';
import { nodeName } from './values/targets.ts';
import { type RecordedTiming, timingKeys, timingOf } from './values/timing.ts';
import { duration, formatDuration, formatSize } from './values/units.ts';
import { operationSchema, type PlannedOperation } from './workload.ts';

type Data = Readonly<Record<string, unknown>>;

const time = quantity(duration);
const trips = z.number().min(0).max(100_000);
const ordinal = count(1, Number.MAX_SAFE_INTEGER);

function hasKey(value: unknown, key: string): boolean {
  return isMapping(value) && key in value;
}

// Operations

export function printOperation(action: ScheduledOperation): Data {
  const at = formatDuration(action.atUs);
  if (isRecordedOperation(action)) return { at, node: action.node, recorded: printRecorded(action.operation) };
  return { at, trips: action.trips || undefined, ...printRequest(action) };
}

export function printRequest({ node, operation }: Pick<PlannedOperation, 'node' | 'operation'>): Data {
  switch (operation.kind) {
    case 'broadcast': {
      const { room, text, sizeBytes, alphabet, count, everyUs, everyTrips, name, number, isUnderLoad } = operation;
      const body = sizeBytes === undefined ? { text } : { size: formatSize(sizeBytes), alphabet };
      const every = everyUs ? formatDuration(everyUs) : undefined;
      const series = name === undefined && { count, every, 'every-trips': everyTrips || undefined };
      return { client: node, broadcast: room, number, ...body, ...series, name, 'under-load': isUnderLoad };
    }
    case 'join':
    case 'leave':
    case 'read':
      return { client: node, [operation.kind]: operation.room };
    case 'edit':
      return { client: node, edit: operation.name, text: operation.text };
    case 'delete':
      return { client: node, delete: operation.name };
    case 'kick':
      return { client: node, kick: operation.member, room: operation.room };
    case 'connect':
    case 'disconnect':
      return { [operation.kind]: node };
    case 'command':
      return { node, command: operation.name, arguments: operation.arguments };
  }
}

const decoder = new TextDecoder();

/** A message is stored as its id, and the rest of its text. */
function printRecorded(operation: Operation): Data {
  if (operation.kind !== 'broadcast') return { ...operation };
  const { kind, room, message, isProbe, isUnderLoad } = operation;
  const body = decoder.decode(message.bytes).slice(message.id.length + 1);
  return { kind, room, messageId: message.id, body, isProbe, isUnderLoad };
}

const request = { room: z.string(), request: z.string() };

const recordedSchema: z.ZodType<Operation> = z
  .discriminatedUnion('kind', [
    z.strictObject({
      kind: z.literal('broadcast'),
      room: z.string(),
      messageId: z.string().regex(/^[!-~]+$/, 'expected printable ASCII without spaces'),
      body: z.string(),
      isProbe: z.literal(true).exactOptional(),
      isUnderLoad: z.literal(true).exactOptional(),
    }),
    z.strictObject({ kind: z.enum(['join', 'leave']), ...request }),
    z.strictObject({ kind: z.literal('edit'), ...request, messageId: z.string(), text: z.string() }),
    z.strictObject({ kind: z.literal('delete'), ...request, messageId: z.string() }),
    z.strictObject({ kind: z.literal('kick'), ...request, member: z.string() }),
    z.strictObject({ kind: z.literal('connect'), isFresh: z.literal(true).exactOptional() }),
    z.strictObject({
      kind: z.literal('disconnect'),
      isSilent: z.literal(true).exactOptional(),
      isVoluntary: z.literal(true).exactOptional(),
    }),
    z.strictObject({ kind: z.literal('read'), read: z.int().min(0), room: z.string(), from: z.int(), limit: z.int() }),
    z.strictObject({
      kind: z.literal('command'),
      name: z.string(),
      arguments: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
    }),
  ])
  .transform((input) => {
    if (input.kind !== 'broadcast') return input;
    const { messageId, body, ...rest } = input;
    return { ...rest, message: makeMessage(messageId, body) };
  });

const recordedOperation: z.ZodType<RecordedOperation> = mapping({
  at: time,
  node: nodeName(),
  recorded: recordedSchema,
}).transform(({ at, node, recorded }) => ({ isRecorded: true, atUs: at, node, operation: recorded }));

const plannedOperation: z.ZodType<PlannedOperation> = z
  .looseObject({
    number: ordinal.optional(),
    trips: trips.optional(),
    'every-trips': trips.optional(),
    'under-load': z.literal(true).optional(),
  })
  .transform(({ number, trips, 'every-trips': everyTrips, 'under-load': isUnderLoad, ...entry }, context) => {
    const { data: planned, error } = operationSchema.safeParse(entry);
    for (const { message, path } of error?.issues ?? []) addIssue(context, { problem: message }, path);
    if (planned === undefined) return z.NEVER;
    const operation = {
      ...planned.operation,
      ...(everyTrips && { everyTrips }),
      ...(number && { number }),
      ...(isUnderLoad && { isUnderLoad }),
    };
    return { ...planned, ...(trips && { trips }), operation };
  });

export const scheduledOperationSchema = oneOf<ScheduledOperation>([plannedOperation, recordedOperation], (value) =>
  hasKey(value, 'recorded') ? recordedOperation : plannedOperation,
);

// Faults

export function printScheduledFault(action: ScheduledFault): Data {
  const { id, timing, trips, through, isInStartup } = action;
  const recorded = timing.kind === 'recorded' ? printRecordedTiming(timing) : undefined;
  return { id, ...printFault(action), trips: trips || undefined, through, 'in-startup': isInStartup, recorded };
}

function printRecordedTiming({ origin, nth, when, choices }: RecordedTiming): Data {
  if ('atUs' in when) return { origin, nth, at: formatDuration(when.atUs), choices };
  return { origin, nth, after: when.after, wait: formatDuration(when.delayUs), choices };
}

const recordedKeys = {
  origin: keyword(['at', 'every', 'after', 'adversary']),
  nth: ordinal,
  choices: list('choices', mapping({ what: text(), part: text().optional(), value: z.union([z.int(), z.string()]) })),
};

const recordedAtTime: z.ZodType<RecordedTiming> = mapping({ ...recordedKeys, at: time }).transform(
  ({ at, ...rest }) => ({ kind: 'recorded', ...rest, when: { atUs: at } }),
);

const recordedAfterEvent: z.ZodType<RecordedTiming> = mapping({ ...recordedKeys, after: text(), wait: time }).transform(
  ({ after, wait, ...rest }) => ({ kind: 'recorded', ...rest, when: { after, delayUs: wait } }),
);

const recordedTiming = oneOf([recordedAtTime, recordedAfterEvent], (value) =>
  hasKey(value, 'after') ? recordedAfterEvent : recordedAtTime,
);

const scheduleKeys = {
  id: ruleIdSchema,
  ...timingKeys,
  trips: trips.optional(),
  through: ordinal.optional(),
  'in-startup': z.literal(true).optional(),
  recorded: recordedTiming.optional(),
};

/** Built on first use, because a command that reads no failure file does not need it. */
export const scheduledFaultSchema: z.ZodType<ScheduledFault> = z.lazy(() =>
  actionSchemaWith(scheduleKeys, (input, context) => ({
    id: input.id,
    timing: input.recorded ?? timingOf(input, context),
    atLeast: input['at-least'],
    ...(input.trips && { trips: input.trips }),
    ...(input.through && { through: input.through }),
    ...(input['in-startup'] && { isInStartup: true as const }),
  })),
);

// Tests

export function printTest({ name, phases }: TestPlan): Data {
  return { name, phases: phases.map(printPhase) };
}

function printPhase({ lastsUs, trips, until, patienceUs, operations, faults, race }: PhasePlan): Data {
  return {
    lasts: lastsUs > 0 ? formatDuration(lastsUs) : undefined,
    trips: trips || undefined,
    until,
    patience: patienceUs === undefined ? undefined : formatDuration(patienceUs),
    operations: operations.length > 0 ? operations.map(printOperation) : undefined,
    faults: faults.length > 0 ? faults.map(printScheduledFault) : undefined,
    race,
  };
}

const endWord: z.ZodType<PhaseEnd> = keyword<Extract<PhaseEnd, string>>(
  ['first-acknowledged', 'acknowledged', 'delivered', 'healed'],
  ', or { reconnected: [NODE] }',
);
const reconnected: z.ZodType<PhaseEnd> = mapping({ reconnected: list('nodes', nodeName()) });

const phaseSchema: z.ZodType<PhasePlan> = mapping({
  lasts: time.prefault('0s'),
  trips: trips.prefault(0),
  until: oneOf([endWord, reconnected], (value) => (isMapping(value) ? reconnected : endWord)).optional(),
  patience: time.optional(),
  operations: list('operations', plannedOperation).prefault([]),
  faults: list('faults', scheduledFaultSchema).prefault([]),
  race: raceSchema.exactOptional(),
}).transform(({ lasts, patience, until, ...rest }) => ({ lastsUs: lasts, patienceUs: patience, until, ...rest }));

export const testSchema: z.ZodType<TestPlan> = mapping({ name: text(), phases: list('phases', phaseSchema) });

/** A schedule as JSON: in failure files, and in the page and the saved runs of `tutti play`. */
import { z } from 'zod';
import { makeMessage, type Operation } from '../../contract/index.ts';
import type { Schedule, ScheduledOperation } from '../../simulator/random/index.ts';
import { decisionSchema, faultIdSchema } from './decision-schema.ts';

const countSchema = z.int().nonnegative();
const integerSchema = z.int();

const faultTimeSchema = z.union([
  z.strictObject({ atUs: countSchema }),
  z.strictObject({ after: z.string(), delayUs: countSchema }),
]);

/**
 * A message is stored as its id (`messageId`) and the rest of its text. `request` and `read` are the ids of their
 * operations.
 */
const operationSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('broadcast'),
    room: z.string(),
    messageId: z.string(),
    body: z.string(),
    isProbe: z.literal(true).exactOptional(),
  }),
  z.strictObject({ kind: z.literal('join'), room: z.string(), request: z.string() }),
  z.strictObject({ kind: z.literal('leave'), room: z.string(), request: z.string() }),
  z.strictObject({
    kind: z.literal('edit'),
    room: z.string(),
    request: z.string(),
    messageId: z.string(),
    text: z.string(),
  }),
  z.strictObject({ kind: z.literal('delete'), room: z.string(), request: z.string(), messageId: z.string() }),
  z.strictObject({ kind: z.literal('kick'), room: z.string(), request: z.string(), member: z.string() }),
  z.strictObject({ kind: z.literal('connect') }),
  z.strictObject({ kind: z.literal('disconnect'), isSilent: z.literal(true).exactOptional() }),
  z.strictObject({
    kind: z.literal('read'),
    read: countSchema,
    room: z.string(),
    from: integerSchema,
    limit: integerSchema,
  }),
  z.strictObject({
    kind: z.literal('command'),
    name: z.string(),
    arguments: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  }),
]);

export const scheduleSchema = z.strictObject({
  base: z.union([z.literal('defaults'), z.strictObject({ seed: z.string() })]),
  overrides: z.array(z.strictObject({ decision: decisionSchema, value: z.union([integerSchema, z.string()]) })),
  operations: z.array(z.strictObject({ atUs: countSchema, node: z.string(), operation: operationSchema })).optional(),
  faults: z.array(z.strictObject({ fault: faultIdSchema, when: faultTimeSchema })).optional(),
  healAtUs: countSchema.optional(),
});

export type ScheduleJson = z.infer<typeof scheduleSchema>;
type OperationJson = NonNullable<ScheduleJson['operations']>[number];

export function scheduleToJson({ operations, ...rest }: Schedule): ScheduleJson {
  return { ...rest, ...(operations && { operations: operations.map(operationToJson) }) } as ScheduleJson;
}

export function scheduleFromJson({ operations, ...rest }: ScheduleJson): Schedule {
  const scheduled = operations?.map(({ operation, ...when }) => ({ ...when, operation: operationFromJson(operation) }));
  return { ...rest, ...(scheduled && { operations: scheduled }) } as Schedule;
}

function operationFromJson(json: OperationJson['operation']): Operation {
  if (json.kind !== 'broadcast') return json;
  const { messageId, body, ...rest } = json;
  return { ...rest, message: makeMessage(messageId, body) };
}

const decoder = new TextDecoder();

function operationToJson({ operation, ...when }: ScheduledOperation): OperationJson {
  if (operation.kind !== 'broadcast') return { ...when, operation };
  const { kind, room, message, isProbe } = operation;
  const body = decoder.decode(message.bytes).slice(message.id.length + 1);
  return { ...when, operation: { kind, room, messageId: message.id, body, ...(isProbe && { isProbe }) } };
}

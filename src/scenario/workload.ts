/** `workload:`, the generated operations, and `operations:`, the scripted ones. */

import type { z } from 'zod';
import { formatMegabytes, inputLimits } from '../base/limits.ts';
import { clientNumber, clientSchema } from './clients.ts';
import { commandNamePattern } from './command.ts';
import { nodesOfProgram, type ProgramPlan } from './programs.ts';
import { valueAt, withDefault } from './stated.ts';
import { anyRoomName } from './topology.ts';
import {
  addIssue,
  count,
  keyword,
  list,
  mapOf,
  mapping,
  oneOf,
  quantity,
  quantityRange,
  scalar,
  text,
  textMatching,
  type VerbSchemas,
  verbSchema,
} from './values/fields.ts';
import { onlyFor } from './values/system-kind.ts';
import { nodeName } from './values/targets.ts';
import { duration, fraction, type Issue, size } from './values/units.ts';
import { quoteValue } from './values/wording.ts';

/**
 * The clients that send messages: a distribution over all clients, or a list of names of clients or client programs.
 */
type Senders = 'even' | 'skewed' | readonly string[];

/** The workload as written in the scenario file, before `resolveSenders` converts sender names to client numbers. */
type StatedWorkload = Readonly<z.output<typeof workloadSchema>>;

export interface WorkloadPlan extends Omit<StatedWorkload, 'senders'> {
  readonly senders: 'even' | 'skewed' | readonly number[];
}

/** A scripted operation. `node` is a node's name. */
export interface PlannedOperation {
  readonly atUs: number;
  /** In a phase: a further delay, in round trips. A round trip is the run's shortest time to an acknowledgement. */
  readonly trips?: number;
  readonly node: string;
  readonly operation:
    | PlannedBroadcasts
    | { readonly kind: 'join' | 'leave'; readonly room: string }
    /** `name` refers to the message of an earlier broadcast operation. */
    | { readonly kind: 'edit'; readonly name: string; readonly text: string }
    | { readonly kind: 'delete'; readonly name: string }
    | { readonly kind: 'kick'; readonly room: string; readonly member: string }
    | { readonly kind: 'connect' | 'disconnect' }
    | { readonly kind: 'read'; readonly room: string; readonly from: number; readonly limit: number }
    | {
        readonly kind: 'command';
        readonly name: string;
        readonly arguments: Readonly<Record<string, string | number | boolean>>;
      };
}

/** `count` messages of one client, `everyUs` apart. With `sizeBytes`, their bodies are generated. */
export interface PlannedBroadcasts {
  readonly kind: 'broadcast';
  readonly room: string;
  readonly text: string;
  readonly sizeBytes?: number | undefined;
  readonly alphabet?: Alphabet;
  readonly count?: number | undefined;
  readonly everyUs?: number | undefined;
  readonly everyTrips?: number;
  /** The system may refuse these messages, for example at a rate limit. */
  readonly isUnderLoad?: true;
  /** The number of the first message. Making a case assigns it. Without it, a message takes the run's next number. */
  readonly number?: number;
  /** The name by which a later edit or delete operation refers to this message. */
  readonly name?: string;
}

const alphabets = ['ascii', 'unicode', 'punctuation', 'multiline'] as const;

export type Alphabet = (typeof alphabets)[number];

const sendersWord: z.ZodType<Senders> = keyword<'even' | 'skewed'>(['even', 'skewed']);
const sendersList: z.ZodType<Senders> = list('clients', clientSchema()).refine(
  (clients) => clients.length > 0,
  'expected at least one sender, found none',
);
const senders = oneOf([sendersWord, sendersList], (value) => (Array.isArray(value) ? sendersList : sendersWord));

export const workloadSchema = mapping({
  broadcasts: count(0, inputLimits.messages)
    .prefault(100)
    .describe('Number of generated messages. With a broadcast in operations and no `every`, the default is 0.'),
  from: quantity(duration)
    .prefault('0s')
    .describe(
      'Time before the generated broadcasts, reads, joins and leaves begin, so that clients can connect first. Capacities begin then too, or with an earlier operation or fault. It does not move operations or faults.',
    ),
  every: quantityRange(duration).prefault('10ms').describe('Time between one broadcast and the next: 5ms or 2ms..9ms.'),
  senders: senders
    .prefault('even')
    .describe('Who broadcasts: even, skewed (a few clients send most messages), or a list of clients or programs.'),
  rooms: keyword(['even', 'first'])
    .prefault('first')
    .describe('The rooms of the workload: first (half of it is in the first room, and the rest in any room) or even.'),
  size: quantityRange(size).prefault('16B..200B').describe("Size of a message's body."),
  'guaranteed-size': quantity(size)
    .optional()
    .describe(
      'The largest message that the system must accept. It may refuse a larger one, but must do so within a second. `chaos` sets this when it tries sizes that you have not configured.',
    ),
  alphabet: keyword(alphabets)
    .prefault('ascii')
    .describe(
      'The characters in generated message bodies. Each value includes the previous ones: ascii, unicode (up to four bytes in UTF-8), punctuation (all ASCII symbols, tabs, invisible characters, equal bodies), multiline (LF, U+0085, U+2028, U+2029).',
    ),
  reads: count(0, inputLimits.otherOperations)
    .prefault(0)
    .describe('Number of history reads, spread over the same period as the broadcasts.'),
  rejected: quantity(fraction)
    .prefault('10%')
    .describe(
      'Largest fraction of broadcasts that the system may reject. If it rejects more, the run is inconclusive.',
    ),
  membership: count(0, inputLimits.otherOperations)
    .prefault(0)
    .describe('Number of joins and leaves, spread over the same period as the broadcasts.'),
}).transform((input) => ({
  broadcasts: input.broadcasts,
  fromUs: input.from,
  everyUs: input.every,
  senders: input.senders,
  rooms: input.rooms,
  sizeBytes: input.size,
  ...(input['guaranteed-size'] !== undefined && { maxGuaranteedBytes: input['guaranteed-size'] }),
  alphabet: input.alphabet,
  reads: input.reads,
  membership: input.membership,
  rejectedPpm: input.rejected,
}));

/** Adds up the generated and the scripted messages. `path` is the entry with which their sum exceeds a limit. */
export function findExcessOfMessages(
  { broadcasts, sizeBytes }: Pick<StatedWorkload, 'broadcasts' | 'sizeBytes'>,
  operations: readonly (PlannedOperation | undefined)[],
): (Issue & { readonly path: readonly (string | number)[] }) | undefined {
  let messages = 0;
  let bytes = 0;
  const add = (count: number, eachBytes: number): Issue | undefined => {
    messages += count;
    bytes += count * eachBytes;
    if (messages > inputLimits.messages)
      return {
        problem: `the workload and the operations have more than ${inputLimits.messages} messages`,
        remedy: 'send fewer messages',
      };
    if (bytes <= inputLimits.allMessageBytes) return undefined;
    return {
      problem: `all messages together are larger than the limit of ${formatMegabytes(inputLimits.allMessageBytes)}`,
      remedy: 'send fewer messages, or smaller ones',
    };
  };
  const ofWorkload = add(broadcasts, (sizeBytes.min + sizeBytes.max) / 2);
  if (ofWorkload !== undefined) return { ...ofWorkload, path: ['workload', 'size'] };
  for (const [index, planned] of operations.entries()) {
    if (planned?.operation.kind !== 'broadcast') continue;
    const { count = 1, text, sizeBytes = text.length } = planned.operation;
    const excess = add(count, sizeBytes);
    if (excess !== undefined) return { ...excess, path: ['operations', index] };
  }
  return undefined;
}

/**
 * Converts sender names to client numbers. A program's name stands for all its clients, up to the limit
 * `topology.clients`.
 */
export function resolveSenders(
  workload: StatedWorkload,
  programs: readonly ProgramPlan[] | undefined,
  clients: number,
): WorkloadPlan {
  const { senders } = workload;
  if (typeof senders === 'string') return { ...workload, senders };
  const numbers = senders.flatMap((name) => nodesOfProgram(name, programs)).map((name) => clientNumber(name, programs));
  return { ...workload, senders: numbers.filter((number) => number <= clients) };
}

/**
 * Defaults the number of generated messages to 0 if `operations` has a broadcast. This does not apply if the scenario
 * sets `workload.every`, or has `chaos`, which generates its own workload.
 */
export function completeWorkload(data: unknown): unknown {
  const operations = valueAt(data, ['operations']);
  const isScripted =
    Array.isArray(operations) && operations.some((entry) => valueAt(entry, ['broadcast']) !== undefined);
  const isGenerated = (valueAt(data, ['workload', 'every']) ?? valueAt(data, ['chaos'])) !== undefined;
  return isScripted && !isGenerated ? withDefault(data, 'workload', 'broadcasts', 0) : data;
}

const timeKeys = { at: quantity(duration).describe('Virtual time of the operation.') };

interface StatedTime {
  readonly at: number;
}

const client = clientSchema().describe('The client that performs the operation.');

const changeRemedy = 'remove it; edit, delete and kick work only in a scenario with `programs`, not with a protocol';

const broadcast: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  client,
  broadcast: anyRoomName().describe('The room to broadcast in.'),
  text: text().optional().describe("The message's body."),
  size: quantity(size).optional().describe('In place of text: the size of a generated body.'),
  alphabet: keyword(alphabets).optional().describe('With size. Default: workload.alphabet.'),
  count: count(1, inputLimits.messagesOfOperation).optional().describe('Number of messages. Default: 1.'),
  every: quantity(duration).optional().describe('With count: the time between two messages. Default: 0s.'),
  name: onlyFor(
    'programs',
    changeRemedy,
    text().optional().describe('Lets a later edit or delete refer to this message.'),
  ),
}).transform((input, context) => {
  if (input.text !== undefined && input.size !== undefined) {
    addIssue(context, { problem: '"size" cannot be used with "text"', remedy: 'remove one of them' }, ['size'], true);
  }
  if (input.name !== undefined && input.count !== undefined) {
    addIssue(
      context,
      {
        problem: '"name" cannot be used with "count"',
        remedy: 'remove one of them; a name can refer to only one message',
      },
      ['name'],
      true,
    );
  }
  const { broadcast: room, text = '', size: sizeBytes, alphabet, count, every: everyUs, name } = input;
  return {
    atUs: input.at,
    node: input.client,
    operation: {
      kind: 'broadcast',
      room,
      text,
      sizeBytes,
      count,
      everyUs,
      ...(alphabet && { alphabet }),
      ...(name && { name }),
    },
  };
});

/** Builds the schema of a join or leave operation, whose value is a room name. */
function roomOperation(kind: 'join' | 'leave', description: string) {
  const schema: z.ZodType<PlannedOperation> = mapping({
    ...timeKeys,
    client,
    [kind]: anyRoomName().describe(description),
  }).transform((input) => {
    const values = input as StatedTime & { client: string } & Record<typeof kind, string>;
    return { atUs: values.at, node: values.client, operation: { kind, room: values[kind] } };
  });
  return [kind, schema] as const;
}

const edit: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  client,
  edit: onlyFor('programs', changeRemedy, text().describe("The name of the client's own message.")),
  text: text().prefault('edited').describe('The new body.'),
}).transform((input) => ({
  atUs: input.at,
  node: input.client,
  operation: { kind: 'edit', name: input.edit, text: input.text },
}));

const deletion: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  client,
  delete: onlyFor('programs', changeRemedy, text().describe("The name of the client's own message.")),
}).transform((input) => ({ atUs: input.at, node: input.client, operation: { kind: 'delete', name: input.delete } }));

const kick: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  client,
  kick: onlyFor(
    'programs',
    changeRemedy,
    clientSchema().describe('The member that the client removes, with all its devices.'),
  ),
  room: anyRoomName().describe('The room from which the member is removed.'),
}).transform((input) => ({
  atUs: input.at,
  node: input.client,
  operation: { kind: 'kick', room: input.room, member: input.kick },
}));

const connect: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  connect: clientSchema().describe('The client that connects.'),
}).transform((input) => ({ atUs: input.at, node: input.connect, operation: { kind: 'connect' } }));

const disconnect: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  disconnect: clientSchema().describe('The client that disconnects.'),
}).transform((input) => ({ atUs: input.at, node: input.disconnect, operation: { kind: 'disconnect' } }));

const read: z.ZodType<PlannedOperation> = mapping({
  ...timeKeys,
  client,
  read: anyRoomName().describe('The room whose first ten messages are read.'),
}).transform((input) => ({
  atUs: input.at,
  node: input.client,
  operation: { kind: 'read', room: input.read, from: 1, limit: 10 },
}));

const argument = scalar<string | number | boolean>(
  (value) =>
    typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)
      ? { value: value as string | number | boolean }
      : { problem: `expected text, a number, true or false, found ${quoteValue(value)}` },
  { type: ['string', 'number', 'boolean'] },
);

const commandKeys = {
  node: nodeName().describe('The node that gets the command.'),
  command: textMatching('the name of a command, of the form [a-z][a-z0-9-]*', commandNamePattern).describe(
    'Name of the command.',
  ),
  arguments: mapOf('arguments', argument).prefault({}).describe('Arguments of the command, by name.'),
};

function commandOf(input: z.output<z.ZodObject<typeof commandKeys>>) {
  return { node: input.node, operation: { kind: 'command', name: input.command, arguments: input.arguments } } as const;
}

const command: z.ZodType<PlannedOperation> = mapping({ ...timeKeys, ...commandKeys }).transform((input) => ({
  atUs: input.at,
  ...commandOf(input),
}));

/** A command without a time. */
export const commandSchema = mapping(commandKeys).transform(commandOf);

const verbs: VerbSchemas<PlannedOperation> = new Map([
  ['broadcast', broadcast],
  roomOperation('join', 'The room to join.'),
  roomOperation('leave', 'The room to leave.'),
  ['edit', edit],
  ['delete', deletion],
  ['kick', kick],
  ['connect', connect],
  ['disconnect', disconnect],
  ['read', read],
  ['command', command],
]);

/** One entry of `operations:`. */
export const operationSchema = verbSchema('an operation', verbs);

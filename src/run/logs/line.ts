/**
 * The format of recorded histories: JSON lines, one event each. A log needs only the events `broadcast` and
 * `delivered`. Unknown fields are ignored, so that a line may also have a host or a log level.
 */

import { z } from 'zod';
import { parseJson } from '../../base/json-text.ts';
import { itemAt } from '../../base/lists.ts';
import { deadlineRules } from '../../checker/index.ts';
import { guaranteeValues } from '../../contract/index.ts';
import { percentileNames, percentileShape } from '../../scenario/deadlines.ts';
import { historySchema } from '../../scenario/values/history.ts';
import { orderSchema } from '../../scenario/values/order.ts';
import { quoteValue } from '../../scenario/values/wording.ts';

/** The room for lines that do not name one. */
export const defaultRoom = 'general';

/** Numbers are read as text: 7 and "7" are the same message. */
const name = z.union([z.string().min(1), z.number()]);

const node = name.describe('a client: a user, a connection or a process');
const message = name.describe('the id of the message, unique in the history');
const change = name.describe('the id of this edit, deletion or removal; no other request or message may have it');
const subject = name.describe('the id of a message, or of an edit, deletion or removal');
const room = name.optional().describe(`default: the room in which the message was broadcast, or ${defaultRoom}`);
const body = z.string().optional().describe('the text of the message, or a hash of it: shows whether it was altered');

const time = z.unknown().optional().describe('milliseconds, or an ISO 8601 date and time');
// Logs often have an unrelated `position` field that is not a number. Such a value is ignored.
const position = z.unknown().optional().describe("the system's own number for the message; the numbers may have gaps");
const fault = {
  scope: z
    .enum(['crash', 'server', 'client', 'network'])
    .describe(
      'crash: a server loses its memory; server: any other server fault; client: a fault of the client `node`; network: lost packets',
    ),
  node: name.optional(),
  peers: z.array(name).optional().describe('the fault hits only the links from `node` to these nodes'),
  name: z
    .string()
    .optional()
    .describe(
      'the name of the fault in reports; use `exit` for a program that ended by itself, and `command` for an operator command',
    ),
  stepMs: z.number().optional().describe("the node's wall clock steps forward, or back if this is negative"),
  onlyDelays: z.boolean().optional().describe('the fault cannot lose a message'),
  permanent: z.boolean().optional().describe('the fault never ends; otherwise its `recovered` may be missing'),
  failedMessage: name.optional().describe('the handler of the client `node` throws for this message'),
  allUsers: z.boolean().optional().describe('the fault hits all virtual users of the machine `node`'),
  needs: z.array(name).optional().describe('for an exit: the servers that `node` depends on'),
  idleSinceMs: z.number().optional().describe("the time of the server's last packet; see `first-packet`"),
};

function line<Kind extends string, Shape extends z.ZodRawShape>(kind: Kind, summary: string, shape: Shape) {
  return z.object({ event: z.literal(kind).describe(summary), ...shape, time });
}

/** An export writes this for a text without an id, such as an answer that has only begun to stream. */
export const emptyId = '(empty)';

export const lineSchema = z.discriminatedUnion('event', [
  line('broadcast', 'the node sends a new message', {
    node,
    message,
    room,
    body,
    probe: z
      .boolean()
      .optional()
      .describe('the message only tests that the system works, and is not counted as workload'),
    underLoad: z
      .boolean()
      .optional()
      .describe('the service may refuse it within a second, for example at a rate limit'),
  }),
  line('applied', "a server puts the message into the room's log; the current members, and only they, must get it", {
    node: name,
    message,
    room,
    body,
  }),
  line('delivered', 'the node gets a message', { node, message, room, body, position }),
  line(
    'listed',
    'the message list that the node displays changes; duplicates, order and gaps are then checked in that list',
    {
      node,
      room,
      messages: z
        .array(z.union([message, z.object({ message, body, pending: z.boolean().optional() })]))
        .describe('oldest first; a pending entry, such as a local echo, does not count as delivered'),
      keptAbove: z
        .int()
        .min(0)
        .default(0)
        .describe('how many entries from the top of the old list stay above `messages`'),
      keptBelow: z
        .int()
        .min(0)
        .default(0)
        .describe('how many entries from the bottom of the old list stay below `messages`'),
      fromStart: z.boolean().default(false).describe('no older page is left to load'),
      state: z.unknown().optional().describe('any JSON that the node shows beside the list; see `compared`'),
    },
  ),
  line('edit', 'the sender edits its message; its earlier edits of that message must already have an outcome', {
    node,
    message,
    change,
    body: z.string().describe('the new text, or a hash of it; it differs from all other versions'),
  }),
  line('delete', 'the sender deletes its message; clients may display a placeholder with any text instead', {
    node,
    message,
    change,
  }),
  line('removing', 'another member asks to remove the node; it gets nothing that is sent after the acknowledgement', {
    node,
    room,
    change,
  }),
  line('compared', 'two devices of one user have caught up, and must have equal states', { node, room, peer: node }),
  line('acknowledged', 'the sender gets the acknowledgement', { message: subject }),
  line('rejected', 'the sender learns that nobody will get the message', { message: subject }),
  line(
    'refused',
    'a send fails within a second of its call, plus its time on the link; a retry or an outcome follows',
    { message },
  ),
  line('unknown', 'the sender gives up, or retries a job; the message may still be delivered', { message: subject }),
  line('joined', 'the node is a member from here on; its earlier deliveries no longer count', { node, room }),
  line('left', 'the node has left, and must get no later message of the room', { node, room }),
  line('joining', 'the node asks to join; it is a member once it is subscribed or gets a message', { node, room }),
  line('leaving', 'the node asks to leave; it may still get messages', { node, room }),
  line('stuck', 'the node no longer works, so its missing messages are undecided', { node, room }),
  line('resumed', 'the restarted node has loaded its earlier deliveries', { node, room }),
  line('disconnected', 'the connection of the node ends', { node }),
  line('subscribed', 'the server has acknowledged the subscription of the node', { node, room }),
  line('unsubscribed', 'the subscription has ended; under `to: connected`, log this also when the connection is lost', {
    node,
    room,
  }),
  line('restarted', 'the node starts again; unless it is durable, it may get old messages again', {
    node,
    durable: z.boolean().optional(),
  }),
  line('stopped', 'the node has crashed, and never returns; `uniform: false` exempts its deliveries', { node }),
  line('peer', 'the node is itself a part of the system: deliveries of its own messages count as real deliveries', {
    node,
  }),
  line('fault', 'a fault begins', fault),
  line('recovered', 'the fault with this scope, node and peers ends; `name` chooses among several', fault),
  line('first-packet', 'the server has its first packet since a fault with `idleSinceMs`', { node: name }),
  line('lost-power', 'the node that is down has also lost what it had not synced', { node: name }),
  line('server-retired', 'the server never restarts', { node: name }),
  line('final-crash', 'all servers crash to test persistence, so faults from here on exempt nothing', {}),
  line('node-overloaded', 'the backlog of some node has not been empty for a second; repeat it each second', {}),
  line('room-reachable', 'since when the node has been connected to servers that can serve the room', {
    node,
    room,
    sinceMs: z.number().optional().describe('without it, the node is not connected to such servers'),
  }),
  line('outside-model', "the node's servers for the room have had more faults than the system tolerates", {
    node,
    room,
  }),
  line('inside-model', 'they no longer have', { node, room }),
  line('node-described', 'a fact about the node', {
    node: name,
    machine: name.optional().describe('the client whose process runs this virtual user'),
    user: name.optional().describe('the first device of the same user'),
    stateless: z.boolean().optional().describe('the server keeps no messages'),
  }),
  line('hold-started', 'the test delays a step of an operation; deadlines wait, and a pending send may fail', {}),
  line('hold-ended', 'the delayed step goes on', {}),
  line(
    'contact',
    'two nodes exchange packets; if the log has `contact` lines, a fault explains a loss only if the traffic of the sender or receiver reached the faulty node',
    {
      scope: z.enum(['client', 'server']).describe('client: `node` is a client; server: both nodes are servers'),
      node: name,
      peer: name,
    },
  ),
  line('exempt', 'the message is not expected at the node, for example because it has expired', { node, message }),
  line('declared-lost', 'the test stops waiting for these messages, so no later fault can explain their loss', {
    messages: z.array(message),
  }),
  line('stored', 'the message is on the disk of a server when the log ends', { node: name, message }),
  line('read', "the node has read the room's history", {
    node,
    room,
    messages: z.array(z.union([message, z.object({ message, body })])).describe('oldest first'),
    extent: z
      .enum(['final', 'newest', 'page'])
      .default('final')
      .describe('final: the whole history, read after the test; newest: its newest part; page: any part'),
    startLine: z.int().optional().describe('the first line that was written after the read began; default: this line'),
    beyondHead: z
      .array(message)
      .optional()
      .describe('messages that exist, but are newer than the message that the response claims is the newest'),
    instance: name.optional().describe('the server instance that has answered'),
    elsewhere: z
      .array(z.object({ message, instance: name }))
      .optional()
      .describe('messages that this `instance` lacks, each with an instance that has returned it'),
    replay: z.boolean().optional().describe('the messages are the deliveries of a peer since its last restart'),
  }),
  line('read-failed', 'the final read of the node got no answer, so the history is undecided', { node, room }),
  line('options', 'defaults for the options of tutti check', {
    delivery: z.enum(guaranteeValues.delivery).optional(),
    order: orderSchema.optional(),
    uniform: z.boolean().optional(),
    to: z.enum(guaranteeValues.to).optional(),
    persisted: z.boolean().optional(),
    history: historySchema.optional(),
    latencyMs: z.number().positive().optional(),
    // What `latencyMs` applies to. Default: `from-send`, if it is set.
    deadline: z.enum(deadlineRules).optional(),
    percentilesMs: z.strictObject(percentileShape(() => z.number().positive().optional())).optional(),
    healWithinMs: z.number().positive().optional(),
    // No server returns from a crash.
    crashStop: z.boolean().optional(),
    // A member always tries to be subscribed.
    resubscribe: z.boolean().optional(),
    // Lines with equal times are in the order of their events.
    sequenced: z.boolean().optional(),
    // The log has every broadcast, join and fault.
    complete: z.boolean().optional(),
    // Messages are in flight when the recording begins or ends.
    unfinished: z.boolean().optional(),
  }),
]);

export type HistoryLine = z.infer<typeof lineSchema>;

/** A line as it is written to a log, before parsing fills in the defaults. */
export type WrittenLine = z.input<typeof lineSchema>;

export type LineKind = HistoryLine['event'];

export type LineOf<Kind extends LineKind> = Extract<HistoryLine, { event: Kind }>;

/** The fields of a line, before they are checked. */
export type LineFields = Readonly<Record<string, unknown>>;

/** Database drivers and `parseKeepingIntegers` give 64-bit integers as text. */
export function positionOf({ position }: LineOf<'delivered'>): number | bigint | undefined {
  if (typeof position === 'number') return position;
  if (typeof position !== 'string' || !/^-?\d+$/.test(position)) return undefined;
  return Number.isSafeInteger(Number(position)) ? Number(position) : BigInt(position);
}

/** All kinds of log event. To save memory, a parsed log stores each event's kind as its index in this list. */
export const eventKinds = lineSchema.options.map(({ shape }) => shape.event.value);

export interface LineMistake {
  readonly message: string;
  readonly remedy: string;
  /** The line lacks its end. A program that is killed may leave such a line as the last one of its log. */
  readonly isIncomplete?: boolean;
}

export const exampleLine = 'a line looks like {"event":"delivered","node":"alice","message":"m1"}';

/** Returns the event, or what is wrong with its fields. `fields.event` must be one of `eventKinds`. */
export function parseEvent(fields: LineFields): HistoryLine | LineMistake {
  const parsed = lineSchema.safeParse(firstInvalidSliceOf(fields) ?? fields);
  if (parsed.success) return parsed.data;
  return { message: describeMistake(fields, itemAt(parsed.error.issues, 0)), remedy: exampleLine };
}

const sliceLength = 10_000;

/** The schema describes each invalid item of a list, in a kilobyte of memory. So long lists are first tried in slices. */
function firstInvalidSliceOf(fields: LineFields): LineFields | undefined {
  const lists = Object.keys(fields).filter((key) => Array.isArray(fields[key]) && fields[key].length > sliceLength);
  const itemsOf = (key: string) => fields[key] as readonly unknown[];
  const length = Math.max(0, ...lists.map((key) => itemsOf(key).length));
  for (let start = 0; start < length; start += sliceLength) {
    const slices = lists.map((key) => [key, itemsOf(key).slice(start, start + sliceLength)]);
    const sliced = { ...fields, ...Object.fromEntries(slices) };
    if (!z.validate(lineSchema, sliced)) return sliced;
  }
  return undefined;
}

/** A quick test for JSON numbers with 16 or more digits, which may exceed 2^53 and lose precision. */
const largeValue = /[:,[]\s*-?\d{16}/;
const largeInteger = /^-?[1-9]\d{15,}$/;

/** `JSON.parse` rounds integers beyond 2^53, so this parser returns those as text. @throws SyntaxError or JsonLimitError */
export function parseKeepingIntegers(json: string): unknown {
  if (!largeValue.test(json)) return parseJson(json);
  return parseJson(json, (_key, value, { source = '' }) => (largeInteger.test(source) ? source : value));
}

function describeMistake(fields: LineFields, issue: z.core.$ZodIssue): string {
  const field = String(issue.path[0]);
  const found = fields[field];
  if (found === undefined) return `"${field}" is missing`;
  if (field === 'history') return `"history": ${issue.message}`;
  if (field === 'percentilesMs') return `"${field}" takes positive numbers for ${percentileNames}, as in {"p99":500}`;
  return `expected ${expectedBy(issue)} as "${field}", found ${quoteValue(found)}`;
}

const typeNames: Readonly<Record<string, string>> = { string: 'text', boolean: 'true or false', array: 'a list' };

function expectedBy(issue: z.core.$ZodIssue): string {
  if (issue.code === 'invalid_value') return `one of ${issue.values.join(', ')}`;
  if (issue.code === 'invalid_type') return typeNames[issue.expected] ?? 'a number';
  if (issue.code === 'too_small' && issue.origin === 'number')
    return issue.inclusive ? 'a number that is not negative' : 'a positive number';
  return issue.path.length > 1 ? 'a list of names' : 'a name';
}

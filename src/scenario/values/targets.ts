/**
 * Schemas for the parts of a fault: targets, partition shapes (cuts) and trigger events. Node names are checked later,
 * against the nodes of the system under test.
 */
import { z } from 'zod';
import { defined } from '../../base/assert.ts';
import { observationNames } from '../../contract/index.ts';
import { count, keyword, list, mapping, oneOf, scalar, text } from './fields.ts';
import { didYouMean, quoteValue } from './wording.ts';

/**
 * The nodes that a fault hits:
 *
 * - `it`: the node at which the triggering event happened.
 * - `chosen`: the nodes that the adversary chooses.
 * - `named`: the nodes with these names.
 * - `instance`: a random instance of a program, or server of a tier. Only the layout knows the `names` of a tier.
 * - `leader`: the leader of a shard.
 * - `one`, `all`: one random node, or all nodes, of a role. The role `server` covers every node that is not a client.
 * - `minority`, `majority`: that many of a shard's replicas.
 * - `gateway-of`: the gateway that a client is connected to, or any gateway if that one is not eligible.
 */
export type Target =
  | { readonly kind: 'it' }
  | { readonly kind: 'chosen' }
  | { readonly kind: 'named'; readonly names: readonly string[] }
  | { readonly kind: 'instance'; readonly program: string; readonly names: readonly string[] }
  | { readonly kind: 'leader'; readonly shard: number | undefined }
  | { readonly kind: 'one'; readonly role: 'replica' | 'gateway' | 'client' | 'server' | 'node' }
  | { readonly kind: 'all'; readonly role: 'replica' | 'gateway' | 'client' | 'server' | 'node' }
  | { readonly kind: 'minority' | 'majority' }
  | { readonly kind: 'gateway-of'; readonly client: ClientTarget };

export type ClientTarget =
  | { readonly kind: 'it' }
  | { readonly kind: 'named'; readonly names: readonly [string] }
  | { readonly kind: 'one'; readonly role: 'client' };

/**
 * The shape of a network partition:
 *
 * - `isolate`: the target is on one side, and all other nodes on the other.
 * - `between`: `a` and `b` cannot reach each other.
 * - `one-way`: packets from `from` do not reach `to`.
 * - `bridge`: the other nodes form two halves, and only the target reaches both.
 * - `ring`: each node of the target reaches a different majority of the target's nodes.
 * - `split`: each node of the target is on a random side.
 * - `zone`: one region is cut off from the rest. If `zone` is undefined, the region is random.
 */
export type CutShape =
  | { readonly kind: 'bridge' | 'ring' | 'split'; readonly target: Target }
  | { readonly kind: 'zone'; readonly zone: string | undefined }
  | { readonly kind: 'isolate'; readonly target: Target }
  | { readonly kind: 'between'; readonly a: Target; readonly b: Target }
  | { readonly kind: 'one-way'; readonly from: Target; readonly to: Target };

/** A pattern for the events that trigger a fault: the kind of event, and the nodes at which it happens. */
export type EventPattern =
  | { readonly kind: 'observed' | 'sometimes'; readonly name: string; readonly of: Target | undefined }
  | {
      readonly kind: 'sent' | 'received';
      readonly packet: string;
      readonly from: Target | undefined;
      readonly to: Target | undefined;
    }
  | { readonly kind: DiskEventKind | 'crash-point'; readonly of: Target };

export const diskEventKinds = [
  'created',
  'wrote',
  'wrote-across-blocks',
  'truncated',
  'synced',
  'renamed',
  'removed',
  'synced-directory',
] as const;

export type DiskEventKind = (typeof diskEventKinds)[number];

/** One or more node names, or a keyword such as `it`. */
export type Nodes = string | readonly string[];

export function targetOf(nodes: Nodes): Target {
  return (typeof nodes === 'string' && targetsByWord.get(nodes)) || { kind: 'named', names: [nodes].flat() };
}

/** Returns no names if the nodes are known only at run time. */
export function namesIn(target: Target | undefined): readonly string[] {
  return target !== undefined && 'names' in target ? target.names : [];
}

/** The nodes at which the event happens. */
export function placeOfEvent(event: EventPattern): Target | undefined {
  if ('of' in event) return event.of;
  return event.kind === 'sent' ? event.from : event.to;
}

export const cuts = {
  isolate: (nodes: Nodes): CutShape => ({ kind: 'isolate', target: targetOf(nodes) }),
  between: (a: Nodes, b: Nodes): CutShape => ({ kind: 'between', a: targetOf(a), b: targetOf(b) }),
  oneWay: (from: Nodes, to: Nodes): CutShape => ({ kind: 'one-way', from: targetOf(from), to: targetOf(to) }),
};

const targetsByWord: ReadonlyMap<string, Target> = new Map<string, Target>([
  ['it', { kind: 'it' }],
  ['chosen', { kind: 'chosen' }],
  ['leader', { kind: 'leader', shard: undefined }],
  ['minority', { kind: 'minority' }],
  ['majority', { kind: 'majority' }],
  ['replica', { kind: 'one', role: 'replica' }],
  ['gateway', { kind: 'one', role: 'gateway' }],
  ['client', { kind: 'one', role: 'client' }],
  ['server', { kind: 'one', role: 'server' }],
  ['node', { kind: 'one', role: 'node' }],
  ['replicas', { kind: 'all', role: 'replica' }],
  ['gateways', { kind: 'all', role: 'gateway' }],
  ['clients', { kind: 'all', role: 'client' }],
  ['servers', { kind: 'all', role: 'server' }],
  ['nodes', { kind: 'all', role: 'node' }],
]);

export const targetKeywords: readonly string[] = [...targetsByWord.keys()];

const namePattern = /^[A-Za-z][A-Za-z0-9._-]{0,62}$/;
export const targetRemedy = `a target is a node's name, a list of names, or one of ${targetKeywords.join(', ')}`;

export function nodeName() {
  return scalar<string>(
    (value) =>
      typeof value === 'string' && namePattern.test(value)
        ? { value }
        : { problem: `expected a node's name, found ${quoteValue(value)}` },
    { type: 'string', pattern: namePattern.source },
  );
}

const targetWord: z.ZodType<Target> = scalar<Target>(
  (value) => {
    if (typeof value !== 'string' || !namePattern.test(value)) {
      return { problem: `expected a target, found ${quoteValue(value)}`, remedy: targetRemedy };
    }
    return { value: targetOf(value) };
  },
  { anyOf: [{ enum: targetKeywords }, { type: 'string', pattern: namePattern.source }] },
);

const nodeNames: z.ZodType<Target> = list("nodes' names", nodeName())
  .refine((input) => input.length > 0, 'expected at least one node, found none')
  .transform((input): Target => ({ kind: 'named', names: input }));

const ofShard = mapping({ shard: count(1, 64).describe('Number of the shard, from 1.') });

const shardLeader: z.ZodType<Target> = mapping({ leader: ofShard.describe('The node that leads a shard.') }).transform(
  (input): Target => ({ kind: 'leader', shard: input.leader.shard }),
);

/** The clients of a protocol are `c1`, `c2` and so on. The protocol names the other nodes. */
export const clientPattern = /^c[1-9]\d*$/;

const oneClient = scalar<ClientTarget>(
  (value) => {
    if (value === 'it') return { value: { kind: 'it' } };
    if (value === 'client') return { value: { kind: 'one', role: 'client' } };
    if (typeof value === 'string' && clientPattern.test(value)) return { value: { kind: 'named', names: [value] } };
    const remedy =
      'write a name such as c1, `client` for any connected client, or `it` for the client of the triggering event';
    return { problem: `expected a client, found ${quoteValue(value)}`, remedy };
  },
  { anyOf: [{ enum: ['client', 'it'] }, { type: 'string', pattern: clientPattern.source }] },
);

const clientGateway: z.ZodType<Target> = mapping({
  'gateway-of': oneClient.describe('The gateway of this client; any gateway if it is not connected.'),
}).transform((input): Target => ({ kind: 'gateway-of', client: input['gateway-of'] }));

/** `leader`, node names such as `q1` or `[q1, q2]`, `{ leader: { shard: 1 } }`, `{ gateway-of: c3 }`. */
export const targetSchema = oneOf<Target>([targetWord, nodeNames, shardLeader, clientGateway], (value) => {
  if (Array.isArray(value)) return nodeNames;
  if (typeof value !== 'object' || value === null) return targetWord;
  return 'gateway-of' in value ? clientGateway : shardLeader;
}).meta({ id: 'target' });

const isolate: z.ZodType<CutShape> = mapping({
  isolate: targetSchema.describe('These nodes on one side, all others on the other.'),
}).transform((input): CutShape => ({ kind: 'isolate', target: input.isolate }));

const between: z.ZodType<CutShape> = mapping({
  between: z
    .tuple([targetSchema, targetSchema], {
      error: (issue) => `expected a list of two targets, found ${quoteValue(issue.input)}`,
    })
    .describe('No packet passes between these two groups.'),
}).transform((input): CutShape => ({ kind: 'between', a: input.between[0], b: input.between[1] }));

const oneWay: z.ZodType<CutShape> = mapping({
  from: targetSchema.describe('Packets from these nodes do not reach the nodes in `to`.'),
  to: targetSchema.describe('The receivers. The other direction works.'),
}).transform((input): CutShape => ({ kind: 'one-way', from: input.from, to: input.to }));

const bridge: z.ZodType<CutShape> = mapping({
  bridge: targetSchema.describe('All other nodes form two halves. Only these nodes reach both.'),
}).transform((input): CutShape => ({ kind: 'bridge', target: input.bridge }));

const ring: z.ZodType<CutShape> = mapping({
  ring: targetSchema
    .refine(isGroup, 'expected at least 3 nodes')
    .describe('Each of these nodes can reach a majority of them, but no two reach the same majority.'),
}).transform((input): CutShape => ({ kind: 'ring', target: input.ring }));

const split: z.ZodType<CutShape> = mapping({
  split: targetSchema
    .refine(isGroup, 'expected at least 3 nodes')
    .describe('Each of these nodes is put on a random side of the partition.'),
}).transform((input): CutShape => ({ kind: 'split', target: input.split }));

const zone: z.ZodType<CutShape> = mapping({
  zone: scalar<string>(
    (value) =>
      typeof value === 'string' && value !== ''
        ? { value }
        : { problem: `expected a region's name, found ${quoteValue(value)}` },
    { type: 'string' },
  ).describe('A region of network.regions on one side, all others on the other; or any, for a random region.'),
}).transform((input): CutShape => ({ kind: 'zone', zone: input.zone === 'any' ? undefined : input.zone }));

const cutSchemas: ReadonlyMap<string, z.ZodType<CutShape>> = new Map([
  ['isolate', isolate],
  ['between', between],
  ['from', oneWay],
  ['to', oneWay],
  ['bridge', bridge],
  ['ring', ring],
  ['split', split],
  ['zone', zone],
]);

const examples =
  '{ isolate: a }, { between: [a, b] }, { from: a, to: b }, { bridge: a }, { ring: several }, { split: several } or { zone: eu }';

export const cutSchema = oneOf<CutShape>([isolate, between, oneWay, bridge, ring, split, zone], (value) => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return {
      problem: `expected a cut, found ${quoteValue(value)}`,
      remedy: 'cuts are written { isolate: q1 }, { between: [clients, q1] } or { from: q1, to: clients }',
    };
  }
  for (const [key, schema] of cutSchemas) if (key in value) return schema;
  return between;
})
  .meta({ id: 'cut' })
  .describe(`Where: ${examples}.`);

export function isSingleNode({ kind }: Target): boolean {
  return kind === 'one' || kind === 'instance' || kind === 'leader' || kind === 'it' || kind === 'gateway-of';
}

function isGroup(target: Target): boolean {
  return target.kind === 'named' ? target.names.length >= 3 : !isSingleNode(target);
}

/** The observations that `observed:` accepts. Coverage points (`sometimes`) have their own schema below. */
const observations = observationNames.filter((name) => name !== 'sometimes' && name !== 'printed');

const observed: z.ZodType<EventPattern> = mapping({
  observed: keyword(observations).describe('An observation that a process reports.'),
  of: targetSchema.optional().describe('The nodes that report it. Default: any.'),
}).transform((input): EventPattern => ({ kind: 'observed', name: input.observed, of: input.of }));

const sometimes: z.ZodType<EventPattern> = mapping({
  sometimes: text().describe('A rare event that the protocol reports.'),
  of: targetSchema.optional().describe('The nodes where it happens. Default: any.'),
}).transform((input): EventPattern => ({ kind: 'sometimes', name: input.sometimes, of: input.of }));

const sent: z.ZodType<EventPattern> = mapping({
  sent: text().describe('A packet of this kind is sent and not lost. For a program, data is a write to a connection.'),
  from: targetSchema.optional().describe('Its senders. Default: any.'),
  to: targetSchema.optional().describe('Its receivers. Default: any.'),
}).transform((input): EventPattern => ({ kind: 'sent', packet: input.sent, from: input.from, to: input.to }));

const received: z.ZodType<EventPattern> = mapping({
  received: text().describe(
    'A packet of this kind arrives. The fault is injected before the process handles the packet.',
  ),
  from: targetSchema.optional().describe('Its senders. Default: any.'),
  to: targetSchema.optional().describe('Its receivers. Default: any.'),
}).transform((input): EventPattern => ({ kind: 'received', packet: input.received, from: input.from, to: input.to }));

const diskEventTexts: Readonly<Record<DiskEventKind, string>> = {
  created: 'created a file or a directory (programs only)',
  wrote: 'written to a file',
  'wrote-across-blocks': 'written to several 4 KiB blocks of a file at once, so that a power loss can tear the write',
  truncated: 'truncated a file',
  synced: 'synced a file',
  renamed: 'renamed a file',
  removed: 'removed a file',
  'synced-directory': 'synced a directory',
};

function diskEventSchema(kind: DiskEventKind): z.ZodType<EventPattern> {
  const description = `One of these nodes has ${diskEventTexts[kind]}. The fault is injected before the process gets the result.`;
  return mapping({ [kind]: targetSchema.describe(description) }).transform(
    (input): EventPattern => ({ kind, of: defined(input[kind], 'the nodes of a disk event') }),
  );
}

const crashPoint: z.ZodType<EventPattern> = mapping({
  'crash-point': targetSchema.describe(
    'One of these nodes is about to send, or to call its disk. A crash is injected before that call.',
  ),
}).transform((input): EventPattern => ({ kind: 'crash-point', of: input['crash-point'] }));

const eventSchemas = new Map<string, z.ZodType<EventPattern>>([
  ['observed', observed],
  ['sometimes', sometimes],
  ['sent', sent],
  ['received', received],
  ...diskEventKinds.map((kind) => [kind, diskEventSchema(kind)] as const),
  ['crash-point', crashPoint],
]);

/** `{ observed: becameLeader }`, `{ sent: append, from: leader }`, `{ synced: leader }`. */
export const eventSchema = oneOf<EventPattern>([...eventSchemas.values()], (value) => {
  const examples = '{ observed: becameLeader }, { sent: KIND } or { synced: leader }';
  const remedy = `events are written ${examples}; their kinds are ${[...eventSchemas.keys()].join(', ')}`;
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return { problem: `expected an event, found ${quoteValue(value)}`, remedy };
  }
  for (const [key, schema] of eventSchemas) if (key in value) return schema;
  const hint = Object.keys(value)
    .sort()
    .map((key) => didYouMean(key, [...eventSchemas.keys()]))
    .find((text) => text !== '');
  return { problem: `this pattern does not say which kind of event it waits for${hint ?? ''}`, remedy };
}).meta({ id: 'event' });

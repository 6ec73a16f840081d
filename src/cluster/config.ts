/** Reads and validates the YAML file of a real cluster. All servers of a cluster use the same file. */

import { dirname, isAbsolute, join } from 'node:path';
import type { z } from 'zod';
import type { FileError } from '../base/files/file-error.ts';
import { readText } from '../base/files/read.ts';
import {
  type AnyPacket,
  type Codec,
  InvalidTopologyError,
  type NodeId,
  type NodeSpec,
  type Protocol,
} from '../contract/index.ts';
import { errorAt, InputError, sortErrors } from '../scenario/errors.ts';
import { describeIssues } from '../scenario/schema-errors.ts';
import { type Path, readSource, SourceDocument, toPlainData } from '../scenario/source.ts';
import { findUnknownTier, roomName } from '../scenario/topology.ts';
import {
  count,
  joinShortened,
  list,
  mapOf,
  mapping,
  quantity,
  scalar,
  text,
  textMatching,
} from '../scenario/values/fields.ts';
import { size } from '../scenario/values/units.ts';
import { didYouMean, quoteValue } from '../scenario/values/wording.ts';
import { type ClusterTopology, fullTopologyOf } from './client/login.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
  /** `HOST:PORT`, as in the file. */
  readonly text: string;
}

const address = scalar<Address>(
  (value) => {
    const [text, ipv6, name, port] = /^(?:\[([\da-fA-F:]+)\]|([\w.-]+)):([1-9]\d*)$/.exec(String(value)) ?? [];
    if (text !== undefined && Number(port) < 65_536)
      return { value: { host: ipv6 ?? name ?? '', port: Number(port), text } };
    return { problem: `expected HOST:PORT, found ${quoteValue(value)}`, remedy: 'such as 127.0.0.1:7400' };
  },
  { type: 'string' },
);

/** A secret or token. Its error message does not quote the value, so that secrets stay out of logs. */
const secret = text().refine(
  (value) => /^[!-~]{16,200}$/.test(value),
  'expected 16 to 200 random characters; generate them with openssl rand -hex 16',
);

const configSchema = mapping({
  cluster: textMatching('a name of the form [a-z0-9-]+', /^[a-z0-9-]{1,64}$/),
  secret,
  protocol: text().prefault('raft-chat'),
  data: text().prefault('./data'),
  topology: mapping({
    shards: count(1, 64).prefault(1),
    replicas: count(1, 1_000).prefault(3),
    gateways: count(0, 1_000).prefault(2),
    tiers: mapOf('tiers', count(1, 1_000)).optional(),
    // The number of client nodes, and so the maximum number of users. Each user's `slot` is the number of their node,
    // from 1.
    slots: count(1, 1_000_000).prefault(100),
    rooms: list('room names', roomName())
      .refine(
        (names) => names.length > 0 && names.length <= 1_000 && new Set(names).size === names.length,
        'expected 1 to 1000 different rooms',
      )
      .prefault(['general']),
    // The minimum number of messages that a room keeps.
    retention: count(1, 2 ** 31).prefault(100_000),
  }).prefault({}),
  settings: mapOf('settings', count(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER)).prefault({}),
  nodes: mapOf(
    'nodes',
    mapping({
      address,
      websocket: address.optional(),
      url: textMatching('a URL such as wss://chat.example.org', /^wss?:\/\/\S+$/).optional(),
      // The HTTP endpoint for operators.
      admin: address.optional(),
    }),
  ),
  users: mapOf('users', mapping({ slot: count(1, 1_000_000), token: secret })).prefault({}),
  origins: list(
    'origins',
    text().refine(
      isOrigin,
      'expected an origin such as https://chat.example.org: lower case, without a wildcard, a path or a default port',
    ),
  ).optional(),
  tls: mapping({ cert: text(), key: text(), ca: text().optional() }).optional(),
  limits: mapping({
    message: quantity(size)
      .refine((bytes) => bytes <= 256 << 10, 'expected at most 256KiB')
      .prefault('4KiB'),
    // The maximum size of a WebSocket frame.
    frame: quantity(size).prefault('128KiB'),
    // The maximum number of packets per second for each user.
    rate: count(10, 1_000_000).prefault(500),
    connections: count(1, 1_000_000).prefault(10_000),
  }).prefault({}),
});

export type ClusterConfig = z.output<typeof configSchema> & {
  readonly file: string;
  /** Resolves a path that is relative to the configuration file. */
  pathOf(path: string): string;
  errorAt(path: Path, message: string, remedy?: string): InputError;
};

export type ClusterServer = ClusterConfig['nodes'][string] & {
  readonly id: NodeId;
  /** The node as the protocol defines it: name, role and code. */
  readonly spec: NodeSpec;
  /** The data directory. */
  readonly folder: string;
};

export interface User {
  readonly id: NodeId;
  readonly name: string;
  readonly token: string;
}

/** A configuration that is validated against its protocol. */
export interface Cluster extends Pick<ClusterConfig, 'file' | 'secret' | 'origins' | 'limits' | 'errorAt'> {
  readonly protocol: Protocol;
  readonly codec: Codec<AnyPacket>;
  /** The topology, with the protocol's settings. */
  readonly topology: ClusterTopology;
  /** The settings that cannot change after the first start, because stored data and packets depend on them. */
  readonly identity: Readonly<Record<string, unknown>>;
  readonly servers: readonly ClusterServer[];
  readonly users: readonly User[];
  /** The contents of the PEM files. */
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string | undefined } | undefined;
}

/** @throws InputError with every mistake by line and column, or FileError. */
export function readConfig(file: string): ClusterConfig {
  const source = readSource(readText(file), file);
  if (!(source instanceof SourceDocument)) throw new InputError(source);
  const plain = toPlainData(source);
  if (!('data' in plain)) throw new InputError(plain);
  const parsed = configSchema.safeParse(plain.data);
  if (!parsed.success) throw new InputError(sortErrors(describeIssues(parsed.error, source)));
  return {
    ...parsed.data,
    file,
    pathOf: (path) => (isAbsolute(path) ? path : join(dirname(file), path)),
    errorAt: (path, message, remedy) => new InputError([errorAt(source.locationOf(path), message, remedy)]),
  };
}

/** The WebSocket URL of a node. Undefined if the node accepts no clients. */
export function urlOf(
  { url, websocket }: ClusterConfig['nodes'][string],
  { tls }: { readonly tls?: unknown },
): string | undefined {
  return url ?? (websocket && `${tls === undefined ? 'ws' : 'wss'}://${websocket.text}`);
}

/** @throws InputError if the configuration is invalid for this protocol. */
export function clusterOf(config: ClusterConfig, protocol: Protocol): Cluster {
  const { file, secret, origins, limits, errorAt } = config;
  const { codec } = protocol;
  if (protocol.model?.detector === 'perfect')
    throw errorAt(
      ['protocol'],
      `${protocol.name} assumes a perfect failure detector, but a real network cannot tell a crashed node from a slow one`,
      'remove `model.detector`, use timeouts, and check with tutti explore that the protocol survives a false suspicion',
    );
  if (codec === undefined)
    throw errorAt(
      ['protocol'],
      `${protocol.name} has no codec`,
      'add a codec, because a real network needs packets as bytes',
    );
  // A frame must hold the largest message, or a client's keep-alive packet with a cursor for each room.
  const minFrame = Math.max(limits.message, 100 * config.topology.rooms.length) + 1_024;
  if (limits.frame < minFrame)
    throw errorAt(['limits', 'frame'], `expected limits.frame of at least ${minFrame}B, found ${limits.frame}B`);
  const topology = { ...config.topology, tiers: tiersOf(config, protocol), settings: settingsOf(config, protocol) };
  const nodes = buildNodeLayout(config, protocol, topology).map((spec, index) => ({ id: index + 1, spec }));
  const servers = serversOf(
    config,
    nodes.filter(({ spec }) => spec.role !== 'client'),
  );
  const users = usersOf(
    config,
    nodes.filter(({ spec }) => spec.role === 'client'),
  );
  const identity = {
    cluster: config.cluster,
    protocol: protocol.name,
    topology: config.topology,
    servers: servers.map(({ spec }) => spec.name),
  };
  const tls = tlsOf(config);
  return { file, secret, origins, limits, errorAt, protocol, codec, topology, identity, servers, users, tls };
}

function tiersOf({ topology, errorAt }: ClusterConfig, { tiers: known = {} }: Protocol): ClusterTopology['tiers'] {
  const { tiers = {} } = topology;
  for (const tier of Object.keys(tiers)) {
    const issue = findUnknownTier(tier, Object.keys(known));
    if (issue !== undefined) throw errorAt(['topology', 'tiers', tier], issue.problem, issue.remedy);
  }
  return Object.fromEntries(Object.entries(known).map(([tier, { count }]) => [tier, tiers[tier] ?? count]));
}

function settingsOf(
  { settings, errorAt }: ClusterConfig,
  { settings: known = {} }: Protocol,
): ClusterTopology['settings'] {
  const names = Object.keys(known);
  for (const [name, value] of Object.entries(settings)) {
    if (!names.includes(name))
      throw errorAt(
        ['settings', name],
        `unknown setting "${name}"${didYouMean(name, names)}`,
        `settings are ${joinShortened(names)}`,
      );
    const { min = 0, max = 0 } = known[name] ?? {};
    if (value < min || value > max)
      throw errorAt(['settings', name], `expected ${name} from ${min} to ${max}, found ${value}`);
  }
  return Object.fromEntries(Object.entries(known).map(([name, setting]) => [name, settings[name] ?? setting.default]));
}

function buildNodeLayout(
  { errorAt }: ClusterConfig,
  protocol: Protocol,
  topology: ClusterTopology,
): readonly NodeSpec[] {
  try {
    return protocol.layout(fullTopologyOf(topology));
  } catch (error) {
    throw error instanceof InvalidTopologyError ? errorAt(['topology'], error.message) : error;
  }
}

type Layout = readonly Pick<ClusterServer, 'id' | 'spec'>[];

function serversOf({ nodes, data, pathOf, errorAt }: ClusterConfig, layout: Layout): readonly ClusterServer[] {
  const names = layout.map(({ spec }) => spec.name);
  const remedy = `this topology has ${joinShortened(names)}`;
  const unknown = Object.keys(nodes).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw errorAt(['nodes', unknown], `unknown node "${unknown}"${didYouMean(unknown, names)}`, remedy);
  const clientFacingRole = ['gateway', 'replica'].find((role) => layout.some(({ spec }) => spec.role === role));
  const owners = new Map<string, string>();
  return layout.map(({ id, spec }) => {
    const { name, role } = spec;
    const node = nodes[name];
    if (node === undefined) throw errorAt(['nodes'], `the node "${name}" is missing`, remedy);
    if (role === clientFacingRole && node.websocket === undefined)
      throw errorAt(['nodes', name], '"websocket" is missing', `clients connect to ${name} there`);
    // Only the protocol knows whether its clients talk to a node with the role `server`, such as a web server.
    const mayServeClients = role === clientFacingRole || role === 'server';
    if (!mayServeClients && node.websocket !== undefined)
      throw errorAt(['nodes', name, 'websocket'], 'clients connect to gateways only');
    const owner = owners.get(node.address.text);
    if (owner !== undefined) throw errorAt(['nodes', name, 'address'], `${owner} has the same address`);
    owners.set(node.address.text, name);
    return { ...node, id, spec, folder: join(pathOf(data), name) };
  });
}

function usersOf({ users, errorAt }: ClusterConfig, slots: Layout): readonly User[] {
  const owners = new Map<string | number, string>();
  return Object.entries(users).map(([name, user]) => {
    if (!/^[\w@-][\w@.-]{0,63}$/.test(name))
      throw errorAt(['users', name], `expected a name of letters, digits and @.-_, found ${quoteValue(name)}`);
    for (const key of ['slot', 'token'] as const) {
      if (owners.has(user[key])) throw errorAt(['users', name, key], `${owners.get(user[key])} has the same ${key}`);
      owners.set(user[key], name);
    }
    const id = slots[user.slot - 1]?.id;
    if (id === undefined)
      throw errorAt(['users', name, 'slot'], `there is no slot ${user.slot}`, `topology.slots is ${slots.length}`);
    return { id, name, token: user.token };
  });
}

function tlsOf({ tls, pathOf, errorAt }: ClusterConfig): Cluster['tls'] {
  const read = (key: string, path: string) => {
    try {
      const pem = readText(pathOf(path));
      if (pem !== '') return pem;
    } catch (error) {
      throw errorAt(['tls', key], `cannot be read: ${path}: ${(error as FileError).reason}`);
    }
    // Node would silently ignore an empty file.
    throw errorAt(['tls', key], `${path} is empty`);
  };
  return tls && { cert: read('cert', tls.cert), key: read('key', tls.key), ca: tls.ca && read('ca', tls.ca) };
}

/**
 * Whether the value has the form of a browser's `Origin` header. Apps and extensions have their own schemes, such as
 * `capacitor://localhost`.
 */
function isOrigin(value: string): boolean {
  if (!URL.canParse(value) || /^wss?:|[*A-Z]/.test(value)) return false;
  const { protocol, host } = new URL(value);
  return value === `${protocol}//${host}`;
}

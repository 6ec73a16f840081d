/**
 * The HTTP port for operators: `GET /health`, `GET /metrics`, and `POST /commands/NAME?ARGUMENT=VALUE` with the secret.
 */
import http from 'node:http';
import https from 'node:https';
import { isIP } from 'node:net';
import { groupOf } from '../contract/groups.ts';
import { type CommandArgument, type CommandSpec, commandName, type Operation } from '../contract/index.ts';
import type { Cluster, ClusterServer } from './config.ts';
import { isSameSecret, Listener } from './listener.ts';
import type { Monitor } from './monitor.ts';

export interface AdminOptions {
  readonly cluster: Cluster;
  readonly self: ClusterServer;
  readonly monitor: Monitor;
  readonly unreachable: () => readonly string[];
  readonly perform: (operation: Operation) => void;
}

type HttpResponse = readonly [status: number, text: string, contentType?: string];

const maxConnections = 64;

export function adminListener(options: AdminOptions): Listener {
  const { tls } = options.cluster;
  const server = tls === undefined ? http.createServer() : https.createServer(tls);
  server.on('request', async (request, response) => {
    const [status, text, type = 'text/plain'] = await respond(request, options);
    response.writeHead(status, { 'content-type': type, connection: 'close' }).end(`${text.trimEnd()}\n`);
  });
  return new Listener(server, maxConnections, () =>
    options.monitor.reject('connections', 'too many connections on the admin port'),
  );
}

async function respond(
  { method, url = '', headers }: http.IncomingMessage,
  options: AdminOptions,
): Promise<HttpResponse> {
  const { cluster, self, monitor } = options;
  if (!isOwnHost(headers.host, self))
    return [403, 'The Host header must be an IP address, localhost, or a host of this node in its configuration.'];
  const [path = '', query] = url.split('?');
  if (path === '/metrics') return [200, await monitor.registry.metrics(), monitor.registry.contentType];
  if (path === '/health') {
    const unreachable = options.unreachable();
    const isHealthy = reachesMajorities(cluster, self, unreachable);
    return [
      isHealthy ? 200 : 503,
      JSON.stringify({ node: self.spec.name, isHealthy, unreachable }),
      'application/json',
    ];
  }
  if (method !== 'POST' || !path.startsWith('/commands/'))
    return [404, 'The available endpoints are GET /health, GET /metrics and POST /commands/NAME.'];
  if (!isSameSecret(headers.authorization ?? '', `Bearer ${cluster.secret}`))
    return [401, 'Send the header Authorization: Bearer SECRET.'];
  return performCommand(path.slice('/commands/'.length), new URLSearchParams(query), options);
}

/**
 * Checks the `Host` header to prevent DNS rebinding: a web page can point its own domain at this server, but the
 * browser then still sends that domain as `Host`. A missing header is allowed, because browsers always send it and some
 * health checkers do not.
 */
function isOwnHost(header: string | undefined, { admin, address }: ClusterServer): boolean {
  if (header === undefined) return true;
  const [, ipv6, name] = /^(?:\[(.+)\]|([^:]+))(?::\d+)?$/.exec(header.toLowerCase()) ?? [];
  const host = ipv6 ?? name ?? '';
  return isIP(host) !== 0 || ['localhost', admin?.host, address.host].some((own) => own?.toLowerCase() === host);
}

/**
 * A replica must reach a majority of its own shard, and a gateway a majority of every shard. The size of a majority
 * ignores spare replicas. But a reachable spare counts toward it, because only the protocol knows the current voters.
 */
function reachesMajorities(
  { servers, topology }: Cluster,
  self: ClusterServer,
  unreachable: readonly string[],
): boolean {
  const replicas = servers.map(({ spec }) => spec).filter(({ role }) => role === 'replica');
  return (self.spec.role === 'replica' ? [self.spec] : replicas).every(({ shard }) => {
    const group = replicas.filter((replica) => replica.shard === shard);
    const reachable = group.filter(({ name }) => !unreachable.includes(name));
    return 2 * reachable.length > Math.min(group.length, topology.replicas);
  });
}

function performCommand(name: string, query: URLSearchParams, { cluster, self, perform }: AdminOptions): HttpResponse {
  const known = cluster.protocol.commands?.[groupOf(self.spec)] ?? [];
  const spec = known.find((one) => commandName(one) === name);
  if (spec === undefined) return [404, `The commands of ${self.spec.name} are: ${known.map(commandName).join(', ')}.`];
  const kinds = new Map(Object.entries((spec as CommandSpec).arguments ?? {}));
  for (const [key, kind] of kinds) {
    const value = query.get(key);
    if (!value) return [400, `The argument "${key}" is missing.`];
    const chosen = kind === 'replicas' ? value.split(/[ ,]/) : [value];
    const choices = choicesOf(kind, cluster, self) ?? chosen;
    if (choices.filter((choice) => chosen.includes(choice)).length < chosen.length)
      return [
        400,
        `The argument "${key}" is ${kind === 'replicas' ? `some of ${choices.join('+')}` : `one of ${choices.join(', ')}`}.`,
      ];
  }
  const values = [...query].map(([key, value]) => [key, parseArgument(value, kinds.get(key))]);
  perform({ kind: 'command', name, arguments: Object.fromEntries(values) });
  return [
    202,
    `${self.spec.name} has accepted the command. If the node restarts before the command is done, send it again.`,
  ];
}

/**
 * Converts a query parameter of an operator command to the type that the protocol expects. If the protocol declares no
 * type (`kind`), a string of digits becomes a number.
 */
function parseArgument(text: string, kind: CommandArgument | undefined): unknown {
  if (typeof kind === 'object') return kind.find((choice) => String(choice) === text);
  return kind === 'shard' || (kind === undefined && /^\d+$/.test(text)) ? Number(text) : text;
}

/** Returns the allowed values of a command's argument, or undefined if any value is allowed. */
function choicesOf(
  kind: CommandArgument,
  { topology, servers }: Cluster,
  self: ClusterServer,
): readonly string[] | undefined {
  const upTo = (length: number) => Array.from({ length }, (_, nth) => `${nth + 1}`);
  if (kind === 'room') return topology.rooms;
  if (kind === 'shard') return upTo(topology.shards);
  if (kind === 'replicas') return upTo(servers.filter(({ spec }) => spec.shard === self.spec.shard).length);
  return typeof kind === 'function' ? undefined : kind.map(String);
}

/**
 * One server of a real cluster: its folder, its ports, and the protocol's process with real timers, network and disk.
 * The protocol is the code that also runs in the simulator.
 */
import { createSecureContext } from 'node:tls';
import {
  type AnyPacket,
  type DiskError,
  type NodeId,
  type Observer,
  type Process,
  whenStarted,
} from '../contract/index.ts';
import { InputError } from '../scenario/errors.ts';
import { adminListener } from './admin.ts';
import { ClientSockets } from './client-sockets.ts';
import type { Cluster, ClusterServer } from './config.ts';
import { openFolder } from './data-folder.ts';
import { type OnDiskResult, realDisk } from './disk.ts';
import { queueEvent } from './events.ts';
import { FolderIds } from './folder-ids.ts';
import { realHost } from './host.ts';
import type { Listener } from './listener.ts';
import { Monitor } from './monitor.ts';
import { type OnPacket, Peers } from './peers.ts';

export interface ServeOptions {
  /** Allows addresses other than loopback even if TLS is not configured. */
  readonly isInsecure?: boolean | undefined;
  /** Listens on this host instead of the configured ones, for example in a container. */
  readonly bind?: string | undefined;
  /** Receives the events that the protocol reports, such as deliveries. */
  readonly observer?: Partial<Observer> | undefined;
  readonly log: (line: string) => void;
  readonly onListening: () => void;
  /** Stops the server. For the protocol this is a crash. */
  readonly signal: AbortSignal;
}

/** The keys of a server's ports in the configuration: for other servers, for clients, and for operators. */
const portKeys = ['address', 'websocket', 'admin'] as const;

/**
 * Serves until `signal` aborts. The caller must then exit: the protocol's own timers may still be set, and disk
 * operations may still be in flight, so the folder stays locked until the process ends. An exception of the protocol is
 * uncaught, and a rejection unhandled.
 *
 * @throws InputError if folder or ports cannot be used, or the process reports a `failure`.
 */
export async function serve(cluster: Cluster, self: ClusterServer, options: ServeOptions): Promise<void> {
  checkAuthorization(cluster, self, options);
  checkEncryption(cluster, self, options);
  const files = await openFolder(cluster, self);
  const monitor = new Monitor(options.log);
  /** The protocol's process. Undefined before the boot and after the shutdown. */
  let running: Process<AnyPacket> | undefined;
  const receive: OnPacket = (from, packet) => {
    monitor.packets.inc({ fate: 'received' });
    running?.receive(from, packet);
  };
  const peers = new Peers(cluster, self, await FolderIds.open(self), monitor, receive);
  const clients = self.websocket && new ClientSockets(cluster, self, monitor, receive);
  // `checkAuthorization` cannot see a proxy that the configuration does not name.
  if (clients && cluster.protocol.admits === undefined)
    options.log(
      `${cluster.protocol.name} has no admits() check: users can send any packet, even in the name of others`,
    );
  const admin = adminListener({
    cluster,
    self,
    monitor,
    unreachable: () => peers.unreachable,
    perform: (operation) => queueEvent(() => running?.perform?.(operation)),
  });
  monitor.gauge('unreachable_peers', 'Servers to which there is no connection.', () => peers.unreachable.length);
  monitor.gauge('clients', 'Clients that are logged in.', () => clients?.count ?? 0);
  const send = encodingSender(cluster, (to, bytes) => {
    if (to === self.id) queueEvent(() => receive(to, cluster.codec.decode(bytes) as AnyPacket));
    const isSent = to === self.id || peers.send(to, bytes) || clients?.send(to, bytes);
    monitor.packets.inc({ fate: isSent ? 'sent' : 'dropped' });
  });
  let host: ReturnType<typeof realHost> | undefined;
  const stopped = new AbortController();
  try {
    await listen(
      cluster,
      self,
      { address: peers.listener, websocket: clients?.listener, admin },
      options.bind,
      monitor,
    );
    await new Promise<void>((resolve, reject) => {
      const onDiskResult = diskEventsOf(() => running, self, monitor, reject);
      const started = realHost({
        id: self.id,
        send,
        disk: realDisk(files, onDiskResult, stopped.signal),
        observers: [monitor.observer, options.observer ?? {}],
      });
      host = started;
      peers.start();
      queueEvent(() => {
        running = whenStarted(started, self.spec.boot(started));
        options.onListening();
        if (options.signal.aborted) resolve();
        options.signal.addEventListener('abort', () => resolve());
      });
    });
  } finally {
    running = undefined;
    host?.stop();
    stopped.abort();
    for (const part of [peers, clients, admin]) part?.close();
  }
}

/** Calls `onFailure` with a message for the operator if the protocol has stopped serving after a disk result. */
function diskEventsOf(
  running: () => Process<AnyPacket> | undefined,
  { folder }: ClusterServer,
  monitor: Monitor,
  onFailure: (error: InputError) => void,
): OnDiskResult {
  return ({ operation, tookMs, error }, complete) => {
    monitor.diskSeconds.observe({ operation }, tookMs / 1_000);
    queueEvent(() => {
      if (running() !== undefined) complete();
    });
    // A protocol that awaits the call sees its error only in a job.
    queueEvent(() => {
      if (running() === undefined) return;
      const failure = running()?.failure?.();
      if (failure !== undefined) onFailure(stopError(folder, failure, error));
      else if (error?.code === 'io' || error?.code === 'full')
        monitor.warn('disk', `continues after a disk error: ${error.message}; check the disk`);
    });
  };
}

/**
 * Caches the encoding of the last packet, because a server often sends one packet to many clients. This is safe because
 * a packet is never modified after it is sent.
 */
function encodingSender({ codec }: Cluster, sendBytes: (to: NodeId, bytes: Uint8Array) => void) {
  let latest: { readonly packet: AnyPacket; readonly bytes: Uint8Array } | undefined;
  return (to: NodeId, packet: AnyPacket): void => {
    if (latest?.packet !== packet) latest = { packet, bytes: codec.encode(packet) };
    sendBytes(to, latest.bytes);
  };
}

function isExposed(host: string | undefined): boolean {
  return host !== undefined && !/^(localhost|::1|\[::1\]|127(\.\d+){3})$/.test(host);
}

/** @throws InputError if users on other machines could send any packet. Neither TLS nor `--insecure` prevents that. */
function checkAuthorization({ protocol, errorAt }: Cluster, self: ClusterServer, { bind }: ServeOptions): void {
  const { websocket, url, spec } = self;
  if (websocket === undefined || protocol.admits !== undefined) return;
  const problem = `is not a loopback address, and ${protocol.name} has no admits() check`;
  const remedy = 'define admits() in the protocol; without it, users can send any packet, even in the name of others';
  if (isExposed(bind)) throw InputError.of('--bind', `${bind} ${problem}`, remedy);
  if (isExposed(websocket.host))
    throw errorAt(['nodes', spec.name, 'websocket'], `${websocket.host} ${problem}`, remedy);
  if (url !== undefined && (!URL.canParse(url) || isExposed(new URL(url).hostname)))
    throw errorAt(['nodes', spec.name, 'url'], `${url} ${problem}`, remedy);
}

/** @throws InputError if messages would leave the machine unencrypted, without `--insecure`. */
function checkEncryption(
  { tls, servers, errorAt }: Cluster,
  self: ClusterServer,
  { isInsecure, bind }: ServeOptions,
): void {
  try {
    if (tls !== undefined) createSecureContext(tls);
  } catch (error) {
    throw errorAt(
      ['tls'],
      `certificate or key cannot be used: ${(error as Error).message}`,
      'both are PEM files, and belong together',
    );
  }
  if (tls !== undefined || isInsecure) return;
  const problem = [
    'is not a loopback address, and TLS is not configured',
    'add tls: { cert, key }, or pass --insecure in a network that you trust',
  ] as const;
  if (isExposed(bind)) throw InputError.of('--bind', `${bind} ${problem[0]}`, problem[1]);
  for (const server of servers) {
    for (const key of server === self ? portKeys : (['address'] as const)) {
      if (isExposed(server[key]?.host))
        throw errorAt(['nodes', server.spec.name, key], `${server[key]?.host} ${problem[0]}`, problem[1]);
    }
  }
}

async function listen(
  { errorAt }: Cluster,
  self: ClusterServer,
  listeners: Readonly<Record<(typeof portKeys)[number], Listener | undefined>>,
  bind: string | undefined,
  monitor: Monitor,
): Promise<void> {
  for (const key of portKeys) {
    const address = self[key];
    if (address === undefined) continue;
    try {
      await listeners[key]?.listen(bind ?? address.host, address.port, ({ message }) =>
        monitor.warn(key, `${address.text}: ${message}`),
      );
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const path = ['nodes', self.spec.name, key];
      if (code === 'EADDRINUSE')
        throw errorAt(
          path,
          `the port of ${address.text} is taken`,
          'stop the program that uses it, or choose another port',
        );
      throw errorAt(
        path,
        `cannot listen on ${address.text}: ${message}`,
        'if this is not a local address, as in a container or behind NAT, pass --bind',
      );
    }
  }
}

function stopError(folder: string, failure: string, error: DiskError | undefined): InputError {
  if (error?.code === 'full')
    return InputError.of(folder, `the disk is full: ${error.message}`, 'free some space, and start the node again');
  if (error?.code === 'io')
    return InputError.of(folder, `the disk has failed: ${error.message}`, 'check the disk, and start the node again');
  return InputError.of(folder, failure, error?.message);
}

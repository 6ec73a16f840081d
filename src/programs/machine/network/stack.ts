/**
 * The sockets of one machine, from its boot to the next power loss. Left out: IPv6 between machines, and the limit
 * of a listener's backlog.
 */

import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';
import type { Diagnostics, OpenConnection } from '../diagnostics.ts';
import { type FailedCall, isFailure } from '../failure.ts';
import { addressOf, isLoopback, isWildcard, loopbackFor, mapIpv4, unmapIpv4 } from './addresses.ts';
import { Bindings, type SocketFiles } from './bindings.ts';
import type {
  Family,
  InetAddress,
  LinkCalls,
  LinkEvent,
  SocketAddress,
  SocketCalls,
  SocketEvent,
  SocketId,
  SocketOptions,
  SocketPreview,
} from './calls.ts';
import { ConnectionTable, type LinkState, type NetworkHost } from './connection-table.ts';
import type { Hosts } from './hosts.ts';
import type { InterfaceCounters } from './interface-counters.ts';
import type { LinkMeter } from './link-meter.ts';
import { type MachinePacket, resetFor, type Syn, type TcpSegment } from './packets.ts';
import { ListenBacklog, MachineSocket } from './socket.ts';
import type { TcpConnection } from './tcp.ts';
import { ephemeralPorts } from './tcp-defaults.ts';
import { Udp } from './udp.ts';

interface NetworkOptions {
  readonly host: NetworkHost;
  readonly hosts: Hosts;
  readonly socketFiles: SocketFiles;
  readonly diagnostics: Pick<Diagnostics, 'unknownHosts' | 'warnings' | 'hasUsedNetwork'>;
  /** Queues an event for the process. */
  notify(event: SocketEvent | LinkEvent): void;
  /** The crash point of a call that sends to another machine: data, a datagram, a SYN or a FIN. It may throw. */
  readonly beforeSend?: () => void;
}

const unbound: Readonly<Record<Family, SocketAddress>> = {
  inet: { address: '0.0.0.0', port: 0 },
  inet6: { address: '::', port: 0 },
  unix: { path: '' },
};

export class NetworkStack {
  readonly calls: SocketCalls = {
    socket: (family) => this.#open(new MachineSocket(++this.#lastId, family)),
    setOptions: (id, options) => void this.#use(id, (socket) => this.#setOptions(socket, options)),
    bind: (id, address) => this.#use(id, (socket) => this.#bind(socket, address)),
    listen: (id) => this.#use(id, (socket) => this.#listen(socket)),
    accept: (id) => this.#use(id, (socket) => this.#accept(socket)),
    connect: (id, address) => this.#use(id, (socket) => this.#connect(socket, address)),
    takeError: (id) => this.#use(id, ({ connection }) => connection?.takeError()),
    read: (id, maxBytes) => this.#use(id, (socket) => this.#read(socket, maxBytes)),
    peek: (id, maxBytes) => this.#use(id, ({ connection }) => connection?.peek(maxBytes) ?? { errno: 'ENOTCONN' }),
    status: (id) => this.#sockets.get(id)?.status ?? { errno: 'EBADF' },
    preview: (id, maxBytes) => this.#preview(id, maxBytes),
    closedCount: () => this.#table.closedCount,
    write: (id, bytes) => this.#send(id, (socket) => this.#write(socket, bytes)),
    shutdown: (id, options) => this.#send(id, (socket) => this.#shutdown(socket, options?.endsReading === true)),
    close: (id) => void this.#send(id, (socket) => this.#close(socket)),
    localAddress: (id) => this.#use(id, ({ local, family }) => inFamily(local ?? unbound[family], family)),
    peerAddress: (id, options) =>
      this.#use(id, ({ connection, peer, family }) =>
        connection?.state === 'established' || (connection?.state === 'closed' && options?.evenIfClosed)
          ? inFamily(defined(peer, 'the address of the peer'), family)
          : { errno: 'ENOTCONN' },
      ),
    resolve: (name) => this.#resolve(name),
    reverse: (address) =>
      isLoopback(address) ? 'localhost' : (this.#options.hosts.reverse(unmapIpv4(address)) ?? { errno: 'EAI_NONAME' }),
  };
  readonly link: LinkCalls = {
    hasCarrier: () => this.#table.link !== 'down',
    watch: () => {
      this.#isLinkWatched = true;
    },
  };
  readonly udp: Udp;
  /**
   * Set while a user is disconnected, so that the server sees a reset when the client library drops that user's
   * connection. Other users of the process close sockets too, so a socket with unacknowledged bytes closes as usual.
   */
  resetsOnClose = false;
  readonly #options: NetworkOptions;
  readonly #address: string;
  readonly #table: ConnectionTable;
  readonly #bindings: Bindings;
  /** The sockets that the process holds. */
  readonly #sockets = new Map<SocketId, MachineSocket>();
  #lastId = 0;
  #isLinkWatched = false;

  constructor(options: NetworkOptions) {
    const { host, hosts, socketFiles } = options;
    this.#options = options;
    this.#address = addressOf(host.id);
    this.#table = new ConnectionTable(host, hosts);
    this.#bindings = new Bindings(this.#address, socketFiles, () => hosts.nextSerial(`port ${host.id}`));
    this.udp = new Udp({
      ...options,
      resolver: this.calls,
      loopback: this.counters.loopback,
      send: (node, packet) => {
        options.beforeSend?.();
        this.#table.send(node, packet);
      },
      link: () => this.#table.link,
      nextId: () => ++this.#lastId,
    });
  }

  get counters(): InterfaceCounters {
    return this.#table.counters;
  }

  get meter(): LinkMeter {
    return this.#table.meter;
  }

  get connectionCount(): number {
    return this.#table.size;
  }

  /** Without the first connection of each listener, for which the process has an event. */
  get unacceptedCount(): number {
    let count = 0;
    for (const { backlog } of this.#sockets.values()) count += Math.max(0, (backlog?.acceptQueue.length ?? 0) - 1);
    return count;
  }

  connections(): readonly OpenConnection[] {
    return this.#table.established;
  }

  receive(from: NodeId, packet: MachinePacket): void {
    if (this.#table.link === 'up') this.counters.received.add(packet);
    if ('connection' in packet) this.#receiveSegment(from, packet);
    else this.udp.receive(from, packet);
  }

  #receiveSegment(from: NodeId, packet: TcpSegment): void {
    if (packet.kind === 'syn-ack') this.#options.hosts.recordSuccessfulConnect(this.#options.host.id);
    // A fault can take the machine offline. Then it drops packets (`silent`), or answers them with resets (`down`).
    if (this.#table.link === 'silent' || this.#table.deliver(packet) || packet.kind === 'rst') return;
    if (packet.kind !== 'syn' || !this.#acceptSyn(from, packet)) this.#table.send(from, resetFor(packet));
  }

  /** Call this at the end of each event, after the process has run. */
  flush(): void {
    this.#table.flush();
  }

  resetConnection(id: string): void {
    this.#table.reset(id);
  }

  setLink(link: LinkState): void {
    const hadCarrier = this.link.hasCarrier();
    this.#table.setLink(link);
    const hasCarrier = this.link.hasCarrier();
    if (this.#isLinkWatched && hasCarrier !== hadCarrier) this.#options.notify({ type: 'link', hasCarrier });
  }

  /** The kernel closes the sockets of a dead process as `close` does, and goes on retransmitting. */
  processEnded(): void {
    const sockets = [...this.#sockets.values()];
    this.#sockets.clear();
    this.#isLinkWatched = false;
    this.udp.closeAll();
    for (const socket of sockets) {
      this.#close(socket);
      this.#changed(socket);
    }
    this.flush();
  }

  powerLost(): void {
    this.#options.hosts.setOpenPorts(this.#options.host.id, 'tcp', []);
    this.udp.closeAll();
  }

  #use<Result>(id: SocketId, call: (socket: MachineSocket) => Result): Result | FailedCall {
    const socket = this.#sockets.get(id);
    if (socket === undefined) return { errno: 'EBADF' };
    const result = call(socket);
    this.#changed(socket);
    return result;
  }

  /** Like `#use`, for a call that the peer can notice. */
  #send<Result>(id: SocketId, call: (socket: MachineSocket) => Result): Result | FailedCall {
    const connection = this.#sockets.get(id)?.connection;
    if (connection?.medium === 'ethernet' && connection.state === 'established') this.#options.beforeSend?.();
    return this.#use(id, call);
  }

  #changed(socket: MachineSocket): void {
    if (socket.connection === undefined) this.#notify(socket);
    else this.#table.changed(socket.connection);
  }

  #notify(socket: MachineSocket): void {
    if (this.#sockets.has(socket.id)) socket.emitDueEvents(this.#options.notify);
  }

  #open(socket: MachineSocket): SocketId {
    this.#sockets.set(socket.id, socket);
    this.#notify(socket);
    return socket.id;
  }

  #setOptions(socket: MachineSocket, options: SocketOptions): void {
    Object.assign(socket.options, options);
    socket.connection?.setOptions(options);
  }

  #bind(socket: MachineSocket, address: SocketAddress): FailedCall | undefined {
    if (socket.local !== undefined) return { errno: 'EINVAL' };
    const bound = this.#bindings.bind(socket, address);
    if (isFailure(bound)) return bound;
    socket.local = bound;
    return undefined;
  }

  #listen(socket: MachineSocket): FailedCall | undefined {
    const { local, family, connection } = socket;
    if (socket.isListening) return undefined;
    if (connection !== undefined || (local === undefined && family === 'unix')) return { errno: 'EINVAL' };
    if (local === undefined) return this.#bind(socket, unbound[family]) ?? this.#listen(socket);
    if ('port' in local && this.#bindings.isTaken(socket, local)) return { errno: 'EADDRINUSE' };
    socket.backlog = new ListenBacklog();
    const { host, hosts } = this.#options;
    hosts.setOpenPorts(host.id, 'tcp', this.#bindings.openPorts);
    return undefined;
  }

  #accept(listener: MachineSocket): SocketId | FailedCall {
    if (listener.backlog === undefined) return { errno: 'EINVAL' };
    if (!listener.options.reportsEdges) listener.notifyWhen.readable = true;
    const socket = listener.backlog.acceptQueue.shift();
    if (socket === undefined) return { errno: 'EAGAIN' };
    this.#options.diagnostics.hasUsedNetwork = true;
    return this.#open(socket);
  }

  #acceptSyn(from: NodeId, syn: Syn): boolean {
    const local = { address: this.#address, port: syn.port };
    const listener = this.#bindings.listenerAt(local);
    if (listener === undefined || this.#table.link === 'down') return false;
    if (!this.#options.hosts.fences.admits(from, this.#options.host.id)) return false;
    const connection = this.#table.accept(from, syn);
    this.#addIncoming(listener, connection, local, { address: addressOf(from), port: syn.sourcePort });
    this.#table.changed(connection);
    return true;
  }

  #addIncoming(listener: MachineSocket, connection: TcpConnection, local: SocketAddress, peer: SocketAddress): void {
    const socket = new MachineSocket(++this.#lastId, listener.family);
    socket.local = local;
    socket.peer = peer;
    socket.connection = connection;
    this.#setOptions(socket, listener.options);
    const backlog = defined(listener.backlog, 'the backlog of a listener');
    backlog.handshakes.add(socket);
    connection.onChange = () => {
      if (connection.state === 'syn-received') return;
      backlog.handshakes.delete(socket);
      if (connection.state === 'established') {
        backlog.acceptQueue.push(socket);
        backlog.connectionCount++;
      }
      connection.onChange = () => this.#notify(socket);
      this.#notify(listener);
    };
  }

  #connect(socket: MachineSocket, to: SocketAddress): FailedCall | undefined {
    if (socket.connection?.state === 'syn-sent') return { errno: 'EALREADY' };
    if (socket.connection !== undefined || socket.isListening) return { errno: 'EISCONN' };
    const connection = 'path' in to ? this.#connectToPath(socket, to.path) : this.#connectToPort(socket, to);
    if (isFailure(connection)) return connection;
    this.#options.diagnostics.hasUsedNetwork = true;
    connection.setOptions(socket.options);
    socket.connection = connection;
    socket.notifyWhen.writable = true;
    connection.onChange = () => this.#notify(socket);
    return undefined;
  }

  #connectToPath(socket: MachineSocket, path: string): TcpConnection | FailedCall {
    const listener = this.#bindings.listenerAtPath(path);
    if (isFailure(listener)) return listener;
    const [client, server] = this.#table.connectLocally('unix', true);
    socket.peer = listener.local;
    this.#addIncoming(
      listener,
      server,
      defined(listener.local, 'the path of a listener'),
      socket.local ?? unbound.unix,
    );
    return client;
  }

  #connectToPort(socket: MachineSocket, to: InetAddress): TcpConnection | FailedCall {
    const { host, hosts, diagnostics } = this.#options;
    const { port } = to;
    const address = isWildcard(to.address) ? loopbackFor(to.address) : unmapIpv4(to.address);
    const node = isLoopback(address) ? host.id : hosts.route(host.id, address, 'tcp', port);
    if (node === undefined) diagnostics.unknownHosts.add(address);
    if (node === undefined || (node !== host.id && this.#table.link === 'down')) return { errno: 'ENETUNREACH' };
    if (node !== host.id) this.#options.beforeSend?.();
    const source = this.#sourceOf(socket, { address, port });
    if (isFailure(source)) return source;
    if (node !== host.id && isLoopback(source.address)) return { errno: 'EINVAL' };
    socket.local = source;
    socket.peer = { address, port };
    if (node !== host.id) return this.#table.connect(node, source.port, port);
    const target = { address: isLoopback(address) ? address : this.#address, port };
    const listener = this.#bindings.listenerAt(target);
    const [client, server] = this.#table.connectLocally('loopback', listener !== undefined);
    if (listener !== undefined) this.#addIncoming(listener, server, target, source);
    return client;
  }

  #sourceOf(socket: MachineSocket, to: InetAddress): InetAddress | FailedCall {
    const { local } = socket;
    const address = isLoopback(to.address) ? loopbackFor(to.address) : this.#address;
    if (local !== undefined && 'port' in local)
      return isWildcard(local.address) ? { address, port: local.port } : local;
    const port = this.#bindings.takeSourcePort(socket, to);
    if (port !== undefined) return { address, port };
    const { hosts, diagnostics } = this.#options;
    diagnostics.warnings.add(
      `has used all ${ephemeralPorts.count} ports for connections to ${hosts.reverse(to.address) ?? to.address}:${to.port}; raise \`count\` to spread the connections over more machines`,
    );
    return { errno: 'EADDRNOTAVAIL' };
  }

  #read({ connection, notifyWhen }: MachineSocket, maxBytes: number): Uint8Array | FailedCall {
    if (connection === undefined) return { errno: 'ENOTCONN' };
    const result = connection.read(maxBytes);
    notifyWhen.readable = isFailure(result) ? result.errno === 'EAGAIN' : result.length > 0 || maxBytes === 0;
    return result;
  }

  #preview(socket: SocketId, maxBytes: number): SocketPreview | undefined {
    const connection = this.#sockets.get(socket)?.connection;
    if (connection?.medium !== 'ethernet') return undefined;
    return { socket, bytes: connection.previewRead(maxBytes), writableBytes: connection.writableBytes };
  }

  #write({ connection, notifyWhen, family }: MachineSocket, bytes: Uint8Array): number | FailedCall {
    if (connection === undefined) return { errno: 'EPIPE' };
    const result = connection.write(bytes);
    notifyWhen.writable ||= isFailure(result) ? result.errno === 'EAGAIN' : result < bytes.length;
    if (family !== 'unix') return result;
    // A Unix socket knows at once that its peer has closed. TCP learns it from the RST, and fails the next write.
    this.#table.changed(connection);
    return connection.state === 'closed' ? { errno: 'EPIPE' } : result;
  }

  #close(socket: MachineSocket): void {
    this.#sockets.delete(socket.id);
    this.#bindings.release(socket);
    if (this.#resets(socket.connection)) socket.connection?.setOptions({ resetsOnClose: true });
    socket.connection?.close();
    if (socket.backlog === undefined) return;
    this.#options.hosts.setOpenPorts(this.#options.host.id, 'tcp', this.#bindings.openPorts);
    for (const waiting of [...socket.backlog.handshakes, ...socket.backlog.acceptQueue.toArray()]) {
      waiting.connection?.abort();
      this.#changed(waiting);
    }
  }

  /** A shutdown of both directions is a close, in a program whose threads block on the socket. */
  #shutdown({ connection }: MachineSocket, endsReading: boolean): FailedCall | undefined {
    if (connection === undefined) return { errno: 'ENOTCONN' };
    if (!endsReading || !this.#resets(connection)) return connection.shutdown();
    connection.abort();
    return undefined;
  }

  #resets(connection: TcpConnection | undefined): boolean {
    if (!this.resetsOnClose || connection?.medium !== 'ethernet') return false;
    return connection.status.unacknowledgedBytes === 0;
  }

  #resolve(given: string): readonly string[] | FailedCall {
    const { host, hosts, diagnostics } = this.#options;
    const name = given.toLowerCase().replace(/\.$/, '');
    const addresses = name === 'localhost' ? ['127.0.0.1'] : hosts.resolve(host.id, name);
    if (addresses === undefined) diagnostics.unknownHosts.add(given);
    return addresses ?? { errno: 'EAI_NONAME' };
  }
}

function inFamily(address: SocketAddress, family: Family): SocketAddress {
  return 'path' in address ? address : { address: mapIpv4(address.address, family), port: address.port };
}

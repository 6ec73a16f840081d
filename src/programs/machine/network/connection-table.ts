/** The TCP connections of one machine, and the routing of their segments: over the simulated network, or locally. */

import type { NodeId } from '../../../contract/index.ts';
import type { MachineHost } from '../../../simulator/index.ts';
import type { OpenConnection } from '../diagnostics.ts';
import type { Hosts } from './hosts.ts';
import { InterfaceCounters } from './interface-counters.ts';
import { LinkMeter } from './link-meter.ts';
import { type MachinePacket, resetFor, type Syn, type TcpSegment } from './packets.ts';
import { type Medium, TcpConnection, type TcpEnvironment } from './tcp.ts';

/** The simulator's network, timers and randomness for one machine. */
export interface NetworkHost
  extends Pick<
    MachineHost<MachinePacket>,
    'id' | 'send' | 'setTimer' | 'clearTimer' | 'monotonicUs' | 'nowUs' | 'traceSocket'
  > {
  /**
   * A decision that depends on the seed, `name` and the call count. `draw` maps a random uint32 to the result.
   * Shrinking sets the result to 0.
   */
  decide(name: string, connection: string, draw: (word: number) => number): number;
}

/** `down`: both ends of each connection get a reset. `silent`: packets vanish, and only timeouts show it. */
export type LinkState = 'up' | 'down' | 'silent';

export class ConnectionTable {
  readonly counters = new InterfaceCounters();
  readonly meter: LinkMeter;
  /** Grows after a connection to another machine has closed while a process holds it. */
  closedCount = 0;
  readonly #host: NetworkHost;
  readonly #hosts: Hosts;
  readonly #remote = new Map<string, OpenConnection & { readonly connection: TcpConnection }>();
  readonly #localSegments: (readonly [receiver: TcpConnection, TcpSegment])[] = [];
  readonly #unflushed = new Set<TcpConnection>();
  #link: LinkState = 'up';

  constructor(host: NetworkHost, hosts: Hosts) {
    this.#host = host;
    this.#hosts = hosts;
    this.meter = new LinkMeter(() => host.nowUs());
    hosts.linkMeters.set(host.id, this.meter);
  }

  get link(): LinkState {
    return this.#link;
  }

  get size(): number {
    return this.#remote.size;
  }

  get established(): readonly OpenConnection[] {
    return [...this.#remote.values()]
      .filter(({ connection }) => connection.state === 'established' && !connection.isOrphan)
      .map(({ id, peer, isOutgoing }) => ({ id, peer, isOutgoing }));
  }

  setLink(link: LinkState): void {
    this.#link = link;
    if (link !== 'down') return;
    for (const { connection } of this.#remote.values()) {
      connection.abort();
      this.changed(connection);
    }
  }

  /** Does nothing if the machine has no such connection. */
  reset(id: string): void {
    const connection = this.#remote.get(id)?.connection;
    if (connection === undefined) return;
    connection.resetByNetwork();
    this.changed(connection);
  }

  connect(peer: NodeId, sourcePort: number, port: number): TcpConnection {
    const { id } = this.#host;
    const connection = this.#addRemote(`${id}.${this.#hosts.nextSerial(`connect ${id}`)}`, peer, true);
    connection.connect(sourcePort, port);
    return connection;
  }

  accept(peer: NodeId, syn: Syn): TcpConnection {
    const connection = this.#addRemote(syn.connection, peer, false);
    // The machine's count of accepted connections stands in for TCP's initial sequence number.
    connection.accept(this.#hosts.nextSerial(`accept ${this.#host.id}`));
    return connection;
  }

  /** Both ends of a connection within the machine. Without a listener the client gets a reset. */
  connectLocally(medium: Medium, hasListener: boolean): readonly [client: TcpConnection, server: TcpConnection] {
    const client: TcpConnection = this.#create(medium, medium, (packet) =>
      this.#localSegments.push(hasListener ? [server, packet] : [client, resetFor(packet)]),
    );
    const server = this.#create(medium, medium, (packet) => this.#localSegments.push([client, packet]));
    client.connect(0, 0);
    if (hasListener) server.accept(1);
    return [client, server];
  }

  send(peer: NodeId, packet: MachinePacket): void {
    this.counters.sent.add(packet);
    if ('connection' in packet) this.#hosts.linkMeters.get(peer)?.onDeparture(packet);
    this.#host.send(peer, packet);
  }

  /** Returns whether the packet belongs to a connection. */
  deliver(packet: TcpSegment): boolean {
    this.meter.onArrival(packet);
    const connection = this.#remote.get(packet.connection)?.connection;
    if (connection === undefined) return false;
    connection.receive(packet);
    this.changed(connection);
    return true;
  }

  /** Call this after each use of a connection. Segments within the machine arrive before it returns, as on Linux. */
  changed(connection: TcpConnection): void {
    this.#update(connection);
    for (let next = this.#localSegments.shift(); next !== undefined; next = this.#localSegments.shift()) {
      const [receiver, packet] = next;
      if (receiver.id === 'loopback') this.counters.loopback.add(packet);
      receiver.receive(packet);
      this.#update(receiver);
    }
  }

  flush(): void {
    if (this.#unflushed.size === 0) return;
    for (const connection of this.#unflushed) {
      connection.flush();
      this.meter.update(connection);
      if (connection.state !== 'closed') continue;
      if (this.#remote.get(connection.id)?.connection === connection) this.#remote.delete(connection.id);
    }
    this.#unflushed.clear();
  }

  #update(connection: TcpConnection): void {
    const isRemote = this.#remote.has(connection.id);
    if (isRemote) this.#unflushed.add(connection);
    else connection.flush();
    if (isRemote && connection.state === 'closed' && !connection.isOrphan) this.closedCount++;
    connection.onChange?.();
  }

  #addRemote(id: string, peer: NodeId, isOutgoing: boolean): TcpConnection {
    const send = (packet: TcpSegment) => {
      if (this.#link !== 'silent') this.send(peer, packet);
    };
    const { traceSocket } = this.#host;
    const connection = this.#create(id, 'ethernet', send, traceSocket && ((call) => traceSocket(call, peer)));
    this.#remote.set(id, { id, peer, isOutgoing, connection });
    return connection;
  }

  #create(id: string, medium: Medium, send: TcpEnvironment['send'], trace?: TcpEnvironment['trace']): TcpConnection {
    const host = this.#host;
    const connection: TcpConnection = new TcpConnection(id, {
      medium,
      send,
      trace,
      nowUs: () => host.monotonicUs(),
      // Only Ethernet splits reads and coalesces writes at random. Loopback has segments of 64 KiB, and its receive
      // buffer coalesces writes anyway.
      decide: (name, draw) => (medium === 'ethernet' ? host.decide(name, id, draw) : 0),
      clearTimer: (timer) => host.clearTimer(`${timer} ${id}`),
      setTimer: (timer, delayUs) =>
        host.setTimer(`${timer} ${id}`, delayUs, () => {
          connection.timeout(timer);
          this.changed(connection);
          this.flush();
        }),
    });
    return connection;
  }
}

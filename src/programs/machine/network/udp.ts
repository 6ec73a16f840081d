/**
 * The UDP sockets of one machine, as in udp(7). A datagram to another machine is one packet of the simulated network,
 * whatever its size. Left out: fragments, broadcast, multicast, and the rate limit of ICMP errors.
 */

import { defined } from '../../../base/assert.ts';
import type { NodeId } from '../../../contract/index.ts';
import { type FailedCall, isFailure } from '../failure.ts';
import { addressOf, isIpv6, isLoopback, isWildcard, loopbackFor, nameServerAddress, unmapIpv4 } from './addresses.ts';
import type { InetAddress, InetFamily, SocketEvent, SocketId, UdpCalls, UdpStatus } from './calls.ts';
import type { LinkState, NetworkHost } from './connection-table.ts';
import type { Hosts } from './hosts.ts';
import type { FrameCounter } from './interface-counters.ts';
import { answerQuery, dnsPort, type Resolver } from './name-server.ts';
import type { UdpPacket } from './packets.ts';
import { PortIndex } from './port-index.ts';
import { ephemeralPorts } from './tcp-defaults.ts';
import { MachineUdpSocket } from './udp-socket.ts';

const maxDatagramBytes = 65_507;

interface UdpEnvironment {
  readonly host: NetworkHost;
  readonly hosts: Hosts;
  readonly resolver: Resolver;
  readonly diagnostics: { readonly unknownHosts: Set<string>; hasUsedNetwork: boolean };
  readonly loopback: FrameCounter;
  send(node: NodeId, packet: UdpPacket): void;
  link(): LinkState;
  nextId(): SocketId;
  notify(event: SocketEvent): void;
}

export class Udp {
  readonly calls: UdpCalls = {
    socket: (family) => this.#open(family),
    setOptions: (id, options) => {
      this.#get(id).options = options;
    },
    bind: (id, address) => this.#bind(this.#get(id), address),
    connect: (id, address) => this.#connect(this.#get(id), address),
    send: (id, bytes, to) => this.#send(this.#get(id), bytes, to),
    receive: (id, isPeek) => this.#get(id).receive(isPeek),
    takeError: (id) => this.#get(id).takeError(),
    status: (id) => this.#status(this.#get(id)),
    close: (id) => this.#close(this.#sockets.get(id)),
  };
  readonly #environment: UdpEnvironment;
  readonly #address: string;
  readonly #sockets = new Map<SocketId, MachineUdpSocket>();
  readonly #ports = new PortIndex<MachineUdpSocket>();

  constructor(environment: UdpEnvironment) {
    this.#environment = environment;
    this.#address = addressOf(environment.host.id);
  }

  receive(node: NodeId, packet: UdpPacket): void {
    const { host, hosts, send, link, notify } = this.#environment;
    if (link() !== 'up') return;
    const { kind, sourcePort, port } = packet;
    const to = { address: this.#address, port };
    const from = this.#sourceOfPacket(node, sourcePort, to);
    const socket = hosts.fences.admits(node, host.id) ? this.#socketFor(from, to) : undefined;
    if (socket !== undefined) {
      const hasChanged = kind === 'udp' ? socket.enqueue(packet.bytes, from, to) : refuse(socket);
      if (hasChanged) notify({ type: 'socket', socket: socket.id, readiness: 'readable' });
    } else if (kind === 'udp') {
      send(node, { kind: 'port-unreachable', sourcePort: port, port: sourcePort });
    }
  }

  closeAll(): void {
    for (const socket of this.#sockets.values()) this.#close(socket);
  }

  #close(socket: MachineUdpSocket | undefined): void {
    if (socket === undefined) return;
    this.#sockets.delete(socket.id);
    this.#ports.delete(socket.local.port, socket);
    if (socket.isServer) this.#publishPorts();
  }

  #get(id: SocketId): MachineUdpSocket {
    return defined(this.#sockets.get(id), 'the UDP socket');
  }

  #open(family: InetFamily): SocketId {
    const id = this.#environment.nextId();
    this.#sockets.set(id, new MachineUdpSocket(id, family));
    return id;
  }

  #bind(socket: MachineUdpSocket, wanted: InetAddress): FailedCall | undefined {
    if (socket.local.port !== 0) return { errno: 'EINVAL' };
    const address = unmapIpv4(wanted.address);
    if (!isWildcard(address) && !this.#isOwn(address)) return { errno: 'EADDRNOTAVAIL' };
    const unbound = socket.local;
    socket.local = { address, port: wanted.port || this.#freePort() };
    if (this.#ports.at(socket.local.port).some((other) => conflicts(socket, other))) {
      socket.local = unbound;
      return { errno: 'EADDRINUSE' };
    }
    this.#ports.add(socket.local.port, socket);
    socket.isServer = wanted.port !== 0;
    if (socket.isServer) this.#publishPorts();
    return undefined;
  }

  /** Succeeds for every IPv4 address: resolvers connect only to learn the source address. */
  #connect(socket: MachineUdpSocket, given: InetAddress | undefined): FailedCall | undefined {
    const peer = given && this.#destination(socket, given);
    if (isFailure(peer)) return peer;
    socket.peer = peer;
    return undefined;
  }

  #status(socket: MachineUdpSocket): UdpStatus {
    const { local, peer, first, error } = socket;
    return {
      local: socket.inFamily(peer === undefined ? local : this.#sourceFor(socket, peer)),
      peer: peer && socket.inFamily(peer),
      nextBytes: first?.bytes.length,
      hasError: error !== undefined,
    };
  }

  #send(
    socket: MachineUdpSocket,
    bytes: Uint8Array,
    given: InetAddress | undefined,
  ): SocketId | FailedCall | undefined {
    const to = given === undefined ? socket.peer : this.#destination(socket, given);
    if (to === undefined || isFailure(to)) return to ?? { errno: 'EDESTADDRREQ' };
    if (to.port === 0) return { errno: 'EINVAL' };
    if (bytes.length > maxDatagramBytes) return { errno: 'EMSGSIZE' };
    if (socket.error !== undefined) return socket.takeError();
    const from = this.#sourceFor(socket, to);
    if (this.#isForNameServer(from, to)) {
      const answer = answerQuery(Buffer.from(bytes), this.#environment.resolver);
      return answer === undefined ? undefined : this.#sendLocally(answer, to, from);
    }
    if (!this.#isOwn(to.address)) return this.#sendRemotely(socket, bytes, to);
    if (this.#socketFor(from, to) !== undefined) return this.#sendLocally(bytes, from, to);
    return socket.isConnectedTo(to) && refuse(socket) ? socket.id : undefined;
  }

  #sendLocally(bytes: Uint8Array, from: InetAddress, to: InetAddress): SocketId | undefined {
    this.#environment.loopback.addFrame('udp', bytes.length);
    const target = this.#socketFor(from, to);
    return target?.enqueue(bytes, from, to) ? target.id : undefined;
  }

  #sendRemotely(socket: MachineUdpSocket, bytes: Uint8Array, to: InetAddress): FailedCall | undefined {
    const { send, link, diagnostics } = this.#environment;
    if (isLoopback(socket.local.address)) return { errno: 'EINVAL' };
    const node = this.#route(socket, to);
    if (node === undefined) diagnostics.unknownHosts.add(to.address);
    if (node === undefined || link() === 'down') return { errno: 'ENETUNREACH' };
    diagnostics.hasUsedNetwork = true;
    const sourcePort = socket.local.port;
    const port = to.port;
    if (link() === 'up') send(node, { kind: 'udp', sourcePort, port, bytes: new Uint8Array(bytes) });
    return undefined;
  }

  #route({ flows }: MachineUdpSocket, to: InetAddress): NodeId | undefined {
    const { host, hosts } = this.#environment;
    const key = `${to.address}:${to.port}`;
    const previous = flows.get(key)?.node;
    const isOpen = previous !== undefined && hosts.isOpen(previous, 'udp', to.port);
    const node = isOpen ? previous : hosts.route(host.id, to.address, 'udp', to.port);
    // A reply names only its machine and port, so it belongs to the latest destination that led there.
    for (const [other, flow] of flows) if (flow.node === node && flow.to.port === to.port) flows.delete(other);
    if (node !== undefined && addressOf(node) !== to.address) flows.set(key, { node, to });
    return node;
  }

  /** A reply comes from the address that the request went to, which may be a load balancer's. */
  #sourceOfPacket(node: NodeId, port: number, to: InetAddress): InetAddress {
    const flows = this.#ports.at(to.port).flatMap((each) => (each.isBoundTo(to) ? [...each.flows.values()] : []));
    return flows.find((flow) => flow.node === node && flow.to.port === port)?.to ?? { address: addressOf(node), port };
  }

  /** A connected socket takes datagrams only from its peer. The most specific socket wins, and then the newest. */
  #socketFor(from: InetAddress, to: InetAddress): MachineUdpSocket | undefined {
    const bound = this.#ports.at(to.port).filter((socket) => socket.isBoundTo(to));
    const unconnected = bound.filter(({ peer }) => peer === undefined);
    return (
      bound.findLast((socket) => socket.isConnectedTo(from)) ??
      unconnected.findLast(({ local }) => !isWildcard(local.address)) ??
      unconnected.at(-1)
    );
  }

  /** The name server stands in for every resolver, except for one that a program of the run may provide. */
  #isForNameServer(from: InetAddress, to: InetAddress): boolean {
    if (to.port !== dnsPort) return false;
    if (!this.#isOwn(to.address)) return this.#environment.hosts.reverse(to.address) === undefined;
    return to.address === nameServerAddress || this.#socketFor(from, to) === undefined;
  }

  /** The first destination binds the socket to a port. */
  #destination(socket: MachineUdpSocket, given: InetAddress): InetAddress | FailedCall {
    const plain = unmapIpv4(given.address);
    const address = isWildcard(plain) ? loopbackFor(plain) : plain;
    if (isIpv6(address) && !isLoopback(address)) return { errno: 'ENETUNREACH' };
    if (socket.local.port === 0) {
      socket.local = { ...socket.local, port: this.#freePort() };
      this.#ports.add(socket.local.port, socket);
    }
    return { address, port: given.port };
  }

  #sourceFor({ local }: MachineUdpSocket, to: InetAddress): InetAddress {
    const address = isLoopback(to.address) ? loopbackFor(to.address) : this.#address;
    return isWildcard(local.address) ? { address, port: local.port } : local;
  }

  /** Ports are used in turn, so that a late reply does not reach the next socket. */
  #freePort(): number {
    const { host, hosts } = this.#environment;
    for (let attempt = 1; ; attempt++) {
      const port = ephemeralPorts.first + (hosts.nextSerial(`udp port ${host.id}`) % ephemeralPorts.count);
      if (this.#ports.at(port).length === 0 || attempt === ephemeralPorts.count) return port;
    }
  }

  #publishPorts(): void {
    const { host, hosts } = this.#environment;
    const servers = [...this.#sockets.values()].filter(
      (socket) => socket.isServer && socket.isBoundTo({ address: this.#address, port: socket.local.port }),
    );
    hosts.setOpenPorts(
      host.id,
      'udp',
      servers.map(({ local }) => local.port),
    );
  }

  #isOwn(address: string): boolean {
    return isLoopback(address) || address === this.#address;
  }
}

function conflicts(one: MachineUdpSocket, other: MachineUdpSocket): boolean {
  const isShared = one.options.sharesPort && other.options.sharesPort;
  return !isShared && (one.isBoundTo(other.local) || other.isBoundTo(one.local));
}

/** Only a connected socket learns that its datagram was refused. Returns whether the socket has a new error. */
function refuse(socket: MachineUdpSocket): boolean {
  if (socket.peer === undefined || socket.error !== undefined) return false;
  socket.error = { errno: 'ECONNREFUSED' };
  return true;
}

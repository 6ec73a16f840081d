/** UDP within a machine, as in udp(7). DNS queries are answered at once. Other machines are unreachable. */
import {
  covers,
  isIpv6,
  isLoopback,
  isWildcard,
  loopbackFor,
  mapIpv4,
  nameServerAddress,
  unmapIpv4,
} from '../../machine/network/addresses.ts';
import type { InetAddress } from '../../machine/network/calls.ts';
import { ephemeralPorts } from '../../machine/network/tcp-defaults.ts';
import { POLLERR, POLLIN, POLLOUT } from '../descriptors/description.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail, orFail } from '../kernel/errno.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { AF_INET, AF_UNSPEC, decodeInet, encodeInet, familyOf } from './addresses.ts';
import { answerQuery, dnsPort } from './dns.ts';
import { Inbox } from './inbox.ts';
import { endOfStream, type Message, SOCK_DGRAM, Socket } from './socket.ts';

const maxDatagramBytes = 65_507;

/** The bound sockets of a machine. */
class UdpPorts {
  readonly bound = new Map<UdpSocket, InetAddress>();

  socketAt({ address, port }: InetAddress): UdpSocket | undefined {
    return [...this.bound].find(
      ([socket, each]) => each.port === port && covers(each.address, address, isIpv6Only(socket)),
    )?.[0];
  }

  /** The sockets that would get some of the same datagrams as `socket` at this address. */
  overlapping(socket: UdpSocket, { address, port }: InetAddress): UdpSocket[] {
    return [...this.bound]
      .filter(([, each]) => each.port === port)
      .filter(
        ([other, each]) =>
          covers(each.address, address, isIpv6Only(other)) || covers(address, each.address, isIpv6Only(socket)),
      )
      .map(([other]) => other);
  }

  freePort(): number {
    const taken = new Set([...this.bound.values()].map(({ port }) => port));
    let port = ephemeralPorts.first;
    while (taken.has(port)) port++;
    return port;
  }
}

/** IPv4-mapped addresses are stored as plain IPv4. */
export class UdpSocket extends Socket {
  readonly #kernel: Kernel;
  readonly #ports: UdpPorts;
  readonly #inbox = new Inbox();
  #peer: InetAddress | undefined;

  constructor(kernel: Kernel, family: number) {
    super(family, SOCK_DGRAM);
    this.#kernel = kernel;
    this.#ports = kernel.get(UdpPorts);
  }

  override poll(): number {
    return POLLOUT | (this.#inbox.first || this.isShutDown.read ? POLLIN : 0) | (this.error ? POLLERR : 0);
  }

  bind(_call: Call, name: Buffer): void {
    if (this.#ports.bound.has(this)) fail('EINVAL');
    const { address, port } = this.#decode(name);
    if (!isWildcard(address) && !this.#isOwn(address)) fail('EADDRNOTAVAIL');
    const others = this.#ports.overlapping(this, { address, port });
    const shares = ({ options }: Socket) => options.get('SO_REUSEADDR') || options.get('SO_REUSEPORT');
    if (others.some((other) => !(shares(this) && shares(other)))) fail('EADDRINUSE');
    this.#ports.bound.set(this, { address, port: port || this.#ports.freePort() });
  }

  /** Succeeds for every IPv4 address: resolvers connect only to learn the source address. */
  connect(_call: Call, name: Buffer): Result {
    this.#peer = familyOf(name) === AF_UNSPEC ? undefined : this.#destination(name);
    return 0;
  }

  localName(): Buffer {
    return this.#encode(this.#peer === undefined ? this.#local : this.#sourceFor(this.#peer));
  }

  peerName(): Buffer {
    return this.#encode(this.#peer ?? fail('ENOTCONN'));
  }

  send(_call: Call, { bytes, name }: Message): number {
    const { sockets, process } = this.#kernel.machine;
    const to = name === undefined ? (this.#peer ?? fail('EDESTADDRREQ')) : this.#destination(name);
    if (bytes.length > maxDatagramBytes) fail('EMSGSIZE');
    orFail(this.takeError());
    if (this.#isForNameServer(to)) {
      const answer = answerQuery(Buffer.from(bytes), sockets);
      if (answer !== undefined) this.#deliver(answer, to);
    } else if (this.#isOwn(to.address)) this.#sendLocally(bytes, to);
    else {
      process.warn(
        `sends UDP to port ${to.port} of another machine, which fails: only TCP is simulated between machines`,
      );
      fail('ENETUNREACH');
    }
    return bytes.length;
  }

  receive(_length: number, isPeek: boolean): Message | undefined {
    orFail(this.takeError());
    return this.#inbox.takeDatagram(isPeek) ?? (this.isShutDown.read ? endOfStream : undefined);
  }

  override unreadBytes(): number {
    return this.#inbox.first?.bytes.length ?? 0;
  }

  protected override onClose(): void {
    this.#ports.bound.delete(this);
  }

  get #machineAddress(): string {
    return this.#kernel.processSpec.address;
  }

  get #local(): InetAddress {
    return this.#ports.bound.get(this) ?? { address: this.family === AF_INET ? '0.0.0.0' : '::', port: 0 };
  }

  /** A program's own socket comes first, except at the address in /etc/resolv.conf, so that names still resolve. */
  #isForNameServer(to: InetAddress): boolean {
    if (to.port !== dnsPort) return false;
    return to.address === nameServerAddress || !this.#isOwn(to.address) || this.#ports.socketAt(to) === undefined;
  }

  #sendLocally(bytes: Uint8Array, to: InetAddress): void {
    const target = this.#ports.socketAt(to);
    const from = this.#sourceFor(to);
    if (target !== undefined && isAccepted(from, target.#peer)) target.#deliver(bytes, from);
    else if (this.#peer !== undefined) {
      this.error = { errno: 'ECONNREFUSED' };
      this.notify(POLLERR);
    }
  }

  #deliver(bytes: Uint8Array, from: InetAddress): void {
    if (this.#inbox.freeBytes === 0 || !isAccepted(from, this.#peer)) return;
    this.#inbox.add({ bytes, name: this.#encode(from) });
    this.notify(POLLIN);
  }

  /** The first destination binds the socket to a port. */
  #destination(name: Buffer): InetAddress {
    const { address: given, port } = this.#decode(name);
    const address = isWildcard(given) ? loopbackFor(given) : given;
    if (isIpv6(address) && !isLoopback(address)) fail('ENETUNREACH');
    if (!this.#ports.bound.has(this)) this.#ports.bound.set(this, { ...this.#local, port: this.#ports.freePort() });
    return { address, port };
  }

  #sourceFor(to: InetAddress): InetAddress {
    const address = isLoopback(to.address) ? loopbackFor(to.address) : this.#machineAddress;
    return isWildcard(this.#local.address) ? { ...this.#local, address } : this.#local;
  }

  #isOwn(address: string): boolean {
    return isLoopback(address) || address === this.#machineAddress;
  }

  /** An IPv6 socket takes IPv4 names too. */
  #decode(name: Buffer): InetAddress {
    const { address, port } = decodeInet(name, familyOf(name) === AF_INET ? AF_INET : this.family);
    return { address: unmapIpv4(address), port };
  }

  #encode({ address, port }: InetAddress): Buffer {
    return encodeInet({ address: mapIpv4(address, this.family === AF_INET ? 'inet' : 'inet6'), port });
  }
}

function isIpv6Only({ options }: Socket): boolean {
  return options.get('IPV6_V6ONLY') !== 0;
}

/** A connected socket takes datagrams only from its peer. */
function isAccepted(from: InetAddress, peer: InetAddress | undefined): boolean {
  return peer === undefined || (peer.address === from.address && peer.port === from.port);
}

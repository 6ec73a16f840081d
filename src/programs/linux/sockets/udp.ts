/** UDP sockets, as in udp(7). They wrap the sockets of the simulated machine, so all network faults apply. */
import { type FailedCall, isFailure } from '../../machine/failure.ts';
import type { MachineEvent } from '../../machine/guest.ts';
import type { InetAddress, SocketId, UdpCalls } from '../../machine/network/calls.ts';
import { POLLERR, POLLIN, POLLOUT } from '../descriptors/description.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail, orFail } from '../kernel/errno.ts';
import type { Kernel, Subsystem } from '../kernel/kernel.ts';
import { AF_INET, AF_UNSPEC, decodeInet, encodeInet, familyOf } from './addresses.ts';
import { endOfStream, SOCK_DGRAM, Socket, type SocketMessage } from './socket.ts';

/** Passes the machine's events on to the sockets. */
export class UdpSockets implements Subsystem {
  readonly byId = new Map<SocketId, UdpSocket>();

  onEvent(event: MachineEvent): void {
    if (event.type === 'socket') this.byId.get(event.socket)?.onArrival();
  }
}

export class UdpSocket extends Socket {
  readonly #machine: UdpCalls;
  readonly #sockets: UdpSockets;
  readonly #id: SocketId;

  constructor(kernel: Kernel, family: number) {
    super(family, SOCK_DGRAM);
    this.#machine = kernel.machine.udp;
    this.#sockets = kernel.get(UdpSockets);
    this.#id = this.#machine.socket(family === AF_INET ? 'inet' : 'inet6');
    this.#sockets.byId.set(this.#id, this);
  }

  onArrival(): void {
    this.notify(this.poll() & ~POLLOUT);
  }

  override poll(): number {
    const { nextBytes, hasError } = this.#machine.status(this.#id);
    return POLLOUT | (nextBytes !== undefined || this.isShutDown.read ? POLLIN : 0) | (hasError ? POLLERR : 0);
  }

  override onOptionsChanged(): void {
    const { options } = this;
    const sharesPort = options.get('SO_REUSEADDR') !== 0 || options.get('SO_REUSEPORT') !== 0;
    this.#machine.setOptions(this.#id, { sharesPort, ipv6Only: options.get('IPV6_V6ONLY') !== 0 });
  }

  bind(_call: Call, name: Buffer): void {
    orFail(this.#machine.bind(this.#id, this.#decode(name)));
  }

  connect(_call: Call, name: Buffer): Result {
    orFail(this.#machine.connect(this.#id, familyOf(name) === AF_UNSPEC ? undefined : this.#decode(name)));
    return 0;
  }

  localName(): Buffer {
    return encodeInet(this.#machine.status(this.#id).local);
  }

  peerName(): Buffer {
    return encodeInet(this.#machine.status(this.#id).peer ?? fail('ENOTCONN'));
  }

  send(_call: Call, { bytes, name }: SocketMessage): number {
    const receiver = orFail(this.#machine.send(this.#id, bytes, name && this.#decode(name)));
    if (receiver !== undefined) this.#sockets.byId.get(receiver)?.onArrival();
    return bytes.length;
  }

  receive(_call: Call, _length: number, isPeek: boolean): SocketMessage | undefined {
    const result = this.#machine.receive(this.#id, isPeek);
    if (isFailure(result) && result.errno === 'EAGAIN') return this.isShutDown.read ? endOfStream : undefined;
    const { bytes, from, destination } = orFail(result);
    return { bytes, name: encodeInet(from), destination };
  }

  override takeError(): FailedCall | undefined {
    return this.#machine.takeError(this.#id);
  }

  override unreadBytes(): number {
    return this.#machine.status(this.#id).nextBytes ?? 0;
  }

  protected override onClose(): void {
    this.#sockets.byId.delete(this.#id);
    this.#machine.close(this.#id);
  }

  /** An IPv6 socket takes IPv4 names too. */
  #decode(name: Buffer): InetAddress {
    return decodeInet(name, familyOf(name) === AF_INET ? AF_INET : this.family);
  }
}

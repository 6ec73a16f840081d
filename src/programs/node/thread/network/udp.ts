/** The `UDP` of Node's binding `udp_wrap`, after libuv's src/unix/udp.c. The machine has no multicast. */
import { AsyncResource } from 'node:async_hooks';
import { defined } from '../../../../base/assert.ts';
import { isFailure } from '../../../machine/failure.ts';
import type { InetAddress, InetFamily, SocketEvent, SocketId } from '../../../machine/network/calls.ts';
import { keepAlive, queueClose, queueTask, runCatching } from '../event-loop.ts';
import { simulator, simulatorOneWay } from '../system.ts';
import { statusCodeOf, uvError } from './stream-handle.ts';
import { describeAddress, parseAddress } from './tcp.ts';

const UV_UDP_IPV6ONLY = 1;
const UV_UDP_REUSEADDR = 4;
const UV_UDP_REUSEPORT = 256;
/** `net.core.rmem_default` and `net.core.rmem_max` */
const defaultBufferBytes = 212_992;

/** The port and the address are missing if the socket is connected. */
type SendArguments = [request: object, chunks: Uint8Array[], count: number, port?: unknown, address?: unknown];

const handles = new Map<SocketId, UDP>();

export function dispatchUdpEvent({ socket }: Pick<SocketEvent, 'socket'>): void {
  handles.get(socket)?.becameReadable();
}

export class UDP {
  onmessage: ((status: number, handle: UDP, bytes?: Buffer, from?: object) => void) | undefined;
  readonly #resource = new AsyncResource('UDPWRAP', { requireManualDestroy: true });
  /** Sizes are stored, and have no effect. */
  readonly #bufferBytes = { receive: defaultBufferBytes, send: defaultBufferBytes };
  /** Undefined until `bind`, which `dgram` calls before it connects or sends, and after `close`. */
  #socket: SocketId | undefined;
  #isReferenced = true;
  #isReading = false;

  bind(address: string, port: number, flags: number): number {
    return this.#bind('inet', address, port, flags);
  }

  bind6(address: string, port: number, flags: number): number {
    return this.#bind('inet6', address, port, flags);
  }

  connect(address: string, port: number): number {
    return this.#connect(parseAddress('inet', address, port));
  }

  connect6(address: string, port: number): number {
    return this.#connect(parseAddress('inet6', address, port));
  }

  disconnect(): number {
    return this.#use((socket) => statusCodeOf(simulator.udp.connect(socket, undefined)));
  }

  send(...parameters: SendArguments): number {
    return this.#send('inet', parameters);
  }

  send6(...parameters: SendArguments): number {
    return this.#send('inet6', parameters);
  }

  recvStart(): number {
    this.#setReading(true);
    return 0;
  }

  recvStop(): number {
    this.#setReading(false);
    return 0;
  }

  getsockname(result: object): number {
    return this.#fillAddress('local', result);
  }

  getpeername(result: object): number {
    return this.#fillAddress('peer', result);
  }

  /** A size of 0 only reads. Linux doubles a size, for its own bookkeeping. */
  bufferSize(bytes: number, isReceive: boolean): number {
    const direction = isReceive ? 'receive' : 'send';
    if (bytes > 0) this.#bufferBytes[direction] = 2 * Math.min(bytes, defaultBufferBytes);
    return this.#bufferBytes[direction];
  }

  readonly getSendQueueSize = () => 0;
  readonly getSendQueueCount = () => 0;
  readonly setBroadcast = () => this.#use(() => 0);
  readonly setTTL = (hops: number) => this.#use(() => (hops < 1 || hops > 255 ? uvError('EINVAL') : 0));
  readonly setMulticastTTL = this.setBroadcast;
  readonly setMulticastLoopback = this.setBroadcast;
  readonly setMulticastInterface = this.setBroadcast;
  readonly addMembership = () => uvError('ENODEV');
  readonly dropMembership = () => uvError('EADDRNOTAVAIL');
  readonly addSourceSpecificMembership = this.addMembership;
  readonly dropSourceSpecificMembership = this.dropMembership;
  /** A process inherits no sockets. */
  readonly open = () => uvError('ENOTSOCK');

  close(callback?: () => void): void {
    this.#release();
    this.#setReading(false);
    queueClose(() => {
      callback?.();
      this.#resource.emitDestroy();
    });
  }

  ref(): void {
    this.#isReferenced = true;
    keepAlive(this, this.#isReading);
  }

  unref(): void {
    this.#isReferenced = false;
    keepAlive(this, false);
  }

  hasRef(): boolean {
    return this.#isReferenced;
  }

  getAsyncId(): number {
    return this.#resource.asyncId();
  }

  /** Each arrival has an event of its own, so one call reads one datagram or error. */
  becameReadable(): void {
    if (!this.#isReading) return;
    const result = simulator.udp.receive(defined(this.#socket, 'the readable socket'), false);
    if (isFailure(result) && result.errno === 'EAGAIN') return;
    this.#resource.runInAsyncScope(runCatching, undefined, () => {
      if (isFailure(result)) this.onmessage?.(statusCodeOf(result), this);
      else this.onmessage?.(result.bytes.length, this, Buffer.from(result.bytes), describeAddress(result.from));
    });
  }

  #use(call: (socket: SocketId) => number): number {
    return this.#socket === undefined ? uvError('EBADF') : call(this.#socket);
  }

  #bind(family: InetFamily, text: string, port: number, flags: number): number {
    const address = parseAddress(family, text, port);
    if (address === undefined) return uvError('EINVAL');
    this.#socket ??= simulator.udp.socket(family);
    handles.set(this.#socket, this);
    const sharesPort = (flags & (UV_UDP_REUSEADDR | UV_UDP_REUSEPORT)) !== 0;
    simulatorOneWay.udp.setOptions(this.#socket, { sharesPort, ipv6Only: (flags & UV_UDP_IPV6ONLY) !== 0 });
    return statusCodeOf(simulator.udp.bind(this.#socket, address));
  }

  #connect(address: InetAddress | undefined): number {
    return this.#use((socket) => (address ? statusCodeOf(simulator.udp.connect(socket, address)) : uvError('EINVAL')));
  }

  /** A send that completes at once returns the number of bytes plus 1. */
  #send(family: InetFamily, [, chunks, , port, address]: SendArguments): number {
    const to = typeof port === 'number' ? parseAddress(family, String(address), port) : undefined;
    if (typeof port === 'number' && to === undefined) return uvError('EINVAL');
    const bytes = Buffer.concat(chunks);
    return this.#use((socket) => {
      const receiver = simulator.udp.send(socket, bytes, to);
      if (isFailure(receiver)) return statusCodeOf(receiver);
      if (receiver !== undefined) queueTask(() => dispatchUdpEvent({ socket: receiver }));
      return bytes.length + 1;
    });
  }

  #fillAddress(end: 'local' | 'peer', result: object): number {
    return this.#use((socket) => {
      const address = simulator.udp.status(socket)[end];
      if (address === undefined) return uvError('ENOTCONN');
      Object.assign(result, describeAddress(address));
      return 0;
    });
  }

  #setReading(isReading: boolean): void {
    this.#isReading = isReading;
    keepAlive(this, isReading && this.#isReferenced);
  }

  #release(): void {
    if (this.#socket === undefined) return;
    simulatorOneWay.udp.close(this.#socket);
    handles.delete(this.#socket);
    this.#socket = undefined;
  }
}

/** TCP sockets, as in tcp(7). They wrap the sockets of the simulated machine, so all network faults apply. */
import { type FailedCall, isFailure } from '../../machine/failure.ts';
import type { MachineEvent } from '../../machine/guest.ts';
import { isIpv6, isLoopback, isWildcard, unmapIpv4 } from '../../machine/network/addresses.ts';
import type { InetAddress, SocketCalls, SocketEvent, SocketId, SocketStatus } from '../../machine/network/calls.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from '../descriptors/description.ts';
import { IoTransfer } from '../descriptors/transfer.ts';
import type { Call, Result } from '../kernel/call.ts';
import { CallFailure, fail, orFail } from '../kernel/errno.ts';
import type { Kernel, Subsystem } from '../kernel/kernel.ts';
import type { Blocking } from '../kernel/wait.ts';
import { ThreadRequests } from '../processes/requests.ts';
import { AF_INET, decodeInet, encodeInet } from './addresses.ts';
import { SocketOptionValues } from './option-values.ts';
import { type Directions, endOfStream, SOCK_STREAM, Socket, type SocketMessage } from './socket.ts';

/** Passes the machine's events on to the sockets. */
export class TcpSockets implements Subsystem {
  readonly byId = new Map<SocketId, TcpSocket>();

  onEvent(event: MachineEvent): void {
    if (event.type === 'socket') this.byId.get(event.socket)?.onReady(event.readiness);
  }

  /** A write on loopback reaches the other socket within the call, long before the event of that socket. */
  onEventQueued(event: MachineEvent): void {
    if (event.type === 'socket') this.byId.get(event.socket)?.silentChanges.wake();
  }
}

export class TcpSocket extends Socket {
  /** The user who has created the socket, or its listener. */
  readonly uid: number;
  readonly #kernel: Kernel;
  readonly #machine: SocketCalls;
  #id: SocketId;
  /** No call of connect(2) has returned the result of the attempt yet. */
  #isConnecting = false;
  #isLoopback = false;
  /** Remote bytes are visible only after their `readable` event, which a fault can delay to simulate a slow reader. */
  #hasReadableEvent = false;
  /** The state of a loopback connection at its latest poll. `progress` grows with each arrival, and at the close. */
  #seen = { progress: 0, isWritable: false };

  constructor(kernel: Kernel, family: number, uid: number, accepted?: SocketId) {
    super(family, SOCK_STREAM);
    this.uid = uid;
    this.#kernel = kernel;
    this.#machine = kernel.machine.sockets;
    this.#id = this.#open(accepted);
  }

  onReady(readiness: SocketEvent['readiness']): void {
    if (readiness === 'readable') this.#hasReadableEvent = this.#status.isReadable;
    const events = this.poll();
    if (!this.#isLoopback) this.notify(events & ~(readiness === 'readable' ? POLLOUT : POLLIN));
  }

  override poll(): number {
    const events = this.#readyEvents;
    if (this.#isLoopback) this.#notifyEdges(events);
    return events;
  }

  bind(_call: Call, name: Buffer): void {
    orFail(this.#machine.bind(this.#id, decodeInet(name, this.family)));
  }

  override listen(): void {
    orFail(this.#machine.listen(this.#id));
    this.isListening = true;
  }

  override accept() {
    const id = unlessWouldBlock(this.#machine.accept(this.#id));
    if (id === undefined) return undefined;
    const socket = new TcpSocket(this.#kernel, this.family, this.uid, id).retain();
    const peer = orFail(this.#machine.peerAddress(id, { evenIfClosed: true })) as InetAddress;
    socket.options = new SocketOptionValues(this.options);
    socket.#isLoopback = isLoopback(unmapIpv4(peer.address));
    Object.assign(socket.timeoutsNs, this.timeoutsNs);
    return { socket, name: encodeInet(peer) };
  }

  *connect(call: Call, name: Buffer): Blocking<Result> {
    const isRepeated = this.#isConnecting;
    if (!isRepeated) this.#startConnecting(decodeInet(name, this.family));
    if (!isRepeated && this.isNonBlocking) fail('EINPROGRESS');
    try {
      return yield* new IoTransfer(call, this, 'write').whenReady(() => this.#finishConnecting());
    } catch (error) {
      if (error instanceof CallFailure && error.errno === 'EAGAIN') fail(isRepeated ? 'EALREADY' : 'EINPROGRESS');
      throw error;
    }
  }

  /** For /proc/net/tcp. */
  describe(): { readonly status: SocketStatus; readonly local: InetAddress; readonly peer: InetAddress | undefined } {
    const local = orFail(this.#machine.localAddress(this.#id)) as InetAddress;
    const peer = this.#machine.peerAddress(this.#id);
    return { status: this.#status, local, peer: isFailure(peer) ? undefined : (peer as InetAddress) };
  }

  localName(): Buffer {
    return encodeInet(orFail(this.#machine.localAddress(this.#id)) as InetAddress);
  }

  peerName(): Buffer {
    return encodeInet(orFail(this.#machine.peerAddress(this.#id)) as InetAddress);
  }

  send(call: Call, { bytes }: SocketMessage): number | undefined {
    this.#kernel.get(ThreadRequests).onWrite(call);
    const count = unlessWouldBlock(this.#machine.write(this.#id, bytes));
    this.#seen.isWritable &&= count === bytes.length;
    return count;
  }

  receive(call: Call, length: number, isPeek: boolean): SocketMessage | undefined {
    if (this.#status.state === 'established' && !(this.poll() & POLLIN)) return undefined;
    const bytes = unlessWouldBlock(isPeek ? this.#machine.peek(this.#id, length) : this.#read(length));
    this.#hasReadableEvent &&= this.#status.isReadable;
    if (bytes === undefined) return this.isShutDown.read ? endOfStream : undefined;
    if (bytes.length > 0) this.#kernel.get(ThreadRequests).onRead(call);
    return { bytes };
  }

  override shutdown(directions: Directions): void {
    const { state } = this.#status;
    if (state === 'established') {
      if (directions.write) orFail(this.#machine.shutdown(this.#id, { endsReading: directions.read }));
      super.shutdown(directions);
    } else if (state === 'unconnected' || state === 'closed') fail('ENOTCONN');
    else if (directions.read || !this.isListening) this.#disconnect();
  }

  override takeError(): FailedCall | undefined {
    return this.#machine.takeError(this.#id);
  }

  override unreadBytes(): number {
    return this.poll() & POLLIN ? this.#status.unreadBytes : 0;
  }

  override onOptionsChanged(): void {
    const { options } = this;
    this.#machine.setOptions(this.#id, {
      noDelay: options.get('TCP_NODELAY') !== 0,
      resetsOnClose: options.lingerSeconds === 0,
      ipv6Only: options.get('IPV6_V6ONLY') !== 0,
      reusePort: options.get('SO_REUSEPORT') !== 0,
      userTimeoutUs: options.get('TCP_USER_TIMEOUT') * 1e3,
      keepAlive: options.get('SO_KEEPALIVE') !== 0 && {
        idleUs: options.get('TCP_KEEPIDLE') * 1e6,
        intervalUs: options.get('TCP_KEEPINTVL') * 1e6,
        probes: options.get('TCP_KEEPCNT'),
      },
    });
  }

  protected override unacknowledgedBytes(): number {
    return this.#status.unacknowledgedBytes;
  }

  protected override onClose(): void {
    this.#kernel.get(TcpSockets).byId.delete(this.#id);
    this.#machine.close(this.#id);
  }

  get #status(): SocketStatus {
    return orFail(this.#machine.status(this.#id));
  }

  get #isInputVisible(): boolean {
    return this.#hasReadableEvent || this.#isLoopback;
  }

  get #readyEvents(): number {
    const { state, isReadable, isWritable, isAtEof, hasError } = this.#status;
    const { read, write } = this.isShutDown;
    if (state === 'unconnected') return POLLOUT | POLLHUP;
    if (state === 'listening') return isReadable ? POLLIN : 0;
    if (state === 'closed') return POLLIN | POLLOUT | POLLRDHUP | POLLHUP | (hasError ? POLLERR : 0);
    const output = isWritable || write ? POLLOUT : 0;
    if (read || (isAtEof && this.#isInputVisible)) return output | POLLIN | POLLRDHUP | (write ? POLLHUP : 0);
    return output | (isReadable && this.#isInputVisible ? POLLIN : 0);
  }

  /**
   * On loopback, a poll can see new data or free buffer space before the machine calls `onReady`. Only the first poll
   * that sees the change notifies waiters, so edge-triggered epoll(7) reports the change once.
   */
  #notifyEdges(events: number): void {
    const { progress, isWritable } = this.#status;
    const seen = this.#seen;
    this.#seen = { progress, isWritable };
    if (progress !== seen.progress) this.notify(events & ~POLLOUT);
    if (isWritable && !seen.isWritable) this.notify(POLLOUT);
  }

  #open(id = this.#machine.socket(this.family === AF_INET ? 'inet' : 'inet6')): SocketId {
    this.#kernel.get(TcpSockets).byId.set(id, this);
    this.#machine.setOptions(id, { reportsEdges: true });
    return id;
  }

  /**
   * The machine sometimes returns fewer bytes than it has. After a FIN this method reads on, because programs then
   * treat a short read as the last one.
   */
  #read(length: number): Uint8Array | FailedCall {
    const { isAtEof, unreadBytes } = this.#status;
    if (!isAtEof || unreadBytes === 0) return this.#machine.read(this.#id, length);
    const parts: Uint8Array[] = [];
    let left = Math.min(length, unreadBytes);
    while (left > 0) {
      const part = orFail(this.#machine.read(this.#id, left));
      parts.push(part);
      left -= part.length;
    }
    return Buffer.concat(parts);
  }

  #startConnecting(to: InetAddress): void {
    const address = unmapIpv4(to.address);
    const isLocal = isLoopback(address) || isWildcard(address);
    if (isIpv6(address) && !isLocal) fail('ENETUNREACH');
    orFail(this.#machine.connect(this.#id, isWildcard(address) ? { address, port: to.port } : to));
    this.#isLoopback = isLocal;
    this.#isConnecting = true;
  }

  #finishConnecting(): Result | undefined {
    const { state } = this.#status;
    if (state === 'syn-sent') return undefined;
    this.#isConnecting = false;
    if (state === 'established') return 0;
    const failure = this.takeError();
    this.#disconnect();
    return orFail<undefined>(failure) ?? fail('ECONNABORTED');
  }

  /** Makes the socket unconnected again. A socket of the machine connects or listens only once. */
  #disconnect(): void {
    this.onClose();
    this.#id = this.#open();
    this.isListening = false;
    this.#isLoopback = false;
    this.#seen = { progress: 0, isWritable: false };
    this.#isConnecting = false;
    this.onOptionsChanged();
    this.notify(POLLHUP);
  }
}

function unlessWouldBlock<Value>(result: Value | FailedCall): Value | undefined {
  return isFailure(result) && result.errno === 'EAGAIN' ? undefined : orFail(result);
}

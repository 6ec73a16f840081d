/**
 * One end of a TCP connection (RFC 9293), following Linux where the RFC leaves a choice. Addresses and processes are
 * handled elsewhere. The closing states are derived from the sender and the receiver. TIME-WAIT is left out, because
 * connection ids are never reused.
 */
import { defined } from '../../../base/assert.ts';
import type { SocketCall } from '../../../simulator/index.ts';
import type { FailedCall } from '../failure.ts';
import type { SocketOptions, SocketStatus } from './calls.ts';
import { resetFor, type Syn, type TcpSegment } from './packets.ts';
import { RoundTripTime } from './round-trip-time.ts';
import { finTimeoutUs, maxRetries, mssBytes, sendBufferBytes } from './tcp-defaults.ts';
import { TcpReceiver } from './tcp-receiver.ts';
import { type StreamSegment, TcpSender } from './tcp-sender.ts';

export type Medium = 'ethernet' | 'loopback' | 'unix';

/** A connection has at most one timer at a time. An idle one without keep-alive has none. */
export type TcpTimer = 'retransmit' | 'window-probe' | 'keep-alive' | 'fin-timeout';

export interface TcpEnvironment {
  readonly medium: Medium;
  send(packet: TcpSegment): void;
  /** Undefined if the run is not traced, and within a machine. */
  readonly trace: ((call: SocketCall) => void) | undefined;
  nowUs(): number;
  /** Calls `timeout` of the connection after the delay. */
  setTimer(timer: TcpTimer, delayUs: number): void;
  clearTimer(timer: TcpTimer): void;
  /** A decision: whether to split a read (`split`), or to coalesce writes (`join`). */
  decide(name: 'split' | 'join', draw: (word: number) => number): number;
}

export class TcpConnection {
  readonly id: string;
  state: 'syn-sent' | 'syn-received' | 'established' | 'closed' = 'closed';
  /** The application has closed its socket, and the kernel still sends the remaining data. */
  isOrphan = false;
  /** The connection table calls this after each use of the connection. */
  onChange: (() => void) | undefined;
  readonly #environment: TcpEnvironment;
  readonly #sender: TcpSender;
  readonly #receiver = new TcpReceiver();
  readonly #roundTrip: RoundTripTime;
  readonly #options: SocketOptions = {};
  #syn: Syn | undefined;
  /** Stands in for the server's initial sequence number. A segment with another epoch gets a reset. */
  #epoch = 0;
  #errno: string | undefined;
  #isAckPending = false;
  #coalescesWrites: boolean | undefined;
  #readLimitBytes = Infinity;
  #timer: TcpTimer | undefined;
  #restartsTimer = false;
  /** `backoffs` counts timeouts since the last progress, `unanswered` since the peer's last segment. */
  #backoffs = 0;
  #unanswered = 0;
  /** The time of the last progress, or of the change to the current timer. */
  #stalledSinceUs = 0;

  constructor(id: string, environment: TcpEnvironment) {
    this.id = id;
    this.#environment = environment;
    this.#sender = new TcpSender(sendBufferBytes[environment.medium]);
    this.#roundTrip = new RoundTripTime(environment.nowUs);
  }

  get medium(): Medium {
    return this.#environment.medium;
  }

  get writableBytes(): number {
    return this.state === 'established' && !this.#sender.isShutDown ? this.#sender.freeBytes : 0;
  }

  /** A SYN is in flight too. A byte is settled once it is acknowledged, or its connection is closed. */
  get outbound(): {
    readonly writtenBytes: number;
    readonly settledBytes: number;
    readonly isInFlight: boolean;
  } {
    const { acknowledged, bufferedBytes, isInFlight } = this.#sender;
    const isOpen = this.state !== 'closed';
    return {
      writtenBytes: acknowledged + bufferedBytes,
      settledBytes: isOpen ? acknowledged : acknowledged + bufferedBytes,
      isInFlight: this.state === 'syn-sent' || (isOpen && isInFlight),
    };
  }

  get isReadable(): boolean {
    return this.#receiver.unreadBytes > 0 || this.#receiver.isAtEof || this.state === 'closed';
  }

  get isWritable(): boolean {
    return this.state === 'closed' || (this.state === 'established' && this.#sender.hasSpace);
  }

  get status(): SocketStatus {
    return {
      state: this.state,
      isReadable: this.isReadable,
      isWritable: this.isWritable,
      isAtEof: this.#receiver.isAtEof || this.state === 'closed',
      // A counter that shows pollers whether anything has arrived since they last looked.
      progress: this.state === 'closed' ? Infinity : this.#receiver.next,
      hasError: this.#errno !== undefined,
      unreadBytes: this.#receiver.unreadBytes,
      unacknowledgedBytes: this.#sender.bufferedBytes,
    };
  }

  connect(sourcePort: number, port: number): void {
    this.state = 'syn-sent';
    this.#syn = Object.assign(this.#packet('syn'), { sourcePort, port });
    this.#roundTrip.sent(0);
    this.#environment.send(this.#syn);
  }

  /** Answers a SYN. */
  accept(epoch: number): void {
    this.state = 'syn-received';
    this.#epoch = epoch;
    this.#roundTrip.sent(0);
    this.#sendControl('syn-ack');
  }

  setOptions(options: SocketOptions): void {
    Object.assign(this.#options, options);
    this.#restartsTimer ||= this.#timer === 'keep-alive' && options.keepAlive !== undefined;
  }

  takeError(): FailedCall | undefined {
    const errno = this.#errno;
    this.#errno = undefined;
    if (errno === undefined) return undefined;
    this.#environment.trace?.({ what: 'socket', name: 'error', detail: { connection: this.id, errno } });
    return { errno };
  }

  /** As on Linux, bytes and a FIN that arrived before an error are read first. */
  read(maxBytes: number): Uint8Array | FailedCall {
    if (!this.isReadable) return { errno: 'EAGAIN' };
    const bytes = this.#receiver.read(Math.min(maxBytes, this.#readLimitBytes));
    this.#isAckPending ||= this.#receiver.needsWindowUpdate;
    const { length } = bytes;
    if (length > 0)
      this.#environment.trace?.({ what: 'socket', name: 'read', detail: { connection: this.id, length } });
    else if (maxBytes > 0 && this.#receiver.isAtEof) this.#trace('eof');
    return length > 0 || this.#receiver.isAtEof ? bytes : (this.takeError() ?? bytes);
  }

  previewRead(maxBytes: number): Uint8Array | undefined {
    const count = Math.min(maxBytes, this.#readLimitBytes, this.#receiver.unreadBytes);
    return count > 0 ? this.#receiver.peek(count) : undefined;
  }

  peek(maxBytes: number): Uint8Array | FailedCall {
    return this.#receiver.unreadBytes > 0 ? this.#receiver.peek(maxBytes) : this.read(maxBytes);
  }

  write(bytes: Uint8Array): number | FailedCall {
    if (this.state === 'closed' || this.#sender.isShutDown) return this.takeError() ?? { errno: 'EPIPE' };
    if (this.state !== 'established') return { errno: 'EAGAIN' };
    const count = this.#sender.write(bytes);
    if (count > 0) {
      this.#environment.trace?.({
        what: 'socket',
        name: 'write',
        detail: { connection: this.id, bytes: this.#sender.lastBytes(count) },
      });
    }
    // On Linux, back-to-back writes may arrive in one read: the reader may lag, or the kernel may cork them.
    this.#coalescesWrites ??= this.#environment.decide('join', (word) => word & 1) !== 0;
    if (!this.#coalescesWrites) this.#transmit();
    return count === 0 && bytes.length > 0 ? { errno: 'EAGAIN' } : count;
  }

  shutdown(): FailedCall | undefined {
    if (this.state !== 'established') return { errno: 'ENOTCONN' };
    if (!this.isOrphan) this.#trace('close');
    this.#sender.isShutDown = true;
    return undefined;
  }

  /** Sends a FIN after the buffered bytes, or a RST if received bytes are unread (RFC 2525, 2.17). */
  close(): void {
    if (this.state === 'established') this.#trace('close');
    this.isOrphan = true;
    if (this.state !== 'established' || this.#receiver.unreadBytes > 0 || this.#options.resetsOnClose) this.abort();
    else this.shutdown();
  }

  abort(errno = 'ECONNRESET'): void {
    if (this.state === 'closed') return;
    if (this.state === 'established') this.#transmit();
    if (this.state !== 'syn-sent') this.#sendControl('rst');
    this.#end(errno);
  }

  /** A valid RST has come from a device on the path. The peer learns nothing until it sends. */
  resetByNetwork(): void {
    if (this.state === 'established') this.#receiveReset(this.#receiver.next);
  }

  receive(packet: TcpSegment): void {
    if (this.state === 'syn-sent' && packet.kind === 'syn-ack') this.#epoch = packet.epoch;
    if (packet.kind === 'syn') {
      if (this.state === 'syn-received') this.#sendControl('syn-ack');
    } else if (this.state === 'closed' || packet.epoch !== this.#epoch) {
      if (packet.kind !== 'rst') this.#environment.send(resetFor(packet));
    } else if (packet.kind === 'rst') this.#receiveReset(packet.sequence);
    else this.#receiveSegment(packet);
  }

  /** Sends all due segments, and sets the timer. An ACK waits for this call, so that it can ride on a reply. */
  flush(): void {
    if (this.state === 'established') {
      this.#transmit();
      if (this.#isAckPending) this.#sendControl('ack');
      if (this.#sender.isFinAcknowledged && this.#receiver.isAtEof) this.#end(undefined);
    }
    const timer = this.#neededTimer();
    const isFirst = this.#backoffs === 0 && this.#unanswered === 0;
    if (isFirst && (timer !== this.#timer || this.#restartsTimer)) this.#stalledSinceUs = this.#environment.nowUs();
    const userTimeLeftUs = timer === 'keep-alive' ? Infinity : this.#userTimeLeftUs;
    if (this.#timer !== undefined && timer !== this.#timer) this.#environment.clearTimer(this.#timer);
    if (timer !== undefined && (timer !== this.#timer || this.#restartsTimer))
      this.#environment.setTimer(timer, Math.min(this.#delayUsOf(timer), userTimeLeftUs));
    this.#timer = timer;
    this.#restartsTimer = false;
  }

  timeout(timer: TcpTimer): void {
    this.#timer = undefined;
    if (this.state === 'closed') return;
    const unanswered = this.#unanswered++;
    if (timer === 'keep-alive') {
      const { keepAlive } = this.#options;
      const hasTimedOut = unanswered > 0 && this.#userTimeLeftUs === 0;
      if (this.#options.userTimeoutUs ? hasTimedOut : keepAlive && unanswered >= keepAlive.probes)
        this.abort('ETIMEDOUT');
      else this.#sendControl('probe');
    } else if (timer === 'fin-timeout' || unanswered >= maxRetries[this.isOrphan ? 'orphan' : this.state]) {
      this.#end('ETIMEDOUT');
    } else if (this.#userTimeLeftUs === 0) this.#end('ETIMEDOUT');
    else this.#retry();
  }

  /** The time until `TCP_USER_TIMEOUT` ends the connection. */
  get #userTimeLeftUs(): number {
    return Math.max(0, this.#stalledSinceUs + (this.#options.userTimeoutUs || Infinity) - this.#environment.nowUs());
  }

  #retry(): void {
    this.#backoffs++;
    this.#roundTrip.retransmitted();
    if (this.state === 'syn-sent') this.#environment.send(defined(this.#syn, 'the SYN'));
    else if (this.state === 'syn-received') this.#sendControl('syn-ack');
    else if (this.#sender.isInFlight) this.#sender.markLost();
    else this.#sendControl('probe');
  }

  #neededTimer(): TcpTimer | undefined {
    // Nothing is lost within a machine.
    if (this.state === 'closed' || this.#environment.medium !== 'ethernet') return undefined;
    if (this.state !== 'established' || this.#sender.isInFlight) return 'retransmit';
    if (!this.#sender.isIdle) return 'window-probe';
    if (this.isOrphan) return 'fin-timeout';
    return this.#options.keepAlive ? 'keep-alive' : undefined;
  }

  #delayUsOf(timer: TcpTimer): number {
    const { keepAlive } = this.#options;
    if (timer === 'keep-alive' && keepAlive) return this.#unanswered === 0 ? keepAlive.idleUs : keepAlive.intervalUs;
    return timer === 'fin-timeout' ? finTimeoutUs : this.#roundTrip.timeoutUs(this.#backoffs);
  }

  /** RFC 5961, 3.2: an old RST is ignored. An early one gets a challenge ACK, so the peer sends a new RST. */
  #receiveReset(sequence: number): void {
    const { next, isAtEof } = this.#receiver;
    if (this.state === 'syn-sent') this.#end('ECONNREFUSED');
    else if (sequence > next) this.#isAckPending = true;
    else if (isAtEof && sequence >= next - 1) this.#end('EPIPE');
    else if (sequence === next) this.#end('ECONNRESET');
  }

  #receiveSegment(packet: TcpSegment): void {
    const isProgress = this.#sender.acknowledge(packet.acknowledged, packet.windowEnd) || this.state !== 'established';
    if (this.state === 'syn-sent') this.#trace('connect');
    this.state = 'established';
    this.#roundTrip.acknowledged(packet.acknowledged);
    this.#unanswered = 0;
    if (isProgress) this.#backoffs = 0;
    this.#restartsTimer ||= isProgress || this.#timer === 'keep-alive';
    this.#isAckPending ||= packet.kind !== 'ack';
    if (packet.kind === 'fin') this.#receiver.addFin(packet.sequence);
    if (packet.kind !== 'data' || packet.sequence + packet.bytes.length <= this.#receiver.next) return;
    if (this.isOrphan) this.abort();
    else this.#receiveData(packet.sequence, packet.bytes);
  }

  /** A reader that keeps up may get a large packet in parts. Each part is a whole number of segments. */
  #receiveData(sequence: number, bytes: Uint8Array): void {
    const boundaries = Math.ceil(bytes.length / mssBytes) - 1;
    const maySplit = boundaries > 0 && this.#receiver.unreadBytes === 0 && sequence === this.#receiver.next;
    const draw = (word: number) => ((word & 3) === 0 ? 0 : 1 + ((word >>> 2) % boundaries));
    const segments = maySplit ? this.#environment.decide('split', draw) : 0;
    this.#readLimitBytes = segments > 0 ? segments * mssBytes : Infinity;
    this.#receiver.addData(sequence, bytes);
  }

  #transmit(): void {
    const { isInFlight } = this.#sender;
    for (const segment of this.#sender.takeLost()) this.#sendSegment(segment);
    const segments = this.#sender.takeNew(this.#options.noDelay === true);
    for (const segment of segments) this.#sendSegment(segment);
    if (segments.length === 0 || isInFlight) return;
    // Earlier probes do not count against the new bytes.
    this.#backoffs = 0;
    this.#unanswered = 0;
    this.#roundTrip.sent(this.#sender.next);
  }

  #sendSegment(segment: StreamSegment): void {
    if (segment.kind === 'fin') this.#environment.send(this.#packet('fin', segment.sequence));
    else this.#environment.send(Object.assign(this.#packet('data', segment.sequence), { bytes: segment.bytes }));
  }

  #sendControl(kind: 'syn-ack' | 'ack' | 'probe' | 'rst'): void {
    this.#environment.send(this.#packet(kind));
  }

  #packet<Kind extends TcpSegment['kind']>(kind: Kind, sequence = this.#sender.next) {
    this.#isAckPending = false;
    return {
      kind,
      connection: this.id,
      epoch: this.#epoch,
      sequence,
      acknowledged: this.#receiver.next,
      windowEnd: this.#receiver.advertiseWindow(),
    };
  }

  #trace(name: 'connect' | 'close' | 'eof'): void {
    this.#environment.trace?.({ what: 'socket', name, detail: { connection: this.id } });
  }

  #end(errno: string | undefined): void {
    this.state = 'closed';
    this.#errno = errno;
  }
}

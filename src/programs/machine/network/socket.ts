/** The state of one socket, and the readiness events that follow from it. */
import type { Family, SocketAddress, SocketEvent, SocketId, SocketOptions, SocketStatus } from './calls.ts';
import type { TcpConnection } from './tcp.ts';

export class Socket {
  readonly id: SocketId;
  readonly family: Family;
  options: SocketOptions = {};
  /** IPv4-mapped addresses are stored as plain IPv4. */
  local: SocketAddress | undefined;
  peer: SocketAddress | undefined;
  connection: TcpConnection | undefined;
  isListening = false;
  /** Only for a listener: its SYN queue and its accept queue. */
  readonly handshakes = new Set<Socket>();
  readonly acceptQueue: Socket[] = [];
  /** All connections that have entered the accept queue. */
  connectionCount = 0;
  /** Whether the process gets an event when the socket is ready. */
  readonly notifyWhen = { readable: true, writable: false };
  /** `status.progress` at the last `takeEvents`. It grows with each arrival, so a change is an epoll edge. */
  #progress = 0;

  constructor(id: SocketId, family: Family) {
    this.id = id;
    this.family = family;
  }

  get status(): SocketStatus {
    if (this.connection !== undefined) return this.connection.status;
    return {
      state: this.isListening ? 'listening' : 'unconnected',
      isReadable: this.acceptQueue.length > 0,
      isWritable: false,
      isAtEof: false,
      progress: this.connectionCount,
      hasError: false,
      unreadBytes: 0,
      unacknowledgedBytes: 0,
    };
  }

  takeEvents(): readonly SocketEvent[] {
    const { isReadable, isWritable, progress } = this.status;
    if (this.options.reportsEdges) {
      this.notifyWhen.readable ||= progress !== this.#progress;
      this.notifyWhen.writable ||= !isWritable;
      this.#progress = progress;
    }
    const isReady = { writable: isWritable, readable: isReadable };
    const due = (['writable', 'readable'] as const).filter((each) => this.notifyWhen[each] && isReady[each]);
    for (const readiness of due) this.notifyWhen[readiness] = false;
    return due.map((readiness) => ({ type: 'socket', socket: this.id, readiness }));
  }
}

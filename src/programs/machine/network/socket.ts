/** The state of one socket, and the readiness events that follow from it. */
import { Queue } from '../../../base/queue.ts';
import type { Family, SocketAddress, SocketEvent, SocketId, SocketOptions, SocketStatus } from './calls.ts';
import type { TcpConnection } from './tcp.ts';

/** The connections of a listener that the process has not accepted yet. */
export class ListenBacklog {
  /** The SYN queue. */
  readonly handshakes = new Set<MachineSocket>();
  readonly acceptQueue = new Queue<MachineSocket>();
  /** All connections that have entered the accept queue. */
  connectionCount = 0;
}

export class MachineSocket {
  readonly id: SocketId;
  readonly family: Family;
  readonly options: SocketOptions = {};
  /** IPv4-mapped addresses are stored as plain IPv4. */
  local: SocketAddress | undefined;
  peer: SocketAddress | undefined;
  connection: TcpConnection | undefined;
  /** Only a listener has one. */
  backlog: ListenBacklog | undefined;
  /** Whether the process gets an event when the socket is ready. */
  readonly notifyWhen = { readable: true, writable: false };
  /** `status.progress` at the last `emitDueEvents`. It grows with each arrival, so a change is an epoll edge. */
  #progress = 0;

  constructor(id: SocketId, family: Family) {
    this.id = id;
    this.family = family;
  }

  get isListening(): boolean {
    return this.backlog !== undefined;
  }

  get status(): SocketStatus {
    if (this.connection !== undefined) return this.connection.status;
    return {
      state: this.isListening ? 'listening' : 'unconnected',
      isReadable: this.backlog?.acceptQueue.first !== undefined,
      isWritable: false,
      isAtEof: false,
      progress: this.backlog?.connectionCount ?? 0,
      hasError: false,
      unreadBytes: 0,
      unacknowledgedBytes: 0,
    };
  }

  emitDueEvents(notify: (event: SocketEvent) => void): void {
    const { notifyWhen } = this;
    const { isReadable, isWritable, progress } = this.status;
    if (this.options.reportsEdges) {
      notifyWhen.readable ||= progress !== this.#progress;
      notifyWhen.writable ||= !isWritable;
      this.#progress = progress;
    }
    const isWritableDue = notifyWhen.writable && isWritable;
    const isReadableDue = notifyWhen.readable && isReadable;
    notifyWhen.writable &&= !isWritable;
    notifyWhen.readable &&= !isReadable;
    if (isWritableDue) notify({ type: 'socket', socket: this.id, readiness: 'writable' });
    if (isReadableDue) notify({ type: 'socket', socket: this.id, readiness: 'readable' });
  }
}

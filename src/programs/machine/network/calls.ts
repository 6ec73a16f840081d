/** The system calls for sockets, as in socket(7), tcp(7), udp(7) and unix(7). Every socket is non-blocking. */
import type { FailedCall } from '../failure.ts';

/** Unique until the machine reboots. */
export type SocketId = number;

export interface InetAddress {
  /** In its shortest form: `10.0.0.1`, `::1`, `::ffff:10.0.0.1`. */
  readonly address: string;
  readonly port: number;
}

/** The path is absolute, abstract (it starts with a zero byte), or empty for a socket without a name. */
export interface UnixAddress {
  readonly path: string;
}

export type SocketAddress = InetAddress | UnixAddress;

export type InetFamily = 'inet' | 'inet6';
export type Family = InetFamily | 'unix';

export interface KeepAlive {
  readonly idleUs: number;
  readonly intervalUs: number;
  readonly probes: number;
}

/** An accepted socket inherits the options of its listener. `SO_REUSEADDR` is always on. */
export interface SocketOptions {
  /** `TCP_NODELAY` */
  readonly noDelay?: boolean;
  /** `SO_KEEPALIVE` with `TCP_KEEPIDLE`, `TCP_KEEPINTVL` and `TCP_KEEPCNT` */
  readonly keepAlive?: KeepAlive | false;
  /** `TCP_USER_TIMEOUT`. 0 is no limit. */
  readonly userTimeoutUs?: number;
  /** `SO_LINGER` with a time of 0 */
  readonly resetsOnClose?: boolean;
  /** `IPV6_V6ONLY` */
  readonly ipv6Only?: boolean;
  /** `SO_REUSEPORT` */
  readonly reusePort?: boolean;
  /** For edge-triggered epoll(7): each arrival emits `readable`, and each end of backpressure emits `writable`. */
  readonly reportsEdges?: boolean;
}

export interface SocketStatus {
  readonly state: 'unconnected' | 'listening' | 'syn-sent' | 'syn-received' | 'established' | 'closed';
  readonly isReadable: boolean;
  readonly isWritable: boolean;
  /** The peer's FIN has arrived, or the connection is closed. */
  readonly isAtEof: boolean;
  /** Grows when bytes, a FIN or a connection arrive, and when the connection closes. */
  readonly progress: number;
  readonly hasError: boolean;
  readonly unreadBytes: number;
  readonly unacknowledgedBytes: number;
}

/** The results of the next calls on a connection to another machine. With them a guest need not wait for these calls. */
export interface SocketPreview {
  readonly socket: SocketId;
  /** The result of `read`. Undefined if that has no bytes. */
  readonly bytes: Uint8Array | undefined;
  /** Writes take at least this much, until `closedCount` grows or `shutdown` is called. 0 unless it is established. */
  readonly writableBytes: number;
}

export interface SocketCalls {
  socket(family: Family): SocketId;
  setOptions(socket: SocketId, options: SocketOptions): void;
  bind(socket: SocketId, address: SocketAddress): FailedCall | undefined;
  listen(socket: SocketId): FailedCall | undefined;
  accept(socket: SocketId): SocketId | FailedCall;
  /** Starts to connect. The socket becomes writable when the attempt has ended, and `takeError` has the result. */
  connect(socket: SocketId, address: SocketAddress): FailedCall | undefined;
  /** `SO_ERROR` */
  takeError(socket: SocketId): FailedCall | undefined;
  /** An empty result is the end of the stream. */
  read(socket: SocketId, maxBytes: number): Uint8Array | FailedCall;
  /** `MSG_PEEK` */
  peek(socket: SocketId, maxBytes: number): Uint8Array | FailedCall;
  status(socket: SocketId): SocketStatus | FailedCall;
  /** Has no effect. Undefined for any socket but a connection to another machine. */
  preview(socket: SocketId, maxBytes: number): SocketPreview | undefined;
  /** Grows when a reset or a timeout ends a connection to another machine, which happens only between time slices. */
  closedCount(): number;
  /** The number of bytes that fit into the send buffer, or `EAGAIN`. */
  write(socket: SocketId, bytes: Uint8Array): number | FailedCall;
  /** `SHUT_WR`, or `SHUT_RDWR` with `endsReading`. */
  shutdown(socket: SocketId, options?: { readonly endsReading: boolean }): FailedCall | undefined;
  close(socket: SocketId): void;
  localAddress(socket: SocketId): SocketAddress | FailedCall;
  /** getpeername(2) fails for a closed connection. accept(2) still returns its address (`evenIfClosed`). */
  peerAddress(socket: SocketId, options?: { readonly evenIfClosed: boolean }): SocketAddress | FailedCall;
  /** The IPv4 addresses of a host name, at least one. Fails with `EAI_NONAME`. */
  resolve(name: string): readonly string[] | FailedCall;
  /** The host name of an address. */
  reverse(address: string): string | FailedCall;
}

export interface UdpOptions {
  /** `SO_REUSEADDR` or `SO_REUSEPORT` */
  readonly sharesPort?: boolean;
  /** `IPV6_V6ONLY` */
  readonly ipv6Only?: boolean;
}

export interface Datagram {
  readonly bytes: Uint8Array;
  readonly from: InetAddress;
  /** The address of the machine that it was sent to. Never IPv4-mapped. */
  readonly destination: string;
}

export interface UdpStatus {
  readonly local: InetAddress;
  readonly peer: InetAddress | undefined;
  /** The size of the next datagram. Undefined if none has arrived. */
  readonly nextBytes: number | undefined;
  readonly hasError: boolean;
}

/** The socket must be open. It gets the event `readable` for each datagram or error from another machine. */
export interface UdpCalls {
  socket(family: InetFamily): SocketId;
  setOptions(socket: SocketId, options: UdpOptions): void;
  bind(socket: SocketId, address: InetAddress): FailedCall | undefined;
  /** Without an address, the socket is disconnected. */
  connect(socket: SocketId, address: InetAddress | undefined): FailedCall | undefined;
  /** Within a machine, a datagram or its error arrives at once and without an event. The result is its receiver. */
  send(socket: SocketId, bytes: Uint8Array, to: InetAddress | undefined): SocketId | FailedCall | undefined;
  receive(socket: SocketId, isPeek: boolean): Datagram | FailedCall;
  /** `SO_ERROR` */
  takeError(socket: SocketId): FailedCall | undefined;
  status(socket: SocketId): UdpStatus;
  close(socket: SocketId): void;
}

/**
 * `readable`: `read` or `accept` would not block. The event fires once, and again after each such call if more is
 * available, so a program need not read until `EAGAIN`. `writable`: `connect` has ended, or a `write` that did not fit
 * can continue.
 */
/** The link of `eth0`. It keeps its carrier if packets vanish silently. */
export interface LinkCalls {
  hasCarrier(): boolean;
  /** From now on, the process gets a `LinkEvent` for each change. */
  watch(): void;
}

export interface LinkEvent {
  readonly type: 'link';
  readonly hasCarrier: boolean;
}

export interface SocketEvent {
  readonly type: 'socket';
  readonly socket: SocketId;
  readonly readiness: 'readable' | 'writable';
}

/** The system calls for stream sockets, as in socket(7), tcp(7) and unix(7). Every socket is non-blocking. */
import type { Failure } from '../failure.ts';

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

export type Family = 'inet' | 'inet6' | 'unix';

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

export interface SocketCalls {
  socket(family: Family): SocketId;
  setOptions(socket: SocketId, options: SocketOptions): void;
  bind(socket: SocketId, address: SocketAddress): Failure | undefined;
  listen(socket: SocketId): Failure | undefined;
  accept(socket: SocketId): SocketId | Failure;
  /** Starts to connect. The socket becomes writable when the attempt has ended, and `takeError` has the result. */
  connect(socket: SocketId, address: SocketAddress): Failure | undefined;
  /** `SO_ERROR` */
  takeError(socket: SocketId): Failure | undefined;
  /** An empty result is the end of the stream. */
  read(socket: SocketId, maxBytes: number): Uint8Array | Failure;
  /** `MSG_PEEK` */
  peek(socket: SocketId, maxBytes: number): Uint8Array | Failure;
  status(socket: SocketId): SocketStatus | Failure;
  /** The number of bytes that fit into the send buffer, or `EAGAIN`. */
  write(socket: SocketId, bytes: Uint8Array): number | Failure;
  /** `SHUT_WR` */
  shutdown(socket: SocketId): Failure | undefined;
  close(socket: SocketId): void;
  localAddress(socket: SocketId): SocketAddress | Failure;
  /** getpeername(2) fails for a closed connection. accept(2) still returns its address (`evenIfClosed`). */
  peerAddress(socket: SocketId, options?: { readonly evenIfClosed: boolean }): SocketAddress | Failure;
  /** The IPv4 address of a host name. Fails with `EAI_NONAME`. */
  resolve(name: string): string | Failure;
  /** The host name of an address. */
  reverse(address: string): string | Failure;
}

/**
 * `readable`: `read` or `accept` would not block. The event fires once, and again after each such call if more is
 * available, so a program need not read until `EAGAIN`. `writable`: `connect` has ended, or a `write` that did not fit
 * can continue.
 */
export interface SocketEvent {
  readonly type: 'socket';
  readonly socket: SocketId;
  readonly readiness: 'readable' | 'writable';
}

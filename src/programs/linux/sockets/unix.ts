/** Unix domain sockets of all three types, as in unix(7). Left out: the limit of a listener's backlog. */

import { defined } from '../../../base/assert.ts';
import { POLLERR, POLLHUP, POLLIN, POLLOUT, POLLRDHUP } from '../descriptors/description.ts';
import { absolutePath, confined, pathContextOf } from '../files/paths.ts';
import type { Call, Result } from '../kernel/call.ts';
import { ownerOf } from '../kernel/credentials.ts';
import { fail, orFail } from '../kernel/errno.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { AF_UNIX, decodeUnix, encodeUnix } from './addresses.ts';
import { Inbox, inboxBytes } from './inbox.ts';
import { SocketOptionValues } from './option-values.ts';
import {
  type Directions,
  endOfStream,
  SOCK_DGRAM,
  SOCK_STREAM,
  Socket,
  type SocketMessage,
  type Ucred,
  ucredOf,
} from './socket.ts';

/** Linux never splits a smaller write to a stream. */
const minChunkBytes = 32_768;

/** The bound sockets of a machine. */
class UnixNames {
  /** By inode, or by abstract name. */
  readonly #sockets = new Map<number | string, UnixSocket>();
  #autobindCount = 0;

  freeName(): string {
    return `\0${(++this.#autobindCount).toString(16).padStart(5, '0')}`;
  }

  bind(call: Call, path: string, socket: UnixSocket): void {
    if (!path.startsWith('\0')) createSocketFile(call, path);
    const key = keyOf(call, path);
    if (this.#sockets.has(key)) fail('EADDRINUSE');
    this.#sockets.set(key, socket);
  }

  find(call: Call, path: string): UnixSocket {
    return this.#sockets.get(keyOf(call, path)) ?? fail('ECONNREFUSED');
  }

  release(socket: UnixSocket): void {
    for (const [key, bound] of this.#sockets) if (bound === socket) this.#sockets.delete(key);
  }
}

function keyOf(call: Call, path: string): number | string {
  if (path.startsWith('\0')) return path;
  const file = confined(call.process, absolutePath(call.process, path), true);
  return orFail(call.kernel.machine.inodes.findSocket(file));
}

function createSocketFile({ kernel, process, thread }: Call, path: string): void {
  const mode = 0o777 & ~pathContextOf(process).umask;
  orFail(kernel.machine.inodes.createSocket(absolutePath(process, path), mode, ownerOf(thread.credentials)));
}

export class UnixSocket extends Socket {
  readonly #kernel: Kernel;
  readonly #inbox = new Inbox();
  readonly #acceptQueue: UnixSocket[] = [];
  /** Senders that found the inbox full. */
  readonly #blockedSenders = new Set<UnixSocket>();
  #path = '';
  #peer: UnixSocket | undefined;

  constructor(kernel: Kernel, type: number) {
    super(AF_UNIX, type);
    this.#kernel = kernel;
  }

  /** Connects this socket to a new one, and returns the new socket. */
  createPeer(own: Ucred, other: Ucred): UnixSocket {
    const peer = new UnixSocket(this.#kernel, this.type);
    this.#peer = peer;
    this.peerCredentials = other;
    peer.#peer = this;
    peer.peerCredentials = own;
    return peer;
  }

  override poll(): number {
    if (this.isListening) return this.#acceptQueue.length > 0 || this.isShutDown.read ? POLLIN : 0;
    if (this.#peer === undefined && this.type !== SOCK_DGRAM) return POLLOUT | POLLHUP;
    const { read, write } = this.isShutDown;
    const input = (this.#inbox.first ? POLLIN : 0) | (read ? POLLIN | POLLRDHUP : 0);
    const output = this.#peer === undefined || this.#peer.#hasSpaceFor(this) ? POLLOUT : 0;
    return input | output | (read && write ? POLLHUP : 0) | (this.error ? POLLERR : 0);
  }

  bind(call: Call, name: Buffer): void {
    if (this.#path !== '') fail('EINVAL');
    const names = this.#kernel.get(UnixNames);
    const path = decodeUnix(name) || names.freeName();
    names.bind(call, path, this);
    this.#path = path;
  }

  override listen(call: Call): void {
    if (this.type === SOCK_DGRAM) fail('EOPNOTSUPP');
    if (this.#path === '' || this.#peer !== undefined) fail('EINVAL');
    this.isListening = true;
    this.peerCredentials = ucredOf(call, 'effective');
  }

  override accept() {
    if (!this.isListening || this.isShutDown.read) fail('EINVAL');
    const socket = this.#acceptQueue.shift();
    return socket && { socket, name: socket.peerName() };
  }

  connect(call: Call, name: Buffer): Result {
    const target = this.#find(call, name);
    if (this.type === SOCK_DGRAM) {
      this.#peer = target;
      return 0;
    }
    if (!target.isListening || target.isShutDown.read) fail('ECONNREFUSED');
    if (this.#peer !== undefined) fail('EISCONN');
    const accepted = this.createPeer(ucredOf(call, 'effective'), target.peerCredentials);
    accepted.#path = target.#path;
    accepted.options = new SocketOptionValues(target.options);
    target.#acceptQueue.push(accepted.retain());
    target.notify(POLLIN);
    this.notify(POLLOUT);
    return 0;
  }

  localName(): Buffer {
    return encodeUnix(this.#path);
  }

  peerName(): Buffer {
    return this.#peer?.localName() ?? fail('ENOTCONN');
  }

  send(call: Call, message: SocketMessage): number | undefined {
    const isStream = this.type === SOCK_STREAM;
    const target =
      message.name && this.type === SOCK_DGRAM ? this.#find(call, message.name) : (this.#peer ?? fail('ENOTCONN'));
    if (this.isShutDown.write) fail('EPIPE');
    if (!target.isOpen) fail('ECONNREFUSED');
    if (!isStream && message.bytes.length > inboxBytes) fail('EMSGSIZE');
    if (isStream && message.bytes.length === 0) return 0;
    if (!target.#hasSpaceFor(this)) return undefined;
    const bytes = isStream
      ? message.bytes.subarray(0, Math.max(minChunkBytes, target.#inbox.freeBytes))
      : message.bytes;
    const name = this.#path === '' ? undefined : this.localName();
    target.#inbox.add({ bytes, name, rights: message.rights, sender: ucredOf(call, 'real') });
    target.notify(POLLIN);
    if (target.#inbox.freeBytes === 0) target.#blockedSenders.add(this);
    return bytes.length;
  }

  receive(_call: Call, length: number, isPeek: boolean): SocketMessage | undefined {
    if (this.#peer === undefined && this.type !== SOCK_DGRAM) fail(this.type === SOCK_STREAM ? 'EINVAL' : 'ENOTCONN');
    const message =
      this.type === SOCK_STREAM ? this.#inbox.takeBytes(length, isPeek) : this.#inbox.takeDatagram(isPeek);
    this.#wakeSenders();
    return message ?? orFail<undefined>(this.takeError()) ?? (this.isShutDown.read ? endOfStream : undefined);
  }

  override shutdown({ read, write }: Directions): void {
    this.#shutDownOwnEnd({ read, write });
    if (this.#peer !== undefined && this.type !== SOCK_DGRAM) this.#peer.#shutDownOwnEnd({ read: write, write: read });
  }

  override unreadBytes(): number {
    return this.type === SOCK_DGRAM ? (this.#inbox.first?.bytes.length ?? 0) : this.#inbox.unreadBytes;
  }

  protected override onClose(): void {
    this.#kernel.get(UnixNames).release(this);
    if (this.#inbox.first !== undefined && this.type !== SOCK_DGRAM) this.#resetPeer();
    this.#inbox.clear();
    this.shutdown({ read: true, write: true });
    this.#wakeSenders();
    for (const waiting of this.#acceptQueue.splice(0)) {
      waiting.#resetPeer();
      waiting.release();
    }
  }

  #find(call: Call, name: Buffer): UnixSocket {
    const target = this.#kernel.get(UnixNames).find(call, decodeUnix(name));
    return target.type === this.type ? target : fail('EPROTOTYPE');
  }

  #shutDownOwnEnd(directions: Directions): void {
    super.shutdown(directions);
  }

  #resetPeer(): void {
    defined(this.#peer, 'the peer').error = { errno: 'ECONNRESET' };
  }

  /** If the inbox is full, the sender is notified when space becomes free. */
  #hasSpaceFor(sender: UnixSocket): boolean {
    if (this.#inbox.freeBytes === 0) this.#blockedSenders.add(sender);
    return this.#inbox.freeBytes > 0;
  }

  #wakeSenders(): void {
    if (this.#inbox.freeBytes === 0) return;
    for (const sender of this.#blockedSenders) sender.notify(POLLOUT);
    this.#blockedSenders.clear();
  }
}

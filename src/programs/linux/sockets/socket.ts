/** The interface of all sockets, as in socket(7). A name is the bytes of a `struct sockaddr`. */

import type { FailedCall } from '../../machine/failure.ts';
import { type MaybeBlocking, O_RDWR, OpenDescription, POLLHUP, POLLIN, POLLOUT } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { type CValue, i32, struct, u32 } from '../kernel/struct.ts';
import { interfaceIoctl } from './interfaces.ts';
import { SocketOptionValues } from './option-values.ts';

export const SOCK_STREAM = 1;
export const SOCK_DGRAM = 2;
export const SOCK_RAW = 3;
export const SOCK_SEQPACKET = 5;

const SIOCOUTQ = 0x5411;

export const ucred = struct({ pid: i32, uid: u32, gid: u32 });
export type Ucred = CValue<typeof ucred>;

/** `SO_PEERCRED` reports the effective ids, and `SCM_CREDENTIALS` the real ones. */
export function ucredOf({ process, thread: { credentials } }: Call, kind: 'real' | 'effective'): Ucred {
  return { pid: process.pid, uid: credentials.uid[kind], gid: credentials.gid[kind] };
}

export interface SocketMessage {
  readonly bytes: Uint8Array;
  /** The destination of a sent message, or the source of a received one. */
  readonly name?: Buffer | undefined;
  /** The open files that the message passes (`SCM_RIGHTS`). The receiver must release its references to them. */
  readonly rights?: readonly OpenDescription[] | undefined;
  /** The sender, for `SCM_CREDENTIALS`. */
  readonly sender?: Ucred | undefined;
  /** The IP address that a received datagram was sent to. */
  readonly destination?: string;
}

export const endOfStream: SocketMessage = { bytes: new Uint8Array(0) };

export interface Directions {
  read: boolean;
  write: boolean;
}

export abstract class Socket extends OpenDescription {
  readonly kind = 'socket';
  readonly family: number;
  readonly type: number;
  options = new SocketOptionValues();
  isListening = false;
  /** `SO_PEERCRED` */
  peerCredentials: Ucred = { pid: 0, uid: -1, gid: -1 };
  protected error: FailedCall | undefined;
  protected readonly isShutDown: Directions = { read: false, write: false };

  constructor(family: number, type: number) {
    super(O_RDWR);
    this.family = family;
    this.type = type;
  }

  abstract bind(call: Call, name: Buffer): void;
  abstract connect(call: Call, name: Buffer): MaybeBlocking<Result>;
  abstract localName(): Buffer;
  abstract peerName(): Buffer;
  /** The number of bytes accepted, or undefined if the buffer is full. */
  abstract send(call: Call, message: SocketMessage): number | undefined;
  /** Undefined if nothing has arrived. A datagram is returned whole, even if it is longer than `length`. */
  abstract receive(call: Call, length: number, isPeek: boolean): SocketMessage | undefined;

  listen(_call: Call): void {
    fail('EOPNOTSUPP');
  }

  /** Undefined if no connection waits. The caller releases the socket. */
  accept(): { readonly socket: Socket; readonly name: Buffer } | undefined {
    return fail('EOPNOTSUPP');
  }

  shutdown({ read, write }: Directions): void {
    this.isShutDown.read ||= read;
    this.isShutDown.write ||= write;
    this.notify(POLLIN | POLLOUT | POLLHUP);
  }

  /** `SO_ERROR` */
  takeError(): FailedCall | undefined {
    const { error } = this;
    this.error = undefined;
    return error;
  }

  onOptionsChanged?(): void;

  protected unacknowledgedBytes?(): number;

  override read(call: Call, length: number): Uint8Array | undefined {
    const message = length === 0 ? endOfStream : this.receive(call, length, false);
    releaseRights(message);
    return message === undefined || message.bytes.length <= length ? message?.bytes : message.bytes.subarray(0, length);
  }

  override write(call: Call, bytes: Uint8Array): number | undefined {
    return this.send(call, { bytes });
  }

  override ioctl(call: Call, request: number): Result | undefined {
    if (request !== SIOCOUTQ) return interfaceIoctl(call, request);
    call.memory.set(call.pointer(2), i32, this.unacknowledgedBytes?.() ?? 0);
    return 0;
  }
}

export function releaseRights(message: SocketMessage | undefined): void {
  for (const description of message?.rights ?? []) description.release();
}

/** The socket in the first argument. */
export function socketOf(call: Call): Socket {
  const description = descriptorsOf(call.process).get(call.int(0));
  return description instanceof Socket ? description : fail('ENOTSOCK');
}

const sockaddrStorageBytes = 128;

export function readName({ memory }: Call, address: number, length: number): Buffer {
  return length < 0 || length > sockaddrStorageBytes ? fail('EINVAL') : memory.read(address, length);
}

/** Stores a name at argument `index`. The next argument is its value-result length, as in accept(2). */
export function writeName(call: Call, index: number, name: Uint8Array): Result {
  const capacityBytes = call.memory.get(call.pointer(index + 1), i32);
  if (capacityBytes < 0) fail('EINVAL');
  call.memory.write(call.pointer(index), name.subarray(0, capacityBytes));
  call.memory.set(call.pointer(index + 1), i32, name.length);
  return 0;
}

/** Control messages, as in cmsg(3): descriptors and credentials on Unix sockets. */

import type { OpenDescription } from '../descriptors/description.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { alignUp, array, encode, i32, i64, struct } from '../kernel/struct.ts';
import { SOL_SOCKET } from './option-values.ts';
import { type Ucred, ucred } from './socket.ts';

const SCM_RIGHTS = 1;
const SCM_CREDENTIALS = 2;
const cmsghdr = struct({ length: i64, level: i32, type: i32 });

/** The open file descriptions that `SCM_RIGHTS` messages pass. */
export function decodeRights({ process }: Call, control: Buffer): readonly OpenDescription[] {
  const descriptors: number[] = [];
  for (let offset = 0; offset + cmsghdr.size <= control.length; ) {
    const { length, level, type } = cmsghdr.decode(control, offset);
    if (length < cmsghdr.size || offset + length > control.length) fail('EINVAL');
    if (level === SOL_SOCKET && type === SCM_RIGHTS) {
      descriptors.push(...array(i32, descriptorsIn(length)).decode(control, offset + cmsghdr.size));
    }
    offset += alignUp(length, cmsghdr.alignment);
  }
  return descriptors.map((descriptor) => descriptorsOf(process).get(descriptor));
}

/** The control messages for a receiver, truncated to the size of its buffer. */
export class ControlBuffer {
  bytes = Buffer.alloc(0);
  isTruncated = false;
  readonly #capacityBytes: number;

  constructor(capacityBytes: number) {
    this.#capacityBytes = capacityBytes;
  }

  addCredentials(sender: Ucred): void {
    this.#add(SCM_CREDENTIALS, encode(ucred, sender));
  }

  addRights({ process }: Call, rights: readonly OpenDescription[], flags: number): void {
    const fitting = rights.slice(0, descriptorsIn(this.#capacityBytes - this.bytes.length));
    const descriptors = fitting.map((description) => descriptorsOf(process).add(description, flags));
    if (descriptors.length > 0) this.#add(SCM_RIGHTS, encode(array(i32, descriptors.length), descriptors));
    this.isTruncated ||= fitting.length < rights.length;
  }

  #add(type: number, value: Buffer): void {
    const length = Math.min(cmsghdr.size + value.length, this.#capacityBytes - this.bytes.length);
    this.isTruncated ||= length < cmsghdr.size + value.length;
    if (length < cmsghdr.size) return;
    const end = this.bytes.length + length;
    const parts = [this.bytes, encode(cmsghdr, { length, level: SOL_SOCKET, type }), value];
    this.bytes = Buffer.concat(parts, Math.min(this.#capacityBytes, alignUp(end, cmsghdr.alignment)));
  }
}

function descriptorsIn(messageBytes: number): number {
  return Math.max(0, Math.floor((messageBytes - cmsghdr.size) / i32.size));
}

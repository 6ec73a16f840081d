/** The address space of a process. A bad address ends the current system call with `EFAULT`. */
import { fail } from './errno.ts';
import { type CType, encode } from './struct.ts';

const PATH_MAX = 4096;
const minPageBytes = 4096;
export const MAX_RW_COUNT = 0x7ffff000;

export abstract class ProcessMemory {
  /** Returns a copy. */
  abstract read(address: number, length: number): Buffer;
  abstract write(address: number, bytes: Uint8Array): void;

  get<Value>(address: number, type: CType<Value, never>): Value {
    return type.decode(this.read(address, type.size));
  }

  set<Input>(address: number, type: CType<unknown, Input>, value: NoInfer<Input>): void {
    this.write(address, encode(type, value));
  }

  /** A string that ends with a zero byte, as UTF-8. */
  string(address: number, maxBytes = PATH_MAX): string {
    const parts: Buffer[] = [];
    for (let length = 0; length < maxBytes;) {
      // The next page may be unmapped.
      const part = this.read(address + length, Math.min(256, minPageBytes - ((address + length) % minPageBytes)));
      const end = part.indexOf(0);
      if (end >= 0 && length === 0) return part.toString('utf8', 0, end);
      parts.push(part);
      if (end >= 0) return Buffer.concat(parts).toString('utf8', 0, length + end);
      length += part.length;
    }
    return fail('ENAMETOOLONG');
  }
}

/**
 * An argument of a system call that the simulator makes in a real process. Strings and bytes are copied into that
 * process, and passed by address. Bytes are copied back after the call. A list becomes an array of pointers that ends
 * with null.
 */
export type Argument = number | bigint | string | Uint8Array | readonly (string | number)[];

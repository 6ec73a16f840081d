/** Arguments and results in the formats of Node's src/node_file.cc. */

import { blockBytes } from '../../../../simulator/disk/blocks.ts';
import type { FileKind, FileStatus } from '../../../machine/files/calls.ts';
import { kindBits } from '../../../machine/files/source-tree.ts';
import { internal } from '../system.ts';

export type Encoding = BufferEncoding | 'buffer' | null | undefined;

const deviceNumber = 2_049;
const ext4Magic = 0xef53;

/** uv_dirent_type_t. */
export const direntTypes: Readonly<Record<FileKind, number>> = {
  fifo: 4,
  file: 1,
  directory: 2,
  symlink: 3,
  socket: 5,
  device: 6,
};

/** A name or path in the encoding that the caller asked for. Lone surrogates stand for bytes that are not UTF-8. */
export function encodePath(name: string, encoding: Encoding): string | Buffer {
  const parts = name.split(/([\udc80-\udcff]+)/u);
  const bytes = Buffer.concat(parts.map((part, nth) => Buffer.from(part, nth % 2 === 0 ? 'utf8' : 'latin1')));
  return encoding === 'buffer' ? bytes : bytes.toString(encoding || 'utf8');
}

export function statFields(status: FileStatus): readonly number[] {
  const { kind, mode, nlink, uid, gid, ino, size } = status;
  const blocks = Math.ceil(status.allocatedBytes / blockBytes) * (blockBytes / 512);
  const fields = [deviceNumber, kindBits[kind] | mode, nlink, uid, gid, 0, blockBytes, ino, size, blocks];
  for (const timeUs of [status.atimeUs, status.mtimeUs, status.ctimeUs, status.birthtimeUs]) {
    const seconds = Math.floor(timeUs / 1e6);
    fields.push(seconds, (timeUs - seconds * 1e6) * 1_000);
  }
  return fields;
}

export function statfsFields(space: { readonly totalBytes: number; readonly freeBytes: number }): readonly number[] {
  const total = space.totalBytes / blockBytes;
  const free = space.freeBytes / blockBytes;
  return [ext4Magic, blockBytes, blockBytes, total, free, free, total, free];
}

export function toStatArray(fields: readonly number[], isBigint: boolean): Float64Array | BigInt64Array {
  return isBigint === true ? BigInt64Array.from(fields, BigInt) : new Float64Array(fields);
}

export function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** Undefined means the current file position. */
export function offsetOf(position: unknown): number | undefined {
  const isOffset = typeof position === 'bigint' || Number.isSafeInteger(position);
  return isOffset && Number(position) >= 0 ? Number(position) : undefined;
}

export function validDescriptor(fd: number): number {
  const maxInt32 = 2 ** 31 - 1;
  if (Number.isFinite(fd) && (fd < 0 || fd > maxInt32)) {
    const message = `The value of "fd" is out of range. It must be >= 0 && <= ${maxInt32}. Received ${fd}`;
    throw withCode(new RangeError(message), 'ERR_OUT_OF_RANGE');
  }
  internal('internal/validators').validateInt32(fd, 'fd');
  return fd;
}

/** Validates the `mode` argument of `access` and `copyFile`. */
export function validMode(mode: unknown): number {
  const value = mode ?? 0;
  if (typeof value !== 'number')
    throw withCode(new TypeError('mode must be int32 or null/undefined'), 'ERR_INVALID_ARG_TYPE');
  if (value > -1 && value < 8) return value;
  const range = Number.isFinite(value) ? ': >= 0 && <= 7' : '';
  throw withCode(new RangeError(`mode is out of range${range}`), 'ERR_OUT_OF_RANGE');
}

export function withCode(error: Error, code: string): Error {
  return Object.assign(error, { code });
}

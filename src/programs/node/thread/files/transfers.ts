/** The functions of the `fs` binding that move bytes. */

import { defined } from '../../../../base/assert.ts';
import { isFailure } from '../../../machine/failure.ts';
import { openFlags } from '../../../machine/files/calls.ts';
import { simulator } from '../system.ts';
import { closeAfter, fstat, linuxFlags, machineFile, open, read, write } from './descriptors.ts';
import { bytesOf, offsetOf } from './formats.ts';
import { statusOf } from './paths.ts';
import { awaitFsAnswer, type ErrorContext, type FsCoroutine, type FsPath, orThrow } from './work.ts';

const { O_WRONLY, O_CREAT, O_EXCL, O_TRUNC } = openFlags;
const COPYFILE_EXCL = 1;
const COPYFILE_FICLONE_FORCE = 4;

const chunkBytes = 2 ** 24;

function* readBuffers(fd: number, views: readonly ArrayBufferView[], position: unknown): FsCoroutine<number> {
  const length = views.reduce((sum, view) => sum + view.byteLength, 0);
  const bytes = bytesOf(yield* read(fd, length, offsetOf(position)));
  return views.reduce((copied, view) => copied + bytes.copy(bytesOf(view), 0, copied), 0);
}

function partOf(view: ArrayBufferView, offset: number | null, length: number | null): Uint8Array {
  return bytesOf(view)
    .subarray(offset ?? 0)
    .subarray(0, length ?? undefined);
}

function* sync(fd: number, syscall: string): FsCoroutine {
  orThrow(yield* awaitFsAnswer(simulator.files.fsync(machineFile(fd), syscall === 'fdatasync')), syscall);
}

export const readWriteOperations = {
  read: (fd: number, view: ArrayBufferView, offset: number, length: number, position: unknown) =>
    readBuffers(fd, [partOf(view, offset, length)], position),
  readBuffers,
  writeBuffer: (fd: number, view: ArrayBufferView, offset: number | null, length: number | null, position: unknown) =>
    write(fd, partOf(view, offset, length), offsetOf(position)),
  writeBuffers: (fd: number, views: readonly ArrayBufferView[], position: unknown) =>
    write(fd, Buffer.concat(views.map(bytesOf)), offsetOf(position)),
  writeString: (fd: number, text: string, position: unknown, encoding: string) =>
    write(fd, Buffer.from(text, Buffer.isEncoding(encoding) ? encoding : 'utf8'), offsetOf(position)),
  fsync: (fd: number) => sync(fd, 'fsync'),
  fdatasync: (fd: number) => sync(fd, 'fdatasync'),
  *ftruncate(fd: number, size: number): FsCoroutine {
    orThrow(yield* awaitFsAnswer(simulator.files.ftruncate(machineFile(fd), size)), 'ftruncate');
  },
};

function* withFile<Value>(
  file: FsPath | number,
  flags: number,
  mode: number,
  use: (fd: number) => FsCoroutine<Value>,
): FsCoroutine<Value> {
  return yield* typeof file === 'number' ? use(file) : closeAfter(yield* open(file, linuxFlags(flags), mode), use);
}

export function readFile(file: FsPath | number, flags: number): FsCoroutine<Buffer> {
  return withFile(file, flags, 0o666, function* (fd) {
    const chunks = [yield* read(fd, chunkBytes)];
    while (chunks.at(-1)?.length === chunkBytes) chunks.push(yield* read(fd, chunkBytes));
    return chunks.length === 1 ? bytesOf(defined(chunks[0], 'the only chunk')) : Buffer.concat(chunks);
  });
}

export function* writeFile(file: FsPath | number, bytes: Uint8Array, flags: number, mode: number): FsCoroutine {
  yield* withFile(file, flags, mode, (fd) => write(fd, bytes));
}

export function* copyFile(from: FsPath, to: FsPath, options: number): FsCoroutine {
  const errorContext: ErrorContext = ['copyfile', from, to];
  yield* closeAfter(yield* open(from, 0, 0, errorContext), function* (source) {
    const { kind, mode, ino } = fstat(source);
    const existing = statusOf(to, true);
    if (!(options & COPYFILE_EXCL) && !isFailure(existing) && existing.ino === ino) return;
    if (kind === 'directory') orThrow({ errno: 'EISDIR' }, ...errorContext);
    if (options & COPYFILE_FICLONE_FORCE) orThrow({ errno: 'ENOTSUP' }, ...errorContext);
    const flags = O_WRONLY | O_CREAT | (options & COPYFILE_EXCL ? O_EXCL : O_TRUNC);
    yield* closeAfter(yield* open(to, flags, mode, errorContext), function* (copy) {
      simulator.files.setAttributes(machineFile(copy), { mode });
      while ((yield* write(copy, yield* read(source, chunkBytes))) === chunkBytes);
    });
  });
}

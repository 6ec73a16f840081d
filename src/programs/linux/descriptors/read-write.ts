/** Reads and writes on every kind of descriptor. */
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { errno, fail } from '../kernel/errno.ts';
import type { Blocking } from '../kernel/wait.ts';
import type { Vectors } from './description.ts';
import {
  checkedOffset,
  gather,
  IoTransfer,
  openFor,
  readVectors,
  scatter,
  singleVector,
  totalLength,
} from './transfer.ts';

export const readWriteCalls: CallTable = {
  read: (call) => read(call, singleVector(call)),
  pread64: (call) => read(call, singleVector(call), call.long(3)),
  readv: (call) => read(call, vectorsOf(call)),
  preadv: (call) => read(call, vectorsOf(call), call.long(3)),
  preadv2: (call) => read(call, vectorsOf(call), optionalOffset(call)),
  write: (call) => write(call, singleVector(call)),
  pwrite64: (call) => write(call, singleVector(call), call.long(3)),
  writev: (call) => write(call, vectorsOf(call)),
  pwritev: (call) => write(call, vectorsOf(call), call.long(3)),
  pwritev2: (call) => write(call, vectorsOf(call), optionalOffset(call)),
};

/** read(2), pread(2), readv(2) */
function* read(call: Call, vectors: Vectors, givenOffset?: number): Blocking<Result> {
  const description = openFor('read', call, call.int(0));
  const offset = checkedOffset(description, givenOffset);
  description.checkAlignment?.('read', vectors, offset);
  const length = totalLength(vectors);
  const bytes = yield* new IoTransfer(call, description, 'read').ifReady(() => description.read(call, length, offset));
  if (bytes === undefined) return -errno.EAGAIN;
  scatter(call.memory, vectors, bytes);
  call.process.io.syscr++;
  call.process.io.rchar += bytes.length;
  return bytes.length;
}

/** write(2), pwrite(2), writev(2) */
function* write(call: Call, vectors: Vectors, givenOffset?: number): Blocking<Result> {
  const description = openFor('write', call, call.int(0));
  const offset = checkedOffset(description, givenOffset);
  description.checkAlignment?.('write', vectors, offset);
  const bytes = gather(call.memory, vectors);
  const transfer = new IoTransfer(call, description, 'write');
  const count = yield* transfer.writeAll(bytes, (rest) => description.write(call, rest, offset));
  call.process.io.syscw++;
  call.process.io.wchar += count;
  return count;
}

function vectorsOf(call: Call): Vectors {
  return readVectors(call.memory, call.pointer(1), call.int(2));
}

/** preadv2(2). Flags are refused, as on a file system that does not support them. */
function optionalOffset(call: Call): number | undefined {
  if (call.int(5) !== 0) fail('EOPNOTSUPP');
  return call.long(3) === -1 ? undefined : call.long(3);
}

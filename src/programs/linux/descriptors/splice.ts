/** Calls that copy from one descriptor to another. */
import { PathDescription } from '../files/descriptions.ts';
import type { Call, CallTable, Result } from '../kernel/call.ts';
import { fail } from '../kernel/errno.ts';
import { i64 } from '../kernel/struct.ts';
import type { Blocking } from '../kernel/wait.ts';
import type { OpenDescription } from './description.ts';
import { PipeEnd } from './pipe.ts';
import { checkedOffset, IoTransfer, openFor } from './transfer.ts';

const SPLICE_F_NONBLOCK = 2;
/** More than any send buffer takes, so a non-blocking sendfile(2) is short only if the buffer is full. */
const maxChunkBytes = 8 * 2 ** 20;

export const spliceCalls: CallTable = {
  sendfile,
  splice,
  copy_file_range: 'ENOSYS',
  tee: 'ENOSYS',
  vmsplice: 'ENOSYS',
};

/** One side of a copy: an open file description, and an optional pointer to an offset. */
class Side {
  readonly description: OpenDescription;
  readonly offset: number | undefined;
  readonly #call: Call;
  readonly #offsetAddress: number;

  constructor(call: Call, description: OpenDescription, offsetAddress = 0) {
    this.description = description;
    this.offset = offsetAddress === 0 ? undefined : checkedOffset(description, call.memory.get(offsetAddress, i64));
    this.#call = call;
    this.#offsetAddress = offsetAddress;
  }

  read(length: number, offset = this.offset): Blocking<Uint8Array> {
    const { description } = this;
    return new IoTransfer(this.#call, description, 'read').whenReady(() =>
      description.read(this.#call, length, offset),
    );
  }

  write(bytes: Uint8Array): Blocking<number> {
    const transfer = new IoTransfer(this.#call, this.description, 'write');
    return transfer.writeAll(bytes, (rest) => this.description.write(this.#call, rest, this.offset));
  }

  advance(count: number): number {
    if (this.offset !== undefined) this.#call.memory.set(this.#offsetAddress, i64, this.offset + count);
    return count;
  }
}

/** sendfile(2) */
function* sendfile(call: Call): Blocking<Result> {
  const target = new Side(call, openFor('write', call, call.int(0)));
  const source = new Side(call, openFor('read', call, call.int(1)), call.pointer(2));
  const file = source.description;
  if (!(file instanceof PathDescription) || call.long(3) < 0) fail('EINVAL');
  const bytes = yield* source.read(Math.min(call.long(3), maxChunkBytes), source.offset ?? file.position);
  const count = yield* target.write(bytes);
  if (source.offset === undefined) file.position += count;
  return source.advance(count);
}

/** splice(2) */
function* splice(call: Call): Blocking<Result> {
  const source = new Side(call, openFor('read', call, call.int(0)), call.pointer(1));
  const target = new Side(call, openFor('write', call, call.int(2)), call.pointer(3));
  const length = call.long(4) < 0 ? fail('EINVAL') : call.long(4);
  const options = { neverWaits: (call.int(5) & SPLICE_F_NONBLOCK) !== 0 };
  if (source.description instanceof PipeEnd) {
    const { pipe } = source.description;
    const bytes = yield* new IoTransfer(call, pipe.reader, 'read', options).whenReady(() => pipe.peek(length));
    const count = yield* target.write(bytes);
    pipe.drop(count);
    return target.advance(count);
  }
  const { pipe } = target.description instanceof PipeEnd ? target.description : fail('EINVAL');
  const transfer = new IoTransfer(call, pipe.writer, 'write', options);
  yield* transfer.whenReady(() => pipe.writer.poll() || undefined);
  const bytes = yield* source.read(Math.min(length, pipe.freeBytes));
  return source.advance(yield* transfer.writeAll(bytes, (rest) => pipe.append(rest)));
}

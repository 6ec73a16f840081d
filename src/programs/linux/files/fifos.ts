/** Named pipes, as in fifo(7). Each open gets its own open file description, with one end of a pipe, or both. */

import type { Inode } from '../../machine/files/inode.ts';
import { O_ACCMODE, O_NONBLOCK, O_RDONLY, O_WRONLY, OpenDescription, POLLHUP } from '../descriptors/description.ts';
import { KernelPipe, type PipeEnd } from '../descriptors/pipe.ts';
import { descriptorsOf } from '../descriptors/table.ts';
import type { Call, Result } from '../kernel/call.ts';
import { fail, orFail } from '../kernel/errno.ts';
import type { Blocking } from '../kernel/wait.ts';

class Fifos {
  readonly pipes = new Map<Inode, KernelPipe>();
}

/** Waits until the other end has been opened. Returns a descriptor. */
export function* openFifo({ kernel, process }: Call, inode: Inode, flags: number): Blocking<Result> {
  orFail(kernel.machine.inodes.claim(inode, 'fifo'));
  const pipe = kernel.get(Fifos).pipes.getOrInsertComputed(inode.original, () => new KernelPipe(0));
  if (flags & O_WRONLY && flags & O_NONBLOCK && !pipe.reader.isOpen) fail('ENXIO');
  const fifo = new OpenFifo(pipe, flags).retain();
  try {
    while (!fifo.hasHadPeer && !fifo.isNonBlocking) {
      if ((yield { queues: [fifo.changes], interruption: 'restart' }) === 'signal') fail('EINTR');
    }
    return descriptorsOf(process).add(fifo, flags);
  } finally {
    fifo.release();
  }
}

class OpenFifo extends OpenDescription {
  readonly kind = 'fifo';
  hasHadPeer = false;
  readonly #pipe: KernelPipe;
  readonly #ends: PipeEnd[] = [];

  constructor(pipe: KernelPipe, flags: number) {
    super(flags);
    this.#pipe = pipe;
    if ((flags & O_ACCMODE) !== O_WRONLY) this.#ends.push(pipe.reader);
    if ((flags & O_ACCMODE) !== O_RDONLY) this.#ends.push(pipe.writer);
    for (const end of this.#ends) end.retain().changes.add(this.#onChange);
    for (const end of [pipe.reader, pipe.writer]) end.notify();
  }

  readonly #onChange = () => {
    this.hasHadPeer ||= this.#pipe.reader.isOpen && this.#pipe.writer.isOpen;
    this.notify();
  };

  override poll(): number {
    const events = this.#ends.reduce((all, end) => all | end.poll(), 0);
    return this.hasHadPeer ? events : events & ~POLLHUP;
  }

  override read(call: Call, length: number): Uint8Array | undefined {
    return this.#pipe.reader.read(call, length);
  }

  override write(call: Call, bytes: Uint8Array): number | undefined {
    return this.#pipe.writer.write(call, bytes);
  }

  override unreadBytes(): number {
    return this.#pipe.buffer.length;
  }

  protected override onClose(): void {
    for (const end of this.#ends) {
      end.changes.remove(this.#onChange);
      end.release();
    }
    if (!this.#pipe.reader.isOpen && !this.#pipe.writer.isOpen) this.#pipe.drop(this.unreadBytes());
  }
}

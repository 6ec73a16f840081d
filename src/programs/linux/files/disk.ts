/** Waits for the simulated disk. Only the calling thread waits, and no signal interrupts it. */
import { defined } from '../../../base/assert.ts';
import type { FailedCall } from '../../machine/failure.ts';
import { type Answer, isPending } from '../../machine/files/calls.ts';
import type { MachineEvent } from '../../machine/guest.ts';
import type { Call } from '../kernel/call.ts';
import { orFail, ProgramViolation } from '../kernel/errno.ts';
import type { Kernel, Subsystem } from '../kernel/kernel.ts';
import { type Blocking, WaitQueue } from '../kernel/wait.ts';

interface Request {
  readonly done: WaitQueue;
  result?: unknown;
}

export class DiskRequests implements Subsystem {
  /** By request id, which answers and events carry in their field `pending`. */
  readonly pending = new Map<number, Request>();

  onEvent(event: MachineEvent): void {
    if (event.type !== 'file-answer') return;
    const request = defined(this.pending.get(event.pending), 'the answered request');
    this.pending.delete(event.pending);
    request.result = event.result;
    request.done.wake();
  }
}

const maxFilesMb = 512;
const bytesPerCheck = 32 * 2 ** 20;

/** Fails the run if a program's files grow too large, because they live in the simulator's memory. */
export class TotalFileSizeLimit {
  readonly #kernel: Kernel;
  #uncheckedBytes = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  beforeWrite(length: number): void {
    this.#uncheckedBytes += length;
    if (this.#uncheckedBytes < bytesPerCheck) return;
    this.#uncheckedBytes = 0;
    if (this.#kernel.machine.inodes.writtenBytes() + length <= maxFilesMb * 2 ** 20) return;
    throw new ProgramViolation('limit-exceeded', `writes more than ${maxFilesMb} MB of files`);
  }
}

/** Waits for the result of a call to the simulated file system. A failure ends the current system call. */
export function* awaitDisk<Value>({ kernel }: Call, answer: Answer<Value>): Blocking<Value> {
  if (!isPending(answer)) return orFail(answer);
  const request: Request = { done: new WaitQueue() };
  kernel.get(DiskRequests).pending.set(answer.pending, request);
  try {
    while (request.result === undefined) yield { queues: [request.done], interruption: 'none' };
  } finally {
    // A write of a killed process must not arrive after another process has taken over its locks.
    if (request.result === undefined) kernel.machine.inodes.cancel(answer.pending);
  }
  return orFail(request.result as Value | FailedCall);
}

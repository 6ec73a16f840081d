/**
 * Between its yields, a thread spins on an instruction that pauses the processor. That wastes wall time, since no other
 * thread runs. A runtime that times the instruction also finds it free: .NET then pauses for up to 60 ms. So the tracer
 * steps through the code after a yield, and replaces each pause with a no-op.
 */
import type { Thread } from '../kernel/kernel.ts';
import { processor } from '../processor/index.ts';
import { stops } from '../tracer/ptrace.ts';

/** A search costs about 8 ms, so each loop has only one. */
const search = { steps: 256, maxPerProcess: 256 };

export class Pauses {
  /** By address space, the stack pointers of the loops that were searched. */
  readonly #searched = new WeakMap<object, Set<number>>();
  readonly #searchers = new WeakSet<Thread>();

  planSearch(thread: Thread, stack: number): void {
    if (processor.removePause === undefined) return;
    const searched = this.#searched.getOrInsertComputed(thread.process.addressSpace, () => new Set<number>());
    if (searched.has(stack) || searched.size === search.maxPerProcess) return;
    searched.add(stack);
    this.#searchers.add(thread);
  }

  /** Makes the planned search, if the thread has one. Returns the ptrace stop that ends the search early. */
  remove(thread: Thread): number | undefined {
    if (!this.#searchers.delete(thread)) return undefined;
    for (let steps = 0; steps < search.steps; steps++) {
      processor.removePause?.(thread.tracee);
      const stop = thread.tracee.singleStep();
      if (stop !== stops.singleStep) return stop;
    }
    return undefined;
  }
}

/** Measures the memory of this thread. V8 aborts the process if a heap is full, so a run must end before that. */
import v8 from 'node:v8';
import { runInNewContext } from 'node:vm';
import { resourceLimits } from 'node:worker_threads';
import type { Heap } from './platform.ts';

/** Saved before the guard replaces them. */
const { getHeapStatistics, setFlagsFromString } = v8;

let gc: (() => void) | undefined;

export const heap: Heap = {
  limitBytes: oldGenerationBytes(),
  usedBytes() {
    const statistics = getHeapStatistics();
    return Math.max(statistics.used_heap_size, statistics.external_memory);
  },
  collectGarbage() {
    // The flag applies to all threads, so another worker may clear it too early. Programs must not see `gc`.
    while (gc === undefined) {
      setFlagsFromString('--expose-gc');
      gc = runInNewContext('globalThis.gc');
      setFlagsFromString('--no-expose-gc');
    }
    gc();
    // V8 frees buffers in the background, and the next collection waits for that.
    gc();
  },
};

/** V8 reports only the sum of both generations. The young one has up to 192 MB, which matters if the limit is low. */
function oldGenerationBytes(): number {
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const statedMb = [...options.matchAll(/max.old.space.size=([1-9]\d*)/g)].at(-1)?.[1];
  const limitMb = Number(statedMb ?? resourceLimits.maxOldGenerationSizeMb ?? Number.POSITIVE_INFINITY);
  return Math.min(limitMb * 2 ** 20, getHeapStatistics().heap_size_limit);
}

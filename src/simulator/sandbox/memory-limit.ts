/**
 * Decides whether a run has used up its share of the thread's memory. The rest is needed to judge the run. The simulator
 * asks between events, so this cannot stop a single handler that fills the heap.
 */

import { platform } from '../../base/platform/index.ts';

const { heap } = platform;

/** A measurement takes 0.25 microseconds, and an event about 10. */
export const eventsPerMemoryCheck = 4;

/** The repetition of a run that was cut off must get as far as that run, although it also records a trace. */
const shares = { run: 0.65, repetition: 0.8 };

/** Without this margin, a run just below its limit would collect garbage at each check. */
const garbageShare = 0.05;

export class MemoryLimit {
  readonly #share: number;

  constructor(kind: keyof typeof shares) {
    this.#share = shares[kind];
  }

  /** Cheap, but also counts garbage, such as that of earlier runs. */
  get mayBeExceeded(): boolean {
    return usedShare() > this.#share + garbageShare;
  }

  /** May take seconds, so it must not count toward the time limit of a handler. */
  isExceeded(): boolean {
    heap?.collectGarbage();
    return usedShare() > this.#share;
  }
}

function usedShare(): number {
  return heap === undefined ? 0 : heap.usedBytes() / heap.limitBytes;
}

export function describeFullMemory(): string {
  return `ran out of memory (the heap has ${Math.round((heap?.limitBytes ?? 0) / 2 ** 20)} MB)`;
}

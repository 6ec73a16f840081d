/**
 * Decides whether a run has used up its share of the thread's memory. The rest is needed to judge the run. The simulator
 * asks between events, so this cannot stop a single handler that fills the heap.
 */

import { platform } from '../../base/platform/index.ts';
import { realNowMs } from './time-limit.ts';

const { heap } = platform;

export const eventsPerMemoryCheck = 4;

/**
 * Filling memory takes time: a few megabytes in this interval. A measurement at each check took 8% of a long run, so
 * most checks only read the clock.
 */
const intervalMs = 2;
let nextMeasurementMs = 0;

/**
 * The repetition of a run that was cut off must get as far as that run, although it also records a trace. The next line
 * of a log may need half of a heap of 512 MB.
 */
const shares = { run: 0.65, repetition: 0.8, log: 0.4 };

/** Without this margin, a run just below its limit would collect garbage at each check. */
const garbageShare = 0.05;

export class MemoryLimit {
  readonly #share: number;

  constructor(kind: keyof typeof shares) {
    this.#share = shares[kind];
  }

  /** Cheap, but also counts garbage, such as that of earlier runs. */
  get mayBeExceeded(): boolean {
    const nowMs = realNowMs();
    if (nowMs < nextMeasurementMs) return false;
    nextMeasurementMs = nowMs + intervalMs;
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

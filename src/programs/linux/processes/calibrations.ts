/**
 * Ends a loop that multiplies its rounds until they take a measurable time. Computing takes no virtual time, and the
 * tracer cannot count that many instructions. But the loop counts them itself: a number in its registers or on its stack
 * grows by a constant factor from one measurement to the next. So the tracer samples a few clock reads of a loop, and
 * lets more time pass at each read for as long as such a number grows.
 */
import { defined } from '../../../base/assert.ts';
import type { Clock } from '../kernel/clock.ts';
import { processor } from '../processor/index.ts';
import { clockReadNs } from '../processor/processor.ts';
import type { Tracee } from '../tracer/tracee.ts';

/** The reads in one pass of the loop. A multiple of the true number fits too. */
const periods = [2, 3];
/**
 * Each probe has this many samples, which show two factors for each period. It does not end at the first mismatch,
 * because stale words of the stack may differ between runs.
 */
const minSamples = 7;
/** After each probe in vain, the next starts later. In Go, all reads of a thread look like one loop. */
const firstReads = { increment: 4, max: 24 };
const stackBytes = 2048;

const minFactor = 1.4;
const factorTolerance = 1 / 16;

/** Each pass may take this many times as long as the one before. A number that has grown by chance thus costs little time. */
const trustPerPass = 16;
/** It also limits the time of a backoff that doubles its pauses. */
const roundNs = 100;

/** The samples of consecutive reads. */
type Probe = Uint32Array[];

export class Calibrations {
  readonly #tracee: Tracee;
  readonly #clock: Clock;
  /** A read through the vDSO stops the thread only on request. Other reads always do, and have their own probe. */
  readonly #vdsoProbe: Probe = [];
  readonly #otherProbe: Probe = [];
  /** Since the last wait. */
  #otherReads = 0;
  #firstRead = firstReads.increment;

  constructor(tracee: Tracee, clock: Clock) {
    this.#tracee = tracee;
    this.#clock = clock;
  }

  /** The read of a loop at which the vDSO must stop the thread. */
  get firstRead(): number {
    return this.#firstRead;
  }

  /** If so, each read must stop the thread. */
  get isSampling(): boolean {
    return this.#vdsoProbe.length > 0;
  }

  /** A measurement does not wait, so an event loop is not sampled. */
  onWait(): void {
    this.#vdsoProbe.length = 0;
    this.#otherProbe.length = 0;
    this.#otherReads = 0;
    this.#clock.vdsoReads.endLoop();
  }

  onVdsoRead(): void {
    const outcome = this.#sample(this.#vdsoProbe);
    if (outcome === 'grows') this.#firstRead = firstReads.increment;
    if (outcome !== 'ended') return;
    this.#firstRead = Math.min(this.#firstRead + firstReads.increment, firstReads.max);
    this.#clock.vdsoReads.endLoop();
  }

  onOtherRead(): void {
    if (++this.#otherReads >= firstReads.increment) this.#sample(this.#otherProbe);
  }

  #sample(probe: Probe): 'too-early' | 'grows' | 'ended' {
    if (probe.push(sampleOf(this.#tracee)) < minSamples) return 'too-early';
    const durationNs = Math.max(...periods.map((period) => passNs(probe, period)));
    this.#clock.spend(durationNs);
    if (durationNs > 0) return 'grows';
    probe.length = 0;
    return 'ended';
  }
}

function sampleOf(tracee: Tracee): Uint32Array {
  const bytes = new Uint8Array(stackBytes + tracee.registers.length);
  bytes.set(tracee.memory.peek(tracee.get(processor.registers.stack), stackBytes));
  bytes.set(tracee.registers, stackBytes);
  return new Uint32Array(bytes.buffer);
}

/** The time of the last pass, or 0 if no word has grown by one factor through the last passes. */
function passNs(probe: Probe, period: number): number {
  const passes = probe.toReversed().filter((_, index) => index % period === 0);
  const last = defined(passes[0], 'the last pass');
  const before = defined(passes[1], 'the pass before');
  let durationNs = 0;
  for (let index = 0; index < last.length; index++) {
    const rounds = last[index] ?? 0;
    const factor = rounds / (before[index] ?? 0);
    if (!(factor >= minFactor && factor < Infinity)) continue;
    const hasGrown = (pass: number) =>
      Math.abs((passes[pass]?.[index] ?? 0) / (passes[pass + 1]?.[index] ?? 0) / factor - 1) <= factorTolerance;
    let repeats = 0;
    while (hasGrown(repeats + 1)) repeats++;
    if (repeats === 0) continue;
    durationNs = Math.max(durationNs, Math.min(rounds * roundNs, clockReadNs * trustPerPass ** repeats));
  }
  return durationNs;
}

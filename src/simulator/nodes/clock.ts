import { assert } from '../../base/assert.ts';
import type { ClockName } from '../engine/trace.ts';
import { type Decision, type Decisions, uniformBelow } from '../random/index.ts';

/** Bounds of each node's random clock skew and drift. */
export interface ClockModel {
  readonly skewUs: number;
  readonly driftPpm: number;
}

/** The rate of a frozen clock. */
const frozenPpm = -1_000_000;

/**
 * The wall clock and the monotonic clock of a node. Both follow one oscillator, which runs fast or slow. Either clock
 * may be frozen, and lags afterwards. The wall clock has a skew and may jump. Clocks survive a crash.
 */
export class NodeClock {
  readonly #driftPpm: number;
  readonly #wall: LinearClock;
  readonly #monotonic: LinearClock;

  constructor(node: string, model: ClockModel, startDateUs: number, decisions: Decisions) {
    const skewUs = drawOffset({ about: 'clock', node, what: 'skew' }, model.skewUs, decisions);
    this.#driftPpm = drawOffset({ about: 'clock', node, what: 'drift' }, model.driftPpm, decisions);
    this.#wall = new LinearClock(startDateUs + skewUs, this.#driftPpm);
    this.#monotonic = new LinearClock(0, this.#driftPpm);
  }

  wallClockUs(nowUs: number): number {
    return this.#wall.read(nowUs);
  }

  monotonicUs(nowUs: number): number {
    return this.#monotonic.read(nowUs);
  }

  /** Virtual time in which the monotonic clock advances by `delayUs` at its present rate; `Infinity` while frozen. */
  virtualUs(delayUs: number): number {
    const { ratePpm } = this.#monotonic;
    if (ratePpm === 0 || delayUs <= 0) return delayUs;
    return Math.floor((delayUs * 1_000_000) / (1_000_000 + ratePpm));
  }

  isFrozen(clock: ClockName): boolean {
    return this.#clock(clock).ratePpm === frozenPpm;
  }

  /** Sets the wall clock forward, or back if `byUs` is negative. */
  step(byUs: number): void {
    this.#wall.step(byUs);
  }

  stop(clock: ClockName, nowUs: number): void {
    this.#clock(clock).setRate(nowUs, frozenPpm);
  }

  start(clock: ClockName, nowUs: number): void {
    this.#clock(clock).setRate(nowUs, this.#driftPpm);
  }

  #clock(clock: ClockName): LinearClock {
    return clock === 'wall' ? this.#wall : this.#monotonic;
  }
}

/** A clock that is piecewise linear in virtual time. */
class LinearClock {
  /** The deviation of its rate from virtual time. */
  ratePpm: number;
  /** Its time at `#sinceUs`, when the rate last changed. */
  #readingUs: number;
  #sinceUs = 0;

  constructor(readingUs: number, ratePpm: number) {
    this.#readingUs = readingUs;
    this.ratePpm = ratePpm;
  }

  read(nowUs: number): number {
    const elapsedUs = nowUs - this.#sinceUs;
    return this.#readingUs + elapsedUs + Math.floor((elapsedUs * this.ratePpm) / 1_000_000);
  }

  step(byUs: number): void {
    this.#readingUs += byUs;
  }

  setRate(nowUs: number, ratePpm: number): void {
    assert(nowUs >= this.#sinceUs, 'a clock changes its rate only in the present');
    this.#readingUs = this.read(nowUs);
    this.#sinceUs = nowUs;
    this.ratePpm = ratePpm;
  }
}

/** A random integer in [-bound, bound]; default 0. */
function drawOffset(decision: Decision, bound: number, decisions: Decisions): number {
  return bound === 0 ? 0 : decisions.decide(decision, 0, (random) => uniformBelow(random, 2 * bound + 1) - bound);
}

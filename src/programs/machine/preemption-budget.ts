/**
 * Bounds the single steps and breakpoints that a run spends on preempting threads. All its machines share the budget.
 * It grows with the work of the programs, also during their boots, and is spent while messages flow.
 */
import { bernoulli, mix32 } from '../../simulator/random/hash.ts';

/** About half a second of CPU time. */
const initialSteps = 12_288;
/** A system call costs at least as much as two single steps. */
const stepsPerCall = 1 / 4;
/** With this many steps left, an attempt of the lowest rarity is certain. With fewer, the rate falls in proportion. */
const certainSteps = 65_536;
/** A breakpoint costs a few steps. With this many left, an attempt is certain. */
const initialBreakpoints = 512;
const breakpointsPerCall = 1 / 128;
/** Messages count as flowing for this long after an operation. */
const flowUs = 1_000_000;

export class PreemptionBudget {
  /** Of all Linux programs in the run. */
  systemCallCount = 0;
  #steps = initialSteps;
  #breakpoints = initialBreakpoints;
  #flowsUntilUs: number;
  /** Drawn with the run's first decision. */
  #isEnabled: boolean | undefined;

  /** Without clients there are no messages to wait for. */
  constructor(hasClients: boolean) {
    this.#flowsUntilUs = hasClients ? 0 : Infinity;
  }

  onOperation(nowUs: number): void {
    this.#flowsUntilUs = Math.max(this.#flowsUntilUs, nowUs + flowUs);
  }

  /** No thread is preempted until the next operation. */
  close(): void {
    this.#flowsUntilUs = 0;
  }

  onSystemCall(): void {
    this.systemCallCount++;
    this.#steps += stepsPerCall;
    this.#breakpoints += breakpointsPerCall;
  }

  spend(steps: number): void {
    this.#steps -= steps;
  }

  isOpen(nowUs: number, isBooting: boolean): boolean {
    return this.#flowsUntilUs === Infinity || (!isBooting && nowUs < this.#flowsUntilUs);
  }

  /** Whether a random word leads to a preemption. `rarity` divides the probability. Half of all seeds never preempt. */
  grants(word: number, rarity: number): boolean {
    this.#isEnabled ??= (mix32(word) & 1) === 1;
    return this.#isEnabled && bernoulli(word, Math.floor((1e6 * this.#steps) / certainSteps / rarity));
  }

  /** Whether a random word leads to a breakpoint. If so, it is spent. */
  takeBreakpoint(word: number): boolean {
    if (!bernoulli(word, Math.floor((1e6 * this.#breakpoints) / initialBreakpoints))) return false;
    this.#breakpoints--;
    return true;
  }
}

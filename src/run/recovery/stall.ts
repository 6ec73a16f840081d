/** Measures how long a recovery has made no progress. Every timeout of a recovery counts from the last progress. */
import type { Diagnosis } from '../../simulator/index.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { RecoveryContext } from './context.ts';
import type { LoopWatch } from './loops.ts';
import type { Probes } from './probes.ts';
import { ProgressWatch } from './progress.ts';

interface StallContext extends RecoveryContext {
  readonly diagnosis: Diagnosis;
  readonly nemesis: Nemesis;
}

/** A stall may last for hours, so the time between two polls is at least this share of the stall so far. */
const pollSharePercent = 2;

export class Stall {
  /** The probe messages of the current recovery. */
  probes: Probes | undefined;
  readonly #context: StallContext;
  readonly #loops: LoopWatch;
  readonly #progress: ProgressWatch;
  #isObserving = false;
  #latestPollUs = 0;
  #previousPollUs = 0;
  #start = { atUs: 0, event: 0 };
  /** The time of the last poll that saw a fault, and the total number of faults at that time. */
  #lastFault = { atUs: 0, count: 0 };

  constructor(context: StallContext, loops: LoopWatch) {
    this.#context = context;
    this.#loops = loops;
    this.#progress = new ProgressWatch(context);
  }

  get us(): number {
    return this.#context.simulator.nowUs - this.#start.atUs;
  }

  get events(): number {
    return this.#context.simulator.events - this.#start.event;
  }

  /**
   * The time since the last progress or the last fault, whichever is later. Timeouts are measured against this time.
   * After the fault-injection phase, it equals the getter `us`.
   */
  get faultFreeUs(): number {
    return Math.min(this.us, this.#context.simulator.nowUs - this.#lastFault.atUs);
  }

  /** The time until the next poll of a wait that usually polls every `intervalUs`. */
  nextPollUs(intervalUs: number): number {
    return Math.max(intervalUs, Math.floor((this.faultFreeUs * pollSharePercent) / 100));
  }

  /** Whether the latest poll was the first at which the stall had lasted this long. */
  hasJustReached(us: number): boolean {
    return this.us >= us && this.#previousPollUs - this.#start.atUs < us;
  }

  get awaitsProbes(): boolean {
    return (this.probes?.waitingCount ?? 0) > 0;
  }

  /**
   * Begins a recovery. Events already seen in an earlier recovery, such as a client's reconnect, count as progress
   * again.
   */
  begin(): void {
    if (!this.#isObserving) this.#context.checker.addObserver(this.#progress);
    this.#isObserving = true;
    this.#progress.reset();
    this.restart();
  }

  restart(atUs = this.#context.simulator.nowUs): void {
    if (atUs <= this.#start.atUs) return;
    this.#start = { atUs, event: this.#context.simulator.events };
    this.#context.diagnosis.onProgress();
    this.#loops.onProgress();
  }

  poll(): void {
    this.#previousPollUs = this.#latestPollUs;
    this.#latestPollUs = this.#context.simulator.nowUs;
    this.#progress.probes = this.awaitsProbes ? this.probes : undefined;
    this.restart(this.#progress.poll());
    if (!this.#context.nemesis.isFrozen) this.#pollFaults();
  }

  #pollFaults(): void {
    const { simulator, checker, nemesis } = this.#context;
    // Restart `us` while a fault with a duration is active, because it ends by itself. Random faults and faults without
    // a duration restart only `faultFreeUs`, because they may go on for the whole fault-injection phase.
    if (nemesis.hasActiveFaults) this.restart();
    const count = [...simulator.counters.all.values()].reduce((sum, each) => sum + each, 0);
    const hasFault = count > this.#lastFault.count || checker.messages.faults.faultFreeSinceUs > simulator.nowUs;
    if (hasFault) this.#lastFault = { atUs: simulator.nowUs, count };
  }
}

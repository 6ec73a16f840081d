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

export class Stall {
  /** The probes of the recovery that is under way. */
  probes: Probes | undefined;
  readonly #context: StallContext;
  readonly #loops: LoopWatch;
  readonly #progress: ProgressWatch;
  #isObserving = false;
  #start = { atUs: 0, event: 0 };
  /** The last poll before the heal that has seen a fault, and the number of faults by then. */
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

  /** The part of `us` since the last fault. Only this time counts against the system. After the heal, it equals `us`. */
  get faultFreeUs(): number {
    return Math.min(this.us, this.#context.simulator.nowUs - this.#lastFault.atUs);
  }

  get awaitsProbes(): boolean {
    return (this.probes?.waitingCount ?? 0) > 0;
  }

  /** Begins a recovery. Reports that an earlier recovery has seen count as progress again. */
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
    this.#progress.probes = this.awaitsProbes ? this.probes : undefined;
    this.restart(this.#progress.poll());
    if (!this.#context.nemesis.isFrozen) this.#pollFaults();
  }

  #pollFaults(): void {
    const { simulator, checker, nemesis } = this.#context;
    // Such a fault ends by itself. Random faults, and faults without a duration, may last until the heal.
    if (nemesis.hasActiveFaults) this.restart();
    const count = [...simulator.counters.all.values()].reduce((sum, each) => sum + each, 0);
    const hasFault = count > this.#lastFault.count || checker.messages.faults.faultFreeSinceUs > simulator.nowUs;
    if (hasFault) this.#lastFault = { atUs: simulator.nowUs, count };
  }
}

/**
 * Watches the first start of a command, and ends the run as soon as that start has failed. It adds no event, so a run
 * whose start succeeds is the same without it.
 */

import { itemAt } from '../../base/lists.ts';
import type { FailedProgram, StartDiagnosis } from '../../simulator/diagnosis.ts';
import type { Simulator } from '../../simulator/index.ts';
import type { StuckSymptom } from '../stuck.ts';

export class FirstStart {
  readonly #simulator: Simulator;
  readonly #starts: StartDiagnosis;
  #state: 'starting' | 'in-workload' | 'disturbed' = 'starting';
  #failure: FailedProgram | undefined;

  constructor(simulator: Simulator, starts: StartDiagnosis) {
    this.#simulator = simulator;
    this.#starts = starts;
    starts.watchExits(() => this.#check(() => starts.findFinalExit(this.#state === 'in-workload')));
  }

  /** The run ends, because a program is not ready, or loops. */
  onStall({ nodes, reason }: StuckSymptom): void {
    if (this.#state === 'starting') this.#check(() => ({ node: itemAt(nodes, 0), message: reason }));
  }

  /** The wait for logins has ended. Returns whether the run goes on. */
  onLoginEnd(hasTimedOut: boolean): boolean {
    if (hasTimedOut) this.#check(() => this.#starts.findFailedLogin(this.#simulator.nowUs));
    return this.#failure === undefined;
  }

  onWorkloadStart(): void {
    this.#state = this.#hasFault ? 'disturbed' : 'in-workload';
  }

  /** Call it when the run has ended. `isComplete`: no limit or violation has ended the run early. */
  failure(isComplete: boolean): FailedProgram | undefined {
    if (this.#failure !== undefined || this.#state !== 'in-workload' || !isComplete) return this.#failure;
    return this.#starts.findNeverStarted(this.#simulator.counters.firstInjectedFaultEvent);
  }

  get #hasFault(): boolean {
    return Number.isFinite(this.#simulator.counters.firstInjectedFaultEvent);
  }

  #check(find: () => FailedProgram | undefined): void {
    this.#failure ??= this.#hasFault ? undefined : find();
    if (this.#failure !== undefined) this.#simulator.stop();
  }
}

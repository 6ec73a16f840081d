/**
 * Runs the phases of one test's script in order. If the script reaches its end, the test has exercised what it was
 * meant to.
 */
import { assert } from '../../base/assert.ts';
import type { PhasePlan, TestPlan } from '../../scenario/index.ts';
import type { ScriptPlace } from '../workload/scripted.ts';
import type { ScriptContext } from './context.ts';
import { ScriptFault } from './fault.ts';
import { Phase } from './phase.ts';
import type { TrafficRecord } from './traffic.ts';

export interface PhaseStart {
  readonly place: ScriptPlace;
  readonly startUs: number;
}

export class ScriptRun {
  readonly phaseStarts: PhaseStart[] = [];
  /** The event that a phase was waiting for when it timed out. If this is set, the later phases have not run. */
  #timeout: string | undefined;
  readonly #context: ScriptContext;
  readonly #planned: TestPlan;
  readonly #record: TrafficRecord = { latestIds: new Set(), acknowledgedChanges: new Set() };
  readonly #phases: Phase[] = [];
  /** The faults whose last phase has not ended yet. */
  #faults: readonly ScriptFault[] = [];
  /** Undefined between two phases. */
  #current: { readonly phase: Phase; nextPollUs: number } | undefined;
  #onEnd = () => {};

  constructor(context: ScriptContext, planned: TestPlan) {
    this.#context = context;
    this.#planned = planned;
  }

  /** The time by which all timed operations and faults of the phases so far have begun. */
  get lastStartUs(): number {
    return Math.max(0, ...this.#phases.flatMap(({ earliestEndUs, traffic }) => [earliestEndUs, traffic.endUs + 1]));
  }

  /**
   * Describes the awaited event that never occurred, or returns undefined if the script succeeded. The caller passes
   * the number of `failedCommands`, because an operator command may fail after the script has ended.
   */
  waitedFor(failedCommands: number): string | undefined {
    const strict = this.#planned.phases.filter(({ patienceUs }) => patienceUs === undefined);
    const commands = strict
      .flatMap(({ operations }) => operations)
      .filter(({ operation }) => operation.kind === 'command');
    const haveAllFailed = commands.length > 0 && failedCommands >= commands.length;
    return this.#timeout ?? (haveAllFailed ? 'a command that succeeds' : undefined);
  }

  /**
   * Calls `onEnd` after the last operation, or at a timeout. Faults may still be active then, until their duration has
   * passed.
   */
  start(onEnd: () => void): void {
    assert(this.#phases.length === 0, 'a script starts once');
    const { simulator, watch, nemesis } = this.#context;
    // Poll in the next microsecond, because the notification may come from inside an event handler.
    const wake = () => this.#pollBy(simulator.nowUs + 1);
    this.#onEnd = () => {
      for (const action of this.#planned.phases.flatMap(({ faults }) => faults))
        nemesis.stopRule(nemesis.rules.indexOf(action));
      onEnd();
    };
    watch.onEvent = wake;
    nemesis.onChange = wake;
    this.#beginNext();
  }

  #beginNext(): void {
    assert(this.#current === undefined, 'one phase runs at a time');
    assert(this.#timeout === undefined, 'no phase follows a timeout');
    const { simulator } = this.#context;
    assert(simulator.nowUs > (this.#phases.at(-1)?.earliestEndUs ?? -1), 'the phases of a script only advance');
    const plan = this.#nextPlan;
    if (plan === undefined) {
      assert(this.#faults.length === 0, 'no fault lasts through a phase that does not exist');
      simulator.schedule(Math.max(simulator.nowUs, this.lastStartUs), this.#onEnd);
      return;
    }
    const place = { test: this.#planned.name, phase: this.#phases.length + 1 };
    this.#faults = [
      ...this.#faults,
      ...plan.faults.map((action) => new ScriptFault(this.#context, action, place.phase)),
    ];
    const phase = new Phase(this.#context, { place, ...plan }, this.#faults, this.#record);
    this.#phases.push(phase);
    this.phaseStarts.push({ place, startUs: simulator.nowUs });
    this.#current = { phase, nextPollUs: Number.POSITIVE_INFINITY };
    this.#pollBy(phase.earliestEndUs);
  }

  get #nextPlan(): PhasePlan | undefined {
    return this.#planned.phases[this.#phases.length];
  }

  #pollBy(atUs: number): void {
    const current = this.#current;
    if (current === undefined || current.nextPollUs <= atUs) return;
    current.nextPollUs = atUs;
    this.#context.simulator.schedule(atUs, () => {
      if (this.#current !== current || current.nextPollUs !== atUs) return;
      current.nextPollUs = Number.POSITIVE_INFINITY;
      const state = current.phase.poll();
      if (state.name === 'waiting') this.#pollBy(state.nextPollUs);
      else if (state.name === 'timed-out') this.#timeOut(state.waitedFor);
      else this.#endPhase(current.phase);
    });
  }

  #endPhase(phase: Phase): void {
    assert(phase === this.#phases.at(-1), 'only the latest phase ends');
    const { simulator } = this.#context;
    const { traffic } = phase;
    this.#current = undefined;
    traffic.stopRetries();
    const isOver = ({ lastPhase }: ScriptFault) => lastPhase === this.#phases.length;
    for (const fault of this.#faults.filter(isOver)) fault.finish();
    this.#faults = this.#faults.filter((fault) => !isOver(fault));
    // If this phase had to slow down its requests, wait for the same backoff before the next phase. Otherwise the
    // system's rate limit would reject the next message too.
    const gapUs = traffic.isIdle && traffic.acknowledgedCount >= traffic.messageCount ? traffic.gapUs : 0;
    simulator.schedule(simulator.nowUs + Math.max(1, gapUs), () => this.#beginNext());
  }

  #timeOut(waitedFor: string): void {
    this.#current = undefined;
    this.#timeout = `${waitedFor} (phase ${this.#phases.length})`;
    for (const { traffic } of this.#phases) traffic.cancel();
    for (const fault of this.#faults) fault.finish();
    this.#onEnd();
  }
}

/**
 * Runs the tests of a scenario one after another, so that they share the boot and the final reads. The next test begins
 * when the system has recovered, even after a finding. If the system does not recover, the remaining tests are skipped.
 */

import { operationsOf, type TestPlan } from '../scenario/index.ts';
import { lostDataCounters } from '../simulator/index.ts';
import type { TimedOperation } from '../simulator/random/index.ts';
import { runCoroutine } from './coroutine.ts';
import { ChangeLog } from './counters/statistics.ts';
import { type AfterTestOptions, awaitTimeToHeal, recoverBetweenTests } from './recovery/after-test.ts';
import { Probes } from './recovery/probes.ts';
import type { TestResult } from './result.ts';
import type { ScriptContext } from './script/context.ts';
import { type PhaseStart, ScriptRun } from './script/script-run.ts';
import { ScriptWatch } from './script/watch.ts';
import { isRequest, ScriptedOperations } from './workload/scripted.ts';

export interface TestsOptions extends AfterTestOptions, Pick<ScriptContext, 'scenario' | 'nodeId'> {
  readonly tests: readonly TestPlan[];
}

/** A test that has begun. */
interface Begun extends TestPlan {
  readonly script: ScriptRun;
  readonly startUs: number;
  readonly faultsBefore: ReadonlyMap<string, number>;
  readonly failedCommandsBefore: number;
  slowestDeliveryUs: number;
  /** For each node that has lost power during the test, whether a message was in flight then. */
  readonly powerLosses: { readonly hasMetMessage: boolean }[];
  hasRecovered: boolean;
}

export class Tests {
  /** Counts the acknowledged edits, deletions and kicks, including those outside tests. */
  readonly changes: ChangeLog;
  /** How many tests have ended with a recovery before the first violation, so far as it shows during the run. */
  passedCount = 0;
  readonly #options: TestsOptions;
  readonly #begun: Begun[] = [];
  readonly #operations: TimedOperation[] = [];
  readonly #context: ScriptContext;
  #onEnd = () => {};

  constructor(options: TestsOptions) {
    this.#options = options;
    this.changes = new ChangeLog();
    options.checker.addObserver(this.changes);
    const { simulator, checker, scenario, tests, numbers } = options;
    const watch = new ScriptWatch(simulator);
    if (tests.length > 0) {
      watch.start(checker);
      checker.addObserver({ lostPower: () => this.#onPowerLoss() });
    }
    const { alphabet, reads, membership } = scenario.workload;
    const firstRead = reads + operationsOf(scenario).length + 1;
    const firstRequest = membership + scenario.operations.filter(isRequest).length + 1;
    const scripted = new ScriptedOperations({ numbers, alphabet, firstRead, firstRequest });
    this.#context = { ...options, watch, scripted, perform: this.#perform };
  }

  /** The operations so far, including the probe messages between tests, in order. Times are absolute virtual times. */
  get operations(): readonly TimedOperation[] {
    return this.#operations;
  }

  /**
   * The time by which the latest test's timed operations and faults so far were planned to begin. 0 if no test has
   * begun.
   */
  get lastStartUs(): number {
    return this.#begun.at(-1)?.script.lastStartUs ?? 0;
  }

  get latestName(): string | undefined {
    return this.#begun.at(-1)?.name;
  }

  get phaseStarts(): readonly PhaseStart[] {
    return this.#begun.flatMap(({ script }) => script.phaseStarts);
  }

  /** Returns the results of the tests that have begun. */
  results(): readonly TestResult[] {
    const { simulator, diagnosis } = this.#options;
    return this.#begun.map(({ name, startUs, faultsBefore, failedCommandsBefore, ...outcome }, index) => {
      const next = this.#begun[index + 1];
      const faultsAfter = next?.faultsBefore ?? simulator.counters.all;
      const counts = Array.from(
        faultsAfter,
        ([fault, count]) => [fault, count - (faultsBefore.get(fault) ?? 0)] as const,
      );
      const faults = new Map(counts.filter(([, count]) => count > 0));
      const rejected = this.#countRejected(startUs, next?.startUs ?? Number.POSITIVE_INFINITY);
      const failedCommands = (next?.failedCommandsBefore ?? diagnosis.failedCommandCount()) - failedCommandsBefore;
      const { slowestDeliveryUs, hasRecovered } = outcome;
      const waitedFor = outcome.script.waitedFor(failedCommands) ?? null;
      const hasHarmlessPowerLoss = hasMetNothing(outcome.powerLosses, faults);
      return { name, startUs, faults, rejected, waitedFor, hasHarmlessPowerLoss, slowestDeliveryUs, hasRecovered };
    });
  }

  onLatency(latencyUs: number): void {
    const latest = this.#begun.at(-1);
    if (latest !== undefined) latest.slowestDeliveryUs = Math.max(latest.slowestDeliveryUs, latencyUs);
  }

  /** Calls `onEnd` after the last test, or after a test from which the system does not recover. */
  start(onEnd: () => void): void {
    this.#onEnd = onEnd;
    this.#beginNext();
  }

  /**
   * Called when probe messages have got through after all faults have ended. That counts as the recovery from the last
   * test.
   */
  onRecovered(): void {
    const last = this.#begun[this.#options.tests.length - 1];
    if (last !== undefined) last.hasRecovered = true;
  }

  #onPowerLoss(): void {
    const { awaited } = this.#options.checker.history.pendingMessages();
    this.#begun.at(-1)?.powerLosses.push({ hasMetMessage: awaited.length > 0 });
  }

  #countRejected(fromUs: number, untilUs: number): number {
    const { messages } = this.#options.checker.messages;
    const isRejected = ({ operation }: TimedOperation) =>
      operation.kind === 'broadcast' &&
      !operation.isProbe &&
      messages.get(operation.message.id)?.outcome === 'rejected';
    return this.#operations.filter(({ atUs }) => fromUs <= atUs && atUs < untilUs).filter(isRejected).length;
  }

  #beginNext(): void {
    const { simulator, diagnosis, tests } = this.#options;
    const planned = tests[this.#begun.length];
    if (planned === undefined) {
      this.#onEnd();
      return;
    }
    const startUs = simulator.nowUs;
    const faultsBefore = new Map(simulator.counters.all);
    const begun = {
      ...planned,
      script: new ScriptRun(this.#context, planned),
      startUs,
      faultsBefore,
      failedCommandsBefore: diagnosis.failedCommandCount(),
      slowestDeliveryUs: 0,
      powerLosses: [],
      hasRecovered: false,
    };
    this.#begun.push(begun);
    begun.script.start(() => this.#recover(begun));
  }

  readonly #perform = (node: number, operation: TimedOperation['operation']): boolean => {
    this.#operations.push({ atUs: this.#options.simulator.nowUs, node, operation });
    return this.#options.requests.perform(node, operation);
  };

  #recover(begun: Begun): void {
    const options = this.#options;
    const { simulator, tests } = options;
    if (this.#begun.length === tests.length) {
      runCoroutine(simulator, awaitTimeToHeal(options), this.#onEnd);
      return;
    }
    const requests = { perform: this.#perform };
    const createProbes = () => new Probes({ ...options, requests });
    runCoroutine(simulator, recoverBetweenTests(options, createProbes), (hasRecovered) => {
      begun.hasRecovered = hasRecovered;
      const { messages } = options.checker;
      if (hasRecovered && !messages.hasViolation && !messages.queries.hasDeclaredLosses) this.passedCount++;
      if (hasRecovered) this.#beginNext();
      else this.#onEnd();
    });
  }
}

function hasMetNothing(powerLosses: Begun['powerLosses'], faults: TestResult['faults']): boolean {
  const hasMetData = faults.has('kept-sector') || lostDataCounters.some((name) => faults.has(name));
  return powerLosses.length > 0 && !hasMetData && powerLosses.every(({ hasMetMessage }) => !hasMetMessage);
}

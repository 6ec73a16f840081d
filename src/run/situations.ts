/**
 * Runs the situations of a scenario one after another, so that they share the boot and the audit. Each goes through
 * these steps:
 *
 * 1. Its operations and faults happen, and the faults end by themselves.
 * 2. All pending messages arrive, without the help of new ones.
 * 3. Probes get through.
 *
 * This file judges nothing. If a situation does not recover soon, no further one begins, and the end of the run decides.
 */
import { allowsMissedMessages } from '../contract/guarantees.ts';
import type { TimedOperation } from '../simulator/random/index.ts';
import { awaitsOversized, findOversized } from './facts/size-limit.ts';
import type { Nemesis } from './nemesis/nemesis.ts';
import type { RecoveryContext } from './recovery/context.ts';
import { Probes } from './recovery/probes.ts';
import type { SituationResult } from './result.ts';
import type { PlannedSituation } from './setup/run-setup.ts';

export interface SituationsOptions extends RecoveryContext {
  readonly nemesis: Nemesis;
  readonly situations: readonly PlannedSituation[];
  /** The scenario's `deadlines.delivery`. */
  readonly latencyLimitUs: number;
  readonly maxVirtualUs: number;
}

/** The interval between two polls grows with the wait. */
const minPollIntervalUs = 20_000;

/** A wait without progress ends at `heal.within`, or once it has taken this time and this many events. */
const patience = { us: 10_000_000, events: 4_000 };

/** A situation that has begun. */
interface Begun extends PlannedSituation {
  readonly startUs: number;
  readonly faultsBefore: ReadonlyMap<string, number>;
  slowestDeliveryUs: number;
  hasRecovered: boolean;
}

export class Situations {
  readonly #options: SituationsOptions;
  readonly #begun: Begun[] = [];
  readonly #operations: TimedOperation[] = [];
  #faultsBeforeTraffic: ReadonlyMap<string, number> | undefined;
  /** Of the latest situation, once its messages have arrived. */
  #probes: Probes | undefined;
  #onEnd = () => {};

  constructor(options: SituationsOptions) {
    this.#options = options;
    options.checker.addObserver({
      outcome: (_node, _room, _message, outcome) => {
        if (outcome === 'accepted') this.#onTraffic();
      },
    });
  }

  /** The operations so far, with the probes between them, in order. Times are those of the simulator. */
  get operations(): readonly TimedOperation[] {
    return this.#operations;
  }

  /** The time by which all that has begun was planned to begin. 0 without situations. */
  get lastStartUs(): number {
    const latest = this.#begun.at(-1);
    return latest === undefined ? 0 : latest.startUs + latest.lastStartUs;
  }

  /** The counts of faults at the run's first confirmation or delivery. A run with one situation has these too. */
  get faultsBeforeTraffic(): ReadonlyMap<string, number> {
    return this.#faultsBeforeTraffic ?? new Map(this.#options.simulator.counters.all);
  }

  get awaitsProbes(): boolean {
    return (this.#probes?.waitingCount ?? 0) > 0;
  }

  /** Of the situations that have begun. */
  results(): readonly SituationResult[] {
    return this.#begun.map(({ name, startUs, faultsBefore, slowestDeliveryUs, hasRecovered }, index) => {
      const faultsAfter = this.#begun[index + 1]?.faultsBefore ?? this.#options.simulator.counters.all;
      const counts = Array.from(
        faultsAfter,
        ([fault, count]) => [fault, count - (faultsBefore.get(fault) ?? 0)] as const,
      );
      const faults = new Map(counts.filter(([, count]) => count > 0));
      const refused = this.#countRefused(startUs, this.#begun[index + 1]?.startUs ?? Number.POSITIVE_INFINITY);
      return { name, startUs, faults, refused, slowestDeliveryUs, hasRecovered };
    });
  }

  onLatency(latencyUs: number): void {
    this.#onTraffic();
    const latest = this.#begun.at(-1);
    if (latest !== undefined) latest.slowestDeliveryUs = Math.max(latest.slowestDeliveryUs, latencyUs);
  }

  /** Calls `onEnd` after the last situation, or after one that does not recover. */
  start(onEnd: () => void): void {
    this.#onEnd = onEnd;
    this.#beginNext();
  }

  #countRefused(fromUs: number, untilUs: number): number {
    const { messages } = this.#options.checker.messages;
    const isRefused = ({ operation }: TimedOperation) =>
      operation.kind === 'broadcast' && !operation.isProbe && messages.get(operation.message.id)?.outcome === 'refused';
    return this.#operations.filter(({ atUs }) => fromUs <= atUs && atUs < untilUs).filter(isRefused).length;
  }

  #onTraffic(): void {
    this.#faultsBeforeTraffic ??= this.faultsBeforeTraffic;
  }

  #beginNext(): void {
    const { simulator, nemesis, situations } = this.#options;
    const planned = situations[this.#begun.length];
    // The excuse of an oversized message would weaken all later situations.
    if (planned === undefined || findOversized(this.#options) !== undefined) {
      this.#onEnd();
      return;
    }
    const startUs = simulator.nowUs;
    const faultsBefore = new Map(simulator.counters.all);
    const begun = { ...planned, startUs, faultsBefore, slowestDeliveryUs: 0, hasRecovered: false };
    this.#begun.push(begun);
    nemesis.startSituation(planned.name, planned.lastStartUs);
    this.#scheduleFrom(0, begun);
  }

  #scheduleFrom(index: number, begun: Begun): void {
    const { simulator } = this.#options;
    const timed = begun.operations[index];
    simulator.schedule(begun.startUs + (timed?.atUs ?? begun.lastStartUs), () => {
      if (timed === undefined) {
        this.#recover(begun);
        return;
      }
      if (!this.#isForConsumer(timed)) this.#perform(timed.node, timed.operation);
      this.#scheduleFrom(index + 1, begun);
    });
  }

  /** Before the first run, `chaos` cannot know which clients send. If none does, the run reports that mistake. */
  #isForConsumer({ node, operation }: TimedOperation): boolean {
    const { simulator, clients } = this.#options;
    const canSend = (client: number) => simulator.node(client).handles('broadcast');
    return operation.kind === 'broadcast' && !canSend(node) && clients.some(canSend);
  }

  readonly #perform = (node: number, operation: TimedOperation['operation']): void => {
    this.#operations.push({ atUs: this.#options.simulator.nowUs, node, operation });
    this.#options.requests.perform(node, operation);
  };

  #recover(begun: Begun): void {
    const { simulator, nemesis, checker, heal, guarantees, latencyLimitUs } = this.#options;
    let probes: Probes | undefined;
    let progress = { count: -1, atUs: 0, event: 0 };
    let faultsEndUs = simulator.nowUs;
    const poll = () => {
      const { nowUs, events } = simulator;
      const count = checker.messages.progress.workload;
      if (nemesis.hasActiveFaults) faultsEndUs = nowUs;
      if (nemesis.hasActiveFaults || count > progress.count) progress = { count, atUs: nowUs, event: events };
      const stalledUs = nowUs - progress.atUs;
      const isOutOfPatience = stalledUs >= patience.us && events - progress.event >= patience.events;
      const isSettled = !nemesis.hasActiveFaults && this.#isSettled();
      if (this.#hasFailed() || isOutOfPatience || stalledUs >= heal.withinUs || this.#isLate()) {
        probes?.cancel();
        this.#onEnd();
      } else if (isSettled && probes?.waitingCount === 0) {
        probes.cancel();
        begun.hasRecovered = true;
        // Within the latency limit, a fault would excuse the losses of the next situation.
        const mayExcuse =
          simulator.counters.all.size > 0 && (allowsMissedMessages(guarantees) || !guarantees.persisted);
        simulator.schedule(Math.max(nowUs, mayExcuse ? faultsEndUs + latencyLimitUs : 0), () => this.#beginNext());
      } else {
        if (isSettled) {
          probes ??= new Probes(
            { ...this.#options, requests: { perform: this.#perform } },
            `probe${this.#begun.length}`,
          );
          this.#probes = probes;
          probes.send(0, heal.withinUs);
        }
        simulator.schedule(nowUs + Math.max(minPollIntervalUs, Math.floor((nowUs - begun.startUs) / 50)), poll);
      }
    };
    poll();
  }

  /** Whether no node is about to start, and no message is pending. */
  #isSettled(): boolean {
    const { simulator, checker } = this.#options;
    const isStarting = simulator.participants.some(
      ({ id, retired, isTerminating, spec: { program } }) =>
        isTerminating ||
        simulator.nodeControl.startsBy(id, Number.MAX_SAFE_INTEGER) ||
        (!retired && program?.readyCheck !== undefined && !program.isReady),
    );
    if (isStarting || awaitsOversized(checker, simulator.nowUs)) return false;
    return checker.history.pendingFinding() === undefined;
  }

  /** The faults take their whole time, also after a finding: that finding may be waived. */
  #hasFailed(): boolean {
    const { checker, nemesis } = this.#options;
    if (nemesis.hasActiveFaults) return false;
    // A message that may still arrive has no event that proves a violation.
    return checker.hasViolation || checker.history.pendingFinding()?.seq !== undefined;
  }

  /** The last third of the run's time is kept for its end. */
  #isLate(): boolean {
    return this.#options.simulator.nowUs * 3 > this.#options.maxVirtualUs * 2;
  }
}

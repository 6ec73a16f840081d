/**
 * A builder for the script of one test: its phases, operations and faults, and the setup that they need. A script
 * contains no measured times. It waits for events instead, and spaces its messages in round trips. The builder keeps
 * each value within the scenario's limits and fault model.
 */

import { assert } from '../../base/assert.ts';
import { itemAt, lastOf } from '../../base/lists.ts';
import type { Model } from '../../contract/index.ts';
import { completeAction, lengthOf, type PartialAction, withLength } from '../../scenario/faults/action.ts';
import { type FaultAction, kindOf } from '../../scenario/faults/index.ts';
import { type Alphabet, awaitsOwnMessages, type PhaseEnd, type Range } from '../../scenario/index.ts';
import type { RacePlan } from '../../scenario/race.ts';
import type { EventPattern } from '../../scenario/values/targets.ts';
import { exactly } from '../../scenario/values/units.ts';
import type { UnsyncedLoss } from '../../simulator/index.ts';

export const crashVerbs: readonly FaultAction['verb'][] = ['crash', 'power-loss'];

/** A triggered fault starts `waitTrips` round trips after the `nth` occurrence of `event`. */
export interface Trigger {
  readonly event: EventPattern;
  readonly nth: number;
  readonly waitTrips?: number;
}

/** A time within a phase: `atUs` microseconds plus `trips` round trips after the phase starts. */
export interface ScriptTime {
  /** The phase's number, counted from 1. */
  readonly phase: number;
  readonly atUs: number;
  readonly trips: number;
}

/** One phase of a test. `atUs` and `trips` give its minimum duration, and `until` is the event that ends it. */
export interface ScriptPhase extends ScriptTime {
  readonly until?: PhaseEnd | undefined;
  /** After this time without progress, the script stops waiting for `until` and continues. */
  readonly patienceUs?: number | undefined;
  readonly race?: RacePlan;
}

export interface TimedFault extends ScriptTime {
  readonly fault: FaultAction;
  /** Names the fault in place of its target. */
  readonly subject?: string | undefined;
  /** The fault lasts at least until the end of the phase with this number. */
  readonly through?: number | undefined;
  /**
   * The event that starts the fault. Events are counted from `atUs`, or from the first boot if `isInStartup`. Without
   * `windowUs`, the phase keeps sending messages until the event happens.
   */
  readonly trigger: (Trigger & { readonly windowUs?: number; readonly isInStartup?: true }) | undefined;
  /** Whether the test counts as carried out even if this fault never happens. */
  readonly isOptional: boolean;
}

export interface Sender {
  readonly client: string;
  readonly room: string;
}

export interface Broadcasts extends Sender, Required<Omit<Series, 'alphabet' | 'isLoad' | 'isUnderLoad'>> {
  readonly kind: 'broadcast';
  readonly alphabet: Alphabet | undefined;
  readonly isUnderLoad?: true | undefined;
  /** Names a single message, so that a later edit or deletion can refer to it. */
  readonly name?: string;
}

export type MessageChange = 'edit' | 'delete';

type Request =
  | ({ readonly kind: 'join' | 'leave' } & Sender)
  | { readonly kind: MessageChange; readonly client: string; readonly name: string }
  | ({ readonly kind: 'kick'; readonly member: string } & Sender)
  | { readonly kind: 'command'; readonly node: string; readonly name: string };

export type ScriptOperation = ScriptTime & (Broadcasts | Request);

/** Describes the messages that each sender sends in a row. By default they are short, and one round trip apart. */
export interface Series {
  readonly count?: number;
  readonly everyUs?: number;
  readonly everyTrips?: number;
  readonly sizeBytes?: number;
  readonly alphabet?: Alphabet | undefined;
  /**
   * The test depends on the number of messages, so the series is not shortened if all senders are browser clients. If
   * other clients send too, a browser client still sends at most `maxSeriesOfPage.besidePlain` messages.
   */
  readonly isLoad?: true;
  /** The sends may fail without a fault, for example at a rate limit. */
  readonly isUnderLoad?: true | undefined;
}

/** How a test's setup differs from the default setup. Tests can share a run only if these values are equal. */
export interface World {
  readonly rooms?: readonly string[];
  /** The number of clients, including virtual users. Default: one per program instance. */
  readonly clients?: number;
  /** The most by which a clock is off. */
  readonly skewUs?: number;
}

export interface ScriptOptions {
  /** The factor by which the script stretches all waits that are measured in round trips. */
  readonly pace: number;
  readonly sizeBytes: number;
  /** The unsynced changes that the script's first power loss takes. */
  readonly firstLoss: UnsyncedLoss;
  /** The names of the clients that run in a browser. */
  readonly pages: readonly string[];
  readonly model: Pick<Model, 'failures'>;
  readonly limits: { readonly sizeBytes: Range; readonly absenceUs: number; readonly clockStepUs: number };
}

/** The minimum duration of a fault, because a link cannot change its state more often. */
const minFaultUs = 1_000;

/**
 * The maximum number of messages that a browser client sends in a row. The limit is lower (`besidePlain`) if a
 * non-browser client also sends, because that client can supply most of the traffic.
 */
const maxSeriesOfPage = { besidePlain: 4, alone: 10 };

/** Round trips to wait after the last delivery, because acknowledgements and writes may still be in progress. */
const settleTrips = 4;

export class Script {
  operations: ScriptOperation[] = [];
  readonly faults: TimedFault[] = [];
  world: World = {};
  /**
   * Where the test may stand in a run. It must be `last` if it changes the system permanently, or may make later
   * tests fail or cost more. It runs `alone` if it needs the run's first boot or tries messages that may be too large.
   */
  placeInRun: 'any' | 'last' | 'alone' = 'any';
  /** Whether the test must be the first of its run, and gets no warm-up messages. */
  needsEmptyHistory = false;
  /** Whether the test's load or silence would push the messages of earlier tests out of a limited history. */
  displacesHistory = false;
  /** Whether the test sends large messages that the service may reject. */
  triesSizes = false;
  /** The time that the script spends in `keepSilent`, which is cheaper to simulate than an outage. */
  silentUs = 0;
  #phases: ScriptPhase[] = [];
  /** The script's current time, at which the next operation or fault is added. */
  #now: ScriptTime = { phase: 1, atUs: 0, trips: 0 };
  readonly #options: ScriptOptions;
  readonly #silentClients = new Set<string>();
  #trigger: TimedFault['trigger'];
  #isOptional = false;
  #loss: UnsyncedLoss | undefined;
  #namedCount = 0;

  constructor(options: ScriptOptions) {
    this.#options = options;
  }

  /** An empty script with the same limits. */
  draft(): Script {
    return new Script(this.#options);
  }

  get now(): ScriptTime {
    return this.#now;
  }

  get phases(): readonly ScriptPhase[] {
    return this.#hasOpenEntries || this.#now.atUs > 0 ? [...this.#phases, this.#now] : this.#phases;
  }

  /** An estimate of the time by which the last operation has happened, and the last fault has ended. */
  get endUs(): number {
    const startsUs = this.phaseStartsUs();
    const startOf = ({ phase }: ScriptTime) => itemAt(startsUs, phase - 1);
    return Math.max(
      lastOf(startsUs),
      ...this.operations.map((operation) => startOf(operation) + endOfOperation(operation)),
      ...this.faults.map((fault) => startOf(fault) + endOfFault(fault)),
    );
  }

  /**
   * Returns the start time of each phase, followed by the end of the last, assuming that the system responds instantly.
   */
  phaseStartsUs(): readonly number[] {
    const startsUs = [0];
    let faultsEndUs = 0;
    for (const { phase, atUs, until } of this.phases) {
      const startUs = lastOf(startsUs);
      const faults = this.faults.filter((each) => each.phase === phase);
      const entries = [...faults, ...this.operations.filter((each) => each.phase === phase)];
      faultsEndUs = Math.max(faultsEndUs, ...faults.map((fault) => startUs + endOfFault(fault)));
      const endUs = startUs + Math.max(atUs, ...entries.map((entry) => entry.atUs));
      const awaitsFaults = until === 'healed' || typeof until === 'object';
      startsUs.push(awaitsFaults ? Math.max(endUs, faultsEndUs) : endUs);
    }
    return startsUs;
  }

  /** The time from now until the faults and operations of this phase are over. */
  get restUs(): number {
    const isOpen = ({ phase }: ScriptTime) => phase === this.#now.phase;
    const endsUs = [
      ...this.operations.filter(isOpen).map(endOfOperation),
      ...this.faults.filter(isOpen).map(endOfFault),
    ];
    return Math.max(this.#now.atUs, ...endsUs) - this.#now.atUs;
  }

  get #hasOpenEntries(): boolean {
    const isOpen = ({ phase }: ScriptTime) => phase === this.#now.phase;
    return this.operations.some(isOpen) || this.faults.some(isOpen);
  }

  /** Advances the script's time by `us`, capped at the scenario's longest allowed pause (`limits.absence`). */
  wait(us: number): void {
    this.#now = { ...this.#now, atUs: this.#now.atUs + Math.ceil(Math.min(us, this.#options.limits.absenceUs)) };
  }

  /** Like `wait`, for a time without any fault or message. */
  keepSilent(us: number): void {
    this.silentUs += Math.min(us, this.#options.limits.absenceUs);
    this.wait(us);
  }

  waitTrips(trips: number): void {
    this.#now = { ...this.#now, trips: this.#now.trips + trips * this.#options.pace };
  }

  /**
   * Closes the current phase of the test script. In a run, the phase ends once its faults have affected some traffic
   * and the event `until` has happened.
   */
  until(until: PhaseEnd | undefined, patienceUs?: number): void {
    this.#phases.push(this.#withPossibleEnd({ ...this.#now, until, patienceUs }));
    this.#now = { phase: this.#phases.length + 1, atUs: 0, trips: 0 };
  }

  /** Adds a phase that consists of this race. */
  race(race: RacePlan): void {
    this.nextPhase();
    this.#phases.push({ ...this.#now, race });
    this.#now = { phase: this.#phases.length + 1, atUs: 0, trips: 0 };
  }

  get races(): readonly RacePlan[] {
    return this.#phases.flatMap(({ race }) => race ?? []);
  }

  /** Starts a new phase, unless the current one is still empty. */
  nextPhase(): void {
    if (this.#hasOpenEntries || this.#now.atUs + this.#now.trips > 0) this.until(undefined);
  }

  /** Makes every fault optional, and lets each phase stop waiting for its end event after `patienceUs`. */
  relax(patienceUs: number): void {
    if (this.#hasOpenEntries) this.nextPhase();
    this.#phases = this.#phases.map((phase) => ({ ...phase, patienceUs: phase.patienceUs ?? patienceUs }));
    for (const [index, fault] of this.faults.entries()) this.faults[index] = { ...fault, isOptional: true };
  }

  /** Starts a series of messages from each sender. The series may continue after the current phase has ended. */
  send(all: readonly Sender[], series: Series = {}): void {
    const senders = all.filter(({ client }) => !this.#silentClients.has(client));
    const { count: wanted = 1, everyUs = 0, everyTrips = series.everyUs === undefined ? 1 : 0, alphabet } = series;
    const message = { sizeBytes: this.#sizeWithinLimits(series.sizeBytes), alphabet, isUnderLoad: series.isUnderLoad };
    for (const sender of senders) {
      const count = Math.min(wanted, this.#maxCountOf(sender, senders, series));
      // If the series was shortened, space its messages further apart so that it takes the same time.
      const stretch = wanted / count;
      const spacing = {
        count,
        everyUs: Math.ceil(everyUs * stretch),
        everyTrips: everyTrips * stretch * this.#options.pace,
      };
      this.operations.push({ ...this.#now, ...spacing, ...sender, kind: 'broadcast', ...message });
    }
  }

  /**
   * Returns how many messages of a series the sender may send, which is limited for a browser client. Its simulated
   * user waits for each acknowledgement, and so sends at most one message per round trip. A faster series is cut to the
   * messages that fit into its duration.
   */
  #maxCountOf(sender: Sender, senders: readonly Sender[], { count = 1, everyTrips = 1, isLoad }: Series): number {
    const isPage = ({ client }: Sender) => this.#options.pages.includes(client);
    if (!isPage(sender)) return Number.POSITIVE_INFINITY;
    if (!senders.every(isPage)) return maxSeriesOfPage.besidePlain;
    return isLoad ? count : Math.min(Math.ceil(count * everyTrips) || count, maxSeriesOfPage.alone);
  }

  /** Sends one message, and returns a name by which a later edit or deletion can refer to it. */
  sendNamed(
    { client, room }: Sender,
    { sizeBytes, alphabet }: Partial<Pick<Broadcasts, 'sizeBytes' | 'alphabet'>> = {},
    name = `m${++this.#namedCount}`,
  ): string {
    const message = {
      count: 1,
      everyUs: 0,
      everyTrips: 0,
      sizeBytes: this.#sizeWithinLimits(sizeBytes),
      alphabet,
      name,
    };
    this.operations.push({ ...this.#now, kind: 'broadcast', client, room, ...message });
    return name;
  }

  /** Whether the message is larger than usual, or has special characters. */
  isSpecial({ sizeBytes, alphabet }: Pick<Broadcasts, 'sizeBytes' | 'alphabet'>): boolean {
    return sizeBytes > this.#sizeWithinLimits() || alphabet !== undefined;
  }

  #sizeWithinLimits(wanted = this.#options.sizeBytes): number {
    const { min, max } = this.#options.limits.sizeBytes;
    return Math.max(min, Math.min(max, wanted));
  }

  /** Begins a series of messages that lasts for `spanUs`. */
  spread(senders: readonly Sender[], count: number, spanUs: number): void {
    this.send(senders, { count, everyUs: Math.min(spanUs, this.#options.limits.absenceUs) / count });
  }

  /**
   * Sends a series of messages from each sender, and ends the phase when they have been delivered. Then waits a few
   * more round trips.
   */
  talk(senders: readonly Sender[], series: Series = {}, patienceUs?: number): void {
    if (this.#hasOpenEntries) this.nextPhase();
    this.send(senders, series);
    this.until('delivered', patienceUs);
    this.waitTrips(settleTrips);
  }

  /**
   * Removes the client's messages from this script, and ignores its later sends. Use this for a client that is outside
   * the room at some point, because a service need not answer a non-member.
   */
  silence(client: string): void {
    this.#silentClients.add(client);
    this.operations = this.operations.filter((each) => !isAboutMessage(each) || each.client !== client);
    this.#phases = this.#phases.map((phase) => this.#withPossibleEnd(phase));
  }

  /**
   * Drops the phase's end condition if it waits for messages that the phase never sends. That happens if `silence` has
   * removed all its senders.
   */
  #withPossibleEnd(phase: ScriptPhase): ScriptPhase {
    const isVoid = awaitsOwnMessages(phase.until) && this.operations.every((each) => each.phase !== phase.phase);
    return isVoid ? { ...phase, until: undefined } : phase;
  }

  request(request: Request): void {
    this.operations.push({ ...this.#now, ...request });
  }

  /** Begins a fault. With a `subject`, it keeps its id in a script that has another target. */
  fault(fault: PartialAction, subject?: string): void {
    const timing = { ...this.#now, trigger: this.#trigger, isOptional: this.#isOptional };
    const isPermanent = this.#options.model.failures === 'crash-stop' && crashVerbs.includes(fault.verb);
    const action = completeAction(isPermanent ? { ...fault, forUs: Number.POSITIVE_INFINITY } : fault);
    this.faults.push({ fault: this.#withinLimits(this.#withLoss(action)), subject, ...timing });
    if (isPermanent) this.endRun();
  }

  /**
   * A change that survives a power loss is durable from then on, so a mild first loss would disarm all later ones. But
   * a power loss that interrupts a step stays random, because it looks for changes that survive only in part.
   */
  #withLoss(fault: FaultAction): FaultAction {
    if (fault.verb !== 'power-loss') return fault;
    const isFirst = this.faults.every((earlier) => earlier.fault.verb !== 'power-loss');
    const isAtStep = this.#trigger !== undefined && this.#trigger.waitTrips === undefined;
    const loses = this.#loss ?? (isFirst && !isAtStep ? this.#options.firstLoss : 'some');
    return loses === 'some' ? fault : { ...fault, loses };
  }

  /** The power losses that `write` adds take these unsynced changes. */
  losing(loss: UnsyncedLoss, write: () => void): void {
    this.#loss = loss;
    write();
    this.#loss = undefined;
  }

  /**
   * Calls `begin`, which adds faults, and then `during`, which adds phases. The faults stay active at least until the
   * end of the last phase that `during` closes.
   */
  keep(begin: () => void, during: () => void): void {
    const release = this.keepFrom(begin);
    during();
    release();
  }

  /** Like `keep`, for faults that overlap. They last through the phases that close before the result is called. */
  keepFrom(begin: () => void): () => void {
    const first = this.faults.length;
    begin();
    const end = this.faults.length;
    return () => {
      for (let index = first; index < end; index++) {
        const timed = itemAt(this.faults, index);
        assert(timed.phase <= this.#phases.length, 'a fault is kept through its own phase');
        if (canBeKept(timed.fault)) this.faults[index] = { ...timed, through: this.#phases.length };
      }
    };
  }

  /** Starts a new phase. The faults that `write` adds start when the trigger event happens. */
  after(trigger: Trigger & { readonly windowUs?: number }, write: () => void): void {
    this.nextPhase();
    this.#trigger = trigger;
    write();
    this.#trigger = undefined;
  }

  /** The faults that `write` adds are triggered by an event during the first boot. */
  inStartup(trigger: Trigger, write: () => void): void {
    this.placeInRun = 'alone';
    this.#trigger = { ...trigger, isInStartup: true };
    write();
    this.#trigger = undefined;
  }

  /** The faults that `write` adds are optional: the test counts as carried out even if they never happen. */
  optional(write: () => void): void {
    const wasOptional = this.#isOptional;
    this.#isOptional = true;
    write();
    this.#isOptional = wasOptional;
  }

  /** Makes this test the last one in its run. */
  endRun(): void {
    if (this.placeInRun === 'any') this.placeInRun = 'last';
  }

  /**
   * Calls `write` with the script's time set to the given time, and restores the time afterwards. `write` may wait, but
   * must not close a phase.
   */
  at({ phase, atUs, trips }: ScriptTime, write: () => void): void {
    const now = this.#now;
    const phaseCount = this.#phases.length;
    this.#now = { phase, atUs: Math.ceil(atUs), trips };
    write();
    assert(this.#phases.length === phaseCount, 'entries at another time end no phase');
    this.#now = now;
  }

  later(us: number, write: () => void): void {
    this.at({ ...this.#now, atUs: this.#now.atUs + us }, write);
  }

  #withinLimits(fault: FaultAction): FaultAction {
    const { absenceUs, clockStepUs } = this.#options.limits;
    if (fault.verb === 'clock-step') return { ...fault, by: exactly(Math.min(fault.by.max, clockStepUs)) };
    return withLength(fault, ({ max }) => exactly(Math.max(minFaultUs, Math.min(Math.ceil(max), absenceUs))));
  }
}

/** Whether the operation sends, edits or deletes a message. */
export function isAboutMessage(operation: ScriptOperation): operation is ScriptOperation & { readonly client: string } {
  return operation.kind === 'broadcast' || operation.kind === 'edit' || operation.kind === 'delete';
}

function canBeKept(fault: FaultAction): boolean {
  return lengthOf(fault) !== undefined && !kindOf(fault).hasFixedLength;
}

function endOfOperation(operation: ScriptOperation): number {
  return operation.atUs + (operation.kind === 'broadcast' ? (operation.count - 1) * operation.everyUs : 0);
}

/** Returns when the fault ends, measured from the start of its phase and assuming that its trigger fires at once. */
export function endOfFault({ atUs, fault }: TimedFault): number {
  return atUs + (lengthOf(fault)?.max ?? 0);
}

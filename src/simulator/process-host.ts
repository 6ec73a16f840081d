/**
 * The host of a process: clocks, randomness, packets, timers, disk and observations. Each observation is validated,
 * added to the digest, and passed on.
 */
import type { ErrorOrigin } from '../contract/finding-key.ts';
import {
  type AnyPacket,
  type Disk,
  type Host,
  type ListChange,
  type Message,
  type NodeId,
  type ObservationName,
  type Observer,
  type Outcome,
  observations,
  type RoomId,
  withPromises,
} from '../contract/index.ts';
import type { RunDigest } from './digest/digest.ts';
import { hashAppend, hashMessages, hashString } from './digest/value-hash.ts';
import type { EventLog, RunObserver } from './engine/event-log.ts';
import type { EventQueue } from './engine/event-queue.ts';
import type { EffectKind } from './engine/trace.ts';
import type { FailureDetector } from './failure-detector.ts';
import type { Holds } from './holds.ts';
import type { Transport } from './network/transport.ts';
import type { HandlerRunner } from './nodes/handler-runner.ts';
import type { SimNode } from './nodes/node.ts';
import { isValidDelivery, type ObservationValidator } from './nodes/observations.ts';
import { ProcessTimers, type Timers } from './nodes/timers.ts';
import { type Decision, type Decisions, hashText } from './random/index.ts';
import { RandomSequence } from './runtime/random-sequence.ts';
import type { CodeScope, ScopeProcess } from './runtime/scope.ts';
import { HostMisuse } from './sandbox/guard.ts';

/** The parts of the simulator that all hosts share. */
export interface SimulatorServices {
  readonly queue: EventQueue;
  readonly log: EventLog;
  readonly runner: HandlerRunner;
  readonly transport: Transport;
  readonly timers: Timers;
  readonly decisions: Decisions;
  readonly validator: ObservationValidator;
  readonly detector: FailureDetector | undefined;
  readonly assumesDetector: boolean;
  readonly holds: Holds;
}

/**
 * The `Host` of one process. It also takes the observations itself, so that a delivery costs no extra object. Every
 * call is rejected unless this process is handling an event.
 *
 * After a crash inside a handler, the host ignores the sends, disk calls and reports of the rest of that handler. An
 * exception would not stop the handler, which can catch it.
 *
 * Its methods are not bound. A protocol or a machine gets it through `viewOfHost`.
 */
export class ProcessHost implements Host<AnyPacket>, Observer, CodeScope, ScopeProcess {
  // First the fields that each delivery reads, so that they share a cache line.
  readonly id: NodeId;
  readonly #parts: SimulatorServices;
  readonly #mayReportDelivered: boolean;
  readonly #digest: RunDigest;
  readonly #observer: RunObserver;
  readonly observe: Observer = this;
  readonly #mayReportApplied: boolean;
  readonly #node: SimNode;
  readonly #timers: ProcessTimers;
  readonly #drawCounts = new Map<string, number>();
  /**
   * The incarnation that `#drawCounts` belongs to. A node that runs a program keeps its host when the program restarts.
   */
  #drawIncarnation = 0;
  /** Created on first use: most clients never touch their disk. */
  #disk?: Disk;
  #sequences?: Map<string, RandomSequence>;

  constructor(node: SimNode, parts: SimulatorServices) {
    this.id = node.id;
    this.#node = node;
    this.#parts = parts;
    this.#observer = parts.log.observer;
    this.#digest = parts.log.digest;
    this.#mayReportDelivered = parts.validator.isAllowed(node.id, 'delivered');
    this.#mayReportApplied = parts.validator.isAllowed(node.id, 'applied');
    this.#timers = new ProcessTimers(node, parts.timers);
    node.timers = this.#timers;
  }

  get assumesDetector(): boolean {
    return this.#parts.assumesDetector;
  }

  get process(): ScopeProcess {
    return this;
  }

  get nodeName(): string {
    return this.#node.name;
  }

  get isAlive(): boolean {
    return this.#node.host === this;
  }

  /** One keyed decision seeds the sequence, so its n-th number depends on no other node and no other name. */
  randomSequence(name: string): RandomSequence {
    this.#sequences ??= new Map();
    return this.#sequences.getOrInsertComputed(name, () => {
      const word = this.#parts.decisions.word(this.nextDraw('random', name));
      return new RandomSequence(word, hashText(`${this.#node.name} ${this.#node.incarnation} ${name}`));
    });
  }

  addTimer(name: string, delayUs: number, fire: () => void): () => void {
    return this.#timers.add(name, delayUs, fire);
  }

  get disk(): Disk {
    this.#disk ??= withPromises(
      this.#node.disk.processDisk(this.#node.incarnation, {
        check: (call) => this.#check(`disk.${call}`),
        passCrashPoint: () => this.#passCrashPoint('disk call'),
      }),
    );
    return this.#disk;
  }

  wallClockUs(): number {
    this.#check('wallClockUs');
    return this.#node.clock.wallClockUs(this.#parts.queue.nowUs);
  }

  monotonicUs(): number {
    this.#check('monotonicUs');
    return this.#node.clock.monotonicUs(this.#parts.queue.nowUs);
  }

  random(name: string): number {
    this.#check('random');
    return this.#parts.decisions.word(this.nextDraw('random', name)) / 2 ** 32;
  }

  nextDraw(about: 'random' | 'kernel' | 'preemption', name: string, connection?: string): Decision {
    const node = this.#node;
    if (this.#drawIncarnation !== node.incarnation) this.#drawCounts.clear();
    this.#drawIncarnation = node.incarnation;
    const series = connection === undefined ? name : `${name} ${connection}`;
    const nth = (this.#drawCounts.get(series) ?? 0) + 1;
    this.#drawCounts.set(series, nth);
    return { about, node: node.name, incarnation: node.incarnation, name, connection, nth };
  }

  send(to: NodeId, packet: AnyPacket): void {
    this.#check('send');
    const { transport, runner } = this.#parts;
    const { pacer } = this.#node;
    if (pacer === undefined) {
      if (this.#passCrashPoint('send')) transport.send(this.id, to, packet);
    } else if (!runner.crashPoints.isInterrupted) pacer.send(transport.prepare(to, packet));
  }

  /** The kernel of a program outlives the process, so its packets have no crash points. The system calls have them. */
  #passCrashPoint(effect: EffectKind): boolean {
    const { crashPoints } = this.#parts.runner;
    if (!crashPoints.isWatched || this.#node.machine !== undefined) return true;
    return crashPoints.pass(this.#node, effect);
  }

  setTimer(name: string, delayUs: number, fire: () => void): void {
    this.#check('setTimer');
    if (!(delayUs >= 0)) throw new RangeError(`setTimer(${JSON.stringify(name)}) needs a delay ≥ 0, not ${delayUs}`);
    if (typeof name !== 'string') throw new TypeError(`setTimer takes a name, not ${typeof name}`);
    if (typeof fire !== 'function') throw new TypeError(`setTimer takes a callback, not ${typeof fire}`);
    this.#timers.set(name, delayUs, fire);
  }

  clearTimer(name: string): void {
    this.#check('clearTimer');
    this.#timers.clear(name);
  }

  broadcast(room: RoomId, messageId: string): void {
    if (!this.#accepts('broadcast', room, messageId)) return;
    this.#addToDigest('broadcast', 0, hashAppend(hashString(room), hashString(messageId)));
    this.#observer.broadcast(this.id, room, messageId);
  }

  outcome(room: RoomId, messageId: string, outcome: Outcome, reason?: string): void {
    if (!this.#accepts('outcome', room, messageId, outcome, reason)) return;
    const outcomeHash = hashAppend(hashString(outcome), reason === undefined ? 0 : hashString(reason));
    this.#addToDigest('outcome', outcomeHash, hashAppend(hashString(room), hashString(messageId)));
    this.#observer.outcome(this.id, room, messageId, outcome, reason);
  }

  refused(room: RoomId, messageId: string): void {
    if (!this.#accepts('refused', room, messageId)) return;
    this.#addToDigest('refused', 0, hashAppend(hashString(room), hashString(messageId)));
    this.#observer.refused(this.id, room, messageId);
  }

  delivered(room: RoomId, position: number, message: Message): void {
    const isValid =
      this.#mayReportDelivered &&
      (isValidDelivery(room, position, message) || this.#parts.validator.isSparseDelivery(room, position, message));
    if (!this.#acceptsMessage('delivered', isValid, room, position, message)) return;
    const contentHash = this.#digest.hashOfEntry(room, position, message);
    this.#digest.addDetail(observations.delivered.tag, this.id, position, contentHash);
    this.#observer.delivered(this.id, room, position, message);
  }

  listed(room: RoomId, change: ListChange): void {
    if (!this.#accepts('listed', room, change)) return;
    const { keptAbove, entries, keptBelow, isFromStart, state } = change;
    const numbers = [
      hashString(room),
      keptBelow,
      Number(isFromStart),
      ...entries.map((each) => Number(each.isPending)),
      ...(state === undefined ? [] : [hashString(state)]),
    ];
    const contentHash = hashMessages(entries.map(({ message }) => message));
    this.#addToDigest('listed', keptAbove, numbers.reduce(hashAppend, contentHash));
    this.#observer.listed(this.id, room, change);
  }

  resumed(room: RoomId, cursor: number): void {
    if (!this.#accepts('resumed', room, cursor)) return;
    this.#addToDigest('resumed', cursor, hashString(room));
    this.#observer.resumed(this.id, room, cursor);
  }

  truncated(room: RoomId, from: number, to: number): void {
    if (!this.#accepts('truncated', room, from, to)) return;
    this.#addToDigest('truncated', from, hashAppend(hashString(room), to));
    this.#observer.truncated(this.id, room, from, to);
  }

  connected(gateway: NodeId): void {
    if (!this.#accepts('connected', gateway)) return;
    this.#addToDigest('connected', gateway, 0);
    this.#observer.connected(this.id, gateway);
  }

  disconnected(): void {
    if (!this.#accepts('disconnected')) return;
    this.#addToDigest('disconnected', 0, 0);
    this.#observer.disconnected(this.id);
  }

  subscribed(room: RoomId): void {
    if (!this.#accepts('subscribed', room)) return;
    this.#addToDigest('subscribed', 0, hashString(room));
    this.#observer.subscribed(this.id, room);
  }

  unsubscribed(room: RoomId): void {
    if (!this.#accepts('unsubscribed', room)) return;
    this.#addToDigest('unsubscribed', 0, hashString(room));
    this.#observer.unsubscribed(this.id, room);
  }

  readStarted(read: number, room: RoomId): void {
    if (!this.#accepts('readStarted', read, room)) return;
    this.#addToDigest('readStarted', read, hashString(room));
    this.#observer.readStarted(this.id, read, room);
  }

  readReturned(read: number, from: number, items: readonly Message[], head: number, oldest: number): void {
    if (!this.#accepts('readReturned', read, from, items, head, oldest)) return;
    const contentHash = hashAppend(hashAppend(hashAppend(hashMessages(items), from), head), oldest);
    this.#addToDigest('readReturned', read, contentHash);
    this.#observer.readReturned(this.id, read, from, items, head, oldest);
  }

  applied(room: RoomId, position: number, message: Message): void {
    const isValid = this.#mayReportApplied && isValidDelivery(room, position, message);
    if (!this.#acceptsMessage('applied', isValid, room, position, message)) return;
    const contentHash = this.#digest.hashOfEntry(room, position, message);
    this.#digest.addDetail(observations.applied.tag, this.id, position, contentHash);
    this.#observer.applied(this.id, room, position, message);
  }

  restored(room: RoomId, position: number): void {
    if (!this.#accepts('restored', room, position)) return;
    this.#addToDigest('restored', position, hashString(room));
    this.#observer.restored(this.id, room, position);
  }

  memberJoined(room: RoomId, client: NodeId, request: string, position: number): void {
    if (!this.#accepts('memberJoined', room, client, request, position)) return;
    this.#addToDigest('memberJoined', position, hashAppend(hashAppend(hashString(room), client), hashString(request)));
    this.#observer.memberJoined(this.id, room, client, request, position);
  }

  memberLeft(room: RoomId, client: NodeId, request: string, position: number): void {
    if (!this.#accepts('memberLeft', room, client, request, position)) return;
    this.#addToDigest('memberLeft', position, hashAppend(hashAppend(hashString(room), client), hashString(request)));
    this.#observer.memberLeft(this.id, room, client, request, position);
  }

  custom(name: string, room: RoomId, value: number): void {
    if (!this.#accepts('custom', name, room, value)) return;
    this.#addToDigest('custom', value, hashAppend(hashString(name), hashString(room)));
    this.#observer.custom(this.id, name, room, value);
  }

  becameLeader(shard: number, epoch: number): void {
    if (!this.#accepts('becameLeader', shard, epoch)) return;
    this.#addToDigest('becameLeader', epoch, shard);
    this.#observer.becameLeader(this.id, shard, epoch);
  }

  recoveryEnded(): void {
    if (!this.#accepts('recoveryEnded')) return;
    this.#addToDigest('recoveryEnded', 0, 0);
    this.#node.awaitsRecoveryReport = false;
    this.#observer.recoveryEnded(this.id);
  }

  sometimes(name: string): void {
    if (!this.#accepts('sometimes', name)) return;
    this.#addToDigest('sometimes', 0, hashString(name));
    this.#observer.sometimes(this.id, name);
  }

  printed(text: string): void {
    if (!this.#accepts('printed', text)) return;
    this.#addToDigest('printed', 0, hashString(text));
  }

  /** The digest and the count of reports take it as a line of output. */
  reportExitReason(reason: string, frame?: string, origin?: ErrorOrigin): void {
    const { log } = this.#parts;
    log.reports++;
    log.trace({ what: 'exit-reason', detail: reason, frame, origin }, this.id);
    this.#addToDigest('printed', 0, hashString(`ends with ${reason}`));
  }

  #addToDigest(name: ObservationName, detail: number, rest: number): void {
    this.#digest.addDetail(observations[name].tag, this.id, detail, rest);
  }

  /** Whether the observation is valid, and so may be passed to the observer. */
  #accepts(name: ObservationName, ...values: readonly unknown[]): boolean {
    const { log, validator } = this.#parts;
    const observation = { what: 'observe', name, detail: values } as const;
    if (!this.#countReport(name)) return false;
    if (!validator.isValid(this.id, observation)) return this.#reject(name, values);
    log.trace(observation, this.id);
    return true;
  }

  /** Like `accepts`, for the hot path: allocates nothing unless the run is traced. */
  #acceptsMessage(
    name: 'delivered' | 'applied',
    isValid: boolean,
    room: RoomId,
    position: number,
    message: Message,
  ): boolean {
    if (!this.#countReport(name)) return false;
    if (!isValid) return this.#reject(name, [room, position, message]);
    this.#parts.log.traceMessage(name, this.id, room, position, message);
    return true;
  }

  /** False for a report that comes after the crash. */
  #countReport(name: ObservationName): boolean {
    this.#check(name);
    if (this.#parts.runner.crashPoints.isInterrupted) return false;
    if (name !== 'sometimes') this.#parts.log.reports++;
    return true;
  }

  /** Records an invalid observation as a misuse of the host's API. */
  #reject(name: ObservationName, values: readonly unknown[]): false {
    const { runner, validator } = this.#parts;
    const problem = validator.describeProblem(this.id, name, values);
    runner.recordContractViolation('misused', problem, new HostMisuse(problem));
    return false;
  }

  #check(call: string): void {
    const { runner } = this.#parts;
    if (runner.runningHost === this) return;
    const { runsOn } = this.#node;
    if (runsOn !== this.#node && runner.runningHost === runsOn.host) return;
    runner.reject('misused', `calls host.${call} outside its own handlers`);
  }
}

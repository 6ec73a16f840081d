/**
 * The disturbances of a history: faults, holds and overloads, each with a place, an interval and effects. `find` is the
 * one query for them. It matches both place and time, because otherwise any fault in a run would hide every loss.
 */

import { assert } from '../../../base/assert.ts';
import { itemAt, partitionPoint } from '../../../base/lists.ts';
import type { MessageId, NodeId, RoomId } from '../../../contract/index.ts';
import type { Clients } from '../clients.ts';
import type { Assumption, Circumstance, EventOf, FaultPlace, HistoryEvent, HistoryPosition } from '../events.ts';
import { type Interval, type MessageCheckerOptions, type MessageRecord, never, type Receiver } from '../records.ts';
import { ClockSteps } from './clock-steps.ts';
import { Contacts } from './contacts.ts';

/** A disturbance has a set of these bits. */
export const effects = {
  /** A server forgets what it has not stored. */
  erases: 1,
  /** Packets are lost, or connections end. */
  loses: 2,
  /** A message may miss its deadline. */
  delays: 4,
  /** `heal.within` begins again. */
  stalls: 8,
  /** A sender may wait in vain, as during a hold or an overload. */
  contends: 16,
  /** A clock is wrong, so any later lease may expire. */
  skews: 32,
} as const;

export interface Disturbance extends Interval, FaultPlace {
  readonly name: string;
  /** The bits of `effects`. An exit that no fault explains has none. */
  readonly effects: number;
  /** For the error of a handler: the message for which it has failed. */
  readonly message?: MessageId | undefined;
  /** Set if the history does not show this disturbance, but cannot rule it out. */
  readonly assumption?: Assumption | undefined;
  /** Set while the server has had no packet since before this fault: the time of its last one. */
  idleSinceUs?: number | undefined;
  isPowerLoss?: boolean;
}

/** A message on its way to one receiver, or to any consumer of a queue. */
export interface DeliveryPath {
  readonly message: MessageRecord;
  readonly receivers: readonly Receiver[];
}

export interface Query {
  /** The disturbance must have one of these bits. */
  readonly effects: number;
  /**
   * How long before the send the disturbance may have ended:
   * - `active`: not at all.
   * - `recent`: up to `heal.within`.
   * - `unrecovered`: like `recent`, but the path must not have recovered since (`hasRecovered`).
   * - `unproven`: like `unrecovered`, but one later message ends the fault at once.
   * - `ever`: at any time.
   */
  readonly age: 'active' | 'recent' | 'unrecovered' | 'unproven' | 'ever';
  /** The disturbance must begin before this event, and by this time. */
  readonly beforeSeq?: number | undefined;
  readonly byUs?: number | undefined;
  /** Rejects a disturbance that begins too late, if that takes long to compute. Only the nearest ones are asked. */
  readonly isTooLate?: ((startUs: number | undefined) => boolean) | undefined;
  readonly where?: ((disturbance: Disturbance) => boolean) | undefined;
}

/** For how long an `node-overloaded` event holds. */
const overloadUs = 1_000_000;

export class Disturbances {
  /** The number of faults and exits. */
  faultCount = 0;
  /** The event at which the run crashes all servers. That crash is the test of persistence, so it exempts nothing. */
  finalCrashSeq = never;
  /** Whether the history has a fault without an end. */
  hasAssumedEnds = false;
  readonly contacts: Contacts;
  readonly clockSteps: ClockSteps<Disturbance>;
  /** Invariant: this list and those below are sorted by their starts. */
  readonly crashes: Disturbance[] = [];
  readonly handlerErrors: Disturbance[] = [];
  /** The faults of servers, and of the links between them. */
  readonly #shared: Disturbance[] = [];
  /** The faults of each client and of its links. */
  readonly #byClient = new Map<NodeId | undefined, Disturbance[]>();
  /** The faults that hit all virtual users of a client machine, by machine. */
  readonly #byMachine = new Map<NodeId | undefined, Disturbance[]>();
  readonly #overloads: Disturbance[] = [];
  /** Holds that overlap share one item. */
  readonly #holds: Disturbance[] = [];
  #activeHoldCount = 0;
  /** Stands for each fault that the history may lack, so it fits any place and time. */
  #unlogged: Disturbance | undefined;
  /** These two are keyed by client and room. */
  readonly #reachableSinceUs = new Map<string, number>();
  readonly #outsideModel = new Set<string>();
  /** The number of active faults, and the end time of the latest fault. Both ignore program exits. */
  #activeCount = 0;
  #latestEndUs = 0;
  readonly #options: MessageCheckerOptions;
  readonly #clients: Clients;

  constructor(options: MessageCheckerOptions, clients: Clients) {
    this.#options = options;
    this.#clients = clients;
    this.contacts = new Contacts(clients);
    this.clockSteps = new ClockSteps(this.contacts);
  }

  /** The time at which the last fault ended, or `never` while one is active. Exits and instantaneous faults do not count. */
  get faultFreeSinceUs(): number {
    return this.#activeCount > 0 ? never : this.#latestEndUs;
  }

  /** All faults and exits, in no particular order. */
  get faults(): readonly Disturbance[] {
    return [this.#shared, ...this.#byClient.values(), ...this.#byMachine.values()].flat();
  }

  startFault(event: EventOf<'fault'>, effects: number): void {
    const { scope, node, peers, hitsAllUsers, message, assumption, idleSinceUs, stepUs, name = scope } = event;
    const fault: Disturbance = {
      name,
      effects,
      scope,
      node,
      peers,
      hitsAllUsers,
      message,
      assumption,
      idleSinceUs,
      startSeq: event.seq,
      startUs: event.atUs,
      endSeq: never,
      endUs: undefined,
    };
    if (assumption === 'unlogged') {
      this.#unlogged = fault;
      return;
    }
    const faults = this.#listFor(event);
    assert((faults.at(-1)?.startSeq ?? -1) <= event.seq, 'faults are recorded in order');
    faults.push(fault);
    this.hasAssumedEnds ||= assumption === 'no-end';
    if (name !== 'wrong-clocks') this.faultCount++;
    if (name !== 'exit') this.#activeCount++;
    if (scope === 'crash') this.crashes.push(fault);
    if (message !== undefined) this.handlerErrors.push(fault);
    if (scope !== 'client' && node !== undefined && stepUs !== undefined) this.clockSteps.add(node, fault, stepUs);
  }

  endFault(event: EventOf<'recovered'>): void {
    const fault = faultEndedBy(event, this.#listFor(event), ({ endSeq }) => endSeq === never);
    if (fault === undefined) return;
    const { seq, atUs } = event;
    fault.endSeq = seq;
    fault.endUs = atUs;
    if (fault.name === 'exit') return;
    assert(this.#activeCount > 0, 'a fault that ends was active');
    this.#activeCount--;
    if (atUs !== undefined && atUs !== fault.startUs) this.#latestEndUs = atUs;
  }

  /** Records the events that qualify a fault, and the disturbances that are no faults. */
  record(event: Circumstance): void {
    const { type, seq, atUs } = event;
    if (type === 'hold-started' && this.#activeHoldCount++ === 0)
      this.#holds.push(everywhere('hold', effects.contends, event));
    // A log may begin during a hold.
    else if (type === 'hold-ended' && this.#activeHoldCount > 0 && --this.#activeHoldCount === 0)
      Object.assign(itemAt(this.#holds, this.#holds.length - 1), { endSeq: seq, endUs: atUs });
    else if (type === 'node-overloaded') {
      const overload = everywhere('overload', effects.contends | effects.stalls, event);
      this.#overloads.push({ ...overload, endSeq: seq, endUs: atUs === undefined ? undefined : atUs + overloadUs });
    } else if (type === 'final-crash') this.finalCrashSeq = seq;
    else if (type === 'room-reachable')
      this.#reachableSinceUs.set(`${event.node} ${event.room}`, event.sinceUs ?? never);
    else if (type === 'outside-model') this.#outsideModel.add(`${event.node} ${event.room}`);
    else if (type === 'inside-model') this.#outsideModel.delete(`${event.node} ${event.room}`);
    else if (type === 'first-packet') {
      for (const fault of this.#shared) if (fault.node === event.node) fault.idleSinceUs = undefined;
    } else if (type === 'lost-power') {
      for (const fault of [...this.crashes, ...this.ofClient(event.node)])
        if (fault.name === 'crash' && fault.node === event.node && fault.endSeq === never) fault.isPowerLoss = true;
    }
  }

  /**
   * Returns the disturbance on the path that fits the query, and is nearest to the send. One that the history shows is
   * preferred to an assumed one.
   */
  find(path: DeliveryPath, query: Query): Disturbance | undefined {
    const shown = this.#findNearest(path, query, undefined);
    if (shown !== undefined) return shown;
    const endless = this.hasAssumedEnds ? this.#findNearest(path, query, 'no-end') : undefined;
    return endless ?? (query.effects & (this.#unlogged?.effects ?? 0) ? this.#unlogged : undefined);
  }

  #findNearest(path: DeliveryPath, query: Query, assumption: Assumption | undefined): Disturbance | undefined {
    const { beforeSeq = never, byUs = never, where, isTooLate } = query;
    const { sentSeq, sentUs } = path.message;
    // The search visits each peer, and each poll makes it for each pending delivery.
    if (query.effects === effects.erases && this.crashes.length === 0) return undefined;
    const clients = this.#clientsOn(path);
    const fits = (each: Disturbance) => {
      if ((each.effects & query.effects) === 0 || each.startSeq >= beforeSeq || (each.startUs ?? 0) > byUs)
        return false;
      if (each.assumption !== assumption || where?.(each) === false || !this.#isOnPath(each, path.message, clients))
        return false;
      return this.#hasAge(each, query.age, path);
    };
    const candidates: (Disturbance | undefined)[] = [];
    for (const list of this.#listsOf(clients)) {
      const firstLater = partitionPoint(list, ({ startSeq }) => startSeq < sentSeq);
      candidates.push(scan(list, firstLater - 1, -1, fits), scan(list, firstLater, 1, fits));
    }
    const distanceOf = ({ startUs = 0, endUs = 0, endSeq }: Disturbance) => {
      if (sentUs === undefined) return Number(endSeq < sentSeq);
      return endSeq < sentSeq ? sentUs - endUs : Math.max(0, startUs - sentUs);
    };
    return candidates
      .filter((each) => each !== undefined)
      .sort((a, b) => distanceOf(a) - distanceOf(b))
      .find(({ startUs }) => !isTooLate?.(startUs));
  }

  /** Returns all disturbances with one of these effects on the path, at any time. */
  on(path: DeliveryPath, wanted: number): readonly Disturbance[] {
    const clients = this.#clientsOn(path);
    const found = this.#listsOf(clients).flatMap((list) =>
      list.filter((each) => each.effects & wanted && this.#isOnPath(each, path.message, clients)),
    );
    return this.#unlogged !== undefined && this.#unlogged.effects & wanted ? [...found, this.#unlogged] : found;
  }

  /** Includes the exits that exempt nothing. */
  crashesOn(path: DeliveryPath): readonly Disturbance[] {
    const clients = this.#clientsOn(path);
    return this.crashes.filter((crash) => this.#isOnPath(crash, path.message, clients));
  }

  /** The time at which `limitUs` have passed since `fromUs`. The clock stands still during a hold. */
  deadlineUs(fromUs: number, limitUs: number): number {
    let dueUs = fromUs + limitUs;
    for (const { startUs = never, endUs = never } of this.#holds) {
      if (startUs >= dueUs) break;
      if (endUs > fromUs) dueUs += endUs - Math.max(startUs, fromUs);
    }
    return dueUs;
  }

  /** Since when the client has been connected to servers that can serve the room. `never` if it is not. */
  reachableSinceUs(client: NodeId, room: RoomId): number {
    return this.#reachableSinceUs.get(`${client} ${room}`) ?? 0;
  }

  isOutsideModel(client: NodeId | undefined, room: RoomId): boolean {
    return this.#outsideModel.size > 0 && this.#outsideModel.has(`${client} ${room}`);
  }

  isOverloadedSince(fromUs: number): boolean {
    return (this.#overloads.at(-1)?.endUs ?? -1) >= fromUs;
  }

  /** Returns the faults of a client, including those that hit its whole machine. */
  ofClient(node: NodeId): readonly Disturbance[] {
    return [...(this.#byClient.get(node) ?? []), ...(this.#byMachine.get(this.#clients.machineOf(node)) ?? [])];
  }

  /** Whether the fault hit this node itself or, for a virtual user, the machine that runs it. */
  hits(fault: Disturbance, node: NodeId | undefined): boolean {
    if (fault.hitsAllUsers && node !== undefined) return fault.node === this.#clients.machineOf(node);
    return fault.node === node;
  }

  /** Whether a server was down between the two events. This only chooses the name of a finding. */
  hasCrashBetween(fromSeq: number, untilSeq: number): boolean {
    const crash = this.crashes.find(({ endSeq }) => endSeq > fromSeq);
    return crash !== undefined && crash.startSeq < Math.min(untilSeq, this.finalCrashSeq);
  }

  /** The error of one virtual user may end the process of all. */
  hadHandlerError(machine: NodeId, afterUs: number, byUs: number): boolean {
    return this.handlerErrors.some(({ node = 0, startUs = 0 }) => {
      return afterUs < startUs && startUs <= byUs && this.#clients.machineOf(node) === machine;
    });
  }

  /** Returns the faults that lost packets at the node, or at anything that it talks to, within `heal.within` before `atUs`. */
  near(node: NodeId | undefined, atUs: number): readonly Disturbance[] {
    const isRecent = ({ name, startUs = 0, endUs = never }: Disturbance) => {
      // An exit does not count once the program is back. Otherwise each exit of a crash loop would explain the next.
      const recoveryUs = name === 'exit' ? 0 : this.#options.recoveryLimitUs;
      return startUs <= atUs && atUs < endUs + recoveryUs;
    };
    const recent = this.faults.filter((fault) => fault.effects & effects.loses && isRecent(fault));
    if (node === undefined) return recent;
    const hitsPeer = (fault: Disturbance) => fault.node !== undefined && this.contacts.arePeers(fault.node, node);
    const isNear = (fault: Disturbance) => fault.scope !== 'client' || this.hits(fault, node) || hitsPeer(fault);
    return recent.filter((fault) => isNear(fault) && this.#isReached(fault, [node]));
  }

  /**
   * Whether the path is known to have recovered from the fault before the message was sent. Messages may take different
   * servers and connections, so a fault of a server or a link counts for at least the latency limit after it ends.
   */
  hasRecovered(path: DeliveryPath, fault: Disturbance): boolean {
    const { scope, peers, endUs = never } = fault;
    const isOfClientAlone = scope === 'client' && peers === undefined;
    const mayStillAct = !isOfClientAlone && (path.message.sentUs ?? 0) - endUs < this.#options.latencyLimitUs;
    return !mayStillAct && this.#hasPassedSince(path, fault);
  }

  /** Whether the history shows that the traffic of these clients has reached only one server, and no peer. */
  hasOneServer(path: DeliveryPath): boolean {
    return this.#clients.peers.size === 0 && this.contacts.serversOf(clientsOf(path))?.length === 1;
  }

  /**
   * Whether another message has passed the same way between the fault and this one:
   *
   * 1. The fault ends.
   * 2. c1 sends m1, and c2 gets it.
   * 3. c1 sends m2. If c2 misses m2, the fault cannot explain that.
   */
  #hasPassedSince({ message, receivers }: DeliveryPath, fault: Disturbance): boolean {
    const { scope, endSeq } = fault;
    const { sender, sentSeq } = message;
    if (endSeq > sentSeq) return false;
    const isOfReceiver = scope === 'client' && !this.hits(fault, sender);
    const previousOf = ({ room, index, previousOfSender }: MessageRecord) =>
      isOfReceiver ? room.messages[index - 1] : previousOfSender;
    const hasGotOne = (receiver: Receiver) => {
      for (let each = previousOf(message); each !== undefined && each.sentSeq > endSeq; each = previousOf(each)) {
        const mayBeEcho = receiver.mayEcho && each.sender === receiver.node;
        const deliveredSeq = receiver.deliveries.get(each) ?? never;
        if (!mayBeEcho && deliveredSeq < sentSeq) return true;
      }
      return false;
    };
    // A work queue may give all jobs to one consumer, so a client that got no job may still have recovered. Producers
    // count as recovered without a delivery, and so do consumers that have resubscribed after a server crash.
    const hasResubscribed = (receiver: Receiver) => (receiver.subscriptionBefore(sentSeq)?.startSeq ?? -1) > endSeq;
    const isBack = (receiver: Receiver) => scope === 'crash' && hasResubscribed(receiver);
    const needsNoProof = (receiver: Receiver) => message.room.isProducer(receiver) || isBack(receiver);
    const affected = receivers.filter((receiver) => !isOfReceiver || this.hits(fault, receiver.node));
    if (!affected.some(hasGotOne)) return false;
    return affected.every((receiver) => needsNoProof(receiver) || hasGotOne(receiver));
  }

  #hasAge(disturbance: Disturbance, age: Query['age'], path: DeliveryPath): boolean {
    const { endSeq, endUs } = disturbance;
    const { sentSeq, sentUs = 0 } = path.message;
    // An overload ends after the event that reports it.
    if (age === 'ever' || endSeq > sentSeq || (endUs ?? 0) > (path.message.sentUs ?? never)) return true;
    if (age === 'active' || (endUs ?? never) < sentUs - this.#options.recoveryLimitUs) return false;
    if (age === 'unproven') return !this.#hasPassedSince(path, disturbance);
    return age === 'recent' || !this.hasRecovered(path, disturbance);
  }

  #listFor({ scope, node, hitsAllUsers }: FaultPlace): Disturbance[] {
    if (scope !== 'client') return this.#shared;
    return (hitsAllUsers ? this.#byMachine : this.#byClient).getOrInsertComputed(node, () => []);
  }

  /** Includes all peer-to-peer nodes, because any of them may have to relay, order or acknowledge the message. */
  #clientsOn(path: DeliveryPath): readonly NodeId[] {
    const { peers } = this.#clients;
    return [...clientsOf(path).filter((node) => !peers.has(node)), ...peers];
  }

  #listsOf(clients: readonly NodeId[]): readonly (readonly Disturbance[])[] {
    const lists = [this.#shared, this.#holds, this.#overloads];
    for (const client of clients) lists.push(this.#byClient.get(client) ?? []);
    if (this.#byMachine.size === 0) return lists;
    const machines = new Set(clients.map((client) => this.#clients.machineOf(client)));
    return lists.concat(Array.from(machines, (machine) => this.#byMachine.get(machine) ?? []));
  }

  /** A server whose last packet came before both the fault and the send cannot have handled the message. */
  #isOnPath(disturbance: Disturbance, { sentUs = 0 }: MessageRecord, clients: readonly NodeId[]): boolean {
    const { startSeq, endSeq, idleSinceUs = never } = disturbance;
    const wasIdle = endSeq !== never && idleSinceUs < sentUs;
    return startSeq < this.finalCrashSeq && !wasIdle && this.#isReached(disturbance, clients);
  }

  /**
   * Whether traffic from `origins` has reached the faulty node or link. A fault that names no node may be anywhere. For
   * client faults, the caller must already have selected the relevant clients.
   */
  #isReached({ scope, node, peers }: Disturbance, origins: readonly NodeId[]): boolean {
    if (node === undefined) return true;
    if (peers !== undefined && !peers.some((peer) => this.contacts.arePeers(node, peer))) return false;
    return scope === 'client' || origins.some((origin) => this.contacts.hasReached(origin, node));
  }
}

function everywhere(name: string, effects: number, { seq, atUs }: HistoryPosition): Disturbance {
  return { name, effects, scope: 'server', startSeq: seq, startUs: atUs, endSeq: never, endUs: undefined };
}

/** Returns the faults of a history that no `recovered` event ends. */
export function faultsWithoutEnd(events: Iterable<HistoryEvent>): readonly EventOf<'fault'>[] {
  const open = new Map<string, EventOf<'fault'>[]>();
  for (const event of events) {
    if (event.type !== 'fault' && event.type !== 'recovered') continue;
    const faults = open.getOrInsertComputed(`${event.scope} ${event.node} ${event.hitsAllUsers === true}`, () => []);
    const ended = event.type === 'recovered' ? faultEndedBy(event, faults, () => true) : undefined;
    if (ended !== undefined) faults.splice(faults.lastIndexOf(ended), 1);
    if (event.type === 'fault') faults.push(event);
  }
  return [...open.values()].flat();
}

/** If faults overlap at one place, the event ends the latest one with its name, or else the latest one. */
function faultEndedBy<Fault extends FaultPlace & { readonly name?: string | undefined }>(
  { scope, node, peers, name }: EventOf<'recovered'>,
  faults: readonly Fault[],
  isOpen: (fault: Fault) => boolean,
): Fault | undefined {
  const isAtPlace = (each: Fault) => each.scope === scope && each.node === node && `${each.peers}` === `${peers}`;
  const mayEnd = (each: Fault) => isOpen(each) && (each.name === 'command') === (name === 'command') && isAtPlace(each);
  const named = name === undefined ? undefined : faults.findLast((each) => each.name === name && mayEnd(each));
  return named ?? faults.findLast(mayEnd);
}

export function clientsOf({ message, receivers }: DeliveryPath): readonly NodeId[] {
  const nodes = receivers.map(({ node }) => node);
  if (message.sender === undefined || nodes.includes(message.sender)) return nodes;
  return [message.sender, ...nodes];
}

function scan(list: readonly Disturbance[], first: number, direction: 1 | -1, fits: (each: Disturbance) => boolean) {
  for (let index = first; index >= 0 && index < list.length; index += direction) {
    if (fits(itemAt(list, index))) return list[index];
  }
  return undefined;
}

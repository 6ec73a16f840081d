/**
 * Records the faults of a history, and decides whether a fault can explain a missing or late message. The fault must
 * match in both place and time:
 *
 * - Place: it hit the sender, a receiver, any peer-to-peer node, or a server or link that their traffic has reached.
 * - Time: it ended no more than the recovery limit (`heal.within`) before the message was sent, and it began before the
 *   message missed its recovery deadline or was declared lost.
 */

import { assert } from '../../base/assert.ts';
import { itemAt, partitionPoint } from '../../base/lists.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import { ClockSteps } from './clock-steps.ts';
import { Contacts } from './contacts.ts';
import type { EventOf, FaultPlace, HistoryPosition } from './events.ts';
import { HoldPeriods } from './holds.ts';
import type { MessageStore } from './message-store.ts';
import { type Interval, type MessageCheckerOptions, type MessageRecord, never, type Receiver } from './records.ts';

/** A client's exit or reconnect is its reaction to a handler error only within this time. */
export const handlerReactionUs = 5_000_000;

export interface Fault extends Interval, FaultPlace {
  readonly name: string;
  /** Whether this is a program exit that no injected fault explains. Such an exit cannot justify a lost message. */
  readonly isSpontaneous: boolean;
  /**
   * Whether this is an operator command and not a real fault. A command can justify a lost message if the guarantees
   * allow losses, but never a delay or a program exit.
   */
  readonly isCommand: boolean;
}

/** A message on its way to one receiver, or to any consumer of a queue. */
export interface DeliveryPath {
  readonly message: MessageRecord;
  readonly receivers: readonly Receiver[];
}

/** A fault, for the chart of a run. */
export interface FaultPeriod {
  readonly name: string;
  readonly node: string | undefined;
  readonly startUs: number;
  /** Null if the fault never ends. */
  readonly endUs: number | null;
}

/**
 * Random faults of single packets are too many to draw, and the wait for a failure detector is part of its crash. A
 * user's leave excuses a delay, but tutti has injected nothing. `LinkOutages` records the outages of links.
 */
const undrawnFaults = new Set(['drop', 'duplicate', 'retransmission', 'undetected-crash', 'leave', 'link-outage']);

type Span = Pick<Interval, 'startUs' | 'endUs'>;

export class FaultLog {
  count = 0;
  /**
   * The event at which the run crashes all servers to test durability at its end. Faults from then on can explain
   * program exits, but not missing messages.
   */
  finalCrashSeq = never;
  readonly contacts: Contacts;
  /** Holds are no faults, and no other field counts them. */
  readonly holds = new HoldPeriods();
  /** Invariant: this list and those below are sorted by the start of each fault. */
  readonly crashes: Fault[] = [];
  /** The faults of servers, and of the links between them. */
  readonly #shared: Fault[] = [];
  /** The faults of each client and of its links. */
  readonly #byClient = new Map<NodeId | undefined, Fault[]>();
  /** The faults that hit all virtual users of a client machine, by machine. */
  readonly #byMachine = new Map<NodeId | undefined, Fault[]>();
  readonly #clockSteps: ClockSteps<Fault>;
  /** The faults that have left a clock wrong. */
  readonly #ofClocks = new Set<Fault>();
  /** The errors of handlers, each with the message for which the handler has failed. */
  readonly #handlerErrors = new Map<Fault, MessageId>();
  /** The number of active faults, and the end time of the latest fault. Both ignore program exits. */
  #activeCount = 0;
  #latestEndUs = 0;
  readonly #machineOf: (node: NodeId) => NodeId;
  readonly #options: MessageCheckerOptions;
  readonly #store: Pick<MessageStore, 'roomsOf'>;
  readonly #peers: ReadonlySet<NodeId>;

  constructor(options: MessageCheckerOptions, store: Pick<MessageStore, 'roomsOf'>, peers: ReadonlySet<NodeId>) {
    this.#peers = peers;
    this.#store = store;
    this.#options = options;
    this.#machineOf = options.machineOf ?? ((node) => node);
    this.contacts = new Contacts(this.#machineOf);
    this.#clockSteps = new ClockSteps(this.contacts);
  }

  /**
   * The time at which the last fault ended, or `never` while a fault is active. Program exits and instantaneous faults
   * do not count.
   */
  get faultFreeSinceUs(): number {
    return this.#activeCount > 0 ? never : this.#latestEndUs;
  }

  start(event: EventOf<'fault' | 'recovered'>): void {
    const { scope, node, peers, hitsAllUsers, onlyDelays, name = scope, seq: startSeq, atUs: startUs } = event;
    const isExit = name === 'exit' && node !== undefined;
    const isSpontaneous = isExit && !this.allowsExit({ node, isClient: scope === 'client' }, startUs ?? 0);
    const fault = {
      scope,
      node,
      peers,
      hitsAllUsers,
      onlyDelays,
      name,
      isSpontaneous,
      isCommand: name === 'command',
      startSeq,
      startUs,
      endSeq: never,
      endUs: undefined,
    };
    const faults = this.#listFor(event);
    assert((faults.at(-1)?.startSeq ?? -1) <= startSeq, 'faults are recorded in order');
    this.count++;
    if (name !== 'exit') this.#activeCount++;
    faults.push(fault);
    if (scope === 'crash') this.crashes.push(fault);
    if (event.message !== undefined) this.#handlerErrors.set(fault, event.message);
    const isOfServer = scope !== 'client' && node !== undefined;
    if (event.stepUs !== undefined || fault.name.startsWith('clock-')) this.#ofClocks.add(fault);
    if (isOfServer && event.stepUs !== undefined) this.#clockSteps.add(node, fault, event.stepUs);
  }

  /** If faults overlap at one place, ends the latest one with the event's name, or else the latest one. */
  end(event: EventOf<'fault' | 'recovered'>): void {
    const { scope, node, peers, name, seq, atUs } = event;
    const isOpen = (each: Fault) => each.endSeq === never && each.isCommand === (name === 'command');
    const isAtPlace = (each: Fault) => each.scope === scope && each.node === node;
    const hitsSameLinks = (each: Fault) => isAtPlace(each) && isSameList(each.peers, peers);
    const mayEnd = (each: Fault) => isOpen(each) && hitsSameLinks(each);
    const faults = this.#listFor(event);
    const named = name === undefined ? undefined : faults.findLast((each) => each.name === name && mayEnd(each));
    const fault = named ?? faults.findLast(mayEnd);
    if (fault === undefined) return;
    fault.endSeq = seq;
    fault.endUs = atUs;
    if (fault.name === 'exit') return;
    assert(this.#activeCount > 0, 'a fault that ends was active');
    this.#activeCount--;
    if (atUs !== undefined && atUs !== fault.startUs) this.#latestEndUs = atUs;
  }

  /** Lists the faults that have a time, in no particular order. */
  periods(): readonly FaultPeriod[] {
    const { nameOfNode, lostPower, retiredUsOf } = this.#options;
    const all = [this.#shared, ...this.#byClient.values(), ...this.#byMachine.values()].flat();
    return all.flatMap((fault): FaultPeriod[] => {
      const { name, node, startUs, endUs = null } = fault;
      if (startUs === undefined || undrawnFaults.has(name)) return [];
      if (node === undefined) return [{ name, node, startUs, endUs }];
      const isPowerLoss = name === 'crash' && lostPower?.(node, fault) === true;
      const kind = isPowerLoss ? 'power-loss' : name;
      const isFinal = name === 'crash' && fault.startSeq >= this.finalCrashSeq;
      // For the checker, the crash of a lost server ends with the other faults. But that server never restarts.
      const retiredUs = name === 'crash' ? retiredUsOf?.(node) : undefined;
      const isPermanent = retiredUs !== undefined && retiredUs <= (endUs ?? retiredUs);
      return [
        { name: isFinal ? `final-${kind}` : kind, node: nameOfNode(node), startUs, endUs: isPermanent ? null : endUs },
      ];
    });
  }

  #listFor({ scope, node, hitsAllUsers }: FaultPlace): Fault[] {
    if (scope !== 'client') return this.#shared;
    return (hitsAllUsers ? this.#byMachine : this.#byClient).getOrInsertComputed(node, () => []);
  }

  /** Returns the faults of a client, including those that hit its whole machine. */
  ofClient(node: NodeId): readonly Fault[] {
    return [...(this.#byClient.get(node) ?? []), ...(this.#byMachine.get(this.#machineOf(node)) ?? [])];
  }

  /** Finds an error of the client's handler for this message. In a work queue, that of any worker counts. */
  findHandlerError({ id }: MessageRecord, client: NodeId | undefined): Fault | undefined {
    if (this.#handlerErrors.size === 0) return undefined;
    const isQueue = this.#options.guarantees.to === 'one';
    for (const [fault, message] of this.#handlerErrors)
      if (message === id && (isQueue || fault.node === client)) return fault;
    return undefined;
  }

  hasHandlerError(client: NodeId): boolean {
    return this.#handlerErrors.size > 0 && [...this.#handlerErrors.keys()].some(({ node }) => node === client);
  }

  /** The faults of servers that the traffic of this client has never reached. */
  unrelatedTo(client: NodeId): readonly Fault[] {
    return this.#shared.filter((fault) => !this.#isReached(fault, [client]));
  }

  /** Whether the fault hit this node itself or, for a virtual user, the machine that runs it. */
  hits(fault: Fault, node: NodeId | undefined): boolean {
    if (fault.hitsAllUsers && node !== undefined) return fault.node === this.#machineOf(node);
    return fault.node === node;
  }

  /**
   * Returns a fault that hit the node, or anything that it talks to, within the recovery limit before `atUs`. Ignores
   * faults that had ended by the event `recoveredSeq`.
   */
  near(node: NodeId, atUs: number, recoveredSeq = -1): Fault | undefined {
    return this.#allNear(node, atUs).findLast(({ endSeq }) => endSeq > recoveredSeq);
  }

  /**
   * Whether a recent fault justifies this program's exit. A fault justifies the exit of the program that it hits, and
   * of programs that depend on that program. A client depends on every server that its traffic has reached. A server
   * never depends on a client or on a client's link.
   */
  allowsExit({ node, isClient }: { readonly node: NodeId; readonly isClient: boolean }, atUs: number): boolean {
    const faults = this.#allNear(node, atUs).filter(({ isCommand }) => !isCommand);
    if (isClient) return faults.length > 0 || this.#followsHandlerError(node, atUs);
    const dependencies = this.#options.dependenciesOf?.(node);
    const isDependency = (server: NodeId | undefined) => server === undefined || (dependencies?.has(server) ?? true);
    const ofServers = faults.filter(({ scope }) => scope !== 'client');
    return ofServers.some((fault) => isDependency(fault.node) || fault.peers?.some(isDependency));
  }

  /** The error of one virtual user may end the process of all. */
  #followsHandlerError(machine: NodeId, atUs: number): boolean {
    return [...this.#handlerErrors.keys()].some(({ node = 0, startUs = 0 }) => {
      const isRecent = startUs <= atUs && atUs < startUs + handlerReactionUs;
      return isRecent && this.#machineOf(node) === machine;
    });
  }

  /** Whether the program on `node` depends on the program on `other`, by the rules of `allowsExit`. */
  dependsOn({ node, isClient }: { readonly node: NodeId; readonly isClient: boolean }, other: NodeId): boolean {
    if (!this.contacts.hasReached(node, other)) return false;
    return isClient || (this.#options.dependenciesOf?.(node).has(other) ?? true);
  }

  #allNear(node: NodeId, atUs: number): readonly Fault[] {
    const isRecent = ({ name, isSpontaneous, onlyDelays, startUs = 0, endUs = never }: Fault) => {
      if (isSpontaneous || onlyDelays) return false;
      // A program exit does not count once the program is back. Otherwise each exit of a crash loop would justify the
      // next.
      const recoveryUs = name === 'exit' ? 0 : this.#options.recoveryLimitUs;
      return startUs <= atUs && atUs < endUs + recoveryUs;
    };
    const hitsPeer = (fault: Fault) => fault.node !== undefined && this.contacts.arePeers(fault.node, node);
    const isNear = (fault: Fault) => this.hits(fault, node) || hitsPeer(fault);
    const ofClients = [...this.#byClient.values(), ...this.#byMachine.values()].flat().filter(isNear);
    return [...this.#shared, ...ofClients].filter((fault) => isRecent(fault) && this.#isReached(fault, [node]));
  }

  /** Whether a server may have been down between the two events. Always true if the history may omit faults. */
  mayHaveCrashed(fromSeq: number, untilSeq = never): boolean {
    if (!this.#options.listsAllFaults) return true;
    const crash = this.crashes.find(({ endSeq }) => endSeq > fromSeq);
    return crash !== undefined && crash.startSeq < Math.min(untilSeq, this.finalCrashSeq);
  }

  /** Whether a server's clock has stepped under age-based retention, so that `findEarlyExpiry` may find something. */
  get mayExpireEarly(): boolean {
    return typeof this.#options.guarantees.history === 'object' && !this.#clockSteps.isEmpty;
  }

  /**
   * Finds a server clock step that made the message look older than the retention period by the event `until`, although
   * it was really younger. If that event has no timestamp, the message's age at the clock step is used.
   */
  findEarlyExpiry(path: DeliveryPath, until: Pick<HistoryPosition, 'seq' | 'atUs'>): Fault | undefined {
    const { history } = this.#options.guarantees;
    const { sentUs } = path.message;
    if (typeof history !== 'object' || sentUs === undefined) return undefined;
    const aging = this.#clockSteps.agingOf(path.message, clientsOf(path), until.seq);
    if (aging === undefined) return undefined;
    const ageUs = Math.max(0, (until.atUs ?? aging.step.startUs ?? 0) - sentUs);
    const expiresEarly = ageUs < history.ageUs && ageUs + aging.extraUs >= history.ageUs;
    return expiresEarly ? aging.step : undefined;
  }

  /** Returns all faults that hit a node or link on the message's route, regardless of when they happened. */
  on(path: DeliveryPath): readonly Fault[] {
    const clients = this.#clientsOn(path);
    const found: Fault[] = [];
    for (const faults of this.#listsOf(clients)) {
      for (const fault of faults) if (this.#isOnPath(fault, path.message, clients)) found.push(fault);
    }
    return found;
  }

  /**
   * Among the faults that can have affected the message and pass the filter, returns the one closest in time to the
   * send. Injected faults take priority over programs that exited by themselves.
   */
  find(path: DeliveryPath, filter: (fault: Fault) => boolean): Fault | undefined {
    const injected = this.#findNearest(path, (fault) => !fault.isSpontaneous && filter(fault));
    if (injected !== undefined) return injected;
    return this.#findNearest(path, (fault) => fault.isSpontaneous && filter(fault));
  }

  /**
   * Finds a fault that explains why a job is delivered again now. Unlike a loss, a repeat can come from a fault that
   * only delays, or that begins long after the send:
   *
   * 1. A worker gets m1, and acknowledges it.
   * 2. An hour later, the queue loses power, and with it the acknowledgement.
   * 3. A worker gets m1 again.
   *
   * A clock stays wrong after its fault, so it may let any later lease expire. The error of a handler explains only the
   * repeat of its own job, which `findHandlerError` finds.
   */
  findCauseOfRepeat(path: DeliveryPath): Fault | undefined {
    const earliestEndUs = (path.message.sentUs ?? 0) - this.#options.recoveryLimitUs;
    const isRecent = (fault: Fault) => (fault.endUs ?? never) >= earliestEndUs && !this.hasRecovered(path, fault);
    const faults = this.on(path).filter((fault) => !this.#handlerErrors.has(fault));
    const causes = faults.filter((fault) => this.#ofClocks.has(fault) || isRecent(fault));
    return causes.findLast(({ isSpontaneous }) => !isSpontaneous) ?? causes.at(-1);
  }

  /**
   * Whether the message's route is known to have recovered from the fault before the message was sent:
   *
   * 1. The fault ends.
   * 2. c1 sends m1, and c2 gets it.
   * 3. c1 sends m2. If c2 misses m2, the fault cannot explain that.
   *
   * Messages may take different routes through the servers, so a server fault still counts for at least the latency
   * limit after it ends.
   */
  hasRecovered({ message, receivers }: DeliveryPath, fault: Fault): boolean {
    const { scope, peers, endSeq, endUs = never } = fault;
    const { sender, sentSeq, sentUs = 0 } = message;
    const isOfClientAlone = scope === 'client' && peers === undefined;
    const mayStillAct = !isOfClientAlone && sentUs - endUs < this.#options.latencyLimitUs;
    if (endSeq > sentSeq || mayStillAct) return false;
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

  /**
   * Whether the message is still undelivered at `untilUs` although the system has had enough time to recover. Faults
   * extend that time, and so do deliveries of messages queued ahead of this one. Finding those deliveries is expensive,
   * so they are looked for only if the faults alone do not explain the delay.
   */
  isOverdue(path: DeliveryPath, fromUs: number | undefined, untilUs: number | undefined): boolean {
    return (
      this.isRecoveryDue(path, fromUs, untilUs) &&
      this.isRecoveryDue(path, fromUs, untilUs, this.#backlogProgress(path))
    );
  }

  /**
   * Whether the recovery deadline expires between the two times. Each fault on the message's route, and each entry of
   * `progress`, restarts the countdown, and a hold suspends it. With a recovery limit of 60 s:
   *
   * 1. m1 is sent at 0 s, so it is due at 60 s.
   * 2. A partition lasts from 50 s to 70 s. Now m1 is due at 130 s.
   * 3. A crash at 140 s comes too late. It does not move the deadline.
   */
  isRecoveryDue(
    path: DeliveryPath,
    fromUs: number | undefined,
    untilUs: number | undefined,
    progress: readonly Span[] = [],
  ): boolean {
    const { recoveryLimitUs } = this.#options;
    if (fromUs === undefined || untilUs === undefined) return false;
    if (untilUs - fromUs <= recoveryLimitUs) return false;
    const busy = [...this.on(path).filter(({ isSpontaneous, isCommand }) => !isSpontaneous && !isCommand), ...progress];
    let dueUs = this.holds.deadlineUs(fromUs, recoveryLimitUs);
    for (const { startUs = 0, endUs = never } of busy.sort(byStart)) {
      if (startUs <= dueUs) dueUs = Math.max(dueUs, this.holds.deadlineUs(endUs, recoveryLimitUs));
    }
    return dueUs < untilUs;
  }

  /** Whether the first message may be queued ahead of the second. Messages sent close together may be reordered. */
  isBacklog({ sentUs: otherUs = 0 }: MessageRecord, { sentUs = 0 }: MessageRecord): boolean {
    return otherUs <= sentUs + this.#options.latencyLimitUs;
  }

  /**
   * Returns the times at which the backlog ahead of this message moved: its receivers got an earlier message in any
   * room, or an earlier message in its sender's outbox got an outcome.
   */
  #backlogProgress({ message, receivers }: DeliveryPath): readonly Span[] {
    const timesUs: (number | undefined)[] = [];
    const inAllRooms = receivers.flatMap(({ node }) =>
      this.#store.roomsOf(node).flatMap((room) => room.receiverOf(node) ?? []),
    );
    for (const { deliveries, incarnation } of new Set([...receivers, ...inAllRooms])) {
      for (const each of [deliveries, incarnation?.deliveries]) {
        each?.forEach((other, seq) => {
          if (this.isBacklog(other, message)) timesUs.push(this.#options.timeOf(seq));
        });
      }
    }
    for (let each = message.previousInOutbox; each !== undefined; each = each.previousInOutbox)
      timesUs.push(each.outcomeUs);
    return timesUs.flatMap((atUs) => (atUs === undefined ? [] : { startUs: atUs, endUs: atUs }));
  }

  #findNearest(path: DeliveryPath, filter: (fault: Fault) => boolean): Fault | undefined {
    const { sentSeq, sentUs, declaredLostSeq } = path.message;
    const clients = this.#clientsOn(path);
    const earliestEndUs = (sentUs ?? 0) - this.#options.recoveryLimitUs;
    const isInTime = ({ startSeq, endUs = never }: Fault) => endUs >= earliestEndUs && startSeq < declaredLostSeq;
    const isCandidate = (fault: Fault) => isInTime(fault) && filter(fault);
    const fits = (fault: Fault) => isCandidate(fault) && this.#isOnPath(fault, path.message, clients);
    const candidates: (Fault | undefined)[] = [];
    for (const faults of this.#listsOf(clients)) {
      const firstLater = partitionPoint(faults, ({ startSeq }) => startSeq < sentSeq);
      candidates.push(scan(faults, firstLater - 1, -1, fits), scan(faults, firstLater, 1, fits));
    }
    const distanceOf = ({ startUs = 0, endUs = 0, endSeq }: Fault) => {
      if (sentUs === undefined) return Number(endSeq < sentSeq);
      return endSeq < sentSeq ? sentUs - endUs : Math.max(0, startUs - sentUs);
    };
    return candidates
      .filter((fault) => fault !== undefined)
      .sort((a, b) => distanceOf(a) - distanceOf(b))
      .find(({ startUs }) => !this.isOverdue(path, sentUs, startUs));
  }

  /** Includes all peer-to-peer nodes, because any of them may have to relay, order or acknowledge the message. */
  #clientsOn(path: DeliveryPath): readonly NodeId[] {
    return [...clientsOf(path).filter((node) => !this.#peers.has(node)), ...this.#peers];
  }

  #listsOf(clients: readonly NodeId[]): readonly (readonly Fault[])[] {
    const lists = [this.#shared, ...clients.map((client) => this.#byClient.get(client) ?? [])];
    if (this.#byMachine.size === 0) return lists;
    const machines = new Set(clients.map(this.#machineOf));
    return lists.concat(Array.from(machines, (machine) => this.#byMachine.get(machine) ?? []));
  }

  /**
   * Whether the fault hit a node or link on the message's route. A server fault that has ended is ignored if the
   * server's last packet came before both the fault and the send, because that server cannot have handled the message.
   */
  #isOnPath(fault: Fault, { sentUs = 0 }: MessageRecord, clients: readonly NodeId[]): boolean {
    if (fault.startSeq >= this.finalCrashSeq) return false;
    const { scope, node, startUs = 0, endSeq } = fault;
    const isOfServer = scope !== 'client' && node !== undefined;
    if (isOfServer && endSeq !== never) {
      const lastTrafficUs = this.#options.lastTrafficUs?.(node) ?? never;
      if (lastTrafficUs < Math.min(sentUs, startUs)) return false;
    }
    return this.#isReached(fault, clients);
  }

  /**
   * Whether traffic from `origins` has reached the faulty node or link. A fault that names no node may be anywhere. For
   * client faults, the caller must already have selected the relevant clients.
   */
  #isReached({ scope, node, peers }: Fault, origins: readonly NodeId[]): boolean {
    if (node === undefined) return true;
    if (peers !== undefined && !peers.some((peer) => this.contacts.arePeers(node, peer))) return false;
    return scope === 'client' || origins.some((origin) => this.contacts.hasReached(origin, node));
  }
}

function clientsOf({ message, receivers }: DeliveryPath): readonly NodeId[] {
  const nodes = receivers.map(({ node }) => node);
  if (message.sender === undefined || nodes.includes(message.sender)) return nodes;
  return [message.sender, ...nodes];
}

function isSameList(one: FaultPlace['peers'], other: FaultPlace['peers']): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.length === other.length && one.every((node, index) => node === other[index]);
}

function byStart({ startUs: oneUs = 0 }: Span, { startUs: otherUs = 0 }: Span): number {
  return oneUs - otherUs;
}

function scan(faults: readonly Fault[], first: number, direction: 1 | -1, fits: (fault: Fault) => boolean) {
  for (let index = first; index >= 0 && index < faults.length; index += direction) {
    if (fits(itemAt(faults, index))) return faults[index];
  }
  return undefined;
}

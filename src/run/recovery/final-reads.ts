/**
 * Checks at the end of a run that real programs have kept the message history that they claim:
 *
 * 1. For each server instance that clients use, a fresh client reads from that instance only.
 * 2. A fresh client that may use any instance reads the rooms that step 1 could not read.
 * 3. With `final-reads.crash`, if the removal of a member was acknowledged, all servers crash. The removed member must
 *    not receive the probe messages sent after the restart.
 * 4. With `final-reads.crash`, all servers crash, and another fresh client reads before any new message is sent.
 *
 * Before these steps, `states.ts` compares the `state` of devices. A room that no fresh client can read is left to a
 * member that handles `read`. Step 4 then has no reader, and is omitted.
 */
import { defined } from '../../base/assert.ts';
import type { Read } from '../../checker/index.ts';
import type { NodeId, RoomId } from '../../contract/index.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { FinalReader, ReadBack, SimNode } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { FinalReads } from '../result.ts';
import type { StuckSymptom } from '../stuck.ts';
import { awaitUnlessDown } from './await-recovery.ts';
import type { RecoveryContext } from './context.ts';
import { awaitReaders, FreshClient, type ReaderContext } from './fresh-client.ts';
import type { HistoryReader } from './history-reader.ts';
import { InstanceReaders } from './instance-readers.ts';
import { awaitQuietTime } from './quiet-time.ts';
import { compareStates } from './states.ts';
import type { RecoveryWait } from './wait.ts';

const downtimeUs = 100_000;

/**
 * How long to keep watching a removed member after all current members have received the probe messages. A message may
 * leak to the removed member later than that.
 */
const leakWaitUs = 1_000_000;

export interface FinalReadsOptions extends RecoveryContext {
  readonly readBack: ReadBack;
  readonly wait: RecoveryWait;
  /** The scenario's `final-reads.crash`. */
  readonly hasFinalCrash: boolean;
  readonly maxVirtualUs: number;
}

/** Waits for the system to recover, and returns whether it did. A failure is recorded. */
export type Recover = () => Coroutine<boolean>;

export class FinalReadsPhase {
  hasBegun = false;
  /**
   * Whether all servers were crashed to test persistence. The value is `unread` after the crash, and `read` once a new
   * client has read the history of each room again.
   */
  crash: 'none' | 'unread' | 'read' = 'none';
  /** The time at which all servers were first crashed for the end-of-run checks. Infinity if they were not. */
  firstCrashUs = Number.POSITIVE_INFINITY;
  states: FinalReads['states'] = 'none';
  /** For each server instance that a fresh client was assigned to, whether any room could be read from it. */
  readonly instances = new Map<NodeId, boolean>();
  readonly #context: FinalReadsOptions & ReaderContext;
  readonly #readRooms = new Set<RoomId>();
  #unusedReaders: FinalReader[] = [];

  constructor(options: FinalReadsOptions, historyReader: HistoryReader) {
    this.#context = { ...options, historyReader };
  }

  /** The rooms that fresh clients have read, so that no member needs to read them. */
  get readRooms(): ReadonlySet<RoomId> {
    return this.#readRooms;
  }

  /** Runs the final reads. Returns a symptom if the system does not recover from the crash of all servers. */
  *run(recover: Recover): Coroutine<StuckSymptom | undefined> {
    const { checker, hasFinalCrash, readBack, wait } = this.#context;
    this.#unusedReaders = [...readBack.finalReaders()];
    this.hasBegun = this.#unusedReaders.length > 0;
    if (!this.hasBegun) return undefined;
    this.states = yield* compareStates(this.#context);
    const canReadAgain = yield* this.#readHistory();
    if (!hasFinalCrash || this.#crashableServers.length === 0) return undefined;
    const checksRemovals = !wait.hasGivenUp && checker.messages.hasAcknowledgedRemoval;
    const notReady = checksRemovals ? yield* this.#crashAndProbe(recover) : undefined;
    return notReady ?? (canReadAgain ? yield* this.#crashAndRead() : undefined);
  }

  get #crashableServers(): readonly SimNode[] {
    return this.#context.simulator.participants.filter(isCrashable);
  }

  /**
   * Lets new clients read the history of each room. Returns true if they read at least one room, and no unread room is
   * left that an existing member could read instead.
   */
  *#readHistory(): Coroutine<boolean> {
    const { checker, guarantees, historyReader } = this.#context;
    if (guarantees.history === 'none') return false;
    const rooms = [...checker.messages.rooms.keys()].filter(
      (room) => checker.messages.queries.committed(room).length > 0,
    );
    if (rooms.length === 0) return false;
    const unread = () => rooms.filter((room) => !this.#readRooms.has(room));
    yield* this.#readInstances(rooms);
    if (unread().length > 0) yield* this.#readUnrestricted(unread());
    const needsMembers = unread().some((room) => historyReader.hasReadingMember(room));
    return this.#readRooms.size > 0 && !needsMembers;
  }

  *#readInstances(rooms: readonly RoomId[]): Coroutine {
    const sets = this.#context.readBack.instanceSets().filter((instances) => this.#isUsedByClients(instances));
    const groups = sets.map((instances) => {
      const readers = instances.map(() => this.#takeReader());
      return new InstanceReaders(this.#context, instances, readers, rooms);
    });
    for (const instance of sets.flat()) this.instances.set(instance, false);
    const clients = groups.flatMap((group) => group.clients);
    yield* awaitReaders(this.#context.wait, clients, () => {
      for (const group of groups) group.finishUnconnected();
    });
    for (const read of groups.flatMap((group) => rooms.flatMap((room) => group.readsOf(room)))) {
      this.instances.set(defined(read.source, 'the source of a read').instance, true);
      this.#record(read);
    }
  }

  /**
   * Reads the rooms with a new client that may connect to any server instance. An empty result is not counted as data
   * loss, but means that this client cannot read history: even a server that lost its history would return the recent
   * probe messages.
   */
  *#readUnrestricted(rooms: readonly RoomId[]): Coroutine {
    const reader = yield* this.#read(this.#takeReader(), rooms);
    for (const read of rooms.flatMap((room) => reader.readOf(room) ?? [])) {
      if (read.items.length > 0) this.#record(read);
    }
    const isLeftUnread = (room: RoomId) =>
      !this.#readRooms.has(room) && !this.#context.historyReader.hasReadingMember(room);
    this.#recordFailure(reader.node, rooms.filter(isLeftUnread));
  }

  *#read(finalReader: FinalReader, rooms: readonly RoomId[]): Coroutine<FreshClient> {
    const reader = new FreshClient(this.#context, finalReader, rooms);
    yield* awaitReaders(this.#context.wait, [reader]);
    return reader;
  }

  /**
   * Crashes all servers and sends probe messages. Clients keep running, so the checker treats this crash as an ordinary
   * fault.
   */
  *#crashAndProbe(recover: Recover): Coroutine<StuckSymptom | undefined> {
    const { simulator, maxVirtualUs } = this.#context;
    const notReady = yield* this.#restartServers();
    if (notReady !== undefined) return notReady;
    if (!(yield* recover())) return undefined;
    // Give the member that was removed from the room time to reconnect. No event shows when it has, and its backoff may
    // be longer than that of the other clients.
    yield* awaitQuietTime(simulator, maxVirtualUs);
    yield* recover();
    yield leakWaitUs;
    return undefined;
  }

  *#crashAndRead(): Coroutine<StuckSymptom | undefined> {
    const { checker, wait } = this.#context;
    // First wait for pending deliveries. A probe message may have been acknowledged during the reads, and members
    // receive nothing after the crash.
    if (!(yield* wait.until(() => !wait.isPending))) wait.giveUp();
    this.crash = 'unread';
    this.#freezeClients();
    checker.history.add({ type: 'final-crash' });
    const notReady = yield* this.#restartServers();
    if (notReady === undefined) return yield* this.#readAfterCrash();
    this.#recordFailure(this.#takeReader().node, [...this.#readRooms]);
    return notReady;
  }

  /**
   * Freezes the clients, because they could hide a loss by resending the message. A client that listens on a port is
   * part of the service, and keeps running.
   */
  #freezeClients(): void {
    const { participants, nodeControl } = this.#context.simulator;
    for (const { id, spec } of participants) {
      if (spec.role === 'client' && !spec.program?.isReady) nodeControl.freeze(id);
    }
  }

  *#restartServers(): Coroutine<StuckSymptom | undefined> {
    const { simulator, heal, wait } = this.#context;
    this.firstCrashUs = Math.min(this.firstCrashUs, simulator.nowUs);
    const servers = this.#crashableServers;
    const serving = servers.filter(({ spec }) => spec.program?.isReady);
    simulator.counters.close();
    for (const { id } of servers) simulator.nodeControl.crash(id);
    yield downtimeUs;
    for (const { id } of servers) simulator.nodeControl.restart(id);
    const unready = () => serving.filter(({ spec }) => !spec.program?.isReady);
    const startup = yield* awaitUnlessDown(wait, () => unready().length === 0);
    if (startup.outcome === 'down') return { ...startup.symptom, reason: `${startup.symptom.reason}, ${afterCrash}` };
    const awaited = unready().find(({ state }) => state === 'up') ?? unready()[0];
    if (awaited === undefined) return undefined;
    const reason = `${awaited.name} is not ready ${formatDuration(heal.withinUs)} ${afterCrash}`;
    return { cause: 'not-ready', nodes: [awaited.id], reason };
  }

  /**
   * Reads the history with a new client after the crash of all servers. These rooms could be read before the crash, so
   * an empty history now means data loss, unless the client itself keeps failing.
   */
  *#readAfterCrash(): Coroutine<StuckSymptom | undefined> {
    const { simulator, checker, heal } = this.#context;
    const rooms = [...this.#readRooms];
    const finalReader = this.#takeReader();
    const reader = yield* this.#read(finalReader, rooms);
    const isFailing = reader.failedUs !== undefined && simulator.nowUs - reader.failedUs < heal.withinUs / 2;
    const isServed = finalReader.status.hasLoggedIn && !isFailing;
    const reads = rooms.flatMap((room) => reader.readOf(room) ?? []);
    const answers = reads.filter(({ items }) => items.length > 0 || reader.answersReads || isServed);
    for (const read of answers) checker.history.add(read);
    const silentRooms = rooms.filter((room) => !answers.some((read) => read.room === room));
    this.#recordFailure(reader.node, silentRooms);
    const [silentRoom] = silentRooms;
    if (silentRoom !== undefined) return this.#symptomOfSilence(finalReader, silentRoom);
    this.crash = 'read';
    return undefined;
  }

  #symptomOfSilence({ node, status }: FinalReader, room: RoomId): StuckSymptom {
    const { simulator, heal } = this.#context;
    const silence = `the fresh client ${simulator.node(node).name} delivered no message of ${room}`;
    const notes = status.lastFailure === undefined ? [] : [`its ${status.lastFailure}`];
    const reason = `${silence} within ${formatDuration(heal.withinUs)} ${afterCrash}`;
    return { cause: 'read-back-short', nodes: [node], reason, notes };
  }

  #record(read: Read): void {
    this.#readRooms.add(read.room);
    this.#context.checker.history.add(read);
  }

  #recordFailure(node: NodeId, rooms: readonly RoomId[]): void {
    for (const room of rooms) this.#context.checker.history.add({ type: 'read-failed', node, room });
  }

  #takeReader(): FinalReader {
    return defined(this.#unusedReaders.shift(), 'an unused final reader');
  }

  #isUsedByClients(instances: readonly NodeId[]): boolean {
    const { simulator, checker } = this.#context;
    const { contacts } = checker.messages.disturbances;
    const clients = simulator.participants.filter(({ spec }) => spec.role === 'client');
    return clients.some(({ id }) => instances.some((instance) => contacts.arePeers(id, instance)));
  }
}

const afterCrash = 'after the final crash of all servers';

/** A one-off job that has already completed is not running, and so is not crashed. */
function isCrashable({ spec, state, retired }: SimNode): boolean {
  const isRunning = state === 'up' && spec.program?.isRunning === true;
  const isSpared = spec.role === 'client' || spec.isReliable === true || retired;
  return isRunning && !isSpared;
}

/**
 * Reads the history from all instances of one server in parallel. Each instance gets a new client, whose connections to
 * the other instances are refused. An incomplete history is normally a violation. But if the refused connections may be
 * the cause, the read is discarded.
 */
import { defined } from '../../base/assert.ts';
import type { Read } from '../../checker/index.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { Confinement, FinalReader, ReadBack } from '../../simulator/index.ts';
import { FreshClient, type ReaderContext } from './fresh-client.ts';

/**
 * When to give up on a client that has received nothing: after this many refused connections, times the number of
 * server instances. Even a client that picks servers at random has almost surely tried the allowed instance by then.
 */
const refusalsPerInstance = 10;

interface ConfinedReader {
  readonly reader: FreshClient;
  readonly confinement: Confinement;
}

interface Answer extends ConfinedReader {
  readonly read: Read;
  readonly instance: NodeId;
}

export class InstanceReaders {
  readonly #context: ReaderContext;
  readonly #readers: readonly ConfinedReader[];
  /** The instances that no reader has connected to. */
  readonly #free: Set<NodeId>;

  /**
   * Boots one client per instance, even for permanently failed instances, because a client may derive its server from
   * its own name.
   */
  constructor(
    context: ReaderContext & { readonly readBack: ReadBack },
    instances: readonly NodeId[],
    readers: readonly FinalReader[],
    rooms: readonly RoomId[],
  ) {
    this.#context = context;
    this.#free = new Set(instances.filter((instance) => !context.simulator.node(instance).retired));
    this.#readers = readers.map((reader) => ({
      confinement: context.readBack.confine(reader.node, instances, this.#free),
      reader: new FreshClient(context, reader, rooms),
    }));
  }

  get clients(): readonly FreshClient[] {
    return this.#readers.map(({ reader }) => reader);
  }

  /** Finishes the clients that have no instance to read from. */
  finishUnconnected(): void {
    const maxRefusals = refusalsPerInstance * this.#readers.length;
    for (const { reader, confinement } of this.#readers) {
      const isLeftOver = confinement.instance === undefined && this.#free.size === 0;
      const isLockedOut = confinement.refusalCount >= maxRefusals && !reader.hasReceived;
      if (isLeftOver || isLockedOut) reader.finish();
    }
  }

  /**
   * Whether this client's instance serves the room but has returned no message, although another client has received
   * some.
   */
  #isWithheld(room: RoomId, { reader, confinement }: ConfinedReader): boolean {
    if (reader.hasReceivedIn(room) || confinement.hasSoughtOthers) return false;
    if (!reader.isServed(room)) return false;
    return this.#readers.some((other) => other.reader.hasReceivedIn(room));
  }

  /**
   * Returns the reads of the room that reliably show what their instance stores. Call this when all clients are done.
   */
  readsOf(room: RoomId): readonly Read[] {
    const answers = this.#readers.flatMap(({ reader, confinement }): Answer[] => {
      const read = reader.readOf(room);
      const { instance } = confinement;
      if (read === undefined || instance === undefined) return [];
      const isEmptyAnswer = this.#isWithheld(room, { reader, confinement });
      return read.items.length > 0 || isEmptyAnswer ? [{ reader, confinement, read, instance }] : [];
    });
    const isWholeSomewhere = answers.some(({ read }) => this.#context.checker.history.gapsOf(read).isWhole);
    const holders = new Map<MessageId, NodeId>();
    for (const { read, instance } of answers) for (const { message } of read.items) holders.set(message, instance);
    return answers
      .filter((answer) => this.#speaksForInstance(answer, isWholeSomewhere))
      .map(({ read, instance }) => ({ ...read, source: { instance, holders } }));
  }

  /**
   * Whether a read shows what its server instance stores. It does not if messages may be missing merely because tutti
   * blocked the client's connections to the other instances:
   *
   * 1. chat1 stores m1, and chat2 stores m2. Each client normally merges the streams of both.
   * 2. The client confined to chat1 gets only m1, and the client confined to chat2 gets only m2.
   * 3. No instance has the whole room, so both reads are discarded.
   *
   * A read is also discarded if the instance may keep only the newest messages, and redirect clients for older ones.
   */
  #speaksForInstance({ reader, confinement, read }: Answer, isWholeSomewhere: boolean): boolean {
    const { simulator, checker } = this.#context;
    const gaps = checker.history.gapsOf(read);
    if (gaps.isWhole || confinement.refusalCount === 0) return true;
    const hasExited = !defined(simulator.node(reader.node).spec.program, 'the program of a reader').isRunning;
    const mayBeRedirected = confinement.hasSoughtOthers && gaps.looksLikeRetention;
    return isWholeSomewhere && !hasExited && !mayBeRedirected;
  }
}

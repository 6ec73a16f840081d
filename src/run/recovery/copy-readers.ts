/**
 * Reads the history from each copy of one server, side by side. A copy that answers must have the history. But a reader
 * that the other copies have refused may lack messages for that reason alone, and its copy then counts as not read.
 */
import { defined } from '../../base/assert.ts';
import type { Read } from '../../checker/index.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { Confinement, FinalReader, ReadBack } from '../../simulator/index.ts';
import { FreshClient, type ReaderContext } from './fresh-client.ts';

/** A client that picks its server at random has almost surely hit its own copy after this many refusals per copy. */
const refusalsPerCopy = 10;

interface ConfinedReader {
  readonly reader: FreshClient;
  readonly confinement: Confinement;
}

interface Answer extends ConfinedReader {
  readonly read: Read;
  readonly copy: NodeId;
}

export class CopyReaders {
  readonly #context: ReaderContext;
  readonly #readers: readonly ConfinedReader[];
  readonly #rooms: readonly RoomId[];
  /** The copies that no reader has connected to. */
  readonly #free: Set<NodeId>;

  /** Boots one reader per copy. A client may derive its server from its name, so a lost copy has a reader too. */
  constructor(
    context: ReaderContext & { readonly readBack: ReadBack },
    copies: readonly NodeId[],
    readers: readonly FinalReader[],
    rooms: readonly RoomId[],
  ) {
    this.#context = context;
    this.#rooms = rooms;
    this.#free = new Set(copies.filter((copy) => !context.simulator.node(copy).retired));
    this.#readers = readers.map((reader) => ({
      confinement: context.readBack.confine(reader.node, copies, this.#free),
      reader: new FreshClient(context, reader, rooms),
    }));
  }

  get isDone(): boolean {
    return this.#readers.every(({ reader }) => reader.isDone);
  }

  poll(): void {
    const maxRefusals = refusalsPerCopy * this.#readers.length;
    // Copies that divide a room are all short, and a long wait would not change that.
    const areAllShort = this.#readers.every(({ reader }) => !reader.hasWholeRoom);
    const mayBeDivided = areAllShort && this.#context.guarantees.history === 'all';
    for (const confined of this.#readers) {
      const { reader, confinement } = confined;
      const { copy, refusalCount } = confinement;
      const isLeftOver = copy === undefined && this.#free.size === 0;
      const isLockedOut = refusalCount >= maxRefusals && !reader.hasReceived;
      if (isLeftOver || isLockedOut) reader.finish();
      else if (this.#rooms.some((room) => this.#isWithheld(room, confined))) reader.poll('always');
      else reader.poll(refusalCount > 0 && mayBeDivided ? 'none' : 'once-begun');
    }
  }

  /** Whether the reader's copy serves the room, and gives nothing of it, although another reader gets messages. */
  #isWithheld(room: RoomId, { reader, confinement }: ConfinedReader): boolean {
    if (reader.hasReceivedIn(room) || confinement.hasSoughtOthers) return false;
    if (!reader.isServed(room)) return false;
    return this.#readers.some((other) => other.reader.hasReceivedIn(room));
  }

  /** The reads of the room that speak for their copies. Call this when all readers are done. */
  readsOf(room: RoomId): readonly Read[] {
    const answers = this.#readers.flatMap(({ reader, confinement }): Answer[] => {
      const read = reader.readOf(room);
      const { copy } = confinement;
      if (read === undefined || copy === undefined) return [];
      const isEmptyAnswer = this.#isWithheld(room, { reader, confinement });
      return read.items.length > 0 || isEmptyAnswer ? [{ reader, confinement, read, copy }] : [];
    });
    const isWholeSomewhere = answers.some(({ read }) => this.#context.checker.history.gapsOf(read).isWhole);
    const holders = new Map<MessageId, NodeId>();
    for (const { read, copy } of answers) for (const { message } of read.items) holders.set(message, copy);
    return answers
      .filter((answer) => this.#speaksForCopy(answer, isWholeSomewhere))
      .map(({ read, copy }) => ({ ...read, source: { copy, holders } }));
  }

  /**
   * A refusal may be the only reason for a short read:
   *
   * 1. chat1 stores m1, and chat2 stores m2. Each client merges the streams of both.
   * 2. The reader of chat1 gets m1, and chat2 refuses it. The reader of chat2 gets only m2.
   * 3. No copy has the whole room, so neither is read.
   *
   * A copy may also keep only the newest messages, and redirect its reader for the older ones.
   */
  #speaksForCopy({ reader, confinement, read }: Answer, isWholeSomewhere: boolean): boolean {
    const { simulator, checker } = this.#context;
    const gaps = checker.history.gapsOf(read);
    if (gaps.isWhole || confinement.refusalCount === 0) return true;
    const hasExited = !defined(simulator.node(reader.node).spec.program, 'the program of a reader').isRunning;
    const mayBeRedirected = confinement.hasSoughtOthers && gaps.looksLikeRetention;
    return isWholeSomewhere && !hasExited && !mayBeRedirected;
  }
}

/**
 * Tells the checker which messages a replica has durably: its synced bytes, read as recovery would read them. Appends
 * are read incrementally; any other change makes it read the log again.
 */

import { defined } from '../../base/assert.ts';
import { digest, InMemoryFile, messageIdOf } from '../../contract/bytes/index.ts';
import type { DiskReader, DurableMessage, LogSlot, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { ConfigurationHistory, type VoterSets } from './state/configuration.ts';
import { configurationOf, type LogEntry, messageOfEntry } from './state/entry.ts';
import { segmentNumber, snapshotIndex } from './storage/files.ts';
import { LogReader } from './storage/log-reader.ts';
import { noSnapshot, readSnapshot, type Snapshot, type SnapshotHeader, termInSnapshot } from './storage/snapshot.ts';

interface DurableEntry {
  readonly index: number;
  readonly term: number;
  readonly message: DurableMessage | undefined;
}

export class RoomsDiskReader implements DiskReader {
  readonly #log: string;
  readonly #voters: readonly NodeId[];
  /** Segments by number, snapshots by last index. */
  readonly #segments = new Map<number, InMemoryFile>();
  readonly #snapshots = new Map<number, InMemoryFile>();
  /** The last file that changed. Usually the next change is in the same one. */
  #lastSegment = { file: '', number: 0 };
  /** Its `base` is the last entry that the snapshot covers. */
  #snapshotHeader = noSnapshot as SnapshotHeader;
  #logReader = this.#newLogReader();
  #configurations: ConfigurationHistory;
  #isStale = false;
  /** How many of `#messages` come from the snapshot; undefined if the snapshot must be read again. */
  #snapshotMessages: number | undefined = 0;
  /** In log order. */
  #messages: DurableMessage[] = [];
  /** By room and message id. If the log has a message twice, the first counts. */
  #rooms = new Map<RoomId, Map<MessageId, DurableMessage>>();

  constructor(shard: number, voters: readonly NodeId[]) {
    this.#log = `s${shard}`;
    this.#voters = voters;
    this.#configurations = new ConfigurationHistory(voters);
  }

  changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    const number = file === this.#lastSegment.file ? this.#lastSegment.number : segmentNumber(file);
    if (number === undefined) {
      const index = snapshotIndex(file);
      if (index === undefined) return;
      this.#snapshots.getOrInsertComputed(index, () => new InMemoryFile()).change(from, to, bytes);
      this.#forgetSnapshot();
      return;
    }
    if (file !== this.#lastSegment.file) this.#lastSegment = { file, number };
    const image = this.#segments.getOrInsertComputed(number, () => new InMemoryFile());
    image.change(from, to, bytes);
    const { segment, end } = this.#logReader;
    if (number < segment || (number === segment && from < end)) this.#isStale = true;
    else if (!this.#isStale) this.#logReader.read(number, image.bytes);
  }

  removed(file: string): void {
    const number = segmentNumber(file);
    if (number !== undefined && this.#segments.delete(number)) this.#isStale = true;
    const index = snapshotIndex(file);
    if (index === undefined || !this.#snapshots.delete(index)) return;
    if (index === this.#snapshotHeader.base.index) this.#forgetSnapshot();
  }

  head(): LogSlot | undefined {
    const { items } = this.#currentLog();
    const { index, term } = items.at(-1) ?? this.#snapshotHeader.base;
    return index === 0 ? undefined : this.#slot(index, term);
  }

  /** Detached entries (valid ones after a corrupted part of the log) count too: the disk still has them. */
  holds({ log, epoch, index }: LogSlot): boolean {
    const { items, detachedTerms } = this.#currentLog();
    if (log !== this.#log || index < 1) return false;
    const { base, terms } = this.#snapshotHeader;
    const term = index <= base.index ? termInSnapshot(terms, index) : items[index - base.index - 1]?.term;
    return term === epoch || detachedTerms.get(index) === epoch;
  }

  votersAt({ index }: LogSlot): VoterSets {
    this.#currentLog();
    return this.#configurations.at(index).sets;
  }

  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined {
    this.#currentLog();
    return this.#rooms.get(room)?.get(messageId)?.slot;
  }

  contents(above?: LogSlot): readonly DurableMessage[] {
    this.#currentLog();
    const messages = this.#messages;
    if (above === undefined) return messages.slice();
    return messages.slice(messages.findLastIndex(({ slot }) => slot.index <= above.index) + 1);
  }

  #currentLog(): LogReader<DurableEntry> {
    if (!this.#isStale) return this.#logReader;
    this.#isStale = false;
    this.#snapshotMessages ??= this.#readSnapshot();
    while (this.#messages.length > this.#snapshotMessages) this.#removeLastMessage();
    this.#configurations = new ConfigurationHistory(this.#voters, this.#snapshotHeader.configurations);
    this.#logReader = this.#newLogReader();
    const segments = [...this.#segments].sort(([a], [b]) => a - b);
    for (const [number, { bytes }] of segments) this.#logReader.read(number, bytes);
    return this.#logReader;
  }

  #forgetSnapshot(): void {
    this.#snapshotMessages = undefined;
    this.#isStale = true;
  }

  /** Begins again with the messages of the newest snapshot, and returns their number. */
  #readSnapshot(): number {
    this.#messages = [];
    this.#rooms = new Map();
    const snapshot = this.#newestSnapshot();
    this.#snapshotHeader = snapshot ?? noSnapshot;
    for (const { entry } of snapshot?.entries ?? []) this.#addMessage(entry);
    return this.#messages.length;
  }

  #newLogReader(): LogReader<DurableEntry> {
    const add = (entry: LogEntry) => this.#add(entry);
    return new LogReader({ base: this.#snapshotHeader.base, add, remove: (item: DurableEntry) => this.#remove(item) });
  }

  #newestSnapshot(): Snapshot | undefined {
    const newestFirst = [...this.#snapshots].sort(([a], [b]) => b - a);
    for (const [index, { bytes }] of newestFirst) {
      const snapshot = readSnapshot(bytes);
      if (snapshot?.base.index === index) return snapshot;
    }
    return undefined;
  }

  #add(entry: LogEntry): DurableEntry {
    const { index, term } = entry;
    this.#configurations.append(index, configurationOf(entry));
    return { index, term, message: this.#addMessage(entry) };
  }

  #addMessage({ index, term, body }: LogEntry): DurableMessage | undefined {
    const logged = messageOfEntry(body);
    if (logged === undefined) return undefined;
    const { room, bytes } = logged;
    const message = { room, messageId: messageIdOf(bytes), slot: this.#slot(index, term), digest: digest(bytes) };
    this.#messages.push(message);
    const messages = this.#rooms.getOrInsertComputed(room, () => new Map<MessageId, DurableMessage>());
    if (!messages.has(message.messageId)) messages.set(message.messageId, message);
    return message;
  }

  #remove({ index, message }: DurableEntry): void {
    this.#configurations.truncateFrom(index);
    if (message !== undefined) this.#removeLastMessage();
  }

  #removeLastMessage(): void {
    const message = defined(this.#messages.pop(), 'the last message');
    const messages = this.#rooms.get(message.room);
    if (messages?.get(message.messageId) === message) messages.delete(message.messageId);
  }

  #slot(index: number, epoch: number): LogSlot {
    return { log: this.#log, epoch, index };
  }
}

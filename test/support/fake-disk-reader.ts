/**
 * A disk reader for histories written by hand: a log of messages and voter sets, without files. Every entry is synced
 * at once.
 */
import { digest } from '../../src/contract/bytes/index.ts';
import type {
  DiskReader,
  DurableMessage,
  LogSlot,
  Message,
  MessageId,
  NodeId,
  RoomId,
} from '../../src/contract/index.ts';

type Voters = readonly (readonly NodeId[])[];

interface Entry {
  readonly slot: LogSlot;
  readonly content: { readonly room: RoomId; readonly message: Message } | { readonly voters: Voters };
}

/** See the head of this file. */
export class FakeDiskReader implements DiskReader {
  readonly #log: string;
  readonly #formatted: Voters;
  readonly #entries: Entry[] = [];
  /** Entries up to this index are under a snapshot, which keeps no messages. */
  #snapshot = 0;

  constructor(log: string, voters: readonly NodeId[]) {
    this.#log = log;
    this.#formatted = [voters];
  }

  write(epoch: number, room: RoomId, message: Message): void {
    this.#append(epoch, { room, message });
  }

  vote(epoch: number, voters: Voters): void {
    this.#append(epoch, { voters });
  }

  /** Entries from `index` on are gone. */
  cut(index: number): void {
    this.#entries.length = index - 1;
  }

  /** Messages up to `index` are forgotten, under a snapshot. */
  snapshot(index: number): void {
    this.#snapshot = index;
  }

  changed(): void {}

  removed(): void {}

  head(): LogSlot | undefined {
    return this.#entries.at(-1)?.slot;
  }

  holds({ log, epoch, index }: LogSlot): boolean {
    return log === this.#log && this.#entries[index - 1]?.slot.epoch === epoch;
  }

  votersAt({ index }: LogSlot): Voters {
    const changes = this.#entries
      .slice(0, index)
      .flatMap(({ content }) => ('voters' in content ? [content.voters] : []));
    return changes.at(-1) ?? this.#formatted;
  }

  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined {
    for (const durable of this.contents())
      if (durable.room === room && durable.messageId === messageId) return durable.slot;
    return undefined;
  }

  *contents(above?: LogSlot): Iterable<DurableMessage> {
    for (const { slot, content } of this.#entries.slice(Math.max(this.#snapshot, above?.index ?? 0))) {
      if ('voters' in content) continue;
      const { room, message } = content;
      yield { room, messageId: message.id, slot, digest: digest(message.bytes) };
    }
  }

  #append(epoch: number, content: Entry['content']): void {
    this.#entries.push({ slot: { log: this.#log, epoch, index: this.#entries.length + 1 }, content });
  }
}

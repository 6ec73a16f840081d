/** Shows the checker which messages are durable: those in the synced bytes of the server's file. */
import { digest, InMemoryFile, messageIdOf } from '../../contract/bytes/index.ts';
import type { DiskReader, DurableMessage, LogSlot, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { readBatches } from './log.ts';

export class ChatDiskReader implements DiskReader {
  readonly #server: NodeId;
  readonly #file = new InMemoryFile();
  /** For each change in the log: the file offset at which its batch ends, and its message if it has one. */
  readonly #changes: { readonly end: number; readonly message: DurableMessage | undefined }[] = [];
  readonly #slots = new Map<MessageId, LogSlot>();

  constructor(server: NodeId) {
    this.#server = server;
  }

  changed(_file: string, from: number, to: number, bytes: Uint8Array): void {
    this.#file.change(from, to, bytes);
    while (this.#end() > from) this.#slots.delete(this.#changes.pop()?.message?.messageId ?? '');
    for (const { entries, end } of readBatches(this.#file.bytes, this.#end())) {
      for (const change of entries.flatMap(({ request }) => request.changes)) {
        const slot = this.#slot(this.#changes.length + 1);
        const message = change.kind === 'message' ? messageAt(slot, change) : undefined;
        this.#changes.push({ end, message });
        if (message !== undefined) this.#slots.set(message.messageId, slot);
      }
    }
  }

  removed(): void {
    this.changed('', 0, this.#file.bytes.length, new Uint8Array(0));
  }

  head(): LogSlot | undefined {
    return this.#changes.length === 0 ? undefined : this.#slot(this.#changes.length);
  }

  holds(slot: LogSlot): boolean {
    return slot.index <= this.#changes.length;
  }

  votersAt(): readonly (readonly NodeId[])[] {
    return [[this.#server]];
  }

  slotOf(_room: RoomId, messageId: MessageId): LogSlot | undefined {
    return this.#slots.get(messageId);
  }

  *contents(above?: LogSlot): Iterable<DurableMessage> {
    for (const { message } of this.#changes.slice(above?.index ?? 0)) if (message !== undefined) yield message;
  }

  #end(): number {
    return this.#changes.at(-1)?.end ?? 0;
  }

  #slot(index: number): LogSlot {
    // A single server has no elections.
    return { log: 'server', epoch: 0, index };
  }
}

function messageAt(slot: LogSlot, { room, bytes }: { room: RoomId; bytes: Uint8Array }): DurableMessage {
  return { room, messageId: messageIdOf(bytes), slot, digest: digest(bytes) };
}

/**
 * Writes the events that a process reports (sends, acknowledgements, deliveries) as the JSON lines that `tutti check`
 * reads. Each message that a replica applies is recorded as a delivery to that replica. Lines are unbuffered, so a
 * killed process loses at most its last one.
 */
import { closeSync, openSync, writeFileSync } from 'node:fs';
import { withFileErrors } from '../base/files/file-error.ts';
import { digest } from '../contract/bytes/index.ts';
import type { Message, Observer, RoomId } from '../contract/index.ts';
import { privateFileMode } from './disk.ts';

export class HistoryFile {
  readonly #path: string;
  readonly #handle: number;
  readonly #onError: () => void;
  #error: unknown;

  /** Appends to the file. A failed write must not throw into the protocol: it calls `onError`, and `close` throws. */
  constructor(path: string, onError: () => void) {
    this.#path = path;
    this.#handle = withFileErrors(path, 'written', () => openSync(path, 'a', privateFileMode));
    this.#onError = onError;
  }

  write(line: { readonly event: string; readonly [field: string]: unknown }): void {
    if (this.#error !== undefined) return;
    const text = `${JSON.stringify({ ...line, time: new Date() })}\n`;
    try {
      withFileErrors(this.#path, 'written', () => writeFileSync(this.#handle, text));
    } catch (error) {
      this.#error = error;
      this.#onError();
    }
  }

  /**
   * Returns an observer that records the events of `node`. A `broadcast` event has only the message's id, so `sent` is
   * called to look up the message.
   */
  observer(node: string, sent?: (messageId: string) => Message): Partial<Observer> {
    const joinedRooms = new Set<RoomId>();
    const delivered: Observer['delivered'] = (room, position, message) =>
      this.write({ event: 'delivered', node, room, position, message: message.id, body: bodyOf(message) });
    return {
      delivered,
      broadcast: (room, message) =>
        this.write({ event: 'broadcast', node, room, message, body: sent && bodyOf(sent(message)) }),
      outcome: (_room, message, event, reason) => {
        if (event !== 'unknown') this.write({ event, message, reason });
      },
      // After a restart or a snapshot, a replica may resume at another position in the room. So the history records it
      // as leaving the room, and joining it again.
      restored: (room) => joinedRooms.delete(room),
      applied: (room, position, message) => {
        if (!joinedRooms.has(room)) for (const event of ['left', 'joined']) this.write({ event, node, room });
        joinedRooms.add(room);
        delivered(room, position, message);
      },
    };
  }

  /** Closes the file. @throws FileError if an earlier write failed, so that the history is incomplete. */
  close(): void {
    closeSync(this.#handle);
    if (this.#error !== undefined) throw this.#error;
  }
}

function bodyOf({ bytes }: Message): string {
  return digest(bytes).toString(36);
}

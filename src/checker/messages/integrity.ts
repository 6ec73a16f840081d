/**
 * Checks that a message that a node reports was really sent in that room, and with that content. The tombstone that a
 * client shows for a deleted message may have any content, and a pending entry of a list may be a prefix.
 */

import type { MessageId, RoomId } from '../../contract/index.ts';
import type { AnomalyReporter } from './anomaly-reporter.ts';
import { versionBeginningWith, versionWith } from './changes.ts';
import type { MessageCopy, Receipt } from './events.ts';
import type { MessageStore } from './message-store.ts';
import type { ChangeRecord, MessageCheckerOptions, MessageRecord, RoomRecord } from './records.ts';
import type { VisibleList } from './visible-list.ts';

export class IntegrityCheck {
  /** Direct references to the maps of the store, because each delivery reads both. */
  readonly #messages: ReadonlyMap<MessageId, MessageRecord>;
  readonly #changes: ReadonlyMap<MessageId, ChangeRecord>;
  readonly #options: MessageCheckerOptions;
  readonly #store: MessageStore;
  readonly #reporter: AnomalyReporter;
  #hasSeenIncompleteId = false;

  constructor(options: MessageCheckerOptions, store: MessageStore, reporter: AnomalyReporter) {
    this.#options = options;
    this.#store = store;
    this.#reporter = reporter;
    this.#messages = store.messages;
    this.#changes = store.changes;
  }

  /** Returns the message's record. Returns undefined if nobody sent it in this room, or if this is only a tombstone. */
  check(copy: MessageCopy, receipt: Receipt): MessageRecord | undefined {
    const { message: id, content } = copy;
    const message = this.#messages.get(id);
    if (this.#changes.size > 0 && this.isPlaceholder(copy, receipt.room)) return undefined;
    if (message?.room.name !== receipt.room) {
      this.#reporter.reportUnsent(copy, message, receipt);
      return undefined;
    }
    if (content === undefined || content === message.content) return message;
    const version = versionWith(content, message);
    if (version === message) message.content = content;
    if (version === undefined) this.#reporter.reportAltered(message, content, receipt);
    return message;
  }

  /**
   * Like `check`, for a pending entry of a list, which may still grow. An entry that has not got beyond its id belongs to
   * no message yet, because the id may be incomplete:
   *
   * 1. The list shows c1-1.
   * 2. c1 sends c1-12, and a second entry begins to grow.
   * 3. That entry reads `c1-1` for a moment. It is no duplicate.
   */
  checkPending(copy: MessageCopy, receipt: Receipt): MessageRecord | undefined {
    const { message: id, content } = copy;
    const message = this.#messages.get(id);
    const mayEndInId = content !== undefined && (content === id || message === undefined);
    if (mayEndInId && this.mayGrowIntoId(content, receipt.room)) {
      this.#hasSeenIncompleteId = true;
      return undefined;
    }
    const isPrefix = message?.room.name === receipt.room && versionBeginningWith(content, message) !== undefined;
    return isPrefix ? message : this.check(copy, receipt);
  }

  /** Whether the text is a prefix of an id. Searches from the newest message, which is the most likely one to grow. */
  mayGrowIntoId(text: string, room: RoomId): boolean {
    const { messages } = this.#store.room(room);
    return messages.findLast(({ id, content }) => id.startsWith(text) && content !== text) !== undefined;
  }

  /** Reports a pending entry that has only a part of an id, if the list already shows each message with that prefix. */
  checkIncompleteIds(list: VisibleList, receipt: Receipt): void {
    if (!this.#hasSeenIncompleteId || this.#options.guarantees.delivery === 'at-least-once') return;
    const { messages } = this.#store.room(receipt.room);
    const isAbsent = (message: MessageRecord) => !list.has(message) && !list.hasPending(message);
    for (const { id, message, isPending } of list.entries) {
      if (!isPending || message !== undefined) continue;
      const mayGrow = messages.some((each) => each.id.startsWith(id) && isAbsent(each));
      if (!mayGrow) this.check({ message: id, content: id }, receipt);
    }
  }

  checkPlaceholders(ids: readonly MessageId[], receipt: Receipt): void {
    const strangers = ids.filter((id) => !this.#messages.has(id));
    const surplus = strangers.at(this.#maxPlaceholdersIn(this.#store.room(receipt.room)));
    if (surplus !== undefined) this.#reporter.reportUnsent({ message: surplus }, undefined, receipt);
  }

  /**
   * Whether this entry may be the tombstone of a deleted message. A tombstone can have any text, and may lack the id.
   */
  isPlaceholder({ message: id, content }: MessageCopy, room: RoomId): boolean {
    const message = this.#messages.get(id);
    if (message === undefined) return this.#maxPlaceholdersIn(this.#store.room(room)) > 0;
    const hasDeletion = message.room.name === room && message.changes.some(({ kind }) => kind === 'delete');
    return hasDeletion && content !== undefined && versionWith(content, message) === undefined;
  }

  /**
   * Returns how many tombstones a room may show. Rejected deletions count too, because clients may apply them
   * optimistically. Under at-least-once, each deletion may also hit a duplicate of its message.
   */
  #maxPlaceholdersIn({ changed }: RoomRecord): number {
    const copies = this.#options.guarantees.delivery === 'at-least-once' ? 2 : 1;
    return copies * changed.filter(({ changes }) => changes.some(({ kind }) => kind === 'delete')).length;
  }
}

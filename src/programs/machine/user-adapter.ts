/**
 * The simulator's side of `tutti/user`. The workload's operations become requests to the program, and the program's
 * reports become observations for the checker. The adapter outlives processes, because a client with a durable outbox
 * reports outcomes after a restart.
 */

import { idOfText } from '../../clients/browser/texts.ts';
import { messageIdOf, messageOf } from '../../contract/bytes/index.ts';
import type { ChangeOperation, Message, MessageId, Observer, Operation, RoomId } from '../../contract/index.ts';
import { recordContractViolation } from '../../simulator/sandbox/guard.ts';
import type { Diagnostics } from './diagnostics.ts';
import { emptyList, listChangeOf, settledMessagesOf } from './list-changes.ts';
import type { SentTexts } from './sent-texts.ts';
import type { ClientAssignment, ReportedList, UserReport, UserRequest } from './user-messages.ts';

const decoder = new TextDecoder();
const encoder = new TextEncoder();

const needsLists =
  'has `edit` or `delete`, but reports messages one by one; yield or deliver `{ list }`, so that tutti sees each change';

const severalInOne =
  'shows several messages in one match of `messages`, and only the first is checked; use a selector that matches each message separately';

interface AdapterOptions {
  readonly diagnostics: Diagnostics;
  /** All users of a run share them. */
  readonly sentTexts: SentTexts;
  readonly isFinalReader: boolean;
  readonly assignment?: ClientAssignment | undefined;
  readonly original?: UserAdapter | undefined;
}

export class UserAdapter {
  #assignment: ClientAssignment | undefined;
  readonly #diagnostics: Diagnostics;
  readonly #sentTexts: SentTexts;
  readonly #roomOf = new Map<MessageId, RoomId>();
  /** By their numbers, which count from 0. */
  readonly #changes: ChangeOperation[] = [];
  /** Set for a new device: the first device of its user. */
  readonly #original: UserAdapter | undefined;
  /** Unanswered reads. */
  readonly #reads = new Map<number, Extract<Operation, { kind: 'read' }>>();
  /** The first text of each room's latest page of history, the answer to a `read`. */
  readonly #pageStarts = new Map<RoomId, string | undefined>();
  /** Set only for a final reader: its deliveries are the result of the final read. */
  readonly #finalDeliveries: Map<RoomId, Message[]> | undefined;
  #hasLoggedIn = false;
  /** The latest list of each room that the current process has reported. */
  readonly #lists = new Map<RoomId, ReportedList>();

  constructor({ diagnostics, sentTexts, isFinalReader, assignment, original }: AdapterOptions) {
    this.#sentTexts = sentTexts;
    this.#original = original;
    this.#assignment = assignment;
    this.#diagnostics = diagnostics;
    this.#finalDeliveries = isFinalReader ? new Map() : undefined;
  }

  /** With the rooms that the user has now. Undefined for a server. */
  get assignment(): ClientAssignment | undefined {
    const rooms = this.#original?.assignment?.rooms;
    return this.#assignment && rooms ? { ...this.#assignment, rooms } : this.#assignment;
  }

  get #isPage(): boolean {
    return this.#diagnostics.handledRequests.has('tab');
  }

  /** A new process shows nothing yet. */
  started(): void {
    this.#lists.clear();
  }

  /** Returns the request for the program, unless the operation is already answered. */
  request(operation: Operation, observe: Observer): UserRequest | undefined {
    switch (operation.kind) {
      case 'broadcast': {
        const { room, message, isOversized } = operation;
        observe.broadcast(room, message.id);
        this.#roomOf.set(message.id, room);
        const text = decoder.decode(message.bytes);
        this.#sentTexts.add(text);
        return { kind: 'broadcast', room, text, ...(isOversized && { isOversized }) };
      }
      case 'read':
        if (this.#finalDeliveries !== undefined && !this.#diagnostics.handledRequests.has('read')) {
          const list = this.#lists.get(operation.room);
          const messages = list ? settledMessagesOf(list) : [...(this.#finalDeliveries.get(operation.room) ?? [])];
          observe.readReturned(operation.read, 1, messages, messages.length, 1);
          return undefined;
        }
        this.#reads.set(operation.read, operation);
        return operation;
      case 'join':
      case 'leave': {
        const { kind, room } = operation;
        const others = this.#assignment?.rooms.filter((other) => other !== room) ?? [];
        this.#assignment &&= { ...this.#assignment, rooms: kind === 'join' ? [...others, room] : others };
        return { kind: operation.kind === 'leave' && operation.isRemoval ? 'removed' : kind, room };
      }
      case 'edit':
      case 'delete':
      case 'kick': {
        if (operation.kind === 'edit') this.#sentTexts.add(operation.text);
        const request = requestOfChange(operation, this.#changes.push(operation) - 1);
        const needsVersions = request.kind === 'delete' && this.#isPage;
        return needsVersions ? { ...request, versions: this.#sentTexts.versionsOf(request.id) } : request;
      }
      default:
        return operation;
    }
  }

  report(
    report: Exclude<UserReport, { type: 'held' | 'page' | 'tab' | 'prepared' | 'handler-failed' }>,
    observe: Observer,
  ): void {
    if (!this.#hasLoggedIn && (report.type === 'listens' || report.type === 'subscribed')) {
      this.#hasLoggedIn = true;
      this.#diagnostics.loginCount++;
    }
    if (report.type === 'subscribed') this.#diagnostics.subscribedRooms.add(report.room);
    if (report.type === 'unsubscribed') this.#diagnostics.subscribedRooms.delete(report.room);
    if (report.type === 'acknowledged') this.#diagnostics.answeredCallbacks.add('send');
    switch (report.type) {
      case 'listens':
        this.#diagnostics.handledRequests.add(report.kind);
        break;
      case 'receives':
        this.#diagnostics.isReceiver = true;
        break;
      case 'delivered':
        this.#delivered(report, observe);
        break;
      case 'shows':
        this.#shows(report, observe);
        break;
      case 'reloaded':
        this.#reloaded(report.room, observe);
        break;
      case 'acknowledged':
      case 'rejected':
      case 'unknown': {
        const messageId = messageIdOf(encoder.encode(report.text));
        const room = this.#roomOf.get(messageId);
        if (room !== undefined) observe.outcome(room, messageId, report.type, report.reason);
        break;
      }
      case 'changed':
        this.#changed(report, observe);
        break;
      case 'returned':
        this.#returned(report, observe);
        break;
      case 'failed':
        this.#diagnostics.callbackFailed(report.step, report.reason);
        break;
      case 'sometimes':
        observe.sometimes(report.name);
        break;
      case 'subscribed':
      case 'unsubscribed':
        observe[report.type](report.room);
    }
  }

  #changed({ change, outcome, reason }: Extract<UserReport, { type: 'changed' }>, observe: Observer): void {
    const operation = this.#changes[change];
    if (operation === undefined) return;
    if (outcome !== 'unknown') this.#diagnostics.answeredCallbacks.add(operation.kind);
    observe.outcome(operation.room, operation.request, outcome, reason);
  }

  #delivered({ room, text, position }: Extract<UserReport, { type: 'delivered' }>, observe: Observer): void {
    const { handledRequests } = this.#diagnostics;
    if (handledRequests.has('edit') || handledRequests.has('delete'))
      recordContractViolation('misused', needsLists, undefined);
    const message = messageOf(encoder.encode(text));
    this.#diagnostics.deliveredIds.getOrInsertComputed(room, () => new Set()).add(message.id);
    if (this.#finalDeliveries === undefined) observe.delivered(room, this.#positionOf(position), message);
    else this.#finalDeliveries.getOrInsertComputed(room, () => []).push(message);
  }

  /** Each message that settles is also a delivery, for triggers, profiles and timelines. */
  #shows(report: Extract<UserReport, { type: 'shows' }>, observe: Observer): void {
    const { room } = report;
    const isPage = this.#isPage;
    const list = isPage ? this.#sentTexts.recognize(report, (first) => this.#onSeveralInEntry(room, first)) : report;
    if (isPage) this.#diagnostics.entriesLeftOut(this.#sentTexts.unrecognizedIn(report));
    const { change, settled } = listChangeOf(this.#lists.get(room) ?? emptyList, list);
    this.#lists.set(room, list);
    observe.listed(room, change);
    // The list is the final read, so the fresh client must still wait for the messages that have only scrolled by.
    const isScrollingReader = isPage && this.#finalDeliveries !== undefined;
    if (isScrollingReader) this.#diagnostics.deliveredIds.delete(room);
    for (const message of isScrollingReader ? settledMessagesOf(list) : settled) {
      this.#diagnostics.deliveredIds.getOrInsertComputed(room, () => new Set()).add(message.id);
      if (this.#finalDeliveries === undefined) observe.delivered(room, 0, message);
    }
  }

  /** An entry that grows is a container. One that appears with several messages may show a bug of the product. */
  #onSeveralInEntry(room: RoomId, first: MessageId): void {
    const hasGrown = this.#lists.get(room)?.texts.some((text) => idOfText(text) === first);
    if (hasGrown) this.#diagnostics.listMistake = severalInOne;
    else this.#diagnostics.warnings.add(severalInOne);
  }

  /** A login may pass through several documents, which never show a list. */
  #reloaded(room: RoomId, observe: Observer): void {
    if (!this.#lists.delete(room)) return;
    observe.listed(room, { keptAbove: 0, entries: [], keptBelow: 0, isFromStart: false, isReload: true });
  }

  /**
   * 0 for a message without a position. Database drivers return 64-bit ids as strings or bigints. An id that is no
   * integer is passed on, and reported as a misuse.
   */
  #positionOf(id: number | bigint | string | undefined): number {
    const position = Number(id ?? 0);
    if (Number.isSafeInteger(position) || !Number.isInteger(position)) return position;
    this.#diagnostics.warnings.add('reports positions beyond 2^53, so tutti checks the order of messages without them');
    return 0;
  }

  #returned({ read, texts, length }: Extract<UserReport, { type: 'returned' }>, observe: Observer): void {
    const request = this.#reads.get(read);
    if (request === undefined) return;
    const { room, from, limit } = request;
    this.#reads.delete(read);
    const messages = texts.map((text) => messageOf(encoder.encode(text)));
    // More may follow a full page, unless the client ignores `from` and repeats its page.
    const mayHaveMore = texts.length === limit && (from === 1 || texts[0] !== this.#pageStarts.get(room));
    this.#pageStarts.set(room, texts[0]);
    observe.readReturned(read, from, messages, Number(length ?? from + texts.length - (mayHaveMore ? 0 : 1)), 1);
  }
}

function requestOfChange(operation: ChangeOperation, change: number): UserRequest {
  const { room } = operation;
  if (operation.kind === 'kick') return { kind: 'kick', change, room, name: operation.member };
  const id = operation.messageId;
  return operation.kind === 'edit'
    ? { kind: 'edit', change, room, id, text: operation.text }
    : { kind: 'delete', change, room, id };
}

/**
 * Keeps the rooms, messages and changes of a history, and links each message to the earlier ones of its sender. It
 * checks no guarantee.
 */

import { assert } from '../../base/assert.ts';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { setCauses, takeCauses } from './causality.ts';
import type { Clients } from './clients.ts';
import type { EventOf } from './events.ts';
import { ChangeRecord, type MessageCheckerOptions, MessageRecord, RoomRecord } from './records.ts';

export class MessageStore {
  readonly messages = new Map<MessageId, MessageRecord>();
  readonly changes = new Map<MessageId, ChangeRecord>();
  readonly rooms = new Map<RoomId, RoomRecord>();
  /** Indexed by node id. */
  readonly #roomsOfClients: (RoomRecord[] | undefined)[] = [];
  readonly #lastSent = new Map<NodeId, MessageRecord>();
  readonly #options: MessageCheckerOptions;
  readonly #clients: Clients;

  constructor(options: MessageCheckerOptions, clients: Clients) {
    this.#options = options;
    this.#clients = clients;
  }

  room(name: RoomId): RoomRecord {
    return this.rooms.getOrInsertComputed(name, () => new RoomRecord(name, this.#options.isCompressed ?? true));
  }

  /** The rooms that the client has ever joined, in the order of its first joins. */
  roomsOf(client: NodeId): readonly RoomRecord[] {
    return this.#roomsOfClients[client] ?? [];
  }

  /** Call it once for each client of the room. */
  addClient(room: RoomRecord, client: NodeId): void {
    const rooms = this.#roomsOfClients[client];
    if (rooms === undefined) this.#roomsOfClients[client] = [room];
    else rooms.push(room);
  }

  sent(event: EventOf<'sent'>): MessageRecord {
    const { node, room: name, message: id, content, isProbe = false, mayBeRefused = false, seq, atUs } = event;
    const known = this.messages.get(id);
    if (known !== undefined) return known;
    const room = this.room(name);
    const message = new MessageRecord(id, room);
    room.messages.push(message);
    this.messages.set(id, message);
    message.content = content;
    message.isProbe = isProbe;
    message.mayBeRefused = mayBeRefused;
    if (node === undefined) return message;
    assert((room.messages.at(-2)?.sentSeq ?? -1) <= seq, 'messages are recorded in the order of sending');
    message.previousInOutbox = this.#lastSent.get(node);
    this.#lastSent.set(node, message);
    message.sender = node;
    message.sentSeq = seq;
    message.sentUs = atUs;
    const previous = event.previous === undefined ? room.lastSent.get(node) : this.messages.get(event.previous);
    room.senders.add(node);
    room.unanswered.add(message);
    room.lastSent.set(node, message);
    if (previous !== undefined && !event.isUnchained) {
      previous.nextOfSender = message;
      message.previousOfSender = previous;
      message.firstOfSender = previous.firstOfSender;
    }
    if (!this.#options.guarantees.order.includes('causal')) return message;
    const receiver = room.receiverOf(node);
    const recorded = receiver ? takeCauses(receiver, this.#clients.crashSeqs.get(node) ?? -1) : [];
    const further = event.causes?.flatMap((cause) => this.messages.get(cause) ?? []) ?? [];
    setCauses(message, event.isUnchained ? further : recorded.concat(further));
    return message;
  }

  addChange(target: MessageRecord, event: EventOf<'edit' | 'delete'>): void {
    const { type, node, change: id, content, seq, atUs } = event;
    const change = new ChangeRecord(id, type, target);
    target.changes = [...target.changes, change];
    this.changes.set(id, change);
    change.content = content;
    change.sender = node;
    change.sentSeq = seq;
    change.sentUs = atUs;
    change.previousOfSender = target.room.lastSent.get(node);
    change.previousInOutbox = this.#lastSent.get(node);
    this.#lastSent.set(node, change);
  }
}

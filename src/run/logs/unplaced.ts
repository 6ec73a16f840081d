/**
 * Finds messages that a client lacks, and whose send the log cannot place before or after the client's join. The
 * checker expects only the messages that are known to follow a join, so it reports none of these.
 */

import { groupBy, partitionPoint } from '../../base/lists.ts';
import type { MessageRecord, Receiver, RoomRecord } from '../../checker/index.ts';
import type { NodeId } from '../../contract/index.ts';
import type { LogEnds } from './ends.ts';
import type { Recording } from './recording.ts';

interface Lack {
  readonly node: NodeId;
  readonly message: MessageRecord;
}

interface Search {
  readonly recording: Recording;
  readonly ends: LogEnds;
  /** Messages may be older than the log, and its files may begin and end at different times. */
  readonly isUnfinished: boolean;
  /** Whether a client must get messages only while it is subscribed. */
  readonly needsSubscription: boolean;
  /** Whether the message must arrive at all. */
  isExpected(message: MessageRecord): boolean;
}

/** Yields one message for each such client. A search for all would take the product of clients and messages. */
export function* findUnplaced(room: Readonly<RoomRecord>, search: Search): Iterable<Lack> {
  const { recording, ends, isUnfinished, needsSubscription, isExpected } = search;
  const isOneFile = recording.files.length === 1;
  if (isOneFile && isUnfinished) return;
  const expected = room.messages.filter(isExpected);
  const unsent = expected
    .filter(({ sender, firstReceiver }) => sender === undefined && firstReceiver !== undefined)
    .sort((a, b) => a.committedSeq - b.committedSeq);
  if (isOneFile && unsent.length === 0) return;
  const ofSenders = isUnfinished ? dueMessagesBySender(expected, ends) : [];
  for (const node of room.clients) {
    const receiver = room.receiverOf(node);
    // A displayed list need not reach back to the join.
    if (receiver === undefined || receiver.showsList) continue;
    const { joinedSeq, state, subscriptions } = receiver;
    const got = deliveriesOfNode(receiver);
    const isLacking = (message: MessageRecord) => {
      if (got.has(message)) return false;
      if (isOneFile) return message.sender === undefined && joinedSeq < message.committedSeq;
      if (message.sender === undefined) return true;
      return joinedSeq >= 0 && !recording.isBefore(recording.sendLineOf(message), joinedSeq);
    };
    const hasUnsubscribed = needsSubscription && Number.isFinite(subscriptions.at(-1)?.endSeq);
    let message: MessageRecord | undefined;
    if (state !== 'member' || hasUnsubscribed)
      message = isUnfinished ? undefined : findSkipped(receiver, (each) => isExpected(each) && isLacking(each));
    else if (isUnfinished) message = findMostlyLacking(ofSenders, got) ?? findInSilence(ofSenders, got, receiver, ends);
    else if (isOneFile) message = findAfterJoin(unsent, receiver, isLacking);
    else message = (joinedSeq < 0 ? unsent : expected).find(isLacking);
    if (message !== undefined) yield { node, message };
  }
}

/** Yields the messages that a client lacks, and that another client has sent at the time of its join or subscription. */
export function* findTied(
  room: Readonly<RoomRecord>,
  { recording, isExpected, needsSubscription }: Search,
): Iterable<Lack> {
  for (const { node, joinedSeq, subscriptions, deliveries, showsList, state } of room.receivers) {
    if (showsList || state !== 'member') continue;
    const startSeqs = needsSubscription ? subscriptions.map(({ startSeq }) => startSeq) : [joinedSeq];
    const inLog = startSeqs.filter((seq) => seq >= 0 && Number.isFinite(seq));
    for (const start of new Set(inLog.map((seq) => recording.startOfTie(seq)))) {
      const tied = room.sentBetween(start - 1, start);
      const message = tied.find((each) => each.sender !== node && isExpected(each) && !deliveries.has(each));
      if (message !== undefined) yield { node, message };
    }
  }
}

/** The deliveries in all memberships of the client. */
export function deliveriesOfNode(latest: Receiver): ReadonlySet<MessageRecord> {
  const got = new Set<MessageRecord>();
  for (let receiver: Receiver | undefined = latest; receiver !== undefined; receiver = receiver.previous)
    for (const message of receiver.deliveries.messages()) got.add(message);
  return got;
}

/** A client that has left need not get the messages after its last delivery. So only earlier ones are in doubt. */
function findSkipped({ deliveries }: Receiver, isLacking: (message: MessageRecord) => boolean) {
  return deliveries
    .messages()
    .flatMap(({ predecessors, previousOfSender }) => predecessors.concat(previousOfSender ?? []))
    .find(isLacking);
}

function findAfterJoin(
  byFirstArrival: readonly MessageRecord[],
  { joinedSeq }: Receiver,
  isLacking: (message: MessageRecord) => boolean,
): MessageRecord | undefined {
  const first = partitionPoint(byFirstArrival, ({ committedSeq }) => committedSeq < joinedSeq);
  for (let index = first; index < byFirstArrival.length; index++) {
    const message = byFirstArrival[index];
    if (message !== undefined && isLacking(message)) return message;
  }
  return undefined;
}

/** For each sender, its messages up to the last one that reached anyone, or that had time to. */
function dueMessagesBySender(messages: readonly MessageRecord[], ends: LogEnds): readonly (readonly MessageRecord[])[] {
  const sent = messages.filter(({ sender }) => sender !== undefined);
  const isDue = (message: MessageRecord) => message.firstReceiver !== undefined || ends.isSentLongAgo(message);
  return groupBy(sent, ({ sender }) => sender)
    .map((own) => own.slice(0, own.findLastIndex(isDue) + 1))
    .filter(({ length }) => length > 2);
}

/** The first and last messages of a sender may lie outside the client's file, but not most of them. */
function findMostlyLacking(ofSenders: readonly (readonly MessageRecord[])[], got: ReadonlySet<MessageRecord>) {
  for (const own of ofSenders) {
    const lacking = own.filter((message) => !got.has(message));
    if (lacking.length > own.length / 2 + 1) return lacking[Math.floor(lacking.length / 2)];
  }
  return undefined;
}

/** Finds a message that was sent after the client's last one, while its file goes on without any delivery. */
function findInSilence(
  ofSenders: readonly (readonly MessageRecord[])[],
  got: ReadonlySet<MessageRecord>,
  receiver: Receiver,
  ends: LogEnds,
): MessageRecord | undefined {
  return ofSenders
    .flatMap((own) => own[own.findLastIndex((message) => got.has(message)) + 1] ?? [])
    .find((message) => ends.isSentLongAgo(message) && ends.hasFallenSilent({ message, receivers: [receiver] }));
}

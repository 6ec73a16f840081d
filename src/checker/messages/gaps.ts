/**
 * Finds the messages that a client never got while it was a member of a room, and the delivery that skipped each of
 * them. Names that end in `At` are event numbers. A message is *committed* once it is confirmed or delivered. Its
 * `rank` is its place in an order that agrees with all deliveries; `unranked` is below all ranks, `never` is infinity.
 * Its `predecessors` and `successors` are the messages that some client got directly before and after it. A `Receiver`
 * is one membership of a client in a room; its `deliveries` map messages to event numbers.
 */
import { descendantsOf } from './order.ts';
import {
  type MessageCheckerOptions,
  type MessageRecord,
  never,
  type Receiver,
  type Room,
  unranked,
} from './records.ts';

/** Maps a missing message to the first delivered one that skipped it, or to undefined if none has yet. */
export type Gaps = ReadonlyMap<MessageRecord, MessageRecord | undefined>;

/** With `candidates`, all other messages are ignored. */
export function gapsOf(
  room: Room,
  receiver: Receiver,
  options: MessageCheckerOptions,
  candidates?: ReadonlySet<MessageRecord>,
): Gaps {
  const { deliveries, joinedAt, leftAt } = receiver;
  // Only a recorded history without a common clock has `happensBefore`.
  const { guarantees, happensBefore } = options;
  if (deliveries.size === room.messages.length || joinedAt === never) return new Map();
  const following = candidates ?? followingMessages(room, receiver);
  // `sentAt` is -1 if the history does not show the sending.
  const isSentAfterJoin = ({ sentAt }: MessageRecord) =>
    candidates === undefined && sentAt >= 0 && (happensBefore?.(joinedAt, sentAt) ?? joinedAt < sentAt);
  const isMissing = (message: MessageRecord) =>
    !deliveries.has(message) && (isSentAfterJoin(message) || following.has(message));
  const gaps = skippedMessages(receiver, isMissing);
  for (const messages of [candidates ? [] : room.sentBetween(joinedAt, leftAt), following]) {
    for (const message of messages) if (isMissing(message) && !gaps.has(message)) gaps.set(message, undefined);
  }
  if (happensBefore === undefined && guarantees.order === 'total') addRealTimeSkips(gaps, receiver);
  return gaps;
}

/** A delivered message skips the earlier messages of its sender, and those that other receivers got before it. */
function skippedMessages({ deliveries }: Receiver, isMissing: (message: MessageRecord) => boolean) {
  const gaps = new Map<MessageRecord, MessageRecord | undefined>();
  for (const delivered of deliveries.keys()) {
    const reached = [delivered];
    for (const { predecessors, previousOfSender, room } of reached) {
      let ofSender = previousOfSender;
      // A message that its sender gave up on (`wasUnknown`) may come at any later time.
      while (ofSender?.wasUnknown && isMissing(ofSender)) ofSender = ofSender.previousOfSender;
      for (const earlier of room.isOrderViolated ? [ofSender] : [...predecessors, ofSender]) {
        if (earlier === undefined || gaps.has(earlier) || !isMissing(earlier)) continue;
        gaps.set(earlier, delivered);
        reached.push(earlier);
      }
    }
  }
  return gaps;
}

/** A member must get all that follows its first delivery in the total order, even messages sent before it joined. */
function followingMessages(room: Room, { deliveries, state, unconfirmedJoinUs }: Receiver): ReadonlySet<MessageRecord> {
  // After an unconfirmed join, messages of an earlier membership may still arrive.
  if (unconfirmedJoinUs !== undefined || room.isOrderViolated) return new Set();
  let maxRank = state === 'member' ? never : unranked;
  const roots: MessageRecord[] = [];
  for (const message of deliveries.keys()) {
    maxRank = Math.max(maxRank, message.rank);
    if (message.successors.some((next) => !deliveries.has(next))) roots.push(message);
  }
  return descendantsOf(roots, maxRank);
}

/** A delivered message skips all that were committed before it was sent. */
function addRealTimeSkips(gaps: Map<MessageRecord, MessageRecord | undefined>, { deliveries }: Receiver): void {
  const committed = [...gaps.keys()].filter(({ committedAt }) => committedAt !== never);
  committed.sort((a, b) => b.committedAt - a.committedAt);
  for (const [delivered, at] of deliveries) {
    while ((committed.at(-1)?.committedAt ?? never) < delivered.sentAt) {
      const skipped = committed.pop()!;
      const known = gaps.get(skipped);
      if (known === undefined || at < deliveries.get(known)!) gaps.set(skipped, delivered);
    }
  }
}

/**
 * Finds missed messages that only show when members are compared with each other, in rooms whose members come and go:
 *
 * 1. c1 gets A and then B, so B directly follows A in the room's total order.
 * 2. c2 gets A and then C, so C directly follows A.
 * 3. Both cannot be true. c1 has missed C, or c2 has missed B.
 *
 * Such pairs chain into segments, which no other message may interrupt. The history is correct if and only if the
 * segments can be arranged in one total order.
 */

import { defined } from '../../base/assert.ts';
import { itemAt, lastOf } from '../../base/lists.ts';
import type { Anomaly } from './anomalies.ts';
import type { Facts } from './facts.ts';
import {
  type MessageCheckerOptions,
  type MessageRecord,
  nameOfMessage,
  never,
  type Receiver,
  type RoomRecord,
} from './records.ts';

/** Two messages for which no position in a total order is consistent with all members' deliveries. */
type Conflict = readonly [MessageRecord, MessageRecord];

/**
 * The constraints on the total order. Each message is ordered at some point between two event numbers: its start
 * (usually its send) and its end (usually its acknowledgement or first delivery). A must precede B if A ends before B
 * starts, or if A is a predecessor of B.
 */
interface Constraints {
  startOf(message: MessageRecord): number;
  endOf(message: MessageRecord): number;
  predecessorsOf(message: MessageRecord): readonly MessageRecord[];
}

interface Member {
  readonly receiver: Receiver;
  /** Not empty. */
  readonly got: readonly MessageRecord[];
}

const isCommitted = ({ committedSeq }: MessageRecord) => committedSeq !== never;

/**
 * Whether the receiver's consecutive deliveries must be adjacent in the total order. They need not be if it reports a
 * displayed list, has restarted, or has an unacknowledged join.
 */
function hasUnbrokenSequence({ showsList, incarnation, unacknowledgedJoinUs }: Receiver): boolean {
  if (showsList) return false;
  return incarnation === undefined && unacknowledgedJoinUs === undefined;
}

/** Call this only if no two members got messages in different orders. */
export function findHiddenGap(room: RoomRecord, isFinished: boolean, options: Facts): Anomaly | undefined {
  const committed = room.messages.filter(isCommitted);
  const byRange = new Map<string, readonly MessageRecord[]>();
  const committedOf = ({ deliveries }: Receiver) => {
    const { range } = deliveries;
    const list = () => deliveries.messages().filter(isCommitted);
    return range === undefined ? list() : byRange.getOrInsertComputed(range, list);
  };
  const members = room.receivers
    .filter(hasUnbrokenSequence)
    .filter(({ node }) => !options.disturbances.handlerErrors.some((error) => error.node === node))
    .filter(({ node }) => options.guarantees.uniform || !options.clients.isStopped(node))
    .filter(({ node }) => !options.disturbances.isOutsideModel(node, room.name))
    .map((receiver) => ({ receiver, got: committedOf(receiver) }))
    .filter(({ got }) => got.length > 0);
  if (members.every(({ got }) => got.length === committed.length)) return undefined;
  const conflict = findConflict(room, members, constraintsOf(room, members, isFinished, options));
  if (conflict === undefined) return undefined;
  const [message, other] = conflict[1].firstReceiver === undefined ? [conflict[1], conflict[0]] : conflict;
  const names = conflict.map(({ id }) => nameOfMessage(id)).join(' and ');
  return {
    check: message.firstReceiver === undefined ? 'validity' : 'undelivered',
    message,
    related: other,
    room: room.name,
    seq: undefined, // No single event shows the gap.
    describe: () => ({
      description: `a client missed a message: every possible order of ${names} leaves a gap in the deliveries of some client`,
      nodes: [other.firstReceiver, message.firstReceiver],
    }),
  };
}

function findConflict(
  { messages }: RoomRecord,
  members: readonly Member[],
  constraints: Constraints,
): Conflict | undefined {
  const next = new Array<MessageRecord | undefined>(messages.length);
  const previous = new Array<MessageRecord | undefined>(messages.length);
  for (const got of new Set(members.map((member) => member.got))) {
    for (let nth = 1; nth < got.length; nth++) {
      const earlier = itemAt(got, nth - 1);
      const later = itemAt(got, nth);
      const successor = next[earlier.index] ?? later;
      const predecessor = previous[later.index] ?? earlier;
      if (successor !== later) return [successor, later];
      if (predecessor !== earlier) return [predecessor, earlier];
      next[earlier.index] = later;
      previous[later.index] = earlier;
    }
  }
  const segments = messages.filter((first) => isCommitted(first) && !previous[first.index]).map((first) => [first]);
  for (const segment of segments) for (const { index } of segment) if (next[index]) segment.push(next[index]);

  const isPlaced = new Uint8Array(messages.length);
  let latest: MessageRecord | undefined;
  for (const message of sortSegments(segments, constraints, messages.length).flat()) {
    const missing = constraints.predecessorsOf(message).find(({ index }) => isPlaced[index] === 0);
    if (missing !== undefined) return [missing, message];
    if (latest !== undefined && constraints.endOf(message) < constraints.startOf(latest)) return [message, latest];
    if (latest === undefined || constraints.startOf(message) > constraints.startOf(latest)) latest = message;
    isPlaced[message.index] = 1;
  }
  return undefined;
}

/**
 * Builds the constraints that the room's total order must satisfy:
 * - It respects real time and each sender's order, if the system claims them.
 * - The first message that a member gets precedes all messages that are sent after the member joined.
 * - If all messages have had time to arrive (`isFinished`), the last message of each remaining member is last overall.
 */
function constraintsOf(
  room: RoomRecord,
  members: readonly Member[],
  isFinished: boolean,
  { guarantees: { order } }: MessageCheckerOptions,
): Constraints {
  const keepsRealTime = order.includes('real-time');
  const ends = Float64Array.from(room.messages, ({ committedSeq }) =>
    keepsRealTime ? committedSeq : Number.MAX_VALUE,
  );
  const last = new Set<MessageRecord>();
  for (const { receiver, got } of members) {
    const { joinedSeq, state } = receiver;
    const first = itemAt(got, 0);
    if (isFinished && state === 'member') last.add(lastOf(got));
    ends[first.index] = Math.min(itemAt(ends, first.index), joinedSeq);
  }
  // For each message index: the same sender's latest earlier message that is acknowledged or delivered, and did not
  // time out.
  const ofSender: (MessageRecord | undefined)[] = [];
  for (const { previousOfSender: previous } of room.messages) {
    if (previous === undefined || !order.includes('per-sender')) ofSender.push(undefined);
    else if (isCommitted(previous) && !previous.wasUnknown) ofSender.push(previous);
    else ofSender.push(ofSender[previous.index]);
  }
  return {
    startOf: (message) => (last.has(message) ? never : message.sentSeq),
    endOf: ({ index }) => itemAt(ends, index),
    predecessorsOf: ({ index }) => [ofSender[index] ?? []].flat(),
  };
}

/**
 * Sorts the segments (chains of messages that must be adjacent) topologically, depth-first. If any order satisfies all
 * constraints between the segments, the result does.
 */
function sortSegments(
  segments: readonly MessageRecord[][],
  { startOf, endOf, predecessorsOf }: Constraints,
  messageCount: number,
): readonly MessageRecord[][] {
  const nodes = segments.map((messages) => ({
    messages,
    start: messages.reduce((start, message) => Math.max(start, startOf(message)), -1),
    end: messages.reduce((end, message) => Math.min(end, endOf(message)), never),
    predecessors: messages.flatMap(predecessorsOf),
    isVisited: false,
  }));
  const nodeOf: typeof nodes = new Array(messageCount);
  for (const node of nodes) for (const { index } of node.messages) nodeOf[index] = node;
  nodes.sort((a, b) => b.end - a.end);
  const sorted: MessageRecord[][] = [];
  const stack: typeof nodes = [];
  while (nodes.length > 0 || stack.length > 0) {
    const node = stack.at(-1);
    const isByTime = node === undefined || (nodes.at(-1)?.end ?? never) < node.start;
    const earlier = isByTime ? nodes.pop() : nodeOf[node.predecessors.pop()?.index ?? messageCount];
    if (earlier === undefined) sorted.push(defined(stack.pop(), 'the top of the stack').messages);
    else if (!earlier.isVisited) {
      earlier.isVisited = true;
      stack.push(earlier);
    }
  }
  return sorted;
}

/**
 * The evidence of a finding may show messages that the finding does not name. A complete trace has all of them. The
 * trace of a long run must know them before it is recorded, so they are chosen here, from the checker's history.
 */
import type { MessageRecord, Receiver, RoomRecord } from '../../checker/index.ts';
import type { FindingKind, MessageId, NodeId } from '../../contract/index.ts';
import type { Finding } from '../../judge/index.ts';
import type { Execution } from '../execution.ts';

type Messages = Execution['checker']['messages'];

/** The findings whose message stands beside an earlier one. */
const comparedKinds: readonly (FindingKind | undefined)[] = [
  'lost',
  'not-delivered',
  'still-pending',
  'late',
  'unresolved',
  'stuck',
];

export function withTracedIds(finding: Finding, messages: Messages): Finding {
  const { kind, messageId, nodes } = finding;
  const [node] = nodes;
  if (node === undefined || !comparedKinds.includes(kind)) return finding;
  const stalled = kind === 'stuck' && messageId === undefined ? stalledMessageOf(node, messages) : undefined;
  const message = stalled ?? messages.messages.get(messageId ?? '');
  const earlierId = message && earlierIdOf(message, kind === 'lost' ? undefined : node);
  return { ...finding, ...(stalled && { stalledId: stalled.id }), ...(earlierId !== undefined && { earlierId }) };
}

/** Prefers a message that others have and the client lacks, and then one of its own that has no acknowledgement. */
function stalledMessageOf(node: NodeId, { rooms, queries }: Messages): MessageRecord | undefined {
  const backlogs = [...rooms.values()].flatMap((room) => {
    const receiver = room.receiverOf(node);
    return receiver === undefined ? [] : backlogOf(room, receiver);
  });
  const [awaited] = backlogs.flatMap(
    ({ receiver, accepted }) => accepted.find((message) => queries.isAwaited(message, receiver)) ?? [],
  );
  return (
    awaited ??
    backlogs.flatMap(({ accepted }) => accepted).at(-1) ??
    backlogs.flatMap(({ unacknowledged }) => unacknowledged).at(-1)
  );
}

function backlogOf({ messages }: Readonly<RoomRecord>, receiver: Receiver) {
  const own = messages.filter(({ sender }) => sender === receiver.node);
  const ofOthers = messages.filter(({ sender }) => sender !== receiver.node);
  const unreceived = ofOthers.slice(ofOthers.findLastIndex((message) => receiver.deliveries.has(message)) + 1);
  return {
    receiver,
    accepted: unreceived.filter(({ committedSeq }) => Number.isFinite(committedSeq)),
    unacknowledged: own.slice(own.findLastIndex(({ outcome }) => outcome === 'acknowledged') + 1),
  };
}

/** The last earlier message that has reached the target, or else any client. Own messages may take another way. */
function earlierIdOf({ room, index, sender }: Readonly<MessageRecord>, target?: NodeId): MessageId | undefined {
  const receiver = target === undefined ? undefined : room.receiverOf(target);
  const arrived = room.messages
    .slice(0, index)
    .filter((each) => receiver?.deliveries.has(each) ?? each.firstReceiver !== undefined);
  return (arrived.findLast((each) => (each.sender === target) === (sender === target)) ?? arrived.at(-1))?.id;
}

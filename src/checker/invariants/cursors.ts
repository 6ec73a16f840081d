/**
 * Checks that clients read a room's log without gaps and never go backwards, even across restarts and from one read to
 * the next. The message checker cannot check this, because it does not track log positions, and expects each message at
 * a client only once. Requires a protocol with consecutive log positions.
 */
import type { Message, MessageId, NodeId, Operation, Property, RoomId } from '../../contract/index.ts';
import { formatPosition } from '../cluster/room-log.ts';
import { receiverOf } from '../messages/expected/memberships.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

const checks = {
  'replay-gap': {
    property: 'ordered',
    kind: 'not-delivered',
    rule: 'after a restart, a client without a disk replays all retained messages, without gaps',
    isSymptom: true,
  },
  'before-cursor': {
    property: 'exactly-once',
    kind: 'duplicated',
    rule: 'a client that resumes from a log position on its disk delivers only later messages',
    isSymptom: true,
  },
  'head-decreased': {
    property: 'no-stale-reads',
    kind: 'not-delivered',
    rule: 'a read never reports a shorter log than a read that returned before it began',
    isSymptom: true,
  },
} as const;

class Cursors implements Property {
  readonly #context: InvariantContext<keyof typeof checks>;
  /** For each restarted client and room, the log position from which the client has resumed since its restart. */
  readonly #cursors = new Map<NodeId, Map<RoomId, number>>();
  /** For each room, the highest end-of-log position that any read has returned. */
  readonly #heads = new Map<RoomId, number>();
  readonly #reads = new Map<number, { readonly room: RoomId; readonly minHead: number }>();

  constructor(context: InvariantContext<keyof typeof checks>) {
    this.#context = context;
  }

  booted(node: NodeId, incarnation: number): void {
    if (incarnation > 1) this.#cursors.set(node, new Map());
  }

  resumed(node: NodeId, room: RoomId, cursor: number): void {
    this.#cursors.get(node)?.set(room, cursor);
  }

  delivered(node: NodeId, room: RoomId, position: number, { id }: Message): void {
    const cursors = this.#cursors.get(node);
    if (cursors === undefined) return;
    const { cluster, guarantees, nameOf, report } = this.#context;
    if (cluster.mayHaveForgotten) return;
    const cursor = cursors.get(room);
    const skipped = cursor === undefined ? this.#skippedInReplay(node, room, position) : undefined;
    const isAfterCursor = position > (cursor ?? 0);
    const mayDeliver = isAfterCursor || guarantees.delivery === 'at-least-once';
    if (skipped === undefined && mayDeliver) return;
    const got = `${nameOf(node)} restarted and delivered ${id} (${formatPosition(cluster.log(room), position)})`;
    const finding = { nodes: [node], room, position, messageId: skipped ?? id };
    if (skipped !== undefined) report('replay-gap', { ...finding, description: `${got}, but skipped ${skipped}` });
    else report('before-cursor', { ...finding, description: `${got}, but had resumed after #${cursor ?? 0}` });
  }

  requested(node: NodeId, operation: Operation): void {
    if (operation.kind === 'read') this.readStarted(node, operation.read, operation.room);
  }

  readStarted(_node: NodeId, read: number, room: RoomId): void {
    this.#reads.set(read, { room, minHead: this.#heads.get(room) ?? 0 });
  }

  readReturned(node: NodeId, read: number, _from: number, _items: readonly Message[], head: number): void {
    const { cluster, nameOf, report } = this.#context;
    const request = this.#reads.get(read);
    if (request === undefined) return;
    const { room, minHead } = request;
    const log = cluster.log(room);
    this.#heads.set(room, Math.max(head, this.#heads.get(room) ?? 0));
    const mayShrink = log.isClosed || cluster.mayHaveForgotten;
    if (head >= minHead || mayShrink) return;
    const description = `a read of ${nameOf(node)} ends at ${formatPosition(log, head)}, but an earlier one ended at #${minHead}`;
    report('head-decreased', { description, nodes: [node], room, position: minHead });
  }

  /**
   * Detects a gap while a restarted client replays the room's log. Returns the message at `position - 1` if the client
   * received it before the restart but has not received it again since.
   */
  #skippedInReplay(node: NodeId, room: RoomId, position: number): MessageId | undefined {
    const { cluster, messages } = this.#context;
    const log = cluster.log(room);
    const [previous, current] = [position - 1, position].map((each) =>
      messages.messages.get(log.messageAt(each) ?? ''),
    );
    if (previous === undefined || current === undefined) return undefined;
    if (position <= cluster.oldestRetained(log)) return undefined;
    const receiver = receiverOf(node, current);
    if (receiver?.incarnation === undefined || !receiver.deliveries.has(previous)) return undefined;
    return receiver.incarnation.deliveries.has(previous) ? undefined : previous.id;
  }
}

export const cursors: Invariant<keyof typeof checks> = {
  checks,
  needs: [],
  create: (context) => (context.hasConsecutivePositions ? new Cursors(context) : {}),
};

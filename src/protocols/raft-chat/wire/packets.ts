/**
 * All packets of the protocol, with the binary format of their fields. Any of them may be lost, duplicated, delayed by
 * minutes or reordered. A `nonce` is below 2^31, because JavaScript engines box larger numbers. `connectionNumber`
 * counts a process's connections, so that packets of earlier ones are recognised. "Thesis" is Ongaro's dissertation on
 * Raft (2014).
 */
import {
  byteString,
  type Format,
  flag,
  list,
  optional,
  record,
  text,
  u32,
  u53,
  type ValueOf,
  type VariantsOf,
  validating,
  variants,
} from '../../../contract/bytes/format.ts';
import { messageOf } from '../../../contract/bytes/index.ts';
import type { Message } from '../../../contract/index.ts';
import { effectFormat, type LogEntry, memberFormat, readEntry, requestFormat, senderFormat } from '../state/entry.ts';

/** A log entry. An invalid one, such as one with a wrong checksum, makes the whole packet invalid. */
const entry = validating<LogEntry>(
  (writer, { frame: encoded }) => writer.bytes(encoded),
  (reader) => readEntry(reader.bytes(), 0),
);
const message: Format<Message> = {
  write: (writer, { bytes }) => writer.bytes(bytes),
  read: (reader) => messageOf(reader.bytes()),
};

/** How far a client has delivered messages within one membership: its time in a room from a join to a leave. */
const cursor = record({
  room: text,
  /** Identifies the membership: a room numbers its joins from 1. Initial members have 0. */
  joinNumber: u53,
  position: u53,
});
export type Cursor = ValueOf<typeof cursor>;

/** Requests of a session up to number `through` are committed. Session 0: the client has none in the room. */
const sessionProgress = {
  room: text,
  session: u53,
  /** All messages of the session have positions above `floor`. */
  floor: u53,
  through: u53,
  /** Digest of the requests up to `through`. */
  digest: u32,
};
const progress = record(sessionProgress);
export type SessionProgress = ValueOf<typeof progress>;

/** Consecutive messages of a room, for its members. */
const page = record({
  room: text,
  /** The membership that the page is for. It began after position `since`. */
  joinNumber: u53,
  since: u53,
  /** Position of the first item. */
  from: u53,
  /** Positions of the newest message, and of the oldest that is kept. */
  head: u53,
  oldest: u53,
  items: list(message),
});
export type Page = ValueOf<typeof page>;

/** A client's process. */
const processId = { client: u32, nonce: u32 };
const clientProcess = record(processId);
export type ClientProcess = ValueOf<typeof clientProcess>;

/** A client's session and membership in one room. `epoch` is how often the room has moved between shards. */
const membership = record({ ...sessionProgress, epoch: u53, head: u53, member: optional(memberFormat) });
export type ClientMembership = ValueOf<typeof membership>;

/**
 * Packets of Raft that carry a term. A higher term is adopted, except from a pre-vote; packets of a lower term are
 * rejected. `group` identifies the shard, and changes if the shard is created again. Replicas ignore packets of other
 * groups.
 */
const raftPackets = {
  /**
   * RequestVote, or a pre-vote if `isPreVote` (thesis, section 9.6). `isLogComplete`: the log has every committed
   * entry.
   */
  requestVote: {
    group: u53,
    term: u53,
    isPreVote: flag,
    isLogComplete: flag,
    lastLogIndex: u53,
    lastLogTerm: u53,
  },
  requestVoteResponse: { group: u53, term: u53, isPreVote: flag, granted: flag },
  /** AppendEntries. `round` increases each time the leader sends to all followers; responses echo it. */
  appendEntries: {
    group: u53,
    term: u53,
    round: u53,
    prevLogIndex: u53,
    prevLogTerm: u53,
    leaderCommit: u53,
    entries: list(entry),
  },
  /**
   * The follower matches the leader's log up to `comparedIndex`, and has it on disk up to `index`. `rejected`: the
   * logs differ at `comparedIndex`, and the leader should continue after `index`.
   */
  appendEntriesResponse: { group: u53, term: u53, round: u53, rejected: flag, comparedIndex: u53, index: u53 },
  /** TimeoutNow (thesis, section 3.10): the transferee campaigns at once. */
  timeoutNow: { group: u53, term: u53 },
  /** Asks the leader to transfer its leadership to `transferee`; if it is 0, to the most up-to-date voter. */
  transferLeadership: { group: u53, term: u53, transferee: u32 },
};
export type RaftPacket = VariantsOf<typeof raftPackets>;

const replicaPackets = {
  ...raftPackets,

  // Requests to a shard's leader. `requestId` matches answers to them.
  /** Sets the voters, if `changeNumber` is one above the number of changes so far. */
  reconfigure: { group: u53, requestId: u53, changeNumber: u53, voters: list(u32) },
  /** The number of committed changes. */
  reconfigureResponse: { group: u53, requestId: u53, changeCount: u53 },
  /** Asks for the read index (thesis, section 6.4). */
  readIndex: { group: u53, requestId: u53 },
  /** The answer: the commit index of the leader of `term`. */
  readIndexResponse: { group: u53, term: u53, requestId: u53, index: u53 },

  // InstallSnapshot (Raft, section 7), in chunks. `index` is the last entry that the snapshot covers.
  /** Bytes of the snapshot at `from`. `sizeBytes` is its whole size. */
  snapshotChunk: { group: u53, index: u53, sizeBytes: u53, from: u53, bytes: byteString },
  /**
   * The receiver has all bytes before `nextOffset`. `isValid` is false if it had all of them and found them
   * damaged.
   */
  snapshotChunkResponse: { group: u53, index: u53, nextOffset: u53, isValid: flag },
};
type ReplicaPacket = VariantsOf<typeof replicaPackets>;
type WithoutGroup<Grouped> = Grouped extends unknown ? Omit<Grouped, 'group'> : never;
/** Packets between replicas of a shard, before `send` adds their group. */
export type ReplicaPacketBody = WithoutGroup<ReplicaPacket>;

/** All packets except `relay`, which wraps one of these. */
const directPackets = {
  ...replicaPackets,

  // Between gateways and replicas.
  /** Gateway to leader: subscribes to the effects of entries after `after`; undefined if it has none yet. */
  subscribe: { after: optional(u53) },
  /** Replica to gateway: the current leader as far as known; otherwise 0. */
  leaderHint: { leader: u32 },
  /**
   * Leader to gateway: the effects of the entries after `after`, up to `through`. `isReset`: earlier ones are no
   * longer available, and the gateway starts over from here.
   */
  effects: { term: u53, isReset: flag, after: u53, through: u53, effects: list(effectFormat) },
  /** Gateway to replica: asks for the memberships of these clients. */
  memberships: { clients: list(clientProcess) },
  /** The answer, as of the log entry at `index`. */
  membershipsResponse: { index: u53, clients: list(record({ ...processId, memberships: list(membership) })) },
  /** Gateway to replica: asks for messages that the gateway does not have; and the answer. */
  fetch: { room: text, from: u53, limit: u53 },
  fetchResponse: { room: text, from: u53, head: u53, oldest: u53, items: list(byteString) },
  /** Leader to gateway: these requests were applied before. */
  submitResponse: { ...processId, progress },

  // Between clients and gateways.
  /** Client to gateway: opens or keeps alive connection `connectionNumber`, and says how far it has delivered. */
  hello: { nonce: u32, connectionNumber: u53, cursors: list(cursor) },
  /**
   * The answer. `gatewayId` names the gateway's process. `connectionEpoch` is its number of connections so far,
   * this one included.
   */
  helloResponse: { nonce: u32, connectionNumber: u53, gatewayId: u32, connectionEpoch: u53 },
  disconnect: { nonce: u32, connectionNumber: u53 },
  /** Gateway to client: connect to another gateway. */
  redirect: { nonce: u32, connectionNumber: u53 },
  /**
   * Client to gateway: how far it has delivered in one room. `needsRetransmission`: later messages are missing;
   * retransmit them.
   */
  ack: { nonce: u32, connectionNumber: u53, needsRetransmission: flag, cursor },
  /**
   * Gateway to client: the next messages of a room, and the progress of the client's session, if it has one there.
   * Valid for every connection that the gateway had accepted by `connectionEpoch`, so that one packet serves all
   * members.
   */
  page: { gatewayId: u32, connectionEpoch: u53, progress: optional(progress), page },
  sessionProgress: { nonce: u32, connectionNumber: u53, progress },

  // Between clients and replicas, through a gateway.
  /** Client to leader: opens a session in the room if there is none newer than `previousSession`. */
  openSession: { ...processId, room: text, previousSession: u53 },
  /** Client to leader: all unanswered requests, numbered from `first`. `digest` is that of all requests before. */
  submit: { ...processId, room: text, session: u53, first: u53, digest: u32, requests: list(requestFormat) },
  /** Leader to client: no such session is known. The leader may be out of date. */
  unknownSession: { ...processId, room: text, session: u53 },
  /** Leader to client: the leader has too many uncommitted entries. */
  busy: { ...processId, room: text },
  /** Leader to client: the room does not exist. */
  roomNotFound: { ...processId, room: text },
  /**
   * Replica to client: the room is deleted. Requests of the session up to `through` were applied before that,
   * and no others will be; undefined if the room no longer remembers.
   */
  roomDeleted: { ...processId, room: text, session: u53, digest: u32, through: optional(u53) },
  /** Client to leader: asks for the state of a session, and of its requests since position `floor`. */
  sessionStatus: { ...processId, room: text, session: u53, floor: u53 },
  /**
   * The answer, a linearizable read. `isOpen`: the session is still in use. Otherwise the requests up to `through` were
   * applied. `isExact`: no later request was applied. `isComplete` is weaker: no later message was applied, but a join
   * or leave may have been. It holds even for a forgotten session, if the room retains all messages after `floor`.
   */
  sessionStatusResponse: {
    ...processId,
    room: text,
    session: u53,
    isOpen: flag,
    isExact: flag,
    isComplete: flag,
    through: u53,
    digest: u32,
    /** The id of the client's join request; undefined if it is not a member. */
    joinRequest: optional(text),
  },
  /** Client to leader: reads a room's history. */
  read: { ...processId, readId: u53, room: text, from: u53, limit: u53 },
  readResponse: { ...processId, readId: u53, from: u53, head: u53, oldest: u53, items: list(byteString) },

  // Rooms that are created, deleted or moved to another shard. Senders repeat these packets until they have an effect.
  /** Replica to gateway: the room is in shard `targetShard`, after `epoch` moves. */
  roomMoved: { room: text, epoch: u53, targetShard: u32 },
  /** Gateway to leader: asks how often the room has moved, before a move to `targetShard`. */
  prepareMove: { room: text, requestId: u53, targetShard: u32 },
  /** The answer. Without `epoch` there is nothing to do: the room is in that shard, or does not exist. */
  prepareMoveResponse: { room: text, requestId: u53, epoch: optional(u53) },
  /** Gateway to leader: moves the room, which has moved `epoch` times, to shard `targetShard`. */
  moveRoom: { room: text, epoch: u53, targetShard: u32 },
  /** The answer: the room has moved more than `epoch` times, or is deleted. */
  moveRoomResponse: { room: text, epoch: u53 },
  /** Gateway to leader: creates the room, or deletes it. */
  ensureRoom: { room: text, exists: flag },
  /** The answer: done, or permanently impossible. */
  ensureRoomResponse: { room: text, exists: flag },
  /** Leader to the target's leader: asks how much of a moving room has arrived. */
  migrationStatus: { room: text, epoch: u53 },
  /** The answer: the room is complete, or continues at `nextPosition`; undefined if nothing has arrived. */
  migrationStatusResponse: { room: text, epoch: u53, hasArrived: flag, nextPosition: optional(u53) },
  /**
   * Leader to the target's leader: messages from position `first` on. The first packet has the room's state in
   * `image`.
   */
  migrationChunk: {
    room: text,
    epoch: u53,
    image: optional(byteString),
    first: u53,
    items: list(record({ sender: senderFormat, bytes: byteString })),
  },
};

export type RaftChatPacket =
  | VariantsOf<typeof directPackets>
  /** Follower to leader: a packet that `origin` sent to the follower. */
  | { readonly kind: 'relay'; readonly group: number; readonly origin: number; readonly packet: RaftChatPacket };

/** A relay holds no relay, so no input makes the reader recurse. */
const relayed = variants(directPackets) as Format<RaftChatPacket>;

export const packetFormat: Format<RaftChatPacket> = variants({
  ...directPackets,
  relay: { group: u53, origin: u32, packet: relayed },
});

export type PacketOf<Kind extends RaftChatPacket['kind']> = Extract<RaftChatPacket, { kind: Kind }>;

const leaderKinds: ReadonlySet<RaftChatPacket['kind']> = new Set([
  'subscribe',
  'openSession',
  'submit',
  'read',
  'sessionStatus',
  'prepareMove',
  'moveRoom',
  'ensureRoom',
  'migrationStatus',
  'migrationChunk',
]);

/** Whether the packet is for a shard's leader, and comes from outside the shard. */
export function isForLeader({ kind }: RaftChatPacket): boolean {
  return leaderKinds.has(kind);
}

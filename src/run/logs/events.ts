/**
 * Translates a recording (a parsed log) to the events of the message checker. The events of one file keep their
 * order. Several files have no common order: all lines of senders come first, and reads come last.
 */
import type { Causes, HistoryEvent } from '../../checker/index.ts';
import { causesOf } from './causes.ts';
import type { LineKind } from './line.ts';
import type { Recording } from './recording.ts';

/** The `seq` of events that the log implies, and that happened before its first line. */
export const beforeLog = -1;

export interface LogCompleteness {
  /** The log has every broadcast, join and fault, so the checker does not infer missing ones. */
  readonly isComplete: boolean;
  /** The log reaches back to the first broadcast, so a client without a `joined` line was a member from the start. */
  readonly coversStart: boolean;
}

const outcomeKinds: readonly LineKind[] = ['acknowledged', 'rejected', 'unknown'];
const requestKinds: readonly LineKind[] = ['broadcast', 'edit', 'delete'];
const senderKinds: readonly LineKind[] = [...requestKinds, ...outcomeKinds];
const readKinds: readonly LineKind[] = ['read', 'read-failed'];
const memberKinds: readonly LineKind[] = [
  'delivered',
  'listed',
  'joined',
  'joining',
  'left',
  'leaving',
  'subscribed',
  'unsubscribed',
  'removing',
];

export function* eventsOf(
  recording: Recording,
  { isComplete, coversStart }: LogCompleteness,
): Iterable<HistoryEvent | Causes> {
  const isOneFile = recording.files.length === 1;
  yield* earlierMessages(recording, isComplete);
  // With several files, restarts are yielded twice. This first pass, over the senders' lines, ends a sender's FIFO
  // order at its restart. The later pass, over the receivers' lines, allows duplicates after a restart.
  if (!isOneFile) yield* linesOf(recording, (kind) => requestKinds.includes(kind) || kind === 'restarted');
  if (!isOneFile) yield* causesOf(recording);
  // An outcome may be in an earlier file than its broadcast.
  if (!isOneFile) yield* linesOf(recording, (kind) => outcomeKinds.includes(kind));
  if (!isComplete) yield* impliedJoins(recording, coversStart);
  yield* joinsOfSilentPeers(recording, { isComplete, coversStart });
  yield* linesOf(recording, (kind) => isOneFile || !(senderKinds.includes(kind) || readKinds.includes(kind)));
  if (!isOneFile) yield* linesOf(recording, (kind) => readKinds.includes(kind));
}

/**
 * Yields a `sent` event for each message with an unknown send time. The log may begin after the send, lack the sender's
 * lines, or have the `broadcast` line after a delivery. In a complete log, a message without a `broadcast` line gets no
 * such event, because nobody sent it.
 */
function* earlierMessages(recording: Recording, isComplete: boolean): Iterable<HistoryEvent> {
  for (const [number, message] of recording.messages.texts.entries()) {
    const isSentInLog = recording.sentSeq(number) !== undefined;
    if (isSentInLog || recording.isChange(number) || (isComplete && recording.broadcastOf(number) === undefined))
      continue;
    const room = recording.rooms.textOf(recording.roomOfMessage(number));
    yield { type: 'sent', node: undefined, room, message, content: recording.originalBodyOf(number), seq: beforeLog };
  }
}

function* impliedJoins(recording: Recording, coversStart: boolean): Iterable<HistoryEvent> {
  const seen = new Set<number>();
  for (let seq = 0; seq < recording.length; seq++) {
    const kind = recording.kindOf(seq);
    if (!memberKinds.includes(kind)) continue;
    const node = recording.nodeOf(seq);
    const room = recording.roomOf(seq);
    const key = room * recording.nodes.texts.length + node;
    if (seen.has(key)) continue;
    seen.add(key);
    if (kind === 'joined' || kind === 'joining') continue;
    yield {
      type: 'joined',
      node,
      room: recording.rooms.textOf(room),
      seq: coversStart && kind !== 'subscribed' ? beforeLog : seq,
    };
  }
}

/**
 * A peer is a member even if it gets nothing. It belongs to each room in which it sends a message that is not rejected.
 * If no line shows its room, it belongs to every room, unless the log has every join: that peer only relays messages.
 */
function* joinsOfSilentPeers(
  recording: Recording,
  { isComplete, coversStart }: LogCompleteness,
): Iterable<HistoryEvent> {
  if (recording.countOf('peer') === 0) return;
  const allRooms = new Set(recording.messages.texts.map((_, message) => recording.roomOfMessage(message)));
  const defaultRooms = isComplete ? [] : allRooms;
  const rejected = new Set(recording.seqsOf(['rejected']).map((seq) => recording.messageOf(seq)));
  const sends = recording.seqsOf(['broadcast']).filter((seq) => !rejected.has(recording.messageOf(seq)));
  const roomsOfSenders = roomsByNode(recording, sends);
  const roomsOfMembers = roomsByNode(recording, recording.seqsOf(memberKinds));
  const declarations = new Map(recording.seqsOf(['peer']).map((seq) => [recording.nodeOf(seq), seq]));
  for (const [node, seq] of declarations) {
    const memberships = roomsOfMembers.get(node);
    const rooms = roomsOfSenders.get(node) ?? memberships ?? defaultRooms;
    for (const room of rooms) {
      if (memberships?.has(room)) continue;
      yield { type: 'joined', node, room: recording.rooms.textOf(room), seq: coversStart ? beforeLog : seq };
    }
  }
}

function roomsByNode(recording: Recording, seqs: readonly number[]): ReadonlyMap<number, ReadonlySet<number>> {
  const rooms = new Map<number, Set<number>>();
  for (const seq of seqs) rooms.getOrInsertComputed(recording.nodeOf(seq), () => new Set()).add(recording.roomOf(seq));
  return rooms;
}

function* linesOf(recording: Recording, isWanted: (kind: LineKind) => boolean): Iterable<HistoryEvent> {
  for (let seq = 0; seq < recording.length; seq++) if (isWanted(recording.kindOf(seq))) yield eventAt(recording, seq);
}

function eventAt(recording: Recording, seq: number): HistoryEvent {
  const type = recording.kindOf(seq);
  const node = recording.nodeOf(seq);
  // Only some kinds of line have a room or a message.
  const room = () => recording.rooms.textOf(recording.roomOf(seq));
  const message = () => recording.messages.textOf(recording.messageOf(seq));
  const content = recording.bodyOf(seq);
  const atUs = recording.files.length === 1 ? recording.timeUsOf(seq) : undefined;
  switch (type) {
    case 'broadcast':
      return { type: 'sent', node, room: room(), message: message(), content, ...recording.marksOf(seq), seq, atUs };
    case 'applied':
      return { type, node, room: room(), message: message(), content, seq, atUs };
    case 'peer':
    case 'stopped':
    case 'disconnected':
      return { type, node, seq, atUs };
    case 'delivered':
      return {
        type,
        node,
        room: room(),
        message: message(),
        content,
        position: recording.positionOf(seq),
        seq,
        atUs,
      };
    case 'acknowledged':
    case 'rejected':
    case 'unknown':
      return { type: 'outcome', message: message(), outcome: type, seq, atUs };
    case 'refused':
      return { type, message: message(), seq, atUs };
    case 'restarted': // `durable`: the client still knows which messages it has delivered.
      return { type, node, isDurable: recording.detailsOf<typeof type>(seq).durable, seq, atUs };
    case 'fault': // `scope` is what the fault hits, such as a client or the network.
    case 'recovered':
      return { type, node: node < 0 ? undefined : node, ...faultOf(recording, seq), seq, atUs };
    case 'hold-started':
    case 'hold-ended':
      return { type, seq, atUs };
    case 'contact': {
      const { scope, peer } = recording.detailsOf<typeof type>(seq);
      return { type, scope, node, peer: recording.nodes.numberOf(peer), seq, atUs };
    }
    case 'declared-lost':
      return { type, messages: recording.detailsOf<typeof type>(seq).messages.map(String), seq, atUs };
    case 'exempt': // The node need not get the message.
    case 'stored': // The node's disk has the message at the end.
      return { type, node, message: message(), seq, atUs };
    case 'edit': {
      const { change, body } = recording.detailsOf<'edit'>(seq);
      return { type, node, message: message(), change: String(change), content: body, seq, atUs };
    }
    case 'delete':
      return { type, node, message: message(), change: String(recording.detailsOf<'delete'>(seq).change), seq, atUs };
    case 'removing':
      return { type, node, room: room(), change: String(recording.detailsOf<'removing'>(seq).change), seq, atUs };
    case 'compared':
      return {
        type,
        node,
        room: room(),
        peer: recording.nodes.numberOf(recording.detailsOf<'compared'>(seq).peer),
        seq,
        atUs,
      };
    case 'listed':
      return { type, node, room: room(), ...listChangeOf(recording, seq), seq, atUs };
    case 'read':
      return { type, node, room: room(), ...readOf(recording, seq), seq, atUs };
    default:
      return { type, node, room: room(), seq, atUs };
  }
}

function faultOf(recording: Recording, seq: number) {
  const { scope, name, onlyDelays, stepMs, peers: names } = recording.detailsOf<'fault' | 'recovered'>(seq);
  const peers = names?.map((peer) => recording.nodes.numberOf(peer));
  const stepUs = stepMs === undefined ? undefined : Math.round(stepMs * 1_000);
  return { scope, peers, name, onlyDelays, stepUs };
}

function listChangeOf(recording: Recording, seq: number) {
  const { messages, keptAbove, keptBelow, fromStart, state } = recording.detailsOf<'listed'>(seq);
  const entries = messages.map((item) => {
    const { message, body, pending = false } = typeof item === 'object' ? item : { message: item };
    return { message: String(message), content: body, isPending: pending };
  });
  return { entries, keptAbove, keptBelow, isFromStart: fromStart, state: JSON.stringify(state) };
}

/** `extent` says which part of the room's history was read: `final` is all of it, after the test. */
function readOf(recording: Recording, seq: number) {
  const { extent, beyondHead } = recording.detailsOf<'read'>(seq);
  const items = recording
    .messagesReadAt(seq)
    .map(({ message, body }) => ({ message: recording.messages.textOf(message), content: body }));
  let startedSeq = recording.startOfRead(seq);
  if (recording.files.length > 1) startedSeq = extent === 'final' ? recording.length : beforeLog;
  return { extent, items, startedSeq, beyondHead: beyondHead?.map(String) };
}

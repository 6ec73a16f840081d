/**
 * Translates a recording (a parsed log) to the events of the message checker. In one file, the order of lines is the
 * order of events. Several files have no common order: all lines of senders come first, and reads come last.
 */
import type { HistoryEvent } from '../checker/index.ts';
import type { EventKind } from './line.ts';
import type { Recording } from './recording.ts';

/** The event number (`at`) of events that the log implies, and that happened before its first line. */
export const beforeLog = -1;

export interface LogCompleteness {
  /** The log has every broadcast, join and fault, so none is implied. */
  readonly isComplete: boolean;
  /** The log reaches back to the first broadcast: a client without a line `joined` was a member since then. */
  readonly coversStart: boolean;
}

const outcomeKinds: readonly EventKind[] = ['accepted', 'refused', 'unknown'];
const senderKinds: readonly EventKind[] = ['broadcast', ...outcomeKinds];
const memberKinds: readonly EventKind[] = [
  'delivered',
  'joined',
  'joining',
  'left',
  'leaving',
  'subscribed',
  'unsubscribed',
];

export function* eventsOf(recording: Recording, { isComplete, coversStart }: LogCompleteness): Iterable<HistoryEvent> {
  const isOneFile = recording.files.length === 1;
  yield* earlierMessages(recording, isComplete);
  // Restarts are passed twice: here they end a sender's FIFO order, and below they let a receiver get messages again.
  if (!isOneFile) yield* linesOf(recording, (kind) => kind === 'broadcast' || kind === 'restarted');
  // An outcome may be in an earlier file than its broadcast.
  if (!isOneFile) yield* linesOf(recording, (kind) => outcomeKinds.includes(kind));
  if (!isComplete) yield* impliedJoins(recording, coversStart);
  yield* linesOf(recording, (kind) => isOneFile || !(senderKinds.includes(kind) || kind === 'read'));
  if (!isOneFile) yield* linesOf(recording, (kind) => kind === 'read');
}

/** The log may begin after a message was sent, lack its sender, or have its broadcast after a delivery. */
function* earlierMessages(recording: Recording, isComplete: boolean): Iterable<HistoryEvent> {
  for (const [number, message] of recording.messages.texts.entries()) {
    const isSentInLog = recording.sentAt(number) !== undefined;
    if (isSentInLog || (isComplete && recording.broadcastOf(number) === undefined)) continue;
    const room = recording.rooms.textOf(recording.roomOfMessage(number));
    yield { type: 'sent', node: undefined, room, message, content: recording.originalBodyOf(number), at: beforeLog };
  }
}

function* impliedJoins(recording: Recording, coversStart: boolean): Iterable<HistoryEvent> {
  const seen = new Set<number>();
  for (let at = 0; at < recording.length; at++) {
    const kind = recording.kindOf(at);
    if (!memberKinds.includes(kind)) continue;
    const node = recording.nodeOf(at);
    const room = recording.roomOf(at);
    const key = room * recording.nodes.texts.length + node;
    if (seen.has(key)) continue;
    seen.add(key);
    if (kind === 'joined' || kind === 'joining') continue;
    yield {
      type: 'joined',
      node,
      room: recording.rooms.textOf(room),
      at: coversStart && kind !== 'subscribed' ? beforeLog : at,
    };
  }
}

function* linesOf(recording: Recording, isWanted: (kind: EventKind) => boolean): Iterable<HistoryEvent> {
  for (let at = 0; at < recording.length; at++) if (isWanted(recording.kindOf(at))) yield eventAt(recording, at);
}

function eventAt(recording: Recording, at: number): HistoryEvent {
  const type = recording.kindOf(at);
  const node = recording.nodeOf(at);
  // Only some kinds of line have a room or a message.
  const room = () => recording.rooms.textOf(recording.roomOf(at));
  const message = () => recording.messages.textOf(recording.messageOf(at));
  const content = recording.bodyOf(at);
  const atUs = recording.files.length === 1 ? recording.timeUsOf(at) : undefined;
  switch (type) {
    case 'broadcast':
      return {
        type: 'sent',
        node,
        room: room(),
        message: message(),
        content,
        isProbe: recording.isProbe(at),
        at,
        atUs,
      };
    case 'applied':
      return { type, node, room: room(), message: message(), content, at, atUs };
    case 'disconnected':
      return { type, node, at, atUs };
    case 'delivered':
      return {
        type,
        node,
        room: room(),
        message: message(),
        content,
        position: recording.positionOf(at),
        at,
        atUs,
      };
    case 'accepted':
    case 'refused':
    case 'unknown':
      return { type: 'outcome', message: message(), outcome: type, at, atUs };
    case 'restarted': // `durable`: the client still knows which messages it has delivered.
      return { type, node, isDurable: recording.detailsOf<typeof type>(at).durable, at, atUs };
    case 'fault': // `scope` is the part that the fault hits, such as a client or the network.
    case 'recovered':
      return { type, scope: recording.detailsOf<typeof type>(at).scope, node: node < 0 ? undefined : node, at, atUs };
    case 'exempt': // The node need not get the message.
    case 'stored': // The node's disk has the message at the end.
      return { type, node, message: message(), at, atUs };
    case 'read':
      return { type, node, room: room(), ...readAt(recording, at), at, atUs };
    default:
      return { type, node, room: room(), at, atUs };
  }
}

/**
 * `extent` says which part of the room's history was read: `final` is all of it, after the test. If the system keeps
 * only part of its history, the line gives a `baseline`: the messages that the final read returns without faults.
 */
function readAt(recording: Recording, at: number) {
  const { extent, baseline, beyondHead, startLine = Number.POSITIVE_INFINITY } = recording.detailsOf<'read'>(at);
  const items = recording
    .messagesReadAt(at)
    .map(({ message, body }) => ({ message: recording.messages.textOf(message), content: body }));
  let startedAt = at;
  if (recording.files.length > 1) startedAt = extent === 'final' ? recording.length : beforeLog;
  else while (startedAt > 0 && recording.locationOf(startedAt - 1).line >= startLine) startedAt--;
  return { extent, items, startedAt, baseline: baseline?.map(String), beyondHead: beyondHead?.map(String) };
}

/**
 * Turns a log into a history, by filling in what it leaves out: earlier sends and joins, faults, and the order of lines
 * that have none. It never fills in a leave or a stop. A fault that is only assumed makes the loss that it explains a
 * doubt, and `doubts.ts` finds the messages that another order would have made expected.
 */
import { type EventOf, faultsWithoutEnd, type HistoryEvent } from '../../checker/index.ts';
import { type EarlySend, earlySendsOf } from './early-sends.ts';
import { beforeLog, eventAt } from './events.ts';
import type { LineKind } from './line.ts';
import type { Recording } from './recording.ts';

export interface LogCompleteness {
  /** The log has every broadcast, join and fault. */
  readonly isComplete: boolean;
  /** The log reaches back to the first broadcast, so a client without a `joined` line was a member from the start. */
  readonly coversStart: boolean;
}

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

export function* historyOf(recording: Recording, completeness: LogCompleteness): Iterable<HistoryEvent> {
  const { isComplete, coversStart } = completeness;
  const isOneFile = recording.files.length === 1;
  if (!isComplete || !isOneFile) yield { type: 'fault', scope: 'crash', assumption: 'unlogged', seq: beforeLog };
  yield* earlierMessages(recording, isComplete);
  if (!isComplete) yield* impliedJoins(recording, coversStart);
  yield* joinsOfSilentPeers(recording, completeness);
  yield* isOneFile ? linesOfOneFile(recording) : linesOfSeveralFiles(recording);
}

/** Among lines with equal times, the requests come first, and then the faults, which may so explain the other lines. */
function* linesOfOneFile(recording: Recording): Iterable<HistoryEvent> {
  const endless = endlessFaultsOf(recording);
  const faultAt = (seq: number) => {
    const event = eventAt(recording, seq);
    return event.type === 'fault' && endless.has(seq) ? withAssumedEnd(event) : [event];
  };
  for (let start = 0, end = 0; start < recording.length; start = end) {
    end = recording.endOfTie(start);
    const isTie = end - start > 1;
    const faults: HistoryEvent[] = [];
    for (let seq = start; seq < end; seq++) if (recording.kindOf(seq) === 'fault') faults.push(...faultAt(seq));
    if (isTie)
      yield* before(start, [...requestsOf(recording, earlySendsOf(recording, start, end), start, end), ...faults]);
    else yield* faults;
    for (let seq = start; seq < end; seq++) {
      const event = eventAt(recording, seq);
      if (isTie && isRequest(event)) yield* ownExpectation(event);
      else if (event.type !== 'fault') yield event;
    }
  }
}

/** Several files do not show when a fault or the append of a server happened, so those lines are left out. */
function* linesOfSeveralFiles(recording: Recording): Iterable<HistoryEvent> {
  const sends = earlySendsOf(recording, 0, recording.length);
  const eventsOf = (...kinds: LineKind[]) => recording.seqsOf(kinds).map((seq) => eventAt(recording, seq));
  const first: LineKind[] = ['unknown'];
  const last: LineKind[] = ['acknowledged', 'rejected'];
  const reads: LineKind[] = ['read', 'read-failed'];
  const elsewhere = [...first, ...last, ...reads, 'applied'];
  yield* before(0, requestsOf(recording, sends, 0, recording.length));
  yield* eventsOf(...first);
  const enclosed = new EnclosedMessages(recording, sends);
  for (let seq = 0; seq < recording.length; seq++) {
    if (elsewhere.includes(recording.kindOf(seq))) continue;
    const event = eventAt(recording, seq);
    yield* enclosed.at(seq);
    if (isRequest(event)) yield* ownExpectation(event);
    else if (event.type !== 'fault' || event.message !== undefined) yield event;
  }
  yield* eventsOf(...last);
  yield* eventsOf(...reads);
}

function isRequest(event: HistoryEvent): event is EventOf<'sent' | 'edit' | 'delete'> {
  return event.type === 'sent' || event.type === 'edit' || event.type === 'delete';
}

/** The sends, edits and deletions between the two events. */
function requestsOf(recording: Recording, sends: readonly EarlySend[], start: number, end: number) {
  const requests = sends.map(({ seq, got, previous, isUnchained }): HistoryEvent => {
    const idOf = (message: number) => recording.messages.textOf(message);
    const past = { causes: got.map(idOf), previous: previous === undefined ? undefined : idOf(previous), isUnchained };
    return Object.assign(eventAt(recording, seq), past);
  });
  for (let seq = start; seq < end; seq++)
    if (recording.kindOf(seq) === 'edit' || recording.kindOf(seq) === 'delete') requests.push(eventAt(recording, seq));
  return requests;
}

/** Gives the events numbers between `start - 1` and `start`. */
function before(start: number, events: readonly HistoryEvent[]): readonly HistoryEvent[] {
  return events.map((event, nth) => ({ ...event, seq: start - 1 + (nth + 1) / (events.length + 1) }));
}

/** The sender's own lines still show whether it was a member when it sent the message. */
function* ownExpectation({ type, node, message, seq }: EventOf<'sent' | 'edit' | 'delete'>): Iterable<HistoryEvent> {
  if (type === 'sent' && node !== undefined) yield { type: 'expected', node, message, sinceSeq: seq, seq };
}

/** A client that gets m1 and m3 of one sender was a member when m2 was sent, whatever the clocks of the files say. */
class EnclosedMessages {
  readonly #recording: Recording;
  /** For each message: all messages of its sender's process in the room, and its index among them. */
  readonly #places = new Map<number, { readonly chain: number[]; readonly index: number }>();
  /** For each client and chain: the newest message that the client has got since it joined. */
  readonly #newest = new Map<number, Map<number[], { readonly index: number; readonly seq: number }>>();

  constructor(recording: Recording, sends: readonly EarlySend[]) {
    this.#recording = recording;
    for (const { seq, previous = -1 } of sends) {
      const chain = this.#places.get(previous)?.chain ?? [];
      const message = recording.messageOf(seq);
      this.#places.set(message, { chain, index: chain.push(message) - 1 });
    }
  }

  *at(seq: number): Iterable<HistoryEvent> {
    const recording = this.#recording;
    const node = recording.nodeOf(seq);
    const kind = recording.kindOf(seq);
    if (kind === 'joined' || kind === 'joining') this.#newest.delete(node);
    const place = kind === 'delivered' ? this.#places.get(recording.messageOf(seq)) : undefined;
    if (place === undefined) return;
    const byChain = this.#newest.getOrInsertComputed(node, () => new Map());
    const newest = byChain.get(place.chain) ?? { index: place.index, seq };
    if (place.index >= newest.index) byChain.set(place.chain, { index: place.index, seq });
    for (const message of place.chain.slice(
      Math.min(newest.index, place.index) + 1,
      Math.max(newest.index, place.index),
    ))
      yield { type: 'expected', node, message: recording.messages.textOf(message), sinceSeq: newest.seq + 1, seq };
  }
}

/** The `fault` lines without a `recovered`, unless the log shows that the fault is permanent. */
function endlessFaultsOf(recording: Recording): ReadonlySet<number> {
  const gone = new Set(recording.seqsOf(['stopped', 'server-retired']).map((seq) => recording.nodeOf(seq)));
  const isPermanent = ({ seq, scope, node = -1 }: EventOf<'fault'>) =>
    recording.detailsOf<'fault'>(seq).permanent ||
    gone.has(node) ||
    (scope === 'crash' && recording.options?.crashStop);
  const faults = faultsWithoutEnd(recording.seqsOf(['fault', 'recovered']).map((seq) => eventAt(recording, seq)));
  return new Set(faults.filter((fault) => !isPermanent(fault)).map(({ seq }) => seq));
}

/** The fault has certainly happened, and may or may not go on. */
function withAssumedEnd(fault: EventOf<'fault'>): readonly HistoryEvent[] {
  const rest = { ...fault, assumption: 'no-end', message: undefined, stepUs: undefined } as const;
  return [fault, { ...fault, type: 'recovered' }, rest];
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

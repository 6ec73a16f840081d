/**
 * Checks the order of first deliveries. Two consecutive deliveries of a receiver are an edge of a graph, and a total
 * order exists as long as this graph has no cycle. Ranks keep the graph sorted topologically, so an edge that agrees
 * with them needs no search.
 */
import { assert, defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Anomalies } from './anomalies.ts';
import type { FaultLog } from './fault-log.ts';
import { type MessageCheckerOptions, type MessageRecord, nameOfMessage, type Sequence, unranked } from './records.ts';

/** The distance between new ranks. Leaves space for messages that the first receiver skipped. */
const rankGap = 1024;

/**
 * Each cycle costs a search. After this many messages out of order the graph stops growing, and only ranks are
 * compared.
 */
const maxOutOfOrder = 1_000;

/**
 * `earlier` was delivered first, but belongs after the new message. `by` names the evidence: the order of sending, real
 * time, the system's own `positions`, or the deliveries of other `receivers`.
 */
interface Inversion {
  readonly by: 'sender-order' | 'real-time' | 'positions' | 'receivers';
  readonly earlier: MessageRecord;
}

const checkOfEvidence = {
  'sender-order': 'sender-order',
  'real-time': 'real-time',
  positions: 'total-order',
  receivers: 'total-order',
} as const;

/** The messages before a new one. */
type Preceding = Pick<Sequence, 'node' | 'last' | 'newest'> & Partial<Pick<Sequence, 'lastPosition' | 'deliveries'>>;

/** An inversion in a list. `witness` has a list in the opposite order. */
interface ListEvidence {
  readonly excerpt: string;
  readonly witness: NodeId | undefined;
}

export class OrderCheck {
  readonly #options: MessageCheckerOptions;
  readonly #anomalies: Anomalies;
  readonly #faults: FaultLog;
  /** Out of order against the guarantees. A message counts once, however many others overtook it. */
  readonly #violated = new Set<MessageRecord>();
  /** Out of order in a way that the guarantees allow. */
  readonly #tolerated = new Set<MessageRecord>();

  constructor(options: MessageCheckerOptions, anomalies: Anomalies, faults: FaultLog) {
    this.#options = options;
    this.#anomalies = anomalies;
    this.#faults = faults;
  }

  /** Appends a message that the sequence does not have yet. */
  append(sequence: Sequence, message: MessageRecord, seq: number, position?: number | bigint): void {
    if (message.rank === unranked) assignRank(message, sequence.last);
    const needsSenderOrder = !message.wasUnknown && sequence.last !== undefined;
    const ofSender = needsSenderOrder ? newestOfSameSender(sequence, message) : undefined;
    const inversion = this.#findInversion(sequence, message, ofSender, position);
    if (inversion !== undefined) this.#report(sequence, message, inversion, seq);
    sequence.deliveries.add(message, seq);
    sequence.last = message;
    sequence.lastPosition = position;
    if (message.sentSeq > (sequence.newest?.sentSeq ?? -1)) sequence.newest = message;
    if (sequence.newestBySender !== undefined) keepNewest(sequence.newestBySender, message);
  }

  /** Checks an entry of a list against those above it. `ofSender` is one of them that its sender sent later. */
  checkEntry(
    above: Preceding & { readonly ofSender: MessageRecord | undefined },
    message: MessageRecord,
    seq: number,
    evidenceOf: (earlier: MessageRecord) => ListEvidence,
  ): void {
    if (message.rank === unranked) assignRank(message, above.last);
    const inversion = this.#findInversion(above, message, message.wasUnknown ? undefined : above.ofSender, undefined);
    if (inversion !== undefined) this.#report(above, message, inversion, seq, evidenceOf);
  }

  /** Adds a message that may come in any order. It must stay out of the index by sender, so that is built first. */
  addUnordered(sequence: Sequence, message: MessageRecord, seq: number): void {
    indexBySender(sequence);
    sequence.deliveries.add(message, seq);
  }

  #findInversion(
    sequence: Preceding,
    message: MessageRecord,
    ofSender: MessageRecord | undefined,
    position: number | bigint | undefined,
  ): Inversion | undefined {
    const { last, lastPosition, newest } = sequence;
    const { guarantees, happensBefore } = this.#options;
    if (last === undefined) return undefined;
    if (ofSender !== undefined && ofSender.sentSeq > message.sentSeq) return { by: 'sender-order', earlier: ofSender };
    const precedesNewest = newest !== undefined && message.committedSeq < newest.sentSeq;
    if (precedesNewest && happensBefore === undefined) return { by: 'real-time', earlier: newest };
    // A restarted server may number from the start.
    const hasPositions = position !== undefined && lastPosition !== undefined;
    const descends = hasPositions && position <= lastPosition;
    if (descends && !this.#faults.mayHaveCrashed(last.sentSeq)) return { by: 'positions', earlier: last };
    const usesGraph = guarantees.order === 'total' && this.#violated.size < maxOutOfOrder;
    const agrees = usesGraph ? addEdge(last, message) : last.rank <= message.rank;
    return agrees ? undefined : { by: 'receivers', earlier: last };
  }

  #report(
    sequence: Preceding,
    message: MessageRecord,
    inversion: Inversion,
    seq: number,
    evidenceOf?: (earlier: MessageRecord) => ListEvidence,
  ): void {
    const { by, earlier } = inversion;
    const { order } = this.#options.guarantees;
    const isViolation = by === 'sender-order' ? order !== 'none' : order === 'total';
    const check = checkOfEvidence[by];
    if (isViolation) this.#anomalies.failedChecks.add(check);
    const reported = isViolation ? this.#violated : this.#tolerated;
    if (reported.has(message) || reported.has(earlier)) return;
    reported.add(message).add(earlier);
    if (!isViolation) {
      this.#anomalies.excuse('out-of-order', message, 'unordered');
      return;
    }
    message.room.isOrderViolated = true;
    const shown = withoutProbe(sequence, message, inversion);
    const list = evidenceOf?.(shown.earlier);
    this.#anomalies.add({
      check,
      message,
      related: shown.earlier,
      room: message.room.name,
      seq,
      describe: () => {
        const { description, nodes } = this.#describe(sequence, message, shown, list);
        return { description: list === undefined ? description : `${description}: ${list.excerpt}`, nodes };
      },
    });
  }

  #describe({ node }: Preceding, message: MessageRecord, { by, earlier }: Inversion, list: ListEvidence | undefined) {
    const { nameOfNode } = this.#options;
    const late = nameOfMessage(message.id);
    const early = nameOfMessage(earlier.id);
    const got = `${nameOfNode(node)} ${list ? `shows ${late} below` : `got ${late} after`} ${early}`;
    if (by === 'sender-order') {
      const sender = nameOfNode(defined(message.sender, 'the sender'));
      return { description: `${got}, but ${sender} sent ${late} first`, nodes: [node] };
    }
    if (by === 'real-time') {
      return { description: `${got}, but ${late} was confirmed or delivered before ${early} was sent`, nodes: [node] };
    }
    if (by === 'positions')
      return { description: `${got}, but ${late} does not have a higher position`, nodes: [node] };
    if (list?.witness !== undefined)
      return {
        description: `${got}, but ${nameOfNode(list.witness)} shows ${late} first`,
        nodes: [node, list.witness],
      };
    const witness = message.room.receivers.find((each) => !each.showsList && hasInOrder(each, message, earlier))?.node;
    const others = message.room.receivers.some(({ showsList }) => showsList) ? 'other lists' : 'other deliveries';
    const other = witness === undefined ? `${others} put` : `${nameOfNode(witness)} got`;
    const conflict = witness === node ? 'it had got them in the opposite order before' : `${other} ${late} first`;
    return { description: `${got}, but ${conflict}`, nodes: [node, witness] };
  }
}

/** A report names a probe only if no message of the workload has overtaken this one in the same way. */
function withoutProbe({ deliveries }: Preceding, message: MessageRecord, inversion: Inversion): Inversion {
  const { by, earlier } = inversion;
  if (!earlier.isProbe || message.isProbe) return inversion;
  const hasOvertaken = (other: MessageRecord) => {
    if (by === 'real-time') return message.committedSeq < other.sentSeq;
    return by === 'sender-order' && other.firstOfSender === message.firstOfSender && other.sentSeq > message.sentSeq;
  };
  return { by, earlier: deliveries?.messages().find((other) => !other.isProbe && hasOvertaken(other)) ?? earlier };
}

function hasInOrder({ deliveries }: Sequence, first: MessageRecord, second: MessageRecord): boolean {
  const firstSeq = deliveries.get(first);
  const secondSeq = deliveries.get(second);
  if (firstSeq === undefined || secondSeq === undefined) return false;
  return firstSeq < secondSeq;
}

/** A sequence that follows `Room.order` needs no index by sender, and most sequences do. */
function newestOfSameSender(sequence: Sequence, message: MessageRecord): MessageRecord | undefined {
  if (sequence.deliveries.isAhead(message) && !message.isOvertaken) return undefined;
  return indexBySender(sequence).get(message.firstOfSender);
}

function indexBySender(sequence: Sequence): ReadonlyMap<MessageRecord, MessageRecord> {
  if (sequence.newestBySender === undefined) {
    sequence.newestBySender = new Map();
    for (const delivered of sequence.deliveries.messages()) keepNewest(sequence.newestBySender, delivered);
  }
  return sequence.newestBySender;
}

function keepNewest(bySender: Map<MessageRecord, MessageRecord>, message: MessageRecord): void {
  const { sentSeq, firstOfSender } = message;
  if (sentSeq > (bySender.get(firstOfSender)?.sentSeq ?? -1)) bySender.set(firstOfSender, message);
}

function assignRank(message: MessageRecord, previous: MessageRecord | undefined): void {
  const { room } = message;
  const isInside = previous !== undefined && previous.rank < room.maxRank;
  message.rank = isInside ? previous.rank + 1 : room.maxRank + rankGap;
  room.maxRank = Math.max(room.maxRank, message.rank);
}

/** Returns false, and changes nothing, if the edge would close a cycle. */
function addEdge(from: MessageRecord, to: MessageRecord): boolean {
  if (from.successors.includes(to)) return true;
  if (to.rank <= from.rank && !rerank(from, to)) return false;
  assert(from.rank < to.rank, 'ranks sort the order graph');
  from.successors = from.successors.concat(to);
  to.predecessors = to.predecessors.concat(from);
  return true;
}

/** Raises `to` or lowers `from`, whichever moves fewer messages. Returns false if `to` precedes `from`. */
function rerank(from: MessageRecord, to: MessageRecord): boolean {
  const searches = [shiftedRanks(from, to, 1), shiftedRanks(to, from, -1)];
  for (let nth = 0; ; nth++) {
    const step = itemAt(searches, nth % 2).next();
    if (!step.done) continue;
    for (const [message, rank] of step.value ?? []) {
      message.rank = rank;
      message.room.maxRank = Math.max(message.room.maxRank, rank);
    }
    return step.value !== undefined;
  }
}

/**
 * The new ranks that move `moved` past `fixed`; undefined if `fixed` would have to move too. Yields after each message.
 */
function* shiftedRanks(
  fixed: MessageRecord,
  moved: MessageRecord,
  direction: 1 | -1,
): Generator<void, ReadonlyMap<MessageRecord, number> | undefined> {
  const ranks = new Map([[moved, fixed.rank + direction]]);
  const queue = new Set([moved]);
  for (const message of queue) {
    queue.delete(message);
    const rank = defined(ranks.get(message), 'the rank of a queued message');
    for (const neighbor of direction === 1 ? message.successors : message.predecessors) {
      if (neighbor === fixed) return undefined;
      if (((ranks.get(neighbor) ?? neighbor.rank) - rank) * direction > 0) continue;
      ranks.set(neighbor, rank + direction);
      queue.add(neighbor);
    }
    yield;
  }
  return ranks;
}

/** The roots, and all messages up to `maxRank` that deliveries put after one of them. */
export function descendantsOf(roots: Iterable<MessageRecord>, maxRank: number): ReadonlySet<MessageRecord> {
  const found = new Set(roots);
  for (const { successors } of found) for (const next of successors) if (next.rank <= maxRank) found.add(next);
  return found;
}

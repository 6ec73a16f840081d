/** Collects the anomalies of single messages, and turns them into violations once the history has ended. */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import type { FindingKind, MessageId, NodeId, RoomId, Violation, ViolationDetails } from '../../contract/index.ts';
import { type MessageCheck, messageChecks } from './checks.ts';
import type { AnomalyCounts, ExemptedCount, Pending } from './findings.ts';
import { type ExemptionReason, exemptionReasons, exemptions } from './reasons.ts';
import { type MessageName, never } from './records.ts';

/** A violation whose description is computed on demand, because a large room has very many. */
export interface Anomaly {
  readonly check: MessageCheck;
  readonly message: MessageName;
  /** Another message that is involved in the anomaly, such as the one that overtook `message`. */
  readonly related?: MessageName | undefined;
  /** The number of the event that shows the anomaly. Undefined if it only shows at the end of the history. */
  readonly seq: number | undefined;
  readonly room: RoomId;
  /**
   * If a server restart erased the message from the stored history: the event number of that restart. The loss cannot
   * be the cause of any anomaly before that event.
   */
  readonly takenSeq?: number | undefined;
  describe(): Pick<ViolationDetails, 'description' | 'notes' | 'difference'> & {
    readonly nodes: readonly (NodeId | undefined)[];
  };
}

/**
 * Maps each kind of anomaly to its possible root causes. For example, if a message is both `late` and `lost`, the loss
 * counts as the cause of the lateness.
 */
const causesOfKinds: Readonly<Partial<Record<FindingKind, readonly FindingKind[]>>> = {
  'not-delivered': ['lost', 'unexpected'],
  lost: ['unexpected'],
  'send-failed': ['unexpected'],
  'still-pending': ['lost', 'not-delivered', 'duplicated', 'altered', 'diverged'],
  late: ['out-of-order', 'lost', 'send-failed', 'not-delivered', 'unexpected'],
  unresolved: ['lost', 'not-delivered', 'unexpected'],
  'lost-update': ['duplicated'],
  reverted: ['duplicated', 'lost-update'],
  diverged: ['lost', 'duplicated', 'altered', 'lost-update', 'reverted'],
};

/**
 * The kinds of anomaly of which several are kept per message. For example, two receivers may miss the same message
 * because of two different bugs. The number is capped, because a large room can have one anomaly per member.
 */
const repeatedKinds: ReadonlySet<FindingKind> = new Set([
  'not-delivered',
  'duplicated',
  'altered',
  'diverged',
  'reverted',
  'still-pending',
]);
const toleratedReasons = exemptionReasons.filter((reason) => exemptions[reason].state === 'tolerated');
const maxPerMessage = 8;
const maxSightings = 10_000;

export class Anomalies {
  /** Whether counting stopped early, so that the counts are only lower bounds. */
  isLowerBound = false;
  /** Every check that has failed, including those whose anomalies were merged into another finding or dropped. */
  readonly failedChecks = new Set<Anomaly['check']>();
  /** The anomalies by kind and message, in event order. */
  readonly #violated = new Map<FindingKind, Map<MessageId, readonly Anomaly[]>>();
  /** The first anomalies that were added, including those that `#violated` has no room for. */
  #sightings: Anomaly[] = [];
  readonly #exempted = new Map<FindingKind, Map<ExemptionReason, Set<MessageId>>>();

  /** Starts as a copy of `earlier`. */
  constructor(earlier?: Anomalies) {
    if (earlier === undefined) return;
    this.#sightings = [...earlier.#sightings];
    for (const check of earlier.failedChecks) this.failedChecks.add(check);
    for (const [kind, anomalies] of earlier.#violated) this.#violated.set(kind, new Map(anomalies));
    for (const [kind, byReason] of earlier.#exempted) this.#exempted.set(kind, structuredClone(byReason));
  }

  get hasViolation(): boolean {
    return this.#violated.size > 0;
  }

  /** Adds an anomaly. Only the earliest ones are kept for each message and violated guarantee. */
  add(anomaly: Anomaly): void {
    this.failedChecks.add(anomaly.check);
    this.addSighting(() => anomaly);
    const { kind } = messageChecks[anomaly.check];
    const byMessage = this.#violated.getOrInsertComputed(kind, () => new Map<MessageId, readonly Anomaly[]>());
    const known = byMessage.get(anomaly.message.id) ?? [];
    const maxCount = repeatedKinds.has(kind) ? maxPerMessage : 1;
    const rivals = known.filter((each) => claimOf(each) === claimOf(anomaly));
    const lastKept = rivals[maxCount - 1];
    if (lastKept !== undefined && byEvent(lastKept, anomaly) <= 0) return;
    byMessage.set(anomaly.message.id, [...known.filter((each) => each !== lastKept), anomaly].sort(byEvent));
  }

  /** Lists an anomaly only in `sightings`. A large room has very many, so it is made only if the list has room. */
  addSighting(anomalyOf: () => Anomaly): void {
    if (this.#sightings.length < maxSightings) this.#sightings.push(anomalyOf());
  }

  /** Removes all violations of a kind, so that its checks can run again. */
  withdraw(kind: FindingKind): void {
    this.#violated.delete(kind);
    this.#sightings = this.#sightings.filter(({ check }) => messageChecks[check].kind !== kind);
    for (const check of this.failedChecks) if (messageChecks[check].kind === kind) this.failedChecks.delete(check);
  }

  /**
   * Counts an anomaly that is not reported as a violation, with the reason why. Each receiver of a message may have
   * another reason, but the message is counted as tolerated only once.
   */
  exempt(kind: FindingKind, { id }: MessageName, reason: ExemptionReason): void {
    const byReason = this.#exempted.getOrInsertComputed(kind, () => new Map<ExemptionReason, Set<MessageId>>());
    const ids = byReason.getOrInsertComputed(reason, () => new Set());
    if (ids.has(id)) return;
    ids.add(id);
    const [, surplus] = toleratedReasons.filter((each) => byReason.get(each)?.has(id));
    if (surplus !== undefined) removeId(byReason, surplus, id);
  }

  withdrawExemptions(kind: FindingKind, id: MessageId): void {
    const byReason = this.#exempted.get(kind);
    if (byReason === undefined) return;
    for (const reason of byReason.keys()) removeId(byReason, reason, id);
  }

  get exempted(): readonly ExemptedCount[] {
    return [...this.#exempted].flatMap(([kind, byReason]) =>
      Array.from(byReason, ([reason, { size: count }]) => ({ kind, reason, count })),
    );
  }

  exemptedIdsOf(kind: FindingKind, reason: ExemptionReason): ReadonlySet<MessageId> {
    return this.#exempted.get(kind)?.get(reason) ?? new Set();
  }

  has(kind: FindingKind, id: MessageId): boolean {
    return this.#violated.get(kind)?.has(id) === true;
  }

  /** The first anomaly of each kind and message, unless it is a consequence of another. */
  get causes(): readonly Anomaly[] {
    return [...this.#violated.keys()].flatMap((kind) => this.#causesOf(kind));
  }

  get counts(): AnomalyCounts {
    const counts = Array.from(this.#violated.keys(), (kind) => [kind, this.#causesOf(kind).length] as const);
    return Object.fromEntries(counts.filter(([, count]) => count > 0));
  }

  /**
   * Returns one violation per anomaly, in event order. Violations of probe messages, which only test recovery, come
   * last. `timeOf` maps an event number to its time, and undefined to the time at which the history ends.
   */
  violations(timeOf: (seq: number | undefined) => number): readonly Violation[] {
    const violations = new Map<Anomaly, Violation>();
    for (const ofMessage of [...this.#violated.values()].flatMap((byMessage) => [...byMessage.values()])) {
      for (const anomaly of ofMessage) violations.set(anomaly, { ...detailsOf(anomaly), atUs: timeOf(anomaly.seq) });
    }
    const inOrder = [...violations].sort(([one], [other]) => probesLast(one, other) || byEvent(one, other));
    return inOrder.map(([anomaly, violation]) => {
      const cause = this.#causeOf(anomaly);
      if (cause === undefined) return violation;
      const { key, kind, nodes } = defined(violations.get(cause), 'the cause');
      // A lost message or update affects all clients. Any other violation is a certain cause only at the same client.
      const isCertain = kind === 'lost' || kind === 'lost-update' || nodes[0] === violation.nodes[0];
      return { ...violation, causedBy: { key, isCertain } };
    });
  }

  /** Like `violations`, but with every client that has seen an anomaly, and without causes. */
  sightings(timeOf: (seq: number | undefined) => number): readonly Violation[] {
    return this.#sightings.toSorted(byEvent).map((anomaly) => ({ ...detailsOf(anomaly), atUs: timeOf(anomaly.seq) }));
  }

  /**
   * Summarizes the collected anomalies as the deliveries and acknowledgements that the run is still waiting for. Call
   * this only if no other kind of anomaly was collected.
   */
  asPending(): Pending {
    const { causes } = this;
    const [first] = causes.toSorted((one, other) => byEvent(one, other) || probesLast(one, other));
    const unproven = causes.filter(({ seq }) => seq === undefined);
    return {
      first: first && detailsOf(first),
      messageIds: new Set([...this.#violated.values()].flatMap((byMessage) => [...byMessage.keys()])),
      awaited: unproven.map((anomaly) => ({
        messageId: anomaly.message.id,
        check: anomaly.check,
        finding: () => detailsOf(anomaly),
      })),
    };
  }

  #causesOf(kind: FindingKind): Anomaly[] {
    const firsts = Array.from(this.#violated.get(kind)?.values() ?? [], (anomalies) => itemAt(anomalies, 0));
    return firsts.filter((anomaly) => this.#causeOf(anomaly) === undefined);
  }

  #causeOf({ check, message, seq = never }: Anomaly): Anomaly | undefined {
    // A percentile is about all deliveries, and its message is only an example.
    if (check === 'percentile') return undefined;
    const causeKinds = causesOfKinds[messageChecks[check].kind] ?? [];
    const candidates = causeKinds.flatMap((kind) => this.#violated.get(kind)?.get(message.id)?.[0] ?? []);
    return candidates.find((cause) => {
      if (this.#causeOf(cause) !== undefined) return false;
      return cause.takenSeq === undefined || cause.takenSeq < seq;
    });
  }
}

function removeId(byReason: Map<ExemptionReason, Set<MessageId>>, reason: ExemptionReason, id: MessageId): void {
  const ids = byReason.get(reason);
  if (ids?.delete(id) && ids.size === 0) byReason.delete(reason);
}

/**
 * Returns the group that the anomaly counts toward when the anomalies of a message are capped. The group is normally
 * the anomaly's kind. A kind that repeats has a group for each check, so that the members of a large room cannot push
 * out a failed read. So does each ordering guarantee, because a system can claim them separately.
 */
function claimOf({ check }: Anomaly): string {
  const { kind } = messageChecks[check];
  return kind === 'out-of-order' || check === 'percentile' || repeatedKinds.has(kind) ? check : kind;
}

function probesLast(a: Anomaly, b: Anomaly): number {
  return Number(a.message.isProbe) - Number(b.message.isProbe);
}

function detailsOf({ check, message, related, room, seq, describe }: Anomaly): Omit<Violation, 'atUs'> {
  const { property, kind } = messageChecks[check];
  const { nodes, ...evidence } = describe();
  return {
    property,
    check,
    kind,
    key: { name: kind },
    room,
    event: seq ?? never,
    ...evidence,
    nodes: [...new Set(nodes)].filter((node) => node !== undefined),
    messageId: message.id,
    ...(related !== undefined && { related: related.id }),
    affectedMessageIds: [message.id],
  };
}

function byEvent(a: Pick<Anomaly, 'seq'>, b: Pick<Anomaly, 'seq'>): number {
  return (a.seq ?? Number.MAX_SAFE_INTEGER) - (b.seq ?? Number.MAX_SAFE_INTEGER);
}

/** Groups the anomalies of single messages into findings. Leaves out those that another anomaly causes. */

import { assert } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Finding, FindingKind, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { messageChecks } from './checks.ts';
import type { ExcuseReason } from './excuses.ts';
import type { AnomalyCounts, ExcusedCount, Grouping, MessageFinding, Pending } from './findings.ts';
import { type MessageRecord, never } from './records.ts';

/** A message that nobody sent has no record. */
export type MessageName = Pick<MessageRecord, 'id' | 'isProbe'>;

export interface Anomaly {
  readonly check: keyof typeof messageChecks;
  readonly message: MessageName;
  /** The second message, if there is one: for example the one that overtook the first. */
  readonly related?: MessageName | undefined;
  readonly room: RoomId;
  /** Undefined for the end of the history. */
  readonly seq: number | undefined;
  /** For a message that a restart has taken from the history: that restart. The loss explains nothing before it. */
  readonly takenSeq?: number | undefined;
  /** Without a `Grouping`, called only for the first anomaly of a finding. */
  describe(): Pick<Finding, 'description' | 'difference'> & { readonly nodes: readonly (NodeId | undefined)[] };
}

/** An anomaly is left out as a consequence if its message also has an anomaly of these kinds. */
export const causesOfKinds: Readonly<Partial<Record<FindingKind, readonly FindingKind[]>>> = {
  'not-delivered': ['lost', 'unexpected'],
  lost: ['unexpected'],
  late: ['out-of-order', 'lost', 'not-delivered'],
  stuck: ['lost', 'not-delivered', 'unexpected'],
  'lost-update': ['duplicated'],
  reverted: ['duplicated', 'lost-update'],
  diverged: ['lost', 'duplicated', 'altered', 'lost-update', 'reverted'],
};

/** Another bug may cause these at another receiver, or later. A large room has one for each member. */
const repeatedKinds: ReadonlySet<FindingKind> = new Set([
  'not-delivered',
  'duplicated',
  'altered',
  'diverged',
  'reverted',
]);
const maxPerMessage = 8;

export class Anomalies {
  /** Whether counting has stopped before the end. */
  isLowerBound = false;
  /** Every check that an anomaly violates, also if no finding names it. */
  readonly failedChecks = new Set<Anomaly['check']>();
  /** The anomalies of a message are in order of events. */
  readonly #violated = new Map<FindingKind, Map<MessageId, readonly Anomaly[]>>();
  readonly #excused = new Map<FindingKind, Map<ExcuseReason, Set<MessageId>>>();

  /** Starts as a copy of `earlier`. */
  constructor(earlier?: Anomalies) {
    if (earlier === undefined) return;
    for (const check of earlier.failedChecks) this.failedChecks.add(check);
    for (const [kind, anomalies] of earlier.#violated) this.#violated.set(kind, new Map(anomalies));
    for (const [kind, byReason] of earlier.#excused) this.#excused.set(kind, structuredClone(byReason));
  }

  get hasViolation(): boolean {
    return this.#violated.size > 0;
  }

  /** Keeps the earliest anomalies of each claim and message. */
  add(anomaly: Anomaly): void {
    this.failedChecks.add(anomaly.check);
    const { kind } = messageChecks[anomaly.check];
    const byMessage = getOrCreate(this.#violated, kind, () => new Map<MessageId, readonly Anomaly[]>());
    const known = byMessage.get(anomaly.message.id) ?? [];
    const maxCount = repeatedKinds.has(kind) ? maxPerMessage : 1;
    const rivals = known.filter((each) => claimOf(each) === claimOf(anomaly));
    const lastKept = rivals[maxCount - 1];
    if (lastKept !== undefined && byEvent(lastKept, anomaly) <= 0) return;
    byMessage.set(anomaly.message.id, [...known.filter((each) => each !== lastKept), anomaly].sort(byEvent));
  }

  /** Removes all violations of a kind, so that its checks can run again. */
  withdraw(kind: FindingKind): void {
    this.#violated.delete(kind);
    for (const check of this.failedChecks) if (messageChecks[check].kind === kind) this.failedChecks.delete(check);
  }

  /** Counts an anomaly that is no finding. */
  excuse(kind: FindingKind, { id }: MessageName, reason: ExcuseReason): void {
    const byReason = getOrCreate(this.#excused, kind, () => new Map<ExcuseReason, Set<MessageId>>());
    getOrCreate(byReason, reason, () => new Set()).add(id);
  }

  withdrawExcuses(kind: FindingKind, id: MessageId): void {
    const byReason = this.#excused.get(kind);
    if (byReason === undefined) return;
    for (const [reason, ids] of byReason) if (ids.delete(id) && ids.size === 0) byReason.delete(reason);
  }

  get excused(): readonly ExcusedCount[] {
    return [...this.#excused].flatMap(([kind, byReason]) =>
      Array.from(byReason, ([reason, { size: count }]) => ({ kind, reason, count })),
    );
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

  /** One for each claim and group, in order of events. A finding describes a probe only if it affects no other message. */
  findings(grouping?: Grouping<MessageFinding>): readonly MessageFinding[] {
    const anomalies = [...this.#violated].flatMap(([kind, byMessage]) =>
      [...byMessage.values()]
        .flat()
        .filter((anomaly) => !this.#isConsequence(kind, anomaly))
        .sort((a, b) => probesLast(a, b) || byEvent(a, b)),
    );
    const names = grouping?.(anomalies.map((anomaly) => findingOf([anomaly]))) ?? anomalies.map(() => '');
    const groups = new Map<string, Anomaly[]>();
    for (const [index, anomaly] of anomalies.entries()) {
      const name = names[index];
      if (name !== undefined) getOrCreate(groups, `${claimOf(anomaly)} ${name}`, () => []).push(anomaly);
    }
    assert(groups.size > 0 || anomalies.length === 0, 'a follow-up has a cause');
    return Array.from(groups.values(), findingOf).sort(byEvent);
  }

  /** For a collection of missing deliveries and outcomes. */
  asPending(): Pending {
    const unproven = this.causes.filter(({ seq }) => seq === undefined);
    return {
      first: this.findings()[0],
      messageIds: new Set([...this.#violated.values()].flatMap((byMessage) => [...byMessage.keys()])),
      awaited: unproven.map((anomaly) => ({
        messageId: anomaly.message.id,
        check: anomaly.check,
        finding: () => findingOf([anomaly]),
      })),
    };
  }

  #causesOf(kind: FindingKind): Anomaly[] {
    const firsts = Array.from(this.#violated.get(kind)?.values() ?? [], (anomalies) => itemAt(anomalies, 0));
    return firsts.filter((anomaly) => !this.#isConsequence(kind, anomaly));
  }

  #isConsequence(kind: FindingKind, { message, seq = never }: Anomaly): boolean {
    return (causesOfKinds[kind] ?? []).some((causeKind) => {
      const cause = this.#violated.get(causeKind)?.get(message.id)?.[0];
      if (cause === undefined || this.#isConsequence(causeKind, cause)) return false;
      return cause.takenSeq === undefined || cause.takenSeq < seq;
    });
  }
}

/** The checks of one kind share a finding, except for those that a system can claim separately. */
function claimOf({ check }: Anomaly): string {
  const { kind } = messageChecks[check];
  return kind === 'out-of-order' || check === 'uniformity' ? check : kind;
}

function probesLast(a: Anomaly, b: Anomaly): number {
  return Number(a.message.isProbe) - Number(b.message.isProbe);
}

function findingOf(anomalies: readonly Anomaly[]): MessageFinding {
  const { check, message, related, room, seq, describe } = itemAt(anomalies, 0);
  const { property, kind } = messageChecks[check];
  const { nodes, ...evidence } = describe();
  return {
    property,
    check,
    kind,
    room,
    seq,
    ...evidence,
    nodes: [...new Set(nodes)].filter((node) => node !== undefined),
    messageId: message.id,
    ...(related !== undefined && { related: related.id }),
    affectedMessageIds: [...new Set(anomalies.map((each) => each.message.id))],
  };
}

function byEvent(a: Pick<Anomaly, 'seq'>, b: Pick<Anomaly, 'seq'>): number {
  return (a.seq ?? Number.MAX_SAFE_INTEGER) - (b.seq ?? Number.MAX_SAFE_INTEGER);
}

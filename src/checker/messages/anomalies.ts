/** Groups the anomalies of single messages into one finding per kind. Leaves out those that another anomaly causes. */

import { itemAt } from '../../base/lists.ts';
import { getOrCreate } from '../../base/maps.ts';
import type { Finding, FindingKind, MessageId, NodeId, RoomId } from '../../contract/index.ts';
import { messageChecks } from './checks.ts';
import type { ExcuseReason } from './excuses.ts';
import type { ExcusedCount, MessageFinding, Pending } from './findings.ts';
import type { MessageRecord } from './records.ts';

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
  /** Called only for the first anomaly of a finding. */
  describe(): Pick<Finding, 'description' | 'difference'> & { readonly nodes: readonly (NodeId | undefined)[] };
}

/** An anomaly is left out as a consequence if its message also has an anomaly of these kinds. */
export const causesOfKinds: Readonly<Partial<Record<FindingKind, readonly FindingKind[]>>> = {
  'not-delivered': ['lost', 'unexpected'],
  lost: ['unexpected'],
  late: ['out-of-order', 'lost', 'not-delivered'],
  stuck: ['lost', 'not-delivered', 'unexpected'],
};

export class Anomalies {
  /** Whether counting has stopped before the end. */
  isLowerBound = false;
  /** Every check that an anomaly violates, also if no finding names it. */
  readonly failedChecks = new Set<Anomaly['check']>();
  readonly #violated = new Map<FindingKind, Map<MessageId, Anomaly>>();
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

  /** Keeps the earliest anomaly of each kind and message. */
  add(anomaly: Anomaly): void {
    this.failedChecks.add(anomaly.check);
    const known = getOrCreate(this.#violated, messageChecks[anomaly.check].kind, () => new Map<MessageId, Anomaly>());
    const earlier = known.get(anomaly.message.id);
    if (earlier === undefined || byEvent(anomaly, earlier) < 0) known.set(anomaly.message.id, anomaly);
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

  /** In order of events. A finding describes a probe only if it affects no other message. */
  findings(): readonly MessageFinding[] {
    const byKind = [...this.#violated].flatMap(([kind, byMessage]) => {
      const own = [...byMessage.values()].filter((anomaly) => !this.#isConsequence(kind, anomaly));
      own.sort((a, b) => probesLast(a, b) || byEvent(a, b));
      return own.length === 0 ? [] : [own];
    });
    return byKind.map(findingOf).sort(byEvent);
  }

  /** For a collection of missing deliveries and outcomes. */
  asPending(): Pending {
    const all = [...this.#violated.values()].flatMap((byMessage) => [...byMessage.values()]);
    const isCause = (anomaly: Anomaly) => !this.#isConsequence(messageChecks[anomaly.check].kind, anomaly);
    const unproven = all.filter((anomaly) => anomaly.seq === undefined && isCause(anomaly));
    return {
      first: this.findings()[0],
      messageIds: new Set(all.map(({ message }) => message.id)),
      awaited: unproven.map((anomaly) => ({
        messageId: anomaly.message.id,
        check: anomaly.check,
        finding: () => findingOf([anomaly]),
      })),
    };
  }

  #isConsequence(kind: FindingKind, { message }: Anomaly): boolean {
    return (causesOfKinds[kind] ?? []).some((cause) => {
      const anomaly = this.#violated.get(cause)?.get(message.id);
      return anomaly !== undefined && !this.#isConsequence(cause, anomaly);
    });
  }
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
    affectedMessageIds: anomalies.map((each) => each.message.id),
  };
}

function byEvent(a: Pick<Anomaly, 'seq'>, b: Pick<Anomaly, 'seq'>): number {
  return (a.seq ?? Number.MAX_SAFE_INTEGER) - (b.seq ?? Number.MAX_SAFE_INTEGER);
}

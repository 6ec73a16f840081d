/** Groups the anomalies of single messages into one finding per kind. Leaves out those that another anomaly causes. */
import { type FindingKind, isLivenessProbe, type MessageId, type NodeId, type RoomId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { AnomalyCounts, MessageFinding } from './events.ts';

/** For each check on messages: its property, and the kind of finding. */
export const messageChecks = {
  'total-order': ['ordered', 'out-of-order'],
  'sender-order': ['ordered', 'out-of-order'],
  'real-time': ['ordered', 'out-of-order'],
  'delivered-twice': ['exactly-once', 'duplicated'],
  'never-broadcast': ['exactly-once', 'unexpected'],
  'bytes-changed': ['exactly-once', 'altered'],
  // A message that was confirmed, or that no fault can have hit, reached nobody.
  validity: ['all-or-nothing', 'lost'],
  undelivered: ['all-or-nothing', 'not-delivered'],
  'delivered-to-non-member': ['all-or-nothing', 'unexpected'],
  'refused-yet-delivered': ['all-or-nothing', 'unexpected'],
  'accepted-and-refused': ['all-or-nothing', 'unexpected'],
  // A message reached nobody after a crash, or is gone from the room's history.
  'accepted-lost': ['persisted', 'lost'],
  // A read lacks a message that was confirmed or delivered before the read began.
  stale: ['no-stale-reads', 'not-delivered'],
  late: ['bounded-latency', 'late'],
  // The sender never learns whether its message was accepted.
  unresolved: ['liveness', 'stuck'],
} as const satisfies Record<string, readonly [string, FindingKind]>;

export interface Anomaly {
  readonly check: keyof typeof messageChecks;
  readonly messageId: MessageId;
  /** The second message, if there is one: for example the one that overtook the first. */
  readonly related?: MessageId | undefined;
  readonly room: RoomId;
  /** The number of the event; undefined for the end of the history. */
  readonly at: number | undefined;
  /** Called only for the first anomaly of a finding. */
  describe(): { readonly description: string; readonly nodes: readonly (NodeId | undefined)[] };
}

/** An anomaly is left out as a consequence if one of its messages also has an anomaly of these kinds. */
const causes: Readonly<Partial<Record<FindingKind, readonly FindingKind[]>>> = {
  'out-of-order': ['duplicated'],
  'not-delivered': ['lost', 'unexpected'],
  lost: ['unexpected'],
  late: ['out-of-order'],
  stuck: ['lost', 'not-delivered', 'unexpected'],
};

export class Anomalies {
  readonly #violated = new Map<FindingKind, Map<MessageId, Anomaly>>();
  readonly #tolerated = new Map<FindingKind, Set<MessageId>>();

  /** Starts as a copy of `earlier`. */
  constructor(earlier?: Anomalies) {
    if (earlier === undefined) return;
    for (const [kind, anomalies] of earlier.#violated) this.#violated.set(kind, new Map(anomalies));
    for (const [kind, messages] of earlier.#tolerated) this.#tolerated.set(kind, new Set(messages));
  }

  get hasViolation(): boolean {
    return this.#violated.size > 0;
  }

  /** Keeps the earliest anomaly of each kind and message. */
  add(anomaly: Anomaly): void {
    const known = getOrCreate(this.#violated, messageChecks[anomaly.check][1], () => new Map<MessageId, Anomaly>());
    const earlier = known.get(anomaly.messageId);
    if (earlier === undefined || byEvent(anomaly, earlier) < 0) known.set(anomaly.messageId, anomaly);
  }

  /** Counts an anomaly that the guarantees allow. Probes (test messages at the end of a run) do not count. */
  tolerate(kind: FindingKind, message: MessageId): void {
    if (!isLivenessProbe(message)) getOrCreate(this.#tolerated, kind, () => new Set()).add(message);
  }

  get tolerated(): AnomalyCounts {
    return Object.fromEntries(Array.from(this.#tolerated, ([kind, { size }]) => [kind, size]));
  }

  /** In order of events. Probes are named only if no other message is affected. */
  findings(): readonly MessageFinding[] {
    const findings = [...this.#violated].flatMap(([kind, byMessage]): MessageFinding[] => {
      const own = [...byMessage.values()].filter((anomaly) => !this.#isConsequence(kind, anomaly));
      const ofWorkload = own.filter(({ messageId }) => !isLivenessProbe(messageId));
      const anomalies = (ofWorkload.length > 0 ? ofWorkload : own).sort(byEvent);
      if (anomalies[0] === undefined) return [];
      const { describe, related, ...first } = anomalies[0];
      const { description, nodes } = describe();
      return [
        {
          ...first,
          ...(related !== undefined && { related }),
          property: messageChecks[first.check][0],
          kind,
          description,
          nodes: [...new Set(nodes)].filter((node) => node !== undefined),
          affectedMessageIds: anomalies.map(({ messageId }) => messageId),
        },
      ];
    });
    const ofWorkload = findings.filter(({ messageId }) => !isLivenessProbe(messageId));
    return (ofWorkload.length > 0 ? ofWorkload : findings).sort(byEvent);
  }

  #isConsequence(kind: FindingKind, { messageId, related = messageId }: Anomaly): boolean {
    const messages = kind === 'out-of-order' ? [messageId, related] : [messageId];
    const anomaliesOf = (cause: FindingKind) => messages.flatMap((id) => this.#violated.get(cause)?.get(id) ?? []);
    return (causes[kind] ?? []).some((cause) => anomaliesOf(cause).some((each) => !this.#isConsequence(cause, each)));
  }
}

function byEvent(a: Pick<Anomaly, 'at'>, b: Pick<Anomaly, 'at'>): number {
  return (a.at ?? Number.MAX_SAFE_INTEGER) - (b.at ?? Number.MAX_SAFE_INTEGER);
}

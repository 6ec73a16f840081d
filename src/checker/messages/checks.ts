/** The checks of what clients see. Each check belongs to one guarantee, and produces one kind of finding. */
import type { FindingKind, Guarantees } from '../../contract/index.ts';

export interface Check {
  readonly property: string;
  readonly kind?: FindingKind;
  /** The rule that the check enforces, as `tutti list properties` prints it. */
  readonly rule: string;
}

export const messageChecks = {
  'total-order': {
    property: 'ordered',
    kind: 'out-of-order',
    rule: 'all clients get the messages in the same order, ignoring duplicates',
  },
  'sender-order': {
    property: 'ordered',
    kind: 'out-of-order',
    rule: 'messages of one sender keep the order in which it sent them, until it restarts',
  },
  'causal-order': {
    property: 'ordered',
    kind: 'out-of-order',
    rule: 'a message follows all messages that its sender had received since its start, and their causes',
  },
  'real-time': {
    property: 'ordered',
    kind: 'out-of-order',
    rule: 'a message follows all messages that were acknowledged or delivered before it was sent',
  },
  'delivered-twice': {
    property: 'exactly-once',
    kind: 'duplicated',
    rule: 'a client gets each message once, even across reconnects and, if it has a disk, across restarts',
  },
  repeated: {
    property: 'exactly-once',
    kind: 'duplicated',
    rule: 'under at-least-once, a job of a queue repeats only after a fault on its path or a retried send',
  },
  'never-broadcast': {
    property: 'exactly-once',
    kind: 'unexpected',
    rule: 'only messages that were sent in a room are applied or delivered there',
  },
  'bytes-changed': {
    property: 'exactly-once',
    kind: 'altered',
    rule: 'messages are applied and delivered with the content that was sent',
  },
  validity: {
    property: 'all-or-nothing',
    kind: 'lost',
    rule: 'a message that is acknowledged, or that no fault can have affected, is delivered',
  },
  undelivered: {
    property: 'all-or-nothing',
    kind: 'not-delivered',
    rule: 'a message that is stored or was delivered reaches every client that must get it',
  },
  uniformity: {
    property: 'all-or-nothing',
    kind: 'not-delivered',
    rule: 'a message that a client got before it crashed for good reaches all other members',
  },
  'delivered-to-non-member': { property: 'all-or-nothing', kind: 'unexpected', rule: 'only members get a message' },
  'rejected-yet-delivered': {
    property: 'all-or-nothing',
    kind: 'unexpected',
    rule: 'a rejected message is never applied or delivered',
  },
  'acknowledged-and-rejected': {
    property: 'all-or-nothing',
    kind: 'unexpected',
    rule: 'acknowledged stays acknowledged, and rejected stays rejected',
  },
  'acknowledged-lost': {
    property: 'persisted',
    kind: 'lost',
    rule: 'a message that was acknowledged or delivered survives every crash, and the final read returns it',
  },
  stale: {
    property: 'no-stale-reads',
    kind: 'not-delivered',
    rule: 'a read lacks no message that was acknowledged or delivered before it began',
  },
  late: { property: 'bounded-latency', kind: 'late', rule: 'a message arrives in time, unless a fault delays it' },
  percentile: {
    property: 'bounded-latency',
    kind: 'late',
    rule: 'a stated share of all deliveries arrives in time, whatever the faults',
  },
  overdue: { property: 'liveness', kind: 'late', rule: 'after each fault, messages flow again within heal.within' },
  unresolved: { property: 'liveness', kind: 'unresolved', rule: 'a sender learns the outcome of each message' },
  'send-failed': {
    property: 'liveness',
    kind: 'send-failed',
    rule: 'a message that no fault can have affected is delivered or rejected, even if its send fails',
  },
  'still-pending': {
    property: 'all-or-nothing',
    kind: 'still-pending',
    rule: "after recovery, no member shows another user's message as pending",
  },
  'edit-missed': {
    property: 'all-or-nothing',
    kind: 'diverged',
    rule: 'converges: after recovery, each device shows the text that a new device shows',
  },
  'deletion-missed': {
    property: 'all-or-nothing',
    kind: 'diverged',
    rule: 'converges: after recovery, no device shows a message that is deleted',
  },
  'change-not-made': {
    property: 'all-or-nothing',
    kind: 'diverged',
    rule: 'converges: after recovery, no device shows an edit or deletion that was rejected or never applied',
  },
  'state-differs': {
    property: 'all-or-nothing',
    kind: 'diverged',
    rule: 'converges: after recovery, each device has the `state` of a new device of its user',
  },
  'edit-reverted': {
    property: 'ordered',
    kind: 'reverted',
    rule: 'never back: a device that has shown an acknowledged edit shows no older version, until it restarts',
  },
  'deletion-reverted': {
    property: 'ordered',
    kind: 'reverted',
    rule: 'never back: a device that has shown an acknowledged deletion never shows the message again, until it restarts',
  },
  'edit-lost': {
    property: 'persisted',
    kind: 'lost-update',
    rule: 'last write: the final read has the last acknowledged edit, or a change with an unknown outcome',
  },
  'deletion-lost': {
    property: 'persisted',
    kind: 'lost-update',
    rule: 'last write: the final read has no message whose deletion was acknowledged',
  },
  excluded: {
    property: 'all-or-nothing',
    kind: 'unexpected',
    rule: 'excluded: a removed member gets nothing that is sent after its removal was acknowledged',
  },
} as const satisfies Record<string, Check>;

export type MessageCheck = keyof typeof messageChecks;

/** The check that a duplicate without an exemption fails, and a clause for the end of its description. */
export function ruleAgainstDuplicates({ delivery }: Guarantees) {
  if (delivery !== 'at-least-once') return { check: 'delivered-twice', although: '' } as const;
  return { check: 'repeated', although: ', which no fault on its path and no reported retry explains' } as const;
}

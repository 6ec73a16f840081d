/**
 * Turns the violations of a run into its findings: one for each root cause, without follow-up errors. A gap in the
 * *positions* (sequence numbers in a room) that a client gets shows only that a message is missing. The rest of the run
 * shows whether it is lost or late.
 *
 * A violation is named `property/check`: the guarantee, and which of its checks failed.
 */
import type { FindingKind, Violation } from '../contract/index.ts';
import { messageChecks } from './messages/anomalies.ts';
import type { MessageVerdict } from './messages/events.ts';

/**
 * The kind of finding for each check about positions that clients deliver or read. The message checker, which follows
 * each message by its id, may replace the kind later.
 */
const positionChecks: Readonly<Record<string, FindingKind>> = {
  'ordered/gap': 'not-delivered',
  // Two clients got different messages at one position.
  'ordered/differs': 'out-of-order',
  // The read at the end of the run returns other messages, or too few.
  'persisted/read-back-differs': 'lost',
  'persisted/read-back-short': 'lost',
  // A client lacks an overdue message when its connection or the run ends.
  'bounded-latency/uncovered': 'not-delivered',
  // A test message after the faults is accepted, and never delivered.
  'liveness/probe-undelivered': 'lost',
};

/** Checks about logs and disks of replicas. */
const replicaChecks: Readonly<Record<string, FindingKind>> = {
  'ordered/applied-gap': 'out-of-order',
  // A client got a message that no replica has applied.
  'ordered/unplaced': 'unexpected',
  'ordered/applied-differs': 'lost',
  'exactly-once/twice-in-log': 'duplicated',
  'all-or-nothing/applied-before-durable': 'not-durable',
  'all-or-nothing/delivered-before-durable': 'not-durable',
  'all-or-nothing/refused-yet-applied': 'unexpected',
  // A replica never applies a message that a client got.
  'all-or-nothing/unapplied': 'stuck',
  'persisted/accepted-before-durable': 'not-durable',
  'persisted/overwritten': 'lost',
  'persisted/stored-differs': 'altered',
};

type CheckName = Pick<Violation, 'property' | 'check'>;

function kindOfDeliveryCheck({ property, check }: CheckName): FindingKind | undefined {
  const [owner, kind] = Object.hasOwn(messageChecks, check) ? messageChecks[check as keyof typeof messageChecks] : [];
  return owner === property ? kind : positionChecks[`${property}/${check}`];
}

/** The kind of finding of a built-in check, if it has one. */
export function kindOfCheck(name: CheckName): FindingKind | undefined {
  const { property, check } = name;
  const kind = kindOfDeliveryCheck(name) ?? replicaChecks[`${property}/${check}`];
  if (kind !== undefined || (property !== 'liveness' && property !== 'bounded-latency')) return kind;
  // `connected-late`: a client takes too long to connect.
  return check === 'late' || check === 'connected-late' ? 'late' : 'stuck';
}

/** Whether the violation shows that a message is missing, so that the rest of the run must tell what happened to it. */
export function isAboutMissingMessage(name: CheckName): boolean {
  return isMissingKind(kindOfDeliveryCheck(name)) || (name.property === 'ordered' && name.check === 'differs');
}

export function isMissingKind(kind: FindingKind | undefined): boolean {
  return kind === 'lost' || kind === 'not-delivered';
}

/**
 * The properties about messages. One lost or misplaced message shifts later positions and makes deadlines expire, so
 * only their first violation is a root cause.
 */
const dependentProperties = [
  'ordered',
  'exactly-once',
  'all-or-nothing',
  'persisted',
  'no-stale-reads',
  'liveness',
  'bounded-latency',
];

function isDependent({ property }: Violation): boolean {
  return dependentProperties.includes(property);
}

/** Also compares times: a deadline expires between events, so its violation shares the number of an event. */
export function isSameMoment(a: Violation, b: Violation): boolean {
  return a.event === b.event && a.atUs === b.atUs;
}

/** The first violation about messages. If its event breaks several checks, the most specific one. */
export function rootViolation(violations: readonly Violation[]): Violation | undefined {
  const first = violations.find(isDependent);
  if (first?.property !== 'ordered') return first;
  // A message that is overwritten, repeated, altered or invented is also at a wrong position.
  const together = violations.filter((each) => isDependent(each) && isSameMoment(each, first));
  return (
    together.find(({ check }) => check === 'overwritten') ??
    together.find(({ kind }) => kind === 'duplicated' || kind === 'altered' || kind === 'unexpected') ??
    first
  );
}

/**
 * Replaces all violations about messages by `findings`. The first finding lists the other violated properties as its
 * consequences. Both lists are in order of events.
 */
export function foldFindings(violations: readonly Violation[], findings: readonly Violation[]): readonly Violation[] {
  const dependent = violations.filter(isDependent);
  const independent = violations.filter((violation) => !isDependent(violation));
  if (dependent.length === 0) return [...findings, ...independent].sort((a, b) => a.event - b.event);
  const withConsequences = ([head, ...rest]: readonly Violation[]) => {
    const properties = new Set(dependent.map(({ property }) => property));
    properties.delete(head!.property);
    return [{ ...head!, consequences: [...properties] }, ...rest];
  };
  if (violations[0] === dependent[0]) return [...withConsequences(findings), ...independent];
  // Another violation came first, such as an exception. Findings that are only `stuck` or `late` follow from it.
  const isStalled = findings.every(({ kind }) => kind === 'stuck' || kind === 'late');
  return isStalled ? withConsequences(independent) : [...independent, ...withConsequences(findings)];
}

/** The verdict on the messages of a run, with the findings of all properties. */
export interface RunFindings extends Omit<MessageVerdict, 'findings'> {
  readonly violations: readonly Violation[];
}

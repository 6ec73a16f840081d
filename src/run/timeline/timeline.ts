/**
 * The timeline of a failure. It follows the message of the finding from its sender to its last node, and shows the
 * faults in between. A finding without a message gets the causes of its event instead. In a trace, `perform` is a
 * request of the workload, `observe` is a report of a node, and `fire` is a timer.
 */
import type { NodeId, Operation } from '../../contract/index.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { describeEvent } from '../describe.ts';
import { isEvent } from '../event-list.ts';
import type { PathStep } from '../result.ts';
import { faultLines, foldFaults, isTcpAccept } from './fault-lines.ts';
import { mentions } from './mentions.ts';
import { messageLines, readLines, witnessLines } from './message-lines.ts';
import type { Line, TimelineSubject } from './subject.ts';

/** This many of the latest output lines of the involved processes are shown. */
const maxPrinted = 3;

/** How many causes are followed back from the violating event. */
const maxCauses = 8;

export function timelineOf(given: TimelineSubject): readonly PathStep[] {
  const subject = withMissedMessage(given);
  const { entries, finding, nameOf } = subject;
  const own = findingLines(subject);
  const involved = new Set([...finding.nodes, ...own.map(({ entry }) => entry.node)]);
  const faults = faultLines(subject, involved);
  const context = [
    ...contextOf(subject, involved).map((entry) => plainLine(entry, subject)),
    ...firstConnectionLines(subject, own),
  ];
  // The later line of an entry wins: a lost packet names its message, and a lying sync its damage.
  const all = [...context, ...faults, ...own, ...faults.filter(({ entry }) => entry.other === 0)];
  const byEntry = new Map(all.map((line) => [line.entry, line]));
  const ordered = entries.flatMap((entry) => byEntry.get(entry) ?? []);
  const last = violatingEntry(subject, own);
  const steps = (subject.needsAllFaults ? ordered : foldFaults(ordered)).map(({ entry, text, role }): PathStep => {
    const mark = entry === last ? 'violation' : role === 'fault' ? role : undefined;
    const skips = entry === last && isMissing(subject) && entry.name === 'delivered' && finding.related !== undefined;
    const lack = skips ? `, a later message, without having got ${finding.messageId}` : '';
    return { atUs: entry.atUs, event: entry.event, text: text + lack, mark, detail: describeEvent(entry, nameOf) };
  });
  if (last !== undefined) return steps;
  return [...steps, { atUs: finding.atUs, event: finding.event, text: describeEnd(subject), mark: 'violation' }];
}

/** A server without history cannot pass a message to a client that has never connected. */
function firstConnectionLines(subject: TimelineSubject, own: readonly Line[]): readonly Line[] {
  const { entries, finding, nameOf } = subject;
  const entry = entries.find((each) => each.node === finding.nodes[0] && isTcpAccept(each));
  if (entry === undefined || !isMissing(subject)) return [];
  // The client of the final read starts late on purpose.
  const bootEvent = entries.find(({ node, what }) => node === entry.node && what === 'boot')?.event ?? 0;
  const sentEvent = Math.min(...own.map((line) => line.entry.event));
  if (sentEvent < bootEvent || sentEvent > entry.event) return [];
  return [{ entry, text: `${nameOf(entry.node)} connects to ${nameOf(entry.other)} for the first time` }];
}

/**
 * A stuck run names no message. Its timeline follows the first one that was sent after the stuck client's last
 * delivery, while it was online.
 */
function withMissedMessage(subject: TimelineSubject): TimelineSubject {
  const { entries, finding } = subject;
  if (finding.kind !== 'stuck' || finding.messageId !== undefined) return subject;
  const last = entries.findLastIndex(({ name, node }) => name === 'delivered' && node === finding.nodes[0]);
  const [room] = (entries[last]?.detail ?? []) as readonly unknown[];
  let isOffline = false;
  for (const { what, node, detail } of entries.slice(last + 1)) {
    const operation = detail as Operation;
    if (what !== 'perform') continue;
    const changesNetwork = operation.kind === 'connect' || operation.kind === 'disconnect';
    if (changesNetwork && node === finding.nodes[0]) isOffline = operation.kind === 'disconnect';
    if (isOffline || operation.kind !== 'broadcast' || operation.room !== room) continue;
    return { ...subject, finding: { ...finding, messageId: operation.message.id } };
  }
  return subject;
}

function findingLines(subject: TimelineSubject): readonly Line[] {
  const { messageId, related, kind } = subject.finding;
  const causes = isOverdue(subject) ? [] : causeChain(subject).map((entry) => plainLine(entry, subject));
  if (messageId === undefined) return causes;
  const followRelated = kind === 'out-of-order' ? messageLines : witnessLines;
  return [
    ...(kind === undefined ? causes : []),
    ...(related === undefined ? [] : followRelated(related, subject)),
    ...messageLines(messageId, subject),
    ...readLines(messageId, subject),
  ];
}

/** Undefined if the violation is that something never happened. */
function violatingEntry(subject: TimelineSubject, lines: readonly Line[]): TraceEntry | undefined {
  const { entries, finding } = subject;
  const read = lines.find(({ entry }) => entry.name === 'readReturned');
  if (read !== undefined || isOverdue(subject)) return read?.entry;
  const shown = new Set(lines.map(({ entry }) => entry));
  const candidates = entries.filter((entry) => entry.event === finding.event && shown.has(entry));
  return candidates.findLast(({ name }) => name === 'delivered') ?? candidates.findLast(({ what }) => what !== 'send');
}

function isMissing({ finding: { kind } }: TimelineSubject): boolean {
  return kind === 'lost' || kind === 'not-delivered';
}

/** A deadline passes after the last event, and not in it. */
function isOverdue({ entries, finding }: TimelineSubject): boolean {
  return finding.kind === 'stuck' || (entries.at(-1)?.atUs ?? 0) < finding.atUs;
}

function describeEnd(subject: TimelineSubject): string {
  const { finding, entries, nameOf, isClient } = subject;
  const {
    kind,
    messageId,
    nodes: [victim = 0],
  } = finding;
  const isDelivered = entries.some(({ name, detail }) => name === 'delivered' && mentions(detail, messageId ?? ''));
  if (kind === 'lost' && messageId !== undefined && !isDelivered) return `no client has got ${messageId}`;
  const hasGot = entries.some(
    ({ name, node, detail }) => name === 'delivered' && node === victim && mentions(detail, messageId ?? ''),
  );
  if (messageId !== undefined && (isMissing(subject) || kind === 'stuck') && isClient(victim) && !hasGot)
    return `${nameOf(victim)} still has not got ${messageId}`;
  if (messageId !== undefined && kind === 'lost') return `${messageId} is missing`;
  return kind === 'stuck' || kind === 'late' ? 'tutti stops waiting' : 'the check fails';
}

/** The violating event and its causes, without timers and acknowledgements of TCP. */
function causeChain({ entries, finding }: TimelineSubject): readonly TraceEntry[] {
  const chain: TraceEntry[] = [];
  for (let at = entries.length - 1; at >= 0 && chain.length < maxCauses; at--) {
    const entry = entries[at]!;
    if (isEvent(entry) && entry.event === (chain.at(-1)?.cause ?? finding.event)) chain.push(entry);
  }
  const isRoutine = ({ what, name, detail }: TraceEntry) =>
    what === 'fire' ||
    (what === 'disk' && ['list', 'size'].includes(name ?? '')) ||
    (what === 'receive' && (detail as { kind: string }).kind === 'ack' && 'connection' in (detail as object));
  const contractViolations = entries.filter(({ what, event }) => what === 'violation' && event === finding.event);
  return [...chain.filter((entry, nth) => nth === 0 || !isRoutine(entry)), ...contractViolations.slice(0, 1)];
}

const connectionReports = ['connected', 'disconnected', 'subscribed', 'unsubscribed'];

/**
 * The latest output, the deletion of the room, and the latest connection and membership of the node that shows the
 * violation.
 */
function contextOf({ entries, finding }: TimelineSubject, involved: ReadonlySet<NodeId>): readonly TraceEntry[] {
  const reports = entries.filter(({ what }) => what === 'observe');
  const [victim] = finding.nodes;
  const isMembership = ({ what, node, detail }: TraceEntry) => {
    const { kind, room } = (what === 'perform' ? detail : {}) as Readonly<Record<string, unknown>>;
    return node === victim && room === finding.room && (kind === 'join' || kind === 'leave');
  };
  return [
    ...reports.filter(({ name, node }) => name === 'printed' && involved.has(node)).slice(-maxPrinted),
    ...reports
      .filter(({ name, detail }) => name === 'roomDeleted' && (detail as unknown[])[0] === finding.room)
      .slice(0, 1),
    ...reports.filter(({ name = '', node }) => node === victim && connectionReports.includes(name)).slice(-1),
    ...entries.filter(isMembership).slice(-1),
  ];
}

function plainLine(entry: TraceEntry, { nameOf }: TimelineSubject): Line {
  return { entry, text: describeEvent(entry, nameOf) };
}

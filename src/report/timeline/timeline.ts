/**
 * The timeline of a failure. It follows the message of the finding from its sender to its last node, and shows the
 * faults in between, and the requests of the affected client. A finding without a message gets the causes of its event
 * instead.
 */
import { describeEvent } from '../../run/describe.ts';
import { isEvent } from '../../run/event-list.ts';
import { isTcpPacket, mentions } from '../../run/mentions.ts';
import type { TimelineStep } from '../../run/result.ts';
import { isObservation, operationOf, type TraceEntry } from '../../simulator/index.ts';
import { Connections, connectionOf, opensStream } from './connections.ts';
import { isDelivery } from './deliveries.ts';
import { errorRepliesOf } from './error-replies.ts';
import { foldFailedStarts } from './failed-starts.ts';
import { faultLines, foldCrashLoops, foldFaults, isTcpAccept } from './fault-lines.ts';
import { messageLines, readLines, relatedMessageLines } from './message-lines.ts';
import { latestOutput, workerOutputOnReceivingJob } from './output-lines.ts';
import { overtakingLines } from './overtaking-lines.ts';
import { removalLines } from './removals.ts';
import { RequestLines } from './request-lines.ts';
import { lineSuffixesOf } from './tags.ts';
import { isMessageMissing, type Line, type TracedFailure } from './types.ts';
import { withQueueConsumers } from './workers.ts';

/** How many causes are followed back from the violating event. */
const maxCauses = 8;

export function timelineOf(given: TracedFailure): readonly TimelineStep[] {
  const failure = withQueueConsumers(withMissedMessage(given));
  const { entries, finding, nameOf } = failure;
  const ofFinding = findingLines(failure);
  const involved = new Set([...finding.nodes, ...ofFinding.map(({ entry }) => entry.node)]);
  const connections = new Connections(failure);
  const faults = faultLines(failure, involved, connections);
  const errors = errorRepliesOf(failure);
  const removals = removalLines(failure);
  const isAfterRemoval = ({ node, event }: TraceEntry) =>
    removals.some(({ entry }) => entry.node === node && entry.event < event);
  const context = [
    // The output about a removal says more than the node's later output.
    ...latestOutput(failure, involved, errors).filter((entry) => !isAfterRemoval(entry)),
    ...workerOutputOnReceivingJob(failure),
    ...contextOf(failure),
  ].map((entry) => plainLine(entry, failure));
  const last = violatingEntry(failure, ofFinding);
  const requests = new RequestLines(failure, connections, ofFinding);
  const ofRequests = requests.explain([...faults, ...ofFinding], last);
  // A server is the client of its database or broker.
  const ofServers = new Connections({ ...failure, isClient: (node) => !failure.isClient(node) });
  const backendRequests = new RequestLines(failure, ofServers, ofFinding).explainServers(ofRequests);
  // If several lines describe one entry, the last in this list wins. So a lost packet is shown with its message, and a
  // faulty disk sync with the data that it lost.
  const byEntry = new Map(
    [
      ...context,
      ...backendRequests,
      ...errors.lines,
      ...firstConnectionLines(failure, ofFinding),
      ...faults.filter((line) => !isReplaced(line, ofRequests)),
      ...ofRequests,
      ...ofFinding,
      ...removals,
      // A later message does not overtake a rejected one.
      ...(errors.rejection === undefined ? overtakingLines(failure) : []),
      ...ofRequests.filter(({ entry }) => entry.what === 'send'),
      // The faults that are not about a packet: only a packet has a peer in `other`.
      ...faults.filter(({ entry }) => entry.other === 0),
    ].map((line) => [line.entry, line]),
  );
  const { messageId } = finding;
  const sending = ofFinding.find(
    ({ entry }) => entry.what === 'operation' && messageId !== undefined && mentions(entry.detail, messageId),
  );
  const ordered = foldFailedStarts(
    entries.flatMap((entry) => byEntry.get(entry) ?? []),
    failure,
    sending?.entry.event,
  );
  const lines = failure.showsAllFaults ? foldCrashLoops(ordered) : foldFaults(ordered);
  const suffixes = lineSuffixesOf(lines, finding.nodes[0], connections);
  const steps = lines.map(({ entry, text, role }, nth): TimelineStep => {
    const { atUs, event, name } = entry;
    const mark = entry === last ? 'violation' : role === 'fault' ? role : undefined;
    const skips = entry === last && isMessageMissing(failure) && name === 'delivered' && finding.related !== undefined;
    const lack = skips ? `, a later message, without having got ${finding.messageId}` : '';
    const nodes = [entry.node, entry.other].filter((node) => node !== 0);
    return { atUs, event, text: text + lack + suffixes[nth], mark, detail: describeEvent(entry, nameOf), nodes };
  });
  if (last !== undefined) return steps;
  return [...steps, { atUs: finding.atUs, event: finding.event, text: describeEnd(failure), mark: 'violation' }];
}

/** The first request on a new connection says more than the end of its TCP handshake. */
function isReplaced({ entry }: Line, requests: readonly Line[]): boolean {
  const isFirst = ({ entry: request }: Line) => connectionOf(request) === connectionOf(entry) && opensStream(request);
  return isTcpAccept(entry) && requests.some(isFirst);
}

/** A server without history cannot pass a message to a client that has never connected. */
function firstConnectionLines(failure: TracedFailure, ofFinding: readonly Line[]): readonly Line[] {
  const { entries, finding, nameOf } = failure;
  const entry = entries.find((each) => each.node === finding.nodes[0] && isTcpAccept(each));
  if (entry === undefined || !isMessageMissing(failure)) return [];
  // Ignore a client that booted after the send, such as a final reader.
  const bootEvent = entries.find(({ node, what }) => node === entry.node && what === 'boot')?.event ?? 0;
  const sentEvent = Math.min(...ofFinding.map((line) => line.entry.event));
  if (sentEvent < bootEvent || sentEvent > entry.event) return [];
  return [{ entry, text: `${nameOf(entry.node)} connects to ${nameOf(entry.other)} for the first time` }];
}

/**
 * A stuck run names no message. Its timeline follows the first one that was sent after the stuck client's last
 * delivery, in the same room, while it was online. In a job queue, the delivery of any worker counts.
 */
function withMissedMessage(failure: TracedFailure): TracedFailure {
  const { entries, finding, isQueue } = failure;
  if (finding.kind !== 'stuck' || finding.messageId !== undefined) return failure;
  const last = entries.filter(isDelivery).findLast(({ node }) => isQueue || node === finding.nodes[0]);
  if (last === undefined) return failure;
  const [room] = last.detail;
  let isOffline = false;
  for (const { what, node, detail: operation } of entries.slice(entries.indexOf(last) + 1)) {
    if (what !== 'operation') continue;
    const changesNetwork = operation.kind === 'connect' || operation.kind === 'disconnect';
    if (changesNetwork && node === finding.nodes[0]) isOffline = operation.kind === 'disconnect';
    if (isOffline || operation.kind !== 'broadcast' || operation.room !== room) continue;
    return { ...failure, finding: { ...finding, messageId: operation.message.id } };
  }
  return failure;
}

function findingLines(failure: TracedFailure): readonly Line[] {
  const { messageId, related, kind } = failure.finding;
  const causes = isOverdue(failure) ? [] : causeChain(failure).map((entry) => plainLine(entry, failure));
  if (messageId === undefined) return causes;
  const followRelated = kind === 'out-of-order' ? messageLines : relatedMessageLines;
  return [
    // A finding has no `kind` if it is not about delivery, such as an exception in protocol code.
    ...(kind === undefined ? causes : []),
    ...(related === undefined ? [] : followRelated(related, failure)),
    ...messageLines(messageId, failure),
    ...readLines(messageId, failure),
  ];
}

/** Undefined if the violation is that something never happened. */
function violatingEntry(failure: TracedFailure, lines: readonly Line[]): TraceEntry | undefined {
  const { entries, finding } = failure;
  const read = lines.find(({ entry }) => entry.name === 'readReturned');
  if (read !== undefined || isOverdue(failure)) return read?.entry;
  const shown = new Set(lines.map(({ entry }) => entry));
  const candidates = entries.filter((entry) => entry.event === finding.event && shown.has(entry));
  return candidates.findLast(({ name }) => name === 'delivered') ?? candidates.findLast(({ what }) => what !== 'send');
}

/** Whether the finding is that something did not happen in time. It then arises after the last event, not in it. */
function isOverdue({ entries, finding }: TracedFailure): boolean {
  return finding.kind === 'stuck' || (entries.at(-1)?.atUs ?? 0) < finding.atUs;
}

function describeEnd(failure: TracedFailure): string {
  const { finding, entries, nameOf, isClient } = failure;
  const {
    kind,
    messageId,
    nodes: [affectedNode = 0],
  } = finding;
  const isDelivered = entries.some(({ name, detail }) => name === 'delivered' && mentions(detail, messageId ?? ''));
  if ((kind === 'lost' || failure.isQueue) && messageId !== undefined && !isDelivered)
    return `no client has got ${messageId}`;
  const hasGot = entries.some(
    ({ name, node, detail }) => name === 'delivered' && node === affectedNode && mentions(detail, messageId ?? ''),
  );
  if (messageId !== undefined && (isMessageMissing(failure) || kind === 'stuck') && isClient(affectedNode) && !hasGot)
    return `${nameOf(affectedNode)} still has not got ${messageId}`;
  if (messageId !== undefined && kind === 'lost') return `${messageId} is missing`;
  return kind === 'stuck' || kind === 'late' ? 'tutti stops waiting' : 'the check fails';
}

/** The violating event and its causes, without timers and acknowledgements of TCP. */
function causeChain({ entries, finding }: TracedFailure): readonly TraceEntry[] {
  const chain: TraceEntry[] = [];
  for (let at = entries.length - 1; at >= 0 && chain.length < maxCauses; at--) {
    const entry = entries[at]!;
    if (isEvent(entry) && entry.event === (chain.at(-1)?.cause ?? finding.event)) chain.push(entry);
  }
  const isNoise = ({ what, name, detail }: TraceEntry) =>
    what === 'timer' ||
    (what === 'disk' && ['list', 'size'].includes(name)) ||
    (what === 'receive' && detail.kind === 'ack' && isTcpPacket(detail));
  const contractViolations = entries.filter(({ what, event }) => what === 'violation' && event === finding.event);
  return [...chain.filter((entry, nth) => nth === 0 || !isNoise(entry)), ...contractViolations.slice(0, 1)];
}

const connectionReports = ['connected', 'disconnected', 'subscribed', 'unsubscribed'];

/** The deletion of the room, and the latest connection and membership of the node that shows the violation. */
function contextOf({ entries, finding }: TracedFailure): readonly TraceEntry[] {
  const reports = entries.filter(({ what }) => what === 'observe');
  const [affectedNode] = finding.nodes;
  const isMembership = (entry: TraceEntry) => {
    const operation = entry.node === affectedNode ? operationOf(entry) : undefined;
    return (operation?.kind === 'join' || operation?.kind === 'leave') && operation.room === finding.room;
  };
  return [
    ...reports.filter((entry) => isObservation(entry, 'custom') && entry.detail[1] === finding.room).slice(-1),
    ...reports.filter(({ name = '', node }) => node === affectedNode && connectionReports.includes(name)).slice(-1),
    ...entries.filter(isMembership).slice(-1),
  ];
}

function plainLine(entry: TraceEntry, { nameOf }: TracedFailure): Line {
  return { entry, text: describeEvent(entry, nameOf) };
}

/** The facts that follow the checker's sentence: who has the message, and what the search has changed. */
import type { Trace } from '../../run/trace.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { Commit } from '../conflict/conflict.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { isAcknowledged, type Subject } from '../subject.ts';
import { countBytes } from '../trace/describe.ts';
import type { Paths } from './paths.ts';

export function sentencesOf(
  subject: Subject,
  dispute: readonly Commit[] | undefined,
  { columns }: Paths,
): readonly string[] {
  const { graph, finding, path, target, isMissing } = subject;
  const hasControl = columns !== undefined && dispute === undefined && (isMissing || finding.kind === 'late');
  const isUnnamed = path !== undefined && isMissing && !graph.idsIn(finding.description).includes(path.id);
  return [
    ...(isUnnamed ? [describeFate(subject, path)] : []),
    ...(hasControl ? [`For comparison, ${columns[0]} did reach ${graph.nameOf(target)}`] : []),
    ...(dispute === undefined ? [] : describeDispute(subject, dispute)),
    ...(path === undefined ? [] : describeLoad(graph, path)),
    ...describeChanges(graph.trace),
  ];
}

const maxNames = 3;

/** A stall names no message, so this sentence introduces the one that the evidence follows. */
function describeFate({ graph, target, endIndex }: Subject, path: MessagePath): string {
  const deliveries = path.deliveries.filter(({ index }) => index < endIndex);
  const names = [...new Set(deliveries.map(({ node }) => graph.nameOf(node)))];
  const receivers = names.length > maxNames ? `${names.length} clients` : names.join(', ') || 'no client';
  const outcome = `${isAcknowledged(graph, path) ? 'was' : 'was not'} acknowledged to ${graph.nameOf(path.sender)}`;
  const lacks = names.length > 0 && deliveries.every(({ node }) => node !== target);
  return `${path.id} ${outcome}, and reached ${receivers}${lacks ? `, but not ${graph.nameOf(target)}` : ''}`;
}

function describeDispute({ graph, finding }: Subject, commits: readonly Commit[]): readonly string[] {
  const named = graph.idsIn(finding.description);
  const isSaid = finding.kind !== 'out-of-order' && commits.every(({ path }) => named.includes(path.id));
  const [first, second] = commits.map(
    ({ node, index, path }) => `${graph.nameOf(node)} ${graph.at(index).name} ${path.id}`,
  );
  return isSaid ? [] : [`${first} at position ${commits[0]?.position}, and later ${second} there`];
}

/** From this many messages on, a block cannot show them one by one. */
const manyMessages = 50;

function describeLoad(graph: HopGraph, { id, sentIndex }: MessagePath): readonly string[] {
  const earlier = [...graph.paths.values()].filter((path) => path.sentIndex < sentIndex);
  if (earlier.length < manyMessages || graph.trace.firstEvent > 0) return [];
  const sizeBytes = earlier.reduce((sum, { message }) => sum + message.bytes.length, 0);
  return [`${earlier.length} messages with ${countBytes(sizeBytes)} were sent before ${id}`];
}

function describeChanges({ changedSettings = [], clocks }: Trace): readonly string[] {
  const textOf = (value: number) => (Number.isFinite(value) ? String(value) : 'all');
  const changes = changedSettings.map(({ name, value, ofSystem }) => `${name} ${textOf(ofSystem)} → ${textOf(value)}`);
  return [
    ...(changes.length === 0 ? [] : [`The search has changed these settings: ${changes.join(', ')}`]),
    ...(clocks?.skewUs ? [`The clocks of the nodes have a skew of up to ${formatDuration(clocks.skewUs)}`] : []),
    ...(clocks?.driftPpm ? ['The clocks of the nodes drift'] : []),
  ];
}

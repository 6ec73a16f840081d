/** The facts around the checker's sentence: who has the message, who runs which version, and what the search has changed. */
import { itemAt, lastOf } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { Trace } from '../../run/trace.ts';
import { deliveredId, type TraceEntry } from '../../simulator/index.ts';
import type { Commit } from '../conflict/conflict.ts';
import type { MessagePath } from '../graph/hop-graph.ts';
import { isUpgrade } from '../rows/faults.ts';
import { type FindingSubject, ignoredHopOf, isAcknowledged, totalStallOf } from '../subject.ts';
import { formatTime } from '../trace/describe.ts';
import type { Paths } from './paths.ts';
import type { Scope } from './scope.ts';

/** The fact that precedes the checker's sentence, because it says where to look. */
export function leadOf(scope: Scope): string | undefined {
  const { graph, path, target } = scope;
  const hop = ignoredHopOf(scope);
  if (path === undefined || hop === undefined)
    return hasNoSubscriber(scope) ? 'No client ever reported a subscription' : undefined;
  const time = formatTime(graph.timeOf(hop.readIndex));
  return `${graph.nameOf(target)} received the text of ${path.id} from ${graph.nameOf(hop.from)} at ${time}`;
}

/** A protocol reports subscriptions only if its guarantees need them. */
function hasNoSubscriber({ graph, isMissing }: Scope): boolean {
  const { needsSubscriptions, sendsBytes, firstEvent } = graph.trace;
  if (!isMissing || !(needsSubscriptions || sendsBytes) || firstEvent > 0 || graph.paths.size === 0) return false;
  const isOfMember = ({ what, name, node }: TraceEntry) =>
    what === 'observe' && reportsOfReceivers.includes(name) && !graph.isFreshClient(node);
  return !graph.entries.some(isOfMember);
}

const reportsOfReceivers = ['subscribed', 'delivered', 'listed'];

export function sentencesOf(
  subject: Scope,
  dispute: readonly Commit[] | undefined,
  { columns, rows, hasControl }: Paths,
): readonly string[] {
  const { graph, finding, path, target, isMissing } = subject;
  const isUnnamed =
    path !== undefined && isMissing && !graph.idsIn([finding.description, finding.notes]).includes(path.id);
  const stall = describeStall(subject);
  // A message may also arrive, and then vanish from a list.
  const hasArrived = isMissing && rows.every(({ absence }) => absence === undefined);
  const isControlNamed = graph.idsIn(stall).some((id) => id === columns?.[0]);
  return [
    ...stall,
    ...(isUnnamed && !graph.lacksStartOf(path) ? [describeFate(subject, path)] : []),
    ...(hasControl && !isControlNamed && !hasArrived
      ? [`For comparison, ${columns?.[0]} did reach ${graph.nameOf(target)}`]
      : []),
    ...(dispute === undefined ? [] : describeDispute(subject, dispute)),
    ...describeVersions(subject),
    ...describeChanges(graph.trace),
  ];
}

const maxNames = 3;

/** A stall names no message, so this sentence introduces the one that the evidence follows. */
function describeFate({ graph, target, endIndex }: FindingSubject, path: MessagePath): string {
  const deliveries = path.deliveries.filter(({ index }) => index < endIndex);
  const names = [...new Set(deliveries.map(({ node }) => graph.nameOf(node)))];
  const receivers = names.length > maxNames ? `${names.length} clients` : names.join(', ') || 'no client';
  const wasAcknowledged = isAcknowledged(graph, path, endIndex);
  const changesLater = deliveries.length < path.deliveries.length || wasAcknowledged !== isAcknowledged(graph, path);
  const time = changesLater ? `By ${formatTime(graph.timeOf(endIndex - 1))}, ` : '';
  const outcome = `${wasAcknowledged ? 'was' : 'was not'} acknowledged to ${graph.nameOf(path.sender)}`;
  const lacks = names.length > 0 && deliveries.every(({ node }) => node !== target);
  return `${time}${path.id} ${outcome}, and reached ${receivers}${lacks ? `, but not ${graph.nameOf(target)}` : ''}`;
}

function describeDispute({ graph, finding }: FindingSubject, commits: readonly Commit[]): readonly string[] {
  const named = graph.idsIn(finding.description);
  const isSaid = finding.kind !== 'out-of-order' && commits.every(({ path }) => named.includes(path.id));
  const [first, second] = commits.map(
    ({ node, index, path }) => `${graph.nameOf(node)} ${graph.at(index).name} ${path.id}`,
  );
  return isSaid ? [] : [`${first} at position ${commits[0]?.position}, and later ${second} there`];
}

/** Says who was never subscribed, or which message was the last to work. */
function describeStall(scope: Scope): readonly string[] {
  const { graph, finding, target, endIndex } = scope;
  if (finding.kind !== 'stuck' || hasNoSubscriber(scope)) return [];
  const reportsOf = (node: NodeId, name: string) =>
    graph.indicesOf(node, 0, endIndex).filter((index) => graph.at(index).name === name);
  const hasNeverJoined = (node: NodeId) =>
    graph.isClient(node) && reportsOfReceivers.every((name) => reportsOf(node, name).length === 0);
  const unsubscribed = graph.trace.needsSubscriptions ? finding.nodes.filter(hasNeverJoined) : [];
  if (unsubscribed.length > 0) return [`${listOf(unsubscribed.map(graph.nameOf))} never reported a subscription`];
  const total = totalStallOf(scope);
  if (total !== undefined) {
    const { last, workedCount, failed } = total;
    const earlier = workedCount === 2 ? 'one earlier message' : `${workedCount - 1} earlier messages`;
    const worked = workedCount === 1 ? `Only ${last.id} was delivered` : `${last.id} and ${earlier} were delivered`;
    const later = failed.length === 1 ? 'not the next one' : `none of the ${failed.length} later ones`;
    return [`${worked}, but ${later} in time`];
  }
  const lastIndex = graph.isClient(target) ? reportsOf(target, 'delivered').at(-1) : undefined;
  if (lastIndex === undefined) return [];
  const time = formatTime(graph.timeOf(lastIndex));
  return [`The last delivery of ${graph.nameOf(target)} was ${deliveredId(graph.at(lastIndex))}, at ${time}`];
}

/** A loss shows long after its cause, when the rollout may be over. So this names the versions at the focus. */
function describeVersions({ graph, focusIndex, endIndex }: Scope): readonly string[] {
  const upgrades = graph.entries.flatMap((entry, index) => (index < endIndex && isUpgrade(entry) ? index : []));
  // A trace that lacks its start may lack upgrades.
  if (upgrades.length === 0 || graph.trace.firstEvent > 0) return [];
  const focus = graph.writtenAt(focusIndex)?.reads[0] ?? focusIndex;
  const atIndex = upgrades.some((index) => index <= focus) ? Math.min(focus, endIndex - 1) : itemAt(upgrades, 0);
  const upgraded = new Set(upgrades.filter((index) => index <= atIndex).map((index) => graph.at(index).node));
  const nodes = graph.trace.nodes.flatMap((node, id) => (node === undefined || node.isFreshClient ? [] : id));
  const namesIn = (isNext: boolean) => nodes.filter((id) => upgraded.has(id) === isNext).map(graph.nameOf);
  return [
    `At ${formatTime(graph.timeOf(atIndex))}, ${someNodesText(namesIn(true), namesIn(false))} had the next version`,
  ];
}

/** Lists the smaller side. */
function someNodesText(names: readonly string[], others: readonly string[]): string {
  if (others.length === 0) return 'all nodes';
  return names.length <= others.length ? `only ${listOf(names)}` : `all nodes but ${listOf(others)}`;
}

const maxListedNodes = 6;

function listOf(names: readonly string[]): string {
  const hiddenCount = names.length - maxListedNodes;
  const items = hiddenCount > 1 ? [...names.slice(0, maxListedNodes), `${hiddenCount} more`] : names;
  return items.length === 1 ? lastOf(items) : `${items.slice(0, -1).join(', ')} and ${lastOf(items)}`;
}

function describeChanges({ changedSettings = [] }: Trace): readonly string[] {
  const textOf = (value: number) => (Number.isFinite(value) ? String(value) : 'all');
  const changes = changedSettings.map(({ name, value, ofSystem }) => `${name} ${textOf(ofSystem)} → ${textOf(value)}`);
  return changes.length === 0 ? [] : [`The search has changed these settings: ${changes.join(', ')}`];
}

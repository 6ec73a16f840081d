/**
 * Finds the conflict between replicas that lies behind a finding. One flaw has many symptoms, such as an overwritten
 * position, a wrong order or a lost message, so the conflict comes from the trace, and not from the finding's check.
 */
import type { MessageId, NodeId } from '../../contract/index.ts';
import { isObservation, operationOf } from '../../simulator/index.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { isUnreadState } from '../graph/states.ts';
import type { FindingSubject } from '../subject.ts';
import { historyOf, type Presence, presenceOf, type TransitionHistory } from './history.ts';

export interface Conflict {
  /** One for each replica, peer or server beside peers that has a `state()`. */
  readonly histories: readonly TransitionHistory[];
  /** Two messages that compete for a position, one message that is lost, or none if two leaders compete. */
  readonly rivals: readonly Rival[];
  /** The trace entry at which the conflict is complete. A symptom may come much later. */
  readonly lastIndex: number;
}

export interface Rival extends Presence {
  readonly path: MessagePath;
  /** The trace entry in which the message takes its position, or else is acknowledged. */
  readonly commitIndex: number | undefined;
}

/** A node applies or delivers a message at a position. */
export interface Commit {
  readonly node: NodeId;
  readonly path: MessagePath;
  readonly index: number;
  readonly position: number;
}

export function conflictOf(subject: FindingSubject): Conflict | undefined {
  const { graph, finding, endIndex } = subject;
  const peers = graph.trace.hasTotalOrder || finding.check === 'two-leaders' ? graph.peers : [];
  if (peers.length === 0 && graph.trace.nodes.every((node) => node?.shard === undefined)) return undefined;
  const commits = commitsOf(subject);
  const dispute = disputeOf(subject);
  const paths = dispute?.map(({ path }) => path) ?? namedRivalsOf(subject);
  if (paths === undefined) return undefined;
  const readers = paths.flatMap(({ hops }) => hops.map(({ to }) => to));
  const servers = graph.trace.nodes.flatMap((node, id) => (node?.isClient === false ? id : []));
  const replicas = peers.length > 0 ? [...peers, ...servers] : replicasBeside(graph, [...finding.nodes, ...readers]);
  if (replicas.length < 2 || endIndex === 0) return undefined;
  const lastIndex = dispute?.[1].index ?? endIndex - 1;
  const room = peers.length > 0 ? paths[0]?.room : undefined;
  const sentIndex = Math.min(lastIndex, ...paths.map((path) => path.sentIndex));
  const hasGap = (node: NodeId) =>
    graph.indicesOf(node, sentIndex, lastIndex).some((index) => isUnreadState(graph.at(index)));
  // A table would present the last recorded states as current ones.
  const histories = (replicas.some(hasGap) ? [] : replicas)
    .map((node) => historyOf(graph, node, graph.endOf(graph.at(lastIndex).event), room))
    .filter(({ length }) => length > 0);
  const rivals = paths.map((path) => {
    const index = (dispute ?? commits).find((each) => each.path === path)?.index ?? graph.outcomes.get(path.id);
    const commitIndex = index !== undefined && index <= lastIndex ? index : undefined;
    return { path, commitIndex, ...presenceOf(graph, histories, path) };
  });
  // Unless a replica has lost a message, the cause may be anywhere else, such as in a gateway.
  const isOfReplicas = dispute !== undefined || paths.length === 0 || rivals.some(({ losses }) => losses.length > 0);
  return isOfReplicas ? { histories, rivals, lastIndex } : undefined;
}

export function hasTable({ histories }: Conflict): boolean {
  return histories.length > 1;
}

/** Returns the replicas of each shard to which one of the nodes belongs. */
function replicasBeside({ trace }: HopGraph, nodes: readonly NodeId[]): readonly NodeId[] {
  const shards = new Set(nodes.map((node) => trace.nodes[node]?.shard));
  return trace.nodes.flatMap((node, id) => (node?.shard !== undefined && shards.has(node.shard) ? id : []));
}

/**
 * Returns the commits in the finding's room. Deliveries count only if no replica reports `applied`. Peers report no
 * positions, so their messages are counted, except those that a peer delivers again after a restart.
 */
function commitsOf({ graph, finding, path: named, endIndex }: FindingSubject): readonly Commit[] {
  const report = graph.entries.some((entry) => isObservation(entry, 'applied')) ? 'applied' : 'delivered';
  const countable = graph.trace.firstEvent === 0 && graph.trace.hasTotalOrder ? graph.peers : [];
  const delivered = new Map(countable.map((peer) => [peer, new Set<MessageId>()]));
  return graph.entries.slice(0, endIndex).flatMap((entry, index) => {
    const { node } = entry;
    // A peer that joins or leaves may skip messages.
    if (['join', 'leave'].includes(operationOf(entry)?.kind ?? '')) delivered.delete(node);
    if (!isObservation(entry, report)) return [];
    const [room, position, { id }] = entry.detail;
    const path = graph.paths.get(id);
    if (path === undefined || room !== (named?.room ?? finding.room)) return [];
    if (position > 0) return { node, path, index, position };
    const ids = delivered.get(node);
    return ids === undefined || ids.has(id) ? [] : { node, path, index, position: ids.add(id).size };
  });
}

/**
 * Returns the first two commits of different messages at one position. Peers whose orders have forked may fail in any
 * way later. For replicas, the finding must name one of the two messages.
 */
export function disputeOf(subject: FindingSubject): readonly [Commit, Commit] | undefined {
  const { graph, finding } = subject;
  const firstAt = new Map<number, Commit>();
  for (const commit of commitsOf(subject)) {
    const first = firstAt.getOrInsert(commit.position, commit);
    const pair = [first, commit] as const;
    const isNamed = pair.some(({ path }) => path.id === finding.messageId || path.id === finding.related);
    if (first.path !== commit.path && (isNamed || graph.peers.includes(commit.node))) return pair;
  }
  return undefined;
}

/** Returns the messages of a finding that can be a conflict although no position has two messages. */
function namedRivalsOf({ graph, finding, path }: FindingSubject): readonly MessagePath[] | undefined {
  const { check, kind, related = '' } = finding;
  if (check === 'two-leaders') return [];
  if (kind === 'lost' || check === 'unapplied') return path && [path];
  const other = kind === 'out-of-order' ? graph.paths.get(related) : undefined;
  return path && other && [other, path];
}

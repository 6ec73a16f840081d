/** Explains a fork: two peers or replicas have different messages at one position. Its symptoms vary. */
import { type Commit, disputeOf } from '../conflict/conflict.ts';
import { inputsOf } from '../graph/routes.ts';
import type { Subject } from '../subject.ts';
import type { Cause } from './cause.ts';
import { erasureAt, serversOf } from './holders.ts';

export function forkCause(subject: Subject): Cause | undefined {
  const { graph, finding, isMissing } = subject;
  const dispute = isMissing || finding.kind === 'out-of-order' ? disputeOf(subject) : undefined;
  if (dispute === undefined) return undefined;
  const [first, second] = dispute;
  if (first.node === second.node) return undefined;
  const inputOf = ({ path, node, index }: Commit) => inputsOf(graph, path, node, index).at(-1);
  const describe = (commit: Commit) => {
    const input = inputOf(commit);
    const source = input === undefined || input.from === commit.path.sender ? '' : ` from ${graph.nameOf(input.from)}`;
    return `${graph.nameOf(commit.node)} ${graph.at(commit.index).name} ${commit.path.id}${source}`;
  };
  const names = `${graph.nameOf(first.node)} and ${graph.nameOf(second.node)}`;
  const place = first.position === 1 ? 'their first message' : `position ${first.position}`;
  const before = { ...subject, path: first.path, endIndex: second.index };
  const erasure = serversOf(before)
    .flatMap((node) => erasureAt(before, node) ?? [])
    .at(-1);
  const fork = `The order has forked at position ${first.position}: ${describe(first)}, but ${describe(second)}`;
  return {
    step: 'forked',
    node: second.node,
    peer: first.node,
    headline: `${names} disagree about ${place}: ${first.path.id} or ${second.path.id}`,
    text: erasure === undefined ? fork : `${fork}. Before that, ${erasure.text}`,
    shows: [...(erasure?.shows ?? []), first.index, second.index],
    hops: dispute.flatMap((commit) => inputOf(commit) ?? []),
  };
}

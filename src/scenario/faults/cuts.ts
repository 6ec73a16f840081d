/**
 * Computes the links that a network partition of a given shape (a cut) affects. Each node draws its own side or ring
 * position, so that removing another node or fault does not change it.
 */
import type { NodeId } from '../../contract/index.ts';
import { type CutShape, isSingleNode, type Target } from '../values/targets.ts';
import { type FaultTarget, idsOf, isRunning } from './control.ts';
import type { FaultDecisions } from './decisions.ts';
import type { InjectionContext } from './define.ts';

/** A set of directed links: from each node in `from` to each node in `to`. */
type OneWayLinks = readonly [from: readonly NodeId[], to: readonly NodeId[]];

/**
 * The names of a partition's random decisions. `other` picks the nodes of the second side, `side` the side that a node
 * is on, `place` a node's position in a ring, and `zone` the region to cut off.
 */
export const cutDecisions = ['other', 'side NODE', 'place NODE', 'zone'];

const allNodes: Target = { kind: 'all', role: 'node' };

/** Large enough that two nodes seldom draw the same position. */
const ringPositions = 65_536;

/** Returns the directed links that the partition affects. The list is empty if one side has no nodes. */
export function linksOf(cut: CutShape, injection: InjectionContext): readonly OneWayLinks[] {
  const links = linksOfShape(cut, injection);
  // An isolation hits only the isolated nodes, which are the senders of its first links.
  const isIsolation = cut.kind === 'isolate' || cut.kind === 'zone';
  injection.draw.hitNodes = isIsolation ? (links[0]?.[0] ?? []) : links.flat(2);
  return links;
}

function linksOfShape(cut: CutShape, { context, draw }: InjectionContext): readonly OneWayLinks[] {
  switch (cut.kind) {
    case 'isolate':
      return between(cut.target, allNodes, draw);
    case 'between':
      return between(cut.a, cut.b, draw);
    case 'one-way':
      return between(cut.from, cut.to, draw).slice(0, 1);
    case 'bridge':
      return bridge(drawSide(cut.target, draw), draw);
    case 'ring':
      return ring(drawSide(cut.target, draw), draw);
    case 'split':
      return split(drawSide(cut.target, draw), draw);
    case 'zone': {
      const regions = [...context.nodesByRegion.keys()];
      const inside = context.nodesByRegion.get(cut.zone ?? regions[draw.below('zone', regions.length)] ?? '') ?? [];
      return bothWays(inside, idsOf(drawOtherSide(allNodes, inside, draw)));
    }
  }
}

/**
 * A single-node target, such as `leader`, must be a running node. A group, such as `replicas`, also includes nodes that
 * are down.
 */
function canBeCutOff(target: Target, node: FaultTarget): boolean {
  return !isSingleNode(target) || isRunning(node);
}

function drawSide(target: Target, draw: FaultDecisions): readonly FaultTarget[] {
  return draw.nodes(target, (node) => canBeCutOff(target, node));
}

function drawOtherSide(target: Target, first: readonly NodeId[], draw: FaultDecisions): readonly FaultTarget[] {
  const taken = new Set(first);
  return draw.nodes(target, (node) => !taken.has(node.id) && canBeCutOff(target, node), 'other');
}

function between(first: Target, second: Target, draw: FaultDecisions): readonly OneWayLinks[] {
  const side = idsOf(drawSide(first, draw));
  return bothWays(side, idsOf(drawOtherSide(second, side, draw)));
}

/**
 * Jepsen's bridge: two halves that cannot reach each other, while the bridge reaches both. Each role is halved
 * separately. If the side that a node draws is already full, the node goes to the other side.
 */
function bridge(bridgeNodes: readonly FaultTarget[], draw: FaultDecisions): readonly OneWayLinks[] {
  if (bridgeNodes.length === 0) return [];
  const rest = drawOtherSide(allNodes, idsOf(bridgeNodes), draw);
  const sides: readonly [NodeId[], NodeId[]] = [[], []];
  for (const role of ['server', 'replica', 'gateway', 'client'] as const) {
    const nodes = rest.filter(({ spec }) => spec.role === role);
    const half = Math.ceil(nodes.length / 2);
    const counts: [number, number] = [0, 0];
    for (const { id, name } of nodes) {
      const drawn = draw.below(`side ${name}`, 2) === 0 ? 0 : 1;
      const other = drawn === 0 ? 1 : 0;
      const side = counts[drawn] < half ? drawn : other;
      counts[side]++;
      sides[side].push(id);
    }
  }
  return bothWays(...sides);
}

/**
 * Jepsen's majorities ring: each node receives only from itself and its neighbours in the ring, which together are a
 * bare majority. Other nodes are not affected.
 */
function ring(nodes: readonly FaultTarget[], draw: FaultDecisions): readonly OneWayLinks[] {
  if (nodes.length < 3) return [];
  const ids = nodes
    .map(({ id, name }) => ({ id, position: draw.below(`place ${name}`, ringPositions) }))
    .sort((a, b) => a.position - b.position || a.id - b.id)
    .map(({ id }) => id);
  const neighbours = Math.floor(ids.length / 2);
  const ahead = Math.floor(neighbours / 2);
  return ids.map((id, position): OneWayLinks => {
    const cutOff = ids.filter((_, other) => {
      const behind = (position - other + ids.length) % ids.length;
      return behind > neighbours - ahead && ids.length - behind > ahead;
    });
    return [cutOff, [id]];
  });
}

/** Puts each given node on a random side of the partition. All other nodes still reach both sides. */
function split(nodes: readonly FaultTarget[], draw: FaultDecisions): readonly OneWayLinks[] {
  const sides: readonly [NodeId[], NodeId[]] = [[], []];
  for (const { id, name } of nodes) sides[draw.below(`side ${name}`, 2) === 0 ? 0 : 1].push(id);
  return bothWays(...sides);
}

function bothWays(a: readonly NodeId[], b: readonly NodeId[]): readonly OneWayLinks[] {
  if (a.length === 0 || b.length === 0) return [];
  return [
    [a, b],
    [b, a],
  ];
}

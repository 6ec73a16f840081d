/**
 * Selects the short timeline of a finding: the proof of its cause, the message's way to its last holder, and the faults
 * that hit that way.
 */
import { groupBy } from '../../base/lists.ts';
import type { TimelineStep } from '../../run/result.ts';
import { deliveredId, eventKinds, isPacketEntry, sidesOf, type TraceEntry } from '../../simulator/index.ts';
import type { Cause } from '../cause/cause.ts';
import type { MessagePath } from '../graph/hop-graph.ts';
import { chainTo } from '../graph/routes.ts';
import { isAcknowledged, type Subject } from '../subject.ts';
import { beginsFault, endOfFault } from './faults.ts';

export const maxShortSteps = 12;
const maxFaults = 3;

/** Returns trace indices, the most important first. */
export function shortIndicesOf(subject: Subject, cause: Cause, paths: readonly MessagePath[]): readonly number[] {
  const { graph, finding, endIndex } = subject;
  const shown = cause.shows.filter((index) => index !== undefined);
  const ways = paths.map((path) => {
    const hops = cause.hops.filter(({ ids }) => ids.includes(path.id)).flatMap((last) => chainTo(graph, path, last));
    return hops.length === 0 ? [path.sentIndex] : hops.flatMap(({ index, faults }) => [index, ...faults]);
  });
  const isAboutPromise = finding.kind === 'lost' || finding.kind === 'not-durable';
  const outcomes = paths.filter((path) => isAboutPromise && isAcknowledged(graph, path));
  const starts = ways.flatMap((way) => way.slice(0, 1));
  const faults = faultsOnWay(subject, cause, [...shown, ...ways.flat()]);
  const acknowledgements = outcomes.flatMap(({ id }) => graph.outcomes.get(id) ?? []);
  const all = [...shown, ...starts, ...faults, ...ways.flat().toReversed(), ...acknowledgements];
  return [...new Set(all)].filter((index) => index < endIndex);
}

/**
 * Returns the first faults that hit the nodes of these entries while the message was under way. Without any, returns
 * the last fault since the target's last delivery.
 */
function faultsOnWay({ graph, path, target, endIndex }: Subject, cause: Cause, way: readonly number[]) {
  const ends = [
    target,
    cause.node,
    cause.peer ?? target,
    ...way.flatMap((index) => [graph.at(index).node, graph.at(index).other]),
  ];
  const nodes = new Set(ends.flatMap((node) => [node, graph.processOf(node)]));
  const isFaultAt = (index: number) => beginsFault(graph, graph.at(index), index) && !isPacketEntry(graph.at(index));
  const faults = graph.entries.flatMap((entry, index) =>
    index < endIndex && isFaultAt(index) && sidesOf(entry).every((side) => side.some((node) => nodes.has(node)))
      ? index
      : [],
  );
  const fromIndex = path?.sentIndex ?? Math.min(endIndex, ...way);
  // Faults after the one that the cause names have not hit the message any more.
  const named = cause.shows.findLast((index) => index !== undefined && faults.includes(index));
  const untilUs = graph.timeOf(named ?? endIndex - 1);
  const during = faults.filter(
    (index) => graph.timeOf(index) <= untilUs && (endOfFault(graph, index) ?? index) >= fromIndex,
  );
  if (during.length > 0 || named !== undefined) return during.slice(0, maxFaults);
  const isLastDelivery = (entry: TraceEntry, index: number) =>
    index < fromIndex && entry.node === target && deliveredId(entry) !== undefined;
  const healthyIndex = graph.entries.findLastIndex(isLastDelivery);
  return faults.filter((index) => healthyIndex < index && index < fromIndex).slice(-1);
}

/** Joins the crashes or the power losses of one instant into one step, such as `redis, app  crash, and restart`. */
export function withJointFaults({ graph }: Subject, steps: readonly TimelineStep[]): readonly TimelineStep[] {
  const keyOf = (step: TimelineStep) => {
    const entry = graph.entries[step.index ?? -1];
    const isPlain = step.mark === 'fault' && entry !== undefined && eventKinds[entry.what].endsProcess;
    return isPlain ? `${step.atUs} ${step.text.replace(/ at [\d.]+s$/, '')}` : step;
  };
  return groupBy(steps, keyOf).map(([first, ...others]) => {
    if (others.length === 0) return first;
    const verb = graph.entries[first.index ?? -1]?.what === 'power-loss' ? 'lose power' : 'crash';
    const all = [first, ...others];
    const text = first.text.includes('restarts') ? `${verb}, and restart` : verb;
    return {
      ...first,
      actor: all.map(({ actor }) => actor).join(', '),
      text,
      nodes: all.flatMap(({ nodes = [] }) => nodes),
    };
  });
}

/**
 * Maps over the targets of a fault rule: the nodes that it hits, the sides of its partition, and the nodes of the
 * events that it waits for.
 */
import type { CutShape, EventPattern, FaultRule, Target, Timing } from './types.ts';

type Replace = (target: Target) => Target;

export function mapTargets(rule: FaultRule, replace: Replace): FaultRule {
  const timing = mapTiming(rule.timing, replace);
  if (!('cut' in rule)) return { ...rule, timing, target: replace(rule.target) };
  const cut = mapCut(rule.cut, replace);
  return rule.verb === 'hold'
    ? { ...rule, timing, cut, releaseOn: mapEvent(rule.releaseOn, replace) }
    : { ...rule, timing, cut };
}

function mapTiming(timing: Timing, replace: Replace): Timing {
  if (timing.kind === 'after') return { ...timing, event: mapEvent(timing.event, replace) };
  if (timing.kind === 'at' || timing.between === undefined) return timing;
  return { ...timing, between: [mapEvent(timing.between[0], replace), mapEvent(timing.between[1], replace)] };
}

function mapEvent(event: EventPattern, replace: Replace): EventPattern {
  if ('packet' in event)
    return { ...event, from: event.from && replace(event.from), to: event.to && replace(event.to) };
  return event.of === undefined ? event : { ...event, of: replace(event.of) };
}

function mapCut(cut: CutShape, replace: Replace): CutShape {
  if (cut.kind === 'between') return { ...cut, a: replace(cut.a), b: replace(cut.b) };
  if (cut.kind === 'one-way') return { ...cut, from: replace(cut.from), to: replace(cut.to) };
  // A `zone` cut names a region, not nodes.
  return cut.kind === 'zone' ? cut : { ...cut, target: replace(cut.target) };
}

/**
 * Maps over the targets of a fault rule (an entry of `faults:`): the nodes that it hits, the sides of its partition
 * (`cut`), and the nodes of the events that it waits for. `verb` is the kind of fault.
 */
import type { CutShape, EventPattern, FaultRule, Target, Timing } from './types.ts';

type Replace = (target: Target) => Target;

export function mapTargets(rule: FaultRule, replace: Replace): FaultRule {
  const timing = mapTiming(rule.timing, replace);
  if (!('cut' in rule)) return { ...rule, timing, target: replace(rule.target) };
  const cut = mapCut(rule.cut, replace);
  // `hold` keeps packets back until the event `releaseOn`.
  return rule.verb === 'hold'
    ? { ...rule, timing, cut, releaseOn: mapEvent(rule.releaseOn, replace) }
    : { ...rule, timing, cut };
}

function mapTiming(timing: Timing, replace: Replace): Timing {
  if (timing.kind === 'after') return { ...timing, event: mapEvent(timing.event, replace) };
  // `between`: a recurring fault happens only between these two events.
  if (timing.kind === 'at' || timing.between === undefined) return timing;
  return { ...timing, between: [mapEvent(timing.between[0], replace), mapEvent(timing.between[1], replace)] };
}

function mapEvent(event: EventPattern, replace: Replace): EventPattern {
  if ('packet' in event)
    return { ...event, from: event.from && replace(event.from), to: event.to && replace(event.to) };
  // `of`: the nodes at which the event happens.
  return event.of === undefined ? event : { ...event, of: replace(event.of) };
}

function mapCut(cut: CutShape, replace: Replace): CutShape {
  if (cut.kind === 'between') return { ...cut, a: replace(cut.a), b: replace(cut.b) };
  if (cut.kind === 'one-way') return { ...cut, from: replace(cut.from), to: replace(cut.to) };
  // A `zone` cut names a geographic region of the network, not nodes.
  return cut.kind === 'zone' ? cut : { ...cut, target: replace(cut.target) };
}

/** Passes of the shrinker that make a schedule simpler, rather than shorter. */

import { makeMessage } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import { EventNames } from '../../faults/index.ts';
import {
  type Decision,
  type DiskDecision,
  type FaultId,
  faultName,
  idOf,
  isOfFault,
  isPattern,
  type Override,
  type PacketDecision,
  type ProcessDecision,
  patternOf,
  type Schedule,
  type ScheduledFault,
} from '../../simulator/random/index.ts';
import { elementOf } from './elements.ts';
import { type Shrinker, traceUntilHeal } from './shrinker.ts';

/** Replaces details by simpler ones: default values, empty messages, round times. */
export function simplify(shrinker: Shrinker): void {
  emptyMessages(shrinker);
  for (const { decision } of shrinker.failing.schedule.overrides) {
    if (!shrinker.isOver && isDetail(decision))
      shrinker.tryCandidate({ schedule: withoutOverride(shrinker.failing.schedule, decision) });
  }
  roundTimes(shrinker);
}

/** Everything but the target of a fault, which must not change. */
function isDetail(decision: Decision): boolean {
  return decision.about !== 'fault' || decision.what !== 'target';
}

function withoutOverride({ overrides, ...rest }: Schedule, removed: Decision): Schedule {
  const removedId = idOf(removed);
  return { ...rest, overrides: overrides.filter(({ decision }) => idOf(decision) !== removedId) };
}

function emptyMessages(shrinker: Shrinker): void {
  const { schedule } = shrinker.failing;
  const operations = schedule.operations?.map((timed) => {
    if (timed.operation.kind !== 'broadcast') return timed;
    const { room, message } = timed.operation;
    return { ...timed, operation: { kind: 'broadcast', room, message: makeMessage(message.id, '') } as const };
  });
  if (operations !== undefined) shrinker.tryCandidate({ schedule: { ...schedule, operations } });
}

/** Rounds times of operations to milliseconds, all together or one by one. */
function roundTimes(shrinker: Shrinker): void {
  const rounded = (atUs: number) => Math.round(atUs / 1_000) * 1_000;
  const { schedule } = shrinker.failing;
  const operations = schedule.operations?.map((timed) => ({ ...timed, atUs: rounded(timed.atUs) })) ?? [];
  if (shrinker.tryCandidate({ schedule: { ...schedule, operations } })) return;
  for (let nth = 0; nth < operations.length; nth++) {
    const now = shrinker.failing.schedule;
    const others = now.operations?.map((timed, index) =>
      index === nth ? { ...timed, atUs: rounded(timed.atUs) } : timed,
    );
    if (others !== undefined) shrinker.tryCandidate({ schedule: { ...now, operations: others } });
  }
}

/** An event with a name by which a fault can refer to it. */
interface NamedEvent {
  readonly event: number;
  readonly atUs: number;
  readonly node: number;
  readonly name: string;
}

/**
 * Schedules each fault relative to an event on its node instead of at a fixed time, if the run still fails. The failure
 * then survives code changes that shift times.
 */
export function makeFaultTimesRelativeToEvents(shrinker: Shrinker): void {
  for (const { fault } of shrinker.failing.schedule.faults ?? []) {
    if (!shrinker.isOver) pinFaultToEvent(shrinker, fault);
  }
}

function pinFaultToEvent(shrinker: Shrinker, fault: FaultId): void {
  const isIt = (one: ScheduledFault) => faultName(one.fault) === faultName(fault);
  const { schedule } = shrinker.failing;
  const planned = schedule.faults?.find(isIt);
  if (planned === undefined || 'after' in planned.when) return;
  const namedEvents: NamedEvent[] = [];
  const { execution, entries } = traceUntilHeal(shrinker.failing);
  const names = new EventNames((node) => execution.simulator.nodes[node]?.name ?? 'world');
  for (const entry of entries) {
    names.onEvent(entry);
    namedEvents.push({ event: entry.event, atUs: entry.atUs, node: entry.node, name: names.latest });
  }
  // The events of this fault have numbers above `after`, up to `until`.
  const injectedFault = execution.nemesis.injectedFaults.find(isIt);
  if (injectedFault === undefined) return;
  const { atUs, after, until } = injectedFault;
  const nodes = new Set(entries.filter(({ event }) => event > after && event <= until).map(({ node }) => node));
  const before = namedEvents.filter(({ event }) => event <= after);
  const cause = before.findLast(({ node }) => node !== 0 && nodes.has(node)) ?? before.at(-1);
  if (cause === undefined) return;
  const when = { after: cause.name, delayUs: atUs - cause.atUs };
  const faults = schedule.faults?.map((one) => (isIt(one) ? { fault, when } : one));
  shrinker.tryCandidate({ schedule: { ...schedule, ...(faults && { faults }) } });
}

/**
 * Replaces decisions by one pattern with their most common value, such as "every packet of this kind on this link is
 * lost". The pattern fits any number of packets, so more operations can be removed.
 */
export function mergePatterns(shrinker: Shrinker, minCount: number, isIncluded: (decision: Decision) => boolean): void {
  const patterns = new Map<string, Override[]>();
  for (const override of shrinker.failing.schedule.overrides) {
    const { decision } = override;
    if (isPattern(decision) || isOfFault(decision) || !isIncluded(decision)) continue;
    getOrCreate(patterns, idOf(patternOf(decision)), () => []).push(override);
  }
  for (const matches of patterns.values()) {
    const pattern = patternOf(matches[0]!.decision);
    if (matches.length < minCount || !isPattern(pattern)) continue;
    const merged = new Set(matches.map(({ decision }) => idOf(decision)));
    const { schedule } = shrinker.failing;
    const rest = schedule.overrides.filter(({ decision }) => !merged.has(idOf(decision)));
    shrinker.tryCandidate({
      schedule: { ...schedule, overrides: [...rest, { decision: pattern, value: mostCommonValue(matches) }] },
    });
  }
}

export function isDiskFault(decision: Decision): boolean {
  return decision.about === 'disk' && elementOf(decision).kind === 'fault';
}

/** This many of a pattern's last decisions are tried one by one, and then as many of its first. */
const maxMatches = 12;

/** Replaces a pattern by a single decision if that is enough. */
export function splitPatterns(shrinker: Shrinker): void {
  for (const [pattern, matches] of shrinker.failing.patternMatches) {
    const candidates = [...matches.slice(-maxMatches).reverse(), ...matches.slice(0, -maxMatches).slice(0, maxMatches)];
    for (const decision of candidates) {
      const { schedule } = shrinker.failing;
      const overrides = schedule.overrides.map((override) =>
        idOf(override.decision) === pattern ? { ...override, decision } : override,
      );
      if (shrinker.tryCandidate({ schedule: { ...schedule, overrides } })) break;
    }
  }
}

/** For latencies, the largest value. */
function mostCommonValue(matches: readonly Override[]): Override['value'] {
  const { decision } = matches[0]!;
  const isLatency = 'what' in decision && (decision.what === 'latency' || decision.what === 'copy 2 latency');
  if (isLatency) return Math.max(...matches.map(({ value }) => Number(value)));
  const counts = new Map<Override['value'], number>();
  for (const { value } of matches) counts.set(value, (counts.get(value) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a)[0]?.[0] ?? 0;
}

/** Values to try, both for the number of operations to keep and for the lowest number of a decision. */
const smallNumbers = [1, 2, 3, 5, 8, 13] as const;

/** With more nodes and links than these, trying them one by one rarely helps. */
const maxNodesAndLinks = 8;

/**
 * Decisions have numbers, such as "the 17th sync". With fewer operations, the same sync has a lower number. So this
 * pass removes operations and lowers numbers together.
 */
export function renumber(shrinker: Shrinker): void {
  const nodesAndLinks = numberedNodesAndLinks(shrinker.failing.schedule);
  if (nodesAndLinks.length > maxNodesAndLinks) return;
  for (const nodeOrLink of nodesAndLinks) {
    if ((shrinker.failing.schedule.operations ?? []).length > 1) lowerNumbers(shrinker, nodeOrLink);
  }
}

/** Lets reads start at the first message of their room. A later start needs more messages before it. */
export function readFromStartOfHistory(shrinker: Shrinker): void {
  const { schedule } = shrinker.failing;
  const operations = schedule.operations?.map((timed) => {
    const { operation } = timed;
    return operation.kind === 'read' ? { ...timed, operation: { ...operation, from: 1 } } : timed;
  });
  if (operations !== undefined) shrinker.tryCandidate({ schedule: { ...schedule, operations } });
}

/** Nodes and links that have decisions with numbers above 1. */
function numberedNodesAndLinks({ overrides }: Schedule): readonly string[] {
  return [...new Set(overrides.filter(({ decision }) => countOf(decision) > 1).map(nodeOrLinkOf))];
}

function lowerNumbers(shrinker: Shrinker, nodeOrLink: string): boolean {
  const isAffected = (override: Override) => nodeOrLinkOf(override) === nodeOrLink;
  const { schedule } = shrinker.failing;
  const { operations = [], overrides } = schedule;
  const lowest = Math.min(...overrides.filter(isAffected).map(({ decision }) => countOf(decision)));
  for (const operationCount of smallNumbers.filter((count) => count < operations.length)) {
    for (const newLowest of smallNumbers.filter((number) => number < lowest)) {
      const lowered = overrides.map((one) => (isAffected(one) ? lowerCount(one, lowest - newLowest) : one));
      for (const part of [operations.slice(-operationCount), operations.slice(0, operationCount)]) {
        if (shrinker.tryCandidate({ schedule: { ...schedule, overrides: lowered, operations: part } })) return true;
      }
    }
  }
  return false;
}

function nodeOrLinkOf({ decision }: Override): string {
  switch (decision.about) {
    case 'packet':
      return `${decision.from}>${decision.to}`;
    case 'random':
    case 'kernel':
    case 'timer':
      return `${decision.node}/${decision.incarnation}`;
    default:
      return 'node' in decision ? decision.node : '';
  }
}

/** Whether the count of this decision shifts when earlier operations are removed. */
function isCounted(decision: Decision): decision is PacketDecision | DiskDecision | ProcessDecision {
  return ['packet', 'disk', 'random', 'kernel', 'timer'].includes(decision.about);
}

/** 1 for a pattern, and for a decision that is not counted. */
function countOf(decision: Decision): number {
  return isCounted(decision) && decision.nth !== '*' ? decision.nth : 1;
}

function lowerCount({ decision, value }: Override, by: number): Override {
  const nth = countOf(decision) - by;
  return { decision: isCounted(decision) && nth >= 1 ? { ...decision, nth } : decision, value };
}

/**
 * Matches the events of a run against the triggers of fault rules, and gives events stable names. Both watch each event;
 * `needsEvents` says whether a scenario has such rules.
 */

import { itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import {
  awaitsWrite,
  diskOperationOf,
  type MatchesTarget,
  matchesEvent,
  type TriggerEvent,
} from '../../scenario/faults/match-event.ts';
import { type EventPattern, type FaultRule, triggerEventsOf } from '../../scenario/index.ts';
import type { CrashPoint, TraceEntry } from '../../simulator/index.ts';

/** An event, and the name by which a recorded fault waits for it. */
export interface NamedEvent {
  readonly name: string;
  readonly entry: TriggerEvent;
}

interface TriggerOptions {
  readonly matchesTarget: MatchesTarget;
  readonly sendsBytes?: boolean | undefined;
  /** The time from which a rule's relative times count, or undefined if the rule's test has not begun. */
  originOf(rule: number): number | undefined;
  /** The rule with index `rule` is triggered for the `nth` time. */
  onTrigger(trigger: NamedEvent, rule: number, nth: number): void;
}

export function needsEvents(rules: readonly FaultRule[]): boolean {
  return rules.some((rule) => triggerEventsOf(rule).length > 0);
}

function patternsOf(timing: FaultRule['timing']): readonly EventPattern[] {
  if (timing.kind === 'after') return [timing.event];
  return timing.kind === 'every' ? (timing.between ?? []) : [];
}

/**
 * Returns the entry's topic: a coarse key by which fault rules are indexed. An entry is matched only against the rules
 * whose trigger has the same topic.
 */
function topicOfEntry(entry: TriggerEvent): string | undefined {
  return entry.what === 'observe' || entry.what === 'disk' ? entry.name : entry.what;
}

const topics = {
  sometimes: 'sometimes',
  ...diskOperationOf,
  'crash-point': 'crash-point',
  sent: 'send',
  received: 'receive',
};

function topicOfPattern(pattern: EventPattern, sendsBytes = false): string {
  if (sendsBytes && awaitsWrite(pattern)) return 'socket';
  return pattern.kind === 'observed' ? pattern.name : topics[pattern.kind];
}

export class Triggers {
  readonly #rules: readonly FaultRule[];
  readonly #options: TriggerOptions;
  /** Matching events so far, by rule. */
  readonly #matchCounts: number[];
  /** The fault rules that may inject only `between` a start event and an end event, and whose window is now open. */
  readonly #openWindows = new Set<number>();
  /**
   * Indexes the rules by the topic of the event that they wait for. Without this index, matching took 6% of a run's
   * time.
   */
  readonly #rulesByTopic = new Map<string | undefined, Set<number>>();

  constructor(rules: readonly FaultRule[], options: TriggerOptions) {
    this.#rules = rules;
    this.#options = options;
    this.#matchCounts = rules.map(() => 0);
    for (const rule of rules.keys()) this.reset(rule);
  }

  /** Restarts the rule's count of matching events at zero. */
  reset(rule: number): void {
    this.#matchCounts[rule] = 0;
    for (const pattern of patternsOf(itemAt(this.#rules, rule).timing))
      this.#rulesByTopic
        .getOrInsertComputed(topicOfPattern(pattern, this.#options.sendsBytes), () => new Set())
        .add(rule);
  }

  /** Returns false if the rule may inject only `between` two events, and that window is currently closed. */
  mayInjectNow(rule: number): boolean {
    const { timing } = this.#rules[rule] as FaultRule;
    return timing.kind !== 'every' || timing.between === undefined || this.#openWindows.has(rule);
  }

  /** Calls `onTrigger` for each fault rule that this event triggers. */
  onEvent(entry: TriggerEvent, name: string): void {
    if (this.#rulesByTopic.size === 0) return;
    const waiting = this.#rulesByTopic.get(topicOfEntry(entry));
    if (waiting === undefined) return;
    const { matchesTarget, originOf, onTrigger } = this.#options;
    for (const rule of waiting) {
      const { timing } = this.#rules[rule] as FaultRule;
      const originUs = originOf(rule);
      if (originUs === undefined) continue;
      if (timing.kind === 'every' && timing.between !== undefined) {
        const [since, until] = timing.between;
        if (matchesEvent(since, entry, matchesTarget)) this.#openWindows.add(rule);
        else if (matchesEvent(until, entry, matchesTarget)) this.#openWindows.delete(rule);
      } else if (timing.kind === 'after' && matchesEvent(timing.event, entry, matchesTarget)) {
        const { fromUs = 0, untilUs = Number.POSITIVE_INFINITY } = timing;
        if (entry.atUs < originUs + fromUs || entry.atUs > originUs + untilUs) continue;
        this.#matchCounts[rule] = (this.#matchCounts[rule] as number) + 1;
        // For example, with `nth: 3` and `times: 2`, the third and fourth matching events trigger the rule.
        const nth = (this.#matchCounts[rule] as number) - timing.nth + 1;
        if (nth >= timing.times) waiting.delete(rule);
        if (nth >= 1 && nth <= timing.times) onTrigger({ name, entry }, rule, nth);
      }
    }
  }
}

function seriesOf({ effect }: CrashPoint, node: string): string {
  return `${node} begins ${effect}`;
}

/** As a closure in `count`, it would be allocated at each crash point. */
function newCounts(): number[] {
  return [];
}

/** Gives crash points the same names as `EventNames` does, but builds a name only on request, which is far cheaper. */
export class CrashPointNames {
  readonly #counts = new Map<CrashPoint['effect'], number[]>();

  count({ effect, node }: CrashPoint): void {
    const byNode = this.#counts.getOrInsertComputed(effect, newCounts);
    byNode[node] = (byNode[node] ?? 0) + 1;
  }

  /** `latest` is the crash point that was counted last. */
  nameOf(latest: CrashPoint, node: string): string {
    return `${seriesOf(latest, node)} #${this.#counts.get(latest.effect)?.[latest.node]}`;
  }
}

/**
 * Names each event of a run by its kind, its node and a count: `c1 observes outcome #3`,
 * `r2 receives append from r1 #7`. Each kind has its own count, so a name survives code changes that do not concern it.
 */
export class EventNames {
  /** The name of the latest event. */
  latest = '';
  /** The name of the latest event without its count. */
  latestSeries = '';
  readonly #nameOf: (node: NodeId) => string;
  readonly #counts = new Map<string, number>();

  constructor(nameOf: (node: NodeId) => string) {
    this.#nameOf = nameOf;
  }

  onEvent(entry: TriggerEvent): void {
    const words = entry.what === 'crash-point' ? seriesOf(entry, this.#nameOf(entry.node)) : this.#describe(entry);
    const count = (this.#counts.get(words) ?? 0) + 1;
    this.#counts.set(words, count);
    this.latestSeries = words;
    this.latest = `${words} #${count}`;
  }

  #describe({ what, node, other, name, detail }: TraceEntry): string {
    // `world` stands for events that belong to no node.
    const place = node === 0 ? 'world' : this.#nameOf(node);
    switch (what) {
      case 'receive':
      case 'corrupt':
        return `${place} receives ${detail.kind} from ${this.#nameOf(other)}`;
      case 'send':
      case 'lost':
      case 'duplicate':
      case 'straggler':
        return `${place} ${what === 'send' ? 'sends' : what} ${detail.kind} to ${this.#nameOf(other)}`;
      case 'observe':
        return `${place} observes ${name}`;
      case 'socket':
        return `${place} socket ${name} with ${this.#nameOf(other)}`;
      case 'detection':
        return `${place} detects ${this.#nameOf(detail.crashed)}`;
      case 'timer':
        return `${place} timer ${name}`;
      case 'disk':
        return `${place} disk ${name}`;
      case 'operation':
        return `${place} performs ${detail.kind}`;
      default:
        return `${place} ${what}`;
    }
  }
}

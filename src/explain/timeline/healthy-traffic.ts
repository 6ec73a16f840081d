/**
 * Divides a trace into healthy traffic and the spans in which a finding arose. Other messages that arrived mark the
 * borders, so this needs no second run, and other situations of the run stay outside.
 *
 * 1. m1 is sent, and reaches the victim. A suspect span begins.
 * 2. The victim goes offline, m2 is sent, and the victim returns without it.
 * 3. m3 is sent. The span ends here if m3 arrives, and no step of the finding lies between.
 */

import type { MessageId } from '../../contract/index.ts';
import { broadcastOf, deliveredId, isFault, type TraceEntry } from '../../simulator/index.ts';
import type { Story } from './story.ts';

/** Indices of entries, both included. */
interface Span {
  readonly from: number;
  readonly to: number;
}

/** An entry that the story cannot do without. A fault may last. */
interface Step {
  readonly index: number;
  readonly endIndex?: number | undefined;
}

export class HealthyTraffic {
  /** Whether the trace shows what programs do for a message that arrives. A shrunk run may not. */
  readonly hasMessages: boolean;
  /** The entry of the first message or fault. */
  readonly bootEndIndex: number;
  readonly #suspect: readonly Span[];
  /** 1 for each healthy entry. */
  readonly #healthy: Uint8Array;

  /** `entries` may go on after those of the story. */
  constructor(story: Story, entries: readonly TraceEntry[], ofFinding: readonly Step[]) {
    const lastIndex = story.entries.length - 1;
    const given = ofFinding.length === 0 ? [{ index: lastIndex }] : ofFinding;
    const steps = given.map(({ index, endIndex = index }: Step) => ({ from: index, to: endIndex }));
    const arrivals = arrivalsOf(story, entries).filter((span) => !steps.some((step) => overlaps(span, step)));
    this.hasMessages = arrivals.length > 0;
    this.bootEndIndex = entries.findIndex((entry) => isFault(entry) || broadcastOf(entry) !== undefined);
    this.#suspect = steps.map((step) => ({
      from: arrivals.reduce((from, { to }) => (to < step.from ? Math.max(from, to + 1) : from), 0),
      to: arrivals.reduce((to, { from }) => (from > step.to ? Math.min(to, from - 1) : to), lastIndex),
    }));
    const onsetIndex = Math.max(Math.min(...this.#suspect.map(({ from }) => from)), this.bootEndIndex);
    this.#healthy = new Uint8Array(entries.length).fill(1, 0, onsetIndex);
    for (const { from, to } of arrivals) this.#healthy.fill(1, from, to + 1);
  }

  /** Later trouble is neither healthy nor suspect: it may belong to another finding, or repeat this one. */
  isHealthy(index: number): boolean {
    return this.#healthy[index] === 1;
  }

  /** Whether any entry from `from` to `to` is suspect. */
  isSuspect(from: number, to = from): boolean {
    return this.#suspect.some((span) => overlaps(span, { from, to }));
  }
}

function overlaps(one: Span, other: Span): boolean {
  return one.from <= other.to && one.to >= other.from;
}

/**
 * From the request to send each other message to its arrival. If the victim gets no messages, as a server or a producer
 * does, the first delivery at any client counts.
 */
function arrivalsOf({ victim, followed, finding }: Story, entries: readonly TraceEntry[]): readonly Span[] {
  const isReceiver = entries.some((entry) => entry.node === victim && deliveredId(entry) !== undefined);
  const ofFinding = [...followed, finding.related];
  const underWay = new Map<MessageId, number>();
  const arrivals: Span[] = [];
  for (const [index, entry] of entries.entries()) {
    const sent = broadcastOf(entry)?.message.id;
    if (sent !== undefined && !ofFinding.includes(sent)) underWay.set(sent, index);
    const id = !isReceiver || entry.node === victim ? deliveredId(entry) : undefined;
    const from = id === undefined ? undefined : underWay.get(id);
    if (id === undefined || from === undefined) continue;
    arrivals.push({ from, to: index });
    underWay.delete(id);
  }
  return arrivals;
}

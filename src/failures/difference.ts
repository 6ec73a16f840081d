/** Finds the first difference between two runs, by running them or by comparing their traces. */
import { type EventDescriptions, type Execute, firstDivergence } from '../run/self-check.ts';

export interface EventText {
  readonly event: number;
  readonly atUs: number;
  readonly text: string;
}

export interface Difference {
  /**
   * The first event that differs. Null if all trace lines are equal, but the digests (hashes of the whole runs) are
   * not.
   */
  readonly event: number | null;
  /** The last events that both runs have in common. */
  readonly before: readonly EventText[];
  /** How each run continues. Empty if it has ended. */
  readonly first: readonly EventText[];
  readonly second: readonly EventText[];
  /** Whether the descriptions are equal, and only data that they leave out differs. */
  readonly isHidden: boolean;
}

/** Events shown before and after the difference. */
const contextLines = 6;

/** Each argument executes one of the runs. Undefined if the runs are the same. */
export function differenceOf(one: Execute, other: Execute): Difference | undefined {
  const view = firstDivergence(one, other, contextLines);
  if (view === undefined) return undefined;
  const { event } = view;
  const first = eventTextsOf(view.first);
  const second = eventTextsOf(view.second);
  let sameCount = 0;
  while (isSameEvent(first[sameCount], second[sameCount])) sameCount++;
  // The descriptions can differ before `event`, where the digests do: they show a packet when it is sent, but the
  // digest includes it only when it arrives.
  const firstDescribedEvent = Math.min(
    ...[first[sameCount], second[sameCount]].map((entry) => entry?.event ?? Number.POSITIVE_INFINITY),
  );
  const isHidden = firstDescribedEvent > event;
  const start = isHidden ? first.findIndex((entry) => entry.event === event) : sameCount;
  const from = start < 0 ? sameCount : start;
  return {
    event: Math.min(event, firstDescribedEvent),
    before: first.slice(Math.max(0, from - contextLines), from),
    first: first.slice(from, from + contextLines),
    second: second.slice(from, from + contextLines),
    isHidden,
  };
}

export interface TraceLines {
  /** Can be read once. */
  readonly lines: Iterator<string>;
  parseLine(line: string): EventText;
}

/** Compares two traces. The first is passed line by line, so it can come from a run in progress. */
export class LineComparison {
  readonly #other: TraceLines;
  readonly #parseLine: TraceLines['parseLine'];
  readonly #before: string[] = [];
  /** Lines from the first difference on. */
  #first: string[] | undefined;
  #second: string[] = [];

  /** `parseLine` reads lines of the first trace. */
  constructor(parseLine: TraceLines['parseLine'], other: TraceLines) {
    this.#other = other;
    this.#parseLine = parseLine;
  }

  /** The next line of the first trace. */
  add(line: string): void {
    if (this.#first !== undefined) {
      if (this.#first.length < contextLines) this.#first.push(line);
      return;
    }
    const { done, value } = this.#other.lines.next();
    if (done !== true && value === line) {
      this.#before.push(line);
      if (this.#before.length > contextLines) this.#before.shift();
      return;
    }
    this.#first = [line];
    if (done !== true) this.#second = [value, ...this.#takeFromOther(contextLines - 1)];
  }

  /** Call it at the end of the first trace. With `allowsLongerSecond`, the second trace may continue from there. */
  end(allowsLongerSecond: boolean): Difference | undefined {
    if (this.#first === undefined && !allowsLongerSecond) this.#second = this.#takeFromOther(contextLines);
    const first = (this.#first ?? []).map(this.#parseLine);
    const second = this.#second.map((line) => this.#other.parseLine(line));
    const event = Math.min(...[...first.slice(0, 1), ...second.slice(0, 1)].map((entry) => entry.event));
    if (!Number.isFinite(event)) return undefined;
    const isHidden = isSameEvent(first[0], second[0]);
    return { event, before: this.#before.map(this.#parseLine), first, second, isHidden };
  }

  #takeFromOther(limit: number): string[] {
    const lines: string[] = [];
    while (lines.length < limit) {
      const { done, value } = this.#other.lines.next();
      if (done === true) break;
      lines.push(value);
    }
    return lines;
  }
}

function eventTextsOf(events: EventDescriptions): EventText[] {
  return [...events].flatMap(([event, all]) => all.map(({ atUs, text }) => ({ event, atUs, text })));
}

function isSameEvent(one: EventText | undefined, other: EventText | undefined): boolean {
  return one !== undefined && one.event === other?.event && one.atUs === other.atUs && one.text === other.text;
}

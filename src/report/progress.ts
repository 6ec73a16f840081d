import { nameOfRun, type Progress, type RunResult, type Stuck } from '../run/index.ts';
import type { PlanResults } from '../search/report.ts';
import { formatCount, pluralize, shortDuration } from './format.ts';

/**
 * A run counts as long-running once it has taken at least this time, and also `longRunFactor` times the mean run time.
 */
const longRunMs = 10_000;
const longRunFactor = 3;

const barWidth = 20;

interface PlanProgress {
  readonly tests: number;
  readonly costUs: number;
  readonly doneTests: number;
  readonly doneCostUs: number;
}

/**
 * The progress line of a search. It shows the tests or runs completed, the speed, the time left, the findings, and the
 * latest or a long-running run.
 */
export class ExplorationProgress {
  readonly #total: number | undefined;
  readonly #forMs: number | undefined;
  readonly #nowMs: () => number;
  #startMs: number;
  /** The planned tests that this machine must run, keyed by suite index. */
  readonly #plans = new Map<number, PlanProgress>();
  #runs = 0;
  #last = '';
  #milestone: string | undefined;
  #shrunk: string | undefined;
  #shrinkRuns = 0;
  #described: string | undefined;
  #ofBase: string | undefined;
  /** The failure files so far. */
  readonly #findings = new Set<string>();
  /** The runs in progress by name, oldest first, with their start times. */
  readonly #startsMs = new Map<string, number>();
  readonly #ended = { runs: 0, totalMs: 0 };

  /** `runs` is the total, if it is known; `forMs` is the time limit (`--for`); `nowMs` is a clock. */
  constructor(
    { runs, forMs }: { readonly runs: number | undefined; readonly forMs: number | undefined },
    nowMs: () => number,
  ) {
    this.#total = runs;
    this.#forMs = forMs;
    this.#nowMs = nowMs;
    this.#startMs = nowMs();
  }

  /** Records that a run has started. `name` is for display, such as `chat seed 7`. */
  startRun(name: string): void {
    this.#startsMs.set(name, this.#nowMs());
  }

  endRun(name: string): void {
    const nowMs = this.#nowMs();
    this.#ended.runs++;
    this.#ended.totalMs += nowMs - (this.#startsMs.get(name) ?? nowMs);
    this.#startsMs.delete(name);
  }

  setPlan(suite: number, { entries, outcomes }: Pick<PlanResults, 'entries' | 'outcomes'>): void {
    const decided = new Set(outcomes.map(({ name }) => name));
    const done = entries.filter(({ name }) => decided.has(name));
    const costOf = (tests: typeof entries) => tests.reduce((sum, { costUs }) => sum + costUs, 0);
    this.#plans.set(suite, {
      tests: entries.length,
      costUs: costOf(entries),
      doneTests: done.length,
      doneCostUs: costOf(done),
    });
  }

  /** Shows the progress of the first run, which may take minutes, until a run has a result. */
  setMilestone(text: string): void {
    this.#milestone = text;
  }

  addResult(result: RunResult): void {
    const { scenario } = result;
    this.#runs++;
    this.#last = `${scenario} ${nameOfRun(result)}`;
  }

  addFailure(file: string): void {
    this.#findings.add(file);
  }

  /** Records that `done` of `total` failures have been shrunk. */
  setShrunk(done: number, total: number): void {
    this.#shrunk = `${formatCount(done)} of ${pluralize(total, 'failure')} done`;
  }

  /** Counts one more run that tries to shrink a failure. */
  addShrinkRun(): void {
    this.#shrinkRuns++;
  }

  /** Records that `done` of `total` failed runs have been repeated, to collect their evidence. */
  setDescribed(done: number, total: number): void {
    this.#described = `describing: ${formatCount(done)} of ${pluralize(total, 'failed run')} repeated`;
  }

  /** Shows what the base revision is doing, in place of the search. */
  setBase(activity: string): void {
    this.#ofBase = `the base ${activity}`;
  }

  startAfterBase(): void {
    this.#ofBase = undefined;
    this.#startMs = this.#nowMs();
  }

  text(): string {
    const found = this.#findings.size === 0 ? [] : [pluralize(this.#findings.size, 'finding')];
    const elapsedMs = this.#nowMs() - this.#startMs;
    const shrinking = this.#shrunk && `shrinking: ${this.#shrunk}, ${pluralize(this.#shrinkRuns, 'run')}`;
    const afterRuns = this.#described ?? shrinking;
    if (afterRuns !== undefined) {
      const left = this.#forMs === undefined ? [] : this.#left(elapsedMs);
      return [afterRuns, ...left, 'Ctrl-C skips the rest and prints the report'].join('  ');
    }
    if (this.#ofBase !== undefined) return this.#ofBase;
    if (this.#runs === 0 && this.#milestone !== undefined) return this.#milestone;
    const longRun = this.#longRun();
    const plan = this.#planParts(elapsedMs);
    if (plan !== undefined) return [...plan, ...found, longRun ?? this.#last].join('  ');
    const parts = [
      this.#total === undefined
        ? pluralize(this.#runs, 'run')
        : `${formatCount(this.#runs)} of ${pluralize(this.#total, 'run')}`,
      // Hide the estimates during a long run, because its end cannot be predicted.
      ...(longRun === undefined ? this.#speed(elapsedMs) : []),
      ...(longRun === undefined || this.#forMs !== undefined ? this.#left(elapsedMs) : []),
      ...found,
    ];
    return [...parts, longRun ?? this.#last].join('  ');
  }

  /**
   * Returns the progress bar of the test plan, or undefined if no plan is in progress. The bar and the time left are
   * based on the estimated cost of each test.
   */
  #planParts(elapsedMs: number): string[] | undefined {
    const total = (key: keyof PlanProgress) => [...this.#plans.values()].reduce((sum, plan) => sum + plan[key], 0);
    if (total('doneTests') === total('tests')) return undefined;
    const share = total('doneCostUs') / total('costUs');
    const leftMs = Math.min(elapsedMs / share - elapsedMs, (this.#forMs ?? Number.POSITIVE_INFINITY) - elapsedMs);
    return [
      barOf(share),
      `${total('doneTests')} of ${pluralize(total('tests'), 'test')}`,
      ...(Number.isFinite(leftMs) ? timeLeft(leftMs) : []),
    ];
  }

  #longRun(): string | undefined {
    const [oldest] = this.#startsMs;
    if (oldest === undefined) return undefined;
    const [name, startMs] = oldest;
    const runningMs = this.#nowMs() - startMs;
    const meanMs = this.#ended.totalMs / Math.max(1, this.#ended.runs);
    if (runningMs < Math.max(longRunMs, longRunFactor * meanMs)) return undefined;
    return `${name} is still running after ${formatCount(Math.floor(runningMs / 1000))}s`;
  }

  #speed(elapsedMs: number): string[] {
    if (this.#runs === 0 || elapsedMs <= 0) return [];
    const perS = (this.#runs * 1000) / elapsedMs;
    return [perS >= 1 ? `${formatCount(Math.round(perS))}/s` : `${(1 / perS).toFixed(1)}s per run`];
  }

  #left(elapsedMs: number): string[] {
    if (this.#runs === 0 && this.#forMs === undefined) return [];
    const leftMs =
      this.#forMs === undefined
        ? (elapsedMs * (Math.max(this.#runs, this.#total ?? 0) - this.#runs)) / Math.max(1, this.#runs)
        : this.#forMs - elapsedMs;
    return timeLeft(leftMs);
  }
}

/** The progress line of `tutti compare`. Each round has its own bar, because its results decide if another follows. */
export class ComparisonProgress {
  readonly #nowMs: () => number;
  readonly #show: (text: string) => void;
  #round = { number: 0, total: 0, done: 0, startMs: 0 };

  constructor(nowMs: () => number, show: (text: string) => void) {
    this.#nowMs = nowMs;
    this.#show = show;
  }

  readonly startRound = (total: number): void => {
    this.#round = { number: this.#round.number + 1, total, done: 0, startMs: this.#nowMs() };
    this.#show(this.#text());
  };

  readonly addRun = (): void => {
    this.#round.done++;
    this.#show(this.#text());
  };

  #text(): string {
    const { number, total, done, startMs } = this.#round;
    const left = done === 0 ? [] : timeLeft(((this.#nowMs() - startMs) * (total - done)) / done);
    const runs = `${formatCount(done)} of ${pluralize(total, 'run')} in round ${number}`;
    return [barOf(done / total), runs, ...left].join('  ');
  }
}

function barOf(share: number): string {
  return `[${'#'.repeat(Math.floor(share * barWidth)).padEnd(barWidth, '-')}]`;
}

function timeLeft(leftMs: number): string[] {
  return leftMs <= 0 ? [] : [`${shortDuration(Math.ceil(leftMs / 1000) * 1_000_000)} left`];
}

/** A line stays visible for at least this long. */
const minShownMs = 100;

/** The progress line of one run: virtual time, what tutti waits for, events, speed. */
export class RunProgress {
  readonly #nowMs: () => number;
  readonly #show: (text: string) => void;
  /** Speed is measured from the first progress update, to exclude the slow setup of many nodes. */
  #from = { events: 0, atMs: 0 };
  #shownMs = 0;
  #events = Number.POSITIVE_INFINITY;

  constructor(nowMs: () => number, show: (text: string) => void) {
    this.#nowMs = nowMs;
    this.#show = show;
  }

  /** May be called at any rate; most calls print nothing. */
  update({ virtualUs, events, deliveries, waitsFor }: Progress): void {
    const atMs = this.#nowMs();
    const isNewRun = events <= this.#events;
    this.#events = events;
    if (isNewRun) this.#from = { events, atMs };
    else if (atMs - this.#shownMs < minShownMs) return;
    this.#shownMs = atMs;
    const elapsedMs = atMs - this.#from.atMs;
    const speed =
      elapsedMs <= 0 ? '' : `, ${formatCount(Math.round(((events - this.#from.events) * 1000) / elapsedMs))}/s`;
    const counts = [`${pluralize(events, 'event')}${speed}`, pluralize(deliveries, 'delivery', 'deliveries')];
    this.#show([shortDuration(virtualUs), ...(waitsFor ? [`waiting for ${waitsFor()}`] : []), ...counts].join('  '));
  }
}

/** Describes a run that a signal has aborted. With `hasLog`, the user has already seen the programs' output. */
export function interruptionLines(
  { virtualUs, waitsFor, activities, lastOutput }: Progress,
  hasLog: boolean,
): string[] {
  return [
    `at ${shortDuration(virtualUs)} of virtual time${waitsFor ? `, while tutti was waiting for ${waitsFor()}` : ''}`,
    ...(activities?.() ?? []),
    ...lastOutputLines(hasLog ? [] : (lastOutput?.() ?? [])),
  ];
}

export function lastOutputLines(output: Stuck['output']): string[] {
  return output.flatMap(({ node, lines }) => [`last output of ${node}:`, ...lines.map((line) => `  ${line}`)]);
}

/** The smallest failing candidate so far, and ways to reduce it further. */

import { execute } from '../../run/execution.ts';
import type { Execution } from '../../run/index.ts';
import { runOptionsOf } from '../../scenario/loader/prepare.ts';
import type { Simulator, TraceEntry } from '../../simulator/index.ts';
import type { Schedule } from '../../simulator/random/index.ts';
import { countFaultsAndOperations, elementsOf, type ScheduleElement, withoutElements } from './elements.ts';
import type { Candidate, FailingCandidate, TrialRunner } from './trials.ts';

/** A candidate may take twice the events of the best one, plus this many. */
const extraEvents = 500;

export class Shrinker {
  #failing: FailingCandidate;
  /** Cached elements of the failing candidate. */
  #elements: readonly ScheduleElement[] | undefined;
  readonly #trials: TrialRunner;
  readonly #onImprovement: (smaller: FailingCandidate) => void;

  constructor(failing: FailingCandidate, trials: TrialRunner, onImprovement: (smaller: FailingCandidate) => void) {
    this.#failing = failing;
    this.#trials = trials;
    this.#onImprovement = onImprovement;
  }

  get failing(): FailingCandidate {
    return this.#failing;
  }

  get elements(): readonly ScheduleElement[] {
    this.#elements ??= elementsOf(this.#failing.schedule);
    return this.#elements;
  }

  /** Whether the budget of runs is used up. */
  get isOver(): boolean {
    return this.#trials.isOver;
  }

  /** Adopts the candidate if it fails. Missing parts are taken from the best so far. */
  tryCandidate({
    prepared = this.failing.prepared,
    schedule = this.failing.schedule,
    alignedTo,
  }: Partial<Candidate>): boolean {
    return this.#adopt(this.#reproduce({ prepared, schedule, alignedTo }));
  }

  /** Adopts the candidate only if it fails with fewer faults and operations. One with a seed may draw new faults. */
  tryIfShorter(candidate: Candidate): boolean {
    const failing = this.#reproduce(candidate);
    const sizeOf = ({ schedule }: Candidate) => countFaultsAndOperations(schedule);
    return failing !== undefined && sizeOf(failing) < sizeOf(this.#failing) && this.#adopt(failing);
  }

  /** Like `tryCandidate` without a limit on events, which costs more. */
  tryWithoutEventLimit(schedule: Schedule): boolean {
    return this.#adopt(this.#trials.reproduce({ prepared: this.failing.prepared, schedule }, Number.POSITIVE_INFINITY));
  }

  /** Removes the elements together, if the run still fails without them. */
  drop(elements: readonly ScheduleElement[]): boolean {
    if (elements.length === 0) return false;
    return this.tryCandidate({
      schedule: withoutElements(this.failing.schedule, new Set(elements.map(({ name }) => name))),
    });
  }

  /**
   * Removes as many of the chosen elements as possible: first all but the last few, then halves, smaller parts and
   * single elements, from the end of the schedule (delta debugging, Zeller & Hildebrandt 2002, with complements only).
   */
  reduce(isChosen: (element: ScheduleElement) => boolean): void {
    const chosen = () => this.elements.filter(isChosen);
    this.#keepLast(chosen());
    for (let size = Math.max(1, Math.ceil(chosen().length / 2)); ; size = Math.floor(size / 2)) {
      let end = chosen().length;
      while (end > 0 && !this.#trials.isOver) {
        this.drop(chosen().slice(Math.max(0, end - size), end));
        // Removing elements may remove later ones too.
        end = Math.min(end - size, chosen().length);
      }
      if (size <= 1 || this.#trials.isOver) return;
    }
  }

  /** Keeps none, 1, 3, 7 and so on. Most failures need few elements, and runs with few elements are short. */
  #keepLast(chosen: readonly ScheduleElement[]): void {
    for (let kept = 0; kept < chosen.length / 2; kept = 2 * kept + 1) {
      if (this.drop(chosen.slice(0, chosen.length - kept))) return;
    }
  }

  #reproduce(candidate: Candidate): FailingCandidate | undefined {
    return this.#trials.reproduce(candidate, 2 * this.#failing.result.events + extraEvents);
  }

  #adopt(failing: FailingCandidate | undefined): boolean {
    if (failing === undefined) return false;
    if (failing === this.#failing) return true;
    this.#failing = failing;
    this.#elements = undefined;
    this.#onImprovement(failing);
    return true;
  }
}

/** Traces a run until the heal. A stuck run would wait for a long time after that. */
export function traceUntilHeal({ prepared, schedule }: Candidate): {
  readonly execution: Execution;
  readonly entries: readonly TraceEntry[];
} {
  const entries: TraceEntry[] = [];
  let running: Simulator | undefined;
  const record = (entry: TraceEntry) => {
    entries.push(entry);
    if (entry.what === 'heal') running?.stop();
  };
  const execution = execute(
    { ...runOptionsOf(prepared, schedule), keepGoing: false },
    { tracer: { record }, onStart: ({ simulator }) => (running = simulator) },
  );
  return { execution, entries };
}

/**
 * The loop of the shrinker. A pass offers edits of the smallest failing run, and each trial combines the edits that
 * promise the greatest gain. A trial that no longer fails makes its edits more suspect.
 */
import { isOfFault } from '../../simulator/random/index.ts';
import { type Change, candidateOf, type Edit, type Pass } from './edit.ts';
import { isChoice, withoutElements } from './elements.ts';
import { milderValues } from './milder-values.ts';
import { type FailedRemoval, nextRemoval } from './next-removal.ts';
import { removeChoices, removeElements } from './removals.ts';
import { simplifyDetails } from './simpler-schedule.ts';
import { reduceScenario } from './smaller-scenario.ts';
import type { Candidate, FailingRun, Trials } from './trials.ts';

/** A pass ends after this many trials in a row that remove nothing. */
const maxMisses = 30;

/** After this many trials in a row that remove nothing, one trial has a new seed. */
const missesPerSeed = 2;

/** The last steps take about one trial for each element, so they follow only if at most this many are left. */
const fewElements = 64;

export class Shrinker {
  /** The smallest failing run so far. */
  best: FailingRun;
  readonly #trials: Trials;
  readonly #onImprovement: (smaller: FailingRun) => void;
  #seeds = 0;
  #sizeThatNeedsTiming = Number.POSITIVE_INFINITY;

  constructor(first: FailingRun, trials: Trials, onImprovement: (smaller: FailingRun) => void) {
    this.best = first;
    this.#trials = trials;
    this.#onImprovement = onImprovement;
  }

  /** Returns whether each remaining element is known to be needed. */
  run(): boolean {
    for (let isSmaller = true; isSmaller; ) {
      const before = this.best.elements.length;
      this.#reduce(removeElements);
      this.#lowerValues();
      for (const pass of [removeChoices, reduceScenario]) this.#reduce(pass);
      const { length } = this.best.elements;
      if (length <= fewElements) this.#reduce(simplifyDetails);
      isSmaller = length <= fewElements ? this.#removeOneElement() || this.#lowerValues() : length < before;
    }
    return this.best.elements.every(({ name }) => this.verdictWithout(name) !== undefined);
  }

  /** How the smallest run ends without this element. Undefined if that was not tried. */
  verdictWithout(name: string): string | undefined {
    return this.#trials.verdict(this.#without(name));
  }

  /** The values without which the smallest run has passed. Of each kind, the largest. */
  neededValues(): readonly string[] {
    const passes = (change: Change) => {
      const candidate = candidateOf(this.best, [change]);
      return candidate !== undefined && this.#trials.verdict(candidate) === 'passed';
    };
    return this.#milderValues.flatMap((changesOf) => changesOf(this.best).findLast(passes)?.value ?? []);
  }

  #reduce(pass: Pass): void {
    let failed: FailedRemoval[] = [];
    const applied = new Set<string>();
    for (let misses = 0; misses < maxMisses && !this.#trials.isOver; ) {
      const suspects = failed.map((names) => [...names].filter((name) => !applied.has(name)));
      const needed = new Set(suspects.flatMap((names) => (names.length === 1 ? names : [])));
      // A needed edit explains each failed trial that had it, even if the pass has divided that edit since.
      const unexplained = suspects.filter((names) => names.length === 1 || !names.some((name) => needed.has(name)));
      failed = unexplained.map((names) => new Set(names));
      const edits = pass(this.best, needed).filter(({ name }) => !applied.has(name));
      const chosen = nextRemoval(edits, failed);
      if (chosen.length === 0) return;
      if (this.#tryDefaultTiming(chosen) || this.#try(chosen)) {
        for (const { name } of chosen) applied.add(name);
        misses = 0;
        continue;
      }
      failed.push(new Set(chosen.map(({ name }) => name)));
      if (++misses % missesPerSeed === 0 && pass === removeElements && this.#tryNewSeed(nextRemoval(edits, []))) {
        // The failed trials were about another instance of the race.
        failed = [];
        applied.clear();
        misses = 0;
      }
    }
  }

  /** Returns whether any value is lower now. */
  #lowerValues(): boolean {
    const before = this.best;
    for (const changesOf of this.#milderValues) changesOf(this.best).some((change) => this.#try([change]));
    return this.best !== before;
  }

  /** Only programs have extreme values. */
  get #milderValues(): typeof milderValues {
    return this.best.prepared.scenario.programs === undefined ? [] : milderValues;
  }

  #try(edits: readonly Change[]): boolean {
    const candidate = candidateOf(this.best, edits);
    return candidate !== undefined && this.#adopt(this.#trials.reproduce(candidate));
  }

  /** Most failures need none of their random choices. If one does, it may not need them once it is half as large. */
  #tryDefaultTiming(edits: readonly Edit[]): boolean {
    const removes = this.best.elements.filter(isChoice).map(({ name }) => name);
    if (removes.length === 0 || 2 * sizeOf(this.best) >= this.#sizeThatNeedsTiming) return false;
    this.#sizeThatNeedsTiming = sizeOf(this.best);
    return this.#try([...edits, { removes }]);
  }

  /**
   * One instance of a race may need many messages and faults by coincidence, so that none can be removed. If the race
   * is frequent, other timing shows it with fewer.
   */
  #tryNewSeed(edits: readonly Edit[]): boolean {
    const candidate = candidateOf(this.best, edits);
    if (candidate === undefined || !this.best.elements.some(isChoice)) return false;
    const { schedule } = candidate;
    const overrides = schedule.overrides.filter(({ decision }) => isOfFault(decision));
    const base = { seed: String(++this.#seeds) };
    const other = this.#trials.reproduce({ ...candidate, schedule: { ...schedule, base, overrides } });
    // The seed may have drawn new faults.
    return other !== undefined && sizeOf(other) < sizeOf(this.best) && this.#adopt(other);
  }

  /** Earlier trials were about a larger run, so they do not prove that an element is still needed. */
  #removeOneElement(): boolean {
    return this.best.elements.some(({ name }) => this.#adopt(this.#trials.reproduce(this.#without(name))));
  }

  #without(name: string): Candidate {
    return { prepared: this.best.prepared, schedule: withoutElements(this.best.schedule, new Set([name])) };
  }

  #adopt(run: FailingRun | undefined): boolean {
    if (run === undefined) return false;
    this.best = run;
    this.#onImprovement(run);
    return true;
  }
}

function sizeOf({ elements }: FailingRun): number {
  return elements.filter((element) => !isChoice(element)).length;
}

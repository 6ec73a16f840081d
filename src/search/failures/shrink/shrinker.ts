/**
 * The shrinker's main loop. Each pass proposes edits of the smallest failing run, and each trial run combines the edits
 * with the greatest expected gain. If a trial no longer fails, its edits are less likely to be chosen again.
 */
import { isOfFault } from '../../../simulator/random/index.ts';
import { type Change, candidateOf, type Edit, type Pass } from './edit.ts';
import { isChoice, sizeOf, withoutElements } from './elements.ts';
import { milderValues } from './milder-values.ts';
import { type FailedRemoval, nextRemoval } from './next-removal.ts';
import { removeChoices, removeElements } from './removals.ts';
import { simplifyDetails } from './simpler-schedule.ts';
import { reduceScenario } from './smaller-scenario.ts';
import type { Candidate, FailingRun, Trials } from './trials.ts';

/** A pass ends after this many trials in a row that remove nothing. */
const maxMisses = 30;

/** The pass `removeElements` tries a new seed each time that this many more trials in a row have removed nothing. */
const missesPerSeed = 2;

/** The final passes take about one trial per element, so they run only if at most this many elements are left. */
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

  /**
   * Describes the extreme values that the shrunk failure needs. For example, if the run passes once its messages are
   * cut to 1000 bytes, but not 10000, it needs `a text above 1000 bytes`.
   */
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
      // A set of edits that made the failure disappear says nothing more if one of these edits does so on its own.
      // Forget such sets, even if the pass has since split that edit into smaller ones.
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
        // The new seed hits the race in a different place, so the earlier results no longer apply.
        failed = [];
        applied.clear();
        misses = 0;
      }
    }
  }

  /** Tries to reduce extreme values, such as huge messages or long outages. Returns whether any was reduced. */
  #lowerValues(): boolean {
    const before = this.best;
    for (const changesOf of this.#milderValues) changesOf(this.best).some((change) => this.#try([change]));
    return this.best !== before;
  }

  /** Extreme values occur only in scenarios that run programs, not in those that run a protocol. */
  get #milderValues(): typeof milderValues {
    return this.best.prepared.scenario.programs === undefined ? [] : milderValues;
  }

  #try(edits: readonly Change[]): boolean {
    const candidate = candidateOf(this.best, edits);
    return candidate !== undefined && this.#adopt(this.#trials.reproduce(candidate));
  }

  /**
   * Tries the edits with all random choices reset to their defaults, because most failures need none of them. If the
   * failure disappears, the next attempt waits until the run has shrunk to less than half its size.
   */
  #tryDefaultTiming(edits: readonly Edit[]): boolean {
    const removes = this.best.elements.filter(isChoice).map(({ name }) => name);
    if (removes.length === 0 || 2 * sizeOf(this.best.elements) >= this.#sizeThatNeedsTiming) return false;
    this.#sizeThatNeedsTiming = sizeOf(this.best.elements);
    return this.#try([...edits, { removes }]);
  }

  /**
   * Tries the edits with a new seed. With the current timing, a race may depend on many messages and faults by
   * coincidence, so that none can be removed. If the race is frequent, another seed can trigger it with fewer.
   */
  #tryNewSeed(edits: readonly Edit[]): boolean {
    const candidate = candidateOf(this.best, edits);
    if (candidate === undefined || !this.best.elements.some(isChoice)) return false;
    const { schedule } = candidate;
    const overrides = schedule.overrides.filter(({ decision }) => isOfFault(decision));
    const base = { seed: String(++this.#seeds) };
    const other = this.#trials.reproduce({ ...candidate, schedule: { ...schedule, base, overrides } });
    // Check that the run is really smaller, because the new seed may have added random faults such as packet losses.
    return other !== undefined && sizeOf(other.elements) < sizeOf(this.best.elements) && this.#adopt(other);
  }

  /**
   * Tries to remove each element alone. Earlier trials used a larger run, so they do not prove that it is still needed.
   */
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

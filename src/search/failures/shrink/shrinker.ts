/**
 * The shrinker's main loop. Each pass proposes edits of the simplest failing case, and each candidate combines the
 * edits with the greatest expected gain. If a candidate no longer fails, its edits are less likely to be chosen again.
 */
import { isDeepStrictEqual } from 'node:util';
import { assert } from '../../../base/assert.ts';
import type { Needs } from '../../../run/evidence.ts';
import { type Case, isRecordedFault, isRecordedOperation } from '../../../scenario/index.ts';
import type { CandidateRunner, FailingRun, ShrinkCandidate } from './candidate-runner.ts';
import { withoutHolds, withoutSkew } from './defaults.ts';
import { combined, type Edit, recordedFaultsOf, withTimingOf } from './edit.ts';
import { isChoice, withoutElements } from './elements.ts';
import { isSimpler, sizeOf } from './measure.ts';
import { milderValues } from './milder-values.ts';
import { type FailedRemoval, nextRemoval } from './next-removal.ts';
import type { Pass } from './pass.ts';
import { removal, removeChoices, removeElements } from './removals.ts';
import { simplifyDetails } from './simpler-details.ts';
import { reduceCluster, resetSettings } from './smaller-cluster.ts';

/** A pass ends after this many candidates in a row that remove nothing. */
const maxMisses = 30;

/** A new seed is tried each time that this many more candidates in a row have removed nothing. */
const missesPerSeed = 2;

/** The final passes take about one candidate per element, so they run only if at most this many elements are left. */
const fewElements = 64;

export class Shrinker {
  #best: FailingRun;
  readonly #runner: CandidateRunner;
  readonly #onImprovement: (simpler: FailingRun) => void;
  #seeds = 0;
  #sizeThatNeedsTiming = Number.POSITIVE_INFINITY;

  constructor(first: FailingRun, runner: CandidateRunner, onImprovement: (simpler: FailingRun) => void) {
    this.#best = first;
    this.#runner = runner;
    this.#onImprovement = onImprovement;
  }

  /** The simplest failing run so far. */
  get best(): FailingRun {
    return this.#best;
  }

  /** Adopts the run if its case is simpler than the best one. Returns whether it has. */
  consider(run: FailingRun | undefined): boolean {
    if (run === undefined) return false;
    // A seed hides the faults of packets and disks, so a case with a seed is compared with its like.
    const comparable = this.#best.case.seed === undefined ? run.case : run.seededCase;
    if (!isSimpler(run.system, comparable, this.#best.case)) return false;
    assert(isRecorded(run.case), 'a shrunk case has only recorded steps');
    this.#best = run;
    this.#onImprovement(run);
    return true;
  }

  /** Returns whether each remaining element is known to be needed. */
  run(): boolean {
    for (let mayGainMore = true; mayGainMore;) {
      const before = this.#best;
      this.#reduce(removeElements);
      this.#lowerValues();
      for (const pass of [resetSettings, removeChoices, reduceCluster]) this.#reduce(pass);
      const isSmall = this.#best.elements.length <= fewElements;
      if (isSmall) this.#reduce(simplifyDetails);
      mayGainMore = isSmall ? this.#removeOneElement() || this.#lowerValues() : this.#best !== before;
    }
    this.#runner.beyondBudget(() => this.#removeSuspects());
    return this.#best.elements.every(({ name }) => this.verdictWithout(name) !== undefined);
  }

  /** How the simplest run ends without this element. Undefined if that was not tried. */
  verdictWithout(name: string): string | undefined {
    return this.#runner.verdict(this.#without(name));
  }

  /**
   * Describes the extreme values that the shrunk failure needs. For example, if the run passes once its messages are
   * cut to 1000 bytes, but not 10000, it needs `a text above 1000 bytes`.
   */
  neededValues(): readonly string[] {
    const passes = (edit: Edit) => this.#runner.verdict(this.#candidateOf(edit)) === 'passed';
    return this.#milderValues.flatMap(
      (valuesOf) => valuesOf(this.#best).findLast(({ edit }) => passes(edit))?.value ?? [],
    );
  }

  /** Undefined if no run has shown that the simplest case needs its holds, or the skew of its clocks. */
  needs(): Needs | undefined {
    const { case: best } = this.#best;
    const passes = (edit: Edit) => this.#runner.verdict({ case: edit(best) }) === 'passed';
    const needs: Needs = {
      ...(passes(withoutHolds) && { holds: true }),
      ...(passes(withoutSkew) && { skewUs: best.clocks.skewUs }),
    };
    return Object.keys(needs).length === 0 ? undefined : needs;
  }

  /** A block names a race or a skew only if the simplest case passes without it, so these runs come last. */
  #removeSuspects(): void {
    const isNeedless = (edit: Edit) => {
      const edited = edit(this.#best.case);
      return !isDeepStrictEqual(edited, this.#best.case) && this.consider(this.#runner.reproduce({ case: edited }));
    };
    if (isNeedless(withoutHolds) || isNeedless(withoutSkew)) this.#removeSuspects();
  }

  #reduce(pass: Pass): void {
    let failed: FailedRemoval[] = [];
    const applied = new Set<string>();
    for (let misses = 0; misses < maxMisses && !this.#runner.isOver;) {
      const suspects = failed.map((names) => [...names].filter((name) => !applied.has(name)));
      const needed = new Set(suspects.flatMap((names) => (names.length === 1 ? names : [])));
      // A set of edits that made the failure disappear says nothing more if one of these edits does so on its own.
      // Forget such sets, even if the pass has since split that edit into smaller ones.
      const unexplained = suspects.filter((names) => names.length === 1 || !names.some((name) => needed.has(name)));
      failed = unexplained.map((names) => new Set(names));
      const proposals = pass(this.#best, needed);
      const parts = proposals.flatMap((proposal) => proposal.parts).filter(({ name }) => !applied.has(name));
      const chosen = nextRemoval(parts, failed);
      if (chosen.length === 0) return;
      const edit = combined(proposals, chosen);
      const run = this.#runWithDefaultTiming(edit) ?? this.#runWith(edit);
      if (run !== undefined) {
        // An edit may keep the failure and gain nothing. It is done all the same.
        this.consider(run);
        for (const { name } of chosen) applied.add(name);
        misses = 0;
        continue;
      }
      failed.push(new Set(chosen.map(({ name }) => name)));
      if (++misses % missesPerSeed === 0 && this.#tryNewSeed(combined(proposals, nextRemoval(parts, [])))) {
        // The new seed hits the race in a different place, so the earlier results no longer apply.
        failed = [];
        applied.clear();
        misses = 0;
      }
    }
  }

  /** Tries to reduce extreme values, such as huge messages or long outages. Returns whether any was reduced. */
  #lowerValues(): boolean {
    const before = this.#best;
    for (const valuesOf of this.#milderValues)
      valuesOf(this.#best).some(({ edit }) => this.consider(this.#runWith(edit)));
    return this.#best !== before;
  }

  /** Only a test plan generates extreme values. */
  get #milderValues(): typeof milderValues {
    return this.#best.system.code.cost.needsPlan ? milderValues : [];
  }

  /**
   * Tries the edit with all random choices reset to their defaults, because most failures need none of them. If the
   * failure disappears, the next attempt waits until the run has shrunk to less than half its size.
   */
  #runWithDefaultTiming(edit: Edit): FailingRun | undefined {
    const choices = new Set(this.#best.elements.filter(isChoice).map(({ name }) => name));
    const size = sizeOf(this.#best.case);
    if (choices.size === 0 || 2 * size >= this.#sizeThatNeedsTiming) return undefined;
    this.#sizeThatNeedsTiming = size;
    return this.#runWith((given) => edit(removal(this.#best, choices)(given)));
  }

  /**
   * Tries the edit with a new seed. With the current timing, a race may depend on many messages and faults by
   * coincidence, so that none can be removed. If the race is frequent, another seed can trigger it with fewer.
   */
  #tryNewSeed(edit: Edit): boolean {
    const { case: best, elements } = this.#best;
    const edited = edit(best);
    // A new seed brings new pins. Only a removed fault or operation outweighs them.
    if (!elements.some(isChoice) || sizeOf(edited) >= sizeOf(best)) return false;
    return this.consider(this.#runWith(() => withTimingOf(String(++this.#seeds))(edited)));
  }

  /**
   * Tries to remove each element alone. Earlier candidates used a larger run, so they do not prove that it is still
   * needed.
   */
  #removeOneElement(): boolean {
    return this.#best.elements.some(({ name }) => this.consider(this.#runner.reproduce(this.#without(name))));
  }

  #without(name: string): ShrinkCandidate {
    return { case: withoutElements(this.#best.case, new Set([name])) };
  }

  #runWith(edit: Edit): FailingRun | undefined {
    return this.#runner.reproduce(this.#candidateOf(edit));
  }

  /** The remaining elements keep their timing, because most bugs are races. */
  #candidateOf(edit: Edit): ShrinkCandidate {
    const edited = edit(this.#best.case);
    return { case: edited, alignedTo: hasShiftingIds(edited) ? this.#best.occurrences : undefined };
  }
}

function isRecorded({ faults, operations, tests }: Case): boolean {
  return faults.every(isRecordedFault) && operations.every(isRecordedOperation) && tests.length === 0;
}

/** Whether the case refers to packets, disk operations or events by counters, which shift in a smaller run. */
function hasShiftingIds(given: Case): boolean {
  return given.pins.length > 0 || recordedFaultsOf(given).some(({ timing }) => 'after' in timing.when);
}

/** Turns the shrinker's runs into failures, as long as their cases fit into a file. */

import { defined } from '../../../base/assert.ts';
import type { Case } from '../../../scenario/index.ts';
import type { PreparedScenario } from '../../load/prepare.ts';
import { changesSinceRecording } from '../changes.ts';
import {
  type Counterexample,
  type CounterexampleElement,
  type Failure,
  failureOfRun,
  type RunRecord,
} from '../failure.ts';
import type { CandidateRunner, FailingRun } from './candidate-runner.ts';
import { describeElements } from './describe-elements.ts';
import { type CaseElement, elementsOf, exactTiming, isChoice } from './elements.ts';
import type { Shrinker } from './shrinker.ts';

/** A saved case lists at most this many actions and pins, or as many as the given case. Each takes about 200 bytes. */
export const maxListed = 1_000;

/** The smallest failure so far. */
export interface ShrinkProgress {
  /** The number of remaining faults and operations, plus one if other random choices, such as latencies, remain. */
  readonly elements: number;
  readonly choices: number;
  readonly events: number;
  readonly runs: number;
  /** Returns the current failure, which can be saved, replayed and shrunk further. */
  failure(): Failure;
}

/** A run, and the case that a file has for it. */
interface SavableRun {
  readonly run: FailingRun;
  readonly case: Case;
}

export class Results {
  readonly #system: PreparedScenario;
  readonly #given: Failure;
  readonly #runner: Pick<CandidateRunner, 'runs'>;
  readonly #onProgress: ((progress: ShrinkProgress) => void) | undefined;
  #sizeBeforeShrinking: number | undefined;
  /** Undefined until a simpler case fits into a file. */
  #latest: SavableRun | undefined;
  #needs: Pick<Effort, 'values' | 'needs' | 'verdictWithout'> = {};

  constructor(
    system: PreparedScenario,
    given: Failure,
    runner: Pick<CandidateRunner, 'runs'>,
    onProgress: ((progress: ShrinkProgress) => void) | undefined,
  ) {
    this.#system = system;
    this.#given = given;
    this.#runner = runner;
    this.#onProgress = onProgress;
    this.#sizeBeforeShrinking = given.counterexample?.sizeBeforeShrinking;
  }

  /** Only the first call counts. */
  startAt(first: FailingRun): void {
    this.#sizeBeforeShrinking ??= reportedElementsOf(first.elements).length;
  }

  /** `run` is simpler than all earlier ones. */
  add(run: FailingRun): void {
    this.startAt(run);
    const saved = savable(run, this.#given);
    if (saved === undefined) return;
    this.#latest = saved;
    this.#onProgress?.({
      elements: reportedElementsOf(run.elements).length,
      choices: run.elements.filter(isChoice).length,
      events: run.result.events,
      runs: this.#runner.runs,
      failure: () => this.#failureOf(saved),
    });
  }

  /** Notes what the best case needs. A minimal case is a result even if shrinking has removed nothing. */
  finish(shrinker: Shrinker, isMinimal: boolean): void {
    const { best } = shrinker;
    const saved = savable(best, this.#given);
    if (saved?.case !== best.case) return;
    const values = shrinker.neededValues();
    const needs = shrinker.needs();
    if (isMinimal || needs !== undefined) this.#latest = saved;
    this.#needs = {
      ...(values.length > 0 && { values }),
      ...(needs && { needs }),
      ...(isMinimal && { verdictWithout: (name) => shrinker.verdictWithout(name) }),
    };
  }

  /** Replaces the result with another run of its case. If that run does not fail, there is no result. */
  repeat(reproduce: (saved: Case) => FailingRun | undefined): void {
    const run = this.#latest && reproduce(this.#latest.case);
    this.#latest = run && savable(run, this.#given);
  }

  /** Without a result, returns the given failure, and no run. */
  final(): { readonly failure: Failure; readonly run?: FailingRun } {
    const latest = this.#latest;
    return latest === undefined ? { failure: this.#given } : { failure: this.#failureOf(latest), run: latest.run };
  }

  #failureOf(saved: SavableRun): Failure {
    const sizeBeforeShrinking = defined(this.#sizeBeforeShrinking, 'the size of the first run');
    const needs = saved === this.#latest ? this.#needs : {};
    return shrunkFailureOf(this.#system, saved, this.#given, {
      sizeBeforeShrinking,
      runs: this.#runner.runs,
      ...needs,
    });
  }
}

/** Prefers pins to a seed, because they show what the failure needs. Undefined if neither fits. */
function savable(run: FailingRun, given: Failure): SavableRun | undefined {
  const listedIn = ({ operations, faults, pins }: Case) => operations.length + faults.length + pins.length;
  const limit = Math.max(maxListed, listedIn(given.case));
  const fitting = [run.case, run.seededCase].find((each) => listedIn(each) <= limit);
  return fitting && { run, case: fitting };
}

/** The elements as a report counts them: one element stands for all random choices. */
function reportedElementsOf(all: readonly CaseElement[]): readonly CaseElement[] {
  return all.some(isChoice) ? [...all.filter((element) => !isChoice(element)), exactTiming] : all;
}

interface Effort extends Pick<Counterexample, 'sizeBeforeShrinking' | 'runs' | 'values' | 'needs'> {
  /** Returns how the run ends without a given element. Undefined unless every element is known to be needed. */
  readonly verdictWithout?: ((name: string) => string | undefined) | undefined;
}

function shrunkFailureOf(system: PreparedScenario, saved: SavableRun, original: Failure, effort: Effort): Failure {
  const { run } = saved;
  const { attack, sharedRunDigest, bisection } = original;
  // Keep `checkpoints` as the last key in the failure file.
  const { checkpoints, ...fields } = failureOfRun(system, saved.case, run, run.violation);
  // Keep the original run's file hashes, because it may have read more files. Drop them if the code has changed since.
  const isSameCode = !changesSinceRecording(original, system).isCodeChanged;
  const files = isSameCode && original.files ? { ...original.files, ...fields.files } : fields.files;
  const folders = isSameCode && original.folders ? { ...original.folders, ...fields.folders } : fields.folders;
  return {
    ...fields,
    // The run may have had a live adversary. The saved case has its faults in any event.
    case: saved.case,
    ...(files && { files }),
    ...(folders && { folders }),
    counterexample: counterexampleOf(saved, effort),
    ...(bisection && isSameCode && { bisection }),
    found: original.found ?? recordedRunOf(original),
    ...(attack && { attack }),
    ...(sharedRunDigest && { sharedRunDigest }),
    ...(checkpoints && { checkpoints }),
  };
}

function counterexampleOf({ run, case: saved }: SavableRun, { verdictWithout, ...effort }: Effort): Counterexample {
  const describe = describeElements(run);
  const isMinimal = verdictWithout !== undefined;
  const reported = reportedElementsOf(elementsOf(saved));
  const elements = (isMinimal ? run.elements : reported).map((element): CounterexampleElement => {
    const resultWithout = verdictWithout?.(element.name);
    return {
      kind: element.kind,
      description: describe(element),
      ...(element.category === 'broadcast' && { isMessage: true }),
      ...(resultWithout !== undefined && { resultWithout }),
    };
  });
  const size = reported.length;
  return { elements, ...(size !== elements.length && { size }), ...effort, isMinimal };
}

export function recordedRunOf(failure: Failure): RunRecord {
  const { finding, otherKeys, injectedRules, cluster, stoppedAt, events, cutOffEvent, digest } = failure;
  return {
    case: failure.case,
    finding,
    ...(otherKeys && { otherKeys }),
    ...(injectedRules && { injectedRules }),
    ...(cluster && { cluster }),
    ...(stoppedAt && { stoppedAt }),
    ...(events !== undefined && { events }),
    ...(cutOffEvent !== undefined && { cutOffEvent }),
    ...(digest !== undefined && { digest }),
  };
}

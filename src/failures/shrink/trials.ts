/**
 * Runs candidates up to their first violation, accepts those that fail like the original, and caches the results. A
 * candidate with a changed scenario is also run without faults and operations. If it fails then, and the original
 * scenario does not fail that way, it shows another bug and is rejected.
 */

import { createHash } from 'node:crypto';
import { getOrCreate } from '../../contract/maps.ts';
import {
  type Execution,
  materializeExecution,
  type RunResult,
  runWithDetails,
  SetupError,
  signatureOf,
} from '../../run/index.ts';
import { type PreparedScenario, runOptionsOf } from '../../scenario/loader/prepare.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { type Decision, faultName, idOf, type Schedule } from '../../simulator/random/index.ts';
import type { Deadline } from '../deadline.ts';
import { type Failure, type FailureViolation, lastEventOf, violationOf } from '../failure.ts';
import { elementOf, operationName } from './elements.ts';
import { kindOfFailure, stuckCauseOf } from './failure-kind.ts';
import { Alignment, type Occurrences } from './programs/alignment.ts';

/** A run to try: a scenario and a schedule. */
export interface Candidate {
  readonly prepared: PreparedScenario;
  readonly schedule: Schedule;
  /** The run whose ids the schedule uses. `Alignment` matches them by time. Default: ids match only if equal. */
  readonly alignedTo?: Occurrences | undefined;
}

/** All events of a run. */
export interface Trace {
  readonly execution: Execution;
  readonly entries: readonly TraceEntry[];
  readonly occurrences: Occurrences;
}

/** A candidate that fails like the original. Its schedule contains only decisions that the run used. */
export interface FailingCandidate extends Candidate {
  readonly result: RunResult;
  /** By the id of each pattern in the schedule, the decisions that it matched, in order. */
  readonly patternMatches: ReadonlyMap<string, readonly Decision[]>;
  /** When each element first takes effect, by its name. Counts from the start of the workload. */
  readonly timesUs: ReadonlyMap<string, number>;
  /** Only with the option `tracesRuns`. */
  readonly trace?: Trace | undefined;
}

export interface TrialRunner {
  /** Whether the budget of runs is used up. */
  readonly isOver: boolean;
  /** Undefined unless the candidate fails like the original within `maxEvents`. */
  reproduce(candidate: Candidate, maxEvents: number): FailingCandidate | undefined;
}

/** A run with more than this factor times the events of the first failure, plus `endlessEvents`, counts as endless. */
const endlessFactor = 20;
const endlessEvents = 100_000;

/** The budget of events for all runs together: about 40 seconds of processor time. */
const maxTotalEvents = 4_000_000;
/** The budget is raised, if needed, to allow this many runs as long as the original. */
const minFullRuns = 20;

/** No faults and no operations, and every decision has its fault-free default. Only the probes remain. */
const emptySchedule: Schedule = { base: 'defaults', overrides: [], operations: [], faults: [], healAtUs: 0 };

export interface TrialLimits {
  /** Discards the trial in progress and ends shrinking, though never before the first run is complete. */
  readonly deadline?: Deadline | undefined;
  /** Called periodically during every run, with the number of runs so far. An exception ends shrinking. */
  readonly onRunProgress?: ((runs: number) => void) | undefined;
}

class TrialAborted extends Error {}

interface TrialOptions extends TrialLimits {
  readonly runs: number;
  readonly tracesRuns?: boolean;
  /** The runs of an earlier attempt to shrink this failure. */
  readonly runsBefore?: number;
  /**
   * A shorter time to recover after the faults than the scenario's `heal.within`. The caller must confirm the result
   * with the scenario's own limit.
   */
  readonly healWithinUs?: number | undefined;
}

export class Trials implements TrialRunner {
  runs: number;
  /** Events of all runs together. */
  events = 0;
  readonly limits: TrialLimits;
  readonly #signature: string;
  /** What a candidate's failure must match: the rule, the symptom, the node's role, and any exception. */
  readonly #kind: string;
  /** The first failure that was reproduced: as it was found, or in a smaller cluster if that run is too long. */
  #original: (Candidate & { readonly isAboutProbe: boolean; readonly cause: string | undefined }) | undefined;
  /** The latest failing candidate. Many passes of the shrinker change nothing, and need no run. */
  #latest: { readonly name: string; readonly failing: FailingCandidate } | undefined;
  readonly #runsBefore: number;
  readonly #healWithinUs: number | undefined;
  readonly #tracesRuns: boolean;
  readonly #maxRuns: number;
  readonly #maxEvents: number;
  #runLimit: number;
  #totalEventLimit: number;
  /** The most events of a single run. Ends runs that seem endless. */
  #eventLimit = Number.POSITIVE_INFINITY;
  /**
   * How the runs of rejected candidates ended. The key is the candidate's hash, plus `maxEvents` if a longer run might
   * end differently.
   */
  readonly #verdicts = new Map<string, string>();
  /** By scenario, the kind of its failure without faults and operations. */
  readonly #faultFreeKinds = new Map<string, string | undefined>();

  constructor(failure: Failure, options: TrialOptions) {
    this.#runsBefore = options.runsBefore ?? 0;
    this.runs = this.#runsBefore;
    this.#healWithinUs = options.healWithinUs;
    this.#tracesRuns = options.tracesRuns ?? false;
    this.#signature = failure.violation.signature;
    this.#kind = kindOfFailure(failure.violation);
    this.#maxRuns = options.runs;
    this.#runLimit = options.runs;
    this.#maxEvents = Math.max(maxTotalEvents, minFullRuns * lastEventOf(failure));
    this.#totalEventLimit = this.#maxEvents;
    this.limits = options;
  }

  /** The first run is always allowed, because without it there is no result. */
  get isOver(): boolean {
    const isUsedUp = this.runs >= this.#runLimit || this.events >= this.#totalEventLimit;
    return (isUsedUp || this.limits.deadline?.hasPassed === true) && this.runs > this.#runsBefore;
  }

  /** Allows this many more runs, and this fraction of all events, within the total budget. */
  allow(runs: number, fractionOfEvents: number): void {
    this.#runLimit = Math.min(this.#maxRuns, this.runs + runs);
    this.#totalEventLimit = Math.min(this.#maxEvents, this.events + fractionOfEvents * this.#maxEvents);
  }

  reproduce(candidate: Candidate, maxEvents: number): FailingCandidate | undefined {
    if (this.isOver) return undefined;
    try {
      return this.#reproduce(candidate, maxEvents);
    } catch (error) {
      if (error instanceof TrialAborted) return undefined;
      throw error;
    }
  }

  readonly #onProgress = (): void => {
    this.limits.onRunProgress?.(this.runs);
    if (this.#original !== undefined && this.limits.deadline?.hasPassed) throw new TrialAborted();
  };

  #reproduce(candidate: Candidate, maxEvents: number): FailingCandidate | undefined {
    const name = hashOf(candidate);
    if (name === this.#latest?.name) return this.#latest.failing;
    if (this.#verdicts.has(name) || this.#verdicts.has(`${name} ${maxEvents}`)) return undefined;
    const { prepared } = candidate;
    // Recording decisions doubles the run time of a protocol, and most candidates do not fail. So only failing ones run
    // again. Runs that are slow anyway record at once: traced ones, and those with an endless loop, which wait for a
    // limit of real time (`handlerMs`).
    const recordDecisions = prepared.handlerMs !== undefined || this.#tracesRuns;
    const options = { maxEvents: Math.min(maxEvents, this.#eventLimit), healWithinUs: this.#healWithinUs };
    const tried = this.#run(candidate, { ...options, recordDecisions });
    if (tried === undefined || !this.#isSameFailure(tried, candidate)) {
      this.#reject(candidate, name, tried, maxEvents);
      return undefined;
    }
    const recorded = recordDecisions
      ? tried
      : executeCandidate(candidate, { ...options, recordDecisions: true }, this.#onProgress);
    const { result, execution } = recorded ?? tried;
    this.#eventLimit = Math.min(this.#eventLimit, endlessFactor * result.events + endlessEvents);
    // Lists the faults, operations and decisions of this run, so that it needs no seed.
    const schedule = materializeExecution(execution);
    const violation = violationOfTrial(tried);
    const cause = stuckCauseOf(tried.result, tried.execution);
    this.#original ??= { prepared, schedule, cause, isAboutProbe: violation?.isAboutProbes === true };
    const failing = {
      prepared,
      schedule,
      result,
      patternMatches: patternMatchesOf(execution),
      timesUs: timesOf(execution, schedule),
      trace: tried.trace,
    };
    this.#latest = { name: hashOf(failing), failing };
    return failing;
  }

  /** Caches the verdict. If a limit of the shrinker may have caused it, it is cached for that limit only. */
  #reject(candidate: Candidate, name: string, tried: TrialRun | undefined, maxEvents: number): void {
    const mayNeedMoreTime = this.#healWithinUs !== undefined && verdictOf(tried) !== 'held';
    const isFinal = maxEvents === Number.POSITIVE_INFINITY && this.#original !== undefined;
    const options = { maxEvents: this.#eventLimit, healWithinUs: undefined };
    const verdict = verdictOf(mayNeedMoreTime && isFinal ? this.#run(candidate, options) : tried);
    const isLimited = !isFinal && (mayNeedMoreTime || tried?.isCutShort);
    const key = isLimited ? `${name} ${maxEvents}` : name;
    this.#verdicts.set(key, verdict === this.#signature ? `another ${verdict}` : verdict);
  }

  /** Whether the run shows the bug that was found, as far as the violation shows. */
  #isSameFailure(tried: TrialRun, candidate: Candidate): boolean {
    const violation = violationOfTrial(tried);
    if (violation === undefined || kindOfFailure(violation) !== this.#kind) return false;
    if (this.#original === undefined) return true;
    const original = this.#original;
    // A candidate that fails without a timeout has no cause to compare.
    const cause = stuckCauseOf(tried.result, tried.execution) ?? original.cause;
    if (original.cause !== undefined && cause !== original.cause) return false;
    // The candidate may fail on a probe where the original failed on a message of the workload. That is the same bug
    // only if the original scenario also fails this way with probes alone.
    const isOtherMessage = violation.isAboutProbes === true && !original.isAboutProbe;
    if (isOtherMessage && this.#faultFreeKind(original) !== this.#kind) return false;
    if (candidate.prepared.data === original.prepared.data) return true;
    const faultFreeKind = this.#faultFreeKind(candidate);
    return faultFreeKind === undefined || faultFreeKind === this.#faultFreeKind(original);
  }

  /** The kind of failure of the candidate's scenario without faults and operations. Undefined if it holds. */
  #faultFreeKind({ prepared }: Candidate): string | undefined {
    const faultFree = { prepared, schedule: emptySchedule };
    const name = hashOf(faultFree);
    if (!this.#faultFreeKinds.has(name)) {
      const tried = this.#run(faultFree, { maxEvents: endlessEvents, healWithinUs: this.#healWithinUs });
      const violation = tried && violationOfTrial(tried);
      this.#faultFreeKinds.set(name, violation && kindOfFailure(violation));
    }
    return this.#faultFreeKinds.get(name);
  }

  #run(candidate: Candidate, options: ExecuteOptions): TrialRun | undefined {
    const tried = executeCandidate(candidate, { ...options, isTraced: this.#tracesRuns }, this.#onProgress);
    this.runs++;
    this.events += tried?.result.events ?? 0;
    return tried;
  }

  /**
   * `held`, `cannot be run`, `runs too long`, or a signature. The original's signature has the prefix `another`.
   * Undefined if the candidate was not rejected, or was tried only with a lower limit.
   */
  verdict(candidate: Candidate): string | undefined {
    return this.#verdicts.get(hashOf(candidate));
  }
}

interface TrialRun {
  readonly result: RunResult;
  readonly execution: Execution;
  /** Whether a limit of this file ended the run. It has not failed then. */
  readonly isCutShort: boolean;
  readonly trace: Trace | undefined;
}

interface ExecuteOptions {
  readonly maxEvents: number;
  readonly healWithinUs: number | undefined;
  readonly recordDecisions?: boolean;
  readonly isTraced?: boolean;
}

/** Undefined if scenario, protocol and schedule do not fit each other. */
function executeCandidate(
  { prepared, schedule, alignedTo }: Candidate,
  { maxEvents, healWithinUs, recordDecisions = false, isTraced }: ExecuteOptions,
  onProgress: () => void,
): TrialRun | undefined {
  const runOptions = runOptionsOf(prepared, schedule);
  const { limits, heal } = runOptions.scenario;
  const bounded = { ...limits, events: Math.min(limits.events, maxEvents) };
  const scenario = {
    ...runOptions.scenario,
    limits: bounded,
    heal: { ...heal, withinUs: healWithinUs ?? heal.withinUs },
  };
  const entries: TraceEntry[] = [];
  const { occurrences, translateAt } = new Alignment(alignedTo);
  const tracing = isTraced
    ? { translateAt, tracer: { record: (entry: TraceEntry) => entries.push(entry) } }
    : undefined;
  try {
    const { result, execution } = runWithDetails(
      { ...runOptions, scenario, keepGoing: false, onProgress },
      { recordDecisions, ...tracing },
    );
    const isCutShort = execution.end === 'events' && bounded.events < limits.events;
    return { result, execution, isCutShort, trace: tracing && { execution, entries, occurrences } };
  } catch (error) {
    if (error instanceof SetupError) return undefined;
    throw error;
  }
}

function violationOfTrial({ result, execution, isCutShort }: TrialRun): FailureViolation | undefined {
  return isCutShort ? undefined : violationOf(result, execution.simulator);
}

function patternMatchesOf({ simulator }: Execution): FailingCandidate['patternMatches'] {
  const matches = new Map<string, Decision[]>();
  for (const { decision, pattern } of simulator.decisions.recorded ?? []) {
    if (pattern !== undefined) getOrCreate(matches, idOf(pattern), () => []).push(decision);
  }
  return matches;
}

function timesOf(
  { simulator, nemesis, phases, requests }: Execution,
  { operations = [] }: Schedule,
): ReadonlyMap<string, number> {
  const { workloadStartUs = 0 } = phases;
  const timesUs = new Map(operations.map((timed) => [operationName(timed), timed.atUs]));
  for (const [name, { atUs }] of requests.ofBursts) timesUs.set(name, atUs - workloadStartUs);
  for (const { fault, atUs } of nemesis.injectedFaults) timesUs.set(faultName(fault), atUs - workloadStartUs);
  for (const { decision, pattern = decision, atUs } of simulator.decisions.recorded ?? []) {
    const { name } = elementOf(pattern);
    if (!timesUs.has(name)) timesUs.set(name, atUs - workloadStartUs);
  }
  return timesUs;
}

function verdictOf(tried: TrialRun | undefined): string {
  if (tried === undefined) return 'cannot be run';
  return tried.isCutShort ? 'runs too long' : (signatureOf(tried.result) ?? 'held');
}

function hashOf({ prepared, schedule, alignedTo }: Candidate): string {
  const { base, overrides, operations, faults, healAtUs } = schedule;
  const text = JSON.stringify([
    prepared.data,
    base,
    overrides.map(({ decision, value }) => [idOf(decision), value]),
    operations,
    faults,
    healAtUs,
    alignedTo !== undefined,
  ]);
  return createHash('sha1').update(text).digest('base64');
}

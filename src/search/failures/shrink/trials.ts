/**
 * Runs the shrinker's candidates, accepts those that fail like the original, and caches the verdicts of the rest. A
 * recorded candidate runs only once: that run provides its failure file, its timeline, and the data for the next edits.
 */

import { createHash } from 'node:crypto';
import { getOrCreate } from '../../../base/maps.ts';
import { describeKey } from '../../../checker/index.ts';
import { type FindingKey, includesKey, isSameKey } from '../../../contract/finding-key.ts';
import type { MessageId } from '../../../contract/index.ts';
import { covers, type Finding, findingsToReport, judgeTrial, keysOf, nameOfEntry } from '../../../judge/index.ts';
import {
  decisionsOf,
  type FinishedRun,
  findRecorded,
  type RunOptions,
  type RunResult,
  runWithDetails,
  SetupError,
  type Trace,
  traceOf,
  withRecordedExit,
} from '../../../run/index.ts';
import { faultName, idOf, type Schedule } from '../../../simulator/random/index.ts';
import { type Deadline, unlessAborted } from '../../load/deadline.ts';
import { type PreparedScenario, runOptionsOf } from '../../load/prepare.ts';
import { type Failure, lastEventOf } from '../failure.ts';
import { Alignment, type Occurrences } from './alignment.ts';
import { type Departures, DepartureWatch, departuresOf } from './departures.ts';
import { elementOf, elementsOf, operationName, type ScheduleElement } from './elements.ts';
import { lastingDamageOf } from './lasting-damage.ts';

export interface Candidate {
  readonly prepared: PreparedScenario;
  readonly schedule: Schedule;
  /**
   * The earlier run from which the schedule's decision ids come. `Alignment` matches them to this run's decisions by
   * time. If unset, a decision applies only where its id matches exactly.
   */
  readonly alignedTo?: Occurrences | undefined;
}

/** A finished run with a self-contained schedule, which lists exactly the decisions used and so needs no seed. */
export interface RecordedRun extends Omit<Candidate, 'alignedTo'>, FinishedRun {
  readonly trace: Trace;
  readonly occurrences: Occurrences;
}

export interface RunWithViolation extends FinishedRun {
  /** The finding that is being shrunk, as this run has it. */
  readonly violation: Finding;
}

/** A run that fails like the original. */
export interface FailingRun extends RecordedRun, RunWithViolation {
  readonly elements: readonly ScheduleElement[];
  readonly workloadStartUs: number;
  /** For each element's name, the time at which it first takes effect, relative to the start of the workload. */
  readonly timesUs: ReadonlyMap<string, number>;
  /** Maps the name of each broadcast operation to the id of its message. */
  readonly messageIds: ReadonlyMap<string, MessageId>;
  /** The one or two messages that the finding is about. */
  readonly namedMessages: readonly MessageId[];
  readonly departures: Departures;
}

export interface TrialLimits {
  /** The maximum number of runs. Default: 2,000. */
  readonly runs?: number | undefined;
  /** Discards the trial in progress and ends shrinking. */
  readonly deadline?: Deadline | undefined;
  /** Called periodically during every run, with the number of runs so far. An exception ends shrinking. */
  readonly onRunProgress?: ((runs: number) => void) | undefined;
}

const defaultRuns = 2_000;

/** A trial is limited to twice the events of the latest failing run, plus this many. */
const extraEvents = 20_000;

/** The event budget of all trials together, as a multiple of the first trial's event limit. */
const fullRuns = 50;

/** The cost of an event in a run that records nothing, relative to a recorded run (measured: 11 and 40 microseconds). */
const unrecordedCost = 0.25;

/**
 * No faults, no operations, and the fault-free default for every decision. The run sends only the final probe messages.
 */
const emptySchedule: Schedule = { base: 'defaults', overrides: [], operations: [], faults: [], healAtUs: 0 };

type Rejection = 'cannot be run' | 'runs too long';

interface Original {
  readonly prepared: PreparedScenario;
  readonly damage: readonly string[];
  readonly where: string | undefined;
  readonly isAboutProbes: boolean;
}

export class Trials {
  runs = 0;
  /** The total number of events in all runs, weighted by `unrecordedCost`. */
  events = 0;
  readonly #limits: TrialLimits;
  readonly #found: Finding;
  readonly #otherKeys: readonly FindingKey[];
  readonly #maxTotalEvents: number;
  /** If the original run was cut off, no trial goes further. */
  readonly #cutOffEvent: number | undefined;
  #maxEvents: number;
  /** Facts about the first failing run, with which later candidates are compared. */
  #original: Original | undefined;
  /** Maps the hash of each rejected candidate to how its run ended. */
  readonly #verdicts = new Map<string, string>();
  readonly #triedUnrecorded = new Set<string>();
  /** For each cluster configuration, the keys of the findings that it has even without faults and operations. */
  readonly #faultFree = new Map<string, readonly FindingKey[]>();

  constructor(failure: Failure, limits: TrialLimits) {
    this.#limits = limits;
    this.#found = failure.violation;
    this.#cutOffEvent = failure.cutOffEvent;
    this.#otherKeys = failure.otherKeys ?? [];
    this.#maxEvents = 2 * lastEventOf(failure) + extraEvents;
    this.#maxTotalEvents = fullRuns * this.#maxEvents;
  }

  get isOver(): boolean {
    return this.hasUsed(1);
  }

  /** Whether this share of the runs or of the events is used, or the deadline has passed. */
  hasUsed(share: number): boolean {
    const { runs = defaultRuns, deadline } = this.#limits;
    return deadline?.hasPassed === true || this.runs >= share * runs || this.events >= share * this.#maxTotalEvents;
  }

  /** Like `reproduce`, but records no decisions, and ends the run at the virtual time `stopUs`. */
  reproduceUnrecorded(candidate: Candidate, stopUs: number | undefined): RunWithViolation | undefined {
    const hash = hashOf(candidate);
    if (this.isOver || this.#triedUnrecorded.has(hash)) return undefined;
    this.#triedUnrecorded.add(hash);
    return unlessAborted(() => {
      const run = this.#runWith(candidate, (options) => runUnrecorded(options, stopUs));
      if (typeof run === 'string') return undefined;
      const violation = this.#findCovering(run.result);
      return violation !== undefined && this.#isSameFailure(candidate, run, violation)
        ? { ...run, violation }
        : undefined;
    });
  }

  /** Runs the candidate. Returns undefined unless it fails like the original, and `isWanted` accepts its run. */
  reproduce(
    candidate: Candidate,
    isWanted: (run: RecordedRun, violation: Finding) => boolean = () => true,
  ): FailingRun | undefined {
    const hash = hashOf(candidate);
    if (this.isOver || this.#verdicts.has(hash)) return undefined;
    return unlessAborted(() => {
      const run = this.#run(candidate);
      const violation = typeof run === 'string' ? undefined : this.#findCovering(run.result);
      if (
        typeof run === 'string' ||
        violation === undefined ||
        !this.#isSameFailure(candidate, run, violation) ||
        !isWanted(run, violation)
      ) {
        this.#verdicts.set(hash, typeof run === 'string' ? run : this.#endOf(run.result));
        return undefined;
      }
      this.#original ??= {
        prepared: run.prepared,
        damage: lastingDamageOf(run.details, run.prepared.system),
        where: violation.where,
        isAboutProbes: violation.isAboutProbes === true,
      };
      this.#maxEvents = 2 * run.result.events + extraEvents;
      return failingRunOf(run, violation);
    });
  }

  /**
   * Returns how a rejected candidate ended: `passed`, `inconclusive`, `cannot be run`, `runs too long`, or its finding in
   * words. Returns undefined if the candidate was accepted or has not run.
   */
  verdict(candidate: Candidate): string | undefined {
    return this.#verdicts.get(hashOf(candidate));
  }

  /**
   * Describes how a rejected run ended. Findings that the original run also had are ignored, so that a second bug does
   * not hide which elements the bug being shrunk needs.
   */
  #endOf(result: RunResult): string {
    const { key } = this.#found;
    const withKey = result.findings.filter((each) => isSameKey(each.key, key) && !each.causedBy?.isCertain);
    if (this.#findCovering(result) !== undefined) return `${describeKey(key)}, but in another way`;
    if (withKey[0] !== undefined) return `still fails, as ${nameOfEntry(withKey[0])}`;
    const judgement = judgeTrial(result, this.#otherKeys);
    const [other] = findingsToReport(judgement);
    return other === undefined ? judgement.verdict : describeKey(other.key);
  }

  /** A trial's finding must cover the original, so that accepting the shrunk failure waives the original too. */
  #findCovering({ findings }: RunResult): Finding | undefined {
    const covering = findings.filter((finding) => covers(finding, this.#found));
    return findRecorded(covering, this.#found);
  }

  /** Whether `violation`, which covers the original, shows the original bug. */
  #isSameFailure({ prepared }: Candidate, { result, details }: FinishedRun, violation: Finding): boolean {
    const { key } = this.#found;
    if (violation.causedBy !== undefined && this.#found.causedBy === undefined) return false;
    if (this.#original === undefined) return true;
    const { prepared: original, damage, where, isAboutProbes } = this.#original;
    // Finding keys omit line numbers so that they survive code edits. The code does not change during shrinking, so a
    // different line means a different bug.
    if (violation.where !== where) return false;
    const hasNewDamage = lastingDamageOf(details, prepared.system).some((each) => !damage.includes(each));
    if (hasNewDamage && result.stuck !== null) return false;
    // The original may have failed on a workload message, and the candidate only on the probe messages sent after the
    // faults. That is the same bug only if the original scenario also fails this way with nothing but probes.
    const hasMovedToProbes = violation.isAboutProbes === true && !isAboutProbes;
    if (hasMovedToProbes && !includesKey(this.#faultFreeKeys(original), key)) return false;
    if (clusterOf(prepared) === clusterOf(original)) return true;
    // If the smaller cluster has a new finding even without faults and operations, it shows a different bug.
    return this.#faultFreeKeys(prepared).every((each) => includesKey(this.#faultFreeKeys(original), each));
  }

  /** Returns the finding keys of the scenario when it runs without faults and operations. Empty if that run passes. */
  #faultFreeKeys(prepared: PreparedScenario): readonly FindingKey[] {
    return getOrCreate(this.#faultFree, clusterOf(prepared), () => {
      const run = this.#run({ prepared, schedule: emptySchedule });
      return typeof run === 'string' ? [] : keysOf(run.result);
    });
  }

  #run(candidate: Candidate): RecordedRun | Rejection {
    return this.#runWith(candidate, (options) => recordRun(candidate, options));
  }

  #runWith<Run extends FinishedRun>(candidate: Candidate, execute: (options: RunOptions) => Run): Run | Rejection {
    const { onRunProgress, deadline } = this.#limits;
    const onProgress = () => {
      onRunProgress?.(this.runs);
      deadline?.abortIfPassed();
    };
    try {
      const options = runOptionsOf(candidate.prepared, candidate.schedule);
      const { limits } = options.scenario;
      const scenario = { ...options.scenario, limits: { ...limits, events: Math.min(limits.events, this.#maxEvents) } };
      const runUntil = (stopsAt: RunOptions['stopsAt']) => {
        const run = execute({ ...options, scenario, cutOffEvent: this.#cutOffEvent, stopsAt, onProgress });
        this.events += run.result.events * (run.details.decisions === undefined ? unrecordedCost : 1);
        return withRecordedExit(run, this.#found);
      };
      const first = runUntil(this.#found);
      // The key may occur once before the entry's faults, and again after them.
      const hasStoppedEarly = first.details.stoppedAt !== undefined && this.#findCovering(first.result) === undefined;
      const run = hasStoppedEarly ? runUntil(undefined) : first;
      this.runs++;
      const isCutShort = run.details.end === 'events' && this.#maxEvents < candidate.prepared.scenario.limits.events;
      return isCutShort ? 'runs too long' : run;
    } catch (error) {
      if (error instanceof SetupError) return 'cannot be run';
      throw error;
    }
  }
}

/** @throws SetupError if scenario, system and schedule do not fit each other. */
function recordRun({ prepared, schedule, alignedTo }: Candidate, options: RunOptions): RecordedRun {
  const alignment = new Alignment(alignedTo);
  const watch = new DepartureWatch(schedule);
  const translateAt = (id: string, series: string, atUs: number) => {
    const aligned = alignment.translateAt(id, series, atUs);
    return watch.takeEventName() ?? aligned;
  };
  const finished = runWithDetails(options, {
    recordDecisions: true,
    translateAt,
    tracer: watch,
    keepsTrace: true,
    checkpoints: { every: 1 },
  });
  const trace = traceOf(finished.details);
  const { occurrences } = alignment;
  return { ...finished, prepared, schedule: decisionsOf(finished.details).schedule, trace, occurrences };
}

function runUnrecorded(options: RunOptions, stopUs: number | undefined): FinishedRun {
  return runWithDetails(options, {
    // `lastingDamageOf` looks up the nodes of commands, and only a run with a trace lists its nodes.
    keepsTrace: options.schedule.operations?.some(({ operation }) => operation.kind === 'command'),
    onStart({ simulator }) {
      if (stopUs !== undefined) simulator.schedule(stopUs, () => simulator.stop('virtual-time'));
    },
  });
}

function failingRunOf(run: RecordedRun, violation: Finding): FailingRun {
  const { times, injectedFaults } = run.details;
  const { workloadStartUs = 0 } = times;
  const departures = departuresOf(run.trace.entries, workloadStartUs);
  const timesUs = new Map<string, number>();
  const messageIds = new Map<string, MessageId>();
  for (const timed of run.schedule.operations ?? []) {
    const { operation, atUs } = timed;
    const name = operationName(timed);
    if (operation.kind === 'broadcast') messageIds.set(name, operation.message.id);
    timesUs.set(name, departures.get(messageIds.get(name) ?? '')?.atUs ?? atUs);
  }
  for (const { fault, atUs } of injectedFaults) timesUs.set(faultName(fault), atUs - workloadStartUs);
  for (const { decision, pattern = decision, atUs } of decisionsOf(run.details).recorded) {
    const { name } = elementOf(pattern);
    if (!timesUs.has(name)) timesUs.set(name, atUs - workloadStartUs);
  }
  const namedMessages = [violation.messageId ?? [], violation.related ?? []].flat();
  const elements = elementsOf(run.schedule);
  return { ...run, violation, elements, workloadStartUs, timesUs, messageIds, namedMessages, departures };
}

function clusterOf({ scenario: { topology, settings } }: PreparedScenario): string {
  return JSON.stringify([topology, settings]);
}

function hashOf({ prepared, schedule, alignedTo }: Candidate): string {
  const overrides = schedule.overrides.map(({ decision, value }) => [idOf(decision), value]);
  const { base, operations, faults, healAtUs } = schedule;
  const text = JSON.stringify([prepared.data, base, overrides, operations, faults, healAtUs, !alignedTo]);
  return createHash('sha1').update(text).digest('base64');
}

/**
 * Runs the shrinker's candidates, accepts those that fail like the original, and caches the verdicts of the rest. A
 * recorded candidate runs only once: that run provides its failure file, its timeline, and the data for the next edits.
 */

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { describeKey } from '../../../checker/index.ts';
import { type FindingKey, includesKey, isSameKey } from '../../../contract/finding-key.ts';
import type { MessageId } from '../../../contract/index.ts';
import { excludes, isInScope, scopeOfWaiver } from '../../../judge/entry.ts';
import { covers, type Finding, findingsToReport, judgeCandidate, keysOf, nameOfEntry } from '../../../judge/index.ts';
import {
  decisionsOf,
  type FinishedRun,
  findRecorded,
  type RunOptions,
  type RunResult,
  runCase,
  SetupError,
  type System,
  scenarioOfRun,
  type Trace,
  traceOf,
  withRecordedExit,
} from '../../../run/index.ts';
import { namedMachinesOf } from '../../../run/setup/layout.ts';
import type { Case } from '../../../scenario/index.ts';
import { faultName, idOf } from '../../../simulator/random/index.ts';
import { costUsOf } from '../../load/cost.ts';
import { type Deadline, unlessAborted } from '../../load/deadline.ts';
import { type Failure, lastEventOf } from '../failure.ts';
import { Alignment, type Occurrences } from './alignment.ts';
import { type Departures, DepartureWatch, departuresOf } from './departures.ts';
import { recordedOperationsOf } from './edit.ts';
import { type CaseElement, elementOf, elementsOf, operationName } from './elements.ts';
import { lastingDamageOf } from './lasting-damage.ts';

export interface ShrinkCandidate {
  readonly case: Case;
  /**
   * The earlier run from which the case's decision ids come. `Alignment` matches them to this run's decisions by
   * time. If unset, a decision applies only where its id matches exactly.
   */
  readonly alignedTo?: Occurrences | undefined;
}

/** A finished run, with two cases that repeat it. Both have only recorded actions. */
export interface RecordedRun extends FinishedRun {
  readonly system: System;
  /** Pins exactly the decisions used, and has no seed. Equals `seededCase` for a run above `maxPinnedEvents`. */
  readonly case: Case;
  /** Leaves the decisions to the seed of the candidate. Equals `case` if the candidate has no seed. */
  readonly seededCase: Case;
  readonly trace: Trace;
  /** Undefined for a run above `maxPinnedEvents`. */
  readonly occurrences: Occurrences | undefined;
}

export interface RunWithViolation extends FinishedRun {
  /** The finding that is being shrunk, as this run has it. */
  readonly violation: Finding;
}

/** A run that fails like the original. */
export interface FailingRun extends RecordedRun, RunWithViolation {
  readonly elements: readonly CaseElement[];
  readonly workloadStartUs: number;
  /** For each element's name, the time at which it first takes effect, relative to the start of the workload. */
  readonly timesUs: ReadonlyMap<string, number>;
  /** Maps the name of each broadcast operation to the id of its message. */
  readonly messageIds: ReadonlyMap<string, MessageId>;
  /** The one or two messages that the finding is about. */
  readonly namedMessages: readonly MessageId[];
  readonly departures: Departures;
}

export interface CandidateLimits {
  /** The maximum number of runs. Default: 2,000. */
  readonly runs?: number | undefined;
  /** No candidate begins once the candidates have had this simulated cost. */
  readonly budgetUs?: number | undefined;
  /** Discards the candidate in progress and ends shrinking. */
  readonly deadline?: Deadline | undefined;
  /** Called periodically during every run, with the number of runs so far. An exception ends shrinking. */
  readonly onRunProgress?: ((runs: number) => void) | undefined;
  /** Called after each candidate, with its simulated cost. */
  readonly onRunEnd?: ((costUs: number) => void) | undefined;
}

const defaultRuns = 2_000;

/** A candidate is limited to twice the events of the latest failing run, plus this many. */
const extraEvents = 20_000;

/** The event budget of all candidates together, as a multiple of the first candidate's event limit. */
const fullRuns = 50;

/** The cost of an event in a run that records nothing, relative to a recorded run. */
const unrecordedCost = 1 / 4;

/**
 * The memory budget. A longer run keeps its seed, and is not aligned. Pins and alignment take about 3 kB for each event,
 * and the shrinker holds two runs at a time.
 */
const maxPinnedEvents = 50_000;

type Rejection = 'cannot be run' | 'runs too long';

interface Original {
  readonly case: Case;
  readonly cluster: string;
  readonly damage: readonly string[];
  readonly where: string | undefined;
  readonly isAboutProbes: boolean;
}

export class CandidateRunner {
  runs = 0;
  /** The total number of events in all runs, weighted by `unrecordedCost`. */
  events = 0;
  #costUs = 0;
  readonly #system: System;
  #limits: CandidateLimits;
  readonly #found: Finding;
  readonly #otherKeys: readonly FindingKey[];
  readonly #maxTotalEvents: number;
  /** If the original run was cut off, no candidate goes further. */
  readonly #cutOffEvent: number | undefined;
  /** The length of the latest failing run. */
  #latestEvents: number;
  /** Facts about the first failing run, with which later candidates are compared. */
  #original: Original | undefined;
  /** Maps the hash of each rejected candidate to how its run ended. */
  readonly #verdicts = new Map<string, string>();
  readonly #triedUnrecorded = new Set<string>();
  /** For each cluster configuration, the keys of the findings that it has even without faults and operations. */
  readonly #faultFree = new Map<string, readonly FindingKey[]>();

  constructor(system: System, failure: Failure, limits: CandidateLimits) {
    this.#system = system;
    this.#limits = limits;
    this.#found = failure.finding;
    this.#cutOffEvent = failure.cutOffEvent;
    this.#otherKeys = failure.otherKeys ?? [];
    this.#latestEvents = lastEventOf(failure);
    this.#maxTotalEvents = fullRuns * this.#maxEvents;
  }

  get #maxEvents(): number {
    return 2 * this.#latestEvents + extraEvents;
  }

  /** The limits of runs and events never prevent the first failing run. Otherwise `runs: 1` might look like a fixed bug. */
  get isOver(): boolean {
    return this.#original === undefined ? this.#hasSpent(1) : this.hasUsed(1);
  }

  /** Whether this share of the runs, the events or the budget is used, or the deadline has passed. */
  hasUsed(share: number): boolean {
    const { runs = defaultRuns } = this.#limits;
    return this.#hasSpent(share) || this.runs >= share * runs || this.events >= share * this.#maxTotalEvents;
  }

  /** The candidates of `action` may exceed the budget of simulated cost, but not the number of runs or the deadline. */
  beyondBudget(action: () => void): void {
    const limits = this.#limits;
    this.#limits = { ...limits, budgetUs: undefined };
    action();
    this.#limits = limits;
  }

  #hasSpent(share: number): boolean {
    const { budgetUs = Number.POSITIVE_INFINITY, deadline } = this.#limits;
    return deadline?.hasPassed === true || this.#costUs >= share * budgetUs;
  }

  /** Like `reproduce`, but records no decisions, and ends the run at the virtual time `stopUs`. */
  reproduceUnrecorded(given: Case, stopUs: number | undefined): RunWithViolation | undefined {
    const hash = hashOf({ case: given });
    if (this.isOver || this.#triedUnrecorded.has(hash)) return undefined;
    this.#triedUnrecorded.add(hash);
    return unlessAborted(() => {
      const run = this.#runWith(given, (options) => runUnrecorded(options, stopUs));
      if (typeof run === 'string') return undefined;
      const violation = this.#findCovering(run.result);
      if (violation !== undefined && this.#isSameFailure(given, run, violation)) return { ...run, violation };
      if (stopUs === undefined) this.#verdicts.set(hash, this.#endOf(run.result));
      return undefined;
    });
  }

  /** Runs the candidate. Returns undefined unless it fails like the original, and its recorded case does so too. */
  reproduce(candidate: ShrinkCandidate): FailingRun | undefined {
    const run = this.reproduceAsGiven(candidate);
    return run && this.asRecorded(run);
  }

  /**
   * Runs the recorded case if it may differ from the run that recorded it, or if it can now get its pins:
   * - It does not check each test separately, so it misses a finding if a later test repairs the damage.
   * - It lacks the faults that were not injected, so a virtual user that they name loses its own machine.
   */
  asRecorded(run: FailingRun): FailingRun | undefined {
    const { result, details, occurrences } = run;
    const canBePinned = occurrences === undefined && result.events <= maxPinnedEvents;
    const hasUsers = details.scenario.programs?.some(({ users }) => users !== undefined) === true;
    const hasOtherMachines =
      hasUsers && !isDeepStrictEqual(namedMachinesOf(details.scenario), namedMachinesOf(scenarioOfRun(run)));
    const needsRun = canBePinned || hasOtherMachines || result.tests.length > 1;
    return needsRun ? this.reproduce({ case: run.seededCase }) : run;
  }

  /** Like `reproduce`, but trusts the recorded case. `isWanted` may reject the run. */
  reproduceAsGiven(
    candidate: ShrinkCandidate,
    isWanted: (run: RecordedRun, violation: Finding) => boolean = () => true,
  ): FailingRun | undefined {
    const hash = hashOf(candidate);
    if (this.isOver || this.#verdicts.has(hash)) return undefined;
    return unlessAborted(() => {
      const isPinned = this.#latestEvents <= maxPinnedEvents;
      const run = this.#runWith(candidate.case, (options) => recordRun(candidate, options, isPinned));
      const violation = typeof run === 'string' ? undefined : this.#findCovering(run.result);
      if (
        typeof run === 'string' ||
        violation === undefined ||
        !this.#isSameFailure(run.case, run, violation) ||
        !isWanted(run, violation)
      ) {
        this.#verdicts.set(hash, typeof run === 'string' ? run : this.#endOf(run.result));
        return undefined;
      }
      this.#original ??= {
        case: withoutActions(run.case),
        cluster: clusterOf(run),
        damage: lastingDamageOf(run.details, this.#system.code),
        where: violation.where,
        isAboutProbes: violation.isAboutProbes === true,
      };
      this.#latestEvents = run.result.events;
      return failingRunOf(run, violation);
    });
  }

  /**
   * Returns how a rejected candidate ended: `passed`, `inconclusive`, `cannot be run`, `runs too long`, or its finding in
   * words. Returns undefined if the candidate was accepted or has not run.
   */
  verdict(candidate: ShrinkCandidate): string | undefined {
    return this.#verdicts.get(hashOf(candidate));
  }

  /**
   * Describes how a rejected run ended. Findings that the original run also had are ignored, so that a second bug does
   * not hide which elements the bug being shrunk needs.
   */
  #endOf(result: RunResult): string {
    const { key } = this.#found;
    const withKey = result.findings.filter((each) => isSameKey(each.key, key) && !each.causedBy?.isCertain);
    if (withKey.some((each) => this.#isAcceptedApart(each))) return `${describeKey(key)}, but as a known finding`;
    if (withKey.some((each) => covers(each, this.#found))) return `${describeKey(key)}, but in another way`;
    if (withKey[0] !== undefined) return `still fails, as ${nameOfEntry(withKey[0])}`;
    const judgement = judgeCandidate(result, this.#otherKeys);
    const [other] = findingsToReport(judgement);
    return other === undefined ? judgement.verdict : describeKey(other.key);
  }

  /**
   * A candidate's finding must cover the original, so that accepting the shrunk failure waives the original too. It
   * must also leave the same clients served, or one client that is stuck would shrink to a system that serves nobody.
   */
  #findCovering({ findings }: RunResult): Finding | undefined {
    const { served } = this.#found;
    const covering = findings.filter((finding) => covers(finding, this.#found) && isInScope({ served }, finding));
    return findRecorded(
      covering.filter((finding) => !this.#isAcceptedApart(finding)),
      this.#found,
    );
  }

  /** Whether a line of `known` accepts the finding, and its scope excludes the original. */
  #isAcceptedApart(finding: Finding): boolean {
    return excludes(scopeOfWaiver(finding), this.#found);
  }

  /** Whether `violation`, which covers the original, shows the original bug. */
  #isSameFailure(given: Case, run: FinishedRun, violation: Finding): boolean {
    const { result, details } = run;
    const { key } = this.#found;
    if (violation.causedBy !== undefined && this.#found.causedBy === undefined) return false;
    if (this.#original === undefined) return true;
    const { case: original, cluster, damage, where, isAboutProbes } = this.#original;
    const originalKeys = () => this.#faultFreeKeys(original, cluster);
    // Finding keys omit line numbers so that they survive code edits. The code does not change during shrinking, so a
    // different line means a different bug.
    if (violation.where !== where) return false;
    const hasNewDamage = lastingDamageOf(details, this.#system.code).some((each) => !damage.includes(each));
    if (hasNewDamage && result.stuck !== null) return false;
    // The original may have failed on a workload message, and the candidate only on the probe messages sent after the
    // faults. That is the same bug only if the original scenario also fails this way with nothing but probes.
    const hasMovedToProbes = violation.isAboutProbes === true && !isAboutProbes;
    if (hasMovedToProbes && !includesKey(originalKeys(), key)) return false;
    if (clusterOf(run) === cluster) return true;
    // If the smaller cluster has a new finding even without faults and operations, it shows a different bug.
    return this.#faultFreeKeys(given, clusterOf(run)).every((each) => includesKey(originalKeys(), each));
  }

  /** Returns the finding keys of the case when it runs without faults and operations. Empty if that run passes. */
  #faultFreeKeys(given: Case, cluster: string): readonly FindingKey[] {
    return this.#faultFree.getOrInsertComputed(cluster, () => {
      const run = this.#runWith(withoutActions(given), (options) => runUnrecorded(options, undefined));
      return typeof run === 'string' ? [] : keysOf(run.result);
    });
  }

  #runWith<Run extends FinishedRun>(given: Case, execute: (options: RunOptions) => Run): Run | Rejection {
    const { onRunProgress, onRunEnd, deadline } = this.#limits;
    const costBeforeUs = this.#costUs;
    const onProgress = () => {
      onRunProgress?.(this.runs);
      deadline?.abortIfPassed();
    };
    try {
      const { limits } = given;
      const limited = { ...given, limits: { ...limits, events: Math.min(limits.events, this.#maxEvents) } };
      const runUntil = (stopsAt: RunOptions['stopsAt']) => {
        const run = execute({
          system: this.#system,
          case: limited,
          cutOffEvent: this.#cutOffEvent,
          stopsAt,
          onProgress,
        });
        this.events += run.result.events * (run.details.decisions === undefined ? unrecordedCost : 1);
        this.#costUs += costUsOf(run);
        return withRecordedExit(run, this.#found);
      };
      const first = runUntil(this.#found);
      // The key may occur once before the entry's faults, and again after them.
      const hasStoppedEarly = first.details.stoppedAt !== undefined && this.#findCovering(first.result) === undefined;
      const run = hasStoppedEarly ? runUntil(undefined) : first;
      this.runs++;
      onRunEnd?.(this.#costUs - costBeforeUs);
      const isCutShort = run.details.end === 'events' && this.#maxEvents < limits.events;
      return isCutShort ? 'runs too long' : run;
    } catch (error) {
      if (error instanceof SetupError) return 'cannot be run';
      throw error;
    }
  }
}

/** No faults, no operations, and the default for every decision. The run sends only the final probe messages. */
function withoutActions(recorded: Case): Case {
  return { ...recorded, seed: undefined, pins: [], operations: [], faults: [], healAtUs: 0 };
}

/** @throws SetupError if the system and the case do not fit each other. */
function recordRun({ case: given, alignedTo }: ShrinkCandidate, options: RunOptions, isPinned: boolean): RecordedRun {
  const alignment = isPinned ? new Alignment(alignedTo) : undefined;
  const watch = new DepartureWatch(given);
  const translateAt = (id: string, series: string, atUs: number) => {
    const aligned = alignment?.translateAt(id, series, atUs) ?? id;
    return watch.takeEventName() ?? aligned;
  };
  const finished = runCase({
    ...options,
    recordDecisions: isPinned || 'of-faults',
    translateAt: isPinned || watch.isWaiting ? translateAt : undefined,
    tracer: watch,
    keepsTrace: true,
    checkpoints: { every: 1 },
  });
  // The event limit of the candidate is no part of the failure.
  const pinned = { ...decisionsOf(finished.details).case, limits: given.limits };
  const seeded = { ...pinned, seed: given.seed, pins: given.pins };
  // The pins of an aligned candidate have the ids of another run.
  const hasForeignPins = alignedTo !== undefined && given.pins.length > 0;
  return {
    ...finished,
    system: options.system,
    case: isPinned ? pinned : seeded,
    seededCase: isPinned && (given.seed === undefined || hasForeignPins) ? pinned : seeded,
    trace: traceOf(finished.details),
    occurrences: alignment?.occurrences,
  };
}

function runUnrecorded(options: RunOptions, stopUs: number | undefined): FinishedRun {
  return runCase({
    ...options,
    // `lastingDamageOf` looks up the nodes of commands, and only a run with a trace lists its nodes.
    keepsTrace: recordedOperationsOf(options.case).some(({ operation }) => operation.kind === 'command'),
    checkpoints: { every: 1 },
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
  for (const timed of recordedOperationsOf(run.case)) {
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
  const elements = elementsOf(run.case);
  return { ...run, violation, elements, workloadStartUs, timesUs, messageIds, namedMessages, departures };
}

function clusterOf({ details: { scenario } }: FinishedRun): string {
  return JSON.stringify([scenario.topology, scenario.settings]);
}

function hashOf({ case: { pins, ...others }, alignedTo }: ShrinkCandidate): string {
  const hash = createHash('sha1').update(JSON.stringify([others, !alignedTo]));
  for (const { decision, value } of pins) hash.update(`${idOf(decision)}=${value}\n`);
  return hash.digest('base64');
}

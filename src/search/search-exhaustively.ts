/**
 * Systematic search of a tiny scenario: first the default order of events, then every run with one deviation from it (a
 * lost or late packet, a crash or a power loss), then every run with two, up to a bound (Emmi, Qadeer & Rakamaric,
 * Delay-bounded scheduling, POPL 2011). Each run starts from the beginning. If two runs reach the same state, compared
 * by a hash, only one is continued.
 *
 * Assumptions: the state of a process depends only on its inputs since it booted, which the sandbox enforces; 53-bit
 * digests do not collide; and no deadline expires in only one of two merged runs, because the checker's record of times
 * is not part of the state.
 */

import { assert, defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { describeKey } from '../checker/index.ts';
import { idOfKey, isSameKey } from '../contract/finding-key.ts';
import { type CounterexampleElement, type Failure, failureOf } from '../failures/failure.ts';
import { describeElements } from '../failures/shrink/describe-elements.ts';
import { elementOf, elementOfFault } from '../failures/shrink/elements.ts';
import { recordRun } from '../failures/shrink/trials.ts';
import type { Deadline } from '../harness/deadline.ts';
import { executePrepared, type PreparedScenario, runOptionsOf } from '../harness/prepare.ts';
import type { Finding } from '../judge/index.ts';
import { firstKeyOf, participantsOf, runUnjudged } from '../run/index.ts';
import { formatDuration } from '../scenario/index.ts';
import type { TraceEntry } from '../simulator/index.ts';
import {
  type Branch,
  type BranchOptions,
  type Expansion,
  executeAll,
  type KnownStates,
  maxStates,
  sortIntoSharedMemory,
} from './exhaustive/branch.ts';
import { type Deviation, type NodeOutage, scheduleOf, withOutageFaults } from './exhaustive/deviations.ts';
import { openPool, type Pool, type PoolOptions } from './workers/pool.ts';

export interface SearchOptions extends PoolOptions {
  /** The maximum number of deviations (lost or late packets, crashes, power losses) in one run. */
  readonly deviations: number;
  /** Whether the search continues after a failure. Default: false. */
  readonly keepsGoing?: boolean;
  /** Whether runs that reach the same state are merged. Default: true. */
  readonly prunes?: boolean;
  /** Name and version of tutti, for the failure file. */
  readonly toolVersion: string;
  /** Ends the search early and keeps its results. */
  readonly deadline: Deadline;
  readonly onProgress: (progress: SearchProgress) => void;
}

/**
 * The search is trying runs with `deviations` deviations. It builds them from the `total` runs that have one deviation
 * fewer, and has finished `done` of those.
 */
export interface SearchProgress {
  readonly deviations: number;
  readonly total: number;
  readonly done: number;
  readonly runs: number;
  readonly states: number;
}

/** The result does not depend on the number of workers, unless the search was interrupted. */
export interface SearchResult {
  /** Element n is the number of runs with n deviations. */
  readonly runs: readonly number[];
  /** The total number of events in all runs. */
  readonly events: number;
  /** The number of runs that hit the limit on events or on virtual time. */
  readonly runsAtLimit: number;
  /** Number of distinct states. */
  readonly states: number;
  /** Whether the number of states reached `maxStates`, so that further states were not remembered. */
  readonly hasMoreStates: boolean;
  /** Whether the search covered every run within the bound. */
  readonly isComplete: boolean;
  readonly isInterrupted: boolean;
  /** Whether the run without deviations delivers no message. */
  readonly deliversNothing: boolean;
  readonly isAgreementUntested: boolean;
  /** For each finding key, a failure with the fewest deviations, and its scenario. */
  readonly found: readonly { readonly failure: Failure; readonly prepared: PreparedScenario }[];
  /** The first finding of each key that the scenario's `known` list accepts. */
  readonly waived: readonly Finding[];
  /** For each branch whose worker died, the reason. */
  readonly workerDeaths: readonly string[];
}

/** @throws SetupError if scenario and protocol do not fit each other. */
export async function searchExhaustively(prepared: PreparedScenario, options: SearchOptions): Promise<SearchResult> {
  const { keepsGoing = false, prunes = true, deadline, toolVersion } = options;
  const {
    nodes,
    workloadStartUs,
    lastEffectUs: healAtUs,
    deliversNothing,
    isAgreementUntested,
  } = defaultOrder(withOutageFaults(prepared, []));
  const allOutages = nodes.flatMap((node) => (['crash', 'power-loss'] as const).map((verb) => ({ verb, node })));
  const searched = withOutageFaults(prepared, allOutages);
  const counts = new SearchCounts();
  const isOver = () => deadline.hasPassed || (counts.failing.size > 0 && !keepsGoing);
  const branchOptions = () => ({
    workloadStartUs,
    healAtUs,
    knownStates: prunes ? counts.knownStates() : undefined,
    keepsGoing,
  });
  const input = { file: searched.file, text: JSON.stringify(searched.data), mutant: searched.mutant };
  const pool = openPool([{ kind: 'scenario', input, protocol: searched.protocolSpecifier }], options);
  try {
    counts.startLevel();
    const defaultRun = executeAll(searched, [[]], branchOptions());
    counts.add(defaultRun);
    let { branches } = defaultRun;
    for (let deviations = 1; deviations <= options.deviations && !isOver(); deviations++) {
      counts.startLevel();
      const next: Branch[] = [];
      const total = branches.length;
      let done = 0;
      const addExpansion = (expansion: Expansion | string) => {
        if (typeof expansion === 'string') counts.workerDeaths.push(expansion);
        else {
          counts.add(expansion);
          if (deviations < options.deviations) next.push(...expansion.branches);
        }
        done++;
        options.onProgress({ deviations, total, done, runs: totalOf(counts.runs), states: counts.states });
        return !isOver();
      };
      await searchInParallel(pool, branches, branchOptions(), { take: addExpansion, deadline });
      branches = next;
    }
  } finally {
    await pool.close();
  }
  const { runs, events, runsAtLimit, states, workerDeaths, failing } = counts;
  const found = [...failing.values()].map((deviations) =>
    failureOfDeviations(prepared, deviations, { healAtUs, runs: totalOf(runs), toolVersion }),
  );
  const isInterrupted = deadline.hasPassed;
  const isComplete = workerDeaths.length === 0 && !isOver();
  const hasMoreStates = states >= maxStates;
  return {
    runs,
    events,
    runsAtLimit,
    states,
    hasMoreStates,
    isComplete,
    isInterrupted,
    deliversNothing,
    isAgreementUntested,
    found,
    waived: [...counts.waived.values()],
    workerDeaths,
  };
}

class SearchCounts {
  /** Element n is the number of runs with n deviations. */
  readonly runs: number[] = [];
  events = 0;
  runsAtLimit = 0;
  /** For each finding key, the deviations of the first run that failed with it. */
  readonly failing = new Map<string, readonly Deviation[]>();
  readonly waived = new Map<string, Finding>();
  /** Why workers died. */
  readonly workerDeaths: string[] = [];
  readonly #states = new Set<number>();

  /** Number of distinct states, at most `maxStates`. */
  get states(): number {
    return this.#states.size;
  }

  /** Begins to count runs with one more deviation. */
  startLevel(): void {
    this.runs.push(0);
  }

  /** Adds the results of all runs that extend one branch by one deviation. */
  add({ runs, events, runsAtLimit, states, failing, waived }: Expansion): void {
    this.runs.push((this.runs.pop() ?? 0) + runs);
    this.events += events;
    this.runsAtLimit += runsAtLimit;
    for (const state of states) if (this.#states.size < maxStates) this.#states.add(state);
    for (const finding of waived) getOrCreate(this.waived, idOfKey(finding.key), () => finding);
    for (const { key, deviations } of failing) {
      if (!this.failing.has(idOfKey(key))) this.failing.set(idOfKey(key), deviations);
    }
  }

  knownStates(): KnownStates {
    return sortIntoSharedMemory(this.#states);
  }
}

function totalOf(runs: readonly number[]): number {
  return runs.reduce((sum, count) => sum + count, 0);
}

/**
 * Turns a failing run into a failure. Its counterexample has one element for each deviation: a description, and the
 * result of a run without that deviation. `runs`: how many the search took.
 */
function failureOfDeviations(
  prepared: PreparedScenario,
  deviations: readonly Deviation[],
  { healAtUs, runs, toolVersion }: { readonly healAtUs: number; readonly runs: number; readonly toolVersion: string },
): { readonly failure: Failure; readonly prepared: PreparedScenario } {
  const outages = deviations.flatMap(({ outage }) => outage ?? []);
  const searched = withOutageFaults(prepared, outages);
  const schedule = scheduleOf(deviations, healAtUs);
  const failure = failureOf(searched, schedule, toolVersion);
  if (failure === undefined) throw new Error(`a run that failed does not fail again: ${JSON.stringify(schedule)}`);
  const describe = describeElements(recordRun({ prepared: searched, schedule }));
  const faults = (schedule.faults ?? []).values();
  const keysWithout = deviations.map((_, nth) => {
    const others = deviations.filter((_, other) => other !== nth);
    return firstKeyOf(executePrepared(searched, scheduleOf(others, healAtUs)).result);
  });
  const elements = deviations.map(({ outage, overrides: [first] }, nth): CounterexampleElement => {
    const keyWithout = keysWithout[nth];
    const resultWithout = keyWithout === undefined ? 'passed' : describeKey(keyWithout);
    const description = describe(
      outage === undefined
        ? elementOf(defined(first, 'the override of a deviation').decision)
        : elementOfFault(defined(faults.next().value, 'the fault of an outage').fault),
    );
    return {
      kind: 'fault',
      description: outage === undefined ? description : `${description}${describeOutageEnd(outage)}`,
      resultWithout,
    };
  });
  const isMinimal = !keysWithout.some((key) => isSameKey(key, failure.violation.key));
  const counterexample = { elements, sizeBeforeShrinking: elements.length, runs, isMinimal };
  return { failure: deviations.length === 0 ? failure : { ...failure, counterexample }, prepared: searched };
}

function describeOutageEnd({ verb, durationUs }: NodeOutage): string {
  const lost = verb === 'crash' ? '' : ' and its unsynced data';
  if (durationUs === undefined) return lost;
  return `${lost}; it is back after ${formatDuration(durationUs)}`;
}

/**
 * Searches branches on all workers. `take` gets the results in the order of the branches, so the result does not
 * depend on which worker is faster. It gets a string if a worker died, and returns false to end the search.
 */
async function searchInParallel(
  pool: Pool,
  branches: readonly Branch[],
  options: BranchOptions,
  { take, deadline }: { readonly take: (expansion: Expansion | string) => boolean; readonly deadline: Deadline },
): Promise<void> {
  const finished = new Map<number, Expansion | string>();
  let startedCount = 0;
  let takenCount = 0;
  let isOver = false;
  const work = async (_: unknown, worker: number) => {
    while (!isOver && !deadline.hasPassed && startedCount < branches.length) {
      const index = startedCount++;
      const branch = itemAt(branches, index);
      // `suite` is the index of the pool's only scenario.
      const reply = await pool.run({ kind: 'expand', suite: 0, branch, options, deadline }, worker);
      if (reply.kind === 'given-up') return;
      if (reply.kind === 'bug') throw Object.assign(new Error(reply.message), { stack: reply.stack });
      assert(reply.kind === 'expanded' || reply.kind === 'worker-died', `a branch is not answered by ${reply.kind}`);
      finished.set(index, reply.kind === 'expanded' ? reply.expansion : reply.why);
      for (
        let expansion = finished.get(takenCount);
        expansion !== undefined && !isOver;
        expansion = finished.get(takenCount)
      ) {
        finished.delete(takenCount++);
        isOver = !take(expansion);
      }
    }
  };
  await Promise.all(Array.from({ length: pool.size }, work));
}

/** The run without deviations. */
export interface DefaultOrder {
  readonly nodes: readonly string[];
  /** The start time of the workload. It is the same in all runs, because no deviation is tried before it. */
  readonly workloadStartUs: number;
  /**
   * The end of the period in which deviations are tried, relative to `workloadStartUs`. It is 1 µs after the workload's
   * last request or that request's last effect, such as a delivery or a disk sync.
   */
  readonly lastEffectUs: number;
  readonly deliversNothing: boolean;
  readonly isAgreementUntested: boolean;
}

/** Effects are expected within this time after the workload's last request. */
const afterLastOperationUs = 1_000_000;

/** The effects of a request: a replica applies a message, a client gets a message or an answer, or a disk syncs. */
const effects: ReadonlySet<string | undefined> = new Set([
  'applied',
  'delivered',
  'outcome',
  'readReturned',
  'sync',
  'syncDirectory',
]);

/** @throws SetupError if scenario and protocol do not fit each other. */
export function defaultOrder(prepared: PreparedScenario): DefaultOrder {
  const options = runOptionsOf(prepared, { base: 'defaults', overrides: [] });
  const { operations, times } = runUnjudged({ ...options, keepGoing: false }, {});
  const { workloadStartUs = 0 } = times;
  const lastUs = operations.at(-1)?.atUs ?? 0;
  let lastEffectUs = lastUs;
  let isHealed = false;
  const record = ({ what, name, atUs }: TraceEntry) => {
    if (what === 'heal') isHealed = true;
    else if (!isHealed && effects.has(name)) lastEffectUs = Math.max(lastEffectUs, atUs - workloadStartUs);
  };
  const schedule = { base: 'defaults', overrides: [], healAtUs: lastUs + afterLastOperationUs } as const;
  const details = runUnjudged({ ...options, schedule, keepGoing: false }, { tracer: { record }, keepsTrace: true });
  return {
    nodes: participantsOf(details).map(({ name }) => name),
    workloadStartUs,
    lastEffectUs: lastEffectUs + 1,
    deliversNothing: details.deliveries === 0,
    isAgreementUntested: details.isAgreementUntested,
  };
}

/**
 * Extends one run of the exhaustive search by every possible further deviation, such as a lost packet or a crash. A run
 * is abandoned when it reaches a state that another run reached with at most as many deviations, because that run
 * already covers everything that can follow.
 */

import type { FindingKey } from '../../contract/finding-key.ts';
import type { NodeId } from '../../contract/index.ts';
import { isEvent } from '../../explain/trace/event-list.ts';
import { executePrepared, type PreparedScenario, runOptionsOf } from '../../harness/prepare.ts';
import type { Finding } from '../../judge/index.ts';
import type { LiveRun } from '../../run/index.ts';
import { type BranchOutcome, runBranch } from '../../run/run.ts';
import type { Simulator, TraceEntry, Tracer } from '../../simulator/index.ts';
import { mix32 } from '../../simulator/random/index.ts';
import { retryOnSpuriousTimeout, runWithSharedTimeLimit } from '../../simulator/sandbox/time-limit.ts';
import {
  comparePositions,
  type Deviation,
  endOfRun,
  PossibleDeviations,
  type RunPosition,
  scheduleOf,
  startOfRun,
} from './deviations.ts';

/**
 * A run of the exhaustive search, identified by its deviations from the default order (lost packets, crashes and so
 * on). The search tries to add one more deviation anywhere up to the position `until`.
 */
export interface Branch {
  readonly deviations: readonly Deviation[];
  readonly until: RunPosition;
}

export interface BranchOptions {
  readonly healAtUs: number;
  /** The start time of the workload. `healAtUs`, the time at which faults end, is measured from it. */
  readonly workloadStartUs: number;
  /** The states that earlier runs have reached. If undefined, no run is abandoned and no states are collected. */
  readonly knownStates: KnownStates | undefined;
  /** Whether the search continues after a failing run. */
  readonly keepsGoing: boolean;
}

export interface FailingRun {
  readonly deviations: readonly Deviation[];
  readonly key: FindingKey;
}

/** The results of all runs with one more deviation. */
export interface Expansion {
  readonly runs: number;
  /** Events of all runs together. */
  readonly events: number;
  /** The number of runs that hit the limit on events or on virtual time. */
  readonly runsAtLimit: number;
  /** The hashes of the states that no earlier run had reached. */
  readonly states: Float64Array;
  /** One branch for each of these runs, to which the next level of the search adds another deviation. */
  readonly branches: readonly Branch[];
  /** The failing runs. There is at most one unless `keepsGoing` is set. */
  readonly failing: readonly FailingRun[];
  /** The findings that `known` accepts. */
  readonly waived: readonly Finding[];
}

/** Number of runs that share one wall-clock timeout: setting a timeout for each would cost too much. */
const runsPerTimeLimit = 16;

/** Executes every run that has the branch's deviations and one more. */
export function expandBranch(prepared: PreparedScenario, branch: Branch, options: BranchOptions): Expansion {
  const lastPosition = branch.deviations.at(-1)?.position ?? startOfRun;
  const deviations = retryOnSpuriousTimeout(() => possibleDeviationsOf(prepared, branch, options)).filter(
    ({ position }) => comparePositions(position, lastPosition) > 0 && comparePositions(position, branch.until) <= 0,
  );
  const all = deviations.map((deviation) => [...branch.deviations, deviation]);
  return executeAll(prepared, all, options);
}

/** Executes one run for each list of deviations, in order. */
export function executeAll(
  prepared: PreparedScenario,
  all: readonly (readonly Deviation[])[],
  options: BranchOptions,
): Expansion {
  const states = new Set<number>();
  const branches: Branch[] = [];
  const failing: FailingRun[] = [];
  const waived: Finding[] = [];
  let events = 0;
  let runsAtLimit = 0;
  const executeNext = () => {
    const deviations = all[branches.length] as readonly Deviation[];
    const { key, until, newStates, ...tried } = retryOnSpuriousTimeout(() =>
      executeOne(prepared, deviations, states, options),
    );
    events += tried.events;
    waived.push(...tried.waived);
    if (tried.isAtLimit) runsAtLimit++;
    for (const state of newStates) states.add(state);
    if (key !== undefined) failing.push({ deviations, key });
    branches.push({ deviations, until });
  };
  const { handlerMs } = prepared.scenario.limits;
  const isOver = () => failing.length > 0 && !options.keepsGoing;
  while (branches.length < all.length && !isOver()) {
    const end = Math.min(all.length, branches.length + runsPerTimeLimit);
    const executeBatch = () => {
      while (branches.length < end && !isOver()) executeNext();
    };
    // If the batch exceeds its shared time limit, repeat the interrupted run with a time limit of its own.
    if (!runWithSharedTimeLimit(executeBatch, handlerMs)) executeNext();
  }
  return { runs: branches.length, events, runsAtLimit, states: Float64Array.from(states), branches, failing, waived };
}

interface DeviatedRun {
  /** Undefined if the run did not fail. */
  readonly key: FindingKey | undefined;
  readonly waived: readonly Finding[];
  /** The point at which the run reached a known state. */
  readonly until: RunPosition;
  readonly newStates: readonly number[];
  readonly events: number;
  readonly isAtLimit: boolean;
}

function executeOne(
  prepared: PreparedScenario,
  deviations: readonly Deviation[],
  states: ReadonlySet<number>,
  options: BranchOptions,
): DeviatedRun {
  const { healAtUs, knownStates } = options;
  const newStates: number[] = [];
  let until = endOfRun;
  const afterEvent = (position: RunPosition) => {
    if (knownStates === undefined) return true;
    const { state } = tracer;
    if (states.has(state) || isKnownState(state, knownStates)) {
      until = position;
      return false;
    }
    newStates.push(state);
    return true;
  };
  const tracer = new StateTracer({ afterEvent }, deviations.at(-1)?.position ?? startOfRun);
  const { end, events, hasViolation, finding } = executeDeviations(prepared, deviations, healAtUs, tracer);
  if (tracer.isAbandoned && hasViolation) {
    // The run was abandoned with a violation, which can be classified only at the end of a run. So repeat it in full.
    return executeOne(prepared, deviations, states, { ...options, knownStates: undefined });
  }
  const isAtLimit = end === 'events' || end === 'virtual-time';
  const run = { key: finding?.key, waived: [], until, newStates, events, isAtLimit };
  if (finding === undefined || prepared.scenario.known.length === 0) return run;
  // Repeat the run and continue past the known finding, so that it cannot hide a new one.
  const { result } = executePrepared(prepared, scheduleOf(deviations, healAtUs), { keepGoing: true });
  const isKnown = ({ waiver }: Finding) => waiver?.by === 'known';
  return {
    ...run,
    key: result.findings.find((each) => !isKnown(each))?.key,
    waived: result.findings.filter(isKnown),
    isAtLimit: result.limit !== null,
  };
}

/** Every possible deviation in the run of a branch. */
function possibleDeviationsOf(
  prepared: PreparedScenario,
  { deviations }: Branch,
  { workloadStartUs, healAtUs }: BranchOptions,
): readonly Deviation[] {
  let possible: PossibleDeviations | undefined;
  const inspector: RunInspector = {
    onStart(simulator) {
      possible = new PossibleDeviations(simulator, {
        model: prepared.scenario.model,
        earlier: deviations,
        workloadStartUs,
        healAtUs,
      });
      simulator.schedule(workloadStartUs + healAtUs, () => simulator.stop());
    },
    onEntry: (entry, nth) => possible?.onEntry(entry, nth),
    afterEvent(_, node) {
      if (node !== 0) possible?.afterEvent(node);
      return true;
    },
  };
  executeDeviations(prepared, deviations, healAtUs, new StateTracer(inspector, startOfRun), () => true);
  return possible?.all ?? [];
}

export function executeDeviations(
  prepared: PreparedScenario,
  deviations: readonly Deviation[],
  healAtUs: number,
  tracer: StateTracer,
  isAbandoned = () => tracer.isAbandoned,
): BranchOutcome {
  const options = { ...runOptionsOf(prepared, scheduleOf(deviations, healAtUs)), keepGoing: false };
  const onStart = ({ simulator }: LiveRun) => tracer.started(simulator);
  return runBranch(options, { tracer, hashesStates: true, onStart }, isAbandoned);
}

/** Inspects a run after each event, until faults end. */
interface RunInspector {
  onStart?(simulator: Simulator): void;
  /** Called for each trace entry. `nth` counts from 1. */
  onEntry?(entry: TraceEntry, nth: number): void;
  /** Called after each event. `node` is 0 for events that belong to no node. Returns whether the run continues. */
  afterEvent(position: RunPosition, node: NodeId): boolean;
}

/** Passes trace entries to the inspector until faults end. `afterEvent` is called only from the position `start` on. */
export class StateTracer implements Tracer {
  /** Whether the inspector ended the run. */
  isAbandoned = false;
  readonly #inspector: RunInspector;
  readonly #start: RunPosition;
  #simulator: Simulator | undefined;
  #entries = 0;
  #isOver = false;
  #syncs = 0;
  /** The cached state hash, computed when the run had `#eventsAtState` events. */
  #state = 0;
  #eventsAtState = 0;

  constructor(inspector: RunInspector, start: RunPosition) {
    this.#inspector = inspector;
    this.#start = start;
  }

  started(simulator: Simulator): void {
    this.#simulator = simulator;
    this.#inspector.onStart?.(simulator);
  }

  /** A digest of the current state. It includes the order of disk syncs, because durability checks depend on it. */
  get state(): number {
    const { events = 0, stateHasher } = this.#simulator ?? {};
    if (events !== this.#eventsAtState) {
      this.#eventsAtState = events;
      this.#state = stateHasher?.digest(this.#syncs) ?? 0;
    }
    return this.#state;
  }

  record(entry: TraceEntry): void {
    const { what, name, atUs, node } = entry;
    this.#entries++;
    if (what === 'disk' && name === 'sync') this.#syncs = mix32(this.#syncs ^ node);
    if (what === 'heal') this.#isOver = true;
    if (this.#isOver) return;
    this.#inspector.onEntry?.(entry, this.#entries);
    if (!isEvent(entry) || comparePositions(this.#positionAt(atUs), this.#start) < 0) return;
    this.#simulator?.schedule(atUs, () => this.#afterEvent(node));
  }

  /** Returns the current position in the run. Rank 1 sorts it after any outage that begins in the same microsecond. */
  #positionAt(atUs: number): RunPosition {
    return [atUs, 1, this.#entries];
  }

  #afterEvent(node: NodeId): void {
    const simulator = this.#simulator;
    if (simulator === undefined || this.#isOver) return;
    if (this.#inspector.afterEvent(this.#positionAt(simulator.nowUs), node)) return;
    this.isAbandoned = true;
    this.#isOver = true;
    simulator.stop();
  }
}

/** The maximum number of states to remember. Forgetting a state costs time, but the search misses no run. */
export const maxStates = 8_000_000;

/** Sorted digests in memory that worker threads share and never write. */
export type KnownStates = Float64Array<SharedArrayBuffer>;

export function sortIntoSharedMemory(states: ReadonlySet<number>): KnownStates {
  const known = new Float64Array(new SharedArrayBuffer(8 * states.size));
  let index = 0;
  for (const state of states) known[index++] = state;
  return known.sort();
}

/** Binary search. */
function isKnownState(state: number, known: KnownStates): boolean {
  let from = 0;
  let to = known.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    const found = known[middle] as number;
    if (found === state) return true;
    if (found < state) from = middle + 1;
    else to = middle;
  }
  return false;
}

/**
 * Runs protocols side by side, and measures which guarantees (claims) each one keeps under each fault model.
 *
 * The first round checks all claims. A violated claim may hide other violations, because it explains later
 * findings. So if a round leaves a claim undecided, the next round repeats the same seeds without the violated
 * claims.
 */

import { itemAt } from '../../base/lists.ts';
import { idOfKey } from '../../contract/finding-key.ts';
import { type Claim, claims, claimsRefutedBy, findingAgainst, isClaimed, judgeClaim } from '../../judge/claims.ts';
import { unmet } from '../../judge/expectations.ts';
import { incomplete, type Judgement, type OpenQuestion, withoutCoverageGaps } from '../../judge/index.ts';
import type { RunResult } from '../../run/index.ts';
import type { FailedGroups } from '../../run/result.ts';
import { InputError } from '../../scenario/errors.ts';
import { mayAnyFail } from '../../scenario/faults/faulty-nodes.ts';
import { completeModel, type ModelPlan } from '../../scenario/model.ts';
import type { Entry } from '../entries.ts';
import { type ExplorationOptions, type ExploredScenario, explore } from '../explore.ts';
import { type Failure, failureOfRun } from '../failures/failure.ts';
import type { RunRequest } from '../job.ts';
import { explainableRun } from '../load/explainable-run.ts';
import { caseOfSeed } from '../load/generated.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import { machinesOf } from '../plan/model.ts';
import { questionOfUnfinished, worstFirst } from '../verdicts.ts';
import {
  type ComparedModel,
  type ComparedProtocol,
  comparedModels,
  rejectFixedKeys,
  scenarioForCosts,
  scenarioUnder,
} from './scenarios.ts';
import { type UntestedFailure, untestedFailuresOf } from './untested-failures.ts';

export interface Cell extends Judgement {
  /** Set if the claim is violated. */
  readonly failure: Failure | undefined;
}

/** Whether the cell is `inconclusive` because a violation may be hidden, and not just because too little was tested. */
export function isCellInDoubt(cell: Cell): boolean {
  return withoutCoverageGaps(cell).verdict === 'inconclusive';
}

/** The results of one protocol under one fault model. */
export interface ModelResult {
  readonly name: string;
  readonly model: ModelPlan;
  readonly runs: number;
  readonly cells: ReadonlyMap<Claim, Cell>;
  /** Findings that refute no claim of the table, such as a handler that throws. */
  readonly otherFailures: readonly Failure[];
}

export interface ComparisonRow {
  readonly name: string;
  /** The model that the protocol declares. */
  readonly ownModel: ModelPlan;
  readonly models: readonly ModelResult[];
  readonly untestedFailures: readonly UntestedFailure[];
  /** The fault-free run that measures the protocol's costs. Undefined if that run did not pass. */
  readonly costs: RunResult | undefined;
}

export interface ComparisonOptions extends Omit<ExplorationOptions, 'seeds'> {
  /** The number of random runs per protocol and fault model. */
  readonly seeds: number;
  /** Values of `--set`. */
  readonly set: readonly string[];
  /** Announces the number of runs in the round that begins. The first round includes the runs for the costs. */
  onRound?(runs: number): void;
}

/** The results of one search of one scenario. */
interface Round {
  readonly runs: readonly RunResult[];
  readonly entries: readonly Entry[];
  readonly questions: readonly OpenQuestion[];
}

const diverged: OpenQuestion = {
  kind: 'diverged',
  reason: 'two executions of one run differ',
  remedy: 'tutti explore shows where',
};

/**
 * Checks each candidate protocol under each fault model. After an interrupt, the guarantees that have not been violated
 * yet are inconclusive.
 *
 * @throws InputError for a scenario that cannot run.
 */
export async function compare(
  candidates: readonly ComparedProtocol[],
  options: ComparisonOptions,
): Promise<readonly ComparisonRow[]> {
  rejectFixedKeys(options.set);
  const tallies = candidates.map((candidate) =>
    comparedModels.map((model) => new ModelTally(candidate, model, options.set)),
  );
  const withoutFaults = candidates.map((candidate) => scenarioForCosts(candidate, options.set));
  let open = tallies.flat();
  options.onRound?.(withoutFaults.length + open.length * options.seeds);
  const costs = await runRound(withoutFaults, { ...options, seeds: 1, selfCheckPpm: 0 });
  while (open.length > 0) {
    const scenarios = open.map(({ scenario }) => scenario);
    const rounds = await runRound(scenarios, options);
    for (const [index, tally] of open.entries()) tally.add(itemAt(rounds, index));
    open = options.deadline.isInterrupted ? [] : open.filter((tally) => tally.mayHideViolation);
    for (const tally of open) tally.dropViolatedClaims();
    if (open.length > 0) options.onRound?.(open.length * options.seeds);
  }
  for (const ofCandidate of tallies) for (const tally of ofCandidate) tally.adoptViolations(itemAt(ofCandidate, 0));
  return candidates.map(({ name, chosen }, index) => ({
    name,
    ownModel: completeModel({}, chosen.protocol.model),
    models: itemAt(tallies, index).map((tally) => tally.result),
    untestedFailures: untestedFailuresOf(
      machinesOf(itemAt(withoutFaults, index).prepared),
      itemAt(tallies, index).flatMap((tally) => tally.failedGroups),
    ),
    costs: itemAt(costs, index).runs.find(({ verdict }) => verdict === 'passed'),
  }));
}

async function runRound(scenarios: readonly ExploredScenario[], options: ComparisonOptions): Promise<readonly Round[]> {
  const { firstSeed = 1 } = options;
  const seeds = Array.from({ length: options.seeds }, (_, index) => ({ seed: String(firstSeed + index) }));
  // Each claim is judged by the runs themselves, which a report does not keep.
  const runs = scenarios.map((): RunResult[] => []);
  const onRun = (result: RunResult, job: RunRequest) => {
    itemAt(runs, job.suite).push(result);
    options.listener.onRun?.(result, job);
  };
  const report = await explore(
    { regressions: [], scenarios },
    { ...options, seeds, shrinkRuns: 0, listener: { onRun } },
  );
  if (report.bug !== null) throw Object.assign(new Error(), report.bug);
  if (report.errors.length > 0) throw new InputError(report.errors);
  return report.scenarios.map(({ counters, unfinished, entries }, index) => ({
    runs: itemAt(runs, index).sort((one, other) => Number(one.seed) - Number(other.seed)),
    entries: entries.toSorted(worstFirst),
    questions: [
      ...(counters.coverage.diverged.count > 0 ? [diverged] : []),
      ...unfinished.filter(({ isAtDeadline }) => !isAtDeadline).map(questionOfUnfinished),
      ...(report.ended === 'done' ? [] : [incomplete]),
    ],
  }));
}

/** Accumulates the results of one protocol under one fault model, over several rounds of runs. */
class ModelTally {
  /** The scenario for the next round. */
  scenario: ExploredScenario;
  /** One entry for each run. A permanent crash counts only under crash-stop, because only that mark claims it. */
  readonly failedGroups: FailedGroups[] = [];
  readonly #candidate: ComparedProtocol;
  readonly #model: ComparedModel;
  readonly #cells = new Map<Claim, Cell>();
  readonly #otherFailures = new Map<string, Failure>();

  constructor(candidate: ComparedProtocol, model: ComparedModel, set: readonly string[]) {
    this.#candidate = candidate;
    this.#model = model;
    this.scenario = scenarioUnder(model, candidate, set, claims);
  }

  get result(): ModelResult {
    const { model } = this.scenario.prepared.scenario;
    const otherFailures = [...this.#otherFailures.values()];
    return { name: this.#model.name, model, runs: this.failedGroups.length, cells: this.#cells, otherFailures };
  }

  add(round: Round): void {
    const isCrashStop = this.#model.failures === 'crash-stop';
    for (const { failedGroups } of round.runs)
      this.failedGroups.push(isCrashStop ? failedGroups : { ...failedGroups, stopped: [] });
    const questions = [...round.questions, ...gapsOfModel(this.scenario.prepared, round.runs)];
    for (const claim of claims.filter((each) => !this.#isViolated(each))) {
      const failure = this.#failureAgainst(claim, round);
      this.#cells.set(claim, { ...judgeClaim(claim, round.runs, questions), failure });
    }
    for (const { failure } of round.entries) {
      const isOther = claimsRefutedBy(failure.finding).length === 0;
      if (isOther) this.#otherFailures.set(idOfKey(failure.finding.key), failure);
    }
  }

  /**
   * Builds a failure that checks only the violated claim, so that its file can test a fix. If the finding does not
   * occur with that claim alone, the failure keeps all claims.
   */
  #failureAgainst(claim: Claim, { runs }: Round): Failure | undefined {
    const namesClaim = ({ findings }: RunResult) =>
      findings
        .filter(({ causedBy }) => causedBy === undefined)
        .flatMap(claimsRefutedBy)
        .includes(claim);
    const run = runs.find(namesClaim) ?? runs.find((each) => findingAgainst(claim, each));
    if (run === undefined) return undefined;
    const { prepared } = this.scenario;
    const drawn = caseOfSeed(prepared, run.seed);
    const { guarantees } = scenarioUnder(this.#model, this.#candidate, prepared.sets, [claim]).prepared.scenario;
    for (const given of [{ ...drawn, guarantees }, drawn]) {
      const ran = explainableRun({ system: prepared, case: given, checkpoints: { every: 1 } });
      const finding = findingAgainst(claim, ran.result);
      if (finding !== undefined) return failureOfRun(prepared, given, ran, finding);
    }
    return undefined;
  }

  /** Copies the violations of the failure-free model, because its runs are also valid under every harsher model. */
  adoptViolations(withoutFailures: ModelTally): void {
    for (const [claim, cell] of withoutFailures.#cells)
      if (withoutFailures.#isViolated(claim) && !this.#isViolated(claim)) this.#cells.set(claim, cell);
  }

  /**
   * Whether a violated guarantee may be hiding the violation of another, so that a further round without it is useful.
   * A violation of `reliable` does not count, because that guarantee cannot be turned off.
   */
  get mayHideViolation(): boolean {
    const { guarantees } = this.scenario.prepared.scenario;
    const canDrop = (claim: Claim) => claim !== 'reliable' && this.#isViolated(claim) && isClaimed(claim, guarantees);
    return claims.some(canDrop) && [...this.#cells.values()].some(isCellInDoubt);
  }

  dropViolatedClaims(): void {
    const remaining = claims.filter((claim) => !this.#isViolated(claim));
    this.scenario = scenarioUnder(this.#model, this.#candidate, this.scenario.prepared.sets, remaining);
  }

  #isViolated(claim: Claim): boolean {
    return this.#cells.get(claim)?.verdict === 'failed';
  }
}

/**
 * Returns why these runs did not test the crashes that their model allows. For example, if only a minority may fail, a
 * single server never crashes.
 */
function gapsOfModel(prepared: PreparedScenario, runs: readonly RunResult[]): readonly OpenQuestion[] {
  const { model } = prepared.scenario;
  if (model.failures === 'none') return [];
  if (!mayAnyFail(machinesOf(prepared), model.faulty))
    return [unmet('there are too few servers or peers for the fault model to allow a crash', 'raise `model.faulty`')];
  const hasCrash = runs.some(({ faults }) => faults.has('crash') || faults.has('power-loss'));
  return hasCrash ? [] : [unmet('no run had a crash', 'raise --seeds')];
}

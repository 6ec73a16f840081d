/**
 * Variations test a fix. One replay is not enough, because any code change can shift the timing so that the recorded
 * run misses the race. A variation is the failure's case with another seed: the same faults, but other latencies and
 * thread orders. Harder cases run after these, and then new attacks.
 *
 * Variations start from the original run, not the shrunk one. A shrunk run has only the one message that hit the race,
 * so it easily misses the race after a code change. They have its claims and its network, whatever the scenario says now.
 */

import { defined } from '../../base/assert.ts';
import {
  type Finding,
  isUnwaived,
  type Judgement,
  judgementOf,
  judgeRecordedRun,
  occursIn,
} from '../../judge/index.ts';
import {
  type FailureReport,
  type FinishedRun,
  findingToShow,
  type RunOptions,
  type RunResult,
  withRecordedExit,
} from '../../run/index.ts';
import { type Case, faultsOf, nameOfFault, operationsOf } from '../../scenario/index.ts';
import { ruleName } from '../../simulator/random/index.ts';
import type { ExplainableRun } from '../load/explainable-run.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { Rung } from '../plan/index.ts';
import { asFound, type ExplainedFailure, type Failure, failureOfRun, type RunRecord } from './failure.ts';
import { harderCasesOf, withHigherCounts } from './harder-variations.ts';
import { runSkipping, skipWarningOf } from './skipped-faults.ts';

export const variationCount = 8;

/**
 * Judges a run of the failure as a test of a fix. If the run is a variation, `varied` is the run
 * from which it was derived.
 */
export function asRecordedRun(
  run: FinishedRun,
  failure: Failure,
  { scenario }: PreparedScenario,
  varied: RunRecord = failure,
): RunResult {
  const { case: given, finding, injectedRules = [], otherKeys = [] } = varied;
  const { result, details } = withRecordedExit(run, failure.finding);
  const injected = details.faultRules.filter(({ count }) => count > 0).map(({ label }) => label);
  const skipped = faultsOf(details.scenario).filter((action) =>
    details.faultsWithoutConnection.includes(nameOfFault(action)),
  );
  const skippedFaults = skipped.map(({ id }) => ruleName(id));
  const ofShrunk = hasMessages(given) ? 'shrunk' : 'shrunk to probes';
  const judgement = judgeRecordedRun(result, {
    extent: given.seed === undefined ? ofShrunk : 'whole',
    lacksFaults: faultsOf(given).length > skipped.length && injected.length === 0,
    missedFault: injectedRules.find((label) => !injected.includes(label) && !skippedFaults.includes(label)),
    skippedFaults,
    isMessageUntested: isMessageUntested(finding, { result, details }),
    recorded: failure.finding,
    test: finding.test,
    otherKeys,
    known: scenario.known,
  });
  return { ...result, ...judgement, warnings: [...result.warnings, ...new Set(skippedFaults.map(skipWarningOf))] };
}

function hasMessages(given: Case): boolean {
  return given.workload.broadcasts > 0 || operationsOf(given).some(({ operation }) => operation.kind === 'broadcast');
}

function isMessageUntested(
  { kind, messageId }: Finding,
  { result, details }: Pick<ExplainableRun, 'result' | 'details'>,
): boolean {
  if (messageId === undefined) return false;
  const isUnread = kind === 'lost' && result.finalReads?.isHistoryUnchecked === true;
  return isUnread || !details.arrivedMessages.includes(messageId);
}

const seedSuffix = /-v\d+$/;

export function isVariationSeed(seed: string): boolean {
  return seedSuffix.test(seed);
}

/** Returns the seed of variation `nth` (from 1), such as `7-v2` for seed `7`. An existing suffix is replaced. */
export function variationSeed({ seed = 'defaults' }: Case, nth: number): string {
  return `${seed.replace(seedSuffix, '')}-v${nth}`;
}

/** The same actions, with the nth variation seed for all other decisions. */
export function variationOf(given: Case, nth: number): Case {
  return { ...given, seed: variationSeed(given, nth), pins: [] };
}

/** Runs the failure's nth variation, and judges it as a test of the fix. @throws SetupError */
export function runVariation(
  failure: Failure,
  system: PreparedScenario,
  nth: number,
  hooks: Pick<RunOptions, 'tracer' | 'onProgress'> = {},
): ExplainableRun {
  const found = asFound(failure);
  const ran = runSkipping({ ...hooks, system, case: variationOf(found.case, nth) });
  return { ...ran, result: asRecordedRun(ran, failure, system, found) };
}

/** New attacks end at either bound, which is about a minute. A deep flaw shows in one of a few hundred runs. */
const attackBudget = { runs: 1_000, events: 3_000_000 };

/** A raised limit shows in most runs that are long enough to reach it. */
const scaledAttackBudget = { runs: 50, events: 1_000_000 };

/**
 * Lets the adversary attack with new seeds. Its recorded faults have fixed times, so they miss a bug whose timeouts have
 * changed.
 */
export function* attackRuns(
  attack: Case,
  run: (given: Case) => ExplainableRun,
  budget = attackBudget,
): Iterable<ExplainableRun> {
  let events = 0;
  for (let nth = 1; nth <= budget.runs && events < budget.events; nth++) {
    const ran = run(variationOf(attack, variationCount + nth));
    yield ran;
    events += ran.result.events;
  }
}

export interface TriedVariation extends Judgement {
  /** Describes a harder case or a new attack. Undefined for a variation that changes only the seed. */
  readonly change: string | undefined;
  readonly rung?: Rung | undefined;
  /** Set if the variation failed: with the recorded finding if present, or else with another one. */
  readonly found: ExplainedFailure | undefined;
  readonly result: RunResult;
}

/** Runs the failure's variations lazily, and ends as soon as one has the recorded finding. @throws SetupError */
export function* tryVariations(failure: Failure, system: PreparedScenario): Generator<TriedVariation, void> {
  for (const [ran, change, rung] of allRuns(failure, system)) {
    const { result } = ran;
    const found = result.verdict === 'failed' ? explain(ran, failure, system) : undefined;
    yield { ...judgementOf(result), change, rung, found, result };
    if (occursIn(result, failure.finding)) return;
  }
}

/** How far the variations that have passed went. No number of runs proves a fix, so the verdict states these. */
export interface PassedBounds {
  readonly variations: number;
  /** The most messages in one run. */
  readonly messages: number;
  /** `messages`, as a multiple of the most messages in a variation that changes only the seed. Rounded down. */
  readonly factor: number;
  /** The highest rung, if the failure is of a large world. */
  readonly rung: Rung | undefined;
}

export function boundsOf(tried: readonly TriedVariation[]): PassedBounds {
  const mostOf = (runs: readonly TriedVariation[]) => Math.max(0, ...runs.map(({ result }) => result.broadcasts));
  const passed = tried.filter(({ verdict }) => verdict === 'passed');
  const messages = mostOf(passed);
  const usual = mostOf(tried.filter(({ change }) => change === undefined));
  const factor = usual === 0 ? 1 : Math.floor(messages / usual);
  return { variations: passed.length, messages, factor, rung: passed.findLast(({ rung }) => rung)?.rung };
}

type NamedRun = readonly [ExplainableRun, change?: string, rung?: Rung | undefined];

function* allRuns(failure: Failure, system: PreparedScenario): Iterable<NamedRun> {
  const found = asFound(failure);
  const run = (given: Case, varied: RunRecord): ExplainableRun => {
    const ran = runSkipping({ system, case: given });
    return { ...ran, result: asRecordedRun(ran, failure, system, varied) };
  };
  for (let nth = 1; nth <= variationCount; nth++) yield [runVariation(failure, system, nth)];
  const trace = (given: Case) => runSkipping({ system, case: given, keepsTrace: true }).details;
  for (const harder of harderCasesOf(found, failure.case, system, trace))
    yield [run(harder.case, found), harder.change, harder.rung];

  if (failure.attack === undefined) return;
  // Another attack need not send the recorded message, or inject the recorded faults.
  const { messageId: _, ...finding } = found.finding;
  const attacked = { ...found, case: failure.attack, finding, injectedRules: [] };
  const attacks = [
    { change: 'a new attack of the adversary', case: failure.attack, budget: attackBudget },
    ...withHigherCounts(attacked, system).map((scaled) => ({
      change: `a new attack with ${scaled.change}`,
      case: scaled.case,
      budget: scaledAttackBudget,
    })),
  ];
  for (const { change, case: attack, budget } of attacks) {
    for (const ran of attackRuns(attack, (given) => run(given, attacked), budget)) {
      yield [ran, change];
      if (ran.result.verdict === 'failed') return;
    }
  }
}

function explain(ran: ExplainableRun, recorded: Failure, system: PreparedScenario): ExplainedFailure {
  const report = reportOfRerun(ran, recorded);
  return { failure: failureOfRun(system, ran.case, ran, report.finding), report };
}

/** Describes a run that `asRecordedRun` has judged as failed: by the recorded finding, or else by another one. */
function reportOfRerun(ran: ExplainableRun, recorded: Failure): FailureReport {
  const { result } = ran;
  const finding = findingToShow({ findings: result.findings.filter(isUnwaived) }, recorded.finding);
  return { ...ran.explain(defined(finding, 'the finding of a failed run')), ...judgementOf(result) };
}

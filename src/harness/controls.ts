/**
 * Makes control runs on demand. A control run repeats a run without some fault classes, to show which classes a finding
 * needs.
 */

import { isSameKey } from '../contract/finding-key.ts';
import { type Control, type ControlResult, ControlRuns } from '../judge/control-runs.ts';
import { type OpenQuestion, waive, withQuestions } from '../judge/index.ts';
import { knownWaiver, untestedWaiver } from '../judge/known.ts';
import { type FinishedRun, type RunOptions, type RunResult, runWithDetails } from '../run/index.ts';
import { classOfOperation, controlScenarioOf, distinctClasses, isKept, plannedClassesOf } from '../scenario/control.ts';
import type { FaultClass, Scenario } from '../scenario/index.ts';
import { type Decision, describeSeed, isOfFault, type Schedule } from '../simulator/random/index.ts';
import { unlessAborted } from './deadline.ts';

type JudgedRun = Pick<FinishedRun, 'result' | 'details'>;

/**
 * Returns an object that can repeat the finished run `ran` with fewer fault classes. `options` are the options of that
 * run. `onControlRun` is called before each repetition.
 */
export function controlsOf(options: RunOptions, ran: JudgedRun, onControlRun?: () => void): ControlRuns {
  const { system, mutant, scenario, schedule, onProgress } = options;
  const { keepGoing } = ran.details;
  const classes = distinctClasses([
    ...plannedClassesOf(scenario),
    ...schedule.overrides.map(({ decision }) => classOfDecision(decision)),
    ...(schedule.operations ?? []).map(({ operation }) => classOfOperation(operation)),
  ]);
  const tests = scenario.tests.map((name, index) => ({
    name,
    startUs: ran.result.tests[index]?.startUs ?? Number.POSITIVE_INFINITY,
    classes: plannedClassesOf(scenario, name),
  }));
  return new ControlRuns({ ...controlResultOf(ran), classes, tests }, (control) => {
    onControlRun?.();
    const changed = {
      scenario: controlScenarioOf(scenario, control.classes, control.skippedTests),
      schedule: controlScheduleOf(schedule, control),
    };
    return controlResultOf(
      runWithDetails({ system, mutant, keepGoing, onProgress, ...changed }, { isControlRun: true }),
    );
  });
}

/**
 * Marks findings as waived if the scenario's `known` list accepts them. This handles the entries that accept a finding
 * only under certain faults, which takes control runs with fewer faults to check.
 */
export function withKnownWaivers(result: RunResult, { known }: Scenario, controls: ControlRuns): RunResult {
  return known.length === 0 ? result : waive(result, (finding) => knownWaiver(known, finding, controls));
}

/**
 * Like `withKnownWaivers`, but keeps the findings if a deadline aborts the control runs. A finding that could not be
 * checked is accepted for now, and the result records this as a reason for an inconclusive verdict.
 */
export function withWaiversUntilAbort(result: RunResult, { known }: Scenario, controls: ControlRuns): RunResult {
  const questions: OpenQuestion[] = [];
  const waived = waive(result, (finding) => {
    const waiver = unlessAborted(() => knownWaiver(known, finding, controls));
    if (waiver !== undefined) return waiver;
    questions.push(untestedWaiver(finding));
    return { by: 'known', entry: known.findIndex((entry) => isSameKey(entry.finding, finding.key)) };
  });
  return withQuestions(waived, questions);
}

function controlResultOf({ result, details }: JudgedRun): ControlResult {
  const { workloadStartUs = 0 } = details.times;
  const operations = result.findings.length === 0 ? [] : details.operations;
  const sent = operations.flatMap(({ atUs, operation }) =>
    operation.kind === 'broadcast' && !operation.isProbe
      ? [[operation.message.id, workloadStartUs + atUs] as const]
      : [],
  );
  return { findings: result.findings, sentUs: new Map(sent), isCutOff: result.limit !== null };
}

function controlScheduleOf(schedule: Schedule, { classes, variation }: Control): Schedule {
  const operations = schedule.operations?.filter(({ operation }) => isKept(classOfOperation(operation), classes));
  const overrides = schedule.overrides.filter(({ decision }) => isKept(classOfDecision(decision), classes));
  const control = { ...schedule, overrides, ...(operations && { operations }) };
  if (variation === 0) return control;
  return {
    ...control,
    base: { seed: `${describeSeed(schedule)}-c${variation}` },
    overrides: overrides.filter(({ decision }) => isOfFault(decision) || classOfDecision(decision) !== undefined),
  };
}

const packetFaults = ['loss', 'duplicate', 'reorder', 'straggle', 'corrupt', 'copy 2 reorder', 'copy 2 corrupt'];

/**
 * Returns the fault class of a random decision, if it has one. The scenario alone does not show these faults, because a
 * fixed decision can inject one even if the scenario's rate is 0.
 */
function classOfDecision(decision: Decision): FaultClass | undefined {
  switch (decision.about) {
    case 'packet':
      return packetFaults.includes(decision.what) ? 'network' : undefined;
    case 'disk':
      return decision.what === 'failure' || decision.what === 'lie' ? 'disk-errors' : undefined;
    case 'clock':
      return 'clocks';
    default:
      return undefined;
  }
}

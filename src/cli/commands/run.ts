/**
 * `tutti run`: runs one scenario after another with the given seeds, in this thread and without shrinking. Prints each
 * distinct finding as soon as it occurs, and then the same report as `tutti explore`.
 */

import { markOutputFile } from '../../base/files/output-marker.ts';
import type { ExitCode } from '../../judge/exit-codes.ts';
import { pluralize, shortDuration } from '../../report/index.ts';
import type { Markup } from '../../report/pictures/markup.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import { defaultOptions, type ExplorationOptions, explore } from '../../search/explore.ts';
import { joinSummaries } from '../../search/join-summaries.ts';
import type { ExplorationResults } from '../../search/results.ts';
import { type ExplorationSummary, savedFileNames, summarize } from '../../search/summary.ts';
import { largeRunFlags } from '../../search/workers/engine-options.ts';
import { errorJson, fileProblem } from '../errors.ts';
import { rerunWithMoreHeap } from '../heap.ts';
import { orDefaultScenarios, type Plan, planScenarios } from '../inputs.ts';
import { type InterruptibleRuns, watchInterruptsDuringRuns } from '../interruptible-runs.ts';
import { defaultFolder, defineCommand, scenariosArgument } from '../options.ts';
import { OutputFolder, saveFailure } from '../output-folder.ts';
import { pictureFiles } from '../pictures.ts';
import { type Environment, type ReportRequest, reportExploration, reportersOf } from '../reporters.ts';
import { checkOutputs, type RunRequest, runOptions } from '../run-options.ts';
import { type DrawnRun, drawOnlyRun, runsToDraw, runsWithoutEntry } from '../run-pictures.ts';
import { planRuns, type ScenarioRuns } from '../run-plan.ts';
import { withSavedScreenshot, writeScreensOfFailures } from '../screens.ts';
import type { Terminal } from '../terminal.ts';
import { openTrace, traceFiles } from '../trace-file.ts';
import { watchFailures } from '../watch-failures.ts';
import { watchRuns } from '../watch-runs.ts';

export const runCommand = defineCommand({
  arguments: [scenariosArgument],
  options: runOptions,
  example: 'tutti run tutti.yaml --protocol ./my-room.ts --seeds 100',
  details: `Exit codes (if several apply, the first of 130, 70, 2, 4, 1, 3, 0 is used):
  0    passed
  1    failed: there is a finding that the scenario neither expects nor lists as known
  2    wrong options, scenario or protocol
  3    inconclusive: the report gives the reason and the remedy
  4    not deterministic: a repeated run differs from the first one
  70   a bug in tutti
  130  interrupted by a signal or a closed pipe; what was found is reported`,
  action: (files, request, terminal) => runScenarios(files, request, terminal, process.env, rerunWithMoreHeap),
});

/** The results so far. */
interface RunOutcome {
  readonly summaries: ExplorationSummary[];
  readonly toDraw: DrawnRun[];
  readonly screens: Map<string, Markup>;
  /** Errors from writing trace files and pictures. */
  readonly errors: ScenarioError[];
  /** The virtual time that the current run had reached when the user interrupted it. */
  reachedUs: number;
}

/**
 * Runs every scenario with every seed, one after another in this thread, and returns the exit code. If a scenario is
 * marked `large`, `rerun` may instead run the whole command in a new process with more heap.
 */
export async function runScenarios(
  files: readonly string[],
  options: RunRequest,
  terminal: Terminal,
  environment: Environment = {},
  rerun: (v8Flags: readonly string[]) => Promise<ExitCode | undefined> = async () => undefined,
): Promise<ExitCode> {
  const reporters = reportersOf(options.reporter ?? [], environment);
  const plan = planScenarios(orDefaultScenarios(files), options);
  const v8Flags = flagsIfLarge([...plan.regressions, ...plan.scenarios].map(({ prepared }) => prepared));
  const rerunExitCode = v8Flags && (await rerun(v8Flags));
  if (rerunExitCode !== undefined) return rerunExitCode;
  const interrupts = await watchInterruptsDuringRuns();
  try {
    return await runAndReport(plan, options, interrupts, { reporters, terminal, environment });
  } finally {
    interrupts.stop();
  }
}

async function runAndReport(
  plan: Plan,
  options: RunRequest,
  interrupts: InterruptibleRuns,
  { reporters, terminal, environment }: Pick<ReportRequest, 'reporters' | 'terminal' | 'environment'>,
): Promise<ExitCode> {
  const { json = false, verbose: isVerbose } = options;
  const { deadline, withInterrupts } = interrupts;
  // `--test` needs a profiling run. If that run is interrupted, the reports still have to name the scenarios.
  const scenarios = withInterrupts(() => planRuns(plan, options)) ?? planRuns(plan, {});
  const runs = scenarios.reduce((total, each) => total + each.runs.length, 0);
  const outcome: RunOutcome = { summaries: [], toDraw: [], screens: new Map(), errors: [], reachedUs: 0 };
  const addError = (error: ScenarioError | undefined) => {
    if (error === undefined) return;
    outcome.errors.push(error);
    if (!json) terminal.log(formatError(error));
  };
  const projects = scenarios.flatMap(({ prepared }) => prepared.system.projects ?? []);
  const output = new OutputFolder(
    options.out ?? defaultFolder,
    (problem) => terminal.log(formatError(problem)),
    projects,
  );
  checkOutputs(scenarios, runs, options, reporters, output);
  for (const [, file] of [...traceFiles(options), ...pictureFiles(options)]) markOutputFile(file, projects);
  const trace = scenarios[0] && openTrace(options, scenarios[0].prepared.system);
  if (plan.skippedNote !== undefined && !json) terminal.log(plan.skippedNote);
  const startedMs = performance.now();
  const isDrawing = reporters.has('html') || pictureFiles(options).length > 0;
  const onReached = (virtualUs: number) => (outcome.reachedUs = virtualUs);
  const context = { terminal, trace, onReached };
  const { wasPrinted, ...listener } = watchFailures(output, terminal, json);
  try {
    for (const planned of scenarios) {
      const results = await runScenario(planned, {
        deadline,
        withInterrupts,
        listener,
        wrapTask: watchRuns(planned, context),
      });
      const errors = results.errors.map((error) => withSavedScreenshot(error, output));
      const summary = summarize({ ...results, errors }, (name, failure) => saveFailure(output, name, failure));
      const screens = writeScreensOfFailures(summary.failures, output, interrupts, terminal);
      for (const [name, picture] of screens) outcome.screens.set(name, picture);
      outcome.summaries.push(summary);
      output.removeCreatedExcept(new Set(outcome.summaries.flatMap(savedFileNames)));
      if (isDrawing) outcome.toDraw.push(...summary.batches.flatMap((each) => runsToDraw(planned, each, runs === 1)));
      // After an interrupt, the remaining scenarios make no runs, and are reported as incomplete.
      if (results.bug !== undefined) break;
    }
  } finally {
    addError(trace?.close());
  }
  try {
    withInterrupts(() => drawOnlyRun(outcome.toDraw, outcome.summaries, options, output, terminal));
  } catch (error) {
    addError(fileProblem(error));
  }
  const timing = { wallMs: performance.now() - startedMs, workers: 0 };
  const joined = joinSummaries(outcome.summaries, { ended: deadline.isInterrupted ? 'interrupted' : 'done', timing });
  const request = { reporters, json, output, terminal, environment, knownErrors: outcome.errors.map(errorJson) };
  const pictures = { screens: outcome.screens, otherRuns: runsWithoutEntry(outcome.toDraw, joined) };
  const reached = outcome.reachedUs
    ? `; the next run had reached ${shortDuration(outcome.reachedUs)} of virtual time`
    : '';
  const interruption = `after ${joined.results.runs.length} of ${pluralize(runs, 'run')}${reached}`;
  const text = { isVerbose, wasPrinted, interruption };
  return reportExploration(joined, { ...request, ...text, ...pictures, deadline, beforeDrawing: interrupts.stop });
}

/** Returns the V8 flags for a new process with more heap, or undefined if no scenario is marked `large`. */
function flagsIfLarge(all: readonly ScenarioRuns['prepared'][]): readonly string[] | undefined {
  if (!all.some(({ scenario }) => scenario.large === true)) return undefined;
  return all.some(({ system }) => system.cost.needsCodeCache) ? [] : largeRunFlags;
}

function runScenario(
  { plan, runs }: ScenarioRuns,
  hooks: Pick<ExplorationOptions, 'deadline' | 'withInterrupts' | 'listener' | 'wrapTask'>,
): Promise<ExplorationResults> {
  return explore(plan, {
    ...defaultOptions,
    seeds: runs,
    shrinkRuns: 0,
    buildsTimelines: true,
    // The determinism check repeats a sample of the runs. The lowest rate, 1 per million, repeats only the first run.
    selfCheckPpm: runs.length > 1 ? 1 : 0,
    // No timeout, so that the user can examine a seed that timed out in `tutti explore`.
    timeoutMs: Number.POSITIVE_INFINITY,
    ...hooks,
  });
}

/**
 * `tutti run`: the search of `tutti explore` with a given list of runs, in this thread and without shrinking.
 */

import { itemAt } from '../../base/lists.ts';
import type { ExitCode } from '../../judge/exit-codes.ts';
import type { RunResult } from '../../run/index.ts';
import { defaultOptions } from '../../search/explore.ts';
import { largeRunFlags } from '../../search/workers/engine-options.ts';
import { caseOfRun } from '../../search/workers/seed-tasks.ts';
import { rerunWithMoreHeap } from '../heap.ts';
import { orOwnScenarios, type PlannedInputs, planScenarios } from '../inputs.ts';
import { watchInterruptsDuringRuns } from '../interruptible-runs.ts';
import { defineCommand, type OptionValues, optionGroup, runAndExploreOptions, scenariosArgument } from '../options.ts';
import { inputFilesOf, requireDistinctFiles } from '../pictures.ts';
import { type Environment, removeReportsToReplace, reporterOption, reportFiles, writeReports } from '../reporters.ts';
import { planOwnRuns, planRuns, type ScenarioRuns, searchOptionsOf } from '../run-plan.ts';
import { writeScreensOfFailures } from '../screens.ts';
import { SearchOutput } from '../search.ts';
import type { Terminal } from '../terminal.ts';
import { RunWatch, watchTasks } from '../watch-runs.ts';

const runOptions = {
  ...runAndExploreOptions,
  ...optionGroup('Output:', {
    logs: {
      value: 'program',
      isValueOptional: true,
      help: 'print the output of all programs, or of one program or node, as it happens',
    },
    reporter: reporterOption,
  }),
} as const;

export type RunCommandOptions = OptionValues<typeof runOptions>;

export const runCommand = defineCommand({
  arguments: [scenariosArgument],
  options: runOptions,
  example: 'tutti run tutti.yaml --protocol ./my-room.ts --seeds 100',
  details: `For programs, it checks the setup in one short run: a few messages and a read of the history. That
does not apply if the scenario has workload, operations or faults, or if you name a test or a seed.

To trace or draw one run, use tutti replay SCENARIO:SEED.

Exit codes (if several apply, the first of 130, 70, 2, 4, 1, 3, 0 is used):
  0    passed
  1    failed: there is a finding that the scenario neither expects nor lists as known
  2    wrong options, scenario, protocol or setup
  3    inconclusive: the report gives the reason and the remedy
  4    not deterministic: a repeated run differs from the first one
  70   a bug in tutti
  130  interrupted by a signal or a closed pipe; what was found is reported`,
  action: (files, request, terminal) => runScenarios(files, request, terminal, process.env, rerunWithMoreHeap),
});

/**
 * Runs every scenario with every seed, one after another in this thread, and returns the exit code. If a scenario is
 * marked `large`, `rerun` may instead run the whole command in a new process with more heap.
 */
export async function runScenarios(
  files: readonly string[],
  options: RunCommandOptions,
  terminal: Terminal,
  environment: Environment = {},
  rerun: (v8Flags: readonly string[]) => Promise<ExitCode | undefined> = async () => undefined,
): Promise<ExitCode> {
  removeReportsToReplace(options);
  const plan = planScenarios(orOwnScenarios(files), options);
  const searchOutput = new SearchOutput(options, terminal, environment, plan);
  const v8Flags = flagsIfLarge([...plan.regressions, ...plan.scenarios].map(({ prepared }) => prepared));
  const rerunExitCode = v8Flags && (await rerun(v8Flags));
  if (rerunExitCode !== undefined) return rerunExitCode;
  const interrupts = new RunWatch(await watchInterruptsDuringRuns(), terminal, options);
  try {
    return await runAndReport(plan, options, interrupts, searchOutput);
  } finally {
    interrupts.stop();
  }
}

async function runAndReport(
  given: PlannedInputs,
  options: RunCommandOptions,
  interrupts: RunWatch,
  searchOutput: SearchOutput,
): Promise<ExitCode> {
  const { output, terminal, reporters, json } = searchOutput;
  const { deadline, withInterrupts } = interrupts;
  // `chaos` needs a profiling run. If that run is interrupted, the reports still have to name the scenarios.
  const plan = withInterrupts(() => planRuns(given, options)) ?? planOwnRuns(given);
  const reports = [...reporters].flatMap((reporter) => reportFiles()[reporter] ?? []);
  requireDistinctFiles(
    reports.map((name) => ['reporter', output.pathOf(name)]),
    [...plan.regressions, ...plan.scenarios].flatMap(({ prepared }) => inputFilesOf(prepared)),
  );
  const only = plan.runCount === 1 ? plan.scenarios[0] : undefined;
  if (given.skippedNote !== undefined && !json) terminal.log(given.skippedNote);
  let result: RunResult | undefined;
  const report = await searchOutput.search(plan, {
    ...defaultOptions,
    ...searchOptionsOf(plan),
    deadline,
    withInterrupts,
    wrapTask: watchTasks(plan, interrupts, options.logs),
    listener: { onRun: (ran) => (result = only && ran) },
  });
  const screens = writeScreensOfFailures(report, searchOutput, interrupts, terminal);
  const ended = deadline.isInterrupted ? 'interrupted' : report.ended;
  return writeReports(
    { ...report, ended },
    {
      ...searchOutput,
      screens,
      drawnCase:
        options.verbose && only && result?.isDrawn ? caseOfRun(only.prepared, itemAt(only.runs, 0)) : undefined,
      deadline,
      beforeDrawing: interrupts.stop,
    },
  );
}

/** Returns the V8 flags for a new process with more heap, or undefined if no scenario is marked `large`. */
function flagsIfLarge(all: readonly ScenarioRuns['prepared'][]): readonly string[] | undefined {
  if (!all.some(({ scenario }) => scenario.large === true)) return undefined;
  return all.some(({ code }) => code.cost.startsThreads || code.cost.keepsTrace) ? [] : largeRunFlags;
}

/**
 * `tutti run`: explores one scenario after another with the given seeds, in this thread, and shrinks nothing. Prints
 * each kind of failure as soon as it is found, and each scenario as soon as it is done.
 */

import { InputError } from '../../api/inputs.ts';
import { formatSyncPoint } from '../../failures/sync-points.ts';
import { markOutputFile } from '../../files/output-marker.ts';
import { runOptionsOf } from '../../harness/prepare.ts';
import {
  batchesSummary,
  batchText,
  batchWidths,
  type CommandCall,
  commandLine,
  failureJson,
  formatCount,
  pluralize,
  reportOf,
  shortDuration,
} from '../../report/index.ts';
import { section } from '../../report/sections.ts';
import { type Batch, nodeNamesOf, type RunResult, signatureOf, withEachKindFirst } from '../../run/index.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import { defaultOptions, type ExplorationOptions, explore } from '../../search/explore.ts';
import { type ExplorationResults, type PlannedRun, runLabel } from '../../search/results.ts';
import { type FoundFailure, summarize } from '../../search/summary.ts';
import { scenarioOfRun } from '../../search/workers/seed-tasks.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { bugReport, errorJson, fileProblem, pickOne, usageError } from '../errors.ts';
import { batchExitCode, type ExitCode } from '../exit-codes.ts';
import { rerunWithMoreHeap } from '../heap.ts';
import { orDefaultScenarios, planScenarios } from '../inputs.ts';
import { watchInterruptsDuringRuns } from '../interruptible-runs.ts';
import {
  defaultFolder,
  defineCommand,
  type OptionValues,
  optionGroup,
  runAndExploreOptions,
  scenarioOptions,
  scenariosArgument,
} from '../options.ts';
import { OutputFolder, saveFailure } from '../output-folder.ts';
import {
  inputFilesOf,
  pictureFiles,
  pictureOptions,
  type RunToDraw,
  reportPage,
  requireDistinctFiles,
  writePictures,
} from '../pictures.ts';
import { planRuns, type ScenarioRuns } from '../run-plan.ts';
import { type Terminal, toolVersion } from '../terminal.ts';
import { openTrace, traceFiles, traceOptions } from '../trace-file.ts';
import { watchFailures } from '../watch-failures.ts';
import { watchRuns } from '../watch-runs.ts';

const runOptions = {
  ...runAndExploreOptions,
  ...optionGroup('Output:', {
    verbose: { short: 'v', help: 'print all details, also of scenarios that hold' },
    reporter: { short: 'r', value: 'name', help: 'html: write report.html, with a picture of each failure' },
  }),
  ...optionGroup('Runs:', {
    everySync: { help: 'make one run per disk sync, in which the node loses power just before the sync is reported' },
    atSync: { value: 'node#n', help: 'make one of these runs: r1#17 is the 17th sync of r1' },
    keepGoing: { short: 'k', help: 'continue after a violation, and report all of them' },
  }),
  ...optionGroup('Files of a single run:', {
    ...traceOptions,
    ...pictureOptions,
  }),
} as const;

export type RunRequest = OptionValues<typeof runOptions>;

export const runCommand = defineCommand({
  arguments: [scenariosArgument],
  options: runOptions,
  example: 'tutti run tutti.yaml --protocol ./my-room.ts --seeds 100',
  details: `Exit codes; if several apply, the first of 130, 70, 2, 4, 1, 3, 0:
  0    as expected
  1    not as expected
  2    wrong options, scenario or protocol
  3    too little happened to mean anything, or a limit cut a run short
  4    a failure or the first of several seeds was run twice, and the runs differ
  70   a bug in tutti
  130  interrupted by Ctrl-C or SIGTERM; what was found is reported`,
  action: (files, request, terminal) => runScenarios(files, request, terminal, rerunWithMoreHeap),
});

const reportName = 'report.html';

/** The results so far. */
interface RunOutcome {
  readonly batches: Batch[];
  readonly failures: FoundFailure[];
  readonly toDraw: RunToDraw[];
  readonly errors: ScenarioError[];
  bug: ExplorationResults['bug'];
  /** The virtual time at which an interrupt ended a run. */
  reachedUs: number;
}

/**
 * Runs every scenario with every seed, one after another in this thread. If a scenario is large, `rerun`
 * may run the whole command in another process, and gives its exit code.
 */
export async function runScenarios(
  files: readonly string[],
  options: RunRequest,
  terminal: Terminal,
  rerun: () => Promise<ExitCode | undefined> = async () => undefined,
): Promise<ExitCode> {
  const plan = planScenarios(orDefaultScenarios(files), options);
  const isLarge = [...plan.regressions, ...plan.scenarios].some(({ prepared }) => prepared.scenario.large === true);
  const rerunExitCode = isLarge ? await rerun() : undefined;
  if (rerunExitCode !== undefined) return rerunExitCode;
  const scenarios = planRuns(plan, options);
  const runs = scenarios.reduce((total, one) => total + one.runs.length, 0);
  const outcome: RunOutcome = { batches: [], failures: [], toDraw: [], errors: [], bug: undefined, reachedUs: 0 };
  const addError = (error: ScenarioError | undefined) => {
    if (error === undefined) return;
    outcome.errors.push(error);
    if (!options.json) terminal.log(formatError(error));
  };
  const projects = scenarios.flatMap(({ prepared }) => prepared.system.projects ?? []);
  const output = new OutputFolder(options.out ?? defaultFolder, addError, projects);
  checkOutputs(scenarios, runs, options, output);
  for (const [, file] of [...traceFiles(options), ...pictureFiles(options)]) markOutputFile(file, projects);
  const trace = scenarios[0] && openTrace(options, scenarios[0].prepared.system);
  if (plan.skippedNote !== undefined && options.json !== true) terminal.log(plan.skippedNote);
  const interrupts = await watchInterruptsDuringRuns();
  const startedMs = performance.now();
  const print = options.json ? undefined : batchPrinter(scenarios, options, output, terminal);
  const isDrawing = options.reporter !== undefined || pictureFiles(options).length > 0;
  const { deadline, withInterrupts } = interrupts;
  const onReached = (virtualUs: number) => (outcome.reachedUs = virtualUs);
  const context = { terminal, trace, keepGoing: options.keepGoing, onReached };
  const listener = watchFailures(output, terminal, options.json);
  try {
    for (const planned of scenarios) {
      const results = await runScenario(planned, {
        deadline,
        withInterrupts,
        listener,
        wrapTask: watchRuns(planned, context),
      });
      const { batches, failures } = summarize(results, (name, failure) => saveFailure(output, name, failure));
      for (const error of results.errors) addError(error);
      outcome.bug = results.bug;
      outcome.failures.push(...failures);
      output.removeCreatedExcept(new Set(outcome.failures.map(({ file }) => file.name)));
      for (const { batch } of batches) {
        outcome.batches.push(batch);
        if (isDrawing) outcome.toDraw.push(...runsToDraw(planned, batch, runs === 1, options));
        print?.(batch, planned, failures);
      }
      if (deadline.isInterrupted || results.bug !== undefined) break;
    }
  } finally {
    interrupts.stop();
    addError(trace?.close());
  }
  const { isInterrupted } = deadline;
  try {
    if (outcome.toDraw[0] !== undefined && !isInterrupted) writePictures(outcome.toDraw[0], options, terminal);
  } catch (error) {
    addError(fileProblem(error));
  }
  if (options.reporter !== undefined) writeReportPage(outcome, isInterrupted, output, terminal);
  const exitCode = batchExitCode(outcome, isInterrupted);
  const { batches, bug } = outcome;
  if (options.json) {
    terminal.print(outcomeJson(outcome, exitCode, isInterrupted, output));
    return exitCode;
  }
  if (isInterrupted) terminal.print(interruptedLine(outcome, runs));
  if (scenarios.length > 1 && batches.length > 0)
    terminal.print(batchesSummary(batches, performance.now() - startedMs, terminal.colors));
  if (bug !== undefined) terminal.log(bugReport(bug));
  return exitCode;
}

function interruptedLine({ batches, reachedUs }: RunOutcome, runs: number): string {
  const made = batches.reduce((total, batch) => total + batch.runs.length, 0);
  const within = reachedUs ? `; the next run had reached ${shortDuration(reachedUs)} of virtual time` : '';
  return `interrupted after ${made} of ${pluralize(runs, 'run')}${within}`;
}

function outcomeJson(
  { batches, failures, errors, bug }: RunOutcome,
  exitCode: ExitCode,
  interrupted: boolean,
  output: OutputFolder,
): string {
  const allErrors = bug === undefined ? errors : [...errors, usageError('tutti', bugReport(bug))];
  const report = reportOf({ toolVersion, exitCode, interrupted, errors: allErrors.map(errorJson), batches });
  const saved = failures.map((failure) => {
    return { ...failureJson(failure, output.path), file: writtenFiles([failure], output)[0] ?? null };
  });
  return JSON.stringify({ ...report, failures: saved }, undefined, 2);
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
    // The smallest fraction repeats only the first run.
    selfCheckPpm: runs.length > 1 ? 1 : 0,
    // This command shows what a seed does that `tutti explore` has given up.
    timeoutMs: Number.POSITIVE_INFINITY,
    ...hooks,
  });
}

function writtenFiles(failures: readonly FoundFailure[], output: OutputFolder): readonly string[] {
  return failures.flatMap(({ file }) => (output.failedFiles.has(file.name) ? [] : output.pathOf(file.name)));
}

/**
 * @throws InputError if an output file holds one run and the command makes several, or if it would overwrite another
 * file.
 */
function checkOutputs(planned: readonly ScenarioRuns[], runs: number, options: RunRequest, output: OutputFolder): void {
  if (options.out !== undefined) output.requireWritable();
  if (options.reporter !== undefined) pickOne('--reporter', options.reporter, ['html']);
  const outputs = [...traceFiles(options), ...pictureFiles(options)];
  const [option] = outputs[0] ?? [];
  if (option !== undefined && runs !== 1) {
    const message = `${option === 'trace' ? 'a trace' : 'this file'} holds one run, and this command makes ${formatCount(runs)}`;
    throw InputError.of(
      `--${option}`,
      message,
      `give one scenario and one seed${option === 'html' ? ', or use --reporter html' : ''}`,
    );
  }
  requireDistinctFiles(
    options.reporter === undefined ? outputs : [...outputs, ['reporter', output.pathOf(reportName)]],
    planned.flatMap(({ prepared }) => inputFilesOf(prepared)),
  );
}

/** The first run of each kind of failure. If the command makes only one run, that one. */
function runsToDraw(one: ScenarioRuns, { runs }: Batch, isOnlyRun: boolean, request: RunRequest): RunToDraw[] {
  const findings = runs.flatMap((run, nth) =>
    withEachKindFirst(run).map((result) => ({ result, signature: signatureOf(result), planned: one.runs[nth]! })),
  );
  const signatures = findings.map(({ signature }) => signature);
  return findings.flatMap(({ result, signature, planned }, nth) => {
    if (!isOnlyRun && (signature === undefined || signatures.indexOf(signature) < nth)) return [];
    const schedule = one.regression?.failureFile.failure.schedule ?? scheduleOfSeed(planned.seed);
    const options = { ...runOptionsOf(scenarioOfRun(one.prepared, planned), schedule), keepGoing: request.keepGoing };
    const names = nodeNamesOf(options);
    const involvedNodes = result.violations[0]?.nodes.flatMap((id) => names[id - 1] ?? []) ?? [];
    const command = commandLine(rerunOf(one, result, request));
    return { options, involvedNodes, signature, command, isExpected: result.asExpected };
  });
}

function writeReportPage(
  { toDraw, batches, errors }: RunOutcome,
  isInterrupted: boolean,
  output: OutputFolder,
  terminal: Terminal,
): void {
  output.write(reportName, reportPage(toDraw, { batches, notes: errors.map(formatError) }, isInterrupted));
  if (!output.failedFiles.has(reportName)) terminal.log(`wrote ${output.pathOf(reportName)}`);
}

function rerunOf(
  { prepared: { file }, regression, runs }: ScenarioRuns,
  result: RunResult,
  options: RunRequest,
): CommandCall {
  if (regression !== undefined) return { command: 'replay', file };
  const { seed, syncPoint }: PlannedRun = runs.find((run) => runLabel(run) === result.seed) ?? result;
  const repeated = Object.entries(options).filter(([name]) => name in scenarioOptions || name === 'keepGoing');
  return {
    command: 'run',
    file,
    options: { seed, atSync: syncPoint && formatSyncPoint(syncPoint), ...Object.fromEntries(repeated) },
  };
}

function batchPrinter(planned: readonly ScenarioRuns[], options: RunRequest, output: OutputFolder, terminal: Terminal) {
  const { colors } = terminal;
  const { verbose } = options;
  const widths = batchWidths(
    planned.map(({ name, prepared: { system, mutant = null }, runs }) => {
      return {
        scenario: name,
        protocol: system.name,
        mutant,
        seeds: runs.map(runLabel),
        unit: runs[0]?.syncPoint ? 'sync' : 'seed',
      };
    }),
  );
  const detail = verbose === true ? 'everything' : planned.length === 1 ? 'full' : 'line';
  return (batch: Batch, one: ScenarioRuns, failures: readonly FoundFailure[]) => {
    const rerun = (result: RunResult) => rerunOf(one, result, options);
    const shown = failures.filter(({ isShown }) => isShown);
    const shrink = writtenFiles(shown, output).map((file) => commandLine({ command: 'shrink', file }));
    const text = [
      batchText(batch, { colors, widths, detail, rerun, hasShownFailures: failures.length > 0 }),
      ...section('shrink', shrink, colors.strong),
    ].join('\n');
    terminal.print(text.includes('\n\n') && planned.length > 1 ? `${text}\n` : text);
  };
}

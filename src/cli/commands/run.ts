/**
 * `tutti run`: explores one scenario after another with the given seeds, in this thread, and shrinks nothing. Prints
 * each key as soon as it is found, and each scenario as soon as it is done.
 */

import { dirname } from 'node:path';
import { InputError } from '../../api/inputs.ts';
import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { isSameKey } from '../../contract/finding-key.ts';
import { markOutputFile } from '../../files/output-marker.ts';
import { runOptionsOf } from '../../harness/prepare.ts';
import type { ExitCode } from '../../judge/exit-codes.ts';
import { linkLines, screensLines } from '../../report/entries.ts';
import { allowedExitsSection, variantTexts } from '../../report/explore-text.ts';
import {
  batchesSummary,
  batchText,
  batchWidths,
  type CommandCall,
  commandLine,
  formatCount,
  pluralize,
  repeatCall,
  shortDuration,
} from '../../report/index.ts';
import type { PageRun } from '../../report/pictures/findings.ts';
import type { Markup } from '../../report/pictures/markup.ts';
import { section } from '../../report/sections.ts';
import { type Batch, firstKeyOf, labelOfRun, type RunResult, withEachKeyFirst } from '../../run/index.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import type { FoundFailure } from '../../search/entries.ts';
import { listedEntries, withVariants } from '../../search/entries.ts';
import { defaultOptions, type ExplorationOptions, explore } from '../../search/explore.ts';
import { inBlocks } from '../../search/first-failures.ts';
import { joinSummaries } from '../../search/join-summaries.ts';
import type { ExplorationResults } from '../../search/results.ts';
import { type ExplorationSummary, savedFileNames, summarize } from '../../search/summary.ts';
import { largeRunFlags } from '../../search/workers/engine-options.ts';
import { scenarioOfRun } from '../../search/workers/seed-tasks.ts';
import { scheduleOfSeed } from '../../simulator/random/index.ts';
import { errorJson, fileProblem } from '../errors.ts';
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
  requireDistinctFiles,
  writePictures,
} from '../pictures.ts';
import {
  type Environment,
  type Reporter,
  reporterOption,
  reportersOf,
  reportFiles,
  writeReports,
} from '../reporters.ts';
import { planRuns, type ScenarioRuns } from '../run-plan.ts';
import { withSavedScreenshot, writeScreensOfFailures } from '../screens.ts';
import { awaitDuplicateSignal, type Terminal } from '../terminal.ts';
import { openTrace, traceFiles, traceOptions } from '../trace-file.ts';
import { watchFailures } from '../watch-failures.ts';
import { watchRuns } from '../watch-runs.ts';

const runOptions = {
  ...runAndExploreOptions,
  ...optionGroup('Output:', {
    reporter: reporterOption,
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
  0    held
  1    violated: a finding has no waiver
  2    wrong options, scenario or protocol
  3    unknown: the report gives the reason and the remedy
  4    a failure or the first of several seeds was run twice, and the runs differ
  70   a bug in tutti
  130  interrupted by Ctrl-C or SIGTERM; what was found is reported`,
  action: (files, request, terminal) => runScenarios(files, request, terminal, process.env, rerunWithMoreHeap),
});

/** The results so far. */
interface RunOutcome {
  readonly summaries: ExplorationSummary[];
  readonly toDraw: (PageRun & RunToDraw)[];
  readonly screens: Map<string, Markup>;
  /** Traces and pictures that could not be written. */
  readonly errors: ScenarioError[];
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
  environment: Environment = {},
  rerun: (v8Flags: readonly string[]) => Promise<ExitCode | undefined> = async () => undefined,
): Promise<ExitCode> {
  const { json = false } = options;
  const reporters = reportersOf(options.reporter ?? [], environment);
  const plan = planScenarios(orDefaultScenarios(files), options);
  const v8Flags = flagsIfLarge([...plan.regressions, ...plan.scenarios].map(({ prepared }) => prepared));
  const rerunExitCode = v8Flags && (await rerun(v8Flags));
  if (rerunExitCode !== undefined) return rerunExitCode;
  const scenarios = planRuns(plan, options);
  const runs = countRuns(scenarios);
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
  const interrupts = await watchInterruptsDuringRuns();
  const startedMs = performance.now();
  const print = json ? undefined : batchPrinter(scenarios, options, output, terminal);
  const isDrawing = reporters.has('html') || pictureFiles(options).length > 0;
  const { deadline, withInterrupts } = interrupts;
  const onReached = (virtualUs: number) => (outcome.reachedUs = virtualUs);
  const context = { terminal, trace, onReached };
  const listener = watchFailures(output, terminal, json);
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
      if (!json) for (const error of errors) terminal.log(formatError(error));
      const screens = writeScreensOfFailures(summary.failures, output, interrupts, terminal);
      for (const [name, picture] of screens) outcome.screens.set(name, picture);
      outcome.summaries.push(summary);
      output.removeCreatedExcept(new Set(outcome.summaries.flatMap(savedFileNames)));
      for (const { batch } of summary.batches) {
        if (isDrawing) outcome.toDraw.push(...runsToDraw(planned, batch, runs === 1, options));
        print?.(batch, planned, summary, screens);
      }
      if (deadline.isInterrupted || results.bug !== undefined) break;
    }
    if (deadline.isInterrupted && reporters.has('html')) await awaitDuplicateSignal();
  } finally {
    interrupts.stop();
    addError(trace?.close());
  }
  const { isInterrupted } = deadline;
  try {
    if (!isInterrupted) drawOnlyRun(outcome, options, output, terminal);
  } catch (error) {
    addError(fileProblem(error));
  }
  const timing = { wallMs: performance.now() - startedMs, workers: 0 };
  const joined = joinSummaries(outcome.summaries, { ended: isInterrupted ? 'interrupted' : 'done', timing });
  const request = { reporters, json, output, terminal, environment, knownErrors: outcome.errors.map(errorJson) };
  return writeReports(joined, { ...request, ...picturesOf(joined, outcome) }, () =>
    printEnd(joined, outcome, scenarios, terminal),
  );
}

/** Undefined if no scenario is large. */
function flagsIfLarge(all: readonly ScenarioRuns['prepared'][]): readonly string[] | undefined {
  if (!all.some(({ scenario }) => scenario.large === true)) return undefined;
  return all.some(({ system }) => system.cost.needsCodeCache) ? [] : largeRunFlags;
}

function drawOnlyRun(
  { toDraw, summaries }: RunOutcome,
  request: RunRequest,
  output: OutputFolder,
  terminal: Terminal,
): void {
  const [run] = toDraw;
  if (run === undefined) return;
  const entry = summaries[0]?.failures.find(({ key }) => isSameKey(key, run.key));
  writePictures({ ...run, file: entry && output.pathOf(entry.file.name) }, request, terminal);
}

function picturesOf({ failures }: ExplorationSummary, { toDraw, screens }: RunOutcome) {
  const hasEntry = ({ key, result }: PageRun & RunToDraw) =>
    failures.some((entry) => isSameKey(entry.key, key) && entry.testCase.name === result.scenario);
  return { screens, otherRuns: toDraw.filter((run) => !hasEntry(run)) };
}

/** Each scenario was printed when it was done. */
function printEnd(
  summary: ExplorationSummary,
  { reachedUs }: RunOutcome,
  scenarios: readonly ScenarioRuns[],
  terminal: Terminal,
): void {
  const { ended, timing } = summary.results;
  const batches = summary.batches.map(({ batch }) => batch);
  if (ended === 'interrupted') terminal.print(interruptedLine(batches, countRuns(scenarios), reachedUs));
  if (scenarios.length > 1 && batches.length > 0)
    terminal.print(batchesSummary(batches, timing.wallMs, terminal.colors));
}

function countRuns(scenarios: readonly (ScenarioRuns | Batch)[]): number {
  return scenarios.reduce((total, { runs }) => total + runs.length, 0);
}

function interruptedLine(batches: readonly Batch[], runs: number, reachedUs: number): string {
  const within = reachedUs ? `; the next run had reached ${shortDuration(reachedUs)} of virtual time` : '';
  return `interrupted after ${countRuns(batches)} of ${pluralize(runs, 'run')}${within}`;
}

function runScenario(
  { plan, runs }: ScenarioRuns,
  hooks: Pick<ExplorationOptions, 'deadline' | 'withInterrupts' | 'listener' | 'wrapTask'>,
): Promise<ExplorationResults> {
  return explore(plan, {
    ...defaultOptions,
    seeds: runs,
    shrinkRuns: 0,
    // The finding of a single run waits for no control run. `tutti accept` tests the faults itself.
    testsFaults: runs.length > 1,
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
function checkOutputs(
  planned: readonly ScenarioRuns[],
  runs: number,
  options: RunRequest,
  reporters: ReadonlySet<Reporter>,
  output: OutputFolder,
): void {
  if (options.out !== undefined) output.requireWritable();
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
  const reports = [...reporters].flatMap((reporter) => reportFiles()[reporter] ?? []);
  requireDistinctFiles(
    [...outputs, ...reports.map((name) => ['reporter', output.pathOf(name)] as const)],
    planned.flatMap(({ prepared }) => inputFilesOf(prepared)),
  );
}

/** The first run of each key. If the command makes only one run, that one. */
function runsToDraw(one: ScenarioRuns, { runs }: Batch, isOnlyRun: boolean, request: RunRequest): RunOutcome['toDraw'] {
  // A variation has another scenario and schedule. `tutti replay` saves it as a failure, which can be drawn.
  const drawable = one.regression === undefined ? runs : runs.filter(({ seed }) => seed === one.runs[0]?.seed);
  const findings = drawable.flatMap((run, nth) => {
    const planned = defined(one.runs[nth], 'the plan of a run');
    return withEachKeyFirst(run).map((result) => ({ result, key: firstKeyOf(result), planned }));
  });
  const keys = findings.map(({ key }) => key);
  return findings.flatMap(({ result, key, planned }, nth) => {
    if (!isOnlyRun && (key === undefined || keys.findIndex((each) => isSameKey(each, key)) < nth)) return [];
    const schedule = one.regression?.failureFile.failure.schedule ?? scheduleOfSeed(planned.seed);
    const options = runOptionsOf(scenarioOfRun(one.prepared, planned), schedule);
    const command = commandLine(rerunOf(one, result, request));
    const folder = one.prepared.folder ?? dirname(one.prepared.file);
    return { options, folder, result, key, command };
  });
}

function rerunOf(
  { prepared: { file }, regression }: ScenarioRuns,
  result: RunResult,
  options: RunRequest,
): CommandCall {
  if (regression !== undefined) return { command: 'replay', file };
  const repeated = Object.entries(options).filter(([name]) => name in scenarioOptions);
  return repeatCall(file, result, Object.fromEntries(repeated));
}

function batchPrinter(planned: readonly ScenarioRuns[], options: RunRequest, output: OutputFolder, terminal: Terminal) {
  const { colors } = terminal;
  const { verbose: isVerbose = false } = options;
  const widths = batchWidths(
    planned.map(({ name, prepared: { system, scenario, mutant = null }, runs, regression }) => {
      return {
        scenario: name,
        protocol: system.name,
        mutant,
        seeds: runs.map(labelOfRun),
        expectsViolation: scenario.expect.kind !== 'held',
        unit: runs[0]?.planned || regression ? 'run' : 'seed',
      };
    }),
  );
  const detail = isVerbose || planned.length === 1 ? 'full' : 'line';
  return (
    batch: Batch,
    one: ScenarioRuns,
    { failures, allowedExits }: ExplorationSummary,
    screens: ReadonlyMap<string, Markup>,
  ) => {
    const entryOptions = { colors, out: output.path, unwritten: output.failedFiles, screens };
    const rerun = (result: RunResult) => rerunOf(one, result, options);
    const leading = inBlocks(failures, ({ file }) => file.recorded).map((block) => itemAt(block, 0));
    const shrink = writtenFiles(withVariants(leading), output).map((file) => commandLine({ command: 'shrink', file }));
    const text = [
      ...variantTexts(failures, entryOptions),
      batchText(batch, { colors, widths, detail, isVerbose, rerun, hasShownFailures: failures.length > 0 }),
      ...section('related', listedEntries(leading).flatMap(linkLines), colors.strong),
      ...allowedExitsSection(allowedExits, entryOptions),
      ...section(
        'screens',
        failures.flatMap((found) => screensLines(found, entryOptions)),
        colors.strong,
      ),
      ...section('shrink', shrink, colors.strong),
    ].join('\n');
    terminal.print(text.includes('\n\n') && planned.length > 1 ? `${text}\n` : text);
  };
}

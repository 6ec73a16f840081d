import { setImmediate as nextTurn } from 'node:timers/promises';
import { InputError } from '../../api/inputs.ts';
import { newFailure } from '../../failures/failure.ts';
import { asRegressionResult, type Regression, regressionExpectation, setupErrorIn } from '../../failures/file.ts';
import {
  formatSyncPoint,
  isInAddedFault,
  parseSyncPoint,
  type SyncPoint,
  syncPointsOf,
  withPowerLossAt,
} from '../../failures/sync-points.ts';
import { createFolder, writeWhole } from '../../files/write.ts';
import { asScenarioError, drawnFor, type PreparedScenario, runOptionsOf, runPrepared } from '../../loader/prepare.ts';
import { scheduleOfSeed } from '../../random/index.ts';
import {
  batchesSummary,
  batchText,
  batchWidths,
  type CommandCall,
  commandLine,
  formatCount,
  pluralize,
  type Report,
  RunProgress,
  reportOf,
  shortDuration,
} from '../../report/index.ts';
import { section } from '../../report/sections.ts';
import {
  type Batch,
  type BatchUnit,
  evaluateBatch,
  nodeNamesOf,
  type Progress,
  type RunResult,
  type SelfCheck,
  SetupError,
  selfCheck,
  signatureOf,
} from '../../run/index.ts';
import { formatError, type ScenarioError, seedError } from '../../scenario/index.ts';
import { bugReport, errorJson, fileProblem, pickOne, toError, usageError } from '../errors.ts';
import { batchExitCode, type ExitCode } from '../exit-codes.ts';
import { rerunWithMoreHeap } from '../heap.ts';
import { type Plan, planScenarios, writeFailure } from '../inputs.ts';
import {
  defaultFolder,
  defineCommand,
  jsonOption,
  type OptionValues,
  optionGroup,
  parseCount,
  scenarioOptions,
} from '../options.ts';
import {
  pictureFiles,
  pictureOptions,
  type RunToDraw,
  reportPage,
  requireOtherFiles,
  writePictures,
} from '../pictures.ts';
import { endingSignals, type Interrupts, type Terminal, tool, watchInterrupts } from '../terminal.ts';
import { openTrace, type TraceFile } from '../trace-file.ts';

const runOptions = {
  ...optionGroup('Runs:', {
    seed: { short: 's', value: 'seed', help: "use this seed instead of the scenario's own" },
    seeds: { short: 'n', value: 'count', help: 'run several seeds: 1, 2, 3 …, or from --seed on' },
    everySync: { help: 'make one run per disk sync, in which the node loses power just before the sync is reported' },
    atSync: { value: 'node#n', help: 'make one of these runs: r1#17 is the 17th sync of r1' },
    keepGoing: { short: 'k', help: 'continue after a violation, and report all of them' },
  }),
  ...scenarioOptions,
  ...optionGroup('Output:', {
    verbose: { short: 'v', help: 'print all details, also of scenarios that hold' },
    json: jsonOption,
    reporter: { short: 'r', value: 'name', help: 'html: write failures/report.html, with a picture of each failure' },
  }),
  ...optionGroup('Files of a single run:', {
    trace: { value: 'file', help: 'write every event of the run to a file, as JSON lines' },
    ...pictureOptions,
  }),
} as const;

export type RunRequest = OptionValues<typeof runOptions>;

export const runCommand = defineCommand({
  arguments: [{ syntax: '<file...>', help: 'scenario files, or folders with *.yaml and regressions/*.json' }],
  options: runOptions,
  example: 'tutti run tutti.yaml --protocol ./my-room.ts --seeds 100',
  details: `Exit codes; if several apply, the first of 130, 70, 2, 4, 1, 3, 0:
  0    as expected
  1    not as expected
  2    wrong options, scenario or protocol
  3    too little happened to mean anything
  4    the first of several seeds was run twice, and the runs differ
  70   a bug in tutti
  130  interrupted`,
  action: (files, request, terminal) => runScenarios(files, request, terminal, rerunWithMoreHeap),
});

const reportFile = `${defaultFolder}/report.html`;

/** The results so far. */
interface RunOutcome {
  readonly batches: Batch[];
  /** The first unexpected failure of each scenario. */
  readonly failures: KeptFailure[];
  readonly toDraw: RunToDraw[];
  readonly errors: ScenarioError[];
  /** A bug in tutti. It ends the command. */
  bug: Error | undefined;
  /** The virtual time of a run under way; undefined between runs. */
  reachedUs: number | undefined;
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
  const plan = planScenarios(files, options);
  const isLarge = [...plan.regressions, ...plan.scenarios].some(({ prepared }) => prepared.scenario.large === true);
  const rerunExitCode = isLarge ? await rerun() : undefined;
  if (rerunExitCode !== undefined) return rerunExitCode;
  const scenarios = planRuns(plan, options);
  const runs = scenarios.reduce((total, one) => total + one.runs.length, 0);
  checkOutputs(scenarios, runs, options);
  const trace = options.trace === undefined ? undefined : openTrace(options.trace);
  if (plan.skippedNote !== undefined && options.json !== true) terminal.log(plan.skippedNote);
  const interrupts = watchInterrupts(endingSignals);
  const startedMs = performance.now();
  const outcome: RunOutcome = {
    batches: [],
    failures: [],
    toDraw: [],
    errors: [],
    bug: undefined,
    reachedUs: undefined,
  };
  try {
    const print = options.json ? undefined : batchPrinter(scenarios, options, terminal);
    await runAll(scenarios, { options, terminal, trace, interrupts, outcome, print });
  } finally {
    interrupts.stop();
    const unwritten = trace?.close();
    if (unwritten !== undefined) {
      outcome.errors.push(unwritten);
      if (!options.json) terminal.log(formatError(unwritten));
    }
  }
  drawRuns(outcome, interrupts.isInterrupted, options, terminal);
  const exitCode = batchExitCode(outcome, interrupts.isInterrupted);
  const { batches, failures, errors, bug, reachedUs } = outcome;
  if (options.json) {
    const allErrors = bug === undefined ? errors : [...errors, usageError('tutti', bugReport(bug))];
    const report = reportOf({
      tool,
      exitCode,
      interrupted: interrupts.isInterrupted,
      errors: allErrors.map(errorJson),
      batches,
    });
    terminal.print(JSON.stringify({ ...report, failures }, undefined, 2));
    return exitCode;
  }
  const made = batches.reduce((total, batch) => total + batch.runs.length, 0);
  if (interrupts.isInterrupted) {
    const within = reachedUs === undefined ? '' : `, ${shortDuration(reachedUs)} of virtual time into the next`;
    terminal.print(`interrupted after ${made} of ${pluralize(runs, 'run')}${within}`);
  }
  if (scenarios.length > 1 && batches.length > 0)
    terminal.print(batchesSummary(batches, performance.now() - startedMs, terminal.colors));
  if (bug !== undefined) terminal.log(bugReport(bug));
  return exitCode;
}

/** @throws InputError if a file for one run is wanted of several runs, or would overwrite another file. */
function checkOutputs(planned: readonly ScenarioRuns[], runs: number, options: RunRequest): void {
  if (options.reporter !== undefined) pickOne('--reporter', options.reporter, ['html']);
  const outputs = [
    ...(options.trace === undefined ? [] : [['trace', options.trace] as const]),
    ...pictureFiles(options),
  ];
  const [option] = outputs[0] ?? [];
  if (option !== undefined && runs !== 1) {
    const message = `${option === 'trace' ? 'a trace' : 'this file'} holds one run, and this command makes ${formatCount(runs)}`;
    throw InputError.of(
      `--${option}`,
      message,
      `give one scenario and one seed${option === 'html' ? ', or use --reporter html' : ''}`,
    );
  }
  requireOtherFiles(
    options.reporter === undefined ? outputs : [...outputs, ['reporter', reportFile]],
    planned.flatMap(({ prepared }) => [prepared.file, prepared.protocolSpecifier]),
  );
}

/** The first run of each kind of failure. If the command makes only one run, that one. */
function runsToDraw(one: ScenarioRuns, { runs }: Batch, isOnly: boolean, request: RunRequest): RunToDraw[] {
  const signatures = runs.map(signatureOf);
  return runs.flatMap((result, nth) => {
    const planned = one.runs[nth] as PlannedRun;
    if (!isOnly && (signatures[nth] === undefined || signatures.indexOf(signatures[nth]) < nth)) return [];
    const schedule = one.regression?.failureFile.failure.schedule ?? scheduleOfSeed(planned.seed);
    const options = runOptionsOf(scenarioOf(one.prepared, planned), schedule);
    const names = nodeNamesOf(options);
    const involved = result.violations[0]?.nodes.flatMap((id) => names[id - 1] ?? []) ?? [];
    return { options, involved, signature: signatures[nth], command: commandLine(rerunOf(one, result, request)) };
  });
}

/** A file that cannot be written is an error of the command, and the results are still reported. */
function drawRuns(
  { toDraw, batches, errors }: RunOutcome,
  isInterrupted: boolean,
  options: RunRequest,
  terminal: Terminal,
): void {
  try {
    if (toDraw[0] !== undefined) writePictures(toDraw[0], options, terminal);
    if (options.reporter === undefined) return;
    const notes = [...errors.map(formatError), ...(isInterrupted ? ['The command was interrupted.'] : [])];
    createFolder(defaultFolder);
    writeWhole(reportFile, [reportPage(toDraw, { batches, notes })]);
    terminal.log(`wrote ${reportFile}`);
  } catch (error) {
    const problem = fileProblem(error);
    errors.push(problem);
    if (!options.json) terminal.log(formatError(problem));
  }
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

interface RunContext {
  readonly options: RunRequest;
  readonly terminal: Terminal;
  readonly trace: TraceFile | undefined;
  readonly interrupts: Interrupts;
  readonly outcome: RunOutcome;
  readonly print: ((batch: Batch, planned: ScenarioRuns, failureFile: string | undefined) => void) | undefined;
}

async function runAll(planned: readonly ScenarioRuns[], context: RunContext): Promise<void> {
  const { interrupts, outcome, options, terminal, print } = context;
  for (const one of planned) {
    const runs: RunResult[] = [];
    let check: SelfCheck | undefined;
    try {
      for (const [place, planned] of one.runs.entries()) {
        const result = runOne(one, planned, `${one.name}  ${place + 1} of ${one.runs.length}`, context);
        if (result !== undefined) runs.push(result);
        // Lets the process handle a signal that came during the run.
        await nextTurn();
        if (interrupts.isInterrupted) break;
      }
      const [first] = runs;
      const [firstPlanned = { seed: '' }] = one.runs;
      if (first !== undefined && runs.length > 1 && !interrupts.isInterrupted) {
        const what = `${one.name}  seed ${first.seed} again`;
        terminal.progress(what);
        const subject = runOptionsOf(scenarioOf(one.prepared, firstPlanned), scheduleOfSeed(firstPlanned.seed));
        const progress = createProgress(terminal, () => what);
        const onProgress = (at: Progress) => progress.update(at);
        const again = {
          ...subject,
          keepGoing: options.keepGoing || undefined,
          onProgress,
        };
        check = interrupts.withInterrupts(() => selfCheck(again, first));
      }
    } catch (error) {
      if (!(error instanceof SetupError)) outcome.bug = toError(error);
      else {
        const wrong = usageErrorOf(error, one);
        outcome.errors.push(wrong);
        if (!options.json) terminal.log(formatError(wrong));
      }
    }
    if (runs.length > 0) {
      const unfinished = runs.length < one.runs.length;
      const expected = one.regression === undefined ? one.prepared.scenario : regressionExpectation;
      const batch = evaluateBatch(expected, runs, {
        unit: batchUnit(one.runs),
        unfinished,
        selfChecks: unfinished || check === undefined ? [] : [check],
      });
      outcome.batches.push(batch);
      if (options.reporter !== undefined || pictureFiles(options).length > 0) {
        outcome.toDraw.push(...runsToDraw(one, batch, planned.length === 1 && one.runs.length === 1, options));
      }
      const isNew = !batch.asExpected && one.regression === undefined && !interrupts.isInterrupted;
      const failure = isNew ? keepFailure(one, batch) : undefined;
      if (failure !== undefined) outcome.failures.push(failure);
      print?.(batch, one, failure?.file);
    }
    if (interrupts.isInterrupted || outcome.bug !== undefined) return;
  }
}

type KeptFailure = NonNullable<Report['failures']>[number] & { readonly file: string };

/** Writes the first failure to its file, as `explore` does. Undefined if no run failed. */
function keepFailure({ prepared: original, runs: planned }: ScenarioRuns, batch: Batch): KeptFailure | undefined {
  const signatures = batch.runs.map(signatureOf);
  const run = planned[signatures.findIndex((signature) => signature !== undefined)];
  if (run === undefined) return undefined;
  const prepared = scenarioOf(original, run);
  const failure = newFailure(prepared, run.seed, tool);
  if (failure === undefined) return undefined;
  const { scenario, protocol, mutant } = batch;
  const { signature, description } = failure.violation;
  const seeds = batch.runs.filter((_, place) => signatures[place] === signature).map(({ seed }) => seed);
  const file = writeFailure(failure, prepared);
  return { scenario, protocol, mutant, signature, description, seed: run.seed, seeds, file, counterexample: null };
}

function usageErrorOf(error: SetupError, { prepared, regression }: ScenarioRuns): ScenarioError {
  if (isInAddedFault(prepared, error.path)) return usageError('--at-sync', error.message);
  return (regression && setupErrorIn(regression.failureFile, error)) ?? asScenarioError(error, prepared);
}

function createProgress(terminal: Terminal, what: () => string): RunProgress {
  return new RunProgress(
    () => performance.now(),
    (text) => terminal.progress(`${what()}  ${text}`),
  );
}

/** Undefined if an interrupt ended the run before it had a result. */
function runOne({ prepared: original, regression }: ScenarioRuns, run: PlannedRun, what: string, context: RunContext) {
  const { options, trace, terminal, interrupts, outcome } = context;
  const { seed } = run;
  const prepared = scenarioOf(original, run);
  const { scenario, protocol, mutant } = prepared;
  const schedule = regression?.failureFile.failure.schedule ?? scheduleOfSeed(seed);
  let judgedResult: RunResult | undefined;
  const progress = createProgress(terminal, () =>
    judgedResult === undefined ? what : `${what}  ${judgedResult.verdict}, running again:`,
  );
  outcome.reachedUs = 0;
  terminal.progress(what);
  const done = interrupts.withInterrupts(() =>
    runPrepared(prepared, schedule, {
      tracer: trace?.begin({ scenario, protocol, schedule, mutant, seed }),
      keepGoing: options.keepGoing || undefined,
      onProgress(at) {
        if (judgedResult === undefined) outcome.reachedUs = at.virtualUs;
        progress.update(at);
      },
      onResult(result) {
        judgedResult = result;
      },
    }),
  );
  const result = done ?? judgedResult;
  if (result === undefined) return undefined;
  outcome.reachedUs = undefined;
  trace?.end(result);
  return regression === undefined ? { ...result, seed: runLabel(run) } : asRegressionResult(result, regression.name);
}

function batchPrinter(planned: readonly ScenarioRuns[], options: RunRequest, terminal: Terminal) {
  const { colors } = terminal;
  const { verbose } = options;
  const widths = batchWidths(
    planned.map(({ name, prepared: { protocol, mutant = null }, runs }) => {
      return { scenario: name, protocol: protocol.name, mutant, seeds: runs.map(runLabel), unit: batchUnit(runs) };
    }),
  );
  const detail = verbose === true ? 'everything' : planned.length === 1 ? 'full' : 'line';
  return (batch: Batch, one: ScenarioRuns, failureFile: string | undefined) => {
    const rerun = (result: RunResult) => rerunOf(one, result, options);
    const explain = failureFile === undefined ? [] : [commandLine({ command: 'explain', file: failureFile })];
    const text = [
      batchText(batch, { colors, widths, detail, rerun }),
      ...section('explain', explain, colors.strong),
    ].join('\n');
    terminal.print(text.includes('\n\n') && planned.length > 1 ? `${text}\n` : text);
  };
}

/** A scenario with its runs, or a regression with its single run. */
interface ScenarioRuns {
  readonly prepared: PreparedScenario;
  /** The name in results. */
  readonly name: string;
  readonly runs: readonly PlannedRun[];
  readonly regression?: Regression;
}

interface PlannedRun {
  readonly seed: string;
  /** Where a node loses power, for `--every-sync` and `--at-sync`. */
  readonly syncPoint?: SyncPoint;
}

/** @throws InputError for a wrong seed or sync point. */
function planRuns({ regressions, scenarios }: Plan, options: RunRequest): readonly ScenarioRuns[] {
  return [
    ...regressions.map((regression) => {
      const { base } = regression.failureFile.failure.schedule;
      const { name, prepared } = regression;
      return { name, prepared, runs: [{ seed: base === 'defaults' ? base : base.seed }], regression };
    }),
    ...scenarios.map(({ prepared }) => {
      const { scenario } = prepared;
      const seeds = batchSeeds(scenario.seed, options.seed, options.seeds);
      return { prepared, name: scenario.name, runs: seeds.flatMap((seed) => runsOf(prepared, seed, options)) };
    }),
  ];
}

function runsOf(prepared: PreparedScenario, seed: string, { everySync, atSync }: RunRequest): readonly PlannedRun[] {
  if (atSync !== undefined) {
    if (everySync === true) throw InputError.of('--at-sync', 'cannot go with --every-sync', 'leave one of them out');
    const syncPoint = parseSyncPoint(atSync);
    if (syncPoint === undefined) {
      const message = `expected the sync of a node, found ${JSON.stringify(atSync)}`;
      throw InputError.of('--at-sync', message, 'r1#17 is the 17th sync of r1');
    }
    return [{ seed, syncPoint }];
  }
  if (everySync !== true) return [{ seed }];
  const points = syncPointsOf(prepared, seed);
  if (points.length === 0) {
    const message = `no node of ${prepared.scenario.name} syncs its disk with seed ${seed}`;
    throw InputError.of('--every-sync', message);
  }
  return points.map((syncPoint) => ({ seed, syncPoint }));
}

function scenarioOf(prepared: PreparedScenario, { seed, syncPoint }: PlannedRun): PreparedScenario {
  const drawn = drawnFor(prepared, scheduleOfSeed(seed));
  return syncPoint === undefined ? drawn : withPowerLossAt(drawn, syncPoint);
}

function batchUnit([first]: readonly PlannedRun[]): BatchUnit {
  return first?.syncPoint === undefined ? 'seed' : 'sync';
}

/** The name of a run in results. */
function runLabel({ seed, syncPoint }: PlannedRun): string {
  return syncPoint === undefined ? seed : `${seed} ${formatSyncPoint(syncPoint)}`;
}

const maxSeeds = 1_000_000;

/**
 * The seeds to run. Without `count`, that is `start` or the scenario's own seed. With it, the seeds are
 * consecutive numbers from `start` or 1.
 *
 * @throws InputError for a wrong seed or count.
 */
export function batchSeeds(
  scenarioSeed: string,
  start: string | undefined,
  count: string | undefined,
): readonly string[] {
  const problem = start === undefined ? undefined : seedError(start);
  if (problem !== undefined) throw InputError.of('--seed', problem);
  if (count === undefined) return [start ?? scenarioSeed];
  const length = parseCount('--seeds', count, 1, maxSeeds);
  if (start !== undefined && length === 1) return [start];
  if (start !== undefined && !/^(0|[1-9]\d{0,14})$/.test(start)) {
    const remedy = 'give a number, or leave out --seeds';
    throw InputError.of('--seed', `cannot count up from ${JSON.stringify(start)}`, remedy);
  }
  const first = Number(start ?? 1);
  return Array.from({ length }, (_, place) => String(first + place));
}

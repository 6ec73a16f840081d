import { InputError } from '../../api/inputs.ts';
import { markOutputFile } from '../../base/files/output-marker.ts';
import { kindOfPath } from '../../base/files/read.ts';
import type { EventFilter } from '../../explain/trace/event-list.ts';
import { type ExitCode, exitCodeOf } from '../../judge/exit-codes.ts';
import { judgementOf } from '../../judge/index.ts';
import { optionFlag } from '../../report/arguments.ts';
import { commandLine } from '../../report/command.ts';
import { findingJson, rowsJson } from '../../report/json.ts';
import { commandAfterReplay, replaySummary } from '../../report/replay-summary.ts';
import { summaryText } from '../../report/text.ts';
import type { TimelineRow } from '../../run/index.ts';
import { duration, readQuantity } from '../../scenario/values/units.ts';
import { withErrorsInFile } from '../../search/failures/file.ts';
import { failingReports, type Replay, replay, replayOptionsOf } from '../../search/failures/replay.ts';
import { maskedSettingsOf } from '../../search/load/system-parts.ts';
import { removeEarlierReports } from '../earlier-reports.ts';
import {
  findScenarioFiles,
  NoFailureError,
  openFailure,
  orOwnScenarios,
  type PreparedFailure,
  parseScenarioAndSeed,
  scenarioRunSyntax,
} from '../inputs.ts';
import { inspectIfAsked, inspectOptions } from '../inspect.ts';
import { listEvents, printEvents } from '../list-events.ts';
import { copyFromMachine } from '../machines/copy.ts';
import { execOnMachine } from '../machines/exec.ts';
import { pageOptions, writeScreens, writeTraces } from '../machines/pages.ts';
import { machineOptions } from '../machines/visit.ts';
import {
  defaultFolder,
  defineCommand,
  jsonOption,
  type OptionValues,
  optionGroup,
  protocolOption,
  setOption,
  showSecretsOption,
  verboseOption,
  workersOption,
} from '../options.ts';
import {
  failureToDraw,
  inputFilesOf,
  pictureFiles,
  pictureOptions,
  requireDistinctFiles,
  writePictures,
} from '../pictures.ts';
import { replayFiles } from '../replay-files.ts';
import { replayLogs } from '../replay-logs.ts';
import { replaySeed } from '../replay-seed.ts';
import { shrinkFailure } from '../replay-shrink.ts';
import { parseSeed } from '../run-plan.ts';
import { type Terminal, toolVersion } from '../terminal.ts';
import { traceFiles, traceOptions, withTrace } from '../trace-file.ts';
import { type RunWatch, watchReplay } from '../watch-runs.ts';

const replayOptions = {
  ...optionGroup('Run:', {
    found: { help: 'repeat the failure as it was found, before it was shrunk' },
    shrink: { help: 'reduce the failure to the faults and operations that it needs, and write it to NAME-shrunk.json' },
    seed: { short: 's', value: 'number', help: 'for a scenario: run this seed, like SCENARIO:SEED' },
    test: { value: 'name', help: 'for a scenario: run this test of its test plan' },
    protocol: protocolOption,
    set: { ...setOption, help: 'change the system, for example --set programs.db.env.SYNC=on (repeatable)' },
    workers: { ...workersOption, help: `for several files: ${workersOption.help}` },
    ...inspectOptions,
  }),
  ...optionGroup('Events:', {
    until: { value: 'event|time', help: 'print every event up to this one, for example --until 436 or --until 1.5s' },
    follow: { value: 'node|message', help: 'print every event of one node or message: c3, c1-7 or general#4' },
    logs: {
      value: 'program',
      isValueOptional: true,
      help: 'print only the output of all programs, or of one program or node, with the faults, as it happens',
    },
  }),
  ...optionGroup('Machines, at the violation or at --until:', machineOptions),
  ...optionGroup('Pages:', pageOptions),
  ...optionGroup('Output:', {
    ...traceOptions,
    ...pictureOptions,
    json: jsonOption,
    showSecrets: showSecretsOption,
    verbose: verboseOption,
  }),
} as const;

export type ReplayRequest = OptionValues<typeof replayOptions>;

export const replayCommand = defineCommand({
  arguments: [
    {
      syntax: '[files...]',
      help: `failure files, saved runs of tutti play, or their folders, or one ${scenarioRunSyntax} (default: ${defaultFolder})`,
    },
  ],
  options: replayOptions,
  example: 'tutti replay failures/FILE.json --follow c3',
  details: `A replay is one run, with the current code, programs, settings and node counts. All else comes from the file.
If it passes after a change, test the fix with tutti keep.
For several files, replay prints one line each: whether the file's finding occurs, another one, or none.
A folder stands for its open failures: those that are neither kept nor accepted.
A kept failure is open again if it no longer passes. All else in the folder is listed as skipped.
If you give a scenario and its run passes, replay shows each fault and the messages sent around that time.
--shrink overwrites no file, and saves its progress. After Ctrl-C, shrink the result to continue.

Exit codes (if several apply, the first of 130, 70, 2, 4, 1, 3, 0 is used):
  0   passed: the recorded finding does not occur after a change, which is no proof of a fix
  1   a finding: the recorded one, even if it is listed as known, or another one that is not
  2   wrong options, or a file that is invalid or names something outside the project
  3   cannot decide: the case cannot run as recorded, or only the machine or a binary has changed
  4   not deterministic: the recorded finding does not occur, although nothing has changed
  70  a bug in tutti
  130 interrupted

--logs, --exec and --copy give no verdict. They exit with 0, or with 2 if they or the command fail.
--shrink exits with 0 if it has shrunk the failure, and otherwise like a replay.`,
  action: replayFailures,
});

/** All other options need a single run. */
const optionsOfSeveralFiles = ['found', 'protocol', 'set', 'workers', 'json', 'showSecrets'];

/** One run gets its blocks. Several files, such as the failure files of one bug, get one line each. */
export async function replayFailures(
  given: readonly string[],
  { seed, ...options }: ReplayRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  if (seed !== undefined) return replayFailure(`${scenarioForSeed(given)}:${parseSeed(seed)}`, options, terminal);
  const [first, second] = given;
  if (first !== undefined && second === undefined && kindOfPath(first) !== 'folder')
    return replayFailure(first, options, terminal);
  const scenario = given.find((path) => parseScenarioAndSeed(path) !== undefined);
  if (scenario !== undefined)
    throw InputError.of(scenario, 'this is neither a failure file nor a folder', 'replay a scenario alone');
  const ofOneRun = Object.keys(options).find((name) => !optionsOfSeveralFiles.includes(name));
  if (ofOneRun === undefined) return replayFiles(given, options, terminal);
  const flag = optionFlag(ofOneRun);
  if (second === undefined)
    throw InputError.of(flag, 'needs a failure file', 'name one; tutti replay lists the open failures');
  throw InputError.of(flag, `needs one failure file, found ${given.length}`, `name one, such as ${first}`);
}

/** Like `tutti run`, takes the scenario of this folder by default. @throws InputError unless there is exactly one. */
function scenarioForSeed(given: readonly string[]): string {
  const paths = orOwnScenarios(given).flatMap((path) =>
    kindOfPath(path) === 'folder' ? findScenarioFiles([path]).files : path,
  );
  const [path] = paths;
  if (path === undefined || paths.length > 1)
    throw InputError.of(
      '--seed',
      `needs one scenario, found ${paths.length}`,
      `name one, such as ${path ?? 'tutti.yaml'}`,
    );
  const run = parseScenarioAndSeed(path);
  if (run !== undefined && run.seed === undefined) return path;
  throw InputError.of('--seed', `${path} has its own seed`, 'leave the option out, or name a scenario');
}

export async function replayFailure(given: string, options: ReplayRequest, terminal: Terminal): Promise<ExitCode> {
  const { until, follow } = options;
  const listingOptions: EventFilter = { until: until === undefined ? undefined : parseUntil(until), follow };
  if (options.shrink) return shrinkFailure(given, options, terminal);
  if (options.logs !== undefined) return replayLogs(given, options, listingOptions.until, terminal);
  if (options.exec) return execOnMachine(given, options, listingOptions.until, terminal);
  if (options.copy) return copyFromMachine(given, options, listingOptions.until, terminal);
  if (options.screens) return writeScreens(given, options, listingOptions.until, terminal);
  if (options.playwright) return writeTraces(given, options, listingOptions.until, terminal);
  return watchReplay(given, {}, terminal, (watch) => replayRun(given, options, listingOptions, watch, terminal));
}

async function replayRun(
  given: string,
  options: ReplayRequest,
  listingOptions: EventFilter,
  watch: RunWatch,
  terminal: Terminal,
): Promise<ExitCode> {
  const { found, protocol, json = false } = options;
  removeEarlierReports([options.html]);
  // The wait for a debugger needs the default effect of signals.
  if (options.inspect !== undefined) watch.stop();
  let openedFailure: PreparedFailure;
  try {
    openedFailure = watch.unlessInterrupted(() => openFailure(given, options));
  } catch (error) {
    if (!(error instanceof NoFailureError)) throw error;
    return replaySeed(given, options, listingOptions, watch, terminal);
  }
  const { file, failure, prepared } = openedFailure;
  const set = options.set && maskedSettingsOf(prepared);
  const outputs = [...traceFiles(options), ...pictureFiles(options)];
  const givenFiles = findScenarioFiles([parseScenarioAndSeed(given)?.file ?? given]).files;
  requireDistinctFiles(outputs, [file, ...givenFiles, ...inputFilesOf(prepared)]);
  for (const [, output] of outputs) markOutputFile(output, prepared.code.projects ?? []);
  await inspectIfAsked(openedFailure, options, terminal);
  const watched = <Value>(action: () => Value) =>
    watch.unlessInterrupted(() => withErrorsInFile(openedFailure, action));
  const runOptions = watched(() => replayOptionsOf(failure, prepared));
  const result = withTrace(options, runOptions, (tracer) => watched(() => replay(failure, prepared, tracer)));
  const listing = watched(() => listEvents(runOptions, result.finding?.event, listingOptions, terminal));
  watch.stop();
  const exitCode = exitCodeOf(result);
  const command = commandLine({ command: 'replay', file, options: { found, protocol, set } });
  if (!json) {
    const shown = failingReports(result).map((report) => ({ report, hasAllRows: options.verbose }));
    const next = commandAfterReplay(result, file, { found, protocol, set });
    const summary = replaySummary(result, { shown, command, next, isVerbose: options.verbose });
    printEvents(listing ?? [], terminal);
    terminal.print(summaryText(summary, terminal.colors));
  }
  // Write the pictures before the JSON result. Drawing repeats the run and may fail, and then the error must be the
  // only object that `--json` prints.
  writePictures(failureToDraw(failure, prepared, command), result.result, options, terminal);
  if (json) terminal.print(JSON.stringify(replayJson(result, { file, command, exitCode, listing }), undefined, 2));
  return exitCode;
}

/** @throws InputError unless the text is an event number or a time. */
function parseUntil(until: string): NonNullable<EventFilter['until']> {
  if (/^\d{1,15}$/.test(until)) return { event: Number(until) };
  const read = readQuantity(duration, until);
  if ('value' in read) return { atUs: read.value };
  throw InputError.of(
    '--until',
    `expected the number of an event or a time, found ${JSON.stringify(until)}`,
    read.remedy,
  );
}

interface ReplayOutput {
  readonly file: string;
  readonly command: string;
  readonly exitCode: ExitCode;
  readonly listing: readonly TimelineRow[] | undefined;
}

function replayJson(replayed: Replay, { file, command, exitCode, listing }: ReplayOutput): object {
  const { answer, isKnown, failure, result, finding = null, divergence = null, changes } = replayed;
  const { verdict, digest, events, scenario, protocol, mutant } = result;
  return {
    toolVersion,
    ...judgementOf(replayed),
    exitCode,
    file,
    answer,
    isKnown,
    scenario,
    protocol,
    mutant,
    seed: failure.case.seed ?? null,
    recorded: { ...failure.finding, digest: failure.digest ?? null, toolVersion: failure.toolVersion },
    replayed: { verdict, finding, digest, events },
    divergence,
    changes,
    counterexample: failure.counterexample ?? null,
    timeline: rowsJson(listing ?? []),
    failures: failingReports(replayed).map((run) => findingJson(run, command)),
  };
}

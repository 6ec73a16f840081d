/**
 * Writes the reports of `run`, `explore` and `merge`: text or JSON to stdout, annotations for GitHub, and other reports
 * as files in the folder of the failure files. Also finds out which shard of the seeds this machine runs.
 */

import { dirname } from 'node:path';
import { InputError } from '../api/inputs.ts';
import { appendText } from '../base/files/write.ts';
import { type ExitCode, exitCodeOf } from '../judge/exit-codes.ts';
import { merge, outOfTime } from '../judge/index.ts';
import { pathsOf, screensFileOf } from '../report/entries.ts';
import {
  annotations,
  commandLine,
  type ErrorJson,
  explorationReport,
  explorationText,
  foundTexts,
  jobSummary,
  joinLines,
  junitText,
  pathInFolder,
  reportChunks,
  resultTable,
  runLine,
} from '../report/index.ts';
import type { Markup } from '../report/pictures/markup.ts';
import { questionLines } from '../report/verdict.ts';
import { nameOfRun } from '../run/index.ts';
import { formatError } from '../scenario/index.ts';
import type { FoundFailure } from '../search/entries.ts';
import { prepareFailure } from '../search/failures/file.ts';
import { failureText } from '../search/failures/file-text.ts';
import type { Deadline } from '../search/load/deadline.ts';
import { isTrustedPath } from '../search/load/trust.ts';
import { type ExplorationResults, type Shard, unsharded } from '../search/results.ts';
import { blobLines, blobName } from '../search/shards.ts';
import { type ExplorationSummary, isOutOfTime, savedFileNames, summarize } from '../search/summary.ts';
import { bugReport, errorJson, fileProblem, pickOne, usageError } from './errors.ts';
import { type OutputFolder, saveFailure } from './output-folder.ts';
import { failureToDraw, type ReportedRun, reportPages } from './pictures.ts';
import { withSavedScreenshot } from './screens.ts';
import type { Terminal } from './terminal.ts';

/** `blob` is the file of one shard, for `tutti merge`. `ndjson` has one line for each run. */
const reporters = ['text', 'json', 'html', 'junit', 'github', 'blob', 'ndjson'] as const;

export const reporterOption = {
  short: 'r',
  value: 'names',
  isList: true,
  help: `also write these reports: ${reporters.filter((name) => name !== 'text').join(', ')}`,
} as const;

export type Reporter = (typeof reporters)[number];

export type Environment = Readonly<Record<string, string | undefined>>;

/** Parses the values of `--reporter`, each of which may be a comma-separated list. In GitHub Actions, adds `github`. */
export function reportersOf(named: readonly string[], environment: Environment): ReadonlySet<Reporter> {
  const words = named.flatMap((word) => word.split(',')).map((word) => word.trim());
  const chosen = new Set(words.map((word) => pickOne('--reporter', word, reporters)));
  if (environment.GITHUB_ACTIONS === 'true') chosen.add('github');
  return chosen;
}

export interface ReportRequest {
  readonly reporters: ReadonlySet<Reporter>;
  readonly json: boolean;
  readonly isVerbose?: boolean | undefined;
  readonly output: OutputFolder;
  readonly terminal: Terminal;
  readonly environment: Environment;
  /** Errors that have already been printed, and that the JSON report must list too. */
  readonly knownErrors?: readonly ErrorJson[];
  /** The other entries are printed with their timelines before the summary. */
  readonly wasPrinted?: (entry: FoundFailure) => boolean;
  /** Says how far an interrupted command got. */
  readonly interruption?: string;
  /** The screenshots of browser clients that were written, by file name. */
  readonly screens?: ReadonlyMap<string, Markup> | undefined;
  /** Runs that the HTML report shows after the findings, such as those with an expected finding. */
  readonly otherRuns?: readonly ReportedRun[];
  /** The time at which the limit of `--for` expires. If it is interrupted, no pictures are drawn. */
  readonly deadline?: Deadline;
  /** Called when all reports are saved and only pictures are missing. From then on, a signal may end the process. */
  readonly beforeDrawing?: () => void;
}

/** Writes the failure files and the screenshots of errors, and removes the files that are no longer needed. */
export function saveExploration(results: ExplorationResults, output: OutputFolder): ExplorationSummary {
  const errors = results.errors.map((error) => withSavedScreenshot(error, output));
  const exploration = summarize({ ...results, errors }, (name, failure) => saveFailure(output, name, failure));
  output.removeCreatedExcept(new Set(savedFileNames(exploration)));
  return exploration;
}

function printExploration(
  exploration: ExplorationSummary,
  {
    terminal,
    output,
    wasPrinted,
    screens,
    isVerbose,
    interruption = 'while running seeds or shrinking failures',
  }: ReportRequest,
): void {
  const { results, batches } = exploration;
  const { colors } = terminal;
  // Print the summary even if nothing ran, unless an error already explains why nothing ran.
  if (batches.length > 0 || (results.errors.length === 0 && results.bug === undefined)) {
    const options = { colors, out: output.path, unwritten: output.failedFiles, screens, isVerbose };
    const failures = exploration.failures.filter((entry) => !wasPrinted?.(entry));
    for (const text of foundTexts({ failures }, options)) terminal.print(text);
    const text = explorationText(exploration, options);
    if (text !== '') terminal.print(text);
  }
  if (isOutOfTime(results)) terminal.print(questionLines(merge({ questions: [outOfTime] }), colors).join('\n'));
  if (results.ended === 'interrupted') terminal.print(`interrupted ${interruption}`);
  for (const error of results.errors) terminal.log(formatError(error));
}

/** Writes the reports. Returns the exit code. */
export function reportExploration(exploration: ExplorationSummary, request: ReportRequest): ExitCode {
  const { output, terminal, json, knownErrors = [], environment } = request;
  const { results } = exploration;
  const bug = results.bug === undefined ? [] : [usageError('tutti', bugReport(results.bug))];
  const errors = () => [...knownErrors, ...[...results.errors, ...output.problems, ...bug].map(errorJson)];
  const report = () =>
    explorationReport(exploration, {
      exitCode: exitCode(),
      errors: errors(),
      out: output.path,
      unwritten: output.failedFiles,
      isVerbose: request.isVerbose,
    });
  const exitCode = () =>
    exitCodeOf(exploration, {
      isInterrupted: results.ended === 'interrupted',
      hasBug: results.bug !== undefined,
      hasErrors: knownErrors.length + results.errors.length + output.problems.length > 0,
    });
  writeFiles(exploration, request, () => reportChunks(report()), errors);

  const annotationLines = request.reporters.has('github') ? annotations(exploration, errors(), output.path) : [];
  if (json) {
    for (const line of annotationLines) terminal.annotate('stderr', line);
    for (const piece of reportChunks(report())) terminal.print(piece);
  } else {
    printExploration(exploration, request);
    for (const line of annotationLines) terminal.annotate('stdout', line);
    if (results.bug !== undefined) terminal.log(bugReport(results.bug));
  }
  const summary = environment.GITHUB_STEP_SUMMARY ?? '';
  if (request.reporters.has('github') && summary !== '') {
    appendSummary(summary, jobSummary(exploration, errors(), output.path), terminal);
  }
  // The HTML report comes last, because drawing its pictures repeats the failing runs, which is slow.
  if (request.reporters.has('html')) {
    const page = reportFiles(results.shard).html;
    const errorTexts = errors().map(({ file, message }) => `${file}: ${message}`);
    const notes = results.ended === 'interrupted' ? ['The command was interrupted.', ...errorTexts] : errorTexts;
    for (const version of htmlPages(exploration, notes, request)) {
      output.write(page, version);
      if (output.failedFiles.has(page)) break;
      request.beforeDrawing?.();
    }
    if (!output.failedFiles.has(page)) terminal.log(`wrote ${output.pathOf(page)}`);
  }
  return exitCode();
}

function writeFiles(
  exploration: ExplorationSummary,
  { reporters: wanted, output }: ReportRequest,
  json: () => Iterable<string>,
  errors: () => readonly ErrorJson[],
): void {
  const { results } = exploration;
  const files = reportFiles(results.shard);
  if (wanted.has('blob')) output.writeChunks(files.blob, joinLines(blobLines(results)));
  if (wanted.has('ndjson')) output.writeChunks(files.ndjson, joinLines(runLines(exploration)));
  if (wanted.has('junit')) output.write(files.junit, junitText(exploration, errors(), output.path));
  // Write the JSON report after the reports above, because it lists the files that could not be written.
  if (wanted.has('json')) output.writeChunks(files.json, json());
}

/** Returns successive versions of the HTML report, each with one more picture. */
function htmlPages(
  exploration: ExplorationSummary,
  errors: readonly string[],
  { output: { path: out }, terminal, screens, otherRuns = [], deadline }: ReportRequest,
): Iterable<string> {
  const { batches, failures, known, results, tables: planTables } = exploration;
  const notes = [...errors, ...results.runsWithoutResult.map((run) => `No result for ${nameOfRun(run)}: ${run.why}`)];
  const runs = failures.map((entry): ReportedRun => {
    const { file: saved, suite } = entry;
    const { name, protocol, mutant } = suite;
    const { failure, report, seed, planned } = saved.recorded;
    const file = pathInFolder(out, saved.name);
    const command = commandLine({ command: 'replay', file });
    const result = { ...report, scenario: name, protocol, mutant, seed, planned };
    const furtherFiles = pathsOf(entry.furtherFiles, { out });
    const run = { result, entry, file, furtherFiles, command, screens: screens?.get(screensFileOf(saved.name)) };
    const prepared = prepareFailure({ file, failure, text: failureText(failure) });
    if ('errors' in prepared) return { ...run, warning: `Not drawn: ${prepared.errors.map(formatError).join(' ')}` };
    return { ...failureToDraw(failure, prepared, command), ...run };
  });
  const tables = new Map(
    batches.flatMap(({ batch, suite }) =>
      planTables.filter((one) => one.suite === suite).map((one) => [batch, resultTable(one, out)] as const),
    ),
  );
  const overview = { batches: batches.map(({ batch }) => batch), notes, tables, known, search: { exploration, out } };
  // This path may come from an untrusted shard file, so it is checked below.
  const folder = dirname(results.suites.at(-1)?.file ?? '.');
  return reportPages([...runs, ...otherRuns], overview, {
    folder: isTrustedPath(folder) ? folder : '.',
    terminal,
    deadline,
  });
}

function* runLines({ results }: ExplorationSummary): Generator<string> {
  for (const { result } of results.runs) yield runLine(result);
}

/** The file of each reporter. Shards may share a folder, so their files have different names. */
export function reportFiles(shard?: Shard) {
  const suffix = shard === undefined ? '' : `-${shard.index}-of-${shard.of}`;
  return {
    text: undefined,
    github: undefined,
    json: `report${suffix}.json`,
    html: `report${suffix}.html`,
    junit: `junit${suffix}.xml`,
    ndjson: `runs${suffix}.ndjson`,
    blob: blobName(shard ?? unsharded),
  };
}

function appendSummary(path: string, text: string, terminal: Terminal): void {
  try {
    appendText(path, text);
  } catch (error) {
    terminal.log(formatError(fileProblem(error)));
  }
}

export interface ShardOption {
  readonly shard: Shard;
  /** Where the shard was set: `--shard`, or the names of environment variables. */
  readonly from: string;
}

/**
 * Reads the shard from `--shard` or the environment. Returns undefined if the search is not sharded. @throws InputError
 * for an invalid shard.
 */
export function readShardOption(option: string | undefined, environment: Environment): ShardOption | undefined {
  if (option !== undefined) return { shard: parseShard(option, '--shard'), from: '--shard' };
  const { TUTTI_SHARD: shard, JOB_COMPLETION_INDEX: podIndex, TUTTI_SHARDS: pods } = environment;
  if (shard) return { shard: parseShard(shard, 'TUTTI_SHARD'), from: 'TUTTI_SHARD' };
  if (!podIndex || !pods) return undefined;
  const from = 'JOB_COMPLETION_INDEX and TUTTI_SHARDS';
  return { shard: parseShard(`${Number(podIndex) + 1}/${pods}`, from), from };
}

/**
 * Returns a warning if this is a Kubernetes indexed job and `TUTTI_SHARDS` is not set. Kubernetes gives each pod its
 * index, but not the number of pods.
 */
export function missingShardVariable(environment: Environment): string | undefined {
  if (!environment.JOB_COMPLETION_INDEX || environment.TUTTI_SHARDS || environment.TUTTI_SHARD) return undefined;
  return 'JOB_COMPLETION_INDEX is set but TUTTI_SHARDS is not, so this machine runs all seeds; set TUTTI_SHARDS';
}

function parseShard(text: string, source: string): Shard {
  const [, i, n] = /^(\d{1,6})\/(\d{1,6})$/.exec(text) ?? [];
  if (i === undefined || n === undefined) {
    const description = `expected a shard such as 2/4, found ${JSON.stringify(text)}`;
    throw InputError.of(source, description, '2/4 is the second of four');
  }
  const index = Number(i);
  const of = Number(n);
  if (index < 1 || index > of) {
    const known =
      of < 1 ? 'there must be at least one shard' : `the first shard is 1/${of} and the last is ${of}/${of}`;
    throw InputError.of(source, `there is no shard ${text}`, known);
  }
  return { index, of };
}

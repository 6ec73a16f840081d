/**
 * Writes the reports of `run`, `explore` and `merge`: text or JSON to stdout, annotations for GitHub, and other reports
 * as files in the folder of the failure files. Also finds out which shard of the seeds this machine runs.
 */

import { dirname, isAbsolute, join, relative, sep } from 'node:path';
import { InputError } from '../api/inputs.ts';
import { isInProject, projectOf } from '../base/files/project.ts';
import { appendText } from '../base/files/write.ts';
import { groupBy, itemAt } from '../base/lists.ts';
import { type ExitCode, exitCodeOf } from '../judge/exit-codes.ts';
import { commandOf, type FailureFiles, pathOf, screensFileOf, shownScenarios } from '../report/entries.ts';
import { annotations, type ErrorJson, jobSummary, junitText, reportJson, searchSummary } from '../report/index.ts';
import type { Markup } from '../report/pictures/markup.ts';
import { overviewOf } from '../report/pictures/overview.ts';
import { entriesOfBlocks } from '../report/search-summary.ts';
import { type FindingBlock, fact } from '../report/summary.ts';
import { summaryText } from '../report/text.ts';
import { type Case, formatError, type ScenarioError } from '../scenario/index.ts';
import type { Deadline } from '../search/load/deadline.ts';
import type { Shard } from '../search/report.ts';
import type { JudgedEntry, JudgedReport } from '../search/verdicts.ts';
import { removeEarlierReports } from './earlier-reports.ts';
import { bugReport, errorJson, fileProblem, pickOne, usageError } from './errors.ts';
import { defaultFolder } from './options.ts';
import type { OutputFolder } from './output-folder.ts';
import { failureToDraw, type ReportedRun, reportPages } from './pictures.ts';
import type { SystemOfEntry } from './screens.ts';
import type { Terminal } from './terminal.ts';

const reporters = ['text', 'json', 'html', 'junit', 'github'] as const;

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
  /** The case that `chaos` has generated, if the command makes only one run. */
  readonly drawnCase?: Case | undefined;
  readonly systemOf: SystemOfEntry;
  /** Whether lines precede the summary. */
  readonly hasAnnounced?: () => boolean;
  /** The screenshots of browser clients that were written, by file name. */
  readonly screens?: ReadonlyMap<string, Markup> | undefined;
  /** The end of `--for` and its overtime, or an interrupt. No picture is drawn after it. */
  readonly deadline?: Deadline;
  /** Called when all reports are saved and only pictures are missing. From then on, a signal may end the process. */
  readonly beforeDrawing?: () => void;
}

/** Writes the reports. Returns the exit code. */
export function writeReports(report: JudgedReport, request: ReportRequest): ExitCode {
  const { reporters: wanted, output, terminal, json, environment } = request;
  const files = reportFiles(report.shard);
  const failureFiles = { out: output.path, unwritten: output.failedFiles };
  const bug = report.bug === null ? [] : [usageError('tutti', bugReport(report.bug))];
  const errors = () => distinctErrors([...report.errors, ...output.problems, ...bug]).map(errorJson);
  const mishaps = { isInterrupted: report.ended === 'interrupted', hasBug: report.bug !== null };
  const exitCode = () => exitCodeOf(report, { ...mishaps, hasErrors: errors().length > 0 });
  const jsonText = (isSaved: boolean) => {
    const options = { exitCode: exitCode(), errors: errors(), ...failureFiles, isSaved };
    return JSON.stringify(reportJson(report, options), undefined, 2);
  };
  if (wanted.has('junit')) output.write(files.junit, junitText(report, errors(), failureFiles));
  // The JSON report comes later, because it lists the files that could not be written.
  if (wanted.has('json')) output.write(files.json, `${jsonText(true)}\n`);
  if (wanted.has('github')) {
    const options = { ...failureFiles, pathInRepository: (file: string) => pathInRepository(file, environment) };
    for (const line of annotations(report, errors(), options)) terminal.annotate(json ? 'stderr' : 'stdout', line);
    const summary = environment.GITHUB_STEP_SUMMARY;
    if (summary) appendSummary(summary, jobSummary(report, errors(), failureFiles), terminal);
  }
  if (json) terminal.print(jsonText(false));
  else printReport(report, request, failureFiles);
  // The HTML report comes last, because drawing its pictures repeats the failing runs, which is slow.
  if (wanted.has('html')) {
    for (const version of htmlPages(report, errors(), request)) {
      output.write(files.html, version);
      if (output.failedFiles.has(files.html)) break;
      request.beforeDrawing?.();
    }
  }
  return exitCode();
}

/** Several shards may report the same error. */
function distinctErrors(errors: readonly ScenarioError[]): readonly ScenarioError[] {
  return groupBy(errors, formatError).map(([first]) => first);
}

/** Prints errors first, so that the verdict is the last line. */
function printReport(report: JudgedReport, request: ReportRequest, files: FailureFiles): void {
  const { terminal, output, reporters: wanted } = request;
  for (const error of distinctErrors(report.errors)) terminal.log(formatError(error));
  if (report.bug !== null) terminal.log(bugReport(report.bug));
  const hasErrors = report.errors.length > 0 || report.bug !== null;
  // An error explains why nothing has run.
  if (hasErrors && shownScenarios(report).length === 0) return;
  const summary = searchSummary(report, { ...request, ...files });
  const page = fact('Page', wanted.has('html') ? [output.pathOf(reportFiles(report.shard).html)] : [], 'command');
  // `SearchOutput` has printed the preface before the first entry.
  const text = summaryText({ ...summary, preface: [], facts: [...summary.facts, ...page] }, terminal.colors);
  terminal.print(request.hasAnnounced?.() ? `\n${text}` : text);
}

/** GitHub resolves the file of an annotation from the root of the checkout, and not from the working directory. */
function pathInRepository(file: string, { GITHUB_WORKSPACE: root = '.' }: Environment): string | undefined {
  const path = relative(root, file);
  const parts = path.split(sep);
  return parts[0] === '..' || isAbsolute(path) ? undefined : parts.join('/');
}

/** Returns successive versions of the HTML report, each with one more picture. */
function htmlPages(report: JudgedReport, errors: readonly ErrorJson[], request: ReportRequest): Iterable<string> {
  const { output, terminal, deadline } = request;
  const options = { ...request, out: output.path, unwritten: output.failedFiles, isVerbose: true };
  const summary = searchSummary(report, options);
  const preface = [...(summary.preface ?? []), ...errors.map(({ file, message }) => `${file}: ${message}`)];
  const runs = entriesOfBlocks(report, options.isVerbose).map(([entry], index) =>
    reportedRunOf(entry, itemAt(summary.findings, index), request),
  );
  // This path may come from a stranger's report, so it is checked below.
  const folder = dirname(report.scenarios.at(-1)?.suite.file ?? '.');
  // Each scenario has its own guarantees, so several get no tiles.
  const [only, another] = shownScenarios(report);
  const overview = only && !another ? overviewOf(only, only.counters) : { tiles: [], chart: undefined };
  const drawing = { folder: isInProject(projectOf('.'), folder) ? folder : '.', overview, terminal, deadline };
  return reportPages(runs, { ...summary, preface }, drawing);
}

function reportedRunOf(entry: JudgedEntry, block: FindingBlock, request: ReportRequest): ReportedRun {
  const { failure } = entry;
  const out = request.output.path;
  const file = pathOf(entry, { out });
  const command = commandOf(entry, { out });
  const screens = request.screens?.get(screensFileOf(entry.file ?? ''));
  const reported = { block, file, command, screens };
  const prepared = request.systemOf(entry);
  if ('errors' in prepared) return { ...reported, warning: `Not drawn: ${prepared.errors.map(formatError).join(' ')}` };
  return { ...failureToDraw(failure, prepared, command), ...reported };
}

/** The file of each reporter. Shards may share a folder, so their files have different names. */
export function reportFiles(shard: Shard | null = null) {
  const suffix = shard === null ? '' : `-${shard.index}-of-${shard.of}`;
  return {
    text: undefined,
    github: undefined,
    json: `report${suffix}.json`,
    html: `report${suffix}.html`,
    junit: `junit${suffix}.xml`,
  };
}

/** Call this before the command reads its inputs. @throws InputError for an unknown reporter. */
export function removeReportsToReplace(
  { out = defaultFolder, reporter = [] }: { readonly out?: string; readonly reporter?: readonly string[] },
  shard?: Shard,
): void {
  const names = [...reportersOf(reporter, {})].flatMap((each) => reportFiles(shard)[each] ?? []);
  removeEarlierReports(names.map((name) => join(out, name)));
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

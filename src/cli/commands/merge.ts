/** `tutti merge`: combines the result files (`--reporter blob`) of a search that was sharded across machines. */
import { InputError } from '../../api/inputs.ts';
import { readLines } from '../../base/files/read.ts';
import type { ExitCode } from '../../judge/exit-codes.ts';
import {
  annotations,
  colorsAt,
  explorationReport,
  explorationText,
  foundTexts,
  jobSummary,
  junitText,
  reportSchema,
} from '../../report/index.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import type { ExplorationResults } from '../../search/results.ts';
import { damagedShard, mergeShards, readBlob, type ShardFile } from '../../search/shards.ts';
import { summarize } from '../../search/summary.ts';
import { errorJson, fileProblem, toError, usageError } from '../errors.ts';
import { filesIn } from '../inputs.ts';
import {
  defaultFolder,
  defineCommand,
  folderOption,
  jsonOption,
  type OptionValues,
  verboseOption,
} from '../options.ts';
import { OutputFolder } from '../output-folder.ts';
import { type Environment, reportExploration, reporterOption, reportersOf, saveExploration } from '../reporters.ts';
import type { Terminal } from '../terminal.ts';

const mergeOptions = { reporter: reporterOption, out: folderOption, json: jsonOption, verbose: verboseOption } as const;

export const mergeCommand = defineCommand({
  arguments: [{ syntax: '<folder>', help: 'folder with the files that explore --shard i/n --reporter blob wrote' }],
  options: mergeOptions,
  example: 'tutti merge shards --reporter junit',
  details: `Exit codes: those of explore, and 2 if a shard is missing or unreadable. The other shards are
reported even then. If the shards ran different code, the exit code is 2 and nothing is reported.`,
  action: mergeReports,
});

export async function mergeReports(
  folder: string,
  request: OptionValues<typeof mergeOptions>,
  terminal: Terminal,
  environment: Environment = process.env,
): Promise<ExitCode> {
  const { json = false, out = defaultFolder, reporter = [] } = request;
  const reporters = reportersOf(reporter, environment);
  const { shards, errors } = readShards(folder);
  const [first, ...others] = shards;
  if (first === undefined) throw new InputError(errors);
  const { results, problems } = mergeShards([first, ...others]);
  const mistake = whyNotReportable(results);
  if (mistake !== undefined)
    throw InputError.of(folder, `the shards do not fit together: ${mistake}`, 'run them again');
  const knownErrors = [...errors, ...problems.map(({ file = folder, description }) => usageError(file, description))];
  for (const error of knownErrors) if (!json) terminal.log(formatError(error));
  const output = new OutputFolder(out, (problem) => terminal.log(formatError(problem)));
  const reportRequest = { reporters, json, output, terminal, environment, knownErrors: knownErrors.map(errorJson) };
  return reportExploration(saveExploration(results, output), {
    ...reportRequest,
    isVerbose: request.verbose,
  });
}

interface ShardFiles {
  readonly shards: readonly ShardFile[];
  readonly errors: readonly ScenarioError[];
}

/** @throws InputError if the folder has no shard file. */
function readShards(folder: string): ShardFiles {
  const shards: ShardFile[] = [];
  const errors: ScenarioError[] = [];
  for (const file of findBlobs(folder)) {
    try {
      const resultsOrError = readShard(file);
      if ('suites' in resultsOrError) shards.push({ file, results: resultsOrError });
      else errors.push(resultsOrError);
    } catch (error) {
      errors.push(fileProblem(error));
    }
  }
  return { shards, errors };
}

/** @throws FileError */
function readShard(file: string): ExplorationResults | ScenarioError {
  const results = readBlob(readLines(file), file);
  const mistake = 'suites' in results ? whyNotReportable(results) : undefined;
  return mistake === undefined ? results : damagedShard(file, mistake);
}

const wrongTypeCodes = ['invalid_type', 'invalid_value', 'invalid_union'];

/**
 * Checks that results read from shard files are well-formed, and returns the problem, if any. The results have no
 * schema. Instead, this function builds all reports from them in memory, and validates the JSON report. Undamaged
 * results always pass, because the machine that wrote the shard built its own report from the same data.
 */
function whyNotReportable(results: ExplorationResults): string | undefined {
  const out = defaultFolder;
  const options = { colors: colorsAt(0), out, isVerbose: true };
  try {
    const summary = summarize(results);
    const errors = results.errors.map(errorJson);
    const report = explorationReport(summary, { exitCode: 0, errors, out, isVerbose: true });
    const issue = reportSchema.safeParse(report).error?.issues.find(({ code }) => wrongTypeCodes.includes(code));
    if (issue !== undefined) return `${issue.path.join('.')}: ${issue.message}`;
    for (const buildText of [foundTexts, explorationText]) buildText(summary, options);
    for (const buildForCi of [annotations, jobSummary, junitText]) buildForCi(summary, errors, out);
    return undefined;
  } catch (error) {
    return `no report can be made (${toError(error).message})`;
  }
}

function findBlobs(folder: string): readonly string[] {
  const found = filesIn(folder).filter((path) => /(^|[/\\])shard-\d+-of-\d+\.json$/.test(path));
  if (found.length > 0) return found.sort();
  const remedy = 'tutti explore --shard 1/4 --reporter blob writes shard-1-of-4.json';
  throw InputError.of(folder, 'this folder has no file shard-I-of-N.json', remedy);
}

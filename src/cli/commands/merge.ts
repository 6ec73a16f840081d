/** `tutti merge`: combines the blobs of an exploration that several machines ran, each with one shard of the seeds. */
import { InputError } from '../../api/inputs.ts';
import { readLines } from '../../files/read.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import { mergeShards, readBlob, type ShardFile } from '../../search/shards.ts';
import { errorJson, fileProblem, usageError } from '../errors.ts';
import type { ExitCode } from '../exit-codes.ts';
import { filesIn } from '../inputs.ts';
import { defaultFolder, defineCommand, folderOption, jsonOption, type OptionValues } from '../options.ts';
import { OutputFolder } from '../output-folder.ts';
import { type Environment, reportExploration, reporterOption, reportersOf } from '../reporters.ts';
import type { Terminal } from '../terminal.ts';

const mergeOptions = { reporter: reporterOption, out: folderOption, json: jsonOption } as const;

export const mergeCommand = defineCommand({
  arguments: [{ syntax: '<folder>', help: 'folder with the files that explore --shard i/n --reporter blob wrote' }],
  options: mergeOptions,
  example: 'tutti merge shards --reporter junit',
  details: `Exit codes: those of explore, and 2 if a shard is missing or unreadable. The other shards are
reported even then.`,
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
  const knownErrors = [...errors, ...problems.map(({ file = folder, description }) => usageError(file, description))];
  for (const error of knownErrors) if (!json) terminal.log(formatError(error));
  const output = new OutputFolder(out, (problem) => terminal.log(formatError(problem)));
  const reportRequest = { reporters, json, output, terminal, environment, knownErrors: knownErrors.map(errorJson) };
  return reportExploration(results, { ...reportRequest, showsFailures: true });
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
      const resultsOrError = readBlob(readLines(file), file);
      if ('testCases' in resultsOrError) shards.push({ file, results: resultsOrError });
      else errors.push(resultsOrError);
    } catch (error) {
      errors.push(fileProblem(error));
    }
  }
  return { shards, errors };
}

function findBlobs(folder: string): readonly string[] {
  const found = filesIn(folder).filter((path) => /(^|[/\\])shard-\d+-of-\d+\.json$/.test(path));
  if (found.length > 0) return found.sort();
  const remedy = 'tutti explore --shard 1/4 --reporter blob writes shard-1-of-4.json';
  throw InputError.of(folder, 'this folder has no file shard-I-of-N.json', remedy);
}

/** `tutti merge`: combines the reports of a search that was sharded across machines. */

import { InputError } from '../../api/inputs.ts';
import { FileError } from '../../base/files/file-error.ts';
import { readText } from '../../base/files/read.ts';
import { buildHash } from '../../base/installation/build-hash.ts';
import { JsonLimitError, parseJson, schemaOptionsFor } from '../../base/json-text.ts';
import { itemAt } from '../../base/lists.ts';
import type { ExitCode } from '../../judge/exit-codes.ts';
import { entriesOf } from '../../report/entries.ts';
import type { ScenarioError } from '../../scenario/index.ts';
import { isShardFile } from '../../search/failures/folders.ts';
import { UntrustedCode, untrustedFoldersOf } from '../../search/failures/untrusted-code.ts';
import { isProtocolFile } from '../../search/load/prepare.ts';
import { mergeReports, type ReportFile } from '../../search/merge.ts';
import type { Report } from '../../search/report.ts';
import { savedReportSchema } from '../../search/report-schema.ts';
import { judgeReport } from '../../search/verdicts.ts';
import { fileProblem, toError, usageError } from '../errors.ts';
import { filesIn } from '../inputs.ts';
import { defineCommand, folderOption, jsonOption, type OptionValues, verboseOption } from '../options.ts';
import { type Environment, removeReportsToReplace, reporterOption, writeReports } from '../reporters.ts';
import { SearchOutput } from '../search.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const mergeOptions = { reporter: reporterOption, out: folderOption, json: jsonOption, verbose: verboseOption } as const;

export const mergeCommand = defineCommand({
  arguments: [{ syntax: '<folder>', help: 'folder with the reports that explore --shard i/n wrote' }],
  options: mergeOptions,
  example: 'tutti merge shards --reporter junit',
  details: `Exit codes: those of explore, and 2 if a shard is missing or unreadable. The other shards are
reported even then. If the shards ran different code, the exit code is 2 and nothing is reported.`,
  action: mergeShards,
});

export async function mergeShards(
  folder: string,
  request: OptionValues<typeof mergeOptions>,
  terminal: Terminal,
  environment: Environment = process.env,
): Promise<ExitCode> {
  removeReportsToReplace(request);
  const files = findShards(folder);
  const untrustedFolders = files.flatMap((file) => untrustedFoldersOf(file));
  const output = new SearchOutput({ ...request, untrustedFolders }, terminal, environment);
  const build = buildHash();
  const read = files.map((file) => readShard(file, new UntrustedCode(file, untrustedFolders), build));
  const shards = read.filter((each) => 'report' in each);
  const errors = read.filter((each) => 'message' in each);
  if (shards.length === 0) throw new InputError(errors);
  const merged = mergeReports(shards, folder);
  output.announceWeakerClaims(merged.scenarios);
  const used = shards.filter(({ file }) => merged.errors.every((error) => error.file !== file));
  const announced = used.flatMap(({ report }) => entriesOf(judgeReport(report)));
  return writeReports(output.save({ ...merged, errors: [...errors, ...merged.errors] }, announced), output);
}

/** @throws InputError if the folder has no report of a shard. */
function findShards(folder: string): readonly string[] {
  const found = filesIn(folder).filter(isShardFile);
  if (found.length > 0) return found.sort();
  const remedy = 'tutti explore --shard 1/4 writes report-1-of-4.json';
  throw InputError.of(folder, 'this folder has no file report-I-of-N.json', remedy);
}

/** The build is checked before the schema, because a sound shard of another build may have other fields. */
function readShard(file: string, untrusted: UntrustedCode, build: string): ReportFile | ScenarioError {
  const errorOf = (message: string) => usageError(file, message, 'run this shard again');
  try {
    const text = readText(file);
    const data = parseJson(text) as { readonly toolVersion?: unknown; readonly build?: unknown } | null;
    if (typeof data?.toolVersion === 'string' && (data.toolVersion !== toolVersion || data.build !== build)) {
      const writer = data.toolVersion === toolVersion ? 'build' : 'version';
      const remedy = 'run all shards and the merge with the same build';
      return usageError(file, `was written by another ${writer} of tutti`, remedy);
    }
    const parsed = savedReportSchema.safeParse(data, schemaOptionsFor(text));
    if (!parsed.success) {
      const { path, message } = itemAt(parsed.error.issues, 0);
      return errorOf(`is incomplete or damaged: ${path.join('.')}: ${message}`);
    }
    const report: Report = parsed.data;
    // The judge asserts that the entries fit the counters.
    judgeReport(report);
    // The failure files of the merged report name that code too, but no longer lie beside it.
    for (const path of codeNamedIn(report)) untrusted.checkFile(path);
    return { file, report };
  } catch (error) {
    if (error instanceof InputError) return itemAt(error.errors, 0);
    if (error instanceof FileError) return fileProblem(error);
    if (error instanceof JsonLimitError) return errorOf(`is incomplete or damaged: ${error.message}`);
    // A syntax error would quote the file, which may be a link to any other.
    return errorOf(
      `is incomplete or damaged: ${error instanceof SyntaxError ? 'invalid JSON' : toError(error).message}`,
    );
  }
}

function codeNamedIn({ scenarios }: Report): readonly string[] {
  const failures = scenarios.flatMap(({ entries }) => entries.map(({ failure }) => failure));
  return failures.flatMap(({ scenario = '', protocol = '' }) => [scenario, protocol]).filter(isProtocolFile);
}

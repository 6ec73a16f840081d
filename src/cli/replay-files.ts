/** `tutti replay` of several files: rechecks each named file, and the open failures of each folder. */

import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { withForwardSlashes } from '../base/files/folders.ts';
import { markerName } from '../base/files/output-names.ts';
import { kindOfPath, readFolder } from '../base/files/read.ts';
import { ExitCode, exitCodeOf, mostSevere } from '../judge/exit-codes.ts';
import { incomplete, merge } from '../judge/index.ts';
import { commandLine } from '../report/command.ts';
import { findingJson } from '../report/json.ts';
import { recheckSummary } from '../report/recheck-summary.ts';
import { summaryText } from '../report/text.ts';
import { defaultOptions } from '../search/explore.ts';
import { jsonFilesIn } from '../search/failures/folders.ts';
import type { FileToRecheck, RecheckChoices } from '../search/failures/recheck.ts';
import { type RecheckedFile, recheckFiles } from '../search/recheck-files.ts';
import { bugReport, errorJson } from './errors.ts';
import { watchInterruptsOfSearch } from './interruptible-runs.ts';
import { defaultFolder, maxWorkers, parseCount } from './options.ts';
import { type Terminal, toolVersion } from './terminal.ts';

interface FilesRequest extends RecheckChoices {
  readonly workers?: string;
  readonly json?: boolean;
}

export async function replayFiles(
  given: readonly string[],
  request: FilesRequest,
  terminal: Terminal,
): Promise<ExitCode> {
  const choices = { found: request.found, protocol: request.protocol, set: request.set };
  const workers =
    request.workers === undefined ? availableParallelism() : parseCount('--workers', request.workers, 0, maxWorkers);
  if (given.length === 0 && kindOfPath(defaultFolder) !== 'folder') {
    terminal.log(
      `there is no folder ${defaultFolder} here, so nothing was replayed; tutti explore writes failure files`,
    );
    if (!request.json) return ExitCode.ok;
  }
  const paths = given.length === 0 && kindOfPath(defaultFolder) === 'folder' ? [defaultFolder] : given;
  const files = paths.flatMap(filesAt);
  const { deadline, withInterrupts, stop } = await watchInterruptsOfSearch(workers);
  const results = await recheckFiles(files, {
    choices,
    workers,
    deadline,
    withInterrupts,
    heartbeatTimeoutMs: defaultOptions.heartbeatTimeoutMs,
    onOutput: (text) => terminal.log(text.trimEnd()),
    onProgress: (done) => terminal.progress(`replaying, ${done} of ${files.length} files done`),
  }).finally(stop);
  const rechecked = [...results, ...paths.flatMap(otherItemsAt)];
  for (const each of rechecked) if (each.state === 'bug') terminal.log(bugReport(each));
  const exitCode = deadline.isInterrupted ? ExitCode.interrupted : mostSevere(rechecked.map(exitCodeOfFile));
  const replayed = rechecked.filter((each) => each.state === 'replayed');
  const { verdict } = merge(...replayed, { questions: exitCode === ExitCode.ok ? [] : [incomplete] });
  const shown = { ...choices, set: choices.set && replayed[0]?.set };
  if (request.json) {
    const report = { toolVersion, verdict, exitCode, files: filesJson(rechecked, shown) };
    terminal.print(JSON.stringify(report, undefined, 2));
  } else terminal.print(summaryText(recheckSummary(rechecked, verdict, shown), terminal.colors));
  return exitCode;
}

function filesAt(path: string): readonly FileToRecheck[] {
  if (kindOfPath(path) !== 'folder') return [{ file: withForwardSlashes(path), isNamed: true }];
  return jsonFilesIn(path).map((file) => ({ file: withForwardSlashes(file), isNamed: false }));
}

/** The items of a folder that `filesAt` leaves out, except tutti's own marker. */
function otherItemsAt(path: string): readonly RecheckedFile[] {
  if (kindOfPath(path) !== 'folder') return [];
  const listed = new Set([...jsonFilesIn(path), join(path, markerName)]);
  return readFolder(path)
    .filter(({ name }) => !listed.has(join(path, name)))
    .map(({ name }) => ({ file: withForwardSlashes(join(path, name)), state: 'skipped', why: whyLeftOut(path, name) }));
}

function whyLeftOut(folder: string, name: string): string {
  const kind = kindOfPath(join(folder, name));
  if (kind === 'folder') return 'a folder, which is replayed only if you name it';
  if (kind !== 'file') return 'no regular file';
  return name.startsWith('.') ? 'hidden' : 'not named *.json';
}

const exitCodesByState = {
  invalid: ExitCode.usage,
  'cannot-run': ExitCode.inconclusive,
  unfinished: ExitCode.inconclusive,
  bug: ExitCode.bug,
  kept: ExitCode.ok,
  accepted: ExitCode.ok,
  skipped: ExitCode.ok,
};

function exitCodeOfFile(rechecked: RecheckedFile): ExitCode {
  return rechecked.state === 'replayed' ? exitCodeOf(rechecked) : exitCodesByState[rechecked.state];
}

function filesJson(rechecked: readonly RecheckedFile[], choices: RecheckChoices): object[] {
  return rechecked.map((each) => ({ ...fileJson(each, choices), exitCode: exitCodeOfFile(each) }));
}

function fileJson(rechecked: RecheckedFile, choices: RecheckChoices): object {
  if ('errors' in rechecked) return { ...rechecked, errors: rechecked.errors.map(errorJson) };
  if (rechecked.state !== 'replayed') return rechecked;
  const { file, state, verdict, questions, answer, reports } = rechecked;
  const command = commandLine({ command: 'replay', file, options: { ...choices } });
  const failures = reports.map((report) => findingJson(report, command));
  return { file, state, verdict, questions, answer, failures };
}

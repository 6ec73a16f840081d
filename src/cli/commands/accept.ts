/** `tutti accept`: writes the findings of failure files into the `known` section of their scenarios. */

import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { escapeControls } from '../../base/escape.ts';
import { withLocks } from '../../base/files/lock.ts';
import { isOwnFile, projectOf } from '../../base/files/project.ts';
import { readText } from '../../base/files/read.ts';
import { requireWritable, writeAtomically } from '../../base/files/write.ts';
import { itemAt } from '../../base/lists.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { isAllowedExit } from '../../run/allowed-exits.ts';
import { InputError } from '../../scenario/errors.ts';
import type { KnownFinding } from '../../scenario/known.ts';
import { type FailureFile, scenarioFileOf } from '../../search/failures/file.ts';
import { readFailure } from '../../search/failures/file-text.ts';
import { isProtocolModule } from '../../search/load/own-protocol.ts';
import { type AddedKnown, addKnown, entryLine } from '../add-known.ts';
import { type EntryToAccept, entriesToAccept } from '../entry-to-accept.ts';
import { defineCommand, jsonOption, type OptionValues, repeatedSetOption } from '../options.ts';
import { type Terminal, toolVersion } from '../terminal.ts';

const acceptOptions = {
  reason: { value: 'text', help: 'why the findings are acceptable, or their ticket (required)' },
  set: repeatedSetOption,
  json: jsonOption,
} as const;

export const acceptCommand = defineCommand({
  arguments: [{ syntax: '<files...>', help: 'failure files of bugs that you will not fix now' }],
  options: acceptOptions,
  example: "tutti accept failures/FILE.json --reason 'ticket 123'",
  details: `Adds the narrowest line that covers each failure to \`known\` in its scenario.
If the system or tutti has changed since the failure was recorded, the failure is replayed first.
The line has the finding, the fault classes that preceded it, and the programs or tiers that its faults have hit.
For \`stuck\`, it also says whether some clients were still served.
Comments in the scenario are kept. A finding that a line of \`known\` covers already gets no new line.
If there is an error, no file is changed.

Exit codes:
  0   the findings are now listed as known
  2   wrong options, or a finding that no longer occurs or cannot be accepted
  3   the case of a file cannot run as recorded
  70  a bug in tutti`,
  action: acceptFailures,
});

function acceptFailures(
  files: readonly string[],
  { reason = '', set, json }: OptionValues<typeof acceptOptions>,
  terminal: Terminal,
): ExitCode {
  if (!isOneLine(reason)) {
    const message = 'expected one line that says why the finding is acceptable';
    throw InputError.of('--reason', message, "for example: --reason 'ticket 123'");
  }
  const failures = withoutAllowedExits(files.map(readAcceptable));
  // Small sets of fault classes come first, because they make the larger ones needless.
  failures.sort((one, other) => one.failure.finding.faults.length - other.failure.finding.faults.length);
  const additions = failures.flatMap((failureFile): readonly Addition[] => {
    const { file } = failureFile;
    const scenarioFile = writableScenarioOf(failureFile);
    terminal.progress(`${file}  checking`);
    return entriesToAccept(file, set).map(({ line, findings }) => {
      const entry = { ...line, reason: reason.trim() };
      return { file, scenarioFile, path: realpathSync(scenarioFile), entry, findings };
    });
  });
  const paths = new Set(additions.map(({ path }) => path));
  const accepted = withLocks([...paths], () => writeEntries(additions));
  if (json) terminal.print(JSON.stringify({ toolVersion, exitCode: ExitCode.ok, files: accepted }, undefined, 2));
  else terminal.print(accepted.flatMap(changeLines).join('\n'));
  return ExitCode.ok;
}

interface Addition extends Pick<EntryToAccept, 'findings'> {
  /** The failure file. */
  readonly file: string;
  readonly scenarioFile: string;
  /** `scenarioFile` with symbolic links resolved. */
  readonly path: string;
  readonly entry: KnownFinding;
}

type Accepted = Pick<Addition, 'file' | 'scenarioFile'> & Omit<AddedKnown, 'text'>;

/** Adds the entries to the `known` sections of the scenario files. */
function writeEntries(additions: readonly Addition[]): readonly Accepted[] {
  const editedTexts = new Map<string, string>();
  const accepted: Accepted[] = [];
  for (const { file, scenarioFile, path, entry, findings } of additions) {
    const added = addKnown(editedTexts.get(path) ?? readScenario(scenarioFile), scenarioFile, entry, findings);
    if (added.change !== 'none') editedTexts.set(path, added.text);
    accepted.push({ file, scenarioFile, change: added.change, entry: added.entry });
  }
  for (const path of editedTexts.keys()) requireWritable(path);
  for (const [path, text] of editedTexts) writeAtomically(path, [text]);
  return accepted;
}

function isOneLine(text: string): boolean {
  const hasControls = text.includes('\n') || escapeControls(text) !== text;
  return text.trim() !== '' && !hasControls;
}

/**
 * Filters out files that record only an allowed process exit, such as a server that exits on an injected disk error. A
 * search writes these files to the same folder as real failures, so a shell glob matches both.
 * @throws InputError if no file remains.
 */
function withoutAllowedExits(all: readonly FailureFile[]) {
  const findings = all.filter(({ failure }) => !isAllowedExit(failure.finding));
  if (findings.length > 0) return findings;
  throw InputError.of(
    itemAt(all, 0).file,
    'this file records only a process exit that is allowed after the injected fault, so there is nothing to accept',
    'leave this file out',
  );
}

/** Reads a failure file. @throws InputError if its finding cannot be listed under `known`. */
function readAcceptable(file: string): FailureFile {
  const text = readText(file);
  const failure = readFailure(text, file);
  if (!('case' in failure)) throw new InputError([failure]);
  if (failure.expect === 'passed') {
    const remedy = 'to accept this bug, delete the regression file, run tutti explore, and accept the new failure file';
    throw InputError.of(file, 'this file is a regression test, and `known` does not apply to regression tests', remedy);
  }
  if (!isOneLine(Object.values(failure.finding.key).join()))
    throw InputError.of(
      file,
      'the finding key in this file is not a single line of text',
      'use the file as tutti wrote it',
    );
  return { file, text, failure };
}

/** Returns the scenario file of a failure. @throws InputError if it is missing or not in the user's project. */
function writableScenarioOf(failureFile: FailureFile): string {
  const scenarioFile = scenarioFileOf(failureFile);
  if (!isOwnFile(projectOf(dirname(failureFile.file)), scenarioFile)) {
    const remedy = 'copy the scenario into your project, and explore the copy';
    throw InputError.of(failureFile.file, `its scenario ${scenarioFile} is not a file of your project`, remedy);
  }
  if (isProtocolModule(scenarioFile)) {
    const remedy = 'write a scenario with this `protocol` and `chaos: everything`, and explore it';
    throw InputError.of(
      scenarioFile,
      'this file is a protocol, but known findings can be listed only in a scenario file',
      remedy,
    );
  }
  return scenarioFile;
}

/** @throws InputError if the file is not valid UTF-8, because writing the text back would then corrupt it. */
function readScenario(file: string): string {
  const text = readText(file);
  if (text.includes('\uFFFD'))
    throw InputError.of(file, 'this file has bytes that are not UTF-8', 'save the file as UTF-8');
  return text;
}

const changeTexts: Readonly<Record<AddedKnown['change'], string>> = {
  added: 'has a new known finding',
  none: 'accepts this finding already',
};

function changeLines({ scenarioFile, change, entry }: Accepted): readonly string[] {
  return [`${scenarioFile} ${changeTexts[change]}:`, `  ${entryLine(entry)}`];
}

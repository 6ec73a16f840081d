/** `tutti accept`: writes the findings of failure files into the `known` section of their scenarios. */

import { realpathSync } from 'node:fs';
import { escapeControls } from '../../base/escape.ts';
import { itemAt } from '../../base/lists.ts';
import type { Failure } from '../../failures/failure.ts';
import { findScenarioFile } from '../../failures/file.ts';
import { readFailure } from '../../failures/file-text.ts';
import { withLocks } from '../../files/lock.ts';
import { readText } from '../../files/read.ts';
import { requireWritable, writeAtomically } from '../../files/write.ts';
import { isProtocolModule } from '../../harness/own-protocol.ts';
import { isUsersFile, trustProjectAround } from '../../harness/trust.ts';
import { ExitCode } from '../../judge/exit-codes.ts';
import { isAllowedExit } from '../../run/allowed-exits.ts';
import { InputError } from '../../scenario/errors.ts';
import type { KnownFinding } from '../../scenario/index.ts';
import { type AddedKnown, addKnown, entryLines } from '../add-known.ts';
import { entryToAccept } from '../entry-to-accept.ts';
import { defineCommand, type OptionValues, setOption } from '../options.ts';
import type { Terminal } from '../terminal.ts';

const acceptOptions = {
  reason: { value: 'text', help: 'why the findings are acceptable, or their ticket (required)' },
  set: { ...setOption, help: 'the --set of the search, if the findings need it (repeatable)' },
} as const;

export const acceptCommand = defineCommand({
  arguments: [{ syntax: '<files...>', help: 'failure files of bugs that you live with' }],
  options: acceptOptions,
  example: "tutti accept failures/FILE.json --reason 'ticket 123'",
  details: `Replays each failure, and adds its finding to \`known\` in its scenario, with the fault classes that it needs.
Comments stay. A finding that has an entry only gets the further classes. After an error, nothing is written.

Exit codes:
  0   the findings are known
  2   wrong options, or a finding that is gone or cannot be known
  70  a bug in tutti`,
  action: acceptFailures,
});

function acceptFailures(
  files: readonly string[],
  { reason = '', set = [] }: OptionValues<typeof acceptOptions>,
  terminal: Terminal,
): ExitCode {
  if (!isOneLine(reason)) {
    const message = 'expected one line that says why the finding is acceptable';
    throw InputError.of('--reason', message, "for example: --reason 'ticket 123'");
  }
  const failures = withoutAllowedExits(files.map((file) => ({ file, failure: readAcceptable(file) })));
  const additions = failures.map(({ file, failure }): Addition => {
    const scenarioFile = writableScenarioOf(failure, file);
    terminal.progress(`${file}  replaying`);
    const entry = { ...entryToAccept(file, set), reason: reason.trim() };
    return { scenarioFile, path: realpathSync(scenarioFile), entry };
  });
  const paths = new Set(additions.map(({ path }) => path));
  terminal.print(withLocks([...paths], () => writeEntries(additions)).join('\n'));
  return ExitCode.ok;
}

interface Addition {
  readonly scenarioFile: string;
  /** The real path of that file. */
  readonly path: string;
  readonly entry: KnownFinding;
}

/** Returns the lines that report the changes. */
function writeEntries(additions: readonly Addition[]): readonly string[] {
  const editedTexts = new Map<string, string>();
  const lines: string[] = [];
  for (const { scenarioFile, path, entry } of additions) {
    const added = addKnown(editedTexts.get(path) ?? readScenario(scenarioFile), scenarioFile, entry);
    if (added.change !== 'none') editedTexts.set(path, added.text);
    lines.push(...changeLines(added, scenarioFile));
  }
  for (const path of editedTexts.keys()) requireWritable(path);
  for (const [path, text] of editedTexts) writeAtomically(path, [text]);
  return lines;
}

function isOneLine(text: string): boolean {
  const hasControls = text.includes('\n') || escapeControls(text) !== text;
  return text.trim() !== '' && !hasControls;
}

/** A search writes their files beside those of its findings. @throws InputError if there are no others. */
function withoutAllowedExits(all: readonly { readonly file: string; readonly failure: Failure }[]) {
  const findings = all.filter(({ failure }) => !isAllowedExit(failure.violation));
  if (findings.length > 0) return findings;
  throw InputError.of(
    itemAt(all, 0).file,
    'is an exit that a fault allows, so it fails no search',
    'leave this file out',
  );
}

/** @throws InputError unless an entry of `known` can waive the file's finding. */
function readAcceptable(file: string): Failure {
  const failure = readFailure(readText(file), file);
  if (!('schedule' in failure)) throw new InputError([failure]);
  if (failure.expect === 'passed') {
    const remedy = 'to live with its bug again, delete the regression, and accept the failure of a new search';
    throw InputError.of(file, 'is a regression, and no known finding exempts a regression', remedy);
  }
  if (!isOneLine(Object.values(failure.violation.key).join()))
    throw InputError.of(file, 'the key is not one line of text', 'use the file as tutti wrote it');
  return failure;
}

/** @throws InputError if the scenario is missing, or is not the user's. */
function writableScenarioOf(failure: Failure, file: string): string {
  if (failure.scenarioFile === undefined)
    throw InputError.of(file, 'names no scenario file', 'put the scenario in a file, and explore that file');
  trustProjectAround(file);
  const scenarioFile = findScenarioFile(failure, file);
  if (scenarioFile === undefined || !isUsersFile(scenarioFile)) {
    const message = `its scenario ${JSON.stringify(failure.scenarioFile)} is no file of your project`;
    throw InputError.of(file, message, 'run tutti in the project of the failure, or explore your own scenario again');
  }
  if (isProtocolModule(scenarioFile)) {
    const remedy = 'write a scenario with this `protocol` and `chaos: everything`, and explore it';
    throw InputError.of(scenarioFile, 'is a protocol, and only a scenario has known findings', remedy);
  }
  return scenarioFile;
}

/** @throws InputError if writing the text back would change other bytes. */
function readScenario(file: string): string {
  const text = readText(file);
  if (text.includes('\uFFFD')) throw InputError.of(file, 'has bytes that are not UTF-8', 'save the file as UTF-8');
  return text;
}

const changeTexts: Readonly<Record<AddedKnown['change'], string>> = {
  added: 'has a new known finding',
  widened: 'now accepts a known finding under further faults',
  none: 'accepts this finding already',
};

function changeLines({ change, entry }: AddedKnown, scenarioFile: string): readonly string[] {
  return [`${scenarioFile} ${changeTexts[change]}:`, ...entryLines(entry).map((line) => `  ${line}`)];
}

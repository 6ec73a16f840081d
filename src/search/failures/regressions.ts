/**
 * A regression test is the failure file of a fixed bug, stored in a folder `regressions` beside its scenario. It keeps
 * its own faults and messages, but follows the edits of the scenario file, as every failure does.
 */

import { basename, join, relative, resolve, sep } from 'node:path';
import { kindOf, readFolder, readText } from '../../base/files/read.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { Expectation, InvalidScenario, ScenarioError } from '../../scenario/index.ts';
import type { ChosenProtocol, PreparedScenario } from '../load/prepare.ts';
import { withCurrentScenario } from './current-scenario.ts';
import { asFound, type Failure, isFoundByAdversary } from './failure.ts';
import {
  type FailureFile,
  findProtocolPath,
  findScenarioFile,
  prepareFailure,
  regressionFolderName,
  regressionFoldersOf,
} from './file.ts';
import { isOtherJson, readFailure } from './file-text.ts';
import { filesOfError } from './renames.ts';

export interface Regression {
  /** The name of its file without `.json`. */
  readonly name: string;
  readonly failureFile: FailureFile;
  readonly prepared: PreparedScenario;
}

/** A regression test must pass, whatever its scenario expects. It needs no seed, because its file has a schedule. */
export const regressionExpectation: { readonly expect: Expectation; readonly seed: string } = {
  expect: { kind: 'passed' },
  seed: '',
};

/**
 * Lists the regression files of a scenario. If a regression's own scenario has been renamed, the regression is listed
 * for every scenario of that folder, so that it is never skipped. An invalid file is listed too, so that its error is
 * reported when it is loaded.
 *
 * @throws FileError
 */
export function regressionFilesOf(scenarioFile: string): readonly string[] {
  const files = regressionFoldersOf(scenarioFile).flatMap(jsonFilesIn);
  return files.filter((file) => {
    const text = readText(file);
    const failure = readFailure(text, file);
    // Skip JSON files that are not failure files: a `regressions` folder may also hold data of the user's other tests.
    if (!('schedule' in failure)) return !isOtherJson(text);
    if (failure.scenarioFile === undefined) return false;
    return resolve(findScenarioFile(failure, file) ?? scenarioFile) === resolve(scenarioFile);
  });
}

/** Skips hidden files. A missing folder has no files. @throws FileError */
export function jsonFilesIn(folder: string): readonly string[] {
  if (kindOf(folder) !== 'folder') return [];
  return readFolder(folder)
    .map(({ name }) => join(folder, name))
    .filter((file) => file.endsWith('.json') && !basename(file).startsWith('.') && kindOf(file) === 'file');
}

/** The folder in which `tutti keep` saves the regression tests of a scenario. */
export function folderToKeepIn(scenarioFile: string | undefined): string {
  const own = ownScenarioFile(scenarioFile);
  return own === undefined ? join('scenarios', regressionFolderName) : regressionFoldersOf(own)[0];
}

/** Returns undefined for a scenario inside `node_modules`, because a regression saved there would be lost. */
export function ownScenarioFile(file: string | undefined): string | undefined {
  return file === undefined || relative('.', file).split(sep).includes('node_modules') ? undefined : file;
}

/** Options of a command or a test that override the scenario. */
interface Choices {
  readonly set?: readonly string[] | undefined;
  readonly mutant?: string | undefined;
  readonly chosen: ChosenProtocol | undefined;
}

/** Returns undefined if the regression test does not apply, because a mutant or another protocol is being run. */
export function loadRegression(
  text: string,
  file: string,
  { set, mutant, chosen }: Choices,
): Regression | InvalidScenario | undefined {
  const stored = readRegression(text, file);
  if (!('failure' in stored)) return { errors: [stored] };
  if (mutant !== undefined) return undefined;
  const failureFile = withCurrentScenario(stored, { set });
  return chosen === undefined || hasProtocol(failureFile, chosen) ? prepareRegression(failureFile) : undefined;
}

function hasProtocol(failureFile: FailureFile, chosen: ChosenProtocol): boolean {
  const { failure } = failureFile;
  const protocol = String(failure.protocol ?? failure.scenario.protocol);
  if (protocol === chosen.protocol.name) return true;
  return resolve(findProtocolPath(failureFile, protocol) ?? protocol) === resolve(chosen.protocolSpecifier);
}

/** Returns an error for a failure file without `expect: passed`, because such a file is not a regression test. */
export function readRegression(text: string, file: string): FailureFile | ScenarioError {
  const failure = readFailure(text, file);
  if (!('schedule' in failure)) return failure;
  if (failure.expect === 'passed') return { file, text, failure };
  return errorAt(
    { file, line: 1, column: 1 },
    'this failure file is not a regression test, because its bug is not marked as fixed',
    `once the bug is fixed: tutti keep ${file}`,
  );
}

export function prepareRegression(failureFile: FailureFile): Regression | InvalidScenario {
  const prepared = prepareFailure(failureFile);
  return 'errors' in prepared ? prepared : { name: basename(failureFile.file, '.json'), failureFile, prepared };
}

/**
 * Converts a failure to a regression test. Drops the checkpoints and the records of files, binaries and machine, which
 * describe the code with the bug. If shrinking is unfinished, uses the original run, because a partly shrunk schedule
 * lists thousands of decisions. An attack of the adversary is the exception: its hundreds of faults miss the bug after
 * the smallest change of timing.
 */
export function asRegression(given: Failure): Failure {
  const run = given.counterexample?.isMinimal || isFoundByAdversary(given) ? given : asFound(given);
  const { files, folders, binaries, releases, machine, architecture, checkpoints, ...failure } = run;
  // Keep these paths so that a later run can check whether the function that threw the error still exists.
  const kept = filesOfError(given);
  return { ...failure, ...(kept.length > 0 && { files: Object.fromEntries(kept) }), expect: 'passed' };
}

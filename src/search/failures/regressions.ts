/**
 * A regression test is a failure file that `tutti keep` has saved in a folder `regressions` beside its scenario. It
 * runs its own case on the system that the search tests.
 */

import { basename, dirname, join } from 'node:path';
import { realPathOf } from '../../base/files/project.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import { errorAt } from '../../scenario/errors.ts';
import type { Expectation, InvalidScenario, ScenarioError } from '../../scenario/index.ts';
import type { ChosenProtocol, PreparedScenario } from '../load/prepare.ts';
import { isOfSystem } from '../load/system-parts.ts';
import { type Failure, runSourceOf } from './failure.ts';
import { type FailureFile, prepareFailure } from './file.ts';
import { isInstalled } from './file-paths.ts';
import { readFailure, readUnlessOtherJson } from './file-text.ts';
import { jsonFilesIn } from './folders.ts';
import { withRoomsInCase } from './migration.ts';
import { untrustedFoldersOf } from './untrusted-code.ts';

export interface Regression {
  /** The name of its file without `.json`. */
  readonly name: string;
  readonly failureFile: FailureFile;
  readonly prepared: PreparedScenario;
}

export const regressionFolderName = 'regressions';

/** A regression test must pass, whatever its scenario expects. Its case has the seed. */
export const regressionExpectation: { readonly expect: Expectation; readonly seed: string } = {
  expect: { kind: 'passed' },
  seed: '',
};

/**
 * Lists the regression files of a scenario. An invalid file, or one whose scenario is gone, is listed for every scenario
 * of the folder. So its error is reported, and it is never skipped.
 *
 * @throws FileError
 */
export function regressionFilesOf(scenarioFile: string): readonly string[] {
  return jsonFilesIn(join(dirname(scenarioFile), regressionFolderName)).filter((file) => {
    const failure = readUnlessOtherJson(readText(file), file);
    // The folder may also hold data of the user's other tests.
    if (failure === undefined) return false;
    if (!('case' in failure) || failure.finding === undefined) return true;
    const { scenario } = failure;
    return (
      scenario === undefined || kindOfPath(scenario) !== 'file' || realPathOf(scenario) === realPathOf(scenarioFile)
    );
  });
}

/** The folder in which `tutti keep` saves a regression. Inside the installed package, the file would be lost. */
export function folderToKeepIn(scenarioFile: string): string {
  return join(isInstalled(scenarioFile) ? 'scenarios' : dirname(scenarioFile), regressionFolderName);
}

/** Options of a command or a test that override the scenario. */
interface Choices {
  readonly set?: readonly string[] | undefined;
  readonly mutant?: string | undefined;
  readonly chosen: ChosenProtocol | undefined;
}

/** For a regression beside a scenario that the user has chosen: only the folder `regressions` may be a download. */
export function untrustedFoldersOfOwn(regressionFile: string): readonly string[] {
  return untrustedFoldersOf(regressionFile, dirname(dirname(regressionFile)));
}

/** Returns undefined if the regression test does not apply, because a mutant or another protocol is being run. */
export function loadRegression(
  source: Omit<FailureFile, 'failure'>,
  { set, mutant, chosen }: Choices,
): Regression | InvalidScenario | undefined {
  const { text, file } = source;
  const failure = readFailure(text, file);
  if (!('case' in failure)) return { errors: [failure] };
  if (failure.expect !== 'passed') return { errors: [notKeptError(file)] };
  if (mutant !== undefined) return undefined;
  const failureFile = { ...source, failure };
  const prepared = prepareFailure(failureFile, { set: set?.filter(isOfSystem) });
  if ('errors' in prepared) return prepared;
  if (chosen !== undefined && chosen.protocol.name !== prepared.code.name) return undefined;
  return { name: basename(file, '.json'), failureFile, prepared };
}

function notKeptError(file: string): ScenarioError {
  return errorAt(
    { file, line: 1, column: 1 },
    'this failure file is not a regression test, because `tutti keep` has not saved it',
    `after your fix: tutti keep ${file}`,
  );
}

/**
 * Converts a failure to a regression test of the changed `system`. Drops the checkpoints and the records of files,
 * binaries and machine, which describe the code with the bug. Also drops `set`, so that each search can run the test.
 */
export function asRegression(failure: Failure, system: PreparedScenario): Failure {
  const renewed = { ...withRoomsInCase(failure, system), ...runSourceOf(system) };
  const { set, files, folders, binaries, releases, machine, architecture, checkpoints, ...regression } = renewed;
  return { ...regression, expect: 'passed' };
}

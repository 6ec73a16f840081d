/**
 * A regression is the failure file of a fixed bug. It lies in a folder `regressions` beside its scenario. It keeps its
 * own faults and messages, but takes the programs, their claims and the known findings from the scenario as it is now.
 */

import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { kindOf, readFolder, readText } from '../files/read.ts';
import { scenarioTextOf } from '../harness/own-protocol.ts';
import { type ChosenProtocol, isProtocolFile, type PreparedScenario } from '../harness/prepare.ts';
import { trustProjectAround } from '../harness/trust.ts';
import { errorAt, InputError } from '../scenario/errors.ts';
import type { Expectation, InvalidScenario, ScenarioError } from '../scenario/index.ts';
import { readSections } from '../scenario/parse.ts';
import { isMapping } from '../values/fields.ts';
import { systemSections } from './changes.ts';
import { asFound, type Failure } from './failure.ts';
import {
  type FailureFile,
  findProtocolFolder,
  findScenarioFile,
  isInRegressionFolder,
  prepareFailure,
  regressionFoldersOf,
} from './file.ts';
import { failureText, isFailureText, readFailure } from './file-text.ts';
import { filesOfError, withCurrentNames, withoutKnownSuccessors } from './renames.ts';

export interface Regression {
  /** The name of its file without `.json`. */
  readonly name: string;
  readonly failureFile: FailureFile;
  readonly prepared: PreparedScenario;
}

/** Replaces `expect` and `seed` of a regression's scenario. The file's schedule takes the place of a seed. */
export const regressionExpectation: { readonly expect: Expectation; readonly seed: string } = {
  expect: { kind: 'passed' },
  seed: '',
};

/**
 * The files of the regressions of a scenario. If the scenario of a regression has been renamed, every scenario of that
 * folder lists it, so that it is never skipped. A file that cannot be read is listed too, and gives its error later.
 *
 * @throws FileError
 */
export function regressionFilesOf(scenarioFile: string): readonly string[] {
  const files = regressionFoldersOf(scenarioFile)
    .filter((folder) => kindOf(folder) === 'folder')
    .flatMap((folder) => readFolder(folder).map(({ name }) => join(folder, name)))
    .filter((file) => file.endsWith('.json') && !basename(file).startsWith('.') && kindOf(file) === 'file');
  return files.filter((file) => {
    const text = readText(file);
    const failure = readFailure(text, file);
    // A folder of this name may also hold the data of other tests.
    if (!('schedule' in failure)) return isFailureText(text) || !isJson(text);
    if (failure.scenarioFile === undefined) return false;
    return resolve(findScenarioFile(failure, file) ?? scenarioFile) === resolve(scenarioFile);
  });
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Options of a command or a test that override the scenario. */
interface Choices {
  readonly set?: readonly string[] | undefined;
  readonly mutant?: string | undefined;
  readonly chosen: ChosenProtocol | undefined;
}

/** Undefined if the regression does not apply: it runs only with its own protocol, and never with a mutant. */
export function loadRegression(
  text: string,
  file: string,
  { set, mutant, chosen }: Choices,
): Regression | InvalidScenario | undefined {
  const stored = readRegression(text, file);
  if (!('failure' in stored)) return { errors: [stored] };
  if (mutant !== undefined) return undefined;
  const failureFile = withCurrentScenario(stored, set);
  return chosen === undefined || hasProtocol(failureFile, chosen) ? prepareRegression(failureFile) : undefined;
}

function hasProtocol(failureFile: FailureFile, chosen: ChosenProtocol): boolean {
  const { failure } = failureFile;
  const protocol = String(failure.protocol ?? failure.scenario.protocol);
  if (protocol === chosen.protocol.name) return true;
  return resolve(findProtocolFolder(failureFile, protocol) ?? '.', protocol) === resolve(chosen.protocolSpecifier);
}

/** Fails for a failure without `expect: passed`, which is no regression. */
export function readRegression(text: string, file: string): FailureFile | ScenarioError {
  const failure = readFailure(text, file);
  if (!('schedule' in failure)) return failure;
  if (failure.expect === 'passed') return { file, text, failure };
  return errorAt(
    { file, line: 1, column: 1 },
    'is the failure of a bug that is not marked as fixed, so it is no regression test',
    `once the bug is fixed: tutti keep ${file}`,
  );
}

export function prepareRegression(failureFile: FailureFile): Regression | InvalidScenario {
  const prepared = prepareFailure(failureFile);
  return 'errors' in prepared ? prepared : { name: basename(failureFile.file, '.json'), failureFile, prepared };
}

/**
 * Updates a failure with `known`, new names and the limits of variations from its current scenario file. A regression
 * also gets the `systemSections` and the protocol's path.
 *
 * `set` applies to the scenario file. If that file is gone, the failure stays as it is.
 *
 * @throws FileError; InputError if the scenario of a regression cannot be read, or had programs and is gone.
 */
export function withCurrentScenario(failureFile: FailureFile, set: readonly string[] = []): FailureFile {
  const { file, failure } = failureFile;
  trustProjectAround(file);
  const scenarioFile = findScenarioFile(failure, file);
  const isRegression = failure.expect === 'passed';
  if (scenarioFile === undefined) {
    if (isRegression && isInRegressionFolder(file)) rejectLostPrograms(failureFile);
    return failureFile;
  }
  const read = readSections(scenarioTextOf(scenarioFile, readText(scenarioFile)), scenarioFile, set);
  if ('errors' in read) {
    if (isRegression) throw new InputError(read.errors);
    return failureFile;
  }
  const folder = dirname(scenarioFile);
  const hasPrograms = failure.folder !== undefined && ('programs' in read.data || 'compose' in read.data);
  const renamed = hasPrograms ? withCurrentNames(failure, read.data, folder) : failure;
  const paths = filesOfError(failure).map(([path]) => resolve(folder, path));
  const current = withoutKnownSuccessors(read.data, renamed.violation.key, paths);
  const takesPrograms = hasPrograms && isRegression;
  const { protocol } = current;
  const takesProtocol =
    isRegression && failure.protocol !== undefined && typeof protocol === 'string' && isProtocolFile(protocol);
  const keys = ['known', ...(takesPrograms ? systemSections : [])];
  const update = (scenario: Failure['scenario']) =>
    Object.fromEntries([
      ...Object.entries(scenario).filter(([key]) => !keys.includes(key)),
      ...Object.entries(current).filter(([key]) => keys.includes(key)),
      ...Object.entries(currentLimitsOf(scenario, current)),
    ]);
  const updated: Failure = {
    ...renamed,
    scenario: update(renamed.scenario),
    ...(takesProtocol && { protocol }),
    ...(renamed.found && { found: { ...renamed.found, scenario: update(renamed.found.scenario) } }),
  };
  // Errors give line numbers, so an unchanged failure keeps its original text.
  return isDeepStrictEqual(updated, failure) ? failureFile : { file, text: failureText(updated), failure: updated };
}

/** With its stored settings, a regression would pass even if the current ones bring its bug back. */
function rejectLostPrograms({ file, failure: { scenarioFile, folder } }: FailureFile): void {
  if (scenarioFile === undefined || folder === undefined) return;
  const message = `its programs come from ${basename(scenarioFile)}, which is gone`;
  throw InputError.of(file, message, 'write the new name of that scenario as `scenarioFile` in this file');
}

/**
 * The sections with the two keys that bound harder variations. Their other keys may be generated for the failure's run.
 * The size would also change the messages of a generated workload.
 */
function currentLimitsOf(stored: Failure['scenario'], current: Failure['scenario']): Failure['scenario'] {
  const sectionOf = (data: Failure['scenario'], key: string) => (data[key] ?? {}) as Failure['scenario'];
  const { absence } = sectionOf(current, 'limits');
  const { size } = sectionOf(current, 'workload');
  const workload = sectionOf(stored, 'workload');
  const operations = Array.isArray(stored.operations) ? stored.operations : [];
  const isScripted = operations.some((entry) => isMapping(entry) && 'size' in entry);
  const generatesMessages = 'broadcasts' in workload ? workload.broadcasts !== 0 : 'every' in workload;
  return {
    ...(absence !== undefined && { limits: { ...sectionOf(stored, 'limits'), absence } }),
    ...(size !== undefined && isScripted && !generatesMessages && { workload: { ...workload, size } }),
  };
}

/**
 * Drops the hashes and checkpoints, which describe the code with the bug. A partly shrunk failure lists thousands of
 * decisions, so its regression uses the original run.
 */
export function asRegression(given: Failure): Failure {
  const { files, folders, binaries, releases, machine, architecture, checkpoints, ...failure } = given.counterexample
    ?.isMinimal
    ? given
    : asFound(given);
  // These paths show whether the function of the error still exists.
  const kept = filesOfError(given);
  return { ...failure, ...(kept.length > 0 && { files: Object.fromEntries(kept) }), expect: 'passed' };
}

/**
 * Finds and loads the scenario, the protocol and the programs that a failure file refers to. The file may have moved
 * since it was written, and tutti may run in another folder.
 */

import { existsSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { kindOf } from '../../base/files/read.ts';
import { ScheduleError, type SetupError } from '../../run/index.ts';
import { errorAt, InputError } from '../../scenario/errors.ts';
import type { InvalidScenario, ScenarioError } from '../../scenario/index.ts';
import { protocolPathOf } from '../load/own-protocol.ts';
import {
  type ChosenProtocol,
  chooseProtocol,
  isProtocolFile,
  type PreparedScenario,
  prepare,
} from '../load/prepare.ts';
import { isTrustedPath, refusalOfProtocol, trustProjectAround } from '../load/trust.ts';
import type { Failure } from './failure.ts';
import { blankAllButValue, type JsonPath, locationOfValue } from './json-position.ts';

/** The fields that say which scenario and which code a file runs. */
type RunSource = Pick<
  Failure,
  'scenario' | 'scenarioFile' | 'mergeBase' | 'protocol' | 'folder' | 'mutant' | 'fingerprint' | 'expect'
>;

/** A failure file, or a run that was saved from `tutti play`. */
export interface RunFile {
  readonly file: string;
  readonly text: string;
  readonly failure: RunSource;
}

/** A failure with the path and text of its file, so that errors can give a line number. */
export interface FailureFile extends RunFile {
  readonly failure: Failure;
}

/**
 * Loads the scenario and the protocol of a failure, or returns errors if they no longer exist. `protocol` replaces the
 * protocol that the failure names, and `set` overrides keys of its scenario.
 */
export function prepareFailure(
  failureFile: RunFile,
  protocol?: string,
  set?: readonly string[],
): PreparedScenario | InvalidScenario {
  const { file, text, failure } = failureFile;
  trustProjectAround(file);
  try {
    const chosen = protocol === undefined ? protocolOfFailure(failureFile) : chooseProtocol(protocol);
    const folder = findProgramsFolder(failure, file);
    // Parse only the `scenario` key, so that large messages in the schedule do not exceed the scenario size limit.
    const input = { file, text: blankAllButValue(text, 'scenario').trimEnd(), mutant: failure.mutant, folder, set };
    const origin = { scenarioFile: findScenarioFile(failure, file), mergeBase: failure.mergeBase };
    const prepared = prepare({ ...input, ...origin, isUntrusted: true }, chosen);
    return 'errors' in prepared
      ? { errors: prepared.errors.map((error) => withRenameHint(errorInFailureFile(error, failureFile))) }
      : prepared;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const { errors } = error;
    return { errors: protocol === undefined ? errors.map((each) => errorInFailureFile(each, failureFile)) : errors };
  }
}

/** Adds the position in the failure file to the error. Returns undefined if the error concerns the protocol's code. */
export function setupErrorIn({ file, text, failure }: RunFile, error: SetupError): ScenarioError | undefined {
  const path = error instanceof ScheduleError ? ['schedule', ...error.keyPath] : ['scenario', ...error.path];
  const remedy =
    failure.expect === 'passed' ? 'if this regression test no longer fits your system, delete it' : undefined;
  return path.length === 1 ? undefined : errorAt(locationOfValue(text, file, path), error.message, remedy);
}

function protocolOfFailure(failureFile: RunFile): ChosenProtocol | undefined {
  const { protocol, fingerprint } = failureFile.failure;
  if (protocol === undefined) return undefined;
  if (fingerprint !== '') return findProtocolFile(failureFile, protocol);
  const message = `${protocol} was passed as an object when this failure was found, so its source file is unknown`;
  throw new InputError([
    errorAt(
      locationOfValue(failureFile.text, failureFile.file, ['protocol']),
      message,
      'name the file: --protocol FILE',
    ),
  ]);
}

/**
 * Finds the protocol file with the recorded `path`, relative to the working directory. It first looks from the
 * scenario's folder, because a regression test, its scenario and its protocol may have been moved together.
 */
export function findProtocolPath({ file, failure }: RunFile, path: string): string | undefined {
  // The recorded path is absolute if it was on another Windows drive.
  if (isAbsolute(path) && existsSync(path)) return path;
  const scenarioFile = findScenarioFile(failure, file);
  if (failure.expect === 'passed' && scenarioFile !== undefined) {
    const moved = protocolPathOf(scenarioFile, relative(dirname(failure.scenarioFile ?? ''), path));
    if (existsSync(moved)) return moved;
  }
  const base = findBaseFolder(file, path);
  return base === '.' ? path : base && join(base, path);
}

function findProtocolFile(failureFile: RunFile, protocolSpecifier: string): ChosenProtocol {
  const { file, text } = failureFile;
  if (!isProtocolFile(protocolSpecifier)) return chooseProtocol(protocolSpecifier);
  const path = findProtocolPath(failureFile, protocolSpecifier);
  const location = locationOfValue(text, file, ['protocol']);
  if (path !== undefined) {
    const refusal = refusalOfProtocol(path);
    if (refusal === undefined) return chooseProtocol(path);
    throw new InputError([errorAt(location, refusal.message, refusal.remedy)]);
  }
  throw new InputError([
    errorAt(
      location,
      `there is no protocol file ${protocolSpecifier}, either in the current folder or in any parent folder of the failure file`,
      'run tutti in the folder where the failure was found, or correct the path',
    ),
  ]);
}

/** Finds the base folder of the program paths in a failure file. The result is relative to the working directory. */
export function findProgramsFolder(failure: RunSource, file: string): string | undefined {
  const { folder, scenario, scenarioFile, expect } = failure;
  if (folder === undefined) return undefined;
  if (expect === 'passed' && scenarioFile !== undefined && isInRegressionFolder(file))
    return dirname(findScenarioFile(failure, file) ?? join(dirname(file), '..', basename(scenarioFile)));
  if (isAbsolute(folder)) return folder;
  const programs = Object.values((scenario.programs ?? {}) as Readonly<Record<string, { readonly run?: string }>>);
  const paths = [...programs.map((program) => program?.run), scenario.compose].flat();
  const known = paths.find((path): path is string => typeof path === 'string' && !isAbsolute(path));
  // To find the folder where tutti originally ran, look for one in which these recorded paths exist.
  const signs = [scenarioFile, known && join(folder, known)].flatMap((path) => path ?? []);
  const base = signs.map((path) => findBaseFolder(file, path)).find((each) => each !== undefined);
  return join(base ?? (existsSync(folder) ? '.' : (findBaseFolder(file, folder) ?? '.')), folder);
}

/**
 * Finds the scenario file that a failure came from, relative to the working directory. Returns undefined if the file is
 * gone or lies outside the user's projects. For a regression test, the recorded folder is ignored, because the test and
 * its scenario may have been moved together.
 */
export function findScenarioFile({ scenarioFile, expect }: RunSource, file: string): string | undefined {
  if (scenarioFile === undefined) return undefined;
  const isFile = (path: string) => existsSync(path) && kindOf(path) === 'file';
  if (expect === 'passed' && isInRegressionFolder(file)) {
    const paths = scenarioFoldersOf(file).map((folder) => join(folder, basename(scenarioFile)));
    return paths.find(isFile);
  }
  // The recorded path is absolute if it was on another Windows drive, to which there is no relative path.
  const path = isAbsolute(scenarioFile) ? scenarioFile : join(findBaseFolder(file, scenarioFile) ?? '.', scenarioFile);
  return isFile(path) && isTrustedPath(dirname(path)) ? path : undefined;
}

export function isInRegressionFolder(file: string): boolean {
  return basename(dirname(resolve(file))) === regressionFolderName;
}

/** The folders that may contain the scenario of this regression file. The inverse of `regressionFoldersOf`. */
function scenarioFoldersOf(regression: string): readonly string[] {
  const above = join(dirname(regression), '..');
  return basename(resolve(above)) === 'scenarios' ? [above, join(above, '..')] : [above];
}

export const regressionFolderName = 'regressions';

/** The folders that may have regressions of a scenario. `tutti keep` writes to the first. */
export function regressionFoldersOf(scenarioFile: string): readonly [string, string] {
  const folder = dirname(scenarioFile);
  return [join(folder, regressionFolderName), join(folder, 'scenarios', regressionFolderName)];
}

/**
 * Paths in a failure file are relative to the folder where tutti ran. This finds that folder by looking for `path` in
 * each ancestor of the file. The current folder is tried after those, because it may be another project whose files
 * have the same names.
 */
function findBaseFolder(file: string, path: string): string | undefined {
  const folders: string[] = [];
  for (let folder = resolve(dirname(file)); folder !== dirname(folder); folder = dirname(folder)) {
    folders.push(relative('.', folder) || '.');
  }
  return [...folders, '.', relative('.', '/') || '.'].find((folder) => existsSync(join(folder, path)));
}

/** Turns errors about the options `--protocol` and `--mutant` into errors about values of the file. */
function errorInFailureFile(error: ScenarioError, { file, text }: RunFile): ScenarioError {
  const path: JsonPath | undefined = { '--protocol': ['protocol'], '--mutant': ['mutant'] }[error.file];
  return path === undefined ? error : errorAt(locationOfValue(text, file, path), error.message, error.remedy);
}

/** Adds a hint for renames that tutti cannot detect itself, such as two servers being renamed at once. */
export function withRenameHint(error: ScenarioError): ScenarioError {
  if (!/^there is no (program|server|client|file|folder) /.test(error.message)) return error;
  const hint = 'if you renamed it, replace the old name in this file wherever it occurs';
  return { ...error, remedy: error.remedy === undefined ? hint : `${error.remedy}; ${hint}` };
}

/**
 * Loads the current system of a failure file. The file may come from a stranger, so it only selects: a scenario and a
 * protocol that lie in the project, or come with tutti, and have not come with the file. All else that decides which
 * code runs comes from the user.
 */

import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isOwnFile, projectOf } from '../../base/files/project.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import { optionTexts } from '../../base/option-texts.ts';
import { shellQuoted } from '../../base/shell.ts';
import { SetupError } from '../../run/index.ts';
import { CannotRunError, errorAt, InputError } from '../../scenario/errors.ts';
import { type Case, type InvalidScenario, operationsOf, type ScenarioError } from '../../scenario/index.ts';
import { registry } from '../load/built-in-protocols.ts';
import { isProtocolModule, loadOwnProtocol, scenarioTextOf } from '../load/own-protocol.ts';
import {
  asScenarioError,
  type ChosenProtocol,
  chooseProtocol,
  chooseProtocolFile,
  isProtocolFile,
  type PreparedScenario,
  prepare,
  type ScenarioInput,
} from '../load/prepare.ts';
import { isOfSystem, keyOfSetting, systemSections } from '../load/system-parts.ts';
import type { Failure, SavedRun } from './failure.ts';
import { isShipped, normalizedPath } from './file-paths.ts';
import { isFailureText } from './file-text.ts';
import { type JsonPath, locationOfValue } from './json-position.ts';
import { isLeftToScenario } from './migration.ts';
import { UntrustedCode } from './untrusted-code.ts';

/** A failure, or a run that was saved from `tutti play`. The text of the file gives errors their line numbers. */
export interface RunFile {
  readonly file: string;
  readonly text: string;
  readonly failure: Failure | SavedRun;
  /** The folders that may have come with the failure. Default: `untrustedFoldersOf(file)`. */
  readonly untrustedFolders?: readonly string[] | undefined;
}

export interface FailureFile extends RunFile {
  readonly failure: Failure;
}

/** The user's own choices. None of them may come from a file. */
export interface SystemChoices {
  /** Replaces the protocol that the file or its scenario names. */
  readonly protocol?: string | ChosenProtocol | undefined;
  /** Values of `--set`. */
  readonly set?: readonly string[] | undefined;
  /** Replaces the scenario that the file names. Required if it names none. */
  readonly scenario?: ScenarioInput | undefined;
}

/** Loads the file's scenario as it is now. A run takes only the system from the result, and all else from the case. */
export function prepareFailure(runFile: RunFile, choices: SystemChoices = {}): PreparedScenario | InvalidScenario {
  try {
    return loadSystem(runFile, choices);
  } catch (error) {
    if (error instanceof InputError) return { errors: error.errors };
    throw error;
  }
}

function loadSystem(runFile: RunFile, { protocol, set = [], scenario }: SystemChoices): PreparedScenario {
  rejectSettingsOfCase(set.filter((setting) => !isLeftToScenario(setting, runFile.failure)));
  const check = untrustedCodeOf(runFile);
  const source = scenario ?? { ...readScenario(runFile, check), check };
  const given = { ...source, set: [...(source.set ?? []), ...set], mutant: source.mutant ?? runFile.failure.mutant };
  requireRecordedSettings(runFile, given.set);
  const replacement =
    typeof protocol === 'string' ? chooseProtocol(protocol) : (protocol ?? protocolOf(runFile, check));
  const { input, chosen } = replacement === undefined ? loadOwnProtocol(given) : { input: given, chosen: replacement };
  const prepared = prepare(input, chosen);
  if ('errors' in prepared) {
    const [error] = prepared.errors;
    throw error?.file === '--mutant'
      ? errorIn(runFile, ['mutant'], error.message, error.remedy)
      : new InputError(prepared.errors);
  }
  requireRecordedPrograms(runFile, prepared);
  requireStatedArguments(runFile, prepared);
  return prepared;
}

function untrustedCodeOf({ file, untrustedFolders }: RunFile): UntrustedCode {
  return new UntrustedCode(file, untrustedFolders);
}

function errorIn({ file, text }: RunFile, path: JsonPath, message: string, remedy?: string): InputError {
  return new InputError([errorAt(locationOfValue(text, file, path), message, remedy)]);
}

/** Returns the path of the file's scenario. @throws InputError if the file has none that it may use. */
export function scenarioFileOf(runFile: RunFile, check = untrustedCodeOf(runFile)): string {
  if (runFile.failure.scenario === undefined) {
    const remedy = 'replay it in that test, with `replay(FILE, { scenario })`, or move the scenario into a file';
    throw errorIn(
      runFile,
      [],
      'this failure names no scenario file, because a test gave its scenario as a value',
      remedy,
    );
  }
  const scenario = usablePathOf(runFile, 'scenario', runFile.failure.scenario, check);
  // The errors of a scenario quote its text, so `.env` must not pass for one.
  const isScenario = /\.(ya?ml|json)$/.test(scenario) || isProtocolModule(scenario);
  if (isScenario && !isFailureText(readText(scenario))) return scenario;
  throw errorIn(runFile, ['scenario'], `${scenario} is not a scenario`, 'correct the path');
}

function readScenario(runFile: RunFile, check: UntrustedCode): ScenarioInput {
  const file = scenarioFileOf(runFile, check);
  return { file, text: scenarioTextOf(file, readText(file)) };
}

function protocolOf(runFile: RunFile, check: UntrustedCode): ChosenProtocol | undefined {
  const { protocol, fingerprint } = runFile.failure;
  if (protocol === undefined) return undefined;
  if (fingerprint === '') {
    const message = `the protocol ${protocol} was an object when this failure was found, so its file is unknown`;
    throw errorIn(runFile, ['protocol'], message, optionTexts.nameProtocolFile.command);
  }
  if (isProtocolFile(protocol)) return chooseProtocolFile(usablePathOf(runFile, 'protocol', protocol, check), check);
  if (registry.has(protocol)) return chooseProtocol(protocol);
  throw errorIn(runFile, ['protocol'], `there is no protocol "${protocol}"`, optionTexts.nameProtocol.command);
}

/** Load only the returned path, because it is the one that was checked. */
function usablePathOf(runFile: RunFile, key: 'scenario' | 'protocol', named: string, check: UntrustedCode): string {
  const path = normalizedPath(named);
  const project = projectOf(dirname(runFile.file));
  const ofPaths = 'the path is relative to this file';
  // Loading a module runs it, and installed packages have many modules that are commands.
  const isAllowed = (each: string) => isOwnFile(project, each) || isShipped(each);
  if (!isAllowed(path) || !isAllowed(dirname(path))) {
    const place = project === undefined ? 'in no project' : `outside the project ${project}, or in its node_modules`;
    const remedy = `if you trust this file, keep it in one project with its ${key}, and run tutti there; ${ofPaths}`;
    throw errorIn(runFile, [key], `the ${key} ${path} is ${place}`, remedy);
  }
  if (kindOfPath(path) !== 'file')
    throw errorIn(runFile, [key], `there is no ${key} ${path}`, `${ofPaths}: correct it, or move this file back`);
  check.checkFile(path);
  // The loader would find no protocol in a script either, but only after running it.
  const isModule = key === 'protocol' || isProtocolModule(path);
  if (isModule && !defaultExport.test(readText(path)))
    throw errorIn(runFile, [key], `${path} is not a protocol, because it has no default export`, 'correct the path');
  return path;
}

const defaultExport = /\bexport\s*(default\b|=|\{[^}]*\bdefault\b)|\bexports\b/;

function rejectSettingsOfCase(set: readonly string[]): void {
  const ofCase = set.find((setting) => !isOfSystem(setting));
  if (ofCase === undefined) return;
  throw InputError.of(
    `--set ${keyOfSetting(ofCase)}`,
    'a replay takes this key from the failure file, so that a weaker claim or a kinder network is never a fix',
    `set only keys of ${systemSections.join(', ')} (but no rooms or members), or try the value with tutti explore`,
  );
}

/** Without a recorded `--set`, the system may never have had the bug, and the replay would look like a fix. */
function requireRecordedSettings(runFile: RunFile, set: readonly string[]): void {
  const keys = set.map(keyOfSetting);
  const missing = (runFile.failure.set ?? []).filter((setting) => !keys.includes(keyOfSetting(setting)));
  if (missing.length === 0) return;
  const options = missing.map((setting) => `--set ${shellQuoted(setting)}`).join(' ');
  const message = 'this run was recorded with --set, which tutti never takes from a file';
  const { errors } = errorIn(runFile, ['set'], message, `if you trust the values, add ${options}`);
  throw new InputError(errors.map((error) => ({ ...error, missingSettings: missing })));
}

function requireRecordedPrograms(runFile: RunFile, { scenario, file }: PreparedScenario): void {
  const current = (scenario.programs ?? []).map(({ name }) => `programs.${name}`);
  const gone = Object.keys(runFile.failure.parts).find((key) => key.startsWith('programs.') && !current.includes(key));
  if (gone === undefined) return;
  const name = gone.slice('programs.'.length);
  const remedy = `if you renamed it, replace the text "${name}" in this file wherever it names the program or its nodes; if you removed it, delete this line`;
  throw errorIn(runFile, ['parts', gone], `${file} no longer has the program "${name}"`, remedy);
}

/** A failure file is untrusted, so it must not bring code in the arguments of a command. */
function requireStatedArguments(runFile: RunFile, { scenario, code, file }: PreparedScenario): void {
  if (!code.argumentsMayCarryCode) return;
  const { case: given, found, attack } = runFile.failure;
  const stated = commandsWithArguments(scenario);
  const recorded = [given, found?.case, attack].flatMap((each) => (each ? commandsWithArguments(each) : []));
  const other = recorded.find((command) => !stated.some((each) => isDeepStrictEqual(each, command)));
  if (other === undefined) return;
  const message = `the command "${other.name}" has arguments that ${file} does not give it`;
  throw errorIn(runFile, ['case'], message, 'write the same `arguments` in both files, or explore again');
}

function commandsWithArguments(actions: Pick<Case, 'operations' | 'tests' | 'adversary'>) {
  return [...operationsOf(actions), ...actions.adversary.commands].flatMap(({ operation }) =>
    operation.kind === 'command' && Object.keys(operation.arguments).length > 0
      ? [{ name: operation.name, arguments: { ...operation.arguments } }]
      : [],
  );
}

/**
 * Runs `action`, and converts a `SetupError` to an `InputError` with a line of the file or of the scenario.
 * @throws CannotRunError if the system is valid, but does not fit the case.
 */
export function withErrorsInFile<Value>(
  opened: RunFile & { readonly prepared: PreparedScenario },
  action: () => Value,
): Value {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    const misfit = misfitErrorIn(opened, error);
    throw misfit ? new CannotRunError([misfit]) : new InputError([asScenarioError(error, opened.prepared)]);
  }
}

/** Locates the error in the file's case. Returns undefined if the error is in the system. */
export function misfitErrorIn({ file, text }: RunFile, error: SetupError): ScenarioError | undefined {
  const [section = 'programs'] = error.path;
  if (section === 'programs' || section === 'upgrade') return undefined;
  const message = `the case cannot run as recorded: ${error.message}`;
  const remedy = 'if this file no longer fits your system, delete it, and explore again';
  return errorAt(locationOfValue(text, file, ['case', ...error.path]), message, remedy);
}

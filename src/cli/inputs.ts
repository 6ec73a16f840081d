import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { InputError, withInputErrors } from '../api/inputs.ts';
import { unlessFileError } from '../base/files/file-error.ts';
import { ancestorsOf, contains, withForwardSlashes } from '../base/files/folders.ts';
import { kindOfPath, readFolder, readText } from '../base/files/read.ts';
import { optionalFolderOf, shippedFolder, shippedScenarios } from '../base/installation/shipped-scenarios.ts';
import { judgeRun } from '../judge/index.ts';
import { findingToShow, runCase } from '../run/index.ts';
import { hasPrograms } from '../scenario/check-programs.ts';
import { type Case, nearest, type ScenarioError, seedError } from '../scenario/index.ts';
import { asFound, failureOfRun } from '../search/failures/failure.ts';
import { type FailureFile, prepareFailure, type RunFile, withErrorsInFile } from '../search/failures/file.ts';
import { failureFileName, fileStemOf } from '../search/failures/file-names.ts';
import { failureText, isFailureText, readRunFile } from '../search/failures/file-text.ts';
import {
  loadRegression,
  type Regression,
  regressionFilesOf,
  regressionFolderName,
  untrustedFoldersOfOwn,
} from '../search/failures/regressions.ts';
import { requireSavedDigest } from '../search/failures/saved-run.ts';
import { UntrustedCode, untrustedFoldersOf } from '../search/failures/untrusted-code.ts';
import { loadOwnProtocol, scenarioTextOf } from '../search/load/own-protocol.ts';
import { chooseProtocol, type PreparedScenario, prepare, type ScenarioInput } from '../search/load/prepare.ts';
import { fileProblem, usageError } from './errors.ts';
import { defaultFolder, type OptionValues, type scenarioOptions } from './options.ts';
import { OutputFolder } from './output-folder.ts';
import { caseOfChoice } from './run-plan.ts';
import { scenariosByName, shortPath } from './scenario-names.ts';

/** The scenario files and regression files to run. A path is relative if it was relative on the command line. */
export interface ScenarioFiles {
  readonly files: readonly string[];
  /** The subset of `files` that were found by searching a folder, rather than named directly. */
  readonly inFolders: ReadonlySet<string>;
  readonly regressions: readonly string[];
  readonly errors: readonly ScenarioError[];
}

/**
 * A folder expands to every `*.yaml` and `regressions/*.json` in it and in its subfolders. An argument that is neither
 * a file nor a folder is looked up as the name of a scenario.
 */
export function findScenarioFiles(given: readonly string[]): ScenarioFiles {
  const files: string[] = [];
  const regressions: string[] = [];
  const errors: ScenarioError[] = [];
  const inFolders = new Set<string>();
  const find = (path: string) => {
    const kind = kindOfPath(path);
    if (isScenarioName(path)) {
      const found = findByName(path);
      if (typeof found === 'string') files.push(found);
      else errors.push(found);
    } else if (kind === 'missing') errors.push(usageError(path, 'there is no such file or folder', suggestPath(path)));
    else if (kind !== 'folder') files.push(path);
    else {
      // The folder `failures` may be the artifact of a stranger's build.
      const within = filesIn(path).filter((file) => !relative(path, file).split(sep).includes('failures'));
      const scenarios = within.filter(isScenario);
      const ownRegressions = within.filter(isRegression);
      files.push(...scenarios);
      for (const file of scenarios) inFolders.add(file);
      regressions.push(...ownRegressions);
      if (scenarios.length + ownRegressions.length === 0)
        errors.push(usageError(path, 'there is no scenario (*.yaml) in this folder'));
    }
  };
  for (const path of given) {
    try {
      find(path);
    } catch (error) {
      errors.push(fileProblem(error));
    }
  }
  return { files, inFolders, regressions, errors };
}

function isScenarioName(word: string): boolean {
  return /^[\w-]+$/.test(word) && kindOfPath(word) === 'missing';
}

/** Returns the file of the scenario with this name, or an error if there is none or several. @throws FileError */
function findByName(name: string): string | ScenarioError {
  const byName = scenariosByName(findScenarioFiles(ownScenarioPaths()).files);
  const [file, ...others] = byName.get(name) ?? [];
  if (others.length > 0)
    return usageError(name, 'several scenarios have this name', `give one file: ${[file, ...others].join(', ')}`);
  if (file !== undefined) return file;
  const similar = nearest(name, [...byName.keys()]);
  const remedy = similar === undefined ? '`tutti list scenarios` prints the names' : `did you mean ${similar}?`;
  return usageError(name, 'there is no such file, folder or scenario', suggestPath(name) ?? remedy);
}

/**
 * The given paths, or else the user's scenarios in this folder. The scenarios that come with tutti run only by name.
 *
 * @throws InputError if there are none.
 */
export function orOwnScenarios(given: readonly string[]): readonly string[] {
  if (given.length > 0) return given;
  const own = ownScenarioPaths().filter((path) => realpathSync(path) !== shippedFolder);
  if (own.length > 0) return own;
  const nearby = nearbyScenario();
  const remedy =
    nearby === undefined
      ? 'write one with `tutti init`, or name one of `tutti list scenarios`'
      : `did you mean ${withForwardSlashes(nearby)}? Give it as an argument`;
  throw InputError.of('tutti.yaml', 'there is no scenario in this folder', remedy);
}

/** Looks for a scenario with another name in this folder, and then for a `tutti.yaml` just below it, or above it. */
function nearbyScenario(): string | undefined {
  const entries = readFolder('.').filter(({ name }) => !name.startsWith('.'));
  const below = entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  const above = ancestorsOf(resolve('..')).map((folder) => relative('.', folder));
  const folders = [...below, ...above.flatMap((folder) => [folder, join(folder, 'tutti')])];
  return scenarioIn('.') ?? folders.map((each) => join(each, 'tutti.yaml')).find(existsSync);
}

/** Returns the scenario that a project has already: a file of any name, or the folder `scenarios`. */
export function scenarioIn(folder: string): string | undefined {
  if (kindOfPath(folder) !== 'folder') return undefined;
  const own = join(folder, 'tutti.yaml');
  if (existsSync(own)) return own;
  const scenarios = join(folder, 'scenarios');
  if (kindOfPath(scenarios) === 'folder' && filesIn(scenarios).some(namesSystem)) return scenarios;
  const visible = readFolder(folder).filter(({ name }) => !name.startsWith('.'));
  return [...visible.map(({ name }) => join(folder, name)), join(folder, 'tutti/tutti.yaml')].find(namesSystem);
}

/** Tells a scenario from the YAML files of other tools. */
function namesSystem(file: string): boolean {
  return isScenario(file) && /^(protocol|programs|compose):/m.test(unlessFileError(() => readText(file)) ?? '');
}

export function ownScenarioPaths(): readonly string[] {
  const hasFile = kindOfPath('tutti.yaml') === 'file';
  // If tutti.yaml exists, `scenarios/` may be unrelated to tutti. Then use it only if it has scenarios or regressions.
  const hasFolder =
    kindOfPath('scenarios') === 'folder' &&
    (!hasFile || filesIn('scenarios').some((path) => namesSystem(path) || isRegression(path)));
  return [...(hasFile ? ['tutti.yaml'] : []), ...(hasFolder ? ['scenarios'] : [])];
}

/**
 * The files of a folder, then those of its subfolders, by name. Skips hidden files, as editors leave hidden links
 * beside unsaved files, and `node_modules`. Does not follow links to folders. @throws FileError
 */
export function filesIn(folder: string): string[] {
  const entries = readFolder(folder).filter(({ name }) => !name.startsWith('.') && name !== 'node_modules');
  const files = entries.filter((entry) => entry.isFile() || entry.isSymbolicLink());
  const folders = entries.filter((entry) => entry.isDirectory());
  return [
    ...files.map(({ name }) => join(folder, name)),
    ...folders.flatMap(({ name }) => filesIn(join(folder, name))),
  ];
}

/** Suggests a replacement for a missing path: a built-in scenario of that name, or else the most similar path. */
function suggestPath(path: string): string | undefined {
  const name = basename(path);
  const packagePath =
    name === basename(shippedFolder) ? shippedFolder : shippedScenarios().get(name.replace(/\.yaml$/, ''));
  if (packagePath !== undefined && (packagePath === shippedFolder || isScenario(name))) {
    return `tutti comes with one: ${shortPath(packagePath)}`;
  }
  const folder = dirname(path);
  if (kindOfPath(folder) !== 'folder') return undefined;
  const entries = readFolder(folder).filter((entry) => isScenario(entry.name) || entry.isDirectory());
  const names = entries.map(({ name }) => name);
  const stem = nearest(
    name.replace(/\.[^.]*$/, ''),
    names.map((name) => name.replace(/\.ya?ml$/, '')),
  );
  const best = names.find((name) => name.replace(/\.ya?ml$/, '') === stem) ?? nearest(name, names);
  return best === undefined ? undefined : `did you mean ${join(folder, best)}?`;
}

function isScenario(path: string): boolean {
  return /\.ya?ml$/.test(path);
}

function isRegression(path: string): boolean {
  return path.endsWith('.json') && basename(dirname(path)) === regressionFolderName;
}

type ScenarioRequest = OptionValues<typeof scenarioOptions>;

export interface PlannedScenario {
  readonly input: ScenarioInput;
  readonly prepared: PreparedScenario;
}

export interface PlannedInputs {
  readonly regressions: readonly Regression[];
  readonly scenarios: readonly PlannedScenario[];
  /** Names the skipped scenarios: tutti's optional examples, and those in a folder that are marked `large: true`. */
  readonly skippedNote: string | undefined;
}

/**
 * Adds the regression files of the given scenarios to the given paths, unless the paths already cover them. @throws
 * FileError
 */
export function withOwnRegressions(given: readonly string[]): readonly string[] {
  const { files, regressions } = findScenarioFiles(given);
  const listed = new Set([...files, ...regressions].map((file) => resolve(file)));
  const own = files.filter((file) => !file.endsWith('.json')).flatMap(regressionFilesOf);
  return [...new Set(own.filter((file) => !listed.has(resolve(file)))), ...given];
}

/** Reads all scenarios and regressions. @throws InputError with every mistake, before anything runs. */
export function planScenarios(given: readonly string[], request: ScenarioRequest): PlannedInputs {
  const found = findScenarioFiles(given);
  if (found.errors.length > 0) throw new InputError(found.errors);
  const requested = [...given, ...found.files.filter((file) => !found.inFolders.has(file))];
  const skippedFolders = optionalFoldersOf(found.files).difference(optionalFoldersOf(requested));
  const files = found.files.filter((file) => optionalFoldersOf([file]).isDisjointFrom(skippedFolders));
  const chosenProtocol = request.protocol === undefined ? undefined : chooseProtocol(request.protocol);
  const scenarios: PlannedScenario[] = [];
  const regressions: Regression[] = [];
  const large: string[] = [];
  const errors: ScenarioError[] = [];
  const addRegression = (text: string, file: string) => {
    const untrustedFolders = isOwnRegression(file, given, files) ? untrustedFoldersOfOwn(file) : undefined;
    const regression = loadRegression({ file, text, untrustedFolders }, { ...request, chosen: chosenProtocol });
    if (regression !== undefined && 'errors' in regression) errors.push(...regression.errors);
    else if (regression !== undefined) regressions.push(regression);
  };
  const readAll = (files: readonly string[]) =>
    files.flatMap((file) => {
      try {
        return [{ file, text: readText(file) }];
      } catch (error) {
        errors.push(fileProblem(error));
        return [];
      }
    });
  for (const { file, text } of readAll(found.regressions)) addRegression(text, file);
  for (const { file, text: content } of readAll(files)) {
    const text = scenarioTextOf(file, content);
    if (file.endsWith('.json') && isFailureText(text)) {
      addRegression(text, file);
      continue;
    }
    const given = { file, text, set: request.set, mutant: request.mutant };
    // `--protocol` and `--mutant` apply only to scenarios that run a protocol, not to those that run programs.
    const needsProtocol = chosenProtocol !== undefined || request.mutant !== undefined;
    if (needsProtocol && found.inFolders.has(file) && hasPrograms(given)) continue;
    // Without `--protocol`, the scenario may name its own protocol file.
    const { input, chosen } = chosenProtocol ? { input: given, chosen: chosenProtocol } : loadOwnProtocol(given);
    const prepared = prepare(input, chosen);
    if ('errors' in prepared) errors.push(...prepared.errors);
    else if (prepared.scenario.large === true && found.inFolders.has(file)) large.push(prepared.scenario.name);
    else scenarios.push({ input, prepared });
  }
  // Remove duplicate errors, because a wrong option causes the same error for every scenario file.
  const distinctErrors = new Map(errors.map((error) => [JSON.stringify(error), error]));
  if (distinctErrors.size > 0) throw new InputError([...distinctErrors.values()]);
  if (scenarios.length + regressions.length === 0 && large.length > 0) {
    const names = large.join(', ');
    throw InputError.of(
      given.join(' '),
      'this folder has only large scenarios, which run only if you name them individually',
      `their names are ${names}`,
    );
  }
  const skipped = [...skippedFolders, ...(large.length > 0 ? [`large scenarios: ${large.join(', ')}`] : [])];
  const skippedNote = skipped.length === 0 ? undefined : `skipped ${skipped.join(' and ')}; to run one, name its file`;
  return { regressions, scenarios, skippedNote };
}

/** Whether a scenario beside the file's folder `regressions` runs anyway: with this command, or without arguments. */
function isOwnRegression(file: string, given: readonly string[], files: readonly string[]): boolean {
  const owner = resolve(file, '../..');
  const isBeside = (other: string) => !other.endsWith('.json') && resolve(other, '..') === owner;
  if (!isRegression(file)) return false;
  if (given.some((path) => contains(resolve(path), owner)) || files.some(isBeside)) return true;
  return findScenarioFiles(ownScenarioPaths()).files.some(isBeside);
}

function optionalFoldersOf(paths: readonly string[]): ReadonlySet<string> {
  const folders = paths.map((path) => optionalFolderOf(join(realpathSync(dirname(path)), basename(path))));
  return new Set(folders.filter((folder) => folder !== undefined));
}

export interface PreparedFailure extends FailureFile {
  readonly prepared: PreparedScenario;
}

/** The syntax of a run on the command line, for `--help`. */
export const scenarioRunSyntax = 'SCENARIO[+MUTANT][:SEED]';

/**
 * Parses `SCENARIO[+MUTANT][:SEED]`. `file` is a path or a scenario name. Returns undefined if the argument is
 * something else, such as a failure file.
 */
export function parseScenarioAndSeed(
  given: string,
): { readonly file: string; readonly mutant: string | undefined; readonly seed: string | undefined } | undefined {
  const [, file, mutant, seed] = /^(.+\.(?:ya?ml|m?[jt]s)|[\w-]+)(?:\+([^:]*))?(?::(.*))?$/s.exec(given) ?? [];
  // The pattern `*.json` also matches a stranger's file with the name `peer.mjs:a.json`.
  if (file === undefined || (file !== given && kindOfPath(given) !== 'missing')) return undefined;
  const isScenarioRun = file.includes('.') || isScenarioName(file);
  return isScenarioRun ? { file, mutant, seed } : undefined;
}

/** A pattern such as `download/*` lists the scenarios of a download with its failure files. @throws InputError */
export function rejectUntrustedScenarios(given: readonly string[]): void {
  const scenarios = given.flatMap((each) => parseScenarioAndSeed(each)?.file ?? []);
  for (const file of given.filter((each) => parseScenarioAndSeed(each) === undefined))
    for (const scenario of scenarios) new UntrustedCode(file).checkFile(scenario);
}

/** Thrown if a command needs a failure, but the given run does not fail. */
export class NoFailureError extends InputError {}

/** The scenario and the seed that a name such as `my.yaml:55` stands for. @throws InputError */
export function prepareSeed(
  given: string,
  { protocol, set, mutant: ofOption }: FileChoice & { readonly mutant?: string | undefined },
): { readonly prepared: PreparedScenario; readonly seed: string } {
  const { file = given, mutant = ofOption, seed } = parseScenarioAndSeed(given) ?? {};
  // A pattern such as `failures/*` may have put a stranger's file on the command line.
  new UntrustedCode(given, untrustedFoldersOf(join(defaultFolder, '*'))).checkFile(file);
  const request = { ...(mutant !== undefined && { mutant }), ...(protocol !== undefined && { protocol }) };
  const [planned] = planScenarios([file], { ...request, ...(set && { set }) }).scenarios;
  if (planned === undefined) throw InputError.of(given, 'this file is not a scenario');
  const { prepared } = planned;
  const chosenSeed = seed ?? prepared.scenario.seed;
  const problem = seedError(chosenSeed);
  if (problem !== undefined) throw InputError.of(given, problem);
  return { prepared, seed: chosenSeed };
}

/** The options of a command that choose the system and the case of a file. */
export interface FileChoice {
  readonly protocol?: string | undefined;
  readonly set?: readonly string[] | undefined;
  /** Chooses the failure as it was before shrinking. */
  readonly found?: boolean | undefined;
  /** Chooses one test of a scenario's plan. */
  readonly test?: string | undefined;
}

/** Reads a failure file or a saved run, and loads its current system. @throws InputError */
export function openRunFile(
  file: string,
  { protocol, set, found, test }: FileChoice,
): RunFile & { readonly prepared: PreparedScenario } {
  if (test !== undefined) throw InputError.of('--test', `${file} is not a scenario`, 'leave the option out');
  const text = readText(file);
  const read = readRunFile(text, file);
  if (!('case' in read)) throw new InputError([read]);
  const runFile = { file, text, failure: found && read.finding !== undefined ? asFound(read) : read };
  const prepared = prepareFailure(runFile, { protocol, set });
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return { ...runFile, prepared };
}

/**
 * Opens a failure file. A saved run, or a scenario with a seed such as `my.yaml:55`, runs first, and gets a failure file.
 *
 * @throws InputError if the file or its system is missing or invalid.
 * @throws NoFailureError if that first run does not fail.
 */
export function openFailure(given: string, choice: FileChoice): PreparedFailure {
  if (parseScenarioAndSeed(given) !== undefined) {
    const { prepared, seed } = prepareSeed(given, choice);
    const record = () => recordFailure(given, prepared, caseOfChoice(prepared, seed, choice.test), seed);
    return withInputErrors(prepared, record);
  }
  const opened = openRunFile(given, choice);
  const { failure, prepared } = opened;
  if (failure.finding !== undefined) return { ...opened, failure };
  return withErrorsInFile(opened, () => {
    requireSavedDigest(given, failure, prepared);
    return recordFailure(given, prepared, failure.case, 'play');
  });
}

/** Runs the case, and writes its failure to `failures`. `run` becomes part of the file's name. */
function recordFailure(given: string, prepared: PreparedScenario, ofRun: Case, run: string): PreparedFailure {
  const ran = runCase({ system: prepared, case: ofRun, checkpoints: { every: 1 } });
  const finding = findingToShow(ran.result);
  if (finding === undefined) {
    const [question] = judgeRun(ran.result, { kind: 'passed' }).questions;
    const error =
      question === undefined
        ? usageError(given, 'this run does not fail', 'tutti explore finds runs that fail')
        : usageError(given, `this run is inconclusive: ${question.reason}`, question.remedy);
    throw new NoFailureError([error]);
  }
  const failure = failureOfRun(prepared, ofRun, ran, finding);
  const output = new OutputFolder(defaultFolder, (problem) => {
    throw new InputError([problem]);
  });
  const name = failureFileName(fileStemOf(prepared), finding, run);
  output.saveFailure(name, failure);
  const file = output.pathOf(name);
  return { file, text: failureText(failure, file), failure, prepared };
}

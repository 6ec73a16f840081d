/** Turns the text of a scenario and the name or file of a protocol into a `PreparedScenario`, which can run. */

import { existsSync } from 'node:fs';
import { basename, dirname, extname, join, resolve } from 'node:path';
import { defined } from '../../base/assert.ts';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { kindOfPath } from '../../base/files/read.ts';
import type { ContractViolation, Protocol } from '../../contract/index.ts';
import { lastAnswersAndOutput } from '../../explain/last-answers.ts';
import { ProgramError, programSystem, shimWarningsOf } from '../../programs/index.ts';
import { knownNamesOf, ProgramSetupError, protocolSystem, type SetupError, type System } from '../../run/index.ts';
import { findDifferenceOfVersions, withNextVersion } from '../../run/setup/versions.ts';
import { errorAt, InputError, type SourceLocation } from '../../scenario/errors.ts';
import {
  type InvalidScenario,
  type ParsedScenario,
  type ProgramPlan,
  parseScenario,
  type ScenarioContent,
  type ScenarioError,
} from '../../scenario/index.ts';
import { nextVersionOf, versionsOf } from '../../scenario/programs.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { type Build, buildsOf } from './builds.ts';
import { registry } from './built-in-protocols.ts';
import { readCompose } from './compose.ts';
import { credentialFinder, envFilesAround, tokensInFiles, withMaskedErrors } from './credentials.ts';
import { findLargeEnvFile } from './file-sizes.ts';
import { builtInProtocolFingerprint, fingerprintOf, programsFingerprint } from './fingerprint.ts';
import { type LoadCheck, loadProtocol } from './load-protocol.ts';
import { requireNodeModules } from './plug-and-play.ts';
import { missingPartOf, startingPathsOf } from './program-files.ts';
import { ProtocolSources } from './protocol-sources.ts';

/** A protocol that replaces the one that the scenario names. */
export interface ChosenProtocol {
  /** The name or path as the user wrote it. */
  readonly protocolSpecifier: string;
  readonly protocol: Protocol;
  /** Evaluates the protocol's modules again, which resets their variables. */
  readonly reloadProtocol?: (seed: string) => () => Protocol;
  /** The calls of banned APIs, such as `fs.readFileSync`, that the protocol's module made while it was loaded. */
  readonly contractViolations: readonly ContractViolation[];
  /**
   * A hash of the protocol's code. Undefined for a built-in protocol, and empty if the source code is not available.
   */
  readonly fingerprint?: string;
  /** The modules of a protocol that was loaded from a file. */
  readonly files?: readonly string[];
}

export interface ScenarioInput {
  /** The file name to show in error messages. */
  readonly file: string;
  readonly text: string;
  /** Values of `--set`: `key=value`. */
  readonly set?: readonly string[] | undefined;
  readonly mutant?: string | undefined;
  /** The base folder for paths of programs. Default: the folder of `file`. */
  readonly folder?: string | undefined;
  /** The path of the protocol that the scenario itself names. `text` then has the protocol's name in its place. */
  readonly ownProtocol?: string | undefined;
  /** Set if a failure file has named the scenario. */
  readonly check?: LoadCheck | undefined;
}

/** A scenario with its loaded code: the system of a run. */
export interface PreparedScenario extends ParsedScenario, System {
  readonly file: string;
  /** The file that the user has written. Undefined for a scenario that was given as text or data. */
  readonly scenarioFile: string | undefined;
  /** The base folder of the files that its runs read. Undefined if they can read no real file. */
  readonly folder: string | undefined;
  /** The parts of the scenario that define the code, by key, such as `programs.db`. They may contain secrets. */
  readonly codeParts: readonly (readonly [string, unknown])[];
  /** Whether all of the code is a part of tutti. */
  readonly isBuiltIn: boolean;
  /** Returns each binary and container image that the scenario runs, by name. Reads the files to hash them. */
  binaries(): ReadonlyMap<string, Build>;
  /**
   * The protocol that replaces the one that the scenario names. Undefined if nothing replaces it, or if the scenario
   * runs programs.
   */
  readonly chosen: ChosenProtocol | undefined;
  /** The protocol that the scenario names under `upgrade`. */
  readonly nextVersion: ChosenProtocol | undefined;
  readonly mutant: string | undefined;
  /** The values of `--set`, which are already applied to `scenario`. */
  readonly sets: readonly string[];
  /** The value of `--protocol`, or else the path of the scenario's own protocol. */
  readonly protocolSpecifier: string | undefined;
  /** The values of `--protocol` and `--mutant`. */
  readonly replacements: { readonly protocol: string | undefined; readonly mutant: string | undefined };
  /** A hash of the protocol's versions or the programs' entry files: 16 hex digits, or empty if the code is unknown. */
  readonly fingerprint: string;
  /** The ways in which the loaded system differs from the real one. Each run reports them. */
  readonly warnings: readonly string[];
}

/**
 * Finds a built-in protocol by name, or loads a protocol from a file. A specifier without dots and slashes is a name.
 * `origin` is the option that the error for an unknown name refers to.
 *
 * @throws InputError if the protocol does not exist or cannot be loaded.
 */
export function chooseProtocol(protocolSpecifier: string, origin = '--protocol'): ChosenProtocol {
  const known = registry.get(protocolSpecifier);
  if (known !== undefined) return { protocolSpecifier, protocol: known, contractViolations: [] };
  if (!isProtocolFile(protocolSpecifier))
    throw new InputError([unknownProtocolError(protocolSpecifier, { file: origin, line: 0, column: 0 })]);
  return chooseProtocolFile(protocolSpecifier);
}

/** @throws InputError if the protocol cannot be loaded. */
export function chooseProtocolFile(protocolSpecifier: string, check?: LoadCheck): ChosenProtocol {
  const { protocol, reloadProtocol, fingerprint, files, contractViolations } = loadProtocol(protocolSpecifier, {
    check,
  });
  return protocol === undefined
    ? { protocolSpecifier, protocol: placeholderProtocol(protocolSpecifier), fingerprint, files, contractViolations }
    : { protocolSpecifier, protocol, reloadProtocol, fingerprint, files, contractViolations };
}

/**
 * Loads a protocol that a scenario names at `location`. A file is relative to the scenario's folder.
 *
 * @throws InputError if the protocol does not exist or cannot be loaded.
 */
export function protocolOfScenario(
  scenarioFile: string,
  name: string,
  location: SourceLocation,
  check: LoadCheck | undefined,
): ChosenProtocol {
  if (registry.has(name)) return chooseProtocol(name);
  if (!isProtocolFile(name)) throw new InputError([unknownProtocolError(name, location)]);
  const joined = withForwardSlashes(join(dirname(scenarioFile), name));
  const path = joined.includes('/') ? joined : `./${joined}`;
  if (existsSync(path)) return chooseProtocolFile(path, check);
  const message = `there is no protocol file ${path}`;
  throw new InputError([errorAt(location, message, "give its path from the scenario's folder")]);
}

/** Whether a protocol is given by its file, not by its name. */
export function isProtocolFile(protocolSpecifier: string): boolean {
  return /[./\\]/.test(protocolSpecifier);
}

/** Parses the scenario and loads its protocol or programs. `chosen`, if given, replaces the scenario's own protocol. */
export function prepare(
  input: Omit<ScenarioInput, 'text'> & { readonly text: ScenarioContent },
  chosen?: ChosenProtocol,
): PreparedScenario | InvalidScenario {
  const { file, text, folder = dirname(file), set: sets = [] } = input;
  // This comes first, because the search for secrets reads these files even for an invalid scenario.
  const large = findLargeEnvFile(envFilesAround(folder));
  if (large !== undefined) return { errors: [errorAt({ file, line: 0, column: 0 }, large.problem, large.remedy)] };
  const protocols = new Map(registry);
  if (chosen !== undefined) protocols.set(chosen.protocol.name, chosen.protocol);
  let nextVersion: ChosenProtocol | undefined;
  const parsed = parseScenario(text, file, knownNamesOf(protocols.values()), {
    protocol: chosen?.protocol.name,
    set: input.set,
    absolutePath: resolve(file),
    readCompose: (request) => readCompose(request, folder),
    loadNextVersion(name, upgrade, location) {
      const protocol = protocols.get(name);
      // The parser reports an unknown protocol.
      if (protocol === undefined) return knownNamesOf(protocols.values());
      try {
        nextVersion = protocolOfScenario(file, upgrade, location, input.check);
      } catch (error) {
        if (error instanceof InputError) return { errors: error.errors };
        throw error;
      }
      const { code } = loadedProtocol(protocol, chosen, nextVersion);
      // A module that has thrown declares nothing, and the run reports why.
      const issue = code.violationsAtLoad?.length
        ? undefined
        : findDifferenceOfVersions(protocol, nextVersion.protocol);
      if (issue !== undefined) return { errors: [errorAt(location, issue.problem, issue.remedy)] };
      return knownNamesOf([...protocols.values()].map((each) => (each === protocol ? code : each)));
    },
  });
  if ('errors' in parsed) return withMaskedErrors(parsed, { sets }, folder);
  const { scenario } = parsed;
  const loaded =
    scenario.programs === undefined
      ? withEnvSecrets(loadedProtocol(defined(protocols.get(scenario.protocol), 'the protocol'), chosen, nextVersion), {
          ...parsed,
          sets,
          folder,
          chosen,
          nextVersion,
        })
      : loadedPrograms(scenario.programs, { ...parsed, file, folder, sets }, chosen, input.check);
  if ('errors' in loaded) return withMaskedErrors(loaded, { ...parsed, sets }, folder);
  const errors = input.mutant === undefined ? [] : unknownMutantErrors(input.mutant, loaded.code);
  if (errors.length > 0) return { errors };
  const mutant = input.mutant ?? scenario.mutant;
  const protocolSpecifier = chosen?.protocolSpecifier;
  return {
    ...parsed,
    ...loaded,
    file,
    scenarioFile: kindOfPath(file) === 'file' ? file : undefined,
    chosen,
    nextVersion,
    mutant,
    sets,
    protocolSpecifier,
    replacements: {
      protocol: protocolSpecifier === input.ownProtocol ? undefined : protocolSpecifier,
      mutant: input.mutant,
    },
  };
}

type LoadedSystem = Pick<
  PreparedScenario,
  'code' | 'fingerprint' | 'folder' | 'codeParts' | 'isBuiltIn' | 'binaries' | 'warnings'
>;
type ScenarioFile = Pick<PreparedScenario, 'errorAt' | 'file' | 'scenario' | 'services' | 'sets'> & {
  readonly folder: string;
};

function loadedProtocol(
  protocol: Protocol,
  chosen: ChosenProtocol | undefined,
  nextVersion: ChosenProtocol | undefined,
): LoadedSystem {
  const files = protocolFilesOf({ chosen, nextVersion });
  const load = (version: Protocol, module: ChosenProtocol | undefined) => {
    const isShipped = registry.get(version.name) === version;
    const newSourceFinder = isShipped ? undefined : () => new ProtocolSources(files);
    const code = protocolSystem(version, { ...module, newSourceFinder });
    return { code, fingerprint: module?.fingerprint ?? builtInProtocolFingerprint(version.name) };
  };
  const first = load(protocol, chosen);
  const loaded = {
    ...first,
    codeParts: [['protocol', protocol.name]] as const,
    isBuiltIn: first.fingerprint !== '' && files.length === 0,
    folder: undefined,
    binaries: () => new Map(),
    warnings: [],
  };
  if (nextVersion === undefined) return loaded;
  const next = load(nextVersion.protocol, nextVersion);
  const fingerprint = first.fingerprint && fingerprintOf([[first.fingerprint, next.fingerprint]]);
  return { ...loaded, code: withNextVersion(first.code, next.code), fingerprint };
}

/**
 * A user's protocol can read `process.env`, which a shell may have filled from `.env`. Without such a file, or a
 * token in its source, it has no known credentials. It may still generate a token, such as a JWT.
 */
function withEnvSecrets(
  loaded: LoadedSystem,
  source: Omit<ScenarioFile, 'file'> & Pick<PreparedScenario, 'chosen' | 'nextVersion'>,
): LoadedSystem {
  const isOwn = [source.chosen, source.nextVersion].some((each) => each?.fingerprint !== undefined);
  const findCredentials = isOwn || !loaded.isBuiltIn ? credentialFinder(source, source.folder) : undefined;
  if (findCredentials === undefined) return loaded;
  const values = isOwn ? [...findCredentials([]), ...tokensInFiles(protocolFilesOf(source))] : [];
  const masking = values.length === 0 ? { masksTokens: true } : { findCredentials: () => values };
  return { ...loaded, code: { ...loaded.code, ...masking } };
}

/** The modules of both versions of a protocol. */
export function protocolFilesOf({
  chosen,
  nextVersion,
}: Pick<PreparedScenario, 'chosen' | 'nextVersion'>): readonly string[] {
  return [...(chosen?.files ?? []), ...(nextVersion?.files ?? [])];
}

function loadedPrograms(
  programs: readonly ProgramPlan[],
  source: ScenarioFile,
  chosen: ChosenProtocol | undefined,
  check: LoadCheck | undefined,
): LoadedSystem | InvalidScenario {
  const errors = programErrors(programs, source, chosen);
  if (errors.length > 0) return { errors };
  try {
    for (const program of programs.flatMap(versionsOf))
      check?.checkProgram(program.name, [
        ...startingPathsOf(program, source.folder),
        ...(source.services?.composeFiles ?? []),
      ]);
    return {
      code: {
        ...programSystem(programs, source.folder, source.scenario.startDateUs, source.scenario.guarantees.to),
        findCredentials: credentialFinder(source, source.folder),
      },
      fingerprint: programsFingerprint(programs, source.folder, source.services),
      folder: source.folder,
      codeParts: programs.map((plan) => [`programs.${plan.name}`, plan]),
      isBuiltIn: false,
      binaries: () => buildsOf(programs, source.folder),
      warnings: [
        ...(source.services?.warnings ?? []),
        ...new Set(programs.flatMap(versionsOf).flatMap((program) => shimWarningsOf(program, source.folder))),
      ],
    };
  } catch (error) {
    if (!(error instanceof ProgramError)) throw error;
    return { errors: [source.errorAt(['programs', error.program, error.key], error.message, error.remedy)] };
  }
}

/**
 * Returns errors for program files that are missing, and for `--protocol` on a scenario with programs.
 */
function programErrors(
  programs: readonly ProgramPlan[],
  { errorAt: errorAtPath, file, folder }: ScenarioFile,
  chosen: ChosenProtocol | undefined,
): readonly ScenarioError[] {
  if (chosen !== undefined) {
    const message = `${file} runs programs, so a protocol cannot be chosen for it`;
    return [errorAt({ file: '--protocol', line: 0, column: 0 }, message, 'leave the option out for this scenario')];
  }
  requireNodeModules('.');
  return programs.flatMap((program) => {
    const missing = missingPartOf(program, folder);
    if (missing) return errorAtPath(['programs', program.name, missing.key], missing.message, missing.remedy);
    const next = nextVersionOf(program);
    const ofNext = next && missingPartOf(next, folder);
    return ofNext ? errorAtPath(['programs', program.name, 'upgrade', ofNext.key], ofNext.message, ofNext.remedy) : [];
  });
}

function unknownProtocolError(protocolSpecifier: string, location: SourceLocation): ScenarioError {
  const names = [...registry.keys()];
  const file = ['ts', 'mts', 'js', 'mjs']
    .map((extension) => `${protocolSpecifier}.${extension}`)
    .find((each) => existsSync(each));
  const nearest = file === undefined ? didYouMean(protocolSpecifier, names) : `; did you mean the file "./${file}"?`;
  return errorAt(
    location,
    `there is no protocol "${protocolSpecifier}"${nearest}`,
    `protocols are ${names.join(', ')}, or a file: ./my-protocol.ts`,
  );
}

/**
 * Stands in for a protocol whose module threw after calling a banned API. It has no nodes, and the run reports the
 * call.
 */
function placeholderProtocol(file: string): Protocol {
  const name = basename(file, extname(file))
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-');
  return { name, summary: 'threw while it was loaded', layout: () => [] };
}

function unknownMutantErrors(
  name: string,
  { name: protocol, mutants = {} }: SystemUnderTest,
): readonly ScenarioError[] {
  if (Object.hasOwn(mutants, name)) return [];
  const location = { file: '--mutant', line: 0, column: 0 };
  const known = Object.keys(mutants).sort();
  if (known.length === 0) return [errorAt(location, `${protocol} has no mutants`)];
  const message = `${protocol} has no mutant "${name}"${didYouMean(name, known)}`;
  return [errorAt(location, message, `mutants are ${known.join(', ')}`)];
}

/**
 * Converts a `SetupError` to an error with a source position: in the scenario file if it has a key `path`, or else in
 * the protocol's code.
 */
export function asScenarioError(error: SetupError, source: ErrorSource): ScenarioError {
  if (error instanceof ProgramSetupError) {
    const located = source.errorAt(error.path, [error.message, ...lastAnswersAndOutput(error)].join('\n'));
    const hints = [...source.warnings, ...error.hints];
    return hints.length === 0 ? located : { ...located, remedy: hints.join('\n') };
  }
  const { screenshot } = error;
  return { ...locateError(error, source), ...(screenshot && { screenshot }) };
}

type ErrorSource = Pick<PreparedScenario, 'errorAt' | 'file' | 'protocolSpecifier' | 'warnings'>;

function locateError(
  { path, where, message }: SetupError,
  { errorAt: errorAtPath, file, protocolSpecifier }: ErrorSource,
): ScenarioError {
  if (path.length > 0) return errorAtPath(path, message);
  if (where === undefined) return errorAt({ file: protocolSpecifier ?? file, line: 0, column: 0 }, message);
  const [, sourceFile = where, line = 0, column = 0] = /^(.+):(\d+):(\d+)$/.exec(where) ?? [];
  return errorAt({ file: sourceFile, line: Number(line), column: Number(column) }, message.replace(` (${where})`, ''));
}

/** Loads and validates the scenarios, protocols and options that callers pass to the library. */
import { fileURLToPath } from 'node:url';
import { FileError } from '../base/files/file-error.ts';
import { readText as readFile } from '../base/files/read.ts';
import type { Protocol } from '../contract/index.ts';
import { SetupError } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { type Scenario, seedError } from '../scenario/index.ts';
import { didYouMean, quoteValue } from '../scenario/values/wording.ts';
import { registry } from '../search/load/built-in-protocols.ts';
import { loadOwnProtocol, scenarioTextOf } from '../search/load/own-protocol.ts';
import {
  asScenarioError,
  type ChosenProtocol,
  chooseProtocol,
  type PreparedScenario,
  prepare,
  type ScenarioInput,
} from '../search/load/prepare.ts';
import { validateProtocol } from '../search/load/validate-protocol.ts';
import { displayPath } from '../simulator/sandbox/stack-trace.ts';
import { errorForApi, rethrowForApi } from './option-names.ts';
import type { ScenarioKeys } from './scenario-types.ts';

export { InputError };

/**
 * The content of a scenario file as an object. The compiler checks keys, types and units. Names, ranges and mutually
 * exclusive keys are checked when the scenario is loaded.
 */
export interface ScenarioData extends Omit<ScenarioKeys, 'protocol'> {
  /** The protocol to run: a name, a file, or the protocol itself. The option `protocol` replaces it. */
  readonly protocol?: ProtocolSource;
}

/**
 * A scenario: a file URL or a path relative to the current folder, YAML text (any string with a line break), an object,
 * or a result of `loadScenario`.
 */
export type ScenarioSource = string | URL | ScenarioData | LoadedScenario;

/**
 * A protocol: the name of one that comes with tutti, the path or URL of a file, a result of `loadProtocol`, or a
 * `Protocol` object. Each use of a path loads the file again.
 */
export type ProtocolSource = string | URL | Protocol | ChosenProtocol;

export interface LoadOptions {
  /** Used instead of the protocol that the scenario names. The scenario then need not name one. */
  readonly protocol?: ProtocolSource | undefined;
  /** Changes the scenario like `--set`: `network.loss=5%`. */
  readonly set?: readonly string[] | undefined;
}

type PreparedInput = PreparedScenario & { readonly input: ScenarioInput };

/** A scenario that `loadScenario` has read and validated. Load it again after a change to the code under test. */
export class LoadedScenario {
  /** @internal */
  readonly scenario: Scenario;
  /** This field is private so that the compiler does not accept any object with a `protocol` as a loaded scenario. */
  readonly #prepared: PreparedInput;

  /** @internal */
  constructor(prepared: PreparedInput) {
    this.scenario = prepared.scenario;
    this.#prepared = prepared;
  }

  /** @internal */
  get prepared(): PreparedInput {
    return this.#prepared;
  }

  get protocol(): ProtocolSource | undefined {
    return this.#prepared.chosen;
  }
}

/**
 * Reads and checks a scenario, without running it.
 *
 * @throws InputError with every mistake in the scenario, by file, line and column.
 * @example
 * const lossy = loadScenario('tutti.yaml', { set: ['network.loss=5%'] });
 * simulate(lossy, { seed: 7 });
 */
export function loadScenario(scenario: ScenarioSource, options: LoadOptions = {}): LoadedScenario {
  rejectUnknownOptions('loadScenario', options, { protocol: true, set: true });
  return new LoadedScenario(prepareScenario(scenario, options));
}

/**
 * Loads the default export of a TypeScript or JavaScript file. A path is relative to the current folder. In a test, use
 * `new URL('./my-protocol.ts', import.meta.url)`. Variables of the module are reset for each run.
 *
 * @throws InputError if the file exports no valid protocol.
 * @example
 * const protocol = loadProtocol('./echo-room.ts');
 * simulate('tutti.yaml', { protocol });
 */
export function loadProtocol(file: string | URL): ChosenProtocol {
  try {
    return chooseProtocol(pathOf(file));
  } catch (error) {
    rethrowForApi(error);
  }
}

/** @throws InputError if the protocol does not exist or is invalid. */
export function resolveProtocol(protocol: ProtocolSource): ChosenProtocol {
  if (typeof protocol === 'string' || protocol instanceof URL) return loadProtocol(protocol);
  if (typeof protocol === 'object' && protocol !== null && 'protocolSpecifier' in protocol) return protocol;
  const { name } = validateProtocol(protocol, 'protocol');
  const isBuiltIn = registry.get(name) === protocol;
  // An object has no source file to hash, so its `fingerprint` is empty.
  return { protocolSpecifier: name, protocol, contractViolations: [], ...(!isBuiltIn && { fingerprint: '' }) };
}

interface PrepareOptions extends LoadOptions {
  /** The name of a mutant to run: a variant of the protocol with a known bug. */
  readonly mutant?: string | undefined;
}

/**
 * Loads a scenario and its protocol. The result includes the raw `input`, from which worker threads load the scenario
 * again.
 *
 * @throws InputError for an invalid scenario, protocol or option.
 */
export function prepareScenario(scenario: ScenarioSource, options: PrepareOptions): PreparedInput {
  const isUnchanged = [options.protocol, options.set, options.mutant].every((option) => option === undefined);
  if (scenario instanceof LoadedScenario && isUnchanged) return scenario.prepared;
  const { input: given, protocol } = combineInputs(scenario, options);
  // If the caller passes no protocol, load the file that the scenario's `protocol:` key names.
  const { input, chosen } =
    protocol === undefined ? loadOwnProtocol(given) : { input: given, chosen: resolveProtocol(protocol) };
  const prepared = prepare(input, chosen);
  if ('errors' in prepared) throw new InputError(prepared.errors.map(errorForApi));
  return { ...prepared, input };
}

/** Throws an InputError if `action` finds that the protocol, or the case, does not fit the scenario. */
export function withInputErrors<Value>(prepared: PreparedScenario, action: () => Value): Value {
  try {
    return action();
  } catch (error) {
    if (error instanceof SetupError) throw new InputError([asScenarioError(error, prepared)]);
    throw error;
  }
}

/** @throws InputError for an invalid seed. */
export function parseSeed(option: string, seed: string | number): string {
  const problem = seedError(String(seed));
  if (problem !== undefined) throw InputError.of(option, problem);
  return String(seed);
}

/** @throws InputError if the file cannot be read. */
export function readInput(file: string | URL): Pick<ScenarioInput, 'file' | 'text'> {
  const path = pathOf(file);
  try {
    return { file: path, text: readFile(path) };
  } catch (error) {
    throw error instanceof FileError ? InputError.of(path, error.description, error.remedy) : error;
  }
}

/** The caller's `set` values are applied after those of an already loaded scenario, so they take precedence. */
export function combineInputs(scenario: ScenarioSource, { protocol, set = [], mutant }: PrepareOptions) {
  if (!Array.isArray(set)) {
    throw InputError.of('set', `expected a list, found ${quoteValue(set)}`, "write it as set: ['network.loss=5%']");
  }
  if (!(scenario instanceof LoadedScenario)) {
    const { protocol: own, ...read } = readScenario(scenario);
    return { input: { ...read, set, mutant }, protocol: protocol === undefined ? own : protocol };
  }
  const { input } = scenario.prepared;
  return { input: { ...input, set: [...(input.set ?? []), ...set], mutant }, protocol: protocol ?? scenario.protocol };
}

/** `protocol` is set if the scenario gave its protocol as an object, which cannot be serialized as text. */
type ScenarioText = Pick<ScenarioInput, 'file' | 'text'> & Pick<LoadOptions, 'protocol'>;

function readScenarioData(data: ScenarioData): ScenarioText {
  const { protocol, ...others } = data;
  if (typeof protocol !== 'object') return { file: 'scenario', text: JSON.stringify(data, undefined, 2) };
  return { file: 'scenario', text: JSON.stringify(others, undefined, 2), protocol };
}

function readScenario(scenario: string | URL | ScenarioData): ScenarioText {
  if (scenario instanceof URL) return readScenarioFile(scenario);
  if (typeof scenario === 'object' && scenario !== null) return readScenarioData(scenario);
  if (typeof scenario !== 'string') {
    throw InputError.of('scenario', `expected the path of a file, its text or its data, found ${quoteValue(scenario)}`);
  }
  return scenario.includes('\n') ? { file: 'scenario', text: scenario } : readScenarioFile(scenario);
}

function readScenarioFile(path: string | URL): Pick<ScenarioInput, 'file' | 'text'> {
  const { file, text } = readInput(path);
  return { file, text: scenarioTextOf(file, text) };
}

function pathOf(file: string | URL): string {
  return typeof file === 'string' ? file : displayPath(fileURLToPath(file));
}

/** @throws InputError for a misspelled option, which would otherwise be ignored. */
export function rejectUnknownOptions<Options extends object>(
  functionName: string,
  options: Options,
  /** The valid option names. This is a record so that the compiler reports a missing name. */
  known: Readonly<Record<keyof Options, true>>,
): void {
  if (typeof options !== 'object' || options === null) {
    throw InputError.of(functionName, `expected its options as an object, found ${JSON.stringify(options)}`);
  }
  const names = Object.keys(known);
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const message = `there is no option "${unknown}"${didYouMean(unknown, names)}`;
  throw InputError.of(functionName, message, `options are ${names.sort().join(', ')}`);
}

/**
 * Loads the baseline version for `--base` from its checkout. "The base" is that version, and "the change" is the
 * version under test. The base supplies the programs or the protocol, with their settings. The change supplies the
 * operations and faults, the number of clients, and the guarantees.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { FileError } from '../../base/files/file-error.ts';
import { kindOf, readText } from '../../base/files/read.ts';
import { imageOfBase } from '../../programs/index.ts';
import { InputError } from '../../scenario/errors.ts';
import type { InvalidScenario, ProgramPlan } from '../../scenario/index.ts';
import { matchPrograms, renameInScript, renamesOf } from '../../scenario/renames.ts';
import { readSource, SourceDocument, sourceOfData } from '../../scenario/source.ts';
import { type Claims, claimsOf, type WrittenClaims, weakerClaims } from '../../scenario/weaker-claims.ts';
import {
  type Checkouts,
  checkIsolation,
  checkoutRemedy,
  findCheckouts,
  inBase,
  removedYamlFiles,
} from './checkouts.ts';
import { parseChanged } from './generated.ts';
import { scenarioTextOf } from './own-protocol.ts';
import { type ChosenProtocol, chooseProtocol, isProtocolFile, type PreparedScenario, prepare } from './prepare.ts';

type Data = PreparedScenario['data'];

export interface Base {
  /** The folder of the baseline checkout, as the user has given it. */
  readonly dir: string;
  /**
   * The scenario under test, applied to the baseline's programs or protocol, without its `known` findings. Use it only
   * to build the test plan, and use `scenarioOf` for runs: if the scenario's operations or faults do not fit the
   * baseline, this field keeps only `chaos` and the guarantees.
   */
  readonly prepared: PreparedScenario;
  /** Maps a program's name in the version under test to its name in the baseline. Holds only the names that differ. */
  readonly renames: ReadonlyMap<string, string>;
  /** Describes each kind of claim that is weaker in the version under test. */
  readonly weakerClaims: readonly string[];
  /**
   * Adapts a written or generated scenario to the baseline version, keeping the test names. Returns a `reason` if the
   * scenario does not fit, for example if a fault hits a program that the baseline lacks. A protocol's node names are
   * checked only when the scenario runs.
   */
  scenarioOf(data: Data): PreparedScenario | { readonly reason: string };
}

interface BaseSystem {
  readonly system: PreparedScenario;
  /** The baseline's own claims. Its runs are checked against those of the version under test instead. */
  readonly claims: Claims;
}

const systemKeys = ['compose', 'programs', 'protocol', 'mutant', 'settings'];
/** The `topology` keys that set the size of a protocol's cluster, as `count` does for programs. */
const clusterKeys = ['shards', 'replicas', 'gateways', 'tiers'];
/**
 * These keys are dropped for the baseline. They describe the version under test, and may use names that the baseline
 * lacks.
 */
const verdictKeys = ['known', 'expect', 'sometimes'];
/** Turns off the default workload. A scenario without operations would get that workload, which needs clients. */
const noWorkload = 'workload.broadcasts=0';

/**
 * Loads the baseline from `dir`, a checkout that is installed and built. Builds its container images, but runs nothing.
 *
 * @throws InputError if the baseline is missing or invalid, or would run code from the version under test.
 */
export function loadBase(dir: string, change: PreparedScenario): Base {
  const { system, claims } = loadSystem(dir, change);
  const pairs = matchPrograms(change.scenario.programs ?? [], system.scenario.programs ?? []);
  const scenarioOf: Base['scenarioOf'] = (data) => {
    const parsed = parseChanged(system, { data: withSystem(renameInScript(data, pairs), change, system) });
    if ('errors' in parsed) return { reason: `in the base, ${parsed.errors[0]?.message}` };
    const isGenerated = change.scenario.chaos !== undefined && parsed.scenario.chaos === undefined;
    if (!isGenerated) return { ...system, ...parsed };
    return { ...system, ...parsed, scenario: { ...parsed.scenario, isDrawn: true }, isGenerated };
  };
  const whole = scenarioOf(change.data);
  const renames = renamesOf(pairs);
  return {
    dir,
    prepared: 'reason' in whole ? system : whole,
    renames: renames.programs,
    weakerClaims: weakerClaims(claims, change.scenario, renames),
    scenarioOf,
  };
}

/** Loads the baseline's programs or protocol as a scenario without operations and faults. */
function loadSystem(dir: string, change: PreparedScenario): BaseSystem {
  try {
    const option = protocolOptionOf(change);
    const checkouts = findCheckouts(dir, option !== undefined && isProtocolFile(option) ? option : fileOf(change));
    const { system: stated, claims } = loadAsStated(change, checkouts, option);
    const isOneCheckout = checkouts.base === checkouts.change;
    if (!isOneCheckout) checkIsolation(stated, checkouts);
    const pairs = matchPrograms(change.scenario.programs ?? [], stated.scenario.programs ?? []);
    const set = pairs.flatMap(([ofChange, ofBase]) => keysOfScript(ofChange, ofBase));
    if (!isOneCheckout) set.push(...(stated.scenario.programs ?? []).flatMap((each) => ownImages(each, change)));
    const data = { ...systemOf(stated.data), ...only(change.data, ['name', 'seed', 'chaos', 'guarantees']) };
    const { file, chosen } = stated;
    const system = valid(prepare({ file, text: { data }, set: [...set, noWorkload] }, chosen));
    checkDiffers(system, change, isOneCheckout);
    return { system: { ...system, sets: [] }, claims };
  } catch (error) {
    throw error instanceof FileError ? InputError.of('--base', error.message, checkoutRemedy) : error;
  }
}

/**
 * Returns the scenario's path. A scenario that was passed as data has no file, so it gets a made-up name in its folder.
 */
function fileOf({ scenarioFile, folder = '.' }: PreparedScenario): string {
  return scenarioFile ?? join(folder, 'scenario');
}

/** The value of `--protocol`, unless the scenario names the same file. */
function protocolOptionOf({ chosen, scenarioFile }: PreparedScenario): string | undefined {
  if (chosen === undefined) return undefined;
  if (chosen.fingerprint === '')
    throw InputError.of(
      '--base',
      'the protocol was passed as an object, so tutti cannot find its file in the base checkout',
      'pass its path',
    );
  const own = scenarioFile && protocolIn(sourceOf(scenarioFile), scenarioFile);
  return own === resolve(chosen.protocolSpecifier) ? undefined : chosen.protocolSpecifier;
}

/** Returns the scenario's `protocol`: the name of a built-in protocol, or the absolute path of a file. */
function protocolIn(source: SourceDocument, file: string): string | undefined {
  const stated: unknown = source.nodeAt(['protocol'])?.toJSON();
  if (typeof stated !== 'string') return undefined;
  return isProtocolFile(stated) ? resolve(dirname(file), stated) : stated;
}

/**
 * Loads the baseline's own scenario file. Reads only the keys that describe the system, because the other keys may have
 * been written for an older version of tutti.
 */
function loadAsStated(change: PreparedScenario, checkouts: Checkouts, option: string | undefined): BaseSystem {
  const file =
    (change.scenarioFile && formerFileOf(change.scenarioFile, checkouts)) ?? inBase(fileOf(change), checkouts);
  const source = sourceOfBase(change, file);
  const hasPrograms = source.has(['programs']) || source.has(['compose']);
  if (hasPrograms !== (change.scenario.programs !== undefined))
    throw InputError.of(
      file,
      'one of the two compared versions runs programs, and the other a protocol',
      'search without --base',
    );
  source.inlineAliases();
  const written = writtenClaimsIn(source);
  for (const key of source.keysAt([])) if (![...systemKeys, 'topology'].includes(key)) source.document.delete(key);
  for (const key of source.keysAt(['topology']))
    if (!clusterKeys.includes(key)) source.document.deleteIn(['topology', key]);
  const replacement = option !== undefined && isProtocolFile(option) ? inBase(option, checkouts) : option;
  const protocol = replacement ?? protocolIn(source, file);
  const own = protocol === undefined ? undefined : protocolOfBase(protocol);
  const { guarantees = {}, model = {} } = change.system;
  const chosen = own && { ...own, protocol: { ...own.protocol, guarantees, model } };
  if (chosen !== undefined && option === undefined) source.document.set('protocol', chosen.protocol.name);
  const system = valid(prepare({ file, text: source, set: [noWorkload] }, chosen));
  return { system, claims: claimsOf(written, own?.protocol ?? system.system, system.scenario.programs) };
}

function writtenClaimsIn(source: SourceDocument): WrittenClaims {
  const at = (...path: string[]): unknown => source.nodeAt(path)?.toJSON();
  return {
    guarantees: at('guarantees'),
    model: at('model'),
    chaos: at('chaos'),
    retention: at('topology', 'retention'),
  };
}

/**
 * Returns the scenario source that describes the baseline. If the baseline checkout lacks the file, the file of the
 * version under test is used. `--set` values are never included, because they apply only to the version under test.
 */
function sourceOfBase({ scenarioFile, data, sets }: PreparedScenario, file: string): SourceDocument {
  if (scenarioFile !== undefined) return sourceOf(kindOf(file) === 'file' ? file : scenarioFile);
  const keys = [...systemKeys, ...clusterKeys.map((key) => `topology.${key}`)];
  const setting = sets.find((each) => keys.some((key) => each.startsWith(key)));
  if (setting === undefined) return sourceOfData(data, file);
  const message = `the scenario has no file, so --set ${setting} would change the base version too`;
  throw InputError.of('--base', message, 'write the scenario into a file');
}

/**
 * If the scenario file was renamed or moved, returns its old path in the baseline. Throws if the match is ambiguous,
 * because a wrong guess would compare different settings.
 */
function formerFileOf(scenarioFile: string, checkouts: Checkouts): string | undefined {
  const expected = inBase(scenarioFile, checkouts);
  if (kindOf(expected) === 'file') return undefined;
  const removed = removedYamlFiles(checkouts).filter(isScenario);
  const added = removedYamlFiles({ base: checkouts.change, change: checkouts.base }).filter(isScenario);
  if (removed.length === 0 || added.length === 0) return undefined;
  const isNear = (file: string) => dirname(file) === dirname(expected) || basename(file) === basename(expected);
  if (removed.length === 1 && added.length === 1 && removed.every(isNear)) return removed[0];
  throw InputError.of(
    '--base',
    `the base has no ${basename(scenarioFile)}, which may be new or a rename of ${removed.join(' or ')}`,
    `copy the scenario file of the base version to ${expected}`,
  );
}

function isScenario(file: string): boolean {
  const source = readSource(readText(file), file);
  return source instanceof SourceDocument && ['compose', 'programs', 'protocol'].some((key) => source.has([key]));
}

function sourceOf(file: string): SourceDocument {
  const source = readSource(scenarioTextOf(file, readText(file)), file);
  if (!(source instanceof SourceDocument)) throw new InputError(source);
  if (source.aliasErrors.length > 0) throw new InputError(source.aliasErrors);
  return source;
}

function protocolOfBase(specifier: string): ChosenProtocol {
  if (isProtocolFile(specifier) && kindOf(specifier) !== 'file')
    throw InputError.of('--base', `the base has no protocol file ${specifier}`, checkoutRemedy);
  const chosen = chooseProtocol(specifier, '--base');
  if (chosen.contractViolations.length > 0)
    throw InputError.of(
      specifier,
      "the base's protocol calls a banned API while it is loaded",
      'search without --base',
    );
  return chosen;
}

function valid(prepared: PreparedScenario | InvalidScenario): PreparedScenario {
  if (!('errors' in prepared)) return prepared;
  throw new InputError(
    prepared.errors.map(({ message, remedy, ...location }) => ({
      ...location,
      message: `in the base, ${message}`,
      remedy: `the base must be installed and built${remedy === undefined ? '' : `; ${remedy}`}`,
    })),
  );
}

/**
 * Returns `--set` values that give a baseline program the same `reliable` flag and the same numbers of clients, users
 * and devices as in the version under test.
 */
function keysOfScript(ofChange: ProgramPlan, ofBase: ProgramPlan): readonly string[] {
  const { role, nodes, clients, users, devices = 1, isReliable } = ofChange;
  const settings = [`reliable=${isReliable}`];
  if (role === 'client' && ofBase.role === 'client') {
    settings.push(`count=${nodes.length}`);
    if ((users ?? ofBase.users) !== undefined) settings.push(`users=${clients.length / devices}`);
    if (devices !== (ofBase.devices ?? 1)) settings.push(`devices=${devices}`);
  }
  return settings.map((setting) => `programs.${ofBase.name}.${setting}`);
}

/** Returns `--set` values that give the baseline its own image wherever both versions use the same image tag. */
function ownImages(program: ProgramPlan, change: PreparedScenario): readonly string[] {
  const ofChange = change.scenario.programs?.flatMap(({ image, upgrade }) => [image, upgrade?.image]) ?? [];
  const images = { image: program.image, 'upgrade.image': program.upgrade?.image };
  return Object.entries(images).flatMap(([key, image]) => {
    if (typeof image !== 'string' || !ofChange.includes(image)) return [];
    return `programs.${program.name}.${key}=${JSON.stringify(imageOfBase(image))}`;
  });
}

function checkDiffers(base: PreparedScenario, change: PreparedScenario, isOneCheckout: boolean): void {
  const { programs, protocol } = base.scenario;
  const isBuiltIn = programs === undefined && base.chosen?.fingerprint === undefined;
  const identityOf = ({ scenario, mutant, fingerprint, data }: PreparedScenario) => [
    fingerprint,
    mutant,
    scenario.programs,
    scenario.settings,
    systemOf(data).topology,
  ];
  if (!(isOneCheckout || isBuiltIn) || !isDeepStrictEqual(identityOf(base), identityOf(change))) return;
  const cause = isBuiltIn ? `${protocol} comes with tutti` : 'this is the checkout under test';
  const remedy = 'name another checkout of your own code, or change a setting with --set or --mutant';
  throw InputError.of(
    '--base',
    `${cause}, so both compared versions would run the same code with the same settings`,
    remedy,
  );
}

function systemOf(data: Data): Data {
  return { ...only(data, systemKeys), topology: only(sectionOf(data, 'topology'), clusterKeys) };
}

/**
 * Replaces the programs or protocol in `data` with the baseline's. Settings and cluster sizes that `chaos` has drawn
 * are kept, unless the baseline sets them.
 */
function withSystem(data: Data, change: PreparedScenario, base: PreparedScenario): Data {
  const script = { ...without(data, [...systemKeys, ...verdictKeys]), ...only(base.data, systemKeys) };
  if (base.scenario.programs !== undefined) return script;
  const topology = sectionOf(data, 'topology');
  const drawn = (key: string) => without(sectionOf(data, key), Object.keys(sectionOf(change.data, key)));
  const knownSettings = Object.keys(base.system.settings ?? {});
  return {
    ...script,
    settings: { ...only(drawn('settings'), knownSettings), ...sectionOf(base.data, 'settings') },
    topology: { ...without(topology, clusterKeys), ...drawn('topology'), ...sectionOf(base.data, 'topology') },
  };
}

function sectionOf(data: Data, key: string): Data {
  return (data[key] ?? {}) as Data;
}

function only(data: Data, keys: readonly string[]): Data {
  return Object.fromEntries(Object.entries(data).filter(([key]) => keys.includes(key)));
}

function without(data: Data, keys: readonly string[]): Data {
  return Object.fromEntries(Object.entries(data).filter(([key]) => !keys.includes(key)));
}

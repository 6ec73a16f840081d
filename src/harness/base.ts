/**
 * Loads the base of a comparison from its checkout. The base supplies the programs or the protocol, with their settings.
 * The change supplies the script, the clients' numbers and the guarantees.
 */
import { basename, dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { FileError } from '../files/file-error.ts';
import { kindOf, readText } from '../files/read.ts';
import { imageOfBase } from '../programs/index.ts';
import { InputError } from '../scenario/errors.ts';
import type { InvalidScenario, ProgramPlan } from '../scenario/index.ts';
import { matchPrograms, renameInScript, renamesOf } from '../scenario/renames.ts';
import { readSource, SourceDocument, sourceOfData } from '../scenario/source.ts';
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
  /** The checkout, as the user has named it. */
  readonly dir: string;
  /**
   * The change's scenario on the base's programs or protocol, without `known`. If the written script does not fit the
   * base, this has only `chaos` and the guarantees. So use it for the plan, and `scenarioOf` for runs.
   */
  readonly prepared: PreparedScenario;
  /** From the change's name of a program to the base's. It has only the names that differ. */
  readonly renames: ReadonlyMap<string, string>;
  /**
   * A written or generated scenario of the change, on the base. Names of tests stay. `reason` says why it does not
   * fit, as when a fault hits a program that the base lacks. A protocol's nodes are checked only by a run.
   */
  scenarioOf(data: Data): PreparedScenario | { readonly reason: string };
}

const systemKeys = ['compose', 'programs', 'protocol', 'mutant', 'settings'];
/** The keys of `topology` that are to a protocol as `count` is to programs. */
const clusterKeys = ['shards', 'replicas', 'gateways'];
/** They judge the change, and may use names that the base lacks. */
const verdictKeys = ['known', 'expect', 'sometimes'];
/** Without its script, a system would get the default workload, which needs clients. */
const noWorkload = 'workload.broadcasts=0';

/**
 * `dir` is a built checkout. Builds its images, but makes no run.
 *
 * @throws InputError if the base is missing or invalid, or would run the code of the change.
 */
export function loadBase(dir: string, change: PreparedScenario): Base {
  const system = loadSystem(dir, change);
  const pairs = matchPrograms(change.scenario.programs ?? [], system.scenario.programs ?? []);
  const scenarioOf: Base['scenarioOf'] = (data) => {
    const parsed = parseChanged(system, withSystem(renameInScript(data, pairs), change, system));
    if ('errors' in parsed) return { reason: `in the base, ${parsed.errors[0]?.message}` };
    const isGenerated = change.scenario.chaos !== undefined && parsed.scenario.chaos === undefined;
    if (!isGenerated) return { ...system, ...parsed };
    return { ...system, ...parsed, scenario: { ...parsed.scenario, isDrawn: true }, isGenerated };
  };
  const whole = scenarioOf(change.data);
  return { dir, prepared: 'reason' in whole ? system : whole, renames: renamesOf(pairs).programs, scenarioOf };
}

/** The base without a script. */
function loadSystem(dir: string, change: PreparedScenario): PreparedScenario {
  try {
    const option = protocolOptionOf(change);
    const checkouts = findCheckouts(dir, option !== undefined && isProtocolFile(option) ? option : fileOf(change));
    const stated = loadAsStated(change, checkouts, option);
    const isOneCheckout = checkouts.base === checkouts.change;
    if (!isOneCheckout) checkIsolation(stated, checkouts);
    const pairs = matchPrograms(change.scenario.programs ?? [], stated.scenario.programs ?? []);
    const set = pairs.flatMap(([ofChange, ofBase]) => keysOfScript(ofChange, ofBase));
    if (!isOneCheckout) set.push(...(stated.scenario.programs ?? []).flatMap((each) => ownImages(each, change)));
    const data = { ...systemOf(stated.data), ...only(change.data, ['name', 'seed', 'chaos', 'guarantees']) };
    const { file, chosen } = stated;
    const system = valid(prepare({ file, text: sourceOfData(data, file), set: [...set, noWorkload] }, chosen));
    checkDiffers(system, change, isOneCheckout);
    return { ...system, sets: [] };
  } catch (error) {
    throw error instanceof FileError ? InputError.of('--base', error.message, checkoutRemedy) : error;
  }
}

/** A scenario that was given as data has only a folder. */
function fileOf({ scenarioFile, folder = '.' }: PreparedScenario): string {
  return scenarioFile ?? join(folder, 'scenario');
}

/** The value of `--protocol`, unless the scenario names the same file. */
function protocolOptionOf({ chosen, scenarioFile }: PreparedScenario): string | undefined {
  if (chosen === undefined) return undefined;
  if (chosen.fingerprint === '')
    throw InputError.of('--base', 'the protocol was passed as a value, so its file is unknown', 'pass its path');
  const own = scenarioFile && protocolIn(sourceOf(scenarioFile), scenarioFile);
  return own === resolve(chosen.protocolSpecifier) ? undefined : chosen.protocolSpecifier;
}

/** A name, or an absolute path. */
function protocolIn(source: SourceDocument, file: string): string | undefined {
  const stated: unknown = source.nodeAt(['protocol'])?.toJSON();
  if (typeof stated !== 'string') return undefined;
  return isProtocolFile(stated) ? resolve(dirname(file), stated) : stated;
}

/** Reads only the keys of the system, because the base's script or `known` may be those of an older tutti. */
function loadAsStated(change: PreparedScenario, checkouts: Checkouts, option: string | undefined): PreparedScenario {
  const file =
    (change.scenarioFile && formerFileOf(change.scenarioFile, checkouts)) ?? inBase(fileOf(change), checkouts);
  const source = sourceOfBase(change, file);
  const hasPrograms = source.has(['programs']) || source.has(['compose']);
  if (hasPrograms !== (change.scenario.programs !== undefined))
    throw InputError.of(file, 'only one of the base and the change has programs', 'search without --base');
  source.inlineAliases();
  for (const key of source.keysAt([])) if (![...systemKeys, 'topology'].includes(key)) source.document.delete(key);
  for (const key of source.keysAt(['topology']))
    if (!clusterKeys.includes(key)) source.document.deleteIn(['topology', key]);
  const replacement = option !== undefined && isProtocolFile(option) ? inBase(option, checkouts) : option;
  const protocol = replacement ?? protocolIn(source, file);
  const chosen = protocol === undefined ? undefined : protocolOfBase(protocol, change);
  if (chosen !== undefined && option === undefined) source.document.set('protocol', chosen.protocol.name);
  return valid(prepare({ file, text: source, set: [noWorkload] }, chosen));
}

/** A scenario that is new in the change describes both sides, but `--set` applies only to the change. */
function sourceOfBase({ scenarioFile, data, sets }: PreparedScenario, file: string): SourceDocument {
  if (scenarioFile !== undefined) return sourceOf(kindOf(file) === 'file' ? file : scenarioFile);
  const keys = [...systemKeys, ...clusterKeys.map((key) => `topology.${key}`)];
  const setting = sets.find((each) => keys.some((key) => each.startsWith(key)));
  if (setting === undefined) return sourceOfData(data, file);
  const message = `the scenario has no file, so the base would get ${setting} too`;
  throw InputError.of('--base', message, 'write the scenario into a file');
}

/** The base's file of a renamed or moved scenario. A wrong guess would compare other settings, so a doubt is an error. */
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
    `copy the scenario that describes the base to ${expected}`,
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

/** A protocol states its own claims, and those of the change count. */
function protocolOfBase(specifier: string, change: PreparedScenario): ChosenProtocol {
  if (isProtocolFile(specifier) && kindOf(specifier) !== 'file')
    throw InputError.of('--base', `the base has no protocol file ${specifier}`, checkoutRemedy);
  const chosen = chooseProtocol(specifier, '--base');
  if (chosen.contractViolations.length > 0)
    throw InputError.of(specifier, 'the base makes a banned call while it is loaded', 'search without --base');
  const { guarantees = {}, model = {} } = change.system;
  return { ...chosen, protocol: { ...chosen.protocol, guarantees, model } };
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

/** Values of `--set` that give the base the change's choice of who takes part, and of what may fail. */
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

/** Values of `--set` that replace the tags which the change uses too. */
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
  const cause = isBuiltIn ? `${protocol} comes with tutti` : 'this is the checkout of the change';
  const remedy = 'name another checkout of your own code, or change a setting with --set or --mutant';
  throw InputError.of('--base', `${cause}, so both sides would run the same code with the same settings`, remedy);
}

function systemOf(data: Data): Data {
  return { ...only(data, systemKeys), topology: only(sectionOf(data, 'topology'), clusterKeys) };
}

/** The base's stated values replace those of the change. The settings and sizes that `chaos` has drawn stay. */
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

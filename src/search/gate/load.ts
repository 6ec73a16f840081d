/** Loads a scenario in the base's process. */

import { realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ancestorsOf, nearestWith } from '../../base/files/folders.ts';
import { manifestIn } from '../../base/files/manifest.ts';
import { readText } from '../../base/files/read.ts';
import { optionTexts } from '../../base/option-texts.ts';
import { binariesOf, imageOfBase, locateProgram, mountsOf, pathsOfImage } from '../../programs/index.ts';
import { InputError } from '../../scenario/errors.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import type { ExploredScenario } from '../explore.ts';
import { entryFilesOf } from '../load/fingerprint.ts';
import { loadOwnProtocol, scenarioTextOf } from '../load/own-protocol.ts';
import {
  type ChosenProtocol,
  type PreparedScenario,
  prepare,
  protocolFilesOf,
  type ScenarioInput,
} from '../load/prepare.ts';
import type { TestedCode } from '../tested-code.ts';
import { type Checkouts, checkIsolation, isOfTutti } from './checkouts.ts';

/** The part of a prepared scenario that can be sent to another process. */
type ScenarioFacts = Pick<PreparedScenario, 'scenario' | 'fingerprint' | 'mutant'>;

/** A scenario that both checkouts have. */
export interface ScenarioPair {
  readonly checkouts: Checkouts;
  /** The absolute path of the base's scenario. */
  readonly file: string;
  readonly change: ScenarioFacts;
}

/** @throws InputError if the base is invalid, is not installed, or has the system of the change. */
export function loadBase({ checkouts, file, change }: ScenarioPair): ExploredScenario {
  const { input, chosen } = loadOwnProtocol({ file, text: scenarioTextOf(file, readText(file)) });
  const stated = loadValid(input, chosen);
  if (checkouts.base === checkouts.change) {
    checkDiffers(stated.prepared, change);
    return stated;
  }
  checkIsolation(loadedPathsOf(stated.prepared), checkouts);
  const set = stated.prepared.scenario.programs?.flatMap((program) => ownImages(program, change)) ?? [];
  return set.length === 0 ? stated : loadValid({ ...input, set }, chosen);
}

function loadValid(input: ScenarioInput, chosen: ChosenProtocol | undefined): ExploredScenario {
  const prepared = prepare(input, chosen);
  if ('errors' in prepared) throw new InputError(prepared.errors);
  return { input, prepared };
}

function systemOf({ fingerprint, mutant, scenario: { programs, settings, topology } }: ScenarioFacts) {
  return { fingerprint, mutant, programs, settings, topology };
}

function checkDiffers(base: ScenarioFacts, change: ScenarioFacts): void {
  if (!isDeepStrictEqual(systemOf(base), systemOf(change))) return;
  throw InputError.of(
    '--base',
    'the code and its settings are those under test',
    `name another checkout, or change ${optionTexts.changeSystem.command}`,
  );
}

/** Returns `--set` values that give the base its own image wherever both sides use the same tag. */
function ownImages(program: ProgramPlan, change: ScenarioFacts): readonly string[] {
  const ofChange = change.scenario.programs?.flatMap(({ image, upgrade }) => [image, upgrade?.image]) ?? [];
  const images = { image: program.image, 'upgrade.image': program.upgrade?.image };
  return Object.entries(images).flatMap(([key, image]) => {
    if (typeof image !== 'string' || !ofChange.includes(image)) return [];
    return `programs.${program.name}.${key}=${JSON.stringify(imageOfBase(image))}`;
  });
}

/** The files that programs have read in their runs. */
export function pathsOfCode({ files }: TestedCode, { folder = '.' }: PreparedScenario): readonly string[] {
  const realFolder = realpathSync(folder);
  return Object.keys(files).map((path) => resolve(realFolder, path));
}

/** The paths that are known before a run. */
function loadedPathsOf(prepared: PreparedScenario): readonly string[] {
  const { file, scenario, services, folder = '.' } = prepared;
  const ofPrograms = (scenario.programs ?? []).flatMap(versionsOf).flatMap((program) => pathsOf(program, folder));
  return [file, ...protocolFilesOf(prepared), ...(services?.composeFiles ?? []), ...ofPrograms];
}

function pathsOf(program: ProgramPlan, folder: string): readonly string[] {
  return [
    ...binariesOf(program, folder).values(),
    ...locateProgram(program, folder).binaries,
    ...mountsOf(program, folder).map(([, path]) => path),
    ...(program.image === undefined
      ? entryFilesOf(program, folder).filter(isModule).flatMap(packagesOf)
      : pathsOfImage(program.image, folder)),
  ];
}

function isModule(file: string): boolean {
  return /\.[cm]?[jt]sx?$/.test(file);
}

/**
 * Returns the folders of the packages that the module's project depends on.
 *
 * @throws InputError if one is missing. In a run, that would look like a bug of the base.
 */
function packagesOf(module: string): readonly string[] {
  const root = nearestWith('package.json', ancestorsOf(module));
  if (root === undefined || isOfTutti(module)) return [];
  const file = join(root, 'package.json');
  const manifest = manifestIn(root);
  if (manifest === undefined) throw InputError.of(file, 'this file is not a JSON object');
  // The running tutti supplies its own package.
  const names = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies }).filter(
    (name) => name !== 'tutti',
  );
  return names.map((name) => {
    const path = join('node_modules', name);
    const parent = nearestWith(path, ancestorsOf(realpathSync(root)));
    if (parent === undefined) throw InputError.of(file, `${name} is not installed`, `run npm ci in ${root}`);
    return join(parent, path);
  });
}

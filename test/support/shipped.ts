import { relative, resolve } from 'node:path';
import { prepareScenario } from '../../src/api/inputs.ts';
import { withForwardSlashes } from '../../src/base/files/folders.ts';
import { optionalFolderOf, shippedScenarios } from '../../src/base/installation/shipped-scenarios.ts';
import { scenarioOfRun } from '../../src/run/index.ts';
import type { Scenario } from '../../src/scenario/index.ts';
import { caseOfSeed } from '../../src/search/load/generated.ts';

/** The shipped scenario files, from the top folder of the project, by name. */
export const shippedFiles: ReadonlyMap<string, string> = new Map(
  [...shippedScenarios()].map(([name, file]) => [name, withForwardSlashes(relative('.', file))]),
);

/** Without the examples that need Linux and installed servers, or the packages of the fixtures. */
export const portableFiles: ReadonlyMap<string, string> = new Map(
  [...shippedFiles].filter(([, file]) => optionalFolderOf(resolve(file)) === undefined),
);

export const linuxFiles: ReadonlyMap<string, string> = new Map(
  [...shippedFiles].filter(([, file]) => optionalFolderOf(resolve(file)) === 'examples/linux'),
);

/** The file of a scenario: shipped ones are given by name, others by their file. */
export function shippedFile(name: string): string {
  if (name.endsWith('.yaml')) return name;
  const file = shippedFiles.get(name);
  if (file === undefined) throw new Error(`there is no scenario ${name}`);
  return file;
}

/** A shipped scenario, changed as `--set` would. With `chaos`, the scenario that the seed draws. */
export function shipped(name: string, set: readonly string[] = [], seed = '1'): Scenario {
  const system = prepareScenario(shippedFile(name), { set });
  return system.scenario.chaos === undefined
    ? system.scenario
    : scenarioOfRun({ system, case: caseOfSeed(system, seed) });
}

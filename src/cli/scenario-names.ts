/** Finds a scenario by its name, as `tutti list scenarios` prints it. */
import { relative, resolve } from 'node:path';
import { readText } from '../base/files/read.ts';
import { shippedScenarios } from '../base/installation/shipped-scenarios.ts';
import { nameOfScenario } from '../scenario/parse.ts';

/**
 * Maps each scenario name to its files. A scenario of the user hides a built-in one of the same name. @throws FileError
 */
export function scenariosByName(ownFiles: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const byName = new Map<string, readonly string[]>();
  for (const file of ownFiles) {
    const name = nameOfScenario(readText(file), resolve(file));
    byName.set(name, [...(byName.get(name) ?? []), file]);
  }
  for (const [name, file] of shippedScenarios()) if (!byName.has(name)) byName.set(name, [shortPath(file)]);
  return byName;
}

/** Returns a relative path if the file is inside the current folder, and the absolute path if it is not. */
export function shortPath(absolutePath: string): string {
  const near = relative('.', absolutePath);
  return near.startsWith('..') ? absolutePath : near;
}

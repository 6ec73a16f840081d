/** Finds the example scenarios that come with tutti. */

import { readdirSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { shippedPath } from './shipped-files.ts';

export const shippedFolder = shippedPath('scenarios');

/** These examples need Linux and servers, or npm packages, so they run only on request. */
const optionalFolders = ['examples/linux', 'examples/protocol/packages'] as const;

/** The folder of optional examples that is or contains this absolute path, or undefined. */
export function optionalFolderOf(path: string): (typeof optionalFolders)[number] | undefined {
  return optionalFolders.find((folder) => (path + sep).startsWith(join(shippedFolder, folder, sep)));
}

/** The paths of the scenarios, by name. */
export function shippedScenarios(): ReadonlyMap<string, string> {
  const files = readdirSync(shippedFolder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.yaml'),
  );
  return new Map(files.sort().map((file) => [basename(file, '.yaml'), join(shippedFolder, file)]));
}

/** Finds the example scenarios that come with tutti. */

import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { shippedPath } from './shipped-files.ts';

export const shippedFolder = shippedPath('scenarios');

/** These examples need Linux, servers and packages, so they run only on request. */
export const linuxExamplesFolder = join(shippedFolder, 'examples/linux');

/** The paths of the scenarios, by name. */
export function shippedScenarios(): ReadonlyMap<string, string> {
  const files = readdirSync(shippedFolder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.yaml'),
  );
  return new Map(files.sort().map((file) => [basename(file, '.yaml'), join(shippedFolder, file)]));
}

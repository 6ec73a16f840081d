/** The name of the user's project, for the title of a page. */
import { basename, dirname, resolve, sep } from 'node:path';
import { unlessFileError } from '../base/files/file-error.ts';
import { manifestIn } from '../base/files/manifest.ts';

/** The folders in which a project keeps tutti's files. */
const ownFolders = ['tutti', 'scenarios', 'regressions'];

/**
 * Returns the npm package name of the project folder, or else of the current folder if it contains the project folder.
 * Falls back to the project folder's name. The project folder is `scenarioFolder` without trailing `ownFolders`.
 */
export function projectNameOf(scenarioFolder: string): string {
  // A scenario that comes with tutti belongs to the project that has installed it.
  let [folder = ''] = resolve(scenarioFolder).split(`${sep}node_modules${sep}`);
  while (ownFolders.includes(basename(folder))) folder = dirname(folder);
  const current = process.cwd();
  const isInCurrent = folder.startsWith(current + sep);
  return packageNameIn(folder) ?? (isInCurrent ? packageNameIn(current) : undefined) ?? basename(folder);
}

function packageNameIn(folder: string): string | undefined {
  return unlessFileError(() => manifestIn(folder))?.name;
}

/**
 * A failure file or a shard may come from a stranger, together with the folder around it. So for
 * `download/failures/a.json`, nothing in `download` is loaded unless git tracks it.
 */

import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, contains, withForwardSlashes } from '../../base/files/folders.ts';
import { markerName } from '../../base/files/output-names.ts';
import { kindOfPath, readFolder } from '../../base/files/read.ts';
import { InputError } from '../../scenario/errors.ts';
import { trackedFilesIn } from '../load/git.ts';
import type { LoadCheck } from '../load/load-protocol.ts';
import { isInstalled } from './file-paths.ts';

/**
 * The real path of the file's topmost folder below the working folder, or beside it. Links on the way add the folders
 * that they lead to. `chosenFolder` counts like the working folder, because the user's command runs its code anyway.
 */
export function untrustedFoldersOf(file: string, chosenFolder = '.'): readonly string[] {
  const own = ['.', chosenFolder].map(canonicalPathOf);
  const around = [resolve(file), canonicalPathOf(file)].flatMap((path) => ancestorsOf(dirname(path)));
  const folders = [...new Set(around.map(canonicalPathOf))].filter((each) => !own.some((one) => contains(each, one)));
  return folders.filter((each) => !folders.includes(dirname(each)));
}

/** Throws an `InputError` for `origin`, the file that has asked for the code. */
export class UntrustedCode implements LoadCheck {
  readonly #origin: string;
  readonly #folders: readonly string[];
  readonly #tracked = new Map<string, ReadonlySet<string>>();

  constructor(origin: string, folders = untrustedFoldersOf(origin)) {
    this.#origin = origin;
    this.#folders = folders;
  }

  checkFile(path: string): void {
    for (const { place, folder } of this.#untrustedPlacesOf(path))
      if (!this.#trackedIn(folder).has(place)) throw this.#refusal(`tutti does not load ${shown(place)}`, folder);
  }

  /** The imports of a program are unknown before it runs, so each file of the folder counts. */
  checkProgram(name: string, paths: readonly string[]): void {
    for (const { place, folder } of paths.flatMap((path) => this.#untrustedPlacesOf(path))) {
      if (kindOfPath(place) === 'file') this.checkFile(place);
      const untracked = firstCodeIn(folder, this.#trackedIn(folder));
      if (untracked !== undefined) throw this.#refusal(`the program "${name}" could load ${shown(untracked)}`, folder);
    }
  }

  /** The paths in a scenario start at its link, not at the link's target. So both places count. */
  #untrustedPlacesOf(path: string): readonly { readonly place: string; readonly folder: string }[] {
    if (this.#folders.length === 0 || !existsSync(path)) return [];
    const places = new Set([join(canonicalPathOf(dirname(path)), basename(path)), canonicalPathOf(path)]);
    return [...places].flatMap((place) => {
      const folder = this.#folders.find((each) => contains(each, place));
      return folder === undefined || (isInstalled(place) && isInstalled(dirname(place))) ? [] : { place, folder };
    });
  }

  #trackedIn(folder: string): ReadonlySet<string> {
    return this.#tracked.getOrInsertComputed(folder, () => new Set(trackedFilesIn(folder)));
  }

  #refusal(problem: string, folder: string): InputError {
    return InputError.of(
      this.#origin,
      `${problem}, which git does not track, and which may have come with this file in ${shown(folder)}`,
      'if you trust that code, add it to git, or run tutti in the folder of its scenario',
    );
  }
}

/** Failure files and reports. A JSON file is no code, unless it redirects imports. */
const outputName = /(?<!^package|^[jt]sconfig.*)\.json$|\.(html|xml|svg)$/i;

function firstCodeIn(folder: string, tracked: ReadonlySet<string>): string | undefined {
  for (const entry of readFolder(folder)) {
    const path = join(folder, entry.name);
    const isOutput = entry.isFile() && (entry.name === markerName || outputName.test(entry.name));
    if (isOutput || tracked.has(path) || entry.name === '.git') continue;
    const found = entry.isDirectory() ? firstCodeIn(path, tracked) : path;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Unlike Node's own function, the native one also finds that `DOWNLOAD` is `download` on macOS and Windows. */
function canonicalPathOf(path: string): string {
  return existsSync(path) ? realpathSync.native(path) : resolve(path);
}

function shown(path: string): string {
  return withForwardSlashes(relative('.', path));
}

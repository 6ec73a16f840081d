/** Asks git about the user's files. Git or the repository may be missing, and each answer is then the cautious one. */

import { spawnSync } from 'node:child_process';
import { basename, dirname, resolve } from 'node:path';

/**
 * The absolute paths of the files in `folder` that the repository of the working folder tracks. Git never runs in
 * `folder`, because a download may bring its own `.git`, whose index and configuration come from a stranger.
 */
export function trackedFilesIn(folder: string): readonly string[] {
  const { status, stdout } = git('.', ['--literal-pathspecs', 'ls-files', '-z', '--recurse-submodules', '--', folder]);
  return status === 0 ? stdout.split('\0').flatMap((path) => (path === '' ? [] : resolve(path))) : [];
}

/** The absolute folders with a `package.json` that git does not ignore, in the whole repository of `folder`. */
export function packageFoldersOf(folder: string): readonly string[] {
  const patterns = [':(top,glob)**/package.json', ':(top,glob,exclude)**/node_modules/**'];
  const { status, stdout } = git(folder, ['ls-files', '-z', '--cached', '--others', '--exclude-standard', ...patterns]);
  const paths = status === 0 ? stdout.split('\0').filter(Boolean) : [];
  return paths.map((path) => resolve(folder, dirname(path)));
}

/** Also true if git cannot tell, as in a copy of the project that lacks `.git`. */
export function mayBeIgnored(file: string): boolean {
  const notIgnored = 1;
  return git(dirname(file), ['check-ignore', '--quiet', '--', `./${basename(file)}`]).status !== notIgnored;
}

/** False if git cannot tell. The path, which starts in `folder`, need not exist. */
export function isIgnored(path: string, folder: string): boolean {
  return git(folder, ['check-ignore', '--quiet', '--', path]).status === 0;
}

function git(cwd: string, words: readonly string[]) {
  return spawnSync('git', ['-c', 'core.fsmonitor=false', ...words], { cwd, encoding: 'utf8', maxBuffer: 1 << 30 });
}

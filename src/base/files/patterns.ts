/** Expands `*`, `?` and `**` in paths as a POSIX shell does. The shells of Windows leave that to each program. */
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { parse } from 'node:path';
import { withForwardSlashes } from './folders.ts';

/** The matching paths, sorted. A word stays as it is if a file has this name, or if nothing matches. */
export function expandPattern(word: string): readonly string[] {
  if (!/[*?]/.test(word) || existsSync(word)) return [word];
  // Most commands get no pattern, and start faster without this package.
  const { escapePath, globSync }: typeof import('tinyglobby') = createRequire(import.meta.url)('tinyglobby');
  // An absolute pattern starts at its own root, which may be on another drive than the current folder.
  const root = withForwardSlashes(parse(word).root);
  const pattern = withForwardSlashes(word)
    .slice(root.length)
    .replace(/[^*?]+/g, escapePath);
  const paths = globSync(pattern, { cwd: root || '.', onlyFiles: false, expandDirectories: false });
  return paths.length === 0 ? [word] : paths.map((path) => root + path.replace(/\/$/, '')).sort();
}

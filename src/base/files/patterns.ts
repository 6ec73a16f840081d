/** Expands `*`, `?` and `**` in paths as a POSIX shell does. The shells of Windows leave that to each program. */
import { existsSync, globSync } from 'node:fs';
import { withForwardSlashes } from './folders.ts';

/** The matching paths, sorted. A word stays as it is if a file has this name, or if nothing matches. */
export function expandPattern(word: string): readonly string[] {
  if (!/[*?]/.test(word) || existsSync(word)) return [word];
  // Brackets and braces are ordinary characters. Node has no escape for `{`, so a class excludes all other characters.
  const pattern = withForwardSlashes(word).replace(/[[(]/g, '[$&]').replaceAll('{', '[!\x01-z|-\uffff]');
  const paths = globSync(pattern, { followSymlinks: true }).map(withForwardSlashes);
  return paths.length === 0 ? [word] : paths.sort();
}

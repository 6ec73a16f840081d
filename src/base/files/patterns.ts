/** Expands `*`, `?` and `**` in paths as a POSIX shell does. The shells of Windows leave that to each program. */
import { type Dirent, existsSync, readdirSync } from 'node:fs';
import { withForwardSlashes } from './folders.ts';

const wildcard = /[*?]/;

/** The matching paths, sorted. A word stays as it is if a file has this name, or if nothing matches. */
export function expandPattern(word: string): readonly string[] {
  if (!wildcard.test(word) || existsSync(word)) return [word];
  const paths = new Set(matchesBelow('', withForwardSlashes(word).split('/')));
  return paths.size === 0 ? [word] : [...paths].sort();
}

/** `prefix` is empty, or a folder with a final slash. */
function matchesBelow(prefix: string, parts: readonly string[]): readonly string[] {
  const [part = '', ...rest] = parts;
  if (part === '**' && rest.length > 0) {
    const folders = matchingEntries(prefix, '*').filter((entry) => entry.isDirectory());
    return [...matchesBelow(prefix, rest), ...folders.flatMap(({ name }) => matchesBelow(`${prefix}${name}/`, parts))];
  }
  const names = wildcard.test(part) ? matchingEntries(prefix, part).map(({ name }) => name) : [part];
  const paths = names.map((name) => prefix + name);
  return rest.length === 0 ? paths.filter(existsSync) : paths.flatMap((path) => matchesBelow(`${path}/`, rest));
}

function matchingEntries(prefix: string, part: string): readonly Dirent[] {
  const escaped = part.replace(/[$()+.[\\\]^{|}]/g, '\\$&');
  const pattern = new RegExp(`^${escaped.replaceAll('?', '.').replace(/\*+/g, '.*')}$`, 'su');
  const isVisible = (name: string) => part.startsWith('.') || !name.startsWith('.');
  try {
    return readdirSync(prefix || '.', { withFileTypes: true }).filter(
      ({ name }) => isVisible(name) && pattern.test(name),
    );
  } catch {
    // A missing or unreadable folder has no matches.
    return [];
  }
}

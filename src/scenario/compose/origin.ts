/**
 * Finds the compose file that sets a given key, for error messages. The output of `docker compose config` merges all
 * files, and does not say where a key came from.
 */

import { parse } from 'yaml';
import { isMapping } from '../values/fields.ts';

/**
 * Identifies a key of a Compose service. If the key's value is a list, `entry` is a substring that identifies one item.
 */
export interface Part {
  readonly key: string;
  readonly entry?: string;
}

/**
 * Returns the compose file that sets this key of the service. Without `part`, returns all files that define the
 * service, separated by commas. Returns undefined if no file is found.
 */
export type OriginOf = (service: string, part?: Part) => string | undefined;

interface Definition {
  readonly file: string;
  readonly keys: unknown;
}

/**
 * Limits the recursion through `include` and `extends`. Compose has already rejected cycles, but this code may resolve
 * a path differently and still run into one.
 */
const maxDepth = 8;

/** `files` are the compose files in merge order: a later file overrides an earlier one. */
export function originsIn(files: readonly string[], textOf: (file: string) => string | undefined): OriginOf {
  const documents = new Map<string, unknown>();
  const documentOf = (file: string) => {
    if (!documents.has(file)) documents.set(file, parsedOrNothing(textOf(file)));
    return documents.get(file);
  };
  const definitionsIn = (file: string, service: string, depth = 0): readonly Definition[] => {
    if (depth > maxDepth) return [];
    const included = [valueOfKey(documentOf(file), 'include')]
      .flat()
      .flatMap((entry) => valueOfKey(entry, 'path') ?? entry);
    const keys = valueOfKey(valueOfKey(documentOf(file), 'services'), service);
    const base = valueOfKey(keys, 'extends');
    const baseName = valueOfKey(base, 'service') ?? base;
    return [
      ...included.flatMap((path) =>
        typeof path === 'string' ? definitionsIn(beside(file, path), service, depth + 1) : [],
      ),
      ...(typeof baseName === 'string'
        ? definitionsIn(beside(file, valueOfKey(base, 'file')), baseName, depth + 1)
        : []),
      ...(keys === undefined ? [] : [{ file, keys }]),
    ];
  };
  return (service, part) => {
    const stated = files
      .flatMap((file) => definitionsIn(file, service))
      .map(({ file, keys }) => ({ file, value: part === undefined ? keys : valueOfKey(keys, part.key) }))
      .filter(({ value }) => value !== undefined);
    const last = stated.findLast(({ value }) => JSON.stringify(value).includes(part?.entry ?? ''));
    // A scalar or list item comes from the last file that sets it. A mapping is merged from several files, so name them
    // all.
    if (last !== undefined && !isMapping(last.value)) return last.file;
    return [...new Set(stated.map(({ file }) => file))].join(', ') || undefined;
  };
}

export function parsedOrNothing(text = ''): unknown {
  try {
    return parse(text, { merge: true, logLevel: 'error', maxAliasCount: -1 });
  } catch {
    return undefined;
  }
}

export function valueOfKey(mapping: unknown, key: string): unknown {
  return isMapping(mapping) && Object.hasOwn(mapping, key) ? Reflect.get(mapping, key) : undefined;
}

function beside(file: string, path: unknown): string {
  if (typeof path !== 'string') return file;
  return path.startsWith('/') ? path : `${file.replace(/[^/]*$/, '')}${path.replace(/^\.\//, '')}`;
}

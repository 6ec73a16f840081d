/** Finds the compose file that states a key. Compose merges all files, and its output names none of them. */

import { parse } from 'yaml';
import { isMapping } from '../../values/fields.ts';

/** A key of a service. `entry` is a part of the text of one entry in a list. */
export interface Part {
  readonly key: string;
  readonly entry?: string;
}

/** Without a part, it returns the files that have the service. Undefined if no file is found. */
export type OriginOf = (service: string, part?: Part) => string | undefined;

interface Definition {
  readonly file: string;
  readonly keys: unknown;
}

/** Compose has rejected cycles of `include` and `extends`, but it may have resolved a path in another way. */
const maxDepth = 8;

/** `files` are in the order of their precedence, the weakest first. */
export function originsIn(files: readonly string[], textOf: (file: string) => string | undefined): OriginOf {
  const documents = new Map<string, unknown>();
  const documentOf = (file: string) => {
    if (!documents.has(file)) documents.set(file, parsedOrNothing(textOf(file)));
    return documents.get(file);
  };
  const definitionsIn = (file: string, service: string, depth = 0): readonly Definition[] => {
    if (depth > maxDepth) return [];
    const included = [valueAt(documentOf(file), 'include')].flat().flatMap((entry) => valueAt(entry, 'path') ?? entry);
    const keys = valueAt(valueAt(documentOf(file), 'services'), service);
    const base = valueAt(keys, 'extends');
    const baseName = valueAt(base, 'service') ?? base;
    return [
      ...included.flatMap((path) =>
        typeof path === 'string' ? definitionsIn(beside(file, path), service, depth + 1) : [],
      ),
      ...(typeof baseName === 'string' ? definitionsIn(beside(file, valueAt(base, 'file')), baseName, depth + 1) : []),
      ...(keys === undefined ? [] : [{ file, keys }]),
    ];
  };
  return (service, part) => {
    const stated = files
      .flatMap((file) => definitionsIn(file, service))
      .map(({ file, keys }) => ({ file, value: part === undefined ? keys : valueAt(keys, part.key) }))
      .filter(({ value }) => value !== undefined);
    const last = stated.findLast(({ value }) => JSON.stringify(value).includes(part?.entry ?? ''));
    // Mappings are merged, so each of their files may be the right one.
    if (last !== undefined && !isMapping(last.value)) return last.file;
    return [...new Set(stated.map(({ file }) => file))].join(', ') || undefined;
  };
}

function parsedOrNothing(text = ''): unknown {
  try {
    return parse(text, { merge: true, logLevel: 'error', maxAliasCount: -1 });
  } catch {
    return undefined;
  }
}

function valueAt(mapping: unknown, key: string): unknown {
  return isMapping(mapping) && Object.hasOwn(mapping, key) ? Reflect.get(mapping, key) : undefined;
}

function beside(file: string, path: unknown): string {
  if (typeof path !== 'string') return file;
  return path.startsWith('/') ? path : `${file.replace(/[^/]*$/, '')}${path.replace(/^\.\//, '')}`;
}

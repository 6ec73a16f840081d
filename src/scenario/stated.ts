/** The values that a scenario states, as plain data. They are not validated yet, so each may have any type. */

import type { Path, SourceDocument } from './source.ts';
import { isMapping, sortedKeys } from './values/fields.ts';

type Locator = Pick<SourceDocument, 'locationAt' | 'locationOf' | 'locationOfKey'>;

/** Tells the checks which keys a scenario states, and where. */
export type Source = Locator & Pick<SourceDocument, 'has' | 'keysAt'> & { readonly data: unknown };

/** Without a `document`, every location is the start of the file. */
export function sourceOf(data: unknown, file: string, document: Locator | undefined): Source {
  const start = { file, line: 1, column: 1 };
  return {
    data,
    has: (path) => valueAt(data, path) !== undefined,
    keysAt: (path) => sortedKeys([valueAt(data, path)].find(isMapping) ?? {}),
    locationAt: (offset) => document?.locationAt(offset) ?? start,
    locationOf: (path) => document?.locationOf(path) ?? start,
    locationOfKey: (path) => document?.locationOfKey(path) ?? start,
  };
}

export function valueAt(data: unknown, path: Path): unknown {
  let value = data;
  for (const segment of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, segment)) return undefined;
    value = Reflect.get(value, segment);
  }
  return value;
}

/** Sets a key unless the scenario has it. A section that is not a mapping is an error, which is reported later. */
export function withDefault(data: unknown, section: string, key: string, value: unknown): unknown {
  const stated = valueAt(data, [section]) ?? {};
  if (!isMapping(data) || !isMapping(stated) || key in stated) return data;
  return { ...data, [section]: { ...stated, [key]: value } };
}

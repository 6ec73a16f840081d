/**
 * A three-way merge of scenario data. It finds what the user has edited in a scenario file since a run was derived from
 * it, and applies these edits to the run's own scenario. Mappings are merged key by key, and a list is one value.
 */
import { isDeepStrictEqual } from 'node:util';
import { type ParsedScenario, readSections } from '../../scenario/parse.ts';
import { valueAt } from '../../scenario/stated.ts';
import { isMapping, sortedKeys } from '../../scenario/values/fields.ts';

type Data = ParsedScenario['data'];
type KeyPath = readonly string[];

/** The sections that describe the system under test. An edit of them may fix a bug. */
export const systemSections = ['compose', 'programs', 'settings'];

/** The sections that say what the system must achieve, and on which date. An edit of them can only hide a bug. */
export const claimSections = ['guarantees', 'deadlines', 'heal', 'start-date'];

/** The state of a scenario file when a run was derived from it. */
export interface MergeBase {
  /** The system and claim sections as the file had them, without `--set`, drawn values and shrinking. */
  readonly sections: Readonly<Record<string, unknown>>;
  /** The dotted keys that `--set` has overridden. */
  readonly setKeys: readonly string[];
}

/** Returns undefined if the text can be read only with its `--set` values. */
export function mergeBaseOf(text: string, file: string, set: readonly string[] = []): MergeBase | undefined {
  const read = readSections(text, file, []);
  if ('errors' in read) return undefined;
  return { sections: mergedSectionsOf(read.data), setKeys: set.map((each) => each.slice(0, each.indexOf('='))) };
}

/** Copies through JSON, so that the result equals its copy in a failure file. */
export function mergedSectionsOf(data: Data): Data {
  const entries = [...systemSections, ...claimSections].map((name) => [name, data[name]]);
  return JSON.parse(JSON.stringify(Object.fromEntries(entries)));
}

/**
 * Lists the keys that were added, changed or removed between `base` and `current`. An edit is a conflict if the run's
 * scenario, `own`, has a value from another source there, such as `--set` or a random draw.
 */
export function findEdits({ sections, setKeys }: MergeBase, own: Data, current: Data) {
  const differsFromOwn = (data: Data, path: KeyPath) => !isDeepStrictEqual(valueAt(data, path), valueAt(own, path));
  const isSet = (path: KeyPath) => setKeys.some((key) => `${path.join('.')}.`.startsWith(`${key}.`));
  const isConflict = (path: KeyPath) => isSet(path) || differsFromOwn(sections, path);
  const paths = editedPaths(mergedSectionsOf(sections), own, mergedSectionsOf(current)).filter((path) =>
    differsFromOwn(current, path),
  );
  return { edits: paths.filter((path) => !isConflict(path)), conflicts: paths.filter(isConflict) };
}

function editedPaths(base: unknown, own: unknown, current: unknown): readonly KeyPath[] {
  if (isDeepStrictEqual(base, current)) return [];
  const before = base ?? {};
  const now = current ?? {};
  if (!isMapping(before) || !isMapping(own) || !isMapping(now)) return [[]];
  return sortedKeys({ ...before, ...now }).flatMap((key) =>
    editedPaths(valueAt(before, [key]), valueAt(own, [key]), valueAt(now, [key])).map((path) => [key, ...path]),
  );
}

/** Returns a copy of `data` with the values that `source` has at these paths. Keys that `source` lacks are removed. */
export function withValuesOf(data: Data, source: Data, paths: readonly KeyPath[]): Data {
  return paths.reduce((merged, path) => withValueOf(merged, source, path) as Data, data);
}

function withValueOf(target: unknown, source: unknown, [key, ...rest]: KeyPath): unknown {
  if (key === undefined) return source;
  const value = withValueOf(valueAt(target, [key]), valueAt(source, [key]), rest);
  const merged = { ...(isMapping(target) && target), [key]: value };
  const entries = Object.entries(merged).filter(([, each]) => each !== undefined);
  return entries.length === 0 && source === undefined ? undefined : Object.fromEntries(entries);
}

/**
 * A three-way merge of scenario data. It finds what the user has edited in a scenario file since a run was derived from
 * it, and applies these edits to the run's own scenario. Mappings are merged key by key, and a list is one value.
 */
import { isDeepStrictEqual } from 'node:util';
import { type ParsedScenario, readSections } from '../../scenario/parse.ts';
import { valueAt } from '../../scenario/stated.ts';
import { isMapping, sortedKeys } from '../../scenario/values/fields.ts';
import { hashText } from '../../simulator/random/index.ts';

type Data = ParsedScenario['data'];
type KeyPath = readonly string[];

/** The sections that describe the system under test. An edit of them may fix a bug. */
export const systemSections = ['compose', 'programs', 'protocol', 'settings'];

/** The sections that say what the system must achieve, and on which date. An edit of them can only hide a bug. */
export const claimSections = ['guarantees', 'deadlines', 'heal', 'start-date'];

/** The state of a scenario file when a run was derived from it. */
export interface MergeBase {
  /** The result of `mergedSectionsOf` for the file, without `--set`, drawn values and shrinking. */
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

/**
 * Returns the system and claim sections in the form in which they are compared. Copies through JSON, so that the result
 * equals its copy in a failure file.
 */
export function mergedSectionsOf(data: Data): Data {
  const sections = { ...onlyMergedSections(data), programs: mapValues(data.programs, withHashedSettings) };
  return JSON.parse(JSON.stringify(sections));
}

function onlyMergedSections(data: Data): Data {
  return Object.fromEntries([...systemSections, ...claimSections].map((name) => [name, data[name]]));
}

/** A hash is enough to detect an edit, and keeps a password that `--set` has replaced out of the failure file. */
function withHashedSettings(program: unknown): unknown {
  const hashed = (value: unknown): unknown =>
    typeof value === 'object' ? mapValues(value, hashed) : hashText(JSON.stringify([value])).toString(16);
  return mapValues(program, (value, key) => {
    if (key === 'upgrade') return withHashedSettings(value);
    return ['env', 'args', 'exec', 'files'].includes(key) ? hashed(value) : value;
  });
}

/** Maps the items of a list or the values of a mapping. Returns other data unchanged. */
function mapValues(data: unknown, change: (value: unknown, key: string) => unknown): unknown {
  if (Array.isArray(data)) return data.map((item, index) => change(item, String(index)));
  if (!isMapping(data)) return data;
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, change(value, key)]));
}

/**
 * Lists the keys that were added, changed or removed between `base` and `current`. An edit is a conflict if the run's
 * scenario has a value from another source there, such as `--set` or a random draw.
 */
export function findEdits({ sections, setKeys }: MergeBase, scenario: Data, current: Data) {
  const own = mergedSectionsOf(scenario);
  const now = mergedSectionsOf(current);
  const differsFromOwn = (data: Data, path: KeyPath) => !isDeepStrictEqual(valueAt(data, path), valueAt(own, path));
  const isSet = (path: KeyPath) => setKeys.some((key) => `${path.join('.')}.`.startsWith(`${key}.`));
  const isConflict = (path: KeyPath) => isSet(path) || differsFromOwn(sections, path);
  const paths = editedPaths(onlyMergedSections(sections), own, now).filter((path) => differsFromOwn(now, path));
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

/**
 * Caches module resolutions and sources of installed packages across processes. Without this cache, resolving and
 * reading take a third of the startup of a process with Socket.IO. The simulator's thread keeps the cache.
 */
import { isFailure } from '../../../machine/failure.ts';
import { findIfUnchanged, listChangedPaths, withFilesRead } from '../files/source.ts';
import { internal, simulator, simulatorOneWay } from '../system.ts';

const { readFileSync } = internal<typeof import('node:fs')>('fs');

let cache: ReadonlyMap<string, unknown> | undefined;

/** Whether the path lies in a package, and this simulated machine has changed no package. */
function isInstalled(path: string): boolean {
  if (!path.includes('/node_modules/')) return false;
  return listChangedPaths().every((changed) => !changed.includes('/node_modules') && !path.startsWith(`${changed}/`));
}

/**
 * `lookup` names what is computed for `path`, such as its text or the resolution of an import. `compute` must depend
 * only on installed packages. The result holds while the real file at `path` is unchanged.
 */
export function memoize<Value>(path: string, lookup: string, compute: () => Value): Value {
  if (!isInstalled(path)) return compute();
  cache ??= simulator.modules.loadLookups();
  const key = `${path}\0${lookup}`;
  if (cache.has(key)) return cache.get(key) as Value;
  const { emitWarning } = process;
  // A warning must appear in every process.
  let hasWarned = false;
  process.emitWarning = (...args: unknown[]) => {
    hasWarned = true;
    Reflect.apply(emitWarning, process, args);
  };
  try {
    // The files that a run reports as read must not depend on the state of this cache.
    const { value } = withFilesRead(compute);
    const unchanged = findIfUnchanged(path, true);
    const realPath = unchanged === undefined || isFailure(unchanged) ? undefined : unchanged.realPaths[0];
    if (!hasWarned) simulatorOneWay.modules.saveLookup(key, value, realPath);
    return value;
  } finally {
    process.emitWarning = emitWarning;
  }
}

export function readPackageText(path: string): string {
  const { value: text, filesRead } = memoize(path, 'text', () => withFilesRead(() => readFileSync(path, 'utf8')));
  for (const realPath of filesRead) simulatorOneWay.files.addFileRead(realPath);
  return text;
}

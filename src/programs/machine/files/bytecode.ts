/**
 * Keeps Python's bytecode caches in the project valid. A cache holds the real mtime of its source (PEP 552), but
 * programs see a fixed mtime.
 */
import { basename, dirname, join } from 'node:path';

const flagsOffset = 4;
const mtimeOffset = 8;
const headerBytes = 16;

/** Undefined unless the path is that of a cache. */
export function sourceOfBytecode(path: string): string | undefined {
  if (!path.endsWith('.pyc') || basename(dirname(path)) !== '__pycache__') return undefined;
  return join(dirname(dirname(path)), `${basename(path).split('.')[0]}.py`);
}

/** A copy of the cache for a source with another mtime. Undefined if the cache is stale, or holds a hash instead. */
export function withSourceTime(cache: Uint8Array, realSeconds: number, shownSeconds: number): Uint8Array | undefined {
  if (cache.length < headerBytes) return undefined;
  const copy = new Uint8Array(cache);
  const header = new DataView(copy.buffer);
  if (header.getUint32(flagsOffset) !== 0 || header.getUint32(mtimeOffset, true) !== realSeconds >>> 0)
    return undefined;
  header.setUint32(mtimeOffset, shownSeconds, true);
  return copy;
}

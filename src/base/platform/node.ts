/** The platform of the command and of the library. */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { promiseHooks } from 'node:v8';
import { Script } from 'node:vm';
import { constants, inflateRawSync } from 'node:zlib';
import type * as minizlib from 'minizlib';
import { shippedPath } from '../installation/shipped-files.ts';
import { cpuClock } from './cpu-time.ts';
import { heap } from './heap.ts';
import type { Abort, Platform } from './platform.ts';

const load = createRequire(import.meta.url);
/** Taken early, because `process.cwd()` is `/` while protocol code runs. */
const cwd = process.cwd.bind(process);

export const platform: Platform = {
  cpuClock,
  paths: {
    separator: sep,
    packageRoot: shippedPath('/'),
    isAbsolute,
    ofFrame: pathOfFrame,
    relative: (path) => relative(cwd(), path),
  },
  heap,
  runAbortable,
  watchPromises(onCreated) {
    const stop = promiseHooks.onInit(onCreated);
    return () => void stop();
  },
  // Unlike `require`, this calls no hooks of a test runner, which would get simulated promises.
  modules: { load: process.getBuiltinModule, syncExports: syncBuiltinESMExports },
  process,
  // Most commands inflate nothing, and start faster without this package.
  get zlib() {
    return { ...(load('minizlib') as typeof minizlib), constants, inflateRawSync };
  },
};

/** The script sees only globals, and finds its callback under this key. It reads the key once, so calls may nest. */
const slot = Symbol.for('tutti.batch');
/** The globals of the script. Some test runners give modules other globals. */
const globals = new Script('globalThis').runInThisContext() as object;
const script = new Script(`globalThis[Symbol.for('tutti.batch')]()`, { filename: 'tutti-batch' });

/** JavaScript cannot interrupt itself, but `node:vm` can abort a script. */
function runAbortable(callback: () => void, abort: Abort): boolean {
  Object.defineProperty(globals, slot, { value: callback, configurable: true });
  try {
    script.runInThisContext({ displayErrors: false, ...abort });
    return true;
  } catch (error) {
    const code = 'timeout' in abort ? 'ERR_SCRIPT_EXECUTION_TIMEOUT' : 'ERR_SCRIPT_EXECUTION_INTERRUPTED';
    if (!hasCode(error, code)) throw error;
    return false;
  } finally {
    delete (globals as Record<symbol, unknown>)[slot];
  }
}

function hasCode(error: unknown, code: string): boolean {
  return typeof error === 'object' && error !== null && 'code' in error && error.code === code;
}

/** On Windows, a location without a drive belongs to a simulated machine. */
function pathOfFrame(location: string): string {
  if (location.startsWith('/')) return posix.resolve(location);
  if (!location.startsWith('file:')) return isAbsolute(location) ? resolve(location) : location;
  try {
    return fileURLToPath(location, /^file:\/\/\/(?![a-z]:)/i.test(location) ? { windows: false } : undefined);
  } catch {
    return location;
  }
}

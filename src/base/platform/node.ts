/** The platform of the command and of the library. */
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { isAbsolute, posix, relative, resolve, sep } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { promiseHooks } from 'node:v8';
import { constants, inflateRawSync } from 'node:zlib';
import type * as minizlib from 'minizlib';
import { shippedPath } from '../installation/shipped-files.ts';
import { runUntilSigint, runWithTimeout } from './abortable.ts';
import { cpuClock } from './cpu-time.ts';
import { heap } from './heap.ts';
import type { Platform } from './platform.ts';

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
  runWithTimeout,
  runUntilSigint,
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

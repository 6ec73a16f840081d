// The rule that maps sources to the build: `src/X.ts` becomes `dist/X.js` if it ships as a single module, and
// `dist/modules/X.js` otherwise. Users get the others in a bundle. Tests and benchmarks import them one by one, because
// that saves each process 15 s of compiling, and simulations take a sixth less CPU time than under vitest's loader.
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * The sandbox knows protocols by their path, and reports their lines. Packages that a user's protocol imports must get
 * the same contract. The clients run in a user's program or page. The files of `base` are their imports.
 */
const singleModules =
  /^(?:protocols\/|contract\/|clients\/(?:browser\/|user\/index$)|cluster\/(?:client\/|host$)|base\/[^/]+$)/;

export const posix = (path) => path.replaceAll(sep, '/');

/** `cli/main` for `src/cli/main.ts`. Undefined for a file that is no source. */
export function nameOf(file) {
  return /^src\/(.+)\.ts$/.exec(posix(relative(root, file)))?.[1];
}

export function shipsAsModule(file) {
  return singleModules.test(nameOf(file) ?? '');
}

/** An absolute path with forward slashes. Undefined for a file that is no source. */
export function builtFileOf(file) {
  const name = nameOf(file);
  return name && posix(resolve(root, shipsAsModule(file) ? 'dist' : 'dist/modules', `${name}.js`));
}

/** Finds the files that come with tutti, in a clone and in an installed package. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';

/** A package can resolve its own name from any of its files, so the build is free to move this code. */
const packageRoot = dirname(createRequire(import.meta.url).resolve('tutti/package.json'));

/** The absolute path for a path from the root of the package: `src/clients/user/tutti.py`. */
export function shippedPath(path: string): string {
  return join(packageRoot, path);
}

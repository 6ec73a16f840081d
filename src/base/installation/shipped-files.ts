/** Finds the files that come with tutti, in a clone and in an installed package. */
import { fileURLToPath } from 'node:url';

/** The absolute path for a path from the root of the package: `src/clients/user/tutti.py`. */
export function shippedPath(path: string): string {
  return fileURLToPath(new URL(`../../../${path}`, import.meta.url));
}

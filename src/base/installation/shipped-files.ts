/** Finds the files that come with tutti, in a clone and in an installed package. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/** The absolute path for a path from the root of the package: `src/clients/user/tutti.py`. */
export function shippedPath(path: string): string {
  return fileURLToPath(new URL(`../../../${path}`, import.meta.url));
}

/** A path at which the user can open a page of the manual. It is relative in the root of a project or of a clone. */
export function manualPath(page: string): string {
  const path = `scenarios/manual/${page}`;
  return [`node_modules/tutti/${path}`, path].find((each) => existsSync(each)) ?? shippedPath(path);
}

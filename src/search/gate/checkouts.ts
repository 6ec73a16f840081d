/** Maps paths between the two checkouts that `--base` compares. */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, contains, repositoryOf, withForwardSlashes } from '../../base/files/folders.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { InputError } from '../../scenario/errors.ts';

/** The real paths of two corresponding folders. They are equal for `--base .`. */
export interface Checkouts {
  readonly change: string;
  readonly base: string;
}

/**
 * Pairs the folder `base` with the working directory or with the root of the repository. If neither contains the
 * scenario `file`, the counterpart is the scenario's folder. Returns undefined if the base lacks the scenario.
 */
export function findCheckouts(base: string, file: string): Checkouts | undefined {
  const cwd = realpathSync('.');
  const folder = realpathSync(dirname(file));
  const repository = repositoryOf(folder);
  const roots = repository === undefined ? [] : [repository];
  const inOrder = repositoryOf(base) === base ? [...roots, cwd] : [cwd, ...roots];
  const around = inOrder
    .map((change) => widened({ change, base }, repository))
    .filter(({ change }) => contains(change, folder));
  const candidates = around.length > 0 ? around : [{ change: folder, base }];
  // `--base .` also serves a scenario from elsewhere, such as a shipped one.
  if (base === cwd) candidates.push({ change: base, base });
  return candidates.find((each) => existsSync(inBase(file, each)));
}

/** If both folders have the same path within their repositories, returns the two repository roots instead. */
function widened({ change, base }: Checkouts, repository: string | undefined): Checkouts {
  if (repository === undefined || !contains(repository, change)) return { change, base };
  const root = resolve(base, relative(change, repository));
  return relative(root, base) === relative(repository, change) ? { change: repository, base: root } : { change, base };
}

/** Returns the absolute path of the file's counterpart in the base. A file outside the checkout maps to itself. */
export function inBase(file: string, { change, base }: Checkouts): string {
  const path = join(realpathSync(dirname(file)), basename(file));
  return contains(change, path) ? join(base, relative(change, path)) : path;
}

/**
 * A base that runs code of the change shows each new bug too, and the bug would pass as an old one.
 *
 * @throws InputError if one of the `used` files or folders belongs to the change.
 */
export function checkIsolation(used: Iterable<string>, { change, base }: Checkouts): void {
  if (change === base) return;
  for (const path of used) {
    if (!existsSync(path)) continue;
    const real = realpathSync(path);
    // One checkout may lie inside the other, so the innermost decides.
    const checkout = ancestorsOf(real).find((folder) => folder === change || folder === base);
    if (checkout !== change || isOfTutti(real)) continue;
    throw InputError.of(
      '--base',
      `the system uses ${real} from the checkout under test`,
      `install the base's own packages in ${base}, and keep its paths and symbolic links inside that folder`,
    );
  }
}

export function isOfTutti(path: string): boolean {
  return withForwardSlashes(path).includes('/node_modules/tutti/') || contains(shippedPath('dist'), path);
}

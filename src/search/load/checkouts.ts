/**
 * Maps paths between the two checkouts that `--base` compares: the baseline (`base`) and the version under test
 * (`change`). Also checks that the baseline uses no file of the other checkout. If it did, it would show every new bug
 * too, and the bug would be dismissed as an old one.
 */
import { type Dirent, existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { ancestorsOf, contains, nearestWith, repositoryOf, withForwardSlashes } from '../../base/files/folders.ts';
import { kindOf, readText } from '../../base/files/read.ts';
import { locate, mountsOf, pathsOfImage } from '../../programs/index.ts';
import { InputError } from '../../scenario/errors.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import { entryFilesOf } from './fingerprint.ts';
import { isProtocolFile, type PreparedScenario } from './prepare.ts';

/**
 * The real paths of the corresponding folders in the baseline checkout (`base`) and in the checkout under test
 * (`change`). They are equal if `--base` compares one checkout with itself under different options.
 */
export interface Checkouts {
  readonly change: string;
  readonly base: string;
}

export const checkoutRemedy =
  'check out the base version, for example with `git worktree add ../base main`, then install and build it';

/**
 * Pairs the baseline folder `dir` with its counterpart in the checkout under test, which is the working directory or
 * the repository root. `file` is the scenario or protocol under test. If neither contains `file`, the counterpart is
 * the folder of `file`.
 * @throws InputError if `dir` does not exist, or has no counterpart of the file's folder.
 */
export function findCheckouts(dir: string, file: string): Checkouts {
  if (kindOf(dir) !== 'folder') throw InputError.of('--base', `there is no folder ${dir}`, checkoutRemedy);
  const base = realpathSync(dir);
  const cwd = realpathSync('.');
  const folder = realpathSync(dirname(file));
  const repository = repositoryOf(folder);
  const roots = repository === undefined ? [] : [repository];
  const inOrder = repositoryOf(base) === base ? [...roots, cwd] : [cwd, ...roots];
  const around = inOrder
    .map((change) => widened({ change, base }, repository))
    .filter(({ change }) => contains(change, folder));
  const candidates = around.length > 0 ? around : [{ change: folder, base }];
  const found =
    candidates.find((each) => existsSync(inBase(file, each))) ??
    candidates.find((each) => existsSync(dirname(inBase(file, each))));
  if (found !== undefined) return found;
  const remedy = 'name the folder of the base that corresponds to the working directory, or the root of its repository';
  throw InputError.of('--base', `${dir} has no folder ${relative(cwd, folder)}`, remedy);
}

/** If both folders have the same path within their repositories, returns the two repository roots instead. */
function widened({ change, base }: Checkouts, repository: string | undefined): Checkouts {
  if (repository === undefined || !contains(repository, change)) return { change, base };
  const root = resolve(base, relative(change, repository));
  return relative(root, base) === relative(repository, change) ? { change: repository, base: root } : { change, base };
}

/** Returns the absolute path of the file's counterpart in the baseline. A file outside the checkout maps to itself. */
export function inBase(file: string, { change, base }: Checkouts): string {
  const path = join(realpathSync(dirname(file)), basename(file));
  return contains(change, path) ? join(base, relative(change, path)) : path;
}

/** @throws InputError if the baseline's packages are not installed, or it uses a file of the version under test. */
export function checkIsolation(base: PreparedScenario, checkouts: Checkouts): void {
  const { scenario, folder = '.', services, protocolSpecifier = '' } = base;
  const programs = (scenario.programs ?? []).flatMap(versionsOf);
  const modules = [
    ...programs.flatMap(({ run }) => (run === undefined ? [] : resolve(folder, run))),
    ...(isProtocolFile(protocolSpecifier) ? [resolve(protocolSpecifier)] : []),
  ];
  const reject = (paths: readonly string[], remedy: string) => {
    const path = paths.find((each) => isOfChange(each, checkouts));
    if (path === undefined) return;
    const link = realpathSync(path) === path ? '' : `, through ${path}`;
    throw InputError.of(
      '--base',
      `the base would use ${realpathSync(path)} from the checkout under test${link}`,
      remedy,
    );
  };
  reject(
    [...modules, ...(services?.composeFiles ?? []), ...programs.flatMap((program) => pathsOf(program, folder))],
    'in the base, refer to this file by a relative path that stays inside the base checkout',
  );
  const packageFolders = [...new Set(modules.flatMap((file) => packageFolderOf(file) ?? []))];
  const projects = programs.flatMap((program) => (program.image ? [] : locate(program, folder).sourceRoot));
  reject(
    [...packageFolders, ...modules.flatMap(resolvedPackagesOf), ...projects],
    `install the base's own packages in ${checkouts.base}, for example with npm ci`,
  );
  reject(
    [checkouts.base, ...packageFolders].flatMap((each) => linksIn(each, checkouts)),
    "replace the symbolic link with the base checkout's own files",
  );
  for (const file of modules) checkInstalled(file);
}

/**
 * Whether the path belongs to the version under test. One checkout may be inside the other, so the innermost decides.
 */
function isOfChange(path: string, { change, base }: Checkouts): boolean {
  if (!existsSync(path)) return false;
  return ancestorsOf(realpathSync(path)).find((folder) => folder === change || folder === base) === change;
}

function pathsOf(program: ProgramPlan, folder: string): readonly string[] {
  const { binaries, moved } = locate(program, folder);
  return [
    ...entryFilesOf(program, folder),
    ...mountsOf(program, folder).map(([, path]) => path),
    ...binaries,
    ...moved.flatMap(({ mounts }) => mounts.map(([, path]) => path)),
    ...(program.image === undefined ? [resolve(folder, program.cwd ?? '.')] : pathsOfImage(program.image, folder)),
  ];
}

function packageFolderOf(file: string): string | undefined {
  const parent = nearestWith('node_modules', ancestorsOf(file));
  return parent && join(parent, 'node_modules');
}

/** Paths that both checkouts may share, because they hold no code under test. */
const sharedPath = /\/(\.git|\.env|node_modules\/tutti)$/;
const installedPackage = /\/node_modules\/(@[^/]+\/)?[^@/][^/]*$/;

/**
 * Returns the symbolic links below `folder`. An installed package may itself be a link, but its files are not searched.
 */
function linksIn(folder: string, checkouts: Checkouts): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (sharedPath.test(withForwardSlashes(path)) || path === checkouts.change) return [];
    if (entry.isSymbolicLink()) return path;
    return entry.isDirectory() && !installedPackage.test(withForwardSlashes(path)) ? linksIn(path, checkouts) : [];
  });
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // Skip an unreadable folder, such as the volume of a real container. A simulated program could not read it either.
    return [];
  }
}

/**
 * Returns the paths to which Node resolves the dependencies of the file's project. They may be outside the checkout,
 * because Node also searches parent folders.
 */
function resolvedPackagesOf(file: string): readonly string[] {
  const root = nearestWith('package.json', ancestorsOf(file));
  if (root === undefined) return [];
  return ['dependencies', 'devDependencies']
    .flatMap((section) => dependenciesIn(join(root, 'package.json'), section))
    .filter((name) => name !== 'tutti')
    .flatMap(
      (name) =>
        ancestorsOf(file)
          .map((folder) => join(folder, 'node_modules', name))
          .find(existsSync) ?? [],
    );
}

/** Returns the YAML files that exist only in the baseline, ignoring `node_modules` and hidden folders. */
export function removedYamlFiles(checkouts: Checkouts, folder = checkouts.base): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.name.startsWith('.') || entry.name === 'node_modules' || path === checkouts.change) return [];
    if (entry.isDirectory()) return removedYamlFiles(checkouts, path);
    const isYaml = entry.isFile() && /\.ya?ml$/.test(entry.name);
    return isYaml && !existsSync(join(checkouts.change, relative(checkouts.base, path))) ? path : [];
  });
}

function dependenciesIn(manifest: string, section = 'dependencies'): readonly string[] {
  const text = readText(manifest).trim();
  try {
    return Object.keys(JSON.parse(text)[section] ?? {});
  } catch {
    throw InputError.of(manifest, 'this file in the base checkout is not a JSON object', checkoutRemedy);
  }
}

function checkInstalled(file: string): void {
  const root = nearestWith('package.json', ancestorsOf(file));
  if (root === undefined || packageFolderOf(file) !== undefined) return;
  const manifest = join(root, 'package.json');
  // The package `tutti` need not be installed in the baseline, because the running tutti supplies it.
  const missing = dependenciesIn(manifest).find((name) => name !== 'tutti');
  if (missing !== undefined)
    throw InputError.of(manifest, `the base needs ${missing}, but has no node_modules`, `run npm ci in ${root}`);
}

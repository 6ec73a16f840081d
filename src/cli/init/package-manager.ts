/** Finds the package manager of a Node project, from the field `packageManager` or else from its lock file. */
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { unlessFileError } from '../../base/files/file-error.ts';
import { ancestorsOf, contains, repositoryOf } from '../../base/files/folders.ts';
import { jsonIn } from '../../base/files/manifest.ts';
import { exists, readText } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';

interface PackageManager {
  readonly name: string;
  readonly locks: readonly string[];
  /** The commands that install the manager itself, on a machine with only Node. */
  readonly setUp: readonly string[];
  readonly install: string;
  /** Adds packages for development. */
  readonly add: string;
}

const corepack = ['npm install --global corepack', 'corepack enable'];

const npm: PackageManager = {
  name: 'npm',
  locks: ['package-lock.json', 'npm-shrinkwrap.json'],
  setUp: [],
  install: 'npm ci',
  add: 'npm install --save-dev',
};

const pnpm: PackageManager = {
  name: 'pnpm',
  locks: ['pnpm-lock.yaml'],
  setUp: corepack,
  install: 'pnpm install',
  // pnpm fails until the project allows or denies each build script. koffi's binaries are packages, and need none.
  add: `pnpm add --save-dev ${shellQuoted('--allow-build=!koffi')}`,
};

const yarn: PackageManager = {
  name: 'yarn',
  locks: ['yarn.lock'],
  setUp: corepack,
  install: 'yarn install',
  add: 'yarn add --dev',
};

/** Yarn 1 needs `-W` at the root of a workspace, and ignores it elsewhere. Later versions reject it. */
const yarnClassic: PackageManager = { ...yarn, add: 'yarn add --dev -W' };

const bun: PackageManager = {
  name: 'bun',
  locks: ['bun.lock', 'bun.lockb'],
  setUp: ['npm install --global bun'],
  install: 'bun install --frozen-lockfile',
  add: 'bun add --dev',
};

const managers = [npm, pnpm, yarn, bun];

const manifest = z.object({ packageManager: z.string() });

/** `root` is the nearest folder with a lock file. */
export function packageManagerIn(folder: string): PackageManager & { readonly root: string | undefined } {
  const folders = foldersUpToRepository(resolve(folder));
  const hasLock = (each: string, { locks }: PackageManager) => locks.some((lock) => exists(join(each, lock)));
  const root = folders.find((each) => managers.some((manager) => hasLock(each, manager)));
  const stated = folders
    .filter((each) => root === undefined || contains(root, each))
    .map((each) => jsonIn(join(each, 'package.json'), manifest)?.packageManager)
    .find(Boolean);
  const manager =
    managers.find(({ name }) => stated?.startsWith(`${name}@`)) ??
    managers.find((each) => root !== undefined && hasLock(root, each));
  return { ...inProjectVersion(manager ?? npm, stated ?? '', root), root };
}

/** `stated` is the field `packageManager`. */
function inProjectVersion(manager: PackageManager, stated: string, root: string | undefined): PackageManager {
  // Corepack reads the version from `package.json` itself, but does not support Bun.
  const bunVersion = /^bun@[\w.-]+/.exec(stated)?.[0];
  if (bunVersion !== undefined) return { ...bun, setUp: [`npm install --global ${bunVersion}`] };
  if (manager !== yarn) return manager;
  if (stated.startsWith('yarn@')) return stated.startsWith('yarn@1.') ? yarnClassic : yarn;
  const lock = root && unlessFileError(() => readText(join(root, 'yarn.lock')));
  return lock?.includes('\n__metadata:') ? yarn : yarnClassic;
}

export function foldersUpToRepository(folder: string): readonly string[] {
  const repository = repositoryOf(folder) ?? folder;
  return ancestorsOf(folder).filter((each) => contains(repository, each));
}

/** Finds the package manager of a Node project, from `package.json` or else from its lock file, and its commands. */
import { join, resolve } from 'node:path';
import { z } from 'zod';
import { shellQuoted } from '../shell.ts';
import { unlessFileError } from './file-error.ts';
import { ancestorsOf, contains, nearestWith, repositoryOf } from './folders.ts';
import { jsonIn, lenient } from './manifest.ts';
import { exists, readText } from './read.ts';

interface PackageManager {
  readonly name: string;
  readonly locks: readonly string[];
  /** The commands that install the manager itself, on a machine with only Node. */
  readonly setUp: readonly string[];
  readonly install: string;
  /** Adds packages for development. */
  readonly add: string;
  /** Runs the command of an installed package, such as tutti. */
  readonly exec: string;
  readonly defaultsToPlugAndPlay?: boolean;
}

const corepack = ['npm install --global corepack', 'corepack enable'];

const npm: PackageManager = {
  name: 'npm',
  locks: ['package-lock.json', 'npm-shrinkwrap.json'],
  setUp: [],
  install: 'npm ci',
  add: 'npm install --save-dev',
  exec: 'npx',
};

const pnpm: PackageManager = {
  name: 'pnpm',
  locks: ['pnpm-lock.yaml'],
  setUp: corepack,
  install: 'pnpm install',
  // pnpm fails until the project allows or denies each build script. koffi's binaries are packages, and need none.
  add: `pnpm add --save-dev ${shellQuoted('--allow-build=!koffi')}`,
  exec: 'pnpm exec',
};

const yarn: PackageManager = {
  name: 'yarn',
  locks: ['yarn.lock'],
  setUp: corepack,
  install: 'yarn install',
  add: 'yarn add --dev',
  exec: 'yarn run',
  defaultsToPlugAndPlay: true,
};

/** Yarn 1 needs `-W` at the root of a workspace, and ignores it elsewhere. Later versions reject it. */
const yarnClassic: PackageManager = { ...yarn, add: 'yarn add --dev -W', defaultsToPlugAndPlay: false };

const bun: PackageManager = {
  name: 'bun',
  locks: ['bun.lock', 'bun.lockb'],
  setUp: ['npm install --global bun'],
  install: 'bun install --frozen-lockfile',
  add: 'bun add --dev',
  exec: 'bunx --no-install',
};

const managers = [npm, pnpm, yarn, bun];

const engine = z.object({ name: z.string() });
const manifest = z.object({
  packageManager: lenient(z.string()),
  devEngines: lenient(z.object({ packageManager: z.union([engine, z.array(engine)]) })),
});

/** `root` is the nearest folder with a lock file. */
export function packageManagerIn(folder: string): PackageManager & { readonly root: string | undefined } {
  const folders = foldersUpToRepository(resolve(folder));
  const hasLock = (each: string, { locks }: PackageManager) => locks.some((lock) => exists(join(each, lock)));
  const root = folders.find((each) => managers.some((manager) => hasLock(each, manager)));
  const manifests = folders
    .filter((each) => root === undefined || contains(root, each))
    .map((each) => unlessFileError(() => jsonIn(join(each, 'package.json'), manifest)));
  const stated = manifests.find((each) => each?.packageManager)?.packageManager ?? '';
  const allowed = manifests.flatMap((each) => each?.devEngines?.packageManager ?? []).map(({ name }) => name);
  const manager =
    managers.find(({ name }) => stated.startsWith(`${name}@`)) ??
    managers.find((each) => root !== undefined && hasLock(root, each)) ??
    managers.find(({ name }) => allowed.includes(name)) ??
    npm;
  // The manual uses npx, which works with every manager unless `devEngines` forbids npm. `pnpm init` writes that field.
  const allowsNpm = allowed.length === 0 || allowed.includes(npm.name);
  return { ...inProjectVersion(manager, stated, root), exec: allowsNpm ? npm.exec : manager.exec, root };
}

/** The start of each command line of tutti that users can paste in `folder`. */
export function tuttiCommand(folder = '.'): string {
  return `${packageManagerIn(folder).exec} tutti`;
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

/** Without a repository, the last folder is the nearest one with a `package.json`. */
export function foldersUpToRepository(folder: string): readonly string[] {
  const repository = repositoryOf(folder) ?? nearestWith('package.json', ancestorsOf(folder)) ?? folder;
  return ancestorsOf(folder).filter((each) => contains(repository, each));
}

/**
 * Finds out how a project installs its packages, and which version of Node it uses. The parameter `folders` lists the
 * absolute paths from the scenario's folder up to the root of the repository. No other folder is read.
 */
import { join, relative } from 'node:path';
import { parseDocument } from 'yaml';
import { z } from 'zod';
import { withForwardSlashes } from '../../base/files/folders.ts';

/** Returns the text of a file, or undefined if the file is missing. */
export type ReadFile = (path: string) => string | undefined;

interface Installation {
  readonly folder: string;
  /** The command that installs the package manager itself. */
  readonly setUp?: string;
  readonly install: string;
}

/** Treats a malformed value as missing. The package manager will report it better than `init` could. */
const lenient = <Schema extends z.ZodType>(schema: Schema) => schema.optional().catch(undefined);
const versions = lenient(z.record(z.string(), z.string()));
const tool = z.object({ name: z.string(), version: z.string().optional() });
const tools = lenient(z.union([z.array(tool), tool.transform((one) => [one])]));
const patterns = z.array(z.string());
const workspaces = lenient(z.union([patterns, z.object({ packages: patterns }).transform(({ packages }) => packages)]));
const manifest = z.object({
  packageManager: lenient(z.string()),
  devEngines: lenient(z.object({ packageManager: tools, runtime: tools })),
  engines: versions,
  volta: versions,
  dependencies: versions,
  devDependencies: versions,
  workspaces,
});

const lockFiles = {
  'pnpm-lock.yaml': 'pnpm',
  'yarn.lock': 'yarn',
  'package-lock.json': 'npm',
  'npm-shrinkwrap.json': 'npm',
};
/** These files identify the package manager in a project that has no lock file yet. */
const settingsFiles = { 'pnpm-workspace.yaml': 'pnpm', '.yarnrc.yml': 'yarn' };
const pnpmForOldLockFile: Readonly<Record<string, string>> = { 5: '7', 6: '8' };

/**
 * The files from which actions/setup-node reads the Node version, besides `package.json`, each with a regex for the
 * version.
 */
const versionFiles = {
  '.nvmrc': /^v?([^\s#]+)/m,
  '.node-version': /^v?([^\s#]+)/m,
  '.tool-versions': /^node(?:js)?\s+(\S+)/m,
  'mise.toml': /^node\s*=[^"'[]*["']([^"']+)/m,
};

/** Returns the install commands, outermost folder first. Workspace members are skipped: their root installs them. */
export function installationsOf(folders: readonly string[], read: ReadFile): readonly Installation[] {
  const packages = folders.filter((folder) =>
    ['package.json', 'pnpm-workspace.yaml'].some((name) => read(join(folder, name)) !== undefined),
  );
  const installations = packages.flatMap((folder, index) => {
    const above = packages.slice(index + 1);
    if (above.some((root) => isMember(folder, root, read))) return [];
    const { dependencies, devDependencies, workspaces } = manifestOf(folder, read);
    const hasPackages = dependencies ?? devDependencies ?? workspaces ?? managerOf(folder, read);
    return hasPackages ? installationIn(folder, above, read) : [];
  });
  return installations.reverse();
}

function installationIn(folder: string, above: readonly string[], read: ReadFile): Installation {
  const { name, version } = managerOf(folder, read) ?? {};
  if (name === 'pnpm') {
    const [, format = ''] = /^lockfileVersion: '?(\d+)/m.exec(read(join(folder, 'pnpm-lock.yaml')) ?? '') ?? [];
    const setUp = `npm install --global 'pnpm@${version ?? pnpmForOldLockFile[format] ?? 10}'`;
    const workspace = [folder, ...above].find((each) => read(join(each, 'pnpm-workspace.yaml')) !== undefined);
    // Below a workspace, pnpm would install the workspace instead of this folder.
    const option = (workspace ?? folder) === folder ? '' : ' --ignore-workspace';
    return { folder, setUp, install: `pnpm install --frozen-lockfile${option}` };
  }
  if (name !== 'yarn') return { folder, install: 'npm ci' };
  const hasBerryFiles =
    read(join(folder, '.yarnrc.yml')) !== undefined || read(join(folder, 'yarn.lock'))?.includes('__metadata:');
  const isBerry = version === undefined ? hasBerryFiles : !/^\D*1\b/.test(version);
  // Simulated programs load their packages from node_modules, which Plug'n'Play does not write.
  const install = isBerry ? 'YARN_NODE_LINKER=node-modules yarn install --immutable' : 'yarn install --frozen-lockfile';
  // Node 25 has no Corepack, and the Corepack of Node 22.12 has expired keys. Version 0.34 runs on every supported
  // Node.
  return { folder, setUp: 'npm install --global corepack@0.34', install };
}

function managerOf(folder: string, read: ReadFile): z.infer<typeof tool> | undefined {
  const { packageManager, devEngines } = manifestOf(folder, read);
  const [name, version] = packageManager?.split(/[@+]/) ?? [];
  if (name) return { name, version };
  const found = Object.entries({ ...lockFiles, ...settingsFiles }).find(
    ([file]) => read(join(folder, file)) !== undefined,
  );
  return devEngines?.packageManager?.[0] ?? (found && { name: found[1] });
}

function isMember(folder: string, root: string, read: ReadFile): boolean {
  const listed = workspaces.parse(dataOf(join(root, 'pnpm-workspace.yaml'), read)) ?? manifestOf(root, read).workspaces;
  const path = `${portablePath(root, folder)}/`;
  const matching = listed?.filter((pattern) => expressionFor(pattern).test(path)) ?? [];
  return matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'));
}

/**
 * Converts a workspace glob to a regex for paths that end with a slash. Supports `*`, `**` and `{a,b}`, and ignores a
 * leading `!`.
 */
function expressionFor(pattern: string): RegExp {
  const source = `${pattern.replace(/^!?(\.\/)?|\/$/g, '')}/`
    .replace(/[.+?^$()|[\]\\]/g, '\\$&')
    .replace(/\*\*\/|\*/g, (stars) => (stars === '*' ? '[^/]*' : '(.*/)?'))
    .replace(/\{(.*?)\}/g, (_, choices: string) => `(${choices.replaceAll(',', '|')})`);
  return new RegExp(`^${source}$`);
}

/**
 * Returns the file that sets the project's Node version, preferring a pinned version to a range in `engines`. Returns
 * undefined if there is no such file, or if the version is too old for tutti.
 */
export function nodeVersionFileOf(folders: readonly string[], read: ReadFile): string | undefined {
  const pins = folders.flatMap((folder) => {
    const { volta, devEngines } = manifestOf(folder, read);
    const runtime = devEngines?.runtime?.find(({ name }) => name === 'node');
    const inFiles = Object.entries(versionFiles).map(([name, pattern]) => {
      const file = join(folder, name);
      return { file, version: pattern.exec(read(file) ?? '')?.[1] };
    });
    return [...inFiles, { file: join(folder, 'package.json'), version: volta?.node ?? runtime?.version }];
  });
  const ranges = folders.map((folder) => ({
    file: join(folder, 'package.json'),
    version: manifestOf(folder, read).engines?.node,
  }));
  const { file, version = '' } = [...pins, ...ranges].find((each) => each.version !== undefined) ?? {};
  return isTooOld(version) ? undefined : file;
}

/**
 * tutti needs Node 20.19, or 22.12 and newer. The names of LTS releases are in alphabetical order, and Node 20 is
 * `lts/iron`. Another alias or an open range stands for a recent version.
 */
function isTooOld(version: string): boolean {
  if (/^lts\/[a-h]/i.test(version) || /< ?(1?\d|20)[.0]*$/.test(version)) return true;
  const [, prefix, major, minor] = /^([~^]?)(\d+)(?:\.(\d+))?[.\dx]*$/.exec(version) ?? [];
  const newestMinor = prefix === '^' ? Infinity : Number(minor ?? Infinity);
  if (major === '20') return newestMinor < 19;
  return major === '22' ? newestMinor < 12 : Number(major) < 22;
}

/** A relative path with forward slashes, because a workflow that is written on Windows runs on Linux. */
export function portablePath(from: string, to: string): string {
  return withForwardSlashes(relative(from, to)) || '.';
}

function manifestOf(folder: string, read: ReadFile): Partial<z.infer<typeof manifest>> {
  return manifest.safeParse(dataOf(join(folder, 'package.json'), read)).data ?? {};
}

/** Reads YAML or JSON. */
function dataOf(path: string, read: ReadFile): unknown {
  const document = parseDocument(read(path) ?? '');
  return document.errors.length === 0 ? document.toJS() : undefined;
}

/**
 * Gives each command from the PATH a path that is the same on every real machine, such as /installed/node/bin/node.
 * Programs resolve their own path and search the folders around it, so the real path would change a run.
 */
import { readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { contains } from '../base/files/folders.ts';
import { basePythonOf, isScript, sameBinaryOnPath } from './binaries.ts';
import { installationOf, isSystemFile } from './linux/files/system-layer.ts';
import { type MovedFiles, orUndefined } from './machine/files/source-tree.ts';

const installedFolder = '/installed';
/** One folder of links, so that the program's PATH does not depend on the real one. */
const commandFolder = `${installedFolder}/bin`;

/** All packages share these folders. The group is their prefix. */
const systemBinFolder = /^(\/usr|\/usr\/local)?\/s?bin$/;
const globalNpmPackage = /^(.*?)(\/lib\/node_modules\/(?:@[^/]+\/)?[^/]+)\//;

export interface MovedCommand extends MovedFiles {
  /** As the program sees it. */
  readonly file: string;
  /** The folder of the program's PATH in which a shell finds the command. */
  readonly searchFolder: string;
  /** The real binaries whose installations also stay at their real paths, because their files may name these paths. */
  readonly binaries: readonly string[];
}

/** Both maps are by the name of a command. The result lacks the commands that keep their real paths. */
export function movedCommandsOf(found: ReadonlyMap<string, string>, project: string): Map<string, MovedCommand> {
  const moved = new Map<string, MovedCommand>();
  const rootsOfScripts = new Map<string, string>();
  for (const [name, path] of found) {
    const isInProject = [path, realpathSync(path)].some((each) => contains(project, each));
    // The files of a virtual environment name its real path.
    if (name.includes('/') || isInProject || basePythonOf(path) !== undefined) continue;
    const command = isScript(path) ? moveScript(path, rootsOfScripts) : moveBinary(path, found);
    if (command === undefined) continue;
    const siblings = command.links.filter(([link]) => dirname(link) !== commandFolder || !found.has(basename(link)));
    const own = command.searchFolder === commandFolder ? [[join(commandFolder, name), command.file] as const] : [];
    moved.set(name, { ...command, links: [...siblings, ...own] });
  }
  return moved;
}

/** The start of the program's PATH. */
export function searchFoldersOf(commands: readonly MovedCommand[]): readonly string[] {
  return [commandFolder, ...commands.map(({ searchFolder }) => searchFolder)];
}

function rootOf(path: string): string {
  return join(installedFolder, basename(path));
}

/** The scripts of one installation share a root, because one may write the configuration of another there. */
function moveScript(path: string, rootsByFolder: Map<string, string>): MovedCommand | undefined {
  const real = realpathSync(path);
  const [, prefix, npmPackage] = globalNpmPackage.exec(real) ?? [];
  if (prefix !== undefined && npmPackage !== undefined) {
    const file = join(rootOf(path), relative(prefix, real));
    const mounts = [[rootOf(path) + npmPackage, prefix + npmPackage] as const];
    return { file, searchFolder: commandFolder, binaries: [path], mounts, links: [], linkFolders: [] };
  }
  const entry = entryInOwnPrefix(path);
  // The scripts of a distribution name the paths at which it installs them on every machine.
  if (entry === undefined || isSystemFile(real)) return undefined;
  const root = rootsByFolder.getOrInsertComputed(dirname(entry), () => rootOf(path));
  const command = movePrefix(path, entry, root);
  // Many scripts use `dirname $0`, which does not follow a link.
  return { ...command, searchFolder: dirname(command.file) };
}

function moveBinary(path: string, found: ReadonlyMap<string, string>): MovedCommand | undefined {
  const real = realpathSync(path);
  // A bare copy of a binary uses the files of the original, whose paths are compiled into it.
  const original = entryInOwnPrefix(path) || isSystemFile(real) ? path : (sameBinaryOnPath(path) ?? path);
  const entry = entryInOwnPrefix(original);
  if (entry === undefined) return moveSingleFile(original, found);
  const command = movePrefix(original, entry, rootOf(path));
  const siblings = (orUndefined(() => readdirSync(dirname(entry))) ?? []).map(
    (name) => [join(commandFolder, name), join(dirname(command.file), name)] as const,
  );
  return { ...command, links: [...command.links, ...siblings] };
}

/**
 * The path of the command in the `bin` of an installation that has a prefix of its own. The outer prefix counts if
 * there are two: conda's bin/java links to lib/jvm/bin/java, which needs the libraries of both.
 */
function entryInOwnPrefix(path: string): string | undefined {
  const real = realpathSync(path);
  return [join(realpathSync(dirname(path)), basename(path)), real].find((entry) => {
    const isSingleFile = systemBinFolder.test(dirname(entry)) || installationOf(entry).includes(entry);
    return !isSingleFile && installationOf(entry).some((part) => contains(part, real));
  });
}

function movePrefix(path: string, entry: string, root: string): MovedCommand {
  const movedPathOf = (real: string) => join(root, relative(dirname(dirname(entry)), real));
  // Some programs choose their mode by their name.
  const file = join(movedPathOf(dirname(entry)), basename(path));
  return {
    file,
    searchFolder: commandFolder,
    binaries: [path],
    mounts: installationOf(entry).map((part) => [movedPathOf(part), part]),
    links: basename(entry) === basename(path) ? [] : [[file, basename(entry)]],
    linkFolders: [],
  };
}

/**
 * Links lead from the binary to the rest of /usr, so that it finds `../lib` and the commands beside it. A binary
 * without an installation gets the same links, and so runs as it does in /usr/bin.
 */
function moveSingleFile(path: string, found: ReadonlyMap<string, string>): MovedCommand | undefined {
  const real = realpathSync(path);
  const systemFolder = systemBinFolder.exec(dirname(real));
  // For example, /usr/share/dotnet/dotnet needs the folder around it.
  if (systemFolder === null && isSystemFile(real)) return undefined;
  const [bin = '/usr/bin', prefix = '/usr'] = systemFolder ?? [];
  const root = rootOf(path);
  const file = join(root, 'bin', basename(path));
  const others = [...found.keys()].filter((name) => name !== basename(path) && !name.includes('/'));
  const siblings = systemFolder ? [] : others.filter((name) => found.get(name) === join(dirname(path), name));
  const siblingLinks = siblings.map((name) => {
    const sibling = join(dirname(path), name);
    return [join(root, 'bin', name), isScript(sibling) ? sibling : join(commandFolder, name)] as const;
  });
  return {
    file,
    searchFolder: commandFolder,
    binaries: [path, real].filter(isSystemFile),
    mounts: [[file, real]],
    links: [[join(root, 'etc'), prefix === '/usr' ? '/etc' : join(prefix, 'etc')], ...siblingLinks],
    linkFolders: [
      [root, prefix],
      [dirname(file), bin],
    ],
  };
}

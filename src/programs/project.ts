/**
 * Finds the project of a program: the real folder (`sourceRoot`) that is mounted into its machine. Gives the paths of
 * the program as it sees them.
 */
import { existsSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { defined } from '../base/assert.ts';
import { ancestorsOf, contains, nearestWith } from '../base/files/folders.ts';
import { manifestIn } from '../base/files/manifest.ts';
import { versionsOf } from '../scenario/programs.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import { basePythonOf, binariesOf, cwdOnRealMachine, hostCommandsOf, withInterpreters } from './binaries.ts';
import { movedCommandsOf, searchFoldersOf } from './fixed-paths.ts';
import type { ProcessSpec } from './machine/guest.ts';

/** Fixed, so that a run does not depend on the folder of the project. */
const mountPoint = '/app';

const systemPath = ['/usr/local/bin', '/usr/bin', '/bin'];
const administrationPath = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

export interface ProgramPaths
  extends Pick<ProcessSpec, 'file' | 'cwd' | 'sourceRoot' | 'mountPoint' | 'needsRealPath' | 'moved'> {
  /** The binary of `setup`. */
  readonly setupFile?: string | undefined;
  /** The binaries outside of the project. The program sees them at their real paths. */
  readonly binaries: readonly string[];
  /** The folders of the program's PATH. */
  readonly searchPath: readonly string[];
}

/** The versions of a program share a disk. So they have one `cwd`, and each sees the project and binaries of both. */
export function locateProgram(program: ProgramPlan, scenarioFolder: string, version = program): ProgramPaths {
  const folder = realpathSync(scenarioFolder);
  return version.run === undefined ? locateCommands(program, version, folder) : locateModule(program, version, folder);
}

/** The paths in the machine, with their real paths. */
export function mountsOf({ mounts }: ProgramPlan, scenarioFolder: string): readonly (readonly [string, string])[] {
  return Object.entries(mounts).map(([path, stated]) => {
    const source = resolve(scenarioFolder, stated);
    return [posix.resolve(path), existsSync(source) ? realpathSync(source) : source];
  });
}

/** For a program with `run`, a Node module. */
function locateModule(program: ProgramPlan, version: ProgramPlan, scenarioFolder: string): ProgramPaths {
  const fileOf = ({ run }: ProgramPlan) => realpathSync(resolve(scenarioFolder, defined(run, 'the main module')));
  const foldersOf = (plan: ProgramPlan) => ancestorsOf(dirname(fileOf(plan)));
  const packageRoot = nearestWith('package.json', foldersOf(program)) ?? dirname(fileOf(program));
  const cwd = realpathSync(resolve(scenarioFolder, program.cwd ?? packageRoot));
  const roots = versionsOf(program).map((each) => projectOf(foldersOf(each), [cwd], scenarioFolder));
  const sourceRoot = defined(
    ancestorsOf(cwd).findLast((folder) => roots.includes(folder)),
    'the project',
  );
  return {
    file: mounted(fileOf(version), sourceRoot),
    cwd: mounted(cwd, sourceRoot),
    sourceRoot,
    mountPoint,
    binaries: [],
    moved: [],
    searchPath: systemPath,
  };
}

/** For a Linux program. One with an image has no commands on the real machine, so only its project counts. */
function locateCommands(program: ProgramPlan, version: ProgramPlan, scenarioFolder: string): ProgramPaths {
  const cwd = realpathSync(cwdOnRealMachine(program, scenarioFolder));
  const pathsAboveCwd = versionsOf(program)
    .flatMap(hostCommandsOf)
    .flat()
    .filter((word) => word.startsWith('../'))
    .map((word) => resolve(cwd, word));
  // A stray node_modules in the home folder must not expose that folder.
  const folders = ancestorsOf(cwd).filter((folder) => folder === cwd || !contains(folder, homedir()));
  const sourceRoot = defined(projectOf(folders, [cwd, ...pathsAboveCwd], scenarioFolder), 'the project');
  const found = new Map(versionsOf(program).flatMap((each) => [...binariesOf(each, scenarioFolder)]));
  const movedByName = movedCommandsOf(found, sourceRoot);
  const moved = [...movedByName.values()];
  const fileOf = (name: string) =>
    movedByName.get(name)?.file ?? mounted(found.get(name) ?? resolve(cwd, name), sourceRoot);
  const binaries = withInterpreters([...found].flatMap(([name, path]) => movedByName.get(name)?.binaries ?? path));
  const standardPath = [...systemPath, ...administrationPath];
  const ownFolders = [...binariesOf(version, scenarioFolder).keys()]
    .filter((name) => !movedByName.has(name))
    .map((name) => dirname(fileOf(name)))
    .filter((folder) => !standardPath.includes(folder));
  return {
    file: fileOf(version.exec?.[0] ?? ''),
    setupFile: program.setup && fileOf(program.setup[0]),
    cwd: mounted(cwd, sourceRoot),
    sourceRoot,
    mountPoint,
    binaries: binaries.filter((path) => !contains(sourceRoot, path)),
    moved,
    // pip writes real paths into `#!` lines and editable installs. Other programs must not depend on the folder.
    needsRealPath: binaries.some((path) => basePythonOf(path) !== undefined),
    searchPath: [...new Set([...ownFolders, ...searchFoldersOf(moved), ...standardPath])],
  };
}

/** Whether a real path lies in the project or repository of a folder. A folder that holds the home folder is none. */
export function isInProjectOf(folder: string, path: string): boolean {
  const folders = foldersBelowHome(folder);
  const roots = [projectOf(folders, [], realpathSync(folder)), nearestWith('.git', folders)];
  return roots.some((root) => root && contains(root, path));
}

/** The real paths of a folder and of those above it, nearest first. Leaves out each one that holds the home folder. */
export function foldersBelowHome(folder: string): readonly string[] {
  const home = existsSync(homedir()) ? realpathSync(homedir()) : homedir();
  return ancestorsOf(realpathSync(folder)).filter((each) => !contains(each, home));
}

/** The smallest of the nested `folders` that holds the program's package, workspace, dependencies and `paths`. */
function projectOf(folders: readonly string[], paths: readonly string[], scenarioFolder: string): string | undefined {
  const roots = [
    nearestWith('package.json', folders),
    nearestWith('node_modules', folders),
    folders.find(isWorkspaceRoot),
    ...paths.map((path) => folders.find((folder) => contains(folder, path))),
    scenarioFolder,
  ];
  return folders.findLast((folder) => roots.includes(folder));
}

/** Translates a real path to the path that the program sees. Paths outside the project are unchanged. */
function mounted(path: string, sourceRoot: string): string {
  return contains(sourceRoot, path) ? posix.join(mountPoint, ...relative(sourceRoot, path).split(sep)) : path;
}

function isWorkspaceRoot(folder: string): boolean {
  return existsSync(join(folder, 'pnpm-workspace.yaml')) || manifestIn(folder)?.workspaces !== undefined;
}

/**
 * Restricts what a failure file can access, because it may come from an untrusted source. Only the user chooses project
 * folders, through the working directory and the paths on the command line. A failure file may use the files of these
 * projects, installed binaries, and whatever the projects' own scenario files name.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import {
  binariesOf,
  foldersBelowHome,
  identityOf,
  isInProjectOf,
  isInstalled,
  locate,
  mountsOf,
} from '../../programs/index.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import { entryFilesOf } from './fingerprint.ts';
import { scenariosIn } from './scenarios-in.ts';

interface Access {
  /** `path`: a real folder or file that a program sees, or that tutti loads. */
  readonly kind: 'path' | 'binary' | 'addon' | 'image';
  readonly name: string;
}

export interface Refusal {
  readonly message: string;
  readonly remedy: string;
}

/** The paths, binaries, addons and images that are allowed because the user's own scenarios and protocols use them. */
const granted = new Set<string>();

/** The real paths of the projects that contain a failure file named by the user. */
const chosenProjects = new Set<string>();

export interface Trust {
  readonly accesses: readonly string[];
  readonly projects: readonly string[];
}

const keyOf = ({ kind, name }: Access): string => `${kind} ${name}`;
const fileAccess = (file: string): Access => ({
  kind: 'path',
  name: existsSync(resolve(file)) ? realpathSync(resolve(file)) : resolve(file),
});

function accessesOf(program: ProgramPlan, folder: string): readonly Access[] {
  const { sourceRoot } = locate(program, folder);
  const entryFiles = versionsOf(program).flatMap((version) => entryFilesOf(version, folder));
  const paths = [sourceRoot, realpathSync(folder), ...entryFiles];
  return [...paths.map((name): Access => ({ kind: 'path', name })), ...namedBy(program, folder)];
}

/**
 * Returns the mounts, binaries, addons and images that a program names. A binary's symlink target and interpreter need
 * no check: the user's own files determine them, so a failure file cannot choose them.
 */
function namedBy(program: ProgramPlan, folder: string): readonly Access[] {
  const versions = versionsOf(program);
  const binaries = versions.flatMap((version) => [...binariesOf(version, realpathSync(folder)).values()]);
  const images = versions.flatMap(({ image }) => (image === undefined ? [] : identityOf(image, realpathSync(folder))));
  return [
    ...mountsOf(program, folder).map(([, name]): Access => ({ kind: 'path', name })),
    ...binaries.map((name): Access => ({ kind: 'binary', name })),
    ...program.addons.map((name): Access => ({ kind: 'addon', name })),
    ...images.map((name): Access => ({ kind: 'image', name })),
  ];
}

export function trustProgram(program: ProgramPlan, folder: string): void {
  for (const access of accessesOf(program, folder)) granted.add(keyOf(access));
}

/** Returns what this thread trusts, to pass to `inheritTrust` in a worker thread. */
export function currentTrust(): Trust {
  return { accesses: [...granted], projects: [...chosenProjects] };
}

export function inheritTrust({ accesses, projects }: Trust): void {
  for (const key of accesses) granted.add(key);
  for (const folder of projects) chosenProjects.add(folder);
}

/**
 * Trusts the project that contains a failure file which the user has named. A downloads folder does not count as a
 * project, because it has no `package.json`, no `.git` and no scenario file.
 */
export function trustProjectAround(failureFile: string): void {
  const start = dirname(failureFile);
  if (!existsSync(start) || isInChosenProject(realpathSync(start))) return;
  const hasMarker = (folder: string) => ['package.json', '.git'].some((name) => existsSync(join(folder, name)));
  const project = foldersBelowHome(start).find((folder) => hasMarker(folder) || scenariosIn(folder).length > 0);
  if (project !== undefined) chosenProjects.add(project);
}

/** Whether a failure file may name this file or folder. */
export function isTrustedPath(path: string): boolean {
  return isAllowed(fileAccess(path));
}

/** Whether a failure file may make tutti change this file. Installed packages, such as tutti itself, are read-only. */
export function isUsersFile(file: string): boolean {
  const realPath = realpathSync(file);
  const isOwn = (folder: string) => {
    const isInPackage = relative(folder, realPath).split(sep).includes('node_modules');
    return existsSync(folder) && isInProjectOf(folder, realPath) && !isInPackage;
  };
  return ['.', ...chosenProjects].some(isOwn);
}

/** Allows failure files to use this path: a protocol file, a compose file or a scenario's folder. */
export function trustFile(file: string): void {
  granted.add(keyOf(fileAccess(file)));
}

/**
 * Returns why a failure file may not run this program or its upgrade, or undefined if it may. The program's `cwd` and
 * `run` paths must exist.
 */
export function refusalOfProgram(program: ProgramPlan, folder: string): Refusal | undefined {
  if (!isTrustedPath(folder)) return refusalOf(fileAccess(folder));
  const refused = accessesOf(program, folder).find((access) => !isAllowed(access) && !isNamedIn(folder, access));
  return refused && refusalOf(refused);
}

/** Returns why a failure file may not load this protocol, or undefined if it may. */
export function refusalOfProtocol(file: string): Refusal | undefined {
  const access = fileAccess(file);
  return isAllowed(access) ? undefined : refusalOf(access);
}

/**
 * Returns why a failure file may not use this compose file, or undefined if it may. The user wrote an allowed compose
 * file, so the paths inside it need no check.
 */
export function refusalOfCompose(path: string, folder: string): Refusal | undefined {
  if (!isTrustedPath(folder)) return refusalOf(fileAccess(folder));
  const access = fileAccess(resolve(folder, path));
  const isNamed = () => scenariosIn(folder).some(({ scenario }) => [scenario.compose].flat().includes(path));
  return isAllowed(access) || isNamed() ? undefined : refusalOf(access);
}

function isAllowed(access: Access): boolean {
  const { kind, name } = access;
  if (granted.has(keyOf(access))) return true;
  if (kind === 'path') return isInChosenProject(name);
  return kind === 'binary' && (isInChosenProject(name) || isInstalled(name));
}

function isInChosenProject(realPath: string): boolean {
  // tutti's own installation is trusted too, because it contains the examples.
  const folders = ['.', import.meta.dirname, ...chosenProjects];
  return folders.some((folder) => existsSync(folder) && isInProjectOf(folder, realPath));
}

/** Whether a scenario file in the folder names this path, binary, addon or image. The folder must be trusted. */
function isNamedIn(folder: string, access: Access): boolean {
  const programs = scenariosIn(folder).flatMap(({ scenario }) => scenario.programs ?? []);
  return programs.some((program) => namedBy(program, folder).map(keyOf).includes(keyOf(access)));
}

function refusalOf({ kind, name }: Access): Refusal {
  const [reason, remedy] = {
    path: [
      `${name}, which is outside the project of the current folder, ${resolve()}`,
      'run tutti in the project that the failure file belongs to, or move the file there; your home folder does not count as a project',
    ],
    binary: [
      `the binary ${name}, which is neither in the project nor on the PATH`,
      "add the binary's folder to the PATH, or name the binary in your scenario file",
    ],
    addon: [`the native addon of ${name}`, 'list the package under `addons` in your scenario file'],
    image: [`the image ${name}`, 'name the image in your scenario file'],
  }[kind];
  return { message: `a failure file may not use ${reason}`, remedy: `if you trust the file, ${remedy}` };
}

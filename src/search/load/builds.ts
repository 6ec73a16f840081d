/** Describes the environment of a run of programs: its binaries and images, how to get them again, and the machine. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { cpus, release } from 'node:os';
import { basename } from 'node:path';
import { contains } from '../../base/files/folders.ts';
import {
  basePythonOf,
  binariesOf,
  browserFilesOf,
  debianReleaseOf,
  imageOfProgram,
  locateProgram,
  pullableNameOf,
  pullCommands,
} from '../../programs/index.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import { entryFilesOf, hashOfFile } from './fingerprint.ts';

/** A binary or an image. */
export interface Build {
  /** The hash of a binary, the digest of an image's configuration, or the version of the Node that runs tutti. */
  readonly id: string;
  /** Whether the user builds this binary or image, in which case a different build may contain a bug fix. */
  readonly isOwn: boolean;
  /**
   * Returns the published version: `v20.20.2` for Node, `redis@sha256:…` for an image, or Debian's `PACKAGE=VERSION`.
   */
  release(): string | undefined;
  /**
   * Returns the shell commands that install another version. `release` comes from a failure file, so it is untrusted.
   */
  commandsToInstall(release: string): readonly string[];
}

export const nodeVersionPattern = /^v\d+\.\d+\.\d+$/;
/** The display name of the Node.js binary that runs both tutti itself and every program with a `run` key. */
export const ownNodeName = 'Node.js';
const debianReleasePattern = /^[a-z\d][a-z\d+.-]*=\d[\w.+:~-]*$/;

/**
 * Returns, by name, the binaries that the programs' commands name, the browser, the container images and Node.js.
 * Shared libraries are not included.
 */
export function buildsOf(programs: readonly ProgramPlan[], folder: string): ReadonlyMap<string, Build> {
  const builds = new Map<string, Build>();
  for (const program of programs) {
    const { sourceRoot } = locateProgram(program, folder);
    const binaries = versionsOf(program).flatMap((version) => [...binariesOf(version, folder)]);
    const browser = isPageProgram(program, folder) ? browserFilesOf(sourceRoot).binary : undefined;
    if (browser !== undefined) binaries.push(['Chromium', browser]);
    for (const [name, path] of binaries) builds.getOrInsertComputed(name, () => binaryBuild(path, sourceRoot));
    const image = imageBuild(program, folder);
    if (image !== undefined) builds.set(`the image of ${program.name}`, image);
    const next = imageBuild({ ...program, image: program.upgrade?.image }, folder);
    if (next !== undefined) builds.set(`the next image of ${program.name}`, next);
  }
  if (programs.some(({ run }) => run !== undefined))
    builds.set(ownNodeName, {
      id: process.version,
      isOwn: false,
      release: () => undefined,
      commandsToInstall: () => [],
    });
  return builds;
}

export function buildIdsOf(builds: ReadonlyMap<string, Build>): Record<string, string> {
  return Object.fromEntries([...builds].map(([name, { id }]) => [name, id]));
}

/**
 * Describes the distribution, kernel and CPU. The distribution's name is a proxy for the installed libraries and fonts.
 */
export function describeMachine(): string {
  const text = existsSync('/etc/os-release') ? readFileSync('/etc/os-release', 'utf8') : '';
  const distribution = /^PRETTY_NAME="?([^"\n]+)/m.exec(text)?.[1];
  return [distribution, `Linux ${release()}`, cpus()[0]?.model].filter(Boolean).join(', ');
}

const releasesById = new Map<string, { readonly name: string | undefined }>();

function binaryBuild(path: string, project: string): Build {
  const real = realpathSync(path);
  const id = hashOfFile(real).slice(0, 16);
  const isOwn = contains(project, real) && basePythonOf(path) === undefined;
  const findRelease = () => ({ name: basename(path) === 'node' ? versionOfNode(path) : debianReleaseOf(real) });
  return {
    id,
    isOwn,
    // Finding the version may execute the binary, and a project's files must never run outside the sandbox.
    release: () => (contains(project, real) ? undefined : releasesById.getOrInsertComputed(id, findRelease).name),
    commandsToInstall: (other) => (debianReleasePattern.test(other) ? [`sudo apt-get install ${other}`] : []),
  };
}

function versionOfNode(path: string): string | undefined {
  if (realpathSync(path) === process.execPath) return process.version;
  const { status, stdout } = spawnSync(path, ['--version'], { encoding: 'utf8', timeout: 10_000 });
  return status === 0 ? nodeVersionPattern.exec(stdout.trim())?.[0] : undefined;
}

function imageBuild(program: ProgramPlan, folder: string): Build | undefined {
  const image = imageOfProgram(program, folder);
  if (image === undefined) return undefined;
  const name = typeof program.image === 'string' ? program.image : undefined;
  const pullable = name && pullableNameOf(name, image);
  return {
    id: image.digest,
    isOwn: pullable === undefined,
    release: () => pullable,
    commandsToInstall: (other) => (name && pullable ? pullCommands(name, other) : []),
  };
}

export function isPageProgram(program: ProgramPlan, folder: string): boolean {
  const mayBePage = program.role === 'client' && program.image === undefined;
  // `init` may ask before the project is built.
  const isPage = (file: string) => existsSync(file) && readFileSync(file).includes('tutti/browser');
  return mayBePage && entryFilesOf(program, folder).some(isPage);
}

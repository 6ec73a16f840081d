/** Finds the files and binaries of a program, and checks that they exist. */

import { basename, dirname, resolve } from 'node:path';
import { kindOfPath, readFolder } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import {
  binariesOf,
  cwdOnRealMachine,
  findBinary,
  installationRemedy,
  locateProgram,
  mountsOf,
  pathsOfImage,
  whyLinuxIsUnavailable,
} from '../../programs/index.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { didYouMean } from '../../scenario/values/wording.ts';
import { entryFilesOf } from './fingerprint.ts';

interface MissingPart {
  readonly key: keyof ProgramPlan;
  readonly message: string;
  readonly remedy: string;
}

/** The real folder that the program sees as its project. */
export function projectFolderOf(program: ProgramPlan, folder: string): string {
  return locateProgram(program, folder).sourceRoot;
}

/** The files and folders from which the program finds its code. A binary of the PATH is the user's choice, not the scenario's. */
export function startingPathsOf(program: ProgramPlan, folder: string): readonly string[] {
  return [
    ...entryFilesOf(program, folder),
    ...[...binariesOf(program, folder)].flatMap(([name, path]) => (name.includes('/') ? path : [])),
    ...(program.image === undefined ? [cwdOnRealMachine(program, folder)] : pathsOfImage(program.image, folder)),
    ...mountsOf(program, folder).map(([, path]) => path),
  ];
}

/**
 * Returns the program's first missing folder, file or binary. If the program has a `setup` command, binaries that start
 * with `./` are not checked, because `setup` may build them.
 */
export function missingPartOf(program: ProgramPlan, folder: string): MissingPart | undefined {
  const { run, exec, image, setup, ready, commands, cwd, mounts } = program;
  const remedy = `paths are relative to the folder of the scenario, ${folder}`;
  const directory = cwdOnRealMachine(program, folder);
  if (kindOfPath(directory) !== 'folder') return { key: 'cwd', message: `there is no folder ${cwd ?? folder}`, remedy };
  if (run !== undefined)
    return kindOfPath(resolve(folder, run)) === 'file'
      ? undefined
      : { key: 'run', message: noSuchFile(run, folder), remedy };
  const source = Object.values(mounts).find(
    (path) => !['file', 'folder'].includes(`${kindOfPath(resolve(folder, path))}`),
  );
  if (source !== undefined) return { key: 'mounts', message: noSuchFile(source, folder), remedy };
  // The reason why this machine cannot run Linux binaries in the simulator, if any.
  const obstacle = whyLinuxIsUnavailable();
  if (obstacle !== undefined) return { key: image === undefined ? 'exec' : 'image', ...obstacle };
  if (image !== undefined || exec === undefined) return undefined;
  const missingAfterSetup = (key: MissingPart['key'], name: string) =>
    setup !== undefined && name.startsWith('./') ? undefined : missingBinary(key, name, directory);
  return (
    missingAfterSetup('exec', exec[0]) ??
    (setup && missingBinary('setup', setup[0], directory)) ??
    (ready?.kind === 'command' ? missingAfterSetup('ready', ready.command[0]) : undefined) ??
    commands.map(({ words }) => words && missingAfterSetup('commands', itemAt(words, 0))).find(Boolean)
  );
}

function missingBinary(key: MissingPart['key'], name: string, cwd: string): MissingPart | undefined {
  if (findBinary(name, cwd) !== undefined) return undefined;
  if (!name.includes('/')) return { key, message: `${name} is not on the PATH`, remedy: installationRemedy(name) };
  if (kindOfPath(resolve(cwd, name)) === 'file')
    return { key, message: `${name} is not executable`, remedy: `chmod +x ${name}` };
  return { key, message: noSuchFile(name, cwd), remedy: `paths are relative to the working directory, ${cwd}` };
}

function noSuchFile(file: string, folder: string): string {
  const parent = dirname(resolve(folder, file));
  const siblings = kindOfPath(parent) === 'folder' ? readFolder(parent).map((entry) => entry.name) : [];
  return `there is no file ${file}${didYouMean(basename(file), siblings)}`;
}

/** Finds a program's binaries on the real machine: those of `exec`, `setup`, `ready` and `commands`. */
import { closeSync, existsSync, openSync, readdirSync, readFileSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, resolve } from 'node:path';
import { simpleCommandsOf } from '../scenario/command.ts';
import { debianPackages } from '../scenario/packages.ts';
import type { ProgramPlan } from '../scenario/types.ts';
import { orUndefined } from './machine/files/source-tree.ts';
import { isShim, targetOfShim } from './shims.ts';

/** Debian keeps the servers of Postgres off the PATH, in one folder for each version. */
const postgresFolder = '/usr/lib/postgresql';
const anyExecuteBit = 0o111;
/** Enough for a `#!` line, and for the first line of `pyvenv.cfg`. */
const headBytes = 1_024;

/**
 * Finds the binary that a shell in `cwd` would run. Symbolic links are not resolved, because some programs choose their
 * mode by `argv[0]`.
 */
export function findBinary(name: string, cwd: string): string | undefined {
  if (name.includes('/')) return [resolve(cwd, name)].find(isExecutable);
  for (const path of commandsOnPath(name)) {
    const binary = isShim(path) ? targetOfShim(path, resolve(cwd)) : path;
    if (binary !== undefined && isExecutable(binary)) return binary;
  }
  return undefined;
}

/** Warns of each command for which a shell would run a shim, if tutti cannot tell the binary behind that shim. */
export function shimWarningsOf(program: ProgramPlan, scenarioFolder: string): readonly string[] {
  const cwd = cwdOnRealMachine(program, scenarioFolder);
  return [...binariesOf(program, scenarioFolder)].flatMap(([name, binary]) => {
    const [first] = name.includes('/') ? [] : commandsOnPath(name);
    if (first === undefined || !isShim(first) || targetOfShim(first, cwd) === binary) return [];
    return `${program.name} runs ${binary}, but your shell runs the shim ${first}; to choose a binary, give its path`;
  });
}

function commandsOnPath(name: string): readonly string[] {
  return searchPath()
    .map((folder) => join(folder, name))
    .filter(isExecutable);
}

/**
 * Maps each command name in `exec`, `setup`, `ready` and `commands` to its installed binary. The NAME in a script's
 * `#!/usr/bin/env NAME` counts as a command too.
 */
export function binariesOf(program: ProgramPlan, scenarioFolder: string): ReadonlyMap<string, string> {
  const cwd = cwdOnRealMachine(program, scenarioFolder);
  const names = new Set(hostCommandsOf(program).map(([name = '']) => name));
  const binaries = new Map<string, string>();
  // The loop also visits the names that it adds.
  for (const name of names) {
    const path = findBinary(name, cwd);
    if (path === undefined) continue;
    binaries.set(name, path);
    const interpreter = /^#![ \t]*\/usr\/bin\/env[ \t]+(?:-S[ \t]+)?([\w.-]+)\s/.exec(headOf(path))?.[1];
    if (interpreter !== undefined) names.add(interpreter);
  }
  return binaries;
}

export function isScript(path: string): boolean {
  return headOf(path).startsWith('#!');
}

const equalPairs = new Map<string, boolean>();

/** Another file on the PATH with the same name and the same bytes. */
export function sameBinaryOnPath(binary: string): string | undefined {
  return commandsOnPath(basename(binary))
    .filter((other) => realpathSync(other) !== realpathSync(binary))
    .filter((other) => statSync(other).size === statSync(binary).size)
    .find((other) =>
      equalPairs.getOrInsertComputed(`${binary}\0${other}`, () => readFileSync(other).equals(readFileSync(binary))),
    );
}

/** The binaries, the targets of their links, and the interpreters that run them. */
export function withInterpreters(binaries: Iterable<string>): readonly string[] {
  const all = new Set(binaries);
  // The loop also visits the paths that it adds.
  for (const path of all) {
    const interpreter = /^#![ \t]*(\/\S+)/.exec(headOf(path))?.[1];
    for (const next of [realpathSync(path), interpreter, basePythonOf(path)])
      if (next !== undefined && isExecutable(next)) all.add(next);
  }
  return [...all];
}

/** For a binary in a virtual environment, the Python from which the environment was made. */
export function basePythonOf(binary: string): string | undefined {
  const home = /^home *= *(\/.*)/m.exec(headOf(join(dirname(binary), '../pyvenv.cfg')))?.[1];
  return home && join(home, 'python3');
}

/** Empty if the file cannot be read. */
function headOf(path: string): string {
  const descriptor = orUndefined(() => (statSync(path).isFile() ? openSync(path, 'r') : undefined));
  if (descriptor === undefined) return '';
  try {
    const head = Buffer.alloc(headBytes);
    return head.toString('utf8', 0, readSync(descriptor, head));
  } finally {
    closeSync(descriptor);
  }
}

/** The real folder in which the paths of `hostCommandsOf` start. */
export function cwdOnRealMachine({ image, cwd = '.' }: ProgramPlan, scenarioFolder: string): string {
  return resolve(scenarioFolder, image === undefined ? cwd : '.');
}

/** The commands that name files of the real machine. */
export function hostCommandsOf({ image, exec, setup, ready, commands }: ProgramPlan): readonly (readonly string[])[] {
  if (image !== undefined) return [];
  const check = ready?.kind === 'command' ? ready.command : undefined;
  const all = [exec, setup, check, ...commands.map(({ words }) => words)];
  return all.flatMap((command) => (command === undefined ? [] : simpleCommandsOf(command)));
}

export function installationRemedy(name: string): string {
  const debianPackage = debianPackages.get(name);
  return debianPackage === undefined
    ? 'install it, or give its path'
    : `install it; on Debian and Ubuntu: sudo apt-get install ${debianPackage}`;
}

function searchPath(): readonly string[] {
  const path = (process.env.PATH ?? '').split(delimiter).filter(isAbsolute);
  const versions = existsSync(postgresFolder) ? readdirSync(postgresFolder) : [];
  const newestFirst = versions.sort((a, b) => Number(b) - Number(a));
  return [...path, '/usr/sbin', ...newestFirst.map((version) => join(postgresFolder, version, 'bin'))];
}

function isExecutable(path: string): boolean {
  if (!existsSync(path)) return false;
  const status = statSync(path);
  return status.isFile() && (status.mode & anyExecuteBit) !== 0;
}

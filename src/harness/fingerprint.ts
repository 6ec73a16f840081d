/** Hashes of protocol code, to report that it has changed since a failure was recorded. Packages are left out. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { kindOf } from '../files/read.ts';
import { binariesOf, commandsOf, imageOfProgram, mountsOf } from '../programs/index.ts';
import type { Translation } from '../scenario/compose/translate.ts';
import type { ProgramPlan } from '../scenario/index.ts';
import { versionsOf } from '../scenario/programs.ts';

/** 16 hex digits. The order of the sources makes no difference. */
export function fingerprintOf(sources: readonly (readonly [name: string, text: string])[]): string {
  const hash = createHash('sha256');
  for (const [name, text] of [...sources].sort(([a], [b]) => (a < b ? -1 : 1))) {
    hash.update(JSON.stringify([name.replaceAll('\\', '/'), text]));
  }
  return hash.digest('hex').slice(0, 16);
}

/** For a protocol that comes with tutti: a hash of its folder. */
export function builtInProtocolFingerprint(name: string): string {
  const folder = new URL(`../protocols/${name}/`, import.meta.url);
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) =>
    /(?<!\.d)\.[jt]s$/.test(file),
  );
  return fingerprintOf(files.map((file) => [file.slice(0, -3), readFileSync(new URL(file, folder), 'utf8')]));
}

/**
 * For programs: a hash of their files, of everything that these import by a relative path, and of the compose files.
 * Secrets and the values of variables are left out, because a hash lets its reader test guesses of a password.
 */
export function programsFingerprint(programs: readonly ProgramPlan[], folder: string, services?: Translation): string {
  const sources = new Map<string, string>();
  const secrets = services?.secretFiles.map((path) => realpathSync(resolve(realpathSync(folder), path))) ?? [];
  const add = (path: string) => {
    if (sources.has(path) || secrets.includes(realpathSync(path))) return;
    const text = readFileSync(path, 'utf8');
    sources.set(path, text);
    for (const [, specifier = ''] of text.matchAll(relativeImport)) {
      const file = findModule(join(dirname(path), specifier));
      if (file !== undefined) add(file);
    }
  };
  for (const file of programs.flatMap(versionsOf).flatMap((program) => entryFilesOf(program, folder))) add(file);
  for (const file of services?.composeFiles ?? []) add(file);
  return fingerprintOf([...sources].map(([file, text]) => [relative(folder, file), text]));
}

/**
 * By name: a hash of each binary that a command names, the digest of each image, and the version of Node if a program
 * is a Node module (`run`). Libraries are left out.
 */
export function binaryBuilds(programs: readonly ProgramPlan[], folder: string): ReadonlyMap<string, string> {
  const binaries = new Map(programs.flatMap(versionsOf).flatMap((program) => [...binariesOf(program, folder)]));
  const hashOf = (path: string) => createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 16);
  const builds = new Map([...binaries].map(([name, path]) => [name, hashOf(path)]));
  for (const program of programs) {
    const image = imageOfProgram(program, folder);
    if (image !== undefined) builds.set(`the image of ${program.name}`, image.digest);
    const next = imageOfProgram({ ...program, image: program.upgrade?.image }, folder);
    if (next !== undefined) builds.set(`the next image of ${program.name}`, next.digest);
  }
  if (programs.some(({ run }) => run !== undefined)) builds.set('Node.js', process.version);
  return builds;
}

/** The main module, or the scripts and configuration files among the mounts and the arguments of the commands. */
export function entryFilesOf(program: ProgramPlan, folder: string): readonly string[] {
  if (program.run !== undefined) return [resolve(folder, program.run)];
  const words = commandsOf(program).flatMap((command) => command.slice(1));
  const paths = words.filter((word) => !isAbsolute(word)).map((word) => resolve(folder, program.cwd ?? '.', word));
  const mounted = mountsOf(program, folder).map(([, path]) => path);
  return [...paths, ...mounted].filter((path) => existsSync(path) && kindOf(path) === 'file');
}

const relativeImport = /\b(?:from|import|require)\b\s*\(?\s*['"`](\.{1,2}\/[^'"`\n]+)['"`]/g;

/** Resolves an import, trying the endings that Node adds to a path. TypeScript imports `./x.js` for `./x.ts`. */
function findModule(path: string): string | undefined {
  const endings = ['', '.js', '.cjs', '.mjs', '.json', '.ts', '.mts', '.cts', '.tsx', '/index.js', '/index.ts'];
  const candidates = [...endings.map((ending) => path + ending), path.replace(/\.([cm]?)js$/, '.$1ts')];
  return candidates.find((candidate) => kindOf(candidate) === 'file');
}

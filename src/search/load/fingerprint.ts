/** Hashes of the code under test, to report that it has changed since a failure was recorded. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, relative, resolve } from 'node:path';
import { withForwardSlashes } from '../../base/files/folders.ts';
import { kindOfPath } from '../../base/files/read.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { basePythonOf, hostCommandsOf, mountsOf, visibleNamesIn } from '../../programs/index.ts';
import type { Translation } from '../../scenario/compose/translate.ts';
import type { ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import { envFileName } from './credentials.ts';

/** Hashes source files to 16 hex digits. The order of the files makes no difference. */
export function fingerprintOf(sources: readonly (readonly [name: string, text: string])[]): string {
  const hash = createHash('sha256');
  const portable = sources.map(([name, text]) => [name.replaceAll('\\', '/'), text] as const);
  for (const [name, text] of portable.sort(([a], [b]) => (a < b ? -1 : 1))) {
    hash.update(JSON.stringify([name, text]));
  }
  return hash.digest('hex').slice(0, 16);
}

/** Hashes the code of a built-in protocol: its folder, or its single file in `protocols/textbook`. */
export function builtInProtocolFingerprint(name: string): string {
  const ownFolder = shippedPath(`dist/protocols/${name}`);
  const hasFolder = existsSync(ownFolder);
  const folder = hasFolder ? ownFolder : shippedPath('dist/protocols/textbook');
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.js') && (hasFolder || file.startsWith(`${name}.`)),
  );
  return fingerprintOf(files.map((file) => [file.slice(0, -3), readFileSync(join(folder, file), 'utf8')]));
}

/** Hashes the programs' entry files and the compose files. The other files that a run reads are hashed separately. */
export function programsFingerprint(programs: readonly ProgramPlan[], folder: string, services?: Translation): string {
  const entryFiles = programs.flatMap(versionsOf).flatMap((program) => entryFilesOf(program, folder));
  const hashes = fileHashes([...entryFiles, ...(services?.composeFiles ?? [])], folder, services);
  return fingerprintOf(Object.entries(hashes));
}

/**
 * Returns a hash of eight hex digits for each existing file, keyed by its path relative to `folder`. Secret files and
 * `.env` files are left out, because a hash would let anyone test password guesses. The generated files of a Python
 * virtual environment are left out too, because they contain machine-specific paths.
 */
export function fileHashes(files: Iterable<string>, folder: string, services?: Translation): Record<string, string> {
  const base = realpathSync(folder);
  const secrets = services?.secretFiles.map((path) => realpathSync(resolve(base, path))) ?? [];
  const paths = [...files]
    .filter((file) => kindOfPath(file) === 'file')
    .map((file) => realpathSync(file))
    .filter((file) => basename(file) !== 'pyvenv.cfg' && !(file.includes('/bin/') && basePythonOf(file)))
    .filter((file) => !secrets.includes(file) && !envFileName.test(basename(file)));
  return Object.fromEntries(
    paths.sort().map((file) => [withForwardSlashes(relative(base, file)), hashOfFile(file).slice(0, 8)]),
  );
}

/** Joins the names in a folder listing. No file name can contain a slash. */
const nameSeparator = '/';

/** Returns the entry names of each folder among `paths`, keyed by the folder's path relative to `folder`. */
export function folderListings(paths: Iterable<string>, folder: string): Record<string, string> {
  const base = realpathSync(folder);
  const folders = [...paths].filter((path) => kindOfPath(path) === 'folder').map((path) => realpathSync(path));
  return Object.fromEntries(
    folders
      .sort()
      .map((each) => [withForwardSlashes(relative(base, each)) || '.', visibleNamesIn(each).join(nameSeparator)]),
  );
}

export function namesOfListing(listing: string): readonly string[] {
  return listing === '' ? [] : listing.split(nameSeparator);
}

/** Decides whether an absolute path, which comes from an untrusted failure file, may be read. */
type MayRead = (path: string) => boolean;

/** The paths in `hashes` whose files have other content now, or are gone. */
export function changedFiles(hashes: Readonly<Record<string, string>>, folder: string, mayRead: MayRead): string[] {
  const base = realpathSync(folder);
  return Object.keys(hashes).filter((path) => {
    const file = resolve(base, path);
    return mayRead(file) && hashOfFile(file).slice(0, 8) !== hashes[path];
  });
}

/** A file or folder that has appeared in a listed folder, or has disappeared from it. */
export interface ChangedEntry {
  readonly path: string;
  readonly change: 'new' | 'gone';
}

export function changedEntries(
  listings: Readonly<Record<string, string>>,
  folder: string,
  mayRead: MayRead,
): ChangedEntry[] {
  const base = realpathSync(folder);
  return Object.entries(listings).flatMap(([path, listing]) => {
    const listed = resolve(base, path);
    if (!mayRead(listed)) return [];
    const before = new Set(namesOfListing(listing));
    const now = new Set(kindOfPath(listed) === 'folder' ? visibleNamesIn(listed) : []);
    return [...new Set([...now, ...before])]
      .filter((name) => now.has(name) !== before.has(name))
      .map((name): ChangedEntry => ({ path: join(path, name), change: now.has(name) ? 'new' : 'gone' }));
  });
}

/** Returns the file's SHA-256 in hex, or an empty string if the file cannot be read. */
export function hashOfFile(path: string): string {
  try {
    return statSync(path).isFile() ? createHash('sha256').update(readFileSync(path)).digest('hex') : '';
  } catch {
    return '';
  }
}

/**
 * Returns a program's main module (`run`). For other programs, returns the mounted files and the files that command
 * arguments name, such as scripts and configuration files.
 */
export function entryFilesOf(program: ProgramPlan, folder: string): readonly string[] {
  if (program.run !== undefined) return [resolve(folder, program.run)];
  const words = hostCommandsOf(program).flatMap((command) => command.slice(1));
  const paths = words.filter((word) => !isAbsolute(word)).map((word) => resolve(folder, program.cwd ?? '.', word));
  const mounted = mountsOf(program, folder).map(([, path]) => path);
  return [...paths, ...mounted].filter((path) => existsSync(path) && kindOfPath(path) === 'file');
}

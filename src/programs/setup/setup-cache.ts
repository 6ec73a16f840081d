/**
 * Caches the files that programs' `setup` commands and first starts create, in memory and in the user's cache folder.
 * The key is the command, its environment and tutti's code. An entry is valid until a real file that the command
 * accessed changes.
 */
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { gunzipSync, gzipSync } from 'node:zlib';
import { defined } from '../../base/assert.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { cacheFolder } from '../cache-folder.ts';
import { realFiles } from '../machine/files/overlay.ts';
import type { SavedNode } from '../machine/files/saved-tree.ts';
import { kindBits, kindMask, orUndefined, type RealFiles } from '../machine/files/source-tree.ts';
import { type MachineSetup, runSetup } from './run-setup.ts';

/** Reads need no record: an `lstat` precedes each, and its fingerprint changes with the file's content. */
type Access = 'lstat' | 'readdir' | 'realpath';

interface Entry {
  readonly inputs: readonly (readonly [access: Access, path: string, fingerprint: string])[];
  /** Undefined after a first start that has failed, so that it is tried only once. */
  readonly tree: SavedNode | undefined;
  /** The real paths of the user's files and folders that the command has read. */
  readonly filesRead: ReadonlySet<string>;
}

const maxEntries = 32;
const entries = new Map<string, Entry>();
let codeHash: string | undefined;

export type SetupResult = Omit<Entry, 'inputs'>;

/** `tree` is the root of the file tree after the command has run. @throws ProgramError */
export function cachedSetupResult(setup: MachineSetup): SetupResult {
  codeHash ??= hashOfCode();
  const { node, processSpec, diskImage, firstStart, startDateUs } = setup;
  const key = hashOf(JSON.stringify([codeHash, node, processSpec, diskImage, firstStart, startDateUs]));
  const isValid = ({ inputs }: Entry) =>
    inputs.every(([access, path, known]) => fingerprintOf(setup, access, path) === known);
  const cached = entries.get(key) ?? load(key);
  const entry = cached !== undefined && isValid(cached) ? cached : runAndRecord(setup);
  // Without a cache folder, each worker of tutti runs the command.
  if (entry !== cached) orUndefined(() => store(key, entry));
  entries.set(key, entry);
  if (entries.size > maxEntries) entries.delete(defined(entries.keys().next().value, 'the oldest entry'));
  return entry;
}

function runAndRecord(setup: MachineSetup): Entry {
  const accesses: [Access, string][] = [];
  const recorded = (access: Access, path: string) => {
    accesses.push([access, path]);
    return path;
  };
  const real: RealFiles = {
    ...realFiles,
    lstat: (path) => realFiles.lstat(recorded('lstat', path)),
    readdir: (path) => realFiles.readdir(recorded('readdir', path)),
    realpath: (path) => realFiles.realpath(recorded('realpath', path)),
  };
  const filesRead = new Set<string>();
  const tree = runSetup({ ...setup, diskImage: { ...setup.diskImage, real, filesRead } });
  return {
    tree,
    filesRead,
    inputs: accesses.map(([access, path]) => [access, path, fingerprintOf(setup, access, path)]),
  };
}

/**
 * The project's files (in `sourceRoot`) are compared by content. Installed files are large, so they are compared by
 * size and mtime.
 */
function fingerprintOf({ processSpec }: MachineSetup, access: Access, path: string): string {
  if (access !== 'lstat') return String(orUndefined(() => realFiles[access](path)));
  const { mode = 0, size, mtimeMs } = orUndefined(() => realFiles.lstat(path)) ?? {};
  if ((mode & kindMask) === kindBits.directory) return 'directory';
  const isSource = (mode & kindMask) === kindBits.file && path.startsWith(processSpec.sourceRoot);
  return isSource ? `${mode} ${orUndefined(() => hashOf(readFileSync(path)))}` : `${mode} ${size} ${mtimeMs}`;
}

/** The checksum of gzip rejects a damaged file. */
function load(key: string): Entry | undefined {
  return orUndefined(() => deserialize(gunzipSync(readFileSync(join(cacheFolder('setup'), key)))));
}

/** Writes atomically, because other processes may store the same entry concurrently. */
function store(key: string, entry: Entry): void {
  const folder = cacheFolder('setup');
  const part = join(folder, `${randomUUID()}.part`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  writeFileSync(part, gzipSync(serialize(entry), { level: 1 }));
  renameSync(part, join(folder, key));
  const files = readdirSync(folder).map((name) => join(folder, name));
  const newestFirst = files.sort((a, b) => statSync(b).mtimeMs - statSync(a).mtimeMs);
  for (const file of newestFirst.slice(maxEntries)) rmSync(file, { force: true });
}

/** Covers all of tutti, because a list of the folders that a setup depends on would go out of date. */
function hashOfCode(): string {
  const folder = shippedPath('dist');
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => /\.c?js$/.test(name));
  return hashOf(Buffer.concat(names.sort().map((name) => readFileSync(join(folder, name)))));
}

function hashOf(content: string | Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

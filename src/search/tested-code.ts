/**
 * Records the code that a shard has tested, and finds differences between shards. Shards make different runs, and so
 * read different files. Two shards differ only if their records contradict each other.
 */

import { realpathSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { buildIdsOf } from './load/builds.ts';
import { fileHashes, folderListings, namesOfListing } from './load/fingerprint.ts';
import type { PreparedScenario } from './load/prepare.ts';

/** The code that one suite has tested. Paths are relative to the folder of its scenario. */
export interface TestedCode {
  /** A hash of the protocol, or of the programs' entry files. */
  readonly fingerprint: string;
  /** The hash or version of each binary and image. */
  readonly binaries: Readonly<Record<string, string>>;
  /** The hash of each file that a run has read. */
  readonly files: Readonly<Record<string, string>>;
  /**
   * The entries of each folder that a run listed or that contains one of the `files`. They show which files are absent.
   */
  readonly folders: Readonly<Record<string, string>>;
}

export function testedCodeOf(prepared: PreparedScenario, filesRead: ReadonlySet<string>): TestedCode {
  const { fingerprint, folder, services } = prepared;
  if (folder === undefined) return { fingerprint, binaries: {}, files: {}, folders: {} };
  const files = fileHashes(filesRead, folder, services);
  const base = realpathSync(folder);
  const parents = new Set(
    Object.keys(files)
      .flatMap(segmentsOf)
      .map(({ parent }) => resolve(base, parent)),
  );
  const folders = folderListings([...filesRead, ...parents], folder);
  return { fingerprint, binaries: buildIdsOf(prepared.binaries()), files, folders };
}

/** Describes the differences, such as `settings.mjs differs`. Empty if both shards may have run the same code. */
export function differencesBetween(one: TestedCode, other: TestedCode): readonly string[] {
  const differing = [...differingKeys(one.files, other.files), ...differingKeys(one.binaries, other.binaries)];
  const absent = [...filesAbsentFrom(one, other), ...filesAbsentFrom(other, one)];
  const differences = [
    ...differing.map((name) => `${name} differs`),
    ...absent.map((path) => `only one of them has ${path}`),
  ];
  const hasOtherEntry = differences.length === 0 && one.fingerprint !== other.fingerprint;
  return hasOtherEntry ? ['the protocol or an entry file differs'] : differences;
}

function differingKeys(one: TestedCode['files'], other: TestedCode['files']): readonly string[] {
  return Object.keys(one).filter((key) => Object.hasOwn(other, key) && one[key] !== other[key]);
}

/**
 * The files that the shard `reader` has read and that the shard `lister` does not have. Files that no run reads, such
 * as logs, do not count as code.
 */
function filesAbsentFrom(lister: TestedCode, reader: TestedCode): readonly string[] {
  const listings = new Map(
    Object.entries(lister.folders).map(([path, names]) => [path, new Set(namesOfListing(names))]),
  );
  const isAbsent = ({ parent, name }: PathSegment) => listings.get(parent)?.has(name) === false;
  return Object.keys(reader.files).filter(
    (path) => !Object.hasOwn(lister.files, path) && segmentsOf(path).some(isAbsent),
  );
}

interface PathSegment {
  readonly parent: string;
  readonly name: string;
}

/**
 * Splits a path into its segments, each with its parent folder. For a path that starts with `..`, only the last segment
 * is returned, because machines may differ above the scenario's folder.
 */
function segmentsOf(path: string): readonly PathSegment[] {
  const names = path.split('/');
  const segments = names.map((name, depth) => ({ parent: posix.join('.', ...names.slice(0, depth)), name }));
  return names[0] === '..' ? segments.slice(-1) : segments;
}

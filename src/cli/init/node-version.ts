/** Reads the version of Node that a project states, and compares it with the versions on which tutti starts. */
import { join } from 'node:path';
import intersects from 'semver/ranges/intersects.js';
import subset from 'semver/ranges/subset.js';
import validRange from 'semver/ranges/valid.js';
import { z } from 'zod';
import { lenient, manifestIn } from '../../base/files/manifest.ts';
import { supportedNodeVersions } from '../../base/installation/version.ts';
import { textOrNothing } from './template.ts';
import { tomlIn } from './toml.ts';

export interface NodeVersion {
  /** A version, a range, or an alias such as `latest`. */
  readonly version: string;
  /** The file from which `actions/setup-node` reads the version. Undefined if the workflow must state it. */
  readonly file?: string | undefined;
}

/** A version that a file of the project states. */
interface StatedVersion {
  readonly version: string;
  readonly file: string;
  /** Whether `setup-node` reads the same version from the file. */
  readonly isPlain: boolean;
}

/**
 * The Node of a workflow: the project's own if tutti starts on each release that it allows, or else the one that runs
 * `init`. For a range such as `>=18`, `setup-node` would take an older Node that the runner has installed already.
 * `folders` lead from the project up to the root of its repository.
 */
export function nodeVersionIn(folders: readonly string[]): NodeVersion {
  const stated = statedVersionIn(folders);
  if (stated === undefined || !isAlwaysSupported(stated.version)) return { version: `^${process.versions.node}` };
  return { version: stated.version, file: stated.isPlain ? stated.file : undefined };
}

/** The project's version, if it allows only releases on which tutti does not start. */
export function olderNodeIn(folders: readonly string[]): StatedVersion | undefined {
  const stated = statedVersionIn(folders);
  return stated !== undefined && isTooOld(stated.version) ? stated : undefined;
}

/** The same for the range in a `package.json`, which some package managers enforce when they install. */
export function olderNodeRangeIn(folders: readonly string[]): StatedVersion | undefined {
  return folders.flatMap(rangesIn).find(({ version }) => isTooOld(version));
}

function statedVersionIn(folders: readonly string[]): StatedVersion | undefined {
  // A range in a package of a monorepo says less than the pinned version at its root.
  return [...folders.flatMap(pinsIn), ...folders.flatMap(rangesIn)][0];
}

function isAlwaysSupported(version: string): boolean {
  if (validRange(version) === null) return /^(node|latest|current)$/i.test(version);
  return subset(version, supportedNodeVersions);
}

function isTooOld(version: string): boolean {
  // The names of the LTS lines ascend through the alphabet, and that of Node 26 begins with L.
  if (validRange(version) === null) return /^lts\/[a-k]/i.test(version);
  return !intersects(version, supportedNodeVersions);
}

const miseVersion = z.union([z.string(), z.object({ version: z.string() }).transform(({ version }) => version)]);
const miseSettings = z.object({ tools: lenient(z.object({ node: miseVersion })) });

function pinsIn(folder: string): readonly StatedVersion[] {
  const file = join(folder, 'package.json');
  return [
    ...['.nvmrc', '.node-version'].flatMap((name) => versionInLines(join(folder, name), [])),
    ...versionInLines(join(folder, '.tool-versions'), ['node', 'nodejs']),
    ...['mise.toml', '.mise.toml']
      .map((name) => join(folder, name))
      .flatMap((each) => statedIn(each, miseSettings.parse(tomlIn(each)).tools?.node)),
    ...statedIn(file, manifestIn(folder)?.volta?.node),
  ];
}

/** In the order in which `setup-node` tries the keys. */
function rangesIn(folder: string): readonly StatedVersion[] {
  const file = join(folder, 'package.json');
  const { devEngines, engines } = manifestIn(folder) ?? {};
  const node = [devEngines?.runtime ?? []].flat().find(({ name }) => name.toLowerCase() === 'node');
  return statedIn(file, node?.version || engines?.node);
}

/** If there are `tools`, the version follows one of these names. Otherwise it begins its line. */
function versionInLines(file: string, tools: readonly string[]): readonly StatedVersion[] {
  const text = textOrNothing(file);
  const lines = text.split(/\r?\n/).map((line) => ({ line, words: line.split('#')[0]?.match(/\S+/g) ?? [] }));
  const found = lines.find(({ words: [first = ''] }) => (tools.length === 0 ? first !== '' : tools.includes(first)));
  const words = found?.words.slice(0, tools.length === 0 ? 1 : 2) ?? [];
  // `setup-node` misreads comments, further versions, and spaces at the end.
  const isPlain = !text.includes('#') && found?.line === words.join(' ');
  return statedIn(file, words.at(-1)).map((each) => ({ ...each, isPlain: each.isPlain && isPlain }));
}

function statedIn(file: string, version: string | undefined): readonly StatedVersion[] {
  if (!version) return [];
  // `setup-node` cannot parse a file with a byte order mark.
  return [{ version, file, isPlain: !textOrNothing(file).startsWith('\ufeff') }];
}

/** Chooses the Node of a workflow: the version that the project states, or else the one that runs `init`. */
import { join } from 'node:path';
import intersects from 'semver/ranges/intersects.js';
import validRange from 'semver/ranges/valid.js';
import { z } from 'zod';
import { lenient, manifestIn } from '../../base/files/manifest.ts';
import { supportedNodeVersions } from '../../base/installation/version.ts';
import { textOrNothing } from './template.ts';
import { tomlIn } from './toml.ts';

export interface NodeVersion {
  /** A version, a range, or an alias such as `lts/*`. */
  readonly version: string;
  /** The file from which `actions/setup-node` reads the version. Undefined if the workflow must state it. */
  readonly file?: string | undefined;
}

/** `folders` lead from the project up to the root of its repository. */
export function nodeVersionIn(folders: readonly string[]): NodeVersion {
  // A range in a package of a monorepo says less than the pinned version at its root.
  const [stated] = [...folders.flatMap(pinsIn), ...folders.flatMap(rangesIn)];
  return stated !== undefined && isSupported(stated.version) ? stated : { version: runningMajor };
}

const runningMajor = String(Number.parseInt(process.versions.node, 10));

function isSupported(version: string): boolean {
  // The names of the LTS lines ascend through the alphabet, and Iron is Node 20.
  const isAlias = /^(node|latest|current|lts\/(\*|-1|[i-z][a-z]*))$/i.test(version);
  return isAlias || (validRange(version) !== null && intersects(version, supportedNodeVersions));
}

const miseVersion = z.union([z.string(), z.object({ version: z.string() }).transform(({ version }) => version)]);
const miseSettings = z.object({ tools: lenient(z.object({ node: miseVersion })) });

function pinsIn(folder: string): readonly NodeVersion[] {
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
function rangesIn(folder: string): readonly NodeVersion[] {
  const file = join(folder, 'package.json');
  const { devEngines, engines } = manifestIn(folder) ?? {};
  const node = [devEngines?.runtime ?? []].flat().find(({ name }) => name.toLowerCase() === 'node');
  return statedIn(file, node?.version || engines?.node);
}

/** If there are `tools`, the version follows one of these names. Otherwise it begins its line. */
function versionInLines(file: string, tools: readonly string[]): readonly NodeVersion[] {
  const text = textOrNothing(file);
  const lines = text.split(/\r?\n/).map((line) => ({ line, words: line.split('#')[0]?.match(/\S+/g) ?? [] }));
  const found = lines.find(({ words: [first = ''] }) => (tools.length === 0 ? first !== '' : tools.includes(first)));
  const words = found?.words.slice(0, tools.length === 0 ? 1 : 2) ?? [];
  // `setup-node` misreads comments, further versions, and spaces at the end.
  const isPlain = !text.includes('#') && found?.line === words.join(' ');
  return statedIn(file, words.at(-1)).map((each) => (isPlain ? each : { version: each.version }));
}

function statedIn(file: string, version: string | undefined): readonly NodeVersion[] {
  if (!version) return [];
  // `setup-node` cannot parse a file with a byte order mark.
  return [textOrNothing(file).startsWith('\ufeff') ? { version } : { version, file }];
}

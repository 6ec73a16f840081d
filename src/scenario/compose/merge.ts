/** Adds the programs of a compose file to a scenario. The keys under `programs:` take precedence. */

import { isMap, type Node, Pair, YAMLMap } from 'yaml';
import { errorAt, type ScenarioError } from '../errors.ts';
import type { Path, SourceDocument } from '../source.ts';
import type { Issue } from '../values/units.ts';
import { resolveReferences } from './settings.ts';
import type { Translation } from './translate.ts';

export interface ComposeRequest {
  /** The value of `compose:`. */
  readonly compose: string | readonly string[];
  /** The `count` that the scenario sets for each program, by program name. A count of 0 leaves the service out. */
  readonly counts: ReadonlyMap<string, number>;
}

/** Reads and translates compose files. Returns an `Issue` if a file cannot be read. */
export type ComposeReader = (request: ComposeRequest) => Translation | Issue;

/**
 * Adds the translated Compose services to the scenario's `programs`. YAML aliases in `source` must already be inlined.
 */
export function addServices(source: SourceDocument, { programs, leftOut }: Translation): readonly ScenarioError[] {
  const errors = programs
    .filter(({ name, service }) => name !== service && source.has(['programs', service]))
    .map(({ name, service }) => {
      const message = `the service ${service} runs as the program ${name}`;
      return errorAt(source.locationOfKey(['programs', service]), message, `write ${name}`);
    });
  errors.push(...resolveReferences(source, [...programs, ...leftOut]));
  const services = new YAMLMap<string, Node>();
  for (const { name, service, file, keys } of programs) {
    const node = source.document.createNode(keys, { aliasDuplicateObjects: false });
    setOrigin(source, node, `${file}: service ${service}`);
    services.set(name, node);
  }
  source.document.set('programs', merged(source, ['programs'], services));
  return errors;
}

/**
 * Merges the scenario's YAML value at `path` with the value from the Compose service. Mappings are merged key by key,
 * and otherwise the scenario's value wins. YAML nodes may be shared, so the inputs are not modified.
 */
function merged(source: SourceDocument, path: Path, ofService: unknown): unknown {
  const stated = source.nodeAt(path);
  if (!isMap(stated) || !isMap(ofService)) return stated ?? ofService;
  const map = new YAMLMap();
  map.range = stated.range ?? null;
  const keyOf = ({ key }: Pair) => String(key);
  map.items = [
    ...stated.items.map(
      (pair) => new Pair(pair.key, merged(source, [...path, keyOf(pair)], ofService.get(keyOf(pair), true))),
    ),
    ...ofService.items.filter((pair) => !source.has([...path, keyOf(pair)])),
  ];
  return map;
}

function setOrigin(source: SourceDocument, node: unknown, origin: string): void {
  source.setOrigin(node, origin);
  if (isMap(node)) for (const { value } of node.items) setOrigin(source, value, origin);
}

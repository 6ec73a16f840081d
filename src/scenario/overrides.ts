/**
 * Applies overrides such as `--set network.loss=5%`. They change the YAML document before validation, so they are
 * validated like values in the file.
 */

import { isAlias, isMap, isNode, isScalar, isSeq, type Node, visit } from 'yaml';
import { lastOf } from '../base/lists.ts';
import { optionTexts } from '../base/option-texts.ts';
import { errorAt, type ScenarioError } from './errors.ts';
import { fileSchema } from './schema.ts';
import { type Path, readSource, SourceDocument } from './source.ts';
import { type JsonSchema, jsonSchemaOf, sortedEntries } from './values/fields.ts';
import { nearest, quoteValue } from './values/wording.ts';

/**
 * Applies `PATH=VALUE` overrides in order. PATH consists of keys and zero-based list indices, separated by dots, as in
 * `faults.0.restart=50ms`. VALUE is parsed as YAML. Missing mappings are created.
 */
export function applyOverrides(source: SourceDocument, settings: readonly string[]): readonly ScenarioError[] {
  return settings.flatMap((setting) => applyOverride(source, setting) ?? []);
}

/** A dot, except for the one in the key `p99.9`. */
const keySeparator = /(?<!^deadlines\.delivery\.p\d+)\./;

function applyOverride(source: SourceDocument, setting: string): ScenarioError | undefined {
  const split = setting.indexOf('=');
  // Without `=`, the text after the path may still be a secret.
  const pathText = split < 0 ? setting.replace(/[: ].*/s, '') : setting.slice(0, split);
  const origin = `--set ${pathText}`;
  const errorHere = (message: string, remedy?: string) =>
    errorAt({ file: origin, line: 0, column: 0 }, message, remedy);
  if (split < 1) return errorHere('expected PATH=VALUE', optionTexts.exampleSetting.command);
  if (/=\*+$|\*{3}/.test(setting))
    return errorHere('the value has a secret that tutti has masked', 'write the real value in place of the stars');
  const value = readValue(setting.slice(split + 1), origin);
  if (!isNode(value)) return errorHere(value.message, value.remedy);

  const path: (string | number)[] = [];
  let node = source.nodeAt(path);
  for (const segment of pathText.split(keySeparator)) {
    if (path.length > 0) {
      const parent = node;
      node = source.nodeAt(path);
      if (isEmpty(node) || isPlainDeadlineOfFile(path, node)) {
        node = source.document.createNode({});
        source.setOrigin(node, origin);
        setChild(parent, lastOf(path), node);
      }
    }
    if (isSeq(node)) {
      const entries = node.items.length;
      if (!/^\d{1,6}$/.test(segment) || Number(segment) >= entries) {
        return errorHere(`"${path.join('.')}" has no entry ${segment}`, `it has ${entries}, counted from 0`);
      }
    } else if (!isMap(node)) {
      const key = path.join('.');
      const remedy = key === 'deadlines.delivery' ? `beside percentiles, set that limit as ${key}.max` : undefined;
      return errorHere(`"${key}" is ${quoteValue(node?.toJS(source.document))}: it has no "${segment}"`, remedy);
    }
    path.push(isSeq(node) ? Number(segment) : segment);
  }
  source.setOrigin(value, origin);
  setChild(node, lastOf(path), value);
  return undefined;
}

/**
 * Suggests a valid key path for an unknown `--set` path: one that ends with it, or else one with a similar spelling.
 */
export function suggestSettingPath(path: Path): string | undefined {
  const known = knownPaths(jsonSchemaOf(fileSchema), '');
  const wanted = path.join('.');
  return known.find((candidate) => candidate.endsWith(`.${wanted}`)) ?? nearest(wanted, known);
}

/** Parses the value of a `--set` option into a YAML node that has no source positions. */
function readValue(text: string, origin: string): Node | ScenarioError {
  const missingValueError = errorAt({ file: origin, line: 0, column: 0 }, 'expected a value after "="');
  if (/^\s*(null|~)?\s*$/i.test(text)) return missingValueError;
  const source = readSource(text, origin);
  if (!(source instanceof SourceDocument)) return source[0] ?? missingValueError;
  let alias = false;
  visit(source.document, {
    Node(_, node) {
      node.range = null;
      alias ||= isAlias(node);
    },
  });
  if (alias) return { ...missingValueError, message: 'aliases cannot be used here' };
  return source.document.contents ?? missingValueError;
}

function setChild(parent: Node | undefined, segment: string | number, value: Node): void {
  if (isMap(parent) || isSeq(parent)) parent.set(segment, value);
}

/** `--set deadlines.delivery.p99=1s` replaces the file's `delivery: 1s`, but not the value of another `--set`. */
function isPlainDeadlineOfFile(path: Path, node: Node | undefined): boolean {
  return path.join('.') === 'deadlines.delivery' && !isMap(node) && Boolean(node?.range);
}

function isEmpty(node: Node | undefined): boolean {
  return node === undefined || (isScalar(node) && node.value === null);
}

/** Lists the dotted key paths of a JSON Schema, without descending into lists. */
function knownPaths(schema: JsonSchema, before: string): readonly string[] {
  const variants = [schema, ...(Array.isArray(schema.anyOf) ? (schema.anyOf as readonly JsonSchema[]) : [])];
  const paths: string[] = [];
  for (const variant of variants) {
    const properties = (variant.properties ?? {}) as Readonly<Record<string, JsonSchema>>;
    for (const [key, property] of sortedEntries(properties)) {
      paths.push(`${before}${key}`, ...knownPaths(property, `${before}${key}.`));
    }
    if (variant !== schema) paths.push(...knownPaths({ ...variant, properties: {} }, before));
  }
  return paths;
}

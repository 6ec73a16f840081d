/**
 * The settings of a service, and the references to them in `env`, such as `${db.POSTGRES_PASSWORD}`. With references,
 * a client logs in without a secret in the scenario, and so without one in failure files.
 */

import { isScalar } from 'yaml';
import { sortedEntries, sortedKeys } from '../../values/fields.ts';
import { errorAt, type ScenarioError } from '../errors.ts';
import type { SourceDocument } from '../source.ts';
import type { Draft } from './draft.ts';

export type Settings = ReadonlyMap<string, string>;

/** `--name value`, `--name=value`, `-n value`, and `-c name=value` as Postgres has it. */
const option = /(?<=^|\s)(?:-c (?=[\w.]+=)|--?)([\w.-]+)[ =]+(?!-)("[^"]*"|'[^']*'|\$\([^)]*\)|\S+)/g;
/** `name value`, `name = value` and `name: value`. */
const configLine = /^([\w.-]+)[\s:=]+("[^"]*"|'[^']*'|\S+)/;

/**
 * The options of its command, or else its variables, or else the first such line of its mounted configuration files.
 * `NAME_FILE` gives `NAME`, as in Docker's official images.
 */
export function settingsOf({ service, files, mounts, textOf }: Draft): Settings {
  const contentOf = (path: string) => {
    const target = sortedKeys(mounts).findLast((target) => `${path}/`.startsWith(`${target}/`));
    return (files[path] ?? (target && textOf(`${mounts[target]}${path.slice(target.length)}`)))?.replace(/\n+$/, '');
  };
  const variables = new Map<string, string>();
  for (const [name, value] of sortedEntries(service.environment)) {
    const content = value && name.endsWith('_FILE') && contentOf(value);
    if (content) variables.set(name.replace(/_FILE$/, ''), content);
    else if (value) variables.set(name, value);
  }
  // An entrypoint script may take options from a variable, such as REDIS_ARGS.
  const words = [
    ...[...variables].flatMap(([name, value]) => (/_(ARGS|FLAGS)$/.test(name) ? value : [])),
    ...(service.entrypoint ?? []),
    ...(service.command ?? []),
  ];
  const paths = [...sortedKeys({ ...files, ...mounts }), ...words];
  const configs = paths.filter((path) => /\.(conf|properties)$/.test(path)).map(contentOf);
  const expand = (text: string) =>
    text.replace(
      /\$\(cat (\S+)\)|\$\{?(\w+)\}?/g,
      (all, path, name) => (path ? contentOf(path) : variables.get(name)) ?? all,
    );
  return new Map([
    ...configPairs(configs.join('\n')).reverse(),
    ...variables,
    ...Array.from(
      words.join(' ').matchAll(option),
      ([, name = '', value = '']) => [name, expand(unquoted(value))] as const,
    ),
  ]);
}

/** A line in a block is named `block.name`. */
function configPairs(text: string): [string, string][] {
  const blocks: string[] = [];
  const pairs: [string, string][] = [];
  for (const line of text.split('\n').map((line) => line.trim())) {
    const [, name, value] = configLine.exec(line) ?? [];
    if (/^[^#]*\{$/.test(line)) blocks.push(line.replace(/\W.*/, ''));
    else if (line.startsWith('}')) blocks.pop();
    else if (name !== undefined && value !== undefined) pairs.push([[...blocks, name].join('.'), unquoted(value)]);
  }
  return pairs;
}

function unquoted(value: string): string {
  return value.replace(/^(["'])(.*)\1$/, '$2');
}

/** Changes the stated programs. `${x.y}` stays if no service is named `x`. In a URL, values are percent-encoded. */
export function resolveReferences(
  source: SourceDocument,
  services: readonly { readonly name: string; settings(): Settings }[],
): readonly ScenarioError[] {
  const errors: ScenarioError[] = [];
  const paths = source
    .keysAt(['programs'])
    .flatMap((name) => [
      ['programs', name, 'env'],
      ['programs', name, 'upgrade', 'env'],
    ])
    .flatMap((env) => source.keysAt(env).map((key) => [...env, key]));
  for (const path of paths) {
    const node = source.nodeAt(path);
    if (!isScalar(node) || typeof node.value !== 'string') continue;
    const encode = /^[\w+]+:\/\//.test(node.value) ? encodeURIComponent : String;
    node.value = node.value.replace(/\$\{([a-z0-9-]+)\.([\w.-]+)\}/g, (reference, name, setting) => {
      const settings = services.find((service) => service.name === name)?.settings();
      const value = settings?.get(setting);
      if (value !== undefined) return encode(value);
      if (settings === undefined) return reference;
      const message = `the service ${name} has no setting ${setting}, or an empty one`;
      const remedy = 'name one of its variables, an option of its command, or a line of a mounted .conf file';
      errors.push(errorAt(source.locationOf(path), message, remedy));
      return reference;
    });
  }
  return errors;
}

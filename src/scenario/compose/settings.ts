/**
 * Resolves references from a program's `env` to the settings of a Compose service, such as `${db.POSTGRES_PASSWORD}`.
 * They let a client log in without the secret appearing in the scenario, or in failure files, which copy the scenario.
 */

import { isScalar } from 'yaml';
import { errorAt, type ScenarioError } from '../errors.ts';
import type { SourceDocument } from '../source.ts';
import { sortedEntries, sortedKeys } from '../values/fields.ts';
import type { Draft } from './draft.ts';

export type ComposeSettings = ReadonlyMap<string, string>;

/** Matches the command-line options `--name value`, `--name=value`, `-n value`, and Postgres's `-c name=value`. */
const option = /(?<=^|\s)(?:-c (?=[\w.]+=)|--?)([\w.-]+)[ =]+(?!-)("[^"]*"|'[^']*'|\$\([^)]*\)|\S+)/g;
/** `name value`, `name = value` and `name: value`. */
const configLine = /^([\w.-]+)[\s:=]+("[^"]*"|'[^']*'|\S+)/;

/**
 * Collects the settings of a Compose service. In order of precedence, they come from its command-line options, its
 * environment variables, and the first matching line of its mounted configuration files. As in Docker's official
 * images, a variable `NAME_FILE` sets `NAME` to the content of that file.
 */
export function composeSettingsOf({ service, files, mounts, textOf }: Draft): ComposeSettings {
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

/** Parses a configuration file into names and values. A setting inside `block { … }` gets the name `block.name`. */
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

/**
 * Replaces each `${service.setting}` in the `env` of the scenario's programs, in place. A reference stays unchanged if
 * there is no such service. Inside a URL, the value is percent-encoded.
 */
export function resolveReferences(
  source: SourceDocument,
  services: readonly { readonly name: string; settings(): ComposeSettings }[],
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
      const remedy =
        'refer to an environment variable of the service, an option of its command, or a setting in a mounted .conf file';
      errors.push(errorAt(source.locationOf(path), message, remedy));
      return reference;
    });
  }
  return errors;
}

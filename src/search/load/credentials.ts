/**
 * Collects the secret values to mask in output: from `.env` files, from a compose project, and from the environment and
 * commands of programs.
 */

import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { unescape as decodePercent } from 'node:querystring';
import { parseEnv } from 'node:util';
import { isCredentialName } from '../../base/credential-names.ts';
import { namedCredentialsIn } from '../../base/named-credentials.ts';
import { lazySecrets, looksRandom, masked } from '../../base/secrets.ts';
import type { InvalidScenario, ParsedScenario, ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { showsSecrets } from './show-secrets.ts';

type Setting = readonly [name: string, value: string | undefined];
type Sources = Partial<Pick<ParsedScenario, 'scenario' | 'services'>>;

export const envFileName = /^\.env(\.|$)|\.env$|^\.dev\.vars$/;
/** Matches `--name value` in a command, and `name=value` in a command, a query string or a connection string. */
const innerSetting = /(?<![\w.-])(?:--([\w.-]+) +(?!-)|([\w.-]+)=)(?:"([^"]*)"|'([^']*)'|([^\s;&]+))/g;
/**
 * Matches the password in a URL. The scheme is optional, because Go's data source names lack it:
 * `user:password@tcp(db)`.
 */
const passwordInUrl = /(?::\/\/|^)[^\s:/]*:(?!\/\/)((?:(?!:\/\/)\S)+)@/g;
/** Some values begin with the user name: `NEO4J_AUTH=neo4j/password`. */
const userBeforePassword = /^\w+[/:]/;
const maxFileBytes = 1 << 20;

/**
 * Returns a function that lists the secrets to mask, or undefined with `--show-secrets`. Paths are relative to
 * `folder`.
 */
export function credentialFinder(sources: Sources, folder: string): SystemUnderTest['findCredentials'] {
  return showsSecrets() ? undefined : (filesRead) => credentialsOf(sources, folder, filesRead);
}

export function credentialsOf({ scenario, services }: Sources, folder: string, filesRead: Iterable<string>): string[] {
  const programs = (scenario?.programs ?? []).flatMap(versionsOf);
  const envFiles = [...filesRead].filter((file) => envFileName.test(basename(file)));
  const texts = ['.env', ...envFiles, ...(services?.secretFiles ?? [])].map((file) => textOf(resolve(folder, file)));
  const secretTexts = services?.secretTexts() ?? [];
  const settings = [
    // Parse each file in two ways: a shell and Compose keep a `#` within a value, whereas Node begins a comment
    // there.
    ...texts.flatMap((text) => [...Object.entries(parseEnv(text)), ...settingsIn(text)]),
    ...[...(services?.programs ?? []), ...(services?.leftOut ?? [])].flatMap((service) => [...service.settings()]),
    ...programs.flatMap(settingsOf),
    ...secretTexts.flatMap((text) => jsonFieldsOf(['secret', text])),
  ];
  // Never mask the name of a program or a room, although many projects also use such a name as a password.
  const names = [...programs, ...(scenario?.topology.rooms ?? [])].map(({ name }) => name);
  const values = [...settings.flatMap(credentialsIn), ...secretTexts];
  return [...new Set(values)].filter((value) => !names.includes(value));
}

/** Masks secrets in scenario errors, which may quote an invalid value, a line of `.env`, or the output of `setup`. */
export function withMaskedErrors({ errors }: InvalidScenario, sources: Sources, folder: string): InvalidScenario {
  const find = credentialFinder(sources, folder);
  return {
    errors:
      find === undefined
        ? errors
        : masked(
            lazySecrets(() => find([])),
            errors,
          ),
  };
}

function settingsOf({ env, exec, args, setup, commands }: ProgramPlan): readonly Setting[] {
  const lines = [exec, args, setup, ...commands.map(({ words }) => words)].map((words) => words ?? []);
  return [
    ...Object.entries(env),
    ...lines.flatMap((words) => settingsIn(words.join(' '))),
    ...lines.flat().flatMap((word) => jsonFieldsOf(['', word])),
  ];
}

function settingsIn(text: string): readonly Setting[] {
  return Array.from(text.matchAll(innerSetting), ([, option, name = '', ...values]) => [
    option ?? name,
    values.find((value) => value !== undefined),
  ]);
}

function credentialsIn([name, value = '']: Setting): readonly string[] {
  const isPath = /^\.{0,2}\/[a-z\d_.-]+(\/|$)/.test(value) && !/[A-Z]/.test(value);
  if (isPath) return [];
  const fields = jsonFieldsOf([name, value]);
  const named = [[name, value] as const, ...settingsIn(value)]
    .filter(([each]) => isCredentialName(each, 'setting'))
    .flatMap(([, text = '']) => [text, ...itemsOf(text)])
    .flatMap((text) => [text, text.replace(userBeforePassword, '')]);
  const inner =
    fields.length > 0
      ? fields.flatMap(credentialsIn)
      : namedCredentialsIn(value).map(({ start, end }) => value.slice(start, end));
  const passwords = Array.from(value.matchAll(passwordInUrl), ([, password = '']) => password);
  return [
    ...named,
    ...inner,
    ...passwords,
    ...passwords.map(decodePercent),
    ...value.split(/[^\w+-]/).filter(looksRandom),
  ];
}

/** The items of `a,b`, `a b` or `['a', 'b']`. A word next to a space is no item, such as `Bearer` or `PRIVATE`. */
function itemsOf(list: string): readonly string[] {
  const hasObjects = /^[\s[]*\{/.test(list);
  if (hasObjects) return [];
  const items = list.split(/[,;|[\]"']/).map((item) => item.trim());
  const words = items.flatMap((item) => item.split(/\s+/));
  return [...items, ...words.filter((word) => /[^a-z]/i.test(word))];
}

/** The fields of a JSON object or list, as settings with names such as `SERVICES.db`. Other values have no fields. */
function jsonFieldsOf([name, value = '']: Setting): readonly Setting[] {
  if (!/^\s*[[{]/.test(value)) return [];
  try {
    const parsed: object = JSON.parse(value);
    return Object.entries(parsed).map(([field, inner]) => [
      Array.isArray(parsed) ? name : `${name}.${field}`,
      typeof inner === 'string' ? inner : JSON.stringify(inner),
    ]);
  } catch {
    return [];
  }
}

/** Returns the file's text, or an empty string if the file is too large or cannot be read. */
function textOf(path: string): string {
  try {
    const stats = statSync(path);
    return stats.isFile() && stats.size <= maxFileBytes ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}

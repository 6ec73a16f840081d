/**
 * Collects the secret values to mask in output: from `.env` files, from a compose project, from `--set`, and from the
 * environment and commands of programs.
 */

import { basename, resolve } from 'node:path';
import { unescape as decodePercent } from 'node:querystring';
import { isCredentialName } from '../../base/credential-names.ts';
import { parseEnvFile } from '../../base/files/env-file.ts';
import { unlessFileError } from '../../base/files/file-error.ts';
import { ancestorsOf } from '../../base/files/folders.ts';
import { isInProject, projectOf } from '../../base/files/project.ts';
import { kindOfPath, readFolder, readText } from '../../base/files/read.ts';
import { namedCredentialsIn } from '../../base/named-credentials.ts';
import { lazySecrets, looksRandom, masked } from '../../base/secrets.ts';
import { tokensIn } from '../../base/token-shapes.ts';
import type { InvalidScenario, ParsedScenario, ProgramPlan } from '../../scenario/index.ts';
import { versionsOf } from '../../scenario/programs.ts';
import type { SystemUnderTest } from '../../simulator/index.ts';
import { envFilesOfIncludes } from './file-sizes.ts';
import { mayBeIgnored } from './git.ts';
import { publicTextFinder } from './public-texts.ts';
import { showsSecrets } from './show-secrets.ts';

type Setting = readonly [name: string, value: string | undefined];
export type EnvReader = (text: string) => readonly Setting[];
type Sources = Partial<Pick<ParsedScenario, 'scenario' | 'services'>> & {
  readonly sets?: readonly string[] | undefined;
};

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
/** In a `.env` file that git ignores, a value of this length is a credential, whatever its name. */
const minIgnoredLength = 12;

/**
 * Returns a function that lists the secrets to mask, or undefined with `--show-secrets`. Paths are relative to
 * `folder`.
 */
export function credentialFinder(sources: Sources, folder: string): SystemUnderTest['findCredentials'] {
  if (showsSecrets()) return undefined;
  const isPublic = publicTextFinder(sources.scenario, folder);
  const ofSets = (sources.sets ?? [])
    .map(variableOf)
    .filter(([name]) => name !== '')
    .flatMap(credentialsIn);
  // Each run with a warning asks again, so git is asked once for each file.
  const byFile = new Map<string, readonly string[]>();
  let knownFiles: readonly string[] | undefined;
  return (filesRead, sent = []) => {
    knownFiles ??= [
      ...envFilesAround(folder),
      ...(sources.services?.secretFiles ?? []),
      ...envFilesOfIncludes(sources.services?.composeFiles ?? []),
    ];
    const files = [...knownFiles, ...envFilesAmong(filesRead)].map((file) => resolve(folder, file));
    const ignored = files.flatMap((file) => byFile.getOrInsertComputed(file, () => ignoredValuesOf(file)));
    const others = [...ignored, ...ofSets, ...sent].filter((value) => !isPublic(value));
    return [...new Set([...credentialsOf(sources, folder, filesRead), ...others])];
  };
}

/** The tokens of a well-known shape that stand in source files. */
export function tokensInFiles(files: readonly string[]): readonly string[] {
  return files.map(textOf).flatMap((text) => tokensIn(text).map(({ start, end }) => text.slice(start, end)));
}

/** Splits a value of `--set`. Only the key of a variable counts as its name, because a program may be named `auth`. */
export function variableOf(setting: string): readonly [name: string, value: string] {
  const [, key = '', value = ''] = /^([^=]*)=(.*)/s.exec(setting) ?? [];
  return [/\benv\..*/.exec(key)?.[0] ?? '', value];
}

/** A shell or Compose may have read these files, and passed their values on. */
export function envFilesAround(folder: string): readonly string[] {
  const project = projectOf(folder);
  const above = ancestorsOf(resolve(folder)).filter((each) => isInProject(project, each));
  return [...new Set([resolve(folder), ...above, resolve('.')])].flatMap((each) => {
    const entries = unlessFileError(() => readFolder(each)) ?? [];
    return envFilesAmong(entries.map(({ name }) => resolve(each, name)));
  });
}

function envFilesAmong(files: Iterable<string>): readonly string[] {
  return [...files].filter((file) => envFileName.test(basename(file)));
}

function ignoredValuesOf(file: string): readonly string[] {
  // A shell and Compose remove the escapes that dotenv keeps.
  const settings = settingsOfEnvFile(textOf(file)).flatMap(([name, value = '']): Setting[] => [
    [name, value],
    [name, value.replace(/\\(\W)|\$(\$)/g, '$1$2')],
  ]);
  // Compose and dotenv-expand replace a reference to a variable, so only the text around it occurs in a run.
  const parts = settings.flatMap(([, value = '']) => [value, ...value.split(/\$\{[^}]*\}|\$[A-Z_]\w*/)]);
  const values = [...parts.filter(({ length }) => length >= minIgnoredLength), ...settings.flatMap(credentialsIn)];
  return values.length > 0 && mayBeIgnored(file) ? values : [];
}

/** dotenv begins a comment at each `#`, whereas a shell and Compose keep one that follows no space. So both values count. */
function settingsOfEnvFile(text: string): readonly Setting[] {
  const withHashes = Object.entries(parseEnvFile(text.replace(/(?<=\S)#/g, '\0')));
  return [
    ...Object.entries(parseEnvFile(text)),
    ...withHashes.map(([name, value]): Setting => [name, value.replaceAll('\0', '#')]),
  ];
}

/** The credentials that their names or their form reveal. Stored hashes depend on them, so git plays no part here. */
export function credentialsOf(
  { scenario, services }: Sources,
  folder: string,
  filesRead: Iterable<string>,
  readEnv: EnvReader = settingsOfEnvFile,
): string[] {
  const programs = (scenario?.programs ?? []).flatMap(versionsOf);
  const envFiles = envFilesAmong(filesRead);
  const texts = ['.env', ...envFiles, ...(services?.secretFiles ?? [])].map((file) => textOf(resolve(folder, file)));
  const secretTexts = services?.secretTexts() ?? [];
  const settings = [
    ...texts.flatMap((text) => readEnv(text)),
    ...[...(services?.programs ?? []), ...(services?.leftOut ?? [])].flatMap((service) => [...service.settings()]),
    ...programs.flatMap(settingsOf),
    ...secretTexts.flatMap((text) => [...jsonFieldsOf(['secret', text]), ...settingsIn(text)]),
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

export function settingsIn(text: string): readonly Setting[] {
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

/** Empty for a folder, a pipe, or a file that cannot be read. */
function textOf(path: string): string {
  return unlessFileError(() => (kindOfPath(path) === 'file' ? readText(path) : '')) ?? '';
}

/** Finds the compose files of a project, by the rules of Compose. */
import { delimiter, isAbsolute, join } from 'node:path';
import { parseEnv } from 'node:util';
import { kindOf, readText } from '../../base/files/read.ts';
import { InputError } from '../../scenario/errors.ts';

/** Like the scenario key `compose`: a single path also loads its override file, while a list names all files. */
export type ComposeFiles = string | readonly string[];

/** In the order in which Compose tries them. */
const defaultNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** `stated` holds the paths given with `-f`. If there are none, tries the variable `COMPOSE_FILE`, and then `folder`. */
export function composeFilesFor(folder: string, stated: readonly string[] | undefined): ComposeFiles | undefined {
  if (stated !== undefined) return existing('--file', stated);
  return (folder === '.' ? namedBy(process.env, '.') : undefined) ?? filesIn(folder);
}

function filesIn(folder: string): ComposeFiles | undefined {
  const envFile = join(folder, '.env');
  const named = kindOf(envFile) === 'file' ? namedBy(parseEnv(readText(envFile)), folder) : undefined;
  return named ?? defaultNames.map((name) => join(folder, name)).find((path) => kindOf(path) === 'file');
}

function namedBy(variables: Readonly<NodeJS.Dict<string>>, folder: string): readonly string[] | undefined {
  if (!variables.COMPOSE_FILE) return undefined;
  const separator = process.env.COMPOSE_PATH_SEPARATOR || variables.COMPOSE_PATH_SEPARATOR || delimiter;
  const paths = variables.COMPOSE_FILE.split(separator).map((path) => (isAbsolute(path) ? path : join(folder, path)));
  return existing('COMPOSE_FILE', paths);
}

function existing(source: string, paths: readonly string[]): readonly string[] {
  const missing = paths.find((path) => kindOf(path) !== 'file');
  if (missing !== undefined) throw InputError.of(source, `there is no file ${missing}`, 'name a compose file');
  return paths;
}

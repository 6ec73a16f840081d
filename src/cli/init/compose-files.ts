/** Finds the compose files of a project. Compose itself evaluates the variables that name them. */
import { delimiter, isAbsolute, join } from 'node:path';
import { parseEnvFile } from '../../base/files/env-file.ts';
import { kindOfPath } from '../../base/files/read.ts';
import { InputError } from '../../scenario/errors.ts';
import { composeFileVariables } from '../../search/load/compose.ts';
import { textOrNothing } from './template.ts';

/** Like the scenario key `compose`: a single path also loads its override file, while a list names all files. */
export type ComposeFiles = string | readonly string[];

/** In the order in which Compose tries them. */
const defaultNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** Does not start Compose, because most other projects lack it. */
export function usesCompose(folder: string): boolean {
  const variables = { ...parseEnvFile(textOrNothing(join(folder, '.env'))), ...environmentFor(folder) };
  return Boolean(variables.COMPOSE_FILE || variables.COMPOSE_ENV_FILES) || defaultFileIn(folder) !== undefined;
}

/** `stated` holds the paths given with `-f`. If there are none, tries the variable `COMPOSE_FILE`, and then `folder`. */
export function composeFilesFor(folder: string, stated: readonly string[] | undefined): ComposeFiles | undefined {
  if (stated !== undefined) return existing('--file', stated);
  if (!usesCompose(folder)) return undefined;
  const variables = composeFileVariables(folder, environmentFor(folder));
  if ('problem' in variables) throw InputError.of('tutti init', variables.problem, variables.remedy);
  if (variables.files === '') return defaultFileIn(folder);
  const paths = variables.files.split(variables.separator || delimiter);
  const inFolder = (path: string) => (isAbsolute(path) ? path : join(folder, path));
  return existing('COMPOSE_FILE', paths.map(inFolder));
}

/** The paths in the shell's variables belong to the working folder, and to no other. */
function environmentFor(folder: string): NodeJS.ProcessEnv {
  const { COMPOSE_FILE, COMPOSE_ENV_FILES, ...others } = process.env;
  return folder === '.' ? process.env : others;
}

function defaultFileIn(folder: string): string | undefined {
  return defaultNames.map((name) => join(folder, name)).find((path) => kindOfPath(path) === 'file');
}

function existing(source: string, paths: readonly string[]): readonly string[] {
  const missing = paths.find((path) => kindOfPath(path) !== 'file');
  if (missing !== undefined) throw InputError.of(source, `there is no file ${missing}`, 'name a compose file');
  return paths;
}

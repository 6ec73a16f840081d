/** Has Docker Compose parse compose files, and translates the result. Compose needs no container engine for this. */

import { type SpawnSyncOptions, type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { parseEnvFile } from '../../base/files/env-file.ts';
import { unlessFileError } from '../../base/files/file-error.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import { itemAt } from '../../base/lists.ts';
import { isInProjectOf } from '../../programs/index.ts';
import type { HostPath } from '../../scenario/compose/draft.ts';
import type { ComposeRequest } from '../../scenario/compose/merge.ts';
import { originsIn } from '../../scenario/compose/origin.ts';
import { type ComposeMount, type Project, parseProject } from '../../scenario/compose/project.ts';
import { type Translation, translate } from '../../scenario/compose/translate.ts';
import type { Issue } from '../../scenario/values/units.ts';
import { findLargeComposeFile, findLargeEnvFile } from './file-sizes.ts';

interface Reading {
  readonly project: Project;
  readonly envFiles: readonly string[];
  readonly unsetVariables: readonly string[];
}

/**
 * Reads the compose files and translates their services into programs. Paths are relative to `folder`, the scenario's
 * folder. The parsed files are cached for the life of this thread and of the workers that it starts.
 */
export function readCompose({ compose, counts }: ComposeRequest, folder: string): Translation | Issue {
  const inFolder = (path: string) => (isAbsolute(path) ? path : join(folder, path));
  const missing = [compose].flat().find((path) => kindOfPath(inFolder(path)) !== 'file');
  if (missing !== undefined) {
    return {
      problem: `there is no file ${missing}`,
      remedy: `paths are relative to the folder of the scenario, ${folder}`,
    };
  }
  const stated = typeof compose === 'string' ? withOverride(inFolder(compose)) : compose.map(inFolder);
  const files = stated.map((file) => join(realpathSync(dirname(file)), basename(file)));
  const variableFiles = variableFilesOf(files, realpathSync(folder));
  const key = `tutti compose ${JSON.stringify([files, variableFiles])}`;
  const reading = (getEnvironmentData(key) as Reading | undefined) ?? read(files, variableFiles);
  if ('problem' in reading) return reading;
  setEnvironmentData(key, reading);
  const placeOf = (target: string): HostPath => {
    const exists = existsSync(target);
    const real = exists ? realpathSync(target) : target;
    const kind = exists ? (kindOfPath(real) === 'folder' ? 'folder' : 'file') : undefined;
    const isInProject = [dirname(itemAt(files, 0)), folder].some((start) => isInProjectOf(start, real));
    return { path: relative(realpathSync(folder), target) || '.', isInProject, kind };
  };
  const textOf = (path: string) => textIfReadable(join(realpathSync(folder), path));
  const originOf = originsIn(stated, textIfReadable);
  return translate(stated.join(', '), { ...reading, placeOf, textOf, originOf, counts, composeFiles: files });
}

function textIfReadable(path: string): string | undefined {
  return unlessFileError(() => readText(path));
}

const overrideNames = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/**
 * Adds the override file that a plain `docker compose up` would use. With `--file`, Compose would silently ignore it.
 */
function withOverride(file: string): readonly string[] {
  if (!/^(docker-)?compose\.ya?ml$/.test(basename(file))) return [file];
  const override = overrideNames.map((name) => join(dirname(file), name)).find((path) => existsSync(path));
  return override === undefined ? [file] : [file, override];
}

/** The commands that may be Compose. */
const binaries = [['docker', 'compose'], ['docker-compose']];

const notInstalled: Issue = {
  problem: 'compose needs Docker Compose, version 2 or newer, as `docker compose` or `docker-compose`',
  remedy: 'install it: https://docs.docker.com/compose/install/linux/. The Docker daemon need not run',
};

export function whyComposeIsUnavailable(): Issue | undefined {
  return binaries.some(isSupported) ? undefined : notInstalled;
}

/**
 * Returns `COMPOSE_FILE` and `COMPOSE_PATH_SEPARATOR` as Compose sees them in `folder`, after it has read `.env`. An
 * unset variable is empty.
 */
export function composeFileVariables(
  folder: string,
  env: NodeJS.ProcessEnv,
): { readonly files: string; readonly separator: string } | Issue {
  const binary = binaries.find(isSupported);
  if (binary === undefined) return notInstalled;
  const variables = { files: `\${COMPOSE_FILE:-}`, separator: `\${COMPOSE_PATH_SEPARATOR:-}` };
  const input = JSON.stringify({ name: 'tutti', services: { none: { image: 'none' } }, 'x-variables': variables });
  const output = execute([...binary, '--file', '-', ...config], { input, cwd: folder, env });
  if (output.status !== 0)
    return { problem: problemOf(output), remedy: `correct it until this passes: ${binary.join(' ')} config` };
  const { files = '', separator = '' } = parseProject(output.stdout)['x-variables'] ?? {};
  return { files, separator };
}

function problemOf({ stderr, error }: SpawnSyncReturns<string>): string {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !line.includes('level=warning'));
  return `Compose cannot read the file: ${lines.map((line) => line.trim()).join(' ') || error?.message}`;
}

/**
 * The `.env` files whose variables a plain `docker compose up` in `folder` would use; a later file wins. A `.env` that
 * sets `COMPOSE_FILE` counts beside the one in the folder of that file.
 */
function variableFilesOf(files: readonly string[], folder: string): readonly string[] {
  const besideCompose = join(dirname(itemAt(files, 0)), '.env');
  const besideScenario = join(folder, '.env');
  const choosesFiles = 'COMPOSE_FILE' in parseEnvFile(textIfReadable(besideScenario) ?? '');
  return [...new Set([besideCompose, ...(choosesFiles ? [besideScenario] : [])])];
}

function read(files: readonly string[], variableFiles: readonly string[]): Reading | Issue {
  const large = findLargeComposeFile(files) ?? findLargeEnvFile(variableFiles);
  if (large !== undefined) return large;
  const binary = binaries.find(isSupported);
  if (binary === undefined) return notInstalled;
  // Compose finds a single file by itself.
  const named = variableFiles.length > 1 ? variableFiles.filter((file) => existsSync(file)) : [];
  const options = [...named.map((file) => ['--env-file', file]), ...files.map((file) => ['--file', file])];
  const compose = [...binary, ...options.flat()];
  const envFiles = [...variableFiles, ...envFilesOf(compose)];
  const largeEnvFile = findLargeEnvFile(envFiles);
  if (largeEnvFile !== undefined) return largeEnvFile;
  let output = execute([...compose, ...config]);
  const variables = output.status === 0 ? variablesOfFiles(parseProject(output.stdout)) : [];
  if (variables.length > 0) {
    // For configs and secrets that come from environment variables, Compose prints only the variable names. An
    // additional override file makes it print their values.
    const override = { 'x-variables': Object.fromEntries(variables.map((name) => [name, `\${${name}?}`])) };
    output = execute([...compose, '--file', '-', ...config], { input: JSON.stringify(override) });
  }
  const { status, stdout, stderr } = output;
  const unsetVariables = [...new Set(stderr.match(/\w+(?=\\?" variable is not set)/g))].sort();
  if (status !== 0) {
    const copies = missingCopiesIn(dirname(itemAt(files, 0)));
    const settings = unsetVariables.length > 0 ? [`set ${unsetVariables.join(', ')} in .env`] : [];
    const actions = [...(copies.length > 0 ? copies : settings), 'correct it'];
    const remedy = `${actions.join(', or ')} until this passes: ${compose.join(' ')} config`;
    return { problem: problemOf(output), remedy };
  }
  return { project: withBindMounts(parseProject(stdout), dirname(itemAt(files, 0))), envFiles, unsetVariables };
}

/**
 * Turns volumes with the driver option `bind` into bind mounts. Compose may leave their paths relative, so resolve
 * them.
 */
function withBindMounts(project: Project, folder: string): Project {
  const resolved = (mount: ComposeMount): ComposeMount => {
    const volume = mount.type === 'volume' ? project.volumes?.[mount.source ?? ''] : undefined;
    const { o = '', device } = volume?.driver_opts ?? {};
    const options = o.split(',');
    if (device === undefined || !options.some((option) => /^r?bind$/.test(option))) return mount;
    const source = resolve(folder, device, mount.volume?.subpath ?? '.');
    return { type: 'bind', source, target: mount.target, read_only: mount.read_only || options.includes('ro') };
  };
  const services = Object.entries(project.services ?? {}).map(([name, service]) => [
    name,
    service.volumes === undefined ? service : { ...service, volumes: service.volumes.map(resolved) },
  ]);
  return { ...project, services: Object.fromEntries(services) };
}

/** Returns a hint for each example file, such as `.env.example`, that the user has not yet copied to its real name. */
function missingCopiesIn(folder: string): readonly string[] {
  return readdirSync(folder)
    .sort()
    .flatMap((example) => {
      const name = example.replace(/[._-](example|sample|template|dist)\b|^(example|sample|template)(?=\.env$)/, '');
      const copy = name === 'env' ? '.env' : name;
      const isNeeded = name !== example && /\benv\b|\.override\./.test(copy) && !existsSync(join(folder, copy));
      return isNeeded ? `copy ${example} to ${copy} and fill it in` : [];
    });
}

const config = ['config', '--format', 'json'];

function variablesOfFiles({ configs = {}, secrets = {} }: Project): readonly string[] {
  return [...Object.values(configs), ...Object.values(secrets)].flatMap(({ environment }) => environment ?? []);
}

/** Returns the paths of the services' `env_file` entries, or none if Compose is too old for `--no-env-resolution`. */
function envFilesOf(compose: readonly string[]): readonly string[] {
  const { status, stdout } = execute([...compose, ...config, '--no-env-resolution']);
  const services = status === 0 ? Object.values(parseProject(stdout).services ?? {}) : [];
  return services.flatMap(({ env_file = [] }) => env_file.map((file) => (typeof file === 'string' ? file : file.path)));
}

/** Whether this command is Compose 2 or newer. A version without a number, such as `dev`, is accepted. */
function isSupported(compose: readonly string[]): boolean {
  const { status, stdout } = execute([...compose, 'version', '--short']);
  return status === 0 && !/^v?[01]\./.test(stdout);
}

const timeoutMs = 60_000;

function execute(
  [name = '', ...args]: readonly string[],
  options: Pick<SpawnSyncOptions, 'input' | 'cwd' | 'env'> = {},
) {
  return spawnSync(name, args, { ...options, encoding: 'utf8', timeout: timeoutMs, maxBuffer: 1 << 26 });
}

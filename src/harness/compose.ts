/** Has Docker Compose parse compose files, and translates the result. Compose needs no container engine for this. */

import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { itemAt } from '../base/lists.ts';
import { kindOf } from '../files/read.ts';
import { isInProjectOf } from '../programs/index.ts';
import type { Place } from '../scenario/compose/draft.ts';
import type { ComposeRequest } from '../scenario/compose/merge.ts';
import { originsIn } from '../scenario/compose/origin.ts';
import { type Mount, type Project, parseProject } from '../scenario/compose/project.ts';
import { type Translation, translate } from '../scenario/compose/translate.ts';
import type { Issue } from '../values/units.ts';

interface Reading {
  readonly project: Project;
  readonly envFiles: readonly string[];
  readonly unsetVariables: readonly string[];
}

/**
 * Paths start in `folder`, the folder of the scenario. Like an image, a project stays the same for the life of the
 * thread and of the workers that it starts.
 */
export function readCompose({ compose, counts }: ComposeRequest, folder: string): Translation | Issue {
  const inFolder = (path: string) => (isAbsolute(path) ? path : join(folder, path));
  const missing = [compose].flat().find((path) => kindOf(inFolder(path)) !== 'file');
  if (missing !== undefined) {
    return { problem: `there is no file ${missing}`, remedy: `paths start in the folder of the scenario, ${folder}` };
  }
  const stated = typeof compose === 'string' ? withOverride(inFolder(compose)) : compose.map(inFolder);
  const files = stated.map((file) => join(realpathSync(dirname(file)), basename(file)));
  const key = `tutti compose ${JSON.stringify(files)}`;
  const reading = (getEnvironmentData(key) as Reading | undefined) ?? read(files);
  if ('problem' in reading) return reading;
  setEnvironmentData(key, reading);
  const placeOf = (target: string): Place => {
    const exists = existsSync(target);
    const real = exists ? realpathSync(target) : target;
    const kind = exists ? (kindOf(real) === 'folder' ? 'folder' : 'file') : undefined;
    const isInProject = [dirname(itemAt(files, 0)), folder].some((start) => isInProjectOf(start, real));
    return { path: relative(realpathSync(folder), target) || '.', isInProject, kind };
  };
  const textOf = (path: string) => textIfReadable(join(realpathSync(folder), path));
  const originOf = originsIn(stated, textIfReadable);
  return translate(stated.join(', '), { ...reading, placeOf, textOf, originOf, counts, composeFiles: files });
}

function textIfReadable(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return undefined;
  }
}

const overrideNames = ['compose', 'docker-compose'].flatMap((name) => [
  `${name}.override.yml`,
  `${name}.override.yaml`,
]);

/** The files of a plain `docker compose up`. With `--file`, Compose would drop the override silently. */
function withOverride(file: string): readonly string[] {
  if (!/^(docker-)?compose\.ya?ml$/.test(basename(file))) return [file];
  const override = overrideNames.map((name) => join(dirname(file), name)).find((path) => existsSync(path));
  return override === undefined ? [file] : [file, override];
}

function read(files: readonly string[]): Reading | Issue {
  const binary = [['docker', 'compose'], ['docker-compose']].find(isSupported);
  if (binary === undefined) {
    return {
      problem: 'compose needs Docker Compose, version 2 or newer, as `docker compose` or `docker-compose`',
      remedy: 'install it: https://docs.docker.com/compose/install/linux/. It needs no running Docker',
    };
  }
  const compose = [...binary, ...files.flatMap((file) => ['--file', file])];
  let output = execute([...compose, ...config]);
  const variables = output.status === 0 ? variablesOfFiles(parseProject(output.stdout)) : [];
  if (variables.length > 0) {
    // Compose prints only the names of these variables. An override makes it interpolate their values.
    const override = { 'x-variables': Object.fromEntries(variables.map((name) => [name, `\${${name}?}`])) };
    output = execute([...compose, '--file', '-', ...config], JSON.stringify(override));
  }
  const { status, stdout, stderr, error } = output;
  const unsetVariables = [...new Set(stderr.match(/\w+(?=\\?" variable is not set)/g))].sort();
  if (status !== 0) {
    const lines = stderr.split('\n').filter((line) => line.trim() !== '' && !line.includes('level=warning'));
    const reason = lines.map((line) => line.trim()).join(' ') || error?.message;
    const copies = missingCopiesIn(dirname(itemAt(files, 0)));
    const settings = unsetVariables.length > 0 ? [`set ${unsetVariables.join(', ')} in .env`] : [];
    const actions = [...(copies.length > 0 ? copies : settings), 'correct it'];
    const remedy = `${actions.join(', or ')} until this passes: ${compose.join(' ')} config`;
    return { problem: `Compose cannot read the file: ${reason}`, remedy };
  }
  const envFiles = [join(dirname(itemAt(files, 0)), '.env'), ...envFilesOf(compose)];
  return { project: withBindMounts(parseProject(stdout), dirname(itemAt(files, 0))), envFiles, unsetVariables };
}

/** A volume that its driver binds to a folder becomes a bind mount. Compose may leave that path relative. */
function withBindMounts(project: Project, folder: string): Project {
  const resolved = (mount: Mount): Mount => {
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

/** Many projects ship their `.env` or their override only as an example, which each user must copy. */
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

/** An older Compose lacks the option, and reveals no paths. */
function envFilesOf(compose: readonly string[]): readonly string[] {
  const { status, stdout } = execute([...compose, ...config, '--no-env-resolution']);
  const services = status === 0 ? Object.values(parseProject(stdout).services ?? {}) : [];
  return services.flatMap(({ env_file = [] }) => env_file.map((file) => (typeof file === 'string' ? file : file.path)));
}

/** A build from source may have no number, such as `dev`. */
function isSupported(compose: readonly string[]): boolean {
  const { status, stdout } = execute([...compose, 'version', '--short']);
  return status === 0 && !/^v?[01]\./.test(stdout);
}

const timeoutMs = 60_000;

function execute([name = '', ...args]: readonly string[], input = '') {
  return spawnSync(name, args, { input, encoding: 'utf8', timeout: timeoutMs, maxBuffer: 1 << 26 });
}

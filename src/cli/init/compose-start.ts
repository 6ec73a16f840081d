/**
 * The start for a project with a compose file. It is an npm package in a folder of its own: a dependency in the
 * project's `package.json` would become part of the project's images.
 */
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { defined } from '../../base/assert.ts';
import { exists, kindOf, readText } from '../../files/read.ts';
import { readCompose } from '../../harness/compose.ts';
import { shippedFolder } from '../../installation/shipped-scenarios.ts';
import { shellQuoted } from '../../report/command.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { InputError } from '../../scenario/errors.ts';
import { faultClasses } from '../../scenario/index.ts';
import { pickOne } from '../errors.ts';
import { type Client, nodeClient, type Server, servers, skeletons } from './clients.ts';
import { applicationOf, endpointOf, portOf, serverOf } from './services.ts';
import { type Start, shippedText, type Template } from './template.ts';

/** In the order in which Compose tries them. */
const composeNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

export function composeFileIn(folder: string): string | undefined {
  return composeNames.map((name) => join(folder, name)).find((path) => kindOf(path) === 'file');
}

/** What the client talks to, and what the system claims. */
interface Plan extends Pick<Server, 'guarantees' | 'chaos'> {
  readonly client: Client;
  readonly about: string;
  readonly targets: readonly TranslatedService[];
  readonly url: string;
  readonly todo: string | undefined;
}

/** `wanted` is the value of `--client`. */
export function composeStart(compose: string, folder: string, wanted: string | undefined): Start {
  const translation = readCompose({ compose, leftOut: [] }, '.');
  if ('problem' in translation) throw InputError.of(compose, translation.problem, translation.remedy);
  const { programs } = translation;
  const plan = planOf(programs, wanted);
  const { files, packages, build } = plan.client;
  const contexts = new Set(programs.flatMap(({ definition }) => definition.build?.context ?? []));
  const ignoreFiles = [...contexts].flatMap((context) => dockerignoreOf(context, folder));
  const own = (name: string, text: string, about: string) => ({ path: join(folder, name), text, about });
  const templates = [
    own(
      'tutti.yaml',
      scenarioOf(relative(folder, compose), programs, plan),
      'a scenario: your services, and what goes wrong',
    ),
    ...Object.entries(files).map(([name, path], nth) =>
      own(name, shippedText(path), nth === 0 ? plan.about : 'for the client'),
    ),
    own('package.json', manifestOf(folder, packages), 'the packages to install'),
    own(
      '.gitignore',
      `/node_modules\n/failures\n${build ? '/client\n' : ''}`,
      'keeps them and the failures out of Git',
    ),
    ...ignoreFiles.filter(({ path }) => !exists(path)),
  ];
  const commands = [`cd ${shellQuoted(folder)}`, 'npm install', build ?? [], 'npx tutti explore'];
  const next = [
    ...ignoreFiles
      .filter(({ path, text }) => exists(path) && !readText(path).split(/\r?\n/).includes(text.trim()))
      .map(({ path, text }) => `Add the line ${text.trim()} to ${path}.`),
    ...(plan.todo === undefined ? [] : [`To do: ${plan.todo}. Then delete the line todo in tutti.yaml.`]),
    `See what your system survives:\n  ${commands.flat().join(' && ')}`,
  ];
  return { templates, next: next.join('\n') };
}

function planOf(programs: readonly TranslatedService[], wanted: string | undefined): Plan {
  const present = Object.keys(servers).filter((name) => programs.some((program) => serverOf(program) === name));
  const application = applicationOf(programs);
  const choices = [...(application === undefined ? [] : Object.keys(skeletons)), ...present];
  const [preferred] = choices;
  if (preferred === undefined) throw InputError.of('tutti init', 'the compose file has no services', 'add one');
  const name = pickOne('--client', wanted ?? preferred, choices);
  const others = choices.filter((choice) => choice !== name);
  const plan = present.includes(name)
    ? serverPlan(
        name,
        programs.filter((program) => serverOf(program) === name),
      )
    : applicationPlan(
        defined(skeletons[name], 'the chosen skeleton'),
        defined(application, 'the application'),
        present.map((key) => defined(servers[key], 'a known server')),
      );
  return others.length === 0 ? plan : { ...plan, about: `${plan.about} (${name}; --client has ${others.join(', ')})` };
}

function serverPlan(name: string, members: readonly TranslatedService[]): Plan {
  const { takesList, packages, url, todo, guarantees, chaos } = defined(servers[name], 'the chosen server');
  // A replica depends on its primary.
  const primary = members.find(({ definition }) => !members.some(({ service }) => definition.depends_on?.[service]));
  const targets = takesList ? members : [defined(primary, 'the primary')];
  const endpoints = targets.map(endpointOf);
  return {
    client: nodeClient(name, packages),
    about: `a user of ${targets.map((target) => target.name).join(', ')}, complete`,
    targets,
    url: endpoints.map(url).join(','),
    todo: todo?.(defined(endpoints[0], 'the first endpoint')),
    guarantees,
    chaos,
  };
}

function applicationPlan(client: Client, application: TranslatedService, behind: readonly Server[]): Plan {
  const port = portOf(application);
  const task = `adapt ${Object.keys(client.files)[0]} to the API of ${application.name}`;
  return {
    client,
    about: `a user of ${application.name}, to adapt`,
    targets: [application],
    url: `http://${application.name}:${port ?? 80}`,
    todo: port === undefined ? `${task}, and correct the port in SERVER` : task,
    chaos: faultClasses.filter((name) => behind.every(({ chaos }) => chaos.includes(name))),
  };
}

function scenarioOf(compose: string, programs: readonly TranslatedService[], plan: Plan): string {
  const { client, targets, url, todo, guarantees, chaos } = plan;
  const unsupervised = programs.filter((program) => serverOf(program) !== undefined && !program.keys.restart);
  const lines = [
    '# yaml-language-server: $schema=node_modules/tutti/scenarios/scenario.schema.json',
    todo === undefined ? [] : `todo: ${JSON.stringify(todo)}`,
    `compose: ${/^[\w./-]+$/.test(compose) ? compose : JSON.stringify(compose)}`,
    'programs:',
    '  # Each service is a program. Add keys to it here, or leave it out with `count: 0`.',
    chaos.includes('disk-errors')
      ? unsupervised.map(({ name }) => `  ${name}: { restart: 1s }  # it exits on a disk error, by design`)
      : [],
    '  client:',
    Object.entries(client.start).map(([key, value]) => `    ${key}: ${value}`),
    '    role: client',
    '    count: 2',
    `    after: [${targets.map(({ name }) => name).join(', ')}]`,
    '    env:',
    `      SERVER: ${url}`,
    'topology: { rooms: [general] }',
    '',
    '# What the system claims. The default is atomic broadcast: ordered, exactly once, to all members, persisted.',
    guarantees !== undefined
      ? `guarantees: ${guarantees}`
      : '# guarantees: { to: connected, delivery: at-least-once, order: per-sender, persisted: false }',
    '# If a new client gets only the newest messages, add `history: 100` or `history: 1d` to the guarantees.',
    '',
    '# The faults that its servers claim to survive, in their safest settings. `everything` has all classes.',
    `chaos: ${chaos.length === faultClasses.length ? 'everything' : `[${chaos.join(', ')}]`}`,
  ];
  return `${lines.flat().join('\n')}\n`;
}

function manifestOf(folder: string, packages: Client['packages']): string {
  const devDependencies = { ...packages, tutti: `file:${relative(folder, originOfTutti())}` };
  return `${JSON.stringify({ private: true, type: 'module', devDependencies }, undefined, 2)}\n`;
}

/** The archive from which npm or npx has installed tutti, or else its folder. On npm, the name is another package's. */
function originOfTutti(): string {
  const root = dirname(shippedFolder);
  const lockFile = join(root, '../.package-lock.json');
  const resolved =
    exists(lockFile) && JSON.parse(readText(lockFile)).packages?.[`node_modules/${basename(root)}`]?.resolved;
  const archive = resolved && resolve(root, '../..', resolved.replace(/^file:/, ''));
  return archive && exists(archive) ? archive : root;
}

/** Without it, `COPY . .` would copy the packages, and each new failure file would change the image. */
function dockerignoreOf(context: string, folder: string): readonly Template[] {
  const line = relative(context, folder);
  if (line.startsWith('..') || isAbsolute(line)) return [];
  return [
    {
      path: relative('.', join(context, '.dockerignore')),
      text: `${line}\n`,
      about: 'keeps these files out of your image',
    },
  ];
}

/** Creates the first scenario and the client for an existing project, and the instructions that go with them. */
import { isAbsolute, join, relative, resolve } from 'node:path';
import { stringify } from 'yaml';
import { ancestorsOf, contains, nearestWith, withForwardSlashes } from '../../base/files/folders.ts';
import { manifestIn } from '../../base/files/manifest.ts';
import { packageManagerIn, tuttiCommand } from '../../base/files/package-manager.ts';
import { exists, readText } from '../../base/files/read.ts';
import { shellQuoted } from '../../base/shell.ts';
import { findBinary, installationRemedy } from '../../programs/index.ts';
import type { Translation } from '../../scenario/compose/translate.ts';
import { formatError, InputError } from '../../scenario/errors.ts';
import { faultClasses } from '../../scenario/index.ts';
import { readCompose, whyComposeIsUnavailable } from '../../search/load/compose.ts';
import { type Terminal, version } from '../terminal.ts';
import { type Application, applicationIn, findApplication, type Wishes } from './application.ts';
import { skeletons } from './clients.ts';
import { type ComposeFiles, composeFilesFor, usesCompose } from './compose-files.ts';
import { languageIn } from './dependencies.ts';
import { freeName, proposalFor, type ScenarioProposal } from './proposal.ts';
import { isDatabase, serverOf } from './services.ts';
import { inFolder, manualPage, type Start, shippedText, startDateLine } from './template.ts';

interface Project {
  readonly folder: string;
  readonly compose: ComposeFiles | undefined;
  /** The services that run. Undefined without a compose file. */
  readonly translation: Translation | undefined;
}

const clientNames: Readonly<Record<string, string>> = {
  sse: 'HTTP and server-sent events (sse)',
  python: 'Python, and polls over HTTP',
  go: 'Go, and polls over HTTP',
};

/** `files` are the values of `--file`. */
export async function projectStart(
  folder: string,
  files: readonly string[] | undefined,
  wishes: Wishes,
  terminal: Terminal,
): Promise<Start> {
  const skipsCompose = files === undefined && mustSkipCompose(folder, wishes);
  const compose = skipsCompose ? undefined : composeFilesFor(folder, files);
  const all = translated(compose, [])?.programs ?? [];
  const application = await applicationIn(folder, all, wishes, terminal);
  const kind = wishes.client ?? clientKindOf(application, folder);
  const proposal = proposalFor(application, all, kind);
  const project = { folder, compose, translation: translated(compose, [...proposal.leftOut.keys()]) };
  const about = proposal.isSkeleton ? 'a simulated user: it sends and receives messages' : 'a complete client';
  const templates = [
    {
      path: join(folder, 'tutti.yaml'),
      text: scenarioOf(proposal, project, freeName('client', all)),
      about: 'the scenario: what runs, and which faults it must survive',
    },
    ...Object.entries(proposal.client.files).map(([name, path], nth) => ({
      path: join(folder, 'tutti', name),
      text: shippedText(path),
      about: nth === 0 ? about : 'for the client',
    })),
  ];
  const kinds = Object.keys(skeletons).filter((each) => each !== (kind ?? 'sse'));
  const otherClients = [
    `The client uses ${clientNames[kind ?? 'sse'] ?? kind}. For another kind, delete these files, and`,
    `repeat init with --client ${kinds.slice(0, -1).join(', ')} or ${kinds.at(-1)}.`,
  ];
  const next = [
    proposal.summary,
    ...(skipsCompose ? [skippedCompose] : []),
    ...[...proposal.leftOut].map(([name, reason]) => `The service ${name} is left out, because ${reason}.`),
    ...(proposal.isSkeleton && wishes.client === undefined ? otherClients : []),
    '',
    ...stepsOf(proposal, project),
    '',
    `Manual: ${manualPage(proposal.program === undefined ? 'compose' : 'service')}`,
    ...(proposal.isSkeleton ? [`        ${manualPage(wishes.client === 'page' ? 'pages' : 'clients')}`] : []),
  ];
  return { templates, next: next.join('\n') };
}

const skippedCompose = `The compose file is skipped, because Docker Compose 2 is not installed. To use its services,
install Compose, delete these files, and repeat init.`;

/** An entry file runs without Compose. @throws InputError if Compose is missing, and the application needs it. */
function mustSkipCompose(folder: string, wishes: Wishes): boolean {
  const issue = usesCompose(folder) ? whyComposeIsUnavailable() : undefined;
  if (issue === undefined) return false;
  if (findApplication(folder, [], wishes) !== undefined) return true;
  const remedy = `${issue.remedy}. To skip the compose file, name the application's entry file with --app`;
  throw InputError.of('tutti init', issue.problem, remedy);
}

/** The client is in the language of the application. */
function clientKindOf(application: Application, folder: string): string | undefined {
  if ('service' in application) {
    const context = application.service.definition.build?.context;
    return context === undefined || isDatabase(application.service) ? undefined : languageIn(context);
  }
  if (application.entry.linux !== undefined) return application.entry.linux.language;
  const { dependencies = {} } = manifestIn(folder) ?? {};
  if ('socket.io' in dependencies) return 'socketio';
  return 'ws' in dependencies ? 'websocket' : undefined;
}

function translated(compose: ComposeFiles | undefined, leftOut: readonly string[]): Translation | undefined {
  if (compose === undefined) return undefined;
  const translation = readCompose({ compose, counts: new Map(leftOut.map((name) => [name, 0])) }, '.');
  if ('problem' in translation) throw InputError.of('tutti init', translation.problem, translation.remedy);
  return translation;
}

function stepsOf(
  { client, todos, program, databases = [] }: ScenarioProposal,
  { folder, translation }: Project,
): readonly string[] {
  const { dependencies, devDependencies } = manifestIn(folder) ?? {};
  const packages = Object.entries(client.packages)
    .filter(([name]) => !(name in { ...dependencies, ...devDependencies }))
    .map((entry) => entry.join('@'));
  // Without an installation, `npx tutti` would download another package of that name.
  const isInstalled = nearestWith('node_modules/tutti', ancestorsOf(resolve(folder))) !== undefined;
  const manager = packageManagerIn(folder);
  // Yarn needs the name of the package in an archive.
  const archive = `${manager.name === 'npm' ? '' : 'tutti@file:'}./tutti-${version}.tgz`;
  const missing = isInstalled ? packages : [archive, ...packages];
  const commands = [
    ...(folder === '.' ? [] : [`cd ${shellQuoted(folder)}`]),
    ...(missing.length > 0 ? [`${manager.add} ${missing.join(' ')}`] : []),
    ...(program?.linux?.prepare ?? []).map((command) =>
      inFolder(relative(folder, program?.linux?.root ?? '.'), command),
    ),
    ...(client.prepare === undefined ? [] : [`${manager.exec} ${client.prepare}`]),
    `${tuttiCommand(folder)} run`,
    `${tuttiCommand(folder)} explore`,
  ];
  const steps = [
    ...(translation?.errors ?? []).map((error) => formatError(error).replaceAll('\n', '\n   ')),
    ...databases
      .filter(({ binary }) => findBinary(binary, folder) === undefined)
      .map(({ binary }) => `${binary} is not on the PATH: ${installationRemedy(binary)}`),
    ...todos.map((todo) => `${todo.charAt(0).toUpperCase()}${todo.slice(1)}`),
    ...dockerignoreSteps(folder, translation),
    ...(todos.length > 0 ? ['Delete the key todo in tutti.yaml'] : []),
    `Run:${commands.map((command) => `\n       ${command}`).join('')}`,
  ];
  return ['Next:', ...steps.map((step, nth) => `  ${nth + 1}. ${step}`)];
}

/** With `COPY . .`, each new failure file would change the image. */
function dockerignoreSteps(folder: string, translation: Translation | undefined): readonly string[] {
  const contexts = new Set(translation?.programs.flatMap(({ definition }) => definition.build?.context ?? []));
  return [...contexts]
    .filter((context) => contains(context, resolve(folder)))
    .flatMap((context) => {
      const file = relative('.', join(context, '.dockerignore'));
      const line = withForwardSlashes(relative(context, join(folder, 'failures')));
      const isIgnored = exists(file) && readText(file).split(/\r?\n/).includes(line);
      return isIgnored ? [] : `Add the line ${line} to ${file}, to keep failure files out of your image`;
    });
}

/** Formats a value for one line of YAML. */
function inline(value: string | readonly string[]): string {
  return stringify(value, { lineWidth: 0, collectionStyle: 'flow', flowCollectionPadding: false }).trimEnd();
}

function envLines(env: Readonly<Record<string, string>>): readonly string[] {
  return ['    env:', ...Object.entries(env).map(([name, value]) => `      ${name}: ${inline(value)}`)];
}

function scenarioOf(proposal: ScenarioProposal, { folder, compose, translation }: Project, clientName: string): string {
  const { program, databases = [], leftOut, client, todos, guarantees, chaos } = proposal;
  const pathOf = (file: string) => {
    const path = withForwardSlashes(relative(folder, file));
    return path.startsWith('../') || isAbsolute(path) ? path : `./${path}`;
  };
  const linux = program?.linux;
  // In the application's environment, the client can import the same packages.
  const python = linux?.python === undefined ? 'python3' : shellQuoted(pathOf(join(linux.root, linux.python)));
  const unsupervised = (translation?.programs ?? []).filter((service) => serverOf(service) && !service.keys.restart);
  const lines = [
    '# yaml-language-server: $schema=node_modules/tutti/scenarios/scenario.schema.json',
    translation === undefined ? [] : `name: ${translation.projectName.replaceAll('_', '-').slice(0, 64)}`,
    todos.length === 0 ? [] : ['todo: >-', `  ${todos.join(';\n  ')}`],
    compose === undefined
      ? []
      : [
          '# Each service runs as a program. To leave one out, add `NAME: { count: 0 }` under programs.',
          `compose: ${inline(typeof compose === 'string' ? pathOf(compose) : compose.map(pathOf))}`,
        ],
    'programs:',
    [...leftOut].map(([name, reason]) => `  ${name}: { count: 0 }  # ${reason}`),
    chaos.includes('disk-errors')
      ? unsupervised.map(({ name }) => `  ${name}: { restart: 1s }  # it exits on a disk error, by design`)
      : [],
    databases.map(({ name, lines }) => [`  ${name}:`, ...lines.map((line) => `    ${line}`), '    restart: 1s']),
    program === undefined
      ? []
      : [
          `  ${program.name}:`,
          linux === undefined
            ? `    run: ${inline(pathOf(program.file))}`
            : `    exec: ${inline(linux.exec(program.port))}`,
          linux === undefined || relative(folder, linux.root) === '' ? [] : `    cwd: ${inline(pathOf(linux.root))}`,
          program.args.length === 0 ? [] : `    args: ${inline(program.args)}`,
          program.after.length === 0 ? [] : `    after: ${inline(program.after)}`,
          '    restart: 1s  # after it exits, as a supervisor does in production',
          envLines(program.env),
        ],
    `  ${clientName}:`,
    Object.entries(client.start).map(([key, value]) => `    ${key}: ${value.replace(/^python3/, python)}`),
    '    role: client',
    '    count: 2',
    `    after: ${inline(proposal.names)}`,
    envLines(proposal.clientEnv),
    'topology: { rooms: [general] }',
    startDateLine(),
    '',
    '# By default, tutti checks that all users get each message once, in the same order, and that it is stored.',
    `# If your system promises less, say so here. See ${manualPage('guarantees')}.`,
    guarantees === undefined
      ? '# guarantees: { to: connected, delivery: at-least-once, order: per-sender, persisted: false }'
      : `guarantees: ${guarantees}`,
    '',
    `# The faults to inject. See ${manualPage('faults')}.`,
    `chaos: ${chaos.length === faultClasses.length ? 'everything' : inline(chaos)}`,
  ];
  return `${lines.flat(2).join('\n')}\n`;
}

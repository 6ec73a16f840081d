/** Decides the content of a project's first scenario: its programs, its client, and what the user must still do. */
import { dirname, relative, resolve } from 'node:path';
import { defined } from '../../base/assert.ts';
import { ancestorsOf, nearestWith } from '../../base/files/folders.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { InputError } from '../../scenario/errors.ts';
import type { Application } from './application.ts';
import {
  type ClientTemplate,
  endpointOf,
  except,
  nodeClient,
  type ServerRecipe,
  servers,
  skeletons,
} from './clients.ts';
import { connectionsOf, envFileIn, isLocal, missingAddresses } from './connections.ts';
import { type DatabaseRecipe, installedDatabases } from './databases.ts';
import { dependenciesIn } from './dependencies.ts';
import type { EntryPoint } from './entry.ts';
import { containerOf, isDatabase, membersOf, portsOf, type Services, serverOf, withDependents } from './services.ts';

/** The program that runs the application's entry file. */
interface EntryProgram extends Omit<EntryPoint, 'todos'> {
  readonly name: string;
  readonly port: number;
  readonly after: readonly string[];
}

/** The programs that the client talks to. */
interface Target {
  readonly names: readonly string[];
  readonly program?: EntryProgram;
  /** The databases that the dependencies name, and that no service provides. */
  readonly databases?: readonly DatabaseRecipe[];
  /** The services that do not run, each with the reason. */
  readonly leftOut: ReadonlyMap<string, string>;
  readonly todos: readonly string[];
  /** Tells the user what was chosen. */
  readonly summary: string;
}

export interface ScenarioProposal extends Target, Pick<ServerRecipe, 'guarantees' | 'chaos'> {
  readonly client: ClientTemplate;
  readonly clientEnv: Readonly<Record<string, string>>;
  /** Whether the user must adapt the client. */
  readonly isSkeleton: boolean;
}

type HttpTarget = Target & { readonly port: number };

/** `kind` is the value of `--client`. */
export function proposalFor(application: Application, all: Services, kind: string | undefined): ScenarioProposal {
  if ('entry' in application) return withSkeleton(entryTarget(application.entry, all), all, kind);
  const { service } = application;
  const server = kind ?? serverOf(service);
  if (server !== undefined && server in servers) return withServerClient(server, service, all);
  if (!isDatabase(service)) return withSkeleton(serviceTarget(service), all, kind);
  const problem = `${service.service} is a database, and tutti has no ${kind === undefined ? '' : `${kind} `}client for it`;
  throw InputError.of('--app', problem, 'name the application that uses it');
}

/** Returns a name for a program that no service has. */
export function freeName(name: string, all: Services): string {
  return all.some((service) => service.name === name) ? freeName(`tutti-${name}`, all) : name;
}

const defaultPort = 3000;

function entryTarget(entry: EntryPoint, all: Services): HttpTarget {
  const name = freeName('app', all) === 'app' ? 'app' : freeName('server', all);
  const container = containerOf(entry.file, all);
  const leftOut = container === undefined ? [] : withDependents(container, all);
  const running = all.filter((service) => !leftOut.includes(service));
  const root = relative('.', rootOf(entry));
  const envFile = envFileIn(root);
  // The variables of the container name the services already.
  const inherited = Object.entries(container?.definition.environment ?? {}).filter(
    (variable): variable is [string, string] => Boolean(variable[1]),
  );
  const references = inherited.flatMap(([key]) => (key in entry.env ? [] : [[key, `\${${container?.name}.${key}}`]]));
  const variables = { ...envFile.variables, ...Object.fromEntries(inherited), ...entry.env };
  const installed = installedDatabases(dependenciesIn(root, entry.linux?.language), variables, running);
  const connections = connectionsOf(installed.otherVariables, running);
  const statedPort = Number(variables.PORT) || (container && portsOf(container)[0]);
  const port = statedPort ?? defaultPort;
  const needs = running.filter(
    (each) =>
      isDatabase(each) || connections.reached.includes(each) || container?.definition.depends_on?.[each.service],
  );
  const env = {
    ...entry.env,
    ...connections.env,
    ...Object.fromEntries(references),
    ...installed.env,
    // Other machines cannot reach a server that listens on localhost.
    ...(isLocal(variables.HOST ?? '') && { HOST: '0.0.0.0' }),
    PORT: String(port),
  };
  const services = needs.map((service) => service.name);
  const after = [...services, ...installed.databases.map((database) => database.name)];
  const reasonOf = (service: TranslatedService) =>
    service === container ? `${name} runs in its place` : `it depends on ${container?.name}`;
  return {
    names: [name],
    port,
    program: { ...entry, name, port, env, after },
    databases: installed.databases,
    leftOut: new Map(leftOut.map((service) => [service.name, reasonOf(service)])),
    todos: [
      ...(statedPort === undefined ? [`check that the application listens on port ${port}, and on 0.0.0.0`] : []),
      ...envFile.todos,
      ...connections.todos,
      ...installed.todos,
      ...missingAddresses(connections.reached, running),
      ...entry.todos,
    ],
    summary: [
      `The application is ${entry.file}${services.length > 0 ? `, with ${services.join(', ')} from the compose file` : ''}.`,
      ...installed.databases.map(
        ({ name, dependency }) => `It depends on ${dependency}, so the scenario runs ${name}.`,
      ),
    ].join('\n'),
  };
}

function rootOf({ file, linux }: EntryPoint): string {
  return linux?.root ?? nearestWith('package.json', ancestorsOf(dirname(resolve(file)))) ?? dirname(file);
}

function serviceTarget(service: TranslatedService): HttpTarget {
  const ports = portsOf(service);
  const port = ports[0] ?? 80;
  return {
    names: [service.name],
    port,
    leftOut: new Map(),
    todos: ports.length === 1 ? [] : [`check that ${service.name} serves plain HTTP on port ${port}, or change SERVER`],
    summary: `The application is the service ${service.service}.`,
  };
}

function withSkeleton(target: HttpTarget, all: Services, kind = 'sse'): ScenarioProposal {
  const client = skeletons[kind];
  if (client === undefined)
    throw InputError.of('--client', `the ${kind} client talks to a service`, 'name a service with --app');
  const url = `${kind === 'websocket' ? 'ws' : 'http'}://${target.names[0]}:${target.port}`;
  const behind = all.flatMap((service) => servers[serverOf(service) ?? ''] ?? []);
  const adapt = `adapt tutti/${Object.keys(client.files)[0]} to your ${kind === 'page' ? 'page' : 'API'}`;
  return {
    ...target,
    client,
    clientEnv: kind === 'page' ? browserEnv(target, all) : { SERVER: url },
    isSkeleton: true,
    todos: [adapt, ...target.todos],
    // Few applications claim to survive these two fault classes, and their findings would hide all other findings.
    chaos: except('posix-power-loss', 'disk-errors').filter((each) =>
      behind.every(({ chaos }) => chaos.includes(each)),
    ),
  };
}

/**
 * A browser uses the addresses of the developer's machine, because the page's scripts, its cookies and the server's
 * CORS rules expect them. Chromium's `--host-resolver-rules` lead these addresses to the programs.
 */
function browserEnv({ names: [name], port, program, leftOut }: HttpTarget, all: Services): Record<string, string> {
  const hosts = new Map(program === undefined ? [] : [[`localhost:${port}`, `${name}:${port}`]]);
  for (const service of all.filter((each) => !isDatabase(each) && !leftOut.has(each.name)))
    for (const { protocol, published = '', target } of service.definition.ports ?? [])
      if (protocol !== 'udp' && /^\d+$/.test(published))
        hosts.set(`localhost:${published}`, `${service.name}:${target}`);
  const [host = `${name}:${port}`] = [...hosts].find(([, address]) => address === `${name}:${port}`) ?? [];
  return { SERVER: `http://${host}`, HOST_RULES: [...hosts].map((rule) => `MAP ${rule.join(' ')}`).join(', ') };
}

function withServerClient(kind: string, service: TranslatedService, all: Services): ScenarioProposal {
  const { takesList, packages, url, todo, guarantees, chaos } = defined(servers[kind], 'the chosen server');
  const isKnown = serverOf(service) === kind;
  const targets = takesList && isKnown ? membersOf(kind, all) : [service];
  const names = targets.map(({ name }) => name);
  const check = `check the URL in SERVER, because tutti does not recognize ${service.name} as a ${kind} server`;
  return {
    names,
    leftOut: new Map(),
    client: nodeClient(kind, packages),
    clientEnv: { SERVER: targets.map((each) => url(endpointOf(each))).join(',') },
    isSkeleton: false,
    todos: [isKnown ? (todo?.(endpointOf(service)) ?? []) : check].flat(),
    summary: `The client talks to ${names.join(', ')} directly, so this scenario tests no application.`,
    guarantees,
    chaos,
  };
}

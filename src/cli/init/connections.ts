/**
 * Points the connection settings of a Node application at the services of its compose file. On a developer's machine,
 * the application reaches a service at a published port of localhost. In the simulation, each has its own machine.
 *
 * The scenario is committed, so it gets no secret: a password becomes a reference, such as `${db.POSTGRES_PASSWORD}`.
 */
import { join } from 'node:path';
import { parseEnvFile } from '../../base/files/env-file.ts';
import { kindOfPath, readText } from '../../base/files/read.ts';
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { endpointOf, servers } from './clients.ts';
import { databasePortOf, isDatabase, membersOf, type Services, serverOf } from './services.ts';

type Variables = Readonly<Record<string, string>>;

export interface InferredConnections {
  /** The variables that replace those of the environment file. */
  readonly env: Variables;
  readonly reached: Services;
  readonly todos: readonly string[];
}

const exampleFiles = ['.env.example', '.env.sample', '.env.template'];

/** Reads `.env`, or in a fresh clone its example. Expands `${NAME}`, as Compose, Prisma and dotenv-expand do. */
export function envFileIn(folder: string): { readonly variables: Variables; readonly todos: readonly string[] } {
  const name = ['.env', ...exampleFiles].find((each) => kindOfPath(join(folder, each)) === 'file');
  if (name === undefined) return { variables: {}, todos: [] };
  return {
    variables: expanded(parseEnvFile(readText(join(folder, name)))),
    todos: name === '.env' ? [] : [`copy ${join(folder, name)} to ${join(folder, '.env')}`],
  };
}

/** The package dotenv-expand is no help here, because it also executes each `$(COMMAND)` of the file. */
function expanded(stated: Variables): Variables {
  const variables = { ...stated };
  for (const name of Object.keys(variables))
    for (const [other, value] of Object.entries(variables))
      variables[other] = value.replaceAll(`\${${name}}`, () => variables[name] ?? '');
  return variables;
}

export function connectionsOf(variables: Variables, all: Services): InferredConnections {
  const parts = Object.entries(variables).flatMap(([name, value]) => {
    if (/.HOST(NAME)?$/.test(name)) return fromHost(name, variables, all) ?? [];
    return fromAddress(name, value, all) ?? [];
  });
  return {
    env: Object.assign({}, ...parts.map(({ env }) => env)),
    reached: [...new Set(parts.flatMap(({ reached }) => reached))],
    todos: parts.flatMap(({ todos }) => todos),
  };
}

export function isLocal(host: string): boolean {
  return ['localhost', '127.0.0.1', '0.0.0.0', '::1', '[::1]'].includes(host);
}

interface Address {
  readonly service: TranslatedService;
  /** The port inside the container. */
  readonly port: number | undefined;
}

/** Finds the service behind a host and port of the developer's machine. */
function addressOf(host: string, port: number | undefined, all: Services): Address | undefined {
  const named = all.find(({ service, keys }) => [service, keys.aliases].flat().includes(host));
  if (named !== undefined) return { service: named, port };
  if (!isLocal(host) || port === undefined) return undefined;
  for (const service of all) {
    const mapping = service.definition.ports?.find(({ published }) => Number(published) === port);
    if (mapping !== undefined) return { service, port: mapping.target };
  }
  const service = all.find((each) => databasePortOf(each) === port);
  return service && { service, port };
}

function unknown(name: string): InferredConnections {
  return { env: {}, reached: [], todos: [`set ${name} in env; the host name of a service or program is its name`] };
}

/** For a pair such as `DB_HOST` and `DB_PORT`. */
function fromHost(name: string, variables: Variables, all: Services): InferredConnections | undefined {
  const host = variables[name] ?? '';
  if (host.includes(':') && !isLocal(host)) return fromAddress(name, host, all);
  const portName = name.replace(/HOST(NAME)?$/, 'PORT');
  const port = Number(variables[portName]) || undefined;
  // APP_HOST=0.0.0.0 is an address to listen on.
  if (host === '0.0.0.0') return undefined;
  // Without a port, only a name such as REDIS_HOST tells the service.
  const [namesake] = all.filter((service) => name.toLowerCase().startsWith(serverOf(service) ?? `${service.name}_`));
  const address = addressOf(host, port ?? (namesake && databasePortOf(namesake)), all);
  if (address === undefined) return isLocal(host) ? unknown(name) : undefined;
  const env = { [name]: address.service.name, ...(address.port && { [portName]: String(address.port) }) };
  return { env, reached: [address.service], todos: [] };
}

const addressPattern = /^(?:([\w+]+):\/\/)?(?:([^:/@]*)(?::([^/]*))?@)?([\w.-]+|\[::1])(?::(\d+))?([/?].*)?$/;

/** The ports that a URL of a database has by default. */
const schemePorts = new Map([
  ...Object.entries(servers).map(([name, { port }]) => [name, port] as const),
  ['postgresql', 5432],
  ['amqp', 5672],
  ['mysql', 3306],
  ['mariadb', 3306],
]);

/** For a URL, or `HOST:PORT`. */
function fromAddress(name: string, value: string, all: Services): InferredConnections | undefined {
  const [, scheme, user, password, host = '', stated, rest = ''] = addressPattern.exec(value) ?? [];
  if (scheme === undefined && stated === undefined) return undefined;
  const defaultPort = schemePorts.get(scheme?.replace(/\+srv$|(?<=redis|amqp|mqtt)s$/, '') ?? '');
  const address = addressOf(host, Number(stated) || defaultPort, all);
  // A URL for HTTP may be the application's own, or that of its front end.
  if (address === undefined) return defaultPort === undefined ? undefined : unknown(name);
  const { service, port } = address;
  const secret = password && referenceTo(password, service);
  // A user without a password may be a token, except for the databases that need a user name.
  const mayBeToken = user && !password && !/^(postgres|mysql|mariadb|mongodb)/.test(scheme ?? '');
  const account = secret ? `${user}:${secret}` : user && (referenceTo(user, service) ?? user);
  const hasSecretLogin = (password && !secret) || (mayBeToken && account === user);
  if (hasSecretLogin || mayHideSecret(rest, service)) return unknown(name);
  // Kafka sends its clients on to an address of its own choice, so the published port is of no use.
  const kafka = serverOf(service) === 'kafka' ? servers.kafka : undefined;
  const place = kafka?.url(endpointOf(service)).replace('kafka://', '') ?? [service.name, port ?? []].flat().join(':');
  const login = account ? `${account}@` : '';
  return {
    env: { [name]: `${scheme ? `${scheme}://` : ''}${login}${place}${rest}` },
    reached: [service],
    todos: [kafka?.todo?.(endpointOf(service)) ?? []].flat(),
  };
}

const harmlessParameters = ['schema', 'sslmode', 'connection_limit', 'authSource', 'replicaSet', 'directConnection'];

/** For the path and query of a URL. The path of a database's URL is only its name. Any other path may be a webhook. */
function mayHideSecret(rest: string, service: TranslatedService): boolean {
  const [path = '', query = ''] = rest.split(/\?(.*)/);
  const hasOtherParameter = [...new URLSearchParams(query).keys()].some((key) => !harmlessParameters.includes(key));
  return hasOtherParameter || (path.length > 1 && !isDatabase(service));
}

/** Returns a reference to the setting of the service that holds this password, if there is one. */
function referenceTo(password: string, service: TranslatedService): string | undefined {
  const names = [...service.settings()]
    .filter(([, value]) => value === password || encodeURIComponent(value) === password)
    .map(([name]) => name);
  // The user and the database often have the same value as the password.
  const name = names.find((each) => /pass|auth/i.test(each)) ?? names[0];
  return name && `\${${service.name}.${name}}`;
}

/** Returns a task for each kind of database that the application has no address for. */
export function missingAddresses(reached: Services, all: Services): readonly string[] {
  return all.filter(isDatabase).flatMap((service) => {
    const kind = serverOf(service);
    const members = kind === undefined ? [service] : membersOf(kind, all);
    const isUsedByDatabase = all.some((other) => isDatabase(other) && other.definition.depends_on?.[service.service]);
    const isReached = members.some((member) => reached.includes(member));
    if (members[0] !== service || isReached || (kind === undefined && isUsedByDatabase)) return [];
    const address = servers[kind ?? '']?.url(endpointOf(service)) ?? `${service.name}:${databasePortOf(service)}`;
    return `add a variable to env that tells the application where ${service.name} is: ${address}`;
  });
}

/**
 * The services of a compose file as a graph: which one uses which, and what role each has. A role follows from ports,
 * from the graph, and from common words such as `worker`. Only the servers with a shipped client are known by name.
 */
import type { TranslatedService } from '../../scenario/compose/translate.ts';
import { type Endpoint, servers } from './clients.ts';
import { instructionsOf, linesOf, type Mention, mentionsOf } from './mentions.ts';

/**
 * - `store`: a database, a cache or a broker.
 * - `job`: it prepares something, and exits.
 * - `tool`: it serves operators, as an admin UI, monitoring and backups do.
 * - `frontend`: it serves pages, and leaves the data to another service.
 * - `backend`: each other service. The application is usually one of them.
 */
export type Role = 'store' | 'job' | 'worker' | 'tool' | 'proxy' | 'frontend' | 'backend';

interface Facts extends TranslatedService {
  readonly lines: readonly string[];
  /** The name of its image without the tag, or the context of its build. */
  readonly origin: string;
  /** The ports inside the container that it publishes for TCP. */
  readonly published: readonly number[];
  /** The places where other services name it. */
  readonly mentions: readonly Mention[];
  /** The names of the programs that it depends on or mentions. */
  readonly uses: readonly string[];
}

export interface ComposeService extends Facts {
  readonly role: Role;
  /** The key in `servers`, if it is one of them. */
  readonly server: string | undefined;
}

/** Each pattern must match whole words. */
const wordsOf = (patterns: string) =>
  new RegExp(`(^|[^a-z])(${patterns.trim().split(/\s+/).join('|')})($|[^a-z])`, 'i');

const storeWords = wordsOf(
  `[a-z]*(db|sql|cached?|search|keeper|bouncer|pool) database storage s3 broker sentinel registry`,
);
const jobWords = wordsOf(
  'init[a-z]* [a-z]*setup migrat[a-z]* seed(er)? create[a-z]* bootstrap provision[a-z]* prepare permissions?',
);
const workerWords = wordsOf('[a-z]*workers? jobs? consumer scheduler cron');
const toolWords = wordsOf(`[a-z]*(admin|backup|exporter)[a-z]* monitor(ing)? metrics cert(s|bot)? acme letsencrypt
  docs tests? e2e`);
const pageWords = wordsOf(`[a-z]*(webui|insight) g?ui front(end)? client static console dashboard commander explorer
  viewer manager studio center`);
const proxyWords = wordsOf('[a-z]*proxy ingress lb [a-z]*balancer');
const forwards = /\b(proxy_?pass|reverse_proxy|(fastcgi|uwsgi)_pass|php_fastcgi|default_backend)\b/i;

/** The registered ports of databases, caches and brokers. */
export const storePorts = [1433, 1521, 1883, 2181, 3306, 4222, 5432, 5672, 6379, 9042, 9092, 11211, 26379, 27017];
/** In the order of preference. */
export const usualHttpPorts = [80, 8080, 3000, 8000, 5000, 4000];

export function servicesOf(programs: readonly TranslatedService[]): readonly ComposeService[] {
  const all = factsOf(programs);
  const stores = all.filter((service) => isStore(service, all));
  return all.map((service) => {
    const role = roleOf(service, all, stores);
    return { ...service, role, server: role === 'store' ? serverOf(service) : undefined };
  });
}

function factsOf(programs: readonly TranslatedService[]): readonly Facts[] {
  // A job may write the configuration of a service into their volume.
  const writersFor = (program: TranslatedService) =>
    programs.filter(
      (job) => jobWords.test(job.name) && program.definition.depends_on?.[job.service] && shareVolume(job, program),
    );
  const read = programs.map((program) => ({ ...program, lines: [program, ...writersFor(program)].flatMap(linesOf) }));
  const mentionsIn = (lines: readonly string[], { name, keys }: TranslatedService) =>
    mentionsOf([name, keys.hostname ?? [], keys.aliases ?? []].flat().map(String), lines);
  return read.map((program) => {
    const { image = '', build, ports = [], depends_on = {} } = program.definition;
    const others = read.filter((other) => other !== program);
    return {
      ...program,
      origin: build?.context ?? repositoryOf(image),
      published: ports.filter(({ protocol }) => protocol !== 'udp').map(({ target }) => target),
      mentions: others.flatMap(({ lines }) => mentionsIn(lines, program)),
      uses: others
        .filter((other) => Object.hasOwn(depends_on, other.service) || mentionsIn(program.lines, other).length > 0)
        .map(({ name }) => name),
    };
  });
}

export function shareVolume(one: TranslatedService, other: TranslatedService): boolean {
  const sourcesOf = ({ definition: { volumes = [] } }: TranslatedService) =>
    volumes.flatMap(({ source }) => (source === undefined || source.startsWith('/etc/') ? [] : source));
  return sourcesOf(one).some((source) => sourcesOf(other).includes(source));
}

function repositoryOf(image: string): string {
  return image.replace(/[@ ].*/, '').replace(/:[^/:]*$/, '');
}

/** The last part of the name of its image, or of the image that its build begins with. */
function imageNameOf({ definition: { image = '', build } }: Facts): string {
  return repositoryOf(build === undefined ? image : (instructionsOf(build, 'FROM').at(-1) ?? '')).replace(/.*\//, '');
}

/** The words that may tell its role. The base of a build tells none. */
function labelOf(service: Facts): string {
  return service.definition.build === undefined ? `${service.name} ${imageNameOf(service)}` : service.name;
}

/** The image decides, and for an image of another name the service. */
function serverOf(service: Facts): string | undefined {
  const named = (text: string) =>
    Object.keys(servers).find((key) =>
      servers[key]?.images.some((word) => `-${text}`.replace(/\W|_/g, '-').endsWith(`-${word}`)),
    );
  return named(imageNameOf(service)) ?? (service.definition.build === undefined ? named(service.name) : undefined);
}

function looksLikeStore(service: Facts): boolean {
  const { published, definition, name } = service;
  if (serverOf(service) !== undefined) return true;
  if (definition.build !== undefined) return /^(db|database)$/.test(name);
  if (toolWords.test(labelOf(service)) || pageWords.test(labelOf(service))) return false;
  if (namesServer(name) && published.length + service.uses.length === 0) return true;
  return (
    storeWords.test(labelOf(service)) || (published.length > 0 && published.every((port) => storePorts.includes(port)))
  );
}

/** An application may be named after its store, as the image `chat-postgres` is. */
function isStore(service: Facts, all: readonly Facts[]): boolean {
  if (!looksLikeStore(service)) return false;
  const isExact = Object.values(servers).some(({ images }) => images.includes(imageNameOf(service)));
  const isInFront = usedBy(service, all).some((other) => other.origin !== service.origin && looksLikeStore(other));
  const hasUsers = all.some(({ uses }) => uses.includes(service.name));
  const servesHttp = service.published.some((port) => usualHttpPorts.includes(port));
  const speaksProtocol = service.published.some((port) => storePorts.includes(port));
  const isNamedAsStore = storeWords.test(service.name) || namesServer(service.name);
  if (isExact || speaksProtocol) return true;
  if (servesHttp) return hasUsers && !isInFront;
  return !isInFront || isNamedAsStore;
}

function namesServer(text: string): boolean {
  return Object.entries(servers).some(([key, { images }]) => [key, ...images].some((word) => text.includes(word)));
}

function roleOf(service: Facts, all: readonly Facts[], stores: readonly Facts[]): Role {
  const { name, definition, published, lines } = service;
  const label = labelOf(service);
  const used = usedBy(service, all);
  const usesStore = used.some((other) => stores.includes(other));
  const isAwaited = all.some(
    (other) => other.definition.depends_on?.[service.service]?.condition === 'service_completed_successfully',
  );
  if (isAwaited || (jobWords.test(name) && published.length === 0)) return 'job';
  if (needsEngine(service) && !usesStore) return 'tool';
  if (workerWords.test(name) && serverOf(service) === undefined) return 'worker';
  // A backup often runs in the image of its database.
  if (toolWords.test(name) && (serverOf(service) === undefined || usesStore)) return 'tool';
  if (stores.includes(service)) return 'store';
  if (toolWords.test(label) || lines.some((line) => line.startsWith('scrape_configs:'))) return 'tool';
  if (definition.build === undefined && isUiOfStore(service, stores)) return 'tool';
  const behind = used.filter((other) => !stores.includes(other));
  if (behind.length > 0 && (proxyWords.test(label) || lines.some((line) => forwards.test(line)))) return 'proxy';
  if (pageWords.test(label)) return usesStore ? 'backend' : 'frontend';
  const isApplication = (other: Facts) => other.definition.build || usedBy(other, stores).length > 0;
  const hasWebPort = published.includes(80) || published.includes(443);
  return hasWebPort && !usesStore && behind.some(isApplication) ? 'proxy' : 'backend';
}

export function needsEngine({ definition: { volumes = [] } }: Facts): boolean {
  return volumes.some(({ source }) => source?.endsWith('/docker.sock'));
}

export function hasToolImage(service: ComposeService): boolean {
  const image = imageNameOf(service);
  return service.role === 'tool' && (toolWords.test(image) || pageWords.test(image) || namesServer(image));
}

export function isForeignUi(service: Facts): boolean {
  return service.definition.build === undefined && pageWords.test(labelOf(service));
}

/** `kafka-ui` and `mongo-express` are, but `chat-ui` may be an application. */
function isUiOfStore(service: Facts, stores: readonly Facts[]): boolean {
  const label = labelOf(service);
  const isOfStore = namesServer(label) || stores.some((store) => haveOneMaker(service, store));
  return isOfStore && (pageWords.test(label) || /-(express|web|box|cli)$/.test(imageNameOf(service)));
}

export function usedBy<Service extends Facts>({ uses }: Facts, all: readonly Service[]): readonly Service[] {
  return all.filter(({ name }) => uses.includes(name));
}

/** Both are built here, or their images come from one account of a registry. */
export function haveOneMaker(one: Facts, other: Facts): boolean {
  const makerOf = ({ definition, origin }: Facts) =>
    definition.build === undefined ? (/(?:^|\/)(?!library\/)([^/.:]+)\/[^/]+$/.exec(origin)?.[1] ?? origin) : '.';
  return makerOf(one) === makerOf(other);
}

export function endpointOf({ name: host, settings }: TranslatedService): Endpoint {
  const values = settings();
  const find = (names: readonly string[]) => names.find((name) => values.get(name));
  return {
    host,
    value: (...names) => values.get(find(names) ?? ''),
    reference: (...names) => find(names) && `\${${host}.${find(names)}}`,
  };
}

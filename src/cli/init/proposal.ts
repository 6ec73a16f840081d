/** Decides which service the client talks to, which client template to use, and which guarantees to check. */
import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { InputError } from '../../scenario/errors.ts';
import { pickOne } from '../errors.ts';
import type { Terminal } from '../terminal.ts';
import { candidatesOf, entryOf, isOpen, type Selection, selectionFor } from './application.ts';
import {
  type Client,
  endpointOf,
  except,
  nodeClient,
  pageSkeleton,
  type Server,
  serverOf,
  servers,
  skeletons,
} from './clients.ts';
import { hostAddressesOf, httpPortsOf, isTlsPort } from './ports.ts';
import { type ComposeService, isUsed, type Services, usedBy } from './services.ts';

/** The values of `--service` and `--client`. */
export interface Wishes {
  readonly service?: string | undefined;
  readonly client?: string | undefined;
}

interface Connection extends Pick<Server, 'guarantees' | 'chaos'> {
  readonly client: Client;
  /** The description that `init` prints after the name of the client's file. */
  readonly about: string;
  /** The services that the client talks to. */
  readonly targets: Services;
  readonly url: string;
  /** Chromium's `--host-resolver-rules`, which map each published port on localhost to its service. */
  readonly hostRules?: string;
  readonly todo: string | undefined;
  /** Lines that tell the user what was chosen, and how to change the choice. */
  readonly explanation: readonly string[];
}

export interface Proposal extends Connection, Selection {
  /** If the target service is a guess, a question that asks the user to confirm it. */
  readonly question: string | undefined;
}

export async function proposalFor(
  all: Services,
  wishes: Wishes,
  terminal: Pick<Terminal, 'ask' | 'log'>,
): Promise<Proposal> {
  if (all.length === 0) throw InputError.of('tutti init', 'the compose file has no services', 'add one');
  const clients = [...Object.keys(skeletons), ...Object.keys(servers)];
  const wanted = wishes.client === undefined ? undefined : pickOne('--client', wishes.client, clients);
  const named = wishes.service === undefined ? membersOf(wanted ?? '', all)[0] : serviceNamed(wishes.service, all);
  const choices = named === undefined ? choicesOf(all) : [named];
  const answer = choices.length > 1 ? await askFor(choices, all, terminal) : undefined;
  const target = answer ?? itemAt(choices, 0);
  const client = wanted ?? serverOf(target) ?? itemAt(clients, 0);
  const entry = wishes.service === undefined ? entryOf(target, all) : target;
  const connection =
    client in servers ? serverConnection(client, target, all) : skeletonConnection(client, target, entry, all);
  const rivals = answer === undefined ? choices.slice(1).map(({ service }) => service) : [];
  const question = `Do your users talk to ${target.service}, or to ${rivals.join(' or ')}? ${target.service} is a guess.`;
  return {
    ...connection,
    ...selectionFor(connection.targets, all),
    question: rivals.length > 0 ? question : undefined,
    explanation: [
      ...connection.explanation,
      ...(wanted === undefined && client in skeletons
        ? [`--client accepts ${Object.keys(skeletons).join(', ')}.`]
        : []),
    ],
  };
}

/**
 * Returns the services to offer to the user. Services behind the same proxy count as one choice, and so do the members
 * of one cluster, such as three Kafka brokers.
 */
function choicesOf(all: Services): Services {
  const candidates = candidatesOf(all).map((service) => membersOf(serverOf(service) ?? '', all)[0] ?? service);
  const entries = candidates.map((service) => entryOf(service, all));
  return candidates.filter((_, nth) => entries.indexOf(itemAt(entries, nth)) === nth);
}

/**
 * Returns the services that run a known server, such as `redis`, with the primary first. A service that uses another of
 * these services is taken for a replica.
 */
function membersOf(server: string, all: Services): Services {
  const services = all.filter((service) => serverOf(service) === server);
  const isReplica = (service: ComposeService) => usedBy(service, services).length > 0;
  // A setup job that creates topics or users has the same image as its server, but is not a member of the cluster.
  const isJob = (service: ComposeService) =>
    services.some((other) => service.definition.depends_on?.[other.service]) &&
    service.published.length === 0 &&
    !isUsed(service, services);
  return services
    .filter((service) => !isJob(service))
    .sort((one, other) => Number(isReplica(one)) - Number(isReplica(other)));
}

function serviceNamed(word: string, all: Services): ComposeService {
  const found = all.find(({ service }) => service === word) ?? all.find(({ name }) => name === word);
  if (found === undefined)
    pickOne(
      '--service',
      word,
      all.map(({ service }) => service),
    );
  return defined(found, 'the named service');
}

/** Asks the user to choose a service. Returns undefined if the terminal is not interactive. */
async function askFor(
  choices: Services,
  all: Services,
  { ask, log }: Pick<Terminal, 'ask' | 'log'>,
): Promise<ComposeService | undefined> {
  if (ask === undefined) return undefined;
  log('Which service do your users talk to?');
  for (const [nth, { service, origin }] of choices.entries()) log(`  ${nth + 1}  ${service}  (${origin})`);
  for (;;) {
    const answer = (await ask('A number, or the name of any service [1]: ')).trim() || '1';
    const chosen = all.find(({ service }) => service === answer) ?? choices[Number(answer) - 1];
    if (chosen !== undefined) return chosen;
  }
}

function serverConnection(name: string, target: ComposeService, all: Services): Connection {
  const { takesList, packages, url, todo, guarantees, chaos } = defined(servers[name], 'the chosen server');
  const isKnown = serverOf(target) === name;
  const targets = takesList && isKnown ? membersOf(name, all) : [target];
  const names = targets.map((each) => each.name).join(', ');
  const application = candidatesOf(all).find((service) => serverOf(service) === undefined);
  const bypasses = application !== undefined && application !== target;
  const task = isKnown
    ? todo?.(endpointOf(target))
    : `check the URL in SERVER, because tutti does not recognize ${names} as a ${name} server`;
  const state = bypasses ? `which bypasses ${application.name}` : isKnown ? 'complete' : 'to check';
  return {
    targets,
    client: nodeClient(name, packages),
    about: `a user of ${names}, ${state}`,
    url: targets.map((each) => url(endpointOf(each))).join(','),
    todo: task,
    guarantees,
    chaos,
    explanation: [
      bypasses
        ? `The client talks to ${names} directly, so no message passes through ${application.name}.`
        : `The client talks to ${names} as a ${name} server. No application was found in front of it.`,
    ],
  };
}

function skeletonConnection(name: string, target: ComposeService, entry: ComposeService, all: Services): Connection {
  const client = defined(skeletons[name], 'the chosen skeleton');
  const [port, ...otherPorts] = httpPortsOf(entry);
  const hasTls = port !== undefined && isTlsPort(port);
  const isPage = client === pageSkeleton;
  // For a browser client, use the address published on the host. The page's scripts, its cookies and the server's CORS
  // rules expect that address.
  const published = isPage ? hostAddressesOf(entry).find((each) => each.port === port)?.address : undefined;
  const url = `${hasTls ? 'https' : 'http'}://${published ?? `${entry.name}:${port ?? 80}`}`;
  const behind = all.flatMap((service) => servers[serverOf(service) ?? ''] ?? []);
  const tasks = [
    `adapt ${Object.keys(client.files)[0]} to the ${isPage ? 'page' : 'API'} of ${target.name}`,
    ...(hasTls && !isPage ? ['let it use TLS'] : []),
    ...(port === undefined ? ['correct the port in SERVER'] : []),
    ...(otherPorts.length > 0 ? [`check the port in SERVER, which may also be ${otherPorts.join(' or ')}`] : []),
  ];
  const place = port === undefined ? `${entry.name}, whose HTTP port the compose file does not show` : url;
  // Also mention the other exposed services. The client may need them, for example to receive messages.
  const others = candidatesOf(all)
    .filter((service) => isOpen(service) && service !== target && entryOf(service, all) !== entry)
    .flatMap((service) => httpPortsOf(service).map((each) => `${service.name}:${each}`));
  return {
    targets: [...new Set([target, entry])],
    client,
    about: `a user of ${target.name}, to adapt`,
    url,
    ...(isPage && { hostRules: hostRulesOf(all) }),
    todo: tasks.join(', and '),
    // Few applications claim to survive these two fault classes, and their findings would hide all other findings.
    chaos: except('posix-power-loss', 'disk-errors').filter((each) =>
      behind.every(({ chaos }) => chaos.includes(each)),
    ),
    explanation: [
      `The application is ${target.name}. The client talks to ${entry === target ? '' : 'its proxy, '}${place}.`,
      ...(others.length > 0 ? [`Users also reach ${others.join(', ')}.`] : []),
    ],
  };
}

function hostRulesOf(all: Services): string {
  const rules = all.flatMap((service) =>
    hostAddressesOf(service).map(({ address, port }) => `MAP ${address} ${service.name}:${port}`),
  );
  return rules.join(', ');
}

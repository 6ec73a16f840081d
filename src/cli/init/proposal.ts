/** Decides what the client talks to, which client that takes, and what the system claims. */
import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { InputError } from '../../scenario/errors.ts';
import { pickOne } from '../errors.ts';
import type { Terminal } from '../terminal.ts';
import { candidatesOf, isReachable, membersOf, type Omission, omissionsFor, proxyOf } from './application.ts';
import { type Client, except, nodeClient, type Server, servers, skeletons } from './clients.ts';
import { httpPortOf, isTlsPort } from './ports.ts';
import { type ComposeService, endpointOf } from './services.ts';

type Services = readonly ComposeService[];

/** The values of `--service` and `--client`. */
export interface Wishes {
  readonly service?: string | undefined;
  readonly client?: string | undefined;
}

export interface Proposal extends Pick<Server, 'guarantees' | 'chaos'> {
  readonly client: Client;
  /** Completes a line that begins with the client's file. */
  readonly about: string;
  /** The client starts after these. */
  readonly after: Services;
  readonly url: string;
  readonly todo: string | undefined;
  readonly kept: Services;
  readonly leftOut: readonly Omission[];
  /** Lines that say what was chosen, and how to choose otherwise. */
  readonly explanation: readonly string[];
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
  const candidates = named === undefined ? candidatesOf(all) : [named];
  const answer = candidates.length > 1 ? await askFor(candidates, all, terminal) : undefined;
  const target = answer ?? itemAt(candidates, 0);
  const client = wanted ?? target.server ?? itemAt(clients, 0);
  const proxy = wishes.service === undefined && target.server === undefined ? proxyOf(target, all) : undefined;
  const proposal =
    client in servers ? serverProposal(client, target, all) : skeletonProposal(client, target, proxy, all);
  const doubts = answer === undefined ? candidates.slice(1).map(({ service }) => `--service ${service}`) : [];
  const otherwise = `To choose otherwise, delete these files, and repeat the command with`;
  const explanation = [
    ...proposal.explanation,
    doubts.length > 0 ? `This is a guess. ${otherwise} ${doubts.join(' or ')}.` : `${otherwise} --service NAME.`,
    ...(wanted === undefined && client in skeletons ? [`--client has ${Object.keys(skeletons).join(', ')}.`] : []),
  ];
  return { ...proposal, explanation };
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

/** Undefined without a terminal. */
async function askFor(
  candidates: Services,
  all: Services,
  { ask, log }: Pick<Terminal, 'ask' | 'log'>,
): Promise<ComposeService | undefined> {
  if (ask === undefined) return undefined;
  log('Which service do your users talk to?');
  for (const [nth, { service, origin }] of candidates.entries()) log(`  ${nth + 1}  ${service}  (${origin})`);
  for (;;) {
    const answer = (await ask('A number, or the name of any service [1]: ')).trim() || '1';
    const chosen = all.find(({ service }) => service === answer) ?? candidates[Number(answer) - 1];
    if (chosen !== undefined) return chosen;
  }
}

function selectionFor(targets: Services, all: Services): Pick<Proposal, 'after' | 'kept' | 'leftOut'> {
  const leftOut = omissionsFor(targets, all);
  return { after: targets, leftOut, kept: all.filter((each) => !leftOut.some(({ service }) => service === each)) };
}

function serverProposal(name: string, target: ComposeService, all: Services): Proposal {
  const { takesList, packages, url, todo, guarantees, chaos } = defined(servers[name], 'the chosen server');
  const isKnown = target.server === name;
  const targets = takesList && isKnown ? membersOf(name, all) : [target];
  const names = targets.map((each) => each.name).join(', ');
  const application = candidatesOf(all).find(({ server }) => server === undefined);
  const bypasses = application !== undefined && application !== target;
  const task = isKnown ? todo?.(endpointOf(target)) : `check SERVER, since tutti does not know ${names} as ${name}`;
  const state = bypasses ? `which bypasses ${application.name}` : isKnown ? 'complete' : 'to check';
  return {
    ...selectionFor(targets, all),
    client: nodeClient(name, packages),
    about: `a user of ${names}, ${state}`,
    url: targets.map((each) => url(endpointOf(each))).join(','),
    todo: task,
    guarantees,
    chaos,
    explanation: [
      bypasses
        ? `The client talks to ${names} directly, so no message passes through ${application.name}.`
        : `The client talks to ${names} as a server of ${name}. No application was found in front of it.`,
    ],
  };
}

function skeletonProposal(
  name: string,
  target: ComposeService,
  proxy: ComposeService | undefined,
  all: Services,
): Proposal {
  const client = defined(skeletons[name], 'the chosen skeleton');
  const entry = proxy ?? target;
  const port = httpPortOf(entry);
  const hasTls = port !== undefined && isTlsPort(port);
  const url = `${hasTls ? 'https' : 'http'}://${entry.name}:${port ?? 80}`;
  const selection = selectionFor(proxy === undefined ? [target] : [target, proxy], all);
  const behind = selection.kept.flatMap(({ server = '' }) => servers[server] ?? []);
  const tasks = [
    `adapt ${Object.keys(client.files)[0]} to the API of ${target.name}`,
    ...(hasTls ? ['let it use TLS'] : []),
    ...(port === undefined ? ['correct the port in SERVER'] : []),
  ];
  const place = port === undefined ? `${entry.name}, whose HTTP port the compose file does not show` : url;
  // A client may need them too, for example to receive.
  const others = selection.kept.flatMap((service) => {
    const isOpen = service !== target && service.role === 'backend' && isReachable(service, all);
    const otherPort = httpPortOf(service);
    return proxy === undefined && isOpen && otherPort ? `${service.name}:${otherPort}` : [];
  });
  return {
    ...selection,
    client,
    about: `a user of ${target.name}, to adapt`,
    url,
    todo: tasks.join(', and '),
    // Few applications claim to survive the two harshest classes, and their findings would hide all others.
    chaos: except('posix-power-loss', 'disk-errors').filter((each) =>
      behind.every(({ chaos }) => chaos.includes(each)),
    ),
    explanation: [
      `The application is ${target.name}. The client talks to ${proxy ? 'its proxy, ' : ''}${place}.`,
      ...(others.length > 0 ? [`Users also reach ${others.join(', ')}.`] : []),
    ],
  };
}

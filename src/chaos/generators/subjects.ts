/** The things that a condition or an event hits: a server, several servers, clients, or a link. Peers count as servers. */
import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { isPage } from '../pages.ts';
import type { ProfiledNode, Step } from '../profile.ts';
import type { Nodes, Trigger } from '../script.ts';
import type { System } from './system.ts';

export interface Subject {
  /** Follows the name of the generator: `crashes/db2`. */
  readonly label: string;
  /** Its column in the table. Undefined for several programs. */
  readonly program: string | undefined;
  /** The nodes that it has, or may have. */
  readonly nodes: readonly string[];
  /** For a link, its first end. */
  readonly target: Nodes;
  /** The second end of a link. */
  readonly peer?: Nodes;
  /** False for peers that are hit as servers. */
  readonly hasClient: boolean;
  /** A further instance of a program, or a further link between the same programs. */
  readonly isRepeat: boolean;
  /** An event that shows it at work, counted from the start of traffic, and the subject for that event. */
  readonly atWork?: { readonly trigger: Trigger; readonly subject: Subject };
}

export const maxInstances = 3;

const namesOf = (nodes: readonly ProfiledNode[]) => nodes.map(({ name }) => name);

function programsOf(nodes: readonly ProfiledNode[]): readonly (readonly ProfiledNode[])[] {
  const programs = new Set(nodes.map(({ program }) => program));
  return Array.from(programs, (name) => nodes.filter(({ program }) => program === name));
}

function nodeSubject({ name, program, isClient, isPeer }: ProfiledNode, isRepeat: boolean): Subject {
  return { label: name, program, nodes: [name], target: name, hasClient: isClient && !isPeer, isRepeat };
}

/** Whichever instance the trigger happens at. Outside traffic, the first instance stands for it. */
function instanceAtWork(instances: readonly ProfiledNode[], trigger: Trigger): Subject {
  const first = itemAt(instances, 0);
  const subject = { ...nodeSubject(first, false), label: first.program };
  return { ...subject, atWork: { trigger, subject: { ...subject, target: 'it' } } };
}

/**
 * The leader differs from run to run. It is the first instance that writes when traffic begins; later, any instance may write
 * next. The fault then waits until messages are at each point of their path.
 */
function leaderOf(instances: readonly string[]): Trigger {
  return { event: { wrote: instances }, nth: 1, waitTrips: 1 };
}

/** The first instances of each server program. The leader of a replicated one is a subject too, under the program's name. */
export function servers(system: System, applies: (node: ProfiledNode) => boolean = () => true): readonly Subject[] {
  return programsOf([...system.servers, ...system.peers].filter(applies)).flatMap((instances) => {
    const { program, syncs } = itemAt(instances, 0);
    const hasLeader = syncs && system.isReplicated(program);
    const named = instances
      .slice(0, maxInstances)
      .map((node, instance) => nodeSubject(node, hasLeader || instance > 0));
    return hasLeader ? [instanceAtWork(instances, leaderOf(namesOf(instances))), ...named] : named;
  });
}

export function disks(system: System): readonly Subject[] {
  return servers(system, ({ usesDisk }) => usesDisk);
}

function group(label: string, nodes: readonly ProfiledNode[], hasClient = false): readonly Subject[] {
  const names = namesOf(nodes);
  return names.length > 1
    ? [{ label, program: undefined, nodes: names, target: names, hasClient, isRepeat: false }]
    : [];
}

/** Empty for a single server. */
export function allServers(system: System): readonly Subject[] {
  return [...group('all-servers', system.servers), ...group('all-peers', system.peers)];
}

/** As many servers, or peers, as the model lets fail at once. Empty if it allows all, or only one. */
export function mostServers({ servers, peers, failures }: System): readonly Subject[] {
  return [servers, peers].flatMap((all) => {
    const names = failures.mostOf(namesOf(all));
    const nodes = all.filter(({ name }) => names.includes(name));
    return nodes.length < all.length ? group(names.join(), nodes) : [];
  });
}

/** The servers that no client talks to. */
export function backEnds(system: System): readonly Subject[] {
  const clients = system.profile.nodes.filter(({ isClient }) => isClient);
  const isFront = ({ program }: ProfiledNode) =>
    system.instancesOf(program).some((instance) => clients.some(({ name }) => system.areLinked(name, instance)));
  return group(
    'back-ends',
    system.servers.filter((node) => !isFront(node)),
  );
}

export function allClients(system: System): readonly Subject[] {
  return group('all-clients', system.clients, true);
}

/** The instances of each client program, without its first sender if there is a choice. */
function victimsOf(system: System, applies: (node: ProfiledNode) => boolean): readonly (readonly ProfiledNode[])[] {
  const isFirstSender = ({ name, program }: ProfiledNode) =>
    system.oneSender.find(({ client }) => system.node(client)?.program === program)?.client === name;
  return programsOf(system.clients.filter(applies)).map((instances) => {
    const others = instances.filter((node) => !isFirstSender(node));
    return (others.length > 0 ? others : instances).slice(0, maxInstances);
  });
}

export function clientSubject(nodes: readonly ProfiledNode[]): Subject {
  const { program } = itemAt(nodes, 0);
  return { label: program, program, nodes: namesOf(nodes), target: namesOf(nodes), hasClient: true, isRepeat: false };
}

/** Several clients of each program, because one client's trouble may harm another. */
export function clients(system: System, applies: (node: ProfiledNode) => boolean = () => true): readonly Subject[] {
  return victimsOf(system, applies).map(clientSubject);
}

/** The last client of each program. If there are three, it only reads. */
export function oneClient(system: System, applies: (node: ProfiledNode) => boolean = () => true): readonly Subject[] {
  return victimsOf(system, applies).map((nodes) => clientSubject(nodes.slice(-1)));
}

/** One page of each program. It sends if any does, and the faults of clients and of their links hit it too. */
export function pages(system: System): readonly Subject[] {
  const sends = ({ name }: ProfiledNode) => system.senders.some(({ client }) => client === name);
  return victimsOf(system, isPage).map((nodes) => clientSubject([nodes.find(sends) ?? itemAt(nodes, 0)]));
}

/** The consumers of a work queue are part of the service. In traffic, the subject is one that has just got a job. */
export function workers(system: System): readonly Subject[] {
  const consumers = system.clients.filter(({ hasDelivered }) => system.isQueue && hasDelivered);
  const from = namesOf(system.profile.nodes.filter(({ isClient }) => !isClient));
  return programsOf(consumers).map((instances) => {
    const event = { received: 'data', from, to: namesOf(instances) };
    return instanceAtWork(instances, { event, nth: 1, waitTrips: 1 });
  });
}

/** In the order of their programs. */
function linkEndsOf(system: System): readonly ProfiledNode[] {
  return programsOf([...new Set([...system.servers, ...system.peers, ...system.clients])]).flat();
}

/**
 * Both directions of each link. A client may choose another server in each run, so its link leads to all instances. Of
 * the clients of a program, those of `clients` stand for all.
 */
export function directedLinks(system: System): readonly Subject[] {
  const victims = clients(system);
  const nodes = linkEndsOf(system);
  const pairs = nodes.flatMap((from) =>
    nodes
      .filter((to) => system.areLinked(from.name, to.name))
      .map((to) => ({ from, to, programs: `${from.program} ${to.program}` })),
  );
  return pairs.flatMap((pair) => {
    const { from, to } = pair;
    const isAmongPeers = from.isPeer && to.isPeer;
    const hasClient = (from.isClient || to.isClient) && !isAmongPeers;
    const place = pairs.filter(({ programs }) => programs === pair.programs).indexOf(pair);
    if (place >= (hasClient ? 1 : maxInstances)) return [];
    const endOf = (node: ProfiledNode) => {
      const own = victims.find(({ program }) => program === node.program);
      if (!hasClient) return { label: node.name, nodes: [node.name] };
      return { label: node.program, nodes: own?.nodes ?? system.instancesOf(node.program) };
    };
    const first = endOf(from);
    const second = endOf(to);
    // The later program is the column, so that the first links of all columns connect the whole system.
    const { program } = nodes.indexOf(from) < nodes.indexOf(to) ? to : from;
    const ends = { nodes: [...first.nodes, ...second.nodes], target: first.nodes, peer: second.nodes };
    const link = { label: `${first.label}/${second.label}`, program, ...ends, hasClient, isRepeat: place > 0 };
    return from.program === to.program && from.syncs && place === 0 ? withLeader(link, system) : link;
  });
}

/** The link between two followers may be idle. In traffic, the subject is one between the leader and any other instance. */
function withLeader(link: Subject, system: System): Subject {
  const program = defined(link.program, 'the program of a link');
  const subject = { ...link, target: 'it', peer: program };
  return { ...link, atWork: { trigger: leaderOf(system.instancesOf(program)), subject } };
}

export function undirectedLinks(system: System): readonly Subject[] {
  const ends = linkEndsOf(system);
  const placeOf = (nodes: Nodes = []) => ends.findIndex(({ name }) => name === [nodes].flat()[0]);
  return directedLinks(system).filter(({ target, peer }) => placeOf(target) < placeOf(peer));
}

/**
 * In traffic, the subject is the connection on which one of the link's programs has just sent bytes to the other. A link
 * that no message takes may have no connection, so it counts as a repeat, and is no smoke test.
 */
export function withBytesUnderWay(link: Subject, system: System): Subject {
  const aimed = system.profile.messageSteps.flatMap((step) => {
    const isOnConnection = 'sent' in step.event && step.event.sent === 'data';
    const subject = isOnConnection ? atStep(link, step, system) : undefined;
    return subject === undefined ? [] : { trigger: step, subject };
  });
  // The last step carries the message to its receivers, and no sender retries it.
  const atWork = aimed.at(-1);
  return atWork === undefined ? { ...link, isRepeat: true } : { ...link, atWork };
}

/**
 * The subject for a fault that waits for this step. Undefined if the step happens elsewhere. A step names all instances of
 * a program, so it needs no further instances as subjects.
 */
export function atStep(subject: Subject, step: Step, system: System): Subject | undefined {
  const { target, peer, program, isRepeat } = subject;
  const hasProgram = (nodes: Nodes) => [nodes].flat().some((name) => system.node(name)?.program === step.program);
  if (isRepeat) return undefined;
  if (peer === undefined) {
    if (!hasProgram(target)) return undefined;
    return program === undefined ? subject : { ...subject, target: 'it' };
  }
  if (!('sent' in step.event)) return undefined;
  const { to } = step.event;
  const leadsTo = (nodes: Nodes) => [nodes].flat().some((name) => to.includes(name));
  if (hasProgram(target) && leadsTo(peer)) return { ...subject, target: 'it', peer: to };
  return hasProgram(peer) && leadsTo(target) ? { ...subject, target: to, peer: 'it' } : undefined;
}

/** The ends of a link. */
export function endsOf({ target, peer = [] }: Subject): readonly [Nodes, Nodes] {
  return [target, peer];
}

/** The targets of faults: a server, several servers, clients, or a link. Peer-to-peer clients count as servers. */

import { defined } from '../../../base/assert.ts';
import { itemAt } from '../../../base/lists.ts';
import { type Nodes, namesIn, targetOf } from '../../../scenario/values/targets.ts';
import { isPage } from '../pages.ts';
import type { ProfiledNode, Step } from '../profile.ts';
import type { Trigger } from '../script.ts';
import type { ProfiledSystem } from './system.ts';

export interface Subject {
  /** The target's part of the test name: `db2` in `crashes/db2`. */
  readonly label: string;
  /** The target's program, which is its column in the result table. Undefined if the target spans several programs. */
  readonly program: string | undefined;
  /** The names of the nodes that the fault hits, or may hit. */
  readonly nodes: readonly string[];
  /** The nodes that the fault rule names. For a link, these are its first end. */
  readonly target: Nodes;
  /** The second end of a link. */
  readonly peer?: Nodes;
  /** Whether the target includes a client. False for peers that are targeted as servers. */
  readonly hasClient: boolean;
  /**
   * Whether the target resembles an earlier one: another instance of a program, or another link between two programs.
   */
  readonly isRepeat: boolean;
  /**
   * Aims the fault at whichever node or connection is busy during the run, such as the current leader. After traffic
   * has started, the test waits for the event `trigger`, which reveals that node, and then injects the fault into
   * `subject`.
   */
  readonly atWork?: { readonly trigger: Trigger; readonly subject: Subject };
  /** Whether the target is one node, whose traffic differs from that of the earlier instances. */
  readonly hasOwnTraffic?: boolean | undefined;
}

const maxInstances = 3;

const namesOf = (nodes: readonly ProfiledNode[]) => nodes.map(({ name }) => name);

function programsOf(nodes: readonly ProfiledNode[]): readonly (readonly ProfiledNode[])[] {
  const programs = new Set(nodes.map(({ program }) => program));
  return Array.from(programs, (name) => nodes.filter(({ program }) => program === name));
}

function nodeSubject({ name, program, isClient, isPeer }: ProfiledNode, isRepeat: boolean): Subject {
  return { label: name, program, nodes: [name], target: name, hasClient: isClient && !isPeer, isRepeat };
}

/**
 * Returns a fault target for the program instance on which the event `trigger` happens. Tests that do not wait for this
 * event hit the first instance.
 */
function instanceAtWork(instances: readonly ProfiledNode[], trigger: Trigger): Subject {
  const first = itemAt(instances, 0);
  const subject = { ...nodeSubject(first, false), label: first.program };
  return { ...subject, atWork: { trigger, subject: { ...subject, target: 'it' } } };
}

/**
 * Returns a trigger that identifies the leader. The leader is the first instance that writes to disk after traffic
 * begins; later writes may come from any instance. The fault then waits one round trip, so that messages are in flight
 * at every stage.
 */
function leaderOf(instances: readonly string[]): Trigger {
  return { event: { kind: 'wrote', of: targetOf(instances) }, nth: 1, waitTrips: 1 };
}

/** Returns the instances that get tests of their own: the first few, and each whose traffic differs. */
export function namedInstancesOf(instances: readonly ProfiledNode[]): readonly ProfiledNode[] {
  return instances.filter(({ hasOwnTraffic }, instance) => instance < maxInstances || hasOwnTraffic);
}

/**
 * Returns a target for the current leader of these instances. A replicated program is assumed to have one if it syncs
 * files while it handles messages.
 */
function leaderAmong(instances: readonly ProfiledNode[], system: ProfiledSystem): Subject | undefined {
  const { program, syncs } = itemAt(instances, 0);
  return syncs && system.isReplicated(program) ? instanceAtWork(instances, leaderOf(namesOf(instances))) : undefined;
}

/** Returns the targets in each server program: its leader if it has one, and its named instances. */
export function servers(
  system: ProfiledSystem,
  applies: (node: ProfiledNode) => boolean = () => true,
): readonly Subject[] {
  const nodes = [...system.servers, ...system.peers];
  return programsOf(nodes.filter(applies)).flatMap((instances) => {
    const leader = leaderAmong(instances, system);
    const named = namedInstancesOf(instances).map((node, instance) => ({
      ...nodeSubject(node, leader !== undefined || instance > 0),
      hasOwnTraffic: node.hasOwnTraffic,
    }));
    return leader === undefined ? named : [leader, ...named];
  });
}

export function disks(system: ProfiledSystem): readonly Subject[] {
  return servers(system, ({ usesDisk }) => usesDisk);
}

function group(label: string, nodes: readonly ProfiledNode[], hasClient = false): readonly Subject[] {
  const names = namesOf(nodes);
  return names.length > 1
    ? [{ label, program: undefined, nodes: names, target: names, hasClient, isRepeat: false }]
    : [];
}

/** Returns one target for all servers, and one for all peers. A group with fewer than two nodes is left out. */
export function allServers(system: ProfiledSystem): readonly Subject[] {
  return [...group('all-servers', system.servers), ...group('all-peers', system.peers)];
}

/**
 * Targets as many servers, or peers, as the fault model lets fail at once. Returns no target if that is all of them or
 * only one, because other targets cover those cases.
 */
export function mostServers({ servers, peers, failures }: ProfiledSystem): readonly Subject[] {
  return [servers, peers].flatMap((all) => {
    const names = failures.mostOf(namesOf(all));
    const nodes = all.filter(({ name }) => names.includes(name));
    return nodes.length < all.length ? group(names.join(), nodes) : [];
  });
}

/**
 * Returns a target for the instance that passes a message on to another program. A named instance may be one that
 * nobody uses, because the earlier tests of a run move the connections.
 */
function instanceInUse(instances: readonly ProfiledNode[], system: ProfiledSystem): Subject | undefined {
  const { program } = itemAt(instances, 0);
  const all = system.instancesOf(program);
  const leavesProgram = ({ event }: Step) => event.kind === 'sent' && !namesIn(event.to).some((to) => all.includes(to));
  const send = system.profile.messageSteps.findLast((step) => step.program === program && leavesProgram(step));
  const hasChoice = all.length > 1 && instances.length === all.length;
  return hasChoice && send !== undefined ? instanceAtWork(instances, { ...send, waitTrips: 1 }) : undefined;
}

/**
 * Returns the groups of servers to kill permanently, according to `model.lost`. Each group is as large as the model
 * allows. Each candidate server is first in one group. If only one server may be lost, the one in use comes first.
 */
export function losses(system: ProfiledSystem): readonly Subject[] {
  const { lost } = system.scenario.model;
  const limits = typeof lost === 'object' ? lost : [];
  const all = limits.flatMap(({ count, nodes }) => {
    const candidates = system.servers.filter(({ name }) => nodes.includes(name));
    const inUse = count > 1 ? [] : programsOf(candidates).flatMap((own) => instanceInUse(own, system) ?? []);
    const named = candidates.map(({ program }, first): Subject => {
      const names = [...candidates, ...candidates].slice(first, first + count).map(({ name }) => name);
      const isRepeat = [...inUse, ...candidates.slice(0, first)].some((earlier) => earlier.program === program);
      return { label: names.join(','), program, nodes: names, target: names, hasClient: false, isRepeat };
    });
    return [...inUse, ...named];
  });
  return all.filter(({ label }, index) => all.findIndex((other) => other.label === label) === index);
}

/** Returns the servers whose program no client talks to, including the `reliable` ones. */
export function backEndNodes(system: ProfiledSystem): readonly ProfiledNode[] {
  const clients = system.profile.nodes.filter(({ isClient }) => isClient);
  const isFront = ({ program }: ProfiledNode) =>
    system.instancesOf(program).some((instance) => clients.some(({ name }) => system.areLinked(name, instance)));
  return system.profile.nodes.filter((node) => !node.isClient && !isFront(node));
}

/** Returns one target for the back ends that faults may hit, if there are at least two. */
export function backEnds(system: ProfiledSystem): readonly Subject[] {
  return group(
    'back-ends',
    backEndNodes(system).filter(({ isReliable }) => !isReliable),
  );
}

export function allClients(system: ProfiledSystem): readonly Subject[] {
  return group('all-clients', system.clients, true);
}

/**
 * Returns, for each client program, the instances that faults should hit. The program's first sender is left out unless
 * it is the only instance.
 */
function victimsOf(
  system: ProfiledSystem,
  applies: (node: ProfiledNode) => boolean,
): readonly (readonly ProfiledNode[])[] {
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

/** Returns one target per client program. Each has several clients, because one client's fault may harm another. */
export function clients(
  system: ProfiledSystem,
  applies: (node: ProfiledNode) => boolean = () => true,
): readonly Subject[] {
  return victimsOf(system, applies).map(clientSubject);
}

/** Targets the last of each program's `victimsOf`. If the program has three clients, that client only receives. */
export function oneClient(
  system: ProfiledSystem,
  applies: (node: ProfiledNode) => boolean = () => true,
): readonly Subject[] {
  return victimsOf(system, applies).map((nodes) => clientSubject(nodes.slice(-1)));
}

/**
 * Targets one browser client of each program, preferably one that sends. Client and link faults hit that client too.
 */
export function pages(system: ProfiledSystem): readonly Subject[] {
  const sends = ({ name }: ProfiledNode) => system.senders.some(({ client }) => client === name);
  return victimsOf(system, isPage).map((nodes) => clientSubject([nodes.find(sends) ?? itemAt(nodes, 0)]));
}

export function hasCallback({ requests }: ProfiledNode): boolean {
  return requests.includes('fail-handler');
}

/**
 * Targets the clients that get their messages through a callback. In a work queue these are all workers of a program,
 * because any of them may get the jobs, and one that works would hide the others. An error may end the process, so a
 * peer is a target only if the model lets it restart.
 */
export function handlers(system: ProfiledSystem): readonly Subject[] {
  const mayRestart = system.scenario.model.failures === 'crash-recovery';
  const applies = (node: ProfiledNode) => hasCallback(node) && (mayRestart || !node.isPeer);
  if (!system.isQueue) return oneClient(system, applies);
  return programsOf(system.clients)
    .filter((instances) => instances.some(applies))
    .map(clientSubject);
}

/**
 * Targets the consumers of a work queue, which count as part of the service. Under traffic, the fault hits a consumer
 * that has just received a job.
 */
export function workers(system: ProfiledSystem): readonly Subject[] {
  const consumers = system.clients.filter(({ hasDelivered }) => system.isQueue && hasDelivered);
  const from = namesOf(system.profile.nodes.filter(({ isClient }) => !isClient));
  return programsOf(consumers).map((instances) => {
    const event = { kind: 'received', packet: 'data', from: targetOf(from), to: targetOf(namesOf(instances)) } as const;
    return instanceAtWork(instances, { event, nth: 1, waitTrips: 1 });
  });
}

/** Returns all nodes that faults may hit, grouped by program. */
function linkEndsOf(system: ProfiledSystem): readonly ProfiledNode[] {
  return programsOf([...new Set([...system.servers, ...system.peers, ...system.clients])]).flat();
}

/**
 * Returns a target for each direction of each link. A client may connect to a different server instance in each run, so
 * its link covers all instances. Each client program gets one link, with the clients that `clients()` selects.
 */
export function directedLinks(system: ProfiledSystem): readonly Subject[] {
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
    // In the result table, list the link under whichever of its two programs comes later in `nodes`. Testing one link
    // per program is then enough to cover the system.
    const { program } = nodes.indexOf(from) < nodes.indexOf(to) ? to : from;
    const ends = { nodes: [...first.nodes, ...second.nodes], target: first.nodes, peer: second.nodes };
    const link = { label: `${first.label}/${second.label}`, program, ...ends, hasClient, isRepeat: place > 0 };
    return from.program === to.program && from.syncs && place === 0 ? withLeader(link, system) : link;
  });
}

/**
 * Changes a link target so that tests with traffic hit the links between the current leader and the other instances. A
 * link between two followers may be idle.
 */
function withLeader(link: Subject, system: ProfiledSystem): Subject {
  const program = defined(link.program, 'the program of a link');
  const subject = { ...link, target: 'it', peer: program };
  return { ...link, atWork: { trigger: leaderOf(system.instancesOf(program)), subject } };
}

export function undirectedLinks(system: ProfiledSystem): readonly Subject[] {
  const ends = linkEndsOf(system);
  const placeOf = (nodes: Nodes = []) => ends.findIndex(({ name }) => name === [nodes].flat()[0]);
  return directedLinks(system).filter(({ target, peer }) => placeOf(target) < placeOf(peer));
}

/**
 * Changes a link target so that tests with traffic hit the connection on which data has just been sent. A link that
 * carries no messages may have no connection at all, so it is instead marked `isRepeat`, which keeps it out of the
 * smoke tests.
 */
export function withBytesUnderWay(link: Subject, system: ProfiledSystem): Subject {
  const aimed = system.profile.messageSteps.flatMap((step) => {
    const isOnConnection = step.event.kind === 'sent' && step.event.packet === 'data';
    const subject = isOnConnection ? atStep(link, step, system) : undefined;
    return subject === undefined ? [] : { trigger: step, subject };
  });
  // Use the last send on this link: it carries the message towards its receivers, and the original sender will not
  // retry it.
  const atWork = aimed.at(-1);
  return atWork === undefined ? { ...link, isRepeat: true } : { ...link, atWork };
}

/**
 * Returns the target for a fault that is triggered by `step` (a send, receive or disk call). Returns undefined if the
 * step does not happen on `subject`. Also returns undefined for a further instance of a program (`isRepeat`), because
 * the first instance's test already covers the step on all instances.
 */
export function atStep(subject: Subject, step: Step, system: ProfiledSystem): Subject | undefined {
  const { target, peer, program, isRepeat } = subject;
  const hasProgram = (end: Nodes) => [end].flat().some((name) => system.node(name)?.program === step.program);
  if (isRepeat) return undefined;
  if (peer === undefined) {
    if (!hasProgram(target)) return undefined;
    return program === undefined ? subject : { ...subject, target: 'it' };
  }
  if (step.event.kind !== 'sent') return undefined;
  const to = namesIn(step.event.to);
  const leadsTo = (end: Nodes) => [end].flat().some((name) => to.includes(name));
  if (hasProgram(target) && leadsTo(peer)) return { ...subject, target: 'it', peer: to };
  return hasProgram(peer) && leadsTo(target) ? { ...subject, target: to, peer: 'it' } : undefined;
}

/** The ends of a link. */
export function endsOf({ target, peer = [] }: Subject): readonly [Nodes, Nodes] {
  return [target, peer];
}

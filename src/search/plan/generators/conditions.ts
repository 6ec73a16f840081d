/** Conditions: faults that last for a while, such as a server being down. Those that find the most bugs come first. */

import { cuts } from '../../../scenario/values/targets.ts';
import { exactly } from '../../../scenario/values/units.ts';
import type { Parameters } from '../parameters.ts';
import type { ProfiledNode } from '../profile.ts';
import type { Cause, Context } from './define.ts';
import {
  backEnds,
  clients,
  directedLinks,
  disks,
  endsOf,
  oneClient,
  pages,
  type Subject,
  servers,
  undirectedLinks,
} from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

const long = ({ longUs }: Parameters) => longUs;
const short = ({ shortUs }: Parameters) => shortUs;

/**
 * Keeps only the fault targets that leave another client sending. If the fault hit the only sender, that client would
 * have no messages to miss.
 */
function withPeers(subjects: readonly Subject[], { senders }: ProfiledSystem): readonly Subject[] {
  return subjects.filter(({ nodes }) => senders.some(({ client }) => !nodes.includes(client)));
}

function defineCondition<Name extends string>(condition: Omit<Cause<Name>, 'role'>): Cause<Name> {
  return { ...condition, role: 'condition' };
}

/** A server can be partitioned only if there is another server, and a peer only if it has a link. */
function canBeSplitOff({ name, isPeer }: ProfiledNode, { profile }: ProfiledSystem): boolean {
  if (isPeer) return profile.links.some((ends) => ends.includes(name));
  return profile.nodes.filter(({ isClient }) => !isClient).length > 1;
}

/**
 * Partitions a server from the other servers, while its clients still reach it. A peer-to-peer node is isolated from
 * all nodes. A fault may not name programs that are marked `reliable`. If there are any, the partition is written the
 * other way round: it separates the target and the clients from all other nodes.
 */
export function splitOff(
  { script, system }: Context,
  { target, nodes }: Pick<Subject, 'target' | 'nodes'>,
  forUs: number,
): void {
  if (system.peers.some(({ name }) => nodes.includes(name))) {
    script.fault({ verb: 'partition', cut: cuts.isolate(target), forUs });
    return;
  }
  const all = system.servers.map(({ name }) => name);
  const hasReliable = system.profile.nodes.some(({ name, isClient }) => !isClient && !all.includes(name));
  const side = [...nodes, ...system.clients.map(({ name }) => name)];
  const others = all.filter((name) => ![target].flat().includes(name));
  const cut = hasReliable && target !== 'it' ? cuts.isolate(side) : cuts.between(target, others);
  script.fault({ verb: 'partition', cut, forUs });
}

export const linkFailsOneWay = defineCondition({
  name: 'link-fails-one-way',
  seededBug: 'a request whose response is lost is treated as not executed',
  classes: ['network'],
  subjects: directedLinks,
  lengthUs: long,
  begin({ script }, link, forUs) {
    const [from, to] = endsOf(link);
    script.fault({ verb: 'partition', cut: cuts.oneWay(from, to), forUs });
  },
});

export const holdsAMessage = defineCondition({
  name: 'holds-a-message',
  seededBug: 'a message is redelivered because its handler is slow',
  classes: ['crashes'],
  subjects: (system) =>
    withPeers(
      oneClient(system, ({ hasDelivered, requests }) => hasDelivered && requests.includes('hold')),
      system,
    ),
  lengthUs: long,
  begin: ({ script }, { target }, forUs) => script.fault({ verb: 'slow-handler', target, forUs }),
});

export const isDown = defineCondition({
  name: 'is-down',
  seededBug: 'a server stops reconnecting to its back end after a few failed attempts',
  classes: [],
  stopsNodes: true,
  subjects(system) {
    if (system.allows('crashes')) return [...backEnds(system), ...servers(system)];
    // A deploy stops one server at a time.
    return system.allows('deploys') ? servers(system) : [];
  },
  lengthUs: long,
  begin({ script, system }, { target }, forUs) {
    script.fault({ verb: system.allows('crashes') ? 'crash' : 'deploy', target, forUs });
  },
});

export const isSplitOff = defineCondition({
  name: 'is-split-off',
  seededBug: 'a server that cannot reach the others still acknowledges messages',
  classes: ['network'],
  subjects: (system) => servers(system, (node) => canBeSplitOff(node, system)),
  lengthUs: long,
  begin: splitOff,
});

export const conditions = [
  isDown,

  defineCondition({
    name: 'is-away',
    seededBug: 'a client whose session has expired never gets the messages that it missed',
    classes: ['disconnects'],
    stopsNodes: true,
    subjects: (system) =>
      withPeers(
        clients(system, ({ hasDelivered }) => hasDelivered),
        system,
      ),
    lengthUs: long,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'disconnect', target, forUs }),
  }),

  defineCondition({
    name: 'is-paused',
    seededBug: 'a process renews a lease that has ended while it was paused',
    classes: ['clocks'],
    onlyDelays: true,
    stopsNodes: true,
    subjects: (system) => [...servers(system), ...oneClient(system)],
    lengthUs: long,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'pause', target, forUs }),
  }),

  isSplitOff,

  defineCondition({
    name: 'disk-stalls',
    seededBug: 'the server does not recognize a retry while the first write is in progress',
    classes: ['disk-errors'],
    onlyDelays: true,
    subjects: disks,
    lengthUs: long,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'disk-stall', target, forUs }),
  }),

  defineCondition({
    name: 'link-stalls',
    seededBug: 'a timed-out request is reported as rejected, but still arrives',
    classes: ['network'],
    onlyDelays: true,
    subjects: undirectedLinks,
    lengthUs: ({ longUs }) => longUs / 2,
    begin: ({ script }, link, forUs) => script.fault({ verb: 'clog', cut: cuts.between(...endsOf(link)), forUs }),
  }),

  defineCondition({
    name: 'link-is-cut',
    seededBug: 'a connection attempt that gets no response is never retried',
    classes: ['network'],
    subjects: undirectedLinks,
    lengthUs: long,
    begin: ({ script }, link, forUs) => script.fault({ verb: 'partition', cut: cuts.between(...endsOf(link)), forUs }),
  }),

  defineCondition({
    name: 'has-slow-links',
    seededBug: 'a client retries a slow request with a new idempotency key',
    classes: ['network'],
    subjects: (system) => [...clients(system), ...servers(system)],
    lengthUs: short,
    begin({ script, parameters }, { target }, forUs) {
      script.fault({ verb: 'grey', target, forUs, delay: exactly(Math.ceil(parameters.outageUs / 10)), loss: 100_000 });
    },
  }),

  linkFailsOneWay,

  defineCondition({
    name: 'is-silently-offline',
    seededBug: "closing a client's old connection also ends its new session",
    classes: ['disconnects'],
    stopsNodes: true,
    subjects: (system) => clients(system),
    lengthUs: long,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'disconnect', silent: true, target, forUs }),
  }),

  holdsAMessage,

  defineCondition({
    name: 'stops-reading',
    seededBug: 'the server skips a client under backpressure',
    classes: ['network'],
    subjects: (system) =>
      withPeers(
        oneClient(system, ({ hasDelivered }) => hasDelivered),
        system,
      ),
    lengthUs: long,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'stop-reading', target, forUs }),
  }),

  defineCondition({
    name: 'is-slow',
    seededBug: 'a server that falls behind drops its queued requests',
    classes: ['clocks'],
    subjects: (system) => servers(system),
    lengthUs: short,
    begin({ script, parameters }, { target }, forUs) {
      script.fault({ verb: 'slow', target, forUs, cost: exactly(Math.ceil(parameters.outageUs / 50)) });
    },
  }),

  defineCondition({
    name: 'disk-is-full',
    seededBug: 'the server acknowledges a message that it had no space for',
    classes: ['disk-errors'],
    subjects: disks,
    lengthUs: ({ outageUs }) => outageUs,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'disk-full', target, forUs }),
  }),

  defineCondition({
    name: 'tab-is-hidden',
    seededBug: 'a page closes its connection in the background, and does not catch up',
    classes: ['tabs'],
    stopsNodes: true,
    subjects: (system) => withPeers(pages(system), system),
    // Hide the tab for twice the length of a long outage, because a page may wait a minute before it reacts to being
    // hidden. The wait costs little CPU time.
    lengthUs: ({ longUs }) => 2 * longUs,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'hide-tab', target, forUs }),
  }),
] as const;

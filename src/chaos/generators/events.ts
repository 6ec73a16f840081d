/** Events: what happens to a node, a connection or a member. The most productive ones come first. */

import { defined } from '../../base/assert.ts';
import { itemAt } from '../../base/lists.ts';
import { devicesOf } from '../../scenario/clients.ts';
import type { LossLimit } from '../../scenario/lost-servers.ts';
import type { Parameters } from '../parameters.ts';
import type { Sender } from '../script.ts';
import { commandsOf, giveCommand } from './commands.ts';
import { splitOff } from './conditions.ts';
import type { Cause, Context } from './define.ts';
import {
  allClients,
  allServers,
  clients,
  directedLinks,
  disks,
  endsOf,
  mostServers,
  pages,
  type Subject,
  servers,
  undirectedLinks,
  withBytesUnderWay,
  workers,
} from './subjects.ts';
import type { System } from './system.ts';

const outage = ({ outageUs }: Parameters) => outageUs;
const noOutage = () => 0;

const eachAndAll = (system: System) => [...servers(system), ...allServers(system), ...mostServers(system)];

const mayStepClocks = ({ scenario }: System) => scenario.limits.clockStepUs > 0;

const clockStepUs = 30_000_000;
const maxConnectionsPerLink = 4;

function defineEvent<Name extends string>(event: Omit<Cause<Name>, 'role'>): Cause<Name> {
  return { ...event, role: 'event' };
}

/** A client's connection is reset only if the client may also be disconnected. */
function connections(links: readonly Subject[], system: System): readonly Subject[] {
  const allowed = links.filter(({ hasClient }) => !hasClient || system.allows('disconnects'));
  return system.hasPrograms ? allowed.map((link) => withBytesUnderWay(link, system)) : [];
}

/** Each instance in turn is split off, so that each may lead. A restart would cure a hang. */
export function forceFailovers(context: Context, program: string | undefined): void {
  const { script, system, parameters } = context;
  if (program === undefined || !system.isReplicated(program) || !system.allows('network')) return;
  for (const instance of system.instancesOf(program)) {
    script.optional(() => splitOff(context, { target: instance, nodes: [instance] }, parameters.failoverUs));
    script.wait(parameters.failoverUs);
    script.wait(parameters.shortUs / 2);
  }
}

/** The time that `forceFailovers` takes. */
export function failoversUs(context: Context, program: string | undefined): number {
  const script = context.script.draft();
  forceFailovers({ ...context, script }, program);
  return script.now.atUs;
}

/** The nodes of each claim that a server may be lost for good: its first ones, and then the others in turn. */
function losses(system: System): readonly Subject[] {
  const all = lossLimitsOf(system).flatMap(({ count, nodes }) => {
    const candidates = system.servers.filter(({ name }) => nodes.includes(name));
    return candidates.map(({ program }, first): Subject => {
      const names = [...candidates, ...candidates].slice(first, first + count).map(({ name }) => name);
      const isRepeat = candidates.findIndex((other) => other.program === program) < first;
      return { label: names.join(','), program, nodes: names, target: names, hasClient: false, isRepeat };
    });
  });
  return all.filter(({ label }, index) => all.findIndex((other) => other.label === label) === index);
}

function lossLimitsOf(system: System): readonly LossLimit[] {
  const { lost } = system.scenario.model;
  if (typeof lost === 'object') return lost;
  const survives = lost === 'minority' && system.scenario.topology.replicas >= 3;
  return survives ? [{ count: 1, nodes: system.instancesOf('replica') }] : [];
}

function upgrades(system: System): readonly Subject[] {
  const programs = system.scenario.programs?.filter(({ upgrade, isReliable }) => upgrade && !isReliable) ?? [];
  return programs.flatMap(({ name: program }) => {
    const nodes = system.instancesOf(program);
    const hasClient = nodes.some((name) => system.node(name)?.isClient);
    return nodes.length === 0 ? [] : { label: program, program, nodes, target: nodes, hasClient, isRepeat: false };
  });
}

/** For each client program, a client and a room with another sender, where `isMember` is as given. */
function memberships(system: System, isMember: boolean): readonly (Subject & Sender)[] {
  const able = system.clients.filter(({ requests }) => requests.includes('join') && requests.includes('leave'));
  const all = able.toReversed().flatMap(({ name: client, program }) =>
    system.rooms
      .filter((room) => system.membersOf(room).includes(client) === isMember)
      .filter((room) => system.sendersIn(room).some((sender) => sender.client !== client))
      .map((room) => {
        return {
          label: program,
          program,
          nodes: [client],
          target: client,
          hasClient: true,
          isRepeat: false,
          client,
          room,
        };
      }),
  );
  return all.filter((each) => each === all.find(({ program }) => program === each.program));
}

/** The others talk while the membership changes, and after it. */
function changeMembership(context: Context, subject: Subject, kinds: readonly ('join' | 'leave')[]): void {
  const { script, system, parameters } = context;
  const all = memberships(system, kinds[0] === 'leave').filter(({ program }) => program === subject.program);
  const { client, room } = itemAt(all, 0);
  const peers = system.sendersIn(room).filter((sender) => sender.client !== client);
  script.silence(client);
  script.at(script.now, () => {
    for (const kind of kinds) {
      script.send(peers.slice(0, 1), { count: parameters.count });
      script.request({ kind, client, room });
      script.wait(2 * parameters.outageUs);
      script.send(peers.slice(0, 1), { count: parameters.count });
      script.wait(parameters.outageUs / 4);
    }
  });
}

/** The first client that can kick, and the last member of another user in one of its rooms. */
function removalOf(system: System): (Sender & { readonly member: string }) | undefined {
  const client = system.profile.nodes.find(({ requests }) => requests.includes('kick'))?.name;
  if (client === undefined) return undefined;
  const own = devicesOf(client, system.scenario.programs);
  const others = system.clients.filter(
    ({ name, requests, hasDelivered }) => hasDelivered && requests.includes('removed') && !own.includes(name),
  );
  const removals = system.rooms.flatMap((room) => {
    const members = system.membersOf(room);
    const member = others.findLast(({ name }) => members.includes(name))?.name;
    return member !== undefined && members.includes(client) ? { client, room, member } : [];
  });
  return removals[0];
}

/** The others talk after the removal, also once the member has connected again. */
const kicks = defineEvent({
  name: 'kicks',
  seededBug: 'the server checks membership only when a client subscribes',
  classes: [],
  isRequest: true,
  isFinal: true,
  subjects(system) {
    const { client } = removalOf(system) ?? {};
    const program = client && system.node(client)?.program;
    if (client === undefined || program === undefined) return [];
    return [{ label: program, program, nodes: [client], target: client, hasClient: true, isRepeat: false }];
  },
  lengthUs: noOutage,
  begin({ script, system, parameters }) {
    const removal = defined(removalOf(system), 'the removal');
    for (const device of devicesOf(removal.member, system.scenario.programs)) script.silence(device);
    script.request({ kind: 'kick', ...removal });
    script.spread(system.sendersIn(removal.room), 2 * parameters.count, parameters.outageUs);
  },
  expose(context) {
    const { script, system, parameters } = context;
    const { member, room } = defined(removalOf(system), 'the removal');
    const { outageUs } = parameters;
    script.wait(outageUs);
    script.talk(system.sendersIn(room));
    if (!system.allows('disconnects')) return;
    script.fault({ verb: 'disconnect', target: member, forUs: outageUs });
    script.send(system.sendersIn(room));
    script.wait(4 * outageUs);
    script.talk(system.sendersIn(room));
  },
});

/** The new document must go on where the old one has stopped, with its cursor and the numbers of its messages. */
function talkAfterwards({ script, system, parameters }: Context, { nodes }: Subject): void {
  script.wait(parameters.outageUs);
  script.talk(system.senders.filter(({ client }) => nodes.includes(client)));
}

const ofPage = { classes: ['tabs'], subjects: pages, lengthUs: outage, expose: talkAfterwards } as const;

export const reconnects = defineEvent({
  name: 'reconnects',
  seededBug: 'a client does not catch up on the messages that it has missed',
  classes: ['disconnects'],
  stopsNodes: true,
  subjects: (system) => [...clients(system), ...allClients(system)],
  lengthUs: outage,
  begin({ script }, { target, program }, forUs) {
    if (program === undefined) script.fault({ verb: 'storm', target, forUs });
    else {
      // They leave a little apart, and return with different backlogs.
      for (const [place, client] of [target].flat().entries())
        script.at({ ...script.now, trips: script.now.trips + place / 3 }, () =>
          script.fault({ verb: 'disconnect', target: client, forUs: (1 + place) * forUs }),
        );
    }
  },
});

export const crashes = defineEvent({
  name: 'crashes',
  seededBug: 'a new process does not recognize the retry of a stored message',
  classes: ['crashes'],
  cutsFanOuts: true,
  stopsNodes: true,
  subjects: (system) => [...eachAndAll(system), ...workers(system)],
  lengthUs: outage,
  begin: ({ script }, { target }, forUs) => script.fault({ verb: 'crash', target, forUs }),
});

export const events = [
  reconnects,

  defineEvent({
    name: 'loses-power',
    seededBug: 'the server acknowledges a message before its sync',
    classes: ['power-loss'],
    cutsFanOuts: true,
    stopsNodes: true,
    subjects: eachAndAll,
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'power-loss', target, forUs }),
  }),

  defineEvent({
    name: 'runs-commands',
    seededBug: 'after a compaction, the server still appends to the old file',
    classes: [],
    isRequest: true,
    subjects(system) {
      const nodes = system.profile.nodes.filter(({ program }) => commandsOf(program, system).length > 0);
      return nodes.flatMap(({ name, program, isClient }) => {
        const instance = system.instancesOf(program).indexOf(name);
        const subject = {
          label: name,
          program,
          nodes: [name],
          target: name,
          hasClient: isClient,
          isRepeat: instance > 0,
        };
        return instance < 3 ? subject : [];
      });
    },
    lengthUs: noOutage,
    // Each command runs twice, because the second finds the work of the first, finished or not.
    begin(context, { nodes, program }) {
      const { script, parameters, system } = context;
      const specs = commandsOf(program, system).flatMap((spec) => [spec, spec]);
      for (const [place, spec] of specs.entries())
        script.later(1.05 * place * parameters.outageUs, () => giveCommand(context, itemAt(nodes, 0), spec, place % 2));
    },
    expose(context, { program }) {
      const { script, system } = context;
      const start = script.now;
      forceFailovers(context, program);
      script.at(start, () => script.spread(system.oneSender, 6, script.restUs));
    },
  }),

  crashes,

  defineEvent({
    name: 'connection-is-reset',
    seededBug: 'a server subscribes again, but does not fetch the message that was under way',
    classes: ['network'],
    subjects: (system) => connections(undirectedLinks(system), system),
    lengthUs: noOutage,
    begin: ({ script }, link) => script.fault({ verb: 'reset', target: { between: endsOf(link) } }),
  }),

  defineEvent({
    name: 'is-deployed',
    seededBug: 'a graceful stop acknowledges the messages in its queue, and drops them',
    classes: ['deploys'],
    stopsNodes: true,
    subjects: (system) => [...eachAndAll(system), ...workers(system)],
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'deploy', target, forUs }),
  }),

  defineEvent({
    name: 'restarts',
    seededBug: 'a new process of a client reuses the numbers of its old messages',
    classes: ['crashes'],
    cutsFanOuts: true,
    stopsNodes: true,
    subjects: (system) => (system.scenario.model.failures === 'crash-recovery' ? clients(system) : []),
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'crash', target, forUs }),
  }),

  defineEvent({
    name: 'sync-fails',
    seededBug: 'the server acknowledges a message whose sync has failed',
    classes: ['disk-errors'],
    subjects: (system) => servers(system, ({ syncs }) => syncs),
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'failing-syncs', target, forUs }),
    // The page cache hides the loss. A restart of a replica would cure a hang, and its peers have the messages anyway.
    expose({ script, system, parameters }, { nodes, program = '' }) {
      if (!system.allows('power-loss') || system.isReplicated(program)) return;
      // The error may end the server, which then starts again. It may also reject all writes until its restart.
      script.wait(2 * parameters.outageUs);
      script.until('healed');
      script.talk(system.oneSender, {}, parameters.shortUs);
      script.fault({ verb: 'power-loss', target: nodes, forUs: parameters.outageUs });
    },
  }),

  defineEvent({
    name: 'one-end-is-reset',
    seededBug: 'a server that only listens on a connection never notices that its peer has lost it',
    classes: ['network'],
    subjects: (system) => connections(directedLinks(system), system),
    lengthUs: noOutage,
    begin({ script }, link) {
      const [from, to] = endsOf(link);
      const reset = () => script.fault({ verb: 'reset', target: { from, to } });
      reset();
      // Each reset takes another connection. The one that only listens may be any of them.
      for (let further = 1; further < maxConnectionsPerLink; further++) script.optional(reset);
    },
  }),

  defineEvent({
    name: 'loses-power-on-posix',
    seededBug: 'the server does not sync the directory of a new file',
    classes: ['posix-power-loss'],
    stopsNodes: true,
    subjects: disks,
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'posix-power-loss', target, forUs }),
  }),

  defineEvent({
    name: 'clock-steps-back',
    seededBug: 'messages are ordered by the wall clock',
    classes: ['clocks'],
    subjects: (system) => (mayStepClocks(system) ? [...servers(system), ...clients(system)] : []),
    lengthUs: noOutage,
    begin: ({ script }, { target }) => script.fault({ verb: 'clock-step', target, byUs: -clockStepUs }),
  }),

  defineEvent({
    name: 'write-fails',
    seededBug: 'the server acknowledges a message whose write has failed',
    classes: ['disk-errors'],
    subjects: disks,
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'failing-writes', target, forUs }),
  }),

  defineEvent({
    name: 'joins',
    seededBug: 'the server keeps using the list of rooms from the login',
    classes: [],
    isRequest: true,
    isFinal: true,
    subjects: (system) => memberships(system, false),
    lengthUs: noOutage,
    begin: (context, subject) => changeMembership(context, subject, ['join']),
  }),

  defineEvent({
    name: 'leaves-and-returns',
    seededBug: "one member's leave closes the room for all",
    classes: [],
    isRequest: true,
    isFinal: true,
    subjects: (system) => memberships(system, true),
    lengthUs: noOutage,
    begin: (context, subject) => changeMembership(context, subject, ['leave', 'join']),
  }),

  defineEvent({
    name: 'never-returns',
    seededBug: 'a client keeps trying the one server that it has chosen',
    classes: [],
    stopsNodes: true,
    isFinal: true,
    subjects: (system) => (system.allows('power-loss') || system.allows('crashes') ? losses(system) : []),
    lengthUs: ({ longUs }) => longUs,
    begin({ script, system }, { target }) {
      // A power loss is the harder fault: it resets no connection.
      const verb = system.allows('power-loss') ? 'power-loss' : 'crash';
      script.fault({ verb, target, forUs: Number.POSITIVE_INFINITY });
    },
  }),

  defineEvent({
    name: 'is-upgraded',
    seededBug: 'the next version converts the log at its first start, and cannot read the result',
    classes: ['deploys'],
    stopsNodes: true,
    isFinal: true,
    subjects: upgrades,
    lengthUs: outage,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'upgrade', target, forUs }),
    // The next version may convert its files at its first start, and read the result only at its second.
    expose({ script, system, parameters: { outageUs, count } }, { nodes }) {
      script.wait(2 * outageUs);
      script.fault({ verb: 'deploy', target: nodes, forUs: outageUs });
      script.until('healed');
      script.talk(system.senders, { count });
    },
  }),

  defineEvent({
    name: 'clock-jumps-ahead',
    seededBug: 'the server expires messages by the wall clock',
    classes: ['clocks'],
    isFinal: true,
    subjects: (system) => (mayStepClocks(system) ? servers(system) : []),
    lengthUs: noOutage,
    begin({ script, system }, { target }) {
      script.fault({ verb: 'clock-step', target, byUs: system.scenario.limits.clockStepUs });
    },
  }),

  defineEvent({
    name: 'disk-rots',
    seededBug: 'a server takes a damaged record for the end of its log, and ignores the intact copy',
    classes: ['disk-errors', 'crashes'],
    isFinal: true,
    subjects: (system) => (system.scenario.model.damaged > 0 ? disks(system) : []),
    lengthUs: noOutage,
    // The sectors of the last sync are spared, so the log must have others.
    begin({ script, system, parameters: { count, outageUs, largeBytes } }, { target }) {
      script.send(system.oneSender, { count: 2 * count, sizeBytes: Math.min(largeBytes, 1_000) });
      script.later(outageUs, () => script.fault({ verb: 'rot', target }));
    },
    expose({ script, system, parameters }) {
      script.fault({ verb: 'crash', target: system.servers.map(({ name }) => name), forUs: parameters.outageUs });
    },
  }),

  kicks,

  defineEvent({
    name: 'reloads',
    seededBug: 'after each load, a page numbers its messages from 1 again',
    ...ofPage,
    stopsNodes: true,
    lengthUs: noOutage,
    // The others talk throughout the load, which slow links stretch to seconds.
    begin({ script, system, parameters: { count, shortUs } }, { target, nodes }) {
      const peer = system.senders.filter(({ client }) => !nodes.includes(client)).slice(-1);
      script.fault({ verb: 'reload', target });
      script.spread(peer, 4 * count, shortUs);
    },
  }),

  defineEvent({
    name: 'opens-a-second-tab',
    seededBug: 'two tabs of a user give their messages the same numbers',
    ...ofPage,
    // The tab stays until it has loaded, also if a condition fails its first attempt. Then all talk.
    begin({ script, system, parameters: { shortUs } }, { target }, lengthUs) {
      script.fault({ verb: 'second-tab', target, forUs: lengthUs + shortUs });
      script.later(lengthUs + shortUs / 2, () => script.send(system.senders));
    },
  }),

  defineEvent({
    name: 'restarts-its-browser',
    seededBug: 'a page keeps the number of its last message in a session cookie',
    ...ofPage,
    stopsNodes: true,
    begin: ({ script }, { target }, forUs) => script.fault({ verb: 'restart-browser', target, forUs }),
  }),
] as const;

/** Injection points with a load: many messages, many bytes, many writers, or virtual users. */
import { itemAt } from '../../base/lists.ts';
import type { Sender } from '../script.ts';
import { type Context, defineInjectionPoint, type Injection, type InjectionPoint, onceIf } from './define.ts';
import {
  begin,
  blockedPatienceUs,
  isLastingCondition,
  isOfClients,
  isRepeatable,
  peersOf,
  sparesSender,
} from './injections.ts';
import type { Subject } from './subjects.ts';
import type { System } from './system.ts';

interface Load {
  /** The messages from each program of clients. */
  readonly count: number;
  readonly sizeBytes?: number;
  /** The shortest length of a condition, which also lasts until the load is acknowledged. Default: an ordinary outage. */
  readonly lengthUs?: number;
  readonly endsRun: boolean;
}

/** The load comes during a condition, or before an event. */
function defineLoad<Name extends string>(
  generator: Pick<InjectionPoint<Name>, 'name' | 'seededBug'>,
  applies: (injection: Injection, system: System) => boolean,
  loadOf: (context: Context) => Load,
): InjectionPoint<Name> {
  return defineInjectionPoint({
    ...generator,
    classes: [],
    variants: (injection, system) => onceIf(applies(injection, system)),
    write(context, injection) {
      const { script, parameters, system } = context;
      const { outageUs, shortUs, failoverUs } = parameters;
      const { endsRun, lengthUs = outageUs, ...load } = loadOf(context);
      const isLarge = load.sizeBytes !== undefined;
      const oneOfEach = peersOf(injection, system.oneSender);
      // Buffers must fill before a timeout ends the connection, and a rate limit applies to each sender.
      const peers = isLarge ? peersOf(injection, system.senders) : oneOfEach;
      if (endsRun) script.endRun();
      script.talk(peers);
      const count = Math.ceil((load.count * oneOfEach.length) / peers.length);
      const spacing = isLarge && { everyUs: Math.min(lengthUs / 2, 3_000_000) / count };
      const series = { ...load, count, ...spacing, isLoad: true as const };
      if (injection.cause.role === 'event') {
        script.talk(peers, series);
        script.wait(outageUs);
        begin(context, injection);
        return;
      }
      const isSpared = sparesSender(injection, peers);
      const sendLoad = () => {
        // The other servers must first take over.
        script.wait(system.isReplicated(injection.subject.program ?? '') ? failoverUs : outageUs / 10);
        script.send(peers, series);
        // A fault of a server may rightly block or reject the load. An absent client may not.
        if (!isSpared) script.until('acknowledged', shortUs);
        else
          script.until('acknowledged', injection.cause.classes.includes('disconnects') ? undefined : blockedPatienceUs);
        script.wait(outageUs);
        script.nextPhase();
      };
      script.keep(() => begin(context, injection, lengthUs), sendLoad);
    },
  });
}

/** A queue may limit its bytes, or the number of its messages. */
function loadOfBytes(totalBytes: number, { parameters: { largeBytes, messagesFor } }: Context) {
  const count = Math.min(Math.max(150, Math.ceil(totalBytes / largeBytes)), messagesFor(8_000));
  return { count, sizeBytes: Math.min(largeBytes, Math.ceil(totalBytes / count)), endsRun: true };
}

/**
 * In a long stall, a heartbeat ends the connection, and the catch-up hides the messages that were dropped. But only a
 * stall that outlasts a stated deadline shows that it delays the other clients.
 */
function briefStallUs({ parameters: { shortUs, longUs }, system }: Context): number {
  const { hasDeliveryDeadline, deliveryUs } = system.scenario.deadlines;
  return hasDeliveryDeadline ? Math.min(longUs, shortUs + 2 * deliveryUs) : shortUs;
}

/** Other events do not depend on the amount of data. */
const takesLoad = (injection: Injection) =>
  isLastingCondition(injection) || (isRepeatable(injection) && !!injection.cause.stopsNodes);
const takesExtremeLoad = (injection: Injection) => isLastingCondition(injection) && isOfClients(injection.subject);

/** The writers of one test. More make it dearer by their square, because each also receives. */
const maxWriters = 48;

/** The bytes that all users together get in one test. */
const maxFanOutBytes = 100_000_000;

export const withABacklog = defineLoad(
  { name: 'with-a-backlog', seededBug: 'a catch-up ends after its first page' },
  takesLoad,
  ({ parameters }) => ({ count: parameters.backlog, endsRun: false }),
);

export const withMegabytes = defineLoad(
  { name: 'with-megabytes', seededBug: 'a start reads only the first megabytes of the log' },
  (injection, { hasPrograms }) => takesLoad(injection) && (hasPrograms || isOfClients(injection.subject)),
  // The buffers of a busy connection grow to 3 MB.
  (context) => ({ ...loadOfBytes(3_600_000, context), lengthUs: briefStallUs(context) }),
);

export const withAThousandMessages = defineLoad(
  { name: 'with-a-thousand-messages', seededBug: 'the server keeps only the last 1,000 messages for a client' },
  takesExtremeLoad,
  ({ parameters }) => ({ count: Math.min(1_100, parameters.messagesFor(40_000)), endsRun: true }),
);

export const withManyMegabytes = defineLoad(
  { name: 'with-many-megabytes', seededBug: 'the server skips a client with a backlog above 8 MiB' },
  (injection, { hasPrograms }) => hasPrograms && takesExtremeLoad(injection),
  (context) => ({ ...loadOfBytes(13_000_000, context), lengthUs: context.parameters.longUs }),
);

export const withManyWriters = defineInjectionPoint({
  name: 'with-many-writers',
  seededBug: 'a full batch leaves out the rest of the queue, which counts as stored',
  classes: [],
  variants: (injection, system) => onceIf(isRepeatable(injection) && writersOf(system).length > 1),
  write(context, injection) {
    const { script, parameters, system } = context;
    const { count, shortUs } = parameters;
    const writers = writersOf(system);
    const needsVirtualUsers = writers.some(({ client }) => system.node(client) === undefined);
    if (needsVirtualUsers) script.world = { ...script.world, clients: writers.length };
    const series = { count: Math.ceil((20 * count) / writers.length), everyUs: 0 };
    const isCondition = injection.cause.role === 'condition';
    // An event meets their requests, and their retries meet new ones. A condition lets them queue up.
    if (!isCondition) {
      script.send(writers, series);
      script.until('first-acknowledged');
      script.waitTrips(0.7);
    }
    begin(context, injection, isCondition ? 2 * shortUs : 10_000);
    script.waitTrips(1);
    script.send(writers, series);
  },
});

export const withVirtualUsers = defineInjectionPoint({
  // Each message costs a delivery per user, so there are only a few.
  name: 'in-a-crowd',
  seededBug: 'the server skips the catch-up of clients that exceed its limit of reconnects',
  classes: [],
  variants(injection, system) {
    const { cause, subject } = injection;
    // One user's event is no harder among virtual users. One user's condition may hold up all others.
    const isOfOneUser = isOfClients(subject) && subject.program !== undefined;
    const matters = !subject.isRepeat && !(isOfOneUser && cause.role === 'event');
    return onceIf(system.virtualUserPrograms.length > 0 && isRepeatable(injection) && matters);
  },
  write(context, injection) {
    const { script, parameters, system } = context;
    const { oneSender, stated } = system;
    const { outageUs, largeBytes } = parameters;
    script.world = { ...script.world, clients: stated.clients };
    script.send(oneSender);
    script.waitTrips(0.5);
    begin(context, { ...injection, subject: amongVirtualUsers(injection.subject, system) });
    script.wait(outageUs / 2);
    const count = 4;
    const sizeBytes = Math.min(largeBytes, Math.ceil(maxFanOutBytes / stated.clients / count));
    const everyUs = (2 * outageUs) / count;
    script.send(oneSender, { count, everyUs, ...(isLastingCondition(injection) && { sizeBytes }) });
  },
});

/** `all-clients` then means all users but the senders. One client is a user who is no instance, and so gets a machine of its own. */
function amongVirtualUsers(subject: Subject, system: System): Subject {
  if (!isOfClients(subject)) return subject;
  const programs = system.virtualUserPrograms.filter(({ isReliable }) => !isReliable);
  const users = programs.flatMap(({ clients }) => clients).slice(0, system.stated.clients);
  const sends = (name: string) => system.oneSender.some(({ client }) => client === name);
  if (subject.program === undefined) return { ...subject, target: users.filter((name) => !sends(name)) };
  const own = programs.find(({ name }) => name === subject.program);
  return own === undefined ? subject : { ...subject, target: itemAt(own.clients, own.nodes.length) };
}

/** The clients that may send in the first room. Further `users` join them, unless the scenario says who is a member or sends. */
function writersOf(system: System): readonly Sender[] {
  const [first] = system.senders;
  if (first === undefined) return [];
  const profiled = system.allSendersIn(first.room);
  const { topology, workload } = system.scenario;
  const isOpenToAll = profiled.length === topology.clients && typeof workload.senders === 'string';
  const length = isOpenToAll && !system.stated.members ? Math.min(maxWriters, system.stated.clients) : 0;
  if (length <= profiled.length) return inBothRooms(profiled, system);
  return Array.from({ length }, (_, index) => ({ client: system.clientName(index + 1), room: first.room }));
}

/** Each second sender moves to the second room if it may send there, so that a batch mixes rooms. */
function inBothRooms(senders: readonly Sender[], system: System): readonly Sender[] {
  const others = system.secondRoom.flatMap(({ room }) => system.allSendersIn(room));
  const moved = (sender: Sender) => others.find(({ client }) => client === sender.client) ?? sender;
  return senders.map((sender, place) => (place % 2 === 0 ? sender : moved(sender)));
}

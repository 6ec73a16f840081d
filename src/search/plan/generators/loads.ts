/** Injection points with a load: many messages, many bytes, many writers, or virtual users. */
import { itemAt } from '../../../base/lists.ts';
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
import type { ProfiledSystem } from './system.ts';

interface Load {
  /** The number of messages that each client program sends. */
  readonly count: number;
  readonly sizeBytes?: number;
  /**
   * The minimum duration of a lasting fault. The fault also stays active until the load's messages are acknowledged.
   * Default: `outageUs`.
   */
  readonly lengthUs?: number;
  readonly endsRun: boolean;
}

/** Defines an injection point that sends a heavy load during a lasting fault, or before an event such as a crash. */
function defineLoad<Name extends string>(
  generator: Pick<InjectionPoint<Name>, 'name' | 'seededBug'>,
  applies: (injection: Injection) => boolean,
  loadOf: (context: Context) => Load,
): InjectionPoint<Name> {
  return defineInjectionPoint({
    ...generator,
    classes: [],
    variants: (injection) => onceIf(applies(injection)),
    write(context, injection) {
      const { script, parameters, system } = context;
      const { outageUs, shortUs, failoverUs } = parameters;
      const { endsRun, lengthUs = outageUs, ...load } = loadOf(context);
      const isLarge = load.sizeBytes !== undefined;
      const oneOfEach = peersOf(injection, system.oneSender);
      // Use all senders for large messages: buffers must fill before a timeout closes the connection, and each sender
      // may be rate-limited.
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
        // In a replicated program, first give the other instances time to take over.
        script.wait(system.isReplicated(injection.subject.program ?? '') ? failoverUs : outageUs / 10);
        script.send(peers, series);
        // Wait until the load's messages are acknowledged. Under a server fault the wait has a timeout, because a
        // correct service may block or reject them. If only other clients are offline, it has none, because they must
        // not block the senders.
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

/** Splits `totalBytes` into many messages, because a queue may limit either its bytes or its number of messages. */
function loadOfBytes(totalBytes: number, { parameters: { largeBytes, messagesFor } }: Context) {
  const count = Math.min(Math.max(150, Math.ceil(totalBytes / largeBytes)), messagesFor(8_000));
  return { count, sizeBytes: Math.min(largeBytes, Math.ceil(totalBytes / count)), endsRun: true };
}

/**
 * Returns how long to stall a receiver. The stall is short, because in a long one a heartbeat timeout closes the
 * connection, and the catch-up then hides any dropped messages. If the scenario sets a delivery deadline, the stall
 * outlasts that deadline, to show whether it delays the other clients.
 */
function briefStallUs({ parameters: { shortUs, longUs }, system }: Context): number {
  const { hasDeliveryDeadline, deliveryUs } = system.scenario.deadlines;
  return hasDeliveryDeadline ? Math.min(longUs, shortUs + 2 * deliveryUs) : shortUs;
}

/**
 * Whether the fault is tested under heavy load. Lasting faults and faults that stop a node are. The effect of other
 * faults does not depend on the data volume.
 */
const takesLoad = (injection: Injection) =>
  isLastingCondition(injection) || (isRepeatable(injection) && !!injection.cause.stopsNodes);
const takesExtremeLoad = (injection: Injection) => isLastingCondition(injection) && isOfClients(injection.subject);

/** The maximum number of writers in one test. The cost grows quadratically, because each writer also receives. */
const maxWriters = 48;

/** The maximum number of bytes delivered to all users together in one test. */
const maxFanOutBytes = 100_000_000;

export const withABacklog = defineLoad(
  { name: 'with-a-backlog', seededBug: 'a catch-up ends after its first page' },
  takesLoad,
  ({ parameters }) => ({ count: parameters.backlog, endsRun: false }),
);

export const withMegabytes = defineLoad(
  { name: 'with-megabytes', seededBug: 'at startup, the server reads only the first megabytes of its log' },
  takesLoad,
  // Send more than the receive buffer of a busy connection can hold, which is 3 MB.
  (context) => ({ ...loadOfBytes(3_600_000, context), lengthUs: briefStallUs(context) }),
);

export const withAThousandMessages = defineLoad(
  { name: 'with-a-thousand-messages', seededBug: 'the server keeps only the last 1,000 messages for a client' },
  takesExtremeLoad,
  ({ parameters }) => ({ count: Math.min(1_100, parameters.messagesFor(40_000)), endsRun: true }),
);

export const withManyMegabytes = defineLoad(
  { name: 'with-many-megabytes', seededBug: 'the server skips a client with a backlog above 8 MiB' },
  takesExtremeLoad,
  (context) => ({ ...loadOfBytes(13_000_000, context), lengthUs: context.parameters.longUs }),
);

export const withManyWriters = defineInjectionPoint({
  name: 'with-many-writers',
  seededBug: 'when a batch is full, the rest of the queue is dropped but counts as stored',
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
    // Before a one-time fault such as a crash, start sending, so that it hits requests in flight and their retries mix
    // with new requests. A lasting fault instead starts before the requests, so that they queue up.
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
  // Sends only a few messages, because each one costs a delivery per virtual user.
  name: 'in-a-crowd',
  seededBug: 'the server skips the catch-up of clients that exceed its reconnect limit',
  classes: [],
  variants(injection, system) {
    const { cause, subject } = injection;
    // Skip a one-time fault, such as a crash, that hits a single user: additional users do not make it harder to
    // handle. Keep a lasting fault of a single user, because one stuck user may block all the others.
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

/**
 * Retargets a client fault for a run with virtual users. `all-clients` becomes all users except the senders. A fault on
 * one client program hits that program's first virtual user, which then gets its own machine.
 */
function amongVirtualUsers(subject: Subject, system: ProfiledSystem): Subject {
  if (!isOfClients(subject)) return subject;
  const programs = system.virtualUserPrograms.filter(({ isReliable }) => !isReliable);
  const users = programs.flatMap(({ clients }) => clients).slice(0, system.stated.clients);
  const sends = (name: string) => system.oneSender.some(({ client }) => client === name);
  if (subject.program === undefined) return { ...subject, target: users.filter((name) => !sends(name)) };
  const own = programs.find(({ name }) => name === subject.program);
  return own === undefined ? subject : { ...subject, target: itemAt(own.clients, own.nodes.length) };
}

/**
 * Returns the clients that may send in the first room. Virtual users are added, unless the scenario lists the members
 * or the senders.
 */
function writersOf(system: ProfiledSystem): readonly Sender[] {
  const [first] = system.senders;
  if (first === undefined) return [];
  const profiled = system.allSendersIn(first.room);
  const { topology, workload } = system.scenario;
  const isOpenToAll = profiled.length === topology.clients && typeof workload.senders === 'string';
  const length = isOpenToAll && !system.stated.members ? Math.min(maxWriters, system.stated.clients) : 0;
  if (length <= profiled.length) return inBothRooms(profiled, system);
  return Array.from({ length }, (_, index) => ({ client: system.clientName(index + 1), room: first.room }));
}

/** Moves every other sender to the second room, if it may send there, so that a server's batch mixes rooms. */
function inBothRooms(senders: readonly Sender[], system: ProfiledSystem): readonly Sender[] {
  const others = system.secondRoom.flatMap(({ room }) => system.allSendersIn(room));
  const moved = (sender: Sender) => others.find(({ client }) => client === sender.client) ?? sender;
  return senders.map((sender, place) => (place % 2 === 0 ? sender : moved(sender)));
}

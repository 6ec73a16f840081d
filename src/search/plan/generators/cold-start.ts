/**
 * A cold start: all clients restart while a back end is out of reach. A server may have dropped a room that everybody
 * has left, so its next load of that room fails. A client has lost its memory, so its own copy cannot hide the damage.
 */
import { isDown, isSplitOff } from './conditions.ts';
import { type Context, defineInjectionPoint, type Injection } from './define.ts';
import { restarts } from './events.ts';
import { awaitRecovery, begin, blockedPatienceUs } from './injections.ts';
import { backEndNodes, clientSubject, type Subject } from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

/** If the clients talk to every server, as to a broker, those servers are their back ends. */
function backEndProgramsOf(system: ProfiledSystem): readonly string[] {
  const behindFronts = backEndNodes(system);
  const nodes = behindFronts.length > 0 ? behindFronts : system.profile.nodes.filter(({ isClient }) => !isClient);
  return [...new Set(nodes.map(({ program }) => program))];
}

/**
 * Whether this fault of all instances of `program` puts a back end out of reach. Either the back end goes down, and
 * refuses connections, or the program that uses it is split off, and its calls time out. Only the partition works for a
 * `reliable` back end, and only the partition shows a loss if the guarantees let a crash lose messages.
 */
function cutsOffBackEnd({ cause }: Injection, program: string, system: ProfiledSystem): boolean {
  const mayGoDown = (backEnd: string) => {
    const instances = system.instancesOf(backEnd);
    return system.servers.some(({ name }) => instances.includes(name)) && system.failures.allows(instances);
  };
  const isUsed = (backEnd: string) =>
    system
      .instancesOf(program)
      .some((one) => system.instancesOf(backEnd).some((other) => system.areLinked(one, other)));
  const backEnds = backEndProgramsOf(system);
  if (cause === isDown) return backEnds.includes(program) && mayGoDown(program);
  return cause === isSplitOff && backEnds.some((other) => other !== program && isUsed(other));
}

/** The smoke tests are `quiet`, because a send that fails may restart the server, which then loads its rooms again. */
const trafficInOutage = ['quiet', 'busy'] as const;

/**
 * 1. One client stops, and misses a message. So it needs the history when it returns.
 * 2. The other clients stop, for so long that a server may unload their rooms.
 * 3. The back end goes out of reach, and stays so for longer than the usual timeouts.
 * 4. The clients return meanwhile.
 */
function writeColdStart(context: Context, outage: Injection, traffic: (typeof trafficInOutage)[number]): void {
  const { script, parameters, system } = context;
  const { longUs, outageUs } = parameters;
  const ofClients = (subject: Subject): Injection => ({ cause: restarts, subject });
  const sender = system.senders.slice(0, 1);
  const absent = system.clients.findLast(({ name, hasDelivered }) => hasDelivered && name !== sender[0]?.client);
  const others = system.clients.filter((node) => node !== absent);
  script.talk(system.fewTalkers);
  script.keep(
    () => {
      if (absent !== undefined) begin(context, ofClients(clientSubject([absent])));
    },
    () => {
      script.wait(outageUs / 10);
      script.send(sender);
      script.until('acknowledged', blockedPatienceUs);
      if (others.length > 0) begin(context, ofClients(clientSubject(others)), longUs);
      script.wait(longUs - outageUs / 2);
      begin(context, outage, longUs);
      script.wait(outageUs / 2);
      script.nextPhase();
    },
  );
  script.wait(outageUs);
  if (traffic === 'busy') script.send(sender);
  awaitRecovery(context, outage);
  script.talk(system.fewTalkers);
}

export const inAColdStart = defineInjectionPoint({
  name: 'in-a-cold-start',
  seededBug: 'a room counts as empty if its load fails',
  classes: restarts.classes,
  variants(injection, system) {
    const { program, isRepeat } = injection.subject;
    if (program === undefined || isRepeat || restarts.subjects(system).length === 0) return [];
    const nodes = system.instancesOf(program);
    const outage = { ...injection, subject: { ...injection.subject, nodes, target: nodes } };
    return cutsOffBackEnd(injection, program, system) ? trafficInOutage.map((label) => ({ label, outage })) : [];
  },
  write: (context, _, { outage, label }) => writeColdStart(context, outage, label),
});

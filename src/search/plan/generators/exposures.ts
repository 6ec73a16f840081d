/**
 * The injection points at which a message is most exposed: a program has read it and not passed it on, a write is not
 * synced yet, or the history is still empty.
 */
import { itemAt } from '../../../base/lists.ts';
import { maxHoldUs } from '../../../scenario/faults/kinds/hold.ts';
import { namesIn, targetOf } from '../../../scenario/values/targets.ts';
import { blockBytes } from '../../../simulator/index.ts';
import type { Step } from '../profile.ts';
import { firstOfEachKind } from '../steps.ts';
import { holdsAMessage, linkFailsOneWay } from './conditions.ts';
import { type Context, defineInjectionPoint, type Injection, onceIf } from './define.ts';
import { crashes } from './events.ts';
import { awaitRecovery, begin, beginInTraffic, isOfClients, peersOf, restartsNodes } from './injections.ts';
import { writeOverlap } from './overlaps.ts';
import { directedLinks, endsOf, type Subject } from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

/** A fault that holds one hop of a message's path, and the nodes before that hop. */
interface Hop {
  readonly kind: 'hop';
  readonly label: string;
  readonly hold: Injection;
  readonly holders: Subject;
}

/** The send with which a program calls a server for a message, and the nodes that may then wait for the answer. */
interface Call {
  readonly kind: 'call';
  readonly label: string;
  readonly request: Step;
  readonly holders: Subject;
}

/** Returns the programs to which `program` has sent while the first run followed one message. */
function nextProgramsOf(program: string, system: ProfiledSystem): readonly string[] {
  const receivers = system.profile.messageSteps.flatMap((step) =>
    step.program === program && step.event.kind === 'sent' ? namesIn(step.event.to) : [],
  );
  return [...new Set(receivers.flatMap((name) => system.node(name)?.program ?? []))];
}

/** A message may pass through any instance of a program, so all of them are stopped if the model allows it. */
function withAllInstances(subject: Subject, program: string, system: ProfiledSystem): Subject {
  const instances = system.instancesOf(program);
  return system.failures.allows(instances) ? { ...subject, nodes: instances, target: instances } : subject;
}

/** The hop between the instances of one program leads from the first to the others. */
function hopsOfServers(subject: Subject, program: string, system: ProfiledSystem): readonly Hop[] {
  const instances = system.instancesOf(program);
  const all = withAllInstances(subject, program, system);
  const links = directedLinks(system).filter(({ nodes }) => instances.includes(itemAt(nodes, 0)));
  return nextProgramsOf(program, system).flatMap((next) => {
    const receivers = system.instancesOf(next);
    const link = links.find(({ peer = [] }) => [peer].flat().some((name) => receivers.includes(name)));
    if (link === undefined) return [];
    const holders = next === program ? subject : all;
    // A link to clients spares the first sender, whose messages must still come in.
    const peer = link.hasClient ? endsOf(link)[1] : receivers.filter((name) => !holders.nodes.includes(name));
    const held = { ...link, target: next === program ? subject.nodes : instances, peer };
    return { kind: 'hop', label: next, hold: { cause: linkFailsOneWay, subject: held }, holders };
  });
}

/** The last hop leads from a client to its user's handler, such as the code that does a job. */
function hopsOfClients(subject: Subject, system: ProfiledSystem): readonly Hop[] {
  const held = holdsAMessage.subjects(system).find(({ program }) => program === subject.program);
  if (held === undefined) return [];
  return [{ kind: 'hop', label: 'handler', hold: { cause: holdsAMessage, subject: held }, holders: held }];
}

/** Returns the program's first send to each other server program, if that server then sends something back. */
function callsOf(subject: Subject, program: string, system: ProfiledSystem): readonly Call[] {
  const sends = system.profile.messageSteps.filter(({ event }) => event.kind === 'sent' && event.packet === 'data');
  const receiverOf = ({ event }: Step) =>
    event.kind === 'sent' ? system.node(itemAt(namesIn(event.to), 0)) : undefined;
  return firstOfEachKind(sends.filter((step) => step.program === program)).flatMap((request): readonly Call[] => {
    const callee = receiverOf(request);
    if (callee === undefined || callee.isClient || callee.program === program) return [];
    const isAnswer = (step: Step) => step.program === callee.program && receiverOf(step)?.program === program;
    if (!sends.slice(sends.indexOf(request)).some(isAnswer)) return [];
    const holders = withAllInstances(subject, program, system);
    return [{ kind: 'call', label: `answer-of-${callee.program}`, request, holders }];
  });
}

/**
 * A fault of the link would stop all messages. A hold stops one connection, so later messages may pass:
 *
 * 1. A worker takes job 1, and calls another server for it. The answer is held.
 * 2. The worker finishes job 2, and saves its position.
 * 3. The worker crashes, and resumes after job 2.
 */
function writeInHeldCall(context: Context, injection: Injection, request: Step): void {
  const { script, parameters, system } = context;
  script.talk(system.oneSender);
  // The calls that follow a delivery, such as the saving of a position, must not trigger the hold.
  script.wait(parameters.outageUs / 4);
  script.after(request, () =>
    script.fault({ verb: 'hold', target: 'it', 'waits-for': 'connection', forUs: maxHoldUs }),
  );
  script.send(system.oneSender.slice(0, 1));
  script.nextPhase();
  script.send(system.senders, { count: parameters.count });
  // No event ends this wait, because a correct program may keep the later messages behind the held one.
  script.wait(0.8 * maxHoldUs);
  begin(context, injection);
}

/** Lineage-driven fault injection (Alvaro et al., SIGMOD 2015), one level deep. */
export const beforeAHop = defineInjectionPoint({
  name: 'before-a-hop',
  seededBug: 'a server acknowledges a message that it has only queued for the next server',
  classes: [],
  variants(injection, system): readonly (Hop | Call)[] {
    const { cause, subject } = injection;
    if (!restartsNodes(injection) || subject.isRepeat || subject.program === undefined) return [];
    const hops = subject.hasClient ? hopsOfClients(subject, system) : hopsOfServers(subject, subject.program, system);
    // The program loses the work in its memory, so a power loss would show nothing more than a crash.
    const calls = cause === crashes ? callsOf(subject, subject.program, system) : [];
    return [...hops.filter(({ hold }) => system.allows(...hold.cause.classes)), ...calls];
  },
  write(context, { cause }, variant) {
    const injection = { cause, subject: variant.holders };
    if (variant.kind === 'hop') writeOverlap(context, variant.hold, injection);
    else writeInHeldCall(context, injection, variant.request);
  },
});

/** Returns enough messages to fill a block of a log, because only a write across blocks can be torn. */
function blockOfMessages({ parameters: { largeBytes, messagesFor }, system }: Context) {
  const allowedBytes = system.stated.size ? system.scenario.workload.sizeBytes.max : largeBytes;
  const sizeBytes = Math.min(allowedBytes, blockBytes);
  return { sizeBytes, count: Math.min(Math.ceil(blockBytes / sizeBytes), messagesFor(2_000)) };
}

export const inAWrite = defineInjectionPoint({
  name: 'in-a-write',
  seededBug: 'the server appends after a torn record, which makes the next record unreadable',
  classes: [],
  variants({ cause, subject }, system) {
    const losesPower = cause.classes.includes('power-loss') || cause.classes.includes('posix-power-loss');
    const isOfOneProgram = subject.program !== undefined && !subject.isRepeat;
    return onceIf(losesPower && isOfOneProgram && subject.nodes.some((name) => system.node(name)?.keepsLog));
  },
  write(context, injection) {
    const { script, parameters, system } = context;
    const { program = '', nodes } = injection.subject;
    const writers = system.isReplicated(program) ? nodes : system.instancesOf(program);
    const aimed = { ...injection, subject: { ...injection.subject, target: 'it' } };
    script.after({ event: { kind: 'wrote-across-blocks', of: targetOf(writers) }, nth: 1 }, () =>
      script.losing('tail', () => begin(context, aimed)),
    );
    script.send(system.oneSender, blockOfMessages(context));
    script.until('healed');
    // The damage often shows only when the next start reads the records after the torn one.
    script.talk(system.oneSender, { count: parameters.count });
    begin(context, injection);
  },
});

export const atTheStart = defineInjectionPoint({
  name: 'at-the-start',
  seededBug: 'a client that has no position yet gets no catch-up',
  classes: [],
  variants(injection, system) {
    const { subject } = injection;
    const receives = subject.nodes.some((name) => system.node(name)?.hasDelivered);
    return onceIf(restartsNodes(injection) && !subject.isRepeat && (receives || !isOfClients(subject)));
  },
  // One fault comes before the first message, and another just after it.
  write(context, injection) {
    const { script, parameters, system } = context;
    const sender = peersOf(injection, system.senders).slice(0, 1);
    script.needsEmptyHistory = true;
    if (isOfClients(injection.subject)) {
      // The client misses the first message, and has no position from which to catch up.
      beginInTraffic(context, injection, injection.cause.lengthUs(parameters), () => {
        script.wait(parameters.outageUs / 10);
        script.send(sender);
      });
      awaitRecovery(context, injection);
      script.until('delivered');
    } else {
      begin(context, injection);
      awaitRecovery(context, injection);
      script.talk(sender);
    }
    begin(context, injection);
    awaitRecovery(context, injection);
  },
});

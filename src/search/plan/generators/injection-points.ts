/**
 * Injection points: when a fault is injected, and which traffic surrounds it. Those that find the most bugs come first.
 */

import { defined } from '../../../base/assert.ts';
import { itemAt } from '../../../base/lists.ts';
import { formatDuration } from '../../../scenario/index.ts';
import { cuts, targetOf } from '../../../scenario/values/targets.ts';
import { timersForFaults } from '../parameters.ts';
import type { Step } from '../profile.ts';
import type { Sender, TimedFault } from '../script.ts';
import { firstInHandler, firstOfEachKind } from '../steps.ts';
import { inAColdStart } from './cold-start.ts';
import { type Context, defineInjectionPoint, type Injection, once, onceIf } from './define.ts';
import { failoversUs, forceFailovers, reconnects } from './events.ts';
import { atTheStart, beforeAHop, inAWrite } from './exposures.ts';
import {
  awaitRecovery,
  awaitReturn,
  begin,
  beginInTraffic,
  isLastingCondition,
  isOfClients,
  isRepeatable,
  isRepeatableEvent,
  peersOf,
  reconnectPatienceUs,
  restartsNodes,
} from './injections.ts';
import {
  withABacklog,
  withAThousandMessages,
  withManyMegabytes,
  withManyWriters,
  withMegabytes,
  withVirtualUsers,
} from './loads.ts';
import { atStep, clientSubject } from './subjects.ts';
import type { ProfiledSystem } from './system.ts';

/** Injects the fault while messages are in flight at every stage of delivery. Clients also send during and after it. */
function writeInTraffic(
  context: Context,
  injection: Injection,
  lengthUs = injection.cause.lengthUs(context.parameters),
): void {
  const { script, parameters, system } = context;
  const { count, outageUs } = parameters;
  const { atWork } = injection.subject;
  const sendDuring = () => {
    script.waitTrips(count);
    script.spread(system.talkers, count - 1, Math.max(lengthUs, script.restUs));
  };
  if (atWork !== undefined)
    script.after(atWork.trigger, () => begin(context, { ...injection, subject: atWork.subject }, lengthUs));
  // Stagger the senders, so that their messages are at different stages even if each sender waits for every
  // acknowledgement.
  for (const [place, talker] of system.talkers.entries()) {
    if (place > 0) script.waitTrips(1 / system.talkers.length);
    script.send([talker], { count: count + 2, everyTrips: 0.4 });
  }
  if (atWork === undefined) {
    script.until('first-acknowledged');
    script.waitTrips(0.3);
    beginInTraffic(context, injection, lengthUs, sendDuring);
  } else {
    script.nextPhase();
    sendDuring();
  }
  script.until('healed');
  script.spread(system.fewTalkers, count - 1, outageUs / 2);
}

export const inTraffic = defineInjectionPoint({
  name: 'in-traffic',
  seededBug: 'a server acknowledges and loses messages while its back end restarts',
  classes: [],
  variants: once,
  write: (context, injection) => writeInTraffic(context, injection),
});

/** Starts the fault. `senders` send early in the outage, so that the affected nodes have messages to catch up on. */
function beginWithMessages(context: Context, injection: Injection, senders: readonly Sender[]): void {
  const { script, parameters } = context;
  beginInTraffic(context, injection, injection.cause.lengthUs(parameters), () => {
    script.wait(parameters.outageUs / 10);
    script.spread(senders, 2, parameters.outageUs / 5);
  });
}

export const whenIdle = defineInjectionPoint({
  name: 'when-idle',
  seededBug: 'the server stores an acknowledged message only when the next one arrives',
  classes: [],
  // Without traffic, only two kinds of faults have an effect: those that stop a node, and one-time faults of a link,
  // such as a reset.
  variants: ({ cause, subject }) =>
    onceIf(cause.stopsNodes === true || (cause.role === 'event' && subject.peer !== undefined)),
  // The fault comes after the last acknowledgement, so that no later sync or retry can hide a loss.
  write(context, injection) {
    const { script, parameters, system } = context;
    script.talk(system.senders, { count: parameters.count });
    if (isOfClients(injection.subject)) beginWithMessages(context, injection, system.senders);
    else begin(context, injection);
  },
});

/** Returns the steps (sends, receives and disk calls) that can trigger this fault. */
function stepsOf(injection: Injection, steps: readonly Step[], system: ProfiledSystem) {
  const { program, peer } = injection.subject;
  const isOfOneProgram = program !== undefined;
  const cutsFanOuts = injection.cause.cutsFanOuts && isOfOneProgram;
  // Choose the steps that trigger the fault. For a link fault, use every send. For a node fault, skip a send if its
  // handler goes on to send or write more. A crash also uses the sends in the middle of a fan-out, so that only some
  // receivers get the message.
  const isDistinct = (step: Step) => !step.isInsideHandler || (step.isInFanOut && cutsFanOuts);
  const distinct = peer === undefined ? steps.filter(isDistinct) : steps;
  const candidates = injection.cause.isGraceful ? distinct.map((step) => firstInHandler(step, steps)) : distinct;
  // A crash damages what is half written. A graceful stop meets a handler that waits, so each kind of step is basic.
  const basic = injection.cause.isGraceful ? firstOfEachKind(candidates) : candidates.filter(({ isBasic }) => isBasic);
  return candidates.flatMap((step) => {
    const subject = isRepeatable(injection) ? atStep(injection.subject, step, system) : undefined;
    if (subject === undefined) return [];
    const label = isOfOneProgram ? step.label : `${step.program}/${step.label}`;
    return { label, isAtBasicStep: isOfOneProgram && basic.includes(step), step, aimed: { ...injection, subject } };
  });
}

/**
 * Calls `send`, and injects the fault when the resulting traffic causes the send, receive or disk call that `trigger`
 * names. If the fault is a lasting one, all senders send another message while it is active.
 */
function beginAtStep(
  context: Context,
  injection: Injection,
  trigger: NonNullable<TimedFault['trigger']>,
  send: () => void,
): void {
  const { script, system } = context;
  script.after(trigger, () => begin(context, injection));
  send();
  script.nextPhase();
  if (injection.cause.role === 'condition') script.send(system.senders);
}

function writeAtStep(context: Context, injection: Injection, step: Step): void {
  const { script, system } = context;
  script.talk(system.oneSender);
  beginAtStep(context, injection, step, () => script.send(system.oneSender.slice(0, 1)));
}

/**
 * Simulates a flapping connection. The first fault leaves messages unacknowledged. Each later fault comes one round
 * trip further into the login and the retransmissions, while the users keep sending.
 */
function interruptRecoveries(context: Context, injection: Injection): void {
  const { script, parameters, system } = context;
  for (let round = 0; round <= parameters.count; round++) {
    script.waitTrips(round + 1);
    script.send(system.senders, { count: parameters.count, everyTrips: 0.5 });
    script.waitTrips(0.7);
    script.optional(() => begin(context, injection, 10_000));
    awaitReturn(context, injection);
  }
}

/**
 * Sends messages early in the outage, so that they are old when it ends. No burst precedes them, because a burst could
 * exhaust a rate limit.
 */
function writeWithOldMessages(context: Context, injection: Injection, lengthUs: number): void {
  const { script, system } = context;
  const peers = peersOf(injection, system.oneSender);
  script.talk(peers);
  beginInTraffic(context, injection, lengthUs, () => {
    script.wait(Math.min(1_000_000, lengthUs / 2));
    script.send(peers, { count: 2 });
  });
}

const aroundTimerUs = 3_000;

/** A recovery often rewrites a file. So the second power loss keeps the new name or length, and takes the data. */
const lossesOfTwo = ['all', 'data'] as const;

/** Clients send messages during a `busy` outage, and none during a `quiet` one. */
const pairsOfOutages = [
  ['quiet', 'quiet'],
  ['busy', 'quiet'],
  ['quiet', 'busy'],
  ['busy', 'busy'],
] as const;

/** The second fault exposes data that the recovery from the first has rewritten or failed to save. */
const twice = defineInjectionPoint({
  name: 'twice',
  seededBug: 'the server rewrites its log at each start, and does not sync the new one',
  classes: [],
  variants: (injection) =>
    restartsNodes(injection) ? pairsOfOutages.map((outages) => ({ label: outages.join('-'), outages })) : [],
  write(context, injection, { outages }) {
    const { script, parameters, system } = context;
    script.talk(system.senders, { count: parameters.count });
    for (const [round, outage] of outages.entries()) {
      // The affected client does not send, so that only its catch-up can advance its read position.
      script.losing(itemAt(lossesOfTwo, round), () => {
        if (outage === 'busy') beginWithMessages(context, injection, peersOf(injection, system.fewTalkers));
        else begin(context, injection);
      });
      if (round === outages.length - 1) return;
      awaitRecovery(context, injection);
      script.until('delivered');
    }
  },
});

export const injectionPoints = [
  inTraffic,
  whenIdle,

  defineInjectionPoint({
    name: 'at-each-step',
    seededBug: 'the server stores a message and its idempotency key in separate writes',
    classes: [],
    variants: (injection, system) =>
      injection.cause.onlyDelays ? [] : stepsOf(injection, system.profile.messageSteps, system),
    write: (context, _, { step, aimed }) => writeAtStep(context, aimed, step),
  }),

  twice,

  defineInjectionPoint({
    name: 'again-and-again',
    seededBug: 'the server keeps counting closed connections, and refuses more than a few',
    classes: [],
    variants: (injection) => onceIf(isRepeatableEvent(injection)),
    write(context, injection) {
      const { script, parameters, system } = context;
      const { count, outageUs } = parameters;
      const isCheap = injection.subject.hasClient || injection.cause.stopsNodes === undefined;
      // Repeat the fault more often if that costs little CPU time, because a fault of one node may harm other nodes
      // only in a narrow race.
      const rounds = count * (isCheap ? Math.min(4, 2 * injection.subject.nodes.length) : 1);
      for (let round = 0; round < rounds; round++) {
        script.send(round % 2 === 0 ? system.fewTalkers : system.senders, { count: count + 1, everyTrips: 0.5 });
        script.waitTrips((1 + (round % 7)) / 2);
        if (round === 0) begin(context, injection, 10_000);
        else script.optional(() => begin(context, injection, 10_000));
        if (injection.cause.stopsNodes) awaitReturn(context, injection);
        else script.until('healed');
        script.wait(outageUs / 10);
        script.until('delivered', outageUs);
      }
      if (isOfClients(injection.subject) && injection.cause.stopsNodes) interruptRecoveries(context, injection);
    },
  }),

  defineInjectionPoint({
    // A network stall (`clog`) holds back the reconnect handshake. The recovery then starts when the stall ends,
    // whatever the client's retry timer is.
    name: 'before-a-burst',
    seededBug: 'a restarted client loses a message between reading the history and subscribing',
    classes: ['network'],
    variants(injection) {
      // The races cover a client that only reconnects.
      const { cause, subject } = injection;
      return onceIf(cause !== reconnects && restartsNodes(injection) && subject.program !== undefined);
    },
    write(context, injection) {
      const { script, parameters, system } = context;
      const { nodes } = injection.subject;
      // The duration of a catch-up is unknown, so each burst lasts twice as long as the previous one.
      for (let round = 0; round < parameters.count; round++) {
        begin(context, injection, 10_000);
        script.wait(10_000);
        script.keep(
          () => script.optional(() => script.fault({ verb: 'clog', cut: cuts.isolate(nodes), forUs: 0 })),
          () => script.until({ reconnected: nodes }, reconnectPatienceUs),
        );
        script.talk(peersOf(injection, system.talkers), { count: 4 * parameters.count, everyTrips: 2 ** round / 3 });
        script.wait(parameters.outageUs / 2);
      }
    },
  }),

  withABacklog,

  withManyWriters,

  defineInjectionPoint({
    name: 'in-a-reconnect',
    seededBug: 'a client advances its read position at login, before it has caught up',
    classes: ['disconnects'],
    variants(injection, system) {
      const client = injection.subject.nodes.find((name) => system.node(name)?.isClient);
      const steps = system.profile.reconnectSteps.filter(
        ({ program }) => program === system.node(client ?? '')?.program,
      );
      const { hasClient, program } = injection.subject;
      const applies = client !== undefined && hasClient && isRepeatable(injection) && program !== undefined;
      return applies && !injection.cause.onlyDelays ? steps.map((step) => ({ label: step.label, step, client })) : [];
    },
    write(context, injection, { step: { event, nth }, client }) {
      const { script, parameters, system } = context;
      const { outageUs } = parameters;
      const own = 'packet' in event ? { ...event, [event.kind === 'sent' ? 'from' : 'to']: targetOf(client) } : event;
      const subject = isOfClients(injection.subject) ? { ...injection.subject, target: client } : injection.subject;
      script.talk(system.senders);
      const away = clientSubject([defined(system.node(client), 'the client of an injection')]);
      beginWithMessages(context, { cause: reconnects, subject: away }, system.talkers);
      const trigger = { event: own, nth, windowUs: 3 * reconnectPatienceUs };
      beginAtStep(context, { ...injection, subject }, trigger, () =>
        script.later(0.9 * outageUs, () => script.send(system.talkers)),
      );
      script.wait(2 * outageUs);
      script.send(system.talkers);
    },
  }),

  defineInjectionPoint({
    // No client sends during the failovers, so every disk sync belongs to an election.
    name: 'in-a-failover',
    seededBug: 'a failover saves the new role in two writes, which a crash can separate',
    classes: ['network'],
    variants(injection, system) {
      const { program = '', atWork, peer } = injection.subject;
      const hasLeader = atWork !== undefined && peer === undefined && system.isReplicated(program);
      const event = { kind: 'synced', of: targetOf(system.instancesOf(program)) } as const;
      const steps = [1, 2, 3, 4, 5, 6].map((nth) => ({ label: `${nth}`, trigger: { event, nth } }));
      return hasLeader && isRepeatable(injection) ? steps : [];
    },
    write(context, injection, { trigger }) {
      const { script, parameters, system } = context;
      const { program = '' } = injection.subject;
      const aimed = { ...injection, subject: { ...injection.subject, target: 'it' } };
      const lengthUs = injection.cause.role === 'event' ? 10_000 : parameters.shortUs;
      script.talk(system.senders);
      script.after({ ...trigger, windowUs: failoversUs(context, program) }, () => begin(context, aimed, lengthUs));
      forceFailovers(context, program);
      script.talk(system.senders);
    },
  }),

  defineInjectionPoint({
    // It is not known how long the operator command takes. So try several delays between the command and the fault,
    // each four times as long as the previous one.
    name: 'during-a-command',
    seededBug: 'a compaction removes the old log before the new one is complete',
    classes: [],
    variants(injection, system) {
      const { program, peer } = injection.subject;
      const applies = isRepeatableEvent(injection) && peer === undefined;
      return applies ? system.commandsOf(program).map((name) => ({ label: name, name })) : [];
    },
    write(context, injection, { name }) {
      const { script, parameters, system } = context;
      const { outageUs } = parameters;
      for (let round = 0; round < 6; round++) {
        script.send(system.oneSender, { count: 2 });
        script.waitTrips(2);
        script.request({ kind: 'command', node: itemAt(injection.subject.nodes, 0), name });
        // In the last round, let the operator command finish before the fault, and send messages meanwhile, to test the
        // state that the command leaves behind.
        if (round === 5) script.spread(system.senders, parameters.count, outageUs / 2);
        script.wait(round === 5 ? outageUs : 4 ** round * 1_000);
        begin(context, injection);
        script.until('healed');
        script.talk(system.oneSender);
      }
    },
  }),

  defineInjectionPoint({
    name: 'in-the-first-boot',
    seededBug: 'the server mistakes a half-initialized data directory for a complete one',
    classes: [],
    variants: (injection, system) =>
      isRepeatableEvent(injection) && !injection.subject.hasClient
        ? stepsOf(injection, system.profile.bootSteps, system)
        : [],
    write(context, _, { step, aimed }) {
      const { script, parameters, system } = context;
      script.inStartup(step, () => begin(context, aimed));
      script.until('healed');
      script.talk(system.senders, { count: parameters.count });
    },
  }),

  defineInjectionPoint({
    name: 'after-a-silence',
    seededBug: 'a client that was idle for minutes never gets the messages that it missed',
    classes: [],
    variants: (injection) => onceIf(isRepeatableEvent(injection) && injection.subject.hasClient),
    write(context, injection) {
      const { script, parameters, system } = context;
      script.talk(system.oneSender);
      script.wait(2 * parameters.longUs);
      beginInTraffic(context, injection, injection.cause.lengthUs(parameters), () => {
        script.wait(parameters.outageUs / 2);
        script.send(peersOf(injection, system.oneSender));
      });
    },
  }),

  defineInjectionPoint({
    // Injects the fault just before or just after one of the system's timers expires. Both are tried, because it is not
    // known at which stage of a message's delivery the system starts the timer.
    name: 'around-a-timer',
    seededBug: 'a cleanup timer removes a client that has just reconnected',
    classes: [],
    variants(injection, system) {
      const timersUs = restartsNodes(injection) ? timersForFaults(system) : [];
      return timersUs.flatMap((timerUs) => [
        { label: `${formatDuration(timerUs)}/before`, timerUs, sign: -1 },
        { label: `${formatDuration(timerUs)}/after`, timerUs, sign: 1 },
      ]);
    },
    write(context, injection, { timerUs, sign }) {
      const { script, parameters, system } = context;
      const aroundUs = timerUs + sign * aroundTimerUs;
      script.send(system.oneSender);
      script.wait(aroundUs);
      // The outage also lasts about as long as the timer.
      begin(context, injection, aroundUs);
      script.until('healed');
      script.talk(system.oneSender, { count: parameters.count });
    },
  }),

  defineInjectionPoint({
    // Targets the rare branches that the code under test marks with `sometimes`. Steady traffic and failovers make the
    // code more likely to reach them.
    name: 'at-a-rare-branch',
    seededBug: 'a rare code path empties the log before it rewrites it',
    classes: [],
    variants(injection, system) {
      const { nodes, hasClient } = injection.subject;
      const isOfAll =
        !hasClient && [system.servers, system.peers].some((all) => all.map(({ name }) => name).join() === nodes.join());
      const applies = isRepeatableEvent(injection) && isOfAll && injection.subject.peer === undefined;
      return applies ? system.sometimes.map((name) => ({ label: name.replace(/\W+/g, '-'), name })) : [];
    },
    write(context, injection, { name }) {
      const { script, parameters, system } = context;
      const program = system.node(itemAt(injection.subject.nodes, 0))?.program;
      const spanUs = failoversUs(context, program) + parameters.shortUs;
      const aimed = { ...injection, subject: { ...injection.subject, target: 'it' } };
      const event = { kind: 'sometimes', name, of: targetOf(injection.subject.nodes) } as const;
      script.after({ event, nth: 1, windowUs: spanUs }, () => begin(context, aimed, 10_000));
      script.spread(system.talkers, 10 * parameters.count, spanUs);
      forceFailovers(context, program);
    },
  }),

  withMegabytes,

  defineInjectionPoint({
    name: 'for-very-long',
    seededBug: 'a catch-up has only the messages of the last ten minutes',
    classes: [],
    variants: (injection) => onceIf(isLastingCondition(injection) && !injection.subject.isRepeat),
    write: (context, injection) => writeWithOldMessages(context, injection, context.parameters.extremeUs),
  }),

  withAThousandMessages,

  withManyMegabytes,

  withVirtualUsers,

  beforeAHop,

  inAWrite,

  atTheStart,

  inAColdStart,
] as const;

/** Moments: when a condition or an event comes, and the traffic around it. The most productive ones come first. */
import { itemAt } from '../../base/lists.ts';
import { formatDuration } from '../../scenario/index.ts';
import { affordableTimers, ladderOf } from '../parameters.ts';
import type { Step } from '../profile.ts';
import type { Sender } from '../script.ts';
import { commandsOf, giveCommand } from './commands.ts';
import { type Context, defineMoment, once, onceIf, type Strike } from './define.ts';
import { forceFailovers } from './events.ts';
import {
  inACrowd,
  withABacklog,
  withAThousandMessages,
  withManyMegabytes,
  withManyWriters,
  withMegabytes,
} from './loads.ts';
import {
  begin,
  isLastingCondition,
  isOfClients,
  isRepeatable,
  isRepeatableEvent,
  peersOf,
  recoveryUs,
} from './strikes.ts';
import { atStep } from './subjects.ts';
import type { System } from './system.ts';

/** The strike comes while messages are at each point of their path. Clients also send during it, and after it. */
function writeInTraffic(context: Context, strike: Strike, lengthUs = strike.cause.lengthUs(context.parameters)): void {
  const { script, parameters, system } = context;
  const { count, messageUs, settleUs } = parameters;
  const { atWork } = strike.subject;
  // Each sender is at another point of the path, also if it waits for each confirmation.
  for (const [place, talker] of system.talkers.entries())
    script.at(script.nowUs + (place * messageUs) / system.talkers.length, () =>
      script.send([talker], { count: count + 2, everyUs: 0.4 * messageUs }),
    );
  if (atWork !== undefined)
    script.after(atWork.trigger, 2 * settleUs, () => begin(context, { ...strike, subject: atWork.subject }, lengthUs));
  script.wait(1.5 * messageUs);
  if (atWork === undefined) begin(context, strike, lengthUs);
  script.wait(count * messageUs);
  script.spread(system.talkers, count - 1, Math.max(lengthUs, script.endUs - script.nowUs, messageUs));
  script.wait(lengthUs);
  script.spread(system.fewTalkers, count - 1, recoveryUs(context, strike));
}

export const inTraffic = defineMoment({
  name: 'in-traffic',
  witness: 'a server confirms the messages that come while its back end restarts',
  classes: [],
  variants: once,
  write: (context, strike) => writeInTraffic(context, strike),
});

/**
 * The strike comes after the last confirmation, so that no later sync or retry can hide a loss. While clients are
 * hit, `senders` give them something to catch up on.
 */
function writeWhenIdle(context: Context, strike: Strike, senders: readonly Sender[]): void {
  const { script, parameters, system } = context;
  script.talk(system.senders, { count: parameters.count });
  // The messages may wait for one disk in turn.
  script.wait(parameters.count * system.senders.length * system.profile.confirmationLagUs);
  begin(context, strike);
  if (!isOfClients(strike.subject)) return;
  script.wait(parameters.outageUs / 10);
  script.spread(senders, 2, parameters.outageUs / 5);
}

export const whenIdle = defineMoment({
  name: 'when-idle',
  witness: 'the server writes a confirmed message only with the next one',
  classes: [],
  // Other faults need traffic to have an effect.
  variants: ({ cause, subject }) =>
    onceIf(cause.stopsNodes === true || (cause.role === 'event' && subject.peer !== undefined)),
  write: (context, strike) => writeWhenIdle(context, strike, context.system.senders),
});

/** The steps at which the strike may come. They are numbered for each subject. */
function stepsOf(strike: Strike, steps: readonly Step[], system: System) {
  const aimed = steps.flatMap((step) => {
    const subject = isRepeatable(strike) ? atStep(strike.subject, step, system) : undefined;
    return subject === undefined ? [] : { step, aimed: { ...strike, subject } };
  });
  return aimed.map((each, index) => ({ ...each, label: `${index + 1}` }));
}

function writeAtStep(context: Context, strike: Strike, step: Step): void {
  const { script, parameters, system } = context;
  script.talk(system.oneSender);
  script.after(step, parameters.settleUs, () => begin(context, strike));
  script.send(system.oneSender.slice(0, 1));
}

/** Further fan-outs of a program are mostly those of its other copies. */
const maxFanOutSteps = 4;

const inAFanOut = defineMoment({
  name: 'in-a-fan-out',
  witness: 'a new server process assumes that all members have the messages that one of them has',
  classes: [],
  variants(strike, system) {
    const applies = strike.cause.cutsFanOuts && strike.subject.program !== undefined;
    return applies ? stepsOf(strike, system.profile.fanOutSteps, system).slice(0, maxFanOutSteps) : [];
  },
  write: (context, _, { step, aimed }) => writeAtStep(context, aimed, step),
});

export const moments = [
  inTraffic,
  whenIdle,

  defineMoment({
    name: 'at-each-step',
    witness: 'the server stores a message and its key in two writes',
    classes: [],
    variants(strike, system) {
      // Each send is a step of its link. For a node, the last send of a handler stands for all.
      const isOfLink = strike.subject.peer !== undefined;
      const steps = system.profile.messageSteps.filter(({ isInsideHandler }) => isOfLink || !isInsideHandler);
      return stepsOf(strike, steps, system);
    },
    write: (context, _, { step, aimed }) => writeAtStep(context, aimed, step),
  }),

  defineMoment({
    // A later strike finds what the recovery from the first has rewritten, or has not saved.
    name: 'twice',
    witness: 'the server rewrites its log at each start, and does not sync the new one',
    classes: [],
    variants: (strike) => onceIf(isRepeatableEvent(strike) && strike.cause.stopsNodes === true),
    write(context, strike) {
      const { script, parameters, system } = context;
      const { outageUs, settleUs } = parameters;
      const { hasClient } = strike.subject;
      // Only the catch-up can advance a client's cursor.
      writeWhenIdle(context, strike, peersOf(strike, system.fewTalkers));
      script.waitForEnd();
      const endOfRecoveryUs = 3 * recoveryUs(context, strike) + settleUs + outageUs;
      if (!hasClient) {
        // A server may still be at work on its files.
        script.wait(recoveryUs(context, strike));
        begin(context, strike);
        script.waitForEnd();
      }
      script.wait(endOfRecoveryUs);
      begin(context, strike);
    },
  }),

  defineMoment({
    name: 'again-and-again',
    witness: 'the server keeps counting closed connections, and refuses more than a few',
    classes: [],
    variants: (strike) => onceIf(isRepeatableEvent(strike)),
    write(context, strike) {
      const { script, parameters, system } = context;
      const { count, messageUs } = parameters;
      const isCheap = strike.subject.hasClient || strike.cause.stopsNodes === undefined;
      // Harm to others needs a narrow race, and so more rounds.
      const rounds = count * (isCheap ? Math.min(4, 2 * strike.subject.nodes.length) : 1);
      for (let round = 0; round < rounds; round++) {
        script.send(round % 2 === 0 ? system.fewTalkers : system.senders, { count: count + 1, everyUs: messageUs / 2 });
        script.wait(((1 + (round % 7)) * messageUs) / 2);
        if (round === 0) begin(context, strike, 10_000);
        else script.optional(() => begin(context, strike, 10_000));
        script.wait(recoveryUs(context, strike) + 20_000);
      }
    },
  }),

  defineMoment({
    // A clog holds the handshake, so the time of the recovery is known whatever the retry timer is.
    name: 'before-a-burst',
    witness: 'the server awaits a call between the history and the subscription',
    classes: ['network'],
    variants: (strike) => onceIf(isRepeatableEvent(strike) && !!strike.cause.stopsNodes && !!strike.subject.program),
    write(context, strike) {
      const { script, parameters, system } = context;
      const { count, messageUs, catchUpUs, settleUs } = parameters;
      const clogUs = 2 * recoveryUs(context, strike);
      const messages = Math.min(30, 4 + Math.ceil((2 * catchUpUs) / messageUs));
      for (let round = 0; round < count; round++) {
        begin(context, strike, 10_000);
        script.wait(10_000);
        script.fault({ verb: 'clog', target: { isolate: strike.subject.nodes }, forUs: clogUs });
        script.wait(clogUs);
        script.talk(peersOf(strike, system.talkers), { count: messages, everyUs: messageUs / 2 });
        script.wait(clogUs / 2 + settleUs);
      }
    },
  }),

  withABacklog,

  withManyWriters,

  defineMoment({
    name: 'in-a-reconnect',
    witness: 'a client saves the newest position at its login, before it has caught up',
    classes: ['disconnects'],
    variants(strike, system) {
      const client = strike.subject.nodes.find((name) => system.node(name)?.isClient);
      const steps = system.profile.reconnectSteps.filter(
        ({ program }) => program === system.node(client ?? '')?.program,
      );
      const { hasClient, program } = strike.subject;
      const applies = client !== undefined && hasClient && isRepeatable(strike) && program !== undefined;
      return applies ? steps.map((step, index) => ({ label: `${index + 1}`, step, client })) : [];
    },
    write(context, strike, { step: { event, nth }, client }) {
      const { script, parameters, system } = context;
      const { outageUs, reconnectUs, catchUpUs } = parameters;
      const own = 'sent' in event ? { ...event, from: client } : 'received' in event ? { ...event, to: client } : event;
      const subject = isOfClients(strike.subject) ? { ...strike.subject, target: client } : strike.subject;
      const windowUs = 3 * (reconnectUs + catchUpUs) + outageUs;
      script.talk(system.senders);
      script.fault({ verb: 'disconnect', target: client, forUs: outageUs });
      script.at(script.nowUs + outageUs / 10, () => script.spread(system.talkers, 2, outageUs / 5));
      script.wait(outageUs);
      script.after({ event: own, nth }, windowUs, () => begin(context, { ...strike, subject }));
      script.spread(system.talkers, 2, 2 * windowUs);
    },
  }),

  defineMoment({
    name: 'for-each-length',
    witness: 'a session lasts longer than the buffer from which it resumes',
    classes: [],
    variants: (strike, system) =>
      isLastingCondition(strike) ? ladderOf(system).map((us) => ({ label: formatDuration(us), us })) : [],
    write: (context, strike, { us }) => writeInTraffic(context, strike, us),
  }),

  defineMoment({
    // Nobody sends, so each sync is one of an election.
    name: 'in-a-failover',
    witness: 'a server saves its new role in two writes',
    classes: ['network'],
    variants(strike, system) {
      const { program = '', atWork, peer } = strike.subject;
      const hasLeader = atWork !== undefined && peer === undefined && system.isReplicated(program);
      const synced = system.copiesOf(program);
      const steps = [1, 2, 3, 4, 5, 6].map((nth) => ({ label: `${nth}`, trigger: { event: { synced }, nth } }));
      return hasLeader && isRepeatable(strike) ? steps : [];
    },
    write(context, strike, { trigger }) {
      const { script, system } = context;
      script.talk(system.senders);
      const startUs = script.nowUs;
      forceFailovers(context, strike.subject.program, 1);
      const aimed = { ...strike, subject: { ...strike.subject, target: 'it' } };
      const windowUs = script.nowUs - startUs;
      const lengthUs = strike.cause.role === 'event' ? 10_000 : context.parameters.shortUs;
      script.at(startUs, () => script.after(trigger, windowUs, () => begin(context, aimed, lengthUs)));
      script.talk(system.senders);
    },
  }),

  defineMoment({
    // The length of the command's work is unknown, so each round waits four times as long as the one before.
    name: 'during-a-command',
    witness: 'a compaction removes the old log before the new one is complete',
    classes: [],
    variants(strike, system) {
      const { program, peer } = strike.subject;
      const applies = isRepeatableEvent(strike) && peer === undefined;
      return applies ? commandsOf(program, system).map((spec) => ({ label: spec.name, spec })) : [];
    },
    write(context, strike, { spec }) {
      const { script, parameters, system } = context;
      const { messageUs, outageUs } = parameters;
      for (let round = 0; round < 6; round++) {
        script.send(system.oneSender, { count: 2 });
        script.wait(2 * messageUs);
        giveCommand(context, itemAt(strike.subject.nodes, 0), spec, round);
        // The last round leaves the command time to finish, and sends messages into its result.
        if (round === 5) script.spread(system.senders, parameters.count, outageUs / 2);
        script.wait(round === 5 ? outageUs : 4 ** round * Math.min(messageUs, 1_000));
        begin(context, strike);
        script.wait(outageUs + recoveryUs(context, strike));
      }
    },
  }),

  defineMoment({
    name: 'in-the-first-boot',
    witness: 'the server takes a half-made data directory for a complete one',
    classes: [],
    variants: (strike, system) =>
      isRepeatableEvent(strike) && !strike.subject.hasClient ? stepsOf(strike, system.profile.bootSteps, system) : [],
    write(context, _, { step, aimed }) {
      const { script, parameters, system } = context;
      script.inStartup(step, () => begin(context, aimed));
      script.wait(parameters.outageUs + parameters.restartUs);
      script.talk(system.senders, { count: parameters.count });
    },
  }),

  defineMoment({
    name: 'after-a-silence',
    witness: 'a client that has been quiet for minutes gets no catch-up',
    classes: [],
    variants: (strike) => onceIf(isRepeatableEvent(strike) && strike.subject.hasClient),
    write(context, strike) {
      const { script, parameters, system } = context;
      script.talk(system.oneSender);
      script.wait(2 * parameters.longUs);
      begin(context, strike);
      script.wait(parameters.outageUs / 2);
      script.send(peersOf(strike, system.oneSender));
    },
  }),

  defineMoment({
    // A message may start the timer anywhere on its path.
    name: 'around-a-timer',
    witness: 'a timer cleans up after a client that has just returned',
    classes: [],
    variants(strike, system) {
      const timersUs = isRepeatableEvent(strike) && strike.cause.stopsNodes ? affordableTimers(system) : [];
      return timersUs.flatMap((timerUs) => [
        { label: `${formatDuration(timerUs)}/before`, timerUs, sign: -1 },
        { label: `${formatDuration(timerUs)}/after`, timerUs, sign: 1 },
      ]);
    },
    write(context, strike, { timerUs, sign }) {
      const { script, parameters, system } = context;
      const aroundUs = timerUs + sign * parameters.messageUs;
      script.send(system.oneSender);
      script.wait(aroundUs);
      // The outage ends around the timer too.
      begin(context, strike, aroundUs);
      script.waitForEnd();
      script.talk(system.oneSender, { count: parameters.count });
    },
  }),

  defineMoment({
    // Small settings, a backlog and failovers make the rare branches likely.
    name: 'at-a-rare-branch',
    witness: 'a rare step empties both copies of a log before it writes them again',
    classes: [],
    variants(strike, system) {
      const { nodes, hasClient } = strike.subject;
      const isOfAll =
        !hasClient && [system.servers, system.peers].some((all) => all.map(({ name }) => name).join() === nodes.join());
      const applies = isRepeatableEvent(strike) && isOfAll && strike.subject.peer === undefined;
      return applies ? system.declared.sometimes.map((name) => ({ label: name.replace(/\W+/g, '-'), name })) : [];
    },
    write(context, strike, { name }) {
      const { script, parameters, system } = context;
      const program = system.node(itemAt(strike.subject.nodes, 0))?.program;
      const { smallSettings: settings } = system.declared;
      if (Object.keys(settings).length > 0) script.world = { ...script.world, settings };
      const startUs = script.nowUs;
      forceFailovers(context, program, 1);
      script.wait(parameters.shortUs);
      const spanUs = script.nowUs - startUs;
      const aimed = { ...strike, subject: { ...strike.subject, target: 'it' } };
      const trigger = { event: { sometimes: name, of: strike.subject.nodes }, nth: 1 };
      script.at(startUs, () => {
        script.spread(system.talkers, 10 * parameters.count, spanUs);
        script.after(trigger, spanUs, () => begin(context, aimed, 10_000));
      });
    },
  }),

  withMegabytes,

  defineMoment({
    name: 'for-very-long',
    witness: 'a catch-up has only the messages of the last ten minutes',
    classes: [],
    variants: (strike) => onceIf(isLastingCondition(strike) && !strike.subject.isRepeat),
    write(context, strike) {
      const { script, parameters, system } = context;
      const peers = peersOf(strike, system.oneSender);
      script.talk(peers);
      begin(context, strike, parameters.extremeUs);
      script.wait(Math.min(1_000_000, parameters.extremeUs / 2));
      script.send(peers, { count: 2 });
    },
  }),

  withAThousandMessages,

  withManyMegabytes,

  inACrowd,

  inAFanOut,
] as const;

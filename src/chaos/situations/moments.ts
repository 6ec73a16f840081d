/** Moments: when a condition or an event comes, and the traffic around it. The most productive ones come first. */
import { itemAt } from '../../base/lists.ts';
import { formatDuration } from '../../scenario/index.ts';
import { affordableTimers, ladderOf } from '../parameters.ts';
import type { Step } from '../profile.ts';
import type { Sender } from '../script.ts';
import { commandsOf, giveCommand } from './commands.ts';
import { type Context, defineMoment, type Moment, once, onceIf, type Strike } from './define.ts';
import { forceFailovers } from './events.ts';
import { atStep, type Subject } from './subjects.ts';
import type { System } from './system.ts';

function begin(context: Context, { cause, subject }: Strike, lengthUs = cause.lengthUs(context.parameters)): void {
  cause.begin(context, subject, lengthUs);
}

/** Whether the strike has a node or a link, and may come at any time and more than once. */
function isRepeatable({ cause, subject }: Strike): boolean {
  return !cause.isFinal && !cause.isRequest && subject.nodes.length > 0;
}

function isRepeatableEvent(strike: Strike): boolean {
  return isRepeatable(strike) && strike.cause.role === 'event';
}

function isLastingCondition(strike: Strike): boolean {
  return isRepeatable(strike) && strike.cause.role === 'condition';
}

function isOfClients({ hasClient, peer }: Subject): boolean {
  return hasClient && peer === undefined;
}

/** The senders that the strike does not hit, if there are any. */
function peersOf({ subject }: Strike, senders: readonly Sender[]): readonly Sender[] {
  const others = senders.filter(({ client }) => !subject.nodes.includes(client));
  return others.length > 0 ? others : senders;
}

/** From the end of the strike until its nodes work again. */
function recoveryUs({ parameters }: Context, { subject }: Strike): number {
  const { reconnectUs, catchUpUs, restartUs } = parameters;
  return subject.hasClient ? Math.max(reconnectUs, 250_000) + 2 * catchUpUs : restartUs;
}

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
  script.wait(1.5 * messageUs);
  if (atWork === undefined) begin(context, strike, lengthUs);
  else
    script.after(atWork.trigger, 2 * settleUs, () => begin(context, { ...strike, subject: atWork.subject }, lengthUs));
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

/** During a condition, or before an event, one sender sends this load. */
function defineLoad(
  record: Pick<Moment, 'name' | 'witness'>,
  applies: (strike: Strike, system: System) => boolean,
  loadOf: (context: Context) => { readonly count: number; readonly sizeBytes?: number; readonly endsRun: boolean },
): Moment {
  return defineMoment({
    ...record,
    classes: [],
    variants: (strike, system) => onceIf(applies(strike, system)),
    write(context, strike) {
      const { script, parameters, system } = context;
      const { messageUs, settleUs, outageUs, restartUs, longUs } = parameters;
      const { endsRun, ...series } = loadOf(context);
      const peers = peersOf(strike, system.oneSender);
      if (endsRun) script.endRun();
      script.talk(peers);
      const isLarge = series.sizeBytes !== undefined;
      const everyUs = isLarge ? Math.min(longUs / 3, 3_000_000) / series.count : messageUs;
      if (strike.cause.role === 'event') {
        script.talk(peers, { ...series, everyUs });
        script.wait(outageUs);
        begin(context, strike);
        return;
      }
      // The other servers must first take over.
      const leadUs = strike.subject.hasClient ? Math.min(settleUs, outageUs / 2) : restartUs;
      begin(context, strike, isLarge ? longUs : 2 * leadUs + outageUs + 2 * series.count * messageUs);
      script.wait(leadUs);
      script.send(peers, { ...series, everyUs });
    },
  });
}

/** A queue may limit its bytes, or the number of its messages. */
function loadOfBytes(totalBytes: number, { parameters: { largeBytes, messagesFor } }: Context) {
  const count = Math.min(Math.max(150, Math.ceil(totalBytes / largeBytes)), messagesFor(8_000));
  return { count, sizeBytes: Math.min(largeBytes, Math.ceil(totalBytes / count)), endsRun: true };
}

/** Other events do not depend on the amount of data. */
const takesLoad = (strike: Strike) => isLastingCondition(strike) || (isRepeatable(strike) && !!strike.cause.stopsNodes);
const takesExtremeLoad = (strike: Strike) => isLastingCondition(strike) && isOfClients(strike.subject);

/** The writers of one situation. More make it dearer by their square, because each also receives. */
const maxWriters = 48;

/** The bytes that all users together get in one situation. */
const maxFanOutBytes = 100_000_000;

export const moments: readonly Moment[] = [
  inTraffic,
  whenIdle,

  defineMoment({
    name: 'at-each-step',
    witness: 'the server stores a message and its key in two writes',
    classes: [],
    variants: (strike, system) => stepsOf(strike, system.profile.messageSteps, system),
    write(context, _, { step, aimed }) {
      const { script, parameters, system } = context;
      script.talk(system.oneSender);
      script.after(step, parameters.settleUs, () => begin(context, aimed));
      script.send(system.oneSender.slice(0, 1));
    },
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

  defineLoad(
    { name: 'with-a-backlog', witness: 'a catch-up ends after its first page' },
    takesLoad,
    ({ parameters }) => ({ count: Math.min(120, parameters.messagesFor(4_000)), endsRun: false }),
  ),

  defineMoment({
    name: 'with-many-writers',
    witness: 'a full batch leaves out the rest of the queue, which counts as stored',
    classes: [],
    variants: (strike, system) => onceIf(isRepeatable(strike) && writersOf(system).length > 1),
    write(context, strike) {
      const { script, parameters, system } = context;
      const { count, messageUs, shortUs } = parameters;
      const writers = writersOf(system);
      const isCrowd = writers.some(({ client }) => system.node(client) === undefined);
      if (isCrowd) script.world = { ...script.world, clients: writers.length };
      const series = { count: Math.ceil((20 * count) / writers.length), everyUs: 0 };
      const isCondition = strike.cause.role === 'condition';
      // An event meets their requests, and their retries meet new ones. A condition lets them queue up.
      if (!isCondition) script.send(writers, series);
      script.wait(isCondition ? 0 : 1.7 * messageUs);
      begin(context, strike, isCondition ? 2 * shortUs : 10_000);
      script.wait(messageUs);
      script.send(writers, series);
    },
  }),

  defineMoment({
    name: 'in-a-reconnect',
    witness: 'a client saves the newest position at its login, before it has caught up',
    classes: ['disconnects'],
    variants(strike, system) {
      const client = strike.subject.nodes.find((name) => system.node(name)?.isClient);
      const steps = system.profile.reconnectSteps.filter(
        ({ program }) => program === system.node(client ?? '')?.program,
      );
      const applies = client !== undefined && isRepeatable(strike) && strike.subject.program !== undefined;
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
      const isOfAll = strike.subject.nodes.length === system.servers.length && !strike.subject.hasClient;
      const applies = isRepeatableEvent(strike) && isOfAll && strike.subject.peer === undefined;
      return applies ? system.declared.sometimes.map((name) => ({ label: name.replace(/\W+/g, '-'), name })) : [];
    },
    write(context, strike, { name }) {
      const { script, parameters, system } = context;
      const { program } = itemAt(system.servers, 0);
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

  defineLoad(
    { name: 'with-megabytes', witness: 'a start reads only the first megabytes of the log' },
    (strike, { hasPrograms }) => takesLoad(strike) && (hasPrograms || isOfClients(strike.subject)),
    // The buffers of a busy connection grow to 3 MB.
    (context) => loadOfBytes(3_600_000, context),
  ),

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

  defineLoad(
    { name: 'with-a-thousand-messages', witness: 'the server keeps only the last 1,000 messages for a client' },
    takesExtremeLoad,
    ({ parameters }) => ({ count: Math.min(1_100, parameters.messagesFor(40_000)), endsRun: true }),
  ),

  defineLoad(
    { name: 'with-many-megabytes', witness: 'the server skips a client with a backlog above 8 MiB' },
    (strike, { hasPrograms }) => hasPrograms && takesExtremeLoad(strike),
    (context) => loadOfBytes(13_000_000, context),
  ),

  defineMoment({
    // Each message costs a delivery per user, so there are only a few.
    name: 'in-a-crowd',
    witness: 'the server skips the catch-up of clients that exceed its limit of reconnects',
    classes: [],
    variants(strike, system) {
      const { cause, subject } = strike;
      // One user's event is no harder in a crowd. One user's condition may hold up all others.
      const isOfOneUser = isOfClients(subject) && subject.program !== undefined;
      const matters = !subject.isRepeat && !(isOfOneUser && cause.role === 'event');
      return onceIf(system.crowdPrograms.length > 0 && isRepeatable(strike) && matters);
    },
    write(context, strike) {
      const { script, parameters, system } = context;
      const { oneSender, stated } = system;
      const { outageUs, messageUs, largeBytes } = parameters;
      script.world = { ...script.world, clients: stated.clients };
      script.send(oneSender);
      script.wait(messageUs / 2);
      begin(context, { ...strike, subject: inCrowd(strike.subject, system) });
      script.wait(outageUs / 2);
      const count = 4;
      const sizeBytes = Math.min(largeBytes, Math.ceil(maxFanOutBytes / stated.clients / count));
      const everyUs = (outageUs + recoveryUs(context, strike)) / count;
      script.send(oneSender, { count, everyUs, ...(isLastingCondition(strike) && { sizeBytes }) });
    },
  }),
];

/** `all-clients` then means all users but the senders. One client is a user who is no copy, and so gets a machine of its own. */
function inCrowd(subject: Subject, system: System): Subject {
  if (!isOfClients(subject)) return subject;
  const programs = system.crowdPrograms.filter(({ isReliable }) => !isReliable);
  const users = programs.flatMap(({ clients }) => clients).slice(0, system.stated.clients);
  const sends = (name: string) => system.oneSender.some(({ client }) => client === name);
  if (subject.program === undefined) return { ...subject, target: users.filter((name) => !sends(name)) };
  const own = programs.find(({ name }) => name === subject.program);
  return own === undefined ? subject : { ...subject, target: itemAt(own.clients, own.nodes.length) };
}

/** The senders of the first room. Further `users` join them, unless the scenario says who is a member or sends. */
function writersOf(system: System): readonly Sender[] {
  const [first] = system.senders;
  if (first === undefined) return [];
  const profiled = system.allSendersIn(first.room);
  const { topology, workload } = system.scenario;
  const isOpenToAll = profiled.length === topology.clients && typeof workload.senders === 'string';
  const length = isOpenToAll && !system.stated.members ? Math.min(maxWriters, system.stated.clients) : 0;
  if (length <= profiled.length) return profiled;
  return Array.from({ length }, (_, index) => ({ client: system.clientName(index + 1), room: first.room }));
}

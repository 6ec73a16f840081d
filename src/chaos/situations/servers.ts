/** Situations of each server. */
import type { FaultClass } from '../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import { type Fault, lengthOf, type Restart, type Script } from '../script.ts';
import { defineSituation, type SituationKind } from './define.ts';
import type { NodeSubject, System } from './system.ts';

const servers = (system: System) => system.servers();
const disks = (system: System) => system.servers().filter(({ node }) => node.usesDisk);

/** The fault begins while messages are at each point of their path. Clients also send during it, and after it. */
export function inTraffic(fault: Fault, script: Script, parameters: Parameters, { senders }: System): void {
  const { count, messageUs, restartUs } = parameters;
  script.send(senders, { count: 2 * count, everyUs: 0.7 * messageUs });
  script.wait(count * messageUs);
  script.fault(fault);
  script.wait(count * messageUs);
  script.spread(senders, count, Math.max(lengthOf(fault), messageUs));
  script.wait(lengthOf(fault));
  script.spread(senders, count, restartUs);
}

/** The fault comes after the last confirmation, so that no later sync or retry can hide a loss. */
export function whenIdle(fault: Fault, script: Script, { count }: Parameters, { senders, profile }: System): void {
  script.talk(senders, { count });
  // The messages may wait for one disk in turn.
  script.wait(count * senders.length * profile.confirmationLagUs);
  script.outage(fault);
}

/** The receivers are away, so the server has messages that they have not acknowledged. */
function withBacklog(fault: Fault, script: Script, parameters: Parameters, system: System): void {
  const { count, outageUs, restartUs, settleUs, messageUs } = parameters;
  script.talk(system.oneSender);
  const awayUs = 2 * settleUs + count * messageUs + outageUs + restartUs;
  for (const client of system.receiverNames) script.fault({ disconnect: client, for: awayUs });
  script.wait(settleUs);
  script.talk(system.oneSender, { count });
  script.fault(fault);
}

interface RestartKind {
  readonly name: string;
  readonly faultClass: FaultClass;
  subjects(system: System): readonly NodeSubject[];
  fault(node: string | readonly string[], restartUs: number): Restart;
}

export const crash: RestartKind = {
  name: 'crashes',
  faultClass: 'crashes',
  subjects: servers,
  fault: (node, restart) => ({ crash: node, restart }),
};

export const powerLoss: RestartKind = {
  name: 'loses-power',
  faultClass: 'power-loss',
  subjects: servers,
  fault: (node, restart) => ({ 'power-loss': node, restart }),
};

const posixPowerLoss: RestartKind = {
  name: 'loses-power-on-posix',
  faultClass: 'posix-power-loss',
  subjects: disks,
  fault: (node, restart) => ({ 'power-loss': node, restart, 'file-system': 'posix' }),
};

const deploy: RestartKind = {
  name: 'is-deployed',
  faultClass: 'deploys',
  subjects: (system) => system.serversAndWorkers(),
  fault: (node, restart) => ({ deploy: node, restart }),
};

function restartsAt(moment: string, write: typeof inTraffic, kinds: readonly RestartKind[]): readonly SituationKind[] {
  const needsAbsence = write === withBacklog;
  return kinds.map(({ name, faultClass, subjects, fault }) =>
    defineSituation({
      name: `${name}-${moment}`,
      classes: needsAbsence ? [faultClass, 'disconnects'] : [faultClass],
      subjects: (system) => (needsAbsence && system.receiverNames.length === 0 ? [] : subjects(system)),
      script: (script, server, parameters, system) =>
        write(fault(server.name, parameters.outageUs), script, parameters, system),
    }),
  );
}

/** The second restart finds what the first start has rewritten, renamed or not synced. */
function restartsTwice({ name, faultClass, subjects, fault }: RestartKind): SituationKind {
  return defineSituation({
    name: `${name}-twice`,
    classes: [faultClass],
    subjects,
    script(script, server, parameters, system) {
      const { outageUs, restartUs } = parameters;
      whenIdle(fault(server.name, outageUs), script, parameters, system);
      script.wait(restartUs);
      script.outage(fault(server.name, outageUs));
      script.wait(2 * restartUs + outageUs);
      whenIdle(fault(server.name, outageUs), script, parameters, system);
    },
  });
}

/** A fault that lasts, in traffic. */
function lasting(
  name: string,
  faultClass: FaultClass,
  subjects: typeof servers,
  faultOf: (node: string, parameters: Parameters) => Fault,
) {
  return defineSituation({
    name,
    classes: [faultClass],
    subjects,
    script: (script, server, parameters, system) =>
      inTraffic(faultOf(server.name, parameters), script, parameters, system),
  });
}

/** A cursor or an expiry that rests on the wall clock shows when a client catches up. */
function stepClock(fault: Fault, script: Script, { count, outageUs, settleUs }: Parameters, system: System): void {
  const { oneSender, receiverNames } = system;
  script.talk(oneSender);
  if (system.allows('disconnects'))
    for (const client of receiverNames) script.fault({ disconnect: client, for: outageUs + 4 * settleUs });
  script.wait(settleUs);
  if ('direction' in fault && fault.direction === 'forward') script.talk(oneSender);
  script.fault(fault);
  script.talk(oneSender, { count });
}

function commandsOf(system: System) {
  return (system.scenario.programs ?? []).flatMap(({ name: program, commands }) => {
    const [node] = system.copiesOf(program);
    return node === undefined
      ? []
      : commands.map(({ name: command }) => ({ label: `${node}/${command}`, program, node, command }));
  });
}

function commandsOfTargets(system: System) {
  return commandsOf(system).filter(({ node }) => system.serverNames.includes(node));
}

/** A command starts rare work, such as a compaction. Messages meet that work, and a restart exposes what it has left. */
function afterCommand({ name, faultClass, fault }: RestartKind): SituationKind {
  return defineSituation({
    name: `${name}-after-a-command`,
    classes: [faultClass],
    subjects: commandsOfTargets,
    script(script, { node, command }, { count, outageUs }, { senders }) {
      script.talk(senders);
      script.request({ node, command });
      script.spread(senders, count, outageUs / 2);
      script.wait(outageUs);
      script.outage(fault(node, outageUs));
    },
  });
}

/** The length of the command's work is unknown, so each round waits four times as long as the one before. */
function duringCommand({ name, faultClass, fault }: RestartKind): SituationKind {
  return defineSituation({
    name: `${name}-during-a-command`,
    classes: [faultClass],
    subjects: commandsOfTargets,
    script(script, { node, command }, { messageUs, outageUs, restartUs }, { oneSender }) {
      for (let round = 0; round < 5; round++) {
        script.send(oneSender, { count: 2 });
        script.wait(2 * messageUs);
        script.request({ node, command });
        script.wait(4 ** round * Math.min(messageUs, 1_000));
        script.outage(fault(node, outageUs));
        script.wait(restartUs);
      }
    },
  });
}

export const serverSituations: readonly SituationKind[] = [
  ...restartsAt('in-traffic', inTraffic, [powerLoss, crash, deploy]),
  ...[posixPowerLoss, powerLoss].map(restartsTwice),
  lasting('is-down-for-long', 'crashes', servers, (node, { longUs }) => ({ crash: node, restart: longUs })),
  ...restartsAt('with-a-backlog', withBacklog, [crash]),

  defineSituation({
    // The clients are in their blocking calls, and nothing new makes them notice.
    name: 'is-down-for-long-when-idle',
    classes: ['crashes'],
    subjects: servers,
    script: (script, { name }, parameters, system) =>
      whenIdle(crash.fault(name, parameters.longUs), script, parameters, system),
  }),

  lasting('pauses', 'clocks', servers, (node, { longUs }) => ({ pause: node, for: longUs })),
  lasting('disk-stalls', 'disk-errors', disks, (node, { longUs }) => ({ 'disk-stall': node, for: longUs })),

  defineSituation({
    name: 'clock-steps-back',
    classes: ['clocks'],
    subjects: servers,
    script(script, { name }, parameters, system) {
      stepClock({ 'clock-step': name, by: 30_000_000, direction: 'back' }, script, parameters, system);
    },
  }),

  defineSituation({
    // Only a power loss shows whether the program has ignored the error.
    name: 'sync-fails-before-a-power-loss',
    classes: ['disk-errors', 'power-loss'],
    subjects: (system) => disks(system).filter(({ node }) => node.syncs),
    script(script, { name }, parameters, system) {
      const { outageUs, restartUs } = parameters;
      script.fault({ 'disk-fail': name, operation: 'sync', for: outageUs });
      script.talk(system.oneSender);
      // The error may end the server, which then starts again.
      script.wait(3 * outageUs + 2 * restartUs);
      whenIdle(powerLoss.fault(name, outageUs), script, parameters, system);
    },
  }),

  defineSituation({
    name: 'runs-a-command',
    classes: [],
    subjects: commandsOf,
    script(script, { node, command }, { count, messageUs, outageUs }, { senders }) {
      script.send(senders, { count: 2 * count });
      script.wait(count * messageUs);
      script.request({ node, command });
      script.spread(senders, 2 * count, outageUs);
    },
  }),

  ...restartsAt('when-idle', whenIdle, [powerLoss, deploy, crash, posixPowerLoss]),
  ...restartsAt('with-a-backlog', withBacklog, [deploy, powerLoss]),
  ...restartsAt('in-traffic', inTraffic, [posixPowerLoss]),
  restartsTwice(crash),
  ...[crash, powerLoss].map(afterCommand),
  ...[crash, powerLoss].map(duringCommand),
  lasting('disk-is-full', 'disk-errors', disks, (node, { outageUs }) => ({ 'disk-full': node, for: outageUs })),
  lasting('write-fails', 'disk-errors', disks, (node, { outageUs }) => ({
    'disk-fail': node,
    operation: 'write',
    for: outageUs,
  })),

  defineSituation({
    name: 'is-slow-under-a-burst',
    classes: ['clocks'],
    subjects: servers,
    script(script, { name }, { count, outageUs }, { senders }) {
      script.fault({ slow: name, cost: Math.max(1, Math.ceil(outageUs / 50)), for: 3 * outageUs });
      script.send(senders, { count: 4 * count, everyUs: 0 });
    },
  }),

  defineSituation({
    name: 'clock-steps-forward',
    classes: ['clocks'],
    subjects: servers,
    script(script, { name }, parameters, system) {
      stepClock({ 'clock-step': name, by: 30_000_000, direction: 'forward' }, script, parameters, system);
    },
  }),

  defineSituation({
    name: 'restarts-with-megabytes',
    classes: ['crashes'],
    isExtreme: true,
    endsRun: true,
    subjects: (system) => (system.hasPrograms ? disks(system).filter(({ isRepeat }) => !isRepeat) : []),
    script(script, { name }, { largeBytes, messageUs, messagesFor, outageUs }, { oneSender }) {
      const count = Math.min(Math.ceil(2_500_000 / largeBytes), messagesFor(8_000));
      script.talk(oneSender, { count, sizeBytes: largeBytes, everyUs: 5 * messageUs });
      script.wait(outageUs);
      script.fault(crash.fault(name, outageUs));
    },
  }),

  defineSituation({
    name: 'clock-jumps-by-days',
    classes: ['clocks'],
    isExtreme: true,
    endsRun: true,
    subjects: (system) => system.servers().filter(({ isRepeat }) => !isRepeat),
    script(script, { name }, parameters, system) {
      const by = system.scenario.limits.clockStepUs;
      stepClock({ 'clock-step': name, by, direction: 'forward' }, script, parameters, system);
    },
  }),
];

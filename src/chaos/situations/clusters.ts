/** Situations of several servers, and those that test the claims `may-lose` and `upgrade`. */
import { defaultGraceUs } from '../../scenario/index.ts';
import type { Parameters } from '../parameters.ts';
import type { Cut, Script } from '../script.ts';
import { defineSituation, wholeSystemIf } from './define.ts';
import { crash, inTraffic, powerLoss, whenIdle } from './servers.ts';
import type { Subject, System } from './system.ts';

const members = (system: System) => (system.hasSeveralServers ? system.servers() : []);
const cluster = ({ serverNames }: System) => wholeSystemIf(serverNames.length > 1);

/** The senders that a partition may put on the side of a server. */
function companionsOf(system: System): readonly string[] {
  return system.oneSender.map(({ client }) => client).filter((client) => !system.node(client)?.isReliable);
}

export const allCrash = defineSituation({
  name: 'all-servers-crash',
  classes: ['crashes'],
  subjects: ({ serverNames }) => wholeSystemIf(serverNames.length > 0),
  script(script, _, parameters, system) {
    whenIdle(crash.fault(system.serverNames, parameters.outageUs / 10), script, parameters, system);
    script.spread(system.senders, parameters.count, parameters.restartUs);
  },
});

/** For each claim, the first nodes of the claim, and then the others in turn. */
function losses({ scenario, profile }: System): readonly (Subject & { readonly names: readonly string[] })[] {
  const all = scenario.mayLose.flatMap(({ count, nodes }) => {
    const candidates = profile.nodes.filter(({ name, isReliable }) => nodes.includes(name) && !isReliable);
    return candidates.map(({ program }, first) => {
      const names = [...candidates, ...candidates].slice(first, first + count).map(({ name }) => name);
      const isRepeat = candidates.findIndex((other) => other.program === program) < first;
      return { label: names.join('+'), program, isRepeat, names };
    });
  });
  return all.filter(({ label }, index) => all.findIndex((other) => other.label === label) === index);
}

function upgrades(system: System) {
  return (system.scenario.programs ?? [])
    .map(({ name, upgrade, isReliable, 'stop-grace': graceUs = defaultGraceUs }) => {
      const names = upgrade === undefined || isReliable ? [] : system.copiesOf(name);
      return { label: name, program: name, names, graceUs };
    })
    .filter(({ names }) => names.length > 0);
}

/** The next version may convert its files at its first start, and read the result only at its second. */
function upgradeAndRestart(write: typeof inTraffic) {
  return (
    script: Script,
    { names, graceUs }: ReturnType<typeof upgrades>[number],
    parameters: Parameters,
    system: System,
  ) => {
    const { outageUs, restartUs, count } = parameters;
    const rolloutUs = names.length * (graceUs + outageUs + restartUs);
    write({ upgrade: names, restart: outageUs }, script, parameters, system);
    script.wait(rolloutUs);
    script.fault({ deploy: names, restart: outageUs });
    script.wait(rolloutUs);
    script.talk(system.senders, { count });
  };
}

export const clusterSituations = [
  allCrash,

  defineSituation({
    // Both sides of the partition may confirm messages.
    name: 'is-cut-off-with-a-client',
    classes: ['network'],
    subjects: members,
    script(script, { name }, parameters, system) {
      const clients = companionsOf(system);
      inTraffic({ partition: { isolate: [name, ...clients] }, for: parameters.longUs }, script, parameters, system);
    },
  }),

  defineSituation({
    name: 'never-returns',
    // A power loss is the harder fault: it resets no connection.
    classes: [],
    endsRun: true,
    subjects: (system) => (system.allows('power-loss') || system.allows('crashes') ? losses(system) : []),
    script(script, { names }, parameters, system) {
      const fault = system.allows('power-loss') ? { 'power-loss': names } : { crash: names };
      inTraffic({ ...fault, restart: 'never' }, script, parameters, system);
      script.spread(system.senders, parameters.count, parameters.longUs);
    },
  }),

  defineSituation({
    name: 'is-upgraded-when-idle',
    classes: ['deploys'],
    endsRun: true,
    subjects: upgrades,
    script: upgradeAndRestart(whenIdle),
  }),

  defineSituation({
    name: 'is-cut-off',
    classes: ['network'],
    subjects: members,
    script(script, { name }, parameters, system) {
      inTraffic({ partition: { isolate: name }, for: parameters.longUs }, script, parameters, system);
    },
  }),

  defineSituation({
    name: 'all-servers-lose-power',
    classes: ['power-loss'],
    subjects: cluster,
    script(script, _, parameters, system) {
      inTraffic(powerLoss.fault(system.serverNames, parameters.outageUs), script, parameters, system);
    },
  }),

  defineSituation({
    // Its clients still reach it, and it must not confirm what the others never get.
    name: 'is-cut-off-from-all-servers',
    classes: ['network'],
    subjects: members,
    script(script, { name }, parameters, system) {
      const others = system.serverNames.filter((other) => other !== name);
      const clients = system.profile.nodes.filter(({ isClient }) => isClient).map((client) => client.name);
      // No fault names a reliable server.
      const partition: Cut = others.length > 0 ? { between: [name, others] } : { isolate: [name, ...clients] };
      inTraffic({ partition, for: parameters.longUs }, script, parameters, system);
    },
  }),

  defineSituation({
    // The second restart makes the system depend on the server that has caught up.
    name: 'lags-and-catches-up',
    classes: ['crashes'],
    subjects: (system) => (system.serverNames.length > 1 ? system.servers() : []),
    script(script, { name, program }, { count, messageUs, messagesFor, outageUs, restartUs }, system) {
      const missed = Math.min(60, messagesFor(3_000));
      const other = [...system.copiesOf(program), ...system.serverNames].find((each) => each !== name) ?? name;
      script.fault(crash.fault(name, 2 * restartUs + 2 * missed * messageUs));
      script.wait(restartUs);
      script.talk(system.oneSender, { count: missed });
      script.wait(2 * restartUs + missed * messageUs);
      script.spread(system.senders, count, 2 * outageUs);
      script.outage(crash.fault(other, 2 * outageUs));
    },
  }),

  defineSituation({
    name: 'is-upgraded-in-traffic',
    classes: ['deploys'],
    endsRun: true,
    subjects: upgrades,
    script: upgradeAndRestart(inTraffic),
  }),

  defineSituation({
    name: 'all-servers-are-deployed',
    classes: ['deploys'],
    subjects: cluster,
    script(script, _, { count, outageUs, restartUs }, { senders, serverNames }) {
      script.talk(senders);
      script.fault({ deploy: serverNames, restart: outageUs });
      script.spread(senders, 3 * count, serverNames.length * (outageUs + restartUs));
    },
  }),

  defineSituation({
    name: 'is-cut-off-for-very-long',
    classes: ['network'],
    isExtreme: true,
    subjects: (system) => members(system).filter(({ isRepeat }) => !isRepeat),
    script(script, { name }, parameters, system) {
      const clients = companionsOf(system);
      inTraffic({ partition: { isolate: [name, ...clients] }, for: 5 * parameters.longUs }, script, parameters, system);
    },
  }),
];

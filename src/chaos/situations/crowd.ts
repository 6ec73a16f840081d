/** Situations with all `users` of a scenario. Each message costs a delivery per user, so they send only a few. */
import { itemAt } from '../../base/lists.ts';
import { defineSituation, wholeSystemIf } from './define.ts';
import type { System } from './system.ts';

/** The bytes that all users together get while one of them does not read. */
const maxFanOutBytes = 100_000_000;
const messagesForSlowReader = 8;

const hasCrowd = ({ crowdPrograms, senders }: System) => crowdPrograms.length > 0 && senders.length > 0;

/** The first server of each program to which a crowd connects. */
function gateways(system: System) {
  const copies = system.crowdPrograms.flatMap(({ nodes }) => nodes);
  const isGateway = (name: string) =>
    system.profile.links.some((link) => link.includes(name) && link.some((end) => copies.includes(end)));
  const all = hasCrowd(system) ? system.servers().filter(({ name }) => isGateway(name)) : [];
  const firsts = all.filter((server) => server === all.find(({ program }) => program === server.program));
  return firsts.map((server) => ({ ...server, isRepeat: false }));
}

/** One receiver of each program. It is no copy, and so gets a machine of its own: the fault hits nobody else. */
function slowReaders(system: System) {
  const programs = hasCrowd(system) ? system.crowdPrograms.filter(({ isReliable }) => !isReliable) : [];
  return programs.flatMap(({ name: program, nodes, clients }) => {
    const receivers = system.profile.nodes.filter((node) => node.program === program && node.hasDelivered);
    const user = receivers.findLast(({ name }) => !nodes.includes(name))?.name ?? itemAt(clients, nodes.length);
    return receivers.length === 0 ? [] : { label: program, program, user };
  });
}

export const crowdSituations = [
  defineSituation({
    name: 'a-crowd-is-present',
    classes: [],
    hasCrowd: true,
    subjects: (system) => wholeSystemIf(hasCrowd(system)),
    script: (script, _, _parameters, { senders }) => script.talk(senders),
  }),

  defineSituation({
    name: 'a-crowd-reconnects-at-once',
    classes: ['disconnects'],
    hasCrowd: true,
    subjects: (system) => wholeSystemIf(hasCrowd(system) && system.crowdPrograms.some(({ isReliable }) => !isReliable)),
    script(script, _, { outageUs, reconnectUs, catchUpUs, settleUs }, system) {
      const { oneSender, crowdPrograms } = system;
      const programs = crowdPrograms.filter(({ isReliable }) => !isReliable);
      // A storm passes over a client that is away. So the senders are back early, and the crowd misses messages.
      for (const { client } of oneSender)
        if (programs.some(({ clients }) => clients.includes(client))) script.fault({ disconnect: client, for: 2_000 });
      script.wait(1_000);
      for (const { name } of programs) script.fault({ storm: name, for: outageUs + reconnectUs + settleUs });
      script.wait(outageUs / 2 + reconnectUs);
      script.talk(oneSender);
      script.wait(outageUs / 2);
      script.spread(oneSender, 2, 2 * (reconnectUs + catchUpUs));
    },
  }),

  defineSituation({
    name: 'crashes-under-a-crowd',
    classes: ['crashes'],
    hasCrowd: true,
    subjects: gateways,
    script(script, { name }, { messageUs, outageUs, restartUs }, { oneSender }) {
      script.send(oneSender);
      script.wait(messageUs / 2);
      script.fault({ crash: name, restart: outageUs });
      script.wait(outageUs / 2);
      script.spread(oneSender, 2, outageUs + restartUs);
    },
  }),

  defineSituation({
    name: 'one-of-a-crowd-stops-reading',
    classes: ['network'],
    hasCrowd: true,
    subjects: slowReaders,
    script(script, { user }, { largeBytes, longUs }, { oneSender, stated }) {
      const count = messagesForSlowReader;
      const sizeBytes = Math.min(largeBytes, Math.ceil(maxFanOutBytes / stated.clients / count));
      script.fault({ 'stop-reading': user, for: longUs });
      script.send(oneSender.slice(0, 1), { count, sizeBytes, everyUs: Math.min(longUs / 3, 3_000_000) / count });
    },
  }),
];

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
        if (programs.some(({ nodes }) => nodes.includes(client))) script.fault({ disconnect: client, for: 2_000 });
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
    subjects: (system) =>
      (hasCrowd(system) ? system.crowdPrograms : [])
        .filter(({ isReliable, nodes }) => !isReliable && nodes.some((name) => system.node(name)?.hasDelivered))
        // A user that is no copy gets a machine of its own, so the fault hits nobody else.
        .map(({ name, nodes, clients }) => ({ label: name, program: name, user: itemAt(clients, nodes.length) })),
    script(script, { user }, { largeBytes, longUs }, { oneSender, stated }) {
      const count = messagesForSlowReader;
      const sizeBytes = Math.min(largeBytes, Math.ceil(maxFanOutBytes / stated.clients / count));
      script.fault({ 'stop-reading': user, for: longUs });
      script.send(oneSender.slice(0, 1), { count, sizeBytes, everyUs: Math.min(longUs / 3, 3_000_000) / count });
    },
  }),
];

/** Situations of each link that the profile shows. */
import type { ProfiledNode } from '../profile.ts';
import { defineSituation } from './define.ts';
import { inTraffic } from './servers.ts';
import type { Subject, System } from './system.ts';

interface Link extends Subject {
  readonly from: ProfiledNode;
  readonly to: ProfiledNode;
  /** The nodes at both ends. A client may choose another copy in each run, so its link leads to all of them. */
  readonly ends: readonly [readonly string[], readonly string[]];
}

const maxLinksPerPair = 3;

/** Both directions of each link. Of the clients of a program, the first stands for all. */
function directedLinks(system: System): readonly Link[] {
  const { links } = system.profile;
  const nodes = system.profile.nodes.filter(({ isReliable }) => !isReliable);
  const isLinked = (one: string, other: string) => links.some((link) => link.includes(one) && link.includes(other));
  const pairs = nodes.flatMap((from) =>
    nodes
      .filter((to) => to !== from && isLinked(from.name, to.name))
      .map((to) => ({ from, to, programs: `${from.program} ${to.program}` })),
  );
  return pairs.flatMap((pair) => {
    const { from, to } = pair;
    const hasClient = from.isClient || to.isClient;
    const place = pairs.filter(({ programs }) => programs === pair.programs).indexOf(pair);
    if (place >= (hasClient ? 1 : maxLinksPerPair)) return [];
    const isWhole = (node: ProfiledNode) => hasClient && !node.isClient;
    const nameOf = (node: ProfiledNode) => (isWhole(node) ? node.program : node.name);
    const endOf = (node: ProfiledNode) => (isWhole(node) ? system.copiesOf(node.program) : [node.name]);
    const label = `${nameOf(from)}/${nameOf(to)}`;
    return { label, program: from.program, isRepeat: place > 0, from, to, ends: [endOf(from), endOf(to)] as const };
  });
}

function undirectedLinks(system: System): readonly Link[] {
  const placeOf = (node: ProfiledNode) => system.profile.nodes.indexOf(node);
  return directedLinks(system).filter(({ from, to }) => placeOf(from) < placeOf(to));
}

export const linkSituations = [
  defineSituation({
    name: 'link-is-cut',
    classes: ['network'],
    subjects: undirectedLinks,
    script(script, { ends }, parameters, system) {
      inTraffic({ partition: { between: ends }, for: parameters.longUs }, script, parameters, system);
    },
  }),

  defineSituation({
    name: 'link-fails-one-way',
    classes: ['network'],
    subjects: directedLinks,
    script(script, { ends: [from, to] }, parameters, system) {
      inTraffic({ partition: { from, to }, for: parameters.longUs }, script, parameters, system);
    },
  }),

  defineSituation({
    // Requests that have timed out arrive after all, together with their retries.
    name: 'link-stalls',
    classes: ['network'],
    subjects: undirectedLinks,
    script(script, { ends }, parameters, system) {
      inTraffic({ clog: { between: ends }, for: parameters.longUs / 2 }, script, parameters, system);
    },
  }),

  defineSituation({
    // A server must keep the messages that it could not pass on.
    name: 'is-deployed-while-a-peer-is-down',
    classes: ['deploys'],
    subjects: (system) =>
      directedLinks(system).filter(
        ({ from, to, isRepeat }) => !isRepeat && [from, to].every(({ name }) => system.serverNames.includes(name)),
      ),
    script(script, { from, to }, { count, outageUs, restartUs }, system) {
      script.talk(system.oneSender);
      script.fault({ deploy: to.name, restart: 5 * outageUs + restartUs });
      script.wait(outageUs);
      script.spread(system.oneSender, count, outageUs);
      script.wait(2 * outageUs);
      script.fault({ deploy: from.name, restart: outageUs });
    },
  }),
];

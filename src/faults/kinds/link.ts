/** Faults of links between nodes. They may overlap, and each ends on its own. */

import type { LinkFault } from '../../simulator/index.ts';
import { quantity, quantityRange } from '../../values/fields.ts';
import { eventSchema } from '../../values/targets.ts';
import { duration, formatDuration, fraction, type Range } from '../../values/units.ts';
import type { FaultContext } from '../context.ts';
import { idsOf } from '../control.ts';
import { canBeCutOff, cutDecisions, drawOtherSide, drawSide, linksOf, type OneWayLinks } from '../cuts.ts';
import { defineFault, durationKey, type Injection } from '../define.ts';

/** Shorter outages would end before any process notices them. */
const minLinkStateUs = 1_000;

export const linkFaults = [
  defineFault({
    verb: 'partition',
    takes: 'cut',
    summary: 'Nodes are cut off from others. Packets in flight still arrive.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'partition',
    keys: { for: linkDurationKey('200ms..2s', 'Time until the partition heals.') },
    decisions: [...cutDecisions, 'lasts'],
    inject(action, injection) {
      const { links } = injection.context.simulator;
      const cuts = linksOf(action.cut, injection).map((ends) => links.cut(...ends));
      return countAndEndLater(cuts, action, injection);
    },
  }),

  defineFault({
    verb: 'clog',
    takes: 'cut',
    summary: 'Packets on a link are held, and all arrive when the clog is released.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'clogs',
    keys: { for: linkDurationKey('200ms..2s', 'Time until all held packets are released at once.') },
    decisions: [...cutDecisions, 'lasts'],
    inject(action, injection) {
      const { links } = injection.context.simulator;
      const clogs = linksOf(action.cut, injection).map((ends) => links.clog(...ends));
      return countAndEndLater(clogs, action, injection);
    },
  }),

  defineFault({
    verb: 'hold',
    takes: 'cut',
    summary: 'Packets are held until a chosen event happens, or for a maximum time.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'clogs',
    keys: {
      'release-on': eventSchema.describe('The event that releases the held packets.'),
      for: linkDurationKey('1s..2s', 'Longest time to wait for the event.'),
    },
    decisions: [...cutDecisions, 'lasts'],
    inject({ verb, cut, 'release-on': event, for: durationUs }, injection) {
      const { context, draw } = injection;
      let clogs = linksOf(cut, injection).map((ends) => context.simulator.links.clog(...ends));
      if (clogs.length === 0) return false;
      const release = () => {
        endAll(clogs, context);
        clogs = [];
      };
      context.runAfter(draw.inRange('lasts', durationUs), release);
      context.runOnEvent(event, release);
      context.simulator.counters.count(verb);
      return true;
    },
  }),

  defineFault({
    verb: 'flap',
    takes: 'cut',
    summary: 'Links go down and up repeatedly.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'partition',
    keys: {
      down: linkDurationKey('20ms..100ms', 'Duration of each cut.'),
      up: linkDurationKey('20ms..100ms', 'Time between two cuts.'),
      for: linkDurationKey('500ms..2s', 'Time until the last cut ends.'),
    },
    decisions: [...cutDecisions, 'lasts', 'down #n', 'up #n'],
    inject({ verb, cut, down, up, for: durationUs }, injection) {
      const { context, draw } = injection;
      const { simulator } = context;
      const oneWayLinks = linksOf(cut, injection);
      if (oneWayLinks.length === 0) return false;
      const endUs = simulator.nowUs + draw.inRange('lasts', durationUs);
      const cutOnce = (nth: number) => {
        const cuts = oneWayLinks.map((ends) => simulator.links.cut(...ends));
        context.runAfter(Math.min(draw.inRange(`down #${nth}`, down), endUs - simulator.nowUs), () => {
          endAll(cuts, context);
          const upUs = draw.inRange(`up #${nth}`, up);
          if (simulator.nowUs + upUs < endUs) context.runAfter(upUs, () => cutOnce(nth + 1));
        });
      };
      cutOnce(1);
      simulator.counters.count(verb);
      return true;
    },
  }),

  defineFault({
    verb: 'grey',
    summary: 'The links of nodes are slow and lossy, not dead.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'grey-network',
    keys: {
      loss: quantity(fraction).prefault('20%').describe('Additional fraction of packets lost.'),
      delay: durationKey('10ms..100ms', 'Additional latency of each packet.'),
      for: durationKey('500ms..2s', 'Time until the links are normal.'),
    },
    decisions: ['lasts'],
    inject(action, injection) {
      const { target, loss: lossPpm, delay: delayUs } = action;
      const { links } = injection.context.simulator;
      const greyLinks = linksOf({ kind: 'isolate', target }, injection).map(([from, to]) =>
        links.grey(from, to, { lossPpm, delayUs }),
      );
      return countAndEndLater(greyLinks, action, injection);
    },
  }),

  // As in FoundationDB. Clogs begin in the first third of the time, and end in the last third.
  defineFault({
    verb: 'swizzle',
    summary: 'Each of the nodes is clogged with probability 1/2, one by one, and released in another order.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'clogs',
    keys: { for: linkDurationKey('500ms..2s', 'Time until the last node is released.') },
    decisions: ['clogs NODE', 'lasts', 'begins NODE', 'ends NODE'],
    beginsLater: true,
    inject({ verb, target, for: durationUs }, { context, draw, onBegin }) {
      const { links, counters } = context.simulator;
      const chosen = drawSide(target, draw).filter(({ name }) => draw.below(`clogs ${name}`, 2) !== 0);
      const third = { min: 0, max: Math.floor(draw.inRange('lasts', durationUs) / 3) };
      let clogCount = 0;
      for (const { id, name } of chosen) {
        const others = idsOf(drawOtherSide({ kind: 'all', role: 'node' }, [id], draw));
        const beginsUs = draw.inRange(`begins ${name}`, third);
        const endsUs = 2 * third.max + draw.inRange(`ends ${name}`, third);
        context.runAfter(beginsUs, () => {
          const clogs = [links.clog([id], others), links.clog(others, [id])];
          if (clogCount++ === 0) {
            counters.count(verb);
            onBegin();
          }
          context.runAfter(endsUs - beginsUs, () => endAll(clogs, context));
        });
      }
      return chosen.length > 0;
    },
  }),

  defineFault({
    verb: 'half-open',
    summary: 'The links of a client fail in one direction, chosen at random.',
    category: 'network',
    chaosClass: 'network',
    scenario: 'half-open',
    keys: { for: linkDurationKey('200ms..2s', 'Time until both directions work.') },
    decisions: ['direction NODE', 'lasts'],
    inject(action, injection) {
      const { context, draw } = injection;
      const clients = draw.nodes(
        action.target,
        (node) => node.spec.role === 'client' && canBeCutOff(action.target, node),
      );
      const servers = idsOf(draw.nodes({ kind: 'all', role: 'server' }));
      const cuts = clients
        .map(
          ({ id, name }): OneWayLinks => (draw.below(`direction ${name}`, 2) === 0 ? [[id], servers] : [servers, [id]]),
        )
        .map((ends) => context.simulator.links.cut(...ends));
      return countAndEndLater(cuts, action, injection);
    },
  }),
];

function linkDurationKey(defaultText: string, description: string) {
  return quantityRange(duration)
    .refine(
      ({ min }) => min >= minLinkStateUs,
      `expected at least ${formatDuration(minLinkStateUs)}, the shortest time that a link keeps its state`,
    )
    .prefault(defaultText)
    .describe(description);
}

/** False if the fault has hit no link. */
function countAndEndLater(
  begun: readonly LinkFault[],
  action: { readonly verb: string; readonly for: Range },
  { context, draw }: Injection,
): boolean {
  if (begun.length === 0) return false;
  context.runAfter(draw.inRange('lasts', action.for), () => endAll(begun, context));
  context.simulator.counters.count(action.verb);
  return true;
}

function endAll(begun: readonly LinkFault[], { simulator }: FaultContext): void {
  for (const linkFault of begun) simulator.links.end(linkFault);
}

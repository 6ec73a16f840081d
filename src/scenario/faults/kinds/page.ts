/**
 * Faults for clients that are web pages, such as a reload or a hidden tab. A page has at most one such fault at a time,
 * and a crash of the client ends the fault.
 */
import type { TabFault } from '../../../simulator/index.ts';
import type { Target } from '../../values/targets.ts';
import type { Range } from '../../values/units.ts';
import { type FaultTarget, isRunning } from '../control.ts';
import { perNode } from '../decisions.ts';
import { defineFault, durationKey, type InjectionContext } from '../define.ts';

interface PageAction {
  readonly verb: TabFault;
  readonly target: Target;
  readonly for?: Range;
}

const ofPage = {
  category: 'client',
  chaosClass: 'tabs',
  scenario: 'web-chat-tabs',
  onlyFor: { system: 'programs', remedy: 'use crash or pause' },
  inject,
} as const;

export const pageFaults = [
  defineFault({
    verb: 'reload',
    summary: 'The simulated user of a web page (definePage) reloads the page.',
    keys: {},
    decisions: [],
    ...ofPage,
  }),

  defineFault({
    verb: 'second-tab',
    summary:
      'The simulated user of a web page (definePage) opens a second tab and works in it. The first tab is hidden.',
    keys: { for: durationKey('1s..5s', 'Time until the user closes the second tab and returns to the first.') },
    decisions: ['lasts'],
    ...ofPage,
  }),

  defineFault({
    verb: 'hide-tab',
    summary: 'The simulated user of a web page (definePage) leaves the tab in the background, and types nothing.',
    keys: { for: durationKey('1s..15s', 'Time until the user returns.') },
    decisions: ['lasts'],
    ...ofPage,
  }),

  defineFault({
    verb: 'restart-browser',
    summary: 'The simulated user of a web page (definePage) quits the browser. The browser profile stays on the disk.',
    keys: { for: durationKey('1s..5s', 'Time until the user starts the browser again.') },
    decisions: ['lasts'],
    ...ofPage,
  }),
];

function isFreePage(node: FaultTarget): boolean {
  const { program } = node.spec;
  const isPage = program?.isRunning === true && program.handledRequests.has('tab');
  return isRunning(node) && isPage && node.tabFault === undefined;
}

function inject({ verb, target, for: lengthUs }: PageAction, { context, draw }: InjectionContext): boolean {
  const { tabs } = context.simulator;
  const nodes = draw.nodes(target, isFreePage);
  for (const node of nodes) {
    const { id, incarnation } = node;
    draw.expectCount(verb, id);
    tabs.begin(id, verb);
    if (lengthUs === undefined) continue;
    draw.endAfter(perNode('lasts', target, node), lengthUs, () => {
      if (node.incarnation === incarnation) tabs.end(id);
    });
  }
  return nodes.length > 0;
}

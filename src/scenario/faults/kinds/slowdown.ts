/** Faults that slow down running processes. Restarting the process ends the fault. */
import { quantityRange } from '../../values/fields.ts';
import type { Target } from '../../values/targets.ts';
import { duration, type Range } from '../../values/units.ts';
import { type FaultTarget, isRunning } from '../control.ts';
import { perNode } from '../decisions.ts';
import { defineFault, durationKey, type InjectionContext } from '../define.ts';
import type { IsEligible } from '../target-resolver.ts';

export const slowdownFaults = [
  defineFault({
    verb: 'slow',
    summary: 'A process takes extra time to handle each event, so events queue up.',
    category: 'node',
    chaosClass: 'clocks',
    scenario: 'slow-nodes',
    keys: {
      cost: quantityRange(duration)
        .refine(({ min }) => min > 0, 'expected at least 1us')
        .prefault('1ms..5ms')
        .describe('Time per handler.'),
      for: durationKey('200ms..2s', 'Time until normal speed.'),
    },
    decisions: ['cost', 'lasts'],
    inject: (action, injection) => slowDown(action, isRunning, injection),
  }),

  defineFault({
    verb: 'stop-reading',
    summary: 'A client receives no packets; its timers and requests continue.',
    category: 'client',
    chaosClass: 'network',
    scenario: 'slow-readers',
    keys: { for: durationKey('300ms..2s', 'Time until the client receives all queued packets at once.') },
    decisions: ['lasts'],
    inject: (action, injection) => slowDown(action, isRunningClient, injection),
  }),

  defineFault({
    verb: 'slow-handler',
    summary:
      'A client that uses defineClient receives messages, but delays reporting and acknowledging them. The rest of the client keeps running.',
    category: 'client',
    // The same class as the condition `holds-a-message`, through which generated tests use this fault.
    chaosClass: 'crashes',
    scenario: 'slow-job',
    needsTraffic: true,
    keys: { for: durationKey('1s..15s', 'Time until the client reports the delayed messages, in order.') },
    decisions: ['lasts'],
    onlyFor: { system: 'programs', remedy: 'use stop-reading' },
    inject: (action, injection) => slowDown(action, canHold, injection),
  }),
];

function isRunningClient(node: FaultTarget): boolean {
  return isRunning(node) && node.spec.role === 'client';
}

function canHold(node: FaultTarget): boolean {
  const { program } = node.spec;
  return isRunning(node) && program?.isRunning === true && program.handledRequests.has('hold');
}

type Slowdown = { readonly target: Target; readonly for: Range } & (
  | { readonly verb: 'stop-reading' | 'slow-handler' }
  | { readonly verb: 'slow'; readonly cost: Range }
);

function slowDown(action: Slowdown, isEligible: IsEligible, { context, draw }: InjectionContext): boolean {
  const { verb, target } = action;
  const { nodeControl } = context.simulator;
  const slowed = context.affectedBy(verb);
  const nodes = draw.nodes(target, (node) => isEligible(node) && slowed.get(node.id) !== node.incarnation);
  for (const node of nodes) {
    const { id, incarnation } = node;
    slowed.set(id, incarnation);
    if ('cost' in action) nodeControl.slowDown(id, verb, draw.inRange(perNode('cost', target, node), action.cost));
    else nodeControl.slowDown(id, verb);
    if (verb === 'slow-handler') draw.expectCount('held-message', id);
    draw.endAfter(perNode('lasts', target, node), action.for, () => {
      if (node.incarnation !== incarnation) return;
      slowed.delete(id);
      nodeControl.endSlowdown(id, verb);
    });
  }
  return nodes.length > 0;
}

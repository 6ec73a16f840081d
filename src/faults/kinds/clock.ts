/** Faults of clocks. A clock belongs to the machine, so the node's process need not run. */
import { keyword, quantityRange } from '../../values/fields.ts';
import type { Target } from '../../values/targets.ts';
import { fraction, maxDriftPpm, type Range } from '../../values/units.ts';
import type { FaultTarget } from '../control.ts';
import { type FaultDecisions, perNode } from '../decisions.ts';
import { defineFault, durationKey } from '../define.ts';

export const clockFaults = [
  defineFault({
    verb: 'clock-step',
    summary: "A node's wall clock jumps forward or back, permanently. The monotonic clock is not affected.",
    category: 'clock',
    chaosClass: 'clocks',
    scenario: 'wall-clocks',
    keys: {
      by: durationKey('1s..1m', 'Size of the jump.'),
      direction: keyword(['forward', 'back', 'either']).prefault('either').describe('Direction.'),
    },
    decisions: ['direction', 'by'],
    inject(action, { context, draw }) {
      const nodes = draw.nodes(action.target, ({ retired }) => !retired);
      for (const node of nodes) context.simulator.clocks.step(node.id, drawChange(action, node, draw));
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'clock-freeze',
    summary: 'One clock of a node stops for a while.',
    category: 'clock',
    chaosClass: 'clocks',
    scenario: 'clock-speed',
    keys: {
      clock: keyword(['wall', 'monotonic'])
        .prefault('wall')
        .describe('Which clock. While the monotonic clock is stopped, no timer fires.'),
      for: durationKey('200ms..2s', 'Time until it continues from where it stopped.'),
    },
    decisions: ['lasts'],
    inject({ target, clock, for: durationUs }, { context, draw }) {
      const { clocks } = context.simulator;
      const frozen = context.affectedBy(`clock-freeze ${clock}`);
      const nodes = draw.nodes(target, ({ id, retired }) => !retired && !frozen.has(id));
      for (const node of nodes) {
        clocks.freeze(node.id, clock);
        frozen.set(node.id, node.incarnation);
        context.runAfter(draw.inRange(perNode('lasts', target, node), durationUs), () => {
          frozen.delete(node.id);
          clocks.unfreeze(node.id, clock);
        });
      }
      return nodes.length > 0;
    },
  }),

  defineFault({
    verb: 'clock-rate',
    summary: 'Both clocks of a node, and its timers, run fast or slow for a while.',
    category: 'clock',
    chaosClass: 'clocks',
    scenario: 'clock-speed',
    keys: {
      by: quantityRange(fraction)
        .refine(({ max }) => max <= maxDriftPpm, 'a clock runs fast or slow by at most 40%')
        .prefault('1%..10%')
        .describe('Change of the rate, in addition to its drift. At most 40%.'),
      direction: keyword(['fast', 'slow', 'either']).prefault('either').describe('Direction.'),
      for: durationKey('500ms..3s', 'Time until the normal rate.'),
    },
    decisions: ['direction', 'by', 'lasts'],
    inject(action, { context, draw }) {
      const { clocks } = context.simulator;
      const changed = context.affectedBy('clock-rate');
      const nodes = draw.nodes(action.target, ({ id, retired }) => !retired && !changed.has(id));
      for (const node of nodes) {
        clocks.setDrift(node.id, drawChange(action, node, draw));
        changed.set(node.id, node.incarnation);
        context.runAfter(draw.inRange(perNode('lasts', action.target, node), action.for), () => {
          changed.delete(node.id);
          clocks.setDrift(node.id, 0);
        });
      }
      return nodes.length > 0;
    },
  }),
];

interface ClockChange {
  readonly target: Target;
  readonly by: Range;
  readonly direction: 'forward' | 'back' | 'fast' | 'slow' | 'either';
}

/** Negative if the clock goes back or runs slow. */
function drawChange({ target, by, direction }: ClockChange, node: FaultTarget, draw: FaultDecisions): number {
  const isNegative =
    direction === 'either'
      ? draw.below(perNode('direction', target, node), 2) === 0
      : direction === 'back' || direction === 'slow';
  const amount = draw.inRange(perNode('by', target, node), by);
  return isNegative ? -amount : amount;
}

/** Clock faults. A clock belongs to the machine, so these faults also work while the node's process is down. */
import { keyword } from '../../values/fields.ts';
import type { Target } from '../../values/targets.ts';
import type { Range } from '../../values/units.ts';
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
      for (const node of nodes) context.simulator.clocks.step(node.id, drawStep(action, node, draw));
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
        .describe('The clock that stops. While the monotonic clock is stopped, no timer fires.'),
      for: durationKey('200ms..2s', 'Time until the clock resumes from where it stopped.'),
    },
    decisions: ['lasts'],
    inject({ target, clock, for: durationUs }, { context, draw }) {
      const { clocks } = context.simulator;
      const frozen = context.affectedBy(`clock-freeze ${clock}`);
      const nodes = draw.nodes(target, ({ id, retired }) => !retired && !frozen.has(id));
      for (const node of nodes) {
        clocks.freeze(node.id, clock);
        frozen.set(node.id, node.incarnation);
        draw.endAfter(perNode('lasts', target, node), durationUs, () => {
          frozen.delete(node.id);
          clocks.unfreeze(node.id, clock);
        });
      }
      return nodes.length > 0;
    },
  }),
];

interface ClockStep {
  readonly target: Target;
  readonly by: Range;
  readonly direction: 'forward' | 'back' | 'either';
}

/** Draws the size of a clock jump in microseconds. It is negative if the clock jumps back. */
function drawStep({ target, by, direction }: ClockStep, node: FaultTarget, draw: FaultDecisions): number {
  const isNegative =
    direction === 'either' ? draw.below(perNode('direction', target, node), 2) === 0 : direction === 'back';
  const amount = draw.inRange(perNode('by', target, node), by);
  return isNegative ? -amount : amount;
}

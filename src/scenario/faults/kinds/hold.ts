/** A hold has the form of a fault, so that it replays and shrinks like one. But it has no class, and is not counted. */
import { stepKinds } from '../../../simulator/index.ts';
import { count, keyword, quantity, quantityRange } from '../../values/fields.ts';
import { duration } from '../../values/units.ts';
import { defineFault } from '../define.ts';

/** A longer delay is no longer one that a healthy machine has. */
export const maxHoldUs = 1_000_000;

export const maxStepNumber = 1_000_000;

export const hold = defineFault({
  verb: 'hold',
  summary: 'One step of a program is delayed, while all else goes on. That is no fault, and excuses no loss.',
  category: 'node',
  scenario: 'held-join',
  onlyFor: { system: 'programs', remedy: 'use `clog` with `packets`' },
  isCounted: false,
  hasFixedLength: true,
  keys: {
    'waits-for': keyword(stepKinds)
      .prefault('connection')
      .describe(`The kind of step: ${stepKinds.join(', ')}.`),
    step: count(1, maxStepNumber)
      .prefault(1)
      .describe('Which step of that kind is held, counted over all nodes of the target.'),
    within: quantity(duration).prefault('10s').describe('Nothing is held if the step has not come within this time.'),
    for: quantityRange(duration)
      .refine(
        ({ min, max }) => min > 0 && max <= maxHoldUs,
        'expected from 1us to 1s; a longer delay is a `clog` or a `pause`',
      )
      .prefault('100ms')
      .describe('Length of the delay.'),
  },
  decisions: ['lasts'],
  inject(action, { context, draw }) {
    const forUs = draw.inRange('lasts', action.for);
    const nodes = action.target.kind === 'it' ? draw.nodes(action.target) : undefined;
    let hasBegun = false;
    context.simulator.holds.arm({
      kind: action['waits-for'],
      isAt: (node) => nodes?.some(({ id }) => id === node) ?? context.targets.matchesTarget(action.target, node),
      nth: action.step,
      forUs,
      withinUs: action.within,
      onHeld: () => {
        hasBegun = true;
        context.runAfter(forUs, () => {});
      },
    });
    draw.expectEffect(() => hasBegun);
    return true;
  },
});

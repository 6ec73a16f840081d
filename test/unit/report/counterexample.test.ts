import { expect, it } from 'vitest';
import { colorsAt } from '../../../src/report/index.ts';
import { counterexampleSection } from '../../../src/report/violation.ts';

const elements = [
  { kind: 'fault', description: 'db crashes' },
  { kind: 'random', description: 'one delay' },
  { kind: 'random', description: 'another delay' },
] as const;

function linesOf(scenario: Readonly<Record<string, unknown>>): readonly string[] {
  const counterexample = { elements, sizeBeforeShrinking: 9, runs: 50, isMinimal: true };
  return counterexampleSection({ scenario, counterexample }, colorsAt(0)).map((line) => line.slice(14));
}

it('the random choices of programs count as one element, before shrinking and after it', () => {
  expect(linesOf({ programs: {} })).toEqual([
    'from 9 elements to 2, and each one is needed',
    'db crashes',
    'this timing:',
    '  one delay',
    '  another delay',
  ]);
});

it('each random choice of a protocol is an element', () => {
  expect(linesOf({})[0]).toBe('from 9 elements to 3, and each one is needed');
});

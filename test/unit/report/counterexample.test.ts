import { expect, it } from 'vitest';
import { colorsAt } from '../../../src/report/index.ts';
import { counterexampleSection } from '../../../src/report/violation.ts';

const elements = [
  { kind: 'fault', description: 'db crashes' },
  { kind: 'random', description: 'one delay' },
  { kind: 'random', description: 'another delay' },
] as const;

function linesOf(counted: { readonly size?: number }): readonly string[] {
  const counterexample = { elements, ...counted, sizeBeforeShrinking: 9, runs: 50, isMinimal: true };
  return counterexampleSection({ counterexample }, colorsAt(0)).map((line) => line.slice(14));
}

it('random choices that count as one element are listed as its parts', () => {
  expect(linesOf({ size: 2 })).toEqual([
    'from 9 elements to 2, and each one is needed',
    'db crashes',
    'this timing:',
    '  one delay',
    '  another delay',
  ]);
});

it('otherwise each random choice is an element', () => {
  expect(linesOf({})[0]).toBe('from 9 elements to 3, and each one is needed');
});

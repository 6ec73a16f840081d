/** Each mutant is caught in its pinned scenario and seed. `mutants.slow.test.ts` has the controls. */
import { expect, it } from 'vitest';
import { run, violatedPropertiesOf } from '../../src/run/index.ts';
import { mutants, pinnedRun, pins } from '../support/mutants.ts';

it('every mutant has a pin, and every pin a mutant', () => {
  expect(Object.keys(pins).sort()).toEqual(mutants.map(({ protocol, name }) => `${protocol.name} ${name}`).sort());
});

it.each(mutants)('$protocol.name with $name is caught by a property that it breaks', ({ protocol, name, mutant }) => {
  const { pin, options } = pinnedRun(protocol, name);
  const result = run({ ...options, mutant: name });
  // A run that only hangs proves nothing about a safety property.
  expect(result.verdict).toBe(pin.by === 'liveness' ? 'stuck' : 'violated');
  expect(violatedPropertiesOf(result).filter((property) => mutant.breaks.includes(property))).toContain(pin.by);
});

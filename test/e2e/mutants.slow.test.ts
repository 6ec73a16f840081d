/**
 * Each mutant is caught within a bound of seeds, also in the exported history. As controls, the same seed holds without
 * the bug or the fault.
 */
import { expect, it } from 'vitest';
import { run, violatedPropertiesOf } from '../../src/run/index.ts';
import { expectSameFindings } from '../support/exported-history.ts';
import { aimOf, aims, catchMutant, mutants } from '../support/mutants.ts';

it('every mutant has an aimed scenario, and every aimed scenario a mutant', () => {
  expect(Object.keys(aims).sort()).toEqual(mutants.map(({ protocol, name }) => `${protocol.name} ${name}`).sort());
});

it.each(mutants)('$protocol.name with $name is caught by a property that it breaks', ({ protocol, name, mutant }) => {
  const { by, without } = aimOf(protocol, name);
  expect(mutant.breaks).toContain(by);
  const { seed, options } = catchMutant(protocol, name);
  expectSameFindings({ ...options, mutant: name, keepGoing: false });
  expect(violatedPropertiesOf(run(options)), `seed ${seed} without the bug`).toEqual([]);
  if (without === undefined) return;
  const withoutFault = run({ ...options, scenario: without(options.scenario), mutant: name });
  expect(violatedPropertiesOf(withoutFault), `seed ${seed} without the fault`).toEqual([]);
});

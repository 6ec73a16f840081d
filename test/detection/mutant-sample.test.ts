import { expect, it } from 'vitest';
import { isInSample, testMutants } from '../support/mutant-suite.ts';
import { aims, mutants } from '../support/mutants.ts';

it('every mutant has an aimed scenario, and every aimed scenario a mutant', () => {
  expect(Object.keys(aims).sort()).toEqual(mutants.map(({ protocol, name }) => `${protocol.name} ${name}`).sort());
});

testMutants(mutants.filter(isInSample));

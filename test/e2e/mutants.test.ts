/**
 * Mutants are caught in their pinned scenario and seed by a property that they break. `npm run test:all` also
 * checks that the correct protocol holds there, and that a mutant which needs a certain fault holds without it.
 */
import { describe, expect, it } from 'vitest';
import { run, scheduleOfSeed } from '../../src/index.ts';
import { violatedPropertiesOf } from '../../src/run/index.ts';
import { mutants, pins } from '../support/mutants.ts';
import { testsAll } from '../support/runs.ts';
import { shipped } from '../support/shipped.ts';

/** Under `npm test` every sixth mutant has to do. */
const tested = mutants.filter((_, index) => testsAll || index % 6 === 0);

it('has a pin for every mutant', () => {
  expect(mutants.map(({ protocol, name }) => `${protocol.name} ${name}`).filter((key) => !(key in pins))).toEqual([]);
});

describe.each(tested)('$protocol.name with $name', ({ protocol, name, mutant }) => {
  const pin = pins[`${protocol.name} ${name}`];

  it('is caught by what it breaks', () => {
    if (pin === undefined) expect.fail('it has no pin');
    expect(mutant.breaks).toContain(pin.by);
    const options = { scenario: shipped(pin.in, pin.set), protocol, schedule: scheduleOfSeed(String(pin.seed)) };
    expect(violatedPropertiesOf(run({ ...options, mutant: name }))).toContain(pin.by);
  });

  it.runIf(testsAll)('holds there without the bug', () => {
    if (pin === undefined) expect.fail('it has no pin');
    const schedule = scheduleOfSeed(String(pin.seed));
    expect(violatedPropertiesOf(run({ scenario: shipped(pin.in, pin.set), protocol, schedule }))).toEqual([]);
  });
});

describe.each(tested.filter(({ protocol, name }) => pins[`${protocol.name} ${name}`]?.without !== undefined))(
  '$protocol.name with $name',
  ({ protocol, name }) => {
    it.runIf(testsAll)('holds there without the fault', () => {
      const pin = pins[`${protocol.name} ${name}`];
      const scenario = pin?.without?.(shipped(pin.in, pin.set));
      if (pin === undefined || scenario === undefined) expect.fail('it has no pin');
      const options = { scenario, protocol, schedule: scheduleOfSeed(String(pin.seed)), mutant: name };
      expect(violatedPropertiesOf(run(options))).toEqual([]);
    });
  },
);

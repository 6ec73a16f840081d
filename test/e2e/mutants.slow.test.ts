/** Each mutant is caught in its pinned scenario and seed. As controls, that run holds without the bug or the fault. */
import { describe, expect, it } from 'vitest';
import { run, violatedPropertiesOf } from '../../src/run/index.ts';
import { mutants, pinnedRun, pins } from '../support/mutants.ts';

it('every mutant has a pin, and every pin a mutant', () => {
  expect(Object.keys(pins).sort()).toEqual(mutants.map(({ protocol, name }) => `${protocol.name} ${name}`).sort());
});

describe.each(mutants)('$protocol.name with $name', ({ protocol, name, mutant }) => {
  const { pin, options } = pinnedRun(protocol, name);
  const { without } = pin;

  it('is caught by a property that it breaks', () => {
    const result = run({ ...options, mutant: name });
    // A run that only hangs proves nothing about a safety property.
    expect(result.verdict).toBe(pin.by === 'liveness' ? 'stuck' : 'violated');
    expect(violatedPropertiesOf(result).filter((property) => mutant.breaks.includes(property))).toContain(pin.by);
  });

  it('holds without the bug', () => {
    expect(violatedPropertiesOf(run(options))).toEqual([]);
  });

  if (without === undefined) return;
  it('holds without the fault', () => {
    expect(violatedPropertiesOf(run({ ...options, scenario: without(options.scenario), mutant: name }))).toEqual([]);
  });
});

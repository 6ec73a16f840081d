/** The controls of `mutants.test.ts`: the pinned run holds without the bug, and without the fault that the bug needs. */
import { describe, expect, it } from 'vitest';
import { run, violatedPropertiesOf } from '../../src/run/index.ts';
import { mutants, pinnedRun } from '../support/mutants.ts';

describe.each(mutants)('$protocol.name with $name', ({ protocol, name }) => {
  const { pin, options } = pinnedRun(protocol, name);
  const { without } = pin;

  it('holds without the bug', () => {
    expect(violatedPropertiesOf(run(options))).toEqual([]);
  });

  if (without === undefined) return;
  it('holds without the fault', () => {
    expect(violatedPropertiesOf(run({ ...options, scenario: without(options.scenario), mutant: name }))).toEqual([]);
  });
});

/**
 * Each mutant is caught within a bound of seeds, also in the exported history. As controls, the same seed passes without
 * the bug or the fault.
 */

import { expect, it } from 'vitest';
import { caseOf } from '../../src/scenario/index.ts';
import { expectSameFindings } from './exported-history.ts';
import { aimOf, catchMutant, type mutants } from './mutants.ts';
import { violatedPropertiesOf } from './results.ts';
import { run } from './run.ts';

/** The mutants of `npm test`. Together they break each of the four guarantees, and liveness. */
const sample = ['ack-before-sync', 'late-page-follows', 'applies-repeats', 'short-page-is-end', 'waits-for-everyone'];

export function isInSample({ name }: { readonly name: string }): boolean {
  return sample.includes(name);
}

export function testMutants(chosen: typeof mutants): void {
  it.each(chosen)('$protocol.name with $name is caught by a property that it breaks', ({ protocol, name, mutant }) => {
    const { by, without } = aimOf(protocol, name);
    expect(mutant.breaks).toContain(by);
    const { seed, options } = catchMutant(protocol, name);
    const system = { ...options.system, mutant: name };
    expectSameFindings({ ...options, system });
    expect(violatedPropertiesOf(run(options)), `seed ${seed} without the bug`).toEqual([]);
    if (without === undefined) return;
    const withoutFault = run({ system, case: caseOf(without(system.scenario), seed) });
    expect(violatedPropertiesOf(withoutFault), `seed ${seed} without the fault`).toEqual([]);
  });
}

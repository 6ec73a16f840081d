import { describe, expect, it } from 'vitest';
import { shrink } from '../../../../src/failures/shrink/index.ts';
import { prepareWith } from '../../../../src/scenario/loader/prepare.ts';
import { explain } from '../../../../src/search/explain/index.ts';
import { failing, forgets } from '../../../support/failures.ts';

const found = failing(forgets, '1');
const shrunk = shrink(found.prepared, found.failure);
if (shrunk === undefined) throw new Error('it can be shrunk');
const prepared = prepareWith(found.prepared, shrunk.scenario);
if (prepared === undefined) throw new Error('its scenario is one');

describe('an explanation', () => {
  const explanation = explain(prepared, shrunk);

  it('compares the failing run with one that holds', () => {
    const { contrast } = explanation ?? {};
    expect(contrast).toMatchObject({ kind: 'fault', element: expect.stringMatching(/never takes effect$/) });
    expect(contrast?.rows.at(-1)).toMatchObject({ atUs: shrunk.violation.atUs, failing: { mark: 'violation' } });
  });

  it('shrinks a failure that was not shrunk', () => {
    const { counterexample: _, ...bare } = shrunk;
    const told = explain(prepared, bare);
    expect(told).toMatchObject({ wasShrunkFirst: true });
    expect(told?.failure.counterexample?.elements).toHaveLength(4);
    expect(explanation?.wasShrunkFirst).toBe(false);
  });

  it('is undefined if the run does not fail any more', () => {
    const { protocol } = prepared;
    const mended = { ...prepared, mutant: undefined, scenario: { ...prepared.scenario, mutant: undefined } };
    expect(protocol.mutants).toBeDefined();
    expect(explain(mended, shrunk)).toBeUndefined();
    const { counterexample: _, ...bare } = shrunk;
    expect(explain(mended, bare)).toBeUndefined();
  });
});

/**
 * The properties and the oracle agree on random histories, valid ones and ones with a mutation.
 */
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { commonProperties } from '../../../src/checker/index.ts';
import { runs } from '../runs.ts';
import { compare, describeDisagreement } from './agreement.ts';
import { cases, sample, validCases } from './cases.ts';
import { Choices } from './choices.ts';
import { mutations } from './mutations.ts';
import { contractViolations } from './oracle.ts';

describe('the properties and the oracle', () => {
  it('agree on every history, property by property', () => {
    fc.assert(
      fc.property(cases, ({ history, mutation }) => {
        const { oracle, disagreements } = compare(history, commonProperties);
        if (mutation === undefined) expect([...oracle.values()].flat()).toEqual([]);
        const [disagreement] = disagreements;
        if (disagreement !== undefined) throw new Error(describeDisagreement(disagreement));
      }),
      { numRuns: runs(10_000), seed: 1 },
    );
  });
});

describe('the mutation', () => {
  const found = [...sample(validCases, 400)];

  it.each(mutations)('"$name" breaks $breaks in some history', ({ apply, breaks }) => {
    const isCaught = found.some(({ valid, choices }) => {
      const history = apply(valid, new Choices(choices));
      return history !== undefined && contractViolations(history).has(breaks);
    });
    expect(isCaught).toBe(true);
  });
});

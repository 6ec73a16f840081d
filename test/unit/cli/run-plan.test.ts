import { describe, expect, it } from 'vitest';
import { InputError } from '../../../src/api/inputs.ts';
import { batchSeeds } from '../../../src/cli/run-plan.ts';

describe('the seeds of a batch', () => {
  it.each([
    ["the scenario's own", undefined, undefined, ['own']],
    ['the one that is given', '7', undefined, ['7']],
    ['that of a large world', '6-members-70-no-faults', undefined, ['6-members-70-no-faults']],
    ['from 1 on', undefined, '3', ['1', '2', '3']],
    ['from the given one on', '41', '2', ['41', '42']],
  ])('are %s', (_, start, count, seeds) => {
    expect(batchSeeds('own', start, count)).toEqual(seeds);
  });

  it.each(['0', '-1', '1.5', 'many', '', '1000001', '1e3'])('are not %j', (count) => {
    expect(() => batchSeeds('own', undefined, count)).toThrow(InputError);
  });

  it.each(['abc', '6-member-70', '0', '-1', '1e3', ''])('do not begin with %j, as in tutti explore', (start) => {
    expect(() => batchSeeds('own', start, undefined)).toThrow('expected a number from 1 to');
  });
});

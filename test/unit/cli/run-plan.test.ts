import { describe, expect, it } from 'vitest';
import { InputError } from '../../../src/api/inputs.ts';
import { batchSeeds } from '../../../src/cli/run-plan.ts';

describe('the seeds of a batch', () => {
  it.each([
    ["the scenario's own", undefined, undefined, ['own']],
    ['the one that is given, as text', '007', undefined, ['007']],
    ['from 1 on', undefined, '3', ['1', '2', '3']],
    ['from the given one on', '41', '2', ['41', '42']],
    ['from 0 on', '0', '2', ['0', '1']],
    ['one, whatever it is', 'abc', '1', ['abc']],
  ])('are %s', (_, start, count, seeds) => {
    expect(batchSeeds('own', start, count)).toEqual(seeds);
  });

  it.each(['0', '-1', '1.5', 'many', '', '1000001', '1e3'])('are not %j', (count) => {
    expect(() => batchSeeds('own', undefined, count)).toThrow(InputError);
  });

  it.each(['abc', '007', '-1', '1e3'])('cannot be counted up from %j', (start) => {
    expect(() => batchSeeds('own', start, '2')).toThrow('cannot count up from');
  });

  it.each(['', 'two\nlines'])('begin with no %j', (start) => {
    expect(() => batchSeeds('own', start, undefined)).toThrow('expected a seed: any text of one line');
  });
});

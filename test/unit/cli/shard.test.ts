import { describe, expect, it } from 'vitest';
import { missingShardVariable, readShardOption } from '../../../src/cli/reporters.ts';

describe('a shard', () => {
  it.each<readonly [Record<string, string>, number, number, string]>([
    [{ TUTTI_SHARD: '2/4' }, 2, 4, 'TUTTI_SHARD'],
    [{ JOB_COMPLETION_INDEX: '0', TUTTI_SHARDS: '8' }, 1, 8, 'JOB_COMPLETION_INDEX and TUTTI_SHARDS'],
  ])('is read from the variables of a batch system: %o', (environment, index, of, from) => {
    expect(readShardOption(undefined, environment)).toEqual({ shard: { index, of }, from });
  });

  it('of --shard takes precedence over the environment', () => {
    expect(readShardOption('1/3', { TUTTI_SHARD: '2/4' })).toEqual({ shard: { index: 1, of: 3 }, from: '--shard' });
    expect(readShardOption(undefined, {})).toBeUndefined();
    expect(readShardOption(undefined, { TUTTI_SHARD: '' })).toBeUndefined();
  });

  it.each([
    ['5/4', 'there is no shard 5/4'],
    ['0/4', 'there is no shard 0/4'],
    ['1/0', 'there is no shard 1/0'],
    ['2', 'expected a shard such as 2/4, found "2"'],
    ['a/b', 'expected a shard such as 2/4, found "a/b"'],
  ])('is not %s', (text, message) => {
    expect(() => readShardOption(text, {})).toThrow(message);
    expect(() => readShardOption(undefined, { TUTTI_SHARD: text })).toThrow(message);
  });

  it('needs the number of shards; without it, everything runs, with a warning', () => {
    expect(readShardOption(undefined, { JOB_COMPLETION_INDEX: '2' })).toBeUndefined();
    expect(missingShardVariable({ JOB_COMPLETION_INDEX: '2' })).toBe(
      'JOB_COMPLETION_INDEX is set but TUTTI_SHARDS is not, so this machine runs all seeds; set TUTTI_SHARDS',
    );
    expect(missingShardVariable({})).toBeUndefined();
  });
});

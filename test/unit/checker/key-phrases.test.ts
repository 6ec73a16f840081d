import { expect, it } from 'vitest';
import { describeKey } from '../../../src/checker/key-phrases.ts';

it('names no fresh client, because the key also covers a member that sees the same as the final read', () => {
  for (const check of ['delivered-twice', 'undelivered', 'lost'])
    expect(describeKey({ check, at: 'fresh-client' })).not.toContain('fresh');
});

it('claims no reconnect, because a connection may survive an outage', () => {
  expect(describeKey({ check: 'undelivered', at: 'reconnected-client' })).not.toContain('reconnect');
});

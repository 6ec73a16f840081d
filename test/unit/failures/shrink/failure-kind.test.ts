import { expect, it } from 'vitest';
import type { FailureViolation } from '../../../../src/failures/failure.ts';
import { kindOfFailure } from '../../../../src/failures/shrink/failure-kind.ts';

const threw: FailureViolation = {
  property: 'contract',
  rule: 'contract/threw',
  signature: 'contract/threw',
  description: '',
  event: 1,
  atUs: 1,
  nodes: ['s1r2'],
  role: 'replica',
  error: 'Error: entries 4, 5 and c1-7 are gone',
  where: 'log.ts:12:5',
};

it('is the same for other nodes, numbers, messages and descriptions', () => {
  const other = { ...threw, nodes: ['s2r1'], error: 'Error: entries 11 and c2-1 are gone', description: 'other words' };
  expect(kindOfFailure(other)).toBe(kindOfFailure(threw));
});

it.each<Partial<FailureViolation>>([
  { error: 'Error: no term 4' },
  { where: 'log.ts:9:5' },
  { role: 'client' },
  { kind: 'lost' },
])('differs with %o', (change) => {
  expect(kindOfFailure({ ...threw, ...change })).not.toBe(kindOfFailure(threw));
});

it('tells a skip from a missing end', () => {
  const missing = { ...threw, kind: 'not-delivered', messageId: 'c1-1' } as const;
  expect(kindOfFailure({ ...missing, related: 'c1-2' })).not.toBe(kindOfFailure(missing));
});

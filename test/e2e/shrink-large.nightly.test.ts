import { expect, it } from 'vitest';
import type { Failure } from '../../src/api/index.ts';
import { shrink } from '../../src/search/failures/shrink/index.ts';
import { prepareWith } from '../../src/search/load/prepare.ts';
import { scheduleOfSeed } from '../../src/simulator/random/index.ts';
import { failing, forgets, preparedOf } from '../support/failures.ts';
import { expectMinimal } from '../support/minimality.ts';

it('a failure in an election among thousands of events shrinks to a minimal one', () => {
  expectMinimal('leader-isolated', 'state-kept-over-election', '2', 6);
});

it('a shrunk failure has a few clients even if the original has a hundred thousand', () => {
  const prepared = preparedOf('room-100k', { mutant: 'drop-when-full', set: ['settings.window=64'] });
  // As it is found there, which takes a minute; it is not run again.
  const { failure } = failing(forgets, '1');
  const { related: _, ...overwritten } = failure.violation;
  const kind = {
    check: 'undelivered',
    key: { name: 'not-delivered' },
    kind: 'not-delivered',
    faults: ['network', 'crashes'],
  } as const;
  const violation = { ...overwritten, ...kind, event: 5_000_000 };
  const small = shrink(prepared, {
    ...failure,
    schedule: scheduleOfSeed('1'),
    violation,
    events: violation.event,
  }) as Failure;
  expect(small.violation.key).toEqual(violation.key);
  expect(prepareWith(prepared, small.scenario)?.scenario.topology.clients).toBeLessThanOrEqual(3);
  expect(small.counterexample?.isMinimal).toBe(true);
  expect(small.counterexample?.size ?? small.counterexample?.elements.length).toBeLessThanOrEqual(12);
});

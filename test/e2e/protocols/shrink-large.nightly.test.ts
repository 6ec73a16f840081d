import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Failure } from '../../../src/api/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { shrink } from '../../../src/search/failures/shrink/index.ts';
import { Deadline } from '../../../src/search/load/deadline.ts';
import type { PreparedScenario } from '../../../src/search/load/prepare.ts';
import { failing, forgets, preparedOf, prepareText } from '../../support/failures.ts';
import { expectMinimal } from '../../support/minimality.ts';
import { shippedFile } from '../../support/shipped.ts';

it('a failure in an election among thousands of events shrinks to a minimal one', () => {
  expectMinimal('leader-isolated', 'state-kept-over-election', '2', 6);
});

const mutant = 'drop-when-full';

/** The failure as it is found among a hundred thousand clients. That takes a minute, so it is not run again. */
function hugeFailure({ scenario }: PreparedScenario): Failure {
  const { failure } = failing(forgets, '1');
  const { related: _, ...overwritten } = failure.finding;
  const kind = {
    check: 'undelivered',
    key: { name: 'not-delivered' },
    kind: 'not-delivered',
    faults: ['network', 'crashes'],
  } as const;
  const finding = { ...overwritten, ...kind, event: 5_000_000 };
  return { ...failure, case: caseOf(scenario, '1'), finding, events: finding.event };
}

it('a shrunk failure has a few clients even if the original has a hundred thousand', () => {
  const file = shippedFile('raft-100k');
  // The default window is twice as large, so it takes twice as many messages.
  const text = readFileSync(file, 'utf8').replace(', window: 64', '');
  const { prepared } = prepareText({ file, text }, { mutant, set: ['workload.broadcasts=200'] });
  const small = shrink(prepared, hugeFailure(prepared)) as Failure;
  expect(small.finding.key).toEqual({ name: 'not-delivered' });
  expect(small.case.topology.clients).toBeLessThanOrEqual(3);
  expect(small.counterexample?.isMinimal).toBe(true);
  expect(small.counterexample?.size ?? small.counterexample?.elements.length).toBeLessThanOrEqual(12);
});

it('a huge cluster shrinks with the window that its scenario states', () => {
  const prepared = preparedOf('raft-100k', { mutant });
  const deadline = new Deadline();
  const small = shrink(prepared, hugeFailure(prepared), { deadline, progress: () => deadline.endNow() }) as Failure;
  expect(small.case.topology.clients).toBeLessThan(50);
  expect(small.case.settings).not.toHaveProperty('window');
});

import { expect, it } from 'vitest';
import type { FindingKey } from '../../../src/contract/finding-key.ts';
import { usualFixOf } from '../../../src/report/usual-fix.ts';

const loss = { key: { check: 'lost', at: 'fresh-client' }, faults: ['crashes'] } as const;

it.each([
  ['retried', 'retry-with-an-id'],
  ['sent-again', 'catch-up-by-cursor'],
])('a duplicate after a reconnect with the step %s links to %s', (step, anchor) => {
  const key = { check: 'delivered-twice', at: 'reconnected-client' } as const;
  const explanation = { text: '', difference: { step, program: 'server' } };
  expect(usualFixOf({ key, explanation, faults: [] }, {})?.link).toContain(`#${anchor}`);
});

it('a loss gets a hint, unless it needs no fault or replicas are in conflict', () => {
  expect(usualFixOf(loss, {})?.text).toBe('hint: the usual fix is to store before acknowledging');
  expect(usualFixOf({ ...loss, faults: [] }, {})).toBeUndefined();
  expect(usualFixOf(loss, { stateTable: { nodes: [], messages: [], fields: [], rows: [] } })).toBeUndefined();
});

it.each<FindingKey>([
  { check: 'stuck' },
  { check: 'never-broadcast' },
  { check: 'lost', acknowledged: false },
  { check: 'lost', at: 'one-instance' },
  { check: 'undelivered', at: 'connected-client' },
])('no pattern fits %j', (key) => {
  expect(usualFixOf({ key, faults: ['crashes'] }, {})).toBeUndefined();
});

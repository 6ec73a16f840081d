import { expect, it } from 'vitest';
import { usualFixOf } from '../../../src/report/usual-fix.ts';

const loss = { check: 'acknowledged-lost', faults: ['crashes'] } as const;

it('a duplicate after a retry links to its pattern', () => {
  const explanation = { text: '', difference: { step: 'retried', program: 'server' } };
  expect(usualFixOf({ check: 'delivered-twice', explanation, faults: [] }, {})?.link).toContain('#retry-with-an-id');
});

it('a loss gets a hint, unless it needs no fault or replicas are in conflict', () => {
  expect(usualFixOf(loss, {})?.text).toBe('hint: the usual fix is to store before acknowledging');
  expect(usualFixOf({ ...loss, faults: [] }, {})).toBeUndefined();
  expect(usualFixOf(loss, { stateTable: { nodes: [], messages: [], fields: [], rows: [] } })).toBeUndefined();
});

it.each(['loop', 'never-broadcast', 'validity', 'undelivered'])('no pattern fits %s', (check) => {
  expect(usualFixOf({ check, faults: ['crashes'] }, {})).toBeUndefined();
});

import { expect, it } from 'vitest';
import type { Violation } from '../../../../src/contract/index.ts';
import { decideVerdict } from '../../../../src/run/verdict/verdict.ts';
import { expectSchema } from '../../../../src/scenario/expect.ts';

const place = { check: 'any', description: '', nodes: [], event: 1, atUs: 0 };
const lost: Violation = { ...place, kind: 'lost', property: 'persisted', consequences: ['ordered'] };
const duplicated: Violation = { ...place, kind: 'duplicated', property: 'exactly-once' };
const stuck: Violation = { ...place, kind: 'stuck', property: 'liveness' };

it.each([
  ['lost', true, [lost]],
  ['lost', false, []],
  ['lost', false, [lost, duplicated]],
  ['stuck', true, [stuck]],
  ['stuck', false, [stuck, lost]],
  [{ violated: ['duplicated', 'persisted'] }, true, [lost, duplicated]],
  [{ violated: ['ordered'] }, false, [lost]],
])('expect: %j is %s for the findings of case %#', (written, asExpected, violations) => {
  const run = { violations, stuck: undefined, unmet: [], expect: expectSchema.parse(written) };
  expect(decideVerdict(run).asExpected).toBe(asExpected);
});

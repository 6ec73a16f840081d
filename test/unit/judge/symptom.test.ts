import { expect, it } from 'vitest';
import type { Finding } from '../../../src/judge/index.ts';
import { countIn, symptomIdOf, symptomOf } from '../../../src/judge/symptom.ts';

function finding(key: Finding['key'], rest: Partial<Finding> = {}): Finding {
  const place = { nodes: [], event: 0, atUs: 0, test: null };
  return { property: 'contract', check: key.check, key, description: '', faults: [], waiver: null, ...place, ...rest };
}

/** The run of the change has 10 deliveries, and the base calls its `api` `web`. */
function countInBase(ofChange: Finding, findings: readonly Finding[], deliveries = 10): number {
  const symptom = symptomOf([ofChange], { findings: [ofChange], deliveries: 10 }, new Map([['api', 'web']]));
  return countIn({ findings, deliveries }, symptom);
}

it('counts each exit of the same program and status, in any function', () => {
  const exit = (program: string, status: number, name = 'save') =>
    finding({ check: 'threw', program, status, function: name });
  const ofChange = exit('api', 1);
  expect(countInBase(ofChange, [exit('web', 1, 'store'), { ...exit('web', 1), exitCount: 3 }])).toBe(4);
  expect(countInBase(ofChange, [exit('db', 1), exit('web', 2)])).toBe(0);
  expect(symptomIdOf(exit('db', 1))).not.toBe(symptomIdOf(ofChange));
});

it('matches a halt only with a halt that is not much later', () => {
  const halt = finding({ check: 'stuck' }, { kind: 'stuck' });
  const delay = finding({ check: 'overdue' }, { kind: 'stuck', affectedMessageIds: ['m1'] });
  expect(countInBase(halt, [halt], 20)).toBe(1);
  expect(countInBase(halt, [halt], 21)).toBe(0);
  expect(countInBase(halt, [delay])).toBe(0);
  expect(countInBase(delay, [halt])).toBe(1);
});

it('counts the misses of a lost message only for that message', () => {
  const miss = (id: string) => finding({ check: 'undelivered' }, { kind: 'not-delivered', affectedMessageIds: [id] });
  const ofLoss = { ...miss('m1'), causedBy: { key: { check: 'lost' }, isCertain: true } };
  expect(countInBase(miss('m1'), [ofLoss])).toBe(1);
  expect(countInBase(miss('m2'), [ofLoss])).toBe(0);
  expect(countInBase(miss('m2'), [miss('m1')])).toBe(1);
});

it('does not match the crash loop of a server with a stuck client', () => {
  const loop = (program: string) => finding({ check: 'crash-loop', program, status: 1 }, { kind: 'stuck' });
  expect(countInBase(loop('api'), [finding({ check: 'stuck' }, { kind: 'stuck' })])).toBe(0);
  expect(countInBase(loop('api'), [loop('web')])).toBe(1);
});

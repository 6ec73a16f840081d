import { expect, it } from 'vitest';
import { prepareScenario } from '../../../../../src/api/inputs.ts';
import { caseOf } from '../../../../../src/scenario/index.ts';
import { type Failure, failureOf } from '../../../../../src/search/failures/failure.ts';
import { shrinkAndSave } from '../../../../../src/search/failures/shrink-and-save.ts';
import { Deadline } from '../../../../../src/search/load/deadline.ts';
import { withTests } from '../../../../support/cases.ts';
import { relay } from '../../../../support/fixtures/protocols/relay.ts';

/** Each of the tests a to h sends one message. The server throws at the message of g, if it has seen `needed` others. */
function firstSaved(needed: number) {
  const seen = new WeakMap<object, number>();
  const protocol = relay('counts', (host, packet) => {
    const text = String.fromCharCode(...packet.message.bytes);
    const count = seen.get(host) ?? 0;
    if (text.includes('of test')) seen.set(host, count + 1);
    if (text.includes('of test g') && count >= needed) throw new Error('broken');
  });
  const system = prepareScenario({ protocol, topology: { clients: 2, rooms: ['general'] } }, {});
  const testOf = (name: string) => [
    { until: 'delivered', operations: [{ at: '0s', client: 'c1', broadcast: 'general', text: `of test ${name}` }] },
  ];
  const given = withTests(caseOf(system.scenario), Object.fromEntries([...'abcdefgh'].map((n) => [n, testOf(n)])));
  const saved: { tests: string; runs: number }[] = [];
  let runs = 0;
  const save = ({ case: { tests } }: Failure) => saved.push({ tests: tests.map(({ name }) => name).join(''), runs });
  const limits = { deadline: new Deadline(), runs: 5, onRunEnd: () => runs++ };
  shrinkAndSave(system, failureOf(system, given)!, limits, save);
  return saved[0];
}

it.each([
  { needed: 0, tests: 'g', runs: 1 },
  { needed: 1, tests: 'ag', runs: 2 },
  { needed: 3, tests: 'aefg', runs: 3 },
  { needed: 6, tests: 'abcdefg', runs: 4 },
])('saves the tests $tests after $runs runs if the failure needs $needed others', ({ needed, ...expected }) => {
  expect(firstSaved(needed)).toEqual(expected);
});

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { planOf } from '../../../src/search/load/generated.ts';
import { chatProgram } from '../../support/fixture-chat.ts';

const peer = { run: resolve('test/support/fixtures/programs/udp-peer.mjs'), role: 'client', count: 3 } as const;

it.each([
  ['alone', { peer }],
  ['beside a server', { server: chatProgram('server', 'plain'), peer }],
])('the plan splits client programs that talk over UDP, %s', (_, programs) => {
  const prepared = prepareScenario(
    {
      programs,
      topology: { rooms: ['general'] },
      workload: { size: '16B..100B' },
      guarantees: { order: 'none', persisted: false },
      chaos: ['network'],
    },
    {},
  );
  const plan = planOf(prepared);
  const smoke = plan.entries.filter(({ stage }) => stage === 'smoke').map(({ name }) => name);
  expect(smoke).toEqual(
    expect.arrayContaining(['is-split-off/peer1', 'link-is-cut/peer1/peer2', 'link-stalls/peer1/peer2']),
  );
  const verdictOf = (name: string) =>
    explainableRun({ system: prepared, case: plan.caseOf([name], '1') }).result.verdict;
  expect([verdictOf('link-stalls/peer1/peer2'), verdictOf('link-is-cut/peer1/peer2')]).toEqual(['passed', 'failed']);
});

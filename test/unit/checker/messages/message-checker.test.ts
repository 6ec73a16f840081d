import { expect, it } from 'vitest';
import { type HistoryFact, MessageChecker } from '../../../../src/checker/index.ts';
import { completeGuarantees } from '../../../../src/contract/index.ts';

const room = 'general';

const broadcast = (message: string, receivers: readonly number[]): HistoryFact[] => [
  { type: 'sent', node: 1, room, message },
  ...receivers.map((node) => ({ type: 'delivered', node, room, message }) as const),
];

const restart: HistoryFact[] = [
  { type: 'fault', scope: 'crash', node: 3 },
  { type: 'recovered', scope: 'crash', node: 3 },
];

it.each([
  ['after', [...restart, ...broadcast('missed', [1])], ['lost']],
  ['before', [...broadcast('missed', [1]), ...restart], ['lost', 'not-delivered']],
])('counts a message that is missed %s a crash that loses another', (_, middle, kinds) => {
  const checker = new MessageChecker({
    guarantees: completeGuarantees({}),
    latencyLimitUs: 0,
    checksLatency: false,
    listsAllFaults: true,
    nameOfNode: String,
    recoveryLimitUs: 0,
    timeOf: () => undefined,
  });
  const facts: HistoryFact[] = [
    { type: 'joined', node: 1, room },
    { type: 'joined', node: 2, room },
    ...broadcast('gone', [1, 2]),
    ...middle,
    { type: 'read', node: 1, room, extent: 'final', startedSeq: 9, items: [{ message: 'missed' }] },
  ];
  for (const [seq, fact] of facts.entries()) checker.record({ ...fact, seq });
  const { findings, counts } = checker.findings(true);
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  expect(counts.violated).toEqual({ lost: 1, 'not-delivered': 1 });
});

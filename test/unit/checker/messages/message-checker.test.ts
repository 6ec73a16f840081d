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

/** The final read returns the messages `kept`. */
function check(history: readonly HistoryFact[], kept: readonly string[]) {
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
    ...history,
    {
      type: 'read',
      node: 1,
      room,
      extent: 'final',
      startedSeq: history.length + 2,
      items: kept.map((message) => ({ message })),
    },
  ];
  for (const [seq, fact] of facts.entries()) checker.record({ ...fact, seq });
  return checker.findings(true);
}

it.each([
  ['after', [...restart, ...broadcast('missed', [1])], ['lost']],
  ['before', [...broadcast('missed', [1]), ...restart], ['lost', 'not-delivered']],
])('counts a message that is missed %s a crash that loses another', (_, middle, kinds) => {
  const { findings, counts } = check([...broadcast('gone', [1, 2]), ...middle], ['missed']);
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  expect(counts.violated).toEqual({ lost: 1, 'not-delivered': 1 });
});

it('each loss explains a miss right after its own crash, and no later one', () => {
  const loss = (nth: number, receivers: number[]) => [
    ...broadcast(`gone${nth}`, [1, 2]),
    ...restart,
    ...broadcast(`next${nth}`, receivers),
    ...broadcast(`fine${nth}`, [1, 2]),
  ];
  const history = [...loss(1, [1]), ...loss(2, [1]), ...loss(3, [1, 2]), ...broadcast('missed', [1])];
  const kept = [...[1, 2, 3].flatMap((nth) => [`next${nth}`, `fine${nth}`]), 'missed'];
  expect(check(history, kept).findings.map(({ affectedMessageIds }) => affectedMessageIds)).toEqual([
    ['gone1', 'gone2', 'gone3'],
    ['missed'],
  ]);
});

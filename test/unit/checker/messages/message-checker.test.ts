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
    deadline: 'none',
    sendersNeedOutcomes: true,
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

it('keeps the miss of a lost message as a consequence, and any other miss as a cause', () => {
  const history = [...broadcast('gone', [1]), ...restart, ...broadcast('missed', [1])];
  const violations = check(history.slice(0, 2), []).violations();
  expect(violations).toMatchObject([
    { key: { name: 'lost' } },
    { check: 'undelivered', causedBy: { key: violations[0]?.key, isCertain: true } },
  ]);
  const others = check(history, ['missed']).violations();
  expect(others.find(({ messageId }) => messageId === 'missed')).not.toHaveProperty('causedBy');
});

import { expect, it } from 'vitest';
import { type HistoryFact, MessageChecker } from '../../../../src/checker/index.ts';
import { completeGuarantees } from '../../../../src/contract/index.ts';
import { withCauses } from '../../../support/results.ts';

const room = 'general';
const [c1, c2] = [1, 2];

const acknowledged = (node: number, message: string, receivers: readonly number[]): HistoryFact[] => [
  { type: 'sent', node, room, message },
  { type: 'outcome', message, outcome: 'acknowledged' },
  ...receivers.map((receiver) => ({ type: 'delivered', node: receiver, room, message }) as const),
];

/** The kinds of findings, if these events follow an oversized message of c1 that gets no answer. */
function kindsAfterOversized(...later: readonly HistoryFact[]) {
  const checker = new MessageChecker({
    guarantees: completeGuarantees({}),
    latencyLimitUs: 5_000_000,
    checksLatency: false,
    recoveryLimitUs: 60_000_000,
    listsAllFaults: true,
    nameOfNode: (node) => `c${node}`,
    timeOf: (seq) => seq,
  });
  const facts: HistoryFact[] = [
    { type: 'joined', node: c1, room },
    { type: 'joined', node: c2, room },
    ...acknowledged(c1, 'first', [c1, c2]),
    { type: 'sent', node: c1, room, message: 'large', oversizedBytes: 9_000 },
    ...later,
  ];
  for (const [seq, fact] of facts.entries()) checker.record({ ...fact, seq, atUs: seq });
  return withCauses(checker.findings(true)).findings.map(({ kind }) => kind);
}

it('the sender of an unanswered oversized message need not send or receive anything more', () => {
  const queued = { type: 'sent', node: c1, room, message: 'queued' } as const;
  expect(kindsAfterOversized(queued, ...acknowledged(c2, 'm', [c2]))).toEqual([]);
});

it('that sender must not skip a message', () => {
  expect(kindsAfterOversized(...acknowledged(c2, 'm1', [c2]), ...acknowledged(c2, 'm2', [c1, c2]))).toEqual([
    'not-delivered',
  ]);
});

it('other clients must still send and receive', () => {
  expect(kindsAfterOversized(...acknowledged(c2, 'm', [c1]))).toEqual(['not-delivered']);
  expect(kindsAfterOversized({ type: 'sent', node: c2, room, message: 'm' })).toEqual(['lost']);
});

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ExemptionReason } from '../../../src/checker/index.ts';
import type { FindingKind } from '../../../src/contract/index.ts';
import { exitCodeOf } from '../../../src/judge/exit-codes.ts';
import { type Finding, type Judgement, merge, questionKinds, waive } from '../../../src/judge/index.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { expectSchema } from '../../../src/scenario/expect.ts';
import { reportOf, searchOf } from '../../support/exploration-results.ts';
import {
  countsWith,
  identityOf,
  resultWith,
  stuckFor,
  undecidedFor,
  violationOf,
  withoutDeliveries,
} from '../../support/results.ts';

describe('merge', () => {
  const finding = fc
    .record({
      kind: fc.constantFrom('lost', 'stuck'),
      description: fc.constant(''),
      waiver: fc.constantFrom(null, { by: 'expect' } as const),
    })
    .map((each) => ({ ...violationOf(`any/${each.kind}`), ...each }));
  const question = fc.record({ kind: fc.constantFrom(...questionKinds), reason: fc.string(), remedy: fc.string() });
  const judgement = fc
    .record({ findings: fc.array(finding, { maxLength: 2 }), questions: fc.array(question, { maxLength: 1 }) })
    .map((part) => merge(part));
  const rankOf = ({ verdict }: Judgement) => ['passed', 'inconclusive', 'failed'].indexOf(verdict);

  it('gives the worst verdict of its parts, however they are grouped', async () => {
    await fc.assert(
      fc.property(judgement, judgement, judgement, (a, b, c) => {
        expect(rankOf(merge(a, b, c))).toBe(Math.max(...[a, b, c].map(rankOf)));
        expect(merge(merge(a, b), c)).toEqual(merge(a, merge(b, c)));
      }),
    );
  });

  it('lets a waiver change only the findings that it names', async () => {
    await fc.assert(
      fc.property(judgement, (before) => {
        const after = waive(before, ({ kind }) => (kind === 'lost' ? { by: 'known', entry: 0 } : null));
        const others = ({ findings }: Judgement) => findings.filter(({ kind }) => kind !== 'lost');
        expect([others(after), after.questions]).toEqual([others(before), before.questions]);
        expect(after.findings).toHaveLength(before.findings.length);
      }),
    );
  });
});

const place = { check: 'any', description: '', nodes: [], event: 1, atUs: 0 };
const lost: Finding = {
  ...place,
  ...identityOf('lost'),
  kind: 'lost',
  property: 'persisted',
};
const duplicated: Finding = {
  ...place,
  ...identityOf('duplicated'),
  kind: 'duplicated',
  property: 'exactly-once',
};
const stuck: Finding = { ...place, ...identityOf('stuck'), kind: 'stuck', property: 'liveness' };
const atLimit = { limit: { key: 'events', description: 'the limit of 500 events was reached' } } as const;
const unread = { finalReads: { isHistoryUnchecked: true } as RunResult['finalReads'] };
const exemptedAs = (kind: FindingKind, reason: ExemptionReason) => ({
  counts: countsWith({ exempted: [{ kind, reason, count: 1 }] }),
});

it.each<[string, unknown, Partial<RunResult>, number]>([
  ['nothing is wrong', 'passed', {}, 0],
  ['a finding', 'passed', { findings: [lost] }, 1],
  ['a finding before a limit', 'passed', { findings: [stuck], ...atLimit }, 1],
  ['a limit', 'passed', atLimit, 3],
  ['an undecided message', 'passed', undecidedFor(), 3],
  ['an unread history', 'passed', unread, 3],
  ['no delivery', 'passed', withoutDeliveries, 3],
  ['an undecided duplicate', 'passed', exemptedAs('duplicated', 'unknown-fault'), 3],
  ['a tolerated duplicate', 'passed', exemptedAs('duplicated', 'at-least-once'), 0],
  ['the expected finding', 'lost', { findings: [lost] }, 0],
  [
    'findings that are expected by kind and by property',
    { violated: ['duplicated', 'persisted'] },
    { findings: [lost, duplicated] },
    0,
  ],
  [
    'messages under way in a run that is stuck as expected',
    'stuck',
    { findings: [stuck], stuck: {} as never, ...undecidedFor('stuck') },
    0,
  ],
  ['an unread history beside an expected overdue message', 'stuck', { findings: [stuck], ...unread }, 3],
  [
    'an unread history beside an expected stalled message',
    'stuck',
    { findings: [stuck], stuck: { stalledMessage: {} } as never, ...unread },
    3,
  ],
  ['no finding although one is expected', 'lost', {}, 3],
  ['a finding of which only a consequence is expected', { violated: ['ordered'] }, { findings: [lost] }, 1],
  ['another finding beside the expected one', 'lost', { findings: [lost, duplicated] }, 1],
  ['a dead system beside the expected finding', 'duplicated', { findings: [duplicated, stuck] }, 1],
  ['a limit after the expected finding', 'lost', { findings: [lost], ...atLimit }, 3],
  [
    'messages under way after the expected finding',
    'duplicated',
    { findings: [duplicated], ...undecidedFor('unfinished') },
    3,
  ],
  [
    'a history that the expected finding has left unread',
    'lost',
    { findings: [lost], stuck: {} as never, ...unread },
    0,
  ],
  ['an unread history beside the expected finding', 'duplicated', { findings: [duplicated], ...unread }, 3],
])('a run with %s (expect: %j)', (_, written, facts, exitCode) => {
  const result = resultWith(facts, expectSchema.parse(written));
  expect(exitCodeOf(result)).toBe(exitCode);
  for (const { reason, remedy } of result.questions) expect(reason && remedy).not.toBe('');
});

it('a known finding that halts each run is no pass', () => {
  const halted = waive(resultWith(stuckFor('no answer')), () => ({ by: 'known', entry: 0 }));
  const verdictOf = (...runs: RunResult[]) => reportOf([searchOf(runs)]).verdict;
  expect([verdictOf(halted, halted), verdictOf(halted, resultWith())]).toEqual(['inconclusive', 'passed']);
});

import { describe, expect, it } from 'vitest';
import { kindOfCheck } from '../../../src/checker/findings.ts';
import { commonProperties } from '../../../src/checker/index.ts';
import { checkScript } from '../../support/history-script.ts';

const applied = 'c1 broadcasts a b; s1 applies a b at 1; c1 learns a accepted; c1 learns b accepted';
const shared = `${applied}; c1 c3 deliver a b at 1`;
const skipped = `${shared}; c2 delivers b at 2`;

describe.each([
  ['a room of ordinary size', true],
  ['a room with cursors only', false],
])('%s', (_, byId) => {
  const check = (history: string) =>
    checkScript(history.replaceAll('; ', '\n'), { properties: commonProperties, byId });
  const findingsOf = (history: string, isFinished = true) => check(history).findings(isFinished).violations;

  it('goes on after a skip, and claims no loss if the run is cut short', () => {
    expect(check(skipped).isDecided).toBe(false);
    expect(findingsOf(skipped, false)).toMatchObject([{ description: 'c2 got b (general#2), but skipped a' }]);
  });

  it('dates a message that never comes at the delivery that skipped it', () => {
    expect(findingsOf(`${skipped}; healed; overdue`)).toMatchObject([
      { kind: 'not-delivered', check: 'undelivered', messageId: 'a', related: 'b', event: 6 },
    ]);
  });

  it.each([
    ['out-of-order', `${skipped}; c2 delivers a at 1`],
    ['duplicated', `${shared}; c2 delivers a at 1; c2 delivers a at 2`],
    ['altered', `${shared}; c2 delivers a! at 1`],
    ['lost', `${shared}; c1 broadcasts c; s2 applies c at 1`],
    ['lost', `${skipped}; c1 broadcasts c; s2 applies c at 1`],
  ])('decides on %s, whatever follows', (kind, history) => {
    expect(check(history).isDecided).toBe(true);
    const findings = findingsOf(history, false);
    expect(findings).toMatchObject([{ kind, messageId: 'a' }]);
    const { description, event } = findings[0]!;
    expect(findingsOf(`${history}; c3 delivers b at 2; healed; overdue`)).toMatchObject([{ kind, description, event }]);
  });

  it('does not name a stale read after a later duplicate', () => {
    const stale = `${shared}; c2 delivers a b at 1; c1 reads 7 from 1; c1 returns 7 from 1 items a head 1 oldest 1`;
    expect(findingsOf(`${stale}; c3 delivers b at 2`)).toMatchObject([
      { check: 'stale', messageId: 'b', consequences: ['exactly-once'] },
    ]);
  });

  it('ends at an exception, which is a finding of its own', () => {
    const history = `${skipped}; s1 breaks threw`;
    expect(check(history).isDecided).toBe(true);
    expect(findingsOf(history)).toMatchObject([{ check: 'gap' }, { check: 'threw' }]);
  });

  it('counts all affected messages, although it keeps few violations', () => {
    const messages = Array.from({ length: 20 }, (_, index) => `m${index}`).join(' ');
    const checker = check(`c1 broadcasts ${messages}; s1 writes m0 epoch 1; s1 applies ${messages} at 1`);
    expect(checker.findings(false).counts.violated).toEqual({ 'not-durable': 20 });
  });

  it.runIf(byId)('does not call a message lost while disks have it', () => {
    const stored =
      'c1 c2 c3 c4 c5 c6 connect to g1; c1 broadcasts a; s1 s2 write a epoch 1; s1 applies a at 1; c1 learns a accepted';
    expect(findingsOf(`${stored}; healed; overdue; ended`)).toMatchObject([{ kind: 'not-delivered', messageId: 'a' }]);
  });
});

it("gives no kind to a user's check with a common name", () => {
  expect(kindOfCheck({ property: 'no-stale-reads', check: 'stale' })).toBe('not-delivered');
  expect(kindOfCheck({ property: 'cache', check: 'stale' })).toBeUndefined();
});

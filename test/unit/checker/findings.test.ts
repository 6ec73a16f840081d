import { expect, it } from 'vitest';
import type { PropertyFactory } from '../../../src/contract/index.ts';
import { checkScript } from '../../support/history-script.ts';
import { findingsOf } from '../../support/history-suite.ts';

const applied = 'c1 broadcasts a b; s1 applies a b at 1; c1 learns a acknowledged; c1 learns b acknowledged';
const shared = `${applied}; c1 c3 deliver a b at 1`;
const skipped = `${shared}; c2 delivers b at 2`;
const overwrite = 'c1 broadcasts c; s2 applies c at 1';

it('dates a message that never comes at the delivery that skipped it', () => {
  expect(findingsOf(`${skipped}; healed; overdue`)).toMatchObject([
    { kind: 'not-delivered', check: 'undelivered', messageId: 'a', related: 'b', event: 6 },
  ]);
});

it('does not call a skipped message lost while it may still be rejected', () => {
  const history = 'c1 broadcasts a b; s1 applies b at 1; c1 c2 c3 deliver b at 1';
  expect(findingsOf(history)).toEqual([]);
  expect(findingsOf(`${history}; healed; overdue`)).toContainEqual(expect.objectContaining({ check: 'validity' }));
});

it.each([
  ['out-of-order', `${skipped}; c2 delivers a at 1`],
  ['duplicated', `${shared}; c2 delivers a at 1; c2 delivers a at 2`],
  ['altered', `${shared}; c2 delivers a! at 1`],
])('reports a message that is %s', (kind, history) => {
  expect(new Set(findingsOf(history).map((each) => `${each.kind} ${each.messageId}`))).toEqual(new Set([`${kind} a`]));
});

it('has a finding for each kind', () => {
  const stale = `${shared}; c2 delivers a b at 1; c1 reads 7 from 1; c1 returns 7 from 1 items a head 1 oldest 1`;
  expect(findingsOf(`${stale}; c3 delivers a at 1`)).toMatchObject([{ check: 'stale' }, { check: 'delivered-twice' }]);
});

it('names a broken invariant as the likely cause of later findings', () => {
  expect(checkScript(`${shared}; ${overwrite}; c3 delivers b at 2`).findings(false).violations).toMatchObject([
    { check: 'overwritten', messageId: 'a' },
    { check: 'delivered-twice', causedBy: { key: { name: 'lost' }, isCertain: false } },
  ]);
});

it('reports an exception as a finding of its own', () => {
  const history = `${skipped}; s1 breaks threw`;
  expect(findingsOf(history)).toMatchObject([{ check: 'undelivered' }, { check: 'threw' }]);
});

it('counts all affected messages, although it keeps few violations', () => {
  const messages = Array.from({ length: 20 }, (_, index) => `m${index}`).join(' ');
  const checker = checkScript(`c1 broadcasts ${messages}; s1 writes m0 epoch 1; s1 applies ${messages} at 1`);
  expect(checker.violations).toHaveLength(16);
  expect(checker.findings(false).counts.violated).toEqual({ 'not-durable': 20 });
});

it('does not call a message lost while disks have it', () => {
  const stored = 'c1 broadcasts a; s1 s2 write a epoch 1; s1 applies a at 1; c1 learns a acknowledged';
  expect(findingsOf(`${stored}; healed; overdue`)).toMatchObject([{ kind: 'not-delivered', messageId: 'a' }]);
});

it('does not call a message lost while a replica has had it since its last restart', () => {
  const applied = 'c1 broadcasts a; s1 applies a at 1; c1 learns a acknowledged';
  const kindsAfter = (events: string) => findingsOf(`${applied}; ${events}healed; overdue`).map(({ kind }) => kind);
  expect(kindsAfter('')).toContain('not-delivered');
  expect(kindsAfter('s1 crashes; s1 boots; s1 restores 1; ')).toContain('not-delivered');
  expect(kindsAfter('s1 crashes; s1 boots; ')).toContain('lost');
});

it("gives no kind to a user's check with a common name", () => {
  const cache: PropertyFactory = {
    name: 'cache',
    summary: '',
    checks: { stale: '' },
    create: ({ reportViolation }) => ({ healed: () => reportViolation('stale', { description: '', nodes: [] }) }),
  };
  expect(findingsOf('healed', { properties: [cache] }).map(({ kind }) => kind)).toEqual([undefined]);
});

it.each([
  ['unresolved', 'c4 wants join j; healed; overdue'],
  ['stuck', 'c4 wants join j; healed; c1 broadcasts probe-general-c1; overdue'],
])('calls an unanswered request %s, depending on whether the probes are answered', (name, history) => {
  expect(findingsOf(history).find(({ check }) => check === 'unanswered')?.key).toEqual({ name });
});

it('keeps the errors of two functions of one node apart', () => {
  const checker = checkScript(shared);
  for (const name of ['receive', 'timer'])
    checker.contractBroken(1, { check: 'threw', description: 'threw', origin: { function: name } });
  expect(checker.violations.map(({ key }) => key.function)).toEqual(['receive', 'timer']);
});

import { expect, it } from 'vitest';
import { mergeViolations } from '../../../../src/checker/index.ts';
import { checkScript } from '../../../support/history-script.ts';
import { accepts, checksOfKinds, describeHistories, rejects } from '../../../support/history-suite.ts';
import { causesOf } from '../../../support/results.ts';

describeHistories('order', checksOfKinds('out-of-order'), [
  rejects(
    ['sender-order', 'total-order'],
    'a client that delivers late what it had skipped',
    'c1 broadcasts a b; s1 applies a b at 1; c2 delivers b at 2; c2 delivers a at 1',
  ),
  rejects(
    ['sender-order', 'total-order'],
    'a durable client that skips, and delivers that after its restart: late, not twice',
    `c1 broadcasts a b c; s1 applies a b c at 1; c2 delivers a at 1; c2 delivers c at 3; c2 crashes; c2 boots
       c2 resumes 3; c2 delivers b at 2`,
  ),
  rejects(
    'total-order',
    'two clients that disagree without `applied`',
    'c1 broadcasts a; c2 broadcasts b; c1 delivers a b at 1; c2 delivers b a at 1',
    { observes: [] },
  ),
  rejects(
    'total-order',
    'a position that falls, though no other client disagrees',
    'c1 broadcasts a; c2 broadcasts b; c3 delivers a at 2; c3 delivers b at 1',
    { observes: [] },
  ),
  rejects(
    'total-order',
    'two messages at one position, though no other client disagrees',
    'c1 broadcasts a; c2 broadcasts b; c3 delivers a at 1; c3 delivers b at 1',
    { observes: [] },
  ),
  rejects(
    'sender-order',
    'two messages of one sender the other way round',
    'c1 broadcasts a b; s1 applies b a at 1; c2 delivers b a at 1',
  ),
  rejects(
    'sender-order',
    'two messages of one sender the other way round, without `applied`',
    'c1 broadcasts a b; c2 delivers b a at 1',
    { observes: [] },
  ),
  rejects(
    'real-time',
    'a message before one that was acknowledged before it was sent',
    'c1 broadcasts a; c1 learns a acknowledged; c2 broadcasts b; s1 applies b a at 1; c3 delivers b a at 1',
  ),
  rejects(
    'real-time',
    'a message before the second of two that were acknowledged before it was sent',
    `c1 broadcasts a; c1 learns a acknowledged; c2 broadcasts b; c3 broadcasts d; c3 learns d acknowledged
       c2 broadcasts e; s1 applies a b e d at 1; c3 delivers a b e d at 1`,
  ),
  rejects(
    ['sender-order', 'total-order'],
    'a read in the wrong order',
    `c1 broadcasts a b; s1 s2 apply a b at 1; c1 c2 c3 deliver a b at 1; c2 reads 1 from 1
       c2 returns 1 from 1 items b a head 2 oldest 1`,
  ),
  rejects(
    ['causal-order', 'real-time'],
    'a reply before its question',
    'c1 broadcasts a; c2 delivers a at 0; c2 broadcasts b; c3 delivers b at 0; c3 delivers a at 0',
    { observes: [] },
  ),

  accepts(
    'a total order that is not the order of the sender, if only `total` is claimed',
    'c1 broadcasts a b; s1 applies b a at 1; c1 c2 c3 deliver b a at 1',
    { guarantees: { order: 'total' } },
  ),
  accepts(
    'a client that disagrees on the positions and crashes for good, without uniformity',
    'c1 broadcasts a; c2 broadcasts b; c3 delivers b a at 1; c1 c2 deliver a b at 1; c3 crashes; c3 retires',
    { observes: [], guarantees: { uniform: false } },
  ),
  accepts(
    'messages of two incarnations of a sender stand in any order',
    'c1 broadcasts a; c1 crashes; c1 boots; c1 broadcasts b; s1 applies b a at 1; c1 c2 c3 deliver b a at 1',
  ),
  accepts(
    'messages that were broadcast side by side stand in any order',
    'c1 broadcasts a; c2 broadcasts b; c1 learns a acknowledged; s1 applies b a at 1; c1 c2 c3 deliver b a at 1',
  ),
]);

it('gives each violated claim its own finding', () => {
  const history =
    'c1 broadcasts a b; c2 broadcasts x; c1 delivers a x b at 1; c2 delivers x a b at 1; c3 delivers b a at 1';
  const findings = causesOf(mergeViolations(checkScript(history, { observes: [] }).findings(false).violations));
  const ofOrder = findings.filter(({ kind }) => kind === 'out-of-order');
  expect(ofOrder.map(({ check }) => check)).toEqual(['total-order', 'sender-order']);
});

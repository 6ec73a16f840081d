/** A replica stops if another one sends what no correct replica would. */
import { expect, it } from 'vitest';
import { raftChat } from '../../../../../src/protocols/raft-chat/index.ts';
import { mutants } from '../../../../../src/protocols/raft-chat/mutants.ts';
import type { Rules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import { entries, ReplicaUnderTest } from '../../raft-paper/replica-under-test.ts';

const append = (term: number, terms = '') =>
  ({
    kind: 'appendEntries',
    term,
    round: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    entries: entries(0, terms),
  }) as const;

it('a follower asserts one leader per term', () => {
  const follower = new ReplicaUnderTest().hears(2, append(1));
  expect(() => follower.hears(3, append(1))).toThrow('assertion failed: one leader per term');
});

it('a leader asserts one leader per term', () => {
  expect(() => new ReplicaUnderTest().stands(2).hears(3, append(1))).toThrow('one leader per term');
});

it('a follower asserts the terms of new entries', () => {
  expect(() => new ReplicaUnderTest().hears(2, append(2, '21'))).toThrow('terms in the log never decrease');
  expect(() => new ReplicaUnderTest().hears(2, append(2, '3'))).toThrow('no entry is newer');
});

it('a leader asserts that a follower acknowledges only its entries', () => {
  const response = { kind: 'appendEntriesResponse', term: 1, round: 1, rejected: false, comparedIndex: 9 } as const;
  expect(() => new ReplicaUnderTest().stands(2).hears(2, { ...response, index: 9 })).toThrow(
    'only entries that the leader has',
  );
});

it('a follower asserts that new entries follow the compared one', () => {
  const withGap = { ...append(1), entries: entries(1, '1') };
  expect(() => new ReplicaUnderTest({ log: '1' }).hears(2, withGap)).toThrow('new entries follow the compared entry');
});

it('every mutant runs without assertions', () => {
  const rulesOfMutants: Rules[] = [];
  const raftChatWith = (rules: Rules) => {
    rulesOfMutants.push(rules);
    return raftChat;
  };
  const all = Object.values(mutants(raftChatWith));
  for (const mutant of all) mutant.apply(raftChat);
  expect(rulesOfMutants).toHaveLength(all.length);
  for (const rules of rulesOfMutants) expect(() => rules.assert(false, 'anything')).not.toThrow();
});

/** Membership changes: section 6 of the Raft paper, and chapter 4 of Ongaro's thesis. */
import { describe, expect, it } from 'vitest';
import type { VoterSets } from '../../../../src/protocols/raft-chat/state/configuration.ts';
import { Group } from './group.ts';
import { electionUs, entries, ReplicaUnderTest } from './replica-under-test.ts';

const secondUs = 1_000_000;

function config(sets: VoterSets, targetVoters: readonly number[] = []) {
  return { kind: 'configuration', configuration: { sets, targetVoters, changeCount: 1 } } as const;
}

const joint = config([
  [1, 2, 3],
  [1, 4, 5],
]);

describe('a configuration (section 6)', () => {
  it('is used as soon as it stands in the log, whether it is committed or not', () => {
    const replica = new ReplicaUnderTest({ log: '11', bodies: { 2: joint } }).wait(electionUs);
    expect(new Set(replica.says('requestVote').map(({ to }) => to))).toEqual(new Set([2, 3, 4, 5]));
  });

  it('is the former again when its entry is removed', () => {
    const replica = new ReplicaUnderTest({ log: '11', bodies: { 2: joint } });
    replica.hears(2, {
      kind: 'appendEntries',
      term: 2,
      round: 1,
      prevLogIndex: 1,
      prevLogTerm: 1,
      leaderCommit: 0,
      entries: entries(1, '2'),
    });
    expect(
      new Set(
        replica
          .wait(2 * electionUs)
          .says('requestVote')
          .map(({ to }) => to),
      ),
    ).toEqual(new Set([2, 3]));
  });

  it.each([
    ['not by the old majority alone', [2, 3], false],
    ['not by the new majority alone', [4, 5], false],
    ['by both', [2, 4], true],
  ])('while it is joint, elections are won %s', (_, voters, isWon) => {
    const replica = new ReplicaUnderTest({ log: '11', bodies: { 2: joint } }).stands(...voters);
    expect(replica.led).toEqual(isWon ? [2] : []);
  });

  it('while it is joint, entries are committed by both majorities', () => {
    const replica = new ReplicaUnderTest({ log: '11', bodies: { 2: joint } }).stands(2, 4).isFollowedBy(2, 3);
    expect(replica.commit).toBe(0);
    expect(replica.isFollowedBy(4).commit).toBeGreaterThanOrEqual(3);
  });
});

describe('a change of voters', () => {
  const wanted = { log: '11', bodies: { 2: config([[1, 2, 3]], [1, 2, 4]) }, replicas: [1, 2, 3, 4] };

  it('is not begun before an entry of the leader’s own term is committed (Ongaro on raft-dev, 2015)', () => {
    const earlier = {
      kind: 'appendEntries',
      term: 1,
      round: 1,
      prevLogIndex: 2,
      prevLogTerm: 1,
      leaderCommit: 2,
      entries: [],
    } as const;
    const replica = new ReplicaUnderTest(wanted).hears(2, earlier);
    replica.stands(2).isFollowedBy(4);
    expect(replica.voters).toEqual([[1, 2, 3]]);
    expect(replica.isFollowedBy(2, 4).voters).not.toEqual([[1, 2, 3]]);
  });

  it('waits until the new servers have caught up; they do not vote before (thesis, section 4.2.1)', () => {
    const replica = new ReplicaUnderTest(wanted).stands(2).isFollowedBy(2, 3);
    expect([replica.commit, replica.voters]).toEqual([3, [[1, 2, 3]]]);
    replica.isFollowedBy(4);
    expect(replica.voters).toEqual([
      [1, 2, 3],
      [1, 2, 4],
    ]);
  });

  it('waits while a majority of the new voters is down, so that the shard goes on', () => {
    const replica = new ReplicaUnderTest({ log: '11', bodies: { 2: config([[1, 2, 3]], [3]) } })
      .stands(2)
      .isFollowedBy(2);
    expect([replica.commit, replica.voters]).toEqual([3, [[1, 2, 3]]]);
    expect(replica.isFollowedBy(3).voters.at(-1)).toEqual([3]);
  });

  it('ends with the new configuration alone, once the joint one is committed', () => {
    const replica = new ReplicaUnderTest(wanted).stands(2).isFollowedBy(2, 3, 4).isFollowedBy(3);
    expect(replica.isFollowedBy(2).voters).toEqual([[1, 2, 4]]);
  });

  it('is completed by the next leader', () => {
    const group = new Group(5, { voters: [1, 2, 3] }).led(1);
    group.command(1, 'voters', { replicas: '3 4 5' }).run(4_000);
    group.isolated.add(1);
    group.run(3 * secondUs);
    group.isolated.clear();
    group.run(secondUs);
    expect([3, 4, 5]).toContain(group.leader);
    // The others are not needed any more.
    for (const id of [1, 2]) group.isolated.add(id);
    const { commit } = group.at(group.leader);
    group.led(group.leader === 3 ? 4 : 3).run(secondUs);
    expect(group.at(group.leader).commit).toBeGreaterThan(commit);
  });

  it('may be asked for at any replica, once, while there is no leader', () => {
    const group = new Group(4, { voters: [1, 2, 3] });
    group.command(4, 'voters', { replicas: '4' }).run(3 * secondUs);
    expect(group.leader).toBe(4);
  });

  it('gives up a learner that never catches up when others are wanted', () => {
    const group = new Group(5, { voters: [1, 2, 3] }).led(1);
    group.isolated.add(4);
    group.command(1, 'voters', { replicas: '1 2 4' }).run(secondUs);
    group.command(2, 'voters', { replicas: '1 2 5' }).run(secondUs);
    for (const id of [1, 3]) group.isolated.add(id);
    expect([2, 5]).toContain(group.run(2 * secondUs).leader);
  });
});

describe('a leader that is not part of the new configuration', () => {
  it('does not count itself, and steps down once that is committed (section 6; thesis, section 4.2.2)', () => {
    const bodies = { 2: config([[2, 3, 4]]) };
    const replica = new ReplicaUnderTest({ log: '11', bodies, replicas: [1, 2, 3, 4] }).stands(2, 3);
    replica.isFollowedBy(2);
    expect([replica.led, replica.commit]).toEqual([[2], 0]);
    replica.isFollowedBy(2, 3);
    expect(replica.commit).toBe(3);
    expect(replica.wait(electionUs).says('appendEntries')).toEqual([]);
  });

  it('leaves the others a leader at once', () => {
    const group = new Group(3, { voters: [1, 2, 3] }).led(1);
    group.command(3, 'voters', { replicas: '2 3' }).run(electionUs / 2);
    expect([2, 3]).toContain(group.leader);
  });
});

describe('a removed server', () => {
  it('does not disrupt the cluster, though it hears no heartbeats (section 6; thesis, section 4.2.3)', () => {
    const group = new Group(4, { voters: [1, 2, 3, 4] }).led(1);
    group.isolated.add(4);
    group.command(1, 'voters', { replicas: '1 2 3' }).run(secondUs);
    group.isolated.clear();
    const { led } = group.at(1);
    group.run(5 * secondUs);
    expect([group.leader, group.at(1).led]).toEqual([1, led]);
  });

  it('may still be needed as a leader until the new configuration is committed (thesis, section 4.2.2)', () => {
    const bodies = { 2: config([[2, 3, 4]]) };
    const uncommitted = new ReplicaUnderTest({ log: '11', bodies, replicas: [1, 2, 3, 4] });
    expect(uncommitted.wait(2 * electionUs).says('requestVote').length).toBeGreaterThan(0);
    const append = {
      kind: 'appendEntries',
      term: 1,
      round: 1,
      prevLogIndex: 2,
      prevLogTerm: 1,
      leaderCommit: 2,
      entries: [],
    } as const;
    const committed = new ReplicaUnderTest({ log: '11', bodies, replicas: [1, 2, 3, 4] }).hears(2, append);
    expect(committed.wait(5 * electionUs).says('requestVote')).toEqual([]);
  });
});

it('a candidate whose voters are in every majority says so to those that wait for lost entries', () => {
  const bodies = {
    2: config([
      [1, 2, 3],
      [1, 2],
    ]),
  };
  const replica = new ReplicaUnderTest({ log: '11', bodies, replicas: [1, 2, 3] }).wait(2 * electionUs);
  expect(replica.says('requestVote')).toContainEqual(expect.objectContaining({ to: 2, isLogComplete: false }));
  replica.hears(3, { kind: 'requestVoteResponse', term: 2, isPreVote: true, granted: true });
  expect(replica.says('requestVote')).toMatchObject([{ to: 2, isPreVote: true, isLogComplete: true }]);
});

it('a server that votes nowhere never stands, but gives its vote (thesis, section 4.2.1)', () => {
  const spare = new ReplicaUnderTest({ id: 4, replicas: [1, 2, 3, 4] }).wait(5 * electionUs);
  expect(spare.says('requestVote')).toEqual([]);
  spare.hears(1, {
    kind: 'requestVote',
    term: 1,
    isPreVote: false,
    isLogComplete: false,
    lastLogIndex: 0,
    lastLogTerm: 0,
  });
  expect(spare.says('requestVoteResponse')).toMatchObject([{ to: 1, granted: true }]);
});

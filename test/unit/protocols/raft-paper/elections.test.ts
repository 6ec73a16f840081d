/** Elections: what figure 2 and sections 5.1, 5.2 and 5.4.1 of the Raft paper demand, sentence by sentence. */
import { describe, expect, it } from 'vitest';
import { electionUs, heartbeatUs, ReplicaUnderTest } from './replica-under-test.ts';

const heartbeat = {
  kind: 'appendEntries',
  term: 2,
  round: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  leaderCommit: 0,
  entries: [],
} as const;
const asked = {
  kind: 'requestVote',
  term: 2,
  isPreVote: false,
  isLogComplete: false,
  lastLogIndex: 9,
  lastLogTerm: 1,
} as const;

describe('terms (section 5.1)', () => {
  it('if one server’s current term is smaller than the other’s, it updates its current term to the larger', () => {
    const replica = new ReplicaUnderTest({ log: '1' }).hears(2, { ...heartbeat, term: 5 });
    expect(replica.says('appendEntriesResponse')).toMatchObject([{ to: 2, term: 5, rejected: false }]);
  });

  it('a leader that discovers that its term is out of date immediately reverts to follower state', () => {
    const replica = new ReplicaUnderTest().stands(2);
    replica.hears(3, { ...heartbeat, term: 7 }).says('appendEntries');
    expect(replica.wait(heartbeatUs).says('appendEntries')).toEqual([]);
  });

  it('a request with a stale term is rejected', () => {
    const replica = new ReplicaUnderTest({ log: '13' });
    replica.hears(2, { ...heartbeat, entries: [] }, asked);
    expect(replica.host.sent.map(({ packet }) => packet)).toMatchObject([
      { kind: 'appendEntriesResponse', term: 3, rejected: true },
      { kind: 'requestVoteResponse', term: 3, granted: false },
    ]);
  });
});

describe('a follower (section 5.2)', () => {
  it('remains in follower state as long as it receives valid RPCs from a leader', () => {
    const replica = new ReplicaUnderTest();
    for (let beat = 0; beat < 20; beat++) replica.hears(2, heartbeat).wait(heartbeatUs);
    expect(replica.says('requestVote')).toEqual([]);
  });

  it('begins an election when it receives no communication over the election timeout', () => {
    const replica = new ReplicaUnderTest().hears(2, heartbeat);
    expect(replica.wait(electionUs - 1).says('requestVote')).toEqual([]);
    expect(replica.wait(electionUs).says('requestVote').length).toBeGreaterThan(0);
  });

  it('first asks whether it would be elected, and increments its term only then (thesis, section 9.6)', () => {
    const replica = new ReplicaUnderTest({ log: '1' }).wait(electionUs);
    expect(replica.says('requestVote').every(({ isPreVote, term }) => isPreVote && term === 2)).toBe(true);
    replica.hears(2, { kind: 'requestVoteResponse', term: 2, isPreVote: true, granted: true });
    expect(replica.says('requestVote')).toMatchObject([
      { to: 2, isPreVote: false, term: 2 },
      { to: 3, isPreVote: false, term: 2 },
    ]);
  });
});

describe('a candidate (section 5.2)', () => {
  it('wins if it receives votes from a majority in the same term', () => {
    const voters = [1, 2, 3, 4, 5];
    expect(new ReplicaUnderTest({ voters }).stands(2).led).toEqual([]);
    expect(new ReplicaUnderTest({ voters }).stands(2, 3).led).toEqual([1]);
  });

  it('counts each voter once', () => {
    expect(new ReplicaUnderTest({ voters: [1, 2, 3, 4, 5] }).stands(2, 2, 2).led).toEqual([]);
  });

  it('returns to follower state when it hears a leader whose term is at least as large', () => {
    const replica = new ReplicaUnderTest()
      .wait(electionUs)
      .hears(2, { kind: 'requestVoteResponse', term: 1, isPreVote: true, granted: true });
    replica
      .hears(3, { ...heartbeat, term: 1 })
      .hears(2, { kind: 'requestVoteResponse', term: 1, isPreVote: false, granted: true });
    expect(replica.led).toEqual([]);
  });

  it('rejects a leader whose term is smaller, and continues', () => {
    const replica = new ReplicaUnderTest({ log: '3' }).wait(electionUs);
    replica.hears(2, { kind: 'requestVoteResponse', term: 4, isPreVote: true, granted: true }).hears(3, heartbeat);
    expect(replica.hears(2, { kind: 'requestVoteResponse', term: 4, isPreVote: false, granted: true }).led).toEqual([
      4,
    ]);
  });

  it('starts a new election when it neither wins nor loses', () => {
    const replica = new ReplicaUnderTest()
      .wait(electionUs)
      .hears(2, { kind: 'requestVoteResponse', term: 1, isPreVote: true, granted: true });
    replica.says('requestVote');
    expect(replica.wait(2 * electionUs).says('requestVote')[0]).toMatchObject({ term: 2 });
  });

  it('establishes its authority at once when it has won, and keeps it by heartbeats', () => {
    const replica = new ReplicaUnderTest().stands(2);
    expect(replica.says('appendEntries').map(({ to }) => to)).toEqual([2, 3]);
    expect(
      replica
        .wait(heartbeatUs)
        .says('appendEntries')
        .map(({ to }) => to),
    ).toEqual([2, 3]);
  });
});

describe('a vote', () => {
  it('is given to at most one candidate in a term, first come first served (section 5.2)', () => {
    const replica = new ReplicaUnderTest({ log: '1' }).hears(2, asked).hears(3, asked).hears(2, asked);
    expect(replica.says('requestVoteResponse').map(({ to, granted }) => `${to} ${granted}`)).toEqual([
      '2 true',
      '3 false',
      '2 true',
    ]);
  });

  it('is remembered over a restart: it is on stable storage before it is answered (figure 2)', () => {
    const replica = new ReplicaUnderTest({ log: '1' });
    replica.isDiskHeld = true;
    expect(replica.hears(2, asked).says('requestVoteResponse')).toEqual([]);
    replica.isDiskHeld = false;
    replica.runDisk();
    expect(replica.says('requestVoteResponse')).toMatchObject([{ to: 2, granted: true }]);
    const again = new ReplicaUnderTest({ log: '1', term: 2, vote: 2 });
    expect(again.hears(3, asked).says('requestVoteResponse')).toMatchObject([{ granted: false }]);
  });

  it.each([
    ['is denied if the own last term is later', '13', { lastLogIndex: 9, lastLogTerm: 2 }, false],
    [
      'is denied if the last terms are the same and the own log is longer',
      '112',
      { lastLogIndex: 2, lastLogTerm: 2 },
      false,
    ],
    [
      'is given if the candidate’s last term is later, however short its log',
      '111',
      { lastLogIndex: 1, lastLogTerm: 2 },
      true,
    ],
    ['is given if the logs end alike', '112', { lastLogIndex: 3, lastLogTerm: 2 }, true],
  ])('%s (section 5.4.1)', (_, log, ends, granted) => {
    const replica = new ReplicaUnderTest({ log }).hears(2, { ...asked, term: 4, ...ends });
    expect(replica.says('requestVoteResponse')).toMatchObject([{ to: 2, term: 4, granted }]);
  });

  it('would not be given while a leader is heard, so that nobody disturbs it (section 6; thesis, section 4.2.3)', () => {
    const replica = new ReplicaUnderTest({ log: '1' }).hears(2, { ...heartbeat, prevLogIndex: 1, prevLogTerm: 1 });
    const wouldBe = { ...asked, term: 3, isPreVote: true };
    replica.says('appendEntriesResponse');
    expect(replica.hears(3, wouldBe).says('requestVoteResponse')).toMatchObject([{ granted: false, term: 2 }]);
    expect(replica.wait(electionUs).hears(3, wouldBe).says('requestVoteResponse')).toMatchObject([
      { granted: true, term: 3 },
    ]);
  });
});

it('packets of another group are ignored, also those of an earlier group on the same node', () => {
  const replica = new ReplicaUnderTest({ log: '1' });
  replica.receive(2, { ...asked, group: 1 + 2 ** 16 });
  expect(replica.host.sent).toEqual([]);
});

/** Leadership transfer: section 3.10 of Ongaro's thesis, sentence by sentence. */
import { describe, expect, it } from 'vitest';
import { Group } from './group.ts';
import { electionUs, gateway, heartbeatUs, ReplicaUnderTest } from './replica-under-test.ts';

const open = { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 } as const;

function leading(): ReplicaUnderTest {
  return new ReplicaUnderTest().stands(2).isFollowedBy(2, 3);
}

describe('the prior leader', () => {
  it('stops accepting new client requests', () => {
    const replica = leading().hears(2, { kind: 'transferLeadership', term: 1, transferee: 2 });
    replica.receive(gateway, open);
    expect(replica.log).toBe('1');
  });

  it('brings the target’s log up to date, and only then tells it to stand', () => {
    const replica = leading();
    replica.receive(gateway, open);
    replica.says('timeoutNow');
    replica.hears(2, { kind: 'transferLeadership', term: 1, transferee: 2 });
    expect(replica.says('timeoutNow')).toEqual([]);
    replica
      .wait(heartbeatUs)
      .hears(3, { kind: 'appendEntriesResponse', term: 1, round: 9, rejected: false, comparedIndex: 2, index: 2 });
    expect(replica.says('timeoutNow')).toEqual([]);
    replica.hears(2, { kind: 'appendEntriesResponse', term: 1, round: 9, rejected: false, comparedIndex: 2, index: 2 });
    expect(replica.says('timeoutNow')).toMatchObject([{ to: 2, term: 1 }]);
  });

  it('gives up after about an election timeout, and resumes accepting requests', () => {
    const replica = leading().hears(2, { kind: 'transferLeadership', term: 1, transferee: 2 });
    for (let waitedUs = 0; waitedUs <= electionUs; waitedUs += heartbeatUs) replica.wait(heartbeatUs).isFollowedBy(3);
    replica.receive(gateway, open);
    expect(replica.log).toBe('11');
  });

  it('hands on to nobody who does not vote, and heeds nobody who asked an earlier leader', () => {
    const replica = leading()
      .hears(4, { kind: 'transferLeadership', term: 1, transferee: 4 })
      .hears(2, { kind: 'transferLeadership', term: 0, transferee: 2 });
    replica.receive(gateway, open);
    expect(replica.log).toBe('11');
  });
});

describe('the target server', () => {
  it('starts an election at once, without waiting and without asking first', () => {
    const heartbeat = {
      kind: 'appendEntries',
      term: 1,
      round: 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      leaderCommit: 0,
      entries: [],
    } as const;
    const replica = new ReplicaUnderTest().hears(2, heartbeat, { kind: 'timeoutNow', term: 1 });
    expect(replica.says('requestVote')).toMatchObject([
      { to: 2, isPreVote: false, term: 2 },
      { to: 3, isPreVote: false, term: 2 },
    ]);
  });

  it('is voted for although the others still hear the prior leader (thesis, section 4.2.3)', () => {
    const group = new Group(3, {}).led(1);
    group.command(3, 'lead').run(20_000);
    expect(group.leader).toBe(3);
  });
});

it('a leader that is to be restarted makes way first, and nobody waits for an election', () => {
  const group = new Group(3, {}).led(2);
  group.command(2, 'drain').run(20_000);
  expect([1, 3]).toContain(group.leader);
});

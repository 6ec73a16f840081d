/** Clients and reads: section 8 of the Raft paper, and section 6.4 of Ongaro's thesis. */
import { describe, expect, it } from 'vitest';
import { runningDigests } from '../../../../src/protocols/raft-chat/state/room.ts';
import type { PacketOf } from '../../../../src/protocols/raft-chat/wire/packets.ts';
import { electionUs, entries, gateway, ReplicaUnderTest } from './replica-under-test.ts';

const read: PacketOf<'read'> = { kind: 'read', client: 7, nonce: 5, readId: 1, room: 'general', from: 1, limit: 9 };
const heartbeat = {
  kind: 'appendEntries',
  term: 1,
  round: 1,
  prevLogIndex: 0,
  prevLogTerm: 0,
  leaderCommit: 0,
  entries: [],
} as const;

describe('a leader that is asked to read', () => {
  it('commits a no-op of its term first: until then it does not know which entries are committed', () => {
    const replica = new ReplicaUnderTest({ log: '11' }).stands(2);
    replica.receive(gateway, read);
    const { term, round } = replica.says('appendEntries').at(-1)!;
    replica.hears(2, {
      kind: 'appendEntriesResponse',
      term,
      round: round + 1,
      rejected: false,
      comparedIndex: 2,
      index: 2,
    });
    expect(replica.says('readResponse')).toEqual([]);
    replica.hears(2, {
      kind: 'appendEntriesResponse',
      term,
      round: round + 1,
      rejected: false,
      comparedIndex: 3,
      index: 3,
    });
    expect(replica.says('readResponse')).toHaveLength(1);
  });

  it('exchanges heartbeats with a majority before it responds, that began after the request', () => {
    const replica = new ReplicaUnderTest().stands(2).isFollowedBy(2, 3);
    const answer = (round: number) => {
      replica.hears(3, { kind: 'appendEntriesResponse', term: 1, round, rejected: false, comparedIndex: 1, index: 1 });
    };
    replica.receive(gateway, read);
    const { round } = replica.says('appendEntries').at(-1)!;
    answer(round - 1);
    expect(replica.says('readResponse')).toEqual([]);
    answer(round);
    expect(replica.says('readResponse')).toMatchObject([{ to: gateway, readId: 1, head: 0 }]);
  });

  it('steps down if an election timeout elapses without a round of heartbeats to a majority (thesis, section 6.2)', () => {
    const replica = new ReplicaUnderTest()
      .stands(2)
      .isFollowedBy(2, 3)
      .wait(electionUs + 100_000);
    expect(replica.host.log).toContain('observe sometimes stepped-down');
    replica.says('appendEntries');
    replica.receive(gateway, read);
    expect(replica.host.sent.map(({ packet }) => packet.kind)).toEqual(['leaderHint']);
  });
});

it('a leader whose own disk stands still does not count itself among those that follow it', () => {
  const replica = new ReplicaUnderTest().stands(2).isFollowedBy(2);
  replica.isDiskHeld = true;
  replica.receive(gateway, { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 });
  for (let beat = 0; beat < 10; beat++) replica.isFollowedBy(2);
  expect(replica.host.log).toContain('observe sometimes stepped-down');
});

describe('a follower', () => {
  it('asks the leader for a read index, and waits until it has applied that far', () => {
    const replica = new ReplicaUnderTest().hears(2, heartbeat);
    replica.receive(gateway, read);
    const { requestId, to } = replica.says('readIndex')[0]!;
    expect(to).toBe(2);
    replica.hears(2, { kind: 'readIndexResponse', term: 1, requestId, index: 2 });
    expect(replica.says('readResponse')).toEqual([]);
    replica.hears(2, { ...heartbeat, leaderCommit: 2, entries: entries(0, '11') });
    expect(replica.says('readResponse')).toMatchObject([{ to: gateway, readId: 1 }]);
  });

  it('takes no answer for one to another question', () => {
    const replica = new ReplicaUnderTest().hears(2, heartbeat);
    replica.receive(gateway, read);
    const { requestId } = replica.says('readIndex')[0]!;
    replica.hears(2, { kind: 'readIndexResponse', term: 1, requestId: requestId - 1, index: 0 });
    expect(replica.says('readResponse')).toEqual([]);
  });

  it('does not take the word of a later leader for what only a former one had', () => {
    const replica = new ReplicaUnderTest().hears(2, { ...heartbeat, entries: entries(0, '11') });
    replica.receive(gateway, read);
    const { requestId } = replica.says('readIndex')[0]!;
    // Meanwhile, node 2 was elected again, without these entries, and has committed others.
    replica.hears(2, { kind: 'readIndexResponse', term: 2, requestId, index: 2 });
    expect([replica.commit, replica.says('readResponse')]).toEqual([0, []]);
    replica.hears(2, { ...heartbeat, term: 2, leaderCommit: 2, entries: entries(0, '22') });
    expect([replica.log, replica.commit]).toEqual(['22', 2]);
  });

  it('hands on to the leader what is to stand in the log', () => {
    const open = { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 } as const;
    const replica = new ReplicaUnderTest().hears(2, heartbeat);
    replica.receive(gateway, open);
    expect(replica.says('relay')).toMatchObject([{ to: 2, origin: gateway, packet: open }]);
    const leader = new ReplicaUnderTest({ id: 2 }).stands(1).isFollowedBy(1);
    leader.receive(1, { kind: 'relay', group: 1, origin: gateway, packet: open });
    expect(leader.isFollowedBy(1).commit).toBe(2);
  });

  it('says so when it knows no leader', () => {
    const replica = new ReplicaUnderTest();
    replica.receive(gateway, read);
    expect(replica.says('leaderHint')).toMatchObject([{ to: gateway, leader: 0 }]);
  });
});

function submit(...messageIds: readonly string[]) {
  const encoder = new TextEncoder();
  const requests = messageIds.map(
    (messageId) => ({ kind: 'message', room: 'general', bytes: encoder.encode(messageId) }) as const,
  );
  const asker = { client: 7, nonce: 5, room: 'general', session: 1 };
  return { kind: 'submit', ...asker, first: 1, digest: 0, requests } as const;
}

it('a command that comes twice is executed once: its serial number says that it was (section 8)', () => {
  const replica = new ReplicaUnderTest().stands(2);
  replica.receive(gateway, { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 });
  replica.isFollowedBy(2);
  for (let time = 0; time < 3; time++) {
    replica.receive(gateway, submit('t1'));
    replica.isFollowedBy(2);
  }
  expect(replica.host.log.filter((line) => line.startsWith('observe applied'))).toEqual([
    'observe applied general 1 t1',
  ]);
});

it('another command under a serial number that is taken is not executed, nor is what follows it, and hears whose it is', () => {
  const replica = new ReplicaUnderTest().stands(2);
  replica.receive(gateway, { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 });
  replica.isFollowedBy(2);
  replica.receive(gateway, submit('t1', 't2'));
  // Taken, but not committed yet.
  replica.receive(gateway, submit('t3', 't4', 't5'));
  replica.isFollowedBy(2);
  replica.receive(gateway, submit('t3', 't4', 't5'));
  const digest = runningDigests(0, submit('t1', 't2').requests)[2];
  expect(replica.says('submitResponse')).toMatchObject([{ to: gateway, progress: { session: 1, through: 2, digest } }]);
  replica.isFollowedBy(2);
  expect(replica.host.log.filter((line) => line.startsWith('observe applied'))).toEqual([
    'observe applied general 1 t1',
    'observe applied general 2 t2',
  ]);
});

/** When a leader sends what. */
import { describe, expect, it } from 'vitest';
import { entries, gateway, heartbeatUs, ReplicaUnderTest } from '../../raft-paper/replica-under-test.ts';

const open = (client: number) =>
  ({ kind: 'openSession', client, nonce: 5, room: 'general', previousSession: 0 }) as const;

/** Acknowledges the newest append to this follower completely. */
function answer(replica: ReplicaUnderTest, follower: number): void {
  const sent = replica.says('appendEntries').filter(({ to }) => to === follower);
  const { term, round, prevLogIndex, entries: more } = sent.at(-1)!;
  const comparedIndex = prevLogIndex + more.length;
  replica.hears(follower, {
    kind: 'appendEntriesResponse',
    term,
    round,
    rejected: false,
    comparedIndex,
    index: comparedIndex,
  });
}

/** An idle leader that then receives this many requests. */
function leading(requests = 0, settings = {}): ReplicaUnderTest {
  const replica = new ReplicaUnderTest({ settings }).stands(2).isFollowedBy(2, 3);
  for (let client = 1; client <= requests; client++) replica.receive(gateway, open(client));
  return replica;
}

/** The number of entries in each batch that follower 2 was sent. */
function batchSizes(replica: ReplicaUnderTest): readonly number[] {
  const batches = replica.says('appendEntries').filter(({ to, entries }) => to === 2 && entries.length > 0);
  return batches.map(({ entries }) => entries.length);
}

describe('a leader', () => {
  it('skips one heartbeat to a follower that has answered a round since the last one', () => {
    const replica = new ReplicaUnderTest().stands(2).isFollowedBy(2, 3).wait(heartbeatUs);
    replica.says('appendEntries');
    replica.receive(gateway, open(7));
    answer(replica, 2);
    const heartbeat = () =>
      replica
        .wait(heartbeatUs)
        .says('appendEntries')
        .map(({ to }) => to);
    expect(heartbeat()).toEqual([3]);
    expect(heartbeat()).toEqual([2, 3]);
  });

  it('sends a request at once when idle, however soon after the last commit', () => {
    const replica = leading();
    for (let client = 1; client <= 5; client++) {
      replica.receive(gateway, open(client));
      answer(replica, 2);
      expect(replica.commit).toBe(1 + client);
    }
  });

  it('collects requests while two batches are uncommitted, and sends them with the next commit', () => {
    const replica = leading(5);
    answer(replica, 2);
    expect(batchSizes(replica)).toEqual([3]);
  });

  it('sends collected requests with the next heartbeat if the commit stalls', () => {
    const replica = leading(5);
    expect(batchSizes(replica)).toEqual([1, 1]);
    expect(batchSizes(replica.wait(heartbeatUs))).toEqual([3]);
  });

  it('pauses between batches if `batchUs` is set, despite commits meanwhile', () => {
    const replica = leading(3, { batchUs: 10_000 });
    answer(replica, 2);
    expect(batchSizes(replica)).toEqual([]);
    expect(batchSizes(replica.wait(10_000))).toEqual([2]);
  });

  it('does not answer whether a room exists before it knows the commit index', () => {
    const replica = new ReplicaUnderTest().stands(2);
    const answers = () => replica.host.log.filter((line) => line === `send ${gateway} ensureRoomResponse`);
    replica.receive(gateway, { kind: 'ensureRoom', room: 'random', exists: false });
    expect(answers()).toHaveLength(0);
    replica.isFollowedBy(2, 3);
    expect(answers()).toHaveLength(1);
  });

  it('sends a full batch at once', () => {
    expect(batchSizes(leading(70))).toEqual([1, 1, 64]);
  });
});

it('a follower applies up to the read index without another append', () => {
  const replica = new ReplicaUnderTest();
  replica.hears(2, {
    kind: 'appendEntries',
    term: 1,
    round: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    entries: entries(0, '11'),
  });
  replica.receive(gateway, { kind: 'read', client: 7, nonce: 5, readId: 1, room: 'general', from: 1, limit: 9 });
  replica.hears(2, {
    kind: 'readIndexResponse',
    term: 1,
    requestId: replica.says('readIndex')[0]!.requestId,
    index: 2,
  });
  expect(replica.says('readResponse')).toHaveLength(1);
});

/** When a leader sends what. */
import { describe, expect, it } from 'vitest';
import { entries, gateway, heartbeatUs, Subject } from '../../raft-paper/subject.ts';

const open = (client: number) =>
  ({ kind: 'openSession', client, nonce: 5, room: 'general', previousSession: 0 }) as const;

/** Acknowledges the newest append to this follower completely. */
function answer(subject: Subject, follower: number): void {
  const sent = subject.says('appendEntries').filter(({ to }) => to === follower);
  const { term, round, prevLogIndex, entries: more } = sent.at(-1)!;
  const comparedIndex = prevLogIndex + more.length;
  subject.hears(follower, {
    kind: 'appendEntriesResponse',
    term,
    round,
    rejected: false,
    comparedIndex,
    index: comparedIndex,
  });
}

/** An idle leader that then receives this many requests. */
function leading(requests = 0, settings = {}): Subject {
  const subject = new Subject({ settings }).stands(2).isFollowedBy(2, 3);
  for (let client = 1; client <= requests; client++) subject.receive(gateway, open(client));
  return subject;
}

/** The number of entries in each batch that follower 2 was sent. */
function batchSizes(subject: Subject): readonly number[] {
  const batches = subject.says('appendEntries').filter(({ to, entries }) => to === 2 && entries.length > 0);
  return batches.map(({ entries }) => entries.length);
}

describe('a leader', () => {
  it('skips one heartbeat to a follower that has answered a round since the last one', () => {
    const subject = new Subject().stands(2).isFollowedBy(2, 3).wait(heartbeatUs);
    subject.says('appendEntries');
    subject.receive(gateway, open(7));
    answer(subject, 2);
    const heartbeat = () =>
      subject
        .wait(heartbeatUs)
        .says('appendEntries')
        .map(({ to }) => to);
    expect(heartbeat()).toEqual([3]);
    expect(heartbeat()).toEqual([2, 3]);
  });

  it('sends a request at once when idle, however soon after the last commit', () => {
    const subject = leading();
    for (let client = 1; client <= 5; client++) {
      subject.receive(gateway, open(client));
      answer(subject, 2);
      expect(subject.commit).toBe(1 + client);
    }
  });

  it('collects requests while two batches are uncommitted, and sends them with the next commit', () => {
    const subject = leading(5);
    answer(subject, 2);
    expect(batchSizes(subject)).toEqual([3]);
  });

  it('sends collected requests with the next heartbeat if the commit stalls', () => {
    const subject = leading(5);
    expect(batchSizes(subject)).toEqual([1, 1]);
    expect(batchSizes(subject.wait(heartbeatUs))).toEqual([3]);
  });

  it('pauses between batches if `batchUs` is set, despite commits meanwhile', () => {
    const subject = leading(3, { batchUs: 10_000 });
    answer(subject, 2);
    expect(batchSizes(subject)).toEqual([]);
    expect(batchSizes(subject.wait(10_000))).toEqual([2]);
  });

  it('does not answer whether a room exists before it knows the commit index', () => {
    const subject = new Subject().stands(2);
    const answers = () => subject.host.log.filter((line) => line === `send ${gateway} ensureRoomResponse`);
    subject.receive(gateway, { kind: 'ensureRoom', room: 'random', exists: false });
    expect(answers()).toHaveLength(0);
    subject.isFollowedBy(2, 3);
    expect(answers()).toHaveLength(1);
  });

  it('sends a full batch at once', () => {
    expect(batchSizes(leading(70))).toEqual([1, 1, 64]);
  });
});

it('a follower applies up to the read index without another append', () => {
  const subject = new Subject();
  subject.hears(2, {
    kind: 'appendEntries',
    term: 1,
    round: 1,
    prevLogIndex: 0,
    prevLogTerm: 0,
    leaderCommit: 0,
    entries: entries(0, '11'),
  });
  subject.receive(gateway, { kind: 'read', client: 7, nonce: 5, readId: 1, room: 'general', from: 1, limit: 9 });
  subject.hears(2, {
    kind: 'readIndexResponse',
    term: 1,
    requestId: subject.says('readIndex')[0]!.requestId,
    index: 2,
  });
  expect(subject.says('readResponse')).toHaveLength(1);
});

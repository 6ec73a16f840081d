/** When a leader sends what. */
import { describe, expect, it } from 'vitest';
import { batchUs, entries, gateway, heartbeatUs, Subject } from '../../raft-paper/subject.ts';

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

  it('keeps new entries for the next batch, despite acknowledgements meanwhile', () => {
    const subject = new Subject().stands(2).isFollowedBy(2, 3).wait(batchUs);
    subject.says('appendEntries');
    subject.receive(gateway, open(7));
    subject.receive(gateway, open(8));
    answer(subject, 2);
    expect(subject.says('appendEntries')).toEqual([]);
    expect(subject.log).toBe('11');
    const next = subject
      .wait(batchUs)
      .says('appendEntries')
      .findLast(({ to }) => to === 2);
    expect(next?.entries).toHaveLength(1);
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
    const subject = new Subject().stands(2).isFollowedBy(2, 3).wait(batchUs);
    for (let client = 1; client <= 65; client++) subject.receive(gateway, open(client));
    expect(subject.log).toHaveLength(66);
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

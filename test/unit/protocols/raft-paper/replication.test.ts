/** Log replication: figure 2 and sections 5.3, 5.4.2 and 5.5 of the Raft paper, sentence by sentence. */
import { describe, expect, it } from 'vitest';
import type { LogEntry } from '../../../../src/protocols/raft-chat/state/entry.ts';
import { entries, gateway, heartbeatUs, ReplicaUnderTest } from './replica-under-test.ts';

/** From the leader of term 4: these entries behind `after`. */
function append(prevLogIndex: number, prevLogTerm: number, terms: string, leaderCommit = 0) {
  return {
    kind: 'appendEntries',
    term: 4,
    round: 1,
    prevLogIndex,
    prevLogTerm,
    leaderCommit,
    entries: entries(prevLogIndex, terms),
  } as const;
}

describe('a follower', () => {
  it.each([
    ['replies false if its log has no entry at prevLogIndex', '1', append(2, 1, '4'), '1'],
    ['replies false if that entry’s term is another', '113', append(3, 2, '4'), '113'],
  ])('%s', (_, log, packet, left) => {
    const replica = new ReplicaUnderTest({ log }).hears(2, packet);
    expect(replica.says('appendEntriesResponse')).toMatchObject([
      { rejected: true, comparedIndex: packet.prevLogIndex },
    ]);
    expect(replica.log).toBe(left);
  });

  // Figure 7: the leader of term 8 has 1114455666.
  it.each([
    ['(a) lacks one entry', '111445566'],
    ['(b) lacks many', '1114'],
    ['(c) has one more', '11144556666'],
    ['(d) has more, of a later term', '111445566677'],
    ['(e) lacks some, and has others', '1114444'],
    ['(f) has entries of terms that nobody else knows', '11122233333'],
  ])('%s, and takes over the leader’s log (figure 7)', (_, log) => {
    const replica = new ReplicaUnderTest({ log });
    const leaders = '1114455666';
    const from = { term: 8, round: 1, leaderCommit: 0 };
    for (let prevLogIndex = leaders.length; prevLogIndex >= 0; prevLogIndex--) {
      const prevLogTerm = Number(leaders[prevLogIndex - 1] ?? 0);
      const rest = entries(prevLogIndex, `${leaders.slice(prevLogIndex)}8`);
      replica.hears(2, { kind: 'appendEntries', ...from, prevLogIndex, prevLogTerm, entries: rest });
      if (!replica.says('appendEntriesResponse').at(-1)!.rejected) break;
    }
    expect(replica.log).toBe(`${leaders}8`);
  });

  it('deletes an entry that conflicts with a new one, and all that follow it', () => {
    expect(new ReplicaUnderTest({ log: '11333' }).hears(2, append(2, 1, '4')).log).toBe('114');
  });

  it('deletes nothing where there is no conflict: a late packet takes back nothing (section 5.5)', () => {
    const replica = new ReplicaUnderTest({ log: '11' }).hears(
      2,
      append(2, 1, '444'),
      append(2, 1, '4'),
      append(1, 1, ''),
    );
    expect(replica.log).toBe('11444');
  });

  it('sets commitIndex to the lower of leaderCommit and the index of the last new entry', () => {
    expect(new ReplicaUnderTest({ log: '11' }).hears(2, append(2, 1, '44', 3)).commit).toBe(3);
    expect(new ReplicaUnderTest({ log: '11' }).hears(2, append(2, 1, '44', 9)).commit).toBe(4);
    // What stands behind that may be somebody else’s.
    expect(new ReplicaUnderTest({ log: '11333' }).hears(2, append(2, 1, '', 5)).commit).toBe(2);
  });

  it('acknowledges what is on stable storage (figure 2)', () => {
    const replica = new ReplicaUnderTest({ log: '11' });
    replica.hears(2, append(2, 1, '')).says('appendEntriesResponse');
    replica.isDiskHeld = true;
    expect(replica.hears(2, append(2, 1, '44')).says('appendEntriesResponse')).toEqual([]);
    expect(replica.hears(2, append(4, 4, '')).says('appendEntriesResponse')).toMatchObject([
      { comparedIndex: 4, index: 2 },
    ]);
    replica.isDiskHeld = false;
    replica.runDisk();
    expect(replica.says('appendEntriesResponse')).toMatchObject([{ comparedIndex: 4, index: 4 }]);
  });

  it('takes no completion of what was overwritten meanwhile for one of what stands there now', () => {
    const replica = new ReplicaUnderTest({ log: '11' });
    replica.isDiskHeld = true;
    replica
      .hears(2, append(2, 1, '44'))
      .hears(3, { ...append(2, 1, '55'), term: 5 })
      .says('appendEntriesResponse');
    replica.isDiskHeld = false;
    replica.runDisk();
    expect(replica.says('appendEntriesResponse').map(({ index }) => index)).toEqual([2, 4]);
  });

  it('would rather stop than delete what is committed (section 5.4.3)', () => {
    const replica = new ReplicaUnderTest({ log: '11' }).hears(2, append(2, 1, '', 2));
    expect(() => replica.hears(2, append(1, 1, '4'))).toThrow('committed entries are never truncated');
    expect(replica.log).toBe('11');
  });

  it('acknowledges nothing that it has not seen to be the leader’s', () => {
    expect(
      new ReplicaUnderTest({ log: '11333' }).hears(2, append(2, 1, '')).says('appendEntriesResponse'),
    ).toMatchObject([{ index: 2 }]);
  });
});

describe('a leader', () => {
  const open = { kind: 'openSession', client: 7, nonce: 5, room: 'general', previousSession: 0 } as const;

  /** Of term 2, with all that it has committed, and one more entry on its way. */
  function leading(): ReplicaUnderTest {
    const replica = new ReplicaUnderTest({ log: '1' }).stands(2).isFollowedBy(2, 3);
    replica.says('appendEntries');
    replica.receive(gateway, open);
    return replica;
  }

  it('appends a command to its log, and sends it to each of the others in parallel', () => {
    const replica = leading();
    const sent = replica
      .says('appendEntries')
      .map(({ to, prevLogIndex, entries: [entry] }) => [to, prevLogIndex, (entry as LogEntry).body]);
    expect(sent).toMatchObject([2, 3].map((to) => [to, 2, { kind: 'openSession', client: 7 }]));
  });

  it('commits an entry once a majority has it, and notifies the others with what it sends next', () => {
    const replica = leading();
    expect(replica.commit).toBe(2);
    expect(replica.isFollowedBy(3).commit).toBe(3);
    replica.says('appendEntries');
    expect(replica.wait(heartbeatUs).says('appendEntries')[0]).toMatchObject({ leaderCommit: 3 });
  });

  it('counts its own copy when its disk has it, and not before (thesis, section 10.2.1)', () => {
    const replica = new ReplicaUnderTest({ log: '1' }).stands(2).isFollowedBy(2);
    replica.isDiskHeld = true;
    replica.receive(gateway, open);
    expect(replica.isFollowedBy(2).commit).toBe(2);
    replica.isDiskHeld = false;
    replica.runDisk();
    expect(replica.commit).toBe(3);
  });

  it('never overwrites or deletes entries in its own log (leader append-only)', () => {
    expect(new ReplicaUnderTest({ log: '1123' }).stands(2).log).toBe('11234');
  });

  it('commits no entry of an earlier term by counting replicas (section 5.4.2, figure 8)', () => {
    const replica = new ReplicaUnderTest({ log: '122' }).stands(2);
    const { term, round } = replica.says('appendEntries')[0]!;
    replica.hears(2, { kind: 'appendEntriesResponse', term, round, rejected: false, comparedIndex: 3, index: 3 });
    expect(replica.commit).toBe(0);
    replica.hears(2, { kind: 'appendEntriesResponse', term, round, rejected: false, comparedIndex: 4, index: 4 });
    expect(replica.commit).toBe(4);
  });

  it('decrements nextIndex and retries when a follower refuses', () => {
    const replica = new ReplicaUnderTest({ log: '1112' }).stands(2);
    const { term, round, prevLogIndex } = replica.says('appendEntries').at(-1)!;
    expect(prevLogIndex).toBe(4);
    replica.hears(3, { kind: 'appendEntriesResponse', term, round, rejected: true, comparedIndex: 4, index: 2 });
    expect(replica.says('appendEntries')).toMatchObject([{ to: 3, prevLogIndex: 2, prevLogTerm: 1, entries: [] }]);
    replica.hears(3, { kind: 'appendEntriesResponse', term, round, rejected: false, comparedIndex: 2, index: 2 });
    expect(replica.says('appendEntries')).toMatchObject([{ to: 3, prevLogIndex: 2, entries: entries(2, '123') }]);
  });

  it('goes on sending to a follower that does not answer (section 5.3)', () => {
    const replica = leading();
    for (let beat = 0; beat < 5; beat++) {
      replica
        .hears(2, { kind: 'appendEntriesResponse', term: 2, round: 1, rejected: false, comparedIndex: 2, index: 2 })
        .says('appendEntries');
      expect(
        replica
          .wait(heartbeatUs)
          .says('appendEntries')
          .map(({ to }) => to),
      ).toContain(3);
    }
  });
});

it('after a restart, a replica has its log, its term and its vote, and applies its log from the beginning', () => {
  const replica = new ReplicaUnderTest({ log: '112', term: 3 });
  expect([replica.log, replica.commit]).toEqual(['112', 0]);
  expect(replica.hears(2, { ...append(3, 2, '4', 4) }).commit).toBe(4);
});

/** A replica keeps what it has acknowledged, however slow or damaged its disk is. */

import { describe, expect, it } from 'vitest';
import type { EntryBody } from '../../../../src/protocols/raft-chat/state/entry.ts';
import { inlineScenario } from '../../../support/inline-scenario.ts';
import { run } from '../../../support/run.ts';
import { statedOptions } from '../../../support/run-options.ts';
import { entries, gateway, heartbeatUs, ReplicaUnderTest } from '../raft-paper/replica-under-test.ts';
import { said } from './entries.ts';

const open = { kind: 'openSession', room: 'general', client: 7, nonce: 5, previousSession: 0 } as const;
/** The first entry opens a session, the others are its messages. */
const bodies: Readonly<Record<number, EntryBody>> = {
  1: open,
  ...Object.fromEntries(Array.from({ length: 9 }, (_, nth) => [nth + 2, said(nth + 1)])),
};

/** From the leader of term 1: `count` entries after `after`. */
function append(prevLogIndex: number, count: number, leaderCommit: number, round = 1) {
  const more = entries(prevLogIndex, '1'.repeat(count), bodies);
  return { kind: 'appendEntries', term: 1, round, prevLogIndex, prevLogTerm: 1, leaderCommit, entries: more } as const;
}

/** A vote request from a candidate whose log ends at `last`. */
function poll(lastLogIndex: number) {
  return {
    kind: 'requestVote',
    term: 2,
    isPreVote: false,
    isLogComplete: false,
    lastLogIndex,
    lastLogTerm: 1,
  } as const;
}

function fetchFrom(replica: ReplicaUnderTest, index: number): void {
  replica.receive(gateway, { kind: 'fetch', room: 'general', from: index - 1, limit: 1 });
}

/** Damages the entry where it was first written, and reads it. */
function lose(replica: ReplicaUnderTest, index: number): void {
  const bytes = replica.host.files.get('log-000001')!;
  const { frame } = entries(index - 1, '1', bodies)[0]!;
  bytes[Buffer.from(bytes).indexOf(frame) + frame.length - 1]! ^= 1;
  fetchFrom(replica, index);
}

function hasSnapshot({ host }: ReplicaUnderTest, index: number): boolean {
  return host.files.has(`snapshot-00000${index}`);
}

/** Completes all pending disk operations. */
function catchUp(replica: ReplicaUnderTest): void {
  replica.slow = undefined;
  replica.runDisk();
}

describe('a replica whose disk is slow', () => {
  const settings = { cache: 1 };

  it('keeps its own snapshot when an older one from the leader is complete', () => {
    const often = { snapshotBytes: 1 };
    const other = new ReplicaUnderTest({ id: 2, log: '111', bodies, settings: often }).hears(3, append(3, 0, 3));
    const bytes = other.host.files.get('snapshot-000003')!;
    const replica = new ReplicaUnderTest({ log: '11', bodies, settings: often });
    replica.slow = /received/;
    replica.hears(2, { kind: 'snapshotChunk', index: 3, sizeBytes: bytes.length, from: 0, bytes });
    // A leader that still has all entries continues.
    replica.hears(3, append(2, 4, 0), append(6, 0, 6, 2));
    expect(hasSnapshot(replica, 6)).toBe(true);
    catchUp(replica);
    expect([hasSnapshot(replica, 3), hasSnapshot(replica, 6)]).toEqual([false, true]);
    replica.says('appendEntriesResponse');
    expect(replica.hears(2, poll(3)).says('requestVoteResponse')).toMatchObject([{ granted: false }]);
  });

  it('votes by its lost entries until the repair is durable', () => {
    const replica = new ReplicaUnderTest({ log: '1111111111', bodies, settings }).hears(2, append(10, 0, 10));
    lose(replica, 6);
    replica.hears(2, append(10, 0, 10, 2));
    expect(replica.says('appendEntriesResponse').at(-1)).toMatchObject({ rejected: true, index: 5 });
    replica.slow = /^write log/;
    replica.hears(2, append(5, 5, 10, 3));
    lose(replica, 3);
    // Node 3 lacks entries that this node and node 2 have committed.
    expect(replica.hears(3, poll(6)).says('requestVoteResponse')).toMatchObject([{ granted: false }]);
  });

  it('does not count entries as durable that were truncated and appended again during a write', () => {
    const replica = new ReplicaUnderTest({ log: '111111', bodies, settings }).hears(2, append(6, 0, 6));
    replica.slow = /^write log/;
    replica.hears(2, append(6, 2, 6, 2));
    lose(replica, 4);
    replica.hears(2, append(3, 5, 6, 3));
    catchUp(replica);
    replica.hears(2, append(8, 2, 10, 4), append(10, 0, 10, 5));
    replica.says('appendEntriesResponse');
    fetchFrom(replica, 4);
    expect(replica.says('fetchResponse')).toHaveLength(1);
  });

  it('continues when a newer snapshot replaces the one that it checks for damage', () => {
    const replica = new ReplicaUnderTest({ log: '1111', settings: { snapshotBytes: 1 } }).stands(2).isFollowedBy(2);
    const { term, round } = replica.wait(heartbeatUs).says('appendEntries').at(-1)!;
    replica.hears(3, { kind: 'appendEntriesResponse', term, round, rejected: true, comparedIndex: 5, index: 0 });
    expect(replica.says('snapshotChunk')).toMatchObject([{ to: 3, index: 5 }]);
    // Node 3 reports the snapshot as damaged, so the leader checks it.
    replica.slow = /^(size|read) snapshot-000005/;
    replica.hears(3, { kind: 'snapshotChunkResponse', index: 5, nextOffset: 0, isValid: false });
    for (let client = 10; client < 30; client++) {
      replica.receive(gateway, { ...open, client });
      replica.isFollowedBy(2);
    }
    expect(hasSnapshot(replica, 5)).toBe(false);
    catchUp(replica);
    replica.receive(gateway, { kind: 'memberships', clients: [] });
    expect(replica.says('membershipsResponse')).toHaveLength(1);
  });
});

describe('a replica that loses power after a snapshot, while a new segment begins', () => {
  /** The disk afterwards. Entries 1 to 3 were acknowledged. */
  function left(): Map<string, Uint8Array> {
    const replica = new ReplicaUnderTest({ log: '111', bodies, settings: { snapshotBytes: 1, segmentBytes: 1 } });
    // The snapshot and the entry for the new segment are being written at the same time.
    replica.isDiskHeld = true;
    replica.hears(2, append(3, 0, 3), append(3, 1, 3, 2));
    replica.isDiskHeld = false;
    replica.slow = /^write log-000002/;
    replica.runDisk();
    expect(hasSnapshot(replica, 3)).toBe(true);
    return replica.host.files;
  }

  it('recovers', () => {
    expect(new ReplicaUnderTest({ files: left() }).commit).toBe(3);
  });

  it('votes by its acknowledged entries, even if the snapshot is damaged', () => {
    const files = left();
    // Only the name of the new segment has become durable.
    files.set('log-000002', new Uint8Array(0));
    files.get('snapshot-000003')![20]! ^= 1;
    expect(new ReplicaUnderTest({ files }).hears(3, poll(1)).says('requestVoteResponse')).toMatchObject([
      { granted: false },
    ]);
  });
});

/** Some entries were evicted, and the newest were not on the leader's disk yet. */
it('a leader with a slow disk sends nothing in vain while it lacks entries that a follower needs', () => {
  const prepared = inlineScenario(`protocol: raft-chat, topology: { replicas: 3, gateways: 1, clients: 4, rooms: 1 },
    settings: { heartbeatUs: 19000, cache: 14 }, network: { duplicate: 0.5% }, disk: { latency: hdd },
    workload: { membership: 31 }, limits: { events: 20000 }`);
  const events = [46, 49, 91].map((seed) => run(statedOptions(prepared, String(seed))).events);
  expect(Math.max(...events)).toBeLessThan(5_000);
});

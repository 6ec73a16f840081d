import { describe, expect, it } from 'vitest';
import { QuorumDurability, Voters } from '../../../../src/checker/cluster/durability.ts';
import { RoomLog } from '../../../../src/checker/cluster/room-log.ts';
import { makeMessage } from '../../../../src/contract/index.ts';
import { FakeDiskReader } from '../../../support/fake-disk-reader.ts';

/** Two shards of one replica each, 1 and 2. */
function scene() {
  const disks = [new FakeDiskReader('shard-1', [1]), new FakeDiskReader('shard-2', [2])] as const;
  const nodes = disks.map((disk, nth) => {
    return { id: nth + 1, name: `s${nth + 1}`, role: 'replica', shard: nth + 1, leads: false, disk } as const;
  });
  const durable = new QuorumDurability([undefined, ...nodes]);
  const voters = new Voters([undefined, ...nodes], durable);
  const room = new RoomLog('general');
  const write = (node: 1 | 2, messageId: string) => {
    disks[node - 1]?.write(1, room.name, makeMessage(messageId, ''));
    durable.synced(node);
  };
  return { durable, write, voters: () => voters.of(room) };
}

describe('the voters of a room', () => {
  it('are those of the log with its durable messages, until one is applied', () => {
    const { write, voters } = scene();
    expect(voters()).toEqual([1, 2]);
    write(1, 'a');
    expect(voters()).toEqual([1]);
  });

  it('are those of the log from which its newest message was applied', () => {
    const { durable, write, voters } = scene();
    write(1, 'a');
    durable.onFirstApplied(1, 'general');
    // Broadcast while the room moves: it is behind the end of the room in the old shard, and
    // applied in the new one.
    write(1, 'b');
    write(2, 'b');
    durable.onFirstApplied(2, 'general');
    expect(voters()).toEqual([2]);
    write(1, 'c');
    expect(voters()).toEqual([2]);
  });
});

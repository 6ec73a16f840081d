import { describe, expect, it } from 'vitest';
import { GatewayShard } from '../../../../../src/protocols/raft-chat/gateway/shard.ts';
import type { Effect } from '../../../../../src/protocols/raft-chat/state/entry.ts';
import type { PacketOf, RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';
import { knobs } from '../settings.ts';

const leader = 1;
const guest = { client: 9, nonce: 5 };

/** A gateway that follows a shard from index 10 on, and has asked about one client. */
function scene() {
  const host = new FakeHost<RaftChatPacket>(4);
  const shard = new GatewayShard(host, { settings: knobs({}), shard: 1, replicas: [1, 2, 3] });
  const feed = (packet: Partial<PacketOf<'effects'>>) =>
    shard.addEffects(leader, {
      kind: 'effects',
      term: 1,
      isReset: false,
      after: 10,
      through: 10,
      effects: [],
      ...packet,
    });
  feed({ isReset: true });
  shard.lookUpRoomsOfClient(guest);
  const visited = (index: number) =>
    shard.onMemberships({ kind: 'membershipsResponse', index, clients: [{ ...guest, memberships: [] }] });
  return { feed, visited };
}

const effect = (change: Effect['change']): Effect => ({ index: 11, room: 'general', sender: undefined, change });

describe("a gateway's view of a shard", () => {
  it('returns the effects since a membership lookup', () => {
    const { feed, visited } = scene();
    const news = [effect({ kind: 'message', position: 1, bytes: new Uint8Array(1) })];
    feed({ through: 11, effects: news });
    expect(visited(10)).toEqual(news);
    expect(visited(11)).toEqual([]);
  });

  it('repeats a lookup that is older than an arrived room, or newer than the known effects', () => {
    const { feed, visited } = scene();
    feed({ through: 11, effects: [effect({ kind: 'movedIn', epoch: 1 })] });
    expect(visited(10)).toBeUndefined();
    expect(visited(12)).toBeUndefined();
    expect(visited(11)).toEqual([]);
  });
});

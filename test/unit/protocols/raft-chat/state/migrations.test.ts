import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { type EntryBody, makeEntry } from '../../../../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import { initialState, writeMigratingRoom } from '../../../../../src/protocols/raft-chat/state/state.ts';
import type { RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';

const room = 'general';
const sender = { client: 9, nonce: 5, session: 1, number: 1, digest: 7 };

function shard(members: ReadonlyMap<string, readonly number[]>) {
  const host = new FakeHost<RaftChatPacket>(1);
  const options = { rules: correctRules, retention: Number.POSITIVE_INFINITY, sessionExpiryRequests: 10 };
  const state = initialState(options, members);
  const apply = (body: EntryBody) => state.apply(makeEntry(state.applied + 1, 1, body), host.observe)?.change.kind;
  const say = (nth: number) => {
    const request = { kind: 'message', room, bytes: makeMessage(`t${nth}`, '').bytes } as const;
    return apply({ kind: 'request', sender: { ...sender, number: nth }, request });
  };
  return { state, apply, say, news: () => host.news() };
}

describe('a room that moves', () => {
  it('accepts nothing once it is sealed, and is removed when it is released', () => {
    const { state, apply, say } = shard(new Map([[room, [9]]]));
    apply({ kind: 'openSession', room, client: 9, nonce: 5, previousSession: 0 });
    expect(say(1)).toBe('message');
    apply({ kind: 'startMigration', room, epoch: 1, targetShard: 2 });
    expect(say(2)).toBeUndefined();
    expect(apply({ kind: 'startMigration', room, epoch: 1, targetShard: 3 })).toBeUndefined();
    expect(state.rooms.get(room)?.targetShard).toBe(2);
    expect(apply({ kind: 'finishMigration', room, epoch: 1 })).toBe('movedAway');
    expect(state.migrations.movedAway.get(room)).toEqual({ targetShard: 2, epoch: 1 });
  });

  it('arrives with its last message, with sessions and members, and each message once', () => {
    const from = shard(new Map([[room, [9]]]));
    from.apply({ kind: 'openSession', room, client: 9, nonce: 5, previousSession: 0 });
    for (const nth of [1, 2]) from.say(nth);
    from.apply({ kind: 'startMigration', room, epoch: 1, targetShard: 2 });
    const image = writeMigratingRoom(from.state.rooms.get(room)!);

    const to = shard(new Map());
    const carry = (position: number) => {
      const { bytes } = makeMessage(`t${position}`, '');
      return to.apply({
        kind: 'receiveMessage',
        room,
        epoch: 1,
        position,
        sender: { ...sender, number: position },
        bytes,
      });
    };
    expect(to.apply({ kind: 'receiveRoom', room, epoch: 1, image })).toBeUndefined();
    expect([carry(2), carry(1), carry(1), carry(2)]).toEqual([undefined, undefined, undefined, 'movedIn']);
    expect(to.news()).toEqual([
      'observe custom copied general 1',
      'observe custom copied general 2',
      'observe restored general 2',
      'observe custom arrived general 1',
    ]);
    expect(to.state.rooms.get(room)?.messageIndexes).toEqual([3, 5]);
    expect(to.state.rooms.get(room)?.members.has(9)).toBe(true);
    expect(to.say(2)).toBeUndefined();
    expect(to.say(3)).toBe('message');
    expect(to.apply({ kind: 'receiveRoom', room, epoch: 1, image })).toBeUndefined();
    expect(to.state.migrations.movingIn.size).toBe(0);
  });

  it('does not arrive late in a shard where it was deleted', () => {
    const from = shard(new Map([[room, [9]]]));
    from.apply({ kind: 'startMigration', room, epoch: 1, targetShard: 2 });
    const arrive = {
      kind: 'receiveRoom',
      room,
      epoch: 1,
      image: writeMigratingRoom(from.state.rooms.get(room)!),
    } as const;
    const to = shard(new Map());
    expect(to.apply(arrive)).toBe('movedIn');
    expect(to.apply({ kind: 'delete', room })).toBe('deleted');
    expect(to.apply(arrive)).toBeUndefined();
    expect(to.state.rooms.has(room)).toBe(false);
  });
});

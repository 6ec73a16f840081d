import { describe, expect, it } from 'vitest';
import { OperatorRequests } from '../../../../../src/protocols/raft-chat/gateway/operator-requests.ts';
import { GatewayShard, RoutingTable } from '../../../../../src/protocols/raft-chat/gateway/shard.ts';
import type { RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';
import { knobs } from '../settings.ts';

const room = 'general';

/** A gateway that has just booted, with two shards of one replica each. */
function scene() {
  const host = new FakeHost<RaftChatPacket>(4);
  const shards = [1, 2].map((shard) => new GatewayShard(host, { settings: knobs({}), shard, replicas: [shard] }));
  const routes = new RoutingTable(shards);
  const errands = new OperatorRequests(host, knobs({}), routes);
  /** The packets of its next attempt. */
  const next = () => {
    host.sent.splice(0);
    if (host.timers.has('operator general')) host.fire('operator general');
    return host.sent.flatMap(({ to: replica, packet }) => {
      if (packet.kind === 'ensureRoom') return [`${replica}: ${packet.exists ? 'make' : 'delete'} it`];
      return packet.kind === 'moveRoom' ? [`${replica}: ${packet.epoch} moves later, to ${packet.targetShard}`] : [];
    });
  };
  const prepared = (epoch: number | undefined, idOffset = 0) => {
    const request = host.sent.at(-1)?.packet;
    if (request?.kind !== 'prepareMove') expect.fail('no move is being prepared');
    errands.onMovePrepared({ kind: 'prepareMoveResponse', room, requestId: request.requestId + idOffset, epoch });
  };
  return { errands, next, prepared };
}

describe("operators' requests at a gateway", () => {
  it('create a room before they delete it', () => {
    const { errands, next } = scene();
    errands.ensureRoom(room, true);
    errands.ensureRoom(room, false);
    expect(next()).toEqual(['2: make it']);
    errands.onRoomEnsured({ kind: 'ensureRoomResponse', room, exists: true });
    expect(next()).toEqual(['2: delete it']);
  });

  it('move a room from where a fresh answer finds it, one move after the other', () => {
    const { errands, next, prepared } = scene();
    errands.moveRoom(room, 1);
    errands.moveRoom(room, 2);
    prepared(2, 1);
    prepared(3);
    errands.onMoveEnded({ kind: 'moveRoomResponse', room, epoch: 2 });
    expect(next()).toEqual(['2: 3 moves later, to 1']);
    errands.onMoveEnded({ kind: 'moveRoomResponse', room, epoch: 3 });
    prepared(4);
    expect(next()).toEqual(['2: 4 moves later, to 2']);
  });

  it('go on if there is nothing to move', () => {
    const { errands, next, prepared } = scene();
    errands.moveRoom(room, 2);
    errands.ensureRoom(room, false);
    prepared(undefined);
    expect(next()).toEqual(['2: delete it']);
  });
});

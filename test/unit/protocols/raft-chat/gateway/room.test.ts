import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { GatewayConnection } from '../../../../../src/protocols/raft-chat/gateway/clients.ts';
import { GatewayRoom } from '../../../../../src/protocols/raft-chat/gateway/room.ts';
import { initialMember } from '../../../../../src/protocols/raft-chat/state/room.ts';
import { correctDeliveryRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import type { RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';
import { knobs } from '../settings.ts';

const bytesAt = (position: number) => makeMessage(`t${position}`, '').bytes;

/** A room with a cache of two, pages of two and a window of four, and one member, client 9. */
function scene() {
  const host = new FakeHost<RaftChatPacket>(4);
  const fetched: string[] = [];
  const room = new GatewayRoom({
    host,
    rules: correctDeliveryRules,
    settings: knobs({ cache: 2, page: 2, window: 4 }),
    room: 'general',
    gatewayIdAndEpoch: { gatewayId: 7, connectionEpoch: 1 },
    requestPage: ({ from }) => fetched.push(`fetches from ${from}`),
  });
  const connection = new GatewayConnection(9, { kind: 'hello', nonce: 5, connectionNumber: 1, cursors: [] });
  const sent = () => {
    const pages = host.sent.splice(0).map(({ to, packet }) => {
      if (packet.kind !== 'page') return packet.kind;
      return `${to}: ${packet.page.from}..${packet.page.from + packet.page.items.length - 1}`;
    });
    return [...pages, ...fetched.splice(0)];
  };
  const say = (position: number) => {
    room.addMessage(position, bytesAt(position));
    room.sendPages();
  };
  return { room, connection, sent, say };
}

describe('a room at a gateway', () => {
  it('sends new messages to its members, at most a window ahead of their acknowledgements', () => {
    const { room, connection, say, sent } = scene();
    room.addMember(connection, initialMember);
    for (let position = 1; position <= 6; position++) say(position);
    expect(sent()).toEqual(['9: 1..1', '9: 2..2', '9: 3..3', '9: 4..4']);
    room.acknowledge(9, 0, 4, false);
    expect(sent()).toEqual(['9: 5..6']);
  });

  it('repeats messages that a client misses, and undelivered ones from before its previous hello', () => {
    const { room, connection, say, sent } = scene();
    room.addMember(connection, initialMember);
    say(1);
    say(2);
    sent();
    room.acknowledge(9, 0, 1, true);
    expect(sent()).toEqual(['9: 2..2']);
    room.resume(connection);
    expect(sent()).toEqual([]);
    room.resume(connection);
    expect(sent()).toEqual(['9: 2..2']);
  });

  it('fetches missing messages, and ignores those after the known head', () => {
    const { room, connection, say, sent } = scene();
    room.advanceHead(4);
    room.addMember(connection, initialMember);
    room.sendPages();
    expect(sent()).toEqual(['fetches from 1', 'fetches from 3']);
    room.addFetched({
      kind: 'fetchResponse',
      room: 'general',
      from: 1,
      items: [bytesAt(1), bytesAt(2)],
      head: 9,
      oldest: 1,
    });
    expect(sent()).toEqual(['9: 1..2']);
    room.addFetched({
      kind: 'fetchResponse',
      room: 'general',
      from: 3,
      head: 9,
      oldest: 1,
      items: [bytesAt(3), bytesAt(4), bytesAt(5)],
    });
    expect(sent()).toEqual(['9: 3..4']);
    say(5);
    room.acknowledge(9, 0, 4, false);
    expect(sent()).toEqual(['9: 5..5']);
  });

  it('requests each missing page once, despite duplicated and early answers', () => {
    const { room, connection, sent } = scene();
    room.advanceHead(4);
    room.addMember(connection, initialMember);
    room.sendPages();
    expect(sent()).toEqual(['fetches from 1', 'fetches from 3']);
    const ahead = { kind: 'fetchResponse', room: 'general', from: 3, items: [bytesAt(3), bytesAt(4)] } as const;
    for (let copy = 1; copy <= 3; copy++) room.addFetched({ ...ahead, head: 4, oldest: 1 });
    expect(sent()).toEqual([]);
    room.addFetched({ ...ahead, from: 1, items: [bytesAt(1), bytesAt(2)], head: 4, oldest: 1 });
    expect(sent()).toEqual(['9: 1..2', '9: 3..4']);
  });

  it('does not repeat a request at once after an empty answer', () => {
    const { room, connection, sent } = scene();
    room.advanceHead(2);
    room.addMember(connection, initialMember);
    room.sendPages();
    expect(sent()).toEqual(['fetches from 1']);
    room.addFetched({ kind: 'fetchResponse', room: 'general', from: 1, items: [], head: 0, oldest: 1 });
    room.sendPages();
    expect(sent()).toEqual([]);
  });

  it("resumes at a returning client's cursor within the same membership", () => {
    const { room, connection, say, sent } = scene();
    for (const position of [1, 2, 3]) say(position);
    connection.cursors = [{ room: 'general', joinNumber: 0, position: 2 }];
    room.addMember(connection, initialMember);
    room.sendPages();
    expect(sent()).toEqual(['9: 3..3']);
    room.removeMember(9);
    room.addMember(connection, { joinNumber: 3, since: 3, request: 'q' });
    say(4);
    expect(sent()).toEqual(['9: 4..4']);
  });
});

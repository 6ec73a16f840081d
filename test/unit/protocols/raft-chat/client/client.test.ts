import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { RaftChatClient } from '../../../../../src/protocols/raft-chat/client/client.ts';
import { correctDeliveryRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import type { PacketOf, RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';
import { knobs } from '../settings.ts';

const gateway = 4;

/** A client that has just booted and said hello. */
function scene() {
  const host = new FakeHost<RaftChatPacket>(9);
  const client = new RaftChatClient(host, {
    rules: correctDeliveryRules,
    settings: knobs({}),
    gateways: [gateway],
    rooms: ['general'],
    isDurable: false,
  });
  const [{ packet } = { packet: undefined }] = host.sent;
  const { nonce, connectionNumber } = packet as PacketOf<'hello'>;
  const welcome = (gatewayId: number, connectionEpoch: number) =>
    client.receive(gateway, { kind: 'helloResponse', nonce, connectionNumber, gatewayId, connectionEpoch });
  const page = (gatewayId: number, connectionEpoch: number, position: number) => {
    const items = [makeMessage(`t${position}`, '')];
    const told = { room: 'general', joinNumber: 0, since: 0, from: position, items, head: position, oldest: 1 };
    client.receive(gateway, { kind: 'page', gatewayId, connectionEpoch, page: told, progress: undefined });
  };
  const delivered = () => host.news().filter((line) => line.includes('delivered'));
  return { host, client, welcome, page, delivered };
}

describe('a client of raft-chat', () => {
  it('accepts only pages sent after its welcome', () => {
    const { welcome, page, delivered } = scene();
    welcome(7, 3);
    page(7, 2, 1);
    expect(delivered()).toEqual([]);
    page(7, 3, 1);
    page(7, 5, 2);
    expect(delivered()).toEqual(['observe delivered general 1 t1', 'observe delivered general 2 t2']);
  });

  it('keeps pages that arrive before the welcome, also from a restarted gateway', () => {
    const { welcome, page, delivered } = scene();
    page(7, 3, 1);
    expect(delivered()).toEqual([]);
    welcome(7, 3);
    expect(delivered()).toEqual(['observe delivered general 1 t1']);
    page(8, 1, 2);
    expect(delivered()).toEqual([]);
    welcome(8, 1);
    expect(delivered()).toEqual(['observe delivered general 2 t2']);
  });

  it('pauses if no gateway accepts clients', () => {
    const { host, client } = scene();
    const hellos = () => host.sent.flatMap(({ packet }) => (packet.kind === 'hello' ? [packet] : []));
    for (let nth = 0; nth < 9; nth++) {
      const { nonce, connectionNumber } = hellos().at(-1)!;
      client.receive(gateway, { kind: 'redirect', nonce, connectionNumber });
    }
    expect(hellos()).toHaveLength(2);
    host.fire('hello');
    expect(hellos()).toHaveLength(3);
  });
});

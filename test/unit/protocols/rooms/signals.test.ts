/** Typing and presence, between clients and gateways. */
import { describe, expect, it } from 'vitest';
import { makeMessage, type NodeId, type Protocol } from '../../../../src/contract/index.ts';
import { GatewayClients } from '../../../../src/protocols/rooms/gateway/clients.ts';
import { GatewaySignals } from '../../../../src/protocols/rooms/gateway/gateway.ts';
import { GatewayRoom } from '../../../../src/protocols/rooms/gateway/room.ts';
import { rooms } from '../../../../src/protocols/rooms/index.ts';
import { initialMember } from '../../../../src/protocols/rooms/state/room.ts';
import { correctDeliveryRules } from '../../../../src/protocols/rooms/state/rules.ts';
import type { Packet } from '../../../../src/protocols/rooms/wire/packets.ts';
import { FakeHost } from '../fake-host.ts';
import { runSeeds } from '../scenarios.ts';
import { knobs } from './settings.ts';

const other = 5;
const stranger = 30;
const place = { nonce: 7, connectionNumber: 1, room: 'general' };

/** Gateway 4 of two, with some members of one room, and a client that is no member. */
function scene(members: readonly NodeId[], settings: Parameters<typeof knobs>[0] = {}) {
  const host = new FakeHost<Packet>(4);
  const shared = { host, settings: knobs(settings) };
  const clients = new GatewayClients(host, shared.settings, () => {});
  const room = new GatewayRoom({
    ...shared,
    rules: correctDeliveryRules,
    room: 'general',
    gatewayIdAndEpoch: clients,
    requestPage: () => {},
  });
  for (const client of [...members, stranger]) {
    const { connection } = clients.connect(client, { kind: 'hello', nonce: 7, connectionNumber: 1, cursors: [] })!;
    if (client !== stranger) room.addMember(connection, initialMember);
  }
  const signals = new GatewaySignals({ ...shared, gateways: [4, other], clients, rooms: new Map([['general', room]]) });
  const say = (kind: 'setTyping' | 'presence', client: NodeId) => {
    signals.receive(client, { kind, client, ...place });
    return host.sent.splice(0).map(({ to, packet }) => `${packet.kind} ${to}`);
  };
  return { host, room, signals, say };
}

describe('a gateway', () => {
  it('shows a few typing members per window to the room and to other gateways', () => {
    const { host, say } = scene([11, 12, 13, 14]);
    expect(say('setTyping', 11)).toEqual(['typing 12', 'typing 13', 'typing 14', `typing ${other}`]);
    expect(say('setTyping', 11)).toEqual([]);
    expect([say('setTyping', 12), say('setTyping', 13)].map(({ length }) => length)).toEqual([4, 4]);
    expect(say('setTyping', 14)).toEqual([]);
    host.wait(1_000_000);
    expect(say('setTyping', 14)).toHaveLength(4);
  });

  it('answers who is present, and asks the other gateways', () => {
    const { host, signals, say } = scene([11, 12, 13, 14]);
    signals.receive(11, { kind: 'presence', client: 11, ...place });
    const [own, asked] = host.sent.splice(0);
    expect(own).toEqual({
      to: 11,
      packet: { kind: 'presenceResponse', client: 11, ...place, memberCount: 4, members: [11, 12, 13] },
    });
    expect(asked).toEqual({ to: other, packet: { kind: 'presence', client: 11, ...place } });
    signals.receive(other, { kind: 'presence', client: 21, ...place });
    expect(host.sent.splice(0)).toMatchObject([
      { to: other, packet: { kind: 'presenceResponse', client: 21, memberCount: 4 } },
    ]);
    signals.receive(other, { kind: 'presenceResponse', client: 11, ...place, memberCount: 1, members: [21] });
    expect(host.sent.splice(0)).toMatchObject([{ to: 11, packet: { memberCount: 1, members: [21] } }]);
    expect(say('presence', 12)).toHaveLength(2);
  });

  it('ignores signals from clients that are not members or that pose as a gateway', () => {
    const { host, signals, say } = scene([11, 12]);
    expect([say('setTyping', stranger), say('presence', stranger)]).toEqual([[], []]);
    signals.receive(stranger, { kind: 'typing', gatewayId: 1, connectionEpoch: 1, room: 'general', client: 11 });
    signals.receive(stranger, { kind: 'presenceResponse', client: 11, ...place, memberCount: 9, members: [] });
    expect(host.sent).toEqual([]);
  });

  it('sends no signals to members that miss messages', () => {
    const { host, room, say } = scene([11, 12, 13], { window: 1 });
    for (const position of [1, 2]) {
      room.addMessage(position, makeMessage(`t${position}`, '').bytes);
      room.sendPages();
    }
    room.acknowledge(12, 0, 1, false);
    host.sent.splice(0);
    expect(say('setTyping', 11)).toEqual(['typing 12', `typing ${other}`]);
  });

  it('drops signals above its limit, and all signals of larger rooms', () => {
    const { host, say } = scene([11, 12, 13], { signals: 4 });
    expect(say('setTyping', 11)).toHaveLength(3);
    expect(say('setTyping', 12)).toEqual([]);
    expect(host.log).toContain('observe sometimes signal-dropped');
    expect(scene([11, 12, 13], { signals: 2 }).say('setTyping', 11)).toEqual([]);
  });
});

/** Each delivery with its node and time. */
function deliveries(operations: readonly object[]): readonly string[] {
  const delivered: string[] = [];
  const protocol: Protocol = {
    ...rooms,
    properties: [
      {
        name: 'listed',
        summary: 'Lists deliveries.',
        checks: {},
        create: (context) => ({
          delivered: (node, room, position, { id: messageId }) => {
            delivered.push(`${context.nowUs()} ${node} ${room}#${position} ${messageId}`);
          },
        }),
      },
    ],
  };
  const world = `
topology: { shards: 1, replicas: 3, gateways: 2, clients: 6, rooms: 2 }
network: { latency: zone, loss: 10%, duplicate: 3%, reorder: 3% }
faults: [{ every: 300ms..600ms, crash: leader, restart: 50ms..200ms }, { every: 200ms..400ms, disconnect: client, for: 50ms..200ms }]
`;
  const [result] = runSeeds(
    protocol,
    `${world}workload: { broadcasts: 150, every: 5ms..15ms }\noperations: ${JSON.stringify(operations)}`,
    1,
  );
  expect(result?.verdict).toBe('held');
  expect(result?.sometimes.has('typing-shown')).toBe(operations.length > 0);
  return delivered;
}

it('typing and presence change neither position nor time of any delivery', () => {
  const quiet = deliveries([]);
  expect(quiet.length).toBeGreaterThanOrEqual(150);
  const signals = Array.from({ length: 250 }, (_, nth) => ({
    at: `${5 * nth}ms`,
    node: `c${1 + (nth % 6)}`,
    command: nth % 5 === 0 ? 'presence' : 'typing',
    arguments: { room: 'general' },
  }));
  expect(deliveries(signals)).toEqual(quiet);
});

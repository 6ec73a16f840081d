import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AnyPacket, Codec } from '../../src/contract/index.ts';
import { ChatServerClient } from '../../src/protocols/chat-server/client.ts';
import { chatServer } from '../../src/protocols/chat-server/index.ts';
import { logFile } from '../../src/protocols/chat-server/log.ts';
import type { ChatChange, ChatPacket } from '../../src/protocols/chat-server/packets.ts';
import { Server } from '../../src/protocols/chat-server/server.ts';
import { newsfeed } from '../../src/protocols/newsfeed/index.ts';
import type { FeedPacket } from '../../src/protocols/newsfeed/packets.ts';
import { FakeHost } from '../unit/protocols/fake-host.ts';

const text = fc.string({ unit: 'grapheme' });
const bytes = fc.uint8Array({ maxLength: 40 });
const number = fc.maxSafeNat();
const one = <Kind extends string>(kind: Kind) => fc.constant(kind);
const run = { from: number, head: number, items: fc.array(bytes, { maxLength: 5 }) };

const newsfeedPackets: fc.Arbitrary<FeedPacket> = fc.oneof(
  fc.record({ kind: fc.constantFrom('post', 'gossip', 'show'), room: text, bytes }),
  fc.record({ kind: one('follow'), room: text, on: fc.boolean() }),
);
const cursors = fc.array(fc.record({ room: text, since: number, cursor: number }), { maxLength: 5 });
const room = text.filter((name) => !name.includes(' '));
const change: fc.Arbitrary<ChatChange> = fc.oneof(
  fc.record({ kind: one('message'), room, bytes }),
  fc.record({ kind: fc.constantFrom('join', 'leave'), room, request: text }),
);
const chatServerPackets: fc.Arbitrary<ChatPacket> = fc.oneof(
  fc.record({ kind: one('changes'), id: text, changes: fc.array(change, { maxLength: 5 }) }),
  fc.record({ kind: one('fetch'), id: text, room: text, from: number, limit: number }),
  fc.record({ kind: one('heartbeat'), cursors }),
  fc.record({ kind: one('alive'), boot: fc.integer({ min: 0, max: 2 ** 32 - 1 }) }),
  fc.record({ kind: one('messages'), room: text, since: number, ...run }),
  fc.record({ kind: one('ack'), id: text }),
  fc.record({ kind: one('page'), id: text, ...run }),
);

function codecOf<Packet extends AnyPacket>({ codec }: { readonly codec?: Codec<Packet> }): Codec<Packet> {
  if (codec === undefined) throw new Error('the protocol has a codec');
  return codec;
}

function describeCodec<Packet extends AnyPacket>(name: string, codec: Codec<Packet>, packets: fc.Arbitrary<Packet>) {
  describe(`the codec of ${name}`, () => {
    it('decodes encoded packets', async () => {
      await fc.assert(
        fc.property(packets, (packet) => {
          expect(codec.decode(codec.encode(packet))).toEqual(packet);
        }),
      );
    });

    it('rejects invalid bytes without an error', async () => {
      const isGarbageOrWhole = (some: Uint8Array) => {
        const decoded = codec.decode(some);
        if (decoded !== undefined) expect(codec.encode(decoded)).toEqual(some);
      };
      await fc.assert(fc.property(bytes, isGarbageOrWhole));
      await fc.assert(
        fc.property(packets, fc.nat(), fc.nat({ max: 255 }), (packet, at, byte) => {
          const whole = codec.encode(packet);
          isGarbageOrWhole(whole.with(at % whole.length, byte));
        }),
      );
      await fc.assert(
        fc.property(packets, (packet) => {
          isGarbageOrWhole(new Uint8Array([...codec.encode(packet), 0]));
        }),
      );
      await fc.assert(
        fc.property(packets, fc.nat(), (packet, cut) => {
          const whole = codec.encode(packet);
          const decoded = codec.decode(whole.subarray(0, cut % whole.length));
          if (decoded !== undefined) expect(decoded).not.toEqual(packet);
        }),
      );
    });

    it('names packets without spaces', async () => {
      await fc.assert(
        fc.property(packets, (packet) => {
          const { room } = packet as { room?: string };
          if (room === undefined || !room.includes(' ')) expect(codec.key?.(packet) ?? '').not.toContain(' ');
        }),
      );
    });
  });
}

describeCodec('newsfeed', codecOf(newsfeed), newsfeedPackets);
describeCodec('chat-server', codecOf(chatServer), chatServerPackets);

describe('any packets in any order', () => {
  const small = fc.nat(6);
  const likely: fc.Arbitrary<ChatPacket> = fc.oneof(
    chatServerPackets,
    fc.record({ kind: one('fetch'), id: fc.constantFrom('a', 'b'), room: one('general'), from: small, limit: small }),
    fc.record({ kind: one('messages'), room: one('general'), since: small, ...run, from: small, head: small }),
  );
  const packets = fc.array(fc.tuple(fc.integer({ min: 1, max: 4 }), likely), { maxLength: 40 });

  it('do not make a chat server throw', async () => {
    await fc.assert(
      fc.property(packets, (heard) => {
        const host = new FakeHost<ChatPacket>(1, new Map([[logFile, new Uint8Array(0)]]));
        const server = new Server(host, { rooms: new Map([['general', [2, 3]]]), acknowledgeAfter: 'sync' });
        host.runDisk();
        for (const [from, packet] of heard) {
          server.receive(from, packet);
          host.fakeDisk.step();
        }
        host.runDisk();
      }),
    );
  });

  it('do not make its client throw', async () => {
    await fc.assert(
      fc.property(packets, (heard) => {
        const client = new ChatServerClient(new FakeHost<ChatPacket>(2), 1);
        client.perform({ kind: 'read', read: 1, room: 'general', from: 1, limit: 9 });
        for (const [from, packet] of heard) client.receive(from, packet);
      }),
    );
  });
});

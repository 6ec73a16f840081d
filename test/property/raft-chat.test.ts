/** Laws of raft-chat's packets: they survive their codec, nothing else does, and they break no client or gateway. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { frameOverheadBytes, messageOf, writeFrame } from '../../src/contract/bytes/index.ts';
import { makeMessage } from '../../src/contract/index.ts';
import { RaftChatClient } from '../../src/protocols/raft-chat/client/client.ts';
import { Gateway } from '../../src/protocols/raft-chat/gateway/gateway.ts';
import {
  type ClientRequest,
  type Effect,
  type EntryBody,
  makeEntry,
} from '../../src/protocols/raft-chat/state/entry.ts';
import { correctRules } from '../../src/protocols/raft-chat/state/rules.ts';
import { codec } from '../../src/protocols/raft-chat/wire/codec.ts';
import type { ClientMembership, PacketOf, RaftChatPacket } from '../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../unit/protocols/fake-host.ts';
import { said } from '../unit/protocols/raft-chat/entries.ts';
import { knobs } from '../unit/protocols/raft-chat/settings.ts';

const number = fc.maxSafeNat();
const node = fc.nat(0xffff_ffff);
const room = fc.string({ unit: 'grapheme' });
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => new Uint8Array(array));
const items = fc.array(bytes, { maxLength: 5 });
const request: fc.Arbitrary<ClientRequest> = fc.oneof(
  fc.record({ kind: fc.constant('message' as const), room, bytes }),
  fc.record({ kind: fc.constantFrom('join' as const, 'leave' as const), room, request: fc.string() }),
);
const nonce = fc.nat(0x7fff_ffff);
const client = { client: node, nonce };
const link = { nonce, connectionNumber: number };
const connection = { gatewayId: nonce, connectionEpoch: number };
const digest = node;
const sender = fc.record({ ...client, session: number, number, digest });
const move = { room, epoch: number };
const member = fc.record({ joinNumber: number, since: number, request: fc.string() });
const cursor = fc.record({ room, joinNumber: number, position: number });
const done = { room, session: number, floor: number, through: number, digest };
const page = { room, from: number, items, head: number, oldest: number };

function kindOf<Kind extends string>(kind: Kind) {
  return { kind: fc.constant(kind) };
}

const nodes = fc.array(node, { maxLength: 3 });

const body: fc.Arbitrary<EntryBody> = fc.oneof(
  { weight: 1, arbitrary: fc.constant<EntryBody>({ kind: 'no-op' }) },
  {
    weight: 1,
    arbitrary: fc.record({
      ...kindOf('configuration'),
      configuration: fc.record({ sets: fc.array(nodes, { maxLength: 2 }), targetVoters: nodes, changeCount: number }),
    }),
  },
  { weight: 4, arbitrary: fc.nat(5).map(said) },
);

const entries = fc.array(
  fc.tuple(number, number, body).map(([index, term, each]) => makeEntry(index, term, each)),
  { maxLength: 3 },
);

const effect: fc.Arbitrary<Effect> = fc.record({
  index: number,
  room,
  sender: fc.option(sender, { nil: undefined }),
  change: fc.oneof(
    fc.record({ ...kindOf('sessionOpened'), floor: number }),
    fc.record({ ...kindOf('message'), position: number, bytes }),
    fc.record({ ...kindOf('joined'), member }),
    fc.record({ ...kindOf('left'), joinNumber: number }),
    fc.record({ ...kindOf('movedAway'), targetShard: node, epoch: number }),
    fc.record({ ...kindOf('movedIn'), epoch: number }),
  ),
});

const seat: fc.Arbitrary<ClientMembership> = fc.record({
  ...done,
  epoch: number,
  head: number,
  member: fc.option(member, { nil: undefined }),
});

const plainPacket: fc.Arbitrary<RaftChatPacket> = fc.oneof(
  fc.record({
    ...kindOf('requestVote'),
    group: number,
    term: number,
    isPreVote: fc.boolean(),
    isLogComplete: fc.boolean(),
    lastLogIndex: number,
    lastLogTerm: number,
  }),
  fc.record({
    ...kindOf('requestVoteResponse'),
    group: number,
    term: number,
    isPreVote: fc.boolean(),
    granted: fc.boolean(),
  }),
  fc.record({
    ...kindOf('appendEntries'),
    group: number,
    term: number,
    round: number,
    prevLogIndex: number,
    prevLogTerm: number,
    leaderCommit: number,
    entries,
  }),
  fc.record({
    ...kindOf('appendEntriesResponse'),
    group: number,
    term: number,
    round: number,
    rejected: fc.boolean(),
    comparedIndex: number,
    index: number,
  }),
  fc.record({ ...kindOf('timeoutNow'), group: number, term: number }),
  fc.record({ ...kindOf('transferLeadership'), group: number, term: number, transferee: node }),
  fc.record({ ...kindOf('reconfigure'), group: number, requestId: number, changeNumber: number, voters: nodes }),
  fc.record({ ...kindOf('reconfigureResponse'), group: number, requestId: number, changeCount: number }),
  fc.record({ ...kindOf('readIndex'), group: number, requestId: number }),
  fc.record({ ...kindOf('readIndexResponse'), group: number, term: number, requestId: number, index: number }),
  fc.record({ ...kindOf('subscribe'), after: fc.option(number, { nil: undefined }) }),
  fc.record({ ...kindOf('leaderHint'), leader: node }),
  fc.record({
    ...kindOf('effects'),
    term: number,
    isReset: fc.boolean(),
    after: number,
    through: number,
    effects: fc.array(effect, { maxLength: 3 }),
  }),
  fc.record({ ...kindOf('memberships'), clients: fc.array(fc.record(client), { maxLength: 3 }) }),
  fc.record({
    ...kindOf('membershipsResponse'),
    index: number,
    clients: fc.array(fc.record({ ...client, memberships: fc.array(seat, { maxLength: 3 }) }), { maxLength: 3 }),
  }),
  fc.record({ ...kindOf('fetch'), room, from: number, limit: number }),
  fc.record({ ...kindOf('fetchResponse'), ...page }),
  fc.record({ ...kindOf('hello'), ...link, cursors: fc.array(cursor, { maxLength: 3 }) }),
  fc.record({ ...kindOf('helloResponse'), ...link, ...connection }),
  fc.record({ ...kindOf('disconnect'), ...link }),
  fc.record({ ...kindOf('redirect'), ...link }),
  fc.record({ ...kindOf('ack'), ...link, cursor, needsRetransmission: fc.boolean() }),
  fc.record({
    ...kindOf('page'),
    ...connection,
    progress: fc.option(fc.record(done), { nil: undefined }),
    page: fc.record({ ...page, items: items.map((all) => all.map(messageOf)), joinNumber: number, since: number }),
  }),
  fc.record({ ...kindOf('sessionProgress'), ...link, progress: fc.record(done) }),
  fc.record({ ...kindOf('openSession'), ...client, room, previousSession: number }),
  fc.record({
    ...kindOf('submit'),
    ...client,
    room,
    session: number,
    first: number,
    digest,
    requests: fc.array(request, { maxLength: 4 }),
  }),
  fc.record({ ...kindOf('submitResponse'), ...client, progress: fc.record(done) }),
  fc.record({ ...kindOf('unknownSession'), ...client, room, session: number }),
  fc.record({ ...kindOf('busy'), ...client, room }),
  fc.record({ ...kindOf('roomNotFound'), ...client, room }),
  fc.record({
    ...kindOf('roomDeleted'),
    ...client,
    room,
    session: number,
    digest,
    through: fc.option(number, { nil: undefined }),
  }),
  fc.record({ ...kindOf('roomMoved'), ...move, targetShard: node }),
  fc.record({ ...kindOf('prepareMove'), room, requestId: number, targetShard: node }),
  fc.record({
    ...kindOf('prepareMoveResponse'),
    room,
    requestId: number,
    epoch: fc.option(number, { nil: undefined }),
  }),
  fc.record({ ...kindOf('moveRoomResponse'), ...move }),
  fc.record({ ...kindOf('moveRoom'), ...move, targetShard: node }),
  fc.record({ ...kindOf('migrationStatus'), ...move }),
  fc.record({
    ...kindOf('migrationStatusResponse'),
    ...move,
    hasArrived: fc.boolean(),
    nextPosition: fc.option(number, { nil: undefined }),
  }),
  fc.record({
    ...kindOf('migrationChunk'),
    ...move,
    first: number,
    image: fc.option(bytes, { nil: undefined }),
    items: fc.array(fc.record({ sender, bytes }), { maxLength: 3 }),
  }),
  fc.record({ ...kindOf('sessionStatus'), ...client, room, session: number, floor: number }),
  fc.record({
    ...kindOf('sessionStatusResponse'),
    ...client,
    room,
    session: number,
    isOpen: fc.boolean(),
    isExact: fc.boolean(),
    isComplete: fc.boolean(),
    through: number,
    digest,
    joinRequest: fc.option(fc.string(), { nil: undefined }),
  }),
  fc.record({ ...kindOf('read'), ...client, readId: number, room, from: number, limit: number }),
  fc.record({
    ...kindOf('readResponse'),
    ...client,
    readId: number,
    from: number,
    items,
    head: number,
    oldest: number,
  }),
);

const packet = fc.oneof(
  { weight: 30, arbitrary: plainPacket },
  { weight: 1, arbitrary: fc.record({ ...kindOf('relay'), group: number, origin: node, packet: plainPacket }) },
);

describe('packets', () => {
  it('come out of the codec as they went in', async () => {
    const law = fc.property(packet, (sent) => {
      expect(codec.decode(codec.encode(sent))).toEqual(sent);
    });
    await fc.assert(law);
  });

  it('are dropped when any bit of theirs is wrong, or an end is missing', async () => {
    const law = fc.property(packet, number, fc.nat(7), (sent, at, bit) => {
      const encoded = codec.encode(sent);
      expect(codec.decode(encoded.slice(0, at % encoded.length))).toBeUndefined();
      encoded[at % encoded.length]! ^= 1 << bit;
      expect(codec.decode(encoded)).toBeUndefined();
    });
    await fc.assert(law);
  });

  it('with changed bytes under a valid checksum are dropped, or survive the codec', async () => {
    const law = fc.property(
      packet,
      fc.nat(),
      fc.nat(4),
      fc.array(fc.nat(255), { maxLength: 4 }),
      (sent, at, cut, added) => {
        const payload = [...codec.encode(sent).subarray(frameOverheadBytes)];
        payload.splice(at % payload.length, cut, ...added);
        const decoded = codec.decode(writeFrame(new Uint8Array(payload)));
        if (decoded !== undefined) expect(codec.decode(codec.encode(decoded))).toEqual(decoded);
      },
    );
    await fc.assert(law, { numRuns: 2_000 });
  });

  it('are never made of garbage', async () => {
    await fc.assert(fc.property(fc.uint8Array({ maxLength: 100 }), (garbage) => codec.decode(garbage) === undefined));
  });
});

describe('any packets in any order', () => {
  /** What comes from a gateway's own shards is not in doubt. */
  const isOfClients = ({ kind }: RaftChatPacket) =>
    ['hello', 'disconnect', 'ack', 'openSession', 'submit', 'read', 'sessionStatus'].includes(kind);

  it('do not make a client throw', async () => {
    const law = fc.property(fc.array(packet, { maxLength: 40 }), (heard) => {
      const host = new FakeHost<RaftChatPacket>(9);
      const options = { rules: correctRules, settings: knobs(), gateways: [8], rooms: ['general'], isDurable: false };
      const client = new RaftChatClient(host, options);
      const hello = host.sent.find(({ packet }) => packet.kind === 'hello')?.packet as PacketOf<'hello'>;
      const { nonce, connectionNumber } = hello;
      client.receive(8, { kind: 'helloResponse', nonce, connectionNumber, gatewayId: 1, connectionEpoch: 1 });
      client.perform({ kind: 'broadcast', room: 'general', message: makeMessage('c1-1', '') });
      for (const each of heard) {
        client.receive(8, {
          ...each,
          ...('nonce' in each && { nonce }),
          ...('connectionNumber' in each && { connectionNumber }),
        });
      }
    });
    await fc.assert(law);
  });

  it('of clients do not make a gateway throw', async () => {
    const law = fc.property(fc.array(fc.tuple(fc.nat(3), packet.filter(isOfClients)), { maxLength: 40 }), (heard) => {
      const shards = [{ shard: 1, replicas: [1, 2, 3] }];
      const gateway = new Gateway(new FakeHost<RaftChatPacket>(8), {
        rules: correctRules,
        settings: knobs(),
        shards,
      });
      for (const [from, each] of heard) gateway.receive(9 + from, each);
    });
    await fc.assert(law);
  });
});

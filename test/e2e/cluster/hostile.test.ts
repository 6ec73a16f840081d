/**
 * Strangers and lying users on real ports. An exception in a node fails the run, because the nodes share its process.
 */
import { once } from 'node:events';
import net from 'node:net';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { closeCodes, subprotocol } from '../../../src/cluster/client/login.ts';
import { ByteWriter, frameOverheadBytes, writeFrame } from '../../../src/contract/bytes/index.ts';
import { makeMessage } from '../../../src/contract/index.ts';
import { codec } from '../../../src/protocols/raft-chat/wire/codec.ts';
import type { PacketOf, RaftChatPacket } from '../../../src/protocols/raft-chat/wire/packets.ts';
import { newCluster, numbered, type TestCluster, tokenOf, until } from './cluster.ts';

const room = 'general';
/** After four servers and ann. */
const eve = { client: 6, nonce: 1, room };
const link = { nonce: 1, connectionNumber: 1 };
const cursor = { room, joinNumber: 0, position: 0 };
const hello = { kind: 'hello', ...link, cursors: [] } as const;
const openSession = { kind: 'openSession', ...eve, previousSession: 0 } as const;
const message = (id: string, text = 'lie') => ({ kind: 'message', room, bytes: makeMessage(id, text).bytes }) as const;
const submit = (requests: PacketOf<'submit'>['requests']) =>
  ({ kind: 'submit', ...eve, session: 1, first: 1, digest: 0, requests }) as const;
const unlimited = { limits: { rate: 1_000_000 } };

async function running(changes?: object) {
  const cluster = await newCluster(changes);
  await cluster.startAll();
  return { cluster, ann: await cluster.join('ann') };
}

async function expectServing({ cluster, ann }: Awaited<ReturnType<typeof running>>, ...earlier: string[]) {
  await ann.say('still here');
  await (await cluster.join('bob')).hears(...earlier, 'still here');
}

async function open({ url }: TestCluster, protocol = subprotocol) {
  const socket = new WebSocket(url, protocol).on('error', () => {});
  onTestFinished(() => socket.terminate());
  const closed = new Promise<number>((resolve) => socket.on('close', resolve));
  await once(socket, 'open');
  return { socket, closed };
}

async function logInEve(cluster: TestCluster) {
  // The gateway may not yet have seen the end of her last connection.
  const { socket, closed } = await until(async () => {
    const opened = await open(cluster);
    opened.socket.send(tokenOf('eve'));
    expect(await Promise.race([once(opened.socket, 'message'), opened.closed])).not.toBe(closeCodes.taken);
    return opened;
  });
  const packets: (RaftChatPacket | undefined)[] = [];
  socket.on('message', (bytes: Buffer) => packets.push(codec.decode(bytes)));
  const send = (packet: RaftChatPacket | Uint8Array) => socket.send('kind' in packet ? codec.encode(packet) : packet);
  return {
    socket,
    send,
    packets,
    /** After the gateway has read everything: `open`, or the code with which it has closed. */
    state() {
      socket.ping();
      return Promise.race([closed, once(socket, 'pong').then(() => 'open')]);
    },
    ask: (packet: RaftChatPacket, answer: RaftChatPacket['kind']) =>
      until(() => {
        if (packets.some((one) => one?.kind === answer)) return;
        for (const one of [hello, packet]) send(one);
        throw new Error(`no ${answer}`);
      }),
  };
}

function dial(port = 0) {
  const socket = net.connect(port, '127.0.0.1').on('error', () => {});
  onTestFinished(() => void socket.destroy());
  return { socket: socket.resume(), closed: new Promise((resolve) => socket.on('close', resolve)) };
}

describe('strangers', () => {
  it('learn why they cannot log in', async () => {
    const world = await running();
    const { cluster } = world;
    await expect(cluster.join('mallory')).rejects.toThrow('the token is unknown');
    for (const [protocol, first, code] of [
      ['tutti.0', tokenOf('eve'), closeCodes.version],
      [subprotocol, tokenOf('ann'), closeCodes.taken],
      [subprotocol, codec.encode(hello), closeCodes.token],
    ] as const) {
      const { socket, closed } = await open(cluster, protocol);
      socket.send(first);
      expect(await closed).toBe(code);
    }
    (await open(cluster)).socket.send(Buffer.alloc(100_000), { fin: false });
    await cluster.logs('bytes before a valid token');
    await expectServing(world);
  });

  it('learn nothing from the port for servers, and the log says why', async () => {
    const world = await running();
    const { cluster } = world;
    for (const [name, bytes, why] of [
      ['s1r1', Buffer.alloc(8, 0xff), 'a frame has 4294967295 bytes, and the limit is 128'],
      ['s1r2', Buffer.alloc(8), 'a frame has a wrong checksum'],
      ['s1r3', codec.encode({ kind: 'timeoutNow', group: 1, term: 99 }), 'it has another secret'],
    ] as const) {
      const { socket, closed } = dial(cluster.node(name).address.port);
      socket.write(bytes);
      await closed;
      await cluster.logs(`${name} closed a connection with 127.0.0.1: ${why}`);
    }
    await expectServing(world);
  });

  it('may send any greeting to any port', async () => {
    const world = await running();
    const { address, websocket, admin } = world.cluster.node('gw1');
    const bytes = fc.uint8Array({ minLength: 1, maxLength: 48, size: 'max' });
    const proofs = fc
      .tuple(fc.nat(8), bytes, bytes)
      .map(([id, challenge, proof]) => new ByteWriter().u32(id).bytes(challenge).bytes(proof).finish());
    const greetings = fc.property(fc.oneof(bytes, proofs), async (greeting) => {
      const rejected = () => world.cluster.metric('gw1', 'rejected_total{reason="peer"}');
      const before = await rejected();
      const { socket, closed } = dial(address.port);
      socket.end(writeFrame(greeting));
      await closed;
      expect(await rejected()).toBe(before + 1);
    });
    await fc.assert(greetings, { numRuns: 100 });
    const upgrade = `GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ${'A'.repeat(22)}==\r\n`;
    const starts = fc.constantFrom('', 'POST /commands/', `${upgrade}Sec-WebSocket-Protocol: `, `${upgrade}\r\n`);
    const garbage = fc.property(fc.constantFrom(address, websocket, admin), starts, bytes, async (to, start, rest) => {
      const { socket, closed } = dial(to?.port);
      socket.end(Buffer.concat([Buffer.from(start), rest, Buffer.from(' HTTP/1.1\r\nHost: a\r\n\r\n')]));
      await closed;
    });
    await fc.assert(garbage, { numRuns: 300 });
    await expectServing(world);
  });

  it.each([10_000, 50])('lock nobody out with 2,000 idle connections, at a limit of %i', async (connections) => {
    const world = await running({ limits: { connections } });
    const { cluster } = world;
    const { address, websocket, admin } = cluster.node('gw1');
    const idle = (count: number, port?: number) =>
      Promise.all(Array.from({ length: count }, () => once(dial(port).socket, 'connect')));
    await idle(2_000, websocket?.port);
    if (connections < 2_000) await cluster.logs('limits.connections is 50');
    await Promise.all([idle(300, address.port), idle(100, admin?.port)]);
    await expectServing(world);
    await until(async () => expect((await cluster.admin('gw1', '/health')).status).toBe(200));
  });
});

describe('a user', () => {
  it('loses the connection for garbage and for forbidden packets', async () => {
    const world = await running(unlimited);
    const relay = { kind: 'relay', group: 1, origin: 4, packet: hello } as const;
    const relayHead = codec.encode(relay).subarray(frameOverheadBytes, frameOverheadBytes + 13);
    const lies: Record<string, RaftChatPacket | Uint8Array> = {
      garbage: Buffer.from('garbage'),
      'an empty frame': Buffer.alloc(0),
      'a relay': relay,
      'a packet of replicas': { kind: 'effects', term: 9, isReset: true, after: 9, through: 9, effects: [] },
      'a packet of operators': { kind: 'ensureRoom', room, exists: false },
      'another id': { ...openSession, client: 5 },
      'a nonce that reaches into the sessions of the next user': { ...openSession, nonce: 2 ** 31 },
      'another room': { ...openSession, room: 'other' },
      'another room in a request': submit([{ ...message('eve:1'), room: 'other' }]),
      'another sender': submit([message('ann:1')]),
      'a long text': submit([message('eve:1', 'x'.repeat(4_097))]),
      'a leave': submit([{ kind: 'leave', room, request: '1' }]),
      'a huge list of cursors': { ...hello, cursors: Array(4_000).fill(cursor) },
      '10,000 nested relays': writeFrame(Buffer.concat(Array(10_000).fill(relayHead))),
    };
    for (const [name, lie] of Object.entries(lies)) {
      const { send, state, socket } = await logInEve(world.cluster);
      send(lie);
      expect.soft(await state(), name).toBe(closeCodes.packet);
      socket.terminate();
    }
    (await logInEve(world.cluster)).send(Buffer.alloc((128 << 10) + 1));
    await world.cluster.logs('Max payload size exceeded');
    await world.cluster.logs('closed the connection of eve: a frame holds no packet');
    await expectServing(world);
  });

  it('hurts nobody with any numbers in allowed packets', async () => {
    const { cluster, ann } = await running({ ...unlimited, settings: { cache: 4, sessions: 8 } });
    const { send, state, packets } = await logInEve(cluster);
    const number = fc.oneof(fc.nat(2), fc.nat(50), fc.constantFrom(2 ** 31, 2 ** 32, Number.MAX_SAFE_INTEGER));
    const cursors = fc.record({ room: fc.constant(room), joinNumber: fc.nat(1), position: number });
    const kinds = 'hello disconnect ack openSession submit sessionStatus read'.split(' ');
    // The codec takes the fields that the kind has.
    const lies = fc.record({
      kind: fc.constantFrom(...kinds),
      nonce: fc.nat(1),
      connectionNumber: fc.oneof(fc.constant(1), number),
      previousSession: number,
      session: fc.option(number, { freq: 2 }),
      first: number,
      floor: number,
      readId: number,
      from: number,
      limit: number,
      digest: fc.nat(1),
      needsRetransmission: fc.boolean(),
      cursor: cursors,
      cursors: fc.array(cursors, { maxLength: 1 }),
      requests: fc.array(fc.string({ unit: 'binary' }).map((text) => message('eve:1', text))),
    });
    const said: string[] = [];
    const property = fc.property(fc.array(lies, { minLength: 50, maxLength: 50 }), async (some) => {
      const real = packets.findLast((packet) => packet?.kind === 'sessionProgress')?.progress.session ?? 0;
      for (const lie of some) send({ ...eve, ...lie, session: lie.session ?? real } as RaftChatPacket);
      expect(await state()).toBe('open');
      await ann.say(said[said.push(`${said.length}`) - 1]!);
    });
    await fc.assert(property, { numRuns: 60, endOnFailure: true });
    const { messages } = await cluster.join('bob');
    await until(() => expect(messages.flatMap(({ sender, text }) => (sender === 'eve' ? [] : text))).toEqual(said));
  });

  it("cannot fill the leader's queue with one packet", async () => {
    const world = await running(unlimited);
    const { ask } = await logInEve(world.cluster);
    await ask(openSession, 'sessionProgress');
    await ask(submit(Array(4_000).fill(message('eve:1'))), 'page');
    await expectServing(world, ...Array(8).fill('lie'));
  });

  it.each<[string, number, RaftChatPacket]>([
    ['many packets', 2_000, hello],
    ['large packets', 100, submit(Array(30).fill(message('eve:1', 'x'.repeat(4_000))))],
    ['small packets with large answers', 50, { kind: 'ack', ...link, cursor, needsRetransmission: true }],
  ])('is slowed down for %s', async (_, count, packet) => {
    const world = await running({ limits: { rate: 200 } });
    const texts = numbered(32, 4_000);
    await world.ann.say(...texts);
    const { send, ask } = await logInEve(world.cluster);
    await ask(hello, 'page');
    for (let nth = 0; nth < count; nth++) send(packet);
    await world.cluster.logs('eve is throttled for exceeding limits.rate');
    await expectServing(world, ...texts);
  });

  it('who does not read loses packets, but no messages, and stops nobody', async () => {
    const world = await running(unlimited);
    const { cluster, ann } = world;
    const texts = numbered(64, 4_000);
    await ann.say(...texts);
    const { send, ask, socket } = await logInEve(cluster);
    await ask(hello, 'page');
    socket.pause();
    const dropped = () => cluster.metric('gw1', 'packets_total{fate="dropped"}');
    const before = await dropped();
    await until(async () => {
      for (let nth = 0; nth < 10; nth++) send({ kind: 'ack', ...link, cursor, needsRetransmission: true });
      send(hello);
      expect(await dropped()).toBeGreaterThan(before + 20);
    });
    await expectServing(world, ...texts);
    socket.terminate();
    await (await cluster.join('eve')).hears(...texts, 'still here');
  });
});

import { describe, expect, it } from 'vitest';
import { makeMessage, type Operation } from '../../../../src/contract/index.ts';
import { ChatServerClient } from '../../../../src/protocols/chat-server/client.ts';
import type { ChatPacket } from '../../../../src/protocols/chat-server/packets.ts';
import { FakeHost } from '../fake-host.ts';

const broadcast = (messageId: string): Operation => ({
  kind: 'broadcast',
  room: 'general',
  message: makeMessage(messageId, ''),
});
const alive = (boot: number): ChatPacket => ({ kind: 'alive', boot });

function messages(since: number, from: number, messageIds: string, head: number): ChatPacket {
  const items = messageIds.split(' ').map((messageId) => makeMessage(messageId, '').bytes);
  return { kind: 'messages', room: 'general', since, from, items, head };
}

function started() {
  const host = new FakeHost<ChatPacket>(2);
  const client = new ChatServerClient(host, 1);
  client.receive(1, alive(7));
  expect(host.news()).toEqual(['send 1 heartbeat', 'observe connected 1']);
  return { host, client };
}

function requests(host: FakeHost<ChatPacket>) {
  return host.sent.flatMap(({ packet }) => (packet.kind === 'changes' ? [packet] : []));
}

/** Answers the last request that was sent. */
function answer(host: FakeHost<ChatPacket>, client: ChatServerClient): void {
  client.receive(1, { kind: 'ack', id: requests(host).at(-1)?.id ?? '' });
}

describe('requests', () => {
  it('go one at a time, each again and again under the same id until it is answered', () => {
    const { host, client } = started();
    for (const messageId of ['a', 'b', 'c']) client.perform(broadcast(messageId));
    host.fire('retry');
    const ids = requests(host).map(({ id }) => id);
    expect(ids).toHaveLength(2);
    expect(new Set(ids).size).toBe(1);
    expect(host.news().filter((line) => line.includes('outcome'))).toEqual([]);
    answer(host, client);
    expect(host.news()).toEqual(['observe outcome general a acknowledged', 'send 1 changes']);
    client.receive(1, { kind: 'ack', id: ids[0] as string });
    expect(host.news()).toEqual([]);
    // What waited goes together.
    expect(requests(host).at(-1)?.changes).toHaveLength(2);
    answer(host, client);
    expect(host.news()).toEqual(['observe outcome general b acknowledged', 'observe outcome general c acknowledged']);
    expect(host.timers.has('retry')).toBe(false);
  });

  it('of different clients have different ids, whatever the random numbers are', () => {
    const ids = [2, 3].map((id) => {
      const host = new FakeHost<ChatPacket>(id);
      new ChatServerClient(host, 1).perform(broadcast('a'));
      return requests(host)[0]?.id;
    });
    expect(ids[0]).not.toBe(ids[1]);
  });

  it('wait while the user is offline', () => {
    const { host, client } = started();
    client.perform({ kind: 'disconnect' });
    client.perform(broadcast('a'));
    client.receive(1, messages(0, 1, 'x', 1));
    expect(host.news()).toEqual(['observe disconnected', 'observe broadcast general a']);
    expect([...host.timers]).toEqual([]);
    client.perform({ kind: 'connect' });
    expect(host.news()).toEqual(['send 1 heartbeat', 'send 1 changes']);
    client.perform({ kind: 'connect' });
    expect(host.news()).toEqual([]);
  });

  it('for history return what the page holds', () => {
    const { host, client } = started();
    client.perform({ kind: 'read', read: 5, room: 'general', from: 2, limit: 9 });
    const request = host.sent.at(-1)?.packet as Extract<ChatPacket, { kind: 'fetch' }>;
    const items = ['b', 'c'].map((messageId) => makeMessage(messageId, '').bytes);
    client.receive(1, { kind: 'page', id: request.id, from: 2, head: 3, items });
    expect(host.news()).toEqual([
      'observe readStarted 5 general',
      'send 1 fetch',
      'observe readReturned 5 2 [b c] 3 1',
    ]);
  });
});

describe('messages', () => {
  it('are delivered in order only, once, and missing ones are asked for', () => {
    const { host, client } = started();
    client.receive(1, messages(0, 1, 'a', 1));
    client.receive(1, messages(0, 3, 'c', 3));
    client.receive(1, messages(0, 3, 'c', 3));
    expect(host.news()).toEqual(['observe delivered general 1 a', 'send 1 heartbeat']);
    const cursors = [{ room: 'general', since: 0, cursor: 1 }];
    expect(host.sent.at(-1)?.packet).toEqual({ kind: 'heartbeat', cursors });
    client.receive(1, alive(7));
    client.receive(1, messages(0, 1, 'a b c', 3));
    expect(host.news()).toEqual(['observe delivered general 2 b', 'observe delivered general 3 c']);
  });

  it('begin behind the join, and those of an earlier membership are ignored', () => {
    const { host, client } = started();
    client.receive(1, messages(4, 5, 'e', 5));
    client.receive(1, messages(9, 10, 'j', 10));
    client.receive(1, messages(4, 6, 'f', 6));
    expect(host.news()).toEqual(['observe delivered general 5 e', 'observe delivered general 10 j']);
  });
});

describe('the connection', () => {
  it('is lost after three heartbeats without an answer, and is there again with the next', () => {
    const { host, client } = started();
    host.fire('heartbeat');
    host.fire('heartbeat');
    expect(host.news()).toEqual(['send 1 heartbeat', 'send 1 heartbeat']);
    host.fire('heartbeat');
    expect(host.news()).toEqual(['observe disconnected', 'send 1 heartbeat']);
    client.receive(1, alive(7));
    expect(host.news()).toEqual(['observe connected 1']);
  });

  it('stays as long as one of three heartbeats is answered', () => {
    const { host, client } = started();
    for (let round = 0; round < 4; round++) {
      host.fire('heartbeat');
      host.fire('heartbeat');
      client.receive(1, alive(7));
    }
    expect(host.log).not.toContain('observe disconnected');
  });

  it('is another one when the server has restarted', () => {
    const { host, client } = started();
    client.receive(1, alive(7));
    expect(host.news()).toEqual([]);
    client.receive(1, alive(8));
    expect(host.news()).toEqual(['observe disconnected', 'observe connected 1']);
  });
});

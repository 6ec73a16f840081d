import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../src/contract/index.ts';
import { logFile } from '../../../../src/protocols/chat-server/log.ts';
import type { ChatChange, ChatPacket } from '../../../../src/protocols/chat-server/packets.ts';
import { Server, type ServerOptions } from '../../../../src/protocols/chat-server/server.ts';
import { FakeHost } from '../fake-host.ts';

const message = (messageId: string): ChatChange => ({
  kind: 'message',
  room: 'general',
  bytes: makeMessage(messageId, 'so').bytes,
});
const join = (request: string): ChatChange => ({ kind: 'join', room: 'general', request });
const leave = (request: string): ChatChange => ({ kind: 'leave', room: 'general', request });

function request(id: string, ...changes: readonly ChatChange[]): ChatPacket {
  return { kind: 'changes', id, changes: changes.length === 0 ? [message(id)] : changes };
}

function start(
  file: Uint8Array = new Uint8Array(0),
  acknowledgeAfter: ServerOptions['acknowledgeAfter'] = 'sync',
  failing = '',
) {
  const host = new FakeHost<ChatPacket>(1, new Map([[logFile, file]]));
  host.fakeDisk.failing.add(failing);
  const server = new Server(host, { rooms: new Map([['general', [2, 3]]]), acknowledgeAfter });
  return { host, server };
}

/** A recovered server with clients 2 and 3 online and in `general`. */
function started(file?: Uint8Array, acknowledgeAfter?: ServerOptions['acknowledgeAfter']) {
  const { host, server } = start(file, acknowledgeAfter);
  host.runDisk();
  const recovery = host.news();
  for (const client of [2, 3]) server.receive(client, { kind: 'heartbeat', cursors: [] });
  host.news();
  host.sent.length = 0;
  return { host, server, recovery };
}

/** The server's file after these packets from client 2, each with a write of its own. */
function fileAfter(...packets: readonly ChatPacket[]): Uint8Array {
  const { host, server } = started();
  for (const packet of packets) {
    server.receive(2, packet);
    host.runDisk();
  }
  return host.files.get(logFile) as Uint8Array;
}

const applied = (log: readonly string[]) => log.filter((line) => line.startsWith('observe applied'));
const shown = ['observe applied general 1 a', 'send 2 messages', 'send 3 messages', 'send 2 ack'];

describe('the server', () => {
  it('writes and syncs a message before it applies, shows and acknowledges it', () => {
    const { host, server } = started();
    server.receive(2, request('a'));
    expect(host.news()).toEqual(['disk write']);
    host.fakeDisk.step();
    expect(host.news()).toEqual(['disk sync']);
    host.fakeDisk.step();
    expect(host.news()).toEqual(shown);
  });

  it('acknowledges before the sync as a mutant, and only once', () => {
    const { host, server } = started(undefined, 'write');
    server.receive(2, request('a'));
    host.fakeDisk.step();
    expect(host.news()).toEqual(['disk write', ...shown, 'disk sync']);
    host.runDisk();
    expect(host.news()).toEqual([]);
  });

  it('writes what waits together, once the write before it is synced', () => {
    const { host, server } = started();
    for (const id of ['a', 'b', 'c']) server.receive(2, request(id));
    expect(host.news()).toEqual(['disk write']);
    host.runDisk();
    expect(host.news().filter((line) => line.startsWith('disk'))).toEqual(['disk sync', 'disk write', 'disk sync']);
    const { recovery } = started(host.files.get(logFile));
    expect(applied(recovery)).toHaveLength(3);
  });

  it.each(['write', 'sync'])('writes and syncs again after a failed %s', (act) => {
    const { host, server } = started();
    host.fakeDisk.failing.add(`${act} ${logFile}`);
    server.receive(2, request('a'));
    host.runDisk();
    expect(host.news()).not.toContain('send 2 ack');
    host.fakeDisk.failing.clear();
    host.fire('disk');
    host.runDisk();
    expect(host.news()).toEqual(['disk write', 'disk sync', ...shown]);
    expect(host.files.get(logFile)).toEqual(fileAfter(request('a')));
  });

  it('applies a request once, however often it comes, also after a restart', () => {
    const { host, server } = started(fileAfter(request('a')));
    server.receive(2, request('a'));
    expect(host.news()).toEqual(['send 2 ack']);
    server.receive(2, request('b'));
    server.receive(2, request('b'));
    host.runDisk();
    expect(applied(host.news())).toEqual(['observe applied general 2 b']);
  });

  it('is silent until it has recovered, and saves the last write again before it believes in it', () => {
    const file = fileAfter(request('a'), request('x', join('c2-join-1'), leave('c2-leave-2')), request('b'));
    const { host, server } = start(file);
    server.receive(2, request('a'));
    expect(host.news()).toEqual(['disk size']);
    host.runDisk();
    expect(host.news()).toEqual([
      'disk read',
      'disk truncate',
      'disk write',
      'disk sync',
      'observe applied general 1 a',
      'observe memberJoined general 2 c2-join-1 1',
      'observe memberLeft general 2 c2-leave-2 1',
      'observe applied general 2 b',
    ]);
    expect(host.files.get(logFile)).toEqual(file);
  });

  it.each([`size ${logFile}`, `read ${logFile}`])('tries to recover again after a failed %s', (act) => {
    const { host } = start(fileAfter(request('a')), 'sync', act);
    host.runDisk();
    expect(applied(host.news())).toEqual([]);
    host.fakeDisk.failing.clear();
    host.fire('disk');
    host.runDisk();
    expect(applied(host.news())).toEqual(['observe applied general 1 a']);
  });

  it('recovers up to the first write that is not whole, and continues from there', () => {
    const torn = fileAfter(request('a'), request('b'), request('c'));
    const first = fileAfter(request('a')).length;
    torn.fill(0, first + 8, first + 12);
    const { host, server, recovery } = started(torn);
    expect(applied(recovery)).toEqual(['observe applied general 1 a']);
    expect(host.files.get(logFile)).toHaveLength(first);
    server.receive(2, request('d'));
    host.runDisk();
    expect(host.files.get(logFile)).toEqual(fileAfter(request('a'), request('d')));
  });

  it('sends what a client lacks: all of its membership, and nothing after it left', () => {
    const { host, server } = started();
    const change = (id: string, ...changes: readonly ChatChange[]) => {
      server.receive(3, request(id, ...changes));
      host.runDisk();
    };
    const missing = (since: number, cursor: number) => {
      host.sent.length = 0;
      server.receive(3, { kind: 'heartbeat', cursors: [{ room: 'general', since, cursor }] });
      return host.sent.map(({ packet }) =>
        packet.kind === 'messages' ? [packet.since, packet.from, packet.items.length, packet.head] : packet.kind,
      );
    };
    change('a', message('a'), message('b'), message('c'));
    expect(missing(0, 0)).toEqual(['alive', [0, 1, 3, 3]]);
    expect(missing(0, 2)).toEqual(['alive', [0, 3, 1, 3]]);
    expect(missing(0, 3)).toEqual(['alive']);
    change('l', leave('c3-leave-1'), message('d'));
    expect(missing(0, 2)).toEqual(['alive', [0, 3, 1, 3]]);
    expect(missing(0, 3)).toEqual(['alive']);
    change('j', join('c3-join-2'), message('e'));
    expect(missing(0, 2)).toEqual(['alive', [4, 5, 1, 5]]);
  });

  it('leaves a member that joins again where it is', () => {
    const { host, server } = started(fileAfter(request('a')));
    server.receive(3, request('j', join('c3-join-1')));
    host.runDisk();
    expect(host.news()).toContain('observe memberJoined general 3 c3-join-1 1');
    server.receive(3, { kind: 'heartbeat', cursors: [] });
    expect(host.sent.at(-1)?.packet).toMatchObject({ kind: 'messages', since: 0, from: 1 });
  });

  it('sends at most fifty messages at once', () => {
    const changes = Array.from({ length: 60 }, (_, index) => message(`m${index}`));
    const { host, server } = started(fileAfter(request('a', ...changes)));
    server.receive(3, { kind: 'heartbeat', cursors: [{ room: 'general', since: 0, cursor: 2 }] });
    const { packet } = host.sent.at(-1) as { packet: Extract<ChatPacket, { kind: 'messages' }> };
    expect([packet.from, packet.items.length, packet.head]).toEqual([3, 50, 60]);
  });

  it('shows messages only to clients that are online', () => {
    const { host, server } = start();
    host.runDisk();
    server.receive(3, { kind: 'heartbeat', cursors: [] });
    server.receive(2, request('a'));
    host.runDisk();
    expect(host.sent.filter(({ packet }) => packet.kind === 'messages').map(({ to }) => to)).toEqual([3]);
  });

  it('answers with pages of history', () => {
    const { host, server } = started(fileAfter(request('a'), request('b'), request('c')));
    server.receive(3, { kind: 'fetch', id: 'f', room: 'general', from: 2, limit: 1 });
    const page = { kind: 'page', id: 'f', from: 2, head: 3, items: [makeMessage('b', 'so').bytes] };
    expect(host.sent).toEqual([{ to: 3, packet: page }]);
  });
});

import { describe, expect, it } from 'vitest';
import { makeMessage } from '../../../../../src/contract/index.ts';
import { ClientRooms } from '../../../../../src/protocols/raft-chat/client/rooms.ts';
import type { ClientStore } from '../../../../../src/protocols/raft-chat/client/store.ts';
import { correctDeliveryRules } from '../../../../../src/protocols/raft-chat/state/rules.ts';
import type { Page, RaftChatPacket } from '../../../../../src/protocols/raft-chat/wire/packets.ts';
import { FakeHost } from '../../fake-host.ts';

function page(from: number, to: number, more: Partial<Page> = {}): Page {
  const items = Array.from({ length: to - from + 1 }, (_, nth) => makeMessage(`t${from + nth}`, ''));
  return { room: 'general', joinNumber: 0, since: 0, from, items, head: to, oldest: 1, ...more };
}

function scene() {
  const host = new FakeHost<RaftChatPacket>(9);
  const said: string[] = [];
  const rooms = new ClientRooms({
    observe: host.observe,
    rules: correctDeliveryRules,
    window: 4,
    connection: {
      acknowledge: ({ position }, again) => said.push(`${again ? 'lacks what follows' : 'has'} ${position}`),
    },
  });
  const news = () => [...host.news().map((line) => line.replace('observe ', '')), ...said.splice(0)];
  return { rooms, news };
}

describe("a client's deliveries", () => {
  it('are in order and unique, despite duplicated and early pages', () => {
    const { rooms, news } = scene();
    rooms.takePage(page(1, 1));
    rooms.takePage(page(1, 2));
    expect(news()).toEqual(['delivered general 1 t1', 'delivered general 2 t2', 'has 2']);
    rooms.takePage(page(4, 4));
    rooms.takePage(page(5, 6));
    expect(news()).toEqual([]);
    rooms.requestMissing();
    expect(news()).toEqual(['lacks what follows 2']);
    rooms.takePage(page(3, 3));
    expect(news()).toEqual([
      'delivered general 3 t3',
      'delivered general 4 t4',
      'delivered general 5 t5',
      'delivered general 6 t6',
      'has 4',
      'has 6',
    ]);
  });

  it('wait for missing pages, up to a window', () => {
    const { rooms, news } = scene();
    for (const position of [2, 3, 4, 5]) rooms.takePage(page(position, position));
    news();
    rooms.takePage(page(1, 1));
    expect(
      news()
        .filter((line) => line.startsWith('delivered'))
        .at(-1),
    ).toBe('delivered general 4 t4');
  });

  it('are requested again if a message is missing since the last check', () => {
    const { rooms, news } = scene();
    expect(rooms.takePage(page(1, 1, { head: 3 }))).toBe(true);
    news();
    rooms.requestMissing();
    expect(news()).toEqual([]);
    rooms.requestMissing();
    expect(news()).toEqual(['lacks what follows 1']);
  });

  it('start over with each membership', () => {
    const { rooms, news } = scene();
    rooms.takePage(page(8, 8, { joinNumber: 2, since: 7 }));
    rooms.takePage(page(1, 1));
    expect(news()).toEqual(['delivered general 8 t8']);
  });

  it('skip messages that are no longer kept, and report the gap', () => {
    const { rooms, news } = scene();
    rooms.takePage(page(1, 1));
    news();
    rooms.takePage(page(6, 6, { oldest: 6 }));
    expect(news()).toEqual(['sometimes truncated-reader', 'truncated general 2 5', 'delivered general 6 t6', 'has 6']);
  });
});

describe("a durable client's store", () => {
  it('is reported first, with skipped messages again', () => {
    const { rooms, news } = scene();
    const store = { append: (_: unknown, then: () => void) => then() } as unknown as ClientStore;
    rooms.restore(store, {
      cursors: [{ room: 'general', joinNumber: 0, position: 7 }],
      skipped: [{ room: 'general', from: 4, to: 6 }],
    });
    rooms.takePage(page(8, 8));
    expect(news().slice(0, 3)).toEqual(['resumed general 7', 'truncated general 4 6', 'delivered general 8 t8']);
  });
});

describe('a client that has left a room', () => {
  it('ignores late pages and requests no messages', () => {
    const { rooms, news } = scene();
    rooms.takePage(page(1, 1, { head: 3 }));
    expect(rooms.isFollowing('general')).toBe(true);
    expect(rooms.isBehind).toBe(true);
    rooms.markLeft('general');
    rooms.takePage(page(2, 2, { head: 3 }));
    news();
    rooms.requestMissing();
    rooms.requestMissing();
    expect(news()).toEqual([]);
    expect([rooms.isBehind, rooms.isFollowing('general')]).toEqual([false, false]);
    rooms.markJoined('general');
    expect(rooms.isFollowing('general')).toBe(true);
  });
});

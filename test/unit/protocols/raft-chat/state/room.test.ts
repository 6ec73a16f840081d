import { describe, expect, it } from 'vitest';
import { Room } from '../../../../../src/protocols/raft-chat/state/room.ts';

describe("a room's messages", () => {
  it('have log indexes, and positions without gaps', () => {
    const room = new Room({ retention: Number.POSITIVE_INFINITY, sessionExpiryRequests: 1 });
    expect([5, 6, 9].map((index) => room.add(index))).toEqual([1, 2, 3]);
    expect(room.messageIndexesFrom(2, 10)).toEqual([6, 9]);
    expect(room.messageIndexesFrom(4, 10)).toEqual([]);
  });

  it('are kept up to the retention at least, and up to twice that', () => {
    const room = new Room({ retention: 3, sessionExpiryRequests: 1 });
    for (let index = 1; index <= 20; index++) {
      room.add(index);
      const kept = room.head - room.oldest + 1;
      expect(kept).toBeGreaterThanOrEqual(Math.min(3, index));
      expect(kept).toBeLessThanOrEqual(6);
      expect(room.messageIndexes).toEqual(Array.from({ length: kept }, (_, nth) => room.oldest + nth));
    }
  });

  it('are returned from the oldest kept one on', () => {
    const room = new Room({ retention: 3, sessionExpiryRequests: 1 }, { oldest: 10, messageIndexes: [31, 32] });
    expect(room.messageIndexesFrom(1, 1)).toEqual([31]);
    expect(room.head).toBe(11);
  });
});

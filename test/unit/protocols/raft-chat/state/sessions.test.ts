import { describe, expect, it } from 'vitest';
import { Sessions } from '../../../../../src/protocols/raft-chat/state/room.ts';

describe("a room's sessions", () => {
  it('are opened once per client process, despite repeated requests', () => {
    const sessions = new Sessions(10);
    const first = sessions.open({ client: 7, nonce: 1 }, 0, 0);
    expect(sessions.open({ client: 7, nonce: 1 }, 0, 0)).toBe(first);
    expect(sessions.open({ client: 7, nonce: 2 }, 0, 0).number).toBe(2);
    expect(sessions.open({ client: 8, nonce: 1 }, 0, 0).number).toBe(3);
    expect(sessions.open({ client: 7, nonce: 1 }, 1, 0).number).toBe(4);
  });

  it('expire after enough uses of others, least recently used first', () => {
    const sessions = new Sessions(3);
    const idle = sessions.open({ client: 7, nonce: 1 }, 0, 0);
    const busy = sessions.open({ client: 8, nonce: 1 }, 0, 0);
    sessions.touch(busy);
    expect(sessions.find(7, 1)).toBe(idle);
    sessions.touch(busy);
    expect(sessions.find(7, 1)).toBeUndefined();
    expect(sessions.find(8, 1)).toBe(busy);
  });

  it('never reuse the number of an expired one', () => {
    const sessions = new Sessions(1);
    const { number } = sessions.open({ client: 7, nonce: 1 }, 0, 0);
    sessions.open({ client: 8, nonce: 1 }, 0, 0);
    expect(sessions.open({ client: 7, nonce: 1 }, 0, 0).number).toBeGreaterThan(number);
  });

  it('remain known by their last request for a while after they expire', () => {
    const sessions = new Sessions(1);
    const first = sessions.open({ client: 7, nonce: 1 }, 0, 0);
    Object.assign(first, { last: 5, digest: 50 });
    for (let client = 8; client < 12; client++) sessions.open({ client, nonce: 1 }, 0, 0);
    expect(sessions.lastRequestOf(7, 1, first.number)).toEqual({ last: 5, digest: 50 });
    sessions.open({ client: 12, nonce: 1 }, 0, 0);
    expect(sessions.lastRequestOf(7, 1, first.number)).toBeUndefined();
  });
});

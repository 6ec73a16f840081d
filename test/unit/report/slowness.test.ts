import { describe, expect, it } from 'vitest';
import { slownessLines } from '../../../src/report/slowness.ts';

function program(name: string, wallMs: number, timerEvents = 0, place?: string) {
  return { program: name, wallMs, boots: { count: 2, wallMs: wallMs / 2 }, timers: { events: timerEvents, place } };
}

describe('the reasons for a slow run', () => {
  it('are left out of a quick run, also if its few events are timers', () => {
    expect(slownessLines([{ wallMs: 900, events: 500, usage: [program('db', 800, 490)] }])).toEqual([]);
  });

  it('are left out for a protocol', () => {
    expect(slownessLines([{ wallMs: 60_000, events: 9e6, usage: [] }])).toEqual([]);
  });

  it('give the shares of programs and boots in the slowest run, the largest first', () => {
    const quick = { wallMs: 6_000, events: 500, usage: [program('cache', 5_000)] };
    const slow = { wallMs: 20_000, events: 500, usage: [program('client', 4_000), program('db', 12_000)] };
    expect(slownessLines([quick, slow])).toEqual([expect.stringMatching(/20s.* db 60%.*30%.*2 boots.* client 20%/)]);
  });

  it('name the busiest timer if the timers of all programs together make most events', () => {
    const usage = [program('reader', 1, 30_000, 'a.js:1:1'), program('writer', 1, 40_000, 'b.js:2:2')];
    expect(slownessLines([{ wallMs: 9, events: 100_000, usage }])).toEqual([
      expect.stringMatching(/writer.*40%.*b.js:2/),
    ]);
    expect(slownessLines([{ wallMs: 9, events: 200_000, usage }])).toEqual([]);
  });
});

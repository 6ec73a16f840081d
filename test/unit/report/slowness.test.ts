import { describe, expect, it } from 'vitest';
import { slowestRunLines, slownessLines } from '../../../src/report/slowness.ts';
import { searchOf } from '../../support/exploration-results.ts';

function program(name: string, cpuMs: number, timerEvents = 0, place?: string) {
  return { program: name, cpuMs, boots: { count: 2, wallMs: 3_000 }, timers: { events: timerEvents, place } };
}

function usageOf(...programs: ReturnType<typeof program>[]) {
  return { simulatorMs: 2_500, programs };
}

describe('the reasons for a slow run', () => {
  it('are left out of a quick run, also if its few events are timers', () => {
    expect(slownessLines({ wallMs: 900, events: 500, usage: usageOf(program('db', 800, 490)) })).toEqual([]);
  });

  it('are left out for a protocol', () => {
    expect(slownessLines({ wallMs: 60_000, events: 9e6, usage: undefined })).toEqual([]);
  });

  it('separate the CPU time of tutti from that of each program in the slowest run', () => {
    const quick = { wallMs: 6_000, events: 500, usage: usageOf(program('cache', 5_000)) };
    const slow = { wallMs: 20_000, events: 500, usage: usageOf(program('client', 4_000), program('db', 12_000)) };
    expect(slowestRunLines(searchOf([quick, slow]).counters)).toEqual([
      expect.stringMatching(/20s.*30% in 4 boots.* tutti 2.5s, db 12.0s, client 4.0s/),
    ]);
  });

  it('name the busiest timer if the timers of all programs together make most events', () => {
    const usage = usageOf(program('reader', 1, 30_000, 'a.js:1:1'), program('writer', 1, 40_000, 'b.js:2:2'));
    expect(slownessLines({ wallMs: 9, events: 100_000, usage })).toEqual([
      expect.stringMatching(/writer.*40%.*b.js:2/),
    ]);
    expect(slownessLines({ wallMs: 9, events: 200_000, usage })).toEqual([]);
  });
});

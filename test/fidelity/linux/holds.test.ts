import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { describeLinux } from './compare.ts';

/** The milliseconds of each call of a thread: before its request, until its answer, and after its answer. */
function durationsOf(callsPerRequest: number): readonly [number[], number[], number[]] {
  const { lines } = runAlone(fileURLToPath(new URL('programs', import.meta.url)), '', {
    key: 'exec',
    program: { exec: `/usr/bin/python3 slow-thread.py ${callsPerRequest}` },
    faults: [{ at: '1s', hold: 'main', 'waits-for': 'thread', step: 2, for: '800ms' }],
  });
  return JSON.parse(lines.join(''));
}

describeLinux('a held thread', ['/usr/bin/python3'], () => {
  it('is slow from the chosen call of a request until its answer', () => {
    const about = (ms: number) => expect.closeTo(ms, -0.5);
    expect(durationsOf(4)).toEqual([
      [0, 0],
      [0, about(100), about(87), about(76)],
      [0, 0],
    ]);
  });

  it('is slow no longer than the hold lasts', () => {
    const [, during] = durationsOf(200);
    const totalMs = during.reduce((sum, ms) => sum + ms);
    expect(totalMs).toBeGreaterThan(700);
    expect(totalMs).toBeLessThanOrEqual(800);
  });
});

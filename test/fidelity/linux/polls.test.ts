import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { compile, describeLinux } from './compare.ts';

describeLinux('a loop that polls without waiting', ['gcc'], () => {
  const poll = (how: string) => runAlone(compile('polls.c', { flags: ['-O1'] }), `main ${how}`, { key: 'exec' });

  it.each(['epoll', 'recv-each', 'poll-each', 'select-writable', 'sleep-0', 'yield', 'clock-call'])(
    'lets time pass, and sees news at once: %s',
    (how) => {
      const { lines, result } = poll(how);
      const [rounds, lateUs] = lines.map((line) => Number.parseInt(line, 10));
      expect(rounds).toBeLessThan(50_000);
      expect(lateUs).toBeLessThan(1_000);
      expect(result.warnings).toEqual([expect.stringContaining('main polls without waiting')]);
    },
  );

  it('makes the same run each time', () => {
    const [first, second] = [poll('epoll'), poll('epoll')];
    expect([second.lines, second.result.digest]).toEqual([first.lines, first.result.digest]);
  });

  it('does not sleep if it only computes for a while', () => {
    const { lines, result } = poll('compute');
    expect(Number.parseInt(lines[0] ?? '', 10)).toBeLessThan(10);
    expect(result.warnings).toEqual([]);
  });
});

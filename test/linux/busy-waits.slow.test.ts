import { expect, it } from 'vitest';
import { runAlone } from '../support/single-program.ts';
import { compile, describeLinux } from './compare.ts';

/** These loops add to memory without a register. Compilers for arm64 emit no such instruction by default. */
const onX86 = (...names: string[]) => (process.arch === 'x64' ? names : []);

describeLinux('a thread that waits in user space', ['gcc'], () => {
  const wait = (folder: string, how: string, delayMs = 30, handler = '10s') =>
    runAlone(folder, `main ${how} ${delayMs}`, { key: 'exec', limits: { handler }, within: `${delayMs + 1_000}ms` });
  const compiled = () => compile('busy-waits.c', { flags: ['-O1'] });
  const waitedMs = ([line]: readonly string[]) => Number(/^done after (\d+) ms$/.exec(line ?? '')?.[1]);

  it.each([
    'flag',
    'pause',
    'mutex',
    'spinlock',
    'backoff',
    ...onX86('statistics'),
    'clock',
    'counter',
    'signal',
    'process',
    'turns',
  ])('lets time advance and others run, in the same way each time: %s', (how) => {
    const folder = compiled();
    const [first, second] = [wait(folder, how), wait(folder, how)];
    expect(waitedMs(first.lines)).toBeGreaterThanOrEqual(30);
    expect(waitedMs(first.lines)).toBeLessThan(100);
    expect([second.lines, second.result.digest]).toEqual([first.lines, first.result.digest]);
  });

  it.each(['flag', 'clock'])('may wait for much longer than a program may compute: %s', (how) => {
    expect(Math.floor(waitedMs(wait(compiled(), how, 10_000, '1s').lines) / 100)).toBe(100);
  });

  it.each(onX86('compute', 'compute-in-lane'))(
    'is not confused with a computation whose registers repeat: %s',
    (how) => {
      expect(wait(compiled(), how, 1).lines[0]).toBe('interrupted 0');
    },
  );

  it.each(['register', 'memory', 'vector', ...onX86('narrow-counter', 'fast-counter')])(
    'is named if it counts its rounds in a %s',
    (place) => {
      const { result } = wait(compiled(), `count-in-${place}`, 1, '200ms');
      expect(result).toMatchObject({ verdict: 'cut-short', violations: [], crashes: [] });
      expect(result.reason).toMatch(/^main .*"waiter".*limits\.handler.*yield/);
    },
  );
});

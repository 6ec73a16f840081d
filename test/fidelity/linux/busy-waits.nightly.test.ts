import { expect, it } from 'vitest';
import { reasonOf } from '../../support/results.ts';
import { inRotation } from '../../support/rotation.ts';
import { runAlone } from '../../support/single-program.ts';
import { compile, describeLinux } from './compare.ts';

/** These loops add to memory without a register. Compilers for arm64 emit no such instruction by default. */
const onX86 = (...names: string[]) => (process.arch === 'x64' ? names : []);

describeLinux('a thread that waits in user space', ['gcc'], () => {
  const wait = (folder: string, how: string, delayMs = 30, handler = '10s') =>
    runAlone(folder, `main ${how} ${delayMs}`, { key: 'exec', limits: { handler }, within: `${delayMs + 1_000}ms` });
  const compiled = () => compile('busy-waits.c', { flags: ['-O1'] });
  const waitedMs = ([line]: readonly string[]) => Number(/^done after (\d+) ms$/.exec(line ?? '')?.[1]);

  it.each(
    inRotation(4, [
      'flag',
      'pause',
      'mutex',
      'spinlock',
      'backoff',
      ...onX86('statistics'),
      'clock',
      'counter',
      'yield',
      'count-and-yield',
      'signal',
      'process',
      'turns',
    ]),
  )('lets time advance and others run, in the same way each time: %s', (how) => {
    const folder = compiled();
    const [first, second] = [wait(folder, how), wait(folder, how)];
    expect(waitedMs(first.lines)).toBeGreaterThanOrEqual(30);
    expect(waitedMs(first.lines)).toBeLessThan(100);
    expect([second.lines, second.result.digest]).toEqual([first.lines, first.result.digest]);
  });

  it.each(['flag', 'clock', 'yield', 'poll-and-yield'])(
    'may wait for much longer than a program may compute: %s',
    (how) => {
      expect(Math.floor(waitedMs(wait(compiled(), how, 10_000, '1s').lines) / 100)).toBe(100);
    },
  );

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
      expect(result).toMatchObject({
        verdict: 'inconclusive',
        questions: [{ kind: 'limit' }],
        findings: [],
        crashes: [],
      });
      expect(reasonOf(result)).toMatch(/^main .*"waiter".*limits\.handler.*yield/);
    },
  );
});

describeLinux('a thread that computes', ['gcc'], () => {
  const outputOf = (how: string) => runAlone(compile('yields.c'), `main ${how}`, { key: 'exec' }).lines;

  it.each(['compute', 'turns', 'backoff'])('does not sleep like one that waits: %s', (how) => {
    expect(Number.parseInt(outputOf(how)[0] ?? '', 10)).toBeLessThan(10);
  });

  it.runIf(process.arch === 'x64')('loses the pauses between its yields', () => {
    expect(outputOf('pause')[0]).toBe('66 90');
  });
});

describeLinux('a loop that waits for computing to take time', ['gcc'], () => {
  it.each(
    inRotation(4, [
      ['monotonic', 'store', 2, 1e3, 0],
      ['monotonic', 'store', 2, 1e8, 0],
      ['monotonic', 'store', 10, 1e6, 0],
      ['monotonic', 'store', 1.5, 1e6, 1],
      ['monotonic', 'store', 2, 1e6, 1_000],
      ['monotonic', 'getcpu', 2, 1e5, 100],
      ['processor', 'store', 2, 1e7, 0],
      ['counter', 'store', 2, 1e6, 0],
    ]),
  )('ends, in the same way each time: %s clock, %s, factor %d, %d ns, after %d reads', (...args) => {
    const folder = compile('calibration.c', { flags: ['-O1'] });
    const calibrate = () => runAlone(folder, `main ${args.join(' ')}`, { key: 'exec', limits: { handler: '3s' } });
    const { lines, result } = calibrate();
    expect(lines[0] ?? reasonOf(result)).toMatch(/^\d+ ns in all/);
    expect(calibrate()).toMatchObject({ lines, result: { digest: result.digest } });
  });
});

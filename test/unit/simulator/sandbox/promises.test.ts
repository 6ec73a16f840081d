import { describe, expect, it } from 'vitest';
import type { AnyPacket, Host } from '../../../../src/contract/index.ts';
import { runUserCode } from '../../../../src/simulator/index.ts';
import { type Boot, testSimulator } from '../../../support/test-simulator.ts';

/** The contract violations of a process that does this on a `connect` operation. */
function violationsOf(act: (host: Host<AnyPacket>) => void) {
  const boot: Boot = (host) => ({ receive: () => undefined, perform: () => act(host) });
  const { simulator, notes } = testSimulator([boot]);
  simulator.schedule(100, () => void simulator.perform(1, { kind: 'connect' }));
  simulator.run();
  return notes.contractViolations;
}

const here = expect.stringMatching(/promises\.test\.ts:\d+:\d+$/);
const description =
  'begins a real promise; tutti can schedule only the code that it has compiled, so import that code, or start this code as a program, with `run:`';
const violation = {
  check: 'asynchronous',
  description: `n1 ${description}`,
  where: here,
  origin: expect.objectContaining({ file: 'promises.test.ts' }),
};

/** Under the guard, the global `Promise` is the simulated one. */
const RealPromise = Promise;

/** Everything that was left for later has happened. */
const later = () => new Promise((resolve) => setTimeout(resolve, 0));

describe('a real promise that a handler leaves behind', () => {
  it.each<readonly [string, () => unknown]>([
    ['an async function', async () => undefined],
    ['new Promise', () => new RealPromise(() => undefined)],
    ['Promise.resolve', () => RealPromise.resolve()],
    ['Promise.reject', () => RealPromise.reject(new Error('not handled'))],
  ])('is a contract violation of that handler: %s', (_, begin) => {
    expect(violationsOf(() => void begin())).toEqual([violation]);
  });

  it('does not affect the next run, and its rejection does not end the program', async () => {
    let wentOn = 0;
    const onTheSide = async (host: Host<AnyPacket>) => {
      await null;
      wentOn++;
      host.setTimer('late', 1, () => undefined);
      wentOn++;
    };
    const [first, ...rest] = violationsOf((host) => void onTheSide(host));
    expect(first).toEqual(violation);
    expect(rest.every(({ check }) => check === 'asynchronous')).toBe(true);
    await later();
    expect(wentOn).toBe(1);
    expect(violationsOf(() => undefined)).toEqual([]);
  });

  it('is also a contract violation in a module and in a layout', () => {
    const { contractViolations } = runUserCode(() => void RealPromise.resolve(), 1_000);
    expect(contractViolations).toEqual([{ ...violation, description }]);
  });

  it('is none of anybody’s where no protocol code runs', () => {
    const { simulator, notes } = testSimulator([() => ({ receive: () => undefined })]);
    simulator.schedule(1, () => void RealPromise.resolve());
    simulator.run();
    expect(notes.contractViolations).toEqual([]);
  });
});

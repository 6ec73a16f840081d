import { isMainThread } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { guard } from '../../../../src/simulator/sandbox/guard.ts';
import {
  retryOnSpuriousTimeout,
  runInterruptible,
  runWithTimeLimit,
} from '../../../../src/simulator/sandbox/time-limit.ts';
import { isWindows } from '../../../support/platform.ts';

/** Read before a guard bans that. */
const { pid } = process;

/** On a busy machine too. */
const runToEnd = (batch: () => void, ms: number) => retryOnSpuriousTimeout(() => runWithTimeLimit(batch, ms));

/** Far more than what the batches below need, where they end. */
const ampleMs = 60_000;

describe('runWithTimeLimit', () => {
  it('runs a batch to its end, once', () => {
    let runs = 0;
    expect(runWithTimeLimit(() => runs++, ampleMs)).toBe('done');
    expect(runs).toBe(1);
  });

  it('ends an endless function, even if it catches errors', () => {
    let caught = 0;
    const batch = () => {
      for (;;) {
        try {
          for (;;);
        } catch {
          caught++;
        } finally {
          caught++;
        }
      }
    };
    expect(runToEnd(batch, 30)).toBe('timed-out');
    expect(caught).toBe(0);
  });

  it('does not blame an event for the time of those before it', () => {
    const slowEvents = (isOver: () => boolean) => {
      for (let event = 0; event < 20 && !isOver(); event++) {
        const endMs = performance.now() + 25;
        while (performance.now() < endMs);
      }
    };
    expect(retryOnSpuriousTimeout(() => runWithTimeLimit(slowEvents, 100))).toBe('done');
  });

  it('works again after an endless batch, and forgets the one before', () => {
    let runs = 0;
    runToEnd(() => {
      for (;;);
    }, 20);
    expect(runWithTimeLimit(() => runs++, ampleMs)).toBe('done');
    expect(runs).toBe(1);
  });

  it.each([new RangeError('x'), 'a string', undefined])('throws on what the batch throws: %s', (thrown) => {
    let caught: unknown = 'nothing';
    try {
      runWithTimeLimit(() => {
        throw thrown;
      }, ampleMs);
    } catch (error) {
      caught = error;
    }
    expect(caught).toBe(thrown);
  });

  it('throws on an error that looks like its own time limit', () => {
    const impostor = Object.assign(new Error('x'), { code: 'ERR_SCRIPT_EXECUTION_TIMEOUT' });
    expect(() =>
      runWithTimeLimit(() => {
        throw impostor;
      }, ampleMs),
    ).toThrow(impostor);
  });

  it('leaves no guard watching', () => {
    const endless = () => {
      guard.isGuarding = true;
      for (;;);
    };
    expect(runToEnd(endless, 20)).toBe('timed-out');
    expect(guard.isGuarding).toBe(false);
  });
});

describe('retryOnSpuriousTimeout', () => {
  it('begins again if a batch had wall time and no CPU time', () => {
    let runs = 0;
    const sleepsAtFirst = () => {
      runs++;
      if (runs < 3) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ampleMs);
    };
    expect(retryOnSpuriousTimeout(() => runWithTimeLimit(sleepsAtFirst, runs < 2 ? 1 : ampleMs))).toBe('done');
    expect(runs).toBe(3);
  });

  it('begins again with the outermost act', () => {
    let runs = 0;
    const sleepsAtFirst = () => {
      if (runs === 1) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ampleMs);
    };
    retryOnSpuriousTimeout(() => {
      runs++;
      runToEnd(sleepsAtFirst, runs === 1 ? 1 : ampleMs);
    });
    expect(runs).toBe(2);
  });
});

describe('runInterruptible', () => {
  it('returns the result of the function, or passes on its error', () => {
    expect(runInterruptible(() => 7)).toEqual({ value: 7 });
    const bug = new RangeError('x');
    expect(() =>
      runInterruptible(() => {
        throw bug;
      }),
    ).toThrow(bug);
  });

  it.runIf(!isWindows && isMainThread)('is ended by an interrupt whatever it is at, and leaves nothing behind', () => {
    const batch = () => {
      process.kill(pid, 'SIGINT');
      guard.isGuarding = true;
      for (;;);
    };
    expect(runInterruptible(() => runWithTimeLimit(batch, ampleMs))).toBe(undefined);
    expect([guard.isGuarding, guard.isRecording]).toEqual([false, false]);
    expect(runWithTimeLimit(() => undefined, ampleMs)).toBe('done');
  });
});

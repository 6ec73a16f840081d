import { afterEach, describe, expect, it, vi } from 'vitest';
import { processTerminal, stopSignals, watchInterrupts } from '../../../src/cli/terminal.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

describe('progress without a terminal', () => {
  it('is printed once a minute', () => {
    vi.stubEnv('CI', '1');
    const methods = { ...console };
    const now = vi.spyOn(performance, 'now').mockReturnValue(1_000);
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const terminal = processTerminal();
    Object.assign(console, methods);
    for (const seconds of [1, 60, 61, 90, 120, 121, 122]) {
      now.mockReturnValue(seconds * 1_000);
      terminal.progress(`after ${seconds}s`);
    }
    expect(write.mock.calls).toEqual([['progress: after 61s\n'], ['progress: after 121s\n']]);
  });
});

describe('an interrupt', () => {
  it.each(stopSignals)('counts once if repeated at once, and ends the process if repeated later: %s', (signal) => {
    const now = vi.spyOn(performance, 'now').mockReturnValue(5_000);
    const exit = vi.spyOn(process, 'exit').mockImplementation(() => undefined as never);
    let told = 0;
    const interrupts = watchInterrupts(stopSignals, () => told++);
    expect(interrupts.deadline.isInterrupted).toBe(false);
    process.emit(signal);
    process.emit(signal);
    expect([interrupts.deadline.isInterrupted, told, exit.mock.calls]).toEqual([true, 1, []]);
    now.mockReturnValue(6_500);
    process.emit(signal);
    expect([told, exit.mock.calls]).toEqual([1, [[130]]]);
    interrupts.stop();
    expect(process.listenerCount(signal)).toBe(0);
  });
});

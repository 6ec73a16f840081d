import { describe, expect, it } from 'vitest';
import { TimingWheel } from '../../../../src/simulator/engine/event-queue.ts';

function drain(wheel: TimingWheel): [number, number, number][] {
  const popped: [number, number, number][] = [];
  while (wheel.pop()) popped.push([wheel.nowUs, wheel.a, wheel.b]);
  return popped;
}

describe('TimingWheel', () => {
  it('reports whether more events are due at the time of the last one', () => {
    const wheel = new TimingWheel();
    for (const at of [5, 5_000, 5_000, 6_024]) wheel.push(at, at, 0);
    const more: boolean[] = [];
    while (wheel.pop()) more.push(wheel.hasMoreEventsNow);
    expect(more).toEqual([false, true, false, false]);
  });

  it('returns events in order of time, with both words signed', () => {
    const wheel = new TimingWheel();
    wheel.push(30, -1, 2 ** 31 - 1);
    wheel.push(10, 1, -(2 ** 31));
    wheel.push(20, 2, 0);
    expect(wheel.size).toBe(3);
    expect(drain(wheel)).toEqual([
      [10, 1, -(2 ** 31)],
      [20, 2, 0],
      [30, -1, 2 ** 31 - 1],
    ]);
    expect(wheel.size).toBe(0);
  });

  it('lists all pending events', () => {
    const wheel = new TimingWheel();
    const times = [3, 3, 900, 5_000, 5_000, 7_000_000, 2 ** 30 + 5, 2 ** 30 + 5, 2 ** 41 + 1];
    times.forEach((timeUs, nth) => void wheel.push(timeUs, nth, -nth));
    wheel.pop();
    const shown: [number, number][] = [];
    wheel.forEach((...event) => void shown.push(event));
    expect(wheel.size).toBe(times.length - 1);
    expect(shown.sort(([one], [other]) => one - other)).toEqual(drain(wheel).map(([, a, b]) => [a, b]));
  });

  it.each([7, 5_000, 5_000_000, 5_000_000_000, 5_000_000_000_000])(
    'keeps the order of insertion at %i us',
    (timeUs) => {
      const wheel = new TimingWheel();
      for (let i = 0; i < 100; i++) wheel.push(timeUs, i, 0);
      expect(drain(wheel).map(([, a]) => a)).toEqual([...Array(100).keys()]);
    },
  );

  it('returns events with equal times in order of insertion, also if pushed at different times', () => {
    const timeUs = 2 ** 32 + 2 ** 21 + 2 ** 11 + 3;
    const wheel = new TimingWheel();
    // Pushed from each distance: the far list, the third wheel, the second, the first, and now.
    const from = [0, 2 ** 32 + 1, 2 ** 32 + 2 ** 21 + 1, 2 ** 32 + 2 ** 21 + 2 ** 11, timeUs];
    const popped: number[] = [];
    from.forEach((nowUs, i) => {
      wheel.push(nowUs, -1, 0);
      while (wheel.pop() && wheel.a !== -1) popped.push(wheel.a);
      expect(wheel.nowUs).toBe(nowUs);
      wheel.push(timeUs, i, 0);
    });
    expect([...popped, ...drain(wheel).map(([, a]) => a)]).toEqual([0, 1, 2, 3, 4]);
  });

  it('accepts an event for the current time while events of that time are handled', () => {
    const wheel = new TimingWheel();
    wheel.push(1023, 1, 0);
    wheel.push(1024, 3, 0);
    expect(wheel.pop()).toBe(true);
    wheel.push(1023, 2, 0);
    expect(drain(wheel).map(([nowUs, a]) => [nowUs, a])).toEqual([
      [1023, 2],
      [1024, 3],
    ]);
  });

  it('keeps its time if there is nothing to pop', () => {
    const wheel = new TimingWheel();
    expect(wheel.pop()).toBe(false);
    wheel.push(2 ** 40, 1, 2);
    wheel.pop();
    expect(wheel.pop()).toBe(false);
    expect(wheel.nowUs).toBe(2 ** 40);
    wheel.push(2 ** 40, 3, 4);
    expect(drain(wheel)).toEqual([[2 ** 40, 3, 4]]);
  });

  it('keeps the order of distant events that are pushed one after the other', () => {
    const wheel = new TimingWheel();
    const turns = [9, 3, 9, 5, 3, 2 ** 22, 9];
    turns.forEach((turn, i) => {
      wheel.push(turn * 2 ** 30 + 77, i, 0);
    });
    expect(drain(wheel).map(([, a]) => a)).toEqual([1, 4, 3, 0, 2, 6, 5]);
  });

  it('accepts times up to the largest safe integer', () => {
    const wheel = new TimingWheel();
    wheel.push(Number.MAX_SAFE_INTEGER, 1, 0);
    wheel.push(Number.MAX_SAFE_INTEGER - 1, 0, 0);
    expect(drain(wheel).map(([nowUs]) => nowUs)).toEqual([Number.MAX_SAFE_INTEGER - 1, Number.MAX_SAFE_INTEGER]);
  });

  it('grows, and reuses its records', () => {
    const wheel = new TimingWheel();
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 5000; i++) wheel.push(wheel.nowUs + ((i * 7919) % 5000), i, round);
      const popped = drain(wheel);
      expect(popped).toHaveLength(5000);
      expect(popped.every(([, , b]) => b === round)).toBe(true);
    }
  });

  it.each([
    ['the past', 99],
    ['a fraction', 100.5],
    ['nowhere', Number.NaN],
    ['never', Number.POSITIVE_INFINITY],
    ['past exact integers', 2 ** 53],
  ])('rejects %s, and stays valid', (_, timeUs) => {
    const wheel = new TimingWheel();
    wheel.push(100, 1, 0);
    wheel.pop();
    expect(() => wheel.push(timeUs, 2, 0)).toThrow(/integer from now \(100us\)/);
    expect(wheel.size).toBe(0);
    wheel.push(101, 3, 0);
    expect(drain(wheel)).toEqual([[101, 3, 0]]);
  });

  it('rejects past times after its wheels have turned', () => {
    const wheel = new TimingWheel();
    wheel.push(2 ** 31, 1, 0);
    wheel.pop();
    expect(() => wheel.push(2 ** 30, 2, 0)).toThrow(/not 1073741824/);
  });
});

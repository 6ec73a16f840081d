import { describe, expect, it } from 'vitest';
import { differenceOf, LineComparison, type TraceLines } from '../../../src/failures/difference.ts';
import { scheduleOfSeed } from '../../../src/index.ts';
import { type ExecutionOptions, execute } from '../../../src/run/execution.ts';
import { ackBeforeSync, type PrepareOptions, preparedOf, twoPeople } from '../../support/failures.ts';

const parseLine = (line: string) => ({ event: Number(line.split(' ')[0]), atUs: 0, text: line });
const linesOf = (...lines: string[]): TraceLines => ({ lines: lines.values(), parseLine });

/** Where the second trace parts from the first. */
function compared(first: readonly string[], second: readonly string[], stopsEarlier = false) {
  const comparison = new LineComparison(parseLine, linesOf(...second));
  for (const line of first) comparison.add(line);
  const difference = comparison.end(stopsEarlier);
  const texts = (all: readonly { text: string }[] = []) => all.map(({ text }) => text);
  if (difference === undefined) return undefined;
  const { event, before, first: one, second: other } = difference;
  return { event, before: texts(before), first: texts(one), second: texts(other) };
}

describe('traces, compared by line,', () => {
  it('have no difference if they are equal', () => {
    expect(compared(['1 a', '2 b'], ['1 a', '2 b'])).toBeUndefined();
    expect(compared([], [])).toBeUndefined();
  });

  it('differ from the lower event number of the first unequal lines', () => {
    expect(compared(['1 a', '2 b', '3 c'], ['1 a', '3 x', '4 y'])).toEqual({
      event: 2,
      before: ['1 a'],
      first: ['2 b', '3 c'],
      second: ['3 x', '4 y'],
    });
  });

  it('differ where one of them ends', () => {
    expect(compared(['1 a'], ['1 a', '2 b'])).toEqual({ event: 2, before: ['1 a'], first: [], second: ['2 b'] });
    expect(compared(['1 a', '2 b'], ['1 a'])).toEqual({ event: 2, before: ['1 a'], first: ['2 b'], second: [] });
  });

  it('do not differ where the first one ends if it is known to end early', () => {
    expect(compared(['1 a'], ['1 a', '2 b'], true)).toBeUndefined();
    expect(compared(['1 a', '2 b'], ['1 a'], true)).toEqual({ event: 2, before: ['1 a'], first: ['2 b'], second: [] });
  });

  it('are shown with six lines before and after the difference', () => {
    const long = (word: string) => Array.from({ length: 20 }, (_, n) => `${n + 1} ${n < 10 ? 'alike' : word}`);
    const { event, before = [], first = [], second = [] } = compared(long('a'), long('b')) ?? {};
    expect(event).toBe(11);
    expect([before.length, first.length, second.length]).toEqual([6, 6, 6]);
    expect(before.at(-1)).toBe('10 alike');
  });
});

describe('two runs', () => {
  const running = (tried: PrepareOptions) => (wanted: ExecutionOptions) =>
    execute({ ...preparedOf(twoPeople, tried), schedule: scheduleOfSeed('1') }, wanted);

  it('differ at the first event that only one of them has', () => {
    const difference = differenceOf(running({}), running(ackBeforeSync));
    expect(difference).toMatchObject({ event: 15, isHidden: false });
    expect(difference?.before.at(-1)).toMatchObject({
      event: 15,
      text: 'chat1: the disk completes a write of changes',
    });
    expect(difference?.first[0]?.text).toBe('chat1: the disk completes a sync of changes');
    expect(difference?.second[0]).toMatchObject({ event: 15, text: 'chat1 reports applied general 1 c1-1' });
  });

  it('have no difference if they are equal', () => {
    expect(differenceOf(running({}), running({}))).toBeUndefined();
  });

  it('may differ in data that the text leaves out', () => {
    // Bodies differ behind the message id, in length or not: of a packet's bytes only their count is told.
    const sized = (size: string) => running({ protocol: 'rooms', set: [`workload.size=${size}..${size}`] });
    const difference = differenceOf(sized('64B'), sized('65B'));
    expect(difference).toMatchObject({ isHidden: true });
    expect(difference?.first[0]).toEqual(difference?.second[0]);
    expect(difference?.first[0]?.event).toBe(difference?.event);
    expect(difference?.before.every(({ event }) => event < (difference.event ?? 0))).toBe(true);
  });
});

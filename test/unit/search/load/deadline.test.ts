import { expect, it } from 'vitest';
import { Deadline } from '../../../../src/search/load/deadline.ts';
import { stopWallTime } from '../../../support/wall-time.ts';

it('is shortened by within(), and replaced by endingIn()', () => {
  const advance = stopWallTime();
  const deadline = new Deadline().within(5_000);
  const derived = [deadline, deadline.within(1_000), deadline.within(9_000), deadline.endingIn(9_000)];
  advance(1_000);
  expect(derived.map(({ leftMs }) => leftMs)).toEqual([4_000, 0, 4_000, 8_000]);
  expect(derived.map(({ hasPassed }) => hasPassed)).toEqual([false, true, false, false]);
});

it('shares its interrupt with derived deadlines, and with copies in other threads', () => {
  const deadline = new Deadline();
  const copy = new Deadline(structuredClone(deadline.endingIn(60_000)));
  expect(copy.hasPassed).toBe(false);
  deadline.interrupt();
  expect([copy.isInterrupted, copy.hasPassed]).toEqual([true, true]);
});

import { expect, it } from 'vitest';
import { type ListedStep, stepsToHold } from '../../../src/run/script/races/steps.ts';
import type { RacePlan } from '../../../src/scenario/race.ts';

const writes = [3, 11];
const all = Array.from({ length: 40 }, (_, index): ListedStep => {
  const nth = index + 1;
  return { kind: 'connection', nodes: ['db'], nth, isWrite: writes.includes(nth) };
});

function heldBy(steps: RacePlan['steps']): readonly number[] {
  const send = { kind: 'send', client: 'c1', room: 'general' } as const;
  const plan = { first: send, second: send, sender: 'c1', offline: false, backlog: 0, sample: 4, locks: false, steps };
  return stepsToHold(all, plan).map(({ nth }) => nth);
}

it('the sample of a race has the writes first, and then other steps at even distances', () => {
  expect(heldBy('sample')).toEqual([3, 11, 21, 40]);
});

it('the sample and the other steps hold each step once', () => {
  expect([...heldBy('sample'), ...heldBy('others')].sort((a, b) => a - b)).toEqual(all.map(({ nth }) => nth));
});

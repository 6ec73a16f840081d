import { expect, it } from 'vitest';
import { withoutRoutine } from '../../../src/programs/routine-output.ts';

const recovery = [
  '00:00:34.330 UTC [5] LOG:  invalid record length at 0/62B220: wanted 24, got 0',
  '00:00:34.552 UTC [3] LOG:  checkpoint starting: end-of-recovery immediate wait',
];
const ready = '00:00:35.262 UTC [2] LOG:  database system is ready to accept connections';

it('leaves out a recovery only once it has finished', () => {
  expect(withoutRoutine([...recovery, ready], [])).toEqual([]);
  expect(withoutRoutine(recovery, [])).toEqual([recovery[0]]);
});

it('keeps an error between routine lines', () => {
  const error = '00:01:00.000 UTC [9] ERROR:  deadlock detected';
  expect(withoutRoutine([ready, error, '00:05:00.000 UTC [3] LOG:  checkpoint starting: time'], [])).toEqual([error]);
});

it('leaves out the lines of the first start, whatever their numbers', () => {
  expect(withoutRoutine(['pid 12 listens', 'timeout'], ['pid 7 listens'])).toEqual(['timeout']);
});

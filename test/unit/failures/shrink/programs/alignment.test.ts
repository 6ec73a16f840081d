import { expect, it } from 'vitest';
import { Alignment } from '../../../../../src/failures/shrink/programs/alignment.ts';

type Run = readonly (readonly [id: string, atUs: number])[];

function translate(original: Run, smaller: Run): readonly string[] {
  const reference = new Alignment(undefined);
  for (const [id, atUs] of original) expect(reference.translateAt(id, atUs)).toBe(id);
  const { translateAt } = new Alignment(reference.occurrences);
  return smaller.map(([id, atUs]) => translateAt(id, atUs));
}

const packet = (nth: number, connection = '2.1') => `send c1>server data ${connection} #${nth} latency`;
const packetsAt = (...timesUs: number[]): Run => timesUs.map((atUs, index) => [packet(index + 1), atUs]);

it('an unchanged run keeps its ids, also within one microsecond', () => {
  const run = packetsAt(0, 500, 500, 500, 900);
  expect(translate(run, run)).toEqual(run.map(([id]) => id));
});

it('after a removal, a packet gets the id of the one that was nearest in time', () => {
  expect(translate(packetsAt(0, 500, 1_000, 1_500), packetsAt(1_020, 1_480))).toEqual([packet(3), packet(4)]);
});

it('an extra packet does not take the id of a much later one', () => {
  expect(translate(packetsAt(0, 1_000_000), packetsAt(0, 300, 1_000_000))).toEqual([packet(1), '', packet(2)]);
});

it('a repeated question gets the same answer', () => {
  expect(translate(packetsAt(0, 10), [...packetsAt(0), ...packetsAt(0)])).toEqual([packet(1), packet(1)]);
});

it.each([
  [packet(1, '2.7'), packet(1, '2.1')],
  ['kernel c2/3 split 3.10 #4', 'kernel c2/1 split 3.2 #1'],
  ['random server/3 program #1', 'random server/2 program #1'],
  ['c1 sends syn to server #5', 'c1 sends syn to server #2'],
])('%s matches across connections, restarts and counts', (original, smaller) => {
  expect(translate([[original, 100]], [[smaller, 100]])).toEqual([original]);
});

it('other links and faults do not match', () => {
  const run: Run = [
    ['send c2>server data 2.1 #1 latency', 0],
    ['fault crash-db #2 lasts', 0],
  ];
  expect(translate([...packetsAt(0), ['fault crash-db #1 lasts', 0]], run)).toEqual(['', 'fault crash-db #2 lasts']);
});

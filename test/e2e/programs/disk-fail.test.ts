import { expect, it } from 'vitest';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Each second: writes, syncs and reads a file, and prints the calls that fail. */
const source = `const fs = require('fs');
  const file = fs.openSync('log', 'w+');
  const calls = { write: () => fs.writeSync(file, 'a'), sync: () => fs.fsyncSync(file), read: () => fs.readSync(file, Buffer.alloc(1), 0, 1, 0) };
  let second = 0;
  setInterval(() => {
    second++;
    for (const [name, call] of Object.entries(calls))
      try { call(); } catch ({ code }) { console.log(second, name, code); }
  }, 1000);`;

function runWith(...faults: readonly object[]) {
  return runAlone(temporaryFolder({ 'main.cjs': source }), 'main.cjs', { faults, within: '6s' });
}

it.each(['sync', 'write', 'read'])('disk-fail fails the next %s, once', (operation) => {
  const { lines, result } = runWith({ at: '1500ms', 'disk-fail': 'main', operation, for: '3s' });
  expect(lines).toEqual([`2 ${operation} EIO`]);
  expect(Object.fromEntries(result.faults)).toEqual({ 'disk-fail': 1, [`failed-${operation}`]: 1 });
});

it('disk-fail fails nothing after its time, and does not end a later one', () => {
  const fault = (at: string, duration: string) => ({ at, 'disk-fail': 'main', for: duration });
  expect(runWith(fault('1500ms', '100ms')).lines).toEqual([]);
  expect(runWith(fault('1500ms', '1200ms'), fault('2500ms', '1s')).lines).toEqual(['2 sync EIO', '3 sync EIO']);
});

it('disk-fail after a write fails the sync of that write', () => {
  expect(runWith({ after: { wrote: 'main' }, nth: 3, 'disk-fail': 'it' }).lines).toEqual(['3 sync EIO']);
});

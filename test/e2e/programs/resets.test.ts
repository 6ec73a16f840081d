/** The faults that hit one connection, and those that hit the first boot. */

import { expect, it } from 'vitest';
import { run } from '../../support/run.ts';
import { recordedCase } from '../../support/run-options.ts';
import { withFaultsInStartup } from '../../support/simulate-case.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { outputOf } from '../../support/trace.ts';

const report = `const report = (name, socket) =>
  socket.resume().on('error', ({ code }) => console.log(name, code, Math.round(process.uptime()) + 's'));`;

/** `main` has two connections to `db`. It writes on the second after 2 s, and `db` writes on it after 5 s. */
const files = {
  'db.cjs': `${report}
    require('net').createServer((socket) => {
      report('db', socket).once('data', () => console.log('db has read'));
      setTimeout(() => socket.write('late'), 5000);
    }).listen(1);`,
  'main.cjs': `${report}
    const [, second] = ['first', 'second'].map((name) => report(name, require('net').connect(1, 'db')));
    setTimeout(() => second.write('hello'), 2000);
    setInterval(() => {}, 1000);`,
};

function linesAfter(reset: object) {
  const programs = { db: { run: './db.cjs' }, main: { run: './main.cjs', after: ['db'] } };
  const faults = [{ after: { sent: 'data', from: 'main', to: 'db' }, reset }];
  const { lines } = runAlone(temporaryFolder(files), '', { within: '8s', faults, scenario: { programs } });
  return lines.toSorted();
}

it('a reset hits the connection of its event at both ends, and loses the packet in flight', () => {
  expect(linesAfter({ between: ['main', 'db'] })).toEqual(['db ECONNRESET 2s', 'second ECONNRESET 2s']);
});

it('the other end learns of a one-sided reset only when it sends', () => {
  // `db` acknowledges the packet in flight, and so gets its reset. Without that packet it would wait until it writes.
  expect(linesAfter({ from: 'db', to: 'main' })).toEqual(['db ECONNRESET 2s', 'db has read', 'second ECONNRESET 2s']);
  const programs = { db: { run: './db.cjs' }, main: { run: './main.cjs', after: ['db'] } };
  const faults = [{ at: '3s', reset: { from: 'db', to: 'main' } }];
  const { lines } = runAlone(temporaryFolder(files), '', { within: '8s', faults, scenario: { programs } });
  expect(lines.filter((line) => line.includes('ECONNRESET'))).toEqual([
    expect.stringMatching(/ 3s$/),
    'db ECONNRESET 5s',
  ]);
});

it('only a fault of the startup hits the first boot, also in the recorded case', () => {
  const folder = temporaryFolder({
    'db.cjs': `const fs = require('fs');
      console.log(fs.existsSync('half') ? 'second boot' : 'first boot');
      fs.writeFileSync('half', 'x', { flush: true });
      require('net').createServer().listen(1);`,
    'main.cjs': 'setInterval(() => {}, 1000);',
  });
  const programs = { db: { run: './db.cjs' }, main: { run: './main.cjs', after: ['db'] } };
  const faults = [{ after: { synced: 'db' }, crash: 'it', restart: '100ms', 'at-least': 0 }];
  const { lines, runOptions } = runAlone(folder, '', { within: '1s', faults, scenario: { programs } });
  expect(lines).toEqual(['first boot']);
  const inStartup = { ...runOptions, case: withFaultsInStartup(runOptions.case) };
  const printed: string[] = [];
  const { digest } = run({ ...inStartup, tracer: { record: (entry) => void printed.push(outputOf(entry) ?? '') } });
  expect(printed.join('').match(/\w+ boot/g)).toEqual(['first boot', 'second boot']);
  expect(run({ ...inStartup, case: recordedCase(inStartup) }).digest).toBe(digest);
});

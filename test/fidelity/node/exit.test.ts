import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { linesOf, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it.each([
  ['exitCode', 'process.exitCode = 259;'],
  ['exit within a try', `try { process.exit(2); } finally { console.log('finally'); }`],
  ['a listener that changes the code', `process.on('exit', () => { process.exitCode = 4; });`],
  ['a top-level await that never settles', 'await new Promise(() => {});'],
  ['a signal without a listener', `const { kill, pid } = process; kill(pid, 'SIGTERM'); setTimeout(() => {}, 60_000);`],
])('a process ends as on real Node after %s', (_cause, source) => {
  const folder = temporaryFolder({ 'main.mjs': `process.on('exit', () => console.log('exit'));\n${source}` });
  const real = spawnSync(process.execPath, ['main.mjs'], { cwd: folder, encoding: 'utf8' });
  const { lines, ending } = runAlone(folder, 'main.mjs');
  expect(lines).toEqual(linesOf(real.stdout));
  expect(ending).toMatch(new RegExp(`${real.signal ?? `exit code ${real.status}`}$`));
});

it.each([
  [`throw new TypeError('bad')`, 'TypeError: bad'],
  [`throw new AggregateError([new Error('refused')])`, 'AggregateError: refused'],
  [`require('vm').runInNewContext('throw new RangeError("far")')`, 'RangeError: far'],
  [
    `throw Object.defineProperty(new Error(), 'message', { get() { throw 1; } })`,
    'Uncaught: something that cannot be shown',
  ],
  ['throw 7', 'Uncaught: 7'],
])('the violation names the error of %s', (source, error) => {
  const { result } = runAlone(temporaryFolder({ 'main.cjs': source }), 'main.cjs');
  expect(JSON.stringify(result.findings)).toContain(`"error":"${error}"`);
});

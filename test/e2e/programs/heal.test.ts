import { expect, it } from 'vitest';
import { type LoneOptions, runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function outputOf(code: string, options: LoneOptions) {
  const folder = temporaryFolder({ 'main.cjs': `console.log('start'); setInterval(() => {}, 1e6); ${code}` });
  return runAlone(folder, 'main.cjs', { within: '3s', ...options }).lines;
}

it('the heal does not restart a program that has had a disk error', () => {
  const code = `setTimeout(() => require('fs').writeFile('log', 'a', (error) => console.log(error.code)), 1500)`;
  expect(outputOf(code, { faults: [{ at: '1s', 'disk-full': 'main', for: '1s' }] })).toEqual(['start', 'ENOSPC']);
});

it('the heal does not restart a program before its supervisor does', () => {
  expect(outputOf('setTimeout(process.exit, 1000)', { program: { restart: '1h' } })).toEqual(['start']);
});

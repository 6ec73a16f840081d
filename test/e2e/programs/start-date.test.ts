import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeLinux } from '../../fidelity/linux/compare.ts';
import { tutti } from '../../support/command.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scenario = { 'start-date': '2040-02-29' };
const projectWith = (source: string) => temporaryFolder({ 'package.json': '{}', 'main.cjs': source });

it('sets the clock and the times of new files', () => {
  const folder = projectWith(`const fs = require('node:fs');
    fs.writeFileSync('new', '');
    for (const date of [new Date(), fs.statSync('new').mtime]) console.log(date.toISOString().slice(0, 16));`);
  const { lines } = runAlone(folder, 'main.cjs', { scenario });
  expect(lines).toEqual(['2040-02-29T00:00', '2040-02-29T00:00']);
});

it.each([
  [true, 'throw new Error("certificate is not yet valid")', {}],
  [true, 'console.error("CERT_HAS_EXPIRED"); setInterval(() => {}, 1e6)', { ready: 80 }],
  [false, 'throw new Error("cannot update: the session has expired")', { restart: '1s', ready: 80 }],
  [false, 'setInterval(() => {}, 1e6)', { ready: 80 }],
])('whether a failed start names it is %s for %s with %j', async (isNamed, source, program) => {
  const programs = { main: { run: './main.cjs', ...program } };
  const text = JSON.stringify({ ...scenario, programs, workload: { broadcasts: 0 } });
  const { code, err } = await tuttiIn(temporaryFolder({ 'main.cjs': source, 'tutti.yaml': text }), ['run']);
  expect(code).toBe(2);
  expect(/2040-02-29.*`start-date`/s.test(err)).toBe(isNamed);
});

it.each([[[]], [['--program']], [['--app', 'main.cjs']]])('is tomorrow after init %j', async (options) => {
  const folder = temporaryFolder({ 'main.cjs': '' });
  await tutti(folder, ['init', ...options]);
  expect(readFileSync(join(folder, 'tutti.yaml'), 'utf8')).toMatch(/^start-date: 2026-01-01 /m);
});

describeLinux('a Linux program', [], () => {
  it('has the date, also in its cached setup', () => {
    const folder = projectWith('');
    const options = { key: 'exec', program: { setup: 'date +%F > built', exec: 'cat built; date +%F' } } as const;
    expect(runAlone(folder, '', options).lines).toEqual(['2025-12-31', '2026-01-01']);
    expect(runAlone(folder, '', { ...options, scenario }).lines).toEqual(['2040-02-28', '2040-02-29']);
  });
});

/** `tutti explore` on programs: the table of findings, its failure files, and the time limit. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isSameKey } from '../../../src/contract/finding-key.ts';
import { reportSchema } from '../../../src/report/index.ts';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';
import { causesOf } from '../../support/results.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Without large messages, the first run of a plan without faults has one test. */
const small = { workload: { size: '40B' }, heal: { within: '20s' } };

it('explore ends with a table, and each report names the file of a red cell', async () => {
  const folder = chaosChat('memory', { ...small, chaos: ['disconnects', 'power-loss'] });
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  const words = ['explore', 'chat.yaml', '--test', 'loses-power-when-idle', '--no-shrink'];
  const { code, out } = await tutti(folder, [...words, '--reporter', 'json,junit,html'], { environment });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const { failures = [] } = reportSchema.parse(JSON.parse(read('failures/report.json')));
  const own = failures.filter(({ tests }) => tests.includes('loses-power-when-idle/server'));
  const files = own.flatMap(({ file }) => file ?? []);
  expect(code).toBe(1);
  expect(files).not.toEqual([]);
  for (const file of files) {
    expect(existsSync(join(folder, file))).toBe(true);
    for (const text of [out, read('summary.md'), read('failures/junit.xml')]) expect(text).toContain(file);
  }
  expect(out).toMatch(/\n {2}reconnects +✓ 1\n/);
  expect(read('failures/report.html')).toMatch(/<th>loses power<td.*<a href="#finding-\d">/);
  expect(read('failures/report.html')).not.toMatch(/<td class="bad">(?!<a )/);
});

it('a run with two kinds of findings has two shrunk failures that replay', async () => {
  const folder = chaosChat('double no-dedupe skip', { ...small, chaos: [] });
  const { out } = await tutti(folder, ['explore', 'chat.yaml', '--test', 'single-messages', '--json']);
  const { plans, failures = [] } = reportSchema.parse(JSON.parse(out));
  const { findings = [] } = plans?.[0]?.tests[0] ?? {};
  expect(
    causesOf(findings)
      .map(({ kind }) => kind)
      .toSorted(),
  ).toEqual(['duplicated', 'not-delivered']);
  for (const failure of failures) expect(failure.counterexample?.elements.length).toBeLessThan(10);
  for (const { kind = '', key } of causesOf(findings)) {
    const file = failures.find((failure) => isSameKey(failure.key, key))?.file ?? '';
    expect((await tutti(folder, ['replay', file])).out).toMatch(
      new RegExp(`reproduced.*✗ ${kind.replace('-', ' ')} `, 's'),
    );
  }
});

it('a bug that occurs in several rows is printed, shrunk and saved once', async () => {
  const folder = chaosChat('double no-dedupe', { ...small, chaos: [] });
  const { out, err } = await tutti(folder, ['explore', 'chat.yaml', '--test', 'long-silence']);
  expect(err).not.toContain('✗');
  expect(out.match(/✗ duplicated/g)).toHaveLength(1);
  expect(out).toMatch(/single messages +#1\n +long silence +#1\n/);
  const [file = '', ...others] = readdirSync(join(folder, 'failures'));
  expect(others).toEqual([]);
  // The random decisions count as one element.
  const { counterexample } = JSON.parse(readFileSync(join(folder, 'failures', file), 'utf8'));
  expect(counterexample.sizeBeforeShrinking).toBeLessThan(100);
});

it('a server that fails at its start is shown with its error, after one run', async () => {
  const folder = chaosChat('boot-error', { heal: { within: '1s' } });
  const { code, out, err } = await tutti(folder, ['explore', 'chat.yaml', '--workers', '1', '--no-shrink']);
  expect(err).toContain('server failed at its start: Error: no configuration');
  expect([code, out]).toEqual([1, expect.stringContaining('not run, in 1 run\n')]);
});

it('a failure with large messages in its schedule replays', async () => {
  const workload = { broadcasts: 6, size: '100KiB' };
  const folder = chaosChat('double no-dedupe', { chaos: undefined, topology: { rooms: 1 }, workload });
  const [{ file }] = JSON.parse((await tutti(folder, ['run', 'chat.yaml', '--json'])).out).failures;
  await tutti(folder, ['shrink', file, '--runs', '1', '--out', 'large.json']);
  expect(readFileSync(join(folder, 'large.json')).length).toBeGreaterThan(500_000);
  expect((await tutti(folder, ['replay', 'large.json'])).out).toContain('reproduced');
});

it('--for ends a run that would take hours, and that is no pass', async () => {
  const scenario =
    '{ protocol: rooms, topology: { clients: 2000 }, workload: { broadcasts: 100000 }, limits: { events: 1000000000 } }';
  const { code, out } = await tutti(temporaryFolder({ 'long.yaml': scenario }), [
    'explore',
    'long.yaml',
    '--for',
    '1s',
  ]);
  expect([code, out]).toEqual([3, expect.stringContaining('time ran out before each scenario had a result')]);
});

/** `tutti explore` on programs: the table of findings, its failure files, and the time limit. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { chaosChat } from '../../support/fixture-chat.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('explore ends with a table, a file for each red cell, and settings that pass', async () => {
  const folder = chaosChat('memory', { chaos: ['disconnects', 'crashes'], heal: { within: '20s' } });
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  const words = ['explore', 'chat.yaml', '--seeds', '6', '--no-shrink', '--reporter', 'json,html'];
  const { code, out } = await tutti(folder, words, { environment });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const [{ rows, passingSettings }] = JSON.parse(read('failures/report.json')).survival;
  const crashes = rows.find(({ faults }: { faults: string }) => faults === 'crashes');
  expect(code).toBe(1);
  expect(crashes.findings).not.toEqual([]);
  for (const { file } of crashes.findings) {
    expect(existsSync(join(folder, file))).toBe(true);
    for (const text of [out, read('summary.md')]) expect(text).toContain(file);
  }
  expect(out).toMatch(/\n {2}disconnects +\d+ +\d+( +·)+\n/);
  expect(read('failures/report.html')).toMatch(/<th>crashes<td.*<a href="#run-0">/);

  const { chaos, seeds } = passingSettings;
  expect(chaos).toEqual(['disconnects']);
  expect((await tutti(folder, ['explore', 'chat.yaml', '--seeds', `${seeds}`, '--set', `chaos=[${chaos}]`])).code).toBe(
    0,
  );
});

it('a run with two kinds of findings makes two cells red, each with a shrunk failure that replays', async () => {
  const folder = chaosChat('double no-dedupe skip', { chaos: [] });
  const { out } = await tutti(folder, ['explore', 'chat.yaml', '--seeds', '1', '--json']);
  const { survival, failures } = JSON.parse(out);
  const cells: { kind: string; file: string }[] = survival[0].rows[0].findings;
  expect(cells.map(({ kind }) => kind)).toEqual(['not-delivered', 'duplicated']);
  for (const failure of failures) expect(failure.counterexample.elements.length).toBeLessThan(10);
  for (const { kind, file } of cells) {
    expect((await tutti(folder, ['replay', file])).out).toMatch(
      new RegExp(`reproduced.*✗ ${kind.replace('-', ' ')} `, 's'),
    );
  }
});

it('a finding that needs no fault is shrunk and printed once, and saved for each row', async () => {
  const folder = chaosChat('double no-dedupe', { chaos: ['clocks'] });
  const { out, err } = await tutti(folder, ['explore', 'chat.yaml', '--seeds', '2', '--for', '10m']);
  expect(err).not.toContain('✗');
  expect(out.match(/✗ duplicated/g)).toHaveLength(1);
  const [, file = ''] = /\n {2}clocks .* (failures\/\S+)/.exec(out) ?? [];
  expect(JSON.parse(readFileSync(join(folder, file), 'utf8'))).not.toHaveProperty('counterexample');
});

it('`run` keeps the shrunk file of its failure', async () => {
  const folder = chaosChat('double no-dedupe', { chaos: ['clocks'] });
  const { out } = await tutti(folder, ['explore', 'chat.yaml', '--seed', '8', '--seeds', '1']);
  const [, name = ''] = /\n {2}clocks .* failures\/(\S+)/.exec(out) ?? [];
  await tutti(folder, ['run', 'chat.yaml', '--seed', '8']);
  expect(readdirSync(join(folder, 'failures')).filter((each) => !each.startsWith('.'))).toEqual([name]);
  const { counterexample } = JSON.parse(readFileSync(join(folder, 'failures', name), 'utf8'));
  // The random decisions count as one element.
  expect(counterexample.sizeBeforeShrinking).toBeLessThan(100);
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

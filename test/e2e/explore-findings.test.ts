/** How `tutti explore` lists, saves and accepts findings. This logic needs no programs, so it runs on protocols. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure } from '../../src/api/index.ts';
import { reportSchema } from '../../src/report/index.ts';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { type VerboseReport, verboseReportSchema } from '../support/verbose-report.ts';

/** It loses the messages that a client misses. */
const lossy = {
  protocol: 'newsfeed',
  guarantees: { order: 'none' },
  workload: { size: '40B' },
  chaos: ['disconnects'],
};
/** It reorders concurrent messages, without any fault. */
const unordered = { protocol: 'best-effort', guarantees: { order: 'total' }, workload: { size: '40B' }, chaos: [] };

const folderWith = (scenario: object) => temporaryFolder({ 'chat.yaml': JSON.stringify(scenario) });

async function reportOf(folder: string, ...words: readonly string[]): Promise<VerboseReport> {
  return verboseReportSchema.parse(JSON.parse((await tutti(folder, [...words, '--json', '-v'])).out));
}

it('explore ends with a table, and each report names the file of a red cell', async () => {
  const folder = folderWith(lossy);
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  const words = ['explore', 'chat.yaml', '--test', 'reconnects-when-idle', '--workers', '0', '--no-shrink'];
  const { code, out } = await tutti(folder, [...words, '--reporter', 'json,junit,html'], { environment });
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const { failures = [] } = reportSchema.parse(JSON.parse(read('failures/report.json')));
  const own = failures.filter(({ tests }) => tests.includes('reconnects-when-idle/client'));
  const files = own.flatMap(({ file }) => file ?? []);
  expect(code).toBe(1);
  expect(files).not.toEqual([]);
  for (const file of files) {
    expect(existsSync(join(folder, file))).toBe(true);
    for (const text of [out, read('summary.md'), read('failures/junit.xml')]) expect(text).toContain(file);
  }
  expect(out).toMatch(/\n {2}single messages +✓ 2\n/);
  expect(read('failures/report.html')).toMatch(/<th>reconnects<td.*<a href="#finding-\d">/);
  expect(read('failures/report.html')).not.toMatch(/<td class="bad">(?!<a )/);
});

it('a bug that occurs in several rows is printed, shrunk and saved once', async () => {
  const folder = folderWith(unordered);
  const { out, err } = await tutti(folder, ['explore', 'chat.yaml', '--test', 'steady-traffic', '--workers', '1']);
  expect(err).not.toContain('✗');
  expect(out.match(/✗ out of order/g)).toHaveLength(1);
  expect(out).toMatch(/similar names +#1\n +steady traffic +#1\n/);
  const [file = '', ...others] = readdirSync(join(folder, 'failures'));
  expect(others).toEqual([]);
  const { counterexample } = JSON.parse(readFileSync(join(folder, 'failures', file), 'utf8'));
  expect(counterexample.isMinimal).toBe(true);
});

it('a failure with large messages in its schedule replays', async () => {
  const workload = { broadcasts: 6, every: '1us', size: '100KiB' };
  const folder = folderWith({ ...unordered, chaos: undefined, topology: { rooms: 1 }, workload });
  const [{ file }] = JSON.parse((await tutti(folder, ['run', 'chat.yaml', '--json', '-v'])).out).failures;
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

it('the entries do not depend on workers and shards', async () => {
  const folder = folderWith({ ...lossy, guarantees: { order: 'total' } });
  const search = ['explore', 'chat.yaml', '--seeds', '4', '--no-shrink'];
  const { failures } = await reportOf(folder, ...search, '--workers', '0');
  expect(failures?.length).toBeGreaterThan(1);
  expect((await reportOf(folder, ...search, '--workers', '2')).failures).toEqual(failures);
  for (const shard of ['2/2', '1/2'])
    await reportOf(folder, ...search, '--workers', '0', '--shard', shard, '--reporter', 'blob');
  expect((await reportOf(folder, 'merge', 'failures')).failures).toEqual(failures);
});

it('an accepted finding passes, and hides no other', async () => {
  const folder = folderWith(lossy);
  const search = ['explore', 'chat.yaml', '--test', 'single-messages', '--workers', '0', '--no-shrink'];
  const { exitCode, failures = [] } = await reportOf(folder, ...search);
  expect(exitCode).toBe(1);
  await tutti(folder, ['accept', ...failures.flatMap(({ file }) => file ?? []), '--reason', 'Ticket 7.']);
  expect(await reportOf(folder, ...search)).toMatchObject({ exitCode: 0, failures: [] });
  expect(await reportOf(folder, ...search, '--set', 'guarantees.order=total')).toMatchObject({ exitCode: 1 });
});

it('the findings about one message are one entry, and accepting its files passes the run', async () => {
  const workload = { senders: ['c1'], broadcasts: 2, every: '1us' };
  const guarantees = { order: ['per-sender', 'total'] };
  const folder = folderWith({ protocol: 'best-effort', guarantees, topology: { clients: 8, rooms: 1 }, workload });
  const { failures = [] } = await reportOf(folder, 'run', 'chat.yaml');
  expect(failures).toMatchObject([{ number: 1, alsoViolated: [{ guarantee: 'ordered' }] }]);
  const files = failures.flatMap(({ file, furtherFiles }) => [file!, ...furtherFiles]);
  const { out } = await tutti(folder, ['accept', ...files, '--reason', 'Ticket 7.', '--json']);
  expect(JSON.parse(out).files).toMatchObject(files.map((file) => ({ file, change: 'added' })));
  expect((await tutti(folder, ['run', 'chat.yaml'])).code).toBe(0);
});

it('each fault class has a file, and an accepted class waives no other', async () => {
  const folder = folderWith({ ...lossy, chaos: ['disconnects', 'crashes', 'power-loss'] });
  const search = ['explore', 'chat.yaml', '--test', 'smoke', '--workers', '0', '--no-shrink'];
  const classesOf = ({ failures = [] }: VerboseReport) => failures.flatMap(({ faults }) => faults);
  const first = await reportOf(folder, ...search);
  const files = readdirSync(join(folder, 'failures')).map((name) => `failures/${name}`);
  const ofPowerLoss = files.filter((file) => loadFailure(join(folder, file)).violation.faults.includes('power-loss'));
  expect(classesOf(first)).toEqual(expect.arrayContaining(['crashes', 'power-loss']));

  await tutti(folder, ['accept', ...ofPowerLoss, '--reason', 'Ticket 7.']);
  const others = classesOf(first).filter((set) => !set.includes('power-loss'));
  expect(classesOf(await reportOf(folder, ...search))).toEqual(others);

  await tutti(folder, ['accept', ...files, '--reason', 'Ticket 8.']);
  const last = await reportOf(folder, ...search);
  expect(last.failures).toEqual([]);
  expect(last.runs.map(({ digest }) => digest)).toEqual(first.runs.map(({ digest }) => digest));
});

it('the first run of shrinking has the failed test alone, and replaces the run as it was found', async () => {
  const tests = ['a', 'b', 'c'];
  const operations = tests.map((name) => ({ in: name, at: '2s', client: 'c1', broadcast: 'general' }));
  const faults = [{ in: 'b', at: '1s', disconnect: 'c2', for: '8s' }];
  const topology = { clients: 3, rooms: ['general'] };
  const folder = folderWith({ ...lossy, chaos: undefined, topology, tests, operations, faults });
  const { failures } = await reportOf(folder, 'run', 'chat.yaml');
  await tutti(folder, ['shrink', failures![0]!.file!, '--runs', '1', '--out', 'alone.json']);
  expect(loadFailure(join(folder, 'alone.json')).found?.scenario.tests).toEqual(['b']);
  for (const options of [[], ['--found']])
    expect((await tutti(folder, ['replay', 'alone.json', ...options])).code).toBe(1);
});

const withKnown = (entry: string) =>
  temporaryFolder({ 'tutti.yaml': `protocol: chat-server\nchaos: []\nknown: [{ ${entry} }]` });

it('a stale entry only warns', async () => {
  const folder = withKnown('finding: { check: late }, faults: any, reason: old');
  const { code, out } = await tutti(folder, ['explore', '--workers', '0']);
  expect([code, out]).toEqual([0, expect.stringMatching(/k1 {2}.* deadline\n +warning: stale/)]);
  expect((await tutti(folder, ['run'])).out).not.toContain('stale');
});

it.each([
  ['finding: { check: late }, faults: [crash], reason: x', 'did you mean "crashes"?'],
  ['finding: { check: late }, faults: [network+clock], reason: x', 'did you mean "clocks"?'],
  ['finding: { check: late }, faults: [], reason: x', 'expected at least one fault class, or any'],
  ['finding: { check: late }, faults: crashes, reason: x', 'expected any, or a list of fault classes'],
  ['finding: { check: late }, reason: x', 'faults'],
  ['finding: { check: late }, faults: any', 'reason'],
])('known rejects { %s }', async (entry, message) => {
  const { code, err } = await tutti(withKnown(entry), ['explore']);
  expect(err).toMatch(/^tutti\.yaml:3:/);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
});

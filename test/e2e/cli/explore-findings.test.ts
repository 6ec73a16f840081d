/** How `tutti explore` lists, saves and accepts findings. Only the tests of a plan need programs. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure, shrink } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { asFound, failureOf } from '../../../src/search/failures/failure.ts';
import { failureText } from '../../../src/search/failures/file-text.ts';
import { smallChaosChat } from '../../support/fixture-chat.ts';
import { checkout, twice } from '../../support/gate.ts';
import { parseReport, reportOf, scenarioOf } from '../../support/json-report.ts';
import { recordedCase, statedOptions } from '../../support/run-options.ts';
import { tuttiIn } from '../../support/scenario-folder.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** It loses the messages that a client misses. */
const lossy = {
  protocol: 'newsfeed',
  guarantees: { order: 'none' },
  workload: { size: '40B' },
  chaos: ['disconnects'],
};
/** It reorders concurrent messages, without any fault. */
const unordered = { protocol: 'best-effort', guarantees: { order: 'total' }, workload: { size: '40B' }, chaos: [] };

/** Its clients show old messages again after a reconnect. */
const repeating = smallChaosChat('no-dedupe', ['disconnects']);

const folderWith = (scenario: object) => temporaryFolder({ 'chat.yaml': JSON.stringify(scenario) });

it('explore counts its tests, and each report names the file of a red cell', async () => {
  const folder = folderWith(repeating);
  const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(folder, 'summary.md') };
  const words = ['explore', 'chat.yaml', '--test', 'reconnects-when-idle', '--workers', '0', '--no-shrink'];
  const { code, out } = await tuttiIn(folder, [...words, '--reporter', 'json,junit,html'], environment);
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const { entries } = scenarioOf(parseReport(read('failures/report.json')));
  const own = entries.filter(({ tests }) => tests.some(({ name }) => name === 'reconnects-when-idle/client'));
  const files = own.flatMap(({ file }) => file ?? []);
  expect(code).toBe(1);
  expect(files).not.toEqual([]);
  for (const file of files) {
    expect(existsSync(join(folder, file))).toBe(true);
    for (const text of [out, read('summary.md'), read('failures/junit.xml')]) expect(text).toContain(file);
  }
  expect(out).toMatch(/\n +no faults +\d+ passed/);
  expect(read('failures/report.html')).toMatch(/<th>reconnects<td.*<a href="#finding-\d">/);
  expect(read('failures/report.html')).not.toMatch(/<td class="bad">(?!<a )/);
});

it('a bug that occurs in several runs is printed, shrunk and saved once', async () => {
  const folder = folderWith(unordered);
  const { out, err } = await tuttiIn(folder, ['explore', 'chat.yaml', '--seeds', '9', '--workers', '1']);
  expect(err).not.toContain('✗');
  expect(out.match(/✗ out of order/g)).toHaveLength(1);
  expect(out.match(/^\d+\) /gm)).toHaveLength(1);
  expect(out).toMatch(/failed: 1 finding, in [2-9] of/);
  const [file = '', ...others] = readdirSync(join(folder, 'failures'));
  expect(others).toEqual([]);
  const { counterexample } = JSON.parse(readFileSync(join(folder, 'failures', file), 'utf8'));
  expect(counterexample.isMinimal).toBe(true);
});

it('a failure with large messages in its case replays', async () => {
  const workload = { broadcasts: 6, every: '1us', size: '100KiB' };
  const folder = folderWith({ ...unordered, chaos: undefined, topology: { rooms: 1 }, workload });
  const system = prepareScenario(join(folder, 'chat.yaml'), {});
  const file = join(folder, 'large.json');
  writeFileSync(file, failureText(failureOf(system, recordedCase(statedOptions(system)))!, file));
  expect(readFileSync(file).length).toBeGreaterThan(500_000);
  expect((await tuttiIn(folder, ['replay', 'large.json'])).out).toContain('reproduced');
});

it('--for ends a run that would take hours, and that is no pass', async () => {
  const scenario =
    '{ protocol: raft-chat, topology: { clients: 2000 }, workload: { broadcasts: 100000 }, limits: { events: 1000000000 } }';
  const { code, out } = await tuttiIn(temporaryFolder({ 'long.yaml': scenario }), [
    'explore',
    'long.yaml',
    '--for',
    '1s',
  ]);
  expect([code, out]).toEqual([3, expect.stringContaining('time ran out before each scenario had a result')]);
});

it('a run that --for cuts off keeps its finding, whose file replays', async () => {
  const receive = `${twice} const tick = () => host.setTimer('tick', 500, tick); if (count === 1) tick();`;
  const operations = ['1ms', '20h'].map((at) => ({ at, client: 'c1', broadcast: 'general' }));
  const folder = checkout({ receive, keys: { workload: {}, operations, limits: { events: 1e9, virtual: '24h' } } });
  const { code, out } = await tuttiIn(folder, ['explore', '--for', '1s', '--workers', '0', '--json']);
  const { entries, unfinished } = scenarioOf(parseReport(out));
  expect({ code, entries, unfinished }).toMatchObject({
    code: 1,
    entries: [{ key: { name: 'duplicated' } }],
    unfinished: [{ isAtDeadline: true }],
  });
  expect((await tuttiIn(folder, ['replay', entries[0]!.file!])).code).toBe(1);
});

it('an accepted finding passes, and hides no other', async () => {
  const folder = folderWith(lossy);
  const search = ['explore', 'chat.yaml', '--test', 'random', '-n', '20', '--workers', '0', '--no-shrink'];
  const { verdict, entries } = scenarioOf(await reportOf(folder, ...search));
  expect(verdict).toBe('failed');
  await tuttiIn(folder, ['accept', ...entries.flatMap(({ file }) => file ?? []), '--reason', 'Ticket 7.']);
  const known = entries.map(({ name }) => ({ name, status: 'known', file: null }));
  expect(await reportOf(folder, ...search)).toMatchObject({ exitCode: 0, scenarios: [{ entries: known }] });
  expect(await reportOf(folder, ...search, '--set', 'guarantees.order=total')).toMatchObject({ exitCode: 1 });
});

it('the findings of one kind are one entry, and accepting its file passes the run', async () => {
  const workload = { senders: ['c1'], broadcasts: 2, every: '1us' };
  const guarantees = { order: ['per-sender', 'total'] };
  const folder = folderWith({ protocol: 'best-effort', guarantees, topology: { clients: 8, rooms: 1 }, workload });
  const { entries } = scenarioOf(await reportOf(folder, 'run', 'chat.yaml'));
  expect(entries).toMatchObject([{ name: 'out of order without a fault', checks: { length: 2 } }]);
  const file = entries[0]!.file!;
  const { out } = await tuttiIn(folder, ['accept', file, '--reason', 'Ticket 7.', '--json']);
  expect(JSON.parse(out).files).toMatchObject([{ file, change: 'added' }]);
  expect((await tuttiIn(folder, ['run', 'chat.yaml'])).code).toBe(0);
});

it('each fault class has a file, and an accepted class waives no other', async () => {
  const folder = folderWith({ ...lossy, chaos: ['disconnects', 'crashes'] });
  // The sixth job would climb a ladder of large worlds, which goes on after a known finding but not after a new one.
  const search = async () => {
    const { entries, counters } = scenarioOf(
      await reportOf(folder, 'explore', 'chat.yaml', ...'--test random --seed 5 -n 5 -w 0 --no-shrink'.split(' ')),
    );
    return { files: entries.flatMap(({ file }) => file ?? []), digest: counters.digest };
  };
  const { files, digest } = await search();
  const classesOf = (file: string) => loadFailure(join(folder, file)).finding.faults;
  expect(files.map(classesOf)).toEqual(expect.arrayContaining([['disconnects'], ['crashes']]));

  const ofCrashes = files.filter((file) => classesOf(file).includes('crashes'));
  await tuttiIn(folder, ['accept', ...ofCrashes, '--reason', 'Ticket 7.']);
  expect(await search()).toEqual({ files: files.filter((file) => !ofCrashes.includes(file)), digest });

  await tuttiIn(folder, ['accept', ...files, '--reason', 'Ticket 8.']);
  expect(await search()).toEqual({ files: [], digest });
});

it('the first run of shrinking has the failed test alone, and replaces the run as it was found', async () => {
  const folder = folderWith(repeating);
  // The first run of a plan has several tests.
  const { entries } = scenarioOf(await reportOf(folder, 'explore', 'chat.yaml', '-n', '1', '-w', '0', '--no-shrink'));
  const file = entries[0]!.file!;
  const { case: shared, finding } = loadFailure(join(folder, file));
  expect(shared.tests.length).toBeGreaterThan(1);
  const alone = join(folder, 'alone.json');
  const shrunk = shrink(loadFailure(join(folder, file)), { runs: 1, scenario: join(folder, 'chat.yaml') });
  writeFileSync(alone, failureText(shrunk, alone));
  expect(asFound(loadFailure(alone)).case.tests).toMatchObject([{ name: finding.test }]);
  for (const options of [[], ['--found']])
    expect((await tuttiIn(folder, ['replay', 'alone.json', ...options])).code).toBe(1);
});

const withKnown = (entry: string) =>
  temporaryFolder({ 'tutti.yaml': `protocol: chat-server\nworkload: { broadcasts: 2 }\nknown: [{ ${entry} }]` });

it('a stale entry only warns', async () => {
  const folder = withKnown('finding: late, after: any, reason: old');
  expect(await reportOf(folder, 'explore', '--workers', '0')).toMatchObject({
    exitCode: 0,
    scenarios: [{ known: [{ isStale: true }] }],
  });
  expect((await tuttiIn(folder, ['run'])).out).not.toContain('stale');
});

it.each([
  ['finding: late, after: crash, reason: x', 'did you mean "crashes"?'],
  ['finding: late, after: network+clock, reason: x', 'did you mean "clocks"?'],
  ['finding: late, reason: x', 'after'],
  ['finding: late, after: any', 'reason'],
])('known rejects { %s }', async (entry, message) => {
  const { code, err } = await tuttiIn(withKnown(entry), ['explore']);
  expect(err).toMatch(/^tutti\.yaml:3:/);
  expect([code, err]).toEqual([2, expect.stringContaining(message)]);
});

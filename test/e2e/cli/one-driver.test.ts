/** `tutti run`, `tutti explore` and `explore()` have one driver, so they must find the same. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { explore, loadFailure } from '../../../src/api/index.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

it('explore() has the runs and the failures of the command', async () => {
  const folder = temporaryFolder({ 'chat.yaml': 'protocol: best-effort\nguarantees: { order: total }\nchaos: []\n' });
  const printed = await reportOf(folder, 'explore', 'chat.yaml', '--seeds', '6', '--workers', '1');
  const { verdict, failures, report } = await explore(join(folder, 'chat.yaml'), { seeds: 6 });
  const { counters, entries } = scenarioOf(printed);

  expect(report.scenarios[0]?.counters.digest).toBe(counters.digest);
  expect([verdict, printed.verdict]).toEqual(['failed', 'failed']);
  const saved = entries.map(({ file }) => loadFailure(join(folder, file ?? '')));
  expect(saved[0]?.counterexample).toBeDefined();
  expect(failures.map(({ finding, digest }) => [finding, digest])).toEqual(
    saved.map(({ finding, digest }) => [finding, digest]),
  );
});

it('tutti run has the runs and the failure files of tutti explore without shrinking', async () => {
  const lossy = 'protocol: newsfeed\ntopology: { clients: 3 }\nworkload: { broadcasts: 6 }\nnetwork: { loss: 20% }\n';
  const [one, other] = [temporaryFolder({ 'lossy.yaml': lossy }), temporaryFolder({ 'lossy.yaml': lossy })];
  const ran = scenarioOf(await reportOf(one, 'run', 'lossy.yaml', '--seeds', '6'));
  const explored = scenarioOf(
    await reportOf(other, 'explore', 'lossy.yaml', '--seeds', '6', '--workers', '0', '--no-shrink'),
  );

  expect(ran.counters.digest).toEqual(explored.counters.digest);
  expect(ran.entries.length).toBeGreaterThan(1);
  expect(ran.entries).toEqual(explored.entries);
  for (const { file } of ran.entries)
    expect(readFileSync(join(one, file ?? ''), 'utf8')).toBe(readFileSync(join(other, file ?? ''), 'utf8'));
});

it('only a single run keeps its counters over time', async () => {
  const folder = temporaryFolder({ 'chat.yaml': 'protocol: chat-server\nworkload: { broadcasts: 6 }\n' });
  const countersOf = async (...words: string[]) => scenarioOf(await reportOf(folder, ...words)).counters;
  const { series, deliveries } = await countersOf('run', 'chat.yaml');
  expect(series?.latency.points.reduce((sum, { count }) => sum + count, 0)).toBe(deliveries);
  expect(series?.load.tiers.map(({ name }) => name)).toContain('client');
  expect((await countersOf('run', 'chat.yaml', '--seeds', '2')).series).toBeNull();
  expect((await countersOf('explore', 'chat.yaml', '--seeds', '2', '--workers', '0')).series).toBeNull();
});

/** `tutti run`, `tutti explore` and `explore()` have one driver, so they must find the same. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { explore, loadFailure } from '../../src/api/index.ts';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { type VerboseReport, verboseReportSchema } from '../support/verbose-report.ts';

async function reportOf(folder: string, ...words: readonly string[]): Promise<VerboseReport> {
  return verboseReportSchema.parse(JSON.parse((await tutti(folder, [...words, '--json', '-v'])).out));
}

function seedsAndDigests(runs: readonly { seed: string; digest: string }[] = []): string[] {
  return runs.map(({ seed, digest }) => `${seed} ${digest}`);
}

it('explore() has the runs, the plan and the failures of the command', async () => {
  const folder = temporaryFolder({ 'chat.yaml': 'protocol: best-effort\nguarantees: { order: total }\nchaos: []\n' });
  const report = await reportOf(folder, 'explore', 'chat.yaml', '--test', 'steady-traffic', '--workers', '1');
  const options = { tests: ['steady-traffic'] };
  const { verdict, batches, plans, failures } = await explore(join(folder, 'chat.yaml'), options);

  expect(seedsAndDigests(batches[0]?.runs)).toEqual(seedsAndDigests(report.runs));
  expect(plans[0]?.tests.map(({ name }) => name)).toContain('steady-traffic');
  expect(report.plans).toMatchObject(plans);
  expect([verdict, report.verdict]).toEqual(['failed', 'failed']);
  const saved = report.failures?.map(({ file }) => loadFailure(join(folder, file ?? ''))) ?? [];
  expect(saved[0]?.counterexample).toBeDefined();
  expect(failures.map(({ violation, digest }) => [violation, digest])).toEqual(
    saved.map(({ violation, digest }) => [violation, digest]),
  );
});

it('tutti run has the runs and the failure files of tutti explore without shrinking', async () => {
  const lossy = 'protocol: newsfeed\ntopology: { clients: 3 }\nworkload: { broadcasts: 6 }\nnetwork: { loss: 20% }\n';
  const [one, other] = [temporaryFolder({ 'lossy.yaml': lossy }), temporaryFolder({ 'lossy.yaml': lossy })];
  const ran = await reportOf(one, 'run', 'lossy.yaml', '--seeds', '6');
  const explored = await reportOf(other, 'explore', 'lossy.yaml', '--seeds', '6', '--workers', '0', '--no-shrink');

  expect(seedsAndDigests(ran.runs)).toEqual(seedsAndDigests(explored.runs));
  expect(ran.failures?.length).toBeGreaterThan(1);
  expect(ran.failures).toEqual(explored.failures);
  for (const { file } of ran.failures ?? [])
    expect(readFileSync(join(one, file ?? ''), 'utf8')).toBe(readFileSync(join(other, file ?? ''), 'utf8'));
});

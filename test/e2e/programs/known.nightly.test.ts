/** One search lists each bug once. With those known, it is a gate that only new bugs fail. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import type { ReportJson } from '../../../src/report/index.ts';
import { tutti } from '../../support/command.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const scriptOf = (name: string) => resolve(`test/support/fixtures/programs/sabotage/${name}.mjs`);

function projectWith(bugs: string): string {
  return temporaryFolder({
    'tutti.yaml': `# Our chat.
programs:
  server: { run: ${scriptOf('server')}, restart: 1s, files: { /data/: '' }, env: { BUGS: ${bugs} } }
  client: { run: ${scriptOf('client')}, role: client, count: 2, after: [server] }
topology: { rooms: [general] }
workload: { size: 40B }
heal: { within: 30s }
chaos: [disconnects, deploys, crashes]
`,
  });
}

const tests = ['crashes-when-idle', 'crashes-twice', 'is-deployed-when-idle', 'is-away-with-a-backlog'];
const search = [...tests.flatMap((name) => ['--test', name]), '--no-shrink'];

const explore = (folder: string, ...words: readonly string[]) => reportOf(folder, 'explore', ...search, ...words);
const digestOf = (report: ReportJson) => scenarioOf(report).counters.digest;
const filesOf = (report: ReportJson) => scenarioOf(report).entries.flatMap(({ file }) => file ?? []);
const statusesOf = (report: ReportJson) => scenarioOf(report).entries.map(({ status, name }) => `${status}: ${name}`);

it('a bug has an entry and a file for each class, costs no further run, and once accepted hides no other', async () => {
  const folder = projectWith('repeats-after-restart');
  const first = await explore(folder, '--workers', '1');
  const { entries, tests, counters } = scenarioOf(first);
  expect(statusesOf(first)).toEqual(['failed: duplicated after crashes', 'failed: duplicated after deploys']);
  expect(entries[0]?.tests.length).toBeGreaterThan(1);
  expect(readdirSync(join(folder, 'failures')).filter((name) => name.endsWith('.json'))).toHaveLength(2);
  expect(counters.runs).toBe(new Set(tests.map(({ job }) => job)).size);

  expect((await tutti(folder, ['accept', ...filesOf(first), '--reason', 'Ticket 7.'])).code).toBe(0);
  const second = await explore(folder, '--workers', '2', '--stop-on-first');
  expect([second.exitCode, filesOf(second)]).toEqual([0, []]);
  expect(scenarioOf(second).known).toMatchObject(entries.map(({ tests }) => ({ tests })));
  expect(digestOf(second)).toEqual(digestOf(first));

  const twoBugs = ['--set', 'programs.server.env.BUGS=repeats-after-restart skips-one-in-catch-up'];
  const third = await explore(folder, ...twoBugs, '--workers', '1');
  expect(third.exitCode).toBe(1);
  expect(statusesOf(third)).toContain('failed: not delivered after disconnects');

  const scenario = join(folder, 'tutti.yaml');
  writeFileSync(scenario, readFileSync(scenario, 'utf8').replace(/.*after: deploys.*\n/, ''));
  const fourth = await explore(folder, '--workers', '1');
  expect(fourth.exitCode).toBe(1);
  expect(statusesOf(fourth)).toEqual(['known: duplicated after crashes', 'failed: duplicated after deploys']);
});

it('a known finding passes in random runs', async () => {
  const folder = projectWith('repeats-after-restart');
  const run = () => reportOf(folder, 'run', '--seed', '2', '--seeds', '2');
  const first = await run();
  await tutti(folder, ['accept', ...filesOf(first), '--reason', 'Ticket 7.']);
  const second = await run();
  expect([first.exitCode, second.exitCode]).toEqual([1, 0]);
  expect(digestOf(second)).toEqual(digestOf(first));
});

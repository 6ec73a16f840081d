/** One search lists each bug once. With those known, it is a gate that only new bugs fail. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../../support/command.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';
import { type VerboseReport, verboseReportSchema } from '../../support/verbose-report.ts';

const scriptOf = (name: string) => resolve(`test/fixtures/programs/sabotage/${name}.mjs`);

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
const search = [...tests.flatMap((name) => ['--test', name]), '--no-shrink', '--self-check', '0'];

async function explore(folder: string, ...words: readonly string[]): Promise<VerboseReport> {
  const { out } = await tutti(folder, ['explore', 'tutti.yaml', '--json', '-v', ...words]);
  return verboseReportSchema.parse(JSON.parse(out));
}

const digestsOf = ({ runs }: VerboseReport) => runs.map(({ digest }) => digest);
const filesOf = ({ failures = [] }: VerboseReport) =>
  failures.flatMap(({ file, furtherFiles }) => [file ?? [], furtherFiles].flat());

it('a bug has one entry and a file for each class, costs no further run of the plan, and once accepted hides no other', async () => {
  const folder = projectWith('repeats-after-restart');
  const first = await explore(folder, ...search, '--workers', '1');
  expect(first.failures).toMatchObject([{ number: 1, faults: ['crashes', 'deploys'] }]);
  expect(first.failures?.[0]?.tests.length).toBeGreaterThan(2);
  // The first file is of the profiling run, which mixes classes.
  expect(readdirSync(join(folder, 'failures'))).toHaveLength(3);
  expect(first.runs.flatMap(({ planned }) => planned)).toEqual(first.plans?.[0]?.tests.map(({ name }) => name));

  expect((await tutti(folder, ['accept', ...filesOf(first), '--reason', 'Ticket 7.'])).code).toBe(0);
  const second = await explore(folder, ...search, '--workers', '2', '--stop-on-first');
  expect(second).toMatchObject({ exitCode: 0, failures: [], known: [{ tests: first.failures?.[0]?.tests }] });
  expect(digestsOf(second)).toEqual(digestsOf(first));

  const twoBugs = ['--set', 'programs.server.env.BUGS=repeats-after-restart skips-one-in-catch-up'];
  const third = await explore(folder, ...search, ...twoBugs, '--workers', '1');
  expect(third.exitCode).toBe(1);
  expect(third.failures?.flatMap((failure) => failure.tests)).toContain('is-away-with-a-backlog/client');

  const scenario = join(folder, 'tutti.yaml');
  writeFileSync(scenario, readFileSync(scenario, 'utf8').replace(/.*after: deploys.*\n/, ''));
  const { code, out } = await tutti(folder, ['explore', 'tutti.yaml', ...search, '--workers', '1']);
  expect([code, out]).toEqual([1, expect.stringMatching(/under deploys\n.*k1 accepts it only under other faults/s)]);
  expect(out).toMatch(/crashes +k1\n/);
});

it('a known finding passes in random runs', async () => {
  const folder = projectWith('repeats-after-restart');
  const run = async () => {
    const { out } = await tutti(folder, ['run', '--seed', '2', '--seeds', '2', '--json', '-v']);
    return verboseReportSchema.parse(JSON.parse(out));
  };
  const first = await run();
  await tutti(folder, ['accept', ...filesOf(first), '--reason', 'Ticket 7.']);
  const second = await run();
  expect([first.exitCode, second.exitCode]).toEqual([1, 0]);
  expect(digestsOf(second)).toEqual(digestsOf(first));
});

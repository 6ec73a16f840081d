/** Signals and closed pipes, also while a run blocks the main thread of the command. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { loadFailure } from '../../../src/api/index.ts';
import { startTutti } from '../../support/command.ts';
import { parseReport, scenarioOf } from '../../support/json-report.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Prints a line when its run has begun. Its timers then keep the run busy for 80 million events. */
const busyProtocol = `import { relay } from '${resolve('test/support/fixtures/protocols/relay.ts')}';
export default relay('busy', (host) => {
  console.log('running');
  const tick = () => host.setTimer('tick', 500, tick);
  tick();
});`;

const busy = `protocol: ./busy.ts
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 2, every: 11h }
limits: { events: 1000000000, virtual: 24h }
`;

const lossy = `protocol: newsfeed
topology: { clients: 2, rooms: 1 }
workload: { broadcasts: 4, every: 5ms }
network: { loss: 40% }
`;

async function interrupted(words: readonly string[], signal: NodeJS.Signals) {
  const folder = temporaryFolder({ 'busy.ts': busyProtocol, 'busy.yaml': busy, 'lossy.yaml': lossy });
  const interruptAt = () => command.err().includes('running');
  const command = startTutti(folder, [...words, 'lossy.yaml', 'busy.yaml', '--json'], { interruptAt, signal });
  const { code, out } = await command.ended;
  const failures = readdirSync(join(folder, 'failures')).map((name) => loadFailure(join(folder, 'failures', name)));
  return { code, out, failures };
}

it.each([
  ['run', 'SIGINT'],
  ['run', 'SIGTERM'],
  ['run', 'SIGHUP'],
  ['explore --workers 1', 'SIGHUP'],
  ['explore --workers 0', 'SIGINT'],
  ['explore --workers 0', 'SIGTERM'],
] as const)('tutti %s ends its run at %s, and reports and keeps the failure before it', async (words, signal) => {
  const { code, out, failures } = await interrupted(words.split(' '), signal);
  const { scenarios } = parseReport(out);
  expect([code, failures.length]).toEqual([130, 1]);
  expect(scenarios).toMatchObject([
    { name: 'lossy', verdict: 'failed' },
    { verdict: 'inconclusive', counters: { runs: 0 } },
  ]);
});

const reportIn = (folder: string, name: string) => readFileSync(join(folder, 'failures', name), 'utf8');

it.each([
  ['run', 'stdout'],
  ['explore --workers 1', 'stdout'],
  ['explore --workers 0 --json', 'stderr'],
] as const)('tutti %s ends at a closed %s, with reports but without pictures', async (words, stream) => {
  const folder = temporaryFolder({ 'tutti.yaml': lossy });
  const command = startTutti(folder, [...words.split(' '), '--seeds', '50', '--reporter', 'junit,html']);
  command.child[stream].destroy();
  expect((await command.ended).code).toBe(130);
  expect(reportIn(folder, 'junit.xml')).toContain('<failure');
  expect(reportIn(folder, 'report.html')).not.toContain('data-diagram=');
});

it.each([
  ['replay lossy.yaml:1', 1],
  ['replay lossy.yaml:1 --svg run.svg', 130],
  ['list faults', 0],
])('tutti %s exits with %i at a closed stdout', async (words, code) => {
  const folder = temporaryFolder({ 'lossy.yaml': lossy });
  const command = startTutti(folder, words.split(' '));
  command.child.stdout.destroy();
  expect((await command.ended).code).toBe(code);
  expect(existsSync(join(folder, 'run.svg'))).toBe(false);
});

it('a signal in the first run leaves a JUnit error for each scenario', async () => {
  const folder = temporaryFolder({ 'busy.ts': busyProtocol, 'busy.yaml': busy, 'lossy.yaml': lossy });
  const interruptAt = () => command.err().includes('running');
  const command = startTutti(folder, ['run', 'busy.yaml', 'lossy.yaml', '--reporter', 'junit'], { interruptAt });
  expect((await command.ended).code).toBe(130);
  expect(reportIn(folder, 'junit.xml')).toContain('tests="2" failures="0" errors="2"');
});

it.each(['0', '1'])('a signal before the base has tried an entry keeps its file, with %s workers', async (workers) => {
  const scenario = busy.replace('busy.ts', 'own.ts');
  const folder = temporaryFolder({
    'own.ts': busyProtocol.replace(/console.*tick\(\);/s, "throw new Error('new bug');"),
    'tutti.yaml': scenario,
    'old/own.ts': busyProtocol,
    // The base's own search is short, but the change's case keeps it busy.
    'old/tutti.yaml': scenario.replace('11h', '1ms'),
  });
  const interruptAt = () => existsSync(join(folder, 'failures'));
  const command = startTutti(folder, ['explore', '--base', 'old', '--seeds', '1', '--json', '--workers', workers], {
    interruptAt,
  });
  const { code, out, err } = await command.ended;
  const { entries } = scenarioOf(parseReport(out));
  expect([code, entries], err).toMatchObject([130, [{ status: 'undecided' }]]);
  expect(loadFailure(join(folder, entries[0]!.file!))).toBeDefined();
});

it('tutti run has saved a failure before it is killed', async () => {
  const { code, failures } = await interrupted(['run'], 'SIGKILL');
  expect([code, failures.length]).toEqual([null, 1]);
});

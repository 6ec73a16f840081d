/** The commands around a plan. A protocol has the cheapest one. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { tutti } from '../support/command.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';
import { type VerboseReport, verboseReportSchema } from '../support/verbose-report.ts';

const files = { 'tutti.yaml': 'protocol: chat-server\nchaos: [power-loss]\n' };
/** It loses the messages that a client misses. */
const lossy = { 'tutti.yaml': 'protocol: newsfeed\nguarantees: { order: none }\nchaos: [disconnects]\n' };
const test = 'loses-power/chat1';

async function reportOf(folder: string, ...words: readonly string[]): Promise<VerboseReport> {
  return verboseReportSchema.parse(JSON.parse((await tutti(folder, [...words, '--json', '-v'])).out));
}

it('tutti plan lists the tests that explore tries, and random runs alternate with them', async () => {
  const folder = temporaryFolder(files);
  expect((await tutti(folder, ['plan'])).out).toMatch(
    /loses-power +\d+ +the server acknowledges a message before syncing it to disk/,
  );
  const smoke = (await tutti(folder, ['plan', '--list', 'smoke'])).out.trimEnd().split('\n');
  const { exitCode, plans, runs } = await reportOf(
    folder,
    'explore',
    '--seeds',
    `${smoke.length + 200 + 18}`,
    '--workers',
    '0',
  );
  expect(exitCode).toBe(0);
  const tests = plans?.[0]?.tests ?? [];
  expect(tests.filter(({ stage }) => stage === 'smoke').map(({ name }) => name)).toEqual(smoke);
  expect(tests.length).toBeGreaterThan(smoke.length);
  expect(tests.flatMap(({ findings }) => findings)).toEqual([]);
  expect(tests.flatMap(({ questions }) => questions).filter(({ kind }) => kind !== 'no-effect')).toEqual([]);
  const second = runs.filter(({ planned }) => planned.length === 0)[1];
  expect((await reportOf(folder, 'run', '--seed', '2')).runs[0]?.digest).toBe(second?.digest);
});

it('a search is inconclusive until its smoke tests have run, unless it is a selection', async () => {
  const explore = (words: string) => tutti(temporaryFolder(files), `explore --workers 0 ${words}`.split(' '));
  expect(await explore('--seeds 2')).toMatchObject({ code: 3, out: expect.stringContaining('smoke tests have run') });
  expect(await explore('--seeds 3 --test random')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/a selection: .*, 2 random runs/),
  });
});

it('a test is the same run in explore, in run, and as a printed scenario', async () => {
  const folder = temporaryFolder(files);
  const { out } = await tutti(folder, ['plan', '--print', test]);
  writeFileSync(join(folder, 'printed.yaml'), out);
  const explored = await reportOf(folder, 'explore', '--test', test, '--workers', '0');
  const ran = await reportOf(folder, 'run', '--test', test, '--seeds', '2');
  const printed = await reportOf(folder, 'run', 'printed.yaml');
  expect(out).not.toContain('chaos');
  expect(printed.runs).toMatchObject([{ verdict: 'passed', faults: { 'power-loss': 1 } }]);
  expect([explored.runs.at(-1)?.digest, ran.runs[0]?.digest]).toEqual([
    printed.runs[0]?.digest,
    printed.runs[0]?.digest,
  ]);
  for (const { scenarios } of [explored, ran]) expect(scenarios[0]?.selfChecks).toHaveLength(1);
});

it.each([
  ['explore --workers 0 --test long-silense', 'did you mean "long-silence"?'],
  ['run --test long-silense', 'did you mean "long-silence"?'],
  ['plan --print loses-power-at-each-step', 'choose one, such as loses-power-at-each-step/'],
])('tutti %s is an error', async (words, message) => {
  const ended = await tutti(temporaryFolder(files), words.split(' '));
  expect(ended).toMatchObject({ code: 2, err: expect.stringContaining(message) });
});

it('one worker, two workers and three merged shards make the same runs, and decide the same tests', async () => {
  const folder = temporaryFolder(lossy);
  const explore = (...words: readonly string[]) => reportOf(folder, 'explore', '--seeds', '9', '--no-shrink', ...words);
  const lasting = ({ exitCode, runs, plans, failures }: VerboseReport) => {
    return { exitCode, plans, failures, runs: runs.map(({ planned, seed, digest }) => `${planned} ${seed} ${digest}`) };
  };
  const one = lasting(await explore('--workers', '1'));
  expect(one.plans?.[0]?.tests.map(({ verdict }) => verdict)).toEqual(expect.arrayContaining(['passed', 'failed']));
  expect(lasting(await explore('--workers', '2'))).toEqual(one);
  for (const shard of ['1/3', '2/3', '3/3'])
    await explore('--workers', '0', '--shard', shard, '--reporter', 'blob', '--out', 'shards');
  expect(lasting(await reportOf(folder, 'merge', 'shards'))).toEqual(one);
});

it('the failure of a test is shrunk, replays without a plan, and stays when `run` finds it again', async () => {
  const folder = temporaryFolder(lossy);
  const { failures = [] } = await reportOf(folder, 'explore', '--test', 'line-breaks', '--workers', '0');
  expect(failures).toMatchObject(
    failures.map(() => ({ tests: ['reconnects-when-idle/client'], counterexample: { isMinimal: true } })),
  );
  const file = failures[0]!.file!;
  expect(JSON.parse(readFileSync(join(folder, file), 'utf8')).scenario).not.toHaveProperty('chaos');
  expect(await tutti(folder, ['replay', file])).toMatchObject({ code: 1, out: expect.stringContaining('reproduced') });

  const saved = () =>
    readdirSync(join(folder, 'failures')).map((name) => readFileSync(join(folder, 'failures', name), 'utf8'));
  const before = saved();
  expect(await tutti(folder, ['run', '--test', 'reconnects-when-idle/client'])).toMatchObject({ code: 1 });
  expect(saved()).toEqual(expect.arrayContaining(before));
});

it('the failure of several tests in one run replays, and shrinks', async () => {
  const scenario = `protocol: chat-server
topology: { clients: 2, rooms: [general] }
tests: [away, outage]
operations:
  - { in: away, at: 10ms, client: c1, broadcast: general, count: 3 }
  - { in: outage, at: 0s, client: c1, broadcast: general, count: 20, every: 1ms }
faults:
  - { in: away, at: 0s, disconnect: c2, for: 1s }
  - { in: outage, after: { sent: ack }, times: 5, power-loss: it, restart: 50ms }
`;
  const folder = temporaryFolder({ 'tutti.yaml': scenario });
  await tutti(folder, ['run', '--mutant', 'ack-before-sync']);
  const file = `failures/${readdirSync(join(folder, 'failures')).find((name) => name.endsWith('.json'))}`;
  expect((await tutti(folder, ['replay', file])).out).toContain('reproduced');
  await tutti(folder, ['shrink', file, '--out', 'small.json']);
  const { counterexample } = JSON.parse(readFileSync(join(folder, 'small.json'), 'utf8'));
  expect(counterexample.isMinimal).toBe(true);
  expect(JSON.stringify(counterexample)).not.toContain('disconnect');
  expect((await tutti(folder, ['replay', 'small.json'])).out).toContain('reproduced');
});

it('the first run is made again if it has taken a consumer for a sender', async () => {
  const program = (name: string, TRAITS: string) => ({
    run: resolve(`test/fixtures/clients/${name}.mjs`),
    env: { TRAITS },
  });
  const programs = {
    server: program('server', 'queue'),
    producer: { ...program('client', 'no-receive retry'), role: 'client' },
    worker: { ...program('client', 'no-send'), role: 'client', count: 2 },
  };
  const guarantees = { to: 'one', delivery: 'at-least-once', persisted: false };
  const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify({ programs, guarantees, chaos: ['disconnects'] }) });
  const { exitCode, plans } = await reportOf(folder, 'explore', '--test', 'single-messages', '--workers', '0');
  expect(exitCode).toBe(0);
  expect(plans?.[0]?.tests).toContainEqual(
    expect.objectContaining({ name: 'reconnects-when-idle/worker', verdict: 'passed' }),
  );
});

it('an empty list of operations leaves the tests their messages', async () => {
  const folder = temporaryFolder({ 'tutti.yaml': `${files['tutti.yaml']}operations: []\n` });
  expect((await tutti(folder, ['plan', '--print', 'line-breaks'])).out).toContain('alphabet: multiline');
});

it('random runs do not make up for tests that deliver nothing', async () => {
  const folder = temporaryFolder({ 'tutti.yaml': `${files['tutti.yaml']}topology: { members: none }\n` });
  const { exitCode, plans } = await reportOf(folder, 'explore', '--seeds', '15', '--workers', '0');
  expect([exitCode, plans?.[0]?.randomRuns]).toEqual([3, expect.any(Number)]);
});

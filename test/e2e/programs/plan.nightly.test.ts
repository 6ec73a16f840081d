/** The commands around a plan. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { explore, replay, shrink } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { RunResult } from '../../../src/run/index.ts';
import type { ExplorationOptions } from '../../../src/search/explore.ts';
import type { PlanEntry } from '../../../src/search/plan/index.ts';
import { withTests } from '../../support/cases.ts';
import { tutti } from '../../support/command.ts';
import { runExploration } from '../../support/exploration.ts';
import { smallChaosChat } from '../../support/fixture-chat.ts';
import { reportOf, scenarioOf } from '../../support/json-report.ts';
import { simulateChanged } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const filesOf = (scenario: object) => ({ 'tutti.yaml': JSON.stringify(scenario) });
const chat = smallChaosChat('plain', ['crashes']);
const files = filesOf(chat);
const test = 'crashes/server';

/** Searches in this process, because no report lists its runs. */
async function search(folder: string, options: Partial<ExplorationOptions>) {
  const prepared = prepareScenario(join(folder, 'tutti.yaml'), {});
  const runs: RunResult[] = [];
  const plan = { regressions: [], scenarios: [{ input: prepared.input, prepared }] };
  const { scenarios } = await runExploration(plan, { ...options, listener: { onRun: (run) => runs.push(run) } });
  return { ...scenarios[0]!, runs };
}

const countersOf = async (folder: string, ...words: readonly string[]) =>
  scenarioOf(await reportOf(folder, ...words)).counters;

it('tutti list tests shows the tests that explore tries, and random runs follow', async () => {
  const folder = temporaryFolder(filesOf({ ...chat, chaos: [] }));
  expect((await tutti(folder, ['list', 'tests'])).out).toMatch(/line-breaks +\d+ +the server truncates a text/);
  const smoke = (await tutti(folder, ['list', 'tests', '--test', 'smoke'])).out.trimEnd().split('\n');
  const planned: PlanEntry[] = JSON.parse((await tutti(folder, ['list', 'tests', '--json'])).out).tests;
  const smokeJobs = planned.find(({ stage }) => stage !== 'smoke')!.job;
  const { verdict, tests, runs } = await search(folder, { seeds: smokeJobs + 2 });
  expect(verdict).toBe('passed');
  expect(tests.filter(({ stage }) => stage === 'smoke').map(({ name }) => name)).toEqual(smoke);
  expect(tests.length).toBeGreaterThan(smoke.length);
  expect(tests.flatMap(({ findings }) => findings)).toEqual([]);
  expect(tests.flatMap(({ questions }) => questions).filter(({ kind }) => kind !== 'no-effect')).toEqual([]);
  const random = runs.find(({ planned }) => planned.length === 0);
  expect((await countersOf(folder, 'run', '--seed', '1')).digest).toBe(random?.digest);
});

it('a search is inconclusive until its smoke tests have run, unless it is a selection', async () => {
  const exploreWith = (words: string) => tutti(temporaryFolder(files), `explore --workers 0 ${words}`.split(' '));
  expect(await exploreWith('--seeds 1')).toMatchObject({
    code: 3,
    out: expect.stringContaining('smoke tests have run'),
  });
  expect(await exploreWith('--seeds 3 --test random')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/a selection: .*and 2 random runs/s),
  });
});

it('a test is the same run in explore and in run', async () => {
  const folder = temporaryFolder(files);
  const explored = await search(folder, { seeds: 'default', tests: [test], selfCheckPpm: 1 });
  const ran = await countersOf(folder, 'run', '--test', test);
  const { scenarios } = await explore(join(folder, 'tutti.yaml'), { tests: [test] });
  expect(scenarios[0]?.tests.at(-1)).toMatchObject({ name: test, verdict: 'passed' });
  expect(ran).toMatchObject({ verdicts: { passed: 1 }, faults: { crash: expect.any(Number) } });
  expect(ran.digest).toBe(explored.runs.at(-1)?.digest);
  const twoSeeds = await countersOf(folder, 'run', '--test', test, '--seeds', '2');
  for (const { measured } of [explored.counters, twoSeeds]) expect(measured.repeatedRuns).toBe(1);
});

it('a misspelt test is an error', async () => {
  const ended = await tutti(temporaryFolder(files), ['run', '--test', 'growing-silenses']);
  expect(ended).toMatchObject({ code: 2, err: expect.stringContaining('did you mean "growing-silences"?') });
});

it('the failure of a test is shrunk, replays without a plan, and stays when `run` finds it again', async () => {
  const folder = temporaryFolder(filesOf(smallChaosChat('no-dedupe', ['disconnects'])));
  const { entries } = scenarioOf(await reportOf(folder, 'explore', '--test', 'line-breaks', '--workers', '0'));
  expect(entries).toMatchObject(
    entries.map(() => ({ tests: [{ name: 'reconnects-when-idle/client' }], counterexample: { isMinimal: true } })),
  );
  const file = entries[0]!.file!;
  expect(await tutti(folder, ['replay', file])).toMatchObject({ code: 1, out: expect.stringContaining('reproduced') });

  const saved = () =>
    readdirSync(join(folder, 'failures'), { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.json'))
      .map((name) => JSON.parse(readFileSync(join(folder, 'failures', name), 'utf8')).case);
  const before = saved();
  expect(await tutti(folder, ['run', '--test', 'reconnects-when-idle/client'])).toMatchObject({ code: 1 });
  expect(saved()).toEqual(expect.arrayContaining(before));
});

it('the failure of several tests in one run replays, and shrinks', () => {
  const scenario = { protocol: 'chat-server', mutant: 'ack-before-sync', topology: { clients: 2, rooms: ['general'] } };
  const send = { at: '10ms', client: 'c1', broadcast: 'general' };
  const powerLosses = { after: { sent: 'ack' }, times: 5, 'power-loss': 'it', restart: '50ms' };
  const tests = {
    away: [{ operations: [{ ...send, count: 3 }], faults: [{ at: '0s', disconnect: 'c2', for: '1s' }] }],
    outage: [{ operations: [{ ...send, count: 20, every: '1ms' }], faults: [powerLosses] }],
  };
  const run = simulateChanged(scenario, (given) => withTests(given, tests));
  const small = shrink(run);
  expect(small.counterexample?.isMinimal).toBe(true);
  expect(JSON.stringify(small.counterexample)).not.toContain('disconnect');
  expect([replay(run.failure()!, { scenario }).answer, replay(small, { scenario }).answer]).toEqual([
    'occurs',
    'occurs',
  ]);
});

it('the first run is made again if it has taken a consumer for a sender', async () => {
  const program = (name: string, TRAITS: string) => ({
    run: resolve(`test/support/fixtures/clients/${name}.mjs`),
    env: { TRAITS },
  });
  const programs = {
    server: program('server', 'queue'),
    producer: { ...program('client', 'no-receive retry'), role: 'client' },
    worker: { ...program('client', 'no-send'), role: 'client', count: 2 },
  };
  const guarantees = { to: 'one', delivery: 'at-least-once', persisted: false };
  const folder = temporaryFolder({ 'tutti.yaml': JSON.stringify({ programs, guarantees, chaos: ['disconnects'] }) });
  const { exitCode, scenarios } = await reportOf(folder, 'explore', '--test', 'single-messages', '--workers', '0');
  expect(exitCode).toBe(0);
  expect(scenarios[0]?.tests).toContainEqual(
    expect.objectContaining({ name: 'reconnects-when-idle/worker', verdict: 'passed' }),
  );
});

it('an empty list of operations leaves the tests their messages', async () => {
  const folder = temporaryFolder(filesOf({ ...chat, operations: [] }));
  expect((await tutti(folder, ['run', '--test', 'line-breaks', '--verbose'])).out).toContain('alphabet: multiline');
});

it('random runs do not make up for tests that deliver nothing', async () => {
  const folder = temporaryFolder(filesOf({ ...chat, topology: { members: 'none' } }));
  const { exitCode, scenarios } = await reportOf(folder, 'explore', '--test', 'random', '-n', '3', '-w', '0');
  expect([exitCode, scenarios[0]?.counters.randomRuns.count]).toEqual([3, expect.any(Number)]);
});

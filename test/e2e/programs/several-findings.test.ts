/** A run goes on after a finding, and has one finding for each test and key. */

import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import type { RunResult } from '../../../src/run/index.ts';
import { caseOf } from '../../../src/scenario/index.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { type WrittenPhase, withTests } from '../../support/cases.ts';
import { expectSameFindings } from '../../support/exported-history.ts';
import { knownLineOf } from '../../support/results.ts';
import { simulateWithoutTimeline } from '../../support/simulate-case.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

const fixture = (name: string) => resolve(`test/support/fixtures/programs/${name}.mjs`);
const tests = ['a', 'b', 'c'];

/** The faults of each test. */
type Faults = Readonly<Record<string, WrittenPhase['faults']>>;

/** Keys of the scenario, and the faults. */
type Keys = { readonly faults?: Faults } & Readonly<Record<string, unknown>>;

function scenarioFile(programs: object, keys: object): string {
  const scenario = { programs, topology: { rooms: ['general'] }, heal: { within: '30s' } };
  return resolve(temporaryFolder({ 'tutti.yaml': JSON.stringify({ ...scenario, ...keys }) }), 'tutti.yaml');
}

/** c1 sends three messages in each test: c1-1 to c1-3 in `a`, and c1-7 to c1-9 in `c`. */
function optionsOf(programs: object, { faults = {}, ...keys }: Keys) {
  const operations = ['1s', '3s', '5s'].map((at) => ({ at, client: 'c1', broadcast: 'general', text: 'hi' }));
  const written = Object.fromEntries(tests.map((name) => [name, [{ operations, faults: faults[name] ?? [] }]]));
  const system = prepareScenario(scenarioFile(programs, keys), {});
  return { system, case: withTests(caseOf(system.scenario), written) };
}

function run(programs: object, keys: Keys = {}): RunResult {
  const options = optionsOf(programs, keys);
  return explainableRun({ system: options.system, case: options.case }).result;
}

function feedPrograms(mistakes: object, env: object = {}): object {
  const server = {
    run: fixture('feed/server'),
    restart: '100ms',
    env: { MISTAKES: JSON.stringify(mistakes), ...env },
  };
  const client = { run: fixture('feed/client'), role: 'client', count: 2, after: ['server'] };
  return { server, client };
}

function runFeed(mistakes: object, keys: Keys = {}, env: object = {}): RunResult {
  return run(feedPrograms(mistakes, env), { guarantees: { to: 'connected' }, ...keys });
}

function chatPrograms(bugs: string): object {
  const server = { run: fixture('sabotage/server'), restart: '1s', files: { '/data/': '' }, env: { BUGS: bugs } };
  const client = { run: fixture('sabotage/client'), role: 'client', count: 3, after: ['server'] };
  return { server, client };
}

function runChat(bugs: string, faults: Faults): RunResult {
  return run(chatPrograms(bugs), { faults });
}

function runPlanted(variant: string, faults: Faults): RunResult {
  const planted = (name: string) => ({
    run: resolve(`test/bench/bugs/planted/${name}.mjs`),
    env: { VARIANT: variant },
  });
  const server = { ...planted('server'), restart: '300ms', files: { '/data/': '' } };
  return run({ server, client: { ...planted('client'), role: 'client', count: 2 } }, { faults });
}

const findingsOf = (result: RunResult) =>
  result.findings
    .filter(({ causedBy }) => causedBy === undefined)
    .map(({ test, kind = 'exit', faults }) => [`${test}:`, kind, ...faults].join(' '));
const recovered = (result: RunResult) => result.tests.filter((each) => each.hasRecovered).map(({ name }) => name);

describe('a run goes on', () => {
  it.each([
    ['repeats', 'duplicated'],
    ['drops', 'lost'],
    ['holds', 'late'],
  ])('after a server %s the last message of a test', (mistake, kind) => {
    const result = runFeed({ '^c1-[36] ': mistake });
    expect(findingsOf(result)).toEqual([`a: ${kind}`, `b: ${kind}`]);
    expect(recovered(result)).toEqual(tests);
    expect(result.finalReads).not.toBeNull();
  });

  it('after a loss without an order, which no probe can prove', () => {
    const result = runFeed(
      { '^c1-2 ': 'drops', '^c1-8 ': 'repeats' },
      { guarantees: { to: 'connected', order: 'none' } },
    );
    expect(findingsOf(result)).toEqual(['a: lost', 'c: duplicated']);
  });

  it('without waiting again for an earlier loss', () => {
    const [, b, c] = runFeed({ '^c1-3 ': 'drops' }).tests;
    expect(c!.startUs - b!.startUs).toBeLessThan(6_000_000);
  });

  it('until the system is dead', () => {
    const result = runFeed({ '^c1-1 ': 'repeats', '^c1-5 ': 'dies' });
    expect(findingsOf(result)).toEqual(['a: duplicated', 'b: stuck']);
    expect(result.tests.map(({ hasRecovered }) => hasRecovered)).toEqual([true, false]);
  });

  it('and finds a stalled message after a loss', () => {
    const result = runFeed({ '^c1-3 ': 'drops', '^c1-6 ': 'holds' });
    expect(findingsOf(result)).toEqual(['a: lost', 'b: late']);
    expect(result.stuck?.stalledMessage?.messageId).toBe('c1-6');
  });
});

it('a flood of duplicates ends the run, which cannot pass even if duplicates are known', () => {
  const mistakes = { '^c1-1 ': 'repeats-for-ever' };
  const result = runFeed(mistakes);
  expect(result).toMatchObject({ verdict: 'failed', limit: { key: 'duplicates' }, tests: [{ name: 'a' }] });
  const known = result.findings.map(({ key }) => knownLineOf(key));
  expect(runFeed(mistakes, { known }).verdict).toBe('inconclusive');
});

describe('a later test', () => {
  const crashInNextTest = {
    faults: { b: [{ at: '0s', crash: 'server', restart: '100ms' }] },
    guarantees: { persisted: false, history: 'none' },
  };

  it('does not exempt an earlier loss', () => {
    const result = runFeed({ '^c1-3 ': 'drops' }, crashInNextTest);
    expect(result.findings[0]).toMatchObject({ test: 'a', affectedMessageIds: ['c1-3'], faults: [] });
  });

  it('does not exempt an earlier loss in the exported history either', () => {
    expectSameFindings(optionsOf(feedPrograms({ '^c1-3 ': 'drops' }), crashInNextTest));
  });

  it('does not disguise an earlier miss by repairing it', () => {
    const result = runChat('skips-one-in-catch-up', {
      a: [{ at: '2s', disconnect: 'c2', for: '2s' }],
      b: [{ at: '2s', crash: 'c2', restart: '100ms' }],
    });
    expect(findingsOf(result)).toEqual(['a: not-delivered disconnects']);
    expect(result.findings[0]?.check).toBe('undelivered');
  });

  it('owns a duplicate of an earlier message', () => {
    const result = runChat('repeats-after-restart', {
      a: [{ at: '2s', disconnect: 'c2', for: '2s' }],
      b: [{ at: '0s', deploy: 'server' }],
    });
    expect(findingsOf(result)).toEqual(['b: duplicated disconnects deploys']);
  });

  it('owns the messages that its restart takes from the history, and hides no earlier miss of them', () => {
    const result = runChat('skips-one-in-catch-up never-saves', {
      a: [{ at: '2s', disconnect: 'c2', for: '2s' }],
      b: [{ at: '0s', deploy: 'server' }],
    });
    expect(findingsOf(result)).toEqual(['a: not-delivered disconnects', 'b: lost disconnects deploys']);
  });
});

it('the final crash is no class of a finding that the read before it shows', () => {
  const keys = { workload: { broadcasts: 3 }, 'final-reads': { crash: true } };
  expect(findingsOf(simulateWithoutTimeline(scenarioFile(chatPrograms('starts-history-at-second'), keys)))).toEqual([
    'null: lost',
  ]);
});

it('a client that crashes with a message in hand has not dropped it', () => {
  const faults = {
    a: [
      { at: '2s', 'slow-handler': 'c2', for: '2s' },
      { at: '3500ms', crash: 'c2', restart: '1s' },
    ],
  };
  expect(runChat('has-no-history', faults).findings[0]).toMatchObject({ check: 'undelivered', missedBy: 'c2' });
});

it('a duplicate that is seen again after a fault keeps the classes of its first sighting', () => {
  const { findings } = runChat('repeats-for-c1 repeats-after-restart', { b: [{ at: '0s', deploy: 'server' }] });
  const ids = findings.flatMap(({ affectedMessageIds = [] }) => affectedMessageIds);
  expect(ids).toEqual([...new Set(ids)]);
  expect(findings[0]).toMatchObject({ kind: 'duplicated', test: 'a', faults: [] });
});

it('damage without a fault hides no later damage of the same test', () => {
  const { findings } = runChat('repeats-for-c1', { a: [{ at: '2s', disconnect: 'c2', for: '1s' }] });
  expect(findings.filter(({ test }) => test === 'a').map(({ faults }) => faults)).toEqual([[], ['disconnects']]);
});

it('the crash of a program that no client needs hides no deadlock', () => {
  const job = {
    run: join(temporaryFolder({ 'job.mjs': "setTimeout(() => { throw new Error('no metrics'); }, 2000);" }), 'job.mjs'),
  };
  const server = { run: fixture('sabotage/server'), files: { '/data/': '' }, env: { BUGS: 'hangs-after-restart' } };
  const client = { run: fixture('sabotage/client'), role: 'client', count: 2, after: ['server'] };
  const result = run({ server, client, job }, { faults: { b: [{ at: '0s', crash: 'server', restart: '1s' }] } });
  expect(findingsOf(result)).toEqual(['a: exit', 'b: stuck crashes']);
});

it('a message without a sync belongs to the power loss that took it, and not to its own test', () => {
  const faults = {
    a: [{ at: '0s', crash: 'server', restart: '100ms' }],
    b: [{ at: '0s', 'power-loss': 'server', restart: '100ms' }],
    c: [{ at: '0s', crash: 'server', restart: '100ms' }],
  };
  expect(findingsOf(runPlanted('no-fsync', faults))).toEqual(['b: lost crashes power-loss']);
});

it('a finding has the classes of all earlier faults, and of no later one', () => {
  const faults = { a: [{ at: '2s', pause: 'c2', for: '100ms' }], c: [{ at: '0s', disconnect: 'c2', for: '100ms' }] };
  const result = runFeed({ '^c1-[369] ': 'repeats' }, { faults });
  expect(result.findings.map((each) => each.faults.join())).toEqual(['clocks', 'clocks', 'disconnects,clocks']);
});

it('each test has its own exit', () => {
  const result = runFeed({ '^c1-[39] ': 'exits' });
  expect(findingsOf(result).filter((each) => each.includes('exit'))).toEqual(['a: exit', 'c: exit']);
});

it('an exit hides the exit of a program that depends on it, and no other', () => {
  const job = (code: string) => ({ run: resolve(temporaryFolder({ 'job.cjs': code }), 'job.cjs'), restart: '1s' });
  const programs = {
    server: {
      run: fixture('feed/server'),
      restart: '100ms',
      env: { MISTAKES: JSON.stringify({ '^c1-2 ': 'exits' }) },
    },
    watcher: { ...job(`require('net').connect(3000, 'server').on('close', () => process.exit(1))`), after: ['server'] },
    loner: job(
      `setTimeout(() => process.exit(1), require('fs').existsSync('ran') ? 1e9 : 5000); require('fs').writeFileSync('ran', '')`,
    ),
    client: { run: fixture('feed/client'), role: 'client', count: 2, after: ['server'] },
  };
  const { findings, crashes } = run(programs, { guarantees: { to: 'connected' } });
  expect(crashes.map(({ program }) => program).sort()).toEqual(['loner', 'server', 'watcher']);
  expect(findings.map(({ key }) => key.program)).toEqual(['server', 'loner']);
});

it('a crash without a supervisor ends no run of programs, with or without `known`', () => {
  const server = { run: fixture('feed/server'), env: { MISTAKES: JSON.stringify({ '^c1-2 ': 'exits' }) } };
  const programs = { server, client: { run: fixture('feed/client'), role: 'client', count: 2, after: ['server'] } };
  const plain = run(programs, { guarantees: { to: 'connected' } });
  const known = plain.findings.map(({ key }) => knownLineOf(key));
  expect(findingsOf(plain)).toEqual(['a: exit']);
  expect(run(programs, { guarantees: { to: 'connected' }, known }).digest).toBe(plain.digest);
});

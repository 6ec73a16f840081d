import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { execute } from '../../../src/run/execution.ts';
import { classOfFault } from '../../../src/scenario/fault-catalogue.ts';
import { type Case, faultsOf, operationsOf } from '../../../src/scenario/index.ts';
import { explainableRun } from '../../../src/search/load/explainable-run.ts';
import { caseOfSeed, planOf, profileOf, testsMeant } from '../../../src/search/load/generated.ts';
import { chaosChat, chatProgram } from '../../support/fixture-chat.ts';
import { statedOptions } from '../../support/run-options.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

/** Makes the profiling run. */
function measured(traits: string, keys: object = {}) {
  const prepared = prepareScenario(join(chaosChat(traits, { workload: { size: '40B' }, ...keys }), 'chat.yaml'), {});
  const plan = planOf(prepared);
  return {
    profile: profileOf(prepared),
    names: plan.groups.flat(),
    cases: () => plan.groups.slice(0, 30).map((group) => plan.caseOf(group, '1')),
    resultsOf: (kind: string) =>
      testsMeant([kind], plan).map(
        (name) => explainableRun({ system: prepared, case: plan.caseOf([name], '1') }).result,
      ),
  };
}

function classesIn({ faults, network, disk }: Case): string[] {
  const { lossPpm, duplicatePpm, reorderPpm } = network['client-server'];
  const random = [
    lossPpm + duplicatePpm + reorderPpm > 0 ? 'network' : [],
    disk.failReadPpm + disk.failWritePpm + disk.failSyncPpm > 0 ? 'disk-errors' : [],
  ];
  return [...faults.flatMap(({ verb }) => classOfFault(verb) ?? []), ...random.flat()];
}

describe('the plan of a measured system', () => {
  it('has a fault at each step, and cuts the power between a write and its sync', () => {
    const { cases, resultsOf } = measured('plain');
    const timings = cases()
      .flatMap(faultsOf)
      .map(({ timing }) => timing);
    const kinds = timings.flatMap((timing) => ('event' in timing ? timing.event.kind : []));
    expect(kinds).toEqual(expect.arrayContaining(['sent', 'wrote', 'synced']));
    const results = resultsOf('loses-power-at-each-step');
    expect(new Set(results.map(({ faults }) => faults.get('power-loss')))).toEqual(new Set([1]));
    expect(results.some(({ faults }) => faults.has('lost-sector') || faults.has('kept-sector'))).toBe(true);
  });

  it('waits in the workload for no write of a server that writes only when it starts', () => {
    const faults = JSON.stringify(
      measured('memory pid-file', { chaos: ['power-loss'] })
        .cases()
        .flatMap(faultsOf)
        .filter(({ isInStartup }) => !isInStartup),
    );
    expect(faults).toContain('power-loss');
    expect(faults).not.toContain('wrote');
  });

  it('hits a backend alone, and all servers at once', () => {
    const programs = {
      cache: chatProgram('server', 'plain'),
      server: { ...chatProgram('server', 'optional-cache'), after: ['cache'] },
      client: { ...chatProgram('client', 'plain'), role: 'client', count: 2, after: ['server'] },
    };
    expect(measured('plain', { programs, chaos: ['power-loss'] }).names).toEqual(
      expect.arrayContaining(['loses-power/cache', 'loses-power/all-servers']),
    );
  });

  it('deploys the workers of a queue, and leaves jobs in it across a restart', () => {
    const chaos = ['deploys', 'crashes', 'disconnects'];
    const { names, resultsOf } = measured('queue roles', { guarantees: { to: 'one' }, chaos, heal: { within: '20s' } });
    expect(names.filter((name) => /^is-deployed\/\w+$/.test(name)).sort()).toEqual([
      'is-deployed/client',
      'is-deployed/server',
    ]);
    // This queue forgets its waiting jobs in a crash.
    expect(resultsOf('is-away+crashes/server')[0]?.findings.map(({ kind }) => kind)).toContain('lost');
  });

  it('asks no client to send that does not listen for it', () => {
    const operations = measured('live roles').cases().flatMap(operationsOf);
    expect(new Set(operations.map(({ node }) => node))).toEqual(new Set(['c1']));
  });

  it('hits a client that has exited because of the disconnect in the first run', () => {
    const { profile, names } = measured('exit-offline', { chaos: ['disconnects'] });
    expect(profile.nodes.map(({ name }) => name).sort()).toEqual(['c1', 'c2', 'server']);
    expect(names).toContain('reconnects-again-and-again/client');
  });
});

it.each([
  [false, true],
  [true, false],
])('with reliable: %s, random disk errors hit the program: %s', (reliable, isHit) => {
  const keys = { chaos: undefined, topology: { rooms: 1 }, workload: { broadcasts: 10 }, disk: { 'fail-sync': '30%' } };
  expect(simulate(join(chaosChat('plain', keys, { reliable }), 'chat.yaml')).faults.has('failed-sync')).toBe(isHit);
});

it.each(['late-subscription', 'lost-syn', 'waiting-jobs'])('the script %s hits its race', (name) => {
  expect(simulate(`test/bench/bugs/scripts/${name}.yaml`).verdict).toBe('passed');
});

it('only a stated sender probes a room in which nobody has sent', () => {
  const keys = { chaos: undefined, topology: { rooms: 2 }, workload: { broadcasts: 0, senders: ['c2'] } };
  const operations = [{ at: '0s', client: 'c2', broadcast: 'general' }];
  const prepared = prepareScenario(join(chaosChat('plain', { ...keys, operations }), 'chat.yaml'), {});
  const { messages } = execute(statedOptions(prepared)).checker.messages;
  expect([...messages.values()].find(({ room }) => room.name === 'random')?.id).toMatch(/^c2-/);
});

it('a server that exits on every disk error is not stuck, because the errors begin after the startup', () => {
  const keys = { chaos: undefined, topology: { rooms: 1 }, workload: { broadcasts: 3 }, disk: { 'fail-sync': '100%' } };
  const { stuck, faults } = simulate(join(chaosChat('plain', keys), 'chat.yaml'));
  expect([stuck, faults.has('failed-sync')]).toEqual([null, true]);
});

it('a list of classes also limits the faults of a protocol', () => {
  const prepared = prepareScenario({ protocol: 'raft-chat', chaos: ['crashes', 'clocks'] }, {});
  const cases = [...'23456789'].map((seed) => caseOfSeed(prepared, seed));
  expect(['crashes', 'clocks']).toEqual(expect.arrayContaining([...new Set(cases.flatMap(classesIn))]));
  expect(cases.flatMap(classesIn)).toContain('crashes');
  expect(cases.filter(({ faults }) => faults.length === 0)).toEqual([]);
});

it.each([
  { network: { loss: '100%' } },
  { disk: { latency: { min: '5s', p50: '5s', p90: '5s', p99: '5s', max: '5s' } } },
])('%j does not hold up the startup', (keys) => {
  const folder = temporaryFolder({
    'db.cjs': `require('fs').writeFileSync('data', 'x', { flush: true });
        require('net').createServer((socket) => socket.end()).listen(1);`,
    'job.cjs': "require('net').connect(1, 'db').resume();",
    'main.cjs': "console.log('started');",
  });
  const programs = {
    db: { run: './db.cjs' },
    job: { run: './job.cjs', after: ['db'] },
    main: { run: './main.cjs', after: { job: 'completed' } },
  };
  const { lines } = runAlone(folder, '', { scenario: { programs, heal: { within: '5s' }, ...keys } });
  expect(lines.join()).toContain('started');
});

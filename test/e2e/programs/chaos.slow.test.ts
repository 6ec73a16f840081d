import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { simulate } from '../../../src/api/index.ts';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { classesOfSeed, seedsPerRound, singleClassSeeds } from '../../../src/chaos/index.ts';
import { scenarioForSchedule } from '../../../src/harness/prepare.ts';
import { classOfFault } from '../../../src/scenario/fault-catalogue.ts';
import { type Scenario, targetsOf } from '../../../src/scenario/index.ts';
import { scheduleOfSeed } from '../../../src/simulator/random/index.ts';
import { chaosChat, chatProgram } from '../../support/fixture-chat.ts';
import { runAlone } from '../../support/single-program.ts';
import { temporaryFolder } from '../../support/temporary-folder.ts';

function drawn(folder: string, rounds: number): Scenario[] {
  const prepared = prepareScenario(join(folder, 'chat.yaml'), {});
  const seeds = Array.from({ length: rounds * seedsPerRound }, (_, index) => String(index + 1));
  return seeds.map((seed) => scenarioForSchedule(prepared, scheduleOfSeed(seed)).scenario);
}

function classesIn({ faults, network, disk }: Scenario): string[] {
  const { lossPpm, duplicatePpm, reorderPpm } = network['client-server'];
  const random = [
    lossPpm + duplicatePpm + reorderPpm > 0 ? 'network' : [],
    disk.failReadPpm + disk.failWritePpm + disk.failSyncPpm > 0 ? 'disk-errors' : [],
  ];
  const names = faults.map((rule) =>
    'file-system' in rule && rule['file-system'] === 'posix' ? 'posix-power-loss' : rule.verb,
  );
  return [...new Set([...names.flatMap((name) => classOfFault(name) ?? []), ...random.flat()])].sort();
}

function broadcastsIn({ operations }: Scenario) {
  return operations.flatMap(({ node, operation }) => (operation.kind === 'broadcast' ? { node, ...operation } : []));
}

function lengthOf(rule: Scenario['faults'][number]): number {
  return 'for' in rule ? rule.for.min : 'restart' in rule && rule.restart !== 'never' ? rule.restart.min : 0;
}

function namesHitBy(rule: Scenario['faults'][number]): readonly string[] {
  return 'target' in rule && 'names' in rule.target ? rule.target.names : [];
}

describe('drawn scenarios', () => {
  let scenarios: Scenario[] = [];
  beforeEach(() => {
    if (scenarios.length === 0) scenarios = drawn(chaosChat('plain'), 10);
  });

  it('limit the random errors of disks, so that a crash loop ends', () => {
    const failing = scenarios.filter(({ disk }) => disk.failReadPpm + disk.failWritePpm + disk.failSyncPpm > 0);
    expect(new Set(failing.map(({ disk }) => disk.maxErrors))).toEqual(new Set([30]));
  });

  it('have faults of the classes of their seed, and of no others', () => {
    for (const [index, scenario] of scenarios.entries()) {
      const { classes } = classesOfSeed(String(index + 1));
      if (classes.length <= 1) expect(classesIn(scenario)).toEqual(classes);
      else expect(classes).toEqual(expect.arrayContaining(classesIn(scenario)));
    }
  });

  it('stay the same under a list that allows their classes, and otherwise keep to the list', () => {
    const chaos = ['disconnects', 'power-loss'];
    for (const [index, scenario] of drawn(chaosChat('plain', { chaos }), 2).entries()) {
      expect(chaos).toEqual(expect.arrayContaining(classesIn(scenario)));
      const isAllowed = classesOfSeed(String(index + 1)).classes.every((name) => chaos.includes(name));
      if (isAllowed) expect(scenario).toEqual(scenarios[index]);
    }
  });

  it('never tear a sector, as no real disk does', () => {
    expect(new Set(scenarios.map(({ disk }) => disk.tearPpm))).toEqual(new Set([0]));
  });

  it('begin small', () => {
    const countIn = (round: number) =>
      scenarios.slice(round * seedsPerRound, round * seedsPerRound + singleClassSeeds).flatMap(({ faults }) => faults)
        .length;
    expect(countIn(5)).toBeGreaterThan(1.5 * countIn(0));
  });

  it('send hostile texts, bursts in one tick, thousands of messages and megabytes', () => {
    const broadcasts = scenarios.flatMap(broadcastsIn);
    expect(new Set(scenarios.map(({ workload }) => workload.alphabet))).toEqual(new Set(['ascii', 'multiline']));
    expect(broadcasts.some(({ count = 1, everyUs }) => count > 10 && everyUs === 0)).toBe(true);
    expect(Math.max(...broadcasts.map(({ count = 1 }) => count))).toBeGreaterThan(2_000);
    expect(Math.max(...broadcasts.map(({ sizeBytes = 0 }) => sizeBytes))).toBeGreaterThan(2_000_000);
  });

  it('have long outages and clock steps of days, unless the scenario limits them', () => {
    const largestIn = (all: Scenario[]) => {
      const rules = all.flatMap(({ faults }) => faults);
      const stepsUs = rules.map((rule) => (rule.verb === 'clock-step' ? rule.by.max : 0));
      return { outageUs: Math.max(...rules.map(lengthOf)), stepUs: Math.max(...stepsUs) };
    };
    expect(largestIn(scenarios).outageUs).toBeGreaterThan(600e6);
    expect(largestIn(scenarios).stepUs).toBeGreaterThan(86_400e6);
    const limited = drawn(chaosChat('plain', { limits: { absence: '50ms', 'clock-step': '3s' } }), 3);
    expect(largestIn(limited)).toEqual({ outageUs: 50_000, stepUs: 3e6 });
  });

  it("end many faults at the client's timer of 100 ms, or before it expires again", () => {
    const lengthsUs = scenarios
      .filter(({ summary }) => summary.includes('timers') && !summary.includes('again'))
      .flatMap(({ faults }) => faults.map(lengthOf));
    expect(lengthsUs.filter((us) => us >= 90_000 && us <= 200_000).length).toBeGreaterThan(lengthsUs.length / 3);
  });

  it('begin faults at each kind of event that the programs show', () => {
    const timings = scenarios.flatMap(({ faults }) => faults.map(({ timing }) => timing));
    const kinds = timings.flatMap((timing) => ('event' in timing ? timing.event.kind : []));
    expect(new Set(kinds)).toEqual(new Set(['sent', 'received', 'wrote', 'synced', 'observed']));
  });

  it('cut the power between a write and its sync, although the server syncs each write', () => {
    const file = join(chaosChat('plain'), 'chat.yaml');
    const seed =
      1 +
      scenarios.findIndex(({ faults }) =>
        faults.some(({ timing }) => 'event' in timing && timing.event.kind === 'wrote'),
      );
    expect(seed).toBeLessThanOrEqual(seedsPerRound);
    const { faults } = simulate(file, { seed });
    expect(faults.has('lost-sector') || faults.has('kept-sector')).toBe(true);
  });

  it('wait for no write of a server that writes only when it starts, before it has restarted', () => {
    const all = drawn(chaosChat('memory pid-file', { chaos: ['power-loss'] }), 1);
    const rules = all.flatMap(({ faults }) => faults.slice(0, 1));
    expect(JSON.stringify(rules)).toContain('power-loss');
    expect(JSON.stringify(rules)).not.toContain('wrote');
  });

  it('give a slow server the time to restart, so that it confirms messages between its crashes', () => {
    const { faults, operations } = drawn(chaosChat('slow-start', { chaos: ['crashes'] }), 1)[4]!;
    const firstUs = Math.min(...faults.map(({ timing }) => ('atUs' in timing ? timing.atUs : (timing.fromUs ?? 0))));
    expect(operations.at(-1)!.atUs).toBeGreaterThan(firstUs + 20e6);
  });

  it('restart all servers after the last message', () => {
    const isFinal = ({ faults, operations }: Scenario) =>
      faults.some(
        ({ verb, timing }) => verb === 'power-loss' && 'atUs' in timing && timing.atUs > operations.at(-1)!.atUs,
      );
    expect(scenarios.some(isFinal)).toBe(true);
  });

  it('hit the backend alone in the first seed of each class that restarts servers, and later all at once', () => {
    const programs = {
      cache: chatProgram('server', 'plain'),
      server: { ...chatProgram('server', 'optional-cache'), after: ['cache'] },
      client: { ...chatProgram('client', 'plain'), role: 'client', count: 2, after: ['server'] },
    };
    const targets = drawn(chaosChat('plain', { programs }), 3).map(({ faults }) =>
      faults.map((rule) => namesHitBy(rule).join()).filter((names) => !/^c\d/.test(names)),
    );
    for (const names of targets.slice(3, 6)) expect(new Set(names)).toEqual(new Set(['cache']));
    expect(targets.flat()).toContain('cache,server');
  });

  it('deploy the workers of a queue, and leave jobs in it across a restart', () => {
    const folder = chaosChat('queue roles', { guarantees: { to: 'one' }, chaos: ['deploys', 'crashes'] });
    const deploys = drawn(folder, 2).flatMap(({ faults }) => faults.filter((rule) => rule.verb === 'deploy'));
    expect(new Set(deploys.flatMap(namesHitBy))).toEqual(new Set(['server', 'c2']));
    // This queue forgets its waiting jobs in a crash.
    const loses = (seed: number) =>
      simulate(join(folder, 'chat.yaml'), { seed }).violations.some(({ kind }) => kind === 'not-delivered');
    expect([5, 15].some(loses)).toBe(true);
  });

  it('keep the stated sizes and senders', () => {
    const broadcasts = drawn(chaosChat('plain', { workload: { size: '20B..2KiB', senders: ['c2'] } }), 3).flatMap(
      broadcastsIn,
    );
    const sizes = broadcasts.map(({ sizeBytes = 0 }) => sizeBytes);
    expect([Math.min(...sizes), Math.max(...sizes)]).toEqual([20, 2_048]);
    expect(new Set(broadcasts.map(({ node }) => node))).toEqual(new Set(['c2']));
  });

  it('ask no client to send that does not listen for it', () => {
    expect(
      new Set(
        drawn(chaosChat('live roles'), 1)
          .flatMap(broadcastsIn)
          .map(({ node }) => node),
      ),
    ).toEqual(new Set(['c1']));
  });

  it('hit a client that has exited because of the disconnect in the calm run', () => {
    expect(
      drawn(chaosChat('exit-offline', { chaos: ['disconnects'] }), 2)
        .flatMap(({ faults }) => faults.flatMap(targetsOf))
        .map(([target]) => JSON.stringify(target))
        .join(),
    ).toMatch(/c1.*c2|c2.*c1/);
  });

  it('end within a short limit of virtual time', () => {
    const all = drawn(chaosChat('plain', { limits: { virtual: '30s' } }), 4).flatMap(({ operations }) => operations);
    expect(Math.max(...all.map(({ atUs }) => atUs))).toBeLessThanOrEqual(15_000_000);
  });

  it('spare a reliable program', () => {
    const targetsIn = (all: Scenario[]) => JSON.stringify(all.flatMap(({ faults }) => faults.flatMap(targetsOf)));
    expect(targetsIn(scenarios)).toContain('server');
    expect(targetsIn(drawn(chaosChat('plain', {}, { reliable: true }), 3))).not.toContain('server');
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
  expect(simulate(`test/bugs/scripts/${name}.yaml`).asExpected).toBe(true);
});

it('a server that exits on every disk error is not stuck, because the errors begin after the startup', () => {
  const keys = { chaos: undefined, topology: { rooms: 1 }, workload: { broadcasts: 3 }, disk: { 'fail-sync': '100%' } };
  const { verdict, faults } = simulate(join(chaosChat('plain', keys), 'chat.yaml'));
  expect([verdict === 'stuck', faults.has('failed-sync')]).toEqual([false, true]);
});

it('a list of classes also limits the faults of a protocol', () => {
  const prepared = prepareScenario({ protocol: 'rooms', chaos: ['crashes', 'clocks'] }, {});
  const scenarios = [...'23456789'].map((seed) => scenarioForSchedule(prepared, scheduleOfSeed(seed)).scenario);
  expect(['crashes', 'clocks']).toEqual(expect.arrayContaining([...new Set(scenarios.flatMap(classesIn))]));
  expect(scenarios.flatMap(classesIn)).toContain('crashes');
  expect(scenarios.filter(({ faults }) => faults.length === 0)).toEqual([]);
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

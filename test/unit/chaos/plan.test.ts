import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { kindNames } from '../../../src/chaos/index.ts';
import { families } from '../../../src/chaos/situations/index.ts';
import { chaosOf, withGenerated } from '../../../src/harness/generated.ts';
import { merge, withEffect } from '../../../src/judge/index.ts';
import { classOfFault } from '../../../src/scenario/fault-catalogue.ts';
import { type Scenario, targetsOf } from '../../../src/scenario/index.ts';
import { duration, readQuantity } from '../../../src/values/units.ts';
import { cluster, clusterProfile } from '../../support/cluster.ts';

/** `db` replaces keys of that program. The scenarios are parsed, so a wrong one throws. */
function chaosWith(keys: object = {}, db: { readonly reliable?: boolean; readonly [key: string]: unknown } = {}) {
  const programs = { ...cluster.programs, db: { ...cluster.programs.db, ...db } };
  const prepared = prepareScenario({ ...cluster, programs, ...keys }, {});
  const nodes = clusterProfile.nodes.map((node) => ({ ...node, isReliable: !node.isClient && db.reliable === true }));
  const profile = { ...clusterProfile, nodes };
  const chaos = chaosOf(prepared);
  const plan = chaos.plan(profile);
  const scenarioOf = (names: readonly string[]) => withGenerated(prepared, plan.scenarioOf(names)).scenario;
  const randomRun = (seed: number) => withGenerated(prepared, chaos.randomRun(String(seed), profile)).scenario;
  const randomRuns = (count = 15) => Array.from({ length: count }, (_, index) => randomRun(index + 1));
  return { plan, scenarioOf, randomRuns, all: () => [...plan.groups.map(scenarioOf), ...randomRuns()] };
}

function classesIn({ faults, network }: Scenario): string[] {
  const { lossPpm, duplicatePpm, reorderPpm } = network['client-server'];
  const names = faults.map((rule) =>
    'file-system' in rule && rule['file-system'] === 'posix' ? 'posix-power-loss' : rule.verb,
  );
  return [
    ...names.flatMap((name) => classOfFault(name) ?? []),
    ...(lossPpm + duplicatePpm + reorderPpm ? ['network'] : []),
  ];
}

function broadcastsIn({ operations }: Scenario) {
  return operations.flatMap(({ node, operation }) => (operation.kind === 'broadcast' ? { node, ...operation } : []));
}

function largestIn(scenarios: readonly Scenario[]) {
  const rules = scenarios.flatMap(({ faults }) => faults);
  const lengthsUs = rules.map((rule) =>
    'for' in rule ? rule.for.min : 'restart' in rule && rule.restart !== 'never' ? rule.restart.min : 0,
  );
  const stepsUs = rules.map((rule) => (rule.verb === 'clock-step' ? rule.by.max : 0));
  return { outageUs: Math.max(...lengthsUs), stepUs: Math.max(...stepsUs) };
}

const usual = chaosWith();
const usualRuns = usual.all();

const withUsers = (keys: object = {}) =>
  chaosWith({ programs: { ...cluster.programs, client: { ...cluster.programs.client, users: 500 } }, ...keys });
const crowd = withUsers();

describe('a plan', () => {
  it('has a valid scenario for each kind of situation', () => {
    const db = { commands: { compact: 'request' }, upgrade: { env: { TRAITS: 'next' } } };
    const claims = chaosWith({ 'may-lose': { of: ['db'] }, topology: { rooms: 2 } }, db);
    for (const { name } of claims.plan.entries) expect(broadcastsIn(claims.scenarioOf([name])), name).not.toEqual([]);
    const kinds = [...usual.plan.entries, ...claims.plan.entries, ...crowd.plan.entries].map(({ kind }) => kind);
    expect(new Set(kinds)).toEqual(new Set(kindNames));
  });

  it('has all users only in the situations of a crowd', () => {
    const { entries, groups } = crowd.plan;
    const hasCrowd = (names: readonly string[]) => entries.some((each) => each.hasCrowd && names.includes(each.name));
    const { clients } = usualRuns[0]!.topology;
    for (const names of groups) expect(crowd.scenarioOf(names).topology.clients).toBe(hasCrowd(names) ? 500 : clients);
    expect(crowd.randomRuns(3).map(({ topology }) => topology.clients)).toEqual([clients, clients, clients]);
  });

  it('keeps the users that the scenario names', () => {
    const { plan, scenarioOf } = withUsers({ network: { regions: { eu: { nodes: ['c9..c20'] } } } });
    expect(scenarioOf(plan.groups[0]!).topology.clients).toBe(20);
  });

  it('has each name once', () => {
    expect(new Set(usual.plan.groups.flat()).size).toBe(usual.plan.entries.length);
  });

  it('loses no server for good, and upgrades none, unless the scenario claims that', () => {
    expect(JSON.stringify(usualRuns.map(({ faults }) => faults))).not.toMatch(/"never"|"upgrade"/);
  });

  it('cuts off a member of a cluster within the first five runs', () => {
    const names = usual.plan.groups.slice(0, 5).flat();
    expect(names).toContainEqual(expect.stringMatching(/^is-cut-off.*\/db\d$/));
  });

  it('ends with the extremes', () => {
    const extremes = families.flat().flatMap(({ name, isExtreme }) => (isExtreme ? name : []));
    const groupsOf = (isExtreme: boolean) =>
      usual.plan.entries.filter(({ kind }) => extremes.includes(kind) === isExtreme).map(({ group }) => group);
    // A situation may fill up the group before the latest.
    expect(Math.min(...groupsOf(true))).toBeGreaterThanOrEqual(Math.max(...groupsOf(false)) - 1);
    expect(groupsOf(true)).toContain(usual.plan.groups.length - 1);
  });

  it('sends hostile texts, bursts in one tick, long backlogs and megabytes', () => {
    const broadcasts = usual.plan.groups.map(usual.scenarioOf).flatMap(broadcastsIn);
    expect(broadcasts.map(({ alphabet }) => alphabet)).toEqual(expect.arrayContaining(['unicode', 'multiline']));
    expect(broadcasts.some(({ count = 1, everyUs }) => count > 10 && everyUs === 0)).toBe(true);
    expect(Math.max(...broadcasts.map(({ count = 1 }) => count))).toBeGreaterThan(500);
    expect(Math.max(...broadcasts.map(({ sizeBytes = 0 }) => sizeBytes))).toBeGreaterThan(2_000_000);
  });

  it('waits for late confirmations before a fault at an idle server', () => {
    const prepared = prepareScenario(cluster, {});
    const faultUs = (confirmationLagUs: number) => {
      const plan = chaosOf(prepared).plan({ ...clusterProfile, confirmationLagUs });
      const { faults } = plan.scenarioOf(['crashes-when-idle/db1']).data as { faults: [{ at: string }] };
      return (readQuantity(duration, faults[0].at) as { value: number }).value;
    };
    expect(faultUs(10_000) - faultUs(0)).toBeGreaterThanOrEqual(8 * 10_000);
  });

  it('counts a situation only if its fault has struck, and traffic has met it', () => {
    const counts: Record<string, number>[] = [{}, { partition: 1 }, { partition: 1, cut: 3 }];
    const effect = usual.plan.effectOf('is-cut-off/db1');
    const questions = counts.map(
      (each) =>
        withEffect(merge(), effect, { faults: new Map(Object.entries(each)), refused: 0, isCutShort: false }).questions,
    );
    expect(questions).toMatchObject([[{ kind: 'no-effect' }], [{ kind: 'no-effect' }], []]);
  });
});

describe('the plan and the random runs', () => {
  it.each([[[]], [['disconnects', 'power-loss']], [['network', 'clocks']], [['crashes', 'deploys', 'disk-errors']]])(
    'have faults of the classes %j, and of no others',
    (chaos) => {
      expect(new Set(chaosWith({ chaos }).all().flatMap(classesIn))).toEqual(new Set(chaos));
    },
  );

  it('spare a reliable program', () => {
    // A fault may wait for an event that involves the program.
    const targetsIn = (rule: Scenario['faults'][number]) => targetsOf(rule).filter(([, [key]]) => key !== 'after');
    const hitsDb = (all: Scenario[]) =>
      JSON.stringify(all.flatMap(({ faults }) => faults.flatMap(targetsIn))).includes('db');
    expect([hitsDb(usualRuns), hitsDb(chaosWith({}, { reliable: true }).all())]).toEqual([true, false]);
  });

  it('have long outages and clock steps of days, unless the scenario limits them', () => {
    expect(largestIn(usualRuns).outageUs).toBeGreaterThan(600e6);
    expect(largestIn(usualRuns).stepUs).toBeGreaterThan(86_400e6);
    const limited = chaosWith({ limits: { absence: '50ms', 'clock-step': '3s' } });
    expect(largestIn(limited.all())).toEqual({ outageUs: 50_000, stepUs: 3e6 });
  });

  it('end within a short limit of virtual time', () => {
    for (const { operations, limits } of chaosWith({ limits: { virtual: '30s' } }).all()) {
      const lastUs = new Map(operations.toSorted((a, b) => a.atUs - b.atUs).map((each) => [each.situation, each.atUs]));
      expect(limits.virtualUs).toBe(30e6);
      expect([...lastUs.values()].reduce((sum, us) => sum + us, 0)).toBeLessThanOrEqual(15e6);
    }
  });

  it('keep the stated sizes, senders and alphabet', () => {
    const workload = { size: '50B..2KiB', senders: ['c2'], alphabet: 'ascii' };
    const broadcasts = chaosWith({ workload }).all().flatMap(broadcastsIn);
    const sizes = broadcasts.map(({ sizeBytes = 0 }) => sizeBytes);
    expect([Math.min(...sizes), Math.max(...sizes)]).toEqual([50, 2_048]);
    expect(new Set(broadcasts.map(({ node, alphabet = 'ascii' }) => `${node} ${alphabet}`))).toEqual(
      new Set(['c2 ascii']),
    );
  });

  it('keep the stated rooms', () => {
    const roomsIn = (all: Scenario[]) => new Set(all.flatMap(broadcastsIn).map(({ room }) => room));
    expect(roomsIn(usualRuns).size).toBeGreaterThan(1);
    expect(roomsIn(chaosWith({ topology: { rooms: ['lobby'] } }).all())).toEqual(new Set(['lobby']));
  });

  it('never tear a sector, as no real disk does', () => {
    expect(new Set(usualRuns.map(({ disk }) => disk.tearPpm))).toEqual(new Set([0]));
  });
});

describe('random runs', () => {
  const scenarios = usual.randomRuns(40);

  it('depend only on the seed', () => {
    expect(chaosWith().randomRuns(3)).toEqual(scenarios.slice(0, 3));
    expect(scenarios[1]).not.toEqual(scenarios[2]);
  });

  it('begin without faults, and later overlap faults of several classes', () => {
    expect(classesIn(scenarios[0]!)).toEqual([]);
    const overlaps = (scenario: Scenario) =>
      scenario.situations.some((name) => {
        const faults = scenario.faults.filter(({ situation }) => situation === name);
        return name.includes(' + ') && new Set(faults.map(({ verb }) => classOfFault(verb))).size > 1;
      });
    expect(scenarios.some(overlaps)).toBe(true);
  });
});

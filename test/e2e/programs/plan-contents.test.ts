import { describe, expect, expectTypeOf, it } from 'vitest';
import { prepareScenario } from '../../../src/api/inputs.ts';
import { scenarioOfRun } from '../../../src/run/index.ts';
import { printTest, testSchema } from '../../../src/scenario/action-data.ts';
import { caseSchema, printCase } from '../../../src/scenario/case-data.ts';
import { classOfFault } from '../../../src/scenario/fault-catalogue.ts';
import {
  type Case,
  faultsOf,
  isRecordedOperation,
  operationsOf,
  type Scenario,
  type TestPlan,
  targetsOf,
} from '../../../src/scenario/index.ts';
import { namesIn } from '../../../src/scenario/values/targets.ts';
import { chaosOf } from '../../../src/search/load/generated.ts';
import { conditions } from '../../../src/search/plan/generators/conditions.ts';
import { events } from '../../../src/search/plan/generators/events.ts';
import { type Priority, priorities } from '../../../src/search/plan/generators/priorities.ts';
import { generators, isMeant } from '../../../src/search/plan/index.ts';
import { cluster, clusterProfile } from '../../support/cluster.ts';

/** `db` replaces keys of that program, and clients also handle `requests`. The cases are printed and parsed, so a wrong one throws. */
function chaosWith(
  keys: object = {},
  db: { readonly reliable?: boolean; readonly [key: string]: unknown } = {},
  requests: readonly string[] = [],
) {
  const programs = { ...cluster.programs, db: { ...cluster.programs.db, ...db } };
  const prepared = prepareScenario({ ...cluster, programs, ...keys }, {});
  const nodes = clusterProfile.nodes.map((node) => ({
    ...node,
    requests: node.isClient ? [...node.requests, ...requests] : [],
    isReliable: !node.isClient && db.reliable === true,
  }));
  const profile = { ...clusterProfile, nodes };
  const chaos = chaosOf(prepared);
  const plan = chaos.plan(profile);
  const readBack = (given: Case) => scenarioOfRun({ system: prepared, case: caseSchema.parse(printCase(given)) });
  const scenarioOf = (names: readonly string[]) => readBack(plan.caseOf(names, '1'));
  const randomRun = (seed: number) => readBack(chaos.randomRun(String(seed), profile));
  const randomRuns = (count = 15) => Array.from({ length: count }, (_, index) => randomRun(index + 1));
  // The smoke tests, the first steps and pairs, and a sample of the others.
  const groups = plan.groups.filter((_, index) => index < 40 || index % 12 === 0);
  const select = (...names: string[]) => chaos.plan(profile, names);
  return { plan, groups, select, scenarioOf, randomRuns, all: () => [...groups.map(scenarioOf), ...randomRuns()] };
}

function classesIn(scenario: Scenario): string[] {
  const { lossPpm, duplicatePpm, reorderPpm } = scenario.network['client-server'];
  const names = faultsOf(scenario).map((rule) =>
    'file-system' in rule && rule['file-system'] === 'posix' ? 'posix-power-loss' : rule.verb,
  );
  return [
    ...names.flatMap((name) => classOfFault(name) ?? []),
    ...(lossPpm + duplicatePpm + reorderPpm ? ['network'] : []),
  ];
}

function broadcastsIn(scenario: Scenario) {
  const planned = operationsOf(scenario).flatMap((step) => (isRecordedOperation(step) ? [] : step));
  return planned.flatMap(({ node, operation }) => (operation.kind === 'broadcast' ? { node, ...operation } : []));
}

function largestIn(scenarios: readonly Scenario[]) {
  const rules = scenarios.flatMap(faultsOf);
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
const virtualUsers = withUsers();
const pages = chaosWith({}, {}, ['tab']);

describe('a plan', () => {
  it('has a valid case for each kind of test', () => {
    const db = { commands: { compact: 'request' }, upgrade: { env: { TRAITS: 'next' } } };
    const claims = chaosWith({ model: { lost: { of: ['db'] } } }, db, ['edit', 'delete', 'kick', 'removed']);
    const byKind = new Map(claims.plan.entries.map(({ name }) => [name.replace(/\/[^+]*/g, ''), name]));
    for (const name of byKind.values()) expect(broadcastsIn(claims.scenarioOf([name])), name).not.toEqual([]);
    const used = [claims, virtualUsers, pages].flatMap(({ plan }) =>
      plan.parts.flatMap((part) => part.generators.map(({ name }) => name)),
    );
    const all = Object.values(generators).flatMap((own) => own.map(({ name }) => name));
    // This system marks no rare branch, and its clients have no callback.
    expect(all.filter((name) => !used.includes(name))).toEqual(['handler-throws', 'at-a-rare-branch']);
  });

  it('lets each event meet each condition, in both orders', () => {
    const namesOf = (stage: string) =>
      usual.plan.entries.filter((entry) => entry.stage === stage).map(({ name }) => name);
    const alone = new Set([...namesOf('smoke'), ...namesOf('steps')].map((name) => name.split('/')[0]));
    const pairs = new Set([...namesOf('smoke'), ...namesOf('pairs')].map((name) => name.replace(/\/[^+]*/g, '')));
    const applying = (causes: typeof events | typeof conditions) =>
      causes.map(({ name }) => name).filter((name) => alone.has(name));
    const wanted = applying(conditions).flatMap((one) =>
      applying(events).flatMap((other) => [`${one}+${other}`, `${other}+${one}`]),
    );
    // A client that is stopped takes no further fault, and this cluster has one program of clients.
    const ofClients =
      /^(reconnects|restarts|joins|leaves-and-returns|is-away|is-silently-offline|holds-a-message|stops-reading)$/;
    const missing = wanted.filter((kind) => !pairs.has(kind) && !kind.split('+').every((name) => ofClients.test(name)));
    expect([wanted.length > 300, missing]).toEqual([true, []]);
  });

  it('begins with the smoke tests', () => {
    const { entries } = usual.plan;
    const smokeSize = entries.filter(({ stage }) => stage === 'smoke').length;
    expect(entries.slice(0, smokeSize).every(({ stage }) => stage === 'smoke')).toBe(true);
  });

  it('injects each kind of fault into each program before it returns to a fault class', () => {
    const smoke = usual.plan.smokeEntries.filter(({ job, row }) => job > 0 && row !== 'pairs');
    const isOfEarlierRun = ({ job, faults }: (typeof smoke)[number]) =>
      faults.length > 0 && smoke.some((other) => other.job < job && other.faults.join() === faults.join());
    const firstRound = smoke.slice(0, smoke.findIndex(isOfEarlierRun));
    const cellsOf = (entries: typeof smoke) =>
      new Set(entries.flatMap(({ row, program, faults }) => (faults.length > 0 && program ? `${row} ${program}` : [])));
    expect(cellsOf(firstRound)).toEqual(cellsOf(smoke));
  });

  it('takes all unsynced data at the first power loss of each smoke run', () => {
    const runs = usual.plan.groups.slice(0, usual.plan.smokeJobCount + 2).map(usual.scenarioOf);
    const firsts = runs.flatMap((run) => faultsOf(run).find((rule) => rule.verb === 'power-loss') ?? []);
    expect(firsts.length).toBeGreaterThan(2);
    expect(new Set(firsts.map(({ loses }) => loses))).toEqual(new Set(['all']));
  });

  it('sends no message before a fault at the start', () => {
    const groups = usual.plan.groups.filter((names) => names.some((name) => name.includes('-at-the-start')));
    for (const names of groups) expect(names.findLastIndex((name) => name.includes('-at-the-start'))).toBe(0);
    const [test] = usual.scenarioOf(['crashes-at-the-start/all-servers']).tests;
    expect(test?.phases[0]).toMatchObject({ operations: [], faults: [{ verb: 'crash' }] });
  });

  it('has a cold start of all clients for each back end, if they may restart', () => {
    const coldStartsOf = ({ plan }: typeof usual) =>
      plan.smokeEntries.map(({ name }) => name).filter((name) => name.includes('cold-start'));
    expect(coldStartsOf(usual)).toEqual(['is-down-in-a-cold-start/db/quiet']);
    const crashed = faultsOf(usual.scenarioOf(coldStartsOf(usual))).flatMap((rule) =>
      rule.verb === 'crash' ? namesIn(rule.target) : [],
    );
    expect(crashed).toEqual(['c3', 'c1', 'c2', 'db1', 'db2', 'db3']);
    expect(coldStartsOf(chaosWith({ chaos: ['disconnects', 'deploys', 'network'] }))).toEqual([]);
  });

  it('has each condition and each event in its smoke tests, except the delays that the races replace', () => {
    const basic = priorities.filter(({ smoke }) => smoke === 'each-program');
    const names = basic.map(({ kind }) => kind.replace('-when-idle', ''));
    const others = [...conditions, ...events].map(({ name }) => name).filter((name) => !names.includes(name));
    expect(others).toEqual(['disk-stalls', 'has-slow-links', 'is-slow']);
  });

  it('has long runs in its smoke tests, unless the final reads cover only the newest messages', () => {
    const longestOf = ({ groups }: typeof usual.plan) => Math.max(...groups.map(({ length }) => length));
    expect(longestOf(usual.plan)).toBeGreaterThan(8);
    expect(longestOf(chaosWith({ guarantees: { history: 100 } }).plan)).toBe(8);
  });

  it('takes no misspelt kind', () => {
    expectTypeOf<'crashes-when-idle+changes'>().toExtend<Priority['kind']>();
    type Misspelt = 'crashs' | 'crashes-when-idel' | 'is-dwon+crashes';
    expectTypeOf<Extract<Misspelt, Priority['kind']>>().toBeNever();
  });

  it('lets tests share a run only if they inject the same fault classes', () => {
    for (const names of usual.groups.slice(usual.plan.profilingGroups.length)) {
      const scenario = usual.scenarioOf(names);
      const sets = scenario.tests.map((test) => new Set(classesIn({ ...scenario, tests: [test] })));
      for (const set of sets) expect(set, names.join()).toEqual(sets[0]);
    }
  });

  it('gives commands in the run of deploys, and first, since an earlier fault would exempt an exit', () => {
    const { select } = chaosWith({ chaos: ['deploys'] }, { commands: { compact: 'request' } });
    const { groups } = select('line-breaks', 'is-deployed/db', 'runs-commands/db1');
    expect(groups.slice(-2)).toEqual([['line-breaks'], ['runs-commands/db1', 'is-deployed/db']]);
  });

  it('ends by default after the smoke tests and about five minutes, and a dear system gets less', () => {
    const prepared = prepareScenario(cluster, {});
    const [cheap, dear, dearest] = [400, 4_000, 400_000].map((eventCostUs) => {
      const { entries, defaultJobCount } = chaosOf(prepared).plan({ ...clusterProfile, eventCostUs });
      return entries.filter(({ job }) => job < defaultJobCount);
    });
    expect(cheap!.reduce((sum, { costUs }) => sum + costUs, 0) / 60e6).toBeCloseTo(4.5, 0);
    expect(dear!.length).toBeLessThan(cheap!.length);
    expect(new Set(dearest!.map(({ stage }) => stage))).toEqual(new Set(['smoke']));
    expect(dearest!.length).toBe(usual.plan.entries.filter(({ stage }) => stage === 'smoke').length);
  });

  it('goes straight to random runs, or ends with a selection', () => {
    expect(usual.select('random').jobAt(1)).toEqual({ randomRun: 0 });
    expect([usual.select('random').jobCount, usual.select('line-breaks').jobCount]).toEqual([Infinity, 2]);
  });

  it.each([
    ['is-down', ['is-down/db1']],
    ['is-down+crashes', ['is-down/db1+crashes/db2']],
    ['is-down/db2+crashes', []],
    ['pairs', ['is-down/db1+crashes/db2']],
  ])('takes %s to mean %j', (given, names) => {
    const entries = [
      { name: 'is-down/db1', stage: 'smoke' },
      { name: 'is-down-when-idle/db1', stage: 'steps' },
      { name: 'is-down/db1+crashes/db2', stage: 'pairs' },
    ] as const;
    expect(entries.filter((entry) => isMeant(entry, given)).map(({ name }) => name)).toEqual(names);
  });

  it('has two rooms, and a client outside the second that only reads, once the service has kept rooms apart', () => {
    const scenario = usual.scenarioOf(['crashes/db1']);
    expect(scenario.topology.rooms.map(({ members }) => members)).toEqual([
      [1, 2, 3],
      [1, 2],
    ]);
    expect(new Set(broadcastsIn(scenario).map(({ node, room }) => `${node} ${room}`))).toEqual(
      new Set(['c1 general', 'c2 general', 'c1 random']),
    );
    const prepared = prepareScenario(cluster, {});
    const plan = chaosOf(prepared).plan({ ...clusterProfile, keepsRoomsApart: false });
    expect(plan.caseOf(['crashes/db1'], '1').topology.rooms).toHaveLength(1);
  });

  it('asks no client to send while it may be outside the room', () => {
    const { scenarioOf } = chaosWith({ topology: { clients: 2 } });
    const scenario = scenarioOf(['single-messages', 'leaves-and-returns/client']);
    const own = scenario.tests[1]!.phases.flatMap(({ operations }) => operations);
    expect(own.filter(({ node }) => node === 'c2').map(({ operation }) => operation.kind)).toEqual(['leave', 'join']);
  });

  it('has further users only in the tests with virtual users, and as writers', () => {
    const { clients } = usualRuns[0]!.topology;
    const clientsIn = (name: string) => virtualUsers.scenarioOf([name]).topology.clients;
    const names = ['crashes/db1', 'crashes-with-many-writers/db1', 'crashes-in-a-crowd/db', 'a-crowd-is-present'];
    expect(names.map(clientsIn)).toEqual([clients, 48, 500, 500]);
    expect(virtualUsers.randomRuns(3).map(({ topology }) => topology.clients)).toEqual([clients, clients, clients]);
  });

  it('checks in its smoke tests that virtual users return after a storm', () => {
    const smoke = virtualUsers.plan.entries.filter(({ stage }) => stage === 'smoke').map(({ name }) => name);
    expect(smoke.filter((name) => name.includes('-in-a-crowd')).sort()).toEqual(['reconnects-in-a-crowd/all-clients']);
  });

  it('keeps the users that the scenario names', () => {
    const { plan, scenarioOf } = withUsers({ network: { regions: { eu: { nodes: ['c9..c20'] } } } });
    expect(scenarioOf(plan.groups[0]!).topology.clients).toBe(20);
  });

  it('has each name once', () => {
    expect(new Set(usual.plan.groups.flat()).size).toBe(usual.plan.entries.length);
  });

  it('loses no server for good, and upgrades none, unless the scenario claims that', () => {
    expect(JSON.stringify(usualRuns.map(faultsOf))).not.toMatch(/"never"|"upgrade"/);
  });

  it('repeats each run from the names of its tests', () => {
    const { groups, profilingGroups } = usual.plan;
    for (const names of groups.slice(profilingGroups.length, 60))
      expect(usual.select(...names).groups.slice(profilingGroups.length)).toEqual([names]);
  });

  it('cuts off the leader of a cluster in its first run with network faults', () => {
    const names = usual.groups.find((group) => classesIn(usual.scenarioOf(group)).includes('network'));
    expect(names).toContainEqual(expect.stringMatching(/^is-split-off\/db$/));
  });

  it('sends hostile texts, bursts in one tick, long backlogs and megabytes', () => {
    const broadcasts = usual.groups.map(usual.scenarioOf).flatMap(broadcastsIn);
    expect(broadcasts.map(({ alphabet }) => alphabet)).toEqual(expect.arrayContaining(['unicode', 'multiline']));
    expect(broadcasts.some(({ count = 1, everyUs, everyTrips }) => count > 10 && !everyUs && !everyTrips)).toBe(true);
    expect(Math.max(...broadcasts.map(({ count = 1 }) => count))).toBeGreaterThan(500);
    expect(Math.max(...broadcasts.map(({ sizeBytes = 0 }) => sizeBytes))).toBeGreaterThan(2_000_000);
  });

  it('keeps its scripts if costs change a little', () => {
    const { events } = clusterProfile;
    const dearer = { message: events.message + 2, restart: 2 * events.restart, idleSecond: events.idleSecond + 1 };
    const plan = chaosOf(prepareScenario(cluster, {})).plan({
      ...clusterProfile,
      events: dearer,
    });
    for (const { name } of usual.plan.entries.filter(({ stage }) => stage === 'smoke'))
      expect(plan.caseOf([name], '1'), name).toEqual(usual.plan.caseOf([name], '1'));
  });
});

describe('the plan and the random runs', () => {
  it.each([[[]], [['disconnects', 'power-loss']], [['network', 'clocks']], [['crashes', 'deploys', 'disk-errors']]])(
    'have faults of the classes %j, and of no others',
    (chaos) => {
      expect(new Set(chaosWith({ chaos }).all().flatMap(classesIn))).toEqual(new Set(chaos));
    },
  );

  it('hold steps in the random runs, except in that of seed 1', () => {
    const [first, ...others] = chaosWith()
      .randomRuns()
      .map((scenario) => faultsOf(scenario).some(({ verb }) => verb === 'hold'));
    expect([first, others.includes(true)]).toEqual([false, true]);
  });

  it('spare a reliable program', () => {
    // A fault may wait for an event that involves the program.
    const targetsIn = (rule: Scenario['faults'][number]) => targetsOf(rule).filter(([, [key]]) => key !== 'after');
    const hitsDb = (all: Scenario[]) =>
      JSON.stringify(
        all
          .flatMap(faultsOf)
          .filter(({ verb }) => verb !== 'hold')
          .flatMap(targetsIn),
      ).includes('db');
    expect([hitsDb(usualRuns), hitsDb(chaosWith({}, { reliable: true }).all())]).toEqual([true, false]);
  });

  it('have long outages and clock steps of days, unless the scenario limits them', () => {
    expect(largestIn(usualRuns).outageUs).toBeGreaterThan(600e6);
    expect(largestIn(usualRuns).stepUs).toBeGreaterThan(86_400e6);
    const limited = chaosWith({ limits: { absence: '50ms', 'clock-step': '3s' } });
    expect(largestIn(limited.all())).toEqual({ outageUs: 50_000, stepUs: 3e6 });
  });

  it('end within a short limit of virtual time', () => {
    const lastUsOf = ({ phases }: TestPlan) =>
      Math.max(0, ...phases.flatMap(({ operations }) => operations.map(({ atUs }) => atUs)));
    for (const { tests, limits } of chaosWith({ limits: { virtual: '30s' } }).all()) {
      expect(limits.virtualUs).toBe(30e6);
      expect(tests.map(lastUsOf).reduce((sum, us) => sum + us, 0)).toBeLessThanOrEqual(15e6);
    }
  });

  it('name the smoke tests that a limit leaves out, and have room for them after a shorter absence', () => {
    const leftOutBy = (limits: object) => chaosWith({ limits }).plan.smokeBeyondLimits;
    expect(leftOutBy({ virtual: '1m' })).toContain('is-away/client');
    expect([leftOutBy({}), leftOutBy({ virtual: '5m', absence: '2s' })]).toEqual([[], []]);
  });

  it('try a small stated size, of which no message may be rejected', () => {
    const { plan, scenarioOf } = chaosWith({ workload: { size: '16B..200B' } });
    expect(plan.profilingGroups.flat()).toContain('large-messages');
    const mayGoOn = ({ tests }: Scenario) =>
      tests.flatMap(({ phases }) => phases).some(({ patienceUs }) => patienceUs !== undefined);
    expect([scenarioOf, usual.scenarioOf].map((each) => mayGoOn(each(['large-messages'])))).toEqual([false, true]);
  });

  it('leave out what the limits make void', () => {
    const { plan, all } = chaosWith({ workload: { size: '1B..7B' }, limits: { 'clock-step': '0s', absence: '1ms' } });
    expect(plan.entries.map(({ name }) => name).join()).not.toMatch(/clock-|line-breaks|hard-texts/);
    expect(all().length).toBeGreaterThan(0);
    expect(() => chaosWith({ limits: { absence: '0s' } })).toThrow('expected at least 1ms');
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

  it('cost a small share of a search each', () => {
    const countIn = (scenario: Scenario) => broadcastsIn(scenario).reduce((sum, { count = 1 }) => sum + count, 0);
    expect(Math.max(...scenarios.map(countIn)) * clusterProfile.events.message).toBeLessThanOrEqual(7_500);
  });

  it('begin without faults, and later overlap faults of several classes', () => {
    expect(classesIn(scenarios[0]!)).toEqual([]);
    const overlaps = (scenario: Scenario) =>
      scenario.tests.some(({ name, phases }) => {
        const faults = phases.flatMap((phase) => phase.faults);
        return name.includes(' + ') && new Set(faults.map(({ verb }) => classOfFault(verb))).size > 1;
      });
    expect(scenarios.some(overlaps)).toBe(true);
  });
});

describe('a plan with pages', () => {
  const smokeTestsOf = ({ entries }: typeof pages.plan) => entries.filter(({ stage }) => stage === 'smoke');
  const countSentBy = (scenario: Scenario, node: string) =>
    broadcastsIn(scenario)
      .filter((each) => each.node === node)
      .reduce((sum, { count = 1 }) => sum + count, 0);

  it('begins with the generators of pages, also while the page is offline', () => {
    const names = smokeTestsOf(pages.plan).flatMap(({ name, job }) => (job === 1 ? name : []));
    expect(names).toContain('reloads/client');
    expect(smokeTestsOf(pages.plan).map(({ name }) => name)).toContain('is-away/client+reloads/client');
    expect(pages.plan.entries.some(({ name }) => isMeant({ name, stage: 'pairs' }, 'tab-is-hidden+reloads'))).toBe(
      false,
    );
    for (const { name } of smokeTestsOf(pages.plan))
      expect(broadcastsIn(pages.scenarioOf([name])), name).not.toEqual([]);
  });

  it('has short series, except for a backlog', () => {
    expect(countSentBy(usual.scenarioOf(['all-send-at-once']), 'c1')).toBeGreaterThan(50);
    expect(countSentBy(pages.scenarioOf(['all-send-at-once']), 'c1')).toBeLessThan(25);
    expect(countSentBy(pages.scenarioOf(['is-away-with-a-backlog/client']), 'c1')).toBeGreaterThan(50);
  });

  it('leaves the bulk to a plain client', () => {
    const { client } = cluster.programs;
    const programs = { db: cluster.programs.db, client: { ...client, count: 2 }, bot: { ...client, count: 1 } };
    const prepared = prepareScenario({ ...cluster, programs }, {});
    const [page1, page2, bot] = prepared.scenario.programs!.flatMap(({ clients }) => clients);
    const [like] = clusterProfile.nodes.filter(({ isClient }) => isClient);
    const nodes = [
      ...clusterProfile.nodes.filter(({ isClient }) => !isClient),
      ...[page1!, page2!].map((name) => ({ ...like!, name, requests: ['broadcast', 'tab'] })),
      { ...like!, name: bot!, program: 'bot' },
    ];
    const plan = chaosOf(prepared).plan({ ...clusterProfile, nodes, keepsRoomsApart: false });
    const scenario = scenarioOfRun({ system: prepared, case: plan.caseOf(['is-away-with-a-backlog/client'], '1') });
    expect(countSentBy(scenario, page1!)).toBeLessThan(10);
    expect(countSentBy(scenario, bot!)).toBeGreaterThan(50);
  });
});

it('a failure file keeps the marks of a load', () => {
  const [test] = usual.plan.caseOf(['all-send-at-once'], '1').tests;
  const read = testSchema.parse(JSON.parse(JSON.stringify(printTest(test!))));
  const series = read.phases
    .flatMap(({ operations }) => operations)
    .filter(({ operation }) => 'isUnderLoad' in operation);
  expect(series.length).toBeGreaterThan(1);
});

it('an unstated size gets a run of its own', () => {
  const triesSizes = (name: string) => /^(large|huge)-messages/.test(name);
  const groups = usual.plan.groups.filter((names) => names.some(triesSizes));
  expect(groups).toContainEqual(['large-messages']);
  expect(groups.filter(({ length }) => length > 1)).toEqual([]);
});

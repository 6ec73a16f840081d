/** The tiles and the chart of a page. Both come from the counters of the first run. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { prepareScenario } from '../../../../src/api/inputs.ts';
import type { Operation } from '../../../../src/contract/index.ts';
import { gapLines } from '../../../../src/report/checked-lines.ts';
import { bandText, chartOf } from '../../../../src/report/pictures/chart.ts';
import { overviewOf } from '../../../../src/report/pictures/overview.ts';
import { tilesOfLog } from '../../../../src/report/tiles.ts';
import { faultBandsOf } from '../../../../src/run/counters/fault-bands.ts';
import { runCase, traceOf } from '../../../../src/run/index.ts';
import { checkHistory } from '../../../../src/run/logs/check.ts';
import { Recording } from '../../../../src/run/logs/recording.ts';
import { parseClaims } from '../../../../src/scenario/claims.ts';
import { caseOfSeed } from '../../../../src/search/load/generated.ts';
import { countersOf } from '../../../../src/search/totals/of-run.ts';
import { broadcastOf, isObservation } from '../../../../src/simulator/index.ts';
import { findingOf } from '../../../support/exploration-results.ts';
import { violationOf } from '../../../support/results.ts';
import { run } from '../../../support/run.ts';
import { tuttiIn } from '../../../support/scenario-folder.ts';
import { temporaryFolder } from '../../../support/temporary-folder.ts';

const scenario = `protocol: channel-servers
topology: { tiers: { web: 1, channel: 2 }, gateways: 2, clients: 4, rooms: 1, capacity: { gateway: 1000 } }
deadlines: { delivery: 2s }
workload: { broadcasts: 20, every: 100ms }
faults:
  - { at: 500ms, crash: cs1, restart: never }
  - { at: 1s, power-loss: db, restart: 300ms }
`;

function overviewWith(...set: string[]) {
  const prepared = prepareScenario(join(temporaryFolder({ 'chat.yaml': scenario }), 'chat.yaml'), { set });
  const result = run({ system: prepared, case: caseOfSeed(prepared, '1') });
  return overviewOf(result, countersOf(result));
}

describe('the chart', () => {
  it('has a band for each fault, and none for a lost packet', () => {
    expect(overviewWith('network.loss=5%').chart?.faults).toEqual([
      { name: 'crash', nodes: ['cs1'], nodeCount: 1, startUs: 500_000, endUs: null },
      { name: 'power-loss', nodes: ['db'], nodeCount: 1, startUs: 1_000_000, endUs: 1_300_000 },
    ]);
  });

  it.each([
    ['{ at: 300ms, slow: db, for: 500ms }, { at: 600ms, disk-stall: db, for: 1s }', [800_000, 1_600_000]],
    ['{ at: 300ms, slow: c1, for: 2s }, { at: 600ms, crash: c1, restart: 1s }', [600_000, 1_600_000]],
    ['{ at: 300ms, disconnect: c1, for: 500ms }, { at: 600ms, slow: c1, for: 1s }', [800_000, 1_600_000]],
  ])('gives overlapping faults of one node their own ends: %s', (faults, endsUs) => {
    expect(overviewWith(`faults=[${faults}]`).chart?.faults.map(({ endUs }) => endUs)).toEqual(endsUs);
  });

  it.each([
    ['isolate: cs2', ['cs2']],
    ['isolate: gw1', ['gw1']],
    ['isolate: [c1, db]', ['c1', 'db']],
    ['from: gateways, to: c3', ['c3']],
    ['between: [cs1, db]', ['cs1', 'db']],
  ])('names only the smaller side of the partition { %s }', (cut, nodes) => {
    const bands = overviewWith(`faults=[{ at: 300ms, partition: { ${cut} }, for: 200ms }]`).chart?.faults;
    expect(bands).toMatchObject([{ name: 'partition', nodeCount: nodes.length, startUs: 300_000, endUs: 500_000 }]);
    expect(bands?.[0]?.nodes.toSorted()).toEqual(nodes);
  });

  it('gives faults that begin together their own ends', () => {
    const faults = '{ at: 300ms, crash: db, restart: 350ms }, { at: 300ms, crash: cs2, restart: 351ms }';
    expect(overviewWith(`faults=[${faults}]`).chart?.faults).toMatchObject([
      { nodes: ['db'], endUs: 650_000 },
      { nodes: ['cs2'], endUs: 651_000 },
    ]);
  });

  it("has no band for a user's leave, which is no fault", () => {
    const prepared = prepareScenario(join(temporaryFolder({ 'chat.yaml': scenario }), 'chat.yaml'), {
      set: ['faults=[]'],
    });
    const bandsOf = (operation: Operation) => {
      const operations = [
        { isRecorded: true, atUs: 300_000, node: 'c1', operation },
        { isRecorded: true, atUs: 800_000, node: 'c1', operation: { kind: 'connect' } },
      ] as const;
      return run({ system: prepared, case: { ...caseOfSeed(prepared, '1'), operations } }).series?.faults;
    };
    expect(bandsOf({ kind: 'disconnect' })).toMatchObject([{ name: 'disconnect', endUs: 800_000 }]);
    expect(bandsOf({ kind: 'disconnect', isVoluntary: true })).toEqual([]);
  });

  it('names the faults, the deadline, and the load of each tier in its unit', () => {
    const { text } = chartOf(overviewWith().chart!, 760);
    expect(text).toMatch(/>crash of cs1, until the end<.*>power loss of db</s);
    expect(text).toContain('deadline without faults: 2s');
    expect(text).toMatch(/channel ×2<.*\n.*peak [\d.]+\/s[\s\S]*gateway ×2<.*\n.*peak [\d.]+% busy/);
    expect(text).not.toMatch(/NaN|Infinity/);
  });

  it('begins at the workload if that starts late', () => {
    const { chart } = overviewWith('workload.from=70s', 'faults=[]');
    const ticks = Array.from(chartOf(chart!, 760).text.matchAll(/"middle"[^>]*>([\d.]+)s</g), ([, tick]) =>
      Number(tick),
    );
    expect(ticks.length).toBeGreaterThan(2);
    expect(new Set(ticks).size).toBe(ticks.length);
    expect(Math.min(...ticks)).toBeGreaterThan(60);
  });

  it('marks each time in which it has counted no load', () => {
    const { load, endUs } = overviewWith().chart!;
    const isMarked = (atUs: number) => load.unmeasured.some((each) => each.startUs <= atUs && atUs <= each.endUs);
    // The clients send heartbeats all the time.
    const { values } = load.tiers.find(({ name }) => name === 'client')!;
    const lastLoadUs = (values.findLastIndex((count) => count > 0) + 1) * load.stepUs;
    expect([1_500_000, lastLoadUs, endUs].map(isMarked)).toEqual([false, true, true]);
    const { text } = chartOf(overviewWith().chart!, 360);
    expect(text.match(/class="unmeasured"/g)).toHaveLength(load.unmeasured.length * load.tiers.length);
    expect(text).toContain('load not measured');
  });

  it('tells the times of late faults apart', () => {
    const faults = ['120.2s', '120.4s', '120.6s'].map((at) => `{ at: ${at}, crash: c1, restart: 10ms }`);
    const chart = overviewWith('workload.from=120s', `faults=[${faults}]`).chart!;
    expect(chart.faults.map((band) => /^At (\S+):/.exec(bandText(band))?.[1])).toEqual([
      '120.200s',
      '120.400s',
      '120.600s',
    ]);
    const sendTimes = chartOf(chart, 760).text.match(/sent from \S+/g)!;
    expect(new Set(sendTimes).size).toBe(chart.latency.points.length);
  });

  it('says so if nothing was delivered', () => {
    const { text } = chartOf(overviewWith('workload.broadcasts=0').chart!, 360);
    expect(text).toContain('No message of the workload was delivered.');
    expect(text).not.toMatch(/NaN|Infinity/);
  });

  it('has one band for the disconnects of a whole room', () => {
    const periods = Array.from({ length: 100_000 }, (_, nth) => ({
      name: 'disconnect',
      node: `c${nth + 1}`,
      startUs: nth,
      endUs: 1_000_000 + nth,
    }));
    expect(faultBandsOf(periods, 60_000_000)).toEqual([
      {
        name: 'disconnect',
        nodes: ['c1', 'c2', 'c3'],
        nodeCount: 100_000,
        startUs: 0,
        endUs: 1_099_999,
        isMerged: true,
      },
    ]);
  });
});

it('counts each message that a power loss has delayed beyond the deadline, from its send', () => {
  const set = ['deadlines.delivery=500ms', 'faults=[{ at: 500ms, power-loss: replicas, restart: 1s }]'];
  const prepared = prepareScenario('protocol: raft-chat\nworkload: { broadcasts: 20, every: 100ms }', { set });
  const { result, details } = runCase({ system: prepared, case: caseOfSeed(prepared, '1'), keepsTrace: true });
  const { entries } = traceOf(details);
  const sentUs = new Map(entries.map((entry) => [broadcastOf(entry)?.message.id, entry.atUs]));
  const late = entries
    .filter((entry) => isObservation(entry, 'delivered'))
    .filter(({ atUs, detail: [, , { id }] }) => atUs - sentUs.get(id)! > 500_000);
  const count = new Set(late.map(({ detail: [, , { id }] }) => id)).size;
  expect(count).toBeGreaterThan(5);
  expect(result.counts.exempted).toEqual([{ kind: 'late', reason: 'delayed', count }]);
});

describe('the tile of the deadline', () => {
  it.each([
    [[], 'holds'],
    [['deadlines={}'], 'unclaimed'],
    [['faults=[]', 'deadlines.delivery=1ms'], 'violated'],
  ])('with %j is %s', (set, status) => {
    expect(overviewWith(...set).tiles.at(-1)).toMatchObject({ name: 'on time', status });
  });

  it('is called liveness for a finding in a scenario without a deadline', () => {
    const prepared = prepareScenario('protocol: raft-chat\nworkload: { broadcasts: 1 }', { set: ['deadlines={}'] });
    const result = run({ system: prepared, case: caseOfSeed(prepared, '1') });
    const violation = violationOf('liveness/send-failed', 'c1 fails to send c1-1');
    const finding = { ...violation, key: { name: 'send-failed' }, faults: [], test: null, waiver: null } as const;
    const { tiles } = overviewOf({ ...result, findings: [finding] }, countersOf(result));
    expect(tiles.at(-1)).toMatchObject({ name: 'liveness', status: 'violated', text: 'a send fails' });
  });
});

describe('a line under Gaps', () => {
  const prepared = prepareScenario('protocol: raft-chat\ndeadlines: { delivery: 5s }\nworkload: { broadcasts: 5 }', {});
  const exempt = (kind: string, reason: string) => ({ checked: { exempted: { [reason]: { [kind]: 1 } } } });

  it.each<[{ checked?: object; finalReads?: object }, string[]]>([
    [{ checked: { reliableNodes: ['db'] } }, ['persisted']],
    [{ finalReads: { uncheckedHistory: 1 } }, ['persisted']],
    [{ finalReads: { instancesNotRead: ['app2'] } }, ['persisted']],
    [{ finalReads: { crashedServers: 0, couldCrashServers: 1 } }, ['persisted']],
    [{ checked: { saturatedGroups: ['gateway'] } }, ['on time']],
    [exempt('duplicated', 'handler-error'), ['exactly-once']],
    [exempt('lost', 'outside-model'), ['all-or-nothing', 'persisted']],
    [exempt('lost', 'unacknowledged'), []],
  ])('about %j takes the green from %j', (change, names) => {
    const result = run({ system: prepared, case: caseOfSeed(prepared, '1') });
    const whole = countersOf(result);
    const checked = { ...whole.checked, ...change.checked };
    const counters = { ...whole, checked, finalReads: { ...whole.finalReads, ...change.finalReads } };
    expect(gapLines(counters)).toHaveLength(1);
    const others = overviewOf(result, counters).tiles.filter(({ status }) => status !== 'holds');
    expect(others).toEqual(names.map((name) => ({ name, status: 'unchecked', text: 'checked only in part' })));
  });
});

it('a work queue claims that each job reaches one worker', () => {
  const lines = [
    { event: 'broadcast', node: 'a', message: 'm1', body: 'm1' },
    { event: 'acknowledged', node: 'a', message: 'm1' },
    { event: 'delivered', node: 'b', message: 'm1', body: 'm1' },
  ];
  const recording = new Recording();
  recording.read(
    'jobs.jsonl',
    lines.map((line) => JSON.stringify(line)),
  );
  const checked = checkHistory(recording, parseClaims(['guarantees.to=one']));
  expect(tilesOfLog({ ...checked, partlyChecked: [] })[2]).toMatchObject({
    status: 'weaker',
    text: expect.stringContaining('only for one worker'),
  });
});

it("a tile that another tile's finding violates says how", () => {
  const checked = checkHistory(new Recording(), parseClaims([]));
  const findings = [{ ...findingOf('not-durable'), nodeNames: [], remedy: null, at: null, lines: [] }];
  const [ordered] = tilesOfLog({ ...checked, findings, failedChecks: ['total-order'] });
  expect(ordered).toMatchObject({ status: 'violated', text: 'messages are out of order' });
});

describe('without a finding', () => {
  it('--svg draws the chart, and a page has no diagram', async () => {
    const folder = temporaryFolder({ 'chat.yaml': scenario });
    await tuttiIn(folder, ['replay', 'chat.yaml', '--svg', 'run.svg', '--html', 'run.html']);
    await tuttiIn(folder, ['run', 'chat.yaml', '--reporter', 'html']);
    expect(readFileSync(join(folder, 'run.svg'), 'utf8')).toMatch(/^<svg [^>]*class="chart"/);
    for (const file of ['run.html', 'failures/report.html']) {
      const page = readFileSync(join(folder, file), 'utf8');
      expect(page).toMatch(/<li class="holds" aria-label="persisted".*power loss of db/s);
      expect(page).not.toContain('data-diagram="');
    }
  });

  it('the chart of a log begins at its first line', async () => {
    const lines = [
      { time: 1_800_000_000_000, event: 'broadcast', node: 'a', message: 'm1' },
      { time: 1_800_000_000_010, event: 'fault', scope: 'server', node: 'db', name: 'failover' },
      { time: 1_800_000_000_030, event: 'recovered', scope: 'server', node: 'db' },
      { time: 1_800_000_000_040, event: 'delivered', node: 'a', message: 'm1' },
      { time: 1_800_000_000_040, event: 'delivered', node: 'b', message: 'm1' },
    ];
    const folder = temporaryFolder({ 'chat.jsonl': lines.map((line) => `${JSON.stringify(line)}\n`).join('') });
    await tuttiIn(folder, ['check', 'chat.jsonl', '--html', 'log.html']);
    const page = readFileSync(join(folder, 'log.html'), 'utf8');
    expect(page).toContain('The slowest delivery took 40ms. At 08:00:00.010Z: failover of db, for 20ms');
    expect(page).not.toContain('<li class="holds"');
  });
});

describe('the page of a log', () => {
  async function pageOfLog(lines: readonly object[], ...options: string[]) {
    const folder = temporaryFolder({ 'chat.jsonl': lines.map((line) => `${JSON.stringify(line)}\n`).join('') });
    await tuttiIn(folder, ['check', 'chat.jsonl', '--html', 'log.html', ...options]);
    return readFileSync(join(folder, 'log.html'), 'utf8');
  }

  const deliveries = (message: string, time: number) =>
    ['a', 'b'].map((node) => ({ time, event: 'delivered', node, message, body: message }));

  it.each([
    [1_800_000_000_000, '08:00:02.000Z', /^08:00:0\d(\.\d+)?Z$/],
    [70_000, '72.000s', /^7\d(\.\d+)?s$/],
  ])('has the times of a log that begins at %i', async (start, sendTime, tick) => {
    const lines = ['m1', 'm2', 'm3'].flatMap((message, nth) => {
      const time = start + 2_000 * nth;
      const sent = [
        { time, event: 'broadcast', node: 'a', message },
        { time: time + 5, event: 'acknowledged', node: 'a', message },
      ];
      return [...sent, ...deliveries(message, time + 10).slice(0, message === 'm2' ? 1 : 2)];
    });
    const page = await pageOfLog(lines);
    expect(page).toContain(`<time>${sendTime}</time> <b></b> <span>a sends m2`);
    expect(page).toContain('class="noticed"');
    const ticks = Array.from(page.matchAll(/text-anchor="middle"[^>]*>([^<]+)</g), ([, label]) => label);
    expect(ticks.length).toBeGreaterThan(5);
    for (const label of ticks) expect(label).toMatch(tick);
  });

  it('shows no latency for a message without a broadcast', async () => {
    expect(await pageOfLog(deliveries('m0', 1))).not.toContain('A chart of the run');
    const sent = { time: 2, event: 'broadcast', node: 'a', message: 'm1' };
    const page = await pageOfLog([...deliveries('m0', 1), sent, ...deliveries('m1', 42)], '--unfinished');
    expect(page).toContain('2 deliveries; half within 40ms');
    expect(page).not.toContain('half within 0');
  });

  it.each([
    [[{ event: 'broadcast', node: 'a', message: 'm1' }], 'the lines of chat.jsonl have no `time`'],
    [deliveries('m1', 1), 'no delivery has a later time'],
  ])('says why it has no chart', async (lines, reason) => {
    expect(await pageOfLog(lines)).toContain(`There is no chart, because ${reason}`);
  });

  it('does not say that a delivery has met the deadline if a fault has delayed it', async () => {
    const lines = [
      { time: 0, event: 'broadcast', node: 'a', message: 'm1', body: 'm1' },
      { time: 1, event: 'fault', scope: 'server', node: 'db' },
      { time: 9000, event: 'recovered', scope: 'server', node: 'db' },
      { time: 9001, event: 'acknowledged', node: 'a', message: 'm1' },
      ...deliveries('m1', 9001),
    ];
    const page = await pageOfLog(lines, '--set', 'deadlines.delivery=1s');
    expect(page).toContain('<b>on time</b>within 1s, unless a fault delays it');
  });
});

describe('after an error in the input', () => {
  const reports = ['failures/report.html', 'failures/report.json', 'failures/junit.xml'];
  const log = ['broadcast', 'delivered'].map((event) => JSON.stringify({ event, node: 'a', message: 'm1' })).join('\n');

  it.each([
    ['run chat.yaml -r html,json,junit', reports],
    ['explore chat.yaml --seeds 1 -w 0 -r html,json,junit', reports],
    ['explore chat.yaml --seeds 1 -w 0 --shard 1/2', ['failures/report-1-of-2.json']],
    ['replay chat.yaml --html run.html', ['run.html']],
    ['check chat.jsonl --html log.html', ['log.html']],
  ])('no report of an earlier %s stays', async (command, files) => {
    const inputs = { 'chat.yaml': scenario, 'chat.jsonl': log };
    const folder = temporaryFolder(inputs);
    const existing = () => files.filter((file) => existsSync(join(folder, file)));
    await tuttiIn(folder, command.split(' '));
    expect(existing()).toEqual(files);
    for (const file of Object.keys(inputs)) writeFileSync(join(folder, file), 'wrong: true\n');
    expect((await tuttiIn(folder, command.split(' '))).code).toBe(2);
    expect(existing()).toEqual([]);
  });

  it("a user's file with the name of a report stays", async () => {
    const folder = temporaryFolder({ 'report.json': '{ "wrong": true }', 'report.html': '<!doctype html>\n<p>Mine' });
    expect((await tuttiIn(folder, ['run', 'report.json', '-r', 'html,json', '-o', '.'])).code).toBe(2);
    expect(['report.json', 'report.html'].map((file) => existsSync(join(folder, file)))).toEqual([true, true]);
  });
});

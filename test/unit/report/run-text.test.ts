import { stripVTControlCharacters } from 'node:util';
import { describe, expect, it } from 'vitest';
import { shellQuoted } from '../../../src/report/command.ts';
import { colorsAt, runText } from '../../../src/report/index.ts';
import { passText } from '../../../src/report/run-text.ts';
import { type ScenarioTextOptions, scenariosSummary, scenariosText } from '../../../src/report/scenario-text.ts';
import type { RunResult, SelfCheck } from '../../../src/run/index.ts';
import type { ScenarioReport } from '../../../src/search/report.ts';
import { addCounters } from '../../../src/search/totals/counters.ts';
import { countersOf, countersOfRepetition } from '../../../src/search/totals/of-run.ts';
import { reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';
import { resultWith, scenarioWith, stuckFor, violationOf, withoutDeliveries } from '../../support/results.ts';

const passed = scenarioWith({ kind: 'passed' });
const caught = scenarioWith({ kind: 'violated', names: ['exactly-once', 'ordered'] });

const violation = resultWith({
  seed: '7',
  mutant: 'new-id-on-resend',
  findings: [
    violationOf('exactly-once/twice-at-client'),
    violationOf('ordered/gap', 'c7 jumped from 41 to 43'),
    { ...violationOf('ordered/gap', 'c9 jumped from 41 to 43'), test: 'crashes/db' },
  ],
});

const timeline = [
  { atUs: 1_204_310, event: 8_090, text: 'c3 is asked to broadcast c3-17 in general', mark: undefined },
  { atUs: 1_206_000, event: 8_101, text: 's1 loses power', mark: 'fault' },
  { atUs: 11_207_310, event: 8_120, text: 'c7 receives page from g1', mark: 'violation' },
] as const;

function batchOf({ expect }: typeof passed, runs: readonly RunResult[], selfCheck?: SelfCheck): ScenarioReport {
  const suite = suiteWith({ file: 'x y.yaml', sets: ['network.loss=5%'], mutant: runs[0]!.mutant, expect });
  const search = searchOf(runs, { suite });
  for (const entry of search.entries) entry.report = { ...entry.report, timeline };
  if (selfCheck)
    search.counters = addCounters(search.counters, countersOfRepetition({ job: 0, seed: '1', planned: [] }, selfCheck));
  return search;
}

function text(
  batch: ScenarioReport,
  { detail, ...options }: Partial<ScenarioTextOptions> & { detail?: 'full' } = {},
): string {
  // A scenario is brief only among others.
  const others = detail === 'full' ? [] : [searchOf([{}], { suite: suiteWith({ name: 'other' }) })];
  const report = reportOf([batch, ...others], { measured: { wallMs: batch.counters.measured.wallMs, workers: 0 } });
  return scenariosText(report, { colors: colorsAt(0), out: 'f', ...options }).replace(/\n+✓ +passed +other .*/s, '');
}

function lines(...expected: readonly string[]): string {
  return expected.join('\n');
}

describe('a self-check', () => {
  const runs = [resultWith(), resultWith({ seed: '2' })];

  it('is shown only in the full text if both runs were the same', () => {
    const batch = batchOf(passed, runs, { seed: '1', divergence: undefined });
    expect(text(batch)).not.toContain('self-check');
    expect(text(batch, { detail: 'full', isVerbose: true })).toContain(
      '  self-check  1 run was repeated, with the same result\n',
    );
    expect(text(batchOf(passed, runs), { detail: 'full', isVerbose: true })).not.toContain('self-check');
  });

  it('that diverged comes first, with the command to repeat it', () => {
    const divergence = { cause: 'unrepeatable', firstDifference: undefined } as const;
    expect(text(batchOf(passed, runs, { seed: '1', divergence }))).toMatch(
      /^\? {2}inconclusive .*\n {2}\? seed 1 gives two different runs: .*\n.*\n {3}checked for .*\n {2}repeat {6}npx .* --seed 1 --set .* --seeds 2$/,
    );
  });
});

describe('a batch that passed', () => {
  it('has its verdict and its guarantees among many', () => {
    expect(text(batchOf(passed, [resultWith()]))).toBe(
      '✓  passed        leader-crash  rooms  seed 1     81,234 events    4,800 deliveries   140ms\n' +
        '   checked for atomic broadcast; model: fair-loss links, crash-recovery of any number of nodes; persistence was not exercised: no server restarted while it had to keep a message',
    );
  });

  it('names a program that crashed, also among many', () => {
    const crashes = [{ program: 'api', reason: 'no table' }];
    expect(text(batchOf(passed, [resultWith({ crashes })]))).toMatch(/crashed: api.*no table/);
  });

  it('is labelled if faults were outside the model', () => {
    const runs = [
      resultWith(),
      resultWith({ outsideModel: ['rot', 'lying-sync'], faults: new Map([['rot', 2]]) }),
      resultWith({ outsideModel: ['lying-sync'], faults: new Map([['lying-sync', 1_003]]) }),
    ];
    expect(text(batchOf(passed, runs)).split('\n')[1]).toBe(
      '   more faults than rooms claims to survive in 2 of 3 runs: lying-sync, rot',
    );
  });

  it('lists the faults and marks that happened, and those that did not', () => {
    expect(text(batchOf(passed, [resultWith()]), { detail: 'full', isVerbose: true })).toBe(
      lines(
        '✓  passed        leader-crash  rooms  seed 1     81,234 events    4,800 deliveries   140ms',
        '',
        '  checked     atomic broadcast: exactly-once, all four orders, to all members, persisted',
        '              model: fair-loss links, crash-recovery of any number of nodes',
        '              800 possible deliveries: 796 delivered, 4 not expected',
        '              persistence was not exercised: no server restarted while it had to keep a message',
        '  exercised   400 broadcasts: 398 acknowledged, 0 rejected, 2 unknown',
        '              4,800 deliveries, half within 2.1ms, 99% within 19ms, all within 412ms',
        '              6,000 packets, 14.6 per broadcast or probe, and 900 heartbeats',
        '              after a fault, no receiver waited more than 1s',
        '              12s of virtual time, 81,234 events',
        '  faults      crash 3, drop 212',
        '  sometimes   leader-changed 3',
        '  unreached   coverage points: retry-after-failover',
        '  digest      9f31c2d40b77aa01',
        `  repeat      npx tutti run ${shellQuoted('x y.yaml')} --seed 1 --set network.loss=5%`,
      ),
    );
  });

  it('keeps only its gaps in coverage without --verbose', () => {
    const brief = text(batchOf(passed, [resultWith()]), { detail: 'full' });
    expect(brief).toMatch(/model: .*persistence was not exercised.*unreached /s);
    expect(brief).not.toMatch(/possible deliveries|packets|sometimes|digest/);
  });

  it('lists what the protocol ignores', () => {
    const run = resultWith({
      faults: new Map(),
      sometimes: new Map(),
      unreachedCoveragePoints: [],
      notes: ['newsfeed ignores settings.batchUs'],
    });
    const told = text(batchOf(passed, [run]), { detail: 'full' });
    expect(told).toContain('\n  faults      none\n');
    expect(told).toContain('\n  note        newsfeed ignores settings.batchUs\n');
    expect(told).not.toMatch(/unreached|never/);
  });

  it('lists unchecked parts only if everything is requested', () => {
    const skippedChecks = ['fresh: a: no', 'fresh: b: no', 'ordered: c: no', 'ordered: d: no'];
    const batch = batchOf(passed, [resultWith({ skippedChecks })]);
    expect(text(batch, { detail: 'full' })).not.toContain('unchecked');
    expect(text(batch, { detail: 'full', isVerbose: true })).toContain(
      '  unchecked   fresh: a: no\n              fresh: b: no\n',
    );
  });

  it('adds up the counts of many seeds', () => {
    const other = resultWith({
      seed: '2',
      sometimes: new Map([['retry-after-failover', 1]]),
      unreachedCoveragePoints: ['leader-changed'],
    });
    const told = text(batchOf(passed, [resultWith(), other]), { detail: 'full', isVerbose: true });
    expect(told).toContain('2 seeds    162,468 events    9,600 deliveries   280ms');
    expect(told).toContain('800 broadcasts: 796 acknowledged, 0 rejected, 4 unknown');
    expect(told).toContain('9,600 deliveries, the slowest after 412ms');
    expect(told).toContain('crash 6, drop 424');
    expect(told).toContain('leader-changed 3, retry-after-failover 1');
    expect(told).not.toMatch(/unreached|never/);
    expect(told).not.toContain('digest');
  });

  it('shows the scenario that a single seed drew', () => {
    const generatedScenario = { settings: { page: 1 }, faults: [{ at: '1s', crash: ['s1', 's2'], 'at-least': 0 }] };
    expect(text(batchOf(passed, [resultWith()]), { generatedScenario, detail: 'full', isVerbose: true })).toMatch(
      /generated +settings: { page: 1 }\n +faults:\n +- { at: 1s, crash: \[s1, s2\] }\n/,
    );
  });

  it('names the random faults that a single run missed', () => {
    const unmet = [{ kind: 'fault-setting', name: 'failed-sync', found: 0, wanted: 1, ofPpm: 0 }] as const;
    const missing = resultWith({ unmet });
    const note = '  note        with this seed these faults never happened: failed-sync\n';
    expect(text(batchOf(passed, [missing]), { detail: 'full' })).toContain(note);
    expect(text(batchOf(passed, [missing, resultWith()]), { detail: 'full' })).not.toContain(note);
  });

  it('breaks long lists of faults between names', () => {
    const names = Array.from({ length: 30 }, (_, place): [string, number] => [`fault-${place}`, place]);
    const told = text(batchOf(passed, [resultWith({ faults: new Map(names) })]), { detail: 'full' });
    const widest = Math.max(...told.split('\n').map((line) => line.length));
    expect(widest).toBeLessThanOrEqual(102);
    for (const [name, count] of names) expect(told).toMatch(new RegExp(`[ ]${name} ${count}(,|\\n)`));
  });
});

describe('a batch that has not passed', () => {
  it('shows the violation, its causes and other violations', () => {
    expect(
      runText({ ...violation, timeline })
        .split('\n')
        .slice(0, 11)
        .join('\n'),
    ).toBe(
      lines(
        'failed  leader-crash  rooms+new-id-on-resend  seed 7',
        '',
        '  ✗ exactly-once/twice-at-client  c7 delivered general#41 twice',
        '     1.204s  c3 is asked to broadcast c3-17 in general',
        '  !  1.206s  s1 loses power',
        '  ✗ 11.207s  c7 receives page from g1',
        '',
        '  also        ordered/gap: c7 jumped from 41 to 43 (and in 1 more test)',
        '  messages    400 sent (including any probe messages), 398 acknowledged: 0 lost, 0 duplicated, 0 out of order',
        '              800 possible deliveries: 796 delivered, 4 not expected',
        '  checked     atomic broadcast: exactly-once, all four orders, to all members, persisted',
      ),
    );
  });

  it('adds only the counts and the remarks to failures that were shown, unless everything is requested', () => {
    const batch = batchOf(passed, [{ ...violation, crashes: [{ program: 'api', reason: 'no table' }] }]);
    const told = text(batch, { detail: 'full' });
    expect(told.match(/^ {2}[a-z]+/gm)?.join('')).toBe('  messages  checked  crashed');
    expect(text(batch, { detail: 'full', isVerbose: true })).toContain('  exercised ');
  });

  it('says why it is stuck', () => {
    const run = resultWith(stuckFor('general accepts nothing'));
    expect(runText(run)).toContain('\n  ✗ stuck  general accepts nothing\n');
  });

  it('has the cause and the symptom of a stuck run on separate lines', () => {
    const stuck = stuckFor('c1 could not send');
    const run = resultWith({ ...stuck, findings: [{ ...stuck.findings![0]!, notes: ['db has exited'] }] });
    expect(runText(run)).toContain('\n  ✗ stuck  c1 could not send\n           db has exited\n');
  });

  it('has a question mark if it is inconclusive', () => {
    const run = resultWith(withoutDeliveries);
    const told = text(batchOf(passed, [run]));
    expect(told).toMatch(/^\? {2}inconclusive {2}leader-crash/);
    expect(told).toContain('? nothing was delivered');
  });
});

describe('a violation that was expected', () => {
  const batch = batchOf(caught, [resultWith(violation, caught.expect)]);

  it('is one line with the violated properties', () => {
    expect(text(batch)).toBe(
      lines(
        '✓  failed, as expected  leader-crash  rooms+new-id-on-resend  seed 7     81,234 events    4,800 deliveries   140ms',
        '   checked for atomic broadcast; model: fair-loss links, crash-recovery of any number of nodes',
        '   expected: exactly once/twice at client without a fault',
        '   expected: ordered/gap without a fault',
      ),
    );
  });

  it('is shown in full if it is the only one', () => {
    expect(text(batch, { detail: 'full' })).toContain('  !  1.206s  s1 loses power\n');
    expect(text(batch, { detail: 'full' }).match(/c7 delivered general#41 twice/g)).toHaveLength(1);
  });
});

describe('colours', () => {
  const batches: readonly (readonly [string, ScenarioReport])[] = [
    ['a pass', batchOf(passed, [resultWith()])],
    ['a violation', batchOf(passed, [violation])],
    ['a caught one', batchOf(caught, [resultWith(violation, caught.expect)])],
  ];

  it.each(batches)('change nothing but the colour of %s', (_, batch) => {
    const coloured = text(batch, { detail: 'full', colors: colorsAt(1) });
    expect(stripVTControlCharacters(coloured)).toBe(text(batch, { detail: 'full' }));
    expect(coloured).toContain('\u001b[');
  });
});

describe('the closing line', () => {
  const closing = (...runs: readonly RunResult[]) => {
    return scenariosSummary(reportOf(runs.map((run) => batchOf(passed, [run]))).scenarios, 1_234, colorsAt(0));
  };

  it('counts the verdicts', () => {
    expect(closing(resultWith(), resultWith())).toBe('2 scenarios: 2 passed, 1.23s');
  });

  it('names the scenarios that have not passed', () => {
    expect(closing(resultWith(), violation)).toBe(
      lines('  ✗ leader-crash  rooms+new-id-on-resend', '2 scenarios: 1 passed, 1 failed, 1.23s'),
    );
  });

  it('counts runs if there are several seeds', () => {
    const batch = batchOf(passed, [resultWith(), resultWith({ seed: '2' })]);
    expect(scenariosSummary(reportOf([batch]).scenarios, 500, colorsAt(0))).toBe('1 scenario: 1 passed, 2 runs, 500ms');
  });
});

describe('a run of programs', () => {
  const run = { ...resultWith({}), scenario: 'chat', protocol: 'programs', seed: 'defaults' };

  it('has a headline without protocol and schedule', () => {
    expect(runText(run)).toMatch(/^passed {2}chat\n/);
  });

  it('shows only the keys of a generated workload that say something', () => {
    const workload = { broadcasts: 0, rejected: '100%' };
    expect(runText({ ...run, generatedScenario: { workload } })).not.toContain('workload');
    expect(runText({ ...run, generatedScenario: { workload: { ...workload, reads: 2 } } })).toContain(
      'workload: { reads: 2 }',
    );
  });
});

it('reports more runs than a function call can have arguments', () => {
  const run = resultWith();
  expect(passText(new Array(130_000).fill({ ...run, counters: countersOf(run) }))).toContain('130,000 runs');
});

import { describe, expect, it } from 'vitest';
import { shellQuoted } from '../../../src/base/shell.ts';
import type { FindingKind } from '../../../src/contract/index.ts';
import { merge } from '../../../src/judge/index.ts';
import { entriesOf } from '../../../src/report/entries.ts';
import {
  annotations,
  ExplorationProgress,
  jobSummary,
  junitText,
  reportJson,
  reportSchema,
  searchSummary,
} from '../../../src/report/index.ts';
import type { RunResult } from '../../../src/run/index.ts';
import type { FaultClass } from '../../../src/scenario/index.ts';
import type { PlanEntry } from '../../../src/search/plan/index.ts';
import { type PlanResults, type ScenarioReport, type Shard, searchedFindingsOf } from '../../../src/search/report.ts';
import { countersOfRepetition } from '../../../src/search/totals/of-run.ts';
import { judgeReport } from '../../../src/search/verdicts.ts';
import { findingOf, reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';
import { resultWith, violationOf, withoutDeliveries } from '../../support/results.ts';
import { linesOf, unwrapped } from '../../support/summary.ts';

/** By the name of a test, its state or its finding. */
type States = Readonly<
  Record<string, 'passed' | 'harmless' | 'without effect' | 'undecided' | 'not run' | 'lost' | 'duplicated'>
>;

const classesOfRows: Record<string, readonly FaultClass[]> = { 'is-split-off': ['network', 'crashes'] };

function planWith(states: States): PlanResults {
  const entries = Object.keys(states).map((name): PlanEntry => {
    const [row = '', node] = name.split('/');
    return {
      name,
      row,
      stage: row === 'growing-silences' ? 'steps' : 'smoke',
      program: node?.replace(/\d$/, '') ?? null,
      faults: node === undefined ? [] : (classesOfRows[row] ?? ['crashes']),
      hasVirtualUsers: row.includes('crowd'),
      job: 0,
      costUs: 1,
    };
  });
  const outcomes = Object.entries(states).flatMap(([name, state], job) => {
    if (state === 'not run') return [];
    const hasFindings = state === 'lost' || state === 'duplicated';
    const hasHarmlessPowerLoss = state === 'harmless';
    const kind = state === 'undecided' ? 'undecided' : 'no-effect';
    const question = { kind, reason: `it is ${state}`, remedy: 'try again' } as const;
    const questions = hasFindings || state === 'passed' || hasHarmlessPowerLoss ? [] : [question];
    return { job, name, hasFindings, questions, rejected: 0, slowestDeliveryUs: 0, hasHarmlessPowerLoss, wallMs: 0 };
  });
  const totalOf = (stage: string) => {
    const count = entries.filter((entry) => entry.stage === stage).length;
    return { count, costUs: count };
  };
  const totals = { smoke: totalOf('smoke'), steps: totalOf('steps'), pairs: totalOf('pairs') };
  return {
    entries,
    outcomes,
    totals,
    smokeBeyondLimits: [],
    omissions: [],
    selection: undefined,
    defaultSize: entries.length,
    jobCount: undefined,
  };
}

type Overrides = Partial<ScenarioReport> & { readonly shard?: Shard | null };

/** Each test has a run of its own. */
function summaryOf(
  states: States,
  random: readonly Partial<RunResult>[] = [],
  { shard = null, ...given }: Overrides = {},
) {
  const plan = planWith(states);
  const planned = plan.outcomes.map(({ name, hasFindings }) => {
    const findings = hasFindings ? [{ ...findingOf(states[name] as FindingKind), test: name }] : [];
    return { seed: '1', planned: [name], findings };
  });
  const runs = [...planned, ...random.map((run, nth) => ({ seed: `${nth + 1}`, ...run }))];
  const suite = suiteWith({ name: 'chat', file: 'chat.yaml', protocol: random[0]?.protocol ?? 'raft-chat' });
  return reportOf([searchOf(runs, { suite, plan, nextSeed: random.length + 1, ...given })], { shard });
}

const options = { out: 'f', isVerbose: true, pathInRepository: (file: string) => file };
const partsOf = (...given: Parameters<typeof summaryOf>) => searchSummary(summaryOf(...given), options);
const briefOf = (...given: Parameters<typeof summaryOf>) => searchSummary(summaryOf(...given), { out: 'f' });
const textOf = (...given: Parameters<typeof summaryOf>) =>
  partsOf(...given)
    .facts.flatMap(({ lines }) => lines)
    .join('\n');

function rowsOf(...given: Parameters<typeof summaryOf>): string[] {
  const rows = partsOf(...given).tables?.[0]?.rows ?? [];
  return rows.map(({ name, cells }) => [name, ...cells.map(({ text }) => text).filter(Boolean)].join(' | '));
}

const calm = { 'single-messages': 'passed' } as const;
const mixed = {
  ...calm,
  'growing-silences': 'not run',
  'crashes/db1': 'passed',
  'crashes/db2': 'not run',
  'crashes/api': 'lost',
  'is-paused/db1': 'without effect',
  'is-paused/api': 'not run',
  'is-split-off/db1': 'lost',
  'is-split-off/api': 'undecided',
} as const;

describe('the counts', () => {
  it('have a line for each fault class, and add up to the tests', () => {
    const summary = briefOf(mixed, [{}, withoutDeliveries, { findings: [findingOf('lost')] }]);
    expect(summary.counts).toEqual([
      { name: 'no faults', text: '1 passed' },
      { name: 'crashes', text: '1 passed, 1 failed, 1 inconclusive, 2 not run' },
      { name: 'combined', text: '1 failed, 1 inconclusive' },
      { name: 'random runs', text: '1 passed, 1 failed, 1 inconclusive' },
    ]);
    expect(summary).toMatchObject({ tables: [], verdict: { outcome: '1 finding, in 3 of 9 tests and random runs' } });
  });

  it.each(['old', 'known'])('have no pass for a test or a run whose finding is %s', (state) => {
    const waiver = state === 'known' ? ({ by: 'known', entry: 0 } as const) : null;
    const findings = [{ ...findingOf('lost'), waiver }];
    const plan = planWith({ 'crashes/db1': 'passed', 'crashes/api': 'lost' });
    const ofTest = { planned: ['crashes/api'], ...merge({ findings: [{ ...findings[0]!, test: 'crashes/api' }] }) };
    const search = searchOf([{ planned: ['crashes/db1'] }, ofTest, {}, merge({ findings })], { plan });
    const ofScenario = { known: [], weakerClaims: [], hasScenario: true, scenarioHash: '', code: null };
    const base = { ...searchedFindingsOf(search), ...ofScenario, runs: 4, isCached: false };
    const report = reportOf([{ ...search, base }]);
    expect(searchSummary(report, { out: 'f' }).counts).toEqual([
      { name: 'crashes', text: `1 passed, 1 ${state}` },
      { name: 'random runs', text: `1 passed, 1 ${state}` },
    ]);
    const { scenarios } = reportJson(report, { out: 'f', exitCode: 0, errors: [], isSaved: false });
    expect(scenarios[0]?.tests.map((test) => test.state)).toEqual(['passed', state]);
  });

  it('have only one pass for the power losses of a program that met nothing', () => {
    const states = {
      'loses-power/db1': 'harmless',
      'loses-power/db2': 'harmless',
      'loses-power/api': 'harmless',
    } as const;
    expect(briefOf(states).counts).toEqual([{ name: 'crashes', text: '2 passed, 1 redundant' }]);
  });

  it('end with a longer search, if the time ran out before the smoke tests', () => {
    const report = judgeReport({ ...summaryOf({ ...calm, 'is-paused/db': 'not run' }), isTimeLimited: true });
    expect(searchSummary(report, { out: 'f' })).toMatchObject({
      facts: [],
      next: 'npx tutti explore chat.yaml --for 1m',
      verdict: { verdict: 'inconclusive', outcome: 'the time ran out after 1 of 2 smoke tests' },
    });
  });
});

describe('the table', () => {
  it('has tests by programs, each with its state, or the numbers of its findings', () => {
    expect(partsOf(mixed).tables?.[0]?.columns).toEqual(['all', 'db', 'api']);
    expect(rowsOf(mixed)).toEqual([
      'single messages | ✓ 1',
      'crashes | ✓ 1 | #1',
      'is paused | inconclusive | not run',
      'is split off | #1 | inconclusive',
    ]);
    expect(linesOf(partsOf(mixed), 'Open')).toEqual([
      'is-paused/db1: it is without effect; try again',
      'is-split-off/api: it is undecided; try again',
    ]);
  });

  it('comes with a fact that says how much of the plan has run', () => {
    const states = { ...calm, 'is-paused/api': 'without effect', 'growing-silences': 'not run' } as const;
    expect(linesOf(briefOf(states, [{}, {}]), 'Plan').join()).toMatch(
      /^smoke 2 of 2, steps 0 of 1, pairs 0 of 0, 2 random/,
    );
  });

  it.each([
    // A later stage has no total, and the smoke tests are complete, or cost more in the runs of a selection.
    [{ count: 1, costUs: 1 }, ''],
    [{ count: 1, costUs: 5 }, ''],
    [{ count: 2, costUs: 0 }, ''],
    [{ count: 2, costUs: 5 }, 'the rest of the smoke tests would take about 8s'],
  ])('estimates the rest only for the stages that it knows: %j', (smoke, rest) => {
    const states = { 'single-messages': 'passed', 'growing-silences': 'passed' } as const;
    const whole = planWith(states);
    const outcomes = whole.outcomes.map((outcome) => ({ ...outcome, wallMs: 2_000 }));
    const plan = { ...whole, outcomes, totals: { smoke }, selection: ['steps'] };
    const [, estimate = ''] = linesOf(briefOf(states, [], { plan }), 'Plan')
      .join()
      .split('; ');
    expect(estimate).toBe(rest);
  });

  it('is no pass until the smoke tests have run, unless the search is a shard', () => {
    const states = { ...calm, 'is-paused/db': 'not run' } as const;
    const selection = { plan: { ...planWith(states), selection: ['is-paused'] } };
    expect(summaryOf(states).questions).toMatchObject([{ kind: 'no-smoke-tests' }]);
    expect(textOf(states)).toContain('only 1 of the 2 smoke tests have run');
    expect(summaryOf(states, [], { shard: { index: 1, of: 2 } }).verdict).toBe('passed');
    expect(summaryOf(states, [], selection).questions).toMatchObject([{ kind: 'no-smoke-tests' }]);
  });

  it('comes with a verdict that has the gaps of a pass', () => {
    const states = { ...calm, 'is-paused/api': 'without effect', 'growing-silences': 'not run' } as const;
    const known = { findings: [{ ...violationOf('lost/x'), waiver: { by: 'known', entry: 0 } as const }] };
    const withoutEffect = merge({ questions: [{ kind: 'no-effect', reason: 'no fault', remedy: 'try again' }] });
    expect(briefOf(states, [{}, merge(known), withoutEffect])).toMatchObject({
      next: 'npx tutti run chat.yaml --test is-paused/api',
      verdict: { verdict: 'passed', outcome: '1 known finding, 2 tests and 3 random runs, 2 inconclusive' },
    });
  });

  it('counts the inconclusive tests beside a tick or a finding', () => {
    const states = {
      'crashes/db1': 'passed',
      'crashes/db2': 'without effect',
      'crashes/api1': 'lost',
      'crashes/api2': 'undecided',
    } as const;
    expect(rowsOf(states)).toEqual(['crashes | ✓ 1 (1 inconclusive) | #1 (1 inconclusive)']);
    expect(jobSummary(summaryOf(states), [], options)).toContain(
      '| ⚠️ ✓ 1 (1 inconclusive) | ❌ \\#1 (1 inconclusive) |',
    );
  });

  it('is no pass if no selected test has had an effect', () => {
    const states = { ...calm, 'is-paused/db': 'without effect', 'is-paused/api': 'passed' } as const;
    const verdictOf = (selection: readonly string[], random: readonly object[] = []) =>
      summaryOf(states, random, { plan: { ...planWith(states), selection } }).verdict;
    expect(verdictOf(['is-paused/db'])).toBe('inconclusive');
    expect(verdictOf(['is-paused'])).toBe('passed');
    expect(verdictOf(['is-paused/db', 'random'], [{}])).toBe('passed');
  });

  it('is no pass if the limits leave out some smoke tests', () => {
    const limited = { plan: { ...planWith(calm), smokeBeyondLimits: ['is-away/client'] } };
    expect(summaryOf(calm, [], limited).verdict).toBe('inconclusive');
    expect(textOf(calm, [], limited)).toContain(
      "the smoke test is-away/client cannot run within the scenario's limits",
    );
  });

  it('counts every finding of a random run, also after the crash of a program', () => {
    const [lost, altered] = (['lost', 'altered'] as const).map((kind) => ({ ...violationOf(`a/${kind}`), kind }));
    const findings = [violationOf('contract/threw'), lost!, altered!];
    expect(rowsOf(calm, [{ findings }])).toContain('random runs | #1 #2 #3');
  });

  it('counts no inconclusive random run as passed', () => {
    expect(rowsOf(calm, [{}, withoutDeliveries])).toContain('random runs | ✓ 1 (1 inconclusive)');
    expect(briefOf(calm, [{}, withoutDeliveries]).next).toBe('npx tutti run chat.yaml --seed 2');
  });

  it('shows the error of a program that exits by itself in a run that passes', () => {
    const crashes = [{ program: 'client', reason: 'TypeError: no list' }];
    expect(textOf(calm, [{}, { crashes }])).toMatch(/client.*TypeError: no list \(seed 2\)/);
  });

  it('states the largest of each bound, and never more than has passed', () => {
    const { bounds } = resultWith();
    const runs = [
      { broadcasts: 2_400, bounds: { ...bounds, messageBytes: 1_599_999, offlineUs: 5, hasQuotes: true } },
      { broadcasts: 3, bounds: { ...bounds, offlineUs: 7_200e6, clockStepUs: 3 * 86_400e6 } },
      { findings: [violationOf('contract/threw')], broadcasts: 9_000 },
    ];
    expect(textOf(calm, runs)).toMatch(
      /up to 3 clients and 2,400 messages, the largest 1.5 MB, with quotes and no line breaks\s+clients offline for 2 h, clock steps of 3 d$/m,
    );
  });
});

describe('the list of findings', () => {
  const lostUnder = (...faults: FaultClass[]) => ({
    findings: [findingOf('lost', ...faults)],
  });

  it('has the worst first, and says where each has occurred', () => {
    const states = { 'restarts/client': 'duplicated', 'is-paused/db': 'duplicated' } as const;
    const random = [lostUnder('crashes'), lostUnder('crashes'), lostUnder('deploys', 'power-loss')];
    expect(
      partsOf(states, random).findings.map((block) => [...linesOf(block, 'Occurs'), ...linesOf(block, 'Also')]),
    ).toEqual([
      ['in 2 seeds (1, 2)', 'after deploys+power-loss: f/chat-lost-deploys+power-loss.json'],
      ['in 2 tests (is-paused/db, restarts/client)'],
    ]);
  });

  it('has one annotation for each key', () => {
    expect(
      annotations(summaryOf({ ...calm, 'is-paused/db': 'lost', 'is-paused/api': 'lost' }), [], options),
    ).toHaveLength(1);
  });

  it('calls a known entry stale only after a whole search', () => {
    const known = [{ key: { name: 'gone' }, faults: 'any', reason: 'old' }] as const;
    const suite = suiteWith({ name: 'chat', file: 'chat.yaml', known });
    expect(textOf(calm, [], { suite })).toMatch(/gone .* stale/);
    expect(textOf({ ...calm, 'is-paused/db': 'not run' }, [], { suite })).not.toContain('stale');
  });
});

describe('the advice', () => {
  const withChecks = (kind: FindingKind, ...failedChecks: string[]): Partial<RunResult> => {
    return { findings: [{ ...violationOf(`x/${failedChecks[0]}`), kind }], failedChecks };
  };

  it('names no weaker guarantee for a finding', () => {
    expect(textOf(calm, [withChecks('duplicated', 'delivered-twice')])).not.toContain('at-least-once');
  });

  it('says so if programs have passed without virtual users', () => {
    expect(textOf(calm, [{}])).toContain('users: 1000');
  });

  it('says so if virtual users have passed without any capacity', () => {
    const textFor = (backlogs: RunResult['backlogs']) => textOf({ 'a-crowd-is-present': 'passed' }, [{ backlogs }]);
    expect(textFor([])).toContain('overload was not tested');
    expect(textFor([{ node: 'db', capacity: 10, busyUs: 0, samples: [] }])).not.toContain('overload was not tested');
  });

  it('says so if no power loss hit unsynced data, unless one has failed', () => {
    const faults = new Map([['power-loss', 1]]);
    expect(textOf(calm, [{ faults }])).toContain('unsynced');
    expect(textOf(calm, [{ faults: new Map([...faults, ['lost-sector', 2]]) }])).not.toContain('unsynced');
    expect(textOf(calm, [{ faults }, { faults, ...withChecks('lost', 'acknowledged-lost') }])).not.toContain(
      'unsynced',
    );
  });
});

describe('other reports of a plan', () => {
  const casesIn = (given: Overrides = {}) =>
    Array.from(
      junitText(summaryOf(mixed, [], given), [], options).matchAll(
        /<testcase name="(\S+)" classname="chat".*?(?:\/>|\n +<(\w+))/g,
      ),
      ([, name, element = 'passed']) => `${name} ${element}`,
    );

  it('JUnit has a <testcase> for each test that has run, or is a smoke test', () => {
    const elements = {
      passed: 'passed',
      lost: 'failure',
      undecided: 'skipped',
      'without effect': 'skipped',
      'not run': 'skipped',
    };
    const listed = Object.entries(mixed).filter(([name]) => name !== 'growing-silences');
    expect(casesIn()).toEqual(listed.map(([name, state]) => `${name} ${elements[state]}`));
  });

  it("a shard's JUnit leaves out the tests that it has not run", () => {
    expect(casesIn({ shard: { index: 1, of: 2 } })).toHaveLength(6);
  });

  it('JSON fits its schema, and JSON and Markdown name each file', () => {
    const summary = summaryOf(mixed, [{ findings: [violationOf('contract/threw')] }]);
    const report = reportJson(summary, { isSaved: false, exitCode: 1, errors: [], out: 'f' });
    expect(reportSchema.parse(JSON.parse(JSON.stringify(report)))).toEqual(report);
    expect(entriesOf(summary)).toHaveLength(2);
    for (const { file } of entriesOf(summary))
      for (const text of [JSON.stringify(report.scenarios), jobSummary(summary, [], options)])
        expect(text).toContain(file);
  });

  it('each format names the omissions of the plan, and the entries of a page that were not checked', () => {
    const plan = { ...planWith(calm), omissions: ['no second room'] };
    const summary = summaryOf(calm, [{ uncheckedEntries: { count: 2, example: 'Today' } }], { plan });
    expect(unwrapped(junitText(summary, [], options))).toMatch(/up to 2 entries.*Today.*no second room/s);
    expect(jobSummary(summary, [], { out: 'f' })).toMatch(/up to 2 entries.*Today.*omits 1 part/s);
    expect(
      reportSchema.parse(reportJson(summary, { isSaved: false, exitCode: 0, errors: [], out: 'f' })),
    ).toMatchObject({
      scenarios: [
        {
          plan: { omissions: ['no second room'] },
          checked: expect.arrayContaining([expect.stringContaining('up to 2 entries')]),
        },
      ],
    });
  });

  it('the progress has a bar and the time left', () => {
    let nowMs = 0;
    const progress = new ExplorationProgress({ runs: undefined, forMs: undefined }, () => nowMs);
    progress.setPlan(0, planWith(mixed));
    nowMs = 19_000;
    expect(progress.text()).toMatch(/^\[#{13}-{7}] {2}6 of 9 tests {2}10s left/);
  });
});

it.each([
  ['1', [], 'run chat.yaml --seed 1 --seeds 2'],
  ['1', ['a', 'b'], 'explore chat.yaml --test a --test b --seed 1'],
  ['own', ['a', 'b'], `explore chat.yaml --test a --test b --set ${shellQuoted('seed="own"')}`],
])('a run with seed %s of %j that does not repeat has a command that runs it twice', (seed, planned, command) => {
  const selfCheck = { seed, divergence: { cause: 'unrepeatable', firstDifference: undefined } } as const;
  const counters = countersOfRepetition({ job: 0, seed, planned }, selfCheck);
  expect(briefOf(calm, [], { counters }).next).toBe(`npx tutti ${command}`);
});

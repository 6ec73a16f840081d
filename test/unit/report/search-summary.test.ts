import { describe, expect, it } from 'vitest';
import { colorsAt } from '../../../src/report/format.ts';
import { type SearchSummaryOptions, searchSummary } from '../../../src/report/search-summary.ts';
import { summaryText } from '../../../src/report/text.ts';
import { caseSchema } from '../../../src/scenario/case-data.ts';
import { type ScenarioReport, searchedFindingsOf } from '../../../src/search/report.ts';
import { addCounters } from '../../../src/search/totals/counters.ts';
import { countersOfRepetition } from '../../../src/search/totals/of-run.ts';
import { findingOf, reportOf, searchOf, suiteWith } from '../../support/exploration-results.ts';
import { resultWith, withoutDeliveries } from '../../support/results.ts';
import { linesOf } from '../../support/summary.ts';

function summaryOf(searches: ScenarioReport | ScenarioReport[], options: Partial<SearchSummaryOptions> = {}) {
  return searchSummary(reportOf([searches].flat()), { out: 'f', ...options });
}

const labelsOf = ({ facts }: ReturnType<typeof summaryOf>) => facts.map(({ label }) => label);
const named = (name: string) => ({ suite: suiteWith({ name }) });
const lost = { findings: [findingOf('lost', 'crashes')] };

describe('a pass', () => {
  it('says in six lines what it checked, and what weakens that', () => {
    const summary = summaryOf(searchOf([{}]));
    expect(labelsOf(summary)).toEqual(['Checked', 'Faults', 'Gaps']);
    expect(linesOf(summary, 'Gaps')).toEqual([expect.stringContaining('no server restarted')]);
    expect(summaryText(summary, colorsAt(0)).split('\n').length).toBeLessThanOrEqual(6);
  });

  it('has its counts, coverage points and digest only if it is verbose', () => {
    const drawnCase = caseSchema.parse({ operations: [{ at: '1s', client: 'c1', join: 'general' }] });
    const summary = summaryOf(searchOf([{ skippedChecks: ['a'] }]), { isVerbose: true, drawnCase });
    expect(labelsOf(summary).slice(3)).toEqual([
      'Exercised',
      'Reached',
      'Unreached',
      'Unchecked',
      'Digest',
      'Generated',
    ]);
    expect(linesOf(summary, 'Generated')).toEqual(['operations:', '  - { at: 1s, client: c1, join: general }']);
  });

  it.each([
    ['Warning', { outsideModel: ['rot'] }, 'rot'],
    ['Warning', { warnings: ['a warning'] }, 'a warning'],
    ['Note', { notes: ['a note'] }, 'a note'],
    ['Crashed', { crashes: [{ program: 'api', reason: 'no table' }] }, 'no table'],
  ])('has a %s for %j, also among other scenarios', (label, run, text) => {
    const summary = summaryOf([searchOf([run], named('a')), searchOf([{}], named('b'))]);
    expect(linesOf(summary, label)).toEqual([expect.stringContaining(`${text} (a)`)]);
  });

  it('counts the effects of faults only if it is verbose', () => {
    const search = searchOf([{ faults: new Map(Object.entries({ crash: 1, restart: 1 })) }]);
    expect(linesOf(summaryOf(search), 'Faults')).toEqual(['crash 1']);
    expect(linesOf(summaryOf(search, { isVerbose: true }), 'Faults')).toEqual(['crash 1, restart 1']);
  });

  it('names the random faults that its only run missed', () => {
    const unmet = [{ kind: 'fault-setting', name: 'failed-sync', found: 0, wanted: 1, ofPpm: 0 }] as const;
    expect(linesOf(summaryOf(searchOf([{ unmet }])), 'Gaps').join()).toContain('failed-sync');
    expect(linesOf(summaryOf(searchOf([{ unmet }, {}])), 'Gaps').join()).not.toContain('failed-sync');
  });

  it('counts its inconclusive seeds, and gives their reasons', () => {
    const summary = summaryOf(searchOf([{}, withoutDeliveries]));
    expect(summary.verdict).toMatchObject({ verdict: 'passed', outcome: '4,800 deliveries, 2 seeds, 1 inconclusive' });
    expect(linesOf(summary, 'Open')).toEqual(['seed 2: no message of the workload was delivered']);
    const many = summaryOf(searchOf([{}, ...Array(7).fill(withoutDeliveries)]));
    expect(linesOf(many, 'Open')).toEqual([expect.stringMatching(/^seeds 2, 3, 4, 5, 6, 7, 8: no message/)]);
  });

  it('shows the worst expected finding, and names the others', () => {
    const suite = suiteWith({ expect: { kind: 'violated', names: ['lost', 'duplicated'] } });
    const search = searchOf([{ findings: [findingOf('duplicated'), findingOf('lost')] }], { suite });
    const summary = summaryOf(search);
    expect(summary.findings).toMatchObject([{ title: 'A message is lost' }]);
    expect(linesOf(summary, 'Expected')).toEqual(['duplicated without a fault']);
    expect(summary.verdict.outcome).toContain('2 expected findings');
    expect(summaryOf([search, searchOf([{}])]).findings).toEqual([]);
  });
});

describe('a failure', () => {
  it('has one block for entries with one key and cause, and no facts about coverage', () => {
    const summary = summaryOf(searchOf([{}, lost, { findings: [findingOf('lost', 'power-loss')] }]));
    expect(summary.findings.map(({ facts }) => facts)).toMatchObject([
      [
        { label: 'Replay', lines: ['npx tutti replay f/leader-crash-lost-crashes.json'] },
        { label: 'Also', lines: ['after power-loss: f/leader-crash-lost-power-loss.json'] },
      ],
    ]);
    expect(summary).toMatchObject({ facts: [], next: undefined, verdict: { outcome: '1 finding, in 2 of 3 seeds' } });
  });

  it('repeats its seed if no file could be written', () => {
    const unwritten = new Set(['leader-crash-lost-crashes.json']);
    const [block] = summaryOf(searchOf([{}, lost]), { unwritten }).findings;
    expect(linesOf(block!, 'Replay')).toEqual(['npx tutti run scenarios/leader-crash.yaml --seed 2']);
  });

  it('lists the errors with which programs crashed by themselves, the most common first', () => {
    const refused = (port: number) => ({ program: 'api', reason: `port ${port} is closed` });
    const runs = [
      { ...lost, crashes: [{ program: 'api', reason: 'no table' }, refused(1)] },
      { crashes: [refused(2), refused(3)] },
    ];
    expect(linesOf(summaryOf(searchOf(runs)), 'Crashed')).toEqual([
      expect.stringContaining('port 1 is closed (2 runs'),
      expect.stringContaining('no table (seed 1)'),
    ]);
  });
});

describe('a comparison with a base', () => {
  function compared(failedOnBase: number, weakerClaims: readonly string[] = []) {
    const ofScenario = { known: [], weakerClaims, hasScenario: true, scenarioHash: '' };
    const base = { ...searchedFindingsOf(searchOf([{}])), ...ofScenario, runs: 7, isCached: false, code: null };
    const search = searchOf([lost], { base });
    for (const entry of search.entries)
      entry.trial = { outcome: 'counted', variations: 9, base: failedOnBase, change: 9 };
    return summaryOf(search);
  }

  it('names `accept` for a new entry', () => {
    const [block] = compared(1).findings;
    expect(block?.facts.map(({ label }) => label)).toEqual(['New', 'Replay', 'Accept']);
  });

  it('passes with an old entry, and says so', () => {
    const summary = compared(9);
    expect(summary).toMatchObject({ findings: [], verdict: { verdict: 'passed' } });
    expect(labelsOf(summary)).toEqual(expect.arrayContaining(['Old', 'Base']));
    expect(summary.verdict.outcome).toContain('1 old finding');
  });

  it('begins and ends with a weaker claim', () => {
    const summary = compared(9, ['the order']);
    expect(summaryText(summary, colorsAt(0))).toMatch(/^.*weakens the order\n/);
    expect(summary.verdict.outcome).toContain('a weaker claim');
  });
});

describe('an open verdict', () => {
  it('has the command that executes a run twice, if that run does not repeat', () => {
    const search = searchOf([{}, {}]);
    const selfCheck = { seed: '1', divergence: { cause: 'unrepeatable', firstDifference: undefined } } as const;
    search.counters = addCounters(search.counters, countersOfRepetition({ job: 0, seed: '1', planned: [] }, selfCheck));
    const summary = summaryOf(search);
    expect(labelsOf(summary)).toEqual(['Open', 'Remedy']);
    expect(summary.next).toBe('npx tutti run scenarios/leader-crash.yaml --seed 1 --seeds 2');
  });

  it.each([
    ['inconclusive', {}],
    ['failed', lost],
  ])('names a run without a result once, if the scenario is %s', (verdict, run) => {
    const unfinished = [{ job: 1, seed: '2', planned: [], isAtDeadline: false, why: 'out of memory' }];
    const summary = summaryOf(searchOf([run], { unfinished }));
    expect(summary.verdict.verdict).toBe(verdict);
    expect(JSON.stringify(summary).match(/out of memory/g)).toHaveLength(1);
  });
});

describe('several scenarios', () => {
  it('have a count each, and share their equal facts', () => {
    const summary = summaryOf([searchOf([{}], named('a')), searchOf([{ persistence: 'tested' }], named('b'))]);
    expect(summary.counts.map(({ name }) => name)).toEqual(['a', 'b']);
    expect(linesOf(summary, 'Checked')).toHaveLength(1);
    expect(linesOf(summary, 'Gaps')).toEqual([expect.stringMatching(/ \(a\)$/)]);
    expect(linesOf(summary, 'Faults')).toEqual(['network: drop 424', 'crashes: crash 6']);
  });

  it('leave a coverage point unreached only if no scenario of its protocol reaches it', () => {
    const reaching = (name: string, mutant: string | null = null) => {
      const unreachedCoveragePoints = ['a', 'b', 'c'].filter((point) => point !== name);
      return searchOf([resultWith({ unreachedCoveragePoints })], { suite: suiteWith({ name, mutant }) });
    };
    const summary = summaryOf([reaching('a'), reaching('b'), reaching('c', 'm')], { isVerbose: true });
    expect(linesOf(summary, 'Unreached')).toEqual(['c', 'a, b']);
  });
});

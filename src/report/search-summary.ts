/** Fills the summary of `run`, `explore` and `merge`. */

import { groupBy, itemAt } from '../base/lists.ts';
import { optionTexts } from '../base/option-texts.ts';
import { incomplete } from '../judge/index.ts';
import { nameOfRun } from '../run/index.ts';
import type { Case } from '../scenario/index.ts';
import { maxRepeats, roomsRow, type UnfinishedRun } from '../search/report.ts';
import { sumOfCounters } from '../search/totals/counters.ts';
import { type JudgedEntry, type JudgedReport, type JudgedScenario, joinedByPlace } from '../search/verdicts.ts';
import { reachedLines } from './bounds.ts';
import { faultFacts, gapFacts, questionFacts, verboseFacts, warningFacts } from './checked-facts.ts';
import { checkedLines } from './checked-lines.ts';
import { protocolLabel } from './command.ts';
import {
  type EntryOptions,
  entryBlock,
  numberedEntriesOf,
  shownScenarios,
  waivedFacts,
  weakerClaimLines,
} from './entries.ts';
import { pluralize } from './format.ts';
import { generatedLines } from './generated-text.ts';
import { isAboutTime, latencyFacts } from './latency.ts';
import { untestedModelLines } from './model-text.ts';
import { inconclusiveTestFacts, planFacts } from './plan-facts.ts';
import { lastOutputLines } from './progress.ts';
import { hasOnlyShortRun, lacksSmokeTests, nextCommandOf, outcomeOf, searchVerdict } from './search-verdict.ts';
import { slowestRunLines, slownessLines } from './slowness.ts';
import { type Fact, fact, mergeFacts, type Summary } from './summary.ts';
import { countsByClass, resultTable } from './table.ts';
import { verdictStyles } from './text.ts';

export interface SearchSummaryOptions extends EntryOptions {
  /** The case that `chaos` has generated, if the command makes only one run. */
  readonly drawnCase?: Case | undefined;
}

export function searchSummary(report: JudgedReport, options: SearchSummaryOptions): Summary {
  const { out, isVerbose = false, drawnCase } = options;
  const scenarios = shownScenarios(report);
  const planned = scenarios.filter(({ plan }) => plan !== null);
  const joined = entriesOfBlocks(report, isVerbose);
  const inBlocks = joined.flat();
  return {
    preface: weakerClaimLines(report.scenarios),
    findings: joined.map((entries) => entryBlock(entries, options)),
    counts: [
      ...countsByClass(planned),
      ...(report.scenarios.length > 1 ? scenarios.map((each) => countOf(each, report)) : []),
    ],
    tables: isVerbose ? planned.map((scenario) => resultTable(scenario, report, out)) : [],
    facts: [
      ...(report.verdict === 'passed' || isVerbose ? coverageFacts(scenarios, isVerbose) : slownessFacts(scenarios)),
      ...mergedFacts(scenarios, (scenario) => [
        ...expectedFacts(scenario, inBlocks, scenarios.length === 1 || isVerbose),
        ...waivedFacts(scenario, options),
        ...warningFacts(scenario.counters),
        ...fact('Base', baseLines(scenario)),
        ...fact('Stopped', scenario.isStoppedByRepeats ? [repeatsText] : []),
        ...fact('Note', scenario.verdict === 'failed' ? adviceLines(scenario) : [], 'warning'),
      ]),
      ...openFacts(report, isVerbose),
      ...fact('Generated', drawnCase ? generatedLines(drawnCase) : []),
    ],
    next: nextCommandOf(report),
    verdict: searchVerdict(report),
  };
}

/** Returns the entries of each block of the summary. */
export function entriesOfBlocks(report: JudgedReport, isVerbose: boolean) {
  return [...numberedEntriesOf(report).map(({ entries }) => entries), ...shownExpected(report, isVerbose)];
}

/** A scenario that expects a finding exists to show it. So its worst one gets a block, unless others would crowd it. */
function shownExpected(report: JudgedReport, isVerbose: boolean) {
  const scenarios = shownScenarios(report);
  const joined = scenarios.flatMap(({ entries }) => joinedByPlace(entries.filter(isExpected)));
  if (isVerbose) return joined;
  return scenarios.length === 1 && report.verdict !== 'failed' ? joined.slice(0, 1) : [];
}

function isExpected({ status }: JudgedEntry): boolean {
  return status === 'expected';
}

function expectedFacts({ entries }: JudgedScenario, inBlocks: readonly JudgedEntry[], isShown: boolean): Fact[] {
  const names = entries.filter((entry) => isExpected(entry) && !inBlocks.includes(entry)).map(({ name }) => name);
  return fact('Expected', isShown && names.length > 0 ? [names.join('; ')] : []);
}

function countOf(scenario: JudgedScenario, report: JudgedReport) {
  const { suite, verdict } = scenario;
  return { name: suite.name, text: `${verdictStyles[verdict].mark} ${verdict}: ${outcomeOf(scenario, report)}` };
}

/** Says what the scenarios have checked, and what weakens that. */
function coverageFacts(scenarios: readonly JudgedScenario[], isVerbose: boolean): Fact[] {
  const sumOf = (some: readonly JudgedScenario[]) => sumOfCounters(some.map(({ counters }) => counters));
  // The counts by fault class replace the faults of a plan.
  const hasFaults = scenarios.some(({ plan }) => plan === null || isVerbose);
  // A coverage point is unreached if no scenario of its protocol reaches it.
  const byProtocol = groupBy(isVerbose ? scenarios : [], ({ suite }) => protocolLabel(suite));
  return [
    ...mergedFacts(scenarios, ({ counters }) => fact('Checked', checkedLines(counters, isVerbose))),
    ...(hasFaults ? faultFacts(sumOf(scenarios), isVerbose) : []),
    ...mergedFacts(scenarios, (scenario) =>
      fact('Reached', hasWorlds(scenario) ? reachedLines(scenario.counters) : []),
    ),
    // Each scenario has its own figures, so many scenarios would fill the screen.
    ...(scenarios.length === 1 || isVerbose ? mergedFacts(scenarios, ({ counters }) => latencyFacts(counters)) : []),
    ...mergedFacts(scenarios, (scenario) => [
      ...fact('Gaps', hasOnlyShortRun(scenario) ? [shortRunText(scenario)] : [], 'warning'),
      ...gapFacts(scenario.counters),
      // A written scenario chooses its own faults.
      ...fact('Gaps', scenario.smokeRuns === null ? [] : untestedModelLines(scenario.counters), 'warning'),
      ...planFacts(scenario, isVerbose),
    ]),
    ...byProtocol.flatMap((group) => [
      ...fact('Protocol', byProtocol.length > 1 ? [protocolLabel(group[0].suite)] : []),
      ...verboseFacts(sumOf(group)),
    ]),
  ];
}

/** Whether the scenario's runs were the random worlds of a protocol's search. */
function hasWorlds({ smokeRuns, counters }: JudgedScenario): boolean {
  return smokeRuns !== null || counters.largeRuns > 0;
}

function shortRunText({ counters: { broadcasts } }: JudgedScenario): string {
  return `a short run checks only the setup: ${pluralize(broadcasts, 'message')}, one at a time`;
}

/** The latency and the load help to explain a late message or a stuck system. */
function slownessFacts(scenarios: readonly JudgedScenario[]): Fact[] {
  return mergedFacts(scenarios, ({ verdict, entries, counters }) =>
    verdict === 'failed' && entries.some(isAboutTime) ? latencyFacts(counters) : [],
  );
}

const repeatsText = `${maxRepeats} failing seeds have brought no new finding; ${optionTexts.moreSeeds.command}`;

const maxNames = 3;

function mergedFacts(scenarios: readonly JudgedScenario[], factsOf: (scenario: JudgedScenario) => Fact[]): Fact[] {
  return mergeFacts(scenarios, factsOf, (some) =>
    some.length > maxNames ? pluralize(some.length, 'scenario') : some.map(({ suite }) => suite.name).join(', '),
  );
}

function baseLines({ base, verdict }: JudgedScenario): string[] {
  if (base === null || verdict === 'failed') return [];
  if (!base.hasScenario) return ['the base lacks this scenario'];
  return [`compared with ${pluralize(base.runs, base.isCached ? 'cached run' : 'run')} of the base`];
}

function adviceLines({ tests }: JudgedScenario): string[] {
  const failsWithRooms = tests.some(({ row, verdict }) => row === roomsRow && verdict === 'failed');
  return failsWithRooms
    ? ['if the service has only certain rooms, or ignores rooms, list them in `topology.rooms`']
    : [];
}

/** Says why scenarios, tests and runs have no verdict, unless the verdict's line says it. */
function openFacts(report: JudgedReport, isVerbose: boolean): Fact[] {
  const { scenarios, ended, errors, bug } = report;
  const isExplained = ended === 'interrupted' || ended === 'first-failure' || errors.length > 0 || bug !== null;
  return scenarios.flatMap((scenario) => {
    const { suite, verdict, unfinished } = scenario;
    const isOutOfTime = lacksSmokeTests(scenario, report);
    const questions = scenario.questions
      .filter((question) => !(isExplained && question === incomplete))
      .filter(({ kind }) => !(isOutOfTime && kind === 'no-smoke-tests'));
    const needsTime = verdict === 'inconclusive' && ended !== 'interrupted';
    // An interrupt ends a run on each worker. The oldest is most likely the one that the user has waited for.
    const interrupted = ended === 'interrupted' && unfinished.find(({ activities = [] }) => activities.length > 0);
    const cutOff = unfinished.filter((run) => !run.isAtDeadline || run === interrupted || needsTime || isVerbose);
    const facts = [
      ...questionFacts({ verdict, questions }),
      ...(verdict !== 'failed' || isVerbose ? inconclusiveTestFacts(scenario) : []),
      ...fact('Open', verdict !== 'failed' || isVerbose ? inconclusiveRunLines(scenario) : [], 'warning'),
      ...fact(
        'Cut off',
        cutOff.flatMap((run) => cutOffLines(run, verdict === 'inconclusive')),
        'warning',
      ),
      ...fact('Slow', needsTime && !isVerbose ? slowestRunLines(scenario.counters) : [], 'warning'),
    ];
    return [...fact('Scenario', scenarios.length > 1 && facts.length > 0 ? [suite.name] : []), ...facts];
  });
}

/**
 * Gives the reason for each inconclusive run, unless the scenario has that open question too. These runs need no remedy,
 * because other runs have closed their gaps.
 */
function inconclusiveRunLines({ counters, questions }: JudgedScenario): string[] {
  const { count, examples } = counters.randomRuns.inconclusive;
  const questionOf = (run: (typeof examples)[number]) => itemAt(run.questions, 0);
  const unexplained = examples.filter((run) => !questions.some(({ kind }) => kind === questionOf(run).kind));
  const lines = groupBy(unexplained, (run) => questionOf(run).reason).map((runs) => {
    const seeds = runs.map(({ seed }) => seed).join(', ');
    return `${runs.length === 1 ? 'seed' : 'seeds'} ${seeds}: ${questionOf(runs[0]).reason}`;
  });
  const isCut = lines.length > 0 && count > examples.length;
  return isCut ? [...lines, `and ${pluralize(count - examples.length, 'more run')}`] : lines;
}

/** With `hasQuestion`, an open question has already named a run without a result. */
function cutOffLines(run: UnfinishedRun, hasQuestion: boolean): string[] {
  const { why, isAtDeadline, waitsFor, activities = [], output = [], traffic = [], spent } = run;
  return [
    ...(hasQuestion && !isAtDeadline ? [] : [`${nameOfRun(run)}: ${why}`]),
    ...(waitsFor === undefined ? [] : [`tutti was waiting for ${waitsFor}`]),
    ...activities,
    ...traffic,
    ...(spent ? slownessLines(spent) : []),
    ...lastOutputLines(output),
  ];
}

/**
 * Formats `run`, `explore` and `merge` as text. Entries are printed as soon as they are found. The final report has
 * the result of each scenario, the list of entries with their usual fixes, and then other advice.
 */

import { escapeLineBreaks } from '../base/escape.ts';
import { groupBy } from '../base/lists.ts';
import { outOfTime } from '../judge/index.ts';
import { nameOfRun } from '../run/index.ts';
import type { UnfinishedRun } from '../search/report.ts';
import { sumOfCounters } from '../search/totals/counters.ts';
import {
  causeIdOf,
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  questionOfUnfinished,
} from '../search/verdicts.ts';
import {
  type EntryOptions,
  entryLines,
  entryRecordOf,
  isOpen,
  locationOf,
  shownScenarios,
  waivedEntryLines,
} from './entries.ts';
import { pluralize } from './format.ts';
import { faultsSection, formatCounts, neverLines } from './run-sections.ts';
import { hasOwnSections, type ScenarioTextOptions, scenariosSummary, scenariosText } from './scenario-text.ts';
import { section, wrapItems } from './sections.ts';
import { slowestRunLines, slownessLines } from './slowness.ts';
import { adviceOf } from './table.ts';
import { questionLines } from './verdict.ts';
import { recordLines } from './violation.ts';

/** Formats the final report, which is printed after the announcements. It has no trailing newline. */
export function explorationText(report: JudgedReport, options: ScenarioTextOptions): string {
  const scenarios = shownScenarios(report);
  const planned = scenarios.filter(({ plan }) => plan !== null);
  const hasTotals = scenarios.length > 1 || (scenarios.length === 0 && report.ended !== 'interrupted');
  const advice = planned.flatMap((scenario) =>
    adviceOf(scenario).map(({ text, command }) => [planned.length > 1 && `${scenario.suite.name}:`, text, command]),
  );
  const ofTime = report.questions.filter((question) => question === outOfTime);
  const paragraphs = [
    [scenariosText(report, options)],
    [...summaryLines(report, options), ...unfinishedLines(report, options), ...waivedEntryLines(report, options)],
    hasTotals ? [scenariosSummary(scenarios, report.measured.wallMs, options.colors)] : [],
    [...entryLines(report, options), ...advice.map((parts) => parts.filter(Boolean).join(' '))],
    questionLines({ verdict: report.verdict, questions: ofTime }, options.colors),
  ];
  return paragraphs.flatMap((lines) => lines.join('\n') || []).join('\n\n');
}

/** Announces each entry once: with its timeline, or in one line if an earlier entry has its key and cause. */
export class Announcements {
  readonly #options: EntryOptions;
  readonly #entries = new Set<string>();
  readonly #causes = new Set<string>();

  constructor(options: EntryOptions) {
    this.#options = options;
  }

  /** Each text ends with a blank line. */
  textsOf(entries: readonly JudgedEntry[]): string[] {
    return entries.filter(isOpen).flatMap((entry) => {
      const id = `${entry.suite.fileStem} ${entry.name}`;
      if (this.#entries.has(id)) return [];
      this.#entries.add(id);
      return `${this.#linesOf(entry).join('\n')}\n`;
    });
  }

  #linesOf(entry: JudgedEntry): readonly string[] {
    const { colors } = this.#options;
    const headline = `${colors.bad('Found:')} ${colors.strong(escapeLineBreaks(entry.name))}`;
    if (this.#causes.has(causeIdOf(entry))) return [`${headline}   ${locationOf(entry, this.#options)}`];
    this.#causes.add(causeIdOf(entry));
    const source = `${entry.suite.name}, ${nameOfRun(entry.run)}`;
    return [headline, ...recordLines(entryRecordOf(entry, this.#options), colors, source)];
  }
}

function countersOfAll(scenarios: readonly JudgedScenario[]) {
  return sumOfCounters(scenarios.map(({ counters }) => counters));
}

/** The sections that cover all scenarios without sections of their own. */
function summaryLines(report: JudgedReport, options: EntryOptions): string[] {
  const { colors, isVerbose } = options;
  const { shard } = report;
  const scenarios = shownScenarios(report);
  const summed = scenarios.filter(({ plan }) => plan !== null || !hasOwnSections(report, options));
  const withoutPlan = summed.filter(({ plan }) => plan === null);
  const searched = summed.filter(({ suite }) => !suite.isRegression);
  const ofProtocols = groupBy(searched, ({ suite }) => `${suite.protocol} ${suite.mutant}`).flatMap((group) =>
    neverLines(`coverage points of ${group[0].suite.protocol}:`, countersOfAll(group).unreached ?? []),
  );
  const ofScenarios = scenarios.flatMap(({ suite, counters }) => {
    const missing = suite.sometimes.filter((name) => !Object.hasOwn(counters.sometimes, name));
    return suite.isRegression ? [] : neverLines(`${suite.name} expects`, missing);
  });
  const hasFaults = summed.length > 0 && withoutPlan.length === summed.length;
  return [
    ...(hasFaults ? faultsSection(countersOfAll(summed), colors) : []),
    ...section('sometimes', isVerbose ? wrapItems(formatCounts(countersOfAll(searched).sometimes)) : [], colors.strong),
    ...section('unreached', [...ofProtocols, ...ofScenarios], colors.warn),
    ...section('shard', shard === null ? [] : [`${shard.index} of ${shard.of}`], colors.strong),
    ...section('slow', slowestRunLines(countersOfAll(withoutPlan)), colors.warn),
  ];
}

function unfinishedLines({ scenarios, ended }: JudgedReport, { colors }: EntryOptions): string[] {
  const runs = scenarios.flatMap(({ suite, unfinished }) =>
    unfinished.map((run) => ({ scenario: suite.name, ...run })),
  );
  const atDeadline = ended === 'interrupted' ? [] : runs.filter(({ isAtDeadline }) => isAtDeadline);
  const withoutResult = runs.filter(({ isAtDeadline }) => !isAtDeadline);
  const notStarted = scenarios.reduce((total, scenario) => total + scenario.notStarted, 0);
  const ofBudget =
    notStarted === 0 ? [] : [`${pluralize(notStarted, 'run was', 'runs were')} not started; raise --for`];
  const remedies = new Set(withoutResult.map((run) => questionOfUnfinished(run).remedy));
  return [
    ...section('time is up', [...atDeadline.flatMap(linesOfRun), ...ofBudget], colors.warn),
    ...section('no result', [...withoutResult.flatMap(linesOfRun), ...remedies], colors.warn),
  ];
}

function linesOfRun(run: UnfinishedRun & { readonly scenario: string }): string[] {
  const { scenario, why, output = [], traffic = [], spent } = run;
  return [
    `${scenario} ${nameOfRun(run)}: ${why}`,
    ...[...traffic, ...(spent ? slownessLines(spent) : [])].map((line) => `  ${line}`),
    ...output.flatMap(({ node, lines }) => [`  last output of ${node}:`, ...lines.map((line) => `    ${line}`)]),
  ];
}

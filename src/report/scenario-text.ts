/**
 * Formats the result of each scenario of `run`, `explore` and `merge`: a headline, and what the runs checked and
 * exercised. The entries of the search describe the findings.
 */

import { groupBy } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { incomplete } from '../judge/index.ts';
import { labelOfRun, nameOfRun, type RunResult } from '../run/index.ts';
import type { RunId } from '../search/totals/counters.ts';
import { type JudgedReport, type JudgedScenario, unitOf } from '../search/verdicts.ts';
import { checkedLines, checkedText } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { type EntryOptions, extentText, rerunCall, shownScenarios } from './entries.ts';
import {
  type Colors,
  type Column,
  colorsAt,
  columnWidths,
  formatCount,
  formatRow,
  pluralize,
  shortDuration,
} from './format.ts';
import { gapsOfPass } from './gaps.ts';
import { generatedLines } from './generated-text.ts';
import { briefSections, crashLines, exercisedSections, remarkSections } from './run-sections.ts';
import { protocolLabel } from './run-text.ts';
import { section } from './sections.ts';
import { planExtentText, type ResultTable, resultTable, tableText } from './table.ts';
import { failedAsExpected, questionLines, verdictInWords, verdictStyles } from './verdict.ts';
import { countsSection, violationLines } from './violation.ts';

export interface ScenarioTextOptions extends EntryOptions {
  /** The scenario that `chaos` has generated, if the command makes only one run. */
  readonly generatedScenario?: RunResult['generatedScenario'] | undefined;
}

/** Whether each scenario gets its own sections. Otherwise it gets a few lines, and the report adds up the rest. */
export function hasOwnSections(report: JudgedReport, { isVerbose = false }: EntryOptions): boolean {
  return isVerbose || shownScenarios(report).length === 1;
}

/** The text has no trailing newline. */
export function scenariosText(report: JudgedReport, options: ScenarioTextOptions): string {
  const { colors } = options;
  const scenarios = shownScenarios(report);
  const widths = headlineWidths(scenarios);
  const texts = scenarios.map((scenario) => {
    const { wallMs } = scenarios.length === 1 ? report.measured : scenario.counters.measured;
    // The section `no result` describes the runs without a result.
    const questions = scenario.questions.filter((question) => question.kind !== 'no-result' || question === incomplete);
    const text = [
      headline(scenario, widths, wallMs, colors),
      ...outsideModelLines(scenario, colors),
      ...questionLines({ ...scenario, questions }, colors),
      ...(scenario.plan === null
        ? resultLines(scenario, hasOwnSections(report, options), options)
        : [
            ...warningLines(scenario, colors),
            ...repeatSection(scenario, [], colors),
            tableText(shownTable(scenario, report, options), colors),
          ]),
    ].join('\n');
    return text.includes('\n\n') ? `${text}\n` : text;
  });
  return texts.join('\n').trimEnd();
}

/** The gaps of a search matter once it passes. Until then, `plan` counts the inconclusive tests. */
function shownTable(
  scenario: JudgedScenario,
  report: JudgedReport,
  { out, isVerbose = false }: EntryOptions,
): ResultTable {
  const { verdict } = scenario;
  const table = resultTable(scenario, report, out, isVerbose);
  if (isVerbose || verdict !== 'failed') return table;
  return {
    ...table,
    rows: table.rows.filter(({ cells }) => cells.some(({ text }) => text !== '' && text !== 'inconclusive')),
    facts: table.facts.filter(({ label }) => label !== 'checked' && label !== 'reduced'),
  };
}

const maxExpected = 3;

function resultLines(scenario: JudgedScenario, hasSections: boolean, options: ScenarioTextOptions): string[] {
  const { verdict, entries, counters } = scenario;
  const { colors } = options;
  const expected = entries.filter(({ status }) => status === 'expected');
  // An expected entry is not announced, so its timeline is printed here.
  const byKey = hasSections && verdict !== 'failed' ? groupBy(expected, ({ key }) => idOfKey(key)) : [];
  const shown = byKey.map(([first]) => first).slice(0, counters.runs === 1 ? 1 : maxExpected);
  const needsCommand = hasSections && verdict === 'passed' && shown.length === 0;
  const toRepeat = needsCommand && counters.firstRun ? [counters.firstRun] : shown.map(({ run }) => run);
  return [
    ...(hasSections ? [] : compactLines(scenario, colors)),
    ...expected.map((entry) =>
      colors.faint(`   expected: ${entry.name}${counters.runs > 1 ? `, ${extentText(entry)}` : ''}`),
    ),
    ...shown.flatMap(({ run, report }) => [
      '',
      ...(counters.runs === 1 ? [] : [`  ${colors.strong(nameOfRun(run))}`]),
      ...violationLines({ ...report, questions: [] }, colors),
    ]),
    ...(hasSections && shown.length === 0 ? [''] : []),
    ...(hasSections ? sectionLines(scenario, options) : []),
    ...repeatSection(scenario, toRepeat, colors),
  ];
}

function compactLines(scenario: JudgedScenario, colors: Colors): string[] {
  return [
    colors.faint(`   checked for ${checkedText(scenario.counters, false)}`),
    ...crashLines(scenario.counters).map((crash) => colors.warn(`   crashed: ${crash}`)),
    ...warningLines(scenario, colors),
  ];
}

function warningLines({ counters }: JudgedScenario, colors: Colors): string[] {
  return counters.warnings.map((text) => colors.warn(`   warning: ${text}`));
}

function sectionLines({ verdict, entries: [entry], counters }: JudgedScenario, options: ScenarioTextOptions): string[] {
  const { colors, isVerbose, generatedScenario } = options;
  const { runs, measured, coverage, digest } = counters;
  const isOfOnlyRun = runs === 1 && entry !== undefined && entry.failure.counterexample === undefined;
  const counts = verdict === 'failed' && isOfOnlyRun ? countsSection(entry.report, colors) : [];
  if (isVerbose) {
    const hasRepeated = measured.repeatedRuns > 0 && coverage.diverged.count === 0;
    const repeated = `${pluralize(measured.repeatedRuns, 'run was', 'runs were')} repeated, with the same result`;
    return [
      ...counts,
      ...exercisedSections(counters, colors, true),
      ...section('generated', generatedLines(generatedScenario ?? {}), colors.strong),
      ...section('self-check', hasRepeated ? [repeated] : [], colors.strong),
      ...section('digest', runs === 1 ? [digest] : [], colors.strong),
    ];
  }
  if (verdict !== 'failed') return briefSections(counters, colors);
  return [
    ...counts,
    ...section('checked', checkedLines(counters, false), colors.strong),
    ...remarkSections(counters, colors),
  ];
}

/** The commands for the `shown` runs, and for a run that makes the scenario inconclusive. */
function repeatSection(
  { suite, verdict, counters }: JudgedScenario,
  shown: readonly RunId[],
  colors: Colors,
): string[] {
  const doubts = verdict === 'inconclusive' ? Object.values(counters.coverage.doubts) : [];
  const inDoubt = doubts.flatMap(({ examples }) => examples).slice(0, 1);
  const calls = [...shown, ...inDoubt].map((run) => rerunCall(suite, run));
  const [diverged] = counters.coverage.diverged.examples;
  if (diverged !== undefined) {
    // The command has to execute the run twice. `tutti run` repeats its first seed only if it has several seeds.
    const call = rerunCall(suite, diverged);
    const twice = call.command === 'explore' ? { selfCheck: '100%' } : { seeds: '2' };
    calls.unshift({ ...call, options: { ...call.options, ...twice } });
  }
  return section('repeat', [...new Set(calls.map(commandLine))], colors.strong);
}

function headlineWidths(scenarios: readonly JudgedScenario[]): readonly number[] {
  const rows = scenarios.map((scenario) => [
    verdictInWords(scenario).padEnd('inconclusive'.length),
    scenario.suite.name,
    protocolLabel(scenario.suite),
    describeRuns(scenario),
  ]);
  return [1, ...columnWidths(rows), 16, 18, 6];
}

function headline(scenario: JudgedScenario, widths: readonly number[], wallMs: number, colors: Colors): string {
  const { verdict, suite, counters, plan } = scenario;
  const { mark, color } = verdictStyles[verdict];
  const gaps = gapsOfPass(scenario);
  const row = [
    mark,
    verdictInWords(scenario),
    suite.name,
    protocolLabel(suite),
    [...gaps, plan ? planExtentText(scenario) : describeRuns(scenario)].join('; '),
    pluralize(counters.events, 'event'),
    pluralize(counters.deliveries, 'delivery', 'deliveries'),
    formatWallTime(wallMs),
  ];
  const figure: Column = { align: 'right', paint: colors.faint };
  const left: Column = { align: 'left' };
  const coloured: Column = { align: 'left', paint: colors[color] };
  const name: Column = { align: 'left', paint: colors.strong };
  const ofExtent: Column = gaps.length > 0 ? { align: 'left', paint: colors.warn } : left;
  return formatRow(row, widths, [coloured, coloured, name, left, ofExtent, figure, figure, figure]);
}

/** Warns about faults beyond those that the system claims to survive. */
function outsideModelLines({ suite, counters: { runs, outsideModel } }: JudgedScenario, colors: Colors): string[] {
  if (outsideModel.runs === 0) return [];
  const inRuns = runs === 1 ? '' : ` in ${formatCount(outsideModel.runs)} of ${pluralize(runs, 'run')}`;
  return [
    colors.warn(`   more faults than ${suite.protocol} claims to survive${inRuns}: ${outsideModel.faults.join(', ')}`),
  ];
}

/** The last lines of a command: the scenarios that have not passed, and totals. */
export function scenariosSummary(scenarios: readonly JudgedScenario[], wallMs: number, colors: Colors): string {
  const runs = scenarios.reduce((total, scenario) => total + scenario.counters.runs, 0);
  const figures = [
    verdictCounts(scenarios, colors),
    ...(runs === scenarios.length ? [] : [pluralize(runs, 'run')]),
    formatWallTime(wallMs),
  ];
  const names = scenarios
    .filter(({ verdict }) => verdict !== 'passed')
    .map((scenario) => {
      const { mark, color } = verdictStyles[scenario.verdict];
      return `  ${colors[color](mark)} ${scenario.suite.name}  ${protocolLabel(scenario.suite)}`;
    });
  return [...names, figures.join(', ')].join('\n');
}

/** `5 scenarios: 4 passed, 1 failed` */
export function verdictCounts(scenarios: readonly JudgedScenario[], colors: Colors = colorsAt(0)): string {
  const counts = ['passed', failedAsExpected, 'failed', 'inconclusive'].flatMap((words) => {
    const alike = scenarios.filter((scenario) => verdictInWords(scenario) === words);
    const [first] = alike;
    // Remove the comma from "failed, as expected", because commas separate the counts.
    const text = `${formatCount(alike.length)} ${words.replace(',', '')}`;
    return first === undefined ? [] : colors[verdictStyles[first.verdict].color](text);
  });
  return [pluralize(scenarios.length, 'scenario'), counts.join(', ')].filter(Boolean).join(': ');
}

function describeRuns(scenario: JudgedScenario): string {
  const { runs, firstRun } = scenario.counters;
  if (runs > 1 || firstRun === null) return `${runs} ${unitOf(scenario)}s`;
  return unitOf(scenario) === 'run' ? labelOfRun(firstRun) : `seed ${firstRun.seed}`;
}

function formatWallTime(wallMs: number): string {
  return shortDuration(Math.round(wallMs) * 1000);
}

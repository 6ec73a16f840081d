/**
 * Formats the result of each scenario of `run`, `explore` and `merge`: a headline, and what the runs checked and
 * exercised. The entries of the search describe the findings.
 */

import { groupBy, itemAt } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { type BatchDimension, findingsToReport, incomplete, withoutCoverageGaps } from '../judge/index.ts';
import { type Batch, findingToShow, labelOfRun, nameOfRun, type RunResult } from '../run/index.ts';
import type { PlanTable } from '../search/plan-table.ts';
import type { Suite } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { checkedLines, checkedText } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { type EntryOptions, rerunCall } from './entries.ts';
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
import { gapsOfPass, inconclusiveCounts } from './gaps.ts';
import { briefSections, crashLines, exercisedSections, remarkSections } from './run-sections.ts';
import { protocolLabel, waivedLabels, waivedLines } from './run-text.ts';
import { section } from './sections.ts';
import { extentText, type ResultTable, resultTable, tableText } from './table.ts';
import { sumOf, uniqueTexts } from './totals.ts';
import { failedAsExpected, findingTexts, questionLines, verdictInWords, verdictStyles } from './verdict.ts';
import { countsSection, violationLines } from './violation.ts';

interface ScenarioResult {
  readonly suite: Suite;
  readonly batch: Batch;
  readonly table: PlanTable | undefined;
  readonly hasEntries: boolean;
}

/** Whether each scenario gets its own sections. Otherwise it gets a few lines, and the report adds up the rest. */
export function hasOwnSections({ batches }: ExplorationSummary, { isVerbose = false }: EntryOptions): boolean {
  return isVerbose || batches.length === 1;
}

/** The text has no trailing newline. */
export function scenariosText(exploration: ExplorationSummary, options: EntryOptions): string {
  const { batches, tables, failures, results } = exploration;
  const { colors } = options;
  const scenarios = batches.map(({ suite, batch }): ScenarioResult => {
    const table = tables.find((each) => each.suite === suite);
    return { suite, batch, table, hasEntries: failures.some((each) => each.suite === suite) };
  });
  const widths = headlineWidths(batches.map(({ batch }) => batch));
  const wallMs = batches.length === 1 ? results.timing.wallMs : undefined;
  const texts = scenarios.map((scenario) => {
    const { batch, table } = scenario;
    // The section `no result` describes the runs without a result.
    const questions = batch.questions.filter((question) => question.kind !== 'no-result' || question === incomplete);
    const text = [
      headline(scenario, widths, wallMs, colors),
      ...outsideModelLines(batch, colors),
      ...questionLines({ ...batch, questions }, colors),
      ...(table === undefined
        ? resultLines(scenario, hasOwnSections(exploration, options), options)
        : [
            ...warningLines(batch, colors),
            ...repeatSection(scenario, [], colors),
            tableText(shownTable(table, batch, options), colors),
          ]),
    ].join('\n');
    return text.includes('\n\n') ? `${text}\n` : text;
  });
  return texts.join('\n').trimEnd();
}

/** The gaps of a search matter once it passes. Until then, `plan` counts the inconclusive tests. */
function shownTable(plan: PlanTable, { verdict }: Batch, { out, isVerbose = false }: EntryOptions): ResultTable {
  const table = resultTable(plan, out, isVerbose);
  if (isVerbose || verdict !== 'failed') return table;
  return {
    ...table,
    rows: table.rows.filter(({ cells }) => cells.some(({ text }) => text !== '' && text !== 'inconclusive')),
    facts: table.facts.filter(({ label }) => label !== 'checked' && label !== 'reduced'),
  };
}

function resultLines(scenario: ScenarioResult, hasSections: boolean, options: EntryOptions): string[] {
  const { batch, hasEntries } = scenario;
  const { colors } = options;
  const { runs } = batch;
  // A failed regression and a waived finding have no entry, so their timelines are printed here.
  const shown = !hasEntries && (hasSections || batch.verdict === 'failed') ? exampleRuns(batch) : [];
  const isSingleRun = runs.length === 1;
  const rates = isSingleRun ? [] : findingsToReport(batch).map(({ explanation: _, notes: _notes, ...rest }) => rest);
  const needsCommand = hasSections && batch.verdict === 'passed' && shown.length === 0;
  return [
    ...(hasSections ? [] : compactLines(batch, colors)),
    ...findingTexts(rates, '✗ ').map((text) => `  ${colors.bad(text)}`),
    ...(shown.length === 0 ? waivedLines : waivedLabels)(batch, colors),
    ...shown.flatMap((run) => [
      '',
      ...(isSingleRun ? [] : [`  ${colors.strong(nameOfRun(run))}`]),
      ...violationLines({ ...run, questions: [], finding: findingToShow(run), timeline: [] }, colors),
    ]),
    ...(hasSections && shown.length === 0 ? [''] : []),
    ...(hasSections ? sectionLines(scenario, options) : []),
    ...repeatSection(scenario, needsCommand ? runs.slice(0, 1) : shown, colors),
  ];
}

function compactLines(batch: Batch, colors: Colors): string[] {
  return [
    colors.faint(`   checked for ${checkedText(batch.runs, false)}`),
    ...crashLines(batch.runs).map((crash) => colors.warn(`   crashed: ${crash}`)),
    ...warningLines(batch, colors),
  ];
}

function warningLines({ runs }: Batch, colors: Colors): string[] {
  return uniqueTexts(runs.flatMap(({ warnings }) => warnings)).map((text) => colors.warn(`   warning: ${text}`));
}

function sectionLines({ batch, hasEntries }: ScenarioResult, { colors, isVerbose }: EntryOptions): string[] {
  const { runs, selfChecks } = batch;
  const only = runs.length === 1 ? runs[0] : undefined;
  const counts = hasEntries && only ? countsSection(only, colors) : [];
  if (isVerbose) {
    const hasDiverged = selfChecks.some(({ divergence }) => divergence !== undefined);
    return [
      ...counts,
      ...exercisedSections(runs, colors, true),
      ...section('self-check', hasDiverged ? [] : selfCheckLines(batch), colors.strong),
      ...section('digest', only ? [only.digest] : [], colors.strong),
    ];
  }
  if (!hasEntries) return briefSections(runs, colors);
  return [...counts, ...section('checked', checkedLines(runs, false), colors.strong), ...remarkSections(runs, colors)];
}

/** The commands for the `shown` runs, and for a run that makes the scenario inconclusive. */
function repeatSection({ suite, batch }: ScenarioResult, shown: readonly RunResult[], colors: Colors): string[] {
  const { verdict, runs, selfChecks } = batch;
  const inDoubt = runs.find((run) => verdict === 'inconclusive' && withoutCoverageGaps(run).verdict === 'inconclusive');
  const calls = [...new Set([...shown, inDoubt ?? []].flat())].map((run) => rerunCall(suite, run));
  const diverged = selfChecks.find(({ divergence }) => divergence !== undefined);
  if (diverged !== undefined) {
    // The command has to execute the run twice. `tutti run` repeats its first seed only if it has several seeds.
    const call = rerunCall(suite, diverged);
    const twice = call.command === 'explore' ? { selfCheck: '100%' } : { seeds: '2' };
    calls.unshift({ ...call, options: { ...call.options, ...twice } });
  }
  return section('repeat', calls.map(commandLine), colors.strong);
}

const maxExampleRuns = 3;

/** One run for each key: a failed run, or else one with the timeline of a waived finding. */
function exampleRuns({ runs, verdict }: Batch): readonly RunResult[] {
  const candidates = runs
    .filter(({ findings }) => findings.length > 0)
    .filter((run) => verdict !== 'failed' || run.verdict === 'failed');
  const byKey = groupBy(candidates, ({ findings }) => idOfKey(itemAt(findings, 0).key));
  return byKey.map(([first]) => first).slice(0, maxExampleRuns);
}

function headlineWidths(batches: readonly Batch[]): readonly number[] {
  const rows = batches.map((batch) => [
    verdictInWords(batch).padEnd('inconclusive'.length),
    batch.scenario,
    protocolLabel(batch),
    describeSeeds(batch.runs.map(labelOfRun), batch.unit),
  ]);
  return [1, ...columnWidths(rows), 16, 18, 6];
}

function headline(
  { batch, table }: ScenarioResult,
  widths: readonly number[],
  wallMs: number | undefined,
  colors: Colors,
): string {
  const { verdict, runs } = batch;
  const { mark, color } = verdictStyles[verdict];
  const events = sumOf(runs, (run) => run.events);
  const deliveries = sumOf(runs, (run) => run.deliveries);
  const gaps = gapsOfPass(batch, table && inconclusiveCounts(table));
  const row = [
    mark,
    verdictInWords(batch),
    batch.scenario,
    protocolLabel(batch),
    [...gaps, table ? extentText(table) : describeSeeds(runs.map(labelOfRun), batch.unit)].join('; '),
    pluralize(events, 'event'),
    pluralize(deliveries, 'delivery', 'deliveries'),
    formatWallTime(wallMs ?? sumOf(runs, (run) => run.wallMs)),
  ];
  const figure: Column = { align: 'right', paint: colors.faint };
  const left: Column = { align: 'left' };
  const coloured: Column = { align: 'left', paint: colors[color] };
  const name: Column = { align: 'left', paint: colors.strong };
  const ofExtent: Column = gaps.length > 0 ? { align: 'left', paint: colors.warn } : left;
  return formatRow(row, widths, [coloured, coloured, name, left, ofExtent, figure, figure, figure]);
}

/** Warns about faults beyond those that the system claims to survive. */
function outsideModelLines({ protocol, runs }: Batch, colors: Colors): string[] {
  const names = new Set(runs.flatMap((run) => run.outsideModel));
  if (names.size === 0) return [];
  const count = runs.filter((run) => run.outsideModel.length > 0).length;
  const inRuns = runs.length === 1 ? '' : ` in ${formatCount(count)} of ${pluralize(runs.length, 'run')}`;
  return [colors.warn(`   more faults than ${protocol} claims to survive${inRuns}: ${[...names].sort().join(', ')}`)];
}

/** The last lines of a command: the scenarios that have not passed, and totals. */
export function batchesSummary(batches: readonly Batch[], wallMs: number, colors: Colors): string {
  const runs = batches.reduce((total, batch) => total + batch.runs.length, 0);
  const figures = [
    verdictCounts(batches, colors),
    ...(runs === batches.length ? [] : [pluralize(runs, 'run')]),
    formatWallTime(wallMs),
  ];
  const names = batches
    .filter(({ verdict }) => verdict !== 'passed')
    .map((batch) => {
      const { mark, color } = verdictStyles[batch.verdict];
      return `  ${colors[color](mark)} ${batch.scenario}  ${protocolLabel(batch)}`;
    });
  return [...names, figures.join(', ')].join('\n');
}

/** `5 scenarios: 4 passed, 1 failed` */
export function verdictCounts(batches: readonly Batch[], colors: Colors = colorsAt(0)): string {
  const counts = ['passed', failedAsExpected, 'failed', 'inconclusive'].flatMap((words) => {
    const alike = batches.filter((batch) => verdictInWords(batch) === words);
    const [first] = alike;
    // Remove the comma from "failed, as expected", because commas separate the counts.
    const text = `${formatCount(alike.length)} ${words.replace(',', '')}`;
    return first === undefined ? [] : colors[verdictStyles[first.verdict].color](text);
  });
  return [pluralize(batches.length, 'scenario'), counts.join(', ')].filter(Boolean).join(': ');
}

function selfCheckLines({ selfChecks }: Batch): string[] {
  if (selfChecks.length < 2) return selfChecks.map((run) => `${nameOfRun(run)} ran twice with the same result`);
  return [`${selfChecks.length} seeds ran twice with the same results`];
}

function describeSeeds(seeds: readonly string[], each: BatchDimension = 'seed'): string {
  if (seeds.length > 1) return `${seeds.length} ${each}s`;
  if (each === 'run') return seeds.join();
  // `defaults` stands for a run that replays recorded random choices, and so has no seed.
  return seeds[0] === 'defaults' ? 'recorded' : `seed ${seeds[0]}`;
}

function formatWallTime(wallMs: number): string {
  return shortDuration(Math.round(wallMs) * 1000);
}

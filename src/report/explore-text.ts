/**
 * Formats `run`, `explore` and `merge` as text. Findings are printed as soon as they are found. The final report has
 * the result of each scenario, the list of findings with their usual fixes, and then other advice.
 */

import { escapeLineBreaks } from '../base/escape.ts';
import { nameOfRun } from '../run/index.ts';
import type { RunWithoutResult } from '../search/results.ts';
import { type ExplorationSummary, questionOfUnfinished } from '../search/summary.ts';
import {
  allowedExitLines,
  type EntryDraft,
  type EntryOptions,
  entryLabel,
  entryLines,
  entryRecordOf,
} from './entries.ts';
import { pluralize } from './format.ts';
import { faultsSection, formatCounts, neverLines } from './run-sections.ts';
import { batchesSummary, hasOwnSections, scenariosText } from './scenario-text.ts';
import { section, wrapItems } from './sections.ts';
import { slownessLines } from './slowness.ts';
import { adviceOf } from './table.ts';
import { sumCounts } from './totals.ts';
import { recordLines } from './violation.ts';

/** Formats the final report, which is printed after the details of each failure. It has no trailing newline. */
export function explorationText(exploration: ExplorationSummary, options: EntryOptions): string {
  const { failures, known, tables, results } = exploration;
  const { colors } = options;
  const batches = exploration.batches.map(({ batch }) => batch);
  const hasTotals = batches.length > 1 || (batches.length === 0 && results.ended !== 'interrupted');
  const advice = tables.flatMap((table) =>
    adviceOf(table).map(({ text, command }) => [tables.length > 1 && `${table.suite.name}:`, text, command]),
  );
  const paragraphs = [
    [scenariosText(exploration, options)],
    [...summaryLines(exploration, options), ...allowedExitLines(exploration, options)],
    hasTotals ? [batchesSummary(batches, results.timing.wallMs, colors)] : [],
    [
      ...entryLines(failures, known, batches.length > 1, options),
      ...advice.map((parts) => parts.filter(Boolean).join(' ')),
    ],
  ];
  return paragraphs.flatMap((lines) => lines.join('\n') || []).join('\n\n');
}

/**
 * Formats an entry with its timeline, followed by a blank line. An entry has no number until the search has ended,
 * because a worse one may still be found.
 */
export function foundText(entry: EntryDraft, options: EntryOptions, label = 'Found:'): string {
  const { colors } = options;
  const record = entryRecordOf(entry, options);
  return [
    `${colors.bad(label)} ${colors.strong(escapeLineBreaks(record.title))}`,
    ...recordLines(record, colors, `${entry.suite.name}, ${nameOfRun(entry.file.recorded)}`),
    '',
  ].join('\n');
}

/** Formats the entries that were not printed during the search. */
export function foundTexts({ failures }: Pick<ExplorationSummary, 'failures'>, options: EntryOptions): string[] {
  return failures.map((found) => foundText(found, options, entryLabel(found)));
}

function summaryLines(exploration: ExplorationSummary, options: EntryOptions): string[] {
  const { results, coverage, batches, tables } = exploration;
  const { colors, isVerbose } = options;
  const withoutTable = batches.filter(({ suite }) => !tables.some((each) => each.suite === suite));
  const runsWithoutTable = hasOwnSections(exploration, options) ? [] : withoutTable.flatMap(({ batch }) => batch.runs);
  const { suites, runsWithoutResult, runsCutOff, runsNotStarted, shard } = results;
  const { scenarios } = coverage;
  // The sections of a scenario without a table have its coverage points.
  const protocols = hasOwnSections(exploration, options) && tables.length === 0 ? [] : coverage.protocols;
  const reached = sumCounts(protocols.map((one) => one.reached));
  const never = [
    ...protocols.flatMap((one) => neverLines(`coverage points of ${one.protocol}:`, one.never)),
    ...scenarios.flatMap((one) => neverLines(`${suites[one.suite]?.name} expects`, one.never)),
  ];
  const linesOfRun = ({ suite, why, output = [], traffic = [], spent, ...run }: RunWithoutResult) => [
    `${suites[suite]?.name} ${nameOfRun(run)}: ${why}`,
    ...traffic.map((line) => `  ${line}`),
    ...slownessLines(spent === undefined ? [] : [spent]).map((line) => `  ${line}`),
    ...output.flatMap(({ node, lines }) => [`  last output of ${node}:`, ...lines.map((line) => `    ${line}`)]),
  ];
  const remedies = new Set(runsWithoutResult.map((run) => questionOfUnfinished(run).remedy));
  return [
    ...(runsWithoutTable.length === 0 || tables.length > 0 ? [] : faultsSection(runsWithoutTable, colors)),
    ...section('sometimes', isVerbose ? wrapItems(formatCounts(reached)) : [], colors.strong),
    ...section('unreached', never, colors.warn),
    ...section('shard', shard === undefined ? [] : [`${shard.index} of ${shard.of}`], colors.strong),
    ...section('slow', slownessLines(runsWithoutTable), colors.warn),
    ...section(
      'time is up',
      [
        ...runsCutOff.flatMap(linesOfRun),
        ...(runsNotStarted === 0
          ? []
          : [`${pluralize(runsNotStarted, 'run was', 'runs were')} not started; raise --for`]),
      ],
      colors.warn,
    ),
    ...section('no result', [...runsWithoutResult.flatMap(linesOfRun), ...remedies], colors.warn),
  ];
}

/**
 * Formats a search as text. Findings are printed as soon as they are found. The final report has the result of each
 * scenario, the result tables with their advice, and then the list of findings.
 */

import { escapeLineBreaks } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import { describeKeyUnder } from '../checker/index.ts';
import { isVariationSeed } from '../failures/variations.ts';
import { incomplete } from '../judge/index.ts';
import { nameOfRun, type RunIdentity, type RunResult } from '../run/index.ts';
import { type FoundFailure, shownFinding } from '../search/entries.ts';
import { inBlocks } from '../search/first-failures.ts';
import type { RecordedFailure, RunWithoutResult, Suite } from '../search/results.ts';
import { type ExplorationSummary, questionOfUnfinished } from '../search/summary.ts';
import { weakerClaimLines } from './base.ts';
import { type CommandCall, commandLine, pathInFolder, repeatCall, scenarioOptionsOf } from './command.ts';
import { type EntryOptions, entryLabel, entryLines, existingLines } from './entries.ts';
import { explanationLines, findingHeadline } from './finding.ts';
import { pluralize } from './format.ts';
import { inconclusiveCounts } from './gaps.ts';
import { faultsSection, formatCounts, slowestLines } from './run-sections.ts';
import { batchesSummary, batchText, batchWidths } from './run-text.ts';
import { section, wrapItems } from './sections.ts';
import { slownessLines } from './slowness.ts';
import { extentText, resultTable, tableText } from './table.ts';
import { sumCounts } from './totals.ts';
import { failedAsExpected, verdictInWords } from './verdict.ts';
import { findingLines } from './violation.ts';

/** Longer lists of names are shortened. */
const maxNames = 24;

/** Formats the final report, which is printed after the details of each failure. It has no trailing newline. */
export function explorationText(exploration: ExplorationSummary, options: EntryOptions): string {
  const { failures, known, tables, results } = exploration;
  const { colors, out, isVerbose = false } = options;
  const batches = exploration.batches.map(({ batch }) => batch);
  const widths = batchWidths(
    batches.map((batch) => ({
      ...batch,
      seeds: batch.runs.map(({ seed }) => seed),
      expectsViolation: verdictInWords(batch) === failedAsExpected,
    })),
  );
  const scenarios = exploration.batches.map(({ batch, suite }) => {
    const own = tables.find((each) => each.suite === suite);
    const rerun = (run: RunResult) => rerunOf(suite, run);
    const detail = own ? 'title' : suite.isRegression ? 'line' : 'headline';
    const table = own && tableText(resultTable(own, out, isVerbose), colors);
    const extent = own && extentText(own);
    const inconclusive = own && inconclusiveCounts(own);
    const wallMs = batches.length === 1 ? results.timing.wallMs : undefined;
    // Do not list runs without a result as reasons for an inconclusive verdict, because the `no result` section already
    // describes those runs in detail.
    const questions = batch.questions.filter((question) => question.kind !== 'no-result' || question === incomplete);
    return {
      runs: batch.runs,
      text: batchText(
        { ...batch, questions },
        { colors, widths, detail, rerun, extent, inconclusive, wallMs, isVerbose },
      ),
      table,
    };
  });
  const plain = scenarios.filter(({ table }) => table === undefined);
  const plainRuns = plain.flatMap(({ runs }) => runs);
  const paragraphs = [
    weakerClaimLines(results).map((line) => colors.warn(line)),
    ...variantTexts(failures, options).map((text) => [text.trimEnd()]),
    plain.map(({ text }) => text),
    summaryLines(exploration, plainRuns, options),
    ...scenarios.map(({ text, table }) => (table === undefined ? [] : [text, table])),
    allowedExitsSection(exploration.allowedExits, options),
    batches.length === 1 ? [] : [batchesSummary(batches, results.timing.wallMs, colors)],
    entryLines(failures, known, batches.length > 1, options),
    existingLines(exploration, options),
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : lines.join('\n'))).join('\n\n');
}

export function allowedExitsSection(
  exits: readonly FoundFailure[],
  { colors, out, unwritten }: EntryOptions,
): string[] {
  const lines = exits
    .filter(({ file }) => !unwritten.has(file.name))
    .flatMap((exit) => [
      shownFinding(exit).description,
      ...explanationLines(shownFinding(exit)),
      commandLine({ command: 'replay', file: pathInFolder(out, exit.file.name) }),
    ]);
  return section('allowed', lines, colors.warn);
}

interface SavedFailure {
  readonly recorded: RecordedFailure;
  readonly suite: Suite;
  /** Such as `#2`. A failure has no number until the search has ended, because earlier jobs may still be running. */
  readonly label?: string;
  /** The name of the failure file. */
  readonly name: string;
}

/** Formats a group of related failures, followed by a blank line. Only the first failure is shown with its timeline. */
export function foundText(block: readonly SavedFailure[], { colors, out, unwritten }: EntryOptions): string {
  const repeatOf = ({ name, suite, recorded }: SavedFailure): CommandCall =>
    unwritten.has(name) ? rerunOf(suite, recorded) : { command: 'replay', file: pathInFolder(out, name) };
  const titleOf = ({ suite, recorded }: SavedFailure) =>
    escapeLineBreaks(describeKeyUnder(suite.to, recorded.failure.violation.key));
  const first = itemAt(block, 0);
  const source = `${first.suite.name}, ${nameOfRun(first.recorded)}`;
  const others = block
    .slice(1)
    .flatMap((other) => [
      other.label === undefined ? titleOf(other) : `${titleOf(other)} (${other.label})`,
      ...findingHeadline(itemAt(other.recorded.report.findings, 0), colors),
      commandLine(repeatOf(other)),
    ]);
  return [
    `${colors.bad(first.label ?? 'Found:')} ${colors.strong(titleOf(first))}`,
    ...findingLines(first.recorded.report, colors, { source, repeat: repeatOf(first) }),
    ...section('related', others, colors.strong),
    '',
  ].join('\n');
}

/** Formats the details of all failures at once, for a report whose findings were not printed during the search. */
export function foundTexts({ failures }: Pick<ExplorationSummary, 'failures'>, options: EntryOptions): string[] {
  const saved = failures.map((found) => ({ ...found.file, suite: found.suite, label: entryLabel(found) }));
  return inBlocks(saved, ({ recorded }) => recorded).map((block) => foundText(block, options));
}

/**
 * Formats the variants of the findings: the same violation, but with a different cause. They are printed last, because
 * they are known only when the search has ended.
 */
export function variantTexts(failures: readonly FoundFailure[], options: EntryOptions): string[] {
  return foundTexts({ failures: failures.flatMap(({ variants }) => variants) }, options);
}

/** Returns the CLI command that repeats a run. */
function rerunOf(suite: Suite, run: RunIdentity): CommandCall {
  const { file, isRegression } = suite;
  return isRegression ? regressionCall(file, run) : repeatCall(file, run, scenarioOptionsOf(suite));
}

/** A replay may pass although a variation of the regression fails. `keep` repeats that variation, and saves it. */
export function regressionCall(file: string, { seed }: RunIdentity): CommandCall {
  return { command: isVariationSeed(seed) ? 'keep' : 'replay', file };
}

function summaryLines(
  exploration: ExplorationSummary,
  runsWithoutTable: readonly RunResult[],
  { colors, isVerbose }: EntryOptions,
): string[] {
  const { results, coverage } = exploration;
  const { suites, runsWithoutResult, runsCutOff, runsNotStarted, shard } = results;
  const { protocols, scenarios } = coverage;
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
    ...(runsWithoutTable.length === 0 ? [] : faultsSection(runsWithoutTable, colors)),
    ...section('waits', isVerbose ? slowestLines(runsWithoutTable) : [], colors.strong),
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

function neverLines(prefix: string, names: readonly string[]): string[] {
  const rest = names.length > maxNames ? [`and ${names.length - maxNames} more`] : [];
  return wrapItems([...names.slice(0, maxNames), ...rest].map((name, nth) => (nth === 0 ? `${prefix} ${name}` : name)));
}

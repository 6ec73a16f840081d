/** Prints the results of `tutti run`: each scenario when it is done, and a summary at the end. */

import { itemAt } from '../base/lists.ts';
import { linkLines, screensLines } from '../report/entries.ts';
import { allowedExitsSection, regressionCall, variantTexts } from '../report/explore-text.ts';
import {
  batchesSummary,
  batchText,
  batchWidths,
  type CommandCall,
  commandLine,
  pluralize,
  repeatCall,
  shortDuration,
} from '../report/index.ts';
import type { Markup } from '../report/pictures/markup.ts';
import { section } from '../report/sections.ts';
import { type Batch, labelOfRun, type RunResult } from '../run/index.ts';
import { type FoundFailure, listedEntries, withVariants } from '../search/entries.ts';
import { inBlocks } from '../search/first-failures.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { scenarioOptions } from './options.ts';
import type { OutputFolder } from './output-folder.ts';
import type { RunRequest } from './run-options.ts';
import type { ScenarioRuns } from './run-plan.ts';
import type { Terminal } from './terminal.ts';

export function batchPrinter(
  planned: readonly ScenarioRuns[],
  options: RunRequest,
  output: OutputFolder,
  terminal: Terminal,
) {
  const { colors } = terminal;
  const { verbose: isVerbose = false } = options;
  const widths = batchWidths(
    planned.map(({ name, prepared: { system, scenario, mutant = null }, runs, regression }) => {
      return {
        scenario: name,
        protocol: system.name,
        mutant,
        seeds: runs.map(labelOfRun),
        expectsViolation: scenario.expect.kind !== 'passed',
        unit: runs[0]?.planned || regression ? 'run' : 'seed',
      };
    }),
  );
  const detail = isVerbose || planned.length === 1 ? 'full' : 'line';
  return (
    batch: Batch,
    one: ScenarioRuns,
    { failures, allowedExits }: ExplorationSummary,
    screens: ReadonlyMap<string, Markup>,
  ) => {
    const entryOptions = { colors, out: output.path, unwritten: output.failedFiles, screens };
    const rerun = (result: RunResult) => rerunOf(one, result, options);
    const leading = inBlocks(failures, ({ file }) => file.recorded).map((block) => itemAt(block, 0));
    const shrink = writtenFiles(withVariants(leading), output).map((file) => commandLine({ command: 'shrink', file }));
    const text = [
      ...variantTexts(failures, entryOptions),
      batchText(batch, { colors, widths, detail, isVerbose, rerun, hasShownFailures: failures.length > 0 }),
      ...section('related', listedEntries(leading).flatMap(linkLines), colors.strong),
      ...allowedExitsSection(allowedExits, entryOptions),
      ...section(
        'screens',
        failures.flatMap((found) => screensLines(found, entryOptions)),
        colors.strong,
      ),
      ...section('shrink', shrink, colors.strong),
    ].join('\n');
    terminal.print(text.includes('\n\n') && planned.length > 1 ? `${text}\n` : text);
  };
}

function writtenFiles(failures: readonly FoundFailure[], output: OutputFolder): readonly string[] {
  return failures.flatMap(({ file }) => (output.failedFiles.has(file.name) ? [] : output.pathOf(file.name)));
}

export function rerunOf(
  { prepared: { file }, regression }: ScenarioRuns,
  result: RunResult,
  options: RunRequest,
): CommandCall {
  if (regression !== undefined) return regressionCall(file, result);
  const repeated = Object.entries(options).filter(([name]) => name in scenarioOptions);
  return repeatCall(file, result, Object.fromEntries(repeated));
}

/**
 * Prints the final summary, after the results of all scenarios. `reachedUs` is the virtual time that an interrupted run
 * had reached.
 */
export function printEnd(
  summary: ExplorationSummary,
  reachedUs: number,
  scenarios: readonly ScenarioRuns[],
  terminal: Terminal,
): void {
  const { ended, timing } = summary.results;
  const batches = summary.batches.map(({ batch }) => batch);
  if (ended === 'interrupted') terminal.print(interruptedLine(batches, countRuns(scenarios), reachedUs));
  if (scenarios.length > 1 && batches.length > 0)
    terminal.print(batchesSummary(batches, timing.wallMs, terminal.colors));
}

export function countRuns(scenarios: readonly (ScenarioRuns | Batch)[]): number {
  return scenarios.reduce((total, { runs }) => total + runs.length, 0);
}

function interruptedLine(batches: readonly Batch[], runs: number, reachedUs: number): string {
  const within = reachedUs ? `; the next run had reached ${shortDuration(reachedUs)} of virtual time` : '';
  return `interrupted after ${countRuns(batches)} of ${pluralize(runs, 'run')}${within}`;
}

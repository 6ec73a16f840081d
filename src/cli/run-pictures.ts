/** Chooses the runs that `tutti run` draws, in the HTML report or in the picture files of a single run. */

import { dirname } from 'node:path';
import { defined } from '../base/assert.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { rerunCall } from '../report/entries.ts';
import { commandLine } from '../report/index.ts';
import type { PageRun } from '../report/pictures/findings.ts';
import { findingsByKey } from '../run/index.ts';
import type { FoundFailure, SavedFailure } from '../search/entries.ts';
import { runOptionsOf } from '../search/load/prepare.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { scenarioOfRun } from '../search/workers/seed-tasks.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';
import type { OutputFolder } from './output-folder.ts';
import { type RunToDraw, writePictures } from './pictures.ts';
import type { RunRequest } from './run-options.ts';
import type { ScenarioRuns } from './run-plan.ts';
import type { Terminal } from './terminal.ts';

export type DrawnRun = PageRun & RunToDraw;

/** Returns the first run for each distinct finding. If the command makes only one run, returns it even if it passed. */
export function runsToDraw(
  one: ScenarioRuns,
  { suite, batch: { runs } }: ExplorationSummary['batches'][number],
  isOnlyRun: boolean,
): DrawnRun[] {
  // A regression test consists of a recorded run and variations of it with other timing. Only the recorded run can be
  // drawn here, because each variation has its own scenario and schedule. To draw a failing variation, use the failure
  // file that `tutti keep` saves for it.
  const drawable = one.regression === undefined ? runs : runs.filter(({ seed }) => seed === one.runs[0]?.seed);
  const findings = drawable.flatMap((run, nth) => {
    const planned = defined(one.runs[nth], 'the plan of a run');
    const shown = run.findings.length === 0 ? [undefined] : findingsByKey(run).map(([first]) => first);
    return shown.map((finding) => ({ result: { ...run, finding, timeline: [] }, key: finding?.key, planned }));
  });
  const keys = findings.map(({ key }) => key);
  return findings.flatMap(({ result, key, planned }, nth) => {
    if (!isOnlyRun && (key === undefined || keys.findIndex((each) => isSameKey(each, key)) < nth)) return [];
    const schedule = one.regression?.failureFile.failure.schedule ?? scheduleOfSeed(planned.seed);
    const options = runOptionsOf(scenarioOfRun(one.prepared, planned), schedule);
    const command = commandLine(rerunCall(suite, result));
    const folder = one.prepared.folder ?? dirname(one.prepared.file);
    return { options, folder, result, finding: result.finding, command };
  });
}

export function drawOnlyRun(
  toDraw: readonly DrawnRun[],
  summaries: readonly ExplorationSummary[],
  request: RunRequest,
  output: OutputFolder,
  terminal: Terminal,
): void {
  const [run] = toDraw;
  if (run === undefined) return;
  const [file] = summaries[0]?.failures.flatMap((entry) => fileOfRun(run, entry) ?? []) ?? [];
  writePictures({ ...run, file: file && output.pathOf(file.name) }, request, terminal);
}

export function runsWithoutEntry(toDraw: readonly DrawnRun[], { failures }: ExplorationSummary): readonly DrawnRun[] {
  return toDraw.filter((run) => !failures.some((entry) => fileOfRun(run, entry)));
}

function fileOfRun(
  { finding, result }: DrawnRun,
  { suite, file, furtherFiles }: FoundFailure,
): SavedFailure | undefined {
  if (suite.name !== result.scenario) return undefined;
  return [file, ...furtherFiles].find(({ recorded }) => isSameKey(recorded.purpose.key, finding?.key));
}

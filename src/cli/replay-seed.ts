/**
 * `tutti replay SCENARIO.yaml` for a run that does not fail, and so has no failure file. It shows what each fault hit,
 * which helps the user to adjust the faults' times and targets. With `--set`, the run may still have a finding.
 */

import { markOutputFile } from '../base/files/output-marker.ts';
import { explainRun, focusOn } from '../explain/index.ts';
import type { EventFilter } from '../explain/trace/event-list.ts';
import { type ExitCode, exitCodeOf } from '../judge/exit-codes.ts';
import { judgementOf, judgeRun } from '../judge/index.ts';
import { commandLine } from '../report/index.ts';
import { findingJson, rowsJson } from '../report/json.ts';
import { runSummary } from '../report/run-summary.ts';
import { summaryText } from '../report/text.ts';
import {
  findingToShow,
  hasFinding,
  type RunReport,
  type RunResult,
  runCase,
  traceOf,
  withDescribingTrace,
} from '../run/index.ts';
import { maskedSettingsOf } from '../search/load/system-parts.ts';
import { inspectIfAsked, type inspectOptions } from './inspect.ts';
import { listEvents, printEvents } from './list-events.ts';
import { type OpenedRun, openRun, type RunChoice } from './open-run.ts';
import type { OptionValues } from './options.ts';
import { inputFilesOf, pictureFiles, type pictureOptions, requireDistinctFiles, writePictures } from './pictures.ts';
import { type Terminal, toolVersion } from './terminal.ts';
import { traceFiles, type traceOptions, withTrace } from './trace-file.ts';
import type { RunWatch } from './watch-runs.ts';

type Tools = OptionValues<typeof inspectOptions & typeof pictureOptions & typeof traceOptions>;
type ReplayRequest = RunChoice & Tools & { readonly json?: boolean; readonly verbose?: boolean };

export async function replaySeed(
  file: string,
  request: ReplayRequest,
  filter: EventFilter,
  watch: RunWatch,
  terminal: Terminal,
): Promise<ExitCode> {
  const { test, protocol, json, verbose: isVerbose } = request;
  const opened = watch.unlessInterrupted(() => openRun(file, request));
  const { prepared, options } = opened;
  const outputs = [...traceFiles(request), ...pictureFiles(request)];
  requireDistinctFiles(outputs, inputFilesOf(prepared));
  for (const [, output] of outputs) markOutputFile(output, prepared.code.projects ?? []);
  await inspectIfAsked({ file, prepared }, request, terminal);
  const result = opened.withErrors(() => execute(opened, request, watch));
  const listing = watch.unlessInterrupted(() => listEvents(options, result.finding?.event, filter, terminal));
  watch.stop();
  const command = commandLine({
    command: 'replay',
    file,
    options: { test, protocol, set: maskedSettingsOf(prepared) },
  });
  const exitCode = exitCodeOf(result);
  if (!json) {
    const shown = hasFinding(result) ? [{ report: result, hasAllRows: isVerbose }] : [];
    printEvents(listing ?? (hasFinding(result) ? [] : result.timeline), terminal);
    terminal.print(summaryText(runSummary(result, { shown, isVerbose }), terminal.colors));
  }
  const folder = prepared.folder ?? '.';
  writePictures({ options, folder, command, finding: result.finding }, result, request, terminal);
  if (json) {
    const { scenario, seed, digest, events } = result;
    const timeline = rowsJson(listing ?? (hasFinding(result) ? [] : result.timeline));
    const report = { toolVersion, ...judgementOf(result), exitCode, file, scenario, seed, digest, events, timeline };
    const failures = hasFinding(result) ? [findingJson(result, command)] : [];
    terminal.print(JSON.stringify({ ...report, failures }, undefined, 2));
  }
  return exitCode;
}

function execute({ options }: OpenedRun, request: ReplayRequest, watch: RunWatch): RunResult & RunReport {
  const { result, details } = withTrace(request, options, (tracer) =>
    watch.unlessInterrupted(() => runCase({ ...options, tracer, keepsTrace: true })),
  );
  const judged = { ...result, ...judgeRun(result, { kind: 'passed' }) };
  const finding = findingToShow(judged);
  const focus = finding && focusOn(finding, details.events);
  const described = focus && watch.unlessInterrupted(() => withDescribingTrace(options, details, focus));
  const trace = traceOf(described ?? details);
  return explainRun(trace, judged, finding);
}

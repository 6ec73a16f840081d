/** `tutti replay --logs`: executes a run once, and prints only its log. */

import { masked } from '../base/secrets.ts';
import { type EventFilter, isUntil } from '../explain/trace/event-list.ts';
import { RunLog } from '../explain/trace/run-log.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import { findingLogLines, type LogLine, logLines } from '../report/log-text.ts';
import { runCase, withRecordedExit } from '../run/index.ts';
import type { TraceEntry, Tracer } from '../simulator/index.ts';
import { chooseNodes, type LogRequest, requireLogName } from './live-log.ts';
import { differenceText, type OpenedRun, openRun, type RunChoice } from './open-run.ts';
import { allowOnly } from './options.ts';
import { type Terminal, toolVersion } from './terminal.ts';
import { type RunWatch, watchReplay } from './watch-runs.ts';

type LogsRequest = RunChoice & Partial<Pick<LogRequest, 'logs' | 'json'>>;

/** Returns exit code 0 even if the run fails, so that `tutti replay --logs | grep` works with `pipefail`. */
export function replayLogs(
  given: string,
  request: LogsRequest,
  until: EventFilter['until'],
  terminal: Terminal,
): Promise<ExitCode> {
  allowOnly(request, 'logs', ['found', 'protocol', 'set', 'test', 'until', 'json']);
  const { logs = true, json } = request;
  return watchReplay(given, json ? {} : { logs, until }, terminal, (watch) => {
    const opened = watch.unlessInterrupted(() => openRun(given, request));
    const { prepared, failure, options, withErrors } = opened;
    withErrors(() => requireLogName(logs, [options]));
    const { result, hasOutput } = json
      ? printJson(given, opened, { logs, until }, watch, terminal)
      : printText(opened, until, watch);
    if (!hasOutput) {
      const { onNoOutput } = prepared.code.advice;
      const hint = onNoOutput === undefined ? '' : `; ${onNoOutput}`;
      terminal.log(`no output${typeof logs === 'string' ? ` of ${logs}` : ''}${hint}`);
    }
    if (result.limit !== null) terminal.log(`the log ends early: ${result.limit.description}`);
    if (failure?.digest !== undefined && failure.digest !== result.digest)
      terminal.log(differenceText(failure, prepared));
    return ExitCode.ok;
  });
}

function execute(opened: OpenedRun, tracer: Tracer | undefined, until: EventFilter['until'], watch: RunWatch) {
  const { failure, options, withErrors } = opened;
  const ran = watch.unlessInterrupted(() => withErrors(() => runCase({ ...options, tracer })));
  const { result, details } = withRecordedExit(ran, failure?.finding);
  return { result, details, findings: findingLogLines(result).filter((finding) => isUntil(finding, until)) };
}

/** The findings come last, because the judge needs the whole run. */
function printText(opened: OpenedRun, until: EventFilter['until'], watch: RunWatch) {
  const { result, findings } = watch.withLog((tracer) => execute(opened, tracer, until, watch));
  watch.log?.printLines(findings);
  return { result, hasOutput: watch.log?.hasOutput === true };
}

function printJson(file: string, opened: OpenedRun, { logs, until }: LogRequest, watch: RunWatch, terminal: Terminal) {
  const { failure, options } = opened;
  const log = new RunLog(options);
  const tracer = { record: (entry: TraceEntry) => isUntil(entry, until) && log.record(entry) };
  const { result, details, findings } = execute(opened, tracer, until, watch);
  const { nameOf, isChosen } = chooseNodes(logs, options);
  const entries = log.entries.filter(isChosen).map((logged) => masked(details.secrets, logged));
  const isRecordedRun = failure?.digest === undefined ? null : failure.digest === result.digest;
  const head = { toolVersion, file, verdict: result.verdict, isRecordedRun };
  printInBatches(jsonLines(head, logLines(entries, findings, nameOf)), terminal);
  return { result, hasOutput: entries.some(({ output }) => output !== undefined) };
}

/** Yields one JSON object in pieces, because the complete log may exceed the maximum string length. */
function* jsonLines(head: object, lines: Iterable<LogLine>): Generator<string> {
  let previous = `${JSON.stringify(head).slice(0, -1)},"logs":[`;
  let separator = '';
  for (const line of lines) {
    yield previous + separator;
    previous = JSON.stringify(line);
    separator = ',';
  }
  yield `${previous}\n]}`;
}

const linesPerWrite = 1_000;

function printInBatches(lines: Iterable<string>, terminal: Terminal): void {
  const batch: string[] = [];
  for (const line of lines) if (batch.push(line) === linesPerWrite) terminal.print(batch.splice(0).join('\n'));
  if (batch.length > 0) terminal.print(batch.join('\n'));
}

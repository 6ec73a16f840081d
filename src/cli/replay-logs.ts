/** `tutti replay --logs`: executes a run once, and prints only its log. */

import { InputError } from '../api/inputs.ts';
import { masked } from '../base/secrets.ts';
import { type EventFilter, isUntil } from '../explain/trace/event-list.ts';
import { RunLog } from '../explain/trace/run-log.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import { findingLogLines, type LogLine, logLineFormatter, logLines } from '../report/log-text.ts';
import {
  machineNameOf,
  nodeNamesOf,
  type RecordedFinding,
  type RunOptions,
  runWithDetails,
  withRecordedExit,
} from '../run/index.ts';
import { didYouMean } from '../scenario/values/wording.ts';
import type { TraceEntry } from '../simulator/index.ts';
import { differenceText, listNames, openRun, type RunChoice } from './open-run.ts';
import { allowOnly } from './options.ts';
import { type Terminal, toolVersion } from './terminal.ts';

interface LogsRequest extends RunChoice {
  /** The name of the program or node whose output to print, or true to print the output of all programs. */
  readonly logs?: string | true;
  readonly json?: boolean;
}

type Until = EventFilter['until'];

/** Returns exit code 0 even if the run fails, so that `tutti replay --logs | grep` works with `pipefail`. */
export function replayLogs(given: string, request: LogsRequest, until: Until, terminal: Terminal): ExitCode {
  allowOnly(request, 'logs', ['found', 'protocol', 'set', 'test', 'until', 'json']);
  terminal.progress(`${given}  replaying`);
  const { prepared, failure, options, withErrors } = openRun(given, request);
  const { result, lines, printers, endUs } = withErrors(() => record(options, request, until, failure?.finding));
  const isRecordedRun = failure?.digest === undefined ? null : failure.digest === result.digest;
  if (request.json) {
    const head = { toolVersion, file: given, verdict: result.verdict, isRecordedRun };
    printInBatches(jsonLines(head, lines), (text) => text, terminal);
  } else printInBatches(lines, logLineFormatter(printers, endUs, terminal.colors), terminal);
  if (printers.length === 0) {
    const hint = result.protocol === 'programs' ? '' : '; a protocol prints with host.observe.printed(text)';
    terminal.log(`no output${typeof request.logs === 'string' ? ` of ${request.logs}` : ''}${hint}`);
  }
  if (failure !== undefined && isRecordedRun === false) terminal.log(differenceText(failure, prepared));
  return ExitCode.ok;
}

/**
 * Runs and collects the output of the chosen nodes. Faults are kept for all nodes, because the crash of a database, for
 * example, explains the log of its client.
 */
function record(options: RunOptions, { logs }: LogsRequest, until: Until, recorded: RecordedFinding | undefined) {
  const names = nodeNamesOf(options);
  const nameOf = (id: number) => names[id - 1] ?? 'the environment';
  const chosen = new Set(typeof logs === 'string' ? nodesOf(logs, names, options) : names);
  const log = new RunLog(options);
  const tracer = { record: (entry: TraceEntry) => isUntil(entry, until) && log.record(entry) };
  const { result, details } = withRecordedExit(runWithDetails(options, { tracer }), recorded);
  const entries = log.entries
    .filter(({ entry, output }) => output === undefined || chosen.has(nameOf(entry.node)))
    .map((logged) => masked(details.secrets, logged));
  const findings = findingLogLines(result).filter((finding) => isUntil(finding, until));
  const printing = new Set(entries.flatMap(({ entry, output }) => (output === undefined ? [] : nameOf(entry.node))));
  return {
    result,
    lines: logLines(entries, findings, nameOf),
    printers: names.filter((name) => printing.has(name)),
    endUs: Math.max(entries.at(-1)?.entry.atUs ?? 0, findings.at(-1)?.atUs ?? 0),
  };
}

/** @throws InputError unless the name is that of a program or a node. */
function nodesOf(name: string, nodes: readonly string[], options: RunOptions): string[] {
  const { programs = [] } = options.system.scenario;
  const program = programs.find((each) => each.name === name);
  if (program !== undefined) return [program.nodes, program.clients, program.finalReaders, program.newDevices].flat();
  if (nodes.includes(name)) return [machineNameOf(name, options)];
  const known = [...new Set([...programs.map((each) => each.name), ...nodes])];
  const message = `this run has no program or node ${JSON.stringify(name)}${didYouMean(name, known)}`;
  throw InputError.of('--logs', message, `it has ${listNames(known)}`);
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

function printInBatches<Line>(lines: Iterable<Line>, format: (line: Line) => string, terminal: Terminal): void {
  const batch: string[] = [];
  for (const line of lines) if (batch.push(format(line)) === linesPerWrite) terminal.print(batch.splice(0).join('\n'));
  if (batch.length > 0) terminal.print(batch.join('\n'));
}

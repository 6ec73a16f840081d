/** The listings of `replay`: a run's events, and its log in the layout of `docker compose logs --timestamps`. */

import { escapeLineBreaks, printable } from '../base/escape.ts';
import { describeEvent } from '../explain/trace/describe.ts';
import { printableLines, type RunLogEntry } from '../explain/trace/run-log.ts';
import type { Finding } from '../judge/index.ts';
import { findingsByKey, type NameOf, type RunResult, type TimelineRow } from '../run/index.ts';
import { findingTitle } from './finding.ts';
import { type Colors, formatCount, formatTimestamp } from './format.ts';
import { padEnd, widestOf } from './width.ts';

export interface LogLine {
  readonly atUs: number;
  readonly event: number;
  /** `fault` also stands for the end of a fault, an exit and a restart. An `event` is a hold, a leave or its end. */
  readonly kind: 'output' | 'event' | 'fault' | 'violation';
  /** The node that printed the line. Null unless the line is output. */
  readonly node: string | null;
  readonly text: string;
}

function findingLogLine(finding: Finding): LogLine {
  const { event, atUs, description } = finding;
  const text = `${findingTitle(finding)}: ${description}`;
  return { atUs, event, kind: 'violation', node: null, text: printable(text) };
}

/** Returns a log line for the first finding with each key, in event order. */
export function findingLogLines(result: RunResult): LogLine[] {
  const lines = findingsByKey(result).map(([first]) => findingLogLine(first));
  return lines.sort((one, other) => one.event - other.event);
}

/** Merges the findings into the log. Each finding comes after the log lines of its event. */
export function* logLines(
  entries: readonly RunLogEntry[],
  findings: readonly LogLine[],
  nameOf: NameOf,
): Generator<LogLine> {
  const remaining = [...findings];
  const linesOf = logLineReader(nameOf);
  for (const logged of entries) {
    yield* remaining.splice(0, remaining.filter(({ event }) => event < logged.entry.event).length);
    yield* linesOf(logged);
  }
  yield* remaining;
}

/** Returns a function that gives the lines of each entry. It must get the entries in order. */
export function logLineReader(nameOf: NameOf): (logged: RunLogEntry) => readonly LogLine[] {
  const absent = new Set<number>();
  return (logged) => {
    const { entry, output } = logged;
    const { atUs, event } = entry;
    if (output !== undefined)
      return printableLines(logged).map((text) => ({ atUs, event, kind: 'output', node: nameOf(entry.node), text }));
    const operation = entry.what === 'operation' ? entry.detail : undefined;
    const isLeave = operation?.kind === 'disconnect' && operation.isVoluntary;
    if (isLeave) absent.add(entry.node);
    const isReturn = operation?.kind === 'connect' && absent.delete(entry.node);
    const kind = isLeave || isReturn || entry.what === 'hold' ? 'event' : 'fault';
    return [{ atUs, event, kind, node: null, text: describeEvent(entry, nameOf) }];
  };
}

/** Returns a formatter that aligns the columns. `nodes` names the nodes that may print output. */
export function logLineFormatter(nodes: readonly string[], colors: Colors): (line: LogLine) => string {
  const nameWidth = nodes.reduce((width, { length }) => Math.max(width, length), 0);
  const prefixes = new Map(nodes.map((name, nth) => [name, colors.ofNode(nth, `${name.padEnd(nameWidth)} |`)]));
  return ({ atUs, kind, node, text }) => {
    const time = formatTimestamp(atUs);
    if (node !== null) return `${prefixes.get(node)} ${colors.faint(time)} ${text}`;
    const indent = ' '.repeat(nameWidth);
    if (kind === 'event') return `${indent}   ${colors.faint(time)} ${text}`;
    return kind === 'fault' ? colors.warn(`${indent} ! ${time} ${text}`) : colors.bad(`${indent} ✗ ${time} ${text}`);
  };
}

/** One line for each event, with its exact time and its number for `--until`. Unlike a block, it cuts no text. */
export function eventLines(rows: readonly TimelineRow[], colors: Colors): string[] {
  const timeWidth = formatTimestamp(rows.at(-1)?.atUs ?? 0).length;
  const eventWidth = formatCount(rows.at(-1)?.event ?? 0).length;
  const actorWidth = widestOf(rows.map(({ actor }) => actor));
  return rows.map(({ atUs, event, actor, text, mark }) => {
    const when = colors.faint(
      `${formatTimestamp(atUs).padStart(timeWidth)}  ${formatCount(event).padStart(eventWidth)}`,
    );
    const words = escapeLineBreaks(actorWidth === 0 ? text : `${padEnd(actor, actorWidth)}  ${text}`);
    if (mark === 'fault') return `   ${colors.warn('!')} ${when}  ${colors.warn(words)}`;
    return `   ${mark === 'violation' ? colors.bad('✗') : ' '} ${when}  ${words}`;
  });
}

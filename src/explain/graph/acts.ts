/** Finds what nodes do besides forwarding messages: their requests, responses and log output. Each one is an `Act`. */
import { printable } from '../../base/escape.ts';
import type { NodeId } from '../../contract/index.ts';
import { isRoutine, templateOf } from '../../programs/routine-output.ts';
import { isFault, isObservation } from '../../simulator/index.ts';
import { truncateText } from '../trace/describe.ts';
import { isEvent } from '../trace/event-list.ts';
import { commandsOf, promptUs, shapeOf, shorten } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { HopGraph, ReadHop } from './hop-graph.ts';

export interface Act {
  readonly index: number;
  readonly text: string;
  /** A key for comparing similar acts: the text without numbers and ids, or a packet's kind. */
  readonly pattern: string;
  readonly namesError?: boolean;
}

/** Matches the lines of a stack trace. Python indents the source line of a frame by four spaces. */
const stackLine = /^(\s+(at|File) | {4}|\t|\W*$|Traceback \(|goroutine \d|created by |(panic|[\w/]+\.\S+)\(.*\)$)/;

/** Matches the line that names an error of Node, Python, Java or Go. */
const errorLine = /(Error|Exception)( \[\w+\])?: |^[\w.$]*(Error|Exception)$|^Caused by: |\bpanic[: ]|^fatal error: /;

/** Lines are truncated, because a line of minified code can be megabytes long. */
const maxLineLength = 500;

/** Returns the log lines that a node begins in this range, without stack traces and routine output. */
export function outputOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Act[] {
  let isInTraceback = false;
  return linesOf(graph, node).flatMap(({ index, line }) => {
    // A traceback of Python ends with its exception, which can have any name.
    const endsTraceback = isInTraceback && /^\S/.test(line);
    if (/^\S/.test(line)) isInTraceback = line.includes('Traceback (');
    if (index < fromIndex || index >= endIndex || isRoutine(line)) return [];
    const namesError = endsTraceback || errorLine.test(line);
    const text = printable(line).trim();
    const pattern = templateOf(shapeOf(text));
    return namesError || !stackLine.test(line) ? { index, text, pattern, namesError } : [];
  });
}

/** A program may write a line in pieces, as Go does in a panic. A protocol prints complete lines. */
function linesOf(graph: HopGraph, node: NodeId) {
  const isProgram = graph.transfers[0]?.connection !== undefined;
  const lines: { index: number; line: string }[] = [];
  for (const index of graph.indicesOf(graph.processOf(node))) {
    const entry = graph.at(index);
    if (entry.what === 'boot') lines.push({ index, line: '' });
    if (!isObservation(entry, 'printed')) continue;
    const start = isProgram && lines.at(-1)?.line ? lines.pop() : undefined;
    for (const [nth, line] of `${start?.line ?? ''}${entry.detail[0]}`.split('\n').entries())
      lines.push({ index: start && nth === 0 ? start.index : index, line: line.slice(0, maxLineLength) });
  }
  return lines;
}

/** An error is not shortened in the middle, because its name may follow a long prefix. */
export function quoteOf({ text, namesError }: Act): string {
  return namesError ? truncateText(text, 200) : shorten(text, 96);
}

/** The commands or replies in a transfer, without heartbeats. */
export function actsIn(graph: HopGraph, transfer: Transfer): readonly Act[] {
  const { index, content } = transfer;
  return commandsOf(graph, transfer)
    .filter(({ isHeartbeat }) => !isHeartbeat)
    .map(({ text }) => ({ index, text, pattern: content instanceof Uint8Array ? shapeOf(text) : content.kind }));
}

/** Returns the last error that a node prints promptly after a read. */
export function errorAfter(graph: HopGraph, { to, readIndex }: ReadHop): Act | undefined {
  const endIndex = graph.endOfTime(graph.timeOf(readIndex) + promptUs);
  const isInjected = (index: number) => isFault(graph.at(index)) && !['disk', 'lost'].includes(graph.at(index).what);
  const faultIndex = graph.indicesOf(to, readIndex, endIndex).find(isInjected);
  return outputOf(graph, to, readIndex, faultIndex ?? endIndex).findLast(({ namesError }) => namesError);
}

export function writesOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Transfer[] {
  return graph.indicesOf(node, fromIndex, endIndex).flatMap((index) => graph.writtenAt(index) ?? []);
}

/** Returns the index of the trace entry that triggers an event: the packet, timer or request that the node handles. */
export function triggerOf(graph: HopGraph, event: number): number | undefined {
  for (let index = graph.endOf(event - 1); graph.entries[index]?.event === event; index++)
    if (isEvent(graph.at(index))) return index;
  return undefined;
}

/** Finds what nodes do besides forwarding messages: their requests, responses and log output. Each one is an `Act`. */
import { printable } from '../../base/escape.ts';
import type { NodeId } from '../../contract/index.ts';
import { isRoutine, templateOf } from '../../programs/routine-output.ts';
import { isFault, isObservation } from '../../simulator/index.ts';
import { isEvent } from '../trace/event-list.ts';
import { commandsOf, promptUs, shapeOf } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import type { HopGraph } from './hop-graph.ts';

export interface Act {
  readonly index: number;
  readonly text: string;
  /** A key for comparing similar acts: the text with numbers and ids masked, or for a packet, the packet's kind. */
  readonly pattern: string;
}

/**
 * Matches the lines of a stack trace. Python indents the source line of a frame by four spaces. These lines can be
 * dropped, because the description of an exit already names the relevant frame.
 */
const stackLine = /^(\s+(at|File) | {4}|\t|\W*$|Traceback \(|goroutine \d|created by |[\w/]+\.\S+\(.*\)$)/;

/** Lines are truncated, because a line of minified code can be megabytes long. */
const maxLineLength = 500;

/** Returns the log lines that a node prints in this trace entry, without stack traces and routine output. */
export function printedAt(graph: HopGraph, index: number): readonly Act[] {
  const entry = graph.at(index);
  if (!isObservation(entry, 'printed')) return [];
  return entry.detail[0]
    .split('\n')
    .map((line) => line.slice(0, maxLineLength))
    .filter((line) => !stackLine.test(line) && !isRoutine(line))
    .map((line) => printable(line).trim())
    .map((text) => ({ index, text, pattern: templateOf(shapeOf(text)) }));
}

export function outputOf(graph: HopGraph, node: NodeId, fromIndex: number, endIndex: number): readonly Act[] {
  return graph.indicesOf(graph.processOf(node), fromIndex, endIndex).flatMap((index) => printedAt(graph, index));
}

/** The commands or replies in a transfer, without heartbeats. */
export function actsIn(graph: HopGraph, transfer: Transfer): readonly Act[] {
  const { index, content } = transfer;
  return commandsOf(graph, transfer)
    .filter(({ isHeartbeat }) => !isHeartbeat)
    .map(({ text }) => ({ index, text, pattern: content instanceof Uint8Array ? shapeOf(text) : content.kind }));
}

export interface Reaction {
  /**
   * The receiver's response to a transfer: its next write on the same connection, or its next packet to the sender.
   * Heartbeats and transfers about other messages are skipped.
   */
  readonly answer: Transfer | undefined;
  readonly output: readonly Act[];
}

/**
 * Returns how a node reacted to data that it read: its response and its log output. Looks only at the `promptUs` after
 * the read, and stops earlier if a fault hits the node.
 */
export function reactionTo(graph: HopGraph, { from, to, ids, connection, readIndex }: Transfer): Reaction {
  if (readIndex === undefined) return { answer: undefined, output: [] };
  const promptIndex = graph.endOfTime(graph.timeOf(readIndex) + promptUs);
  const isInjected = (index: number) => isFault(graph.at(index)) && !['disk', 'lost'].includes(graph.at(index).what);
  const endIndex = graph.indicesOf(to, readIndex, promptIndex).find(isInjected) ?? promptIndex;
  const isAnswer = (each: Transfer) => {
    const isAboutOthers = each.ids.length > 0 && ids.length > 0 && !each.ids.some((id) => ids.includes(id));
    return each.to === from && each.connection === connection && !isAboutOthers && actsIn(graph, each).length > 0;
  };
  const answer = writesOf(graph, to, readIndex, endIndex).find(isAnswer);
  return { answer, output: outputOf(graph, to, readIndex, endIndex) };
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

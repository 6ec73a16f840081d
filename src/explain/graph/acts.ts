/** What nodes do apart from passing messages on: requests, answers and output. Equal acts share a pattern. */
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
  /** Equal for acts that differ only in numbers, random ids and messages. */
  readonly pattern: string;
}

/** Python indents the source of a frame by four spaces. The line of an exit has the frame that matters. */
const stackLine = /^(\s+(at|File) | {4}|\t|\W*$|Traceback \(|goroutine \d|created by |[\w/]+\.\S+\(.*\)$)/;

/** A line of minified code has megabytes. */
const maxLineLength = 500;

/** The lines that an entry prints, without stack traces. */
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
  /** The reader's next write on the same connection, or its next packet to the sender. */
  readonly answer: Transfer | undefined;
  readonly output: readonly Act[];
}

/** What the reader of a transfer has done right after its read, and before its next fault. */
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

/** The entry that begins an event: the packet, timer or request that the node handles in it. */
export function triggerOf(graph: HopGraph, event: number): number | undefined {
  for (let index = graph.endOf(event - 1); graph.entries[index]?.event === event; index++)
    if (isEvent(graph.at(index))) return index;
  return undefined;
}

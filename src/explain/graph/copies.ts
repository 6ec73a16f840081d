/**
 * Tracks the copies of a message inside a node: in its files, and in the `state()` of a protocol. A compressed or
 * encrypted copy is not recognized.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import { type EntryOf, eventKinds, type LostData, type TraceEntry } from '../../simulator/index.ts';
import { indexOfId, mentions } from '../trace/mentions.ts';
import { dropsItem, stateChanges } from '../trace/state-changes.ts';
import type { HopGraph, MessagePath } from './hop-graph.ts';

/** A location in a file to which the message was written. */
export interface Copy {
  readonly node: NodeId;
  readonly writeIndex: number;
  readonly offset: number;
  /** The name of the file after all renames so far. */
  file: string;
  /** The first sync that covers the write. It may have failed. */
  syncIndex?: number;
  readonly renames: number[];
  /** The first `data-loss` entry that damaged this file but left this copy intact. */
  damageIndex?: number;
  /** The trace entry that destroyed this copy. If the write itself failed, this equals `writeIndex`. */
  endIndex?: number;
}

const writesByGraph = new WeakMap<HopGraph, ReadonlyMap<MessageId, readonly number[]>>();

/** Returns the indices of the trace entries in which any node writes the message to a file. */
export function diskWritesOf(graph: HopGraph, id: MessageId): readonly number[] {
  const index = () => {
    const writes = new Map<MessageId, number[]>();
    for (const [index, entry] of graph.entries.entries()) {
      if (entry.what !== 'disk' || entry.name !== 'write') continue;
      for (const each of new Set(graph.idsIn(entry.diskArguments[2]))) getOrCreate(writes, each, () => []).push(index);
    }
    return writes;
  };
  return getOrCreate(writesByGraph, graph, index).get(id) ?? [];
}

/** Returns the copies of the message that the node wrote to disk before `endIndex`, oldest first. */
export function copiesOf(graph: HopGraph, { id }: { id: MessageId }, node: NodeId, endIndex: number): readonly Copy[] {
  const writes = new Set(diskWritesOf(graph, id).filter((index) => graph.at(index).node === node));
  const [firstIndex = endIndex] = writes;
  const copies = new Set<Copy>();
  let live: Copy[] = [];
  for (const index of graph.indicesOf(node, firstIndex, endIndex)) {
    const entry = graph.at(index);
    for (const copy of live) {
      if (destroys(entry, copy, id)) copy.endIndex = index;
      else advance(graph, copy, index);
    }
    live = live.filter((copy) => copy.endIndex === undefined);
    if (!writes.has(index) || entry.what !== 'disk') continue;
    const copy = copyWrittenBy(entry, index, id);
    // A database rewrites the same page many times. Count that as one copy.
    if (live.some(({ file, offset }) => file === copy.file && offset === copy.offset)) continue;
    copies.add(copy);
    if (copy.endIndex !== undefined) continue;
    // Retries may append thousands of copies, so keep only the first and the latest copy in each file.
    const [, superseded] = live.filter(({ file }) => file === copy.file);
    if (superseded !== undefined) copies.delete(superseded);
    live = [...live.filter((each) => each !== superseded), copy];
  }
  return [...copies];
}

function copyWrittenBy({ node, detail: error, diskArguments }: EntryOf<'disk'>, index: number, id: MessageId): Copy {
  const [file, start, bytes] = diskArguments;
  const offset = Number(start) + (bytes instanceof Uint8Array ? indexOfId(bytes, id) : 0);
  return { node, writeIndex: index, offset, file: String(file), renames: [], ...(error && { endIndex: index }) };
}

function advance(graph: HopGraph, copy: Copy, index: number): void {
  const entry = graph.at(index);
  if (entry.what === 'data-loss' && entry.detail.file === copy.file) copy.damageIndex ??= index;
  if (entry.what !== 'disk' || (entry.name !== 'sync' && entry.name !== 'rename')) return;
  const [path = '', newPath] = entry.diskArguments.map(String);
  // A sync covers only the writes that were complete when the sync was issued. `entry.cause` is the event that issued
  // it.
  const isCovered = entry.cause >= graph.at(copy.writeIndex).event;
  if (entry.name === 'sync' && path === copy.file && isCovered) copy.syncIndex ??= index;
  if (entry.name === 'rename' && entry.detail === undefined && isWithin(copy.file, path)) {
    copy.renames.push(index);
    copy.file = newPath + copy.file.slice(path.length);
  }
}

function destroys(entry: TraceEntry, { file, offset }: Copy, id: MessageId): boolean {
  if (entry.what === 'wipe' || entry.what === 'retire') return true;
  if (entry.what === 'data-loss') return entry.detail.file === file && loses(entry.detail, id);
  if (entry.what !== 'disk' || entry.detail !== undefined) return false;
  const [path, second, bytes] = entry.diskArguments;
  if ((entry.name === 'rename' ? second : path) !== file) return false;
  if (entry.name === 'truncate') return Number(second) <= offset;
  if (!(bytes instanceof Uint8Array)) return entry.name === 'remove' || entry.name === 'rename';
  return Number(second) <= offset && offset < Number(second) + bytes.length && indexOfId(bytes, id) < 0;
}

export function loses({ ranges }: LostData, id: MessageId): boolean {
  const has = (bytes: Uint8Array) => indexOfId(bytes, id) >= 0;
  return ranges.some(({ before }) => has(before)) && !ranges.some(({ after }) => has(after));
}

function isWithin(file: string, path: string): boolean {
  return `${file}/`.startsWith(`${path}/`);
}

/** Returns the index of the power loss that caused the `data-loss` entry at `lossIndex`. */
export function powerLossOf(graph: HopGraph, lossIndex: number): number {
  let index = lossIndex;
  while (graph.at(index).what === 'data-loss') index--;
  return index;
}

/** A running process has removed the message from a field of its state, and no other field has it. */
export interface StateDrop {
  readonly index: number;
  readonly field: string;
  /** Whether a later state has the message again. */
  isUndone: boolean;
}

export function stateDropsOf(graph: HopGraph, path: MessagePath, node: NodeId, endIndex: number): readonly StateDrop[] {
  const drops: StateDrop[] = [];
  let stateWithMessage: unknown;
  for (const index of graph.indicesOf(node, path.sentIndex, endIndex)) {
    const { what, detail } = graph.at(index);
    if (eventKinds[what].endsProcess) stateWithMessage = undefined;
    if (what !== 'state') continue;
    if (JSON.stringify(detail)?.includes(JSON.stringify(path.id))) {
      stateWithMessage = detail;
      for (const drop of drops) drop.isUndone = true;
    } else if (stateWithMessage !== undefined) {
      const change = stateChanges(stateWithMessage, detail).find((each) => dropsItem(each, path.id));
      if (change !== undefined && !isDoneWith(graph, path, index))
        drops.push({ index, field: change.path, isUndone: false });
      stateWithMessage = undefined;
    }
  }
  return drops;
}

/**
 * Whether the node applied or forwarded the message in this event. Removing the message from a queue is then normal,
 * and not a loss.
 */
function isDoneWith(graph: HopGraph, { id }: MessagePath, stateIndex: number): boolean {
  const { node, event } = graph.at(stateIndex);
  return graph.indicesOf(node, graph.endOf(event - 1), stateIndex).some((index) => {
    const { what, detail } = graph.at(index);
    return ['observe', 'send', 'lost'].includes(what) && mentions(detail, id);
  });
}

/** Turns selected trace entries into rows of text. */

import { shorten } from '../../base/cut.ts';
import { escapeInvisible } from '../../base/escape.ts';
import { countTimes } from '../../base/lists.ts';
import type { AnyPacket, Message, MessageId, Outcome } from '../../contract/index.ts';
import type { TimelineRow } from '../../run/evidence.ts';
import { unusualCharacters } from '../../run/workload/body.ts';
import { broadcastOf, type EntryOf, isFault, operationOf } from '../../simulator/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { countBytes, describeEvent, describePacket, fileNameOf, lossPhrases } from '../trace/describe.ts';
import { describeStateChanges, dropsItem, stateChanges } from '../trace/state-changes.ts';
import { describeFault, isExit, isLeave, type Phrase, withoutActor } from './faults.ts';
import { describeWrites, listIds, maxListedIds, maxTextLength } from './writes.ts';

/** A trace entry that has been selected for a row. */
export interface Line {
  readonly index: number;
  /** Replaces the entry's usual description. */
  readonly text?: string | undefined;
  /** Follows the description. */
  readonly remark?: string | undefined;
  /** How many entries of its kind the row stands for. */
  readonly count?: number | undefined;
  /** Whether all of them read the same. */
  readonly isRepeat?: boolean | undefined;
}

export function linesAt(...indices: readonly (number | undefined)[]): readonly Line[] {
  return indices.flatMap((index) => (index === undefined ? [] : { index }));
}

export function timelineRowOf(graph: HopGraph, line: Line, followed: readonly MessageId[]): TimelineRow {
  const { index, remark, count = 1, isRepeat } = line;
  const entry = graph.at(index);
  const { atUs, event, node, other, source } = entry;
  const { actor, text: usual } = describeEntry(graph, index, followed);
  const bound = graph.trace.firstEvent > 0 ? 'at least ' : '';
  const times = count === 1 ? '' : isRepeat ? ` (${bound}${countTimes(count)})` : ` (1 of ${bound}${count})`;
  const text = `${line.text ?? usual}${remark === undefined ? '' : `, ${remark}`}${times}`;
  const mark = isFault(entry) || isExit(entry) || isLeave(entry) ? 'fault' : undefined;
  const nodes = [node, other].filter((id) => id !== 0).map(Math.abs);
  return { atUs, event, actor, text, ...(source && { source }), ...(mark && { mark }), nodes, index };
}

/** Describes one trace entry. If a write carries many messages, the text names only those in `followed`. */
export function describeEntry(graph: HopGraph, index: number, followed: readonly MessageId[]): Phrase {
  const entry = graph.at(index);
  const actor = graph.nameOf(entry.node);
  const route = `${actor} → ${graph.nameOf(entry.other)}`;
  const written = graph.writtenAt(index);
  const broadcast = broadcastOf(entry);
  const operation = operationOf(entry);
  if (written !== undefined) return { actor: route, text: describeWrites(graph, [written], followed) };
  if (entry.what === 'disk') return { actor, text: describeDiskCall(graph, entry, followed) };
  if (entry.what === 'lost') return { actor: route, text: `${nameOfPacket(entry.detail)}, ${lossPhrases[entry.name]}` };
  if (entry.what === 'duplicate') return { actor: route, text: `${nameOfPacket(entry.detail)}, duplicated` };
  if (entry.what === 'straggler')
    return { actor: route, text: `${nameOfPacket(entry.detail)}, duplicated with a delay` };
  if (isFault(entry) || isExit(entry) || isLeave(entry)) return describeFault(graph, index, followed);
  if (entry.what === 'hold') return { actor: '', text: describeEvent(entry, graph.nameOf) };
  if (operation?.kind === 'connect')
    return { actor, text: `comes online${operation.isFresh ? ' without a cursor' : ''}` };
  if (entry.what === 'state') return { actor, text: describeState(graph, index, followed) };
  if (broadcast !== undefined)
    return { actor, text: `is asked to send ${broadcast.message.id}${describeUnusual(broadcast)}` };
  const [packet] = entry.what === 'receive' ? graph.readAt(index) : [];
  if (packet)
    return { actor, text: `receives ${describeWrites(graph, [packet], followed)} from ${graph.nameOf(entry.other)}` };
  const read = entry.what === 'socket' && entry.name === 'read' ? describeRead(graph, index, followed) : undefined;
  const report = entry.what === 'observe' ? describeReport(graph, entry, index, followed) : undefined;
  return { actor, text: read ?? report ?? withoutActor(actor, describeEvent(entry, graph.nameOf)) };
}

function nameOfPacket(packet: AnyPacket): string {
  return shorten(describePacket(packet), 40);
}

/**
 * Describes a change of a node's state. If the change removes one of the `followed` messages, that is said first,
 * because a long list of changes is truncated.
 */
function describeState(graph: HopGraph, index: number, followed: readonly MessageId[]): string {
  const { node, detail } = graph.at(index);
  const previous = graph.indicesOf(node, 0, index).findLast((each) => ['state', 'boot'].includes(graph.at(each).what));
  const changes = stateChanges(graph.entries[previous ?? -1]?.detail, detail);
  const drops = changes.filter((change) => followed.some((id) => dropsItem(change, id)));
  return describeStateChanges([...new Set([...drops, ...changes])]);
}

function describeRead(graph: HopGraph, index: number, followed: readonly MessageId[]): string | undefined {
  const transfers = graph.readAt(index);
  const ids = transfers.flatMap((each) => each.ids);
  const own = transfers.find((each) => each.ids.some((id) => followed.includes(id))) ?? transfers.at(-1);
  if (own === undefined) return undefined;
  if (ids.length === 0) return `reads ${describeWrites(graph, [own], followed)} from ${graph.nameOf(own.from)}`;
  const part = own.readIndex === index ? '' : 'a part of ';
  const pieces = own.readIndex === index && own.reads.length > 1 ? `, in ${own.reads.length} pieces` : '';
  return `reads ${part}${listIds(graph, ids, followed)} from ${graph.nameOf(own.from)}${pieces}`;
}

const diskVerbs: Partial<Record<EntryOf<'disk'>['name'], string>> = {
  create: 'creates',
  write: 'writes to',
  syncDirectory: 'syncs the directory',
  remove: 'deletes',
};

function describeDiskCall(graph: HopGraph, entry: EntryOf<'disk'>, followed: readonly MessageId[]): string {
  const { name, detail: error, diskArguments } = entry;
  const ids = name === 'write' ? graph.idsIn(diskArguments[2]) : [];
  const verb = ids.length > 0 ? `writes ${listIds(graph, ids, followed)} to` : (diskVerbs[name] ?? `${name}s`);
  const files = diskArguments.flatMap((each) => (typeof each === 'string' ? fileNameOf(each) : [])).join(' to ');
  return `${verb} ${files}`.trimEnd() + (error === undefined ? '' : `, which fails (${error})`);
}

const outcomeWords: Readonly<Record<Outcome, string>> = {
  acknowledged: 'acknowledged',
  rejected: 'rejected',
  unknown: 'neither acknowledged nor rejected',
};

function describeReport(
  graph: HopGraph,
  { name, detail, node }: EntryOf<'observe'>,
  index: number,
  followed: readonly MessageId[],
): string | undefined {
  switch (name) {
    case 'outcome':
      return `reports ${detail[1]} as ${outcomeWords[detail[2]]}${detail[3] ? `: ${detail[3]}` : ''}`;
    case 'applied':
      return `applies ${detail[2].id} at ${detail[0]}#${detail[1]}`;
    case 'becameLeader':
      return `becomes the leader of shard ${detail[0]}, in epoch ${detail[1]}`;
    case 'delivered': {
      const [, position, { id, bytes }] = detail;
      // The id of a foreign text is only its first word.
      const text = Buffer.from(bytes).toString();
      const isForeign = !graph.paths.has(id) && !graph.trace.lacksSends;
      if (isForeign) return `delivers ${escapeInvisible(JSON.stringify(shorten(text, maxTextLength)))}`;
      const first = graph.paths.get(id)?.deliveries.find((each) => each.node === node);
      const isRepeat = first !== undefined && first.index < index && !graph.showsList(node);
      return `delivers ${id}${isRepeat ? ' again' : ''}${position === 0 ? '' : `, at position ${position}`}`;
    }
    case 'listed': {
      const { entries, keptAbove, keptBelow } = detail[1];
      const ids = entries.map(({ message }) => message.id);
      const verb = ids.length > maxListedIds && keptAbove + keptBelow > 0 ? 'shows, among others,' : 'shows';
      const copyCountOf = (id: MessageId) => ids.filter((each) => each === id).length;
      return ids.length === 0 ? undefined : `${verb} ${listIds(graph, ids, followed, copyCountOf)}`;
    }
    case 'readReturned': {
      const ids = detail[2].map(({ id }) => id);
      const repeated = followed.find((id) => ids.indexOf(id) < ids.lastIndexOf(id));
      const result = repeated === undefined ? listIds(graph, ids, followed) : `${repeated} more than once`;
      return `reads the history from position ${detail[1]}, and gets ${result || 'nothing'}`;
    }
    default:
      return undefined;
  }
}

/** From this size on, a message may exceed a segment, a buffer or a limit of a server. */
const largeMessageBytes = 1_000;

/**
 * Describes an unusual message text, because the other lines show only its id. Returns for example ` (33006 bytes, its
 * text contains "\n", "🎻")`, or an empty string for an ordinary text.
 */
export function describeUnusual({ message: { bytes }, isProbe }: { message: Message; isProbe?: boolean }): string {
  if (isProbe) return '';
  const text = Buffer.from(bytes).toString();
  const samples = unusualCharacters.flatMap(({ pattern }) => text.match(pattern)?.[0] ?? []);
  const quoted = samples.map((sample) => escapeInvisible(JSON.stringify(sample)));
  const parts = [
    ...(bytes.length < largeMessageBytes ? [] : [countBytes(bytes.length)]),
    ...(samples.length === 0 ? [] : [`its text contains ${quoted.join(', ')}`]),
  ];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

/**
 * Describes the trace entries of a timeline. The timeline rules only select entries, so an entry has the same wording
 * whichever rule selected it.
 */
import { escapeInvisible } from '../../base/escape.ts';
import type { Message, MessageId, Outcome } from '../../contract/index.ts';
import { unusualCharacters } from '../../run/workload/body.ts';
import { broadcastOf, type EntryOf, isFault, type TraceEntry } from '../../simulator/index.ts';
import { type Act, outputOf, quoteOf } from '../graph/acts.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { endsOf } from '../graph/routes.ts';
import { countBytes, describeEvent, describePacket, fileNameOf, truncateText } from '../trace/describe.ts';
import { describeStateChanges, dropsItem, stateChanges } from '../trace/state-changes.ts';
import { commandsOf, shortenCommands } from '../trace/transfer-text.ts';
import type { Transfer } from '../trace/transfers.ts';
import { describeFault, type Phrase, withoutActor } from './faults.ts';

/** A trace entry that a timeline rule has selected. */
export interface Line {
  readonly index: number;
  /** Follows the entry's description. */
  readonly remark?: string | undefined;
  /** Replaces the default text, so that a large entry such as a message list shows only its relevant part. */
  readonly text?: string | undefined;
}

export function linesAt(...indices: readonly (number | undefined)[]): readonly Line[] {
  return indices.flatMap((index) => (index === undefined ? [] : { index }));
}

/** A row of a timeline has 100 columns. Its text and its source line share those that time and actor leave. */
const sharedColumns = 65;
const minTextLength = 38;

function maxTextLengthOf({ source }: TraceEntry): number {
  return Math.max(minTextLength, sharedColumns - (source ? `${source.file}:${source.line}`.length : 0));
}

/** Describes one trace entry. If a write carries many messages, the text names only those in `followed`. */
export function describeEntry(graph: HopGraph, index: number, followed: readonly MessageId[]): Phrase {
  const entry = graph.at(index);
  const actor = graph.nameOf(entry.node);
  const route = `${actor} → ${graph.nameOf(entry.other)}`;
  const written = graph.writtenAt(index);
  const broadcast = broadcastOf(entry);
  if (entry.what === 'disk') return { actor, text: describeDiskCall(graph, entry, followed) };
  if (entry.what === 'lost')
    return {
      actor: route,
      text: truncateText(`${lossPhrases[entry.name]}: ${describePacket(entry.detail)}`, maxTextLengthOf(entry)),
    };
  if (isFault(entry) || entry.what === 'exit-reason') return describeFault(graph, index, followed);
  if (written !== undefined) return { actor: route, text: describeWrite(graph, written, followed) };
  if (entry.what === 'state') return { actor, text: describeState(graph, index, followed) };
  if (broadcast !== undefined) {
    const what = `${broadcast.isProbe ? 'the probe ' : ''}${broadcast.message.id}`;
    return { actor, text: `is asked to send ${what}${describeUnusual(broadcast.message)}` };
  }
  const read = entry.what === 'socket' && entry.name === 'read' ? describeRead(graph, index, followed) : undefined;
  const report = entry.what === 'observe' ? describeReport(graph, entry, index, followed) : undefined;
  return { actor, text: read ?? report ?? withoutActor(actor, describeEvent(entry, graph.nameOf)) };
}

const lossPhrases: Readonly<Record<EntryOf<'lost'>['name'], string>> = {
  drop: 'dropped',
  cut: 'lost to a partition',
  down: 'lost, the receiver is down',
  'sender-down': "lost in the sender's crash",
  'grey-drop': 'dropped by a grey link',
  'tail-drop': 'dropped by a full buffer',
};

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

/** Returns a text such as `PUBLISH general c1-2`. It names a followed message even if the decoder cuts that off. */
function describeWrite(graph: HopGraph, transfer: Transfer, followed: readonly MessageId[]): string {
  const ids = [...new Set(transfer.ids)];
  const focus = ids.find((id) => followed.includes(id));
  const commands = commandsOf(graph, transfer).map(({ text }) => text);
  const own = commands.filter((text) => focus !== undefined && followed.some((id) => text.includes(id)));
  const shown = own.length > 0 ? own : commands;
  const text = shown.join('; ');
  if (text === '') return describeEmpty(transfer);
  const maxTextLength = maxTextLengthOf(graph.at(transfer.index));
  const short = shortenCommands(shown, maxTextLength, focus);
  const named = ids.length <= maxListedIds && focus !== undefined ? ids.filter((id) => followed.includes(id)) : ids;
  if (named.every((id) => short.includes(id))) return short;
  const list = listIds(ids, followed);
  return `${truncateText(text, Math.max(12, maxTextLength - list.length - 1))} ${list}`;
}

function describeEmpty({ content }: Transfer): string {
  if (!(content instanceof Uint8Array)) return content.kind;
  return Buffer.from(content).toString() === '0\r\n\r\n' ? 'ends the response' : countBytes(content.length);
}

function describeRead(graph: HopGraph, index: number, followed: readonly MessageId[]): string | undefined {
  const transfers = graph.readAt(index);
  const ids = transfers.flatMap((each) => each.ids);
  const own = transfers.find((each) => each.ids.some((id) => followed.includes(id))) ?? transfers.at(-1);
  if (own === undefined || ids.length === 0) return undefined;
  const part = own.readIndex === index ? '' : 'a part of ';
  const pieces = own.readIndex === index && own.reads.length > 1 ? `, in ${own.reads.length} pieces` : '';
  return `reads ${part}${listIds(ids, followed)} from ${graph.nameOf(own.from)}${pieces}`;
}

const maxListedIds = 3;

function listIds(ids: readonly MessageId[], followed: readonly MessageId[]): string {
  const distinct = [...new Set(ids)];
  if (distinct.length <= maxListedIds) return distinct.join(', ');
  const named = distinct.filter((id) => followed.includes(id));
  if (named.length > 0) return `${distinct.length} messages, with ${named.join(' before ')}`;
  return `${distinct.length} messages${followed.length === 1 ? `, without ${followed[0]}` : ''}`;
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
  const verb = ids.length > 0 ? `writes ${listIds(ids, followed)} to` : (diskVerbs[name] ?? `${name}s`);
  const files = diskArguments.flatMap((each) => (typeof each === 'string' ? fileNameOf(each) : [])).join(' to ');
  return `${verb} ${files}`.trimEnd() + (error === undefined ? '' : `, which fails (${error})`);
}

export function outputLine(graph: HopGraph, line: Act): Line {
  const { index } = line;
  return { index, text: describeOutput(graph, index, line) };
}

/** Quotes one line of a write to the log, by default the first, with its error and that error's root cause. */
function describeOutput(graph: HopGraph, index: number, chosen?: Act): string {
  const lines = outputOf(graph, graph.at(index).node, index, index + 1);
  const shown = [chosen ?? lines[0], ...endsOf(lines.filter(({ namesError }) => namesError))];
  return `prints: ${[...new Set(shown.flatMap((line) => (line ? quoteOf(line) : [])))].join(' | ')}`;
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
    case 'printed':
      return describeOutput(graph, index);
    case 'outcome':
      return `reports ${detail[1]} as ${outcomeWords[detail[2]]}${detail[3] ? `: ${detail[3]}` : ''}`;
    case 'applied':
      return `applies ${detail[2].id} at ${detail[0]}#${detail[1]}`;
    case 'becameLeader':
      return `becomes the leader of shard ${detail[0]}, in epoch ${detail[1]}`;
    case 'delivered': {
      const [, position, { id }] = detail;
      const first = graph.paths.get(id)?.deliveries.find((each) => each.node === node);
      const isRepeat = first !== undefined && first.index < index && !graph.showsList(node);
      return `delivers ${id} to its user${isRepeat ? ' again' : ''}${position === 0 ? '' : `, at position ${position}`}`;
    }
    case 'listed': {
      const ids = detail[1].entries.map(({ message }) => message.id);
      return ids.length === 0 ? undefined : `shows ${listIds(ids, followed)}`;
    }
    case 'readReturned': {
      const ids = detail[2].map(({ id }) => id);
      const repeated = followed.find((id) => ids.indexOf(id) < ids.lastIndexOf(id));
      const result = repeated === undefined ? listIds(ids, followed) : `${repeated} more than once`;
      return `reads the history from position ${detail[1]}, and gets ${result || 'nothing'}`;
    }
    default:
      return undefined;
  }
}

/** From this size on, a message may exceed a segment, a buffer or a limit of a server. */
const largeMessageBytes = 1_000;

/**
 * Describes an unusual message text, because the other lines show only its id. Returns for example ` (33006 bytes, with
 * the characters " \n 🎻)`, or an empty string for an ordinary text.
 */
function describeUnusual({ bytes }: Message): string {
  const text = Buffer.from(bytes).toString();
  const samples = unusualCharacters.flatMap(({ pattern }) => text.match(pattern)?.[0].replace('\n', '\\n') ?? []);
  const parts = [
    ...(bytes.length < largeMessageBytes ? [] : [countBytes(bytes.length)]),
    ...(samples.length === 0 ? [] : [`with the characters ${escapeInvisible(samples.join(' '))}`]),
  ];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

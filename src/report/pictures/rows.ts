/**
 * Turns trace entries into the rows of a sequence diagram: links each packet to its sender, and finds message ids.
 * Timers and packets without any effect are marked `routine`, so that a viewer can hide them.
 */
import type { NodeId } from '../../contract/index.ts';
import { describeAtNode, describeEvent, type NameOf, type TimelineStep } from '../../run/index.ts';
import { idFinder, isTcpPacket } from '../../run/trace/mentions.ts';
import { summaryOf } from '../../run/trace/traffic/summary.ts';
import {
  diskArgumentsOf,
  eventKinds,
  isPacketEntry,
  operationOf,
  type PacketEntry,
  type TraceEntry,
} from '../../simulator/index.ts';
import { shorten } from './diagram.ts';
import type { Row } from './diagram-data.ts';

interface RowContext {
  readonly columns: ReadonlyMap<NodeId, number>;
  readonly nameOf: NameOf;
  /** The ids of all messages of the run. */
  readonly messageIds: ReadonlySet<string>;
  /** A violating delivery is about this message too, even if another one came instead. */
  readonly violatedMessageId: string | undefined;
  /** For each power loss, by its event: the data that was not synced, in words. */
  readonly unsynced: ReadonlyMap<number, string>;
  /** The events that led to the violation. */
  readonly timeline: readonly TimelineStep[];
}

/** One line that a node has printed. */
export interface OutputLine {
  readonly what: 'line';
  readonly entry: TraceEntry;
  readonly text: string;
}

type DraftRow = { -readonly [Key in keyof Row]: Row[Key] };

const maxContentLength = 1_500;

export function rowsOf(entries: readonly (TraceEntry | OutputLine)[], context: RowContext): readonly Row[] {
  const { columns, nameOf, timeline } = context;
  const idsIn = idFinder(context.messageIds);
  const rows: DraftRow[] = [];
  const rowOfEvent = new Map<number, number>();
  const steps = new Map(timeline.map((step) => [`${step.event} ${step.detail}`, step]));
  /** Packets that the network has duplicated, and whether they have arrived. Any further arrival is a `copy`. */
  const copied = new Map<string, boolean>();
  const writesInTimeline = new Set<string>();
  const offline = new Set<NodeId>();
  for (const entry of entries) {
    if (entry.what === 'line') {
      rows.push(outputRow(entry, steps, idsIn([entry.text]), context));
      markAsNotRoutine(rows, rowOfEvent.get(entry.entry.event));
      continue;
    }
    const { what, event, cause, atUs, node, other } = entry;
    const description = describeEvent(entry, nameOf);
    const eventRow = rows[rowOfEvent.get(event) ?? -1];
    if (what === 'send' || what === 'duplicate' || what === 'straggler') {
      if (eventRow !== undefined) eventRow.text += `\n${description}`;
      if (what !== 'send') copied.set(`${event} ${other} ${contentOf(entry)}`, false);
      continue;
    }
    // The rows of its packets stand for a socket call, and the row of a power loss for its damage.
    if (what === 'socket' || what === 'data-loss') {
      const isInTimeline = steps.has(`${event} ${description}`);
      if (isInTimeline && entry.name === 'write') writesInTimeline.add(`${event} ${other}`);
      else if (isInTimeline && eventRow !== undefined) eventRow.rank = 'cause';
      continue;
    }
    const request = operationOf(entry)?.kind;
    if (request === 'disconnect') offline.add(node);
    if (request === 'connect' || what === 'boot') offline.delete(node);
    const content = contentOf(entry);
    const packet = `${cause} ${node} ${content}`;
    const kind = what === 'receive' && copied.get(packet) ? 'copy' : kindOf(entry);
    if (copied.has(packet)) copied.set(packet, true);
    const step = steps.get(`${event} ${description}`);
    const ofViolation =
      step?.mark === 'violation' && entry.name === 'delivered' ? context.violatedMessageId : undefined;
    const messageIds = [...new Set(idsIn([entry.detail, diskArgumentsOf(entry), ofViolation]))];
    const isPacket = isPacketEntry(entry);
    const isRoutine = what === 'timer' || (isPacket && messageIds.length === 0);
    // A send has no row. If it led to the violation, the row of the packet's arrival is marked instead.
    const send =
      isPacket && describeEvent({ ...entry, what: 'send', name: undefined, node: other, other: node }, nameOf);
    const isSendInTimeline =
      isPacket &&
      (steps.has(`${cause} ${send}`) || (entry.detail.kind === 'data' && writesInTimeline.has(`${cause} ${node}`)));
    const unsynced = what === 'power-loss' ? `; ${context.unsynced.get(event)}` : '';
    const label = isPacket
      ? packetLabel(entry, kind, messageIds)
      : (step?.text ?? describeAtNode(entry, nameOf) + unsynced);
    // Kinds with the `number` -1, such as a packet loss, are not events: they happen while an event is handled.
    if (eventKinds[what].number >= 0) rowOfEvent.set(event, rows.length);
    rows.push({
      event,
      atUs,
      kind,
      label: what === 'receive' && offline.has(node) ? `while offline: ${label}` : label,
      messageIds,
      node: eventKinds[what].fault === 'link' ? -1 : (columns.get(what === 'lost' ? other : node) ?? -1),
      text: `${description}${unsynced}\n${shorten(content, maxContentLength)}`.trimEnd(),
      sentIn: isPacket ? rowOfEvent.get(cause) : undefined,
      rank: step !== undefined || isSendInTimeline ? 'cause' : isRoutine ? 'routine' : 'normal',
      ...(isBackground(entry) && { isBackground: true }),
    });
    if (kind === 'observation' || what === 'disk')
      markAsNotRoutine(rows, rowOfEvent.get(what === 'disk' ? cause : event));
  }
  return rows;
}

/** A step of the timeline quotes the start of a line. */
const quotedLength = 30;

function outputRow(
  { entry, text }: OutputLine,
  steps: ReadonlyMap<string, TimelineStep>,
  messageIds: readonly string[],
  { columns, nameOf }: RowContext,
): Row {
  const { event, atUs, node } = entry;
  const line = text.replaceAll('\t', ' ').trim();
  const isCause =
    line !== '' && steps.get(`${event} ${describeEvent(entry, nameOf)}`)?.text.includes(line.slice(0, quotedLength));
  return {
    event,
    atUs,
    node: columns.get(node) ?? -1,
    kind: 'output',
    label: shorten(`prints: ${line}`, 120),
    text,
    messageIds: [...new Set(messageIds)],
    rank: isCause ? 'cause' : 'normal',
  };
}

/** The loss of such a segment is a fault, and a FIN or a RST ends a connection. */
function isBackground({ what, detail }: TraceEntry): boolean {
  if (what !== 'receive') return what === 'timer';
  return isTcpPacket(detail) && ['syn', 'syn-ack', 'ack', 'probe'].includes(detail.kind);
}

/** An event with an effect is not routine, and neither are the packets that led to it. */
function markAsNotRoutine(rows: DraftRow[], index = -1): void {
  for (let row = rows[index]; row?.rank === 'routine'; row = rows[row.sentIn ?? -1]) row.rank = 'normal';
}

function kindOf({ what, name, detail }: TraceEntry): Row['kind'] {
  if (what === 'lost' || what === 'corrupt') return what;
  if (what === 'receive') return 'packet';
  if (what === 'operation') return detail.kind === 'disconnect' ? 'fault' : 'request';
  if (what === 'observe' || what === 'exit-reason') return 'observation';
  const isDiskError = what === 'disk' && detail !== undefined;
  if (what === 'violation' || isDiskError) return 'fault';
  return eventKinds[what].fault === undefined || name === 'stall-end' || name === 'full-end' ? 'step' : 'fault';
}

const lossReasons = new Map([
  ['cut', 'lost to a partition'],
  ['down', 'lost, the receiver is down'],
  ['tail-drop', 'lost, the buffer is full'],
]);

function packetLabel(
  { what, name, detail: packet }: PacketEntry,
  kind: Row['kind'],
  messageIds: readonly string[],
): string {
  const words = [packet.kind, ...messageIds.slice(0, 3), ...(messageIds.length > 3 ? ['…'] : [])];
  const summary = messageIds.length === 0 ? summaryOf(packet) : undefined;
  const label = summary === undefined ? words.join(' ') : shorten(summary, 28);
  if (what === 'lost') return `${lossReasons.get(name) ?? 'lost'}: ${label}`;
  return kind === 'packet' ? label : `${kind}: ${label}`;
}

/** As JSON. Bytes are shown as text, with a dot for each one that cannot be printed. */
function contentOf({ what, other, detail }: TraceEntry): string {
  if (other === 0 && what !== 'observe' && what !== 'operation') return '';
  return JSON.stringify(detail, function (this: Record<string, unknown>, key, value) {
    const original = this[key];
    if (original instanceof Uint8Array)
      return Buffer.from(original)
        .toString('latin1')
        .replace(/[^ -~]/g, '·');
    return typeof value === 'bigint' ? String(value) : value;
  });
}

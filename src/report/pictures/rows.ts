/**
 * Turns trace entries into the labelled rows of a sequence diagram. Each packet of a protocol and each socket write of
 * a program becomes an arrow. TCP segments, timers, heartbeats and disk operations are shown only at the highest level
 * of detail.
 */

import { shorten } from '../../base/cut.ts';
import { itemAt } from '../../base/lists.ts';
import type { HopGraph } from '../../explain/graph/hop-graph.ts';
import { describeEvent } from '../../explain/trace/describe.ts';
import { isHeartbeat, promptUs, textOf } from '../../explain/trace/transfer-text.ts';
import type { Transfer } from '../../explain/trace/transfers.ts';
import { diskArgumentsOf, isFault, isPacketEntry, type TraceEntry } from '../../simulator/index.ts';
import { shortDuration } from '../format.ts';
import type { Level, Row } from './diagram-data.ts';

/**
 * An unfinished row. It still has node ids instead of columns, a trace entry index as `counterpart`, and an unformatted
 * payload.
 */
export interface DraftRow extends Omit<Row, 'payload'> {
  readonly content?: unknown;
  readonly isWebSocket?: boolean;
}

/** Labels are truncated to about three lines. The payload has the full content. */
const maxLabelLength = 240;

export class Narrator {
  readonly #graph: HopGraph;

  constructor(graph: HopGraph) {
    this.#graph = graph;
  }

  /** Returns the index of the write whose data this trace entry reads, if any. */
  arrowOf(index: number): number | undefined {
    return this.#graph.readAt(index).at(-1)?.index;
  }

  /**
   * Whether a trace entry gets a row. The `send` of a TCP segment gets none, because the socket write is the arrow.
   * States get none, because they have their own pane. A departure is shown by its send.
   */
  hasRow(index: number): boolean {
    const { what } = itemAt(this.#graph.entries, index);
    return what === 'send' ? this.#graph.writtenAt(index) !== undefined : what !== 'state' && what !== 'departure';
  }

  /** If the trace entry writes a request, returns the next write that comes back on its connection. */
  replyTo(index: number): number | undefined {
    const request = this.#graph.writtenAt(index);
    if (request?.connection === undefined || !request.isRequest) return undefined;
    const { connection } = request;
    return this.#graph.transfers.find((each) => each.index > index && each.connection === connection && !each.isRequest)
      ?.index;
  }

  /** Returns the trace entry that begins the event, such as a timer or the arrival of a packet. */
  firstRowOf(event: number): number | undefined {
    const endIndex = this.#graph.endOf(event);
    for (let index = this.#graph.endOf(event - 1); index < endIndex; index++) if (this.hasRow(index)) return index;
    return undefined;
  }

  rowOf(index: number): DraftRow {
    const entry = itemAt(this.#graph.entries, index);
    const sent = this.#graph.writtenAt(index);
    if (sent !== undefined) return this.#arrowOf(entry, sent);
    const { event, atUs, node } = entry;
    const read = this.#graph.readAt(index).at(-1);
    const content = contentOf(entry);
    return {
      event,
      atUs,
      node,
      kind: kindOf(entry),
      level: read !== undefined && this.#delayUsOf(read) > promptUs ? 'traffic' : levelOf(entry),
      label: describeEvent(entry, this.#graph.nameOf),
      content,
      counterpart: read?.index,
      messageIds: [...new Set(read?.ids ?? this.#graph.idsIn(content))],
    };
  }

  outputOf({ event, atUs, node }: TraceEntry, line: string): DraftRow {
    const messageIds = [...new Set(this.#graph.idsIn(line))];
    return {
      event,
      atUs,
      node,
      kind: 'output',
      level: 'all',
      label: shorten(line, maxLabelLength),
      content: line,
      messageIds,
    };
  }

  #arrowOf({ event, atUs }: TraceEntry, transfer: Transfer): DraftRow {
    const { from, to, ids, content, readIndex } = transfer;
    const messageIds = [...new Set(ids)];
    const text = shorten(textOf(this.#graph, transfer).trim(), maxLabelLength) || '(white space)';
    // Encoding or truncation may hide a message id, so list the hidden ids after the text.
    const hiddenIds = messageIds.filter((id) => !text.includes(id));
    const remarks = [
      hiddenIds.length > 0 && `with ${shorten(hiddenIds.join(', '), maxLabelLength)}`,
      this.#fateOf(transfer),
    ];
    const remark = remarks.filter(Boolean).join('; ');
    return {
      event,
      atUs,
      node: from,
      to,
      kind: readIndex === undefined && !this.#isInFlight(transfer) ? 'unread' : 'sent',
      level: ids.length === 0 && isHeartbeat(this.#graph, transfer) ? 'all' : 'traffic',
      label: remark === '' ? text : `${text}  (${remark})`,
      content,
      isWebSocket: transfer.decode().some(({ isWebSocket }) => isWebSocket),
      counterpart: readIndex,
      messageIds,
    };
  }

  /** Says that a transfer was read late, partly or not at all. Returns undefined if the receiver read it promptly. */
  #fateOf(transfer: Transfer): string | undefined {
    if (isLost(this.#graph, transfer)) return 'lost';
    if (this.#isInFlight(transfer)) return 'not read yet';
    if (transfer.readIndex === undefined) return transfer.reads.length === 0 ? 'not read' : 'read only in part';
    const delayUs = this.#delayUsOf(transfer);
    return delayUs > promptUs ? `read ${shortDuration(delayUs)} later` : undefined;
  }

  #isInFlight(transfer: Transfer): boolean {
    if (isLost(this.#graph, transfer)) return false;
    const { index, readIndex } = transfer;
    const { entries } = this.#graph;
    const endUs = itemAt(entries, entries.length - 1).atUs;
    return readIndex === undefined && itemAt(entries, index).atUs + promptUs >= endUs;
  }

  #delayUsOf({ index, readIndex = index }: Transfer): number {
    const { entries } = this.#graph;
    return itemAt(entries, readIndex).atUs - itemAt(entries, index).atUs;
  }
}

/** Whether a fault has taken the packet, and no copy of it has arrived. */
function isLost(graph: HopGraph, { reads, faults }: Transfer): boolean {
  return reads.length === 0 && faults.some((index) => graph.at(index).what === 'lost');
}

function kindOf(entry: TraceEntry): Row['kind'] {
  const { what } = entry;
  // Mark a lost packet as a fault only if it was dropped at random. Other losses are the effect of a fault that has its
  // own row, such as a partition.
  if (what === 'lost') return entry.name === 'drop' ? 'fault' : 'step';
  if (isFault(entry) || ['data-loss', 'exit-reason', 'child-crash'].includes(what)) return 'fault';
  if (what === 'operation') return 'request';
  return what === 'observe' && entry.name !== 'printed' ? 'observation' : 'step';
}

function levelOf(entry: TraceEntry): Level {
  if (kindOf(entry) === 'fault') return 'traffic';
  if (entry.what === 'socket') return entry.name === 'read' || entry.name === 'write' ? 'all' : 'traffic';
  return isPacketEntry(entry) || ['timer', 'disk', 'preemption'].includes(entry.what) ? 'all' : 'traffic';
}

/**
 * Returns the payload to show for a row. A socket read has none, because the row of the matching write shows the same
 * data.
 */
function contentOf(entry: TraceEntry): unknown {
  if (entry.what === 'disk') return diskArgumentsOf(entry);
  if (entry.what === 'socket') return entry.name === 'write' ? entry.detail.bytes : undefined;
  const hasContent = ['observe', 'operation', 'data-loss', 'exit-reason', 'corrupt', 'lost'].includes(entry.what);
  return hasContent ? entry.detail : undefined;
}

/** What nodes do apart from passing messages on: commands, replies, output, and closes. Equal acts share a pattern. */

import { printable } from '../../base/escape.ts';
import { groupBy } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { isRoutine, templateOf } from '../../programs/routine-output.ts';
import { isFault, isObservation } from '../../simulator/index.ts';
import { describeEvent } from '../trace/describe.ts';
import type { Transfer } from '../trace/transfers.ts';
import { endings } from './path-lines.ts';
import type { Story } from './story.ts';
import { commandsOf, shapeOf } from './transfer-text.ts';

export interface Act {
  readonly index: number;
  readonly node: NodeId;
  /** 0 for output. */
  readonly peer: NodeId;
  /** Equal for acts that differ only in numbers, random ids and messages. */
  readonly pattern: string;
  readonly text: string;
  /** Undefined for output, and for the end of a connection. */
  readonly transfer?: Transfer;
  readonly isHeartbeat?: boolean | undefined;
}

/** Python indents the source of a frame by four spaces. The line of an exit has the frame that matters. */
const stackLine = /^(\s+(at|File) | {4}|\t|\s*$|Traceback \(|goroutine \d|created by |[\w/]+\.\S+\(.*\)$)/;

/** Each line that a node prints, without stack traces. */
export function outputOf({ entries }: Story, nodes: ReadonlySet<NodeId>): readonly Act[] {
  return entries.flatMap((entry, index) => {
    if (!isObservation(entry, 'printed') || !nodes.has(entry.node)) return [];
    return entry.detail[0]
      .split('\n')
      .filter((line) => !stackLine.test(line) && !isRoutine(line))
      .map((line) => printable(line).trim())
      .map((text) => ({ index, node: entry.node, peer: 0, pattern: templateOf(shapeOf(text)), text }));
  });
}

/** Each command or reply in the transfers that carry no message. */
export function commandActsOf(story: Story, transfers: readonly Transfer[]): readonly Act[] {
  return transfers.flatMap((transfer) => {
    const { index, from: node, to: peer, content, ids } = transfer;
    if (ids.length > 0) return [];
    return commandsOf(story, transfer).map(({ text, isHeartbeat }) => {
      const pattern = content instanceof Uint8Array ? shapeOf(text) : content.kind;
      return { index, node, peer, pattern, text, transfer, isHeartbeat };
    });
  });
}

/** The first side to close each connection, or to lose it. The line of a fault stands for those that the fault ends. */
export function connectionEndsOf({ entries, transfers, isClient, nameOf }: Story): readonly Act[] {
  const sideOf = (node: NodeId) => (isClient(node) ? 'client' : node);
  // A connection that begins with a message is an upload, and ends when it is idle.
  const uploads = groupBy(transfers, ({ connection }) => connection).filter(([first]) => first.ids.length > 0);
  const ended = new Set(uploads.map(([first]) => first.connection));
  const acts: Act[] = [];
  let faultUs = -1;
  for (const [index, entry] of entries.entries()) {
    if (isFault(entry)) faultUs = entry.atUs;
    if (entry.what !== 'socket' || !endings.includes(entry.name) || ended.has(entry.detail.connection)) continue;
    ended.add(entry.detail.connection);
    const { node, other: peer, name, atUs } = entry;
    const pattern = `${sideOf(node)} ${name} ${sideOf(peer)}`;
    if (name !== 'eof' && atUs !== faultUs)
      acts.push({ index, node, peer, pattern, text: describeEvent(entry, nameOf) });
  }
  return acts;
}

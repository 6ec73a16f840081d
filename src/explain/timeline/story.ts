/** The input of the four rules, and the lines that they propose. */

import { itemAt, lastOf } from '../../base/lists.ts';
import type { Message, MessageId, NodeId, Violation } from '../../contract/index.ts';
import type { NameOf } from '../../run/trace.ts';
import type { TraceEntry } from '../../simulator/index.ts';
import { indexOfId } from '../trace/mentions.ts';
import type { Transfer } from '../trace/transfers.ts';

/** A violation without its text and the names of the broken rule, or the end of a stuck run. */
export type TimelineFinding = Omit<Violation, 'property' | 'check' | 'key' | 'description'>;

export interface Story {
  readonly finding: TimelineFinding;
  /** The trace up to the event that decides the finding. Every `index` and `…Index` points into it. */
  readonly entries: readonly TraceEntry[];
  readonly transfers: readonly Transfer[];
  readonly messages: ReadonlyMap<MessageId, Message>;
  /** The messages whose paths are shown: one, or two for a finding about order. Empty if the finding has none. The id of a change counts like that of a message. */
  readonly followed: readonly MessageId[];
  /** The node at which the finding shows. */
  readonly victim: NodeId;
  /** Whether the finding is that something never came. */
  readonly isMissing: boolean;
  /** Whether the finding is about an edit, a deletion or a `state`. */
  readonly isAboutChange: boolean;
  readonly nameOf: NameOf;
  isClient(node: NodeId): boolean;
  /** Whether the client starts in the audit, to read the history. */
  isNewReader(node: NodeId): boolean;
  /** The process that a user shares with others; otherwise the node itself. See `shared-processes.ts`. */
  processOf(node: NodeId): NodeId;
}

export function isAboutStorage({ kind }: TimelineFinding): boolean {
  return kind === 'lost' || kind === 'lost-update' || kind === 'not-durable';
}

/** A timeline has room for all essential lines, and for fewer of each later rank. */
export const Rank = { essential: 0, important: 1, useful: 2, background: 3 } as const;

export interface Line {
  readonly index: number;
  readonly rank: number;
  readonly text: string;
  readonly isFault?: boolean;
}

/** The indices of the entries that pass the test, from the index `from` on. */
export function indicesOf({ entries }: Story, test: (entry: TraceEntry) => boolean, from = 0): number[] {
  const found: number[] = [];
  for (let index = from; index < entries.length; index++) if (test(itemAt(entries, index))) found.push(index);
  return found;
}

/** The offset in the file, if the entry is a write of the message. */
export function offsetOfMessage(entry: TraceEntry, id: MessageId): number | undefined {
  const [, offset, bytes] = entry.what === 'disk' && entry.name === 'write' ? entry.diskArguments : [];
  const index = bytes instanceof Uint8Array ? indexOfId(bytes, id) : -1;
  return index < 0 ? undefined : Number(offset) + index;
}

export function firstAndLast<Item>(items: readonly Item[]): readonly Item[] {
  return items.length <= 2 ? items : [itemAt(items, 0), lastOf(items)];
}

/** In the format of the timeline's first column. */
export function formatTime(atUs: number): string {
  return `${(Math.floor(atUs / 1_000) / 1_000).toFixed(3)}s`;
}

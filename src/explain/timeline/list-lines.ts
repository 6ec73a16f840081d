/** Rule 1, for a client that reports lists: the part of its list that shows the finding. */

import { excerptOf } from '../../base/lists.ts';
import type { ListEntry, MessageId } from '../../contract/index.ts';
import { deliveredId, isObservation, type TraceEntry } from '../../simulator/index.ts';
import { type Line, Rank, type Story } from './story.ts';

interface Shown {
  readonly index: number;
  readonly list: readonly ListEntry[];
}

/** The list that violates a guarantee, or else the last one. Before it, the one from which the message has vanished. */
export function listLines(story: Story): readonly Line[] {
  const { entries, finding, victim, followed, isMissing, nameOf } = story;
  const [id] = followed;
  if (id === undefined) return [];
  const isSettled = ({ message, isPending }: ListEntry) => message.id === id && !isPending;
  let latest: Shown | undefined;
  let vanishing: Shown | undefined;
  for (const [index, entry] of entries.entries()) {
    if (entry.node !== victim || !isObservation(entry, 'listed') || entry.detail[0] !== finding.room) continue;
    const { keptAbove, keptBelow, entries: added } = entry.detail[1];
    const before = latest?.list ?? [];
    latest = { index, list: [...before.slice(0, keptAbove), ...added, ...before.slice(before.length - keptBelow)] };
    if (isMissing && before.some(isSettled) && !latest.list.some(isSettled)) vanishing = latest;
    // One event may report many lists.
    if (entry.event === finding.event && showsFinding(story, latest.list, id)) break;
  }
  return [vanishing ?? [], latest ?? []].flat().map(({ index, list }) => ({
    index,
    rank: Rank.essential,
    text: `${nameOf(victim)} shows ${describeList(story, list, id)}`,
  }));
}

function showsFinding({ finding: { kind, related } }: Story, list: readonly ListEntry[], id: MessageId): boolean {
  if (kind === 'duplicated') return list.filter(({ message }) => message.id === id).length > 1;
  const settled = list.flatMap(({ message, isPending }) => (isPending ? [] : message.id));
  return kind === 'out-of-order' && settled.slice(0, Math.max(0, settled.indexOf(id))).some((each) => each === related);
}

function describeList({ followed, entries }: Story, list: readonly ListEntry[], id: MessageId): string {
  const names = list.map(({ message, isPending }) => `${message.id}${isPending ? ' (pending)' : ''}`);
  const own = list.flatMap(({ message }, index) => (followed.includes(message.id) ? index : []));
  if (own.length > 0) return excerptOf(names, own);
  const answered = entries.flatMap((entry) => deliveredId(entry) ?? confirmedId(entry) ?? []);
  const older = new Set(answered.includes(id) ? answered.slice(0, answered.indexOf(id)) : answered);
  const place = list.findLastIndex(({ message }) => older.has(message.id));
  return `${excerptOf(names, [place, place + 1])}, without ${id}`;
}

function confirmedId(entry: TraceEntry): MessageId | undefined {
  return isObservation(entry, 'outcome') && entry.detail[2] === 'accepted' ? entry.detail[1] : undefined;
}

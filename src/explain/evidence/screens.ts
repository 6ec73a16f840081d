/**
 * Rows for a client that reports its visible message list: one for each change in how the list shows the
 * followed messages.
 */

import { shorten } from '../../base/cut.ts';
import { printable } from '../../base/escape.ts';
import { excerptOf } from '../../base/lists.ts';
import type { ListEntry, NodeId } from '../../contract/index.ts';
import { isObservation } from '../../simulator/index.ts';
import { editShownBy, type MessagePath } from '../graph/hop-graph.ts';
import type { Line } from '../rows/lines.ts';
import type { FindingSubject } from '../subject.ts';

/**
 * How a client's message list shows the messages that a finding is about. Two lists have the same `key` if they differ
 * only in unrelated messages.
 */
interface View {
  readonly key: string;
  readonly text: string;
}

/**
 * Returns a line for each relevant change of the node's list, oldest first. If the message never appears, returns the
 * last list.
 */
export function screenLines(subject: FindingSubject, node: NodeId): readonly Line[] {
  const { graph, finding, path, endIndex } = subject;
  const room = finding.room ?? path?.room;
  const lines: Line[] = [];
  let list: readonly ListEntry[] = [];
  let shownKey = '';
  let latest: Line | undefined;
  for (const index of graph.showsList(node) ? graph.indicesOf(node, 0, endIndex) : []) {
    const entry = graph.at(index);
    if (!isObservation(entry, 'listed') || entry.detail[0] !== room) continue;
    const { keptAbove, keptBelow, entries: added, state } = entry.detail[1];
    list = [...list.slice(0, keptAbove), ...added, ...list.slice(list.length - keptBelow)];
    const view = finding.check === 'state-differs' ? viewOfState(state) : viewOf(subject, list);
    if (view === undefined) continue;
    latest = { index, text: view.text };
    if (view.key !== shownKey) lines.push(latest);
    shownKey = view.key;
  }
  return lines.length === 0 && latest !== undefined ? [latest] : lines;
}

function viewOfState(state: string | undefined): View | undefined {
  return state === undefined ? undefined : { key: state, text: `has the state ${shorten(printable(state), 200)}` };
}

function viewOf({ graph, finding, path: followed }: FindingSubject, list: readonly ListEntry[]): View | undefined {
  const path = graph.paths.get(finding.messageId ?? '') ?? followed;
  if (path === undefined) return undefined;
  const ids = finding.kind === 'out-of-order' ? [path.id, finding.related] : [path.id];
  const names = list.map((entry) => nameOf(entry, path));
  const places = list.flatMap(({ message }, place) => (ids.includes(message.id) ? place : []));
  const key = places.map((place) => names[place]).join();
  if (places.length > 0) return { key, text: `shows ${excerptOf(names, places)}` };
  const gap = list.findLastIndex(({ message }) => (graph.paths.get(message.id)?.sentIndex ?? 0) < path.sentIndex);
  return { key, text: `lacks ${path.id}: ${excerptOf(names, [gap, gap + 1])}` };
}

function nameOf({ message, isPending }: ListEntry, path: MessagePath): string {
  const name = `${message.id}${isPending ? ' (pending)' : ''}`;
  if (message.id !== path.id || path.changes.length === 0) return name;
  const edit = editShownBy(message, path);
  if (edit !== undefined) return `the edit ${edit} of ${name}`;
  return Buffer.compare(message.bytes, path.message.bytes) === 0
    ? `the original of ${name}`
    : `a placeholder for ${name}`;
}

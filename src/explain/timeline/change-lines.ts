/** Rule 1, for a finding about an edit, a deletion or a `state`: the requests, and the versions that clients have shown. */

import { printable } from '../../base/escape.ts';
import { itemAt } from '../../base/lists.ts';
import type { ListEntry, MessageId, NodeId } from '../../contract/index.ts';
import { changeOf, isObservation } from '../../simulator/index.ts';
import { describeReport } from './path-lines.ts';
import { indicesOf, type Line, Rank, type Story } from './story.ts';
import { shorten } from './transfer-text.ts';

const maxVersions = 4;

const decoder = new TextDecoder();

/** The last versions at the victim, the last one at its witness, and the requests that made the message. */
export function changeLines(story: Story): readonly Line[] {
  const { entries, finding, victim, nameOf, isClient } = story;
  const { messageId = '' } = finding;
  const ids = entries.flatMap((entry) => {
    const change = changeOf(entry);
    return change !== undefined && 'messageId' in change && change.messageId === messageId ? change.request : [];
  });
  const requests = [messageId, ...ids].flatMap((id) =>
    indicesOf(story, (entry) => entry.what === 'operation' && describeReport(entry, id) !== undefined).map((index) => {
      const entry = itemAt(entries, index);
      return { index, rank: Rank.important, text: `${nameOf(entry.node)} ${describeReport(entry, id)}` };
    }),
  );
  const witnesses = finding.nodes.filter((node) => node !== victim && isClient(node));
  const linesOf = (node: NodeId) =>
    finding.related === undefined ? stateLines(story, node) : versionLines(story, node, messageId, ids);
  return [...linesOf(victim).slice(-maxVersions), ...witnesses.flatMap((node) => linesOf(node).slice(-1)), ...requests];
}

/** One line each time that the client's list shows the message differently. */
function versionLines(story: Story, node: NodeId, id: MessageId, changeIds: readonly MessageId[]): readonly Line[] {
  const { entries, finding, nameOf } = story;
  const lines: Line[] = [];
  let list: readonly ListEntry[] = [];
  let shown: string | undefined;
  for (const [index, entry] of entries.entries()) {
    if (entry.node === node && entry.what === 'boot') shown = undefined;
    if (entry.node !== node || !isObservation(entry, 'listed') || entry.detail[0] !== finding.room) continue;
    const { keptAbove, keptBelow, entries: added } = entry.detail[1];
    list = [...list.slice(0, keptAbove), ...added, ...list.slice(list.length - keptBelow)];
    const own = list.find(({ message }) => message.id === id);
    const version = own && describeVersion(own, story, changeIds);
    if (version === shown) continue;
    shown = version;
    lines.push({ index, rank: Rank.essential, text: `${nameOf(node)} ${version ?? `no longer shows ${id}`}` });
    // One event may report many lists.
    const isStepBack = finding.kind === 'reverted' && entry.event === finding.event && own?.isPending === false;
    if (isStepBack && editOf(own, changeIds) !== finding.related) break;
  }
  return lines;
}

function stateLines({ entries, finding, nameOf }: Story, node: NodeId): readonly Line[] {
  const states = entries.flatMap((entry, index) => {
    const isOwn = entry.node === node && isObservation(entry, 'listed') && entry.detail[0] === finding.room;
    const state = isOwn ? entry.detail[1].state : undefined;
    return state === undefined ? [] : { index, state };
  });
  return states
    .filter(({ state }, nth) => state !== states[nth - 1]?.state)
    .map(({ index, state }) => ({
      index,
      rank: Rank.essential,
      text: `${nameOf(node)} has the state ${shorten(printable(state))}`,
    }));
}

function editOf({ message }: ListEntry, changeIds: readonly MessageId[]): MessageId | undefined {
  const [, secondWord] = decoder.decode(message.bytes).split(' ', 2);
  return changeIds.find((id) => id === secondWord);
}

function describeVersion(entry: ListEntry, { messages }: Story, changeIds: readonly MessageId[]): string {
  const { message, isPending } = entry;
  const edit = editOf(entry, changeIds);
  const isOriginal = decoder.decode(message.bytes) === decoder.decode(messages.get(message.id)?.bytes);
  const other = isOriginal ? 'the original of' : 'a placeholder for';
  return `shows ${edit === undefined ? other : `the edit ${edit} of`} ${message.id}${isPending ? ' (pending)' : ''}`;
}

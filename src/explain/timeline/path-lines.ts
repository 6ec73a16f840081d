/** Rule 1, on the network: the writes and reads that carry the finding's messages, and what clients report about them. */

import { printable } from '../../base/escape.ts';
import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { Message, MessageId, NodeId, Outcome } from '../../contract/index.ts';
import { firstReadNumber } from '../../run/recovery/final-read.ts';
import { unusualCharacters } from '../../run/workload/body.ts';
import {
  broadcastOf,
  changeOf,
  deliveredId,
  isFault,
  isObservation,
  operationOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import { countBytes, describeEvent, describeOperation } from '../trace/describe.ts';
import { chainTo, type Transfer } from '../trace/transfers.ts';
import { firstAndLast, indicesOf, isAboutStorage, type Line, Rank, type Story } from './story.ts';
import { promptUs, transferLine } from './transfer-text.ts';

export interface Path {
  readonly id: MessageId;
  /** The entry in which its sender is asked to send it. */
  readonly sentIndex: number;
  readonly sender: NodeId | undefined;
  /** The clients that have delivered it. */
  readonly receivers: ReadonlySet<NodeId>;
  /** All transfers with the message. */
  readonly carriers: readonly Transfer[];
  /** Those that lead to the victim, or as far as the message came. */
  readonly main: readonly Transfer[];
}

export function pathOf(story: Story, id: MessageId): Path {
  const { entries, transfers, finding, victim, isClient } = story;
  const sentIndex = entries.findIndex((entry) => (broadcastOf(entry)?.message.id ?? changeOf(entry)?.request) === id);
  const sender = entries[sentIndex]?.node;
  const carriers = transfers.filter(({ ids }) => ids.includes(id));
  const toVictim = carriers.filter(({ to }) => to === victim);
  const toOthers = carriers.filter(({ to }) => isClient(to) && to !== sender);
  const receivers = new Set(entries.filter((entry) => deliveredId(entry) === id).map(({ node }) => node));
  const witnesses = toOthers.filter(({ to, readIndex }) => readIndex !== undefined && receivers.has(to));
  const [firstReceiver] = receivers;
  const farthest =
    witnesses.find(({ to }) => to === firstReceiver) ??
    witnesses[0] ??
    toOthers.at(-1) ??
    carriers.findLast(({ to }) => to !== sender);
  // In a work queue, the clients that get a job twice may differ.
  const toNamed =
    finding.kind === 'duplicated' ? toOthers.filter(({ to }) => to !== victim && finding.nodes.includes(to)) : [];
  const ends =
    toVictim.length > 0
      ? [...toVictim.slice(0, 2), lastOf(toVictim), ...toNamed.slice(0, 1)]
      : farthest
        ? [farthest]
        : [];
  const main = [...new Set(ends.flatMap((end) => withoutDetours(chainTo(end, carriers), sender)))];
  return { id, sentIndex, sender, receivers, carriers, main: main.sort((a, b) => a.index - b.index) };
}

/** The hops between servers, and to the victim, that another message took. */
export function usualRoute(story: Story): readonly Transfer[] {
  const { entries, finding, victim, isClient } = story;
  const lastDelivery = entries.findLast((entry) => entry.node === victim && deliveredId(entry) !== undefined);
  const example = finding.related ?? (lastDelivery && deliveredId(lastDelivery));
  return example === undefined ? [] : pathOf(story, example).main.filter(({ from }) => !isClient(from));
}

/** A sender may get its own message back before it retries, and a replica may get it back from its followers. */
function withoutDetours(chain: readonly Transfer[], sender: NodeId | undefined): readonly Transfer[] {
  const own = chain.slice(
    Math.max(
      0,
      chain.findLastIndex(({ from }) => from === sender),
    ),
  );
  return own.length <= maxHops ? own : [...own.slice(0, maxHops / 2), ...own.slice(-maxHops / 2)];
}

const maxHops = 6;

export function pathLines(story: Story, path: Path): readonly Line[] {
  const { finding, isClient } = story;
  const { main, carriers, sender } = path;
  const isInner = (node: NodeId) => !isClient(node);
  const side = carriers.filter(({ from, to }) => isInner(to) && (isInner(from) || from === sender));
  return [
    ...reportLines(story, path),
    ...main.flatMap((each) => hopLines(story, path, each, isWitness(story, path, each) ? Rank.useful : Rank.essential)),
    ...groupBy(side, ({ from, to }) => `${from} ${to}`).flatMap((group) => {
      // A sender's retry matters. Between servers, a later transfer is mostly a snapshot.
      if (group[0].from !== sender)
        return hopLines(story, path, group[0], isAboutStorage(finding) ? Rank.useful : Rank.background);
      const rank = finding.kind === 'duplicated' ? Rank.essential : Rank.important;
      return firstAndLast(group).flatMap((each) => hopLines(story, path, each, rank));
    }),
    ...violatingRead(story, path.id),
  ];
}

/** Whether the transfer only shows that another client got the missing message. */
export function isWitness({ victim, isMissing }: Story, { receivers }: Path, { to }: Transfer): boolean {
  return isMissing && to !== victim && receivers.has(to);
}

/** The read of a missing message matters only if it comes late, or is the last sign of the message. */
function hopLines(
  story: Story,
  { carriers, receivers, sender }: Path,
  transfer: Transfer,
  rank: number,
): readonly Line[] {
  const { entries, finding, followed, isMissing, nameOf } = story;
  const { index, from, to, readIndex, reads, faults, connection } = transfer;
  const faultLines = faults.map((each) => ({
    index: each,
    rank,
    text: describeEvent(itemAt(entries, each), nameOf),
    isFault: true,
  }));
  const lines = [...faultLines, transferLine(story, transfer, rank)];
  if (readIndex === undefined) return [...lines, ...connectionEnd(story, transfer, rank)];
  const goesOn =
    receivers.has(to) || carriers.some((next) => next.from === to && next.to !== sender && next.index > readIndex);
  const isLate = itemAt(entries, readIndex).atUs - itemAt(entries, index).atUs > promptUs;
  // Many programs read a header and its body one after the other. That matters only if they alter the content.
  const pieces = new Set(reads.map((each) => (finding.kind === 'altered' ? each : itemAt(entries, each).event))).size;
  const matters = isLate || !isMissing;
  const together = [
    ...new Set(story.transfers.filter((each) => each.readIndex === readIndex).flatMap(({ ids }) => ids)),
  ];
  const ids = together.filter((id) => followed.includes(id));
  const others = together.length - ids.length;
  const manner =
    connection === undefined
      ? ''
      : pieces > 1
        ? `, in ${pieces} pieces`
        : others > 0
          ? `, together with ${others} more`
          : '';
  const text = `${nameOf(to)} receives ${ids.join(', then ')} from ${nameOf(from)}${manner}`;
  const read = { index: readIndex, rank: rank + (!goesOn ? 0 : matters ? 1 : Rank.background), text };
  return [...lines, read, ...(goesOn ? [] : failedCalls(story, readIndex))];
}

/** Who has ended the transfer's connection, and when. Empty if it is open, or if the line of a fault says it. */
export function connectionEnd(story: Story, transfer: Transfer, rank: number): readonly Line[] {
  const { entries, nameOf } = story;
  const { from, to } = transfer;
  const index = endOfConnection(story, transfer);
  const end = entries[index];
  if (end === undefined) return [];
  const isCause = (entry: TraceEntry) => entry.atUs === end.atUs && isFault(entry) && [from, to].includes(entry.node);
  return entries.slice(0, index).some(isCause) ? [] : [{ index, rank, text: describeEvent(end, nameOf) }];
}

/** The socket calls that show the end of a connection. */
export const endings = ['close', 'eof', 'error'];

/** The first entry in which either side closes the transfer's connection, or loses it. -1 if there is none. */
export function endOfConnection({ entries }: Story, { connection }: Transfer): number {
  return entries.findIndex(
    ({ what, name, detail }) => what === 'socket' && detail.connection === connection && endings.includes(name),
  );
}

/** A write that fails is no transfer, but its error may be the reason why a message goes no further. */
function failedCalls(story: Story, readIndex: number): readonly Line[] {
  const { entries, nameOf } = story;
  const { node, atUs } = itemAt(entries, readIndex);
  const isFailure = (entry: TraceEntry) =>
    entry.node === node &&
    entry.what === 'socket' &&
    (entry.name === 'error' || entry.name === 'eof') &&
    entry.atUs < atUs + promptUs;
  return indicesOf(story, isFailure, readIndex)
    .slice(0, 1)
    .map((index) => ({ index, rank: Rank.important, text: describeEvent(itemAt(entries, index), nameOf) }));
}

/** The request, its outcome, and the deliveries: all at the nodes that show the finding, and the first one elsewhere. */
function reportLines(story: Story, { id, sentIndex }: Path): readonly Line[] {
  const { entries, finding, victim, isMissing, nameOf } = story;
  // `change-lines.ts` has the versions that lists show.
  const isShown = (entry: TraceEntry) => !(story.isAboutChange && entry.name === 'delivered');
  const reports = indicesOf(
    story,
    (entry) => isShown(entry) && describeReport(entry, id) !== undefined,
    Math.max(0, sentIndex),
  );
  const isNamed = ({ node }: TraceEntry) => (isMissing ? node === victim : finding.nodes.includes(node));
  const rankOf = (entry: TraceEntry) => {
    if (
      entry.what === 'operation' ||
      entry.event > finding.event ||
      (entry.name === 'applied' && finding.kind === 'lost')
    )
      return Rank.essential;
    if (entry.name === 'outcome' && id === finding.related && finding.kind !== 'out-of-order') return Rank.essential;
    if (entry.name === 'outcome')
      return finding.kind === 'lost'
        ? Rank.essential
        : finding.kind === 'out-of-order' || finding.kind === 'stuck'
          ? Rank.background
          : Rank.important;
    return isNamed(entry) ? Rank.essential : isMissing ? Rank.important : Rank.background;
  };
  return groupBy(
    reports,
    (index) => `${itemAt(entries, index).name} ${isNamed(itemAt(entries, index)) && itemAt(entries, index).node}`,
  ).flatMap((group) =>
    (isNamed(itemAt(entries, group[0])) ? firstAndLast(group) : group.slice(0, 1)).map((index) => {
      const entry = itemAt(entries, index);
      return {
        index,
        rank: rankOf(entry),
        text: `${nameOf(entry.node)} ${describeReport(entry, id)}${index === group[0] ? '' : ' again'}`,
      };
    }),
  );
}

const outcomeWords: Readonly<Record<Outcome, string>> = {
  accepted: 'confirmed',
  refused: 'refused',
  unknown: 'neither confirmed nor refused',
};

/** From this size on, a message may exceed a segment, a buffer or a limit of a server. */
const largeMessageBytes = 1_000;

/** The other lines show only the id. ` (33006 bytes, with the characters " \n 🎻)`, or empty for an ordinary text. */
function describeUnusual({ bytes }: Message): string {
  const text = Buffer.from(bytes).toString();
  const samples = unusualCharacters.flatMap(({ pattern }) => text.match(pattern)?.[0].replace('\n', '\\n') ?? []);
  const parts = [
    ...(bytes.length < largeMessageBytes ? [] : [countBytes(bytes.length)]),
    ...(samples.length === 0 ? [] : [`with the characters ${printable(samples.join(' '))}`]),
  ];
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

export function describeReport(entry: TraceEntry, id: MessageId): string | undefined {
  const { what, name, detail } = entry;
  const broadcast = broadcastOf(entry);
  if (broadcast?.message.id === id) {
    const purpose = broadcast.isProbe ? ', which tests whether the system still works' : '';
    return `is asked to send ${id}${describeUnusual(broadcast.message)}${purpose}`;
  }
  const change = changeOf(entry);
  if (change?.request === id) return `is asked to ${describeOperation(change)}`;
  if (what !== 'observe') return undefined;
  if (name === 'outcome' && detail[1] === id)
    return `reports ${id} as ${outcomeWords[detail[2]]}${detail[3] ? `: ${detail[3]}` : ''}`;
  if (name === 'applied' && detail[2].id === id) return `applies ${id} at ${detail[0]}#${detail[1]}`;
  if (name !== 'delivered' || detail[2].id !== id) return undefined;
  return `delivers ${id} to its user${detail[1] === 0 ? '' : `, at position ${detail[1]}`}`;
}

/** The read of a room in the violating event, or the final read, with all its pages. */
function violatingRead(story: Story, id: MessageId): readonly Line[] {
  const { entries, finding, victim, followed, nameOf } = story;
  const reads = new Set(
    entries.map(operationOf).map((each) => each?.kind === 'read' && each.room === finding.room && each.read),
  );
  const pages = entries.flatMap((entry, index) => {
    if (!isObservation(entry, 'readReturned') || !reads.has(entry.detail[0])) return [];
    const isFinal = entry.detail[0] >= firstReadNumber;
    const counts = isFinal ? finding.kind === 'lost' || entry.node === victim : entry.event === finding.event;
    const ids = entry.detail[2].map((message) => message.id);
    return counts ? { index, isFinal, node: entry.node, from: entry.detail[1], ids } : [];
  });
  // The audit has several readers, and each may read more than once.
  const last = pages.findLast(({ node }) => node === victim) ?? pages.at(-1);
  if (last === undefined || id !== finding.messageId || story.isAboutChange) return [];
  const ofReader = pages.filter(({ node }) => node === last.node);
  const firstPage = ofReader.findLastIndex(({ from }) => from === 1);
  const ids = ofReader.slice(Math.max(0, firstPage)).flatMap((page) => page.ids);
  const found = ids.filter((each) => followed.includes(each));
  const read = last.isFinal ? `the final read, by ${nameOf(last.node)},` : `a read of ${nameOf(last.node)}`;
  const content =
    found.length === 0
      ? `without ${id}`
      : followed.length === 1 && found.length > 1
        ? `with ${found.length} copies of ${id}`
        : `with ${found.slice(0, 2).join(' before ')}`;
  const text = `${read} returns ${ids.length} message${ids.length === 1 ? '' : 's'}, ${content}`;
  return [{ index: last.index, rank: Rank.essential, text }];
}

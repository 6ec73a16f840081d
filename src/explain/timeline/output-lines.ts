/** Rule 3, within a node: what its process prints and reports next to the story. */

import { groupBy, itemAt } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import {
  broadcastOf,
  deliveredId,
  isObservation,
  isPacketEntry,
  operationOf,
  type TraceEntry,
} from '../../simulator/index.ts';
import { isTcpPacket } from '../../simulator/network/tcp-packet.ts';
import { describeEvent } from '../trace/describe.ts';
import { isEvent } from '../trace/event-list.ts';
import { idFinder } from '../trace/mentions.ts';
import { outputOf } from './acts.ts';
import { describeReport } from './path-lines.ts';
import { firstAndLast, indicesOf, type Line, Rank, type Story } from './story.ts';
import { shorten } from './transfer-text.ts';

/** The first and the last line in which each node prints the id of a followed message. Rule 4 has other output. */
export function outputLines(story: Story, nodes: ReadonlySet<NodeId>): readonly Line[] {
  const idsIn = idFinder(story.followed);
  const naming = outputOf(story, nodes).filter(({ text }) => idsIn(Buffer.from(text)).length > 0);
  return groupBy(naming, ({ node }) => node)
    .flatMap(firstAndLast)
    .map(({ index, node, text }) => ({
      index,
      rank: Rank.important,
      text: `${story.nameOf(node)} prints: ${shorten(text)}`,
    }));
}

const stateReports = ['connected', 'disconnected', 'subscribed', 'unsubscribed', 'resumed', 'truncated', 'restored'];

/** The victim's last delivery, connection and membership, and the last leave, join, and change of a room or a leader. */
export function stateLines(story: Story): readonly Line[] {
  const { entries, finding, victim, nameOf } = story;
  const last = (rank: number, test: (entry: TraceEntry) => boolean) =>
    indicesOf(story, test)
      .slice(-1)
      .map((index) => {
        const entry = itemAt(entries, index);
        const id = isObservation(entry, 'applied') ? entry.detail[2].id : deliveredId(entry);
        return {
          index,
          rank,
          text: id === undefined ? describeEvent(entry, nameOf) : `${nameOf(entry.node)} ${describeReport(entry, id)}`,
        };
      });
  const room = finding.room ?? entries.map(broadcastOf).find((sent) => sent?.message.id === story.followed[0])?.room;
  // Replicas log each change of members, so the changes of other clients rarely explain a finding.
  const changes = entries.some((entry) => isObservation(entry, 'applied')) ? [] : ['leave', 'join'];
  const isMembership = (entry: TraceEntry) => {
    const operation = operationOf(entry);
    const isOwnRequest = operation?.kind === 'join' || (operation?.kind === 'leave' && !operation.isRemoval);
    return isOwnRequest && operation.room === room;
  };
  const isProgress = (entry: TraceEntry) =>
    !story.isAboutChange && entry.node === victim && deliveredId(entry) !== undefined;
  const takesPosition = (entry: TraceEntry) =>
    isObservation(entry, 'applied') &&
    entry.event === finding.event &&
    entry.detail[0] === finding.room &&
    entry.detail[1] === finding.position;
  return [
    ...last(
      Rank.essential,
      (entry) =>
        isProgress(entry) &&
        entry.event === finding.event &&
        deliveredId(entry) === (finding.related ?? deliveredId(entry)),
    ),
    ...last(Rank.essential, takesPosition),
    ...last(Rank.useful, (entry) => isProgress(entry) && finding.kind === 'stuck'),
    ...last(Rank.important, (entry) => entry.node === victim && isMembership(entry) && finding.room !== undefined),
    ...changes.flatMap((kind) =>
      last(Rank.important, (entry) => isMembership(entry) && operationOf(entry)?.kind === kind),
    ),
    ...last(Rank.important, (entry) => isObservation(entry, 'custom') && entry.detail[1] === finding.room),
    ...last(
      Rank.useful,
      ({ what, node, name }) => what === 'observe' && node === victim && stateReports.includes(name),
    ),
    ...last(Rank.useful, ({ name }) => name === 'becameLeader'),
  ];
}

const maxCauses = 8;

/** For a finding that is not about delivery, such as an exception: the violating event, and the events that caused it. */
export function causeLines(story: Story): readonly Line[] {
  const { entries, finding, nameOf } = story;
  const chain: number[] = [];
  for (let index = entries.length - 1, wanted = finding.event; index >= 0 && chain.length < maxCauses; index--) {
    const entry = itemAt(entries, index);
    if (!isEvent(entry) || entry.event !== wanted) continue;
    wanted = entry.cause;
    // The causes of a TCP segment are mostly acknowledgements. Rule 3 shows its content.
    if (isPacketEntry(entry) && isTcpPacket(entry.detail)) break;
    if (entry.what !== 'timer' || chain.length === 0) chain.push(index);
  }
  const inLastEvent = (kind: TraceEntry['what']) =>
    indicesOf(story, ({ what, event }) => what === kind && event === finding.event);
  // An exit has the frame of its error. Under a supervisor it is judged after the run, and has no violation here.
  const endings = [...inLastEvent('exit-reason'), ...inLastEvent('violation')];
  return [...endings.slice(0, 1), ...chain].map((index, nth) => ({
    index,
    rank: nth < 2 ? Rank.essential : Rank.important,
    text: describeEvent(itemAt(entries, index), nameOf),
  }));
}

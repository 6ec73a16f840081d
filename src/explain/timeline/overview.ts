/** The timeline of a run without a finding: its faults, and the messages next to them. It shows what a fault has hit. */

import { groupBy, itemAt } from '../../base/lists.ts';
import type { MessageId } from '../../contract/index.ts';
import { broadcastOf, isPacketEntry, sidesOf } from '../../simulator/index.ts';
import { diskLines } from './disk-lines.ts';
import { describeOmitted, faultsOf } from './fault-lines.ts';
import { pathLines, pathOf } from './path-lines.ts';
import { indicesOf, type Line, Rank, type Story } from './story.ts';

const maxFaults = 12;
const maxMessages = 4;

/** The first write of a message, and its sync. */
const maxDiskLines = 2;

/** In the order of the trace. Without a fault, it follows the first message. */
export function overviewLines(story: Story): readonly Line[] {
  const { entries } = story;
  const auditIndex = entries.findIndex(({ what, node }) => what === 'boot' && story.isNewReader(node));
  const { exits, faults: injected } = faultsOf(story);
  const faults = [...exits, ...injected]
    .filter(({ index }) => (auditIndex < 0 || index < auditIndex) && !isPacketEntry(itemAt(entries, index)))
    .sort((a, b) => a.index - b.index);
  const requests = indicesOf(story, (entry) => broadcastOf(entry) !== undefined && !broadcastOf(entry)?.isProbe);
  const neighbours = (faults.length === 0 ? [0] : faults.map(({ index }) => index)).flatMap((faultIndex) =>
    [requests.findLast((index) => index < faultIndex), requests.find((index) => index >= faultIndex)].flatMap(
      (index) => {
        const id = index === undefined ? undefined : broadcastOf(itemAt(entries, index))?.message.id;
        return id === undefined ? [] : { id, faultIndex };
      },
    ),
  );
  const messages = groupBy(neighbours, ({ id }) => id).slice(0, maxMessages);
  const omitted = faults.slice(maxFaults);
  const lines = [
    ...faults.slice(0, maxFaults),
    ...omitted.slice(0, 1).map(({ index, rank }) => ({ index, rank, text: describeOmitted(story, omitted) })),
    ...messages.flatMap(([{ id, faultIndex }]) => messageLines(story, id, faultIndex)),
  ];
  return groupBy(lines, ({ index }) => index)
    .map(([first]) => first)
    .sort((a, b) => a.index - b.index);
}

/** The way to a client that the fault hits, or else to the client that gets the message last. */
function messageLines(whole: Story, id: MessageId, faultIndex: number): readonly Line[] {
  const { entries, finding, isNewReader } = whole;
  const receivers = [...pathOf(whole, id).receivers].filter((node) => !isNewReader(node));
  const hit = sidesOf(itemAt(entries, faultIndex)).flat();
  const victim = hit.find((node) => receivers.includes(node)) ?? receivers.at(-1) ?? 0;
  const story = { ...whole, followed: [id], victim, finding: { ...finding, nodes: [victim] } };
  const path = pathOf(story, id);
  const stored = diskLines(story, path).toSorted((a, b) => a.index - b.index);
  return [...pathLines(story, path).filter(({ rank }) => rank <= Rank.important), ...stored.slice(0, maxDiskLines)];
}

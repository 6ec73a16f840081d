/** Rule 3, within a node: what its process prints and reports next to the story. */
import { itemAt } from '../base/lists.ts';
import type { NodeId } from '../contract/index.ts';
import { isRoutine, templateOf } from '../programs/routine-output.ts';
import { describeEvent, printable } from '../run/trace/describe.ts';
import { isEvent } from '../run/trace/event-list.ts';
import { idFinder, isTcpPacket } from '../run/trace/mentions.ts';
import { isObservation, isPacketEntry, operationOf, type TraceEntry } from '../simulator/index.ts';
import { broadcastOf, describeReport } from './path-lines.ts';
import { deliveredId, firstAndLast, groupBy, indicesOf, type Line, Rank, type Story } from './story.ts';
import { shorten } from './transfer-text.ts';

const alarming = /err|wa?rn|fail|unable|fatal|panic|exception|corrupt|truncat|invalid|drop|discard|refus|time.?out/i;

/** Python indents the source of a frame by four spaces. The line of an exit has the frame that matters. */
const stackLine = /^(\s+(at|File) | {4}|\t|\s*$|Traceback \(|goroutine \d|created by |[\w/]+\.\S+\(.*\)$)/;

const maxLinesOfSteps = 6;
const ranksOfOtherLines = [Rank.important, Rank.useful, Rank.background];

/**
 * What the nodes print in the `steps` of the story, or about a followed message. Of their other lines, the nearest that
 * sound like a problem, unless the node has printed them before the first message.
 */
export function outputLines(story: Story, steps: readonly number[], nodes: ReadonlySet<NodeId>): readonly Line[] {
  const { entries, followed, messages, nameOf } = story;
  const idsIn = idFinder(messages.keys());
  const workloadIndex = entries.findIndex((entry) => broadcastOf(entry) !== undefined);
  const printed = entries.flatMap((entry, index) => {
    if (!isObservation(entry, 'printed') || !nodes.has(entry.node)) return [];
    const { node, atUs } = entry;
    const distanceUs = Math.min(...steps.map((step) => Math.abs(itemAt(entries, step).atUs - atUs)));
    const isInStep = steps.some((step) => itemAt(entries, step).node === node && itemAt(entries, step).atUs === atUs);
    const lines = entry.detail[0].split('\n').filter((line) => !stackLine.test(line) && !isRoutine(line));
    return lines.map((line) => {
      const ids = idsIn(Buffer.from(line));
      const isNamed = ids.some((id) => followed.includes(id));
      const isOnPath = isNamed || (isInStep && ids.length === 0 && index > workloadIndex);
      return { index, node, line, isOnPath, weight: isNamed ? 0 : alarming.test(line) ? 1 : 2, distanceUs };
    });
  });
  type Printed = (typeof printed)[number];
  const byRelevance = (a: Printed, b: Printed) => a.weight - b.weight || a.distanceUs - b.distanceUs;
  const onPath: Printed[] = [];
  const others: Printed[] = [];
  for (const same of groupBy(printed, ({ node, line }) => `${node} ${templateOf(line)}`)) {
    const own = same.filter(({ isOnPath }) => isOnPath);
    if (own.length > 0) onPath.push(...firstAndLast(own));
    else if (same[0].index > workloadIndex && alarming.test(same[0].line))
      others.push(itemAt(same.toSorted(byRelevance), 0));
  }
  const lineOf = ({ index, node, line }: Printed, rank: number) => ({
    index,
    rank,
    text: `${nameOf(node)} prints: ${shorten(printable(line).trim())}`,
  });
  return [
    ...onPath
      .sort(byRelevance)
      .slice(0, maxLinesOfSteps)
      .map((each) => lineOf(each, Rank.essential)),
    ...others
      .sort(byRelevance)
      .slice(0, ranksOfOtherLines.length)
      .map((each, nth) => lineOf(each, itemAt(ranksOfOtherLines, nth))),
  ];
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
    return (operation?.kind === 'join' || operation?.kind === 'leave') && operation.room === room;
  };
  const isProgress = (entry: TraceEntry) => entry.node === victim && deliveredId(entry) !== undefined;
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
    ...last(Rank.important, (entry) => isProgress(entry) && finding.kind === 'stuck'),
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

/**
 * The timeline of a finding: a slice of the trace. Four rules propose lines, each with a rank, and the best ones are
 * shown in the order of the trace. The nearest faults and the loss of the message's last copy are always shown.
 *
 * 1. The writes and reads that carry the finding's messages: `path-lines.ts`, `disk-lines.ts`, `list-lines.ts`,
 *    `change-lines.ts`.
 * 2. The faults and preemptions: `fault-lines.ts`.
 * 3. The few commands and reports next to these: `command-lines.ts`, `output-lines.ts`.
 * 4. The commands and output that differ from healthy traffic: `unusual-lines.ts`.
 */

import { groupBy, itemAt } from '../../base/lists.ts';
import type { ChangeOperation, FindingKind, MessageId } from '../../contract/index.ts';
import type { TimelineStep } from '../../run/result.ts';
import { broadcastOf, changeOf, deliveredId, isObservation, type TraceEntry } from '../../simulator/index.ts';
import { describeEvent } from '../trace/describe.ts';
import { firstStalledMessage } from '../trace/stalled-message.ts';
import { transfersOf } from '../trace/transfers.ts';
import { changeLines } from './change-lines.ts';
import { Conversation, inputsBeforeExits, pendingRequests, suspectHops } from './command-lines.ts';
import { diskLines } from './disk-lines.ts';
import { describeOmitted, type FaultLine, faultLines, preemptionLines } from './fault-lines.ts';
import { HealthyTraffic } from './healthy-traffic.ts';
import { listLines } from './list-lines.ts';
import { causeLines, outputLines, stateLines } from './output-lines.ts';
import { overviewLines } from './overview.ts';
import { pathLines, pathOf } from './path-lines.ts';
import { type Line, Rank, type Story, type TimelineFinding } from './story.ts';
import { unusualLines } from './unusual-lines.ts';

/** By rank: a line is added while the timeline has fewer lines than this. */
const roomByRank = [20, 13, 10, 7];

/** Within their rank, this many lines of rule 4 come first, and the others last. */
const promisedUnusualLines = 3;

const missingKinds: readonly FindingKind[] = ['lost', 'not-delivered', 'stuck', 'lost-update', 'diverged'];

export type Given = Pick<Story, 'finding' | 'entries' | 'nameOf' | 'isClient' | 'isNewReader' | 'processOf'>;

/** `given` has all entries that were kept. `dropEvent` is the read of a client that has not delivered the message. */
export function sliceOf(given: Given, dropEvent = 0): readonly TimelineStep[] {
  const lastEvent = Math.max(lastEventOf(given), evidenceEventOf(given), dropEvent);
  const story = storyOf({ ...given, entries: given.entries.filter(({ event }) => event <= lastEvent) });
  return stepsOf(story, story.entries.length === given.entries.length ? story : storyOf(given));
}

/** The timeline of a run without a finding. `given.finding` only marks the end of the run. */
export function overviewOf(given: Given): readonly TimelineStep[] {
  const story = storyOf(given);
  const lines = overviewLines(story);
  const tags = connectionTags(story, lines);
  return lines.map((line) => stepOf(story, line, line.text + (tags.get(line) ?? '')));
}

/** The audit says nothing about a client that was stuck before it, or that lacks a change. */
function lastEventOf({ entries, finding, isClient, isNewReader }: Given): number {
  const [victim = 0] = finding.nodes;
  const isBehind = finding.kind === 'stuck' || (finding.kind === 'diverged' && finding.related !== undefined);
  const audit =
    isBehind && isClient(victim) && !isNewReader(victim)
      ? entries.find(({ what, node }) => what === 'boot' && isNewReader(node))
      : undefined;
  return audit === undefined ? finding.event : Math.min(finding.event, audit.event - 1);
}

/**
 * A skip may become a violation only later:
 *
 * 1. c1 delivers m2. The finding has this event.
 * 2. c2 delivers m1, and then m2. Only now is m1 owed to c1.
 *
 * The same holds for a late confirmation.
 */
function evidenceEventOf({ entries, finding: { kind, messageId, nodes } }: Given): number {
  if (kind !== 'lost' && kind !== 'not-delivered') return 0;
  const evidence = entries.find((entry) =>
    kind === 'lost'
      ? isObservation(entry, 'outcome') && entry.detail[1] === messageId && entry.detail[2] === 'accepted'
      : deliveredId(entry) === messageId && entry.node === nodes[1],
  );
  return evidence?.event ?? 0;
}

function stepsOf(story: Story, whole: Story): readonly TimelineStep[] {
  const { entries, finding } = story;
  const paths = story.followed.map((id) => pathOf(story, id));
  const ofDisks = paths.flatMap((path) => diskLines(story, path));
  const ofFinding = [
    // Each edit repeats the path of its message, so the versions must come first to get their lines.
    ...(story.isAboutChange ? changeLines(story) : []),
    ...paths.flatMap((path) => pathLines(story, path)),
    ...ofDisks,
    ...(story.isAboutChange ? [] : listLines(story)),
    ...stateLines(story),
    ...(!isOverdue(story) && !story.isAboutChange && (finding.kind === undefined || paths.length === 0)
      ? causeLines(story)
      : []),
  ];
  const conversations = suspectHops(story, paths[0]).map((hop) => new Conversation(story, hop));
  const moments = essentialsOf(ofFinding);
  const nodes = new Set([
    story.victim,
    ...conversations.flatMap(({ hop }) => hop),
    ...paths.flatMap(({ carriers }) => carriers.flatMap(({ to }) => (story.isClient(to) ? [] : to))),
    ...moments.map((index) => itemAt(entries, index).node),
  ]);
  // In a work queue, any consumer could have got the message.
  if (paths[0]?.receivers.size === 0)
    for (const entry of entries) if (deliveredId(entry) !== undefined) nodes.add(entry.node);
  for (const shared of Array.from(nodes, story.processOf)) nodes.add(shared);
  // Something that never comes is missing until the end.
  const steps = (finding.kind === 'stuck' ? [...moments, entries.length - 1] : moments).map((index) => ({ index }));
  const faults = faultLines(story, moments, nodes, new HealthyTraffic(story, whole.entries, steps));
  // Other messages may get through during a fault, while it does its damage.
  const suspectFaults = faults.filter(({ rank }) => rank === Rank.essential);
  const healthy = new HealthyTraffic(story, whole.entries, [...steps, ...suspectFaults]);
  const unusual = unusualLines(story, { whole, healthy, nodes, moments, faults });
  // If a disk has lost the message, the network explains little.
  const demotion = ofDisks.some(({ rank, isFault }) => isFault && rank === Rank.essential) ? Rank.useful : 0;
  const commands = conversations.flatMap((each, nth) =>
    each.lines(paths[0], faults, healthy).map((line) => ({ ...line, rank: line.rank + nth + demotion })),
  );
  const proposed = [
    ...unusual.slice(0, promisedUnusualLines),
    ...faults,
    ...preemptionLines(story),
    ...inputsBeforeExits(story, faults),
    ...pendingRequests(story, faults),
    ...(conversations[0]?.lastWords(paths[0]) ?? []),
    ...commands,
    ...outputLines(story, nodes),
    ...ofFinding,
    ...unusual.slice(promisedUnusualLines),
  ];
  return toSteps(story, select(proposed, essentialsOf([...faults, ...ofDisks])), faults);
}

function essentialsOf(lines: readonly Line[]): readonly number[] {
  return lines.filter(({ rank }) => rank === Rank.essential).map(({ index }) => index);
}

function storyOf(given: Given): Story {
  const { entries, finding, isClient } = given;
  const {
    kind,
    related,
    nodes: [victim = 0],
  } = finding;
  const messages = new Map(
    entries.flatMap((entry) => broadcastOf(entry) ?? []).map(({ message }) => [message.id, message]),
  );
  const changes = entries.flatMap((entry) => changeOf(entry) ?? []);
  // The text of an edit has its id as the second word.
  for (const { request: id, ...change } of changes)
    if (change.kind === 'edit')
      messages.set(id, { id, bytes: Buffer.from(change.text.slice(change.messageId.length + 1)) });
  const change = changes.find(({ request }) => request === related);
  const messageId =
    finding.messageId ?? (kind === 'stuck' ? firstStalledMessage(entries, victim, isClient(victim)) : undefined);
  return {
    ...given,
    messages,
    transfers: transfersOf(entries, messages, isClient),
    followed: followedBy({ ...finding, messageId, related }, change),
    isAboutChange: kind === 'diverged' || (change !== undefined && change.kind !== 'kick'),
    victim,
    isMissing: kind !== undefined && missingKinds.includes(kind),
  };
}

/** No bytes have the id of a deletion or a kick, so their message is followed too. So is a message that has come back. */
function followedBy(
  { kind, messageId, related }: Pick<TimelineFinding, 'kind'> & Record<'messageId' | 'related', MessageId | undefined>,
  change: ChangeOperation | undefined,
): readonly MessageId[] {
  const isAboutState = kind === 'diverged' && related === undefined;
  if (messageId === undefined || isAboutState) return [];
  if (change === undefined)
    return kind === 'out-of-order' && related !== undefined ? [messageId, related] : [messageId];
  return change.kind === 'edit' && kind !== 'reverted' ? [change.request] : [messageId, change.request];
}

/** An entry has one line: the first that was proposed, with the best rank of all. `kept` entries are always shown. */
function select(proposed: readonly Line[], kept: readonly number[]): readonly Line[] {
  const lines = groupBy(proposed, ({ index }) => index).map((same) =>
    same.reduce((best, line) => (line.rank < best.rank ? line : best)),
  );
  const keptLines = lines.filter(({ index }) => kept.includes(index));
  const fitting = lines
    .filter(({ index }) => !kept.includes(index))
    .sort((a, b) => a.rank - b.rank)
    .filter(({ rank }, nth) => nth + (rank === Rank.essential ? 0 : keptLines.length) < (roomByRank[rank] ?? 0));
  return [...keptLines, ...fitting].sort((a, b) => a.index - b.index);
}

function toSteps(story: Story, lines: readonly Line[], faults: readonly FaultLine[]): readonly TimelineStep[] {
  const { entries, finding } = story;
  const isViolating = ({ index }: Line) => {
    const { what, name, event } = itemAt(entries, index);
    if (name === 'readReturned') return true;
    return event === finding.event && !isOverdue(story) && what !== 'send' && what !== 'socket' && name !== 'printed';
  };
  // One event may deliver many messages.
  const exposingId = story.isMissing ? finding.related : finding.messageId;
  const candidates = lines.filter(isViolating);
  const exposing =
    candidates.findLast(({ index }) => itemAt(entries, index).name === 'listed') ??
    candidates.findLast(
      ({ index }) => exposingId !== undefined && deliveredId(itemAt(entries, index)) === exposingId,
    ) ??
    candidates.at(-1);
  const violating = lines.findLast(({ index }) => itemAt(entries, index).event > finding.event) ?? exposing;
  const tags = connectionTags(story, lines);
  const steps = lines
    .filter(({ index }) => index <= (violating?.index ?? index))
    .map((line): TimelineStep => {
      const entry = itemAt(entries, line.index);
      const skips =
        line === exposing && story.isMissing && finding.related !== undefined && deliveredId(entry) === finding.related;
      const text = `${line.text}${skips ? `, without ${finding.messageId} before it` : ''}${tags.get(line) ?? ''}`;
      const step = stepOf(story, line, text);
      return line === violating ? { ...step, mark: 'violation' } : step;
    });
  const shown = new Set(lines.map(({ index }) => index));
  const omitted = faults.filter(({ index }) => !shown.has(index)).sort((one, other) => one.index - other.index);
  if (omitted[0] !== undefined) {
    const { atUs, event } = itemAt(entries, omitted[0].index);
    const later = steps.findIndex((step) => step.event > event);
    steps.splice(later < 0 ? steps.length : later, 0, {
      atUs,
      event,
      text: describeOmitted(story, omitted),
      mark: undefined,
    });
  }
  if (violating !== undefined) return steps;
  return [...steps, { atUs: finding.atUs, event: finding.event, text: describeEnd(story), mark: 'violation' }];
}

function stepOf({ entries, nameOf }: Story, { index, isFault }: Line, text: string): TimelineStep {
  const entry = itemAt(entries, index);
  const { atUs, event, node, other } = entry;
  const nodes = [node, other].filter((id) => id !== 0).map(Math.abs);
  return { atUs, event, text, mark: isFault ? 'fault' : undefined, detail: describeEvent(entry, nameOf), nodes, index };
}

/** If the lines show several connections between two nodes, each gets its number. */
function connectionTags({ entries }: Story, lines: readonly Line[]): ReadonlyMap<Line, string> {
  const pairOf = ({ node, other }: TraceEntry) => [node, other].sort().join();
  const connectionOf = ({ what, detail }: TraceEntry) => (what === 'socket' ? detail.connection : undefined);
  const onSockets = lines.filter(({ index }) => itemAt(entries, index).what === 'socket');
  const tags = groupBy(onSockets, ({ index }) => pairOf(itemAt(entries, index))).flatMap((ofPair) => {
    const connections = [...new Set(ofPair.map(({ index }) => connectionOf(itemAt(entries, index))))];
    if (connections.length === 1) return [];
    return ofPair.map(
      (line) => [line, `  [connection ${connections.indexOf(connectionOf(itemAt(entries, line.index))) + 1}]`] as const,
    );
  });
  return new Map(tags);
}

/** Whether the finding is that something did not happen in time. It then arises after the last event, not in it. */
function isOverdue({ entries, finding }: Story): boolean {
  return finding.kind === 'stuck' || (entries.at(-1)?.atUs ?? 0) < finding.atUs;
}

function describeEnd({
  finding: { kind, related },
  entries,
  followed: [id],
  victim,
  isMissing,
  isAboutChange,
  nameOf,
  isClient,
}: Story): string {
  if (isAboutChange) return `${nameOf(victim)} still shows that ${related === undefined ? 'state' : 'version'}`;
  const receivers = entries.filter((entry) => id !== undefined && deliveredId(entry) === id).map(({ node }) => node);
  if (id === undefined || !isMissing)
    return kind === 'stuck' || kind === 'late' ? 'tutti stops waiting' : 'the check fails';
  if (receivers.length === 0) return `no client has got ${id}`;
  if (isClient(victim) && !receivers.includes(victim)) return `${nameOf(victim)} still has not got ${id}`;
  return kind === 'stuck' ? 'tutti stops waiting' : `${id} is missing`;
}

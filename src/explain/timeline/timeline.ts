/**
 * Builds the timeline of a finding: the trace entries that prove its explanation, the path of its message, and the
 * events around that path. `../README.md` lists the rules.
 */

import { groupBy, itemAt, lastOf } from '../../base/lists.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import type { RunReport, TimelineStep } from '../../run/result.ts';
import { deliveredId, isFault, isPacketEntry, sidesOf } from '../../simulator/index.ts';
import type { Cause } from '../cause/cause.ts';
import { type Conflict, hasTable } from '../conflict/conflict.ts';
import { outputOf } from '../graph/acts.ts';
import { copiesOf, diskWritesOf } from '../graph/copies.ts';
import type { HopGraph, MessagePath } from '../graph/hop-graph.ts';
import { inputsOf } from '../graph/routes.ts';
import type { Subject } from '../subject.ts';
import { isStall } from '../subject.ts';
import { describeEvent, formatTime } from '../trace/describe.ts';
import { promptUs } from '../trace/transfer-text.ts';
import {
  contextOf,
  electionLines,
  faultLines,
  fewFaults,
  logLines,
  maxPerRule,
  protocolLines,
  requestLines,
} from './context.ts';
import { beginsFault, type Phrase } from './faults.ts';
import { describeEntry, type Line, linesAt } from './lines.ts';
import { causeLines, copyLines, exitLines, hopLines, pathLines, violatingIndexOf } from './path.ts';
import { screenLines } from './screens.ts';
import { maxShortSteps, shortIndicesOf, withJointFaults } from './short.ts';

export function timelinesOf(
  subject: Subject,
  found: Cause | undefined,
  isShrunk: boolean,
  conflict?: Conflict,
): Pick<RunReport, 'timeline' | 'shortTimeline'> {
  const { graph, finding, path, endIndex } = subject;
  if (endIndex === 0) {
    const timeline = withViolation(subject, [], undefined);
    return { timeline, shortTimeline: timeline };
  }
  const cause = found ?? arrivalOf(subject);
  const other = finding.kind === 'out-of-order' ? graph.paths.get(finding.related ?? '') : undefined;
  const rivals = conflict?.rivals ?? [];
  const paths = [...new Set([path, other, ...rivals.map((rival) => rival.path)])].filter((each) => each !== undefined);
  const [ofVictim = [], ...ofObservers] = finding.nodes.slice(0, 2).map((node) => screenLines(subject, node));
  const violatingIndex =
    ofVictim.findLast(({ index }) => graph.at(index).event === finding.event)?.index ??
    violatingIndexOf(subject) ??
    (cause.step === 'forked' ? cause.shows.at(-1) : undefined);
  const ofEnd = [...linesAt(violatingIndex), ...failureLines(subject, violatingIndex)];
  const shortIndices = shortIndicesOf(subject, cause, paths);
  const ofPath = [
    ...ofEnd,
    ...linesAt(...shortIndices),
    ...linesAt(...rivals.map(({ commitIndex }) => commitIndex)),
    ...paths.flatMap((each) => pathLines({ ...subject, path: each }, cause)),
    ...ofVictim.slice(-maxPerRule),
    ...ofObservers.flatMap((lines) => lines.slice(-1)),
  ];
  const anchors = ofPath.map(({ index }) => index).filter((index) => index < endIndex);
  const context = contextOf(subject, anchors.length > 0 ? anchors : [endIndex - 1]);
  const faults = faultLines(context, isShrunk);
  const lastIndex = violatingIndex === undefined ? endIndex : Math.max(...anchors);
  // The table of a conflict shows the packets and the changes of state that matter.
  const rules = conflict && hasTable(conflict) ? [logLines, electionLines] : [requestLines, logLines, protocolLines];
  const around = [...faults.lines, ...rules.flatMap((rule) => rule(context))].filter(({ index }) => index < lastIndex);
  const ofExits = firstExitsIn(graph, [...ofPath, ...around]).flatMap((index) => exitLines(graph, index));
  const selected = [...ofPath, ...around, ...ofExits];
  const lines = [...selected, ...packetLines(graph, selected, lastIndex)];
  const followed = paths.map(({ id }) => id);
  // Without a message, the last events before the violation are the best guess.
  const fallback =
    paths.length > 0
      ? []
      : lines.filter((line) => !isPlainOutput(graph, line)).toSorted((one, other) => other.index - one.index);
  const candidates = [...linesAt(violatingIndex, ...shortIndices), ...ofEnd, ...fallback].map(({ index }) => index);
  const kept = [...new Set(candidates)].slice(0, maxShortSteps - 1);
  const shortSteps = toSteps(
    graph,
    [...linesAt(...kept), ...[...ofPath, ...faults.lines, ...ofExits].filter(({ index }) => kept.includes(index))],
    followed,
  );
  return {
    timeline: withViolation(subject, longSteps(graph, lines, faults.all, followed), violatingIndex),
    shortTimeline: withJointFaults(subject, withViolation(subject, shortSteps, violatingIndex)),
  };
}

/** Without a cause, a timeline shows how the message has reached the target. */
function arrivalOf({ graph, path, target, endIndex }: Subject): Cause {
  const hops = path === undefined ? [] : inputsOf(graph, path, target, endIndex).slice(-1);
  const changes = path?.changes.filter(({ index }) => index < endIndex).slice(-1) ?? [];
  return { node: target, peer: hops[0]?.from, text: '', hops, shows: changes.map(({ index }) => index) };
}

function isPlainOutput(graph: HopGraph, { index }: Line): boolean {
  const { node, name } = graph.at(index);
  return name === 'printed' && !outputOf(graph, node, index, index + 1).some(({ namesError }) => namesError);
}

/** Returns the chain of events that led to a failure inside a protocol node, such as an exception in a handler. */
function failureLines({ graph, finding, path, target }: Subject, violatingIndex: number | undefined): readonly Line[] {
  const isExit = graph.entries[violatingIndex ?? -1]?.what === 'exit-reason';
  if (isExit || isStall(finding) || (path !== undefined && graph.isClient(target))) return [];
  return causeLines(graph, finding.event, path === undefined ? maxPerRule : 1);
}

/**
 * Of the exits in `lines` that no signal caused, returns each node's first one. The first exit matters, because the
 * cause of a crash loop precedes it.
 */
function firstExitsIn(graph: HopGraph, lines: readonly Line[]): readonly number[] {
  const isSignalled = (index: number) => {
    const earlier = graph.indicesOf(graph.at(index).node, 0, index).map((each) => graph.at(each).what);
    return earlier.lastIndexOf('signal') > earlier.lastIndexOf('boot');
  };
  const exits = lines
    .map(({ index }) => index)
    .filter((index) => graph.at(index).what === 'exit-reason' && !isSignalled(index));
  return groupBy(exits, (index) => graph.at(index).node).map((own) => Math.min(...own));
}

/**
 * Returns extra lines for each packet arrival in the timeline: the state change that the packet caused, and the network
 * faults that hit it. If the packet arrived late, there is also a line for when it was sent.
 */
function packetLines(graph: HopGraph, lines: readonly Line[], lastIndex: number): readonly Line[] {
  return lines.flatMap(({ index }) => {
    const { what, node, event, atUs } = graph.at(index);
    const [packet] = what === 'receive' ? graph.readAt(index) : [];
    if (packet === undefined) return [];
    const inEvent = graph.indicesOf(node, index, Math.min(lastIndex, graph.endOf(event)));
    const isLate = atUs - graph.timeOf(packet.index) > promptUs;
    return linesAt(
      inEvent.find((each) => graph.at(each).what === 'state'),
      isLate ? packet.index : undefined,
      ...packet.faults,
    );
  });
}

/**
 * Builds the timeline of a run without a finding: its faults, and the messages sent just before and after them. This
 * shows the user what a fault affected.
 */
export function overviewOf(graph: HopGraph): readonly TimelineStep[] {
  const faults = graph.entries
    .slice(0, graph.finalReadsIndex)
    .flatMap((entry, index) => (beginsFault(graph, entry, index) && !isPacketEntry(entry) ? index : []));
  const shown = faults.slice(0, fewFaults);
  const detections = graph.entries.flatMap(({ what }, index) => (what === 'detection' ? index : []));
  const sent = [...graph.paths.values()].filter(({ isProbe }) => !isProbe);
  const neighbours = (shown.length === 0 ? [0] : shown).flatMap((faultIndex) => [
    sent.findLast(({ sentIndex }) => sentIndex < faultIndex),
    sent.find(({ sentIndex }) => sentIndex >= faultIndex),
  ]);
  const hit = shown.flatMap((index) => sidesOf(graph.at(index)).flat());
  const followed = [...new Set(neighbours)].filter((path) => path !== undefined).slice(0, maxPerRule);
  const lines = [
    ...linesAt(...shown, ...detections.slice(0, maxPerRule)),
    ...followed.flatMap((path) => arrivalLines(graph, path, hit)),
  ];
  const ids = followed.map(({ id }) => id);
  return longSteps(graph, lines, faults, ids);
}

/** Returns lines for the message's path to a client that a fault has hit, or else to the one that gets it last. */
function arrivalLines(graph: HopGraph, path: MessagePath, hit: readonly NodeId[]): readonly Line[] {
  const live = path.deliveries.filter(
    ({ node, index }) => !graph.isFreshClient(node) && graph.at(index).name !== 'readReturned',
  );
  const delivery = live.find(({ node }) => hit.includes(node)) ?? live.at(-1);
  const last = (delivery && inputsOf(graph, path, delivery.node, delivery.index).at(-1)) ?? path.hops[0];
  const writeIndex = diskWritesOf(graph, path.id).find((index) => !graph.isClient(graph.at(index).node));
  const [copy] =
    writeIndex === undefined ? [] : copiesOf(graph, path, graph.at(writeIndex).node, graph.finalReadsIndex);
  return [
    ...linesAt(path.sentIndex, graph.outcomes.get(path.id), delivery?.index),
    ...(last ? hopLines(graph, path, last) : []),
    ...(copy ? copyLines(graph, copy) : []),
  ];
}

/** Numbers the connections, and adds one step that summarizes the `faults` that were not selected. */
function longSteps(graph: HopGraph, lines: readonly Line[], faults: readonly number[], followed: readonly MessageId[]) {
  const steps = toSteps(graph, lines, followed);
  const indices = steps.flatMap(({ index }) => index ?? []);
  const tags = connectionTags(graph, indices);
  const tagged = steps.map((step) => ({ ...step, actor: step.actor + (tags.get(step.index ?? -1) ?? '') }));
  const omitted = faults.filter((index) => !indices.includes(index));
  return omitted.length === 0 ? tagged : withStep(tagged, omissionOf(graph, omitted));
}

/** Converts the selected trace entries to timeline steps, in trace order. */
function toSteps(graph: HopGraph, lines: readonly Line[], followed: readonly MessageId[]): readonly TimelineStep[] {
  const ofEntries = groupBy(
    lines.toSorted((one, other) => one.index - other.index),
    ({ index }) => index,
  );
  return ofEntries.map((same): TimelineStep => {
    const [{ index }] = same;
    const entry = graph.at(index);
    const { atUs, event, node, other, source } = entry;
    const { actor, text: usual } = describeEntry(graph, index, followed);
    const remarks = new Set(same.flatMap(({ remark }) => remark ?? []));
    const text = [same.find(({ text }) => text)?.text ?? usual, ...remarks].join(', ');
    const mark = isFault(entry) || entry.what === 'exit-reason' ? 'fault' : undefined;
    const nodes = [node, other].filter((id) => id !== 0).map(Math.abs);
    const detail = describeEvent(entry, graph.nameOf);
    return { atUs, event, actor, text, ...(source && { source }), mark, detail, nodes, index };
  });
}

function omissionOf(graph: HopGraph, omitted: readonly number[]): TimelineStep {
  const { atUs, event } = graph.at(itemAt(omitted, 0));
  const until = formatTime(graph.timeOf(lastOf(omitted)));
  const count = omitted.length === 1 ? '1 other fault is' : `${omitted.length} other faults, up to ${until}, are`;
  return { atUs, event, actor: '', text: `(${count} not shown)`, mark: undefined };
}

function withStep(steps: readonly TimelineStep[], step: TimelineStep): readonly TimelineStep[] {
  return steps.toSpliced(steps.findLastIndex(({ event }) => event <= step.event) + 1, 0, step);
}

/**
 * Numbers the connections between two nodes if the timeline shows more than one. Returns the tag for each entry index.
 */
function connectionTags(graph: HopGraph, indices: readonly number[]): ReadonlyMap<number, string> {
  const pairOf = (index: number) => [graph.at(index).node, graph.at(index).other].sort().join();
  const connectionAt = (index: number) => {
    const { what, detail } = graph.at(index);
    return what === 'socket' ? detail.connection : undefined;
  };
  const onSockets = indices.filter((index) => graph.at(index).what === 'socket');
  const tags = groupBy(onSockets, pairOf).flatMap((ofPair) => {
    const ofConnections = groupBy(ofPair, connectionAt);
    if (ofConnections.length === 1) return [];
    return ofConnections.flatMap((own, nth) => own.map((index) => [index, ` [${nth + 1}]`] as const));
  });
  return new Map(tags);
}

function withViolation(subject: Subject, steps: readonly TimelineStep[], index: number | undefined) {
  const { graph, finding, path, isMissing } = subject;
  const { atUs, event } = finding;
  if (index === undefined) return withStep(steps, { atUs, event, ...describeEnd(subject), mark: 'violation' });
  const isSkip = isMissing && path !== undefined && ![undefined, path.id].includes(deliveredId(graph.at(index)));
  const remark = finding.kind === 'altered' ? ', altered' : '';
  const gap = isSkip ? `, without ${path.id} before it` : remark;
  return steps.map(
    (step): TimelineStep => (step.index === index ? { ...step, text: step.text + gap, mark: 'violation' } : step),
  );
}

function describeEnd({ graph, finding, path, target, isMissing, endIndex }: Subject): Phrase {
  const actor = graph.nameOf(target);
  if (finding.kind === 'diverged')
    return { actor, text: `still shows that ${path === undefined ? 'state' : 'version'}` };
  const hasArrived = path?.deliveries.some(({ node, index }) => node === target && index < endIndex);
  if (path === undefined || !isMissing || !graph.isClient(target) || hasArrived)
    return { actor: '', text: isStall(finding) || finding.kind === 'late' ? 'tutti stops waiting' : 'the check fails' };
  if (graph.isFreshClient(target)) return { actor, text: `reads the history, which lacks ${path.id}` };
  const isUnknown = path.deliveries.every(({ index }) => index >= endIndex);
  return isUnknown ? { actor: '', text: `no client has got ${path.id}` } : { actor, text: `still lacks ${path.id}` };
}

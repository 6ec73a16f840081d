import { defined } from '../../base/assert.ts';
import { partitionPoint } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import { HopGraph } from '../../explain/graph/hop-graph.ts';
import { explainRun, focusOn } from '../../explain/index.ts';
import { printableLines, RunLog } from '../../explain/trace/run-log.ts';
import {
  findingToShow,
  hasFinding,
  latestDescribedRun,
  nodesOf,
  type RecordedFinding,
  type RunDetails,
  type RunOptions,
  type RunReport,
  type RunResult,
  runCase,
  type TimelineRow,
  type Trace,
  traceOf,
  withDescribingTrace,
  withRecordedExit,
} from '../../run/index.ts';
import { eventKinds, isObservation, type TraceEntry } from '../../simulator/index.ts';
import { blockOf } from '../block.ts';
import { formatCount, pluralize } from '../format.ts';
import { type BlockRow, type FindingBlock, sentenceOf } from '../summary.ts';
import type { FindingChats } from './chats/finding-chats.ts';
import { chatsOfTrace } from './chats/of-trace.ts';
import { type DiagramData, type Level, levels, type Row, type Span } from './diagram-data.ts';
import { payloadTextOf } from './payloads.ts';
import { type DraftRow, Narrator } from './rows.ts';
import { spansOf } from './spans.ts';
import { statesOf } from './states.ts';

export interface DiagramLimits {
  /**
   * The maximum number of diagram rows for events. One event takes two or three rows. Log lines have a separate limit
   * of the same size.
   */
  readonly rows: number;
  readonly nodes: number;
  /**
   * The maximum total length of all payloads, in characters. Node states have a separate limit of a quarter of this.
   */
  readonly payloadLength: number;
}

/** Away from its finding, the trace of a long run has only an outline. Drawing that took a tenth of the command. */
const maxRowsOfLongRun = 5_000;

interface RecordedDiagram {
  readonly diagram: DiagramData;
  readonly chats: FindingChats | undefined;
  readonly result: RunResult & RunReport;
  readonly hasPages: boolean;
}

/**
 * Returns the diagram and the chat windows of a run. It executes the run, unless this thread has just described it.
 * `recorded` selects one of several findings.
 *
 * @throws SetupError as `run` does.
 */
export function recordDiagram(options: RunOptions, limits: DiagramLimits, recorded?: RecordedFinding): RecordedDiagram {
  const ran = withRecordedExit(latestDescribedRun(options) ?? runCase({ ...options, keepsTrace: true }), recorded);
  const finding = findingToShow(ran.result, recorded);
  const focuses = finding === undefined ? [] : [focusOn(finding, ran.details.events)];
  const details = withDescribingTrace(options, ran.details, ...focuses);
  const trace = traceOf(details, focuses[0]);
  const result = explainRun(trace, ran.result, finding);
  const nodes = shownNodes(details, result, limits.nodes);
  const lastEvent = finding ? Math.max(finding.event, result.timeline.at(-1)?.event ?? 0) : result.events;
  const isWhole = trace.firstEvent === 0 && trace.lastEvent >= result.events;
  const rows = isWhole ? limits.rows : Math.min(limits.rows, maxRowsOfLongRun);
  const diagram = diagramOf({ trace, report: result, lastEvent, nodes, log: new RunLog(options) }, { ...limits, rows });
  const chats = finding && chatsOfTrace(trace, finding, result.events);
  return { diagram, chats, result, hasPages: details.pages.length > 0 };
}

function involvedNodes({ timeline, finding }: RunReport): ReadonlySet<NodeId> {
  return new Set([...(finding?.nodes ?? []), ...timeline.flatMap(({ nodes = [] }) => nodes)]);
}

/** Chooses the nodes to draw: those in the timeline, and then the first nodes of each role, up to `maxCount`. */
function shownNodes(details: RunDetails, result: RunReport, maxCount: number): readonly NodeId[] {
  const involved = involvedNodes(result);
  const counts = { client: 0, gateway: 0, replica: 0, server: 0 };
  return nodesOf(details)
    .toSorted((one, other) => Number(one.isFreshClient) - Number(other.isFreshClient))
    .map(({ id, role }) => ({ id, rank: involved.has(id) ? 0 : ++counts[role] }))
    .sort((one, other) => one.rank - other.rank)
    .slice(0, maxCount)
    .map(({ id }) => id)
    .sort((one, other) => one - other);
}

interface RecordedRun {
  readonly trace: Trace;
  readonly report: RunReport;
  readonly lastEvent: number;
  readonly nodes: readonly NodeId[];
  readonly log: RunLog;
}

/**
 * A row with the index of its trace entry. A timeline row without an entry gets a fractional index between two
 * entries.
 */
interface Placed {
  readonly index: number;
  readonly draft: DraftRow;
  readonly timelineRow?: TimelineRow;
}

export function diagramOf({ trace, report, lastEvent, nodes, log }: RecordedRun, limits: DiagramLimits): DiagramData {
  const { evidence } = report;
  const graph = HopGraph.of(trace);
  const entries = graph.entries.filter(({ event }) => event <= lastEvent);
  const narrator = new Narrator(graph);
  // A process that runs several virtual users gets its own column, for the traffic that belongs to no single user.
  const columns = [...new Set(nodes.flatMap((id) => [graph.processOf(id), id]))];
  const isShown = ({ what, node, other }: TraceEntry) =>
    eventKinds[what].fault === 'link' || [node, other].every((id) => id === 0 || columns.includes(id));

  const spans = spansOf(entries, isShown);
  const block = hasFinding(report) ? blockOf(report) : undefined;
  const { timeline, ofBlock, leftOut } = withBlock(report, block, (event) => narrator.firstRowOf(event));
  const ofTimeline = timeline.map((timelineRow) => placeTimelineRow(timelineRow, entries, narrator));
  const main = ofTimeline.filter(
    ({ timelineRow }) => timelineRow?.mark === 'violation' || !leftOut.has(timelineRow?.index),
  );
  const timelineLevels = timelineLevelsOf(main, ofTimeline, spans, narrator, block?.race !== undefined);
  // An arrow needs the row of its read, even if that row is not shown.
  const context = [...timelineLevels.keys()]
    .flatMap((index) => [index, graph.writtenAt(index)?.readIndex ?? index])
    .filter((index) => index in entries);
  const faults = spans.flatMap(({ from, to = from }) => [from, to]);
  const events = entries
    .flatMap((entry, index) => (isShown(entry) && !isOutput(entry) ? index : []))
    .filter((index) => narrator.hasRow(index));
  const anchors = block === undefined ? [entries.length] : ofTimeline.map(({ index }) => index);
  const kept = new Set([...nearest(events, anchors, limits.rows), ...faults, ...context]);
  for (const { index } of ofTimeline) kept.delete(index);
  const others = Array.from(kept, (index): Placed => ({ index, draft: narrator.rowOf(index) }));
  const withLevel = (each: Placed): Placed => {
    const level = timelineLevels.get(each.index);
    return level === undefined ? each : { ...each, draft: { ...each.draft, level } };
  };

  const lines = outputLines(entries, isShown, log);
  const output = lines
    .slice(-limits.rows)
    .map(({ index, entry, line }) => ({ index, draft: narrator.outputOf(entry, line) }));
  const placed: Placed[] = [...output, ...[...ofTimeline, ...others].map(withLevel)].sort(
    (one, other) => one.index - other.index,
  );
  const numbered = renumber(placed, spans, columns, limits);
  const timelineEvents = timeline.map(({ event }) => event);
  const states = statesOf(entries, columns, timelineEvents, limits.payloadLength / 4);

  const hiddenCount = trace.nodes.length - 1 - nodes.length;
  const firstEvent = entries[events.at(-limits.rows) ?? 0]?.event ?? 0;
  const farEvents = block === undefined ? `Before event ${formatCount(firstEvent)}` : 'Away from the finding';
  const omitted = [
    events.length > limits.rows && `${farEvents}, only the timeline and the faults are kept.`,
    trace.firstEvent > 0 && `Most traffic before event ${formatCount(trace.firstEvent)} is left out.`,
    lastEvent > trace.lastEvent && `The events after ${formatCount(trace.lastEvent)} are left out.`,
    lines.length > limits.rows && 'The start of the logs is left out; tutti replay --logs prints the complete logs.',
    numbered.rows.some(({ payload }) => payload === omittedPayload) && 'Some payloads are left out.',
    hiddenCount > 0 && `The events of ${pluralize(hiddenCount, 'more node')} are left out.`,
  ].filter((sentence) => sentence !== false);
  return {
    ...numbered,
    nodes: columns.map(graph.nameOf),
    tableNodes: columns.flatMap((id, column) => (evidence?.stateTable?.nodes.includes(graph.nameOf(id)) ? column : [])),
    mainRows: ofBlock.map((timelineRow) => placed.findIndex((each) => each.timelineRow === timelineRow)),
    states,
    omitted,
  };
}

/** Returns the `count` indices that are nearest to one of the `anchors`. */
function nearest(indices: readonly number[], anchors: readonly number[], count: number): readonly number[] {
  if (indices.length <= count) return indices;
  const sorted = anchors.toSorted((one, other) => one - other);
  const distanceOf = (index: number) => {
    const next = partitionPoint(sorted, (anchor) => anchor < index);
    return Math.min(index - (sorted[next - 1] ?? -Infinity), (sorted[next] ?? Infinity) - index);
  };
  return indices
    .map((index) => ({ index, distance: distanceOf(index) }))
    .sort((one, other) => one.distance - other.distance)
    .slice(0, count)
    .map(({ index }) => index);
}

/**
 * Adds the rows of a state table to the timeline. Returns the timeline row of each row of the block, from top to
 * bottom, and the trace entries of the rows that the block has left out.
 */
function withBlock(
  report: RunReport,
  block: FindingBlock | undefined,
  firstRowOf: (event: number) => number | undefined,
) {
  const timeline = [...report.timeline];
  const inTimeline = ({ index }: BlockRow) =>
    timeline.find((timelineRow) =>
      index === undefined ? timelineRow.mark === 'violation' : timelineRow.index === index,
    );
  const ofTable = (block?.stateTable?.rows ?? []).map(({ atUs, event, text }) => {
    const timelineRow = { atUs, event, actor: '', text, index: firstRowOf(event) };
    if (inTimeline(timelineRow) === undefined) timeline.push(timelineRow);
    return timelineRow;
  });
  const { paths, steps = [], connections = [] } = block ?? {};
  const rows = [...(paths?.rows ?? []), ...steps, ...ofTable, ...connections.flatMap(({ requests }) => requests)];
  const ranked = [
    report.evidence?.steps ?? [],
    ...(report.evidence?.connections ?? []).map(({ requests }) => requests),
  ];
  const leftOut = new Set<number | undefined>(ranked.flat().flatMap(({ index }) => index ?? []));
  for (const { index } of rows) leftOut.delete(index);
  return {
    timeline,
    ofBlock: rows.map((row) => defined(inTimeline(row), 'the timeline row of a row of the block')),
    leftOut,
  };
}

/** Converts trace entry indices to row indices, and node ids to column indices. */
function renumber(placed: readonly Placed[], spans: readonly Span[], nodes: readonly NodeId[], limits: DiagramLimits) {
  const rowOf = new Map<number | undefined, number>(placed.map(({ index }, row) => [index, row]));
  const payloads = payloadsOf(placed, limits.payloadLength);
  return {
    rows: placed.map(({ draft }): Row => {
      // A rest and a spread took a fifth of the time of a large diagram.
      const { event, atUs, kind, level, label, messageIds, node, to, counterpart } = draft;
      return {
        event,
        atUs,
        kind,
        level,
        label,
        messageIds,
        node: nodes.indexOf(node),
        to: to === undefined ? undefined : nodes.indexOf(to),
        counterpart: rowOf.get(counterpart),
        payload: payloads.get(draft),
      };
    }),
    timeline: placed.flatMap(({ timelineRow }, row) =>
      timelineRow ? { row, actor: timelineRow.actor, text: timelineRow.text, source: timelineRow.source } : [],
    ),
    spans: spans.map((span) => ({
      kind: span.kind,
      nodes: [...new Set(span.nodes.map((id) => nodes.indexOf(id)))],
      from: rowOf.get(span.from) ?? 0,
      to: rowOf.get(span.to),
    })),
  };
}

/**
 * Converts a timeline row to a diagram row with the same text. An arrow keeps its own label, which says what was
 * sent.
 */
function placeTimelineRow(timelineRow: TimelineRow, entries: readonly TraceEntry[], narrator: Narrator): Placed {
  const { index, event, atUs, mark } = timelineRow;
  const label = sentenceOf(timelineRow);
  if (index === undefined) {
    const draft: DraftRow = { event, atUs, node: 0, kind: mark ?? 'step', level: 'timeline', label, messageIds: [] };
    return { index: entries.findLastIndex((entry) => entry.event <= event) + 0.5, draft, timelineRow };
  }
  const row = narrator.rowOf(index);
  const words = row.to === undefined && { label, kind: mark ?? row.kind };
  return { index, draft: { ...row, ...words }, timelineRow };
}

/**
 * Returns the level of each trace entry that is needed to draw a timeline: its rows, the write that sent the data of
 * each read, and the end of each fault. In a race, one row may stand for a request and its reply.
 */
function timelineLevelsOf(
  main: readonly Placed[],
  ofTimeline: readonly Placed[],
  spans: readonly Span[],
  narrator: Narrator,
  isRace: boolean,
): ReadonlyMap<number, Level> {
  const withLevel = (level: Level, placed: readonly Placed[]) =>
    placed
      .flatMap(({ index }) => [
        index,
        narrator.arrowOf(index),
        isRace ? narrator.replyTo(index) : undefined,
        spans.find(({ from }) => from === index)?.to,
      ])
      .flatMap((index) => (index === undefined ? [] : [[index, level] as const]));
  return new Map([...withLevel('timeline', ofTimeline), ...withLevel('main', main)]);
}

function isOutput(entry: TraceEntry): boolean {
  return entry.what === 'output' || isObservation(entry, 'printed');
}

function outputLines(entries: readonly TraceEntry[], isShown: (entry: TraceEntry) => boolean, log: RunLog) {
  const indices = new Map<TraceEntry, number>();
  for (const [index, entry] of entries.entries()) {
    if (isShown(entry)) log.record(entry);
    if (isOutput(entry)) indices.set(entry, index);
  }
  return log.entries.flatMap((logged) => {
    const { entry } = logged;
    return printableLines(logged).map((line) => ({ index: indices.get(entry) ?? 0, entry, line }));
  });
}

const omittedPayload = '(left out, to limit the size of the report)';

/**
 * Formats payloads until their total length reaches `maxLength`. The payloads of timeline events go first, then the
 * other traffic. Within each group, small payloads go first, so that one large download cannot displace many requests.
 */
function payloadsOf(placed: readonly Placed[], maxLength: number): ReadonlyMap<DraftRow, string> {
  const payloads = new Map<DraftRow, string>();
  const sizeOf = ({ content }: DraftRow) => (content instanceof Uint8Array ? content.length : 0);
  const latestFirst = placed.map(({ draft }) => draft).reverse();
  const drafts = latestFirst.toSorted((one, other) => sizeOf(one) - sizeOf(other));
  let room = maxLength;
  for (const draft of levels.flatMap((wanted) => drafts.filter(({ level }) => level === wanted))) {
    if (draft.content === undefined || draft.content === draft.label) continue;
    const payload = room > 0 ? (payloadTextOf(draft.content, draft.isWebSocket) ?? '') : omittedPayload;
    payloads.set(draft, payload);
    room -= payload.length;
  }
  return payloads;
}

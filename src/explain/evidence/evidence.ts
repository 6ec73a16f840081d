/** Collects the evidence for a finding from the parts in this folder, and ranks its rows. `../README.md` has the rules. */
import { groupBy, itemAt } from '../../base/lists.ts';
import type { Evidence, RankedRow, StateRow, TimelineRow } from '../../run/evidence.ts';
import { codeFrameOf } from '../../run/trace.ts';
import { deliveredId, type SourceLine } from '../../simulator/index.ts';
import { type Conflict, conflictOf, disputeOf, hasTable } from '../conflict/conflict.ts';
import { connectionsOf, isRoutine } from '../graph/connections.ts';
import { earlyEffectIndexOf, isAboutLateCopy } from '../late-copy.ts';
import { endIndexOfFault, isExit } from '../rows/faults.ts';
import { type Line, linesAt, timelineRowOf } from '../rows/lines.ts';
import { describeWrites } from '../rows/writes.ts';
import { tableOf } from '../state-table.ts';
import { type FindingSubject, ignoredHopOf, violatingIndexOf } from '../subject.ts';
import { frameOfExit } from '../trace/describe.ts';
import { alterationLines } from './alteration.ts';
import { custodyOf, storageLinesOf } from './custody.ts';
import { connectionNotesOf, endedConnectionsOf } from './ended-connections.ts';
import { rareEventsOf, requestsOf, stateDropsIn, triggersOf } from './events.ts';
import { clockStepRowsOf, faultNounsOf, faultRowsOf, holdsOf, withOtherFaults } from './faults.ts';
import { recordedCauseOf } from './fix.ts';
import { lastStepsOf, lastVersionOf, silenceOf } from './last-steps.ts';
import { pathTableOf } from './path-table.ts';
import { forkPaths, isAboutChange, type Paths, pathsOf, stepsIn } from './paths.ts';
import { printedLinesOf } from './printed.ts';
import { headingOf, heldLineOf, inColumns, type ObservedRace, raceOf } from './race.ts';
import { isDuringRace, raceCandidatesOf } from './race-rows.ts';
import { type CandidateRows, RowTier, type Scope, scopeOf } from './scope.ts';
import { screenLines } from './screens.ts';
import { leadOf, sentencesOf } from './sentences.ts';
import { connectionEventsOf, exchangesOf, mentionsAfterFocus, mentionsOf } from './traffic.ts';

/** No block has room for more, even with `--verbose`. */
const maxCandidates = 80;

/** The places of each tier in the order of ranks. */
function rankOf(tier: RowTier, nth = 0): number {
  return tier === RowTier.path ? 0 : tier * maxCandidates + nth;
}

/** The first rows of a state table show the conflict, and the others show how it came about. */
const mainTableRows = 8;

const noPaths: Paths = { columns: undefined, rows: [] };

export function evidenceOf(subject: FindingSubject): {
  readonly evidence: Evidence;
  readonly timeline: readonly TimelineRow[];
} {
  const { graph, finding, path } = subject;
  const conflict = conflictOf(subject);
  const dispute = disputeOf(subject);
  const rivals = conflict?.rivals.map((rival) => rival.path.id) ?? [];
  const related = finding.kind === 'out-of-order' ? finding.related : undefined;
  const followed = [...new Set([path?.id ?? [], related ?? [], rivals].flat())];
  const hasStates = conflict !== undefined && hasTable(conflict);
  const paths = hasStates ? noPaths : pathsToShow(subject, dispute);
  // The symptom of a conflict may come much later than the conflict itself.
  const endIndex = hasStates ? graph.endOf(graph.at(conflict.lastIndex).event) : subject.endIndex;
  const scope = scopeOf({ ...subject, endIndex }, paths, followed, hasStates ? focusOf(conflict) : undefined);
  const ofMessage = path && { ...subject, endIndex, path };

  const race = hasStates ? undefined : raceOf(scope);
  const tabled = race === undefined ? paths : noPaths;
  const steps = race ? raceTimelineOf(scope, paths, race) : rankedRows(scope, candidatesOf(scope, paths, hasStates));
  const shown = race === undefined ? [...scope.shown] : [];
  // The columns of a race are narrow, and they already tell the connections of a pool apart.
  const isTagged = (index: number) => !race || [graph.at(index).node, graph.at(index).other].some(graph.isClient);
  const tagOf = connectionTagsOf(scope, [...steps.flatMap(({ index }) => index ?? []).filter(isTagged), ...shown]);
  const violatingIndex = violatingIndexOf(subject);
  const marked = <Row extends TimelineRow>(row: Row): Row =>
    row.index !== undefined && row.index === violatingIndex ? { ...row, mark: 'violation' } : row;
  const table = pathTableOf(subject, tabled, tagOf);
  const ended = endedConnectionsOf(scope);
  const cause = ofMessage && recordedCauseOf(ofMessage, ended);
  const source = cause?.source ?? lineOfException(subject) ?? (race && heldLineOf(graph, race));
  const hasCustody =
    ofMessage !== undefined &&
    (hasStates || !(isAboutChange(ofMessage) || ['out-of-order', 'altered'].includes(finding.kind ?? '')));
  // A state table with two rivals shows where they enter and leave.
  const tierOfCustody = hasStates && dispute !== undefined ? RowTier.near : RowTier.decisive;
  // The clients of a race end their connections on purpose. But a fix refers to its note.
  const notes = race && cause?.fix === undefined ? [] : connectionNotesOf(scope, ended);
  // A bystander must not displace the main rows of a state table.
  const rankOfOthers = rankOf(hasStates ? RowTier.near : RowTier.path);
  // A list may have a row in the table, and another with its entries.
  const isMarkedInTable = table?.rows.some(({ index }) => index === violatingIndex) === true;
  const tagged = [
    ...clockStepRowsOf(scope),
    ...withOtherFaults(scope, steps, rankOfOthers)
      .map((row) => ({ ...row, actor: row.actor + tagOf(row.index ?? -1) }))
      .map((row) => (isMarkedInTable ? row : marked(row))),
    ...(race || hasStates ? [] : silenceOf(scope)),
  ];
  const evidence: Evidence = {
    ...faultNounsOf(scope),
    lead: leadOf(scope),
    hasArrived: ignoredHopOf(scope) !== undefined,
    sentences: sentencesOf(scope, dispute, tabled),
    paths: table && { ...table, rows: table.rows.map(marked) },
    ...(race && { race: headingOf(graph, race) }),
    steps: race ? inColumns(race, tagged) : tagged,
    custody: (hasCustody ? custodyOf(ofMessage, scope.nodes) : []).map(({ isNotable, ...line }, nth) => {
      return { ...line, rank: rankOf(isNotable ? tierOfCustody : RowTier.far, nth) };
    }),
    connections: notes.map((note, nth) => ({ ...note, rank: rankOf(RowTier.message, nth) })),
    stateTable: conflict && tableOf(graph, conflict, ranksOfTableRow),
    codeFrame: source && codeFrameOf(graph.trace, source),
    fix: cause?.fix,
    between: programsAtFocus(scope, paths),
  };
  const ofPaths = shown.map((index) => marked(timelineRowOf(graph, { index }, followed)));
  const ofEntries = tagged.filter(({ index }) => index !== undefined).map(marked);
  return { evidence, timeline: timelineOf(scope, [...ofEntries, ...ofPaths], evidence) };
}

/** The first loss of a rival from a state, or else the end of the conflict. */
function focusOf({ rivals, lastIndex }: Conflict): number {
  return Math.min(lastIndex, ...rivals.flatMap(({ losses }) => losses.map(({ index }) => index)));
}

/** The row of the violation has the whole state, and the next most important row is the one that it contradicts. */
function ranksOfTableRow(nth: number): Pick<StateRow, 'rank' | 'rankOfCells'> {
  if (nth === 0) return { rank: rankOf(RowTier.path), rankOfCells: rankOf(RowTier.path) };
  const rank = nth < mainTableRows ? rankOf(RowTier.message) - mainTableRows + nth : rankOf(RowTier.message, nth);
  return { rank, rankOfCells: nth === 1 ? rank : rankOf(RowTier.near, nth) };
}

function pathsToShow(subject: FindingSubject, dispute: ReturnType<typeof disputeOf>): Paths {
  const { graph, path } = subject;
  if (dispute !== undefined) return forkPaths(graph, dispute);
  return path === undefined ? noPaths : pathsOf({ ...subject, path });
}

/** A state table shows the packets that matter, so it replaces the paths and the traffic. */
function candidatesOf(scope: Scope, paths: Paths, hasStates: boolean): readonly CandidateRows[] {
  const { graph, finding, path, shown, isMissing } = scope;
  const hasLateCopy = isAboutLateCopy(finding);
  const violatingIndex = violatingIndexOf(scope);
  const isViolationShown = violatingIndex === undefined || hasStates || shown.has(violatingIndex);
  const ofPath = paths.columns === undefined ? [...shown] : [];
  const storage = path && isMissing ? storageLinesOf({ ...scope, path }) : [];
  const always = [
    ...linesAt(...ofPath),
    ...alterationLines(scope, paths),
    ...(hasLateCopy ? linesAt(earlyEffectIndexOf(graph, finding)) : []),
    ...(isViolationShown ? [] : [violationLine(scope, violatingIndex)]),
  ];
  const traffic =
    hasStates || hasLateCopy
      ? []
      : [triggersOf, stateDropsIn, rareEventsOf, connectionEventsOf, exchangesOf, lastStepsOf, lastVersionOf];
  const candidates: CandidateRows[] = [
    { tier: RowTier.path, lines: always },
    { tier: hasStates ? RowTier.near : RowTier.decisive, lines: storage },
    ...[faultRowsOf, holdsOf, printedLinesOf, requestsOf, ...traffic].flatMap((select) => select(scope)),
    ...(hasStates ? mentionsAfterFocus(scope) : mentionsOf(scope)),
  ];
  const isInTable = ({ index }: Line) => paths.columns !== undefined && shown.has(index);
  return [
    ...candidates.map(({ tier, lines }) => ({ tier, lines: lines.filter((line) => !isInTable(line) || line.text) })),
    ...controlWritesOf(scope, paths),
  ];
}

/** A row of the table that says `never` quotes nothing. So the writes of the earlier message get rows of their own. */
function controlWritesOf({ graph }: Scope, { rows }: Paths): readonly CandidateRows[] {
  return rows.flatMap(({ left, absence }) => {
    if (absence === undefined || left?.hop === undefined) return [];
    const text = describeWrites(graph, [left.hop], [left.path.id]);
    return text === left.path.id ? [] : { tier: RowTier.near, lines: [{ index: left.index, text }] };
  });
}

/** The two operations replace the table of two paths and the traffic. A full block keeps the rows nearest to the hold. */
function raceTimelineOf(scope: Scope, paths: Paths, race: ObservedRace): readonly RankedRow[] {
  const { graph, followed } = scope;
  const violatingIndex = violatingIndexOf(scope);
  const ofPaths = stepsIn(paths).filter(
    ({ kind, path }) => (kind === 'write' || kind === 'report') && followed.includes(path.id),
  );
  const violation = violatingIndex === undefined ? [] : [violationLine(scope, violatingIndex)];
  const printed = printedLinesOf(scope).filter(({ lines }) =>
    lines.some(({ index }) => isDuringRace(scope, race, index)),
  );
  const lastIndex = Math.min(race.releaseIndex, violatingIndex ?? graph.entries.length - 1);
  const steps = rankedRows({ ...scope, focusIndex: race.holdIndex, shown: new Set([lastIndex]) }, [
    { tier: RowTier.path, lines: [...violation, ...alterationLines(scope, paths)] },
    ...raceCandidatesOf(
      scope,
      race,
      ofPaths.map(({ index }) => index),
    ),
    { tier: RowTier.decisive, lines: screenLines(scope, scope.target).slice(-2) },
    ...faultRowsOf(scope),
    ...printed,
  ]);
  const absence = violatingIndex === undefined ? absenceOf(scope) : undefined;
  return absence === undefined ? steps : [...steps.filter(({ atUs }) => atUs <= absence.atUs), absence];
}

/** No entry shows that a message has not come, so the last row says it. */
function absenceOf({ graph, finding, path, target, isMissing }: Scope): RankedRow | undefined {
  if (!isMissing || path === undefined || !graph.isClient(target) || graph.lacksStartOf(path)) return undefined;
  const { atUs, event } = finding;
  if (path.deliveries.some(({ node, index }) => node === target && graph.timeOf(index) <= atUs)) return undefined;
  return { atUs, event, actor: graph.nameOf(target), text: `has not delivered ${path.id}`, mark: 'violation', rank: 0 };
}

function violationLine({ graph, finding, path, isMissing }: Scope, index: number): Line {
  const isLateSync = isAboutLateCopy(finding) && graph.at(index).what === 'disk';
  if (isLateSync) return { index, remark: `which makes its copy of ${finding.messageId} durable` };
  const isSkip = isMissing && path !== undefined && ![undefined, path.id].includes(deliveredId(graph.at(index)));
  return { index, remark: isSkip ? `without ${path.id} before it` : undefined };
}

/** Returns the rows in order of time. If several candidates select one entry, the most important one decides its rank. */
function rankedRows(scope: Scope, candidates: readonly CandidateRows[]): readonly RankedRow[] {
  const { graph, followed, focusIndex, endIndex, shown } = scope;
  const faults = candidates.flatMap(({ tier, lines }) => (tier === RowTier.path ? lines : []));
  const anchors = [focusIndex, ...[...shown].filter((index) => index > focusIndex && index < endIndex)];
  const recoveries = faults.flatMap(({ index }) => endIndexOfFault(graph, index) ?? []);
  const distanceOf = ({ lines }: CandidateRows) => {
    const times = [...anchors, ...recoveries].map((index) => graph.timeOf(index));
    return Math.min(...lines.flatMap(({ index }) => times.map((atUs) => Math.abs(graph.timeOf(index) - atUs))));
  };
  const sorted = candidates
    .filter(({ lines }) => lines.length > 0)
    .map((candidate) => ({ ...candidate, distanceUs: distanceOf(candidate) }))
    .sort((one, other) => one.tier - other.tier || one.distanceUs - other.distanceUs)
    .slice(0, maxCandidates);
  const lines = sorted.flatMap(({ tier, lines }, nth) => lines.map((line) => ({ ...line, rank: rankOf(tier, nth) })));
  const lastIndex = Math.min(endIndex - 1, violatingIndexOf(scope) ?? endIndex);
  const namesMessage = (text: string) => graph.idsIn(text).some((id) => followed.includes(id));
  // One write to the output can have several errors.
  const keyOf = ({ index, text }: Line) =>
    graph.writtenAt(index) || graph.at(index).name !== 'printed' ? index : `${index} ${text}`;
  return groupBy(lines, keyOf)
    .map((same) => {
      const [{ index, rank }] = same;
      const line = same.find(({ text, remark }) => text ?? remark) ?? same[0];
      return { ...timelineRowOf(graph, line, followed), index, rank };
    })
    .filter(({ index, text, rank }) => rank === 0 || index <= lastIndex || namesMessage(text))
    .sort((one, other) => one.index - other.index);
}

/** Numbers the lasting connections between two nodes if the rows have more than one: ` [2]`. */
function connectionTagsOf({ graph }: Scope, indices: readonly number[]): (index: number) => string {
  const calls = indices
    .toSorted((one, other) => one - other)
    .flatMap((index) => {
      const { what, node, other, detail } = graph.at(index);
      const connection = what === 'socket' ? connectionsOf(graph).get(detail.connection) : undefined;
      const isLasting = connection !== undefined && !isRoutine(graph, connection);
      return isLasting ? { index, pair: [node, other].sort().join(), connection } : [];
    });
  const tags = groupBy(calls, ({ pair }) => pair).flatMap((ofPair) => {
    const connections = groupBy(ofPair, ({ connection }) => connection);
    if (connections.length === 1) return [];
    return connections.flatMap((own, nth) => own.map(({ index }) => [index, ` [${nth + 1}]`] as const));
  });
  const byIndex = new Map(tags);
  return (index) => byIndex.get(index) ?? '';
}

/** The line at which an uncaught exception has ended a process. */
function lineOfException({ graph, finding, target, endIndex }: FindingSubject): SourceLine | undefined {
  if (finding.kind !== undefined && finding.check !== 'crash-loop') return undefined;
  const entries = graph.indicesOf(graph.processOf(target), 0, endIndex).map((index) => graph.at(index));
  const exit = entries.findLast(isExit);
  const location = finding.where ?? (exit?.what === 'exit-reason' ? frameOfExit(exit) : undefined) ?? '';
  const [, file, line] = /^(.+?):(\d+)/.exec(location) ?? [];
  return file === undefined ? undefined : { file, line: Number(line) };
}

/** The first link that the message lacks, or else the step at the focus. */
function programsAtFocus({ graph, target, focusIndex, isMissing }: Scope, { rows }: Paths): readonly string[] {
  const lacking = rows.find(({ absence }) => absence !== undefined)?.left;
  const last = rows.find(({ right }) => right?.index === focusIndex)?.right;
  const ends = lacking ? [lacking.from, lacking.to] : last && (isMissing ? [last.to, target] : [last.from, last.to]);
  return (ends ?? [target]).map((node) => graph.programOf(node));
}

/** A picture needs a violation, even if the finding is that nothing has happened. */
function timelineOf({ finding }: Scope, steps: readonly TimelineRow[], { connections }: Evidence): TimelineRow[] {
  const all = [...steps, ...connections.flatMap(({ requests }) => requests)];
  const timeline = groupBy(all, ({ index }) => index)
    .map((same) => itemAt(same, 0))
    .sort((one, other) => (one.index ?? 0) - (other.index ?? 0));
  if (timeline.some(({ mark }) => mark === 'violation')) return timeline;
  const { atUs, event, description: text } = finding;
  const place = timeline.findLastIndex((row) => row.event <= event) + 1;
  return timeline.toSpliced(place, 0, { atUs, event, actor: '', text, mark: 'violation' });
}

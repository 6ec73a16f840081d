/** Builds the table of a conflict, like figure 8 of the Raft paper: the state of each replica after a few events. */
import { printable } from '../base/escape.ts';
import { itemAt, lastOf } from '../base/lists.ts';
import type { StateRow, StateTable } from '../run/evidence.ts';
import { isObservation } from '../simulator/index.ts';
import { type Conflict, hasTable } from './conflict/conflict.ts';
import { fieldsOf, type RivalTest } from './conflict/excerpt.ts';
import {
  handlerOf,
  isInterruption,
  isLate,
  originIndexOf,
  sendOf,
  type Transition,
  type TransitionHistory,
} from './conflict/history.ts';
import { rowsOf } from './conflict/rows.ts';
import type { HopGraph } from './graph/hop-graph.ts';
import { namesAny } from './graph/states.ts';
import { describeEntry } from './rows/lines.ts';
import { describeEvent, formatTime } from './trace/describe.ts';
import { describeStateChanges, stateChanges } from './trace/state-changes.ts';

const maxColumns = 7;
const maxFields = 10;
const reportsToShow = ['becameLeader', 'sometimes'] as const;

type Fields = ReadonlyMap<string, string>;

/** `ranksOf` gets the place of a row in the order of importance. */
export function tableOf(
  graph: HopGraph,
  conflict: Conflict,
  ranksOf: (nth: number) => Pick<StateRow, 'rank' | 'rankOfCells'>,
): StateTable | undefined {
  if (!hasTable(conflict)) return undefined;
  const messages = conflict.rivals.map(({ path }) => path.id);
  const hasRival = (value: unknown) => namesAny(graph, value, messages);
  const byPriority = rowsOf(graph, conflict);
  const indices = byPriority.toSorted((one, other) => one - other);
  const columns = columnsOf(graph, conflict, indices);
  const cellsOfRows = indices.map((index) => {
    const endIndex = graph.endOf(graph.at(index).event);
    return columns.map((history) => {
      const { kind, state = {} } = history.findLast((each) => each.index < endIndex) ?? {};
      const isDown = kind === undefined ? history[0]?.kind === 'start' : kind === 'crash';
      return { isDown, texts: new Map(fieldsOf(state, hasRival)) };
    });
  });
  const states = cellsOfRows.flat().map(({ texts }) => texts);
  const fields = fieldsToShow(states, hasRival);
  const rows = indices.map((index, nth): StateRow => {
    const { atUs, event } = graph.at(index);
    const cells = itemAt(cellsOfRows, nth).map(({ isDown, texts }) => ({
      isDown,
      values: fields.map((field) => texts.get(field) ?? ''),
    }));
    const text = printable(describeRow(graph, conflict, index, messages));
    return {
      atUs,
      event,
      text,
      change: changeAt(graph, conflict, index),
      cells,
      ...ranksOf(byPriority.indexOf(index)),
    };
  });
  return { nodes: columns.map((history) => graph.nameOf(itemAt(history, 0).node)), messages, fields, rows };
}

/** Empty for a restart, whose text has its changes. */
function changeAt(graph: HopGraph, { histories }: Conflict, index: number): string {
  const { node, event } = graph.at(index);
  const history = histories.find(([first]) => first?.node === node) ?? [];
  const place = history.findLastIndex((each) => graph.at(each.index).event === event);
  const transition = history[place];
  if (transition?.kind !== 'change' || place === 0) return '';
  return describeStateChanges(stateChanges(history[place - 1]?.state, transition.state));
}

/** Of too many replicas, keeps those that commit a rival, and then those of the last rows. */
function columnsOf(
  graph: HopGraph,
  { histories, rivals }: Conflict,
  rows: readonly number[],
): readonly TransitionHistory[] {
  const actors = [...rows, ...rivals.flatMap(({ commitIndex }) => commitIndex ?? [])].map((at) => graph.at(at).node);
  const placeOf = (history: TransitionHistory) => actors.lastIndexOf(itemAt(history, 0).node);
  const kept = histories.toSorted((one, other) => placeOf(other) - placeOf(one)).slice(0, maxColumns);
  return histories.filter((history) => kept.includes(history));
}

/** Of too many fields, keeps those that hold a rival, and then those that differ. */
function fieldsToShow(states: readonly Fields[], hasRival: RivalTest): readonly string[] {
  const all = [...new Set(states.flatMap((state) => [...state.keys()]))];
  const valuesOf = (field: string) => [...new Set(states.map((state) => state.get(field)))];
  const withRival = all.filter((field) => hasRival([field, valuesOf(field)]));
  const differing = all.filter((field) => valuesOf(field).length > 1);
  const kept = [...new Set([...withRival, ...differing, ...all])].slice(0, maxFields);
  return all.filter((field) => kept.includes(field));
}

/** Says what caused the event, and what the node did in it. */
function describeRow(graph: HopGraph, conflict: Conflict, index: number, followed: readonly string[]): string {
  const entry = graph.at(index);
  const { node, event } = entry;
  const name = graph.nameOf(node);
  const commits = conflict.rivals.map(({ commitIndex }) => commitIndex);
  const inEvent = graph.indicesOf(node, graph.endOf(event - 1), graph.endOf(event));
  const isReport = (each: number) =>
    commits.includes(each) || reportsToShow.some((report) => isObservation(graph.at(each), report));
  const reports = inEvent.filter(isReport).map((each) => sentenceAt(graph, each));
  if (index >= conflict.lastIndex && reports.length === 0) return 'the states when the checker reports the finding';
  const start = conflict.histories.flat().find((each) => each.kind === 'start' && inEvent.includes(each.index));
  const causes = start ? [describeStart(graph, start)] : describeHandler(graph, index, followed);
  const withoutName = (text: string) => (text.startsWith(`${name} `) ? text.slice(name.length + 1) : text);
  const [first, ...others] = new Set([...causes, ...reports]);
  return [first, ...others.map(withoutName)].join('; ');
}

function sentenceAt(graph: HopGraph, index: number, followed: readonly string[] = []): string {
  const { actor, text } = describeEntry(graph, index, followed);
  return `${actor}${graph.at(index).what === 'timer' ? ':' : ''} ${text}`;
}

function describeStart(graph: HopGraph, { node, state, crash }: Transition): string {
  if (crash === undefined) return `${graph.nameOf(node)} starts`;
  const fault = graph.at(crash.index).what === 'power-loss' ? 'power loss' : 'crash';
  const changes = describeStateChanges(stateChanges(crash.state, state));
  const restart = `${graph.nameOf(node)} has restarted after its ${fault} at ${formatTime(graph.timeOf(crash.index))}`;
  return changes === '' ? restart : `${restart}: ${changes}`;
}

/** Describes the handler that has the entry, or that the entry has interrupted. */
function describeHandler(graph: HopGraph, index: number, followed: readonly string[]): readonly string[] {
  const entry = graph.at(index);
  if (isInterruption(entry)) {
    const previous = lastOf(graph.indicesOf(entry.node, 0, index));
    return [...describeHandler(graph, previous, followed), describeEvent(entry, graph.nameOf)];
  }
  const originIndex = originIndexOf(graph, index);
  const origin = graph.at(originIndex);
  const triggerIndex = handlerOf(graph, index);
  const trigger = sentenceAt(graph, triggerIndex);
  const sends = entry.what === 'send' ? [`sends ${entry.detail.kind} to ${graph.nameOf(entry.other)}`] : [];
  // Under load, one series of disk calls serves many packets, and the first of them explains nothing.
  const isShared = graph
    .indicesOf(entry.node, originIndex, index)
    .some((each) => graph.at(each).what === 'state' && originIndexOf(graph, each) !== originIndex);
  if (origin.what !== 'receive' || isShared) return [trigger, ...sends];
  const delay = isLate(graph, index) ? `, sent at ${formatTime(graph.timeOf(sendOf(graph, index) ?? index))}` : '';
  const receipt = sentenceAt(graph, originIndex, followed) + delay;
  return [receipt, ...(triggerIndex === originIndex ? [] : [trigger]), ...sends];
}

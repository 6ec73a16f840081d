/** Selects the lines that programs have printed between the start of the workload and the violation. */
import { groupBy } from '../../base/lists.ts';
import type { NodeId } from '../../contract/index.ts';
import type { StackFrame } from '../../programs/machine/stack-frames.ts';
import { broadcastOf, isFault } from '../../simulator/index.ts';
import type { HopGraph } from '../graph/hop-graph.ts';
import { type OutputLine, outputOf } from '../graph/output.ts';
import { endIndexOfFault, isLeave } from '../rows/faults.ts';
import type { Line } from '../rows/lines.ts';
import { contrast, shapeOf } from '../trace/contrast.ts';
import { type CandidateRows, nearestOf, RowTier, type Scope } from './scope.ts';

const maxLinesOfProgram = 3;

/** An error is wrapped, and only a very long one is cut. */
const maxErrorLength = 240;
const maxOutputLength = 130;

/** A line that was printed more often than this, also before the paths, is routine. */
const maxRepeats = 2;

/** Of each program: the errors, then the lines that name the message, and then those that are new. */
export function printedLinesOf(scope: Scope): readonly CandidateRows[] {
  const { graph, target, nodes, followed, startIndex, focusIndex, endIndex } = scope;
  const nodeOf = ({ index }: OutputLine) => graph.at(index).node;
  const programOf = (line: OutputLine) => graph.programOf(nodeOf(line));
  // A finding before the workload, such as a failed start, has all lines.
  const workloadIndex = graph.entries.slice(0, endIndex).findIndex((entry) => isFault(entry) || broadcastOf(entry));
  const processes = new Set(graph.trace.nodes.flatMap((node, id) => (node ? graph.processOf(id) : [])));
  const output = [...processes]
    .flatMap((node) => withoutLeaves(graph, node, outputOf(graph, node)))
    .filter(({ index }) => index < endIndex)
    .sort((one, other) => one.index - other.index);
  const namesMessage = ({ text }: OutputLine) => graph.idsIn(text).some((id) => followed.includes(id));
  const isOfTarget = (line: OutputLine) => graph.isAt(nodeOf(line), target);
  const isOnPath = (line: OutputLine) => nodes.includes(nodeOf(line));
  const kinds = groupBy(output, (line) => `${programOf(line)} ${shapeOf(line.text)} ${variantOf(line)}`);
  const chosen = kinds.flatMap((all) => {
    const same = all.filter(({ index }) => index > workloadIndex);
    if (same.length === 0) return [];
    const preferred = [namesMessage, isOfTarget, isOnPath].map((test) => same.filter(test));
    const line = nearestOf(scope, preferred.find(({ length }) => length > 0) ?? same);
    const isRoutine = same.length < all.length || (all[0].index < startIndex && all.length > maxRepeats);
    const isOfBystander = graph.isClient(nodeOf(line)) && !isOnPath(line);
    const weight = [line.isError, namesMessage(line), !isRoutine && !isOfBystander].indexOf(true);
    const distanceUs = Math.abs(graph.timeOf(line.index) - graph.timeOf(focusIndex));
    return weight < 0 ? [] : { line, same, weight, distanceUs };
  });
  chosen.sort((one, other) => one.weight - other.weight || one.distanceUs - other.distanceUs);
  return groupBy(chosen, ({ line }) => programOf(line))
    .flatMap((ofProgram) => ofProgram.slice(0, maxLinesOfProgram))
    .map(({ line, same }) => ({ tier: RowTier.printed, lines: [lineOfOutput(scope, line, same)] }));
}

/** A client that returns at once prints the errors of its old connections within this time. */
const afterReturnUs = 1_000;

/** A client that leaves prints the errors of the connections that tutti has closed. */
function withoutLeaves(graph: HopGraph, node: NodeId, lines: readonly OutputLine[]): readonly OutputLine[] {
  const leaves = graph.indicesOf(node).flatMap((index) => {
    if (!isLeave(graph.at(index))) return [];
    const returnIndex = endIndexOfFault(graph, index);
    return { index, untilUs: returnIndex === undefined ? Infinity : graph.timeOf(returnIndex) + afterReturnUs };
  });
  return lines.filter(
    ({ index }) => !leaves.some((leave) => leave.index < index && graph.timeOf(index) <= leave.untilUs),
  );
}

/** Errors of one shape still differ in their frame, or in a code such as `EACCES` or 503. */
function variantOf({ text, isError, frame }: OutputLine): string {
  const codes = text.match(/\b[A-Z]\w*[A-Z]\b|(?<![\w.:,-])[1-5]\d\d(?![\w.:,-])/g);
  return isError ? `${frame?.file} ${frame?.line} ${codes}` : '';
}

/** One row stands for the lines of this shape at all instances of a program. */
function lineOfOutput(scope: Scope, line: OutputLine, same: readonly OutputLine[]): Line {
  const { graph } = scope;
  const nodeOf = ({ index }: OutputLine) => graph.at(index).node;
  const own = same.filter((each) => nodeOf(each) === nodeOf(line));
  const [other, ...rest] = [...new Set(same.map(nodeOf))].filter((node) => node !== nodeOf(line));
  const others = other !== undefined && (rest.length === 0 ? graph.nameOf(other) : `${rest.length + 1} other nodes`);
  return {
    index: line.index,
    text: describeOutput(scope, line) + (others ? ` (also at ${others})` : ''),
    count: own.length,
    isRepeat: own.every(({ text }) => text === line.text),
  };
}

function describeOutput({ followed }: Scope, { text, isError, frame }: OutputLine): string {
  // The row has its own time.
  const undated = text.replace(/\[?\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d[\d.,]*(Z| UTC)?\]? ?/, '');
  const excerpt = contrast(undated, { keep: followed, maxLength: isError ? maxErrorLength : maxOutputLength });
  return `prints: ${excerpt}${frame === undefined || frame.file.includes('<anonymous>') ? '' : ` (${describeFrame(frame)})`}`;
}

/** A folder differs between machines, but tells which library a file belongs to. */
function describeFrame({ file, line, isLibrary }: StackFrame): string {
  const path = file.split(/[/\\]/).slice(isLibrary ? -2 : -1);
  return `at ${path.join('/')}:${line}`;
}

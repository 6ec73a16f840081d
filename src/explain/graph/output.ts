/**
 * Reads what nodes have printed. An error is recognized by the conventions of languages and loggers, such as a
 * traceback or the word `error`, and never by the wording of one product.
 */
import { printable, withoutColors } from '../../base/escape.ts';
import { masked } from '../../base/secrets.ts';
import type { NodeId } from '../../contract/index.ts';
import { parseFrame, preferredFrame, type StackFrame } from '../../programs/machine/stack-frames.ts';
import { isObservation } from '../../simulator/index.ts';
import type { HopGraph } from './hop-graph.ts';

export interface OutputLine {
  readonly index: number;
  text: string;
  isError: boolean;
  /** The project's innermost frame in the traceback of this line, or else the innermost one. */
  frame?: StackFrame | undefined;
}

const errorWord = /(?<![a-z])(err|errors?|exception|panic(ked)?|fatal|critical|fail(ed|ure))(?![a-z])/i;
const errorName = /[a-z](Error|Exception)\b/;

/** The lines of a traceback that are neither a frame nor its error. Go prints a function before its frame. */
const tracebackFiller =
  /^\W*$|^goroutine \d|^created by |^(panic|[\w/]+\.\S+)\(.*\)$|^stack ?(back)?trace:$|^#\d+ \{main}$|^note: .*_BACKTRACE=|^(During handling of )?the above exception\b.*:$/i;

/** An indented line usually continues the previous one. These lines name a further error. */
const nestedError = /^[\s|]+(\[cause\]: |[\w.$]*(Error|Exception)( \[\w+\])?: )/;

const logLevel = /\b(ERROR|FATAL)\b/;

/** A frame in any other language, such as Ruby, PHP, Rust, Elixir or C#. */
const otherFrame = /^(?:\s|#\d).*?(?<file>[\w@./\\-]+\.[a-z]{1,5})(?::line |[:(])(?<line>\d+)/;

/** Ruby, PHP and Rust print the innermost frame in the line of the error. */
const frameInError = /(?:^(?=\S+:in )| in (?=\S+\.php:)|panicked at )(?<file>[^\s:]+):(?<line>\d+)/;

/** Rust prints the message of a panic on the next line. */
const panicHeading = /panicked at \S+:$/;

const libraryPath =
  /\/(gems|lib\/ruby|vendor|rustc|deps|\.cargo|usr\/(local\/)?(lib|share))\/|^\s+\((elixir|stdlib|kernel) /;

const pythonHeading = 'Traceback (most recent call last):';

const maxBodyLength = 200;

/** Lines are truncated, because a line of minified code can be megabytes long. */
const maxLineLength = 2_000;

/** Returns the lines that the node's process has printed. A traceback becomes the frame of its error. */
export function outputOf(graph: HopGraph, node: NodeId): readonly OutputLine[] {
  const output: OutputLine[] = [];
  // Python prints its frames before their error.
  let pendingFrame: StackFrame | undefined;
  let previous = '';
  for (const { index, line } of linesOf(graph, node)) {
    const frame = parseFrame(line, previous) ?? parseOtherFrame(line, otherFrame);
    const last = output.at(-1);
    const followsHeading = panicHeading.test(previous);
    previous = line;
    if (followsHeading && last !== undefined) last.text += ` ${printable(line.trim())}`;
    else if (frame?.precedesError) pendingFrame = preferredFrame(frame, pendingFrame);
    else if (frame !== undefined && last !== undefined) {
      last.frame = preferredFrame(last.frame, frame);
      last.isError = true;
    } else if (tracebackFiller.test(line) || line.endsWith(pythonHeading)) continue;
    else if (isContinuation(line, last, pendingFrame !== undefined)) {
      // The body of an error may have its reason. A Python traceback has a source line below each frame.
      if (last?.isError && pendingFrame === undefined && last.text.length < maxBodyLength)
        last.text += ` ${printable(line.trim())}`;
    } else {
      const ownFrame = pendingFrame ?? parseOtherFrame(line, frameInError);
      const isError = ownFrame !== undefined || errorWord.test(line) || errorName.test(line);
      output.push({ index, text: printable(line.trim()), isError, frame: ownFrame });
      pendingFrame = undefined;
    }
  }
  return output;
}

function isContinuation(line: string, last: OutputLine | undefined, isInTraceback: boolean): boolean {
  const isLogLine = logLevel.test(line) || (last?.isError !== true && errorWord.test(line));
  const namesError = nestedError.test(line) || (isLogLine && !isInTraceback);
  return /^\s/.test(line) && !namesError;
}

function parseOtherFrame(text: string, pattern: RegExp): StackFrame | undefined {
  const { file, line } = pattern.exec(text.slice(0, 300))?.groups ?? {};
  if (file === undefined) return undefined;
  return { file, line: Number(line), functionName: undefined, precedesError: false, isLibrary: libraryPath.test(text) };
}

/** A program may write a line in pieces, as Go does in a panic. A protocol prints complete lines. */
function linesOf(graph: HopGraph, node: NodeId) {
  const lines: { index: number; line: string }[] = [];
  for (const index of graph.indicesOf(node)) {
    const entry = graph.at(index);
    if (entry.what === 'boot') lines.push({ index, line: '' });
    const ofCommand = entry.what === 'output' && entry.name !== undefined ? entry.detail : undefined;
    const piece = isObservation(entry, 'printed') ? entry.detail[0] : ofCommand;
    if (piece === undefined) continue;
    const start = graph.trace.printsStream ? lines.pop() : undefined;
    for (const [nth, line] of `${start?.line ?? ''}${piece}`.split('\n').entries())
      lines.push({ index: start?.line && nth === 0 ? start.index : index, line: line.slice(0, maxLineLength) });
  }
  // A colour code may have hidden a secret from the masking of the trace.
  const unhidden = (line: string) => (line.includes('\x1b') ? masked(graph.trace.secrets, withoutColors(line)) : line);
  return lines.map(({ index, line }) => ({ index, line: unhidden(line).trimEnd() }));
}

/**
 * The few lines of a program's output that a report quotes: the last lines, the first line of the last burst, and the
 * last error with the top of its stack. The result does not depend on how the program splits its output into writes.
 */
import { stripVTControlCharacters } from 'node:util';
import { defined } from '../../base/assert.ts';
import { shortenUnmasked } from '../../base/secrets.ts';
import { panicsForCaller, parseFrame, preferredFrame, type StackFrame } from './stack-frames.ts';

const maxLastLines = 4;
const maxLinesAfterError = 3;
const maxLineLength = 200;
/** Node prints over 200 characters before the reason of an unhandled rejection. */
const maxErrorLength = 500;
/** A longer pause ends a burst of output. */
const maxPauseUs = 10_000;
/** An older line does not explain a later one, or an exit. */
const maxAgeUs = 1_000_000;

/** Matches where the name of an error begins, after any prefix. */
const errorStart = new RegExp(
  [
    // Go and Rust
    /^(panic: |fatal error: |thread .* panicked )/,
    // Node, and the exception groups of Python
    /(?<=^|^ +\| )[\w.$]*(Error|Exception)( \[\w+\])?: /,
    // Java
    /(?<=^Exception in thread ".*" |^Caused by: )[\w$]+\.[\w.$]+(: |$)/,
    // Postgres
    /\b(FATAL|PANIC): /,
  ]
    .map(({ source }) => source)
    .join('|'),
);
/** Before an uncaught value of any name, Node prints its location, its source line and a caret. */
const nodeHeading = /^\S.*:\d+\n.*\n\s*\^+$/;
/** Node prints an error without a stack in brackets, as after a failed `fetch`. The next line has its cause. */
const stacklessError = /^\[\w*Error: .*\] \{$/;
const causeStart = /(?<=^ +\[cause\]: )/;
/** The first line without indentation after this one names the exception. */
const pythonTraceback = 'Traceback (most recent call last):';
/** The frames of Node, Java and Go. There are too many to keep as last lines. */
const stackFrame = /^\s+at |^\t|^created by |^(panic|\S+\.\S+)\(.*\)$/;
const goroutineHeader = /^goroutine \d+ .*:$/;
/** With these lines, Go, Java and Node say that an error ends the process. */
const fatalNotice = /^(panic: |fatal error: |Exception in thread "main" |Node\.js v\d)/;
/** A traceback of Python begins at the frame that has caught the error. That of an uncaught one begins at the top. */
const topOfPython = /, in (<module>|_run_module_as_main)$/;

/** Stands for lines that are left out. */
const omission = '…';

interface Line {
  readonly text: string;
  readonly nth: number;
  readonly atUs: number;
}

interface PrintedError {
  readonly text: string;
  readonly lines: Line[];
  frame: StackFrame | undefined;
  /** `logged`: other output has followed its stack, so the program has gone on. */
  role: 'latest' | 'fatal' | 'logged';
}

export class LastWords {
  #lineCount = 0;
  #latestUs = Number.NEGATIVE_INFINITY;
  #lastLines: readonly Line[] = [];
  #firstOfBurst: Line | undefined;
  #error: PrintedError | undefined;
  /** Of a traceback whose error is still to come. */
  #pendingFrame: StackFrame | undefined;
  #previousText = '';
  /** The last three lines that are not empty, including those without a word. */
  #precedingTexts: readonly string[] = [];
  /** The traceback of Python that is being printed. */
  #traceback: 'caught' | 'uncaught' | undefined;

  add(output: string, atUs: number): void {
    for (const line of output.split('\n')) {
      const text = quotable(line);
      if (/\w/.test(text) && !goroutineHeader.test(text)) this.#addLine({ text, nth: ++this.#lineCount, atUs }, line);
      if (text !== '') this.#precedingTexts = [...this.#precedingTexts.slice(-2), text];
    }
  }

  /** Oldest first. */
  quote(): readonly string[] {
    const earlier = [this.#firstOfBurst ?? [], this.#error?.lines ?? []]
      .flat()
      .filter((line) => isRecent(line, this.#latestUs));
    const lines = [...new Map([...earlier, ...this.#lastLines].map((line) => [line.text, line])).values()].sort(
      (one, other) => one.nth - other.nth,
    );
    return lines.flatMap((line, index) => {
      const isBeforeGap = !this.#lastLines.includes(line) && (lines[index + 1]?.nth ?? 0) > line.nth + 1;
      return isBeforeGap ? [line.text, omission] : [line.text];
    });
  }

  /** The error that was printed just before this time. It has no prefix, such as a time or a pid that runs differ in. */
  errorBefore(atUs: number): string | undefined {
    const error = this.#error;
    if (error === undefined || error.role === 'logged') return undefined;
    return isRecent(defined(error.lines[0], 'the first line'), atUs) ? error.text : undefined;
  }

  /** The innermost frame of that error, if possible in the user's code. */
  frameBefore(atUs: number): StackFrame | undefined {
    return this.errorBefore(atUs) === undefined ? undefined : this.#error?.frame;
  }

  /** The line that was printed just before this time. */
  lineBefore(atUs: number): string | undefined {
    const line = this.#lastLines.at(-1);
    return line && isRecent(line, atUs) ? line.text : undefined;
  }

  #addLine(line: Line, uncut: string): void {
    const { text, atUs } = line;
    if (atUs - this.#latestUs > maxPauseUs) this.#firstOfBurst = line;
    this.#latestUs = atUs;
    const isIndented = /^\s/.test(text);
    const endsTraceback = this.#traceback !== undefined && !isIndented;
    const role = this.#traceback === 'uncaught' ? 'fatal' : 'latest';
    const start = stacklessError.test(this.#previousText) ? causeStart : errorStart;
    const errorAt = endsTraceback || nodeHeading.test(this.#precedingTexts.join('\n')) ? 0 : text.search(start);
    if (!isIndented) this.#traceback = text.endsWith(pythonTraceback) ? 'caught' : undefined;
    else if (this.#previousText === pythonTraceback && topOfPython.test(text)) this.#traceback = 'uncaught';
    if (errorAt >= 0) {
      const error = quotable(uncut, maxErrorLength).slice(errorAt);
      this.#error = { text: error, lines: [line], frame: this.#pendingFrame, role };
      this.#pendingFrame = undefined;
    } else if (this.#error && this.#error.lines.length <= maxLinesAfterError) this.#error.lines.push(line);
    this.#addFrame(text);
    if (errorAt < 0 && stackFrame.test(text)) return;
    if (!isIndented) this.#updateRole(line);
    this.#lastLines = [...this.#lastLines.filter((other) => other.text !== text), line].slice(-maxLastLines);
  }

  #updateRole(line: Line): void {
    const error = this.#error;
    if (error?.role !== 'latest') return;
    if (fatalNotice.test(line.text)) error.role = 'fatal';
    else if (error.frame !== undefined && line !== error.lines[0]) error.role = 'logged';
  }

  #addFrame(text: string): void {
    const frame = parseFrame(text, this.#previousText);
    this.#previousText = text;
    if (frame === undefined) return;
    if (frame.precedesError) this.#pendingFrame = preferredFrame(frame, this.#pendingFrame);
    else if (this.#error)
      this.#error.frame = panicsForCaller(frame) ? undefined : preferredFrame(this.#error.frame, frame);
  }
}

/** A line that is short, and cannot control a terminal. Tabs mark the frames of a stack, and NUL a damaged file. */
export function quotable(line: string, maxLength = maxLineLength): string {
  // The ellipsis also lets masking recognize a secret that is cut.
  const text = shortenUnmasked(stripVTControlCharacters(line), maxLength);
  return text.replace(/(?![\t\0])[\p{Cc}\p{Bidi_Control}]/gu, ' ').trimEnd();
}

function isRecent(line: Line, atUs: number): boolean {
  return atUs - line.atUs <= maxAgeUs;
}

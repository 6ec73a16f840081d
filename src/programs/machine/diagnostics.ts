/** Records how a program behaves across all its restarts, so that a stuck run can name its cause. */
import { stripVTControlCharacters } from 'node:util';
import type { MessageId, NodeId, RoomId } from '../../contract/index.ts';
import type { ProgramStatus } from '../../simulator/index.ts';
import type { Exit } from './guest.ts';
import { Usage } from './usage.ts';

const maxOutputLines = 5;
const maxLineLength = 200;

/** The line that names an error, as Go, Java, Rust, Node and Python, and Postgres print it. */
const errorLine =
  /^(panic: |fatal error: |Exception in thread |thread .* panicked |[\w.]*(Error|Exception)( \[\w+\])?: )|\b(FATAL|PANIC): /;
/** An older error does not explain an exit. */
const maxErrorAgeUs = 1_000_000;

const maxCrashReasons = 10;

const minTimerUs = 5_000;
/** A bound is needed, because timers with jitter have a new duration each time. */
const maxTimers = 200;

/** An established connection. Both ends have the same `id`. */
export interface OpenConnection {
  readonly id: string;
  readonly peer: NodeId;
  readonly isOutgoing: boolean;
}

export class Diagnostics implements ProgramStatus {
  readonly name: string;
  /** All copies of the program share it. */
  readonly usage: Usage;
  /** The kinds of requests that the program has added a listener for, such as `broadcast` or `join`. */
  readonly handledRequests = new Set<string>();
  /** The messages that the program has reported as delivered. */
  readonly deliveredIds = new Map<RoomId, Set<MessageId>>();
  /** Host names that it has looked up, and that belong to no program. */
  readonly unknownHosts = new Set<string>();
  /** About sources of nondeterminism that it has used. */
  readonly warnings = new Set<string>();
  /** The durations of the program's timers and timeouts. */
  readonly timersUs = new Set<number>();
  /** The errors with which it has crashed by itself, and was restarted. */
  readonly crashReasons = new Set<string>();
  /** The last lines that it printed, oldest first. */
  output: readonly string[] = [];
  /** The same, without the lines of earlier processes. */
  outputSinceStart: readonly string[] = [];
  /** How often it has exited by itself. */
  exitCount = 0;
  /** The uncaught exception or the exit code of the latest exit. */
  exitReason: string | undefined;
  childCrashCount = 0;
  /** The signal of the latest crash of a child process, and the error that was printed before it. */
  childCrashReason: string | undefined;
  hasUsedNetwork = false;
  isRunning = false;
  connections: () => readonly OpenConnection[] = () => [];
  readonly #isListening: () => boolean;
  #hasSucceeded = false;
  #hasWarnedOfCrashLoop = false;
  /** The output up to the last line that names an error. */
  #error: { readonly output: readonly string[]; readonly atUs: number } | undefined;

  constructor(name: string, isListening: () => boolean, usage = new Usage()) {
    this.name = name;
    this.usage = usage;
    this.#isListening = isListening;
  }

  /** The program listens on a port, or has finished with exit code 0. */
  get isReady(): boolean {
    return this.#hasSucceeded || this.#isListening();
  }

  started(): void {
    this.usage.started();
    this.isRunning = true;
    this.outputSinceStart = [];
    this.#error = undefined;
    this.#hasSucceeded = false;
  }

  timerSet(durationUs: number): void {
    if (durationUs >= minTimerUs && this.timersUs.size < maxTimers)
      this.timersUs.add(Number(durationUs.toPrecision(3)));
  }

  /** Stack frames and repeated lines would push out the lines that explain something. */
  printed(text: string, atUs: number): void {
    const all = stripVTControlCharacters(text)
      .split('\n')
      .filter((line) => /\w/.test(line) && !/^\s+at /.test(line))
      .map((line) => line.trimEnd().slice(0, maxLineLength));
    const errorEnd = all.findLastIndex((line) => errorLine.test(line)) + 1;
    if (errorEnd > 0) this.#error = { output: appendLines(this.output, all.slice(0, errorEnd)), atUs };
    const lines = all.slice(0, maxOutputLines);
    this.output = appendLines(this.output, lines);
    this.outputSinceStart = appendLines(this.outputSinceStart, lines);
  }

  childCrashed(signal: string, isLoop: boolean, atUs: number): void {
    const line = this.#error && atUs - this.#error.atUs <= maxErrorAgeUs ? this.#error.output.at(-1) : undefined;
    // Leaves out the time and the pid before the error, so that runs with the same cause share one warning.
    const error = line?.slice(Math.max(0, line.search(errorLine)));
    this.childCrashCount++;
    this.childCrashReason = error === undefined ? signal : `${signal} after "${error}"`;
    if (!isLoop || this.#hasWarnedOfCrashLoop) return;
    this.#hasWarnedOfCrashLoop = true;
    this.warnings.add(
      `was in a crash loop, which tutti slowed down: child processes ended with ${this.childCrashReason}`,
    );
  }

  /** After a failure, `output` ends with the error, and not with the stacks or the shutdown that follow it. */
  exited({ code, signal, error }: Exit, isRestarted: boolean, atUs: number): void {
    if (code !== 0 && this.#error !== undefined && atUs - this.#error.atUs <= maxErrorAgeUs)
      this.output = this.#error.output;
    this.#hasSucceeded = code === 0 && !isRestarted;
    this.isRunning = false;
    this.exitCount++;
    // A missing module comes with a list of the modules that require it.
    this.exitReason = signal ?? error?.message.split('\n', 1)[0] ?? `exit code ${code}`;
  }

  /** The latest exit was a failure that no signal of the scenario had asked for. */
  crashed({ error }: Exit): void {
    const line = error === undefined ? (this.output.at(-1) ?? '') : '';
    // Postgres begins each line with the time.
    const printed = errorLine.test(line) ? `, after ${line.slice(line.search(errorLine))}` : '';
    if (this.crashReasons.size < maxCrashReasons) this.crashReasons.add(`${this.exitReason}${printed}`);
  }
}

function appendLines(output: readonly string[], lines: readonly string[]): readonly string[] {
  return [...output.filter((line) => !lines.includes(line)), ...lines].slice(-maxOutputLines);
}

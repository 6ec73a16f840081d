import { subscribe } from 'node:diagnostics_channel';
import { fstatSync, writeFileSync, writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { format } from 'node:util';
import chalk from 'chalk';
import { safeOutput, withTokens } from '../api/safe-output.ts';
import { cutText } from '../base/cut.ts';
import { escapeControls, escapeLineBreaks } from '../base/escape.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import { type Colors, colorsAt } from '../report/format.ts';
import { Deadline } from '../search/load/deadline.ts';

export { toolVersion, version } from '../base/installation/version.ts';

export type StreamName = 'stdout' | 'stderr';

/** The output of a command. Control characters in the texts are escaped. */
export interface Terminal {
  /** The colours for `print`. Errors are not coloured, so that terminals recognize their `file:line`. */
  readonly colors: Colors;
  /** Prints results to stdout and adds a line end. */
  print(text: string): void;
  /** Prints errors and hints to stderr. */
  log(text: string): void;
  /** Prints during a run, and returns only when the text is written. A signal may abort the call without harm. */
  printAtOnce(stream: StreamName, text: string): void;
  /** Prints one workflow command for GitHub Actions. `print` and `log` escape such commands. */
  annotate(stream: StreamName, command: string): void;
  /**
   * Returns a function that writes raw bytes, if the stream is redirected to a file. Returns undefined for a terminal,
   * and for a pipe, which may lead to a terminal.
   */
  fileWriter(stream: StreamName): ((bytes: Uint8Array) => void) | undefined;
  /**
   * Shows a progress line on stderr, which the next output replaces. In CI or without a terminal, prints an ordinary
   * line instead, at most once a minute. Progress means that slow work follows, so this call ends the process if the
   * output is closed and the command does not watch for interrupts.
   */
  progress(text: string): void;
  /** Returns the line that the user types. This method is absent if the terminal is not interactive. */
  ask?(question: string): Promise<string>;
}

/** Uses the streams of the process, and the environment variables for colours. */
export function processTerminal(): Terminal {
  process.stdout.on('error', (error) => onWriteError('stdout', error));
  process.stderr.on('error', (error) => onWriteError('stderr', error));
  const isInteractive = process.stderr.isTTY === true && !isEnabled('CI');
  let progressMs = performance.now();
  let hasProgress = false;
  const clear = () => {
    if (hasProgress) process.stderr.write('\r\u001b[K');
    hasProgress = false;
  };
  const write = (stream: StreamName, output: string | Uint8Array) => {
    if (closedStreams.has(stream)) return;
    clear();
    if (stream === 'stdout') writeResults(output);
    else process.stderr.write(output);
    // The `error` event would come too late, because runs and drawing block the event loop.
    const { errored } = process[stream];
    if (errored) onWriteError(stream, errored);
  };
  const terminal: Terminal = {
    colors: withTokens(colorsAt(isEnabled('NO_COLOR') ? 0 : chalk.level)),
    print: (text) => write('stdout', `${safeOutput(text)}\n`),
    log: (text) => write('stderr', `${safeOutput(text)}\n`),
    printAtOnce(stream, text) {
      const output = `${safeOutput(text)}\n`;
      // Only Node's stream converts text for the console of Windows, and keeps the order with the text that it has queued.
      if (process.platform === 'win32' || process[stream].writableLength > 0) write(stream, output);
      else if (!closedStreams.has(stream)) {
        clear();
        writeBlocking(stream, Buffer.from(output));
      }
    },
    annotate: (stream, command) => write(stream, `${escapeLineBreaks(escapeControls(command))}\n`),
    fileWriter: (stream) => (fstatSync(process[stream].fd).isFile() ? (bytes) => write(stream, bytes) : undefined),
    progress(text) {
      if (closedStreams.size > 0 && closeListeners.size === 0) process.exit(ExitCode.interrupted);
      const line = escapeLineBreaks(text);
      if (!isInteractive) {
        if (performance.now() - progressMs < progressEveryMs) return;
        progressMs = performance.now();
        terminal.log(`progress: ${line}`);
        return;
      }
      write('stderr', cutText(safeOutput(line), 0, (process.stderr.columns || 80) - 1));
      hasProgress = true;
    },
    ...(isInteractive && isatty(0) && { ask }),
  };
  // Redirect console output of protocol code to stderr, so that stdout has only the one object of `--json`.
  for (const method of ['log', 'info', 'debug', 'warn', 'error'] as const) {
    console[method] = (...values: unknown[]) => terminal.log(format(...values));
  }
  subscribe('tutti:progress', (text) => terminal.progress(String(text)));
  return terminal;
}

/** Reads a line without raw mode, so that Ctrl-C ends the process as usual. At the end of the input, returns ''. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline');
  process.stderr.write(safeOutput(question));
  const lines = createInterface({ input: process.stdin, terminal: false });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value;
}

/** How often progress is printed if there is no terminal to show it. */
const progressEveryMs = 60_000;

/** The streams whose reader has gone: `head` has closed the pipe, or the terminal has hung up. */
const closedStreams = new Set<StreamName>();
const closeListeners = new Set<(stream: StreamName) => void>();

/** Calls `listener` for each stream that is closed, now or later. Returns a function that removes the listener. */
export function watchClosedOutput(listener: (stream: StreamName) => void): () => void {
  closeListeners.add(listener);
  for (const stream of closedStreams) listener(stream);
  return () => closeListeners.delete(listener);
}

function onWriteError(stream: StreamName, error: NodeJS.ErrnoException): void {
  const hasHungUp = error.code === 'EIO' && process[stream].isTTY;
  if (hasHungUp || error.code === 'EPIPE' || error.code === 'ECONNRESET') {
    closedStreams.add(stream);
    for (const listener of closeListeners) listener(stream);
    return;
  }
  // Any other error on stderr cannot be reported, and must not change the exit code.
  if (stream === 'stderr') return;
  process.stderr.write(`tutti: cannot write results to stdout (${error.code ?? error.message})\n`);
  process.exit(ExitCode.usage);
}

/**
 * Writes to stdout. If stdout is a file, bypasses `process.stdout`, which ignores short writes and would silently lose
 * output on a full disk.
 */
function writeResults(text: string | Uint8Array): void {
  const { fd } = process.stdout;
  if (!fstatSync(fd).isFile()) {
    process.stdout.write(text);
    return;
  }
  try {
    writeFileSync(fd, text);
  } catch (error) {
    onWriteError('stdout', error as NodeJS.ErrnoException);
  }
}

const fullPipeWaitMs = 5;

/**
 * Node's stream would queue the text for a full pipe until the run has ended. It would also write nothing more after a
 * signal has aborted one of its writes.
 */
function writeBlocking(stream: StreamName, bytes: Uint8Array): void {
  for (let offset = 0; offset < bytes.length;) {
    try {
      offset += writeSync(process[stream].fd, bytes, offset);
    } catch (thrown) {
      const error = thrown as NodeJS.ErrnoException;
      if (error.code !== 'EAGAIN') {
        onWriteError(stream, error);
        return;
      }
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, fullPipeWaitMs);
    }
  }
}

/** FORCE_COLOR, which chalk reads, overrides NO_COLOR. */
function isEnabled(name: 'NO_COLOR' | 'CI'): boolean {
  if (name === 'NO_COLOR' && process.env.FORCE_COLOR !== undefined) return false;
  return (process.env[name] ?? '') !== '';
}

export interface Interrupts {
  /** A signal or a closed output marks this deadline as interrupted. */
  readonly deadline: Deadline;
  /** Restores the default effect of the signals. */
  stop(): void;
}

/** Ctrl-C sends SIGINT; `timeout`, Kubernetes and most CI systems send SIGTERM; a closed terminal sends SIGHUP. */
export const stopSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/** One Ctrl-C may arrive twice, from the terminal and from npx. */
const duplicateSignalMs = 1_000;

/**
 * The first signal calls `onInterrupt`. Another one ends the process, unless it comes within `duplicateSignalMs`. A
 * closed stdout calls `onInterrupt` too. A closed stderr does not, because a server must outlive the reader of its log.
 */
export function watchInterrupts(
  signals: readonly NodeJS.Signals[],
  onInterrupt: () => void = () => undefined,
): Interrupts {
  const deadline = new Deadline();
  const state = { seen: false, atMs: 0 };
  const onSignal = () => {
    if (!state.seen) {
      state.seen = true;
      state.atMs = performance.now();
      deadline.interrupt();
      onInterrupt();
    } else if (performance.now() - state.atMs > duplicateSignalMs) process.exit(ExitCode.interrupted);
  };
  for (const signal of signals) process.on(signal, onSignal);
  const unwatchOutput = watchClosedOutput((stream) => {
    deadline.interrupt();
    if (stream === 'stdout') onInterrupt();
  });
  return {
    deadline,
    stop() {
      unwatchOutput();
      for (const signal of signals) process.off(signal, onSignal);
    },
  };
}

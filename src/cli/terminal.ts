import { subscribe } from 'node:diagnostics_channel';
import { fstatSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { isatty } from 'node:tty';
import chalk from 'chalk';
import { Deadline } from '../harness/deadline.ts';
import { type Colors, colorsAt } from '../report/format.ts';
import { ExitCode } from './exit-codes.ts';

export { toolVersion, version } from '../installation/version.ts';

/** The output of a command. */
export interface Terminal {
  /** For `print`. Errors have no colours, so that terminals recognize their `file:line`. */
  readonly colors: Colors;
  /** Prints results to stdout and adds a line end. */
  print(text: string): void;
  /** Prints errors and hints to stderr. */
  log(text: string): void;
  /** Passes on the output of another program, unchanged. */
  write(stream: 'stdout' | 'stderr', bytes: Uint8Array): void;
  /** Shows a progress line on stderr. The next output replaces it. Without a terminal it is printed once a minute. */
  progress(text: string): void;
  /** Returns the line that the user types. It is absent if nobody can answer. */
  ask?(question: string): Promise<string>;
}

/** Uses the streams of the process, and the environment variables for colours. */
export function processTerminal(): Terminal {
  process.stdout.on('error', exitOnWriteError);
  // An error on stderr cannot be reported, and must not change the exit code.
  process.stderr.on('error', () => undefined);
  // Protocol code prints to stderr, so that the output of `--json` stays one object.
  console.log = console.info = console.debug = console.error;
  const isInteractive = process.stderr.isTTY === true && !isEnabled('CI');
  let progressMs = performance.now();
  let hasProgress = false;
  const clear = () => {
    if (hasProgress) process.stderr.write('\r\u001b[K');
    hasProgress = false;
  };
  const terminal: Terminal = {
    colors: colorsAt(isEnabled('NO_COLOR') ? 0 : chalk.level),
    print(text) {
      clear();
      writeResults(`${text}\n`);
    },
    log(text) {
      clear();
      process.stderr.write(`${text}\n`);
    },
    write(stream, bytes) {
      clear();
      if (stream === 'stdout') writeResults(bytes);
      else process.stderr.write(bytes);
    },
    progress(text) {
      if (!isInteractive) {
        if (performance.now() - progressMs < progressEveryMs) return;
        progressMs = performance.now();
        process.stderr.write(`${text}\n`);
        return;
      }
      clear();
      process.stderr.write(text.slice(0, (process.stderr.columns || 80) - 1));
      hasProgress = true;
    },
    ...(isInteractive && isatty(0) && { ask }),
  };
  subscribe('tutti:progress', (text) => terminal.progress(String(text)));
  return terminal;
}

/** The terminal itself edits the line, so Ctrl-C ends the process as usual. The end of the input is an empty answer. */
async function ask(question: string): Promise<string> {
  const { createInterface } = await import('node:readline');
  process.stderr.write(question);
  const lines = createInterface({ input: process.stdin, terminal: false });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value;
}

/** How often progress is printed if there is no terminal to show it. */
const progressEveryMs = 60_000;

function exitOnWriteError(error: NodeJS.ErrnoException): void {
  // The reader has closed the pipe, as `head` does: this is no error.
  if (error.code === 'EPIPE') process.exit();
  process.stderr.write(`tutti: cannot write results to stdout (${error.code ?? error.message})\n`);
  process.exit(ExitCode.usage);
}

/** Node's stdout ignores a short write to a file, and so silently loses output on a full disk. */
function writeResults(text: string | Uint8Array): void {
  const { fd } = process.stdout;
  if (!fstatSync(fd).isFile()) {
    process.stdout.write(text);
    return;
  }
  try {
    writeFileSync(fd, text);
  } catch (error) {
    exitOnWriteError(error as NodeJS.ErrnoException);
  }
}

/** FORCE_COLOR, which chalk reads, overrides NO_COLOR. */
function isEnabled(name: 'NO_COLOR' | 'CI'): boolean {
  if (name === 'NO_COLOR' && process.env.FORCE_COLOR !== undefined) return false;
  return (process.env[name] ?? '') !== '';
}

export interface Interrupts {
  /** The first signal interrupts it. */
  readonly deadline: Deadline;
  /** Restores the default effect of the signals. */
  stop(): void;
}

/** Ctrl-C sends SIGINT; `timeout`, Kubernetes and most CI systems send SIGTERM. */
export const stopSignals: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM'];

/** One Ctrl-C may arrive twice, from the terminal and from npx. */
const duplicateSignalMs = 1_000;

/** After an interrupt, call this before signals get their default effect back. */
export function awaitDuplicateSignal(): Promise<void> {
  return setTimeout(duplicateSignalMs);
}

/** The first signal calls `onInterrupt`. A second one ends the process. */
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
    } else if (performance.now() - state.atMs > duplicateSignalMs) process.exit(130);
  };
  for (const signal of signals) process.on(signal, onSignal);
  return {
    deadline,
    stop() {
      for (const signal of signals) process.off(signal, onSignal);
    },
  };
}

import { resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { InputError } from '../../api/inputs.ts';
import { type Deadline, unlessAborted } from '../../failures/deadline.ts';
import type { Failure } from '../../failures/failure.ts';
import { prepareFailure, readFailure } from '../../failures/file.ts';
import { replay } from '../../failures/replay.ts';
import { shrinkInWorker } from '../../failures/shrink/in-worker.ts';
import { changesSinceRecordingSection, commandLine, shortDuration, shrinkText } from '../../report/index.ts';
import { requireWritable } from '../../scenario/files/write.ts';
import { formatError, type ScenarioError } from '../../scenario/index.ts';
import { ExitCode } from '../exit-codes.ts';
import { openFailure, type PreparedFailure, scenarioRunSyntax, withErrorsInFile } from '../inputs.ts';
import { defineCommand, jsonOption, maxRuns, type OptionValues, parseCount, protocolOption } from '../options.ts';
import { fileWithSameFailure, tryWrite, unusedFileName } from '../output-folder.ts';
import { type Interrupts, type Terminal, toolVersion, watchInterruptsDuringRuns } from '../terminal.ts';

const shrinkOptions = {
  runs: { short: 'r', value: 'count', help: 'number of runs to try at most' },
  out: { short: 'o', value: 'file', help: 'file for the result (default: NAME-shrunk.json beside the given file)' },
  protocol: protocolOption,
  json: jsonOption,
} as const;

export type ShrinkRequest = OptionValues<typeof shrinkOptions>;

export const shrinkCommand = defineCommand({
  arguments: [{ syntax: '<file>', help: `a failure file, or ${scenarioRunSyntax}` }],
  options: shrinkOptions,
  example: 'tutti shrink failures/FILE.json',
  details: `The given file stays as it is, and no other failure file is overwritten. Ctrl-C or SIGTERM ends
the search and keeps the smallest failure found so far.

Exit codes:
  0    done
  2    wrong options, or a file that cannot be replayed
  4    the run does not fail any more
  70   a bug in tutti
  130  interrupted`,
  action: shrinkFailure,
});

export async function shrinkFailure(given: string, options: ShrinkRequest, terminal: Terminal): Promise<ExitCode> {
  const interrupts = await watchInterruptsDuringRuns();
  try {
    return await replayAndShrink(given, options, terminal, interrupts);
  } finally {
    interrupts.stop();
  }
}

async function replayAndShrink(
  given: string,
  options: ShrinkRequest,
  terminal: Terminal,
  interrupts: Interrupts,
): Promise<ExitCode> {
  const { deadline } = interrupts;
  const runs = options.runs === undefined ? undefined : parseCount('--runs', options.runs, 1, maxRuns);
  const opened = unlessInterrupted(interrupts, (poll) => openFailure(given, options, poll));
  if (opened === undefined) return reportUnchanged(given, options, terminal);
  const { file } = opened;
  const { signature } = opened.failure.violation;
  const replayed = withErrorsInFile(opened, () =>
    unlessInterrupted(interrupts, (poll) => replay(opened.failure, opened.prepared, undefined, poll)),
  );
  // Signal listeners run when the event loop polls. The first turn may end without a poll.
  await nextTurn();
  await nextTurn();
  if (replayed === undefined || deadline.isInterrupted) return reportUnchanged(file, options, terminal);
  const changes = { ...replayed, toolVersion };
  const common = { toolVersion, file, codeChanged: replayed.isChanged };
  if (replayed.violation?.signature !== signature) {
    if (options.json) {
      printJson({ ...common, asExpected: false, exitCode: ExitCode.diverged, counterexample: null }, terminal);
    } else {
      const advice = `to see where the run differs: ${commandLine({ command: 'replay', file })}`;
      const lines = [`${file} does not violate ${signature} any more; ${advice}`];
      terminal.print([...lines, ...changesSinceRecordingSection(changes, terminal.colors)].join('\n'));
    }
    return ExitCode.diverged;
  }
  if (options.out !== undefined && resolve(options.out) === resolve(file)) {
    throw InputError.of('--out', `${file} is the file to shrink`, 'give another file');
  }
  // Fails now rather than after minutes of shrinking.
  requireWritable(options.out ?? unusedFileName(file));
  const text = await shrinkUntilInterrupted(opened, { runs, protocol: options.protocol, deadline, terminal });
  if (text === undefined) return reportUnchanged(file, options, terminal);
  const shrunk = readFailure(text, file) as Failure;
  const saved = saveCounterexample(shrunk, { text, file, out: options.out });
  const { out, state, problem } = saved;
  const exitCode = problem ? ExitCode.usage : deadline.isInterrupted ? ExitCode.interrupted : ExitCode.asExpected;
  if (options.json) {
    const { violation, digest, counterexample } = shrunk;
    const result = { out: problem ? null : out, violation, digest, counterexample };
    printJson({ ...common, asExpected: exitCode === 0, exitCode, ...result }, terminal);
  } else {
    const prepared = prepareFailure({ file: out, text, failure: shrunk }, options.protocol);
    if ('errors' in prepared) throw new InputError(prepared.errors);
    const { colors } = terminal;
    const { isInterrupted } = deadline;
    terminal.print(shrinkText(replay(shrunk, prepared), { colors, out, file: state, isInterrupted, changes }));
  }
  if (problem !== undefined) terminal.log(formatError(problem));
  return exitCode;
}

/** Ctrl-C ends `action` at once, and SIGTERM at its next call of `poll`. Returns undefined then. */
function unlessInterrupted<Value extends object>(
  interrupts: Interrupts,
  action: (poll: () => void) => Value,
): Value | undefined {
  return unlessAborted(() => interrupts.withInterrupts(() => action(() => interrupts.deadline.abortIfPassed())));
}

function reportUnchanged(file: string, { json }: ShrinkRequest, terminal: Terminal): ExitCode {
  const exitCode = ExitCode.interrupted;
  if (json) printJson({ toolVersion, file, asExpected: false, exitCode, counterexample: null }, terminal);
  else terminal.print(`interrupted before shrinking began; ${file} is unchanged`);
  return exitCode;
}

interface ShrinkContext {
  readonly runs: number | undefined;
  readonly protocol: string | undefined;
  readonly deadline: Deadline;
  readonly terminal: Terminal;
}

/** The text of the smallest failure found. Undefined after an interrupt before the first reduction. */
async function shrinkUntilInterrupted(
  { file, text }: PreparedFailure,
  { runs, protocol, deadline, terminal }: ShrinkContext,
): Promise<string | undefined> {
  const startedMs = performance.now();
  let progressText = 'shrinking';
  const shrinking = shrinkInWorker(
    { file, text, protocol, runs, deadline },
    ({ elements, choices, events, runs: done }) => {
      progressText = `${elements} elements with ${choices} random choices, ${events} events, after ${done} runs`;
    },
  );
  const clock = setInterval(() => {
    const passed = shortDuration((performance.now() - startedMs) * 1_000);
    terminal.progress(`${file}  ${progressText}  ${passed}`);
  }, 200);
  try {
    const smallest = await shrinking;
    if (smallest === undefined && !deadline.isInterrupted)
      throw new Error('a failure that was just replayed does not fail');
    return smallest;
  } finally {
    clearInterval(clock);
  }
}

interface SavedFile {
  readonly out: string;
  readonly state: 'new' | 'existing' | 'unwritten';
  readonly problem: ScenarioError | undefined;
}

/** Writes the shrunk failure, unless a file beside the given one has it already. */
function saveCounterexample(
  shrunk: Failure,
  { text, file, out: givenOut }: { readonly text: string; readonly file: string; readonly out: string | undefined },
): SavedFile {
  const existing = givenOut === undefined ? fileWithSameFailure(shrunk, file) : undefined;
  if (existing !== undefined) return { out: existing, state: 'existing', problem: undefined };
  const out = givenOut ?? unusedFileName(file);
  const problem = tryWrite(out, text);
  return { out, state: problem === undefined ? 'new' : 'unwritten', problem };
}

function printJson(value: object, terminal: Terminal): void {
  terminal.print(JSON.stringify(value, undefined, 2));
}

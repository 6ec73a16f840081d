/**
 * Shows the runs that `tutti run` and `tutti replay` make in the main thread: a progress line, the log, and after an
 * interrupt what each program was doing.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { ExitCode } from '../judge/exit-codes.ts';
import { colorsAt, RunProgress } from '../report/index.ts';
import { interruptionLines } from '../report/progress.ts';
import { fact } from '../report/summary.ts';
import { factLines } from '../report/text.ts';
import { nameOfRun, type RunInProgress, takeAbortedRun, withWatcher } from '../run/index.ts';
import { caseOf } from '../scenario/index.ts';
import type { TaskWrapper } from '../search/workers/seed-tasks.ts';
import type { TraceEntry, Tracer } from '../simulator/index.ts';
import { runUnguarded } from '../simulator/sandbox/guard.ts';
import { type InterruptibleRuns, watchInterruptsDuringRuns } from './interruptible-runs.ts';
import { LiveLog, type LogRequest, requireLogName } from './live-log.ts';
import type { RunPlan } from './run-plan.ts';
import type { Terminal } from './terminal.ts';

export class RunWatch implements InterruptibleRuns {
  /** Of the latest run that `withLog` has traced. */
  log: LiveLog | undefined;
  readonly deadline: InterruptibleRuns['deadline'];
  readonly stop: () => void;
  readonly #interrupts: InterruptibleRuns;
  readonly #terminal: Terminal;
  readonly #request: LogRequest | undefined;
  readonly #progress: RunProgress;
  #label = '';
  #run: RunInProgress | undefined;

  constructor(interrupts: InterruptibleRuns, terminal: Terminal, { logs, ...request }: Partial<LogRequest>) {
    this.deadline = interrupts.deadline;
    this.stop = interrupts.stop;
    this.#interrupts = interrupts;
    this.#terminal = terminal;
    this.#request = logs === undefined ? undefined : { logs, ...request };
    this.#progress = new RunProgress(
      () => performance.now(),
      (text) => terminal.progress(`${this.#label}  ${text}`.trimStart()),
    );
  }

  readonly withInterrupts = <Value>(action: () => Value): Value | undefined => {
    const value = withWatcher(this.#onProgress, () => this.#interrupts.withInterrupts(action));
    const aborted = takeAbortedRun();
    if (aborted !== undefined) this.#reportInterrupt(aborted);
    return value;
  };

  /** @throws Interrupted, which `watchReplay` catches. */
  unlessInterrupted<Value>(action: () => Value): Value {
    const done = this.withInterrupts(() => ({ value: action() }));
    if (done === undefined) throw new Interrupted();
    return done.value;
  }

  /** Sets the start of the progress line. */
  showLabel(label: string): void {
    this.#label = label;
    this.#terminal.progress(label);
  }

  /** Prints the log of the one run that gets the tracer. A `title` comes first. */
  withLog<Value>(action: (tracer: Tracer | undefined) => Value, title?: string): Value {
    const request = this.#request;
    if (request === undefined) return action(undefined);
    this.log = undefined;
    const record = (entry: TraceEntry) => {
      const run = defined(this.#run, 'the run of a trace entry');
      const log = this.log ?? runUnguarded(() => this.#openLog(run, request, title));
      log.record(entry);
      // An event that waits for another thread may take seconds. Other events are short, so their log waits for the batch.
      if (run.options.system.code.enforcesHandlerLimit) runUnguarded(() => log.printUpTo(entry.atUs, entry.event));
    };
    try {
      return action({ record });
    } finally {
      this.#printRest();
    }
  }

  #printRest(): void {
    this.log?.printRest();
  }

  #openLog(run: RunInProgress, request: LogRequest, title: string | undefined): LiveLog {
    this.log = new LiveLog(run, request, this.#terminal);
    if (title !== undefined) this.log.printText(title);
    return this.log;
  }

  readonly #onProgress = (run: RunInProgress): void => {
    const progress = run.progress();
    this.#run = run;
    this.log?.printUpTo(progress.virtualUs, progress.events + 1);
    this.#progress.update(progress);
  };

  #reportInterrupt(run: RunInProgress): void {
    const terminal = this.#terminal;
    if (this.#request !== undefined && this.log === undefined) {
      const log = this.#openLog(run, this.#request, undefined);
      terminal.log('the requested run has not begun; this is the log of a run that prepares it');
      for (const entry of run.entries()) log.record(entry);
    }
    this.#printRest();
    const lines = interruptionLines(run.progress(), this.log !== undefined);
    terminal.log(factLines(fact('Stopped', lines), colorsAt(0)).join('\n'));
  }
}

/** Wraps the tasks of `tutti run`. A repetition of a run prints no log. @throws InputError for a wrong `--logs`. */
export function watchTasks(plan: RunPlan, watch: RunWatch, logs: LogRequest['logs'] | undefined): TaskWrapper {
  const { regressions, scenarios, runCount } = plan;
  const systems = [...regressions, ...scenarios].map(({ prepared }) => prepared);
  const runs = () => systems.map((system) => ({ system, case: caseOf(system.scenario, system.scenario.seed) }));
  if (logs !== undefined) requireLogName(logs, runs());
  const names = [...regressions, ...scenarios.map(({ prepared }) => prepared.scenario)].map(({ name }) => name);
  const onProgress = () => undefined;
  let started = 0;
  return (task, perform) => {
    const name = itemAt(names, task.suite);
    if (task.kind !== 'run') {
      watch.showLabel(`${name}  ${nameOfRun(task)} again`);
      return perform({ onProgress });
    }
    watch.showLabel(`${name}  ${++started} of ${runCount}`);
    const title = runCount === 1 ? undefined : `${name}, ${nameOfRun(task)}:`;
    return watch.withLog((tracer) => perform({ onProgress, tracer }), title);
  };
}

/** Ends the replay at an interrupt in one of its calls of `RunWatch.unlessInterrupted`. */
export async function watchReplay(
  file: string,
  request: Partial<LogRequest>,
  terminal: Terminal,
  replay: (watch: RunWatch) => ExitCode | Promise<ExitCode>,
): Promise<ExitCode> {
  const watch = new RunWatch(await watchInterruptsDuringRuns(), terminal, request);
  try {
    watch.showLabel(`${file}  replaying`);
    return await replay(watch);
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    terminal.log(`${file}: interrupted`);
    return ExitCode.interrupted;
  } finally {
    watch.stop();
  }
}

class Interrupted extends Error {}

/**
 * Runs the tasks of `tutti run` in the main thread, which can write a trace and show the progress within a run. Ctrl-C
 * ends the task in progress, and SIGTERM ends a run after its current batch of events.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isInAtSyncRule } from '../failures/sync-points.ts';
import { RunProgress } from '../report/index.ts';
import type { RunResult } from '../run/index.ts';
import type { SeedWorkers } from '../search/batch/seed-loop.ts';
import { catchErrors, runSeedTask, type SeedReply, type SeedTask, setupErrorOf } from '../search/batch/tasks.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';
import { usageError } from './errors.ts';
import { type PlannedRun, runLabel, type ScenarioRuns, scenarioOf } from './run-plan.ts';
import type { Interrupts, Terminal } from './terminal.ts';
import type { TraceFile } from './trace-file.ts';

interface WorkerContext {
  readonly terminal: Terminal;
  readonly interrupts: Interrupts;
  readonly trace: TraceFile | undefined;
  /** Whether a run continues after a violation. */
  readonly keepGoing: boolean | undefined;
}

export class MainThreadWorker implements SeedWorkers {
  readonly size = 1;
  /** The virtual time that the run in progress has reached. Undefined between runs. */
  reachedUs: number | undefined;
  readonly #planned: ScenarioRuns;
  readonly #context: WorkerContext;

  constructor(planned: ScenarioRuns, context: WorkerContext) {
    this.#planned = planned;
    this.#context = context;
  }

  async run(task: SeedTask): Promise<SeedReply> {
    const { prepared, regression } = this.#planned;
    const reply = catchErrors(
      () => this.#runTask(task),
      (error) =>
        // `--at-sync` adds a fault rule: a power loss at one sync of a disk.
        isInAtSyncRule(prepared, error.path)
          ? usageError('--at-sync', error.message)
          : setupErrorOf(regression ?? { prepared }, error),
    );
    // Lets the process handle a signal that came during the task.
    await nextTurn();
    return reply;
  }

  #runTask(task: SeedTask): SeedReply {
    const { name, runs, regression } = this.#planned;
    const { terminal, interrupts, keepGoing } = this.#context;
    const isRun = task.kind === 'run';
    const trace = isRun ? this.#context.trace : undefined;
    const run = runs[task.seedIndex] as PlannedRun;
    const prepared = scenarioOf(this.#planned.prepared, run);
    const { scenario, system, mutant } = prepared;
    const schedule = regression?.failureFile.failure.schedule ?? scheduleOfSeed(run.seed);
    const tracer = trace?.begin({ scenario, system, schedule, mutant, seed: run.seed });
    let status = isRun ? `${task.seedIndex + 1} of ${runs.length}` : 'recording the failure';
    let resultSoFar: RunResult | undefined;
    const progress = new RunProgress(
      () => performance.now(),
      (text) => terminal.progress(`${name}  ${status}  ${text}`),
    );
    if (isRun) this.reachedUs = 0;
    terminal.progress(`${name}  ${status}`);
    const completed = interrupts.withInterrupts(() =>
      runSeedTask(
        task,
        { ...regression, prepared },
        {
          tracer,
          keepGoing,
          isStopped: () => interrupts.isInterrupted,
          onProgress: (at) => {
            if (this.reachedUs !== undefined) this.reachedUs = at.virtualUs;
            progress.update(at);
          },
          onResult: (result, next) => {
            resultSoFar = result;
            this.reachedUs = undefined;
            // The run is repeated next: to find the causes of its failure (`explain`), or to check determinism.
            status =
              next === 'explain' ? `${status}  ${result.verdict}, running again:` : `seed ${runLabel(run)} again`;
          },
        },
      ),
    );
    let reply: SeedReply = completed ?? { kind: 'given-up' };
    // An interrupted repetition keeps the first result.
    if (reply.kind === 'given-up' && resultSoFar) reply = { kind: 'ran', result: resultSoFar, selfCheck: undefined };
    if (reply.kind === 'ran') trace?.end(reply.result);
    return reply;
  }
}

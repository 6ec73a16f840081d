/**
 * Wraps the tasks of `tutti run`, which run in the main thread: writes the trace, and shows the progress within a run.
 * Ctrl-C ends the task in progress at once, and SIGTERM ends a run after its current batch of events.
 */
import { RunProgress } from '../report/index.ts';
import type { RunResult } from '../run/index.ts';
import { runLabel } from '../search/results.ts';
import { type SeedReply, scenarioOfRun, type TaskWrapper } from '../search/workers/seed-tasks.ts';
import { scheduleOfSeed } from '../simulator/random/index.ts';
import type { ScenarioRuns } from './run-plan.ts';
import type { Interrupts, Terminal } from './terminal.ts';
import type { TraceFile } from './trace-file.ts';

interface WatchContext {
  readonly terminal: Terminal;
  readonly interrupts: Interrupts;
  readonly trace: TraceFile | undefined;
  readonly keepGoing: boolean | undefined;
  /** Gets the virtual time that the run in progress has reached, and 0 once the run has a result. */
  readonly onReached: (virtualUs: number) => void;
}

export function watchRuns(planned: ScenarioRuns, context: WatchContext): TaskWrapper {
  const { name, runs } = planned;
  const { terminal, interrupts, trace, keepGoing, onReached } = context;
  return (task, perform) => {
    const isRun = task.kind === 'run';
    let status = isRun ? `${task.seedIndex + 1} of ${runs.length}` : 'recording the failure';
    let resultSoFar: RunResult | undefined;
    const progress = new RunProgress(
      () => performance.now(),
      (text) => terminal.progress(`${name}  ${status}  ${text}`),
    );
    const tracer = isRun && trace !== undefined ? beginTrace(trace, planned) : undefined;
    terminal.progress(`${name}  ${status}`);
    const completed = interrupts.withInterrupts(() =>
      perform({
        tracer,
        keepGoing,
        onProgress: (at) => {
          if (isRun && resultSoFar === undefined) onReached(at.virtualUs);
          progress.update(at);
        },
        onResult: (result, next) => {
          resultSoFar = result;
          onReached(0);
          const label = runLabel(runs[task.seedIndex]!);
          status = next === 'timeline' ? `${status}  ${result.verdict}, running again:` : `seed ${label} again`;
        },
      }),
    );
    let reply: SeedReply = completed ?? { kind: 'given-up' };
    // An interrupted repetition keeps the first result.
    if (reply.kind === 'given-up' && resultSoFar) reply = { kind: 'ran', result: resultSoFar, selfCheck: undefined };
    if (reply.kind === 'ran') trace?.end(reply.result);
    return reply;
  };
}

/** A traced command makes only one run. */
function beginTrace(trace: TraceFile, { prepared, regression, runs }: ScenarioRuns) {
  const run = runs[0]!;
  const { scenario, system, mutant } = scenarioOfRun(prepared, run);
  const schedule = regression?.failureFile.failure.schedule ?? scheduleOfSeed(run.seed);
  return trace.begin({ scenario, system, schedule, mutant, seed: run.seed });
}

/** Wraps the tasks of `tutti run`, which run in the main thread, to show the progress in a run. */

import { itemAt } from '../base/lists.ts';
import { RunProgress } from '../report/index.ts';
import { nameOfRun } from '../run/index.ts';
import type { TaskWrapper } from '../search/workers/seed-tasks.ts';
import type { RunPlan } from './run-plan.ts';
import type { Terminal } from './terminal.ts';

export function watchRuns({ regressions, scenarios, runCount }: RunPlan, terminal: Terminal): TaskWrapper {
  const names = [...regressions, ...scenarios.map(({ prepared }) => prepared.scenario)].map(({ name }) => name);
  let started = 0;
  return (task, perform) => {
    const name = itemAt(names, task.suite);
    const status = task.kind === 'run' ? `${++started} of ${runCount}` : `${nameOfRun(task)} again`;
    const progress = new RunProgress(
      () => performance.now(),
      (text) => terminal.progress(`${name}  ${status}  ${text}`),
    );
    terminal.progress(`${name}  ${status}`);
    return perform({ onProgress: (reached) => progress.update(reached) });
  };
}

/** `--history`: executes a run again, and writes its messages and faults as a log for `tutti check`. */

import { writeAtomically } from '../base/files/write.ts';
import type { HistoryEvent } from '../checker/index.ts';
import { nodeNamerOf, type RunOptions, runCase } from '../run/index.ts';
import { exportHistory } from '../run/logs/export.ts';
import type { Terminal } from './terminal.ts';

export function historyLines(options: RunOptions): Iterable<string> {
  const events: HistoryEvent[] = [];
  const onHistoryEvent = (event: HistoryEvent) => {
    // A run restarts if the real machine was overloaded or suspended. Drop the events of the earlier attempt.
    events.length = event.seq;
    events.push(event);
  };
  const { details } = runCase({ ...options, onHistoryEvent });
  return exportHistory({
    events,
    claims: details.claims,
    isFinished: details.isFinished,
    nameOf: nodeNamerOf(details),
  });
}

export function writeHistory(options: RunOptions, file: string, terminal: Terminal): void {
  terminal.progress(`${file}  exporting`);
  writeAtomically(file, historyLines(options));
  terminal.log(`wrote ${file}`);
}

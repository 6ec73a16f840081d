/** `--history`: executes a run again, and writes its messages and faults as a log for `tutti check`. */

import { exportHistory } from '../checker/logs/export.ts';
import type { Execution } from '../run/execution.ts';
import { type RunOptions, runWithDetails } from '../run/index.ts';
import { InputError } from '../scenario/errors.ts';
import { writeAtomically } from '../scenario/files/write.ts';
import type { Terminal } from './terminal.ts';

/** @throws InputError if the run is too large to record each delivery. */
export function historyLines({ checker, scenario, phases, simulator, budget }: Execution): Iterable<string> {
  const history = checker.messages;
  if (history === undefined) {
    throw InputError.of('--history', 'this run has too many clients to keep each delivery', 'lower topology.clients');
  }
  // Marks the messages that a client need not get, such as those from before it joined.
  history.exemptUnrequiredDeliveries();
  const { findings } = history.checker.verdict(phases.isFinished);
  // Damage beyond the fault budget may keep messages in flight forever.
  const isBlockedByDamage = findings.some((finding) => finding.at === undefined && budget.excuses(finding));
  return exportHistory({
    events: history.events,
    scenario,
    isFinished: phases.isFinished && !isBlockedByDamage,
    nameOf: (node) => simulator.node(node).name,
  });
}

export function writeHistory(options: RunOptions, file: string, terminal: Terminal): void {
  terminal.progress(`${file}  exporting`);
  writeAtomically(file, historyLines(runWithDetails(options, {}).execution));
  terminal.log(`wrote ${file}`);
}

/**
 * A program that uses `tutti/user` wrongly is a mistake in the test, and says nothing about the service. So it is an
 * error in the scenario, and no finding.
 */
import type { Execution } from './execution.ts';
import { SetupError } from './layout.ts';
import type { RunResult } from './result.ts';

/** @throws SetupError if the first contract violation is such a misuse. A later one may follow from a crash. */
export function rejectProgramMisuse({ violations, faults, seed }: RunResult, { simulator, scenario }: Execution): void {
  const violation = violations.find(({ property }) => property === 'contract');
  const node = violation?.clause === 'misused' ? simulator.nodes[violation.nodes[0] ?? 0] : undefined;
  const program = node?.spec.program;
  if (violation === undefined || node === undefined || program === undefined) return;
  const { senders } = scenario.workload;
  const isListed = typeof senders !== 'string' && senders.some((client) => `c${client}` === node.name);
  const isWrongSender = isListed && !program.handledRequests.has('broadcast');
  const who = node.name === program.name ? node.name : `${node.name} (program ${program.name})`;
  // Other seeds may not show a misuse that needs faults.
  const when = faults.size === 0 ? '' : `with seed ${seed}, `;
  throw new SetupError(
    `${when}${violation.description.replace(node.name, who)}`,
    isWrongSender ? ['workload', 'senders'] : ['programs', program.name],
  );
}

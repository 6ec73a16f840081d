/**
 * A client program gets tutti's requests and reports its deliveries through the module `tutti/user`. A misuse of that
 * module is a mistake in the test, and says nothing about the service. So it is reported as an error in the
 * scenario. After a fault or another violation it stays a violation: it may follow from a bug in the service.
 */
import type { Execution } from './execution.ts';
import { SetupError } from './layout.ts';
import type { RunResult } from './result.ts';

/** @throws SetupError if such a misuse comes before all faults and all other violations. */
export function rejectProgramMisuse({ violations }: RunResult, { simulator, scenario }: Execution): void {
  const violation = violations.find(({ property }) => property === 'contract');
  const node = violation?.check === 'misused' ? simulator.nodes[violation.nodes[0] ?? 0] : undefined;
  const program = node?.spec.program;
  if (violation === undefined || node === undefined || program === undefined) return;
  const followsViolation = violations.some(({ event }) => event < violation.event);
  if (followsViolation || simulator.counters.firstFaultEvent <= violation.event) return;
  const { senders } = scenario.workload;
  const isListed = typeof senders !== 'string' && senders.some((client) => `c${client}` === node.name);
  const isWrongSender = isListed && !program.handledRequests.has('broadcast');
  const who = node.name === program.name ? node.name : `${node.name} (program ${program.name})`;
  throw new SetupError(
    violation.description.replace(node.name, who),
    isWrongSender ? ['workload', 'senders'] : ['programs', program.name],
  );
}

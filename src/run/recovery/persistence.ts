/**
 * Gives the message checker the evidence of persistence at the end of a run: the final reads by members,
 * and messages on disks.
 */
import type { RunHistory } from '../../checker/index.ts';
import type { ReadBack, Simulator } from '../../simulator/index.ts';
import type { Requests } from '../workload/requests.ts';

interface EndedRun {
  readonly simulator: Simulator;
  readonly readBack: ReadBack;
  readonly requests: Requests;
  readonly messages: RunHistory;
}

export function recordPersistence(run: EndedRun): void {
  const { simulator, messages } = run;
  // The audit has chosen among the reads of new readers.
  const newReaders = simulator.standbyNodes.map(({ id }) => id);
  for (const read of messages.finalReads.values()) if (!newReaders.includes(read.node)) messages.add(read);
  if (messages.pendingFinding() !== undefined || messages.checker.hasWriteOffs) recordStored(run);
}

function recordStored({ simulator, readBack: { searchFiles }, requests, messages }: EndedRun): void {
  if (searchFiles === undefined) return;
  const sent = requests.performed.flatMap(({ operation }) =>
    operation.kind === 'broadcast' ? [operation.message] : [],
  );
  for (const { id: node, spec, disk, retired } of simulator.participants) {
    // A message that only a lost server has is lost.
    if (spec.role === 'client' || retired) continue;
    for (const { id } of searchFiles(disk.durable().values(), sent))
      messages.add({ type: 'stored', node, message: id });
  }
}

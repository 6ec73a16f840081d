/** Gives the message checker the evidence of persistence at the end of a run: the final reads by members. */
import type { RunHistory } from '../../checker/index.ts';
import type { Simulator } from '../../simulator/index.ts';

export function recordPersistence(simulator: Simulator, history: RunHistory): void {
  // The audit has chosen among the reads of new readers.
  const newReaders = simulator.standbyNodes.map(({ id }) => id);
  for (const read of history.finalReads.values()) if (!newReaders.includes(read.node)) history.add(read);
}

/** Gives the message checker the evidence of persistence at the end of a run: the final reads by members. */
import type { RunHistory } from '../../checker/index.ts';
import type { Simulator } from '../../simulator/index.ts';

export function recordPersistence(simulator: Simulator, history: RunHistory): void {
  // The final reads have chosen among the reads of fresh clients.
  const freshClients = simulator.standbyNodes.map(({ id }) => id);
  for (const read of history.finalReads.values()) if (!freshClients.includes(read.node)) history.add(read);
}

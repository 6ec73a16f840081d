/** Passes the final reads of room members to the message checker, as evidence of persistence. */
import type { RunHistory } from '../../checker/index.ts';
import type { Simulator } from '../../simulator/index.ts';

export function recordPersistence(simulator: Simulator, history: RunHistory): void {
  // Skip the clients that were started only to read the history. `FinalReadsPhase` has already reported their valid
  // reads.
  const freshClients = simulator.standbyNodes.map(({ id }) => id);
  for (const read of history.finalReads.values()) if (!freshClients.includes(read.node)) history.add(read);
}

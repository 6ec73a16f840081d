/** The memory that runs may use. */

import { totalmem } from 'node:os';

/** Three quarters of the machine's memory, or of the limit set for this process. */
export function availableHeapMb(): number {
  // Without a limit, Node returns 0 or more than the machine has.
  const limitBytes = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return Math.floor((Math.min(totalmem(), limitBytes) * 0.75) / 2 ** 20);
}

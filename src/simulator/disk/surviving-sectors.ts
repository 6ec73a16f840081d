/** Decides which unsynced sectors of a file survive a power loss. */

import { type DiskDecision, diskDecision, type OperationId } from '../random/index.ts';
import type { PowerLoss } from './context.ts';

export interface CachedWrite {
  readonly nth: number;
  readonly operationId: OperationId;
  readonly firstSector: number;
}

/** A file system that guarantees more than fsync(2) leaves fewer choices to a power loss. */
export interface Constraints {
  /** The size of the file afterwards. */
  readonly size: number;
  /** Undefined if the sector may be kept or lost. `nth` is its last write. */
  isKept(sector: number, nth: number): boolean | undefined;
}

function sectorDecision(sector: number, write: CachedWrite, what: 'kept' | 'torn'): DiskDecision {
  return diskDecision(write.operationId, what, sector - write.firstSector + 1);
}

/**
 * The unsynced sectors that survive. `torn` lists those with only one surviving half: the first (1) or the second (2).
 */
export function survivingSectors(
  unsynced: readonly (readonly [number, CachedWrite])[],
  sectorBytes: number,
  loss: PowerLoss,
  constraints?: Constraints,
): { readonly kept: number[]; readonly torn: ReadonlyMap<number, 1 | 2> } {
  const kept: number[] = [];
  const torn = new Map<number, 1 | 2>();
  const keptWrites = new Set<CachedWrite>();
  const lostWrites = new Set<CachedWrite>();
  for (const [sector, write] of unsynced) {
    const isKept = constraints?.isKept(sector, write.nth);
    const half = isKept === undefined && sectorBytes > 1 ? loss.tornHalf(sectorDecision(sector, write, 'torn')) : 0;
    if (half !== 0) {
      kept.push(sector);
      torn.set(sector, half);
      keptWrites.add(write);
      lostWrites.add(write);
      loss.count('torn-sector');
    } else if (isKept ?? loss.isKept(sectorDecision(sector, write, 'kept'))) {
      kept.push(sector);
      keptWrites.add(write);
      loss.count('kept-sector');
    } else {
      lostWrites.add(write);
      loss.count('lost-sector');
    }
  }
  for (const write of keptWrites) if (lostWrites.has(write)) loss.count('torn-write');
  return { kept, torn };
}

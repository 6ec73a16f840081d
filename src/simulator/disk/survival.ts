/** The power losses whose outcome is fixed. Each is one of the outcomes that a random power loss can have. */
import { type DiskDecision, diskDecision, idOf } from '../random/index.ts';
import { blockBytes } from './blocks.ts';
import type { UnsyncedLoss } from './context.ts';
import type { Volume } from './volume.ts';

/** Returns whether a change survives, or undefined if each change is decided at random. */
export function fixedSurvivalOf(
  loss: UnsyncedLoss,
  volume: Volume,
  sectorBytes: number,
): ((decision: DiskDecision) => boolean) | undefined {
  switch (loss) {
    case 'some':
      return undefined;
    case 'all':
      return () => false;
    case 'data':
      return ({ what, operation }) => what === 'name kept' || operation === 'truncate';
    case 'tail':
      return survivalOfFirstBlocks(volume, sectorBytes);
  }
}

/** Keeps everything except the sectors of each file's last write that lie after its first block. */
function survivalOfFirstBlocks(volume: Volume, sectorBytes: number) {
  const keptSectorsByWrite = new Map<string, number>();
  for (const { lastWrite } of volume.cached().values()) {
    if (lastWrite === undefined) continue;
    const bytesInBlock = blockBytes - ((lastWrite.firstSector * sectorBytes) % blockBytes);
    keptSectorsByWrite.set(idOf(diskDecision(lastWrite.operationId, 'kept')), Math.ceil(bytesInBlock / sectorBytes));
  }
  return (decision: DiskDecision) => {
    const keptSectors = keptSectorsByWrite.get(idOf(diskDecision(decision, 'kept')));
    return keptSectors === undefined || typeof decision.sector !== 'number' || decision.sector <= keptSectors;
  };
}

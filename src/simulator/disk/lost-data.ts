/** Compares the files of a disk before and after a power loss, for the trace, and notes which of them are missed. */
import type { LostData } from '../engine/trace.ts';
import type { FileContent } from './file-content.ts';
import { SparseBytes } from './sparse-bytes.ts';

/** Call this before the power loss, and the returned function after it. */
export function watchLosses(
  volume: { cached(): ReadonlyMap<string, FileContent> },
  sectorBytes: number,
): () => readonly LostData[] {
  const files = Array.from(volume.cached(), ([file, content]) => ({ file, content, before: content.copyOfCache() }));
  return () => {
    const surviving = volume.cached();
    return files.flatMap(({ file, content, before }) => {
      const after = surviving.get(file)?.copyOfCache() ?? SparseBytes.of(sectorBytes, new Uint8Array(0));
      const ranges = changedRanges(before, after, sectorBytes);
      return ranges.length === 0 ? [] : { file, isNameLost: surviving.get(file) !== content, ranges };
    });
  };
}

/** The files that a power loss has damaged, until a process looks for them. Only a traced run has any. */
export class DamagedFiles {
  readonly #losses = new Set<LostData>();

  get isEmpty(): boolean {
    return this.#losses.size === 0;
  }

  add(loss: LostData): void {
    this.#losses.add(loss);
  }

  lookFor(isWanted: (file: string) => boolean): void {
    for (const loss of this.#losses) {
      if (!isWanted(loss.file)) continue;
      loss.isLookedFor = true;
      this.#losses.delete(loss);
    }
  }
}

/** Each range has an intact sector on both sides, so that it contains a message id that crosses its edge. */
function changedRanges(before: SparseBytes, after: SparseBytes, sectorBytes: number): LostData['ranges'] {
  const isChanged = (sector: number) =>
    !before.sectors.shares(after.sectors, sector) && Buffer.compare(before.sector(sector), after.sector(sector)) !== 0;
  const changed = [...before.sectors.keys()].filter(isChanged);
  const ranges: { from: number; to: number }[] = [];
  for (const sector of changed.sort((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last !== undefined && sector <= last.to) last.to = sector + 2;
    else ranges.push({ from: Math.max(0, sector - 1), to: sector + 2 });
  }
  return ranges.map(({ from, to }) => {
    const read = (bytes: SparseBytes) => bytes.read(from * sectorBytes, (to - from) * sectorBytes);
    return { offset: from * sectorBytes, before: read(before), after: read(after) };
  });
}

/**
 * The order in which ext4 with default options makes changes durable. The disk holds only what fsync(2) guarantees;
 * these rules narrow down what a power loss may do with the rest. README.md has the rules and their sources.
 */

import { defined } from '../../../base/assert.ts';
import { blockBytes } from '../../../simulator/disk/blocks.ts';
import type { PowerLoss } from '../../../simulator/disk/context.ts';
import type { FileContent, SyncSnapshot } from '../../../simulator/disk/file-content.ts';
import { keptPrefix } from '../../../simulator/disk/journal.ts';
import type { Constraints } from '../../../simulator/disk/surviving-sectors.ts';
import type { Device } from '../../../simulator/disk/volume.ts';
import { type DiskDecision, diskDecision, idOf, type OperationId } from '../../../simulator/random/index.ts';
import type { EntryEdit, Inode } from './inode.ts';

/** commit=5 */
const commitIntervalUs = 5_000_000;

/** A change in the running transaction. */
interface Change {
  readonly sequence: number;
  /** Whether the change survives. A change without a decision survives if all earlier ones do. */
  readonly decision: DiskDecision | undefined;
  readonly commit: (() => void) | undefined;
}

interface Append {
  readonly sequence: number;
  readonly nth: number;
  readonly operationId: OperationId;
  readonly offset: number;
  /** The size of the file before and after the write. */
  readonly oldSize: number;
  readonly size: number;
}

/** Sequence numbers count the changes of the journal, and `nth` those of one file. */
class InodeState {
  /** The last change that fsync(2) must commit (i_sync_tid). */
  syncSequence = 0;
  /** The last change that fdatasync(2) must commit (i_datasync_tid). */
  dataSyncSequence = 0;
  /** The last write that auto_da_alloc has not flushed. */
  unflushedWrite: OperationId | undefined;
  flushesAtClose = false;
  truncationNth = 0;
  readonly committed = {
    nth: 0,
    truncationNth: 0,
    flush: undefined as SyncSnapshot | undefined,
    appends: [] as Append[],
  };
}

/** The outcome of a power loss for the journal. */
export interface JournalRecovery {
  /** Keeps the names and truncations up to the end of the journal. */
  readonly loss: PowerLoss;
  /** Replays the journal for one file, and decides its size. */
  recover(content: FileContent): Constraints;
}

export class Ext4Journal {
  readonly #device: Device;
  #states = new WeakMap<FileContent, InodeState>();
  #running: Change[] = [];
  #lastSequence = 0;
  #committedSequence = 0;

  constructor(device: Device) {
    this.#device = device;
  }

  /** Call this before the edits take effect. */
  addEdits(operationId: OperationId, edits: readonly EntryEdit[]): void {
    if (defined(edits[0], 'the first edit').directory.isOnTmpfs) return;
    const target = edits[1];
    // Replace via rename.
    if (target?.directory.entries.get(target.name) !== undefined)
      this.#flush(defined(target.node, 'the renamed file').content);
    const sequence = this.#add(diskDecision(operationId, 'name kept'));
    for (const { directory, name, node } of edits) {
      for (const each of [directory.entries.get(name), node])
        this.#touch(each?.content, sequence, each?.metadata.nlink === 0);
    }
  }

  /** Call this after the write. */
  addWrite(file: Inode, operationId: OperationId, offset: number, oldSize: number): void {
    if (file.isOnTmpfs) return;
    const content = defined(file.content, 'the content of a changed file');
    const { lastChange: nth, size } = content;
    const state = this.#stateOf(content);
    const sequence = this.#add(undefined, () => {
      state.committed.nth = nth;
      if (size > oldSize) state.committed.appends.push({ sequence, nth, operationId, offset, oldSize, size });
    });
    this.#touch(file.content, sequence, size > oldSize);
    state.unflushedWrite = operationId;
  }

  /** Call this after the truncation. */
  addTruncation(file: Inode, operationId: OperationId, oldSize: number): void {
    if (file.isOnTmpfs) return;
    const content = defined(file.content, 'the content of a changed file');
    const { lastChange: nth, size } = content;
    const state = this.#stateOf(content);
    state.flushesAtClose ||= size === 0;
    if (size === oldSize) return;
    state.truncationNth = nth;
    const commit = () => Object.assign(state.committed, { nth, truncationNth: nth, appends: [] });
    this.#touch(file.content, this.#add(diskDecision(operationId, 'kept'), commit), true);
  }

  addAttributeChange(node: Inode): void {
    if (!node.isOnTmpfs) this.#touch(node.content, this.#add(undefined), false);
  }

  /** Replace via truncate. */
  close({ content }: Inode): void {
    const state = content && this.#states.get(content);
    if (!state?.flushesAtClose) return;
    state.flushesAtClose = false;
    this.#flush(content);
  }

  /**
   * Call this when a sync begins. Call the returned function once the snapshot is durable.
   * The sync commits the whole transaction, but only if the inode has a change in it.
   */
  beginSync(content: FileContent, snapshot: SyncSnapshot, isDataOnly: boolean): () => void {
    const state = this.#states.get(content);
    if (state === undefined) return () => undefined;
    const hasChanged = (isDataOnly ? state.dataSyncSequence : state.syncSequence) > this.#committedSequence;
    const sequence = hasChanged || needsBlocks(content, state, snapshot) ? this.#lastSequence : 0;
    return () => {
      this.commit(sequence);
      state.committed.appends = state.committed.appends.filter(({ nth }) => nth > snapshot.nth);
    };
  }

  /** The sync of any directory commits the whole transaction. */
  beginDirectorySync(): () => void {
    const sequence = this.#lastSequence;
    return () => this.commit(sequence);
  }

  commit(lastSequence = this.#lastSequence): void {
    if (lastSequence <= this.#committedSequence) return;
    for (const { commit } of this.#running.splice(0, lastSequence - this.#committedSequence)) commit?.();
    this.#committedSequence = lastSequence;
    if (this.#running.length > 0) this.#startTimer();
  }

  /** Chooses where the journal ends: the running transaction survives up to some point, in order. */
  losePower(loss: PowerLoss): JournalRecovery {
    const choices = this.#running.filter(({ decision }) => decision !== undefined);
    const decisions = choices.map(({ decision }) => defined(decision, 'the decision of a choice'));
    const kept = keptPrefix(decisions, loss);
    const lost = new Set(decisions.slice(kept).map(idOf));
    const states = this.#states;
    const committedSequence = this.#committedSequence;
    this.commit((choices[kept]?.sequence ?? this.#lastSequence + 1) - 1);
    // The last sector of an append also stands for the size, so its decision may be needed twice.
    const sectors = new Map<string, boolean>();
    const isKept = (decision: DiskDecision) =>
      decision.sector === undefined
        ? !lost.has(idOf(decision))
        : sectors.getOrInsertComputed(idOf(decision), () => loss.isKept(decision));
    const ending = { loss: { ...loss, isKept }, committedSequence, hasLostChanges: lost.size > 0 };
    return {
      loss: ending.loss,
      recover: (content) => recover(content, states.get(content) ?? new InodeState(), ending, this.#device.sectorBytes),
    };
  }

  /** Call this after each power loss. */
  clear(): void {
    this.#states = new WeakMap();
    this.#running = [];
    this.#committedSequence = this.#lastSequence;
  }

  /** auto_da_alloc: the data of the file reaches the disk before all later changes of the journal. */
  #flush(content: FileContent | undefined): void {
    const state = content && this.#states.get(content);
    if (content === undefined || state?.unflushedWrite === undefined) return;
    const flush = content.snapshot();
    if (!needsBlocks(content, state, flush)) return;
    const commit = () => Object.assign(state.committed, { flush, appends: [] });
    state.syncSequence = state.dataSyncSequence = this.#add(diskDecision(state.unflushedWrite, 'kept'), commit);
    state.unflushedWrite = undefined;
  }

  #add(decision: Change['decision'], commit?: Change['commit']): number {
    this.#running.push({ sequence: ++this.#lastSequence, decision, commit });
    if (this.#running.length === 1) this.#startTimer();
    return this.#lastSequence;
  }

  #startTimer(): void {
    const first = this.#running[0];
    this.#device.operations.inBackground(commitIntervalUs, () => {
      if (this.#running[0] === first) this.commit();
    });
  }

  #touch(content: FileContent | undefined, sequence: number, affectsData: boolean): void {
    if (content === undefined) return;
    const state = this.#stateOf(content);
    state.syncSequence = sequence;
    if (affectsData) state.dataSyncSequence = sequence;
  }

  #stateOf(content: FileContent): InodeState {
    return this.#states.getOrInsertComputed(content, () => new InodeState());
  }
}

function hasBlockAt(content: FileContent, offset: number): boolean {
  return content.hasDurableSector(offset - (offset % blockBytes), blockBytes);
}

/** Delayed allocation: a write gets its blocks only when its data goes to the disk. */
function needsBlocks(content: FileContent, { truncationNth }: InodeState, { sectors }: SyncSnapshot): boolean {
  const wasTruncated = !content.isDurable(truncationNth);
  return sectors.some(({ sector, bytes }) => wasTruncated || !hasBlockAt(content, sector * bytes.length));
}

interface Ending {
  readonly loss: PowerLoss;
  /** The last change that was committed before the power loss. */
  readonly committedSequence: number;
  readonly hasLostChanges: boolean;
}

function recover(content: FileContent, state: InodeState, ending: Ending, sectorBytes: number): Constraints {
  const { committed } = state;
  if (committed.flush !== undefined) content.makeDurable(committed.flush);
  content.commitTruncations(committed.truncationNth);
  const { durableSize } = content;
  const appends = committed.appends.filter(({ nth }) => !content.isDurable(nth));
  // Within the last allocated block, a commit records the new size without waiting for the data.
  const blockEnd = hasBlockAt(content, durableSize) ? Math.ceil(durableSize / blockBytes) * blockBytes : durableSize;
  const lastCommitted = appends.findLast(({ sequence }) => sequence <= ending.committedSequence);
  const leastSize = Math.min(lastCommitted?.size ?? durableSize, blockEnd);
  // A truncation that is lost has dropped the appended pages all the same.
  const sizes = (state.truncationNth > committed.nth ? [] : appends)
    .flatMap((append) => sizesDuring(append, sectorBytes))
    .filter(({ size }) => size > leastSize);
  const decisions = sizes.map(({ decision }) => decision);
  const size = sizes[keptPrefix(decisions, ending.loss) - 1]?.size ?? leastSize;
  if (size < content.size && size % sectorBytes !== 0) ending.loss.count('lost-sector');
  const isKept = (sector: number, nth: number) => {
    const offset = sector * sectorBytes;
    if (offset >= size) return false;
    if (size > leastSize && offset + sectorBytes > durableSize) return true;
    // A write into a hole needs a block from the journal. An overwrite does not.
    return ending.hasLostChanges && nth > committed.nth && !hasBlockAt(content, offset) ? false : undefined;
  };
  return { size, isKept };
}

/** Write-back may stop at the end of each block, and at the end of the write. */
function sizesDuring({ operationId, offset, oldSize, size: end }: Append, sectorBytes: number) {
  const sizes: { readonly size: number; readonly decision: DiskDecision }[] = [];
  const from = Math.max(offset, oldSize);
  for (let start = from - (from % blockBytes); start < end; start += blockBytes) {
    const size = Math.min(start + blockBytes, end);
    const lastSector = Math.ceil(size / sectorBytes) - Math.floor(offset / sectorBytes);
    sizes.push({ size, decision: diskDecision(operationId, 'kept', lastSector) });
  }
  return sizes;
}

/**
 * The changes of directory entries that are not durable yet. Each is atomic. A sync of a directory commits the changes
 * of that directory and those that they depend on, and no others: fsync(2) guarantees no more. A power loss keeps the
 * remaining changes up to some point, in order, like the journals of ext4 and XFS.
 */
import type { PowerLoss } from '../../../simulator/disk/context.ts';
import { type DiskDecision, diskDecision, type OperationId } from '../../../simulator/random/index.ts';
import { applyEdit, type EntryEdit, type Inode } from './inode.ts';

interface Transaction {
  readonly sequence: number;
  /** Names the disk operation that made the change. */
  readonly operationId: OperationId;
  readonly edits: readonly EntryEdit[];
  /** The directories that are edited, created, moved or removed. */
  readonly directories: readonly Inode[];
  /** A directory gets another parent. Without all earlier changes, that could make a cycle. */
  readonly isBarrier: boolean;
}

export class Journal {
  #open: Transaction[] = [];
  #lastSequence = 0;

  /** The sequence number of the newest change. */
  get lastSequence(): number {
    return this.#lastSequence;
  }

  /** The decisions that a power loss would make now: whether each changed name is kept. */
  get powerLossDecisions(): readonly DiskDecision[] {
    return this.#open.map(({ operationId }) => diskDecision(operationId, 'name kept'));
  }

  /** Call this before the edits take effect in the cache. */
  add(operationId: OperationId, edits: readonly EntryEdit[]): void {
    const directories = edits
      .flatMap(({ directory, name, node }) => [directory, directory.entries.get(name), node])
      .filter((node): node is Inode => node?.kind === 'directory');
    const isBarrier = edits.some(
      ({ directory, node }) => node?.kind === 'directory' && directory !== edits[0]?.directory,
    );
    this.#open.push({ sequence: ++this.#lastSequence, operationId, edits, directories, isBarrier });
  }

  /** Commits the changes up to `sequence`: those of one directory, or all. */
  commit(sequence: number, directory?: Inode): void {
    const needed = new Set([directory]);
    const chosen = new Set<Transaction>();
    let needsAll = directory === undefined;
    for (const transaction of this.#open.toReversed()) {
      if (transaction.sequence > sequence || !(needsAll || transaction.directories.some((each) => needed.has(each))))
        continue;
      chosen.add(transaction);
      for (const each of transaction.directories) needed.add(each);
      needsAll ||= transaction.isBarrier;
    }
    for (const edit of [...chosen].reverse().flatMap(({ edits }) => edits)) applyEdit(edit, 'durableEntries');
    this.#open = this.#open.filter((transaction) => !chosen.has(transaction));
  }

  /**
   * Chooses how many changes survive. One random decision for each change in turn would nearly always keep only a few,
   * so the choice is a bisection.
   */
  losePower(loss: PowerLoss): void {
    const decisions = this.powerLossDecisions;
    let kept = 0;
    for (let firstLost = decisions.length; kept < firstLost; ) {
      const middle = (kept + firstLost) >> 1;
      if (loss.isKept(decisions[middle]!)) kept = middle + 1;
      else firstLost = middle;
    }
    for (const _ of this.#open.splice(kept)) loss.count('lost-directory-entry');
    this.commit(this.#lastSequence);
  }
}

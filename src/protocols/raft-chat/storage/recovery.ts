/**
 * Crash recovery. At boot a replica reads term, vote, snapshot and log, removes a torn write at the log's end, and
 * makes the rest durable. It writes the last batch again, because the previous process may have failed to sync it.
 * Without a valid term and vote, or without its files, a replica never takes part again: it might vote twice.
 *
 * Damage (corruption before the log's end) is repaired from other replicas (Alagappan et al. 2018, Protocol-Aware
 * Recovery). The replica keeps the entries before the damage and remembers `damagedThrough`, the end of its log before
 * the loss. Until its log is repaired up to there, it does not campaign, and it votes as if its log still ended there.
 * So it never elects a leader that lacks an entry it has acknowledged, which is what the proof in Raft, section 5.4.3
 * needs of a voter.
 *
 * The damaged entries may never have been committed, and may exist nowhere else. With two voters, the undamaged one
 * could then never be elected. So a damaged replica also votes for a candidate that provably has every committed entry.
 * The proof is the candidate's votes so far, its own included: if those voters intersect every majority, one of them
 * has each committed entry, and found the candidate's log at least as up to date as its own.
 */

import { defined } from '../../../base/assert.ts';
import { initialChecksum } from './batch.ts';
import {
  type DiskOptions,
  readWholeFile,
  removeFiles,
  segmentFile,
  segmentNumber,
  snapshotFile,
  snapshotIndex,
  unlessFailed,
} from './files.ts';
import { type FoundHardState, HardState, hardStateFile, hardStateFiles, newestHardState } from './hard-state.ts';
import { Log, type LogOptions } from './log.ts';
import { LogReader } from './log-reader.ts';
import {
  noSnapshot,
  readSnapshot,
  type Snapshot,
  type StoredEntry,
  type StoredSnapshot,
  storedSnapshotOf,
} from './snapshot.ts';

/** The files of a new replica. */
export function initialFiles(): ReadonlyMap<string, Uint8Array> {
  const [first, second] = hardStateFiles;
  const termAndVote = { term: 0, vote: 0 };
  return new Map([
    [first, hardStateFile(termAndVote)],
    [second, hardStateFile(termAndVote)],
    [segmentFile(1), new Uint8Array(0)],
  ]);
}

export type StorageRecoveryOptions = DiskOptions & Pick<LogOptions, 'segmentBytes' | 'cache' | 'voters'>;

export interface RecoveredReplica {
  readonly hardState: HardState;
  readonly log: Log;
  /** The serialized state machine from the snapshot, if there is one. */
  readonly stateBytes: Uint8Array | undefined;
  readonly wasTorn: boolean;
}

/** Calls `done` when everything is durable; never if the disk fails. */
export function recover(options: StorageRecoveryOptions, done: (recovered: RecoveredReplica) => void): void {
  new Recovery(options, done).begin();
}

/** The steps of recovery, in order. */
class Recovery {
  readonly #options: StorageRecoveryOptions;
  readonly #onRecovered: (recovered: RecoveredReplica) => void;
  #files: readonly string[] = [];
  #snapshot: Snapshot | undefined;

  constructor(options: StorageRecoveryOptions, done: (recovered: RecoveredReplica) => void) {
    this.#options = options;
    this.#onRecovered = done;
  }

  /** The previous process may not have synced the directory. */
  begin(): void {
    const { disk } = this.#options;
    const listed = unlessFailed(this.#options, (files: readonly string[]) => {
      this.#files = files;
      this.#readHardState();
    });
    disk.syncDirectory(unlessFailed(this.#options, () => disk.list(listed)));
  }

  #readHardState(): void {
    this.#readAll(hardStateFiles, (files) => {
      const termAndVote = newestHardState(files);
      if (termAndVote === undefined) this.#options.onFailure();
      else this.#readSnapshot(termAndVote);
    });
  }

  /** Reads the newest valid snapshot. Removes the others, and unfinished ones. */
  #readSnapshot(termAndVote: FoundHardState): void {
    const snapshots = fileNumbers(this.#files, snapshotIndex).reverse().map(snapshotFile);
    const obsolete = this.#files.filter((file) => file.endsWith('.partial'));
    const readNext = (): void => {
      const file = snapshots.shift();
      if (file === undefined || this.#snapshot !== undefined) {
        if (file !== undefined) obsolete.push(file, ...snapshots);
        removeFiles(this.#options, obsolete, () => this.#readSegments(termAndVote));
        return;
      }
      readWholeFile(this.#options, file, (bytes) => {
        this.#snapshot = readSnapshot(bytes);
        if (this.#snapshot === undefined) obsolete.push(file);
        readNext();
      });
    };
    readNext();
  }

  #readSegments(termAndVote: FoundHardState): void {
    const numbers = fileNumbers(this.#files, segmentNumber);
    const segments = new Map(numbers.map((number) => [number, segmentFile(number)]));
    const snapshot = this.#snapshot === undefined ? noSnapshot : storedSnapshotOf(this.#snapshot);
    const logReader = new LogReader<StoredEntry>({
      base: snapshot.base,
      isTornTail: this.#options.rules.isTornTail,
      add: (entry, segment, from) => {
        const range = { file: defined(segments.get(segment), 'the segment'), from, sizeBytes: entry.frame.length };
        return { term: entry.term, entry, range };
      },
    });
    this.#readAll([...segments.values()], (files) => {
      for (const [nth, bytes] of files.entries()) logReader.read(defined(numbers[nth], 'the segment number'), bytes);
      const last = files.at(-1);
      if (last === undefined || logReader.isEndUnknown) this.#options.onFailure();
      else this.#truncateTornTail(logReader, last, () => this.#finish(logReader, snapshot, termAndVote, last.length));
    });
  }

  /** Removes a torn write from the last segment and writes the last batch again. */
  #truncateTornTail({ segment, end, last, isTorn }: LogReader<StoredEntry>, bytes: Uint8Array, then: () => void): void {
    const { disk } = this.#options;
    const file = segmentFile(segment);
    const rewritten = unlessFailed(this.#options, () => disk.sync(file, unlessFailed(this.#options, then)));
    const truncated = unlessFailed(this.#options, () => {
      const { from, to } = last?.segment === segment ? last : { from: 0, to: 0 };
      disk.write(file, from, bytes.subarray(from, to), rewritten);
    });
    const next = this.#options.rules.nextBatchOffset(end, bytes.length);
    if (isTorn && next < bytes.length) disk.truncate(file, next, truncated);
    else truncated(undefined, undefined);
  }

  #finish(
    logReader: LogReader<StoredEntry>,
    snapshot: StoredSnapshot,
    termAndVote: FoundHardState,
    sizeBytes: number,
  ): void {
    const { items: entries, segment, last, damagedThrough, maxIndexBySegment, isTorn: wasTorn } = logReader;
    const end = this.#options.rules.nextBatchOffset(logReader.end, sizeBytes);
    const tail = { segment, end, checksum: last?.checksum ?? initialChecksum };
    const log = new Log({ snapshot, entries, damagedThrough, tail, maxIndexBySegment, ...this.#options });
    const hardState = new HardState(this.#options, termAndVote);
    hardState.whenDurable(() => this.#onRecovered({ hardState, log, stateBytes: this.#snapshot?.stateBytes, wasTorn }));
  }

  #readAll(files: readonly string[], then: (bytes: readonly Uint8Array[]) => void): void {
    const read: Uint8Array[] = [];
    const readNext = (): void => {
      const file = files[read.length];
      if (file === undefined) then(read);
      else {
        readWholeFile(this.#options, file, (bytes) => {
          read.push(bytes);
          readNext();
        });
      }
    };
    readNext();
  }
}

/** Ascending. */
function fileNumbers(files: readonly string[], numberOf: (file: string) => number | undefined): number[] {
  return files
    .map(numberOf)
    .filter((number) => number !== undefined)
    .sort((a, b) => a - b);
}

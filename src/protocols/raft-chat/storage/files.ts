/**
 * How a replica accesses its disk, and how it names its files. After the first failed operation it does nothing more
 * until a restart.
 */
import type { Disk, DiskError } from '../../../contract/index.ts';
import type { Rules } from '../state/rules.ts';

export interface DiskOptions {
  readonly disk: Disk;
  readonly rules: Rules;
  /** Called when an operation fails. The process then stops. */
  readonly onFailure: () => void;
  /** Whether the process has stopped. Later completions are ignored. */
  readonly isStopped: () => boolean;
}

/** A completion callback: calls `next` on success and `onFailure` on an error. */
export function unlessFailed<Value = undefined>(options: DiskOptions, next: (value: Value) => void) {
  const { rules, onFailure, isStopped } = options;
  return (error: DiskError | undefined, value: Value): void => {
    if (isStopped()) return;
    if (rules.continuesAfter(error)) next(value);
    else onFailure();
  };
}

/** For example `log-000001`. */
export function segmentFile(number: number): string {
  return `log-${`${number}`.padStart(6, '0')}`;
}

/** Undefined if the file is no segment. */
export function segmentNumber(file: string): number | undefined {
  const digits = /^log-([0-9]{6,15})$/.exec(file)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** The file of the snapshot whose last entry is `index`. */
export function snapshotFile(index: number): string {
  return `snapshot-${`${index}`.padStart(6, '0')}`;
}

/** Undefined if the file is no snapshot. */
export function snapshotIndex(file: string): number | undefined {
  const digits = /^snapshot-([0-9]{6,15})$/.exec(file)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Removes files and makes that durable. */
export function removeFiles(options: DiskOptions, files: readonly string[], then: () => void): void {
  const { disk } = options;
  let left = files.length;
  if (left === 0) then();
  for (const file of files) {
    disk.remove(
      file,
      unlessFailed(options, () => {
        if (--left === 0) disk.syncDirectory(unlessFailed(options, then));
      }),
    );
  }
}

export function readWholeFile(options: DiskOptions, file: string, then: (bytes: Uint8Array) => void): void {
  const { disk } = options;
  const read = unlessFailed(options, then);
  const onSize = unlessFailed(options, (size: number) => disk.read(file, 0, size, read));
  disk.size(file, onSize);
}

/** The location on disk of a frame: one log entry, with its length and checksum. */
export interface FileRange {
  readonly file: string;
  readonly from: number;
  readonly sizeBytes: number;
}

/** Two entries with a smaller gap between them are read in one operation. */
const maxGapBytes = 4_096;

interface MergedRange {
  readonly file: string;
  readonly from: number;
  to: number;
  /** The requested ranges in it, each with its index in the request. */
  readonly parts: { readonly nth: number; readonly from: number; readonly to: number }[];
}

/**
 * Reads the ranges, and coalesces nearby ones. Calls `then` with their unchecked bytes, or with undefined after a read
 * error.
 */
export function readRanges(
  disk: Disk,
  ranges: readonly FileRange[],
  then: (frames: readonly Uint8Array[] | undefined) => void,
): void {
  const mergedRanges = mergeRanges(ranges);
  const frames: Uint8Array[] = [];
  let left = mergedRanges.length;
  let hasFailed = false;
  for (const merged of mergedRanges) {
    disk.read(merged.file, merged.from, merged.to - merged.from, (error, bytes) => {
      if (error !== undefined) hasFailed = true;
      else {
        for (const { nth, from, to } of merged.parts) {
          frames[nth] = bytes.subarray(from - merged.from, to - merged.from);
        }
      }
      if (--left === 0) then(hasFailed ? undefined : frames);
    });
  }
}

function mergeRanges(ranges: readonly FileRange[]): readonly MergedRange[] {
  const mergedRanges: MergedRange[] = [];
  for (const [nth, { file, from, sizeBytes }] of ranges.entries()) {
    const last = mergedRanges.at(-1);
    const to = from + sizeBytes;
    if (last?.file === file && last.to <= from && from - last.to <= maxGapBytes) {
      last.to = to;
      last.parts.push({ nth, from, to });
    } else mergedRanges.push({ file, from, to, parts: [{ nth, from, to }] });
  }
  return mergedRanges;
}

/**
 * A node's disk: files by name behind a write-back cache. An operation takes effect in the cache when it completes, and
 * a sync makes it durable. A crash keeps the cache. A power loss keeps or loses unsynced changes; the default is to keep
 * all, so that a shrunk failure lists only the losses that matter.
 */

import type { CallbackDisk } from '../../contract/index.ts';
import { type LatencyDistribution, latencyDistribution } from '../engine/latency.ts';
import type { LostData } from '../engine/trace.ts';
import { type DiskDecision, uniformBelow } from '../random/index.ts';
import type { DiskContext, FileSystemModel, PowerLoss, UnsyncedLoss } from './context.ts';
import { FlatVolume } from './flat-volume.ts';
import { DamagedFiles, watchLosses } from './lost-data.ts';
import {
  DiskFaultInjector,
  type DiskFaults,
  DiskOperations,
  type DiskOwner,
  noFaults,
  type PlannedFailure,
} from './operations.ts';
import { type DiskCaller, ProcessDisk } from './process-disk.ts';
import { fixedSurvivalOf } from './survival.ts';
import type { Device, FileTreeNode, Volume } from './volume.ts';

export interface DiskModel {
  /** The latency of one write. A read takes half as long, a sync ten times as long, other operations the same. */
  readonly latency: LatencyDistribution;
  /** The unit that a power loss keeps or loses as a whole. */
  readonly sectorBytes: number;
  /** Random faults; default: none. */
  readonly faults?: DiskFaults;
}

/** The bytes that bit rot may corrupt. Files with the same masked name share one last batch. */
export interface RotTarget {
  readonly file: string;
  readonly excludesLastBatch: boolean;
}

/**
 * The disk of one node, across restarts.
 *
 * The ids of its decisions, here for a node `s2`. Values are 1 or 0 unless stated otherwise:
 *
 * - `write s2 log-# #17 latency`: how long the 17th write to a `log-#` file takes, in microseconds
 * - `write s2 log-# #17 order`: how many times its completion is requeued behind other events of the same microsecond
 * - `write s2 log-# #17 landed`: whether the write took effect when a crash came first
 * - `write s2 log-# #17 sector 2 kept`: whether the second of its sectors survives a power loss
 * - `truncate s2 log-# #3 kept`: whether the truncation survives
 * - `write s2 log-# #17 name kept`, also for `rename` and `remove`: whether the change of names survives
 * - `write s2 log-# #17 sector 2 torn`: 0, or which half of the sector alone survives (1, 2)
 * - `write s2 log-# #17 failure`, also for every other operation: 0, or the failure mode. A failed write has no effect
 *   (1) or its full effect (2); a failed sync keeps its sectors in the cache (1) or evicts them (2)
 * - `sync s2 log-# #5 lie`: whether it reports success and makes nothing durable
 */
export class SimDisk {
  readonly #node: DiskOwner;
  readonly #model: DiskModel;
  readonly #context: DiskContext;
  /** Created on first use: most clients never touch their disk. */
  #created: Device | undefined;
  #volume: Volume | undefined;
  #speedup = 1;
  #hasNoRandomFaults = false;
  /** Whether all data is permanently lost. */
  isWiped = false;

  /** `initial` is durable, and is reported to `context.durableChangeListener` at once. */
  constructor(options: {
    readonly node: DiskOwner;
    readonly model: DiskModel;
    readonly context: DiskContext;
    readonly initial?: ReadonlyMap<string, Uint8Array> | undefined;
  }) {
    this.#node = options.node;
    this.#model = options.model;
    this.#context = options.context;
    for (const [name, bytes] of options.initial ?? []) this.#flatVolume().install(name, bytes);
  }

  /** The disk API for one incarnation. */
  processDisk(incarnation: number, caller: DiskCaller): CallbackDisk {
    return new ProcessDisk(() => this.#flatVolume(), incarnation, caller);
  }

  /** The file system on this disk. `format` creates it at the first call, and again after a wipe. */
  mount<Mounted extends Volume>(format: (device: Device) => Mounted): Mounted {
    this.#volume ??= format(this.#device());
    return this.#volume as Mounted;
  }

  /** The process ends. Each operation in flight may or may not take effect, and no callback runs. */
  crash(): void {
    this.#created?.operations.crash();
  }

  /** The cache is gone: each unsynced change is kept or lost. */
  losePower(model: FileSystemModel = 'ext4', loses: UnsyncedLoss = 'some', onLoss?: (lost: LostData) => void): void {
    if (this.#created === undefined) return;
    const { operations, faultInjector, damagedFiles } = this.#created;
    operations.crash();
    const survives = this.#volume && fixedSurvivalOf(loses, this.#volume, this.#model.sectorBytes);
    const draw = (decision: DiskDecision, word: number) =>
      survives ? Number(survives(decision)) : uniformBelow(word, 2);
    const loss: PowerLoss = {
      tornHalf: (decision) => (survives ? 0 : faultInjector.tornHalf(decision)),
      // A fixed outcome is a decision too, so that the shrinker can keep the changes whose loss does not matter.
      isKept: (decision) => this.#context.decisions.decide(decision, 1, (word) => draw(decision, word)) === 1,
      count: (counter) => this.#context.counters.count(counter),
    };
    const losses = onLoss && this.#volume && watchLosses(this.#volume, this.#model.sectorBytes);
    this.#volume?.losePower(loss, model);
    for (const lost of losses?.() ?? []) {
      damagedFiles.add(lost);
      onLoss?.(lost);
    }
  }

  /** Removes all data, and all operations in flight. `context.durableChangeListener` is not notified. */
  wipe(): void {
    this.#created?.operations.discardAll();
    this.#created = undefined;
    this.#volume = undefined;
    this.isWiped = true;
    this.#context.onDamage?.(this.#node.id, 'wipe');
  }

  /** All durable files, by name. */
  durable(): ReadonlyMap<string, Uint8Array> {
    return this.#volume?.bytesForChecker() ?? new Map();
  }

  /** A file of a protocol, synced or not. All files lie in one directory, `.` or `/`. */
  findFile(path: string): FileTreeNode | undefined {
    const files = new Map<string, FileTreeNode>();
    for (const [name, file] of this.#volume?.cached() ?? [])
      files.set(name, { kind: 'file', mode: 0o644, size: file.size, read: (...range) => file.read(...range) });
    const name = path.replace(/^\.?\//, '');
    return name === '' || name === '.' ? { kind: 'directory', mode: 0o755, entries: () => files } : files.get(name);
  }

  /** Whether the disk has no file, synced or not. */
  get isEmpty(): boolean {
    return (this.#volume?.cached().size ?? 0) === 0;
  }

  /** Whether a change or a sync is in flight. */
  get isWriting(): boolean {
    return this.#created?.operations.isWriting ?? false;
  }

  /** The size of all files, synced or not. */
  get sizeBytes(): number {
    let sizeBytes = 0;
    for (const file of this.#volume?.cached().values() ?? []) sizeBytes += file.size;
    return sizeBytes;
  }

  /** During the startup of a run, the disk has no random faults, and is at least as fast as an SSD. */
  setStartup(isStartup: boolean): void {
    this.allowRandomFaults(!isStartup);
    this.#speedup = isStartup ? Math.max(1, this.#model.latency.medianUs / latencyDistribution('ssd').medianUs) : 1;
    if (this.#created !== undefined) this.#created.operations.speedup = this.#speedup;
  }

  /** Operations that begin from now on take no time. */
  removeLatency(): void {
    this.#speedup = Number.POSITIVE_INFINITY;
    if (this.#created !== undefined) this.#created.operations.speedup = this.#speedup;
  }

  allowRandomFaults(isAllowed: boolean): void {
    this.#hasNoRandomFaults = !isAllowed;
    this.#created?.faultInjector.setFaults((isAllowed && this.#model.faults) || noFaults);
  }

  /** Ends all faults, random or not. */
  heal(): void {
    this.allowRandomFaults(false);
    if (this.#created === undefined) return;
    this.#created.isFull = false;
    this.#created.faultInjector.plannedFailures.clear();
    this.#created.operations.resume();
  }

  /** No operation completes until `resume`. */
  stall(): void {
    this.#device().operations.stall();
  }

  resume(): void {
    this.#device().operations.resume();
  }

  /** On a full disk no file grows, and none is created. */
  setFull(isFull: boolean): void {
    this.#device().isFull = isFull;
  }

  /** Returns a function that cancels the failure, if it has not happened yet. */
  failNext(failure: PlannedFailure): () => void {
    const { plannedFailures } = this.#device().faultInjector;
    plannedFailures.add(failure);
    return () => void plannedFailures.delete(failure);
  }

  /** Durable names, sorted. */
  durableFiles(): readonly string[] {
    return [...(this.#volume?.durable().keys() ?? [])].sort();
  }

  /** How many bytes of a file bit rot may corrupt. */
  rottableBytes(target: RotTarget): number {
    return this.#rottableSectors(target).reduce((bytes, { length }) => bytes + length, 0);
  }

  /** Bit rot: XORs the `nth` (from 0) of the `rottableBytes` with `bits`. */
  rot(target: RotTarget, nth: number, bits: number): void {
    const file = this.#volume?.durable().get(target.file);
    let left = nth;
    let sector: { readonly from: number } | undefined;
    for (const { from, length } of this.#rottableSectors(target)) {
      if (left < length) {
        sector = { from };
        break;
      }
      left -= length;
    }
    if (file === undefined || sector === undefined) throw new Error(`${target.file} has no byte ${nth} to rot`);
    this.#context.counters.count('rot', this.#node.id);
    this.#context.onDamage?.(this.#node.id, 'rot', target.file);
    if (this.#lastBatch(target.file).has(sector.from / this.#model.sectorBytes)) {
      this.#context.counters.count('rot-of-last-batch');
      this.#context.onDamage?.(this.#node.id, 'rot-of-last-batch', target.file);
    }
    file.rot(sector.from + left, bits);
  }

  /** Sectors that may rot, ascending, with their lengths. */
  #rottableSectors({
    file: name,
    excludesLastBatch,
  }: RotTarget): readonly { readonly from: number; readonly length: number }[] {
    const { sectorBytes } = this.#model;
    const spared = excludesLastBatch ? this.#lastBatch(name) : new Set<number>();
    const sectors = this.#volume?.durable().get(name)?.durableSectors() ?? [];
    return sectors.filter(({ from }) => !spared.has(from / sectorBytes));
  }

  #lastBatch(name: string): ReadonlySet<number> {
    return new Set(this.#volume?.lastBatch(name));
  }

  #flatVolume(): FlatVolume {
    return this.mount((device) => new FlatVolume(device, this.#node.id, this.#context.durableChangeListener));
  }

  #device(): Device {
    if (this.#created !== undefined) return this.#created;
    const { latency, sectorBytes, faults = noFaults } = this.#model;
    const faultInjector = new DiskFaultInjector(this.#node, this.#hasNoRandomFaults ? noFaults : faults, this.#context);
    const operations = new DiskOperations(this.#node, latency, this.#context, faultInjector);
    operations.speedup = this.#speedup;
    this.#created = { sectorBytes, operations, faultInjector, damagedFiles: new DamagedFiles(), isFull: false };
    return this.#created;
  }
}

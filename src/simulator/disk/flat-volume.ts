/**
 * The file system of a protocol: one directory. It reports each durable change to the `DurableChangeListener`, under
 * the file's durable name. A new file is first reported, as a whole, when its name becomes durable. Background
 * write-back is left out: it looks like a change that a power loss kept.
 */

import { assert, defined } from '../../base/assert.ts';
import { copyOf } from '../../contract/bytes/index.ts';
import type { NodeId } from '../../contract/index.ts';
import type { OperationId } from '../random/index.ts';
import type { DurableChangeListener, PowerLoss } from './context.ts';
import { type DurableUpdate, FileContent, type SyncSnapshot } from './file-content.ts';
import { FileNames } from './file-names.ts';
import { Journal } from './journal.ts';
import { type DurableChange, UncorruptedCopy } from './uncorrupted-copy.ts';
import type { Device, Volume } from './volume.ts';

export class FlatFile extends FileContent {
  /** Undefined while no name of the file is durable. */
  durableName: string | undefined;
  readonly uncorrupted: UncorruptedCopy;

  constructor(sectorBytes: number, initial: Uint8Array = new Uint8Array(0)) {
    super(sectorBytes, initial);
    this.uncorrupted = new UncorruptedCopy(initial);
  }
}

type Entries = Map<string, FlatFile>;

export class FlatVolume implements Volume {
  readonly device: Device;
  readonly journal = new Journal();
  readonly names = new FileNames();
  readonly #node: NodeId;
  readonly #listener: DurableChangeListener | undefined;
  #cached: Entries = new Map();
  readonly #durable: Entries = new Map();
  /**
   * The durable names that were edited since the last report, each with its earlier file. A peer has files for each of
   * its rooms, so a sync must not visit all names.
   */
  readonly #unreported = new Map<string, FlatFile | undefined>();
  /**
   * By masked name, the file that was synced last. While its name is not durable, the last batch is still that of
   * `previous`.
   */
  readonly #lastSynced = new Map<string, { readonly file: FlatFile; readonly previous: FlatFile | undefined }>();

  constructor(device: Device, node: NodeId, listener: DurableChangeListener | undefined) {
    this.device = device;
    this.#node = node;
    this.#listener = listener;
  }

  cached(): ReadonlyMap<string, FlatFile> {
    return this.#cached;
  }

  durable(): ReadonlyMap<string, FlatFile> {
    return this.#durable;
  }

  bytesForChecker(): ReadonlyMap<string, Uint8Array> {
    return new Map(Array.from(this.#durable, ([name, file]) => [name, file.uncorrupted.content.bytes]));
  }

  lastBatch(name: string): readonly number[] {
    const file = this.#fileOfLastBatch(this.names.maskedNameOf(name));
    return file?.durableName === name ? file.lastBatch : [];
  }

  /** Adds a file that is durable from the start. Throws if the name is invalid. */
  install(name: string, bytes: Uint8Array): void {
    this.names.maskedNameOf(name);
    const file = new FlatFile(this.device.sectorBytes, copyOf(bytes));
    this.#cached.set(name, file);
    this.#editDurable([name], (entries) => entries.set(name, file));
    this.#reportNames();
  }

  /** `name` must not exist yet. */
  create(name: string, operationId: OperationId): FlatFile {
    const file = new FlatFile(this.device.sectorBytes);
    this.#edit(operationId, [name], (entries) => entries.set(name, file));
    return file;
  }

  /** `from` must exist. `to` is replaced if it does. */
  rename(from: string, to: string, operationId: OperationId): void {
    if (from === to) return;
    this.#edit(operationId, [to, from], (entries) => {
      entries.set(to, defined(entries.get(from), 'the file to rename'));
      entries.delete(from);
    });
  }

  remove(name: string, operationId: OperationId): void {
    this.#edit(operationId, [name], (entries) => entries.delete(name));
  }

  sync(file: FlatFile, snapshot: SyncSnapshot, maskedName: string): void {
    const update = file.makeDurable(snapshot);
    if (update === undefined) return;
    this.#reportUpdate(file, update, file.durableName);
    if (update.sectors.length === 0) return;
    const previous = file.durableName === undefined ? this.#fileOfLastBatch(maskedName) : undefined;
    this.#lastSynced.set(maskedName, { file, previous });
  }

  /** Commits the journal up to `sequence`. */
  syncDirectory(sequence: number): void {
    this.journal.commit(sequence);
    assert(sequence < this.journal.lastSequence || this.#hasDurableNames, 'a sync of the directory covers each name');
    this.#reportNames();
  }

  losePower(loss: PowerLoss): void {
    this.journal.losePower(loss);
    this.#cached = new Map(this.#durable);
    // A file with a new name is reported as a whole, after all its sectors are decided.
    for (const [name, file] of this.#durable) {
      this.#reportUpdate(file, file.losePower(loss), name === file.durableName ? name : undefined);
    }
    this.#reportNames();
  }

  get #hasDurableNames(): boolean {
    const isDurable = (name: string) => this.#durable.get(name) === this.#cached.get(name);
    return this.#cached.size === this.#durable.size && [...this.#unreported.keys()].every(isDurable);
  }

  /** Applies `edit` to the cached entries now, and to the durable ones at the commit. */
  #edit(operationId: OperationId, names: readonly string[], edit: (entries: Entries) => void): void {
    edit(this.#cached);
    this.journal.add({ operationId, makeDurable: () => this.#editDurable(names, edit) });
  }

  #editDurable(names: readonly string[], edit: (entries: Entries) => void): void {
    for (const name of names) if (!this.#unreported.has(name)) this.#unreported.set(name, this.#durable.get(name));
    edit(this.#durable);
  }

  #fileOfLastBatch(maskedName: string): FlatFile | undefined {
    const last = this.#lastSynced.get(maskedName);
    return last?.file.durableName === undefined ? last?.previous : last.file;
  }

  /** Without a `name`, only the uncorrupted copy changes. */
  #reportUpdate(file: FlatFile, update: DurableUpdate, name: string | undefined): void {
    const changes = file.uncorrupted.apply(update);
    if (name === undefined || changes.length === 0) return;
    for (const change of changes) this.#reportChange(name, change);
    this.#listener?.synced(this.#node);
  }

  /** A name that has another file is first removed, and then added. */
  #reportNames(): void {
    const changed = [...this.#unreported].filter(([name, file]) => this.#durable.get(name) !== file);
    this.#unreported.clear();
    for (const [name, file] of changed) {
      if (file === undefined) continue;
      file.durableName = undefined;
      this.#listener?.removed(this.#node, name);
    }
    for (const [name] of changed) {
      const file = this.#durable.get(name);
      if (file === undefined) continue;
      file.durableName = name;
      this.#reportChange(name, file.uncorrupted.content);
    }
    if (changed.length > 0) this.#listener?.synced(this.#node);
  }

  #reportChange(name: string, { from, to, bytes }: DurableChange): void {
    this.#listener?.changed(this.#node, name, from, to, bytes);
  }
}

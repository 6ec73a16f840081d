/**
 * The directory of a simulated disk. Creating, renaming and removing change the cache; a sync of the directory makes
 * the changes durable. A power loss keeps or loses each unsynced change, but keeps a change only if it keeps the
 * earlier changes to the same names. A rename is atomic.
 */

import { type DiskDecision, diskDecision, type OperationId } from '../random/index.ts';
import type { PowerLoss } from './context.ts';
import type { DiskFile } from './file.ts';

/** Removes a name, adds one, or both at once. */
interface NameChange {
  /** Changes count from 1. */
  readonly nth: number;
  readonly operationId: OperationId;
  readonly removes: string | undefined;
  readonly adds: { readonly name: string; readonly file: DiskFile } | undefined;
}

/** Changes of durable names. Apply the removals first: a name in both has a new file. */
export interface DurableNames {
  readonly removed: readonly string[];
  readonly added: ReadonlyMap<string, DiskFile>;
}

export class DiskDirectory {
  #current = new Map<string, DiskFile>();
  readonly #durable = new Map<string, DiskFile>();
  /** Unsynced, in order. */
  #changes: NameChange[] = [];
  #nth = 0;

  /** Names in the cache, sorted. */
  list(): readonly string[] {
    return [...this.#current.keys()].sort();
  }

  /** Looks in the cache. */
  find(name: string): DiskFile | undefined {
    return this.#current.get(name);
  }

  /** The files that processes see, by name. */
  cached(): ReadonlyMap<string, DiskFile> {
    return this.#current;
  }

  /** The durable files, by name. */
  durable(): ReadonlyMap<string, DiskFile> {
    return this.#durable;
  }

  /** One id for each unsynced change. It names the random decision whether a power loss keeps that change. */
  get powerLossDecisions(): readonly DiskDecision[] {
    return this.#changes.map(({ operationId }) => diskDecision(operationId, 'name kept'));
  }

  /** Adds a file that is durable from the start, as when the disk is formatted. */
  addDurable(name: string, file: DiskFile): void {
    file.durableName = name;
    this.#current.set(name, file);
    this.#durable.set(name, file);
  }

  /** `name` must not exist yet. */
  create(name: string, file: DiskFile, operationId: OperationId): void {
    this.#change(operationId, undefined, { name, file });
  }

  /** `from` exists; `to` is replaced if it does. */
  rename(from: string, to: string, operationId: OperationId): void {
    const file = this.#current.get(from);
    if (file === undefined) throw new Error(`expected a file ${from} to rename to ${to}`);
    if (from !== to) this.#change(operationId, from, { name: to, file });
  }

  /** `name` exists. */
  remove(name: string, operationId: OperationId): void {
    if (!this.#current.has(name)) throw new Error(`expected a file ${name} to remove`);
    this.#change(operationId, name, undefined);
  }

  /** Returns the number of the last change. A sync issued now makes all changes up to that number durable. */
  snapshot(): number {
    return this.#nth;
  }

  /** Makes the changes of a snapshot durable. */
  makeDurable(snapshot: number): DurableNames {
    const captured = this.#changes.filter(({ nth }) => nth <= snapshot);
    this.#changes = this.#changes.filter(({ nth }) => nth > snapshot);
    return this.#makeDurable(captured);
  }

  /** Keeps or loses each unsynced change. Afterwards the cache equals the durable names. */
  losePower(loss: PowerLoss): DurableNames {
    const kept: NameChange[] = [];
    const lostNames = new Set<string>();
    for (const change of this.#changes) {
      const names = changedNames(change);
      if (!names.some((name) => lostNames.has(name)) && loss.isKept(diskDecision(change.operationId, 'name kept'))) {
        kept.push(change);
      } else {
        for (const name of names) lostNames.add(name);
        loss.count('lost-directory-entry');
      }
    }
    const names = this.#makeDurable(kept);
    this.#changes = [];
    this.#current = new Map(this.#durable);
    return names;
  }

  #change(operationId: OperationId, removes: string | undefined, adds: NameChange['adds']): void {
    this.#nth++;
    const change = { nth: this.#nth, operationId, removes, adds };
    applyNameChange(change, this.#current);
    this.#changes.push(change);
  }

  #makeDurable(changes: readonly NameChange[]): DurableNames {
    const before = new Map<string, DiskFile | undefined>();
    for (const change of changes) for (const name of changedNames(change)) before.set(name, this.#durable.get(name));
    for (const change of changes) applyNameChange(change, this.#durable);
    const removed: string[] = [];
    const added = new Map<string, DiskFile>();
    for (const [name, old] of before) {
      const now = this.#durable.get(name);
      if (now === old) continue;
      if (old !== undefined) {
        removed.push(name);
        old.durableName = undefined;
      }
      if (now !== undefined) added.set(name, now);
    }
    for (const [name, file] of added) file.durableName = name;
    return { removed, added };
  }
}

function changedNames({ removes, adds }: NameChange): readonly string[] {
  const names = [];
  if (removes !== undefined) names.push(removes);
  if (adds !== undefined) names.push(adds.name);
  return names;
}

function applyNameChange({ removes, adds }: NameChange, names: Map<string, DiskFile>): void {
  if (removes !== undefined) names.delete(removes);
  if (adds !== undefined) names.set(adds.name, adds.file);
}

const maxCached = 1024;

/**
 * Validates file names and masks their numbers. The ids of random decisions contain the masked name, so they stay the
 * same when a log rotates more or less often.
 */
export class FileNames {
  readonly #maskedNames = new Map<string, string>();

  /**
   * `log-#` for `log-000017`.
   *
   * @throws TypeError, RangeError if the name is invalid.
   */
  maskedNameOf(file: string): string {
    let cached = this.#maskedNames.get(file);
    if (cached === undefined) {
      checkName(file);
      cached = file.replace(/[0-9]+/g, '#');
      if (this.#maskedNames.size === maxCached) this.#maskedNames.clear();
      this.#maskedNames.set(file, cached);
    }
    return cached;
  }
}

function checkName(file: string): void {
  if (typeof file !== 'string') throw new TypeError(`a file name is a string, not ${typeof file}`);
  if (!/^[!-.0-~]{1,255}$/.test(file) || file === '.' || file === '..') {
    throw new RangeError(
      `a file name is 1 to 255 characters of printable ASCII without spaces and slashes, not ${JSON.stringify(file)}`,
    );
  }
}

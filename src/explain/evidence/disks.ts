/**
 * What the disks of servers have done with each message: whether one has it at the end, whether one ever had it, and
 * which fault took it. A compressed or encrypted copy is not recognized, so an absence counts only on readable disks.
 */
import { getOrCreate } from '../../base/maps.ts';
import type { MessageId, NodeId } from '../../contract/index.ts';
import type { EntryOf, TraceEntry } from '../../simulator/index.ts';
import { idFinder, isOpaque } from '../trace/mentions.ts';
import type { Trails } from './trails.ts';

export interface StoredFile {
  readonly node: NodeId;
  readonly file: string;
  readonly bytes: Uint8Array;
}

/** Why a power loss could damage a file, apart from a missing sync. */
export type Weakness = 'unsynced-name' | 'failed-sync' | 'renamed-before-sync';

interface Place {
  readonly node: NodeId;
  readonly file: string;
}

export type DiskFate =
  | ({ readonly state: 'stored' | 'removed' } & Place)
  | ({ readonly state: 'disk-lost'; readonly atUs: number } & Place)
  | PowerLoss
  | { readonly state: 'never-written' };

export interface PowerLoss extends Place {
  readonly state: 'power-loss';
  readonly atUs: number;
  readonly weakness: Weakness | undefined;
  /** False if the power loss has damaged another part of the file, and the recovery has discarded the message. */
  readonly isDirect: boolean;
}

interface FileState {
  /** With the offset at which their latest write ends. */
  readonly messages: Map<MessageId, number>;
  isDirty: boolean;
  weakness?: Weakness | undefined;
  /** Set from a power loss until the node stores a new message. Its recovery is then over. */
  damage?: PowerLoss | undefined;
}

export class Disks {
  readonly #trails: Trails;
  readonly #idsIn: (bytes: Uint8Array) => readonly MessageId[];
  readonly #files: Iterable<StoredFile>;
  readonly #isTraceComplete: boolean;
  readonly #hasDataLoss: boolean;
  #stored: ReadonlyMap<MessageId, Place> | undefined;
  #history: DiskHistory | undefined;

  /** `files` are those of the servers at the end of the run. */
  constructor(trails: Trails, files: Iterable<StoredFile>, isTraceComplete: boolean) {
    this.#trails = trails;
    this.#idsIn = idFinder(trails.byId.keys());
    this.#isTraceComplete = isTraceComplete;
    this.#files = files;
    this.#hasDataLoss = trails.entries.some(({ what }) => what === 'data-loss');
  }

  /** Undefined if neither the disks nor the trace can tell. */
  fateOf(id: MessageId): DiskFate | undefined {
    const stored = this.#findStored().get(id);
    const isTraced = this.#hasDataLoss && this.#isTraceComplete;
    // The id of a torn message may still be in its file.
    if (stored !== undefined)
      return (isTraced ? this.#followFiles().torn.get(id) : undefined) ?? { state: 'stored', ...stored };
    if (!this.#isTraceComplete) return undefined;
    const { fates, isReadable } = this.#followFiles();
    const fate = fates.get(id);
    const isTakenByFault = fate !== undefined && fate.state !== 'removed';
    if (!isReadable && !isTakenByFault) return undefined;
    return fate ?? { state: 'never-written' };
  }

  /** The first power loss after which no disk had the message. A retry may have brought it back. */
  lossOfLastCopy(id: MessageId): PowerLoss | undefined {
    return this.#hasDataLoss ? this.#followFiles().lastCopyLosses.get(id) : undefined;
  }

  /** The power loss that has taken the message from this node, unless the node has written it again. */
  lossAt(node: NodeId, id: MessageId): PowerLoss | undefined {
    return this.#hasDataLoss ? this.#followFiles().lossesByNode.get(node)?.get(id) : undefined;
  }

  #findStored(): ReadonlyMap<MessageId, Place> {
    if (this.#stored !== undefined) return this.#stored;
    const stored = new Map<MessageId, Place>();
    for (const { node, file, bytes } of this.#files)
      for (const id of this.#idsIn(bytes)) getOrCreate(stored, id, () => ({ node, file }));
    this.#stored = stored;
    return stored;
  }

  #followFiles(): DiskHistory {
    this.#history ??= new DiskHistory(this.#trails, this.#idsIn, this.#findStored());
    return this.#history;
  }
}

/** Follows the files of all servers through the trace. */
class DiskHistory {
  /** For each message that was ever written: its fate, provided that no disk has it at the end. */
  readonly fates = new Map<MessageId, DiskFate>();
  readonly lastCopyLosses = new Map<MessageId, PowerLoss>();
  readonly lossesByNode = new Map<NodeId, Map<MessageId, PowerLoss>>();
  /** The messages that were written only once, and whose end a power loss has taken. */
  readonly torn = new Map<MessageId, PowerLoss>();
  readonly isReadable: boolean;
  readonly #rewritten = new Set<MessageId>();
  readonly #idsIn: (bytes: Uint8Array) => readonly MessageId[];
  readonly #files = new Map<NodeId, Map<string, FileState>>();

  constructor(
    trails: Trails,
    idsIn: (bytes: Uint8Array) => readonly MessageId[],
    stored: ReadonlyMap<MessageId, Place>,
  ) {
    this.#idsIn = idsIn;
    const [first] = trails.byId.values();
    const ofServers = trails.entries.slice(first?.sentIndex).filter(({ node }) => !trails.isClient(node));
    for (const entry of ofServers) {
      if (entry.what === 'disk') this.#onOperation(entry);
      else if (entry.what === 'data-loss') this.#onDataLoss(entry);
      else if (entry.what === 'wipe' || entry.what === 'retire') this.#onDiskLoss(entry);
    }
    const hasOpaqueWrite = () =>
      ofServers.some((entry) => entry.what === 'disk' && entry.diskArguments.some(isOpaqueArgument));
    // A compaction may compress a message that was plain text in the log.
    const hasMovedOutOfSight = (id: MessageId) =>
      !stored.has(id) && trails.byId.get(id)?.reports.some(({ node }) => trails.isNewReader(node)) === true;
    const removed = [...this.fates].filter(([, { state }]) => state === 'removed').map(([id]) => id);
    const isSuspect = this.fates.size === 0 || removed.some(hasMovedOutOfSight);
    this.isReadable = !isSuspect || !hasOpaqueWrite();
  }

  #filesOf(node: NodeId): Map<string, FileState> {
    return getOrCreate(this.#files, node, () => new Map());
  }

  #stateOf(node: NodeId, file: string): FileState {
    return getOrCreate(this.#filesOf(node), file, () => ({ messages: new Map(), isDirty: false }));
  }

  #onOperation({ node, name, detail: error, diskArguments: [path, second, bytes] }: EntryOf<'disk'>): void {
    const file = String(path);
    const state = this.#stateOf(node, file);
    if (error !== undefined) {
      if (name === 'sync') state.weakness = 'failed-sync';
    } else if (bytes instanceof Uint8Array) {
      this.#onWrite({ node, file }, Number(second) + bytes.length, this.#idsIn(bytes));
    } else if (name === 'sync') {
      state.isDirty = false;
      if (state.weakness === 'renamed-before-sync') state.weakness = undefined;
    } else if (name === 'truncate') {
      this.#discard(state, Number(second));
    } else if (name === 'remove') {
      this.#discard(state, 0);
      this.#filesOf(node).delete(file);
    } else if (name === 'rename') {
      this.#discard(this.#stateOf(node, String(second)), 0);
      if (state.isDirty) state.weakness ??= 'renamed-before-sync';
      this.#filesOf(node).delete(file);
      this.#filesOf(node).set(String(second), state);
    }
  }

  #onWrite(place: Place, endOffset: number, ids: readonly MessageId[]): void {
    const state = this.#stateOf(place.node, place.file);
    const files = ids.length === 0 ? [] : this.#filesOf(place.node).values();
    const damaged = [...files].filter(({ damage }) => damage !== undefined);
    state.isDirty = true;
    for (const id of ids) {
      for (const each of damaged) {
        // The recovery has kept an old message, or it is over.
        if (this.fates.has(id)) each.messages.delete(id);
        else each.damage = undefined;
      }
      if (this.fates.has(id)) this.#rewritten.add(id);
      this.torn.delete(id);
      this.lossesByNode.get(place.node)?.delete(id);
      state.messages.set(id, endOffset);
      this.fates.set(id, { state: 'removed', ...place });
    }
  }

  #discard({ messages, damage }: FileState, keptBytes: number): void {
    for (const [id, endOffset] of messages) {
      if (endOffset <= keptBytes) continue;
      messages.delete(id);
      if (damage !== undefined) this.#lose(id, damage);
    }
  }

  #onDataLoss({ node, atUs, detail: { file, isNameLost, ranges } }: EntryOf<'data-loss'>): void {
    const state = this.#stateOf(node, file);
    const weakness = isNameLost ? 'unsynced-name' : state.weakness;
    const loss = { state: 'power-loss', atUs, node, file, weakness } as const;
    const kept = new Set(ranges.flatMap(({ after }) => this.#idsIn(after)));
    for (const id of ranges.flatMap(({ before }) => this.#idsIn(before))) {
      if (kept.has(id)) continue;
      state.messages.delete(id);
      this.#lose(id, { ...loss, isDirect: true });
    }
    for (const [id, endOffset] of state.messages) {
      const hasLostEnd = ranges.some(
        ({ offset, before, after }) => before[endOffset - 1 - offset] !== after[endOffset - 1 - offset],
      );
      if (hasLostEnd && !this.#rewritten.has(id)) this.torn.set(id, { ...loss, isDirect: true });
    }
    state.damage = { ...loss, isDirect: false };
    state.weakness = undefined;
  }

  #lose(id: MessageId, loss: PowerLoss): void {
    this.fates.set(id, loss);
    getOrCreate(this.lossesByNode, loss.node, () => new Map()).set(id, loss);
    const hasCopy = [...this.#files.values()].some((files) =>
      [...files.values()].some(({ messages }) => messages.has(id)),
    );
    if (!hasCopy) getOrCreate(this.lastCopyLosses, id, () => loss);
  }

  #onDiskLoss({ node, atUs }: TraceEntry): void {
    for (const [file, { messages }] of this.#filesOf(node))
      for (const id of messages.keys()) this.fates.set(id, { state: 'disk-lost', atUs, node, file });
    this.#files.delete(node);
  }
}

function isOpaqueArgument(argument: unknown): boolean {
  return argument instanceof Uint8Array && isOpaque(argument);
}

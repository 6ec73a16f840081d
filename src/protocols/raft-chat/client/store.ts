/**
 * Stores a client's delivered messages on its disk, with their positions. A message is delivered when it is durable
 * here, and acknowledged after that. So a restarted client counts everything in the store as delivered. Batches are
 * appended to one file. A restarted client rewrites the file, and a file that grows too large is compacted to its
 * cursors. After a disk error nothing more is delivered until a restart.
 */
import {
  ByteReader,
  ByteWriter,
  digest,
  InMemoryFile,
  messageIdOf,
  readFrame,
  writeFrame,
} from '../../../contract/bytes/index.ts';
import type {
  Disk,
  DiskError,
  DiskReader,
  DurableMessage,
  LogSlot,
  MessageId,
  NodeId,
  RoomId,
} from '../../../contract/index.ts';
import type { Cursor } from '../wire/packets.ts';

const storeFile = 'store';
const temporaryFile = 'store.partial';

/** A received message; without `bytes`, only a cursor. */
export interface StoredRecord extends Cursor {
  readonly bytes?: Uint8Array;
}

/** Positions that the client skipped because the room no longer kept them, both inclusive. */
export interface SkippedRange {
  readonly room: RoomId;
  readonly from: number;
  readonly to: number;
}

/** The state that earlier processes have stored. */
export interface StoredState {
  readonly cursors: readonly Cursor[];
  readonly skipped: readonly SkippedRange[];
}

export interface StoreOptions {
  readonly disk: Disk;
  /** The file is compacted at this size. */
  readonly storeBytes: number;
  /** Called when a disk operation fails. The store then does nothing more. */
  readonly onFailure: () => void;
}

export class ClientStore {
  readonly #options: StoreOptions;
  readonly #cursors = new Map<RoomId, Cursor>();
  #size = 0;
  #isBusy = false;
  /** Records that wait for the disk, with their callbacks. */
  #pending: { readonly records: readonly StoredRecord[]; readonly then: () => void }[] = [];

  private constructor(options: StoreOptions) {
    this.#options = options;
  }

  /** Calls `done` when the found records are durable. */
  static open(options: StoreOptions, done: (store: ClientStore, stored: StoredState) => void): void {
    const { disk, onFailure } = options;
    const begin = (found: Uint8Array) => {
      const store = new ClientStore(options);
      const { records, end } = readRecords(found, 0);
      const skipped: SkippedRange[] = [];
      for (const { room, joinNumber, position, bytes } of records) {
        const before = store.#cursors.get(room);
        const hasSkipped = bytes === undefined && before?.joinNumber === joinNumber && before.position < position;
        if (hasSkipped) skipped.push({ room, from: before.position + 1, to: position });
        store.#cursors.set(room, { room, joinNumber, position });
      }
      const stored = { cursors: [...store.#cursors.values()], skipped };
      // Written again, because the previous process may have failed to sync it.
      store.#rewrite(found.subarray(0, end), () => done(store, stored));
    };
    disk.size(storeFile, (error, size) => {
      if (error?.code === 'missing') begin(new Uint8Array(0));
      else if (error === undefined) disk.read(storeFile, 0, size, ifSuccessful(onFailure, begin));
      else onFailure();
    });
  }

  /** Calls `then` when the records are durable. */
  append(records: readonly StoredRecord[], then: () => void): void {
    this.#pending.push({ records, then });
    this.#writeNext();
  }

  #writeNext(): void {
    if (this.#isBusy || this.#pending.length === 0) return;
    const { disk, storeBytes, onFailure } = this.#options;
    const compacted = this.#size > storeBytes ? writeRecords([...this.#cursors.values()]) : undefined;
    // The cursors of many rooms may exceed the limit by themselves.
    if (compacted !== undefined && compacted.length < this.#size) {
      this.#rewrite(compacted, () => this.#writeNext());
      return;
    }
    this.#isBusy = true;
    const batch = this.#pending.splice(0);
    const bytes = writeRecords(batch.flatMap(({ records }) => records));
    const synced = ifSuccessful(onFailure, () => {
      this.#isBusy = false;
      this.#size += bytes.length;
      for (const { records, then } of batch) {
        for (const { room, joinNumber, position } of records) this.#cursors.set(room, { room, joinNumber, position });
        then();
      }
      this.#writeNext();
    });
    const written = ifSuccessful(onFailure, () => disk.sync(storeFile, synced));
    disk.write(storeFile, this.#size, bytes, written);
  }

  #rewrite(bytes: Uint8Array, then: () => void): void {
    this.#isBusy = true;
    const { disk, onFailure } = this.#options;
    const renamed = ifSuccessful(onFailure, () => {
      this.#isBusy = false;
      this.#size = bytes.length;
      then();
    });
    const syncDirectory = ifSuccessful(onFailure, () => disk.syncDirectory(renamed));
    const synced = ifSuccessful(onFailure, () => disk.rename(temporaryFile, storeFile, syncDirectory));
    const written = ifSuccessful(onFailure, () => disk.sync(temporaryFile, synced));
    const write = ifSuccessful(onFailure, () => disk.write(temporaryFile, 0, bytes, written));
    // An interrupted rewrite may have left bytes.
    disk.write(
      temporaryFile,
      0,
      new Uint8Array(0),
      ifSuccessful(onFailure, () => disk.truncate(temporaryFile, 0, write)),
    );
  }
}

function writeRecords(records: readonly StoredRecord[]): Uint8Array {
  const writer = new ByteWriter(256);
  for (const { room, joinNumber, position, bytes } of records) {
    const fields = new ByteWriter(64 + (bytes?.length ?? 0)).text(room).u53(joinNumber).u53(position);
    writer.raw(writeFrame((bytes === undefined ? fields : fields.bytes(bytes)).view));
  }
  return writer.view;
}

/** The valid records from `offset` on, and the end of the last one. Messages share memory with `bytes`. */
function readRecords(
  bytes: Uint8Array,
  offset: number,
): { readonly records: readonly StoredRecord[]; readonly end: number } {
  const records: StoredRecord[] = [];
  let end = offset;
  for (;;) {
    const frame = readFrame(bytes, end);
    if (frame === undefined) return { records, end };
    const reader = new ByteReader(frame.payload);
    const room = reader.text();
    const joinNumber = reader.u53();
    const position = reader.u53();
    records.push(reader.atEnd ? { room, joinNumber, position } : { room, joinNumber, position, bytes: reader.view() });
    if (!reader.atEnd) return { records: records.slice(0, -1), end };
    end = frame.next;
  }
}

function ifSuccessful<Value = undefined>(onFailure: () => void, next: (value: Value) => void) {
  return (error: DiskError | undefined, value: Value): void => {
    if (error === undefined) next(value);
    else onFailure();
  };
}

/**
 * Shows the checker which messages a client has durably received. This file is no replicated log, so a slot has only an
 * index: its epoch is 0, and there are no voters.
 */
export class ClientStoreReader implements DiskReader {
  readonly #image = new InMemoryFile();
  #end = 0;
  #messages: DurableMessage[] = [];

  changed(file: string, from: number, to: number, bytes: Uint8Array): void {
    if (file !== storeFile) return;
    this.#image.change(from, to, bytes);
    if (from < this.#end) {
      this.#end = 0;
      this.#messages = [];
    }
    const { records, end } = readRecords(this.#image.bytes, this.#end);
    this.#end = end;
    for (const { room, bytes } of records) {
      if (bytes === undefined) continue;
      const slot = { log: 'store', epoch: 0, index: this.#messages.length + 1 };
      this.#messages.push({ room, messageId: messageIdOf(bytes), slot, digest: digest(bytes) });
    }
  }

  removed(file: string): void {
    if (file === storeFile) this.changed(file, 0, this.#image.bytes.length, new Uint8Array(0));
  }

  head(): LogSlot | undefined {
    return this.#messages.at(-1)?.slot;
  }

  holds({ index }: LogSlot): boolean {
    return index <= this.#messages.length;
  }

  votersAt(): readonly (readonly NodeId[])[] {
    return [];
  }

  slotOf(room: RoomId, messageId: MessageId): LogSlot | undefined {
    return this.#messages.find((message) => message.room === room && message.messageId === messageId)?.slot;
  }

  contents(above?: LogSlot): readonly DurableMessage[] {
    return this.#messages.slice(above?.index ?? 0);
  }
}

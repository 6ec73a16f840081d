/**
 * An append-only log of plain values. It is ordinary code on `host.disk`, so it meets all disk faults, and runs in a real
 * cluster. Left out: removing entries.
 *
 * The file is a sequence of batches, of which the first is empty. A batch is one frame, with a stamp and then a list of
 * entries. The stamp is the file's random salt and the batch's own offset, so the bytes of an entry never look like one.
 *
 * Invariant: a batch is written only when all earlier batches are durable, and nothing follows them in the file. So a
 * power loss can tear only the last batch, and a stamp behind an invalid batch proves that durable data is corrupt.
 */
import { frameOverheadBytes, readFrame, writeFrame } from './bytes/frame.ts';
import { decodePlainValue, encodePlainList, encodePlainValue } from './bytes/plain-value.ts';
import { ByteReader } from './bytes/reader.ts';
import { ByteWriter } from './bytes/writer.ts';
import type { CallbackDisk, DiskCallback } from './disk.ts';
import type { AnyPacket, Host } from './process.ts';

/** A list of entries that survives crashes and power losses. */
export interface DurableLog<Entry> {
  /** The entries when the log was opened, oldest first. All are durable. `append` does not change this array. */
  readonly entries: Entry[];
  /**
   * Appends the entry as it is now, and resolves when it is durable. Until then, other handlers run, and a crash may
   * lose the entry together with all later ones. Appends resolve in the order of their calls, and concurrent ones share
   * a sync. Disk errors only delay them.
   *
   * @throws TypeError if the entry has anything but primitives, arrays, plain objects, `Map`, `Set` and `Uint8Array`.
   */
  append(entry: Entry): Promise<void>;
}

/**
 * Opens the log with this name, and creates it if needed. A torn write at its end is dropped. The promise rejects if
 * earlier data is corrupt. Corruption of the last write looks like a torn write, and so loses the entries of that write.
 *
 * @throws TypeError if this process has opened the log before, or if the name has other characters than `a-z0-9_-`.
 * @example
 * async function peer(host: PeerHost<{ kind: 'data'; message: Message }>) {
 *   const log = await openLog<Message>(host);
 *   for (const message of log.entries) host.deliver(message);
 *   return {
 *     async receive(_from: NodeId, { message }: { message: Message }) {
 *       await log.append(message);
 *       host.deliver(message);
 *     },
 *   };
 * }
 */
export function openLog<Entry>(host: LogHost, name = 'main'): Promise<DurableLog<Entry>> {
  // Some file systems ignore case, and a dot separates the room from the name.
  if (typeof name !== 'string' || !/^[a-z0-9_-]{1,64}$/.test(name))
    throw new TypeError(`the name of a log has 1 to 64 of the characters a-z, 0-9, _ and -, not "${String(name)}"`);
  const names = openNames.getOrInsertComputed(host.disk, () => new Set());
  if (names.has(name))
    throw new TypeError(`the log "${name}" is opened twice in one process: share the first, or choose another name`);
  names.add(name);
  const file = new LogFile(host, `${name}.${logExtension}`);
  return new Promise((resolve, reject) => {
    const append = (entry: Entry) => file.append(encodePlainValue(entry));
    file.recover((entries) => resolve({ entries: entries as Entry[], append }), reject);
  });
}

/** The parts of a host that a log uses. */
export type LogHost = Pick<Host<AnyPacket>, 'setTimer' | 'random'> & { readonly disk: CallbackDisk };

/** Two writers would overwrite each other's batches. Copies of a host share their disk. */
const openNames = new WeakMap<CallbackDisk, Set<string>>();

/** The checker reads the files with this extension. */
export const logExtension = 'durable-log';
const stampBytes = 8;
const retryUs = 50_000;

/** The offsets of a valid batch in its file. */
export interface LogBatch {
  readonly begin: number;
  readonly end: number;
}

/** The valid batches from the offset `begin` on, up to the first invalid one. */
export function* batchesOf(file: Uint8Array, begin = 0): Iterable<LogBatch> {
  for (let frame = readFrame(file, begin); frame !== undefined; frame = readFrame(file, begin)) {
    if (frame.payload.length < stampBytes || !hasStamp(file, begin, saltOf(file))) return;
    yield { begin, end: frame.next };
    begin = frame.next;
  }
}

/** The entries of a batch, as one encoded array. The result is a view of `file`. */
export function entriesOf(file: Uint8Array, { begin, end }: LogBatch): Uint8Array {
  return file.subarray(begin + frameOverheadBytes + stampBytes, end);
}

/** The size of the empty first batch. */
export const logHeaderBytes = frameOverheadBytes + stampBytes + encodePlainList([]).length;

function encodeBatch(salt: number, begin: number, entries: readonly Uint8Array[]): Uint8Array {
  const writer = new ByteWriter().u32(salt).u32(begin >>> 0);
  return writeFrame(writer.raw(encodePlainList(entries)).view);
}

function saltOf(file: Uint8Array): number {
  return new ByteReader(file, frameOverheadBytes).u32();
}

/** Whether a batch, valid or not, was written at `begin`. */
function hasStamp(file: Uint8Array, begin: number, salt: number): boolean {
  const stamp = new ByteReader(file, begin + frameOverheadBytes);
  return stamp.u32() === salt && stamp.u32() === begin >>> 0 && !stamp.failed;
}

/** Whether the invalid bytes from `end` on may be a single write that never became durable. */
function mayBeTorn(file: Uint8Array, end: number): boolean {
  if (end === 0) return file.length <= logHeaderBytes;
  const salt = saltOf(file);
  for (let begin = end + 1; begin < file.length; begin++) if (hasStamp(file, begin, salt)) return false;
  return true;
}

interface Append {
  readonly encoded: Uint8Array;
  readonly resolve: () => void;
}

class LogFile {
  readonly #host: LogHost;
  readonly #name: string;
  #salt = 0;
  /** The end of the durable batches. */
  #end = 0;
  /** The appends that are not durable yet. A commit is scheduled or in progress unless the list is empty. */
  readonly #appends: Append[] = [];

  constructor(host: LogHost, name: string) {
    this.#host = host;
    this.#name = name;
  }

  /**
   * Cuts off a torn tail, and makes the rest durable. The last batch is written again, because a sync alone is not enough:
   *
   * 1. A process writes a batch, and its sync fails. Linux marks the pages as clean.
   * 2. The process crashes, and the next one reads the batch from the page cache.
   * 3. A sync succeeds without writing those pages, so a power loss would still destroy the batch.
   */
  recover(done: (entries: unknown[]) => void, fail: (error: Error) => void): void {
    const { disk, random } = this.#host;
    const then = this.#retryingWith(() => this.recover(done, fail));
    this.#read((file) => {
      const batches = [...batchesOf(file)];
      const last = batches.at(-1);
      const end = last?.end ?? 0;
      if (!mayBeTorn(file, end))
        return fail(new Error(`the file ${this.#name} is corrupt after byte ${end}, so this node cannot recover`));
      this.#salt = last === undefined ? Math.floor(random(logExtension) * 2 ** 32) : saltOf(file);
      this.#end = last?.begin ?? 0;
      const batch = last === undefined ? encodeBatch(this.#salt, 0, []) : file.subarray(last.begin, end);
      const onDurable = then(() => done(batches.flatMap((each) => decodePlainValue(entriesOf(file, each)))));
      // The previous process may have crashed before the file's name was durable.
      const save = () => this.#save(batch, () => disk.syncDirectory(onDurable));
      if (end < file.length) disk.truncate(this.#name, end, then(save));
      else save();
    });
  }

  append(encoded: Uint8Array): Promise<void> {
    return new Promise((resolve) => {
      if (this.#appends.push({ encoded, resolve }) === 1) this.#scheduleCommit();
    });
  }

  /** The commit is a job, so that all appends of the running handler share it (group commit). */
  #scheduleCommit(): void {
    void Promise.resolve().then(() => this.#commit());
  }

  #commit(): void {
    const entries = this.#appends.map(({ encoded }) => encoded);
    this.#save(encodeBatch(this.#salt, this.#end, entries), () => {
      for (const { resolve } of this.#appends.splice(0, entries.length)) resolve();
      if (this.#appends.length > 0) this.#scheduleCommit();
    });
  }

  /** Gets the content, synced or not. A missing file is empty. */
  #read(done: (file: Uint8Array) => void): void {
    const { disk } = this.#host;
    const then = this.#retryingWith(() => this.#read(done));
    const onSize = then((size: number) => disk.read(this.#name, 0, size, then(done)));
    disk.list(then((names) => (names.includes(this.#name) ? disk.size(this.#name, onSize) : done(new Uint8Array(0)))));
  }

  /** Any error repeats the write too, because a failed sync may have dropped the data. */
  #save(batch: Uint8Array, done: () => void): void {
    const { disk } = this.#host;
    const then = this.#retryingWith(() => this.#save(batch, done));
    const onSynced = then(() => {
      this.#end += batch.length;
      done();
    });
    const onWritten = then(() => disk.sync(this.#name, onSynced));
    disk.write(this.#name, this.#end, batch, onWritten);
  }

  /** Returns a function that turns the next step into a disk callback, which schedules `retry` after an error. */
  #retryingWith(retry: () => void): <Value = undefined>(next: (value: Value) => void) => DiskCallback<Value> {
    return (next) => (error, value) => (error ? this.#host.setTimer(this.#name, retryUs, retry) : next(value));
  }
}

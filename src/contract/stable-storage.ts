/**
 * The stable storage of papers: one value that survives crashes (Cachin, Guerraoui and Rodrigues, "Reliable and Secure
 * Distributed Programming", section 2.2.4). It is ordinary code on `host.disk`, so it meets all disk faults, and runs in
 * a real cluster. Each store writes the whole value; a large log needs its own files.
 */
import { readFrame, writeFrame } from './bytes/frame.ts';
import { decodePlainValue, encodePlainValue } from './bytes/plain-value.ts';
import type { Disk, DiskCallback } from './disk.ts';
import type { AnyPacket, Host, Process } from './process.ts';
import { Startup } from './startup.ts';

/** One value that survives crashes and power losses. */
export interface StableStorage<Value> {
  /** The durable value when this process started, or a copy of the initial value. The process may change it. */
  readonly retrieved: Value;
  /**
   * Stores the value as it is now, atomically. The promise is fulfilled when this value or a later one is durable. Until
   * then, other handlers run, and a crash may leave an earlier value. Stores complete in their order. Disk errors only
   * delay them.
   *
   * @throws TypeError if the value has anything but primitives, arrays, plain objects, `Map`, `Set` and `Uint8Array`.
   */
  store(value: Value): Promise<void>;
  /** The same with a callback. */
  store(value: Value, done: (() => void) | undefined): void;
}

/**
 * Retrieves the stored value, and then starts a process or a peer. Packets and other events that arrive in the meantime
 * wait in order. Call it once, in `boot` or `peer`. If the stored value is corrupt, the process fails with an error.
 *
 * @example
 * const peer = (host: PeerHost<{ kind: 'data'; message: Message }>) =>
 *   withStableStorage(host, [] as Message[], ({ retrieved: log, store }) => ({
 *     async receive(_from, { message }) {
 *       log.push(message);
 *       await store(log);
 *       host.deliver(message);
 *     },
 *   }));
 */
export function withStableStorage<Packet extends AnyPacket, Value, Handlers extends Process<Packet>>(
  host: Host<Packet>,
  initialValue: Value,
  start: (storage: StableStorage<Value>) => Handlers | Promise<Handlers>,
): Handlers {
  if (disksWithStorage.has(host.disk))
    throw new TypeError('`withStableStorage` is called twice in one process: store one object with all the variables');
  disksWithStorage.add(host.disk);
  const initialBytes = encodePlainValue(initialValue);
  const file = new AtomicFile(host);
  const startup = new Startup<Handlers>(host, 'the function given to `withStableStorage`', `after-${fileName}`);

  function store(value: Value, done?: () => void): Promise<void> | undefined {
    const bytes = encodePlainValue(value);
    return done === undefined ? new Promise((resolve) => file.replace(bytes, resolve)) : void file.replace(bytes, done);
  }

  file.load((bytes = initialBytes) => {
    const storage = { retrieved: decodePlainValue(bytes) as Value, store: store as StableStorage<Value>['store'] };
    startup.start(start(storage));
  });
  return startup.handlers;
}

/** A second storage on the same disk would overwrite the file of the first. Copies of a host share their disk. */
const disksWithStorage = new WeakSet<Disk>();

/** The file with the durable value, in one frame. The checker reads it too. */
export const fileName = 'stable-storage';
/** The file of a store in progress. It is never read. */
export const newFileName = 'stable-storage.new';
const retryUs = 50_000;

type StorageHost = Pick<Host<AnyPacket>, 'disk' | 'setTimer'>;

/**
 * A file that is replaced by write, sync, rename and a sync of the directory. Writing to two files in turn would need
 * half of these calls, but could not tell a torn write from corruption, and would then return an outdated value.
 */
class AtomicFile {
  readonly #host: StorageHost;
  #latest: Uint8Array = new Uint8Array(0);
  /** One entry for each replacement that has not completed. A write is in progress unless the list is empty. */
  readonly #callbacks: (() => void)[] = [];

  constructor(host: StorageHost) {
    this.#host = host;
  }

  /** Gets the durable content, or undefined if there is no file. */
  load(done: (bytes: Uint8Array | undefined) => void): void {
    const { disk } = this.#host;
    const then = this.#retryingWith(() => this.load(done));
    const onRead = then((bytes: Uint8Array) => {
      const frame = readFrame(bytes, 0);
      if (frame === undefined)
        throw new Error(`the file ${fileName} is corrupt: its checksum is wrong, so this node cannot recover`);
      // The previous process may have crashed just after its rename, which a power loss could still undo.
      disk.syncDirectory(then(() => done(frame.payload)));
    });
    const onSize = then((size: number) => disk.read(fileName, 0, size, onRead));
    disk.list(then((names) => (names.includes(fileName) ? disk.size(fileName, onSize) : done(undefined))));
  }

  /** All calls during a write share the next write (group commit). */
  replace(bytes: Uint8Array, done: () => void): void {
    this.#latest = bytes;
    this.#callbacks.push(done);
    if (this.#callbacks.length === 1) this.#write();
  }

  /** Any error restarts the whole sequence: a failed sync may have dropped the data, and a failed rename moved it. */
  #write(): void {
    const { disk } = this.#host;
    const count = this.#callbacks.length;
    const then = this.#retryingWith(() => this.#write());
    const onDurable = then(() => this.#complete(count));
    const onRenamed = then(() => disk.syncDirectory(onDurable));
    const onSynced = then(() => disk.rename(newFileName, fileName, onRenamed));
    const onWritten = then(() => disk.sync(newFileName, onSynced));
    // An earlier attempt may have left a longer file. The frame has its length, so `load` ignores the rest.
    disk.write(newFileName, 0, writeFrame(this.#latest), onWritten);
  }

  #complete(count: number): void {
    // The entries stay in the list while they run, so that their own stores share one write.
    for (const done of this.#callbacks.slice(0, count)) done();
    this.#callbacks.splice(0, count);
    if (this.#callbacks.length > 0) this.#write();
  }

  /** Returns a function that turns the next step into a disk callback, which schedules `retry` after an error. */
  #retryingWith(retry: () => void): <Value = undefined>(next: (value: Value) => void) => DiskCallback<Value> {
    return (next) => (error, value) => (error ? this.#host.setTimer(fileName, retryUs, retry) : next(value));
  }
}

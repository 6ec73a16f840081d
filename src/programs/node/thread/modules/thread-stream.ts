/**
 * Loggers write through a thread of their own, which the package `thread-stream` starts for them. Here the module that
 * would run there runs in the program's thread, so that its lines have a time and an order in the simulation.
 */
import type * as streams from 'node:stream';
import { internal } from '../system.ts';

const { Writable } = internal<typeof streams>('stream');

type Done = (error?: Error | null) => void;

/** The stream that the module creates, often with more methods. */
interface Destination extends streams.Writable {
  flush?(done: Done): void;
  flushSync?(): void;
}

type MakeDestination = (options: unknown) => Destination | Promise<Destination>;

interface ThreadOptions {
  /** The module, as a path or as a URL. */
  readonly filename: string;
  readonly workerData: unknown;
}

/** Replaces the class that `thread-stream` exports. Buffers lines until the module is loaded. */
export class ThreadStream extends Writable {
  readonly #options: ThreadOptions;
  #destination: Destination | undefined;

  constructor(options: ThreadOptions) {
    super({ decodeStrings: false });
    this.#options = options;
  }

  override _construct(done: Done): void {
    this.#load().then(() => {
      done();
      this.emit('ready');
    }, done);
  }

  async #load(): Promise<void> {
    const { filename, workerData } = this.#options;
    const loader = internal('internal/modules/esm/loader').getOrInitializeCascadedLoader();
    let factory: unknown = await loader.import(filename, 'file:///', {});
    // Transpiled modules nest one `default` in another.
    while (typeof factory === 'object' && factory !== null && 'default' in factory) factory = factory.default;
    this.#destination = await (factory as MakeDestination)(workerData);
    this.#destination.on('error', (error) => this.destroy(error));
  }

  override _write(line: string, _encoding: BufferEncoding, done: Done): void {
    if (this.#destination?.write(line) === false) this.#destination.once('drain', () => done());
    else done();
  }

  override _final(done: Done): void {
    this.#destination?.once('close', () => done());
    this.#destination?.end();
  }

  flush(done: Done = () => undefined): void {
    if (this.#destination?.flush === undefined) process.nextTick(done);
    else this.#destination.flush(done);
  }

  flushSync(): void {
    this.#destination?.flushSync?.();
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

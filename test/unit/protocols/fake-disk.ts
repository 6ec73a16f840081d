/** A disk in memory whose acts complete when the test says so, in order, and fail where it says so. */
import type { CallbackDisk, DiskCallback, DiskError } from '../../../src/contract/index.ts';

interface Pending {
  readonly what: string;
  readonly run: () => void;
}

export class FakeDisk implements CallbackDisk {
  readonly files = new Map<string, Uint8Array>();
  /** `sync log-000001` and the like, in order of asking. */
  readonly asked: string[] = [];
  /** Acts that are to fail, named as in `asked`. */
  readonly failing = new Set<string>();
  readonly #pending: Pending[] = [];
  readonly #told: (what: string) => void;

  /** `told` hears of each act as it is asked for. */
  constructor(files: ReadonlyMap<string, Uint8Array> = new Map(), told: (what: string) => void = () => {}) {
    this.#told = told;
    for (const [name, bytes] of files) this.files.set(name, new Uint8Array(bytes));
  }

  /** What waits to complete. */
  get pending(): readonly string[] {
    return this.#pending.map(({ what }) => what);
  }

  /** Completes the oldest act. */
  step(): void {
    this.#pending.shift()?.run();
  }

  /** Completes acts until none is left, or none that passes. */
  settle(passes: (what: string) => boolean = () => true): void {
    for (;;) {
      const nth = this.#pending.findIndex(({ what }) => passes(what));
      if (nth === -1) return;
      this.#pending.splice(nth, 1)[0]!.run();
    }
  }

  list(done: DiskCallback<readonly string[]>): void {
    this.#add('list', () => done(undefined, [...this.files.keys()].sort()), done, []);
  }

  size(file: string, done: DiskCallback<number>): void {
    this.#on(file, `size ${file}`, (bytes) => bytes.length, done, 0);
  }

  read(file: string, offset: number, length: number, done: DiskCallback<Uint8Array>): void {
    const read = (bytes: Uint8Array) => bytes.slice(offset, offset + length);
    this.#on(file, `read ${file}`, read, done, new Uint8Array(0));
  }

  write(file: string, offset: number, bytes: Uint8Array, done: DiskCallback): void {
    const copy = new Uint8Array(bytes);
    const write = () => {
      const old = this.files.get(file) ?? new Uint8Array(0);
      const grown = new Uint8Array(Math.max(old.length, offset + copy.length));
      grown.set(old);
      grown.set(copy, offset);
      this.files.set(file, grown);
      done(undefined, undefined);
    };
    this.#add(`write ${file}`, write, done, undefined);
  }

  truncate(file: string, size: number, done: DiskCallback): void {
    const cut = (bytes: Uint8Array) => {
      const resized = new Uint8Array(size);
      resized.set(bytes.subarray(0, size));
      this.files.set(file, resized);
      return undefined;
    };
    this.#on(file, `truncate ${file} ${size}`, cut, done, undefined);
  }

  sync(file: string, done: DiskCallback): void {
    this.#on(file, `sync ${file}`, () => undefined, done, undefined);
  }

  rename(from: string, to: string, done: DiskCallback): void {
    const rename = (bytes: Uint8Array) => {
      this.files.delete(from);
      this.files.set(to, bytes);
      return undefined;
    };
    this.#on(from, `rename ${from} ${to}`, rename, done, undefined);
  }

  remove(file: string, done: DiskCallback): void {
    const remove = () => {
      this.files.delete(file);
      return undefined;
    };
    this.#on(file, `remove ${file}`, remove, done, undefined);
  }

  syncDirectory(done: DiskCallback): void {
    this.#add('syncDirectory', () => done(undefined, undefined), done, undefined);
  }

  #on<Value>(
    file: string,
    what: string,
    act: (bytes: Uint8Array) => Value,
    done: DiskCallback<Value>,
    nothing: Value,
  ): void {
    const run = () => {
      const bytes = this.files.get(file);
      if (bytes === undefined) done(error('missing'), nothing);
      else done(undefined, act(bytes));
    };
    this.#add(what, run, done, nothing);
  }

  #add<Value>(what: string, run: () => void, done: DiskCallback<Value>, nothing: Value): void {
    this.asked.push(what);
    this.#told(what);
    this.#pending.push({ what, run: this.failing.has(what) ? () => done(error('io'), nothing) : run });
  }
}

function error(code: DiskError['code']): DiskError {
  return { code, message: code };
}

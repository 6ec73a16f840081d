/**
 * Node's timers, on the monotonic clock of the running process. Each one that fires is an event of its own. `ref` and
 * `unref` have no effect, because a process never ends by itself.
 */
import { refuseOwnCall } from '../sandbox/guard.ts';
import { functionsOnStack } from '../sandbox/stack-trace.ts';
import { checkCallback } from './jobs.ts';
import { running, type ScopeProcess } from './scope.ts';

type Callback = (...values: unknown[]) => void;

const maxDelayMs = 2 ** 31 - 1;
/** One turn of the event loop. Without it, code that polls with `setImmediate` would stop the time. */
export const turnUs = 10;

/** The timers whose number has been asked for. That is rare, so the others have none. */
const numberedTimers = new WeakMap<ScopeProcess, Timeout[]>();

export class Timeout {
  readonly #owner = running.scope?.process;
  readonly #name: string;
  readonly #delayUs: number;
  readonly #repeats: boolean;
  readonly #callback: Callback;
  readonly #values: readonly unknown[];
  #cancel: (() => void) | undefined;
  #isClosed = false;
  #hasRef = true;
  #number: number | undefined;

  constructor(name: string, delayUs: number, repeats: boolean, callback: Callback, values: readonly unknown[]) {
    checkCallback(callback);
    this.#name = name;
    this.#delayUs = delayUs;
    this.#repeats = repeats;
    this.#callback = callback;
    this.#values = values;
    // A package may start a timer while it loads, for example to clean a cache. That timer never fires.
    if (this.#owner === undefined && running.scope !== undefined)
      refuseOwnCall('sets a timer outside any process', 'set it in `peer` or `boot`');
    this.refresh();
  }

  refresh(): this {
    this.#cancel?.();
    if (!this.#isClosed && this.#owner?.isAlive && running.scope !== undefined)
      this.#cancel = this.#owner.addTimer(this.#name, this.#delayUs, this.#fire.bind(this));
    return this;
  }

  /** An interval is armed again after its callback, but before the jobs of that callback, as in Node. */
  #fire(): void {
    this.#cancel = undefined;
    Reflect.apply(this.#callback, this, this.#values);
    if (this.#repeats) this.refresh();
  }

  close(): this {
    this.#isClosed = true;
    this.#cancel?.();
    this.#cancel = undefined;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    this.#number ??= this.#owner && numberedTimers.getOrInsertComputed(this.#owner, () => []).push(this);
    return this.#number ?? 0;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Names a timer after the two innermost functions that have called `setter`, as in `retry/sleep`. The adversary looks
 * for rare names, so equal timers need equal names. Names are also part of the ids of decisions. They have no line
 * numbers, so a failure file stays valid after an edit elsewhere.
 */
export function timerNameOf(setter: (...values: never[]) => unknown): string {
  return functionsOnStack(setter, 2).reverse().join('/') || 'timer';
}

export function delayUsOf(ms: unknown): number {
  const delayMs = Number(ms);
  return 1_000 * (delayMs >= 1 && delayMs <= maxDelayMs ? Math.trunc(delayMs) : 1);
}

function setTimeout(callback: Callback, ms?: unknown, ...values: unknown[]): Timeout {
  return new Timeout(timerNameOf(setTimeout), delayUsOf(ms), false, callback, values);
}

function setInterval(callback: Callback, ms?: unknown, ...values: unknown[]): Timeout {
  return new Timeout(timerNameOf(setInterval), delayUsOf(ms), true, callback, values);
}

function setImmediate(callback: Callback, ...values: unknown[]): Timeout {
  return new Timeout(timerNameOf(setImmediate), turnUs, false, callback, values);
}

function clearTimeout(timer: unknown): void {
  const process = running.scope?.process;
  if (timer instanceof Timeout) timer.close();
  else if (process !== undefined && Object(timer) !== timer) numberedTimers.get(process)?.[Number(timer) - 1]?.close();
}

export const timerFunctions = {
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout,
  clearInterval: clearTimeout,
  clearImmediate: clearTimeout,
};

/**
 * The crashes of a program's child processes. One death is one crash, although it may end further processes:
 *
 * 1. `node` dies of SIGSEGV.
 * 2. Its parent `timeout` raises the same signal, to pass the status on. That is no second crash.
 * 3. The program, a shell, exits with 139. That exit takes the place of the crash, and names it.
 */
import type { ChildDeath, Exit } from './guest.ts';
import { signalNumbers } from './signal-numbers.ts';

/** A process that ends later has survived the crash. */
const maxDelayUs = 1_000_000;

export interface ChildCrash {
  /** Of its binary. */
  readonly name: string;
  readonly signal: string;
  /** The signal, and the error that the program has printed before it. */
  readonly error: string;
  readonly event: number;
  readonly atUs: number;
}

export class ChildCrashes {
  readonly #crashes: ChildCrash[] = [];
  /** The latest crash since the program's start, and the process that may pass it on. */
  #latest: { readonly crash: ChildCrash; readonly parentId: number } | undefined;
  #hasWorkedSince = false;

  get all(): readonly ChildCrash[] {
    return this.#crashes;
  }

  processStarted(): void {
    this.#latest = undefined;
  }

  tookOnWork(): void {
    this.#hasWorkedSince = true;
  }

  add(crash: ChildCrash, { pid, parentId }: ChildDeath): void {
    const earlier = this.#justBefore(crash.atUs);
    const isPassedOn = earlier?.signal === crash.signal && this.#latest?.parentId === pid;
    this.#latest = { crash: isPassedOn ? earlier : crash, parentId };
    this.#hasWorkedSince = false;
    if (!isPassedOn) this.#crashes.push(crash);
  }

  /** The latest crash, if the exit code reports its signal as a shell does, or if a failure follows it at once. */
  behind({ code, signal }: Exit, atUs: number): ChildCrash | undefined {
    const crash = this.#latest?.crash;
    if (crash === undefined || code === 0) return undefined;
    const reportsSignal = signal === undefined && code - 128 === signalNumbers[crash.signal];
    return reportsSignal ? crash : this.#justBefore(atUs);
  }

  dropLatest(): void {
    this.#crashes.pop();
    this.#latest = undefined;
  }

  #justBefore(atUs: number): ChildCrash | undefined {
    const crash = this.#hasWorkedSince ? undefined : this.#latest?.crash;
    return crash && atUs - crash.atUs <= maxDelayUs ? crash : undefined;
  }
}

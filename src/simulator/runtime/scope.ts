/** The owner of the protocol code that runs now. `Date.now`, `Math.random`, `setTimeout` and promises act on it. */
import { hashText } from '../random/index.ts';
import { RandomSequence } from './random-sequence.ts';

/** A process, or code outside any process, such as the top level of a module. */
export interface CodeScope {
  /** Undefined outside a process. */
  readonly process: ScopeProcess | undefined;
  wallClockUs(): number;
  monotonicUs(): number;
  /** Each name has its own sequence. */
  randomSequence(name: string): RandomSequence;
}

export interface ScopeProcess {
  readonly nodeName: string;
  /** False after its crash. */
  readonly isAlive: boolean;
  /** Unlike a timer of `host.setTimer`, this one replaces no other of its name. Returns a function that cancels it. */
  addTimer(name: string, delayUs: number, fire: () => void): () => void;
}

/** A plain object, because the simulator writes to it twice per handler. */
export const running: { scope: CodeScope | undefined; hasJobs: boolean } = { scope: undefined, hasJobs: false };

/** 2026-01-01, the default of `start-date`. */
const standingTimeUs = 1_767_225_600_000_000;

/** Time stands still in this scope, and its randomness depends only on the key. */
export class StaticScope implements CodeScope {
  readonly process = undefined;
  readonly #key: string;
  #sequences: Map<string, RandomSequence> | undefined;

  constructor(key: string) {
    this.#key = key;
  }

  wallClockUs(): number {
    return standingTimeUs;
  }

  monotonicUs(): number {
    return 0;
  }

  randomSequence(name: string): RandomSequence {
    this.#sequences ??= new Map();
    return this.#sequences.getOrInsertComputed(name, () => new RandomSequence(hashText(this.#key), hashText(name)));
  }
}

/** `state()` has no scope, so that watching a run cannot change it. */
export function currentScope(): CodeScope {
  return running.scope ?? new StaticScope('');
}

export function runInScope<Result>(scope: CodeScope, callback: () => Result): Result {
  const outer = running.scope;
  running.scope = scope;
  try {
    return callback();
  } finally {
    running.scope = outer;
  }
}

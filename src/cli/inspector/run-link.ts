/**
 * The channel between the worker thread that executes the debugged run and the main thread, which serves the debugger.
 * The worker never returns to its event loop, so it blocks until each reply arrives, and shares its counters through
 * shared memory.
 */
import type { MessagePort } from 'node:worker_threads';
import type { DebugHooks, ProgramThread, SourceMappedFile } from '../../simulator/sandbox/debug-hooks.ts';

// Saved before the determinism sandbox replaces `Atomics.wait`.
const { wait } = Atomics;

export type RunMessage =
  | { readonly type: 'compiled'; readonly file: SourceMappedFile }
  | { readonly type: 'program'; readonly thread: ProgramThread }
  | { readonly type: 'protocol'; readonly threadId: number }
  | { readonly type: 'ended'; readonly digest: string | undefined };

const slots = { isAnswered: 0, pausedThreads: 1, wasPaused: 2, limitMs: 3, batchCount: 4 } as const;

/** The worker and the main thread each have an instance, backed by the same shared memory. */
export class RunLink {
  readonly memory: Int32Array;

  constructor(memory: Int32Array = new Int32Array(new SharedArrayBuffer(4 * Object.keys(slots).length))) {
    this.memory = memory;
  }

  /** The limit of CPU time for the running batch of handlers; 0 if it has none. */
  get limitMs(): number {
    return Atomics.load(this.memory, slots.limitMs);
  }

  get batchCount(): number {
    return Atomics.load(this.memory, slots.batchCount);
  }

  /** Blocks until the main thread calls `answer`. */
  send(port: MessagePort, message: RunMessage): void {
    Atomics.store(this.memory, slots.isAnswered, 0);
    port.postMessage(message);
    while (Atomics.load(this.memory, slots.isAnswered) === 0) wait(this.memory, slots.isAnswered, 0);
  }

  answer(): void {
    Atomics.store(this.memory, slots.isAnswered, 1);
    Atomics.notify(this.memory, slots.isAnswered);
  }

  setPausedThreads(count: number): void {
    Atomics.store(this.memory, slots.pausedThreads, count);
    Atomics.store(this.memory, slots.wasPaused, 1);
  }

  /**
   * Whether the debugger has paused since the last call. This resets the flag, so only one watchdog per run may call
   * it.
   */
  wasPaused(): boolean {
    return Atomics.exchange(this.memory, slots.wasPaused, 0) + Atomics.load(this.memory, slots.pausedThreads) > 0;
  }

  hooks(port: MessagePort): DebugHooks {
    return {
      threadStarted: (thread) => this.send(port, { type: 'program', thread }),
      fileCompiled: (file) => this.send(port, { type: 'compiled', file }),
      setTimeLimit: (ms) => {
        Atomics.add(this.memory, slots.batchCount, 1);
        Atomics.store(this.memory, slots.limitMs, Math.min(Math.ceil(ms), 2 ** 31 - 1));
      },
      wasPaused: () => this.wasPaused(),
    };
  }
}

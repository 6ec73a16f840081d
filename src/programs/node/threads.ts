/**
 * Starts a worker thread for each simulated Node process. A few start ahead of time, so that their startup runs on
 * another core. Each runs `main.cjs`, the bundle of tutti's own code for such threads.
 */
import { readFileSync } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { defined } from '../../base/assert.ts';
import { shippedPath } from '../../base/installation/shipped-files.ts';
import { runUnguarded } from '../../simulator/sandbox/guard.ts';
import { Channel, type ChannelEnd, createChannelEnds, defaultMemoryMb } from './channel.ts';
import type { BundleCode } from './modules/calls.ts';

export interface NodeThread {
  readonly worker: Worker;
  readonly channel: Channel;
}

export interface ThreadData extends ChannelEnd {
  readonly filename: string;
  readonly source: string;
  /** V8's code cache of `source`. */
  readonly code: BundleCode | undefined;
}

const filename = shippedPath('dist/programs/node/thread/main.cjs');
let source: string | undefined;
let code: BundleCode | undefined;

/**
 * Keeps V8's code cache of the bundle for later threads. V8 compiles lazily, so the process that has handled the most
 * `events` has the fullest cache.
 */
export function saveBundleCode(saved: BundleCode): void {
  if (saved.events > (code?.events ?? 0)) code = saved;
}

/** A spare thread takes about 10 MB, and does not keep tutti alive. */
const spareCount = 2;
const spares: NodeThread[] = [];

/** A thread that has run no program. The limit of its heap is fixed when it starts. */
export function takeThread(memoryMb: number): NodeThread {
  // The simulator's guard bans real I/O and real clocks during a run.
  if (memoryMb !== defaultMemoryMb) return runUnguarded(() => startThread(memoryMb));
  while (spares.length <= spareCount) spares.push(runUnguarded(() => startThread(memoryMb)));
  return defined(spares.shift(), 'a spare thread');
}

function startThread(memoryMb: number): NodeThread {
  source ??= `(function (require, __dirname) {'use strict';${readFileSync(filename, 'utf8')}\n})`;
  const ends = createChannelEnds();
  const worker = new Worker(shippedPath('dist/programs/node/thread/start.cjs'), {
    workerData: { ...ends.thread, filename, source, code } satisfies ThreadData,
    transferList: [ends.thread.port],
    env: {},
    execArgv: ['--expose-internals'],
    // The program's output goes through system calls. Nothing reads these streams.
    stdout: true,
    stderr: true,
    resourceLimits: { maxOldGenerationSizeMb: memoryMb },
  });
  worker.unref();
  // A run blocks the event loop, so `error` fires only afterwards. By then the watchdog has reported the dead thread.
  worker.on('error', () => undefined);
  return { worker, channel: new Channel(ends.simulator, 'simulator') };
}

/**
 * Threads that run programs. The simulator is synchronous: it hands one event to the thread, waits until the program is at
 * rest, and reads the answer. Threads are used again, because starting one takes longer than most runs.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { handlerLimitMs } from '../simulator/sandbox/time-limit.ts';
import {
  type ClockReadings,
  memoryMb,
  type ProgramAnswer,
  type ProgramCall,
  type ProgramEvent,
  type TransformedModule,
} from './messages.ts';
import { ThreadProgress } from './thread-progress.ts';

// Taken before the guard bans them for protocol code.
const { load, notify, store, wait } = Atomics;

/** How often the thread is checked while the simulator waits. */
const checkMs = 200;

/** Of a child process or a crashed thread nothing can be read. */
interface ThreadStart {
  readonly port: MessagePort;
  readonly turn: Int32Array;
  readonly clocks: ClockReadings;
}

/** Of all threads. Transforming takes most of the time of a first start, so only one copy of a program does it. */
const transformed: TransformedModule[] = [];

class ProgramThread {
  /** Whether an event is without answer. */
  isWorking = false;
  isSpent = false;
  /** The file of the latest program. */
  program = '';
  /** How many entries of `transformed` the thread has. */
  #transformedCount = 0;
  readonly #worker: Worker;
  readonly #port: MessagePort;
  /** Whose turn it is, and the number that the system gives the thread. */
  readonly #turn = new Int32Array(new SharedArrayBuffer(8));

  constructor(clocks: ClockReadings) {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    const workerData: ThreadStart = { port: port2, turn: this.#turn, clocks };
    this.#worker = new Worker(new URL('./inside/main.js', import.meta.url), {
      workerData,
      transferList: [port2],
      env: {},
      execArgv: ['--no-warnings'],
      // The program has output streams of its own. Nothing may read those of the thread.
      stdout: true,
      stderr: true,
      resourceLimits: { maxOldGenerationSizeMb: memoryMb },
    });
    this.#worker.unref();
    // Errors arrive only after the run. The missing answer has been reported by then.
    this.#worker.on('error', () => undefined);
  }

  /** @throws NoAnswer if the program does not come to rest, or its thread is gone. */
  call(event: ProgramEvent, clocks: ClockReadings): ProgramAnswer {
    this.isWorking = true;
    this.#port.postMessage({
      event,
      clocks,
      transformed: transformed.slice(this.#transformedCount),
    } satisfies ProgramCall);
    store(this.#turn, 0, 1);
    notify(this.#turn, 0);
    this.#awaitAnswer();
    const answer = (receiveMessageOnPort(this.#port) as { message: ProgramAnswer }).message;
    this.#transformedCount = transformed.push(...answer.transformed);
    this.isWorking = false;
    this.isSpent ||= answer.isSpent;
    return answer;
  }

  #awaitAnswer(): void {
    let progress: ThreadProgress | undefined;
    // The thread may still wake the simulator for the answer before this one. So only the value counts.
    while (load(this.#turn, 0) === 1) {
      if (wait(this.#turn, 0, 1, checkMs) !== 'timed-out') continue;
      const systemNumber = load(this.#turn, 1);
      // The thread has not started yet.
      if (systemNumber === 0) continue;
      progress ??= new ThreadProgress(this.#worker.threadId, systemNumber, handlerLimitMs());
      progress.check(checkMs);
    }
  }

  terminate(): void {
    void this.#worker.terminate();
  }
}

export type { ProgramThread };

const idle: ProgramThread[] = [];

/** More threads than this are not kept: each takes about 30 MB. */
const maxIdle = 16;

/** A thread that has run this program before, if there is one: it has compiled the program's modules. */
export function takeThread(program: string, clocks: ClockReadings): ProgramThread {
  const known = idle.findLastIndex((thread) => thread.program === program);
  const [thread = new ProgramThread(clocks)] = idle.splice(known, 1);
  thread.program = program;
  return thread;
}

/** The program is over. Its thread can run another one, unless something of the program stays. */
export function releaseThread(thread: ProgramThread): void {
  if (thread.isWorking || thread.isSpent || idle.length >= maxIdle) {
    thread.terminate();
    return;
  }
  const { isSpent } = thread.call({ type: 'end' }, { monotonicUs: 0, wallUs: 0 });
  if (isSpent) thread.terminate();
  else idle.push(thread);
}

/** The next programs get new threads. */
export function endIdleThreads(): void {
  for (const thread of idle.splice(0)) thread.terminate();
}

/**
 * The channel between the simulator and the worker thread that runs one simulated Node process. Only one side runs at a
 * time: it sends messages, passes the turn, and blocks until the turn comes back.
 */
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { ClockReadings, GuestState, MachineEvent, ProcessSpec, SystemCalls } from '../machine/guest.ts';
import type { ModuleCalls } from './modules/calls.ts';

// Saved before they are patched: on the simulator's thread to detect nondeterminism, on the worker to simulate time.
const { load, notify, store, wait } = Atomics;
const receive = receiveMessageOnPort;

export const defaultMemoryMb = 512;

/** A process may use this much heap, and as much in buffers. */
export function memoryMbOf({ memoryMb }: ProcessSpec): number {
  return memoryMb ?? defaultMemoryMb;
}

/** The machine's system calls, and the calls of Node's module loader. */
export interface ThreadCalls extends SystemCalls {
  readonly modules: ModuleCalls;
}

/** One event for the process to handle, and the time at which it happens. */
export type TimedEvent = readonly [event: MachineEvent, clocks: ClockReadings];
export type Call = [group: keyof ThreadCalls, name: string, ...parameters: unknown[]];

/**
 * `GuestState` ends a step: the process now waits, or has exited. The thread gets a reply to the last message of its
 * turn: the result of a call, or the next step.
 */
export type ThreadMessage = Call | GuestState;

export interface ChannelEnd {
  readonly port: MessagePort;
  /** Indexed by `turnSlot` and `threadIdSlot`. */
  readonly shared: Int32Array;
}

const turnSlot = 0;
const threadIdSlot = 1;
const sides = { simulator: 0, thread: 1 } as const;

export class Channel {
  readonly #port: MessagePort;
  readonly #post: (message: unknown) => void;
  readonly #shared: Int32Array;
  readonly #otherSide: number;

  constructor({ port, shared }: ChannelEnd, side: keyof typeof sides) {
    this.#port = port;
    this.#post = port.postMessage.bind(port);
    this.#shared = shared;
    this.#otherSide = 1 - sides[side];
  }

  /** Linux's id of the thread; -1 on other systems, and 0 until the thread runs. */
  get threadId(): number {
    return load(this.#shared, threadIdSlot);
  }

  set threadId(id: number) {
    store(this.#shared, threadIdSlot, id);
  }

  send(message: unknown): void {
    this.#post(message);
  }

  /** Undefined after the last message. */
  receive(): unknown {
    return receive(this.#port)?.message;
  }

  passTurn(): void {
    store(this.#shared, turnSlot, this.#otherSide);
    notify(this.#shared, turnSlot);
  }

  /** False after the timeout. */
  awaitTurn(timeoutMs?: number): boolean {
    // A wake-up may be left over from an earlier turn, so check the value again.
    while (load(this.#shared, turnSlot) === this.#otherSide) {
      if (wait(this.#shared, turnSlot, this.#otherSide, timeoutMs) === 'timed-out') return false;
    }
    return true;
  }
}

/** Sending a view copies the whole buffer behind it. This copies only the bytes in view. */
export function copyOfView(value: unknown): unknown {
  return value instanceof Uint8Array && value.length < value.buffer.byteLength ? new Uint8Array(value) : value;
}

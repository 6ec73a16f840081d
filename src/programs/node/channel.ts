/**
 * The channel between the simulator and the worker thread that runs one simulated Node process. Only one side runs at a
 * time: it sends messages, passes the turn, and blocks until the turn comes back.
 */
import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { ClockReadings, GuestState, MachineEvent, ProcessSpec, SystemCalls } from '../machine/guest.ts';
import type { SocketPreview } from '../machine/network/calls.ts';
import { MailboxReader, MailboxWriter } from './mailbox.ts';
import type { ModuleCalls } from './modules/calls.ts';

// Saved before they are patched: on the simulator's thread to detect nondeterminism, on the worker to simulate time.
const { load, notify, store, wait } = Atomics;
const receive = receiveMessageOnPort;

export const defaultMemoryMb = 512;

/** A process may use this much heap, and as much in buffers. */
export function memoryMbOf({ memoryMb }: ProcessSpec): number {
  return memoryMb ?? defaultMemoryMb;
}

export interface ThreadSpec extends ProcessSpec {
  readonly recordsSources: boolean;
}

/** The machine's system calls, and the calls of Node's module loader. */
export interface ThreadCalls extends SystemCalls {
  readonly modules: ModuleCalls;
}

/** The most that the process reads from a socket at once, as in libuv. */
export const maxReadBytes = 65_536;

/** One event for the process to handle, the time at which it happens, and answers that save it calls. */
export type TimedEvent = readonly [
  event: MachineEvent,
  clocks: ClockReadings,
  closedCount: number,
  preview: SocketPreview | undefined,
  watchesTurns: boolean,
];
export type ThreadCall = [group: keyof ThreadCalls, name: string, ...parameters: unknown[]];

/**
 * `GuestState` ends a time slice: the process now waits, or has exited. The thread gets a reply to the last message of
 * its turn: the result of a call, or the next event.
 */
export type ThreadMessage = ThreadCall | GuestState;

export interface ChannelEnd {
  /** For messages that a mailbox does not take. */
  readonly port: MessagePort;
  /** Indexed by `slots`. */
  readonly shared: Int32Array;
  readonly inbox: SharedArrayBuffer;
  readonly outbox: SharedArrayBuffer;
}

/** `mailBytes` and `posted` describe the messages of the latest turn: in the mailbox, and then on the port. */
const slots = { turn: 0, threadId: 1, mailBytes: 2, posted: 3 } as const;
const sides = { simulator: 0, thread: 1 } as const;
const mailboxBytes = 2 ** 18;

export function createChannelEnds(): Readonly<Record<keyof typeof sides, ChannelEnd>> {
  const { port1, port2 } = new MessageChannel();
  const shared = new Int32Array(new SharedArrayBuffer(4 * Object.keys(slots).length));
  const toThread = new SharedArrayBuffer(mailboxBytes);
  const toSimulator = new SharedArrayBuffer(mailboxBytes);
  return {
    simulator: { port: port1, shared, inbox: toSimulator, outbox: toThread },
    thread: { port: port2, shared, inbox: toThread, outbox: toSimulator },
  };
}

export class Channel {
  readonly #port: MessagePort;
  readonly #post: (message: unknown) => void;
  readonly #shared: Int32Array;
  readonly #inbox: MailboxReader;
  readonly #outbox: MailboxWriter;
  readonly #otherSide: number;
  #postedCount = 0;
  #unreadPostedCount = 0;

  constructor({ port, shared, inbox, outbox }: ChannelEnd, side: keyof typeof sides) {
    this.#port = port;
    this.#post = port.postMessage.bind(port);
    this.#shared = shared;
    this.#inbox = new MailboxReader(inbox);
    this.#outbox = new MailboxWriter(outbox);
    this.#otherSide = 1 - sides[side];
  }

  /** Linux's id of the thread; -1 on other systems, and 0 until the thread runs. */
  get threadId(): number {
    return load(this.#shared, slots.threadId);
  }

  set threadId(id: number) {
    store(this.#shared, slots.threadId, id);
  }

  get hasMessage(): boolean {
    return !this.#inbox.isEmpty || this.#unreadPostedCount > 0;
  }

  send(message: unknown): void {
    // After one message on the port, the rest of the turn follows it, to keep the order.
    if (this.#postedCount === 0 && this.#outbox.add(message)) return;
    this.#post(Array.isArray(message) ? message.map(copyOfView) : copyOfView(message));
    this.#postedCount++;
  }

  receive(): unknown {
    if (!this.#inbox.isEmpty) return this.#inbox.read();
    this.#unreadPostedCount--;
    return receive(this.#port)?.message;
  }

  passTurn(): void {
    this.#shared[slots.mailBytes] = this.#outbox.finish();
    this.#shared[slots.posted] = this.#postedCount;
    this.#postedCount = 0;
    store(this.#shared, slots.turn, this.#otherSide);
    notify(this.#shared, slots.turn);
  }

  /** False after the timeout. */
  awaitTurn(timeoutMs?: number): boolean {
    // A wake-up may be left over from an earlier turn, so check the value again.
    while (load(this.#shared, slots.turn) === this.#otherSide) {
      if (wait(this.#shared, slots.turn, this.#otherSide, timeoutMs) === 'timed-out') return false;
    }
    this.#inbox.begin(load(this.#shared, slots.mailBytes));
    this.#unreadPostedCount = load(this.#shared, slots.posted);
    return true;
  }
}

/** Posting a view copies the whole buffer behind it. This copies only the bytes in view. */
function copyOfView(value: unknown): unknown {
  return value instanceof Uint8Array && value.length < value.buffer.byteLength ? new Uint8Array(value) : value;
}

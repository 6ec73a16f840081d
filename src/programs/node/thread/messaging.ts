/** `MessageChannel`, `BroadcastChannel` and `Atomics` within one thread. Programs use them to yield and to sleep. */
import { AsyncResource } from 'node:async_hooks';
import { defined } from '../../../base/assert.ts';
import { keepAlive, queueClose, queueTask, requestRealTurns, runTask, wakeUp } from './event-loop.ts';
import { binding, internal, type NodeInternal, replace } from './system.ts';
import { spendTime } from './time.ts';

export function installMessagePorts(): void {
  replacePorts();
  replaceBroadcastChannel();
  replaceWaits();
}

/**
 * One turn of Node's real event loop closes a port, the next one its peer. The current turn may be past its close
 * phase.
 */
const turnsToClose = 3;

/** In one turn, a port delivers the messages that it had at first, or this many if further ones arrive. */
const messagesPerTurn = 1_000;

interface Inbox {
  readonly messages: { readonly message: unknown }[];
  /** Listeners run in the asynchronous context in which the port was created. */
  readonly context: AsyncResource;
}

/** By open port, in the order of libuv's list of async handles. */
const inboxes = new Map<NodeInternal, Inbox>();

const isListening = (port: NodeInternal): boolean => port.listenerCount('message') > 0;

/** Like `uv__async_io`: one port delivers all its messages before the next port delivers any. */
function deliverMessages(): void {
  for (const [port, inbox] of [...inboxes]) {
    // Each port moves to the end of the list, so a port that a listener creates follows the listener's own port.
    inboxes.delete(port);
    inboxes.set(port, inbox);
    const { messages, context } = inbox;
    const hasMessage = () => messages.length > 0 && isListening(port);
    for (let left = Math.max(messages.length, messagesPerTurn); left > 0 && hasMessage(); left--) {
      const { message } = defined(messages.shift(), 'the next message');
      runTask(() => context.runInAsyncScope(() => port.emit('message', message)));
    }
    if (hasMessage()) wakeUp(deliverMessages);
  }
}

/** The real ports clone and transfer. Each message is taken out at once, before the real loop can deliver it. */
function replacePorts(): void {
  const { MessagePort, receiveMessageOnPort } = internal('internal/worker/io');
  const { kNewListener } = internal('internal/event_target');
  const { postMessage, close, ref, unref, dispatchEvent, [kNewListener]: onNewListener } = MessagePort.prototype;
  const closed = new WeakSet<object>();
  const collect = (port: NodeInternal) => {
    const { messages } = defined(inboxes.get(port), 'the inbox of a port');
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port))
      messages.push(next);
    if (messages.length > 0) wakeUp(deliverMessages);
  };
  replace(MessagePort.prototype, {
    postMessage(...args: unknown[]) {
      const isPosted = postMessage.apply(this, args);
      for (const port of inboxes.keys()) if (isListening(port)) collect(port);
      return isPosted;
    },
    // Node calls this for the first listener.
    ref() {
      if (closed.has(this)) return;
      ref.call(this);
      keepAlive(this, true);
    },
    // Node calls this after `ref`, and before `listenerCount` includes the listener.
    [kNewListener](size: number, type: string, ...rest: unknown[]) {
      onNewListener.call(this, size, type, ...rest);
      if (type === 'message' && inboxes.has(this)) collect(this);
    },
    // Node calls this for each new port.
    unref() {
      if (closed.has(this)) return;
      unref.call(this);
      keepAlive(this, false);
      inboxes.getOrInsertComputed(this, () => ({ messages: [], context: new AsyncResource('MESSAGEPORT') }));
    },
    close(...args: unknown[]) {
      close.apply(this, args);
      requestRealTurns(turnsToClose);
    },
    dispatchEvent(event: Event) {
      if (event.type !== 'close') return dispatchEvent.call(this, event);
      closed.add(this);
      keepAlive(this, false);
      queueClose(() => {
        inboxes.delete(this);
        dispatchEvent.call(this, event);
      });
      return true;
    },
  });
  replaceExports({
    receiveMessageOnPort(source: NodeInternal) {
      const port = source?.[symbolOf(source, 'kHandle')] ?? source;
      return inboxes.get(port)?.messages.shift() ?? receiveMessageOnPort(source);
    },
  });
}

/** Node's channels of one name span all threads, and so all machines. So the real name includes the thread. */
function replaceBroadcastChannel(): void {
  const { BroadcastChannel: Real } = internal('internal/worker/io');
  const { threadId } = binding('worker');
  const BroadcastChannel = new Proxy(Real, {
    construct(_real, args, newTarget) {
      if (args.length === 0) return new Real();
      const name = `${args[0]}`;
      const channel: NodeInternal = Reflect.construct(Real, [`${threadId}:${name}`], newTarget);
      channel[symbolOf(channel, 'kName')] = name;
      return channel;
    },
  });
  Real.prototype.constructor = BroadcastChannel;
  replaceExports({ BroadcastChannel });
  replace(globalThis, { BroadcastChannel });
}

function replaceExports(exports: Readonly<Record<string, unknown>>): void {
  for (const id of ['internal/worker/io', 'worker_threads']) replace(internal(id), exports);
}

/** Finds the key of a field that Node does not export. Returns an unused key if the value lacks that field. */
function symbolOf(value: unknown, description: string): symbol {
  return Object.getOwnPropertySymbols(Object(value)).find((key) => key.description === description) ?? Symbol();
}

interface Waiter {
  readonly buffer: ArrayBufferLike;
  readonly offset: number;
  readonly resolve: (outcome: string) => void;
}

function replaceWaits(): void {
  const { wait, notify } = Atomics;
  const { setTimeout } = globalThis;
  const waiters = new Set<Waiter>();
  const offsetOf = (array: Int32Array, index: number) => array.byteOffset + index * array.BYTES_PER_ELEMENT;
  const limitMs = (timeout: unknown) => (Number.isNaN(Number(timeout)) ? Infinity : Math.max(0, Number(timeout)));
  const wake = (waiter: Waiter, outcome: string) => waiters.delete(waiter) && queueTask(() => waiter.resolve(outcome));
  replace(Atomics, {
    // No other thread exists that could end the wait early.
    wait(array: Int32Array, index: number, value: number, timeout: unknown) {
      const outcome = wait(array, index, value, 0);
      if (outcome === 'timed-out') spendTime(Math.ceil(limitMs(timeout) * 1_000));
      return outcome;
    },
    waitAsync(array: Int32Array, index: number, value: number, timeout: unknown) {
      const outcome = wait(array, index, value, 0);
      const timeoutMs = limitMs(timeout);
      if (outcome === 'not-equal' || timeoutMs === 0) return { async: false, value: outcome };
      const promise = new Promise((resolve) => {
        const waiter = { buffer: array.buffer, offset: offsetOf(array, index), resolve };
        waiters.add(waiter);
        if (timeoutMs < Infinity) setTimeout(wake, timeoutMs, waiter, 'timed-out').unref();
      });
      return { async: true, value: promise };
    },
    notify(array: Int32Array, index: number, count = Infinity) {
      notify(array, index, count);
      const woken = [...waiters]
        .filter(({ buffer, offset }) => buffer === array.buffer && offset === offsetOf(array, index))
        .slice(0, Math.max(0, count));
      for (const waiter of woken) wake(waiter, 'ok');
      return woken.length;
    },
  });
}

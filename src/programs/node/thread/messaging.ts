/** `MessageChannel` and `Atomics` within one thread. Programs use them to yield and to sleep. */
import { keepAlive, queueClose, queueTask, requestRealTurns } from './event-loop.ts';
import { internal, type NodeInternal, replace } from './system.ts';
import { spendTime } from './time.ts';

export function installMessagePorts(): void {
  replacePorts();
  replaceWaits();
}

/**
 * One turn of Node's real event loop closes a port, the next one its peer. The current turn may be past its close
 * phase.
 */
const turnsToClose = 3;

/** The real ports clone and transfer. Each message is taken out at once, before the real loop can deliver it. */
function replacePorts(): void {
  const { MessagePort, receiveMessageOnPort } = internal('internal/worker/io');
  const { kNewListener } = internal('internal/event_target');
  const { postMessage, close, ref, unref, dispatchEvent, [kNewListener]: onNewListener } = MessagePort.prototype;
  const listening = new Set<NodeInternal>();
  const closed = new WeakSet<object>();
  const collect = (port: NodeInternal) => {
    for (let next = receiveMessageOnPort(port); next !== undefined; next = receiveMessageOnPort(port)) {
      const { message } = next;
      queueTask(() => port.emit('message', message));
    }
  };
  replace(MessagePort.prototype, {
    postMessage(...args: unknown[]) {
      postMessage.apply(this, args);
      for (const port of listening) if (port.listenerCount('message') > 0) collect(port);
    },
    // Node calls this for the first listener.
    ref() {
      if (closed.has(this)) return;
      ref.call(this);
      keepAlive(this, true);
      listening.add(this);
    },
    // Node calls this after `ref`, and before `listenerCount` includes the listener.
    [kNewListener](size: number, type: string, ...rest: unknown[]) {
      onNewListener.call(this, size, type, ...rest);
      if (type === 'message' && listening.has(this)) collect(this);
    },
    unref() {
      unref.call(this);
      keepAlive(this, false);
    },
    close(...args: unknown[]) {
      close.apply(this, args);
      requestRealTurns(turnsToClose);
    },
    dispatchEvent(event: Event) {
      if (event.type !== 'close') return dispatchEvent.call(this, event);
      closed.add(this);
      listening.delete(this);
      keepAlive(this, false);
      queueClose(() => dispatchEvent.call(this, event));
      return true;
    },
  });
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

/**
 * Gives each event of a protocol its own task of the event loop. The simulator runs the ticks and microtasks of one
 * event before the next event, so a real node must do the same. This file runs in Node and in browsers.
 */
import { Queue } from '../base/queue.ts';

/**
 * Runs `event` after all events that were queued earlier, and after their jobs. An exception is uncaught.
 *
 * Node runs all queued immediates before it reads a socket again. So the queue holds only the frames of one round of
 * reads, and a slow node still fills the buffers of its senders (backpressure).
 */
export const queueEvent: (event: () => void) => void =
  typeof setImmediate === 'function' ? (event) => void setImmediate(event) : queueInBrowser();

/** Browsers delay a nested `setTimeout` by 4 ms, and by a second in a hidden tab. They do not delay a message. */
function queueInBrowser(): (event: () => void) => void {
  const events = new Queue<() => void>();
  const { port1, port2 } = new MessageChannel();
  port1.addEventListener('message', () => events.shift()?.());
  port1.start();
  return (event) => {
    events.push(event);
    port2.postMessage(undefined);
  };
}

/** The application's message handler, as the library under test sees it: the function `deliver` of a subscription. */
import type { IncomingMessage } from './definition.ts';
import { listen, type UserChannel } from './simulation.ts';

/** A failing handler works for this time first, so that further messages queue up in the library. */
const workMs = 100;

class HandlerError extends Error {
  override readonly name = 'HandlerError';
}

/** The result of `deliver`. `await` calls `then` for a subclass of `Promise`, so each use of the result shows. */
class Delivery extends Promise<undefined> {
  isUsed = false;

  static override get [Symbol.species]() {
    return Promise;
  }

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise.
  override then<Value = undefined, Other = never>(
    onResolved?: ((value: undefined) => Value | PromiseLike<Value>) | null,
    onRejected?: ((reason: unknown) => Other | PromiseLike<Other>) | null,
  ): Promise<Value | Other> {
    this.isUsed = true;
    return super.then(onResolved, onRejected);
  }
}

/**
 * Fails one delivery during the fault `handler-error`. The error must reach the caller of the user's callback:
 *
 * - `deliver(message).then(ack, nack)` expects a rejection, and an exception would pass by `nack`.
 * - `socket.on('message', deliver)` ignores the promise, so a rejection would end the process unseen by the socket.
 *
 * So the delivery rejects if the promise of the previous one was used, and throws otherwise. Another line of the client
 * may treat its promise differently, so an exception waits for a second call from the same line.
 */
export class HandlerFault {
  readonly #channel: UserChannel;
  #previous: Delivery | undefined;
  #previousCallers: Callers = {};
  #isFailing = false;

  constructor(channel: UserChannel) {
    this.#channel = channel;
  }

  /** Calls `deliver`, or else `onFailure`. */
  handle(
    { room, message: { text }, callee }: Call,
    deliver: () => Promise<void>,
    onFailure: () => void,
  ): Promise<void> {
    // Only the first call shows that the client has a callback.
    if (this.#previous === undefined) {
      listen(this.#channel, 'fail-handler', ({ isOn }: { isOn: boolean }) => {
        this.#isFailing = isOn;
      });
    }
    const earlier = this.#previousCallers;
    this.#previousCallers = {};
    Error.captureStackTrace(this.#previousCallers, callee);
    if (!this.#isFailing || !(this.#previous?.isUsed || lineOf(earlier) === lineOf(this.#previousCallers))) {
      this.#previous = new Delivery((resolve, reject) => deliver().then(() => resolve(undefined), reject));
      return this.#previous;
    }
    this.#isFailing = false;
    onFailure();
    this.#channel.report({ type: 'handler-failed', room, text });
    const error = new HandlerError("the handler fails once (tutti's fault handler-error)");
    if (this.#previous?.isUsed) return new Promise((_, reject) => setTimeout(reject, workMs, error));
    throw error;
  }
}

interface Call {
  readonly room: string;
  readonly message: IncomingMessage<unknown>;
  /** The function that the client has called. */
  readonly callee: (...values: never[]) => unknown;
}

/** V8 formats the stack only when it is read. */
interface Callers {
  readonly stack?: string;
}

function lineOf(callers: Callers): string | undefined {
  return callers.stack?.split('\n')[1];
}

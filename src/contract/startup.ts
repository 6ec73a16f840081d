/** Holds back the events of a process or a peer that needs time to start, and then hands them over in order. */
import { missingDetector } from './model.ts';
import type { AnyPacket, Host, Process } from './process.ts';

type StartupHost = Pick<Host<AnyPacket>, 'assumesDetector' | 'setTimer'>;
type Handlers = Pick<Process<AnyPacket>, 'crashed' | 'state' | 'failure'>;

/** The handlers of processes and peers. */
const eventNames = ['receive', 'perform', 'broadcast', 'command', 'crashed'] as const;
type EventName = (typeof eventNames)[number];
const optionalEvents: readonly EventName[] = ['perform', 'crashed'];

/** Stands in for the handlers until `start` has been called with them. */
export class Startup<Started extends Handlers> {
  readonly handlers: Started;
  readonly #host: StartupHost;
  /** Who must return the handlers, for errors. */
  readonly #starter: string;
  readonly #timerName: string;
  readonly #waiting: (readonly [EventName, unknown[]])[] = [];
  #nextIndex = 0;
  #started: Started | undefined;

  constructor(host: StartupHost, starter: string, timerName: string) {
    this.#host = host;
    this.#starter = starter;
    this.#timerName = timerName;
    const names = eventNames.filter((name) => name !== 'crashed' || host.assumesDetector);
    const handlers = Object.fromEntries(
      names.map((name) => [name, (...values: unknown[]) => this.#take(name, values)]),
    );
    const state = () => this.#started?.state?.();
    this.handlers = { state, failure: () => this.#started?.failure?.(), ...handlers } as Started;
  }

  start(started: Started | PromiseLike<Started>): void {
    if (isThenable(started)) started.then((handlers) => this.#begin(handlers, true));
    else this.#begin(started, false);
  }

  #begin(started: Started, isAsynchronous: boolean): void {
    if (typeof started !== 'object' || started === null)
      throw new TypeError(`${this.#starter} must return a \`receive\` handler`);
    if (typeof started.crashed === 'function' && !this.#host.assumesDetector)
      throw new TypeError(`the process ${missingDetector}`);
    this.#started = started;
    if (isAsynchronous) this.#continueLater(true);
    else this.#handOver(false);
  }

  #take(name: EventName, values: unknown[]): unknown {
    if (this.#started !== undefined && this.#waiting.length === 0) return this.#call(name, values);
    this.#waiting.push([name, values]);
    // Each new event lets an old one pass, so a busy node's backlog cannot grow.
    if (this.#started !== undefined) this.#handOver(true);
    return undefined;
  }

  /** The jobs of an `async` handler must end before the next event, so that event gets a turn of its own. */
  #handOver(isAsynchronous: boolean): void {
    for (let event = this.#waiting[this.#nextIndex]; event !== undefined; event = this.#waiting[this.#nextIndex]) {
      this.#nextIndex++;
      if (isThenable(this.#call(...event)) || isAsynchronous) break;
    }
    this.#continueLater(isAsynchronous);
  }

  #continueLater(isAsynchronous: boolean): void {
    if (this.#nextIndex < this.#waiting.length)
      this.#host.setTimer(this.#timerName, 0, () => this.#handOver(isAsynchronous));
    else this.#waiting.length = 0;
  }

  #call(name: EventName, values: unknown[]): unknown {
    const handler: unknown = Reflect.get(this.#started ?? {}, name);
    if (typeof handler === 'function') return handler.apply(this.#started, values);
    if (optionalEvents.includes(name)) return undefined;
    throw new TypeError(`${this.#starter} must return a \`${name}\` handler`);
  }
}

/**
 * The handlers that `boot` or `peer` has returned. If that is a promise, the events wait for it.
 *
 * @example
 * const inner = whenStarted(host, node.boot(host));
 */
export function whenStarted<Started extends Pick<Process<AnyPacket>, 'crashed' | 'state' | 'failure'>>(
  host: Pick<Host<AnyPacket>, 'assumesDetector' | 'setTimer'>,
  started: Started | PromiseLike<Started>,
  starter: 'boot' | 'peer' = 'boot',
): Started {
  if (!isThenable(started)) return started;
  const startup = new Startup<Started>(host, `\`${starter}\``, `after-${starter}`);
  startup.start(started);
  return startup.handlers;
}

function isThenable<Value>(value: Value | PromiseLike<Value>): value is PromiseLike<Value> {
  return typeof (value as Partial<PromiseLike<Value>> | undefined)?.then === 'function';
}

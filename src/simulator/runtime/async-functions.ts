/**
 * Runs the generators into which the compiler turns `async` functions. These helpers replace those of swc, which take
 * other numbers of jobs than the engine does, and skip the rest of a `finally` block that awaits. They follow ECMA-262,
 * sections 27.6 and 27.7.
 */
import { Queue } from '../../base/queue.ts';
import { awaitValue, newPromise, Reaction, rejectPromise, resolvePromise, type SimulatedPromise } from './promise.ts';

type Body = Generator<unknown, unknown, unknown>;
type BodyFunction = (this: unknown, ...values: unknown[]) => Body;
type Method = 'next' | 'throw' | 'return';

/**
 * The compiled code makes a new generator function for each call. V8 would give each a prototype of its own, and miss
 * its caches at each `next`. With a shared prototype and these functions, a call takes 0.8 µs in place of 2.4.
 */
const generatorPrototype: Body = Object.getPrototypeOf(function* () {}).prototype;
const { next: resume, throw: throwInto } = generatorPrototype;

/** One call of an async function. It is also the reaction of each of its awaits, which saves an allocation. */
class AsyncCall extends Reaction {
  readonly promise = newPromise();
  readonly #body: Body;

  constructor(body: Body) {
    super();
    this.#body = body;
  }

  run(): void {
    try {
      const { done, value } = (this.isRejected ? throwInto : resume).call(this.#body, this.outcome);
      if (done) resolvePromise(this.promise, value);
      else awaitValue(value, this);
    } catch (error) {
      rejectPromise(this.promise, error);
    }
  }
}

function asyncFunctionOf(start: BodyFunction) {
  start.prototype = generatorPrototype;
  return function (this: unknown, ...values: unknown[]): SimulatedPromise {
    let call: AsyncCall;
    try {
      call = new AsyncCall(start.apply(this, values));
    } catch (error) {
      // A parameter could not be destructured.
      return rejectedWith(error);
    }
    call.run();
    return call.promise;
  };
}

/** For an arrow function, whose parameters the compiler leaves outside the generator. */
function rejecting(arrow: (...values: unknown[]) => unknown): unknown {
  const call = (...values: unknown[]) => {
    try {
      return arrow(...values);
    } catch (error) {
      return rejectedWith(error);
    }
  };
  return Object.defineProperty(call, 'length', { value: arrow.length });
}

function rejectedWith(reason: unknown): SimulatedPromise {
  const promise = newPromise();
  rejectPromise(promise, reason);
  return promise;
}

type Continuation = (isRejected: boolean, outcome: unknown) => void;

class ContinuingReaction extends Reaction {
  readonly #next: Continuation;

  constructor(next: Continuation) {
    super();
    this.#next = next;
  }

  run(): void {
    this.#next(this.isRejected, this.outcome);
  }
}

function after(value: unknown, next: Continuation): void {
  awaitValue(value, new ContinuingReaction(next));
}

/**
 * The body of an async generator yields this for all but a plain `yield`. `item` is an item of `yield*`, which is not
 * awaited again. `return` says that the inner iterator of `yield*` has completed a call of `return`.
 */
class Signal {
  readonly kind: 'await' | 'item' | 'return';
  readonly value: unknown;

  constructor(kind: Signal['kind'], value: unknown) {
    this.kind = kind;
    this.value = value;
  }
}

interface Request {
  readonly method: Method;
  readonly value: unknown;
  readonly promise: SimulatedPromise;
}

class AsyncGenerator {
  readonly #body: Body;
  /** The first request is in progress. */
  readonly #requests = new Queue<Request>();
  #state: 'start' | 'yield' | 'running' | 'done' = 'start';

  constructor(body: Body) {
    this.#body = body;
  }

  next(value?: unknown): SimulatedPromise {
    return this.#request('next', value);
  }

  throw(value?: unknown): SimulatedPromise {
    return this.#request('throw', value);
  }

  return(value?: unknown): SimulatedPromise {
    return this.#request('return', value);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  [Symbol.asyncDispose](): SimulatedPromise {
    return this.return();
  }

  get [Symbol.toStringTag](): string {
    return 'AsyncGenerator';
  }

  #request(method: Method, value: unknown): SimulatedPromise {
    const request = { method, value, promise: newPromise() };
    this.#requests.push(request);
    if (this.#requests.length === 1) this.#begin(request);
    return request.promise;
  }

  #begin({ method, value }: Request): void {
    if (this.#state === 'start' && method !== 'next') this.#state = 'done';
    if (this.#state === 'done') {
      if (method === 'return') after(value, (isRejected, outcome) => this.#answer(isRejected, outcome));
      else this.#answer(method === 'throw', method === 'throw' ? value : undefined);
      return;
    }
    this.#state = 'running';
    if (method === 'return')
      after(value, (isRejected, result) => this.#resume(isRejected ? 'throw' : 'return', result));
    else this.#resume(method, value);
  }

  #resume(method: Method, sent: unknown): void {
    let result: IteratorResult<unknown, unknown>;
    try {
      result = this.#body[method](sent);
    } catch (error) {
      this.#finish(true, error);
      return;
    }
    const { done, value } = result;
    if (done) this.#finish(false, value);
    else if (!(value instanceof Signal))
      after(value, (isRejected, outcome) => (isRejected ? this.#resume('throw', outcome) : this.#yield(outcome)));
    else if (value.kind === 'item') this.#yield(value.value);
    else if (value.kind === 'return') this.#resume('return', value.value);
    else after(value.value, (isRejected, outcome) => this.#resume(isRejected ? 'throw' : 'next', outcome));
  }

  #yield(value: unknown): void {
    this.#state = 'yield';
    this.#answer(false, value);
  }

  #finish(isRejected: boolean, outcome: unknown): void {
    this.#state = 'done';
    this.#answer(isRejected, outcome);
  }

  #answer(isRejected: boolean, outcome: unknown): void {
    const request = this.#requests.shift();
    if (request === undefined) return;
    if (isRejected) rejectPromise(request.promise, outcome);
    else resolvePromise(request.promise, { value: outcome, done: this.#state === 'done' });
    const next = this.#requests.first;
    if (next !== undefined) this.#begin(next);
  }
}

function asyncGeneratorFunctionOf(start: BodyFunction) {
  return function (this: unknown, ...values: unknown[]): AsyncGenerator {
    return new AsyncGenerator(start.apply(this, values));
  };
}

type AnyIterator = Readonly<Partial<Record<Method, (value?: unknown) => unknown>>>;

/** The iterator of `for await` and of `yield*`. */
function asyncIteratorOf(iterable: Partial<AsyncIterable<unknown> & Iterable<unknown>>): AnyIterator {
  const iterator = iterable[Symbol.asyncIterator]?.();
  if (iterator !== undefined) return iterator as AnyIterator;
  const synchronous = iterable[Symbol.iterator]?.();
  if (synchronous === undefined) throw new TypeError('the value is not async iterable');
  const step = (method: Method) => (sent?: unknown) => {
    const promise = newPromise();
    try {
      const result = synchronous[method]?.(sent);
      if (result === undefined && method === 'throw') refuseThrow(synchronous);
      if (result === undefined) resolvePromise(promise, { value: sent, done: true });
      else
        after(result.value, (isRejected, value) => {
          if (!isRejected) return resolvePromise(promise, { value, done: Boolean(result.done) });
          if (!result.done && method !== 'return') synchronous.return?.();
          rejectPromise(promise, value);
        });
    } catch (error) {
      rejectPromise(promise, error);
    }
    return promise;
  };
  return { next: step('next'), throw: step('throw'), return: step('return') };
}

function refuseThrow(iterator: { return?(): unknown }): never {
  iterator.return?.();
  throw new TypeError("The iterator does not provide a 'throw' method");
}

/** `yield*` in an async generator. Each step takes two turns: it awaits the inner result, and then passes it on. */
function delegateTo(inner: AnyIterator): Iterable<unknown> {
  let state: 'idle' | 'awaiting' | 'awaiting-return' | 'returned' = 'idle';
  const step = (method: Method) => (sent: unknown) => {
    if (state === 'returned') return { done: true, value: sent };
    if (state === 'idle') {
      const forward = inner[method];
      if (forward === undefined && method === 'throw') refuseThrow(inner);
      if (forward === undefined) return { done: true, value: sent };
      state = method === 'return' ? 'awaiting-return' : 'awaiting';
      return { done: false, value: new Signal('await', forward.call(inner, sent)) };
    }
    if (method === 'throw') throw sent;
    const { done, value } = sent as IteratorResult<unknown, unknown>;
    if (done && state === 'awaiting') return { done, value };
    state = done ? 'returned' : 'idle';
    return { done: false, value: new Signal(done ? 'return' : 'item', value) };
  };
  return { [Symbol.iterator]: () => ({ next: step('next'), throw: step('throw'), return: step('return') }) };
}

const awaited = (value: unknown) => new Signal('await', value);

/** By the name of swc's helper. */
export const asyncHelpers = {
  _async_to_generator: Object.assign(asyncFunctionOf, { rejecting }),
  _wrap_async_generator: Object.assign(asyncGeneratorFunctionOf, { awaited }),
  _await_async_generator: awaited,
  _async_generator_delegate: delegateTo,
  _async_iterator: asyncIteratorOf,
};

/**
 * The `Promise` of protocol code (ECMA-262, section 27.2). Its reactions are jobs of the simulator, so they run inside
 * the event that has caused them. A reaction belongs to the process that has registered it, and dies with that process.
 */
import { refuseCall, refuseRealPromise } from '../sandbox/guard.ts';
import { enqueueMicrotask, type QueuedJob, type Rejection, trackRejection } from './jobs.ts';
import { running } from './scope.ts';

type Handler = (value: unknown) => unknown;
type Executor = (resolve: Handler, reject: Handler) => void;
type Capability = { readonly promise: unknown; readonly resolve: Handler; readonly reject: Handler };

const RealPromise = Promise;

/** An executor for a promise that only tutti settles. It saves the resolving functions. */
const internal: Executor = () => {};

/** Gets the outcome of a promise, in a job. */
export abstract class Reaction implements QueuedJob {
  readonly owner = running.scope?.process;
  isRejected = false;
  outcome: unknown;

  abstract run(): void;
}

export let resolvePromise: (promise: SimulatedPromise, value: unknown) => void;
export let rejectPromise: (promise: SimulatedPromise, reason: unknown) => void;
/** Does what `await value` does. */
export let awaitValue: (value: unknown, reaction: Reaction) => void;

export const newPromise = (): SimulatedPromise => new SimulatedPromise(internal);

export class SimulatedPromise {
  #state: 'pending' | 'fulfilled' | 'rejected' = 'pending';
  #outcome: unknown;
  /** Most promises have one reaction. */
  #firstReaction: Reaction | undefined;
  #otherReactions: Reaction[] | undefined;
  #rejection: Rejection | undefined;

  constructor(executor: Executor) {
    if (executor === internal) return;
    if (typeof executor !== 'function') throw new TypeError(`Promise resolver ${executor} is not a function`);
    this.#runResolver(executor, undefined);
  }

  // biome-ignore lint/suspicious/noThenProperty: this class is a promise
  then(onValue?: unknown, onError?: unknown): unknown {
    const species = speciesOf(this);
    const capability = species === SimulatedPromise ? undefined : capabilityOf(species);
    const derived = capability ?? newPromise();
    this.#addReaction(new ThenReaction(onValue, onError, derived));
    return capability?.promise ?? derived;
  }

  catch(onError?: unknown): unknown {
    return this.then(undefined, onError);
  }

  finally(onSettled?: unknown): unknown {
    if (typeof onSettled !== 'function') return this.then(onSettled, onSettled);
    const species = speciesOf(this);
    const afterwards = (next: () => unknown) => SimulatedPromise.resolve.call(species, onSettled()).then(next);
    return this.then(
      (value: unknown) => afterwards(() => value),
      (reason: unknown) =>
        afterwards(() => {
          throw reason;
        }),
    );
  }

  // biome-ignore-start lint/complexity/noThisInStatic: a subclass inherits these methods
  static resolve(this: unknown, value?: unknown): SimulatedPromise {
    if (SimulatedPromise.#isPromise(value) && value.constructor === this) return value;
    if (this === SimulatedPromise) {
      const promise = newPromise();
      promise.#resolve(value);
      return promise;
    }
    const { promise, resolve } = capabilityOf(this);
    resolve(value);
    return promise as SimulatedPromise;
  }

  static get [Symbol.species](): unknown {
    return this;
  }
  // biome-ignore-end lint/complexity/noThisInStatic: a subclass inherits these methods

  static #isPromise(value: unknown): value is SimulatedPromise {
    return typeof value === 'object' && value !== null && #state in value;
  }

  static {
    resolvePromise = (promise, value) => promise.#resolve(value);
    rejectPromise = (promise, reason) => promise.#settle('rejected', reason);
    awaitValue = (value, reaction) => SimulatedPromise.resolve.call(SimulatedPromise, value).#addReaction(reaction);
  }

  /** Calls an executor, or the `then` of a thenable. Only its first result counts. */
  #runResolver(resolver: Executor, self: unknown): void {
    let isResolved = false;
    const resolve = (value: unknown) => {
      if (isResolved) return;
      isResolved = true;
      this.#resolve(value);
    };
    const reject = (reason: unknown) => {
      if (isResolved) return;
      isResolved = true;
      this.#settle('rejected', reason);
    };
    try {
      resolver.call(self, resolve, reject);
    } catch (error) {
      reject(error);
    }
  }

  #resolve(value: unknown): void {
    let then: unknown;
    try {
      if (value === this) throw new TypeError('Chaining cycle detected for promise #<Promise>');
      if (value instanceof RealPromise) refuseRealPromise(value);
      if (Object(value) === value) ({ then } = value as { then?: unknown });
    } catch (error) {
      this.#settle('rejected', error);
      return;
    }
    if (typeof then === 'function') enqueueMicrotask({ run: () => this.#runResolver(then as Executor, value) });
    else this.#settle('fulfilled', value);
  }

  #settle(state: 'fulfilled' | 'rejected', outcome: unknown): void {
    this.#state = state;
    this.#outcome = outcome;
    const first = this.#firstReaction;
    const others = this.#otherReactions;
    this.#firstReaction = undefined;
    this.#otherReactions = undefined;
    if (first !== undefined) this.#trigger(first);
    if (others !== undefined) for (const reaction of others) this.#trigger(reaction);
    if (first !== undefined || state === 'fulfilled') return;
    this.#rejection = { isHandled: false, reason: outcome };
    trackRejection(this.#rejection);
  }

  #addReaction(reaction: Reaction): void {
    if (this.#rejection !== undefined) this.#rejection.isHandled = true;
    if (this.#state !== 'pending') this.#trigger(reaction);
    else if (this.#firstReaction === undefined) this.#firstReaction = reaction;
    else if (this.#otherReactions === undefined) this.#otherReactions = [reaction];
    else this.#otherReactions.push(reaction);
  }

  #trigger(reaction: Reaction): void {
    const { owner } = reaction;
    if (owner !== undefined && owner !== running.scope?.process) {
      if (owner.isAlive && running.scope !== undefined)
        refuseCall('misused', `settles a promise for which ${owner.nodeName} waits`, sharingAdvice);
      return;
    }
    reaction.isRejected = this.#state === 'rejected';
    reaction.outcome = this.#outcome;
    enqueueMicrotask(reaction);
  }
}

const sharingAdvice = 'all nodes share the variables of a module, so create this object inside each process';

/** The engine's own versions work for any constructor, so they keep their exact order of jobs. */
for (const name of ['all', 'allSettled', 'any', 'race', 'reject', 'try', 'withResolvers'] as const)
  Object.defineProperty(SimulatedPromise, name, { value: RealPromise[name], writable: true, configurable: true });
Object.defineProperty(SimulatedPromise, 'name', { value: 'Promise' });
Object.defineProperty(SimulatedPromise.prototype, Symbol.toStringTag, { value: 'Promise', configurable: true });

function speciesOf(promise: object): unknown {
  return (promise.constructor as typeof SimulatedPromise | undefined)?.[Symbol.species] ?? SimulatedPromise;
}

const { withResolvers } = RealPromise;

function capabilityOf(species: unknown): Capability {
  return Reflect.apply(withResolvers, species, []) as Capability;
}

class ThenReaction extends Reaction {
  readonly #onValue: unknown;
  readonly #onError: unknown;
  readonly #derived: SimulatedPromise | Capability;

  constructor(onValue: unknown, onError: unknown, derived: SimulatedPromise | Capability) {
    super();
    this.#onValue = onValue;
    this.#onError = onError;
    this.#derived = derived;
  }

  run(): void {
    const handler = this.isRejected ? this.#onError : this.#onValue;
    let { isRejected, outcome } = this;
    if (typeof handler === 'function') {
      try {
        outcome = handler(outcome);
        isRejected = false;
      } catch (error) {
        outcome = error;
        isRejected = true;
      }
    }
    const derived = this.#derived;
    if (derived instanceof SimulatedPromise) (isRejected ? rejectPromise : resolvePromise)(derived, outcome);
    else (isRejected ? derived.reject : derived.resolve)(outcome);
  }
}

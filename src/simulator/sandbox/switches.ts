/**
 * Replaces functions and properties by switches, which act differently while the guard is on. Left out: calls through a
 * reference that was taken before the switch was installed.
 */
import { platform } from '../../base/platform/index.ts';
import { guard } from './guard.ts';

export type Callable = (...values: unknown[]) => unknown;

/** The function that the protocol has called. The frames above it are tutti's. */
type Entry = (...values: never[]) => unknown;

/** Handles a call while the guard is on. */
export interface GuardedCalls {
  readonly apply?: (real: Callable, self: unknown, values: unknown[], entry: Entry) => unknown;
  readonly construct?: (real: Callable, values: unknown[], newTarget: Callable, entry: Entry) => object;
}

/** By the real function, so that a function with two names has one switch. The first switch of a function stays. */
const switches = new Map<Callable, Callable>();

/**
 * The object at a path from the globals (the empty path), or from a module of Node (`node:timers/promises.scheduler`).
 * Undefined if this platform has none.
 */
export function ownerOf(path: string): object | undefined {
  const [first, ...rest] = path.split('.') as [string, ...string[]];
  let found: unknown = globalThis;
  if (first.startsWith('node:')) found = platform.modules?.load(first);
  else if (first !== '') rest.unshift(first);
  for (const name of rest) found = (found as Readonly<Record<string, unknown>> | undefined)?.[name];
  return found as object | undefined;
}

/** Replaces a function, or the function that a lazy getter returns. */
export function switchFunction(owner: object | undefined, name: string, calls: GuardedCalls): void {
  const descriptor = owner && Object.getOwnPropertyDescriptor(owner, name);
  if (owner === undefined || descriptor === undefined) return;
  const { value, get } = descriptor;
  if (typeof value === 'function' && (descriptor.writable || descriptor.configurable)) {
    Object.defineProperty(owner, name, { ...descriptor, value: switchOf(value, calls) });
  } else if (get && descriptor.configurable) {
    const switched = function (this: unknown) {
      const got: unknown = Reflect.apply(get, this, []);
      if (typeof got !== 'function') return got;
      // Some getters replace themselves by a plain property at the first read.
      if (Object.getOwnPropertyDescriptor(owner, name)?.value === got) switchFunction(owner, name, calls);
      return switchOf(got as Callable, calls);
    };
    Object.defineProperty(owner, name, { ...descriptor, get: switched });
  }
}

/** A proxy keeps statics, prototype, `instanceof`, `extends` and promisified forms intact. */
function switchOf(real: Callable, calls: GuardedCalls): Callable {
  const known = switches.get(real);
  if (known) return known;
  function apply(target: Callable, self: unknown, values: unknown[]): unknown {
    return guard.isGuarding && calls.apply
      ? calls.apply(target, self, values, apply)
      : Reflect.apply(target, self, values);
  }
  function construct(target: Callable, values: unknown[], newTarget: Callable): object {
    if (guard.isGuarding && calls.construct) return calls.construct(target, values, newTarget, construct);
    return Reflect.construct(target, values, newTarget);
  }
  const proxy = new Proxy(real, { apply, construct });
  switches.set(real, proxy).set(proxy, proxy);
  // Otherwise `new Date(0).constructor` would bypass the switch.
  const { prototype } = real as { prototype?: { constructor: unknown } };
  if (prototype && Object.getOwnPropertyDescriptor(prototype, 'constructor')?.writable) prototype.constructor = proxy;
  return proxy;
}

/** While the guard is on, the property has the result of `read`, and ignores writes, such as that of a polyfill. */
export function switchProperty(
  owner: object | undefined,
  name: string,
  read: (readReal: () => unknown, entry: Entry) => unknown,
): void {
  const descriptor = owner && Object.getOwnPropertyDescriptor(owner, name);
  if (owner === undefined || !descriptor?.configurable) return;
  let { value } = descriptor;
  const keep = (written: unknown) => {
    value = written;
  };
  const { get = () => value, set = keep, enumerable = false } = descriptor;
  Object.defineProperty(owner, name, {
    enumerable,
    configurable: true,
    get: function entry(this: unknown) {
      return guard.isGuarding ? read(get.bind(this), entry) : get.call(this);
    },
    set(this: unknown, written: unknown) {
      if (!guard.isGuarding) set.call(this, written);
    },
  });
}

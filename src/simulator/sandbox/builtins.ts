/**
 * Reverts changes that the code under test makes to global state: built-in functions such as `Array.prototype.push`,
 * listeners of `process`, the exit code. New functions, such as polyfills, stay. Left out: properties that are not
 * functions, and modules such as `node:fs`.
 */
import { defined } from '../../base/assert.ts';
import { platform } from '../../base/platform/index.ts';

interface Builtin {
  readonly name: string;
  readonly owner: object;
  readonly key: PropertyKey;
  /** The owner's own descriptor; undefined if the function is inherited. */
  readonly descriptor: PropertyDescriptor | undefined;
}

/** Only the constructors that tutti uses during a run, because each one adds time to every run. */
const constructors = [
  'Object',
  'Function',
  'Array',
  'String',
  'Number',
  'RegExp',
  'Map',
  'Set',
  'WeakMap',
  'DataView',
  'Uint8Array',
];

// Saved before the code under test can replace them.
const { defineProperty, deleteProperty, get, getOwnPropertyDescriptor, ownKeys } = Reflect;
const { keys: enumerableKeys } = Object;
const watchProcess = platform.process && processWatcherOf(platform.process);

let builtins: readonly Builtin[] | undefined;

function listBuiltins(): readonly Builtin[] {
  const found: Builtin[] = [];
  const add = (name: string, owner: object, key: PropertyKey) =>
    found.push({ name: `${name}.${String(key)}`, owner, key, descriptor: getOwnPropertyDescriptor(owner, key) });
  const addAll = (name: string, owner: object) => {
    for (const key of ownKeys(owner)) {
      if (typeof getOwnPropertyDescriptor(owner, key)?.value === 'function') add(name, owner, key);
    }
  };
  for (const name of constructors) {
    const builtin = get(globalThis, name) as { readonly prototype: object };
    add('globalThis', globalThis, name);
    addAll(name, builtin);
    addAll(`${name}.prototype`, builtin.prototype);
  }
  for (const name of ['JSON', 'Math', 'Reflect']) addAll(name, get(globalThis, name) as object);
  addAll('TypedArray.prototype', Object.getPrototypeOf(Uint8Array.prototype) as object);
  addAll('ArrayIterator.prototype', Object.getPrototypeOf([][Symbol.iterator]()) as object);
  addAll('MapIterator.prototype', Object.getPrototypeOf(new Map().entries()) as object);
  const { process } = platform;
  if (process === undefined) return found;
  for (const key of ['on', 'emit', 'exit', 'reallyExit']) add('process', process, key);
  add('process.stdout', process.stdout, 'write');
  add('process.stderr', process.stderr, 'write');
  return found;
}

/** Events by which listeners could change how the program ends. */
const processEvents = ['exit', 'beforeExit', 'uncaughtException', 'unhandledRejection', 'SIGINT', 'SIGTERM'];

let revertLatest: (() => readonly string[]) | undefined;

/** For code that was aborted before it could call the result of `watchBuiltins`. */
export function revertUnfinishedWatch(): void {
  revertLatest?.();
}

/** Takes a snapshot. Call the result after the code under test: it reverts all changes and returns their names. */
export function watchBuiltins(): () => readonly string[] {
  builtins ??= listBuiltins();
  const functions = builtins;
  const before: unknown[] = [];
  for (let nth = 0; nth < functions.length; nth++) before[nth] = read(defined(functions[nth], 'the builtin'));
  const restoreProcess = watchProcess?.();
  const enumerable = enumerableKeys(Object.prototype);
  revertLatest = () => {
    revertLatest = undefined;
    const changed: string[] = [];
    let count = 0;
    // Only indices, because iterators and `push` may be among what has changed.
    for (let nth = 0; nth < functions.length; nth++) {
      const builtin = defined(functions[nth], 'the builtin');
      if (read(builtin) === before[nth]) continue;
      restore(builtin, before[nth]);
      changed[count++] = builtin.name;
    }
    // New enumerable properties of `Object.prototype` would show up in every `for … in` loop.
    for (const key of enumerableKeys(Object.prototype)) {
      if (enumerable.includes(key)) continue;
      defineProperty(Object.prototype, key, { enumerable: false });
      changed.push(`Object.prototype.${key}`);
    }
    return changed.concat(restoreProcess?.() ?? []);
  };
  return revertLatest;
}

/** The result works like `watchBuiltins`, for the listeners and the exit code. */
function processWatcherOf(process: NodeJS.Process): typeof watchBuiltins {
  const { rawListeners: listenersOf, addListener, removeListener }: NodeJS.EventEmitter = process;
  /** Returns whether a listener was added or removed. */
  const restoreListeners = (event: string, before: readonly unknown[]) => {
    const current: readonly unknown[] = listenersOf.call(process, event);
    const added = current.filter((listener) => !before.includes(listener));
    const removed = before.filter((listener) => !current.includes(listener));
    for (const listener of added) removeListener.call(process, event, listener as () => void);
    for (const listener of removed) addListener.call(process, event, listener as () => void);
    return added.length + removed.length > 0;
  };
  return () => {
    const listeners = processEvents.map((event) => ({ event, original: listenersOf.call(process, event) }));
    const { exitCode } = process;
    return () => {
      const changed: string[] = [];
      for (const { event, original } of listeners) {
        if (restoreListeners(event, original)) changed.push(`the listeners of process for "${event}"`);
      }
      if (process.exitCode !== exitCode) {
        process.exitCode = exitCode;
        changed.push('process.exitCode');
      }
      return changed;
    };
  };
}

function read({ owner, key }: Builtin): unknown {
  return (owner as Readonly<Record<PropertyKey, unknown>>)[key];
}

function restore({ owner, key, descriptor }: Builtin, value: unknown): void {
  if (descriptor === undefined) deleteProperty(owner, key);
  else defineProperty(owner, key, { ...descriptor, value });
}

/**
 * Undoes what protocol code changes in objects that the whole program shares: functions such as
 * `Array.prototype.push`, listeners of `process`, the exit code. New functions, as polyfills add them, stay.
 * Left out: changes of properties that are not functions, and of modules such as `node:fs`.
 */

interface SharedFunction {
  readonly name: string;
  readonly owner: object;
  readonly key: PropertyKey;
  /** Of the owner itself; undefined if the function is inherited. */
  readonly descriptor: PropertyDescriptor | undefined;
}

/** Those that this package uses while a run lasts. To compare them takes time in each run. */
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

// Taken before protocol code runs. The code below calls no other functions after it.
const { defineProperty, deleteProperty, get, getOwnPropertyDescriptor, ownKeys } = Reflect;
const { keys: enumerableKeys } = Object;
const { rawListeners: listenersOf, removeListener } = process;

let inventory: readonly SharedFunction[] | undefined;

function takeInventory(): readonly SharedFunction[] {
  const found: SharedFunction[] = [];
  const add = (name: string, owner: object, key: PropertyKey) =>
    found.push({ name: `${name}.${String(key)}`, owner, key, descriptor: getOwnPropertyDescriptor(owner, key) });
  const addAll = (name: string, owner: object) => {
    for (const key of ownKeys(owner)) {
      if (typeof getOwnPropertyDescriptor(owner, key)?.value === 'function') add(name, owner, key);
    }
  };
  for (const name of constructors) {
    const shared = get(globalThis, name) as { readonly prototype: object };
    add('globalThis', globalThis, name);
    addAll(name, shared);
    addAll(`${name}.prototype`, shared.prototype);
  }
  for (const name of ['JSON', 'Math', 'Reflect']) addAll(name, get(globalThis, name) as object);
  addAll('TypedArray.prototype', Object.getPrototypeOf(Uint8Array.prototype) as object);
  addAll('ArrayIterator.prototype', Object.getPrototypeOf([][Symbol.iterator]()) as object);
  addAll('MapIterator.prototype', Object.getPrototypeOf(new Map().entries()) as object);
  for (const key of ['on', 'emit', 'exit', 'reallyExit']) add('process', process, key);
  add('process.stdout', process.stdout, 'write');
  add('process.stderr', process.stderr, 'write');
  return found;
}

/** Events by which listeners could change how the program ends. */
const processEvents = ['exit', 'beforeExit', 'uncaughtException', 'unhandledRejection', 'SIGINT', 'SIGTERM'];

/** Begins to watch. Call the result after the protocol code: it undoes all changes and returns their names. */
export function watchBuiltins(): () => readonly string[] {
  inventory ??= takeInventory();
  const functions = inventory;
  const before: unknown[] = [];
  for (let nth = 0; nth < functions.length; nth++) before[nth] = read(functions[nth]!);
  const listeners = processEvents.map((event) => listenersOf.call(process, event));
  const { exitCode } = process;
  const enumerable = enumerableKeys(Object.prototype);
  return () => {
    const changed: string[] = [];
    let count = 0;
    // Only indices, because iterators and `push` may be among what has changed.
    for (let nth = 0; nth < functions.length; nth++) {
      const shared = functions[nth]!;
      if (read(shared) === before[nth]) continue;
      restore(shared, before[nth]);
      changed[count++] = shared.name;
    }
    // Every `for … in` loop would meet them.
    for (const key of enumerableKeys(Object.prototype)) {
      if (enumerable.includes(key)) continue;
      defineProperty(Object.prototype, key, { enumerable: false });
      changed.push(`Object.prototype.${key}`);
    }
    for (const [nth, event] of processEvents.entries()) {
      for (const listener of listenersOf.call(process, event)) {
        if (listeners[nth]?.includes(listener)) continue;
        removeListener.call(process, event, listener as () => void);
        changed.push(`the listeners of process for "${event}"`);
      }
    }
    if (process.exitCode !== exitCode) {
      process.exitCode = exitCode;
      changed.push('process.exitCode');
    }
    return changed;
  };
}

function read({ owner, key }: SharedFunction): unknown {
  return (owner as Readonly<Record<PropertyKey, unknown>>)[key];
}

function restore({ owner, key, descriptor }: SharedFunction, value: unknown): void {
  if (descriptor === undefined) deleteProperty(owner, key);
  else defineProperty(owner, key, { ...descriptor, value });
}

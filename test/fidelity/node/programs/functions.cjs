// For each function that a program can reach from Node's modules and globals: whether `new` works, and its properties.
const { builtinModules } = require('node:module');

/** These warn when they load, or need a terminal or a debugger. */
const skippedModules = /^(_|node:|sys$|punycode$|wasi$|repl$|domain$|inspector|trace_events$)/;
/** Private keys, and keys that differ in a worker thread. */
const skippedKeys = /^(_|(constructor|abort|mainModule|std(in|out|err)|arguments|caller|dispatchEvent)$)/;

const seen = new Set();

function isConstructor(value) {
  try {
    Reflect.construct(Object, [], value);
    return true;
  } catch {
    return false;
  }
}

function describe(path, value, depth) {
  if (typeof value === 'function') {
    const keys = Reflect.ownKeys(value).map(String);
    console.log(
      path,
      isConstructor(value),
      keys
        .filter((key) => !skippedKeys.test(key))
        .sort()
        .join(),
    );
  }
  if (Object(value) !== value || depth === 0 || seen.has(value)) return;
  seen.add(value);
  for (const key of Object.getOwnPropertyNames(value).sort()) {
    const property = Object.getOwnPropertyDescriptor(value, key);
    if (!skippedKeys.test(key) && 'value' in property) describe(`${path}.${key}`, property.value, depth - 1);
  }
}

for (const name of builtinModules) if (!skippedModules.test(name)) describe(name, require(name), 3);
describe('global', globalThis, 4);

console.log(new Buffer.allocUnsafeSlow(8).length, new Buffer.allocUnsafe(3) instanceof Buffer);
console.log(new WeakRef(seen).constructor === WeakRef);

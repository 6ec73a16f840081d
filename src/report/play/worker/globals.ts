/** Node's globals, for the engine and for protocols. Import this file before them. */
import { Buffer } from 'buffer/index.js';

function onlyForProtocols(): () => never {
  return () => {
    throw new Error('only protocol code has this function in a browser');
  };
}

Object.assign(globalThis, { Buffer, global: globalThis });

// The simulator replaces only own properties that exist. A worker inherits its timers, and lacks the others.
Object.assign(globalThis, { setTimeout, setInterval, clearTimeout, clearInterval, queueMicrotask });
Object.assign(globalThis, { process: undefined, setImmediate: onlyForProtocols(), clearImmediate: onlyForProtocols() });

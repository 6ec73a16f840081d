/** The modules of Node that a protocol can import in a browser: ports from npm, with tutti's simulated functions. */
import type { PortedModule } from '../../../search/load/protocol-modules.ts';
import { scheduler } from '../../../simulator/runtime/awaitables.ts';
import { moduleFunctions } from '../../../simulator/runtime/globals.ts';

/** The bundler evaluates a required module at its first use. That is inside protocol code, which has a `process`. */
declare function require(name: string): object;

const silentChannel = { hasSubscribers: false, publish() {} };

const ports: Record<PortedModule, () => object> = {
  assert: () => require('assert/build/assert.js'),
  'assert/strict': () => Reflect.get(ports.assert(), 'strict'),
  buffer: () => require('buffer/index.js'),
  crypto: () => ({ webcrypto: crypto, subtle: crypto.subtle }),
  // A protocol cannot subscribe, so no channel has subscribers.
  diagnostics_channel: () => ({ channel: () => silentChannel, tracingChannel: () => silentChannel }),
  events: () => Object.assign(require('events/events.js'), { setMaxListeners() {} }),
  os: () => ({ EOL: '\n' }),
  path: () => require('path-browserify'),
  perf_hooks: () => ({ performance }),
  string_decoder: () => require('string_decoder/lib/string_decoder.js'),
  timers: () => ({}),
  'timers/promises': () => ({ scheduler }),
  tty: () => ({}),
  url: () => ({ URL, URLSearchParams }),
  util: () => Object.assign(require('util/util.js'), { TextDecoder, TextEncoder }),
};

const loaded = new Map<string, object>();

/** A package may import a module that it never uses. So a missing function fails only when it is called. */
export function nodeModuleOf(specifier: string): object {
  return loaded.getOrInsertComputed(specifier.replace(/^node:/, ''), (name) => {
    const port: object = Object.assign(Reflect.get(ports, name)?.() ?? {}, Reflect.get(moduleFunctions, name));
    if (typeof port === 'function') return port;
    const isMissing = (key: string | symbol) =>
      typeof key === 'string' && !['__esModule', 'then', 'default'].includes(key);
    return new Proxy(port, {
      get(target, key) {
        if (key in target || !isMissing(key)) return Reflect.get(target, key);
        return function missing() {
          throw new Error(`a browser lacks ${String(key)} of node:${name}`);
        };
      },
    });
  });
}

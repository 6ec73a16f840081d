/**
 * Restricts a program to the built-in modules and the native functions that do no I/O, or that are simulated. Any
 * other, such as one that a later Node adds, loads as usual and refuses every call. This stops accidents, not attacks.
 * A refused call fails the run, and throws.
 */
import { loadBuiltin, loadingCount, resetBuiltin } from '../builtins.ts';
import {
  BuiltinModule,
  beforeBindingUse,
  binding,
  execAdvice,
  internal,
  type NodeInternal,
  refuseUnsimulated,
  replace,
  restrictEachBinding,
  whenLoaded,
} from '../system.ts';
import { allowedBindingFunctions } from './allowed-functions.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Each name includes its submodules, such as `fs/promises` and `_http_agent`. */
const allowedModules =
  words(`assert async_hooks buffer child_process console constants crypto dgram diagnostics_channel dns domain events
  fs http http2 https module net os path perf_hooks process punycode querystring readline sea stream string_decoder sys test timers
  tls tty url util vm zlib`);

/** The allowed functions of other modules. */
const allowedFunctions: Readonly<Record<string, ReadonlySet<string>>> = {
  inspector: words('url close'),
  trace_events: words('getEnabledCategories'),
  v8: words(`serialize deserialize Serializer Deserializer DefaultSerializer DefaultDeserializer cachedDataVersionTag
    getHeapStatistics getHeapSpaceStatistics getHeapCodeStatistics setFlagsFromString`),
  worker_threads: words(`MessageChannel MessagePort BroadcastChannel receiveMessageOnPort markAsUntransferable
    isMarkedAsUntransferable markAsUncloneable getEnvironmentData setEnvironmentData`),
};

const remedies: Readonly<Record<string, string>> = {
  cluster: 'set `count` on the program to run several instances',
  module: 'its hooks need a thread; leave it out in tests, as tutti loads TypeScript itself',
  sqlite: 'it would use the real disk; use a database in WebAssembly, such as PGlite or sql.js',
  worker_threads: 'do the work in the main thread, or in another program of the scenario',
};

function adviceFor(moduleName: string): string {
  const remedy = remedies[moduleName] ?? 'turn this feature off in tests';
  return `${remedy}; ${execAdvice()}`;
}

/** Wraps a function or class so that it refuses every call, except those that Node's modules make while they load. */
function refusing(real: NodeInternal, moduleName: string, name: string): unknown {
  const check = () => loadingCount > 0 || refuseUnsimulated(`${moduleName}.${name}`, adviceFor(moduleName));
  const proxy = new Proxy(real, {
    apply: (_real, receiver, args) => check() && Reflect.apply(real, receiver, args),
    construct: (_real, args, newTarget) => check() && Reflect.construct(real, args, newTarget),
  });
  if (real.prototype?.constructor === real) Reflect.set(real.prototype, 'constructor', proxy);
  return proxy;
}

/** Reads no allowed property, since some are costly getters. */
function unlistedFunctionsOf(owner: object, allowed: ReadonlySet<string> | undefined): string[] {
  const unlisted = Object.getOwnPropertyNames(owner).filter((name) => !allowed?.has(name));
  return unlisted.filter((name) => typeof Reflect.get(owner, name) === 'function');
}

function refuseCalls(owner: NodeInternal, moduleName: string, names: readonly string[]): void {
  for (const name of names) {
    if (owner[name] !== undefined) replace(owner, { [name]: refusing(owner[name], moduleName, name) });
  }
}

/** How `process.moduleLoadList` marks a binding. */
const bindingPrefix = 'Internal Binding ';
const restrictedBindings = new WeakSet<object>();

/** Changes the binding itself, so that the refusals also reach the modules that Node has loaded at its start. */
function restrictBinding(name: string, exports: object): void {
  if (restrictedBindings.has(exports)) return;
  restrictedBindings.add(exports);
  const moduleName = name === 'worker' ? 'worker_threads' : name;
  for (const call of unlistedFunctionsOf(exports, words(allowedBindingFunctions[name] ?? ''))) {
    // Each process does this for some 200 functions. An assignment is faster than `replace`, and never throws.
    Reflect.set(exports, call, refusing(Reflect.get(exports, call), moduleName, call));
  }
}

/** Call this before anything hooks the loading of a module, or replaces a function of a binding. */
export function restrictBindings(): void {
  restrictEachBinding(restrictBinding);
  for (const entry of Reflect.get(process, 'moduleLoadList') as readonly string[]) {
    if (entry.startsWith(bindingPrefix)) binding(entry.slice(bindingPrefix.length));
  }
  const { compileForInternalLoader } = BuiltinModule.prototype;
  BuiltinModule.prototype.compileForInternalLoader = function load(this: NodeInternal) {
    // Bundled packages have a `require` of their own, and use public modules only.
    if (this.loaded || this.id.startsWith('internal/deps/')) return compileForInternalLoader.call(this);
    return loadBuiltin(this, { require: internal, binding });
  };
  const legacyBinding = Reflect.get(process, 'binding');
  replace(process, {
    binding(name: string) {
      const exports = legacyBinding(name);
      restrictBinding(name, exports);
      return exports;
    },
  });
  // OpenSSL loads engines as shared libraries, into tutti's own process.
  beforeBindingUse('crypto', () => {
    refuseCalls(binding('crypto').SecureContext.prototype, 'tls', ['setEngineKey', 'setClientCertEngine']);
  });
  // OpenSSL opens a key that is given as a URL itself: a real file, or a provider such as PKCS #11.
  const getURLHref = () => refuseUnsimulated('crypto with the URL of a key', 'read the key with `fs`');
  const withoutUrls = (id: string) => (id === 'internal/url' ? { ...internal(id), getURLHref } : internal(id));
  resetBuiltin('internal/crypto/keys', { require: withoutUrls, binding });
}

export function restrictModules(): void {
  // In a worker thread `trace_events` would throw when it loads.
  const asMainThread = (id: string) => (id === 'internal/worker' ? { ownsProcessState: true } : internal(id));
  resetBuiltin('trace_events', { require: asMainThread, binding });
  for (const id of BuiltinModule.map.keys()) {
    const moduleName = id.startsWith('_') ? id.split('_')[1] : id.split('/')[0];
    if (moduleName === 'internal' || allowedModules.has(moduleName)) continue;
    const allowed = allowedFunctions[moduleName];
    whenLoaded(id, (exports) => refuseCalls(exports, moduleName, unlistedFunctionsOf(exports, allowed)));
  }
  refuseCalls(process, 'process', ['execve', '_linkedBinding', '_debugProcess']);
  // Locks are shared by all threads, and so by all machines.
  whenLoaded('internal/locks', ({ LockManager }) => refuseCalls(LockManager.prototype, 'locks', ['request', 'query']));
  whenLoaded('internal/process/report', ({ report }) => refuseCalls(report, 'process.report', ['writeReport']));
  whenLoaded('vm', (vm) => refuseCalls(vm, 'vm', ['measureMemory']));
  whenLoaded('module', (Module) => refuseCalls(Module, 'module', ['register']));
  // No descriptor is a terminal or a socket.
  replace(internal('internal/util'), { guessHandleType: () => 'FILE' });
  whenLoaded('tty', (tty) => replace(tty, { isatty: () => false }));
}

/**
 * The built-in modules and native bindings that a program may use: they do no I/O, or they are simulated. Any other,
 * such as one that a later Node adds, loads as usual and refuses every call. This stops accidents, not attacks. A
 * refused call fails the run, and throws.
 */
import { loadBuiltin, resetBuiltin } from '../builtins.ts';
import {
  BuiltinModule,
  beforeBindingUse,
  binding,
  execAdvice,
  internal,
  type NodeInternal,
  refuseUnsimulated,
  replace,
  whenLoaded,
} from '../system.ts';

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** Each name includes its submodules, such as `fs/promises` and `_http_agent`. */
const allowedModules =
  words(`assert async_hooks buffer child_process console constants crypto dgram diagnostics_channel dns domain events
  fs http http2 https module net os path perf_hooks process punycode querystring readline sea stream string_decoder sys test timers
  tls tty url util vm zlib`);

/** The allowed functions of other modules and bindings. */
const allowedFunctions: Readonly<Record<string, ReadonlySet<string>>> = {
  inspector: words('url close'),
  process_wrap: words('Process getEnvPairs'),
  spawn_sync: words('spawn'),
  trace_events: words('getEnabledCategories'),
  v8: words(`serialize deserialize Serializer Deserializer DefaultSerializer DefaultDeserializer cachedDataVersionTag
    getHeapStatistics getHeapSpaceStatistics getHeapCodeStatistics setFlagsFromString`),
  worker_threads: words(`MessageChannel MessagePort BroadcastChannel receiveMessageOnPort markAsUntransferable
    isMarkedAsUntransferable markAsUncloneable getEnvironmentData setEnvironmentData`),
};

const allowedBindings =
  words(`async_context_frame async_wrap blob block_list buffer builtins cares_wrap cjs_lexer config
  constants contextify credentials crypto diagnostics_channel encoding_binding errors fs fs_dir fs_event_wrap http2
  http_parser icu js_stream messaging mksnapshot module_wrap modules options os performance permission pipe_wrap
  process_methods report sea serdes stream_pipe stream_wrap string_decoder symbols task_queue tcp_wrap timers tls_wrap trace_events
  types udp_wrap url url_pattern util uv v8 wasm_web_api zlib`);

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

/** Wraps a function or class so that it refuses every call, unless `isAllowedNow` returns true. */
function refusing(real: NodeInternal, moduleName: string, name: string, isAllowedNow = () => false): unknown {
  const check = () => isAllowedNow() || refuseUnsimulated(`${moduleName}.${name}`, adviceFor(moduleName));
  const proxy = new Proxy(real, {
    apply: (_real, receiver, args) => check() && Reflect.apply(real, receiver, args),
    construct: (_real, args, newTarget) => check() && Reflect.construct(real, args, newTarget),
  });
  if (real.prototype?.constructor === real) Reflect.set(real.prototype, 'constructor', proxy);
  return proxy;
}

function functionsOf(owner: object): string[] {
  return Object.getOwnPropertyNames(owner).filter((name) => typeof Reflect.get(owner, name) === 'function');
}

function refuseCalls(owner: NodeInternal, moduleName: string, names: readonly string[]): void {
  for (const name of names) {
    if (owner[name] !== undefined) replace(owner, { [name]: refusing(owner[name], moduleName, name) });
  }
}

/** Wraps a binding so that its calls are refused, unless allowed. Calls pass while the importing module loads. */
function checkedBinding(name: string, real: NodeInternal, isLoading?: () => boolean): NodeInternal {
  if (allowedBindings.has(name)) return real;
  // A copy, because a program could reach a prototype.
  const checked = Object.fromEntries(Object.getOwnPropertyNames(real).map((key) => [key, real[key]]));
  const moduleName = name === 'worker' ? 'worker_threads' : name;
  for (const call of functionsOf(real).filter((each) => !allowedFunctions[name]?.has(each))) {
    replace(checked, { [call]: refusing(real[call], moduleName, call, isLoading) });
  }
  return checked;
}

/** Call this before anything hooks the loading of a module. */
export function restrictBindings(): void {
  const { compileForInternalLoader } = BuiltinModule.prototype;
  BuiltinModule.prototype.compileForInternalLoader = function load(this: NodeInternal) {
    // Bundled packages have a `require` of their own, and use public modules only.
    if (this.loaded || this.id.startsWith('internal/deps/')) return compileForInternalLoader.call(this);
    const checked = (name: string) => checkedBinding(name, binding(name), () => this.loading);
    return loadBuiltin(this, { require: internal, binding: checked });
  };
  const legacyBinding = Reflect.get(process, 'binding');
  replace(process, { binding: (name: string) => checkedBinding(name, legacyBinding(name)) });
  // OpenSSL loads engines as shared libraries, into tutti's own process.
  beforeBindingUse('crypto', () => {
    const crypto = binding('crypto');
    refuseCalls(crypto, 'crypto', ['setEngine']);
    refuseCalls(crypto.SecureContext.prototype, 'tls', ['setEngineKey', 'setClientCertEngine']);
  });
  // OpenSSL opens a key that is given as a URL itself: a real file, or a provider such as PKCS #11.
  const getURLHref = () => refuseUnsimulated('crypto with the URL of a key', 'read the key with `fs`');
  const withoutUrls = (id: string) => (id === 'internal/url' ? { ...internal(id), getURLHref } : internal(id));
  resetBuiltin('internal/crypto/keys', { require: withoutUrls, binding });
  refuseCalls(binding('process_methods'), 'process', ['dlopen', 'dlopenBinary']);
}

export function restrictModules(): void {
  // In a worker thread `trace_events` would throw when it loads.
  const asMainThread = (id: string) => (id === 'internal/worker' ? { ownsProcessState: true } : internal(id));
  resetBuiltin('trace_events', { require: asMainThread, binding });
  for (const id of BuiltinModule.map.keys()) {
    const moduleName = id.startsWith('_') ? id.split('_')[1] : id.split('/')[0];
    if (moduleName === 'internal' || allowedModules.has(moduleName)) continue;
    const isRefused = (name: string) => !allowedFunctions[moduleName]?.has(name);
    whenLoaded(id, (exports) => refuseCalls(exports, moduleName, functionsOf(exports).filter(isRefused)));
  }
  refuseCalls(process, 'process', ['execve', '_linkedBinding', '_debugProcess']);
  // Locks are shared by all threads, and so by all machines.
  whenLoaded('internal/locks', ({ LockManager }) => refuseCalls(LockManager.prototype, 'locks', ['request', 'query']));
  whenLoaded('internal/process/report', ({ report }) => refuseCalls(report, 'process.report', ['writeReport']));
  whenLoaded('vm', (vm) => refuseCalls(vm, 'vm', ['measureMemory']));
  whenLoaded('module', (Module) => refuseCalls(Module, 'module', ['register']));
  // No descriptor is a terminal.
  whenLoaded('tty', (tty) => replace(tty, { isatty: () => false }));
}

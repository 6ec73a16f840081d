/**
 * The guard stops protocol code from calling sources of nondeterminism: the time of day, randomness, timers, promises,
 * files, sockets, the locale. Each banned function is replaced once by a trap, which checks a flag and records a
 * contract violation. Calls by Node itself, module loaders and test runners pass. Left out: calls through a reference
 * that was taken before the traps were installed.
 */

import { platform } from '../../base/platform/index.ts';
import type { ContractViolation } from '../../contract/index.ts';
import { callOrigin, callSite, describeThrown, isCalledByUser } from './stack-trace.ts';

type Callable = (...args: readonly unknown[]) => unknown;

/** A plain object, because the simulator writes to it twice per handler. */
export interface Guard {
  /** True exactly while protocol code runs. */
  isGuarding: boolean;
  /** True while contract violations can be reported; false once the run has ended. */
  isRecording: boolean;
  /** Contract violations that the simulator has not reported yet: without duplicates, at most 100. */
  readonly contractViolations: ContractViolation[];
}

export const guard: Guard = { isGuarding: false, isRecording: false, contractViolations: [] };

/** Thrown into protocol code after the contract violation was recorded. */
export class BannedCall extends Error {
  override readonly name = 'BannedCall';
}

/**
 * Thrown into protocol code that misuses its host. The contract violation is recorded first, so catching does not hide
 * it.
 */
export class HostMisuse extends Error {
  override readonly name = 'HostMisuse';
}

/** Bounds the memory for code that catches the error in a loop. */
const maxContractViolations = 100;

/** Traps by original function, so that a function with two names has one trap. */
const traps = new Map<Callable, Callable>();
let isInstalled = false;

/** Installs the traps, once. */
export function installNondeterminismGuard(): void {
  if (isInstalled) return;
  isInstalled = true;
  const owners = bans.map((ban) => ownerOf(ban.owner));
  for (const [index, ban] of bans.entries()) {
    const owner = owners[index];
    if (owner) trapAll(owner, ban);
  }
  platform.modules?.syncExports();
}

/** Runs user code other than a handler with the guard on. */
export function runGuarded<Result>(callback: () => Result): Result {
  guard.isGuarding = true;
  try {
    return callback();
  } finally {
    guard.isGuarding = false;
  }
}

/** Runs code of this package that is called from user code. */
export function runUnguarded<Result>(callback: () => Result): Result {
  const before = guard.isGuarding;
  guard.isGuarding = false;
  try {
    return callback();
  } finally {
    guard.isGuarding = before;
  }
}

/** The object at a property path; undefined if this platform has none. */
function ownerOf(path: string): object | undefined {
  const [first, ...rest] = path.split('.') as [string, ...string[]];
  let found: unknown = globalThis;
  if (first.startsWith('node:')) found = platform.modules?.load(first);
  else if (first !== '') rest.unshift(first);
  for (const name of rest) found = (found as Readonly<Record<string, unknown>> | undefined)?.[name];
  return found as object | undefined;
}

function trapAll(owner: object, ban: Ban): void {
  const path = ban.owner.replace('node:', '').replace('.__proto__', '');
  const prefix = path === '' ? '' : `${path}.`;
  const names = ban.calls === 'all' ? Object.getOwnPropertyNames(owner) : ban.calls;
  for (const name of names) {
    if (name !== 'constructor') trapFunction(owner, name, (original) => callTrap(original, `${prefix}${name}`, ban));
  }
  for (const name of ban.reads ?? []) trapProperty(owner, name, `reads ${prefix}${name}`, ban);
}

/** Replaces a property by an accessor that checks the guard. */
function trapProperty(owner: object, name: string, phrase: string, ban: Ban): void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (!descriptor?.configurable) return;
  const { value, get = () => value, set, enumerable = false } = descriptor;
  const trapped = { get: readTrap(get, phrase, ban), enumerable, configurable: true };
  Object.defineProperty(owner, name, set === undefined ? trapped : { ...trapped, set });
}

/** Replaces a function, or the function that a lazy getter returns. */
function trapFunction(owner: object, name: string, trap: (original: Callable) => Callable): void {
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  if (!descriptor) return;
  const { value, get } = descriptor;
  if (typeof value === 'function' && (descriptor.writable || descriptor.configurable)) {
    Object.defineProperty(owner, name, { ...descriptor, value: trap(value) });
  } else if (get && descriptor.configurable) {
    const trapped = function (this: unknown) {
      const got: unknown = Reflect.apply(get, this, []);
      if (typeof got !== 'function') return got;
      // Some getters replace themselves by a plain property at the first read.
      if (Object.getOwnPropertyDescriptor(owner, name)?.value === got) trapFunction(owner, name, trap);
      return trap(got as Callable);
    };
    Object.defineProperty(owner, name, { ...descriptor, get: trapped });
  }
}

/** A proxy keeps statics, prototype, `instanceof`, `extends` and promisified forms intact. */
function callTrap(original: Callable, name: string, ban: Ban): Callable {
  const known = traps.get(original);
  if (known) return known;
  const { allows } = ban;
  const handler: ProxyHandler<Callable> = {
    apply(target, self, args: unknown[]) {
      if (guard.isGuarding && !allows?.(args, false)) rejectCall(`calls ${name}()`, ban, handler.apply as Callable);
      return Reflect.apply(target, self, args);
    },
    construct(target, args: unknown[], newTarget) {
      if (guard.isGuarding && !allows?.(args, true))
        rejectCall(`calls new ${name}()`, ban, handler.construct as Callable);
      return Reflect.construct(target, args, newTarget);
    },
  };
  const trap = new Proxy(original, handler);
  traps.set(original, trap);
  traps.set(trap, trap);
  // Otherwise `new Date(0).constructor` would bypass the trap.
  const { prototype } = original as { prototype?: { constructor: unknown } };
  if (prototype && Object.getOwnPropertyDescriptor(prototype, 'constructor')?.writable) prototype.constructor = trap;
  return trap;
}

function readTrap(get: () => unknown, phrase: string, ban: Ban): () => unknown {
  return function trapped(this: unknown) {
    if (guard.isGuarding) rejectCall(phrase, ban, trapped);
    return Reflect.apply(get, this, []);
  };
}

/** Records the contract violation and throws, if user code called `trap`. */
function rejectCall(phrase: string, ban: Ban, trap: Callable): void {
  const error = runUnguarded(() => {
    const banned = new BannedCall(`protocol code ${phrase}; ${ban.advice}`);
    captureCaller(banned, trap);
    if (!isCalledByUser(banned, ban.throughNode)) return undefined;
    recordContractViolation('banned', phrase, banned);
    return banned;
  });
  if (error) throw error;
}

/** Records a violation of the rule `check`, with the location in user code where the error was created. */
export function recordContractViolation(
  check: ContractViolation['check'],
  description: string,
  error: unknown,
  origin = callOrigin(error),
): void {
  const where = callSite(error);
  const known = guard.contractViolations.some(
    (violation) => violation.description === description && violation.where === where,
  );
  if (known || guard.contractViolations.length >= maxContractViolations) return;
  const isUsersError = check === 'threw' || check === 'asserted';
  guard.contractViolations.push({
    check,
    description,
    ...(where !== undefined && { where }),
    ...(origin !== undefined && { origin }),
    ...(isUsersError && { error: describeThrown(error) }),
  });
}

/** Sets the error's stack to begin at the caller of `trap`, whatever `Error.stackTraceLimit` is. */
export function captureCaller(error: Error, trap: Callable): void {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 30;
  try {
    Error.captureStackTrace(error, trap);
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/**
 * Whether `Date` gives the same result for these arguments everywhere: they are a number, or a text with a
 * time zone. Without arguments the result is the time of day. Without a zone it depends on the machine.
 */
function isPureDate(args: readonly unknown[], isNew: boolean): boolean {
  if (!isNew || args.length !== 1) return false;
  const instant = args[0];
  if (typeof instant === 'string') return isPureDateText(instant);
  return typeof instant !== 'object' || Object.prototype.toString.call(instant) === '[object Date]';
}

/**
 * ISO dates without a time mean UTC. Every other text needs a zone. An offset follows a time: `01-02-2020` has none.
 */
function isPureDateText(text: unknown): boolean {
  return (
    typeof text === 'string' &&
    (/^[+-]?\d{4,6}(?:-\d\d){0,2}$/.test(text) || /(?:Z|GMT|UTC|(?:GMT|UTC|:[\d.]+) ?[+-]\d\d:?\d\d)$/.test(text))
  );
}

/** Whether a `File` is given `lastModified`, which is the time of day otherwise. */
function isDatedFile([, , options]: readonly unknown[]): boolean {
  return typeof (options as { lastModified?: unknown } | undefined)?.lastModified === 'number';
}

/**
 * Banned calls of one object. Bans cover every source of nondeterminism, and all I/O that bypasses the host. Left out:
 * constants of the process and the machine (`process.env`, `process.platform`), which most packages read when they
 * load; the text of stack traces; and the transcendental functions of `Math`, which differ between engines. tutti finds
 * other differences by running a seed twice.
 */
interface Ban {
  /**
   * The path to the object from the globals (the empty path) or from a module of Node
   * (`node:timers/promises.scheduler`). Ignored if the platform, such as a browser, has no such object.
   */
  readonly owner: string;
  /** Names of functions and classes, or `all`. */
  readonly calls: readonly string[] | 'all';
  /** Properties that must not be read. */
  readonly reads?: readonly string[];
  /** Ends the sentence "protocol code calls X;". */
  readonly advice: string;
  /** Whether a call with these arguments is harmless. */
  readonly allows?: (args: readonly unknown[], isNew: boolean) => boolean;
  /** Also banned when user code calls it through a function of Node. */
  readonly throughNode?: true;
}

const clockAdvice = 'use host.wallClockUs() or host.monotonicUs()';
const randomAdvice = 'use host.random(name)';
const asyncAdvice = 'handlers are synchronous: use host.setTimer';
const ioAdvice = 'all I/O must go through the host';
const machineAdvice = 'the result depends on the machine, so the run cannot be replayed';
const localeAdvice = 'the result depends on the locale or time zone, so the run cannot be replayed';
const garbageAdvice = 'garbage collection is not deterministic';

const activityAdvice = 'the result depends on other activity in this process, so the run cannot be replayed';

const webCryptoRandom = ['getRandomValues', 'randomUUID', 'randomUUIDv7'];

const clockBans: readonly Ban[] = [
  { owner: '', calls: ['Date'], advice: clockAdvice, allows: isPureDate },
  { owner: 'Date', calls: ['now'], advice: clockAdvice },
  { owner: 'Temporal.Now', calls: 'all', advice: clockAdvice },
  { owner: 'performance.__proto__', calls: 'all', reads: ['nodeTiming', 'timeOrigin'], advice: clockAdvice },
  { owner: 'node:perf_hooks', calls: 'all', advice: clockAdvice },
  { owner: '', calls: ['PerformanceMark', 'PerformanceMeasure', 'PerformanceObserver'], advice: clockAdvice },
  { owner: 'Event.prototype', calls: [], reads: ['timeStamp'], advice: clockAdvice },
  { owner: '', calls: ['File'], advice: clockAdvice, allows: isDatedFile },
  { owner: 'node:buffer', calls: ['File'], advice: clockAdvice, allows: isDatedFile },
  { owner: 'process', calls: ['hrtime', 'uptime'], advice: clockAdvice },
  { owner: 'process.hrtime', calls: ['bigint'], advice: clockAdvice },
];

const randomBans: readonly Ban[] = [
  { owner: 'Math', calls: ['random'], advice: randomAdvice },
  { owner: 'URL', calls: ['createObjectURL'], advice: randomAdvice },
  { owner: 'crypto.__proto__', calls: webCryptoRandom, advice: randomAdvice, throughNode: true },
  {
    owner: 'node:crypto',
    calls: [
      'createDiffieHellman',
      'createECDH',
      'encapsulate',
      'generateKeyPairSync',
      'generateKeySync',
      'generatePrimeSync',
      'prng',
      'pseudoRandomBytes',
      'publicEncrypt',
      'randomBytes',
      'randomFillSync',
      'randomInt',
      'randomUUID',
      'randomUUIDv7',
      'rng',
    ],
    advice: randomAdvice,
  },
];

const asyncBans: readonly Ban[] = [
  {
    owner: '',
    calls: [
      'setTimeout',
      'setInterval',
      'setImmediate',
      'clearTimeout',
      'clearInterval',
      'clearImmediate',
      'queueMicrotask',
    ],
    advice: asyncAdvice,
  },
  { owner: 'node:timers', calls: 'all', advice: asyncAdvice },
  { owner: 'node:timers/promises', calls: 'all', advice: asyncAdvice },
  { owner: 'node:timers/promises.scheduler', calls: 'all', advice: asyncAdvice },
  { owner: 'node:timers/promises.scheduler.__proto__', calls: ['wait', 'yield'], advice: asyncAdvice },
  { owner: 'process', calls: ['nextTick'], advice: asyncAdvice },
  { owner: 'Promise', calls: ['all', 'allSettled', 'any', 'race'], advice: asyncAdvice },
  { owner: 'Promise.prototype', calls: ['then', 'catch', 'finally'], advice: asyncAdvice },
  { owner: 'Array', calls: ['fromAsync'], advice: asyncAdvice },
  { owner: 'AbortSignal', calls: ['timeout'], advice: asyncAdvice },
  {
    owner: 'WebAssembly',
    calls: ['compile', 'compileStreaming', 'instantiate', 'instantiateStreaming'],
    advice: asyncAdvice,
  },
  { owner: 'Atomics', calls: ['wait', 'waitAsync'], advice: asyncAdvice },
  { owner: 'crypto.subtle.__proto__', calls: 'all', advice: asyncAdvice },
  {
    owner: 'node:crypto',
    calls: ['checkPrime', 'generateKey', 'generateKeyPair', 'generatePrime', 'hkdf', 'pbkdf2', 'randomFill', 'scrypt'],
    advice: asyncAdvice,
  },
];

const localeBans: readonly Ban[] = [
  { owner: 'Intl', calls: 'all', advice: localeAdvice },
  { owner: 'Date', calls: ['parse'], advice: localeAdvice, allows: ([text]) => isPureDateText(text) },
  {
    owner: 'Date.prototype',
    calls: [
      'getDate',
      'getDay',
      'getFullYear',
      'getHours',
      'getMilliseconds',
      'getMinutes',
      'getMonth',
      'getSeconds',
      'getTimezoneOffset',
      'getYear',
      'setDate',
      'setFullYear',
      'setHours',
      'setMilliseconds',
      'setMinutes',
      'setMonth',
      'setSeconds',
      'setYear',
      'toDateString',
      'toLocaleDateString',
      'toLocaleString',
      'toLocaleTimeString',
      'toString',
      'toTimeString',
    ],
    advice: localeAdvice,
  },
  {
    owner: 'String.prototype',
    calls: ['localeCompare', 'toLocaleLowerCase', 'toLocaleUpperCase'],
    advice: localeAdvice,
  },
  ...['Number.prototype', 'BigInt.prototype', 'Array.prototype', 'Uint8Array.prototype.__proto__'].map(
    (owner): Ban => ({ owner, calls: ['toLocaleString'], advice: localeAdvice }),
  ),
];

const machineBans: readonly Ban[] = [
  { owner: '', calls: ['WeakRef', 'FinalizationRegistry'], advice: garbageAdvice },
  { owner: 'WeakRef.prototype', calls: ['deref'], advice: garbageAdvice },
  {
    owner: 'process',
    calls: ['memoryUsage', 'cpuUsage', 'threadCpuUsage', 'resourceUsage', 'availableMemory', 'constrainedMemory'],
    reads: ['pid', 'ppid'],
    advice: machineAdvice,
  },
  { owner: 'process.memoryUsage', calls: ['rss'], advice: machineAdvice },
  { owner: 'process.report', calls: 'all', advice: machineAdvice },
  {
    owner: 'navigator.__proto__',
    calls: [],
    reads: ['hardwareConcurrency', 'language', 'languages', 'platform', 'userAgent'],
    advice: machineAdvice,
  },
  { owner: 'node:os', calls: 'all', advice: machineAdvice },
  {
    owner: 'node:v8',
    calls: [
      'getCppHeapStatistics',
      'getHeapCodeStatistics',
      'getHeapSnapshot',
      'getHeapSpaceStatistics',
      'getHeapStatistics',
      'queryObjects',
      'writeHeapSnapshot',
      'GCProfiler',
    ],
    advice: machineAdvice,
  },
  {
    owner: 'process',
    calls: ['getActiveResourcesInfo', '_getActiveHandles', '_getActiveRequests'],
    advice: activityAdvice,
  },
  {
    owner: 'node:async_hooks',
    calls: ['createHook', 'executionAsyncId', 'executionAsyncResource', 'triggerAsyncId'],
    advice: activityAdvice,
  },
  { owner: 'node:async_hooks.AsyncResource.prototype', calls: ['asyncId', 'triggerAsyncId'], advice: activityAdvice },
];

const ioBans: readonly Ban[] = [
  {
    owner: '',
    calls: ['fetch', 'WebSocket', 'EventSource', 'BroadcastChannel', 'MessageChannel'],
    advice: ioAdvice,
  },
  {
    owner: 'process',
    calls: ['abort', 'chdir', 'execve', 'exit', 'kill', 'loadEnvFile', 'reallyExit', 'send'],
    advice: ioAdvice,
  },
  ...[
    'fs',
    'fs/promises',
    'fs.realpath',
    'fs.realpathSync',
    'net',
    'dgram',
    'http',
    'http2',
    'https',
    'tls',
    'dns',
    'dns/promises',
    'dns.Resolver.prototype',
    'child_process',
    'cluster',
    'worker_threads',
    'vm',
  ].map((name): Ban => ({ owner: `node:${name}`, calls: 'all', advice: ioAdvice })),
];

/** If several bans cover a function, the first one gives the error message. */
const bans: readonly Ban[] = [...clockBans, ...randomBans, ...asyncBans, ...localeBans, ...machineBans, ...ioBans];

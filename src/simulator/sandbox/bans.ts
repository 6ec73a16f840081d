/**
 * The calls that tutti cannot simulate for a protocol: sockets, files, threads, real promises, OpenSSL's randomness, and
 * measurements of the real machine. Calls by Node itself and by test runners pass. Left out: the text of stack traces,
 * and the transcendental functions of `Math`, which differ between engines. tutti finds other differences by running a
 * seed twice.
 */
import type * as crypto from 'node:crypto';
import { ioAdvice, programAdvice, refuseUsersCall } from './guard.ts';
import { ownerOf, switchFunction, switchProperty } from './switches.ts';

/** Banned calls of one object. A function that is simulated stays so. */
interface Ban {
  /** A path for `ownerOf`. */
  readonly owner: string;
  /** Names of functions and classes, or `all`. */
  readonly calls: readonly string[] | 'all';
  /** Properties that must not be read. */
  readonly reads?: readonly string[];
  /** Ends the sentence "protocol code calls X;". */
  readonly advice: string;
  /** Whether a call with these arguments is harmless. */
  readonly allows?: (values: readonly unknown[]) => boolean;
}

/** Call this after the simulated functions are installed. */
export function installBans(): void {
  for (const { owner: path, calls, reads = [], advice, allows } of bans) {
    const owner = ownerOf(path);
    const prefix = path === '' ? '' : `${path.replace('node:', '').replace('.__proto__', '')}.`;
    const names = calls === 'all' ? Object.getOwnPropertyNames(owner ?? {}) : calls;
    for (const name of names.filter((each) => each !== 'constructor')) {
      switchFunction(owner, name, {
        apply(real, self, values, entry) {
          if (!allows?.(values)) refuseUsersCall(`calls ${prefix}${name}()`, advice, entry);
          return Reflect.apply(real, self, values);
        },
        construct(real, values, newTarget, entry) {
          if (!allows?.(values)) refuseUsersCall(`calls new ${prefix}${name}()`, advice, entry);
          return Reflect.construct(real, values, newTarget);
        },
      });
    }
    for (const name of reads) {
      switchProperty(owner, name, (readReal, entry) => {
        refuseUsersCall(`reads ${prefix}${name}`, advice, entry);
        return readReal();
      });
    }
  }
}

/** Whether a `File` is given `lastModified`, which is the time of day otherwise. */
function isDatedFile([, , options]: readonly unknown[]): boolean {
  return typeof (options as { lastModified?: unknown } | undefined)?.lastModified === 'number';
}

const clockAdvice = `tutti simulates Date and performance.now(), so use those, ${programAdvice}`;
const opensslAdvice = `tutti cannot seed OpenSSL, so make keys from crypto.randomBytes(), ${programAdvice}`;
const promiseAdvice = `it needs a real promise or thread, so use a synchronous function, ${programAdvice}`;
const machineAdvice = `the result depends on the real machine, so remove the call, ${programAdvice}`;

const clockBans: readonly Ban[] = [
  { owner: 'Temporal.Now', calls: 'all', advice: clockAdvice },
  { owner: 'Intl', calls: 'all', advice: machineAdvice },
  { owner: 'Date.prototype', calls: ['getYear', 'setYear'], advice: clockAdvice },
  { owner: 'performance.__proto__', calls: 'all', reads: ['nodeTiming'], advice: clockAdvice },
  { owner: 'node:perf_hooks', calls: 'all', advice: clockAdvice },
  { owner: '', calls: ['PerformanceMark', 'PerformanceMeasure', 'PerformanceObserver'], advice: clockAdvice },
  { owner: '', calls: ['File'], advice: clockAdvice, allows: isDatedFile },
  { owner: 'node:buffer', calls: ['File'], advice: clockAdvice, allows: isDatedFile },
  { owner: 'Event.prototype', calls: [], reads: ['timeStamp'], advice: clockAdvice },
];

const hasNoCallback = (values: readonly unknown[]) => typeof values.at(-1) !== 'function';

/** ECDSA, DSA and RSA-PSS draw random numbers for each signature. */
function signsWithoutRandomness(key: unknown): boolean {
  const { createPrivateKey, KeyObject, constants } = ownerOf('node:crypto') as typeof crypto;
  const { key: inner = key, padding } = Object(key) as { key?: unknown; padding?: number };
  const parsed = inner instanceof KeyObject ? inner : createPrivateKey(key as string);
  return /^(?:rsa|ed\d+)$/.test(parsed.asymmetricKeyType ?? '') && padding !== constants.RSA_PKCS1_PSS_PADDING;
}

const signingAdvice = `OpenSSL would use a thread or its own randomness, so sign synchronously with Ed25519, ${programAdvice}`;

const opensslBans: readonly Ban[] = [
  {
    owner: 'node:crypto',
    calls: ['sign'],
    advice: signingAdvice,
    allows: (values) => hasNoCallback(values) && signsWithoutRandomness(values[2]),
  },
  {
    owner: 'node:crypto.Sign.prototype',
    calls: ['sign'],
    advice: signingAdvice,
    allows: ([key]) => signsWithoutRandomness(key),
  },
  { owner: 'URL', calls: ['createObjectURL'], advice: opensslAdvice },
  {
    owner: 'node:crypto',
    calls: [
      'createDiffieHellman',
      'createECDH',
      'encapsulate',
      'generateKeyPairSync',
      'generateKeySync',
      'generatePrimeSync',
      'publicEncrypt',
    ],
    advice: opensslAdvice,
  },
];

const zlibStreams = [
  'BrotliCompress',
  'BrotliDecompress',
  'Deflate',
  'DeflateRaw',
  'Gunzip',
  'Gzip',
  'Inflate',
  'InflateRaw',
  'Unzip',
  'ZstdCompress',
  'ZstdDecompress',
];

const promiseBans: readonly Ban[] = [
  {
    owner: 'node:crypto',
    calls: ['decapsulate', 'diffieHellman', 'verify'],
    advice: promiseAdvice,
    allows: hasNoCallback,
  },
  { owner: 'node:readline', calls: ['createInterface', 'Interface'], advice: promiseAdvice },
  // A subscription would outlive its run.
  { owner: 'node:diagnostics_channel', calls: ['subscribe'], advice: machineAdvice },
  { owner: 'node:diagnostics_channel.Channel.prototype', calls: ['subscribe'], advice: machineAdvice },
  { owner: 'Promise.prototype', calls: ['then', 'catch', 'finally'], advice: promiseAdvice },
  { owner: 'Array', calls: ['fromAsync'], advice: promiseAdvice },
  {
    owner: 'WebAssembly',
    calls: ['compile', 'compileStreaming', 'instantiate', 'instantiateStreaming'],
    advice: promiseAdvice,
  },
  { owner: 'Atomics', calls: ['wait', 'waitAsync'], advice: promiseAdvice },
  { owner: 'crypto.subtle.__proto__', calls: 'all', advice: promiseAdvice },
  {
    owner: 'node:crypto',
    calls: ['argon2', 'checkPrime', 'generateKey', 'generateKeyPair', 'generatePrime', 'hkdf', 'pbkdf2', 'scrypt'],
    advice: promiseAdvice,
  },
  {
    owner: 'node:zlib',
    calls: ['brotli', 'zstd'].flatMap((format) => [`${format}Compress`, `${format}Decompress`]),
    advice: promiseAdvice,
  },
  {
    owner: 'node:zlib',
    calls: ['deflate', 'deflateRaw', 'gunzip', 'gzip', 'inflate', 'inflateRaw', 'unzip'],
    advice: promiseAdvice,
  },
  {
    owner: 'node:zlib',
    calls: zlibStreams.flatMap((name) => [name, `create${name}`]),
    advice: promiseAdvice,
  },
  // The context would not follow simulated promises and timers.
  { owner: 'node:async_hooks', calls: ['AsyncLocalStorage'], advice: promiseAdvice },
];

const machineBans: readonly Ban[] = [
  {
    owner: 'process',
    calls: ['memoryUsage', 'cpuUsage', 'threadCpuUsage', 'resourceUsage', 'availableMemory', 'constrainedMemory'],
    reads: ['pid', 'ppid'],
    advice: machineAdvice,
  },
  { owner: 'process.memoryUsage', calls: ['rss'], advice: machineAdvice },
  { owner: 'process.report', calls: 'all', advice: machineAdvice },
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
    advice: machineAdvice,
  },
  {
    owner: 'node:async_hooks',
    calls: ['createHook', 'executionAsyncId', 'executionAsyncResource', 'triggerAsyncId'],
    advice: machineAdvice,
  },
  { owner: 'node:async_hooks.AsyncResource.prototype', calls: ['asyncId', 'triggerAsyncId'], advice: machineAdvice },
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
    'sqlite',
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
const bans: readonly Ban[] = [...clockBans, ...opensslBans, ...promiseBans, ...machineBans, ...ioBans];

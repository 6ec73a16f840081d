/** The one machine that protocol code sees through `process`, `navigator` and `node:os`. */
import { ioAdvice, refuseCall } from '../sandbox/guard.ts';
import { hrtime, monotonicMs } from './clocks.ts';
import { nextTick } from './jobs.ts';

const memoryBytes = 2 ** 33;
const heapBytes = 2 ** 26;

export const locale = 'en-US';

export const navigatorFields = {
  hardwareConcurrency: 2,
  language: locale,
  languages: Object.freeze([locale]),
  platform: 'Linux x86_64',
  userAgent: 'Node.js/26',
};

const cpu = { model: 'tutti', speed: 2_000, times: { user: 0, nice: 0, sys: 0, idle: 0, irq: 0 } };

export const osFunctions = {
  arch: () => 'x64',
  availableParallelism: () => navigatorFields.hardwareConcurrency,
  cpus: () => Array.from({ length: navigatorFields.hardwareConcurrency }, () => structuredClone(cpu)),
  endianness: () => 'LE',
  freemem: () => memoryBytes / 2,
  homedir: () => '/root',
  hostname: () => 'localhost',
  loadavg: () => [0, 0, 0],
  machine: () => 'x86_64',
  networkInterfaces: () => ({}),
  platform: () => 'linux',
  release: () => '6.1.0',
  tmpdir: () => '/tmp',
  totalmem: () => memoryBytes,
  type: () => 'Linux',
  uptime: () => monotonicMs() / 1_000,
  userInfo: () => ({ uid: 0, gid: 0, username: 'root', homedir: '/root', shell: null }),
  version: () => '#1 SMP',
};

/** A process gets no signals and no events. */
const listenerMethods = ['on', 'once', 'off', 'addListener', 'prependListener', 'removeListener', 'setMaxListeners'];

function outputOf(fd: number, print: (text: string) => void): object {
  return {
    ...Object.fromEntries(listenerMethods.map((name) => [name, () => {}])),
    fd,
    isTTY: false,
    write(text: unknown) {
      print(String(text).replace(/\n$/, ''));
      return true;
    },
  };
}

function refusalOf(name: string): () => never {
  return () => {
    throw refuseCall('banned', `calls process.${name}()`, ioAdvice);
  };
}

function newProcess(): object {
  const memoryUsage = () => ({
    rss: heapBytes,
    heapTotal: heapBytes,
    heapUsed: heapBytes,
    external: 0,
    arrayBuffers: 0,
  });
  const process: object = {
    ...Object.fromEntries(listenerMethods.map((name) => [name, () => process])),
    ...Object.fromEntries(['abort', 'chdir', 'exit', 'kill'].map((name) => [name, refusalOf(name)])),
    [Symbol.toStringTag]: 'process',
    arch: osFunctions.arch(),
    argv: ['node', 'protocol'],
    cpuUsage: () => ({ user: 0, system: 0 }),
    cwd: () => '/',
    emit: () => false,
    emitWarning() {},
    env: {},
    execArgv: [],
    features: {},
    hrtime,
    listeners: () => [],
    memoryUsage: Object.assign(memoryUsage, { rss: () => heapBytes }),
    nextTick,
    pid: 1,
    platform: osFunctions.platform(),
    ppid: 0,
    release: { name: 'node' },
    stderr: outputOf(2, (text) => console.error(text)),
    stdout: outputOf(1, (text) => console.log(text)),
    title: 'node',
    uptime: osFunctions.uptime,
    version: 'v26.15.0',
    versions: { node: '26.15.0' },
  };
  return process;
}

let process: object | undefined;

export function simulatedProcess(): object {
  process ??= newProcess();
  return process;
}

/** Forgets what an earlier run has written to `process`, for example to its `env`. */
export function resetProcess(): void {
  process = undefined;
}

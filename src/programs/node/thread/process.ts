/**
 * Makes `process` in a worker thread look as on Node's main thread: arguments, environment, standard streams, signals
 * and exit.
 */
import { defined } from '../../../base/assert.ts';
import type { ThrownError } from '../../machine/guest.ts';
import { activeHandles, queueTask, subscribe } from './event-loop.ts';
import {
  BuiltinModule,
  binding,
  errorOf,
  exit,
  internal,
  type NodeInternal,
  processSpec,
  replace,
  simulator,
  simulatorOneWay,
} from './system.ts';

// A program may replace the global.
const { process } = globalThis;

const signalNumbers: Readonly<Record<string, number>> = binding('constants').os.signals;

/** Not fatal without a listener: see signal(7). Node itself handles SIGPIPE, SIGUSR1 and SIGXFSZ. */
const harmlessSignals = new Set(['SIGCHLD', 'SIGCONT', 'SIGURG', 'SIGWINCH', 'SIGPIPE', 'SIGUSR1', 'SIGXFSZ']);

/** Node documents these under "Exit codes" of `process`. */
const exitCodes = { uncaughtException: 1, failedHandler: 7, unsettledAwait: 13, signalBase: 128 } as const;

const credentialSetters = ['setuid', 'seteuid', 'setgid', 'setegid', 'setgroups', 'initgroups'];

export function installProcess(): void {
  Object.assign(process.env, processSpec.env);
  replace(process, {
    // Replicas of a program use their pids to tell each other apart.
    pid: 2 + (Math.abs(processSpec.seed) % 32_766),
    ppid: 1,
    title: 'node',
    argv: [process.execPath, processSpec.file, ...processSpec.args],
    execArgv: [],
    reallyExit: (code: number) => exit({ code: code & 0xff }),
    abort: () => dieOf('SIGABRT'),
    _kill: kill,
    _getActiveHandles: () =>
      activeHandles().flatMap((handle: NodeInternal) => handle[binding('symbols').owner_symbol] ?? []),
    _fatalException: onUncaught,
    _rawDebug: (...args: unknown[]) => simulatorOneWay.process.print(`${internal('util').format(...args)}\n`),
  });
  // The machine has no permissions, so dropping privileges changes nothing.
  for (const name of credentialSetters) replace(process, { [name]: () => undefined });
  replaceStreams();
  hideThread();
  if (processSpec.env.NODE_NO_WARNINGS === '1' || processSpec.env.NODE_OPTIONS?.includes('--no-warnings'))
    process.removeAllListeners('warning');
  subscribe('signal', ({ name }) => receiveSignal(name));
}

function outputStream(fd: number): object {
  const { Writable } = internal<typeof import('node:stream')>('stream');
  // A character may straddle two writes.
  const decoder = new (internal('string_decoder').StringDecoder)();
  const stream = new Writable({
    write(chunk: Buffer, _encoding, done) {
      // A queued line would not appear if the program hangs after it.
      simulator.process.print(decoder.write(chunk));
      done();
    },
    // Node's standard streams stay open, also after a failed `pipeline`.
    destroy(error, done) {
      done(error);
      (stream as NodeInternal)._undestroy();
    },
  });
  return Object.assign(stream, { fd, _isStdio: true });
}

function replaceStreams(): void {
  const { Readable } = internal<typeof import('node:stream')>('stream');
  // Like /dev/null.
  const stdin = new Readable({ read: () => queueTask(() => void stdin.push(null)) });
  replace(process, { stdin: Object.assign(stdin, { fd: 0 }), stdout: outputStream(1), stderr: outputStream(2) });
}

function hideThread(): void {
  replace(internal('worker_threads'), { isMainThread: true, parentPort: null, workerData: null, threadId: 0 });
  process.removeAllListeners('exit');
  const isPublic = (id: string) => !id.startsWith('internal/');
  for (const name of ['canBeRequiredByUsers', 'canBeRequiredWithoutScheme']) {
    const isExposed = BuiltinModule[name];
    BuiltinModule[name] = (id: string) => isExposed(id) && isPublic(id);
  }
}

/** kill(2). The process is alone on its machine. */
function kill(pid: number, signal: number): number {
  if (![process.pid, -process.pid, 0].includes(Number(pid))) return binding('uv').UV_ESRCH;
  if (signal === 0) return 0;
  const name = Object.keys(signalNumbers).find((each) => signalNumbers[each] === signal);
  if (name === undefined) return binding('uv').UV_EINVAL;
  if (isFatal(name)) dieOf(name);
  queueTask(() => receiveSignal(name));
  return 0;
}

function isFatal(signal: string): boolean {
  return signal === 'SIGKILL' || (process.listenerCount(signal) === 0 && !harmlessSignals.has(signal));
}

function receiveSignal(name: string): void {
  if (isFatal(name)) dieOf(name);
  (process as NodeJS.EventEmitter).emit(name, name, signalNumbers[name]);
}

function dieOf(signal: string): never {
  exit({ code: exitCodes.signalBase + defined(signalNumbers[signal], signal), signal });
}

const exitCode = (fallback: number): number => Number(process.exitCode ?? fallback) & 0xff;

/** Follows TriggerUncaughtException of node_errors.cc. */
function onUncaught(error: unknown, isFromPromise: boolean): true {
  try {
    if (internal('internal/process/execution').onGlobalUncaughtException(error, isFromPromise)) return true;
  } catch (thrownByHandler) {
    exit({ code: exitCodes.failedHandler, error: uncaught(thrownByHandler) });
  }
  exit({ code: exitCode(exitCodes.uncaughtException), error: uncaught(error) });
}

/** Follows `afterInspector` of Node's lib/internal/errors.js. */
function uncaught(thrown: unknown): ThrownError {
  const error = errorOf(thrown);
  try {
    return { ...error, printed: internal('util').inspect(thrown, { customInspect: false, depth: 5 }) };
  } catch {
    return { ...error, printed: error.stack };
  }
}

export function emitBeforeExit(): void {
  process.emit('beforeExit', exitCode(0));
}

/** Nothing keeps the process alive. Follows SpinEventLoop of embed_helpers.cc. */
export function exitNaturally(): void {
  if (isMainModulePending()) process.exitCode ??= exitCodes.unsettledAwait;
  Reflect.set(process, '_exiting', true);
  process.emit('exit', exitCode(0));
  binding('task_queue').runMicrotasks();
  exit({ code: exitCode(0) });
}

function isMainModulePending(): boolean {
  const { privateSymbols, getPromiseDetails, constants } = binding('util');
  const promise = (globalThis as NodeInternal)[privateSymbols.entry_point_promise_private_symbol];
  return promise !== undefined && getPromiseDetails(promise)[0] === constants.kPending;
}

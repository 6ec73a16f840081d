/**
 * Each simulated Node process runs in a worker thread. This is the thread's access to the system calls of the simulated
 * machine, and to Node's internal modules and bindings.
 */
import { readlinkSync } from 'node:fs';
import { workerData } from 'node:worker_threads';
import type { GuestState, ThrownError } from '../../machine/guest.ts';
import type { SocketId, SocketPreview } from '../../machine/network/calls.ts';
import { Channel, type ThreadCalls, type ThreadMessage, type ThreadSpec, type TimedEvent } from '../channel.ts';

// biome-ignore lint/suspicious/noExplicitAny: Node's internals have no types, and differ between versions.
export type NodeInternal = any;

/** Node's registry of its `lib`, from `start.ts`. The thread starts with `--expose-internals`. */
export const BuiltinModule: NodeInternal = workerData.BuiltinModule;

/** A module of Node's `lib`, such as `internal/timers` or `net`. Unlike `import`, it triggers no lazy getters. */
export function internal<Exports = NodeInternal>(id: string): Exports {
  // The registry's own module must not run again.
  if (id === 'internal/bootstrap/realm') return { BuiltinModule } as Exports;
  return BuiltinModule.map.get(id).compileForInternalLoader();
}

// `internal/test/binding` warns when it loads.
const { emitWarning } = process;
process.emitWarning = () => undefined;
const { internalBinding } = internal('internal/test/binding');
process.emitWarning = emitWarning;

const bindingPatches = new Map<string, (() => void)[]>();
// Node does not expose this binding. Only `v8.queryObjects` needs it, and that call is refused.
const replacedBindings = new Map<string, NodeInternal>([['internal_only_v8', {}]]);

let restrictBinding: ((name: string, exports: object) => void) | undefined;

/** A native binding, such as `tcp_wrap`. Node's modules copy from it when they load, so replace its parts before. */
export function binding<Exports = NodeInternal>(name: string): Exports {
  const exports = replacedBindings.get(name) ?? internalBinding(name);
  restrictBinding?.(name, exports);
  for (const patch of bindingPatches.get(name)?.splice(0) ?? []) patch();
  return exports;
}

/** From now on, `binding` calls `restrict` before any patch, and before it returns a binding. */
export function restrictEachBinding(restrict: (name: string, exports: object) => void): void {
  restrictBinding = restrict;
}

/** For a binding whose properties are read-only. Only the modules that load later get the replacement. */
export function replaceBinding(name: string, exports: object): void {
  replacedBindings.set(name, exports);
}

/** Calls `patch` once, just before the next module gets this binding, whichever module that is. */
export function beforeBindingUse(name: string, patch: () => void): void {
  bindingPatches.set(name, [...(bindingPatches.get(name) ?? []), patch]);
}

/** Calls `patch` as soon as a module of Node's `lib` has loaded. Does not load the module itself. */
export function whenLoaded(id: string, patch: (exports: NodeInternal) => void): void {
  const module = BuiltinModule.map.get(id);
  if (module?.loaded) patch(module.exports);
  else {
    aroundLoad(id, (load) => {
      load();
      patch(module.exports);
    });
  }
}

/** Calls `prepare` just before a module of Node's `lib` loads, or now if it has loaded. */
export function beforeBuiltinLoads(id: string, prepare: () => void): void {
  if (BuiltinModule.map.get(id)?.loaded) prepare();
  else {
    aroundLoad(id, (load) => {
      prepare();
      load();
    });
  }
}

function aroundLoad(id: string, around: (load: () => void) => void): void {
  const module = BuiltinModule.map.get(id);
  if (module === undefined) return;
  const { compileForInternalLoader } = module;
  module.compileForInternalLoader = () => {
    module.compileForInternalLoader = compileForInternalLoader;
    around(() => module.compileForInternalLoader());
    return module.exports;
  };
}

/** Replaces properties of an object that Node made, writable or not. A constructor stays a constructor. */
export function replace(owner: object, properties: Readonly<Record<PropertyKey, unknown>>): void {
  for (const name of Reflect.ownKeys(properties)) {
    const { enumerable = true, configurable = true, value: real } = Object.getOwnPropertyDescriptor(owner, name) ?? {};
    const given = properties[name];
    const needsNew = isConstructor(real) && typeof given === 'function' && !isConstructor(given);
    const value = needsNew ? asConstructor(given, real) : given;
    Object.defineProperty(owner, name, { value, enumerable, writable: true, configurable });
  }
}

function isConstructor(value: unknown): boolean {
  return typeof value === 'function' && Object.hasOwn(value, 'prototype');
}

/** Node writes most functions with `function`, so packages can call them with `new`. Arrows and methods refuse that. */
function asConstructor(replacement: NodeInternal, real: NodeInternal): unknown {
  function callable(this: unknown, ...args: unknown[]): unknown {
    return Reflect.apply(replacement, this, args);
  }
  callable.prototype = real.prototype;
  Object.defineProperties(callable, { name: { value: real.name }, length: { value: real.length } });
  return Object.assign(callable, replacement);
}

/** This thread and the simulator's thread take turns: only one of them runs at a time. */
const channel = new Channel(workerData, 'thread');
channel.threadId = linuxThreadId();

// A bug in tutti during startup must reach the simulator, which is blocked. `process.ts` replaces this handler.
Reflect.set(process, '_fatalException', (error: unknown) => {
  channel.awaitTurn();
  exit({ code: 70, error: errorOf(error) });
});

function linuxThreadId(): number {
  try {
    return Number(readlinkSync('/proc/thread-self').split('/').at(-1));
  } catch {
    return -1;
  }
}

/**
 * The main file, arguments, environment and seed of the process. Not yet set while this thread's own modules load:
 * threads are started in advance, and assigned a process later.
 */
export let processSpec: ThreadSpec;

/** Blocks until this thread is assigned a process. Returns its first event, with the clock readings. */
export function receiveProcessSpec(): TimedEvent {
  channel.awaitTurn();
  processSpec = channel.receive() as ThreadSpec;
  return channel.receive() as TimedEvent;
}

/** Bounds the queue of a program that never waits. */
const maxQueuedCalls = 1_000;
let queuedCallCount = 0;

/** `sockets.closedCount()`, which changes only between events. */
export let closedCount = 0;
/** `process.watchesTurns()`, as of the latest event. */
export let watchesTurns = false;
/** The preview that came with the latest event. Any call may make it wrong. */
let preview: SocketPreview | undefined;

/** The current result of `sockets.preview`, if it is known without a call. */
export function knownPreview(socket: SocketId | undefined): SocketPreview | undefined {
  return preview?.socket === socket ? preview : undefined;
}

function exchange(message: ThreadMessage): unknown {
  preview = undefined;
  queuedCallCount = 0;
  channel.send(message);
  channel.passTurn();
  channel.awaitTurn();
  return channel.receive();
}

function enqueue(message: ThreadMessage): void {
  preview = undefined;
  if (++queuedCallCount > maxQueuedCalls) exchange(message);
  else channel.send(message);
}

function stubs(send: (message: ThreadMessage) => unknown): unknown {
  // The proxy is the prototype, so only the first use of a call goes through it.
  const stubsOf = (group: keyof ThreadCalls) =>
    Object.create(
      new Proxy(Object.create(null), {
        get(_target, name: string, known: object) {
          const value = (...parameters: unknown[]) => send([group, name, ...parameters]);
          Object.defineProperty(known, name, { value });
          return value;
        },
      }),
    );
  return {
    sockets: stubsOf('sockets'),
    udp: stubsOf('udp'),
    files: stubsOf('files'),
    process: stubsOf('process'),
    modules: stubsOf('modules'),
  };
}

type WithoutResults<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (...args: infer Args) => unknown
    ? (...args: Args) => void
    : never;
};

/** Each call costs a round trip to the simulator's thread. */
export const simulator = stubs(exchange) as ThreadCalls;

/** The same calls without a result or a round trip. They copy their arguments at once, and keep their order. */
export const simulatorOneWay = stubs(enqueue) as {
  readonly [Group in keyof ThreadCalls]: WithoutResults<ThreadCalls[Group]>;
};

const waitListeners: (() => void)[] = [];

export function beforeEachWaitForEvent(listener: () => void): void {
  waitListeners.push(listener);
}

/** Lets the simulator continue, and blocks until the next event. */
export function waitForNextEvent(deadlineUs: number | undefined): TimedEvent {
  for (const listener of waitListeners) listener();
  const next = exchange({ type: 'waiting', deadlineUs }) as TimedEvent;
  closedCount = next[2];
  preview = next[3];
  watchesTurns = next[4];
  return next;
}

/** Ends the process. The thread blocks until the simulator terminates it, so not even a `finally` runs. */
export function exit(status: Omit<Extract<GuestState, { type: 'exited' }>, 'type'>): never {
  for (;;) exchange({ type: 'exited', ...status });
}

class RefusedCall extends Error {}

/** Never throws, although it may run getters of the program: the simulator is waiting for the exit. */
export function errorOf(thrown: unknown): ThrownError {
  try {
    return readError(thrown);
  } catch {
    return { name: 'Uncaught', message: 'something that cannot be shown', stack: '' };
  }
}

function readError(thrown: unknown): ThrownError {
  if (!internal('internal/util').isError(thrown)) {
    return { name: 'Uncaught', message: internal('util').format('%s', thrown), stack: '' };
  }
  const { name, message, stack, errors } = thrown as Partial<AggregateError>;
  return {
    name: String(name),
    // A failed connection to several addresses has no message of its own.
    message: String(message || errors?.[0]?.message || name),
    stack: String(stack),
    // `refuseUnsimulated` has already reported the violation.
    isReported: thrown instanceof RefusedCall,
  };
}

/** Advice that shows the `exec:` line for running this program as a Linux process. */
export function execAdvice(): string {
  const needsTsx = /\.[cm]?tsx?$/.test(processSpec.file);
  const command = `node ${needsTsx ? '--import tsx ' : ''}${processSpec.fileForErrorHint}`;
  return `on Linux, \`exec: ${command}\` in place of \`run\` allows it${needsTsx ? ', if the package tsx is installed' : ''}`;
}

/** Reports a call that cannot be simulated (the violation `banned`), and throws an error in the program. */
export function refuseUnsimulated(call: string, advice: string): never {
  // The program's own line may lie below many frames of Node and of packages.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 100;
  const error = new RefusedCall(`${call} cannot be simulated; ${advice}`);
  Error.stackTraceLimit = stackTraceLimit;
  simulatorOneWay.process.reportViolation(
    'banned',
    `calls ${call}, which cannot be simulated; ${advice}`,
    errorOf(error),
  );
  throw error;
}

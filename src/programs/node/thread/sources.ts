/**
 * Finds the line of the project that causes a write, in a run that records source lines. It is the innermost frame of
 * the project's own code. If a library writes later, the write inherits the line that called the library, through
 * promises, ticks and immediates. Timers and I/O callbacks inherit nothing, because they serve many callers.
 *
 * Recording must not change the run. So each replacement that the program can see is also made in all other runs.
 */
import type { SourceLine } from '../../../simulator/index.ts';
import { type FrameOwner, libraryOf } from '../modules/calls.ts';
import { currentCallbackNumber, currentContinuation, watchContinuations } from './continuations.ts';
import { internal, type NodeInternal, processSpec, replace, simulator, simulatorOneWay, whenLoaded } from './system.ts';

const { overrideStackTrace } = internal('internal/errors');
const { owner_symbol: ownerSymbol } = internal('internal/async_hooks').symbols;
// A program may replace the global.
const RealError = Error;
const { captureStackTrace } = Error;

/** An ORM, its driver and Node's streams may all lie above the project's frame. */
const stackDepth = 60;

const hookFiles = /^node:internal\/(?:promise_hooks|fixed_queue)/;

/** The innermost frame of the project. `source` is undefined if its line is in doubt. */
interface Caller {
  readonly source: SourceLine | undefined;
  /** The package or module of Node that the frame calls, if any. */
  readonly library: string | undefined;
}

/** Consecutive calls of one library from one line. */
interface CallSeries {
  readonly source: SourceLine;
  readonly library: string;
}

/** The call of a library that has led to a promise, a tick or an immediate. */
interface Origin {
  readonly series: CallSeries;
  /** The number of the callback that made the call. */
  readonly callback: number;
}

interface LatestWrite {
  /** The line of all bytes that the socket has not yet passed to the kernel. Undefined if they have several. */
  readonly source: SourceLine | undefined;
  readonly callback: number;
  readonly origin: Origin | undefined;
}

/** A bundle is a file of the project, but some of its frames belong to libraries. */
type FileKind = 'hook' | 'project' | { readonly library: string };

const keepFrames = (_holder: object, frames: readonly NodeJS.CallSite[]) => frames;

const fileKinds = new Map<string, FileKind>();
const owners = new Map<string, FrameOwner>();
const origins = new WeakMap<object, Origin>();
/** By library. */
const latestSeries = new Map<string, CallSeries>();
const latestWrites = new WeakMap<object, LatestWrite>();
/** By socket: the line of the HTTP chunks that have not reached the kernel. Undefined if they have several, or none. */
const heldChunks = new WeakMap<object, SourceLine | undefined>();

export function installSources(): void {
  watchContinuations(processSpec.recordsSources ? noteOrigin : undefined);
  whenLoaded('net', ({ Socket }) => {
    for (const name of ['write', 'end']) watchWrites(Socket.prototype, name, noteWrite);
  });
  whenLoaded('_http_outgoing', ({ OutgoingMessage }) => watchWrites(OutgoingMessage.prototype, 'write', noteChunk));
}

/** The line of the bytes that a socket passes to this handle now. */
export function sourceOfSocketWrite(handle: NodeInternal): SourceLine | undefined {
  if (!processSpec.recordsSources) return undefined;
  heldChunks.delete(handle[ownerSymbol]);
  return latestWrites.get(handle[ownerSymbol])?.source;
}

/** Only `fs/promises` passes a line on. A package may join the data of several callers, as loggers do. */
export function sourceOfFileCall(): SourceLine | undefined {
  if (!processSpec.recordsSources) return undefined;
  const caller = findCaller();
  if (caller !== undefined) return caller.source;
  const series = currentOrigin()?.series;
  return series?.library === 'node:internal/fs/promises' ? series.source : undefined;
}

/** Gives a line to the system calls of `action`, which must not wait for an event. */
export function callFrom<Value>(source: SourceLine | undefined, action: () => Value): Value {
  if (source === undefined) return action();
  simulatorOneWay.modules.setSource(source);
  try {
    return action();
  } finally {
    simulatorOneWay.modules.setSource(undefined);
  }
}

function currentOrigin(): Origin | undefined {
  const continuation = currentContinuation();
  return continuation && origins.get(continuation);
}

function noteOrigin(continuation: object): void {
  const caller = findCaller();
  const origin = caller === undefined ? currentOrigin() : originOf(caller);
  if (origin !== undefined) origins.set(continuation, origin);
}

function originOf({ source, library }: Caller): Origin | undefined {
  if (library === undefined) return undefined;
  if (!isSameLine(latestSeries.get(library)?.source, source)) latestSeries.delete(library);
  if (source === undefined) return undefined;
  return {
    series: latestSeries.getOrInsertComputed(library, () => ({ source, library })),
    callback: currentCallbackNumber(),
  };
}

function watchWrites(prototype: NodeInternal, name: string, note: (stream: NodeInternal) => void): void {
  // An inherited method stays inherited, and follows a later patch of the parent class.
  const isOwn = Object.hasOwn(prototype, name);
  const owner = isOwn ? { [name]: prototype[name] } : Object.getPrototypeOf(prototype);
  function watched(this: NodeInternal, ...args: unknown[]): unknown {
    if (processSpec.recordsSources && args[0] && typeof args[0] !== 'function') note(this);
    return Reflect.apply(owner[name], this, args);
  }
  Object.defineProperties(watched, { name: { value: owner[name].name }, length: { value: owner[name].length } });
  if (isOwn) replace(prototype, { [name]: watched });
  else Object.setPrototypeOf(prototype, Object.assign(Object.create(owner), { [name]: watched }));
}

/** An HTTP message holds its chunks back, and a later call passes them to the socket. */
function noteChunk({ socket }: NodeInternal): void {
  if (!socket) return;
  const source = findCaller()?.source;
  const isMixed = heldChunks.has(socket) && !isSameLine(heldChunks.get(socket), source);
  heldChunks.set(socket, isMixed ? undefined : source);
}

/** A corked or busy socket joins its writes, so they keep a line only if they all have the same. */
function noteWrite(socket: NodeInternal): void {
  const latest = latestWrites.get(socket);
  const caller = findCaller();
  const origin = caller === undefined ? currentOrigin() : undefined;
  const inherited = origin !== undefined && isOnlyCause(origin, latest) ? origin.series.source : undefined;
  const own = caller === undefined ? (heldChunks.get(socket) ?? inherited) : caller.source;
  const followsOtherWrite = socket.writableLength > 0 && !isSameLine(latest?.source, own);
  const hasOtherChunks = heldChunks.has(socket) && !isSameLine(heldChunks.get(socket), own);
  const isMixed = followsOtherWrite || hasOtherChunks;
  latestWrites.set(socket, {
    source: isMixed ? undefined : own,
    callback: currentCallbackNumber(),
    origin: own && origin,
  });
}

/**
 * Whether an inherited line is the only cause of a write. It is not in these two histories:
 *
 * 1. Line 5 queues a command, and the library schedules a flush. Line 6 queues another. The flush writes both.
 * 2. Line 5 sends a packet at once. Line 6 queues another. The library writes it when the first write has ended.
 */
function isOnlyCause(origin: Origin, latest: LatestWrite | undefined): boolean {
  if (latestSeries.get(origin.series.library) !== origin.series) return false;
  if (latest === undefined || latest.callback < origin.callback) return true;
  return latest.origin === origin && latest.callback === currentCallbackNumber();
}

function isSameLine(one: SourceLine | undefined, other: SourceLine | undefined): boolean {
  return one?.line === other?.line && one?.file === other?.file;
}

function findCaller(): Caller | undefined {
  const holder: { stack?: readonly NodeJS.CallSite[] | string } = {};
  // A program's `Error.prepareStackTrace` must not run: it may read files, which changes the run.
  overrideStackTrace.set(holder, keepFrames);
  // The program may have deleted the limit, or made it an accessor.
  const limit = Object.getOwnPropertyDescriptor(RealError, 'stackTraceLimit');
  if (limit?.writable) RealError.stackTraceLimit = stackDepth;
  captureStackTrace(holder, findCaller);
  if (limit?.writable) RealError.stackTraceLimit = limit.value;
  const { stack = [] } = holder;
  // While a program's `Error.prepareStackTrace` runs, V8 gives only text.
  if (typeof stack === 'string') return undefined;
  let library: string | undefined;
  for (const frame of stack) {
    const file = frame.getFileName();
    const kind = file ? fileKinds.getOrInsertComputed(file, () => kindOf(file)) : 'hook';
    if (kind === 'hook') continue;
    // V8 appends the functions that await the running one. They may have called it long ago.
    if (kind === 'project' && frame.isAsync()) break;
    const owner = kind === 'project' ? ownerOf(frame) : kind;
    if (owner === undefined || !('library' in owner)) return { source: owner, library };
    library = owner.library;
  }
  return undefined;
}

function kindOf(file: string): FileKind {
  if (hookFiles.test(file)) return 'hook';
  const isInProject = pathOf(file).startsWith(`${processSpec.mountPoint}/`) && !file.includes('/node_modules/');
  return isInProject ? 'project' : { library: libraryOf(file) };
}

function ownerOf(frame: NodeJS.CallSite): FrameOwner {
  const file = frame.getFileName() ?? '';
  const line = frame.getLineNumber() ?? 0;
  const column = frame.getColumnNumber() ?? 0;
  const position = `${file}:${line}:${column}`;
  if (!owners.has(position)) owners.set(position, simulator.modules.ownerOfFrame(pathOf(file), line, column));
  return owners.get(position);
}

function pathOf(file: string): string {
  return file.startsWith('file://') ? decodeURIComponent(file.slice('file://'.length).replace(/[?#].*/, '')) : file;
}

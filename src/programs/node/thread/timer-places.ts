/**
 * Finds the lines that set the timers that fire most. A stack costs about 20 µs, half as much as an event, so only a
 * sample of the timers gets one.
 */
import { internal, simulator, simulatorOneWay } from './system.ts';

const { Timeout, timerListQueue } = internal('internal/timers');
const { overrideStackTrace } = internal('internal/errors');
const { captureStackTrace } = Error;

/** Reaches below the frames of Node, also for `timers/promises`. */
const stackDepth = 8;

/** A prime, so that timers that take turns are all sampled. */
const sampleInterval = 97;

/** These all get a stack, and so do intervals: one timer that is set once may fire without end. */
const firstTimers = 300;

interface Origin {
  /** The number of timers that this one stands for. */
  readonly weight: number;
  readonly stack?: NodeJS.CallSite | undefined;
}

const origins = new WeakMap<object, Origin>();
let timerCount = 0;
let unreportedFirings = 0;

/** Node's constructor of all timers assigns `_repeat`. The setter leaves an ordinary property behind. */
export function installTimerPlaces(): void {
  Object.defineProperty(Timeout.prototype, '_repeat', {
    configurable: true,
    set(value) {
      Object.defineProperty(this, '_repeat', { value, configurable: true, enumerable: true, writable: true });
      if (++timerCount <= firstTimers || value !== null) origins.set(this, captureOrigin(1));
      else if (timerCount % sampleInterval === 0) origins.set(this, captureOrigin(sampleInterval));
    },
  });
}

function captureOrigin(weight: number): Origin {
  const origin = { weight };
  // A program's `Error.prepareStackTrace` must not run: it may read files, which changes the run.
  overrideStackTrace.set(origin, firstProgramFrame);
  const { stackTraceLimit } = Error;
  Reflect.set(Error, 'stackTraceLimit', stackDepth);
  captureStackTrace(origin);
  Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  return origin;
}

function firstProgramFrame(_origin: object, frames: readonly NodeJS.CallSite[]): NodeJS.CallSite | undefined {
  return frames.find((frame) => /^(?:file:|\/)/.test(frame.getFileName() ?? ''));
}

/** Call this before the due timers run. */
export function sampleDueTimer(): void {
  // Each list is a ring of the timers with one duration. `_idlePrev` is the oldest.
  const origin = origins.get(timerListQueue.peek()?._idlePrev);
  unreportedFirings += origin?.weight ?? 0;
  if (unreportedFirings < sampleInterval) return;
  unreportedFirings -= sampleInterval;
  const frame = origin?.stack;
  if (frame === undefined) return;
  const stack = `    at ${frame.getFileName()}:${frame.getLineNumber()}:${frame.getColumnNumber()}`;
  simulatorOneWay.process.recordTimerFirings(simulator.modules.applySourceMaps(stack), sampleInterval);
}

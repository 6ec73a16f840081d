/** The clocks that a program can read. Each read costs a little virtual time, so that a busy wait ends. */
import { primordials } from './builtins.ts';
import { countClockRead } from './event-loop.ts';
import { binding, internal, type NodeInternal, replace, whenLoaded } from './system.ts';
import { monotonicUs, spendTime, startUs, wallUs } from './time.ts';

const readUs = 1;

export function readMonotonicUs(): number {
  countClockRead();
  spendTime(readUs);
  return monotonicUs();
}

function now(): number {
  readMonotonicUs();
  return Math.floor(wallUs() / 1_000);
}

const uptimeMs = (): number => (readMonotonicUs() - startUs) / 1_000;

export function installClocks(): void {
  replaceDate(globalThis);
  replace(primordials, { Date, DateNow: now });
  replaceHrtime();
  replacePerformance();
  replace(process, { uptime: () => uptimeMs() / 1_000 });
}

/** Each context of `vm` has a `Date` of its own. */
export function replaceDate(global: { readonly Date: DateConstructor }): void {
  const RealDate = global.Date;
  const VirtualDate: DateConstructor = new Proxy(RealDate, {
    construct: (target, args, newTarget) =>
      Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget === VirtualDate ? target : newTarget),
    apply: () => new RealDate(now()).toString(),
  });
  replace(RealDate, { now: () => now() });
  replace(RealDate.prototype, { constructor: VirtualDate });
  replace(global, { Date: VirtualDate });
}

/** The binding returns its results in a shared buffer. */
function replaceHrtime(): void {
  const methods = binding('process_methods');
  const buffer: ArrayBuffer = methods.hrtimeBuffer.buffer;
  const words = new Uint32Array(buffer);
  const nanoseconds = new BigUint64Array(buffer, 0, 1);
  replace(methods, {
    hrtime() {
      const timeUs = readMonotonicUs();
      words.set([0, Math.floor(timeUs / 1e6), (timeUs % 1e6) * 1_000]);
    },
    hrtimeBigInt() {
      nanoseconds[0] = BigInt(readMonotonicUs()) * 1_000n;
    },
  });
}

function replacePerformance(): void {
  const originMs = wallUs() / 1_000;
  replace(internal('internal/perf/utils'), {
    now: uptimeMs,
    getTimeOriginTimestamp: () => originMs,
    getMilestoneTimestamp: () => 0,
  });
  // Computing takes almost no virtual time, so the loop is always idle.
  replace(binding('performance'), { now: uptimeMs, loopIdleTime: uptimeMs, uvMetricsInfo: () => undefined });
  whenLoaded('internal/perf/event_loop_utilization', (exports) => {
    const eventLoopUtilization = (first?: NodeInternal, second?: NodeInternal) => {
      const idle = second === undefined ? uptimeMs() - (first?.idle ?? 0) : first.idle - second.idle;
      return { idle, active: 0, utilization: 0 };
    };
    replace(exports, { eventLoopUtilization });
  });
  replaceEventTimes();
}

/** `Event` captured the real clock when Node started. An event gets its virtual time at the first read. */
function replaceEventTimes(): void {
  const times = new WeakMap<object, number>();
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get() {
      if (!times.has(this)) times.set(this, uptimeMs());
      return times.get(this);
    },
  });
  const { inspect } = internal('internal/util/inspect');
  Object.defineProperty(Event.prototype, inspect.custom, {
    value(this: Event, depth: number, options: { readonly depth: number | null }) {
      const { name } = this.constructor;
      if (depth < 0) return name;
      const { type, defaultPrevented, cancelable, timeStamp } = this;
      const nested = { ...options, depth: options.depth === null ? null : options.depth - 1 };
      return `${name} ${inspect({ type, defaultPrevented, cancelable, timeStamp }, nested)}`;
    },
  });
}

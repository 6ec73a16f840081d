/**
 * Gives protocol code the simulated versions of globals and of Node's functions. Each one is replaced once, by a switch
 * that asks whether the guard is on. So packages get the simulated version on each path, also through `globalThis`, and
 * all other code in this thread gets the real one.
 */
import { platform } from '../../base/platform/index.ts';
import { installBans } from '../sandbox/bans.ts';
import { runUnguarded } from '../sandbox/guard.ts';
import { type Callable, ownerOf, switchFunction, switchProperty } from '../sandbox/switches.ts';
import { eventFunctions, promisify, scheduler, timeoutSignal, timerPromises } from './awaitables.ts';
import { dateMethods, dateText, hrtime, instantOf, monotonicMs, nowMs, parseDate, timeOriginMs } from './clocks.ts';
import { nextTick, queueMicrotask } from './jobs.ts';
import { locale, navigatorFields, osFunctions, simulatedProcess } from './machine.ts';
import { SimulatedPromise } from './promise.ts';
import { cryptoFunctions, random, webCryptoFunctions } from './randomness.ts';
import { currentScope } from './scope.ts';
import { timerFunctions } from './timers.ts';

/** The simulated functions of Node's modules. */
export const moduleFunctions = {
  crypto: cryptoFunctions,
  events: eventFunctions,
  os: osFunctions,
  timers: timerFunctions,
  'timers/promises': timerPromises,
  tty: { isatty: () => false },
  util: { promisify },
};

/** By the path of their owner. */
const functions: Readonly<Record<string, object>> = {
  '': { ...timerFunctions, queueMicrotask },
  AbortSignal: { timeout: timeoutSignal },
  Buffer: { allocUnsafe: (size: number) => Buffer.alloc(size), allocUnsafeSlow: (size: number) => Buffer.alloc(size) },
  'crypto.__proto__': webCryptoFunctions,
  Date: { now: nowMs, parse: parseDate },
  'Date.prototype': dateMethods,
  // Nothing is ever garbage, so no finalizer runs.
  'FinalizationRegistry.prototype': { register() {} },
  Math: { random },
  'performance.__proto__': { now: monotonicMs },
  // Node's own modules call this too, for example to throw the error of an event listener.
  'node:process': { nextTick, hrtime, uptime: osFunctions.uptime, emitWarning() {}, cwd: () => '/' },
  'node:process.hrtime': { bigint: hrtime.bigint },
  'node:timers/promises.scheduler.__proto__': scheduler,
  'Temporal.Now': { instant: () => instantAt(currentScope().wallClockUs()) },
  ...Object.fromEntries(Object.entries(moduleFunctions).map(([name, members]) => [`node:${name}`, members])),
};

function instantAt(us: number): unknown {
  return Reflect.construct(ownerOf('Temporal.Instant') as Callable, [BigInt(us) * 1_000n]);
}

/** The methods that take a locale, with the position of that argument. */
const localeMethods: readonly (readonly [owner: string, name: string, position: number])[] = [
  ['String.prototype', 'localeCompare', 1],
  ['String.prototype', 'toLocaleLowerCase', 0],
  ['String.prototype', 'toLocaleUpperCase', 0],
  ...['Number', 'BigInt', 'Date'].map((type) => [`${type}.prototype`, 'toLocaleString', 0] as const),
  ['Date.prototype', 'toLocaleDateString', 0],
  ['Date.prototype', 'toLocaleTimeString', 0],
  ...['Collator', 'ListFormat', 'NumberFormat', 'PluralRules', 'RelativeTimeFormat', 'Segmenter'].map(
    (name) => ['Intl', name, 0] as const,
  ),
];

/** A test may replace these with fake timers, before or after the installation. Protocol code never sees those. */
const fakeableNames = [...Object.keys(timerFunctions), 'queueMicrotask', 'Date', 'performance'];
const fakeableGlobals = Object.fromEntries(fakeableNames.map((name) => [name, Reflect.get(globalThis, name)]));

let isInstalled = false;

/** Installs the simulated globals and the bans, once. */
export function installGlobals(): void {
  if (isInstalled) return;
  isInstalled = true;
  const present = fakeableNames.map((name) => [name, Reflect.get(globalThis, name)] as const);
  Object.assign(globalThis, fakeableGlobals);
  for (const [path, members] of Object.entries(functions)) {
    const owner = ownerOf(path);
    for (const [name, simulated] of Object.entries(members))
      switchFunction(owner, name, { apply: (_real, self, values) => Reflect.apply(simulated, self, values) });
  }
  for (const [owner, name, position] of localeMethods) fixLocale(ownerOf(owner), name, position);
  switchConstructors();
  switchProperties();
  installBans();
  for (const [name, value] of present) {
    const switched: unknown = Reflect.get(globalThis, name);
    switchProperty(globalThis, name, () => switched);
    if (value !== Reflect.get(fakeableGlobals, name)) Reflect.set(globalThis, name, value);
  }
  // vitest puts the real function back for a moment, whenever it sends a message.
  switchProperty(ownerOf('node:process'), 'nextTick', () => nextTick);
  platform.modules?.syncExports();
}

function fixLocale(owner: object | undefined, name: string, position: number): void {
  const completed = (values: readonly unknown[]) => {
    const options = { timeZone: 'UTC', ...(values[position + 1] as object | undefined) };
    return [...values.slice(0, position), values[position] ?? locale, options];
  };
  switchFunction(owner, name, {
    apply: (real, self, values) => Reflect.apply(real, self, completed(values)),
    construct: (real, values, newTarget) => Reflect.construct(real, completed(values), newTarget),
  });
}

/** Keeps the target of each `WeakRef` alive. */
const targets = new WeakMap<object, unknown>();

function switchConstructors(): void {
  switchFunction(globalThis, 'Date', {
    apply: dateText,
    construct: (real, values, newTarget) => Reflect.construct(real, [instantOf(values)], newTarget),
  });
  switchFunction(globalThis, 'WeakRef', {
    construct(real, values, newTarget) {
      const reference: object = Reflect.construct(real, values, newTarget);
      targets.set(reference, values[0]);
      return reference;
    },
  });
}

function switchProperties(): void {
  switchProperty(globalThis, 'Promise', () => SimulatedPromise);
  switchProperty(globalThis, 'process', simulatedProcess);
  switchProperty(globalThis, 'console', () => unguardedConsole);
  switchProperty(ownerOf('performance.__proto__'), 'timeOrigin', timeOriginMs);
  for (const [name, value] of Object.entries(navigatorFields))
    switchProperty(ownerOf('navigator.__proto__'), name, () => value);
}

/** The real console needs real ticks and clocks, above all under a test runner. */
const unguardedConsole = new Proxy(
  {},
  {
    get(_target, name) {
      const member: unknown = runUnguarded(() => Reflect.get(console, name));
      if (typeof member !== 'function') return member;
      return (...values: unknown[]) => runUnguarded(() => Reflect.apply(member, console, values));
    },
  },
);

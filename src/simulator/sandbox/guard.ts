/**
 * The guard is on while protocol code runs. That code then gets simulated clocks, timers and promises, and must not call
 * what tutti cannot simulate. This file has the flag, and records the contract violations.
 */

import type { ContractViolation } from '../../contract/index.ts';
import { callOrigin, callSite, describeThrown, isCalledByUser, packageOfCall } from './stack-trace.ts';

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

export const programAdvice = 'or start this code as a program, with `run:`';
export const ioAdvice = `a protocol has no real sockets or files, so use host.send, host.disk or its settings, ${programAdvice}`;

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

type AnyFunction = (...values: never[]) => unknown;

/** Records a contract violation at the call that runs now, and returns the error to throw into that call. */
export function refuseCall(
  check: ContractViolation['check'],
  phrase: string,
  advice: string,
  site = errorBelow(refuseCall),
): BannedCall {
  runUnguarded(() => recordContractViolation(check, `${withPackage(phrase, site)}; ${advice}`, site));
  return new BannedCall(`protocol code ${phrase}; ${advice}`);
}

/** Throws if user code has called `entry`, and not Node, tutti or a test runner. */
export function refuseUsersCall(phrase: string, advice: string, entry: AnyFunction): void {
  const site = errorBelow(entry);
  if (runUnguarded(() => isCalledByUser(site))) throw refuseCall('banned', phrase, advice, site);
}

/** Throws unless a package makes the call that runs now. */
export function refuseOwnCall(phrase: string, advice: string): void {
  const site = errorBelow(refuseOwnCall);
  if (runUnguarded(() => packageOfCall(site)) === undefined) throw refuseCall('banned', phrase, advice, site);
}

/** Locations prefer the user's own files, so the phrase names the package in which the error was created. */
export function withPackage(phrase: string, error: unknown): string {
  const name = packageOfCall(error);
  return name === undefined ? phrase : `${phrase} in the package ${name}`;
}

/** The places at which Node has created real promises for protocol code. */
const promiseSites = new WeakMap<object, Error>();

const realPromiseAdvice = `tutti cannot schedule it, so use a synchronous function, ${programAdvice}`;

/** A function of Node may use real promises as long as the protocol does not wait for one. */
export function onRealPromise(promise: Promise<unknown>, hook: AnyFunction): void {
  const site = errorBelow(hook);
  // A rejection would end the Node process later.
  runUnguarded(() => promise.then(undefined, () => undefined));
  if (!runUnguarded(() => isCalledByUser(site))) return void promiseSites.set(promise, site);
  const advice = `tutti can schedule only the code that it has compiled, so import that code, ${programAdvice}`;
  if (!guard.contractViolations.some(({ check }) => check === 'asynchronous'))
    refuseCall('asynchronous', 'begins a real promise', advice, site);
}

export function refuseRealPromise(promise: Promise<unknown>): never {
  if (guard.contractViolations.some(({ check }) => check === 'asynchronous')) throw new BannedCall();
  throw refuseCall('asynchronous', 'waits for a real promise', realPromiseAdvice, promiseSites.get(promise));
}

/** Records a violation of the rule `check`, with the location in user code where the error was created. */
export function recordContractViolation(
  check: ContractViolation['check'],
  description: string,
  error: unknown,
  origin = runUnguarded(() => callOrigin(error)),
): void {
  const where = runUnguarded(() => callSite(error));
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

/** An error whose stack begins at the caller of `callee`, whatever `Error.stackTraceLimit` is. */
function errorBelow(callee: AnyFunction): Error {
  const error = new Error();
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 30;
  try {
    Error.captureStackTrace(error, callee);
    return error;
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/** Lets code that waits in virtual time be written as a generator. Promises would introduce a second scheduler. */
import type { Simulator } from '../simulator/index.ts';

/** Each `yield` waits for the yielded number of microseconds of virtual time. */
export type Coroutine<Result = void> = Generator<number, Result, void>;

/**
 * Drives the generator in virtual time, and passes its result to `done`. It runs immediately, up to its first `yield`.
 */
export function runCoroutine<Result>(
  simulator: Simulator,
  coroutine: Coroutine<Result>,
  done: (result: Result) => void,
): void {
  const next = coroutine.next();
  if (next.done) done(next.value);
  else simulator.schedule(simulator.nowUs + next.value, () => runCoroutine(simulator, coroutine, done));
}

/** Runs `coroutine`, but abandons them as soon as `isCancelled` returns true. */
export function* unless<Result>(
  isCancelled: () => boolean,
  coroutine: Coroutine<Result>,
): Coroutine<Result | 'cancelled'> {
  while (!isCancelled()) {
    const next = coroutine.next();
    if (next.done) return next.value;
    yield next.value;
  }
  return 'cancelled';
}

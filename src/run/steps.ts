/** Lets code that waits in virtual time be written as a generator. Promises would introduce a second scheduler. */
import type { Simulator } from '../simulator/index.ts';

/** Each `yield` waits for the yielded number of microseconds of virtual time. */
export type Steps<Result = void> = Generator<number, Result, void>;

/** Drives the generator in virtual time, and passes its result to `done`. The first step runs immediately. */
export function runSteps<Result>(simulator: Simulator, steps: Steps<Result>, done: (result: Result) => void): void {
  const step = steps.next();
  if (step.done) done(step.value);
  else simulator.schedule(simulator.nowUs + step.value, () => runSteps(simulator, steps, done));
}

/** Runs `steps`, but abandons them as soon as `isCancelled` returns true. */
export function* unless<Result>(isCancelled: () => boolean, steps: Steps<Result>): Steps<Result | 'cancelled'> {
  while (!isCancelled()) {
    const step = steps.next();
    if (step.done) return step.value;
    yield step.value;
  }
  return 'cancelled';
}

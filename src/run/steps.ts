/** Lets a wait in virtual time be written as a generator. Promises would bring a second scheduler. */
import type { Simulator } from '../simulator/index.ts';

/** Each `yield` lets the run go on for so many microseconds. */
export type Steps<Result = void> = Generator<number, Result, void>;

/** Takes the first step at once. */
export function runSteps<Result>(simulator: Simulator, steps: Steps<Result>, done: (result: Result) => void): void {
  const step = steps.next();
  if (step.done) done(step.value);
  else simulator.schedule(simulator.nowUs + step.value, () => runSteps(simulator, steps, done));
}

/** Abandons `steps` as soon as `isCancelled`. */
export function* unless<Result>(isCancelled: () => boolean, steps: Steps<Result>): Steps<Result | 'cancelled'> {
  while (!isCancelled()) {
    const step = steps.next();
    if (step.done) return step.value;
    yield step.value;
  }
  return 'cancelled';
}

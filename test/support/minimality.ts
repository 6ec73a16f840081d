import { expect } from 'vitest';
import type { Schedule } from '../../src/api/index.ts';
import { describeKey } from '../../src/checker/index.ts';
import { covers } from '../../src/judge/index.ts';
import { run } from '../../src/run/index.ts';
import type { Failure } from '../../src/search/failures/failure.ts';
import { failureText, readFailure } from '../../src/search/failures/file-text.ts';
import { replayOptionsOf } from '../../src/search/failures/replay.ts';
import { shrink } from '../../src/search/failures/shrink/index.ts';
import { faultName, isOfFault } from '../../src/simulator/random/index.ts';
import { failing, prepareText } from './failures.ts';

/**
 * Shrinks the first failure from a seed on to at most `most` elements, and checks minimality without trusting the shrinker:
 * removing any one fault, operation or decision makes the run pass, or fail in another way.
 */
export function expectMinimal(name: string, mutant: string | undefined, seed: string, most: number): void {
  const tried = mutant === undefined ? {} : { mutant };
  const { prepared, failure } = failing(name, seed, tried);
  const small = shrink(prepared, failure) as Failure;
  expect(small.violation.key).toEqual(failure.violation.key);
  expect(small.counterexample?.isMinimal).toBe(true);
  expect(small.counterexample?.elements.length).toBeLessThanOrEqual(most);

  // From its file alone it fails again, with the digest that it had.
  const read = readFailure(failureText(small), 'failure.json') as Failure;
  expect(failureText(read)).toBe(failureText(small));
  const { prepared: again } = prepareText({ file: 'failure.json', text: JSON.stringify(read.scenario) }, tried);
  const runOf = (schedule: Schedule) => {
    const { findings, digest } = run({ ...replayOptionsOf(read, again), schedule });
    return {
      digest,
      hasFinding: findings.some((each) => !each.causedBy?.isCertain && covers(each, failure.violation)),
    };
  };
  expect(runOf(read.schedule)).toEqual({ digest: small.digest, hasFinding: true });
  for (const schedule of less(read.schedule)) expect(runOf(schedule).hasFinding).toBe(false);
  for (const { resultWithout } of small.counterexample?.elements ?? [])
    expect(resultWithout).not.toBe(describeKey(failure.violation.key));
}

/** Every schedule that has one thing less. */
function less({ faults = [], operations = [], overrides, ...rest }: Schedule): readonly Schedule[] {
  const gone = <Item>(items: readonly Item[], place: number) => items.filter((_, nth) => nth !== place);
  return [
    ...faults.map(({ fault }, nth) => {
      const others = overrides.filter(
        ({ decision }) => !('fault' in decision && faultName(decision.fault) === faultName(fault)),
      );
      return { ...rest, faults: gone(faults, nth), operations, overrides: others };
    }),
    ...operations.map((_, nth) => ({ ...rest, faults, operations: gone(operations, nth), overrides })),
    ...overrides.flatMap(({ decision }, nth) =>
      isOfFault(decision) ? [] : [{ ...rest, faults, operations, overrides: gone(overrides, nth) }],
    ),
  ];
}

import { expect } from 'vitest';
import { describeKey } from '../../src/checker/index.ts';
import { covers } from '../../src/judge/index.ts';
import type { Case } from '../../src/scenario/index.ts';
import type { Failure } from '../../src/search/failures/failure.ts';
import { failureText, readFailure } from '../../src/search/failures/file-text.ts';
import { replayOptionsOf } from '../../src/search/failures/replay.ts';
import { shrink } from '../../src/search/failures/shrink/index.ts';
import { failing } from './failures.ts';
import { run } from './run.ts';

/**
 * Shrinks the first failure from a seed on to at most `most` elements, and checks minimality without trusting the shrinker:
 * removing any one fault, operation or decision makes the run pass, or fail in another way.
 */
export function expectMinimal(name: string, mutant: string | undefined, seed: string, most: number): void {
  const tried = mutant === undefined ? {} : { mutant };
  const { prepared, failure } = failing(name, seed, tried);
  const small = shrink(prepared, failure) as Failure;
  expect(small.finding.key).toEqual(failure.finding.key);
  expect(small.counterexample?.isMinimal).toBe(true);
  expect(small.counterexample?.elements.length).toBeLessThanOrEqual(most);

  // From its file it fails again, with the digest that it had.
  const file = 'failure.json';
  const read = readFailure(failureText(small, file), file) as Failure;
  expect(failureText(read, file)).toBe(failureText(small, file));
  const runOf = (given: Case) => {
    const { findings, digest } = run({ ...replayOptionsOf(read, prepared), case: given });
    return {
      digest,
      hasFinding: findings.some((each) => !each.causedBy?.isCertain && covers(each, failure.finding)),
    };
  };
  expect(runOf(read.case)).toEqual({ digest: small.digest, hasFinding: true });
  for (const smaller of less(read.case)) expect(runOf(smaller).hasFinding).toBe(false);
  for (const { resultWithout } of small.counterexample?.elements ?? [])
    expect(resultWithout).not.toBe(describeKey(failure.finding.key));
}

/** Every case that has one thing less. */
function less(given: Case): readonly Case[] {
  return (['faults', 'operations', 'pins'] as const).flatMap((key) =>
    given[key].map((_, nth) => ({ ...given, [key]: given[key].toSpliced(nth, 1) })),
  );
}

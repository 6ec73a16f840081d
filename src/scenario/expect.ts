/**
 * The expectations of a scenario: `sometimes:`, `at-least:` and `expect:`. Any name is accepted here, because the valid
 * names depend on the protocol.
 */
import type { z } from 'zod';
import { findingKinds } from '../contract/index.ts';
import { count, keyword, list, mapOf, mapping, oneOf, quantity, text } from './fields.ts';
import type { AtLeast, Expectation } from './types.ts';
import { fraction } from './units.ts';
import { quoteValue } from './wording.ts';

/** `fraction.max` is 100%. */
const inEverySeed: z.ZodType<AtLeast> = count(0, 1_000_000_000).transform((least) => ({
  count: least,
  ofPpm: fraction.max,
}));

const inSomeSeeds: z.ZodType<AtLeast> = mapping({
  count: count(1, 1_000_000_000).prefault(1).describe('Minimum count.'),
  of: quantity(fraction)
    .refine((ppm) => ppm > 0, 'expected a fraction above 0%')
    .describe('Fraction of seeds that must reach the count.'),
}).transform((input) => ({ count: input.count, ofPpm: input.of }));

/** `3`: at least 3 with every seed. `{ count: 1, of: 50% }`: at least 1 with half of the seeds. */
export const atLeastSchema = oneOf<AtLeast>([inEverySeed, inSomeSeeds], (value) =>
  typeof value === 'object' && value !== null ? inSomeSeeds : inEverySeed,
).meta({ id: 'at-least' });

export const atLeastsSchema = mapOf('counts', atLeastSchema);

export const sometimesSchema = list('names', text());

const verdictWord: z.ZodType<Expectation> = keyword(
  ['held', ...findingKinds],
  ', or { violated: [persisted] }',
).transform(
  (kind): Expectation => (kind === 'held' || kind === 'stuck' ? { kind } : { kind: 'violated', names: [kind] }),
);

const violated: z.ZodType<Expectation> = mapping({
  violated: list('properties', text())
    .refine((input) => input.length > 0, 'expected at least one property, found none')
    .describe('Kinds of findings, or properties. At least one must be found, and no other.'),
}).transform((input): Expectation => ({ kind: 'violated', names: input.violated }));

/** `held`, `stuck`, a finding such as `lost`, or `{ violated: [duplicated, persisted] }`. */
export const expectSchema = oneOf<Expectation>([verdictWord, violated], (value) => {
  if (typeof value === 'object' && value !== null) return violated;
  return value === 'violated'
    ? { problem: `expected which properties, found ${quoteValue(value)}`, remedy: 'write { violated: [persisted] }' }
    : verdictWord;
});

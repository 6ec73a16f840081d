/**
 * The expectations of a scenario: `sometimes:`, `at-least:` and `expect:`. Any name is accepted here, because the valid
 * names depend on the protocol.
 */
import type { z } from 'zod';
import { findingKinds } from '../contract/index.ts';
import { keyword, list, mapOf, mapping, oneOf, text } from './values/fields.ts';
import { atLeastSchema } from './values/timing.ts';
import { quoteValue } from './values/wording.ts';

/** The findings that a scenario expects. They do not fail the run. */
export type Expectation =
  | { readonly kind: 'passed' }
  /** `names` are kinds of findings, such as `lost`, and checked properties, such as `persisted`. */
  | { readonly kind: 'violated'; readonly names: readonly string[] };

export const atLeastsSchema = mapOf('counts', atLeastSchema);

export const sometimesSchema = list('names', text());

const verdictWord: z.ZodType<Expectation> = keyword(
  ['passed', ...findingKinds],
  ', or { violated: [persisted] }',
).transform((kind): Expectation => (kind === 'passed' ? { kind } : { kind: 'violated', names: [kind] }));

const violated: z.ZodType<Expectation> = mapping({
  violated: list('properties', text())
    .refine((input) => input.length > 0, 'expected at least one property, found none')
    .describe(
      'The kinds of findings, or the violated properties, to expect. The run must show at least one of them, and no others.',
    ),
}).transform((input): Expectation => ({ kind: 'violated', names: input.violated }));

/** `passed`, a finding such as `lost` or `stuck`, or `{ violated: [duplicated, persisted] }`. */
export const expectSchema = oneOf<Expectation>([verdictWord, violated], (value) => {
  if (typeof value === 'object' && value !== null) return violated;
  return value === 'violated'
    ? {
        problem: `expected the names of the violated properties, found ${quoteValue(value)}`,
        remedy: 'write { violated: [persisted] }',
      }
    : verdictWord;
});

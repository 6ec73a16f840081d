/** The `known:` section: findings that the team has accepted. They stay in the report, and fail no run. */

import type { z } from 'zod';
import { type FindingKey, viewpoints } from '../contract/finding-key.ts';
import { type FaultClass, faultClasses } from '../faults/index.ts';
import { count, flag, keyword, list, mapping, oneOf, text, textMatching } from '../values/fields.ts';

/**
 * The fault classes under which a known finding is accepted. `any` accepts it under every fault, and also without
 * faults.
 */
export type AcceptedFaults = 'any' | readonly FaultClass[];

const anyFaults: z.ZodType<AcceptedFaults> = keyword(['any'] as const, ', or a list of fault classes');

const someClasses: z.ZodType<AcceptedFaults> = list('fault classes', keyword(faultClasses)).refine(
  (classes) => classes.length > 0,
  'expected at least one fault class, or any',
);

const exitCode: z.ZodType<number | string> = count(0, 255);
const signal: z.ZodType<number | string> = textMatching('an exit code, or a signal such as SIGSEGV', /^SIG\w+$/);

const keySchema: z.ZodType<FindingKey> = mapping({
  check: text().describe('The check that fails, such as undelivered, lost or threw.'),
  at: keyword(viewpoints).optional().describe('The kind of client at which the violation is observed.'),
  acknowledged: flag().optional().describe('For a message that no client got: whether it was acknowledged.'),
  program: text().optional().describe('The program that fails.'),
  status: oneOf([exitCode, signal], (value) => (typeof value === 'number' ? exitCode : signal))
    .optional()
    .describe('The exit code of the program, or the signal that ends it.'),
  function: text().optional().describe('The innermost function of your code on the stack of the error.'),
  file: text()
    .optional()
    .describe('The name of the file that contains the innermost function of your code, without its folder.'),
});

const entrySchema = mapping({
  finding: keySchema.describe(
    'The fields that identify the finding, as `tutti accept` writes them. All fields must match.',
  ),
  faults: oneOf([anyFaults, someClasses], (value) => (Array.isArray(value) ? someClasses : anyFaults)).describe(
    'The fault classes under which the finding is accepted, or any.',
  ),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected a reason why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
});

export type KnownFinding = Readonly<z.output<typeof entrySchema>>;

export const knownSchema = list('known findings', entrySchema);

/** Returns the union of two lists of fault classes, in order of first occurrence. */
export function joinFaults(one: AcceptedFaults, other: AcceptedFaults): AcceptedFaults {
  return one === 'any' || other === 'any' ? 'any' : [...new Set([...one, ...other])];
}

/** The `known:` section: findings that the team has accepted. They stay in the report, and fail no run. */

import type { z } from 'zod';
import { type FindingKey, viewpoints } from '../contract/finding-key.ts';
import { type FaultClass, faultClasses } from './faults/index.ts';
import {
  count,
  flag,
  keyword,
  keywordIssue,
  list,
  mapping,
  oneOf,
  scalar,
  text,
  textMatching,
} from './values/fields.ts';

/** The fault classes that preceded a finding, from mildest to harshest. */
export type FaultSet = readonly FaultClass[];

/**
 * The sets of fault classes under which a known finding is accepted, such as `['crashes', 'network+power-loss']`. `any`
 * accepts it under every fault, and also without faults.
 */
export type AcceptedFaults = 'any' | readonly string[];

const anyFaults: z.ZodType<AcceptedFaults> = keyword(['any'] as const, ', or a list of fault classes');

const classPattern = `(${faultClasses.join('|')})`;

const faultSet = scalar<string>(
  (value) => {
    const names = typeof value === 'string' ? value.split('+') : [value];
    const unknown = names.filter((name) => !faultClasses.some((each) => each === name));
    if (unknown.length === 0) return { value: String(value) };
    return keywordIssue(unknown[0], faultClasses, ', or several joined by +');
  },
  { type: 'string', pattern: `^${classPattern}(\\+${classPattern})*$` },
);

const someClasses: z.ZodType<AcceptedFaults> = list('fault classes', faultSet).refine(
  (sets) => sets.length > 0,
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
    'The fault classes under which the finding is accepted, or any. network+crashes requires both classes.',
  ),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected a reason why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
});

export type KnownFinding = Readonly<z.output<typeof entrySchema>>;

export const knownSchema = list('known findings', entrySchema);

/**
 * Whether all classes of `set` are among `faults`. A POSIX power loss counts as a power loss too, because it may lose
 * everything that ext4 loses.
 */
export function isAmong(set: FaultSet, faults: FaultSet): boolean {
  const isInjected = (name: FaultClass) =>
    faults.includes(name) || (name === 'power-loss' && faults.includes('posix-power-loss'));
  return set.every(isInjected);
}

export function faultSetsOf(accepted: AcceptedFaults): readonly FaultSet[] {
  if (accepted === 'any') return [[]];
  return accepted.map((set) => faultClasses.filter((name) => set.split('+').includes(name)));
}

export function accepts(accepted: AcceptedFaults, faults: FaultSet): boolean {
  return faultSetsOf(accepted).some((set) => isAmong(set, faults));
}

/** The shortest value for the key `faults` that accepts a finding under each of these sets. */
export function acceptedFaultsOf(sets: readonly FaultSet[]): AcceptedFaults {
  if (sets.some(({ length }) => length === 0)) return 'any';
  const minimal = sets.filter((set) => sets.every((other) => !isAmong(other, set) || isAmong(set, other)));
  return [...new Set(minimal.map((set) => set.join('+')))];
}

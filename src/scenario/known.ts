/** The `known:` section: findings that the team has accepted. They stay in the report, and fail no run. */

import type { z } from 'zod';
import type { FindingKey } from '../contract/finding-key.ts';
import { findingKinds } from '../contract/index.ts';
import { type FaultClass, faultClasses } from './faults/index.ts';
import {
  addIssue,
  count,
  keywordIssue,
  list,
  mapping,
  oneOf,
  scalar,
  sortedKeys,
  text,
  textMatching,
} from './values/fields.ts';

/** The fault classes that preceded a finding, from mildest to harshest. */
export type FaultSet = readonly FaultClass[];

export interface KnownFinding {
  readonly key: FindingKey;
  /** `any` accepts the finding after every fault, and also without faults. */
  readonly faults: FaultSet | 'any';
  readonly reason: string;
}

const classPattern = `(${faultClasses.join('|')})`;

const faultsSchema = scalar<KnownFinding['faults']>(
  (value) => {
    if (value === 'any') return { value };
    if (value === 'no-fault') return { value: [] };
    const names: readonly unknown[] = typeof value === 'string' ? value.split('+') : [value];
    const unknown = names.filter((name) => !faultClasses.some((each) => each === name));
    if (unknown.length === 0) return { value: faultClasses.filter((each) => names.includes(each)) };
    if (names.length > 1) return keywordIssue(unknown[0], faultClasses, ' on each side of +');
    return keywordIssue(value, ['any', 'no-fault', ...faultClasses], ', or several classes joined by +');
  },
  { type: 'string', pattern: `^(any|no-fault|${classPattern}(\\+${classPattern})*)$` },
);

const exitCode: z.ZodType<number | string> = count(0, 255);
const signal: z.ZodType<number | string> = textMatching('an exit code, or a signal such as SIGSEGV', /^SIG\w+$/);

const lineSchema = mapping({
  finding: text().describe('The kind of the finding, such as lost, or a check without a kind, such as threw.'),
  program: text().optional().describe('The program that fails.'),
  status: oneOf([exitCode, signal], (value) => (typeof value === 'number' ? exitCode : signal))
    .optional()
    .describe('The exit code of the program, or the signal that ends it.'),
  function: text().optional().describe('The innermost function of your code on the stack of the error.'),
  after: faultsSchema.describe(
    'The fault class that precedes the finding, no-fault, or any. network+crashes requires both classes.',
  ),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected a reason why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
}).transform(({ finding, after, reason, ...failure }, context): KnownFinding => {
  const [field] = sortedKeys(failure);
  if (field !== undefined && findingKinds.some((kind) => kind === finding)) {
    const problem = `only the failure of a program has a \`${field}\`, and "${finding}" is not such a failure`;
    addIssue(context, { problem, remedy: `remove \`${field}\`` }, [field], true);
  }
  return { key: { name: finding, ...failure }, faults: after, reason };
});

export const knownSchema = list('known findings', lineSchema);

/** Returns a known finding in the form that it has in a scenario file. */
export function lineOfKnown({ key: { name, ...failure }, faults, reason }: KnownFinding) {
  const after = faults === 'any' ? faults : faults.join('+') || 'no-fault';
  return { finding: name, ...failure, after, reason };
}

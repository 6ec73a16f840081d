/** The `known:` section: findings that the team has accepted. They stay in the report, and fail no run. */

import type { z } from 'zod';
import type { FindingKey } from '../contract/finding-key.ts';
import { findingKinds } from '../contract/index.ts';
import { type FaultClass, faultClasses } from './faults/index.ts';
import {
  addIssue,
  count,
  keyword,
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

/**
 * How far new messages got in a system that is stuck. `some`: a message still reached a client. `senders`: messages were
 * acknowledged, but reached nobody. `none`: neither happened.
 */
export const servedValues = ['some', 'senders', 'none'] as const;

export type Served = (typeof servedValues)[number];

/** Narrows a line of `known` to some of the findings with its key and fault classes. A missing field excludes nothing. */
export interface KnownScope {
  /** Programs, tiers or roles. Each fault of the finding's test must have hit one of them. */
  readonly at?: readonly string[] | undefined;
  readonly served?: Served | undefined;
}

export interface KnownFinding extends KnownScope {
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
  at: list('programs or tiers', text())
    .refine((names) => names.length > 0, 'expected at least one program or tier, found an empty list')
    .optional()
    .describe('Accepts the finding only if each fault of its test has hit one of these programs, tiers or roles.'),
  served: keyword(servedValues)
    .optional()
    .describe(
      'For stuck. some: new messages still reach a client. senders: they are only acknowledged. none: neither.',
    ),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected a reason why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
}).transform(({ finding, after, at, served, reason, ...failure }, context): KnownFinding => {
  const [field] = sortedKeys(failure);
  if (field !== undefined && findingKinds.some((kind) => kind === finding)) {
    const problem = `only the failure of a program has a \`${field}\`, and "${finding}" is not such a failure`;
    addIssue(context, { problem, remedy: `remove \`${field}\`` }, [field], true);
  }
  if (served !== undefined && finding !== 'stuck') {
    const problem = `only the finding "stuck" has \`served\`, and this line is about "${finding}"`;
    addIssue(context, { problem, remedy: 'remove `served`' }, ['served'], true);
  }
  if (at !== undefined && after !== 'any' && after.length === 0) {
    const problem = '`at` names the programs or tiers that faults have hit, but this line has `after: no-fault`';
    addIssue(context, { problem, remedy: 'remove `at`' }, ['at'], true);
  }
  return { key: { name: finding, ...failure }, faults: after, ...(at && { at }), ...(served && { served }), reason };
});

export const knownSchema = list('known findings', lineSchema);

/** Returns a known finding in the form that it has in a scenario file. */
export function lineOfKnown({ key: { name, ...failure }, faults, at, served, reason }: KnownFinding) {
  const after = faults === 'any' ? faults : faults.join('+') || 'no-fault';
  return { finding: name, ...failure, after, ...(at && { at }), ...(served && { served }), reason };
}

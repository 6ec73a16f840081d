/** The `known:` section: findings that the team has accepted. They stay in the report, and fail no run. */
import type { z } from 'zod';
import { type FaultClass, faultClasses } from '../faults/index.ts';
import { keyword, list, mapping, oneOf, text } from '../values/fields.ts';

/** `any`: under all faults, and without one. */
export type AcceptedFaults = 'any' | readonly FaultClass[];

const anyFaults: z.ZodType<AcceptedFaults> = keyword(['any'] as const, ', or a list of classes of faults');

const someClasses: z.ZodType<AcceptedFaults> = list('classes of faults', keyword(faultClasses)).refine(
  (classes) => classes.length > 0,
  'expected at least one class of faults, or any',
);

const entrySchema = mapping({
  finding: text().describe('The signature of the finding, as the report prints it.'),
  faults: oneOf([anyFaults, someClasses], (value) => (Array.isArray(value) ? someClasses : anyFaults)).describe(
    'The classes of faults under which the finding is accepted, or any.',
  ),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
});

export type KnownFinding = Readonly<z.output<typeof entrySchema>>;

export const knownSchema = list('known findings', entrySchema);

/** Keeps the order, and has each class once. */
export function joinFaults(one: AcceptedFaults, other: AcceptedFaults): AcceptedFaults {
  return one === 'any' || other === 'any' ? 'any' : [...new Set([...one, ...other])];
}

/** The `known:` section: findings that the team has accepted. They stay in the table, and fail no search. */
import type { z } from 'zod';
import { faultClasses } from '../faults/index.ts';
import { keyword, list, mapping, text } from '../values/fields.ts';

const entrySchema = mapping({
  finding: text().describe('The kind of finding, as the table names it: lost, duplicated, stuck, crashed.'),
  situation: text().optional().describe('The row of the table, such as loses-power-in-traffic.'),
  class: keyword(faultClasses).optional().describe('In place of situation: all situations of this class of faults.'),
  program: text().optional().describe('The column of the table. Default: any.'),
  reason: text()
    .refine((reason) => reason.trim() !== '', 'expected why this finding is acceptable, found nothing')
    .describe('Why the finding is acceptable, or its ticket.'),
});

export type KnownFinding = Readonly<z.output<typeof entrySchema>>;

export const knownSchema = list('known findings', entrySchema);

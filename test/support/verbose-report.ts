/** The report of `--json --verbose`, which has the data of each run. */
import type { z } from 'zod';
import { reportSchema } from '../../src/report/index.ts';

export const verboseReportSchema = reportSchema.required({ runs: true });

export type VerboseReport = z.infer<typeof verboseReportSchema>;

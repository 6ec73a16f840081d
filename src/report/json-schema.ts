/**
 * The schema of `report.json`, and of the object that `--json` prints: the report of `search/report-schema.ts` with its
 * verdicts. Commands print one such object even if they fail. The fields that only `tutti merge` needs are optional,
 * because `--json` leaves them out.
 */

import { z } from 'zod';
import { entryStatuses } from '../judge/gate.ts';
import {
  codeFrameSchema,
  custodySchema,
  raceRowFields,
  raceSchema,
  stateTableSchema,
  timelineRowSchema,
} from '../search/evidence-schema.ts';
import { bisectionSchema, counterexampleSchema } from '../search/failures/file-schema.ts';
import { findingKeySchema } from '../search/failures/finding-schema.ts';
import {
  baseSchema,
  entrySchema,
  errorSchema,
  knownSchema,
  plannedTestSchema,
  planSchema,
  savedReportSchema,
  scenarioSchema,
  verdictSchema,
} from '../search/report-schema.ts';
import { countSchema, questionsSchema, textsSchema } from '../search/totals/schemas.ts';
import { testStates } from '../search/verdicts.ts';

const verdictFields = {
  verdict: verdictSchema.describe(
    '`failed`: an entry is not waived. `inconclusive`: not failed, but there are `questions`',
  ),
  questions: questionsSchema,
};

const extentFields = {
  checks: textsSchema.describe('the checks that failed'),
  tests: z.array(z.object({ name: z.string(), checks: textsSchema })).describe('the planned tests that failed'),
  seeds: textsSchema.describe('the seeds of the failed runs outside the test plan'),
};

const rowsSchema = z.array(
  timelineRowSchema.omit({ nodes: true, index: true }).extend({
    cells: textsSchema.optional().describe('in a table of two paths: a time or a word for each column'),
    ...raceRowFields,
    mark: z.enum(['fault', 'violation']).nullable(),
  }),
);

const judgedEntrySchema = entrySchema.extend({
  name: z.string().describe('such as `lost after power-loss`'),
  status: z.enum(entryStatuses).describe('`failed`, `new` and `worse` fail the search'),
  file: z.string().nullable().describe('the path of the failure file, if one was written'),
  also: z
    .array(z.object({ name: z.string(), file: z.string().nullable() }))
    .describe('other announced files, whose findings this entry covers; depends on workers and shards'),
  ...extentFields,
  damage: z
    .object({ change: countSchema, base: countSchema })
    .optional()
    .describe('with --base: the affected messages, in the tests and seeds that both sides have finished'),
  title: z.string().describe('such as `A message is lost after a power loss`'),
  guarantee: z.string(),
  key: findingKeySchema,
  sentences: textsSchema.describe("the checker's sentence, and then further facts"),
  paths: z.object({ columns: textsSchema, rows: rowsSchema }).optional().describe('two paths side by side'),
  race: raceSchema.optional().describe('two operations that overlap; their rows are in `steps`'),
  steps: rowsSchema.describe('what else happened; a single path is part of it'),
  omitted: countSchema.describe('the number of rows that did not fit'),
  stateTable: stateTableSchema.optional().describe('the states of the replicas, if they are in conflict'),
  custody: z.array(custodySchema).describe('when the message entered and left the files and the state of each node'),
  connections: z.array(z.object({ text: z.string(), requests: rowsSchema })).describe('facts about ended connections'),
  codeFrame: codeFrameSchema
    .optional()
    .describe('a write that a power loss took, an uncaught exception, or a held step'),
  fix: z.string().optional().describe('set only if the simulated machine has recorded the cause'),
  missing: z.string().optional().describe('what the evidence lacks, and why'),
  command: z.string().nullable().describe('repeats the failure'),
  counterexample: counterexampleSchema.nullable().describe('all that the failure needs; null if it was not shrunk'),
  bisection: bisectionSchema.optional(),
  report: z.unknown().optional().describe('the run of the failure, for `tutti merge`'),
  failure: z.unknown().optional().describe('the content of the failure file'),
});

const testSchema = plannedTestSchema.pick({ name: true, row: true, program: true, stage: true, job: true }).extend({
  hasRun: z.boolean(),
  state: z
    .enum(testStates)
    .describe('how reports count the test: `passed` only if it has no finding, not even a waived one'),
  ...verdictFields,
  rejected: countSchema.describe('how many messages of the test were rejected'),
  entries: textsSchema.describe('the names of the entries that list the test'),
});

const judgedScenarioSchema = scenarioSchema.partial({ findingCounts: true }).extend({
  name: z.string(),
  ...verdictFields,
  checked: textsSchema.describe('the guarantees, the fault model and the gaps in coverage'),
  entries: z.array(judgedEntrySchema).describe('worst first'),
  tests: z.array(testSchema).describe('the tests that have run, and any smoke tests or selected tests that have not'),
  known: z.array(knownSchema.extend({ ...extentFields, isStale: z.boolean() })).describe('the lines of `known`'),
  plan: planSchema.partial({ entries: true, outcomes: true }).nullable(),
  code: scenarioSchema.shape.code.nullish(),
  base: baseSchema.partial().required({ runs: true, isCached: true, weakerClaims: true, hasScenario: true }).nullable(),
});

export const reportSchema = savedReportSchema.partial().extend({
  toolVersion: z.string().describe('name and version'),
  build: z.string().optional().describe("hash of tutti's own code; `tutti merge` takes only shards of its own build"),
  ...verdictFields,
  exitCode: z.int(),
  errors: z.array(errorSchema),
  scenarios: z.array(judgedScenarioSchema),
});

type DeepReadonly<Value> = unknown extends Value ? Value : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

export type ReportJson = DeepReadonly<z.infer<typeof reportSchema>>;
export type ErrorJson = z.infer<typeof errorSchema>;

/**
 * The schema of the report that `--json` prints. Commands print one such object even if they fail. Fields may be added;
 * renaming one or changing its meaning needs a new major version.
 */

import { z } from 'zod';
import { exemptionReasons } from '../checker/index.ts';
import { changeKinds, findingKinds, guaranteeValues } from '../contract/index.ts';
import { modelValues } from '../contract/model.ts';
import { questionKinds } from '../judge/index.ts';
import {
  findingKeySchema,
  findingSchema,
  sentenceFields,
  stateTableSchema,
} from '../search/failures/finding-schema.ts';
import { stages } from '../search/plan-table.ts';

const countSchema = z.int().nonnegative();
const changeCountsSchema = z.strictObject({ edit: countSchema, delete: countSchema, kick: countSchema });
const countsSchema = z.record(z.string(), countSchema);
const verdictSchema = z
  .enum(['passed', 'failed', 'inconclusive'])
  .describe(
    '`failed`: a finding is not waived. `inconclusive`: not failed, but `questions` lists a reason for doubt. `passed`: neither',
  );
const questionsSchema = z
  .array(
    z.strictObject({
      kind: z.enum(questionKinds),
      reason: z.string(),
      remedy: z.string(),
      test: z.string().optional(),
    }),
  )
  .readonly();
const backlogSampleSchema = z.strictObject({
  atUs: countSchema,
  waiting: countSchema.describe('the events that wait for the program'),
  subscribed: countSchema.describe(
    'how many clients are subscribed, among those that have ever reported a subscription',
  ),
  unsubscribed: countSchema,
});
const backlogSchema = z.strictObject({
  node: z.string(),
  capacity: countSchema.describe('in events per second'),
  busyUs: countSchema,
  samples: z.array(backlogSampleSchema).readonly(),
});
const judgementFields = {
  verdict: verdictSchema,
  findings: z.array(findingSchema).readonly(),
  questions: questionsSchema,
};
const mutantSchema = z.string().nullable();
const scenarioFields = { scenario: z.string(), protocol: z.string(), mutant: mutantSchema };
const plannedSchema = z
  .array(z.string())
  .readonly()
  .describe('the tests of the test plan that this run executes; empty if the run is not part of the plan');

const acceptedFaultsSchema = z.union([z.literal('any'), z.array(z.string()).readonly()]);
const extentFields = {
  tests: z.array(z.string()).readonly().describe('the planned tests in which the finding occurred'),
  seeds: z
    .array(z.string())
    .readonly()
    .describe('the seeds of the runs outside the test plan in which the finding occurred'),
};

const knownSchema = z.strictObject({
  scenario: z.string(),
  number: countSchema.describe('the position of the entry in `known`, from 1'),
  key: findingKeySchema,
  faults: acceptedFaultsSchema,
  reason: z.string(),
  ...extentFields,
  isStale: z.boolean().describe('true if a complete search had no finding that this `known` entry waives'),
});

const timelineFields = {
  timeline: z
    .array(
      z.strictObject({
        atUs: countSchema,
        event: countSchema,
        text: z.string(),
        mark: z.enum(['fault', 'violation']).nullable(),
        detail: z.string().optional().describe('the event as the trace describes it'),
      }),
    )
    .describe('the timeline of the failure'),
  stateTable: stateTableSchema
    .optional()
    .describe('the states of the replicas, if the failure is a conflict between them'),
};

const violatedFields = {
  title: z.string().describe('the symptom in general words'),
  guarantee: z.string(),
  key: findingKeySchema,
  ...sentenceFields,
};

const failureSchema = z.strictObject({
  ...scenarioFields,
  number: countSchema.describe(
    'the number of the failure in the report, from 1; 0 for a program exit that the scenario allows',
  ),
  ...violatedFields,
  alsoViolated: z.array(z.strictObject(violatedFields)).describe('the other findings of this entry'),
  ...timelineFields,
  usualFix: z.strictObject({ text: z.string(), link: z.string() }).nullable().describe('only a hint'),
  command: z.string().nullable().describe('repeats the failure'),
  faults: acceptedFaultsSchema.describe(
    'the minimal sets of fault classes that preceded the finding, such as `network+crashes`; `any` if it needs no fault',
  ),
  seed: z.string().describe('the seed of the failure file'),
  planned: plannedSchema,
  ...extentFields,
  file: z.string().nullable().describe('the path of the failure file; null if the file was not written'),
  furtherFiles: z.array(z.string()).describe('for other keys and fault classes; accept them together with `file`'),
  counterexample: z
    .strictObject({
      elements: z.array(
        z.strictObject({
          kind: z.enum(['fault', 'operation', 'random']),
          description: z.string(),
          resultWithout: z.string().optional(),
        }),
      ),
      sizeBeforeShrinking: countSchema.describe('number of elements before shrinking'),
      isMinimal: z.boolean().describe('whether each element is needed'),
    })
    .nullable()
    .describe('the faults, operations and random choices that the failure needs; null if it was not shrunk'),
});

const coverageSchema = z.strictObject({
  protocols: z.array(
    z.strictObject({
      protocol: z.string(),
      mutant: z.string().nullable(),
      reached: countsSchema.describe('for each coverage point (`sometimes`), the number of seeds that reached it'),
      notReached: z.array(z.string()),
    }),
  ),
  scenarios: z
    .array(z.strictObject({ ...scenarioFields, notReached: z.array(z.string()) }))
    .describe('scenarios that list a coverage point in `sometimes` that no seed reached'),
});

const planSchema = z.strictObject({
  scenario: z.string(),
  tests: z
    .array(
      z.strictObject({
        name: z.string(),
        row: z.string().describe('the row of the test in the result table'),
        program: z
          .string()
          .nullable()
          .describe('the column of the test in the result table; null for the whole system'),
        stage: z.enum(stages),
        job: countSchema.describe('tests with the same job number share a run'),
        hasRun: z.boolean(),
        ...judgementFields,
        rejected: countSchema.describe('how many messages of the test were rejected'),
        failures: z.array(countSchema).describe('the `number` of each entry of `failures` that the test found'),
      }),
    )
    .describe('the tests that have run; smoke tests and tests selected by --test are listed even if they have not run'),
  sizes: z.record(z.string(), countSchema).describe('by stage, the number of tests in the whole plan'),
  omissions: z.array(z.string()).readonly().describe('the parts of the test plan that were shortened or left out'),
  randomRuns: countSchema,
});

/** Only in reports of `run`, `explore` and `merge`. */
const explorationFields = {
  failures: z
    .array(failureSchema)
    .optional()
    .describe('the findings that are not waived, worst first; findings about one message are one entry'),
  known: z.array(knownSchema).optional().describe('the entries of `known`'),
  allowedExits: z
    .array(failureSchema)
    .optional()
    .describe('error exits of programs that are allowed and so do not fail the run, with their failure files'),
  plans: z.array(planSchema).optional().describe('under `chaos`: the verdict of each test'),
  coverage: coverageSchema.optional(),
  runsWithoutResult: z
    .array(z.strictObject({ ...scenarioFields, seed: z.string(), planned: plannedSchema, why: z.string() }))
    .optional()
    .describe('runs without a result, because they hung or their worker died'),
  runsCutOff: z
    .array(z.strictObject({ ...scenarioFields, seed: z.string(), planned: plannedSchema, why: z.string() }))
    .optional()
    .describe('runs that were in progress when the time limit (--for) was reached'),
  runsNotStarted: countSchema
    .optional()
    .describe('how many of the runs requested with --seeds did not start before the time limit (--for)'),
  shard: z
    .strictObject({ index: countSchema, of: countSchema })
    .nullable()
    .optional()
    .describe('null if the search was not split into shards'),
  measured: z
    .strictObject({
      wallMs: countSchema,
      workers: countSchema,
      runsPerS: z.number().nonnegative(),
      eventsPerS: z.number().nonnegative(),
    })
    .optional()
    .describe('wall time, which differs between executions'),
};

const ledgerEntriesSchema = z
  .array(
    z.strictObject({
      message: z.string(),
      room: z.string(),
      receiver: z.string().nullable().describe('null for any consumer of a queue'),
      reason: z.enum(exemptionReasons),
      fault: z
        .strictObject({
          name: z.string(),
          nodes: z.array(z.string()).readonly(),
          startUs: countSchema.nullable(),
          endUs: countSchema.nullable(),
        })
        .nullable()
        .describe(
          'the fault that explains the loss; null if the message might still arrive, or if the faults exceeded the fault model',
        ),
    }),
  )
  .readonly();

const ledgerSchema = z.strictObject({
  total: countSchema.describe(
    'the number of possible deliveries, one per message and receiver; the sum of the next five fields',
  ),
  delivered: countSchema,
  notExpected: countSchema,
  tolerated: countSchema,
  findings: countSchema,
  undecided: countSchema,
  toleratedLosses: ledgerEntriesSchema.describe('the first 100 tolerated losses, each with the fault that explains it'),
  undecidedAcknowledged: ledgerEntriesSchema.describe(
    'the first 100 deliveries of acknowledged messages that could not be judged before the run ended',
  ),
});

const runSchema = z.strictObject({
  scenario: z.string(),
  protocol: z.string(),
  mutant: mutantSchema,
  seed: z.string(),
  ...judgementFields,
  guarantees: z
    .strictObject({
      delivery: z.enum(guaranteeValues.delivery),
      order: z.array(z.enum(guaranteeValues.order)).readonly(),
      uniform: z.boolean(),
      to: z.enum(guaranteeValues.to),
      persisted: z.boolean(),
      history: z.union([z.enum(['all', 'none']), countSchema, z.strictObject({ ageUs: countSchema })]),
    })
    .describe('the guarantees that the run was checked against'),
  model: z
    .strictObject({
      links: z.enum(modelValues.links),
      failures: z.enum(modelValues.failures),
      detector: z.enum(modelValues.detector),
      faulty: z.union([z.enum(['all', 'minority']), countSchema]),
      lost: z.union([
        z.literal('minority'),
        countSchema,
        z.array(z.strictObject({ count: countSchema, nodes: z.array(z.string()).readonly() })).readonly(),
      ]),
      damaged: countSchema,
    })
    .describe('the faults that the system claims to survive'),
  reliableNodes: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('the nodes that the protocol assumes never to fail'),
  deliveryDeadlineUs: countSchema
    .nullable()
    .describe('the delivery deadline (`deadlines.delivery`); null if the scenario sets none, or it was not checked'),
  counts: z.strictObject({
    sent: countSchema,
    acknowledged: countSchema,
    violated: countsSchema.describe('messages, by kind of finding'),
    exempted: z
      .array(z.strictObject({ kind: z.enum(findingKinds), reason: z.enum(exemptionReasons), count: countSchema }))
      .readonly()
      .describe('anomalies that do not count as findings, each with the reason'),
    ledger: ledgerSchema,
    longestOutage: z
      .strictObject({
        receiver: z.string().nullable().describe('null for all consumers of a queue'),
        room: z.string(),
        startUs: countSchema,
        durationUs: countSchema,
      })
      .nullable()
      .describe(
        'the longest time after a fault in which a receiver got none of the messages sent to it; null if one second or less',
      ),
    isLowerBound: z.literal(true).optional().describe('counting stopped after a million missing deliveries'),
  }),
  // `not-exercised`: no server restarted while it had to keep a message. `untestable`: a server restarted, but nothing
  // could show whether messages survived.
  persistence: z.enum(['not-claimed', 'not-exercised', 'tested', 'untestable']),
  finalReads: z
    .strictObject({
      quietUs: countSchema.describe('how long the run waited for late duplicates'),
      isHistoryUnchecked: z
        .boolean()
        .describe('true if the guarantees include a history, but no client has read all of it'),
      states: z
        .enum(['none', 'compared', 'unanswered', 'skipped'])
        .describe('whether the `state` of devices was compared'),
      undefinedChanges: z
        .array(z.enum(changeKinds))
        .readonly()
        .describe('the kinds of change (edit, delete, kick) that no client implements'),
      instancesRead: z
        .array(z.string())
        .readonly()
        .describe('the server instances from which a new client read the history at the end of the run'),
      instancesNotRead: z.array(z.string()).readonly(),
      hasCrashedServers: z
        .boolean()
        .describe('true if tutti crashed all servers at the end, to read the history once more'),
      restarted: z.array(z.string()).readonly().describe('persistence is tested only for these servers'),
      notRestarted: z.array(z.string()).readonly(),
      sparedVolumes: z
        .array(z.strictObject({ name: z.string(), writers: z.array(z.string()).readonly() }))
        .readonly()
        .optional()
        .describe('shared volumes with several writers: they had no disk faults, so their persistence is not tested'),
    })
    .nullable()
    .describe(
      'what was checked by reading the history at the end of the run; null if the run ended earlier, or tests a protocol instead of programs',
    ),
  failedChecks: z
    .array(z.string())
    .readonly()
    .describe('the message checks that failed, including those that failed as a consequence of another finding'),
  digest: z.string().describe('identifies the run: 16 hex digits'),
  events: countSchema,
  virtualUs: countSchema,
  wallMs: z.number().nonnegative().describe('wall time, which differs between executions'),
  // The number of messages that the workload sent, excluding probe messages.
  broadcasts: countSchema,
  deliveries: countSchema,
  packets: z
    .strictObject({
      sent: countSchema.describe('without heartbeats'),
      heartbeats: countSchema,
      broadcasts: countSchema.describe(
        'broadcasts including probe messages; divide `sent` by this number for the packets per broadcast',
      ),
    })
    .describe('the packets that nodes sent to other nodes'),
  outcomes: z.strictObject({ acknowledged: countSchema, rejected: countSchema, unknown: countSchema }),
  acknowledgedChanges: changeCountsSchema,
  faults: countsSchema,
  bounds: z
    .strictObject({
      clients: countSchema,
      messageBytes: countSchema,
      hasQuotes: z.boolean(),
      hasLineBreaks: z.boolean(),
      silenceUs: countSchema,
      faultUs: countSchema,
      offlineUs: countSchema,
      clockStepUs: countSchema,
    })
    .describe('the most extreme values that the run tested, such as the largest message and the longest fault'),
  sometimes: countsSchema,
  unreachedCoveragePoints: z.array(z.string()),
  outsideModel: z.array(z.string()).describe('faults that exceed what the protocol claims to survive'),
  // Checks that were not possible, and why.
  skippedChecks: z.array(z.string()),
  failedCommands: countSchema.describe("how many of an operator's commands failed"),
  planned: plannedSchema,
  tests: z
    .array(
      z.strictObject({
        name: z.string(),
        startUs: countSchema,
        faults: countsSchema,
        rejected: countSchema,
        waitedFor: z
          .string()
          .nullable()
          .describe('the event that this test waited for but that never happened; null if there is none'),
        slowestDeliveryUs: countSchema,
        hasRecovered: z
          .boolean()
          .describe('whether the system recovered: probe messages that were sent after this test were delivered'),
      }),
    )
    .describe('the planned tests that started in this run'),
  generatedScenario: z
    .record(z.string(), z.unknown())
    .nullable()
    .describe('the random scenario that `chaos` generated for this seed'),
  notes: z.array(z.string()),
  warnings: z.array(z.string()),
  crashes: z
    .array(z.strictObject({ program: z.string(), reason: z.string() }))
    .optional()
    .describe('the errors of programs that crashed by themselves and were then restarted'),
  uncheckedEntries: z
    .strictObject({ count: countSchema, example: z.string() })
    .optional()
    .describe(
      'the largest number of list entries without a message id that a web page showed at once; they are not checked',
    ),
  stuck: z
    .strictObject({
      cause: z.string(),
      nodes: z.array(z.string()),
      // The message that a client waited for while later ones got through, and the end of that wait.
      stalledMessage: z.strictObject({ messageId: z.string(), event: countSchema, atUs: countSchema }).optional(),
      output: z.array(z.strictObject({ node: z.string(), lines: z.array(z.string()) })),
    })
    .nullable()
    .describe('the cause of a stuck run, with the last output of programs'),
  backlogs: z
    .array(backlogSchema)
    .readonly()
    .optional()
    .describe('for each node with a `capacity`, the longest time in which it was never idle'),
  latencyUs: z
    .strictObject({ p50: countSchema, p99: countSchema, max: countSchema })
    .describe('the time from the sending of a message to its first delivery at each client'),
  reconnects: z
    .strictObject({ count: countSchema, p50: countSchema, p99: countSchema, max: countSchema })
    .describe('how often a disconnected client missed messages, and the microseconds that it took to catch up'),
});

const eventSchema = z.strictObject({ atUs: countSchema, text: z.string() });

const selfCheckSchema = z.strictObject({
  seed: z.string().describe('the seed that was run twice'),
  divergence: z
    .strictObject({
      cause: z
        .enum(['shared', 'unrepeatable'])
        .describe('why the two runs differ; `shared` means that processes share state, or keep it across a restart'),
      event: countSchema.nullable().describe('the first event that differs; null if unknown'),
      first: eventSchema
        .nullable()
        .describe('the event in the first run; null if that run had ended, or the difference did not show again'),
      second: eventSchema.nullable().describe('the event in the second run'),
    })
    .nullable()
    .describe('how the two runs of this seed differ; null if they are identical'),
});

const scenarioResultSchema = z.strictObject({
  scenario: z.string(),
  protocol: z.string(),
  mutant: mutantSchema,
  ...judgementFields,
  checked: z.array(z.string()).describe('the guarantees, the fault model and the gaps in coverage'),
  exercised: z.strictObject({ runs: countSchema, deliveries: countSchema, faults: countsSchema }),
  warnings: z.array(z.string()),
  selfChecks: z.array(selfCheckSchema).describe('one for each run that was repeated'),
});

const errorSchema = z.strictObject({
  file: z.string().describe('the file or command-line option with the mistake'),
  line: countSchema.nullable().describe('the line number of the error, from 1; null if the error is not in a file'),
  column: countSchema.nullable(),
  message: z.string(),
  remedy: z.string().nullable(),
});

export const reportSchema = z.strictObject({
  toolVersion: z.string().describe('name and version'),
  verdict: verdictSchema,
  questions: questionsSchema,
  exitCode: z.int(),
  interrupted: z.boolean(),
  errors: z.array(errorSchema).describe('errors that prevented runs from starting'),
  scenarios: z.array(scenarioResultSchema).describe('the result of each scenario over all its seeds'),
  runs: z.array(runSchema).optional().describe('only with --verbose'),
  ...explorationFields,
});

export function reportJsonSchema(): object {
  return { title: 'Results of tutti', ...z.toJSONSchema(reportSchema) };
}

type DeepReadonly<Value> = unknown extends Value ? Value : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

export type Report = DeepReadonly<z.infer<typeof reportSchema>>;
export type ErrorJson = z.infer<typeof errorSchema>;
export type SelfCheckJson = z.infer<typeof selfCheckSchema>;

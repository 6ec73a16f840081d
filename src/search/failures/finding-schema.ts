/** A finding as JSON: in failure files, and in reports. */

import { z } from 'zod';
import { exemptionReasons, type MessageCounts, type PercentileResult } from '../../checker/index.ts';
import type { Ledger, LedgerEntry } from '../../checker/messages/ledger.ts';
import type { Outage } from '../../checker/messages/outages.ts';
import type { FindingKey } from '../../contract/finding-key.ts';
import { type ContentDifference, findingKinds } from '../../contract/index.ts';
import type { Finding, ScopeFacts } from '../../judge/verdict.ts';
import { faultClasses } from '../../scenario/index.ts';
import { type KnownScope, servedValues } from '../../scenario/known.ts';
import type { FieldsOf } from '../../scenario/schema-fields.ts';

const countSchema = z.int().nonnegative();

export const findingKeySchema = z
  .strictObject({
    name: z.string().describe('the kind of the finding, or else its check'),
    program: z.string().optional(),
    status: z.union([z.int(), z.string()]).optional(),
    function: z.string().optional(),
  } satisfies FieldsOf<FindingKey>)
  .describe("the key that identifies a finding, as used in a scenario's `known` list");

const servedSchema = z.enum(servedValues).optional().describe('for stuck: how far new messages still got');

export const scopeSchema = z.strictObject({
  at: z.array(z.string()).readonly().optional(),
  served: servedSchema,
} satisfies FieldsOf<KnownScope>);

export const scopeFactFields = {
  hits: z
    .array(z.array(z.string()).readonly())
    .readonly()
    .optional()
    .describe("for each fault of the finding's test, the programs or tiers that it has hit"),
  served: servedSchema,
} satisfies FieldsOf<ScopeFacts>;

const waiverSchema = z.union([
  z.strictObject({ by: z.enum(['expect', 'base']) }),
  z.strictObject({
    by: z.literal('known'),
    entry: countSchema.describe('index in `known`'),
    scope: scopeSchema.exactOptional(),
  }),
]);

const differenceSchema = z
  .strictObject({
    offset: countSchema,
    sentLength: countSchema,
    gotLength: countSchema,
    sent: z.string(),
    got: z.string(),
  } satisfies FieldsOf<ContentDifference>)
  .describe('where an altered message first differs, in characters, with an excerpt of each text');

/** Allows unknown keys, because a protocol's custom property check may add its own fields to a finding. */
export const findingSchema = z.object({
  key: findingKeySchema,
  kind: z.enum(findingKinds).exactOptional().describe('what happened to the message'),
  property: z.string(),
  check: z.string(),
  description: z.string().describe('what the user saw'),
  notes: z.array(z.string()).readonly().exactOptional().describe('further facts, and remedies'),
  test: z.string().nullable(),
  faults: z.array(z.enum(faultClasses)).readonly().describe('the fault classes that were injected before the finding'),
  ...scopeFactFields,
  waiver: waiverSchema.nullable(),
  causedBy: z
    .strictObject({ key: findingKeySchema, isCertain: z.boolean() })
    .exactOptional()
    .describe('set if this finding is a consequence of another: the key of that cause'),
  event: countSchema.describe('number of the violating event, from 1'),
  atUs: countSchema.describe('virtual time'),
  nodes: z.array(countSchema).readonly().describe('ids of the nodes concerned'),
  missedBy: z.string().optional().describe('the client that lacks the message'),
  room: z.string().exactOptional(),
  position: countSchema.exactOptional().describe('the sequence number of the message in its room'),
  messageId: z.string().exactOptional().describe('the message that the finding is about'),
  related: z.string().exactOptional().describe("the message that overtook or replaced the finding's message"),
  stalledId: z.string().exactOptional().describe('in a long run: the message that the evidence of a stall follows'),
  earlierId: z.string().exactOptional().describe('in a long run: the message that the evidence shows for comparison'),
  exitCount: countSchema.exactOptional().describe('how often the program exited in this way, if more than once'),
  affectedMessageIds: z.array(z.string()).readonly().exactOptional().describe('all messages with the same violation'),
  isAboutProbes: z
    .boolean()
    .exactOptional()
    .describe('the affected messages are all probes, sent after the faults ended'),
  difference: differenceSchema.exactOptional(),
  isBreach: z.boolean().exactOptional().describe('an invariant, a custom property or the API contract is broken'),
  file: z.string().exactOptional().describe("the name of the file with the key's function"),
  where: z.string().exactOptional().describe('file:line:column in user code'),
  error: z.string().exactOptional().describe('the exception or failed assertion of user code'),
} satisfies FieldsOf<Finding>);

const ledgerEntrySchema = z.object({
  message: z.string(),
  room: z.string(),
  receiver: z.string().nullable(),
  reason: z.enum(exemptionReasons),
  fault: z
    .object({
      name: z.string(),
      nodes: z.array(z.string()),
      startUs: z.number().nullable(),
      endUs: z.number().nullable(),
    })
    .nullable(),
} satisfies FieldsOf<LedgerEntry>);

const ledgerSchema = z.object({
  total: countSchema,
  delivered: countSchema,
  notExpected: countSchema,
  tolerated: countSchema,
  findings: countSchema,
  undecided: countSchema,
  toleratedLosses: z.array(ledgerEntrySchema),
  undecidedLosses: z.array(ledgerEntrySchema),
} satisfies FieldsOf<Ledger>);

const outageSchema = z.object({
  receiver: z.string().nullable(),
  room: z.string(),
  startUs: z.number(),
  durationUs: z.number(),
} satisfies FieldsOf<Outage>);

export const percentileSchema = z.object({
  percent: z.number(),
  limitUs: countSchema,
  within: countSchema,
  after: countSchema,
  missedUs: countSchema.nullable().describe('the value of the percentile, if it exceeds the limit'),
} satisfies FieldsOf<PercentileResult>);

export const messageCountsSchema = z.object({
  sent: countSchema,
  acknowledged: countSchema,
  violated: z.partialRecord(z.enum(findingKinds), countSchema),
  exempted: z.array(z.object({ kind: z.enum(findingKinds), reason: z.enum(exemptionReasons), count: countSchema })),
  ledger: ledgerSchema,
  longestOutage: outageSchema.nullable(),
  percentiles: z.array(percentileSchema).exactOptional(),
  isLowerBound: z.literal(true).exactOptional(),
} satisfies FieldsOf<MessageCounts>);

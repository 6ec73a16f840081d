/** The schema of a failure file. It validates files that are read, and generates their JSON Schema. */

import { z } from 'zod';
import { quoteValue } from '../../scenario/values/wording.ts';
import { failureFormat } from './failure.ts';
import { findingKeySchema, findingSchema } from './finding-schema.ts';
import { scheduleSchema } from './schedule-json.ts';

const countSchema = z.int().nonnegative();

export const counterexampleSchema = z.strictObject({
  elements: z.array(
    z.strictObject({
      kind: z.enum(['fault', 'operation', 'random']),
      description: z.string(),
      isMessage: z.literal(true).optional(),
      resultWithout: z.string().optional(),
    }),
  ),
  values: z.array(z.string()).optional(),
  size: countSchema.optional(),
  sizeBeforeShrinking: countSchema,
  runs: countSchema,
  isMinimal: z.boolean(),
});

const clusterSchema = z.record(z.string(), countSchema).describe('number of nodes of each tier or role');
const otherKeysSchema = z.array(findingKeySchema).describe("the keys of the run's other findings");
const injectedRulesSchema = z
  .array(z.string())
  .describe('the fault rules that injected a fault; a rerun that verifies a fix must trigger them too');
const stoppedAtSchema = z.string().describe('the shrinker ended the run when this check reported the finding');
const eventsSchema = countSchema.describe('total number of events, if the run continued after the violation');
const cutOffEventSchema = countSchema.describe('the event after which wall time or memory has cut the run off');
const digestSchema = z.string().describe('hash of the run: 16 hex digits');

export const failureSchema = z.strictObject({
  format: z.literal(failureFormat).describe('version of this format'),
  toolVersion: z.string().describe('name and version of tutti'),
  scenario: z.record(z.string(), z.unknown()).describe('the data of the scenario file'),
  scenarioFile: z.string().optional().describe('the file of the scenario, relative to the folder where tutti ran'),
  mergeBase: z
    .strictObject({ sections: z.record(z.string(), z.unknown()), setKeys: z.array(z.string()) })
    .optional()
    .describe('the sections of the scenario file whose later edits a replay applies, and the keys given with --set'),
  protocol: z.string().optional().describe('value of --protocol: a name or a file'),
  folder: z
    .string()
    .optional()
    .describe('for programs: the folder of the scenario, relative to the folder where tutti ran'),
  mutant: z.string().optional(),
  fingerprint: z
    .string()
    .describe(
      "hash of the protocol's code or of the programs' entry files: 16 hex digits; empty if the protocol was passed as an object",
    ),
  files: z.record(z.string(), z.string()).optional().describe('hash of each file of the project that the run has read'),
  folders: z
    .record(z.string(), z.string())
    .optional()
    .describe('the names in each folder of the project that the run has listed, separated by slashes'),
  binaries: z
    .record(z.string(), z.string())
    .optional()
    .describe('hash or version of each binary of the programs, by name'),
  releases: z
    .record(z.string(), z.string())
    .optional()
    .describe('for each entry of `binaries`, its Node version, pullable image digest or Debian package'),
  machine: z.string().optional().describe('the distribution, kernel and processor on which Linux programs ran'),
  architecture: z.string().optional().describe('the processor on which Linux programs ran: x64 or arm64'),
  hasPages: z.literal(true).optional().describe('a client is a web page, so the run can produce screenshots'),
  secretFiles: z
    .array(z.string())
    .optional()
    .describe('paths of the secrets and environment files that a replay reads'),
  services: z
    .record(z.string(), countSchema)
    .optional()
    .describe('number of instances of each service of the compose file'),
  schedule: scheduleSchema.describe('the faults, operations and random decisions of the run'),
  violation: findingSchema,
  otherKeys: otherKeysSchema.optional(),
  injectedRules: injectedRulesSchema.optional(),
  cluster: clusterSchema.optional(),
  stoppedAt: stoppedAtSchema.optional(),
  events: eventsSchema.optional(),
  cutOffEvent: cutOffEventSchema.optional(),
  digest: digestSchema.optional(),
  expect: z
    .literal('passed', { error: ({ input }) => `expected passed, found ${quoteValue(input)}` })
    .optional()
    .describe('set by tutti keep: the file is a regression test'),
  counterexample: counterexampleSchema.optional(),
  found: z
    .strictObject({
      scenario: z.record(z.string(), z.unknown()),
      schedule: scheduleSchema,
      violation: findingSchema,
      otherKeys: otherKeysSchema.optional(),
      injectedRules: injectedRulesSchema.optional(),
      cluster: clusterSchema.optional(),
      stoppedAt: stoppedAtSchema.optional(),
      events: eventsSchema.optional(),
      cutOffEvent: cutOffEventSchema.optional(),
      digest: digestSchema.optional(),
    })
    .optional()
    .describe('the failure before it was shrunk'),
  sharedRunDigest: z.string().optional().describe('hash of the run from which shrinking has taken the failed test'),
  checkpoints: z.strictObject({ every: countSchema.min(1), digests: z.base64() }).optional(),
});

export function failureJsonSchema(): object {
  return { title: 'A failure found by tutti', ...z.toJSONSchema(failureSchema) };
}

/** The schema of a failure file. It validates files that are read, and generates their JSON Schema. */

import { z } from 'zod';
import { caseSchema } from '../../scenario/case-data.ts';
import { quoteValue } from '../../scenario/values/wording.ts';
import { largeSizes } from '../plan/index.ts';
import { type Failure, readableFormats, type SavedRun } from './failure.ts';
import { findingKeySchema, findingSchema } from './finding-schema.ts';

const countSchema = z.int().nonnegative();

export const needsSchema = z
  .strictObject({ holds: z.literal(true).exactOptional(), skewUs: countSchema.exactOptional() })
  .describe('the same case has passed without its holds, or without this skew of the clocks');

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
  needs: needsSchema.optional(),
  size: countSchema.optional(),
  sizeBeforeShrinking: countSchema,
  runs: countSchema,
  isMinimal: z.boolean(),
});

export const bisectionSchema = z
  .strictObject({ size: z.enum(largeSizes), failsWith: countSchema.min(1), passesWith: countSchema.optional() })
  .describe('the counts at which the script of a large world fails and passes');

const recordedRunKeys = {
  case: caseSchema,
  finding: findingSchema,
  otherKeys: z.array(findingKeySchema).optional().describe("the keys of the run's other findings"),
  injectedRules: z
    .array(z.string())
    .optional()
    .describe('the fault rules that injected a fault; a rerun that verifies a fix must trigger them too'),
  cluster: z.record(z.string(), countSchema).optional().describe('number of nodes of each tier or role'),
  stoppedAt: z.string().optional().describe('the shrinker ended the run when this check reported the finding'),
  events: countSchema.optional().describe('total number of events, if the run continued after the violation'),
  cutOffEvent: countSchema.optional().describe('the event after which wall time or memory has cut the run off'),
  digest: z.string().optional().describe('hash of the run: 16 hex digits'),
};

const pathSchema = z.string().regex(/^[^\0]{1,4096}$/, 'expected a path');

const fileKeys = z.strictObject({
  format: z.literal(readableFormats).describe('version of this format'),
  toolVersion: z.string().describe('name and version of tutti'),
  name: z.string().describe('the name of the scenario'),
  scenario: pathSchema
    .optional()
    .describe('the path of the scenario: relative to this file, or `tutti:PATH` if shipped'),
  protocol: pathSchema.optional().describe('value of --protocol: a name, or a path like that of the scenario'),
  mutant: z.string().optional().describe('value of --mutant'),
  set: z
    .array(z.string())
    .optional()
    .describe('the values of --set that changed the system; a replay never applies them'),
  parts: z.record(z.string(), z.string()).describe('hash of each part of the scenario'),
  fingerprint: z
    .string()
    .describe(
      "hash of the protocol's code or of the programs' entry files: 16 hex digits; empty if the protocol was passed as an object",
    ),
  checks: z.array(z.string()).optional().describe('the means by which the checker could see the finding'),
  files: z.record(pathSchema, z.string()).optional().describe('hash of each file of the project that the run has read'),
  folders: z
    .record(pathSchema, z.string())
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
  ...recordedRunKeys,
  finding: findingSchema.optional().describe('absent in a run that was saved from tutti play'),
  expect: z
    .literal('passed', { error: ({ input }) => `expected passed, found ${quoteValue(input)}` })
    .optional()
    .describe('set by tutti keep: the file is a regression test'),
  counterexample: counterexampleSchema.optional(),
  bisection: bisectionSchema.optional(),
  found: z.strictObject(recordedRunKeys).optional().describe('the failure before it was shrunk'),
  attack: caseSchema.optional().describe('the case in which the adversary has found the failure'),
  sharedRunDigest: z.string().optional().describe('hash of the run that shrinking has replaced with a part of it'),
  checkpoints: z.strictObject({ every: countSchema.min(1), digests: z.base64() }).optional(),
});

// The casts are needed because a schema allows explicit `undefined` values and `Failure` does not. They are safe because
// parsed JSON never contains `undefined`.
export const runFileSchema = fileKeys.transform((data) => data as Failure | SavedRun);
export const failureSchema = fileKeys.required({ finding: true }).transform((data) => data as Failure);

/** The schema of a failure file. It validates files that are read, and generates their JSON Schema. */

import { z } from 'zod';
import type { Needs } from '../../run/evidence.ts';
import { caseSchema } from '../../scenario/case-data.ts';
import type { FieldsOf } from '../../scenario/schema-fields.ts';
import { quoteValue } from '../../scenario/values/wording.ts';
import { largeSizes } from '../plan/index.ts';
import {
  type Bisection,
  type Counterexample,
  type Failure,
  type RunRecord,
  readableFormats,
  type SavedRun,
} from './failure.ts';
import { findingKeySchema, findingSchema } from './finding-schema.ts';

const countSchema = z.int().nonnegative();

export const needsSchema = z
  .strictObject({
    holds: z.literal(true).exactOptional(),
    skewUs: countSchema.exactOptional(),
  } satisfies FieldsOf<Needs>)
  .describe('the same case has passed without its holds, or without this skew of the clocks');

export const counterexampleSchema = z.strictObject({
  elements: z.array(
    z.strictObject({
      kind: z.enum(['fault', 'operation', 'random']),
      description: z.string(),
      isMessage: z.literal(true).exactOptional(),
      resultWithout: z.string().exactOptional(),
    }),
  ),
  values: z.array(z.string()).exactOptional(),
  needs: needsSchema.exactOptional(),
  size: countSchema.exactOptional(),
  sizeBeforeShrinking: countSchema,
  runs: countSchema,
  isMinimal: z.boolean(),
} satisfies FieldsOf<Counterexample>);

const bisectedKeys = {
  size: z.enum(largeSizes),
  failsWith: countSchema.min(1),
  passesWith: countSchema.exactOptional(),
};

export const bisectionSchema = z
  .strictObject({ ...bisectedKeys, second: z.strictObject(bisectedKeys).exactOptional() } satisfies FieldsOf<Bisection>)
  .describe('the counts at which the script of a large world fails and passes');

const recordedRunKeys = {
  case: caseSchema,
  finding: findingSchema,
  otherKeys: z.array(findingKeySchema).exactOptional().describe("the keys of the run's other findings"),
  injectedRules: z
    .array(z.string())
    .exactOptional()
    .describe('the fault rules that injected a fault; a rerun that verifies a fix must trigger them too'),
  cluster: z.record(z.string(), countSchema).exactOptional().describe('number of nodes of each tier or role'),
  stoppedAt: z.string().exactOptional().describe('the shrinker ended the run when this check reported the finding'),
  events: countSchema.exactOptional().describe('total number of events, if the run continued after the violation'),
  cutOffEvent: countSchema.exactOptional().describe('the event after which wall time or memory has cut the run off'),
  digest: z.string().exactOptional().describe('hash of the run: 16 hex digits'),
} satisfies FieldsOf<RunRecord>;

const pathSchema = z.string().regex(/^[^\0]{1,4096}$/, 'expected a path');

const fileKeys = z.strictObject({
  format: z.literal(readableFormats).describe('version of this format'),
  toolVersion: z.string().describe('name and version of tutti'),
  name: z.string().describe('the name of the scenario'),
  scenario: pathSchema
    .exactOptional()
    .describe('the path of the scenario: relative to this file, or `tutti:PATH` if shipped'),
  protocol: pathSchema.exactOptional().describe('value of --protocol: a name, or a path like that of the scenario'),
  mutant: z.string().exactOptional().describe('value of --mutant'),
  set: z
    .array(z.string())
    .exactOptional()
    .describe('the values of --set that changed the system; a replay never applies them'),
  parts: z.record(z.string(), z.string()).describe('hash of each part of the scenario'),
  fingerprint: z
    .string()
    .describe(
      "hash of the protocol's code or of the programs' entry files: 16 hex digits; empty if the protocol was passed as an object",
    ),
  checks: z.array(z.string()).exactOptional().describe('the means by which the checker could see the finding'),
  files: z
    .record(pathSchema, z.string())
    .exactOptional()
    .describe('hash of each file of the project that the run has read'),
  folders: z
    .record(pathSchema, z.string())
    .exactOptional()
    .describe('the names in each folder of the project that the run has listed, separated by slashes'),
  binaries: z
    .record(z.string(), z.string())
    .exactOptional()
    .describe('hash or version of each binary of the programs, by name'),
  releases: z
    .record(z.string(), z.string())
    .exactOptional()
    .describe('for each entry of `binaries`, its Node version, pullable image digest or Debian package'),
  machine: z.string().exactOptional().describe('the distribution, kernel and processor on which Linux programs ran'),
  architecture: z.string().exactOptional().describe('the processor on which Linux programs ran: x64 or arm64'),
  hasPages: z.literal(true).exactOptional().describe('a client is a web page, so the run can produce screenshots'),
  secretFiles: z
    .array(z.string())
    .exactOptional()
    .describe('paths of the secrets and environment files that a replay reads'),
  ...recordedRunKeys,
  finding: findingSchema.exactOptional().describe('absent in a run that was saved from tutti play'),
  expect: z
    .literal('passed', { error: ({ input }) => `expected passed, found ${quoteValue(input)}` })
    .exactOptional()
    .describe('set by tutti keep: the file is a regression test'),
  counterexample: counterexampleSchema.exactOptional(),
  bisection: bisectionSchema.exactOptional(),
  found: z.strictObject(recordedRunKeys).exactOptional().describe('the failure before it was shrunk'),
  attack: caseSchema.exactOptional().describe('the case in which the adversary has found the failure'),
  sharedRunDigest: z.string().exactOptional().describe('hash of the run that shrinking has replaced with a part of it'),
  checkpoints: z.strictObject({ every: countSchema.min(1), digests: z.base64() }).exactOptional(),
} satisfies FieldsOf<Failure>);

export const runFileSchema: z.ZodType<Failure | SavedRun> = fileKeys;
export const failureSchema: z.ZodType<Failure> = fileKeys.extend({ finding: findingSchema });

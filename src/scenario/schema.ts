/** The schema of scenario files, and its JSON Schema for editors. */

import type { z } from 'zod';
import { inputLimits } from '../base/limits.ts';
import { chaosSchema } from './chaos.ts';
import { deadlinesSchema, timeLimit } from './deadlines.ts';
import { clocksSchema, diskSchema, limitsSchema, networkSchema } from './environment.ts';
import { atLeastsSchema, expectSchema, sometimesSchema } from './expect.ts';
import { faultClasses, faultSchema } from './faults/index.ts';
import { guaranteesSchema } from './guarantees.ts';
import { knownSchema } from './known.ts';
import { modelSchema } from './model.ts';
import { healWithinOfPrograms, programsSchema } from './programs.ts';
import { startDateSchema } from './start-date.ts';
import { topologySchema } from './topology.ts';
import {
  count,
  definitions,
  flag,
  type JsonSchema,
  jsonSchemaOf,
  keyword,
  list,
  mapOf,
  mapping,
  oneOf,
  quantity,
  scalar,
  text,
  textMatching,
} from './values/fields.ts';
import { appliesTo, jsonSchemaWithRestrictions, onlyFor, type SystemKind } from './values/system-kind.ts';
import { duration } from './values/units.ts';
import { quoteValue } from './values/wording.ts';
import { commandSchema, operationSchema, workloadSchema } from './workload.ts';

/** A seed must fit on one line, because it appears in reports and in shell commands. */
const seedForm = { noun: 'a seed: any text of one line', pattern: /^[^\n]{1,200}$/ } as const;

/** Validates a seed from the command line or the API. Returns an error message, or undefined if the seed is valid. */
export function seedError(seed: string): string | undefined {
  const { noun, pattern } = seedForm;
  return pattern.test(seed) ? undefined : `expected ${noun}, found ${quoteValue(seed)}`;
}

const healSchema = mapping({
  within: timeLimit(
    '10s',
    'After the faults have ended: how long to wait without progress for a missing delivery or response.',
  ),
  mode: onlyFor(
    'protocols',
    'remove this key; for programs, list the servers that may stay down in model.lost',
    keyword(['all', 'quorum'])
      .prefault('all')
      .describe(
        'Which nodes recover when the faults end. all: every node, except nodes that never return. quorum: only clients, gateways and a quorum of each shard; the other replicas stay faulty or crash, and the system must work without them.',
      ),
  ),
}).transform((input) => ({ mode: input.mode, withinUs: input.within }));

const adversarySchema = mapping({
  timeout: quantity(duration)
    .refine((us) => us >= 1_000, "expected at least 1ms, or the adversary's own moves would flood the run")
    .prefault('300ms')
    .describe('How long the protocol takes to react to a failure. Faults last a few times as long.'),
  for: quantity(duration).prefault('0s').describe('The attack lasts this long, or until the workload has ended.'),
  broadcasts: count(0, inputLimits.otherOperations)
    .prefault(0)
    .describe('The most messages that the adversary sends itself.'),
  commands: list('commands', commandSchema).prefault([]).describe('The commands that the adversary may give.'),
}).transform(({ timeout, for: forUs, broadcasts, commands }) => ({ timeoutUs: timeout, forUs, broadcasts, commands }));

const finalReadsSchema = mapping({
  crash: flag()
    .prefault(false)
    .describe(
      'true: at the end of a run, all servers that are not reliable crash, and a fresh client reads the history again. chaos sets it if persistence is claimed and crashes are allowed.',
    ),
});

const systemRemedy = 'a scenario has either programs or a protocol; remove one of them';

const composeFile = text();
const composeFiles = list('paths', composeFile);

/** The sections of a file. A missing section counts as empty. */
export const sections = {
  name: textMatching('a name of the form [a-z0-9-]+', /^[a-z0-9-]{1,64}$/)
    .optional()
    .describe("Name of the scenario, [a-z0-9-]+. Default: the file's name; for tutti.yaml, its folder's."),
  seed: textMatching(seedForm.noun, seedForm.pattern)
    .prefault('1')
    .describe('Seed of all random decisions. Read as text.')
    .meta({ type: ['string', 'number'] }),
  summary: text().optional().describe('A one-sentence summary of the scenario: what happens, and what must hold.'),
  todo: scalar((task) => ({ problem: `to do: ${task}`, remedy: 'then delete the key todo' }), { type: 'string' })
    .optional()
    .describe('A note about unfinished work. The scenario does not run until this key is removed.'),
  large: flag()
    .optional()
    .describe(
      'true: the scenario takes long. It runs only if you name its file, and is skipped if you name its folder.',
    ),
  compose: onlyFor(
    'programs',
    systemRemedy,
    oneOf<string | readonly string[]>([composeFile, composeFiles], (value) =>
      Array.isArray(value) ? composeFiles : composeFile,
    ),
  )
    .optional()
    .describe(
      'A compose file or a list of them, relative to the folder of this scenario. Each service becomes a program. Use programs to add keys to a service.',
    ),
  programs: onlyFor(
    'programs',
    systemRemedy,
    programsSchema
      .optional()
      .describe('Services and clients that run unchanged. The name of a program is its host name.'),
  ),
  protocol: onlyFor(
    'protocols',
    systemRemedy,
    text()
      .optional()
      .describe(
        'The protocol to run: a name, or a file such as ./my-protocol.ts, relative to the folder of this scenario.',
      ),
  ),
  upgrade: onlyFor(
    'protocols',
    'move it into the program that has a next version, as in `server: { run: ./v1.mjs, upgrade: { run: ./v2.mjs } }`',
    text()
      .optional()
      .describe(
        'The next version of the protocol, which an upgrade fault deploys: a name or a file, with the same nodes.',
      ),
  ),
  mutant: onlyFor(
    'protocols',
    'to select a variant of a program, use its `env` or `args`',
    text().optional().describe('Known-bad variant of the protocol to run.'),
  ),
  guarantees: guaranteesSchema
    .prefault({})
    .describe("What the system claims. Default: the protocol's own claims, or atomic broadcast."),
  model: modelSchema
    .prefault({})
    .describe("The faults that the system claims to survive. Default: the protocol's own."),
  topology: topologySchema.prefault({}).describe('Nodes, rooms and members.'),
  settings: onlyFor(
    'protocols',
    'use env or args of the program',
    mapOf('settings', count(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER))
      .prefault({})
      .describe('Settings of the protocol, by name.'),
  ),
  network: networkSchema.prefault({}).describe('Latency and random faults of the network.'),
  disk: diskSchema.prefault({}).describe('Latency and random faults of the disks.'),
  clocks: clocksSchema.prefault({}).describe('Errors of the clocks.'),
  'start-date': startDateSchema.prefault('2026-01-01').describe('The date on which each run begins, at 00:00 UTC.'),
  workload: workloadSchema.prefault({}).describe('Generated operations: broadcasts, reads, joins and leaves.'),
  operations: list('operations', operationSchema)
    .prefault([])
    .describe('Scripted operations. Scripted broadcasts replace the default of workload.broadcasts.'),
  faults: list('faults', faultSchema).prefault([]).describe('Planned faults. See tutti list faults.'),
  adversary: onlyFor(
    'protocols',
    'remove this key; to search for the faults that break programs, use `chaos`',
    adversarySchema.prefault({}).describe('Settings for the faults with when: adversary.'),
  ),
  chaos: chaosSchema
    .optional()
    .describe(
      `The fault classes that generated tests and random runs may inject: everything, or a list of ${faultClasses.join(', ')}.`,
    ),
  known: knownSchema
    .prefault([])
    .describe(
      'Accepted findings: { finding, after, at, served, reason }. They do not fail a run. tutti accept writes them.',
    ),
  'event-order': keyword(['fifo', 'random'] as const)
    .prefault('fifo')
    .describe('Order of events in the same microsecond: fifo or random.'),
  deadlines: deadlinesSchema.prefault({}).describe('Time limits for the liveness and bounded-latency checks.'),
  heal: healSchema.prefault({}).describe('Which nodes recover when the faults end, and how long recovery may take.'),
  'final-reads': onlyFor(
    'programs',
    'remove this key; to crash the servers of a protocol, add a crash to `faults`',
    finalReadsSchema.prefault({}).describe('The checks at the end of a run.'),
  ),
  limits: limitsSchema.prefault({}).describe('Limits on the length of a run, and on the faults that chaos generates.'),
  sometimes: sometimesSchema
    .prefault([])
    .describe(
      'Names of rare events that the code under test must report. If one never happens, the run is inconclusive.',
    ),
  'at-least': atLeastsSchema
    .prefault({})
    .describe(
      'Minimum number of times that each named fault must happen. With fewer, the run is inconclusive. 0: the fault need not happen.',
    ),
  expect: expectSchema
    .prefault('passed')
    .describe(
      'Expected result: passed, stuck, a kind of finding such as lost, or { violated: [duplicated, persisted] }.',
    ),
};

export const fileSchema = mapping(sections);

/** The JSON Schema of a scenario file, as editors use it for completion and documentation. */
export function scenarioSchema(): JsonSchema {
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'A scenario of tutti',
    description:
      'Durations are written 250us, 20ms, 1.5s, 2m, 1h, 7d; fractions 1%, 0.05%, 200ppm; sizes 16B, 4KiB; ranges 1ms..5ms.',
    ...jsonSchemaOf(fileSchema),
    $defs: definitions,
  };
}

export interface KeyDescription {
  /** The key's dotted path, such as `network.loss`. */
  readonly path: string;
  readonly summary: string;
  /** The default value, in the syntax of a scenario file. */
  readonly defaultValue: string | undefined;
}

/**
 * Describes the keys of a scenario file. Leaves out the keys inside list entries, such as those of `faults`, and inside
 * values that have several forms, such as `network.latency`.
 */
export function scenarioKeys(system?: SystemKind): readonly KeyDescription[] {
  return describeKeys(sections, system);
}

/** Describes the keys that apply to `system` (programs or protocols), or all keys if `system` is undefined. */
export function describeKeys(keys: z.core.$ZodShape, system?: SystemKind): readonly KeyDescription[] {
  return keysOf(jsonSchemaWithRestrictions(mapping(keys)), '', system);
}

function keysOf(schema: JsonSchema, prefix: string, system: SystemKind | undefined): readonly KeyDescription[] {
  const properties = (schema.properties ?? {}) as Readonly<Record<string, JsonSchema>>;
  return Object.entries(properties).flatMap(([key, property]) => {
    if (!appliesTo(system, property.onlyFor)) return [];
    const path = `${prefix}${key}`;
    const { description, default: value } = property;
    const isSection = property.properties !== undefined;
    const defaultValue = value === undefined || isSection ? undefined : JSON.stringify(value).replaceAll('"', '');
    const hasOwnDefault = system === 'programs' && path === 'heal.within';
    // A mapping whose keys the user chooses, such as `programs`.
    const entry = (property.additionalProperties ?? {}) as JsonSchema;
    return [
      {
        path,
        summary: String(description ?? ''),
        defaultValue: hasOwnDefault ? healWithinOfPrograms : defaultValue,
      },
      ...keysOf(property, `${path}.`, system),
      ...keysOf(entry, `${path}.NAME.`, system),
    ];
  });
}

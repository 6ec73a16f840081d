/** Checks, member by member, that a value is a protocol. Its list of nodes is checked when `layout` is called. */
import { z } from 'zod';
import { commandArgumentKinds, observationNames, type Protocol, roles } from '../contract/index.ts';
import { InputError } from '../scenario/errors.ts';

const topologyParts = ['shards', 'replicas', 'gateways', 'retention'];

const callable = z.function();
const name = z.string().regex(/^[a-z0-9-]+$/);
const line = z.string().regex(/^.+$/);
const lines = z.array(line);
const bounds = z.object({ min: z.int(), max: z.int() });

/** `chaos` is a narrower range for generated scenarios. */
const setting = bounds
  .extend({ summary: line, default: z.int(), isDuration: z.boolean().optional(), chaos: bounds.optional() })
  .refine(({ min, max, default: value }) => min <= value && value <= max)
  .refine(({ min, max, chaos = { min, max } }) => min <= chaos.min && chaos.min <= chaos.max && chaos.max <= max);

const commandValues = z.array(z.union([z.string(), z.number(), z.boolean()])).min(1);
const command = z.object({
  name: name.regex(/^[a-z]/),
  arguments: z.record(z.string(), z.enum(commandArgumentKinds).or(commandValues).or(callable)).optional(),
  followedBy: name.optional(),
});
const commands = z.array(line.or(command)).refine((all) => {
  const specs = all.filter((one) => typeof one !== 'string');
  return specs.every(({ name, followedBy = name }) => specs.some((other) => other.name === followedBy));
});

const mutant = z.object({
  breaks: lines,
  apply: callable,
});

/** Each description completes "must be". */
const protocolSchema = z.object({
  name: name.describe('a name of lower-case letters, digits and hyphens'),
  summary: optional(line, 'one line of text'),
  layout: callable.describe('a function of the topology'),
  topologyOptions: optional(z.array(z.enum(topologyParts)), `a list of ${topologyParts.join(', ')}`),
  settings: optional(
    z.record(z.string(), setting),
    'settings by name, each { summary, default, min, max, chaos? } with integers in order',
  ),
  codec: optional(
    z.object({ encode: callable, decode: callable, key: callable.optional() }),
    '{ encode, decode, key? } with functions',
  ),
  admits: optional(callable, 'a function of a packet and the rights of a client'),
  diskReader: optional(callable, 'a function of a node'),
  observes: optional(z.array(z.enum(observationNames)), `a list of observations (${observationNames.join(', ')})`),
  model: optional(z.object(), '{ links, failures, faulty, lost, damaged }'),
  guarantees: optional(z.object(), '{ delivery, order, uniform, to, persisted, history }'),
  redundantFiles: optional(lines, 'a list of names of files'),
  commands: optional(
    z.partialRecord(z.enum(roles), commands),
    `lists by role (${roles.join(', ')}) of names or { name, arguments?, followedBy? }, where an argument is a list of values, a function or one of ${commandArgumentKinds.join(', ')}`,
  ),
  positions: optional(z.enum(['consecutive', 'sparse']), 'consecutive or sparse'),
  heartbeats: optional(lines, 'a list of kinds of packets'),
  heartbeatsNeedTimers: optional(z.boolean(), 'true or false'),
  neverQuiescent: optional(z.boolean(), 'true or false'),
  sometimes: optional(lines, 'a list of names'),
  properties: optional(
    z.array(z.object({ name: line, checks: z.object(), create: callable })),
    'a list of { name, summary, checks, create }',
  ),
  mutants: optional(z.record(name, mutant), 'mutants by name, each { summary, breaks, apply }'),
} satisfies Record<keyof Protocol, z.ZodType>);

function optional(schema: z.ZodType, requirement: string): z.ZodType {
  return schema.optional().describe(requirement);
}

/** @throws InputError for the first wrong member. */
export function validateProtocol(value: unknown, file: string): Protocol {
  const [issue] = protocolSchema.safeParse(value, { jitless: true }).error?.issues ?? [];
  // Not zod's copy: methods of the protocol may need their own `this`.
  if (issue === undefined) return value as Protocol;
  const member = issue.path[0] as keyof Protocol | undefined;
  if (member === undefined) {
    throw InputError.of(
      file,
      `the default export must be a protocol, but is ${describeValue(value)}`,
      'write `export default protocol`, with an object that has name, summary and layout',
    );
  }
  const found = (value as Protocol)[member];
  const description = found === undefined ? 'missing' : describeValue(found);
  throw InputError.of(
    file,
    `the protocol's \`${member}\` must be ${protocolSchema.shape[member].description}, but is ${description}`,
    `correct \`${member}\`; the type Protocol of 'tutti/contract' says what each member means`,
  );
}

function describeValue(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  if (Array.isArray(value)) return 'a list';
  if (typeof value === 'object' && value !== null) return 'an object';
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

/**
 * Building blocks of the scenario schema. zod provides structure, defaults and the JSON Schema for editors. Each block
 * has its own error messages, so that users never see zod's.
 */

import { z } from 'zod';
import { defined } from '../../base/assert.ts';
import {
  formatRange,
  type Issue,
  type QuantityKind,
  type Range,
  type ReadResult,
  readQuantity,
  readRange,
} from './units.ts';
import { didYouMean, nearest, quoteValue } from './wording.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;

/** Extra data that is attached to a validation error (a zod issue). */
export interface IssueDetails {
  readonly remedy?: string | undefined;
  /** Whether the error should point at the key itself instead of its value. */
  readonly aboutKey?: boolean;
  /** Unknown keys. The message then lists the allowed ones. */
  readonly unknownKeys?: readonly string[];
}

/** Details of an issue, from zod or {@link addIssue}. */
export function issueDetails(issue: z.core.$ZodIssue): IssueDetails {
  if (issue.code === 'unrecognized_keys') return { unknownKeys: issue.keys };
  return issue.code === 'custom' ? (issue.params ?? {}) : {};
}

/** Builds the schema of a single value. `read` parses and validates the value, and `json` is its JSON Schema. */
export function scalar<Value>(read: (value: unknown) => ReadResult<Value>, json: JsonSchema) {
  return z
    .unknown()
    .transform((value, context): Value => {
      const reading = read(value);
      if ('value' in reading) return reading.value;
      addIssue(context, reading);
      return z.NEVER;
    })
    .meta({ ...json });
}

/** Reports a validation error from inside a zod transform. */
export function addIssue(
  context: z.RefinementCtx<unknown>,
  issue: Issue,
  path: PropertyKey[] = [],
  aboutKey = false,
): void {
  const details: IssueDetails = { remedy: issue.remedy, aboutKey };
  context.addIssue({ code: 'custom', message: issue.problem, path, params: { ...details } });
}

/** Returns the keys in the order in which the schema declares them. */
export function declaredKeysOf(shape: z.core.$ZodShape): readonly string[] {
  return Object.keys(shape);
}

/** A mapping with exactly these keys. */
export function mapping<Shape extends z.core.$ZodShape>(shape: Shape) {
  const allowed = declaredKeysOf(shape).join(', ');
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? allowed
        : `expected a mapping with ${allowed}; found ${quoteValue(issue.input)}`,
  });
}

export function list<Item extends z.ZodType>(noun: string, item: Item): z.ZodType<readonly z.output<Item>[]> {
  return z.array(item, { error: (issue) => `expected a list of ${noun}, found ${quoteValue(issue.input)}` });
}

/** A mapping whose keys the user chooses. */
export function mapOf<Value extends z.ZodType>(noun: string, value: Value) {
  return z.record(z.string(), value, {
    error: (issue) => `expected a mapping of ${noun}, found ${quoteValue(issue.input)}`,
  });
}

export function isMapping(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the keys in alphabetical order, so that their order in the scenario file cannot affect a run. */
export function sortedKeys(value: object): readonly string[] {
  return Object.keys(value).sort();
}

/** Returns the entries, sorted by key. */
export function sortedEntries<Value>(
  mapping: Readonly<Record<string, Value>> = {},
): readonly (readonly [string, Value])[] {
  return Object.entries(mapping).sort(([one], [other]) => (one < other ? -1 : 1));
}

/**
 * The `pick` function of each `oneOf` schema. The key is the input side of the zod pipe, because it stays the same
 * object when zod copies the schema.
 */
const pickers = new WeakMap<z.core.$ZodType, (value: unknown) => z.ZodType | Issue>();

/**
 * Returns the alternative that a `oneOf` schema picks for this value. Returns undefined if none fits, or if `pipe` is
 * not from `oneOf`.
 */
export function alternativeOf(pipe: z.ZodPipe, value: unknown): z.ZodType | undefined {
  const picked = pickers.get(pipe.in)?.(value);
  return picked === undefined || 'problem' in picked ? undefined : picked;
}

/**
 * Builds the schema of a value that can be written in several forms. `pick` looks at the value and chooses one of
 * `schemas`, so that only the errors of that form are reported. If no form fits, `pick` returns an error, whose
 * optional `key` names the offending key.
 */
export function oneOf<Value>(
  schemas: readonly z.ZodType<Value>[],
  pick: (value: unknown) => z.ZodType<Value> | (Issue & { readonly key?: string }),
) {
  let anyOf: readonly JsonSchema[] | undefined;
  const input = z.unknown();
  pickers.set(input, pick);
  return input
    .transform((value, context): Value => {
      const schema = pick(value);
      if ('problem' in schema) {
        addIssue(context, schema, schema.key === undefined ? [] : [schema.key], schema.key !== undefined);
        return z.NEVER;
      }
      const result = schema.safeParse(value);
      if (result.success) return result.data;
      for (const issue of result.error.issues) {
        context.addIssue({
          code: 'custom',
          message: issue.message,
          path: issue.path,
          params: { ...issueDetails(issue) },
        });
      }
      return z.NEVER;
    })
    .meta({
      // Computed lazily, because the conversion is slow and only the JSON Schema needs it.
      get anyOf() {
        anyOf ??= schemas.map(jsonSchemaOf);
        return anyOf;
      },
    });
}

export function count(min: number, max: number) {
  return scalar<number>(
    (value) => {
      if (typeof value !== 'number' || !Number.isInteger(value)) {
        return { problem: `expected a whole number, found ${quoteValue(value)}` };
      }
      if (value < min) return { problem: `expected a whole number of at least ${min}, found ${value}` };
      if (value <= max) return { value };
      return { problem: `expected a whole number of at most ${max}, found ${value}`, remedy: `write ${max} or less` };
    },
    { type: 'integer', minimum: min, maximum: max },
  );
}

/** One of these words. `others` is added to the error message if other kinds of values are allowed too. */
export function keyword<Word extends string>(words: readonly Word[], others = '') {
  return scalar<Word>(
    (value) => {
      const found = words.find((candidate) => candidate === value);
      return found === undefined ? keywordIssue(value, words, others) : { value: found };
    },
    { enum: words },
  );
}

/** Builds an error such as `expected zone or lan, found "zon"; did you mean "zone"?`. */
export function keywordIssue(value: unknown, words: readonly string[], others = ''): Issue {
  const hint = typeof value === 'string' ? didYouMean(value, words) : '';
  return { problem: `expected ${joinWithOr(words)}${others}, found ${quoteValue(value)}${hint}` };
}

export function text() {
  return scalar<string>(
    (value) =>
      typeof value === 'string'
        ? { value }
        : {
            problem: `expected text, found ${quoteValue(value)}`,
            remedy: 'quote text that looks like a number, a list or a mapping',
          },
    { type: 'string' },
  );
}

export function textMatching(noun: string, pattern: RegExp) {
  return scalar<string>(
    (value) =>
      typeof value === 'string' && pattern.test(value)
        ? { value }
        : { problem: `expected ${noun}, found ${quoteValue(value)}` },
    { type: 'string', pattern: pattern.source },
  );
}

/** The kind of each `quantity` and `quantityRange` schema. The keys are like those of `pickers`. */
const quantityKinds = new WeakMap<z.core.$ZodType, QuantityKind>();

/** A number with a unit, such as `5ms` or `4KiB`. */
export function quantity(kind: QuantityKind) {
  const schema = scalar((value) => readQuantity(kind, value), unitJson(kind, false));
  quantityKinds.set(schema.in, kind);
  return schema;
}

export function quantityRange(kind: QuantityKind) {
  const schema = scalar((value) => readRange(kind, value), unitJson(kind, true));
  quantityKinds.set(schema.in, kind);
  return schema;
}

/** Prints a single value that `schema` has parsed. A quantity gets its unit, and any other value stays as it is. */
export function printValue(schema: z.core.$ZodType, value: unknown): unknown {
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodPrefault) return printValue(schema.unwrap(), value);
  if (schema instanceof z.ZodPipe) return printValue(alternativeOf(schema, value) ?? schema.in, value);
  const kind = quantityKinds.get(schema);
  if (kind === undefined || value === undefined) return value;
  return typeof value === 'number' ? kind.format(value) : formatRange(kind, value as Range);
}

/** The JSON Schema of a value as the user writes it, without `$schema`. */
export function jsonSchemaOf(schema: z.ZodType): JsonSchema {
  const { $schema, $defs, ...rest } = z.toJSONSchema(schema, { io: 'input' });
  Object.assign(definitions, $defs);
  return rest;
}

/**
 * The `$defs` of the JSON Schema: all schemas that have an `id`. They are collected here because `oneOf` converts each
 * alternative to JSON Schema separately.
 */
export const definitions: Record<string, JsonSchema> = {};

/** Joins words as `a, b or c`. */
function joinWithOr(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} or ${words.at(-1)}`;
}

/** Joins words with commas. Words after the 40th are replaced by "and N more". */
export function joinShortened(words: readonly string[]): string {
  return words.length <= 40 ? words.join(', ') : `${words.slice(0, 40).join(', ')} and ${words.length - 40} more`;
}

/** Editors report only the first alternative that fails, and they show its `errorMessage`. */
function unitJson(kind: QuantityKind, range: boolean): JsonSchema {
  const one = `\\d+(\\.\\d+)?(${[...kind.units.keys()].join('|')})`;
  const pattern = range ? `^${one}(\\.\\.${one})?$` : `^${one}$`;
  const errorMessage = `Expected ${kind.noun}${range ? ', or a range MIN..MAX' : ''}; ${kind.examples}.`;
  return { anyOf: [{ type: 'string', pattern, errorMessage }, { const: 0 }] };
}

/** Maps each verb (the key that names an entry's action, such as `crash`) to the schema of the entire entry. */
export type VerbSchemas<Entry> = ReadonlyMap<string, z.ZodType<Entry>>;

/**
 * An entry of `faults` or `operations`: a mapping with exactly one verb, such as `crash`. `noun` includes its article:
 * `a fault`.
 */
export function verbSchema<Entry>(noun: string, verbs: VerbSchemas<Entry>) {
  const words = [...verbs.keys()];
  return oneOf([...verbs.values()], (value) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      return { problem: `expected ${noun} with one of ${joinWithOr(words)}, found ${quoteValue(value)}` };
    }
    const keys = sortedKeys(value);
    const [first, second] = keys.filter((key) => verbs.has(key));
    if (first === undefined) return missingVerb(noun, keys, verbs);
    if (second === undefined) return defined(verbs.get(first), 'the schema of a verb');
    return {
      problem: `two verbs in one entry, "${first}" and "${second}"`,
      remedy: 'split this entry into two, each with one action',
      key: second,
    };
  });
}

/** Blames a key that no entry can have. `restart` is a key of `crash`, so it is no misspelling of `reset`. */
function missingVerb(noun: string, keys: readonly string[], verbs: VerbSchemas<unknown>) {
  const words = [...verbs.keys()];
  const remedy = `an entry has one of ${words.join(', ')}`;
  const known = [...words, ...[...verbs.values()].flatMap(keysOfMapping)];
  const unknown = keys.filter((key) => !known.includes(key));
  const key =
    unknown.find((each) => verbs.has(nearest(each, known) ?? '')) ??
    unknown.find((each) => nearest(each, known) === undefined);
  if (key === undefined) return { problem: `${noun} without a verb`, remedy };
  return { problem: `unknown verb "${key}"${didYouMean(key, words)}`, remedy, key };
}

function keysOfMapping(schema: z.core.$ZodType): readonly string[] {
  if (schema instanceof z.ZodPipe) return keysOfMapping(schema.in);
  return schema instanceof z.ZodObject ? declaredKeysOf(schema.shape) : [];
}

export function flag() {
  return scalar<boolean>(
    (value) =>
      typeof value === 'boolean' ? { value } : { problem: `expected true or false, found ${quoteValue(value)}` },
    { type: 'boolean' },
  );
}

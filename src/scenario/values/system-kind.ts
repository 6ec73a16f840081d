/**
 * Marks scenario keys that apply only to programs or only to protocols. Parser errors, `tutti list keys` and the
 * reference manual are derived from these marks.
 */
import { z } from 'zod';
import { alternativeOf, isMapping, type JsonSchema, sortedEntries } from './fields.ts';

export const systemKinds = ['programs', 'protocols'] as const;

export type SystemKind = (typeof systemKinds)[number];

export interface Restriction {
  readonly system: SystemKind;
  /** The advice to print if a scenario uses the key with the wrong kind of system. */
  readonly remedy: string;
}

const restrictions = new WeakMap<z.core.$ZodType, Restriction>();

/**
 * Restricts a key to programs or to protocols. The restriction is attached to the `schema` object, so do not share that
 * object between keys. Call `.describe()` first, because it returns a copy without the restriction.
 */
export function onlyFor<Schema extends z.ZodType>(system: SystemKind, remedy: string, schema: Schema): Schema {
  restrictions.set(schema, { system, remedy });
  return schema;
}

/**
 * Converts to a JSON Schema in which each restricted key has an `onlyFor` keyword. The schema for editors omits this
 * keyword, because it is not standard.
 */
export function jsonSchemaWithRestrictions(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, {
    io: 'input',
    override({ zodSchema, jsonSchema }) {
      jsonSchema.onlyFor ??= restrictions.get(zodSchema)?.system;
    },
  });
}

/**
 * Whether a key or fault that is restricted to `owner` applies to `system`. Each is `programs`, `protocols`, or
 * undefined for both.
 */
export function appliesTo(system: SystemKind | undefined, owner: unknown): boolean {
  return system === undefined || owner === undefined || owner === system;
}

export interface RestrictedKey extends Restriction {
  readonly path: readonly (string | number)[];
}

/** Returns the keys in `value` that apply only to programs or only to protocols. The value need not be valid. */
export function restrictedKeys(
  schema: z.core.$ZodType | undefined,
  value: unknown,
  path: RestrictedKey['path'] = [],
): readonly RestrictedKey[] {
  if (schema === undefined) return [];
  const restriction = restrictions.get(schema);
  if (restriction !== undefined) return [{ ...restriction, path }];
  if (typeof value !== 'object') return [];
  if (schema instanceof z.ZodOptional || schema instanceof z.ZodPrefault)
    return restrictedKeys(schema.unwrap(), value, path);
  if (schema instanceof z.ZodPipe) return restrictedKeys(alternativeOf(schema, value) ?? schema.in, value, path);
  if (schema instanceof z.ZodArray && Array.isArray(value))
    return value.flatMap((item, index) => restrictedKeys(schema.element, item, [...path, index]));
  if (schema instanceof z.ZodObject && isMapping(value))
    return sortedEntries({ ...value }).flatMap(([key, item]) =>
      restrictedKeys(schema.shape[key], item, [...path, key]),
    );
  return [];
}

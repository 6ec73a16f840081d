/**
 * Declares the scenario keys that have an effect on only one kind of system. The errors of the parser, `tutti list keys`
 * and the reference follow from these declarations.
 */
import { z } from 'zod';
import { alternativeOf, isMapping, type JsonSchema, sortedEntries } from './fields.ts';

export const systemKinds = ['programs', 'protocols'] as const;

export type SystemKind = (typeof systemKinds)[number];

export interface Restriction {
  readonly system: SystemKind;
  /** Advice for a scenario of the other kind. */
  readonly remedy: string;
}

const restrictions = new WeakMap<z.core.$ZodType, Restriction>();

/** `schema` is finished, and belongs to one key: a later `.describe()` would make a copy without the restriction. */
export function onlyFor<Schema extends z.ZodType>(system: SystemKind, remedy: string, schema: Schema): Schema {
  restrictions.set(schema, { system, remedy });
  return schema;
}

/** A JSON Schema in which each restricted key has `onlyFor`. Editors do not get it, because the word is no standard. */
export function jsonSchemaWithRestrictions(schema: z.ZodType): JsonSchema {
  return z.toJSONSchema(schema, {
    io: 'input',
    override({ zodSchema, jsonSchema }) {
      jsonSchema.onlyFor ??= restrictions.get(zodSchema)?.system;
    },
  });
}

/** Whether a key or fault that is only for `owner` belongs in a list for `system`. Undefined means both kinds. */
export function appliesTo(system: SystemKind | undefined, owner: unknown): boolean {
  return system === undefined || owner === undefined || owner === system;
}

export interface RestrictedKey extends Restriction {
  readonly path: readonly (string | number)[];
}

/** The keys in `value` that have a restriction. The value need not be valid. */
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

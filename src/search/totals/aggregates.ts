/**
 * Ways to combine a figure of many runs in bounded memory. Each is a commutative monoid, so a total does not depend on
 * the order in which workers or shards deliver its parts. Each also has the schema of its JSON.
 */

import { z } from 'zod';

export interface Aggregate<Value> {
  readonly schema: z.ZodType<Value>;
  /** The total of no runs. */
  readonly empty: Value;
  /** Modifies neither argument. */
  add(one: Value, other: Value): Value;
}

const amount = z.number().nonnegative();

export const sum: Aggregate<number> = { schema: amount, empty: 0, add: (one, other) => one + other };

export const max: Aggregate<number> = { schema: amount, empty: 0, add: (one, other) => Math.max(one, other) };

/** The sum of 64-bit hashes, each as 16 hex digits. */
export const checksum: Aggregate<string> = {
  schema: z.string().regex(/^[0-9a-f]{16}$/),
  empty: '0'.repeat(16),
  add(one, other) {
    const total = BigInt.asUintN(64, BigInt(`0x${one}`) + BigInt(`0x${other}`));
    return total.toString(16).padStart(16, '0');
  },
};

/** The names that every part has. Null if there is no part. */
export const intersection: Aggregate<readonly string[] | null> = {
  schema: z.array(z.string()).nullable(),
  empty: null,
  add: (one, other) => (one && other ? one.filter((name) => other.includes(name)) : (one ?? other)),
};

/** The first `count` values in the order of `compare`. */
export function firstFew<Value>(
  count: number,
  schema: z.ZodType<Value>,
  compare: (one: Value, other: Value) => number,
): Aggregate<readonly Value[]> {
  return { schema: z.array(schema), empty: [], add: (one, other) => [...one, ...other].sort(compare).slice(0, count) };
}

/** The first value in the order of `compare`. Null if there is none. */
export function first<Value>(
  schema: z.ZodType<Value>,
  compare: (one: Value, other: Value) => number,
): Aggregate<Value | null> {
  return {
    schema: schema.nullable(),
    empty: null,
    add(one, other) {
      if (one === null || other === null) return one ?? other;
      return compare(one, other) <= 0 ? one : other;
    },
  };
}

/** Bounds a set whose values may differ in every run, such as warnings. */
const maxDistinct = 100;

/** A sorted set. Objects are compared by their JSON. */
export function distinct<Value extends string | object>(schema: z.ZodType<Value>): Aggregate<readonly Value[]> {
  const jsons = new WeakMap<object, string>();
  const textOf = (value: string | object) =>
    typeof value === 'string' ? value : jsons.getOrInsertComputed(value, () => JSON.stringify(schema.parse(value)));
  return {
    schema: z.array(schema),
    empty: [],
    add(one, other) {
      if (other.length === 0) return one;
      const byText = new Map([...other, ...one].map((value) => [textOf(value), value]));
      return sortedByName([...byText])
        .slice(0, maxDistinct)
        .map(([, value]) => value);
    },
  };
}

export const texts = distinct(z.string());

/** One total for each name. */
export function byName<Value>({ schema, empty, add }: Aggregate<Value>): Aggregate<Readonly<Record<string, Value>>> {
  return {
    schema: z.record(z.string(), schema),
    empty: {},
    add(one, other) {
      const totals = new Map(Object.entries(one));
      for (const [name, value] of Object.entries(other)) totals.set(name, add(totals.get(name) ?? empty, value));
      return Object.fromEntries(sortedByName([...totals]));
    },
  };
}

function sortedByName<Value>(entries: readonly (readonly [string, Value])[]) {
  return entries.toSorted(([one], [other]) => (one < other ? -1 : 1));
}

/** An object whose fields are combined separately. */
export function fields<Value extends object>(
  shape: { [Name in keyof Value]: Aggregate<Value[Name]> },
): Aggregate<Readonly<Value>> {
  const names = Object.keys(shape) as (keyof Value)[];
  const mapFields = <Result>(fieldOf: (name: keyof Value) => unknown) =>
    Object.fromEntries(names.map((name) => [name, fieldOf(name)])) as Result;
  return {
    schema: z.object(mapFields<z.ZodRawShape>((name) => shape[name].schema)) as z.ZodType<Value>,
    empty: mapFields((name) => shape[name].empty),
    add: (one, other) => mapFields((name) => shape[name].add(one[name], other[name])),
  };
}

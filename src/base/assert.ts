/** Assertions of tutti's own invariants. A failed one is a bug in tutti, never a mistake of the user. */

/** `invariant` states what must be true: `assert(from <= to, 'a range is not reversed')`. */
export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new Error(`assertion failed: ${invariant}`);
}

/** Returns a value that must exist. `name` says what it is: `defined(nodes[id], 'the sender')`. */
export function defined<Value>(value: Value | null | undefined, name: string): Value {
  if (value === undefined || value === null) throw new Error(`assertion failed: ${name} is missing`);
  return value;
}

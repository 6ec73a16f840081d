/** The key that identifies a finding across runs. */

/**
 * The origin of an error that ended a program or a handler. It has no line number and no directory, so that it stays
 * the same when the user edits or moves the file.
 */
export interface ErrorOrigin {
  /** The exit code of a program, or the signal that has ended it: `1`, `SIGSEGV`. */
  readonly status?: number | string | undefined;
  /** The innermost function of user code on the error's stack. Undefined if that function is anonymous. */
  readonly function?: string | undefined;
  /** The name of that function's file, without its directory: `log.js`. */
  readonly file?: string | undefined;
}

/**
 * Identifies a finding across runs: `{ name: 'lost' }`. The key depends only on the events that the checker sees, so a
 * change of encodings, timers or log lines does not change it. Two different bugs may have the same key.
 */
export interface FindingKey extends Omit<ErrorOrigin, 'file'> {
  /**
   * The finding's kind. The failure of a program, and any finding without a kind, has the name of its check. For a
   * check that a protocol defines itself, that name has the form `property/check`.
   */
  readonly name: string;
  /** The program that has failed. The key of a finding about messages names no program. */
  readonly program?: string | undefined;
}

const fields = ['name', 'program', 'status', 'function'] satisfies (keyof FindingKey)[];

/** Returns the key as JSON with its fields in a fixed order, for use in maps and file names. */
export function idOfKey(key: FindingKey): string {
  return JSON.stringify(key, fields);
}

/** Compares two keys field by field. Pass undefined for a run without a finding. */
export function isSameKey(one: FindingKey | undefined, other: FindingKey | undefined): boolean {
  return fields.every((field) => one?.[field] === other?.[field]);
}

export function includesKey(keys: readonly FindingKey[], key: FindingKey | undefined): boolean {
  return keys.some((each) => isSameKey(each, key));
}

/** Returns the keys of these findings without duplicates, in the order of their first occurrence. */
export function distinctKeys(findings: readonly { readonly key: FindingKey }[]): readonly FindingKey[] {
  return [...new Map(findings.map(({ key }) => [idOfKey(key), key])).values()];
}

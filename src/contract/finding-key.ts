/** The identity of a finding. `checker/README.md` says how the history decides each field. */

/** How an error has ended a program or a handler. It survives edits and moves, so it has no line and no folder. */
export interface ErrorOrigin {
  /** The exit code of a program, or the signal that has ended it: `1`, `SIGSEGV`. */
  readonly status?: number | string | undefined;
  /** The innermost function of user code on the error's stack. Undefined for an anonymous function. */
  readonly function?: string | undefined;
  /** The file of that function: `log.js`. */
  readonly file?: string | undefined;
}

export const viewpoints = ['sender', 'connected-client', 'reconnected-client', 'fresh-client', 'one-instance'] as const;

/**
 * The identity of a finding, as `known` and failure files name it: `{ check: 'undelivered', at: 'sender' }`. Only the
 * history decides a key, so encodings, timers and log lines do not change it. Two bugs may have the same key.
 */
export interface FindingKey extends ErrorOrigin {
  /** A check of `tutti list properties -v`, or `lost`, `stuck`, `not-ready`, `crash-loop`. A protocol's own: `property/check`. */
  readonly check: string;
  /** The client that shows the violation. `one-instance`: a fresh client that reaches only one instance of a server. */
  readonly at?: (typeof viewpoints)[number] | undefined;
  /** For a message that no client got: whether the system has acknowledged it. */
  readonly acknowledged?: boolean | undefined;
  /** The program that has failed. The key of a finding about messages names no program. */
  readonly program?: string | undefined;
}

const fields = ['check', 'at', 'acknowledged', 'program', 'status', 'function', 'file'] satisfies (keyof FindingKey)[];

/** The key as JSON, with its fields in a fixed order: for maps and file names. */
export function idOfKey(key: FindingKey): string {
  return JSON.stringify(key, fields);
}

/** Undefined stands for a run without a finding. */
export function isSameKey(one: FindingKey | undefined, other: FindingKey | undefined): boolean {
  return fields.every((field) => one?.[field] === other?.[field]);
}

export function includesKey(keys: readonly FindingKey[], key: FindingKey | undefined): boolean {
  return keys.some((each) => isSameKey(each, key));
}

/** The keys of these findings: each once, in order. */
export function distinctKeys(findings: readonly { readonly key: FindingKey }[]): readonly FindingKey[] {
  return [...new Map(findings.map(({ key }) => [idOfKey(key), key])).values()];
}

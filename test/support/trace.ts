import type { TraceEntry } from '../../src/simulator/index.ts';

/** Some fields of a trace entry. A test states only those that matter to it. */
export type PartialEntry = Partial<
  Pick<TraceEntry, 'event' | 'cause' | 'atUs' | 'node' | 'other' | 'what' | 'source'>
> & {
  readonly name?: string | undefined;
  readonly detail?: unknown;
  readonly diskArguments?: readonly unknown[];
};

export function entryWith(fields: PartialEntry): TraceEntry {
  return { event: 1, cause: 0, atUs: 0, node: 1, other: 0, what: 'disk', diskArguments: [], ...fields } as TraceEntry;
}

/** The output of a program, or `ends with …` for its exit. Undefined for other entries. */
export function outputOf({ what, name, detail }: TraceEntry): string | undefined {
  if (what === 'exit-reason') return `ends with ${detail}`;
  return what === 'observe' && name === 'printed' ? detail[0] : undefined;
}

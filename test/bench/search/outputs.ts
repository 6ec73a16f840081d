/**
 * Reads the outputs of `tutti explore`: its text, a failure file and `report.json`. The types name only the fields that
 * the benchmark needs, because the outputs may come from another version.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FaultClass } from '../../../src/scenario/index.ts';

export interface Finding {
  readonly key: object;
  readonly check: string;
  readonly faults: readonly FaultClass[];
}

export interface FailureFile {
  readonly scenario: object;
  readonly schedule: { readonly base: { readonly seed?: string } };
  readonly violation: Finding;
}

export interface Report {
  readonly scenarios: readonly { readonly entries: readonly { readonly key: object }[] }[];
}

/** An entry counts as printed with the line that names its file. Older versions print `Found:` or a `replay` command. */
export function failureFileIn(line: string): string | undefined {
  return /(?:^ {2}✗(?= [^\d\s])|^Found:|\breplay) .*\/([^/\s]+\.json)\b/.exec(line)?.[1];
}

export function hasEntry({ scenarios }: Report, { key }: Finding): boolean {
  return scenarios.some(({ entries }) => entries.some((entry) => isDeepStrictEqual(entry.key, key)));
}

/**
 * Reads the outputs of `tutti explore`: its text, a failure file and `runs.ndjson`. The types name only the fields that
 * the benchmark needs, because the outputs may come from another version.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FaultClass } from '../../../src/scenario/index.ts';
import type { Target } from './targets.ts';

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

export interface Run {
  readonly findings: readonly Finding[];
  readonly wallMs: number;
}

/** A finding counts as printed with the line that says how to replay it. */
export function failureFileIn(line: string): string | undefined {
  return /\breplay .*\/([^/\s]+\.json)\b/.exec(line)?.[1];
}

export function canCause(
  { checks, only, needs }: Pick<Target, 'checks' | 'only' | 'needs'>,
  finding: Finding,
): boolean {
  const fitsCheck = checks === undefined || checks.includes(finding.check);
  const hasNoOtherFault = only === undefined || finding.faults.every((name) => only.includes(name));
  const hasNeededFault = needs === undefined || finding.faults.some((name) => needs.includes(name));
  return fitsCheck && hasNoOtherFault && hasNeededFault;
}

/** Ignores a last line that is not yet complete. */
export function parseRuns(ndjson: string): readonly Run[] {
  const lines = ndjson.split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}

export function hasFinding(runs: readonly Run[], { key }: Finding): boolean {
  return runs.some(({ findings }) => findings.some((each) => isDeepStrictEqual(each.key, key)));
}

/**
 * The share of `elapsedMs` in runs that search. `runs.ndjson` lists only those: no timelines,
 * determinism checks or shrinking.
 */
export function searchShare(runs: readonly Run[], printed: Finding, elapsedMs: number): number {
  const problem = 'cannot measure the share of runs that search';
  if (!hasFinding(runs, printed)) throw new Error(`${problem}: runs.ndjson lacks the run of the printed finding`);
  const searchMs = runs.reduce((sum, { wallMs }) => sum + wallMs, 0);
  if (searchMs > 0 && searchMs <= elapsedMs) return searchMs / elapsedMs;
  throw new Error(`${problem}: the runs in runs.ndjson took ${searchMs} ms of ${Math.round(elapsedMs)} ms`);
}

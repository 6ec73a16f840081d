/**
 * Chooses the pattern of a correct chat that usually fixes a finding. Different bugs can have the same key and step, so
 * the choice is only a hint. A finding that no pattern fits gets none.
 */
import type { FindingKey } from '../contract/finding-key.ts';
import type { Finding } from '../judge/index.ts';
import type { FailureReport } from '../run/result.ts';

export interface UsualFix {
  /** Includes its label: `hint: the usual fix is to catch up by cursor`. */
  readonly text: string;
  /** The path of the manual's page, with the anchor of the pattern. */
  readonly link: string;
}

/** A row matches a finding if each field that the row has is equal. */
interface Row extends Pick<FindingKey, 'check' | 'at'> {
  readonly step?: string;
  /** A heading of the page. */
  readonly pattern: string;
}

const page = 'node_modules/tutti/scenarios/manual/correct-chat.md';

/** The first row that matches applies. */
const rows: readonly Row[] = [
  { check: 'undelivered', at: 'reconnected-client', pattern: 'catch up by cursor' },
  { check: 'undelivered', at: 'connected-client', pattern: 'subscribe before loading' },
  { check: 'bytes-changed', pattern: 'frame any text' },
  { check: 'lost', pattern: 'store before acknowledging' },
  { check: 'delivered-twice', step: 'retried', pattern: 'retry with an id' },
  { check: 'delivered-twice', at: 'reconnected-client', pattern: 'catch up by cursor' },
  { check: 'total-order', pattern: 'number on the server' },
];

/** `run` is the result that reports the finding, with its timeline. */
export function usualFixOf({ key, explanation }: Finding, run: FailureReport): UsualFix | undefined {
  // A conflict between replicas is a flaw of the replication protocol, whatever its symptom.
  if (run.stateTable !== undefined) return undefined;
  const row = rows
    .filter(({ check }) => check === key.check)
    .filter(({ at }) => at === undefined || at === key.at)
    .find(({ step }) => step === undefined || step === explanation?.difference?.step);
  if (row === undefined) return undefined;
  return { text: `hint: the usual fix is to ${row.pattern}`, link: `${page}#${row.pattern.replaceAll(' ', '-')}` };
}

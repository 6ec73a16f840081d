/**
 * Chooses the pattern of a correct chat that usually fixes a finding. Different bugs can have the same key and step, so
 * the choice is only a hint. A finding that no pattern fits gets none.
 */
import { manualPath } from '../base/installation/shipped-files.ts';
import type { Step } from '../explain/cause/cause.ts';
import type { Finding } from '../judge/index.ts';
import type { FailureReport } from '../run/index.ts';
import type { FaultClass } from '../scenario/index.ts';

export interface UsualFix {
  /** Includes its label: `hint: the usual fix is to catch up by cursor`. */
  readonly text: string;
  /** The path of the manual's page, with the anchor of the pattern. */
  readonly link: string;
}

/** The advice for each section of the page, by its anchor. */
const patterns = {
  'catch-up-by-cursor': 'catch up by cursor',
  'store-before-acknowledging': 'store before acknowledging',
  'frame-any-text': 'frame any text',
  'number-on-the-server': 'number messages on the server',
  // A server without a catch-up has the same check and step as one whose catch-up has a race.
  'subscribe-before-loading': 'catch up by cursor, and subscribe before loading',
  'retry-with-an-id': 'retry with an id',
};

/** A field that a row leaves out matches any value. */
interface Row {
  readonly check: string;
  readonly after?: FaultClass;
  readonly step?: Step;
  readonly pattern: keyof typeof patterns;
}

/** The first row that matches applies. */
const rows: readonly Row[] = [
  { check: 'undelivered', after: 'disconnects', step: 'not-sent', pattern: 'subscribe-before-loading' },
  { check: 'undelivered', after: 'crashes', step: 'not-sent', pattern: 'subscribe-before-loading' },
  { check: 'undelivered', after: 'disconnects', pattern: 'catch-up-by-cursor' },
  { check: 'acknowledged-lost', pattern: 'store-before-acknowledging' },
  { check: 'acknowledged-before-durable', pattern: 'store-before-acknowledging' },
  { check: 'delivered-before-durable', pattern: 'store-before-acknowledging' },
  { check: 'bytes-changed', pattern: 'frame-any-text' },
  { check: 'total-order', pattern: 'number-on-the-server' },
  { check: 'causal-order', pattern: 'number-on-the-server' },
  { check: 'real-time', pattern: 'number-on-the-server' },
  { check: 'delivered-twice', step: 'retried', pattern: 'retry-with-an-id' },
  { check: 'delivered-twice', after: 'disconnects', pattern: 'catch-up-by-cursor' },
];

export function usualFixOf(
  { check, explanation, faults }: Pick<Finding, 'check' | 'explanation' | 'faults'>,
  { stateTable }: Pick<FailureReport, 'stateTable'>,
): UsualFix | undefined {
  // A conflict between replicas is a flaw of the replication protocol, whatever its symptom.
  if (stateTable !== undefined) return undefined;
  // Durability cannot fix a loss that needs no fault, such as that of a history with a size limit.
  if (check === 'acknowledged-lost' && faults.length === 0) return undefined;
  const row = rows
    .filter((each) => each.check === check)
    .filter(({ after }) => after === undefined || faults.includes(after))
    .find(({ step }) => step === undefined || step === explanation?.difference?.step);
  const page = manualPath('correct-chat.md');
  return row && { text: `hint: the usual fix is to ${patterns[row.pattern]}`, link: `${page}#${row.pattern}` };
}

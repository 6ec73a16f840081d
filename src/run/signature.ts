/** The signature of a finding: the facts that tell one bug from another, as a phrase without ids, times or situations. */
import type { Violation } from '../contract/index.ts';
import type { Execution } from './execution.ts';

export function signatureOfFinding({ kind, property, check }: Violation, _execution: Execution): string {
  return kind ?? `${property}/${check}`;
}

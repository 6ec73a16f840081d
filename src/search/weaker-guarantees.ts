/** Finds the guarantees that a system could claim, so that its failed runs would hold. */
import type { Guarantees } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';

/**
 * The strongest guarantee without each check. Later entries override earlier ones. No guarantee drops a check of
 * missing messages: it only excuses some of them.
 */
const guaranteesWithout = new Map<string, Partial<Guarantees>>([
  ['delivered-twice', { delivery: 'at-least-once' }],
  ['total-order', { order: 'per-sender' }],
  ['real-time', { order: 'per-sender' }],
  ['sender-order', { order: 'none' }],
]);

/** The changes to the guarantees with which all these failed runs hold. Undefined if none are known. */
export function weakerGuarantees(
  failed: readonly Pick<RunResult, 'guarantees' | 'violations' | 'failedChecks' | 'counts'>[],
): Partial<Guarantees> | undefined {
  const checks = new Set(failed.flatMap((run) => [...run.failedChecks, ...run.violations.map(({ check }) => check)]));
  // A run that is stuck, or ends while messages are under way, may hide a loss.
  const isExplained = failed.every(
    ({ violations, counts }) =>
      violations.length > 0 && !counts.excused.some(({ reason }) => reason === 'unfinished' || reason === 'stuck'),
  );
  if (checks.size === 0 || !isExplained || [...checks].some((check) => !guaranteesWithout.has(check))) return undefined;
  // At-least-once would also forbid the losses that at-most-once has excused.
  if (checks.has('delivered-twice') && failed[0]?.guarantees.delivery === 'at-most-once') return undefined;
  return Object.assign({}, ...Array.from(guaranteesWithout, ([check, weaker]) => checks.has(check) && weaker));
}

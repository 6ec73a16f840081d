/** Finds the guarantees that a system could claim, so that its failed runs would pass. */
import { itemAt } from '../base/lists.ts';
import type { Guarantees, OrderClaim } from '../contract/index.ts';
import type { RunResult } from '../run/index.ts';

/** For each ordering check, the ordering guarantees that its failure refutes. */
const refutedClaims = new Map<string, readonly OrderClaim[]>([
  ['total-order', ['total']],
  ['sender-order', ['per-sender', 'causal']],
  ['causal-order', ['causal']],
  ['real-time', ['real-time']],
]);

/**
 * The checks that a system can turn off by claiming weaker guarantees. Except for `uniformity`, the checks for missing
 * messages are not listed, because weaker guarantees exempt only some messages from them.
 */
const optionalChecks = new Set([...refutedClaims.keys(), 'delivered-twice', 'uniformity']);

/** The changes to the guarantees with which all these failed runs pass. Undefined if none are known. */
export function weakerGuarantees(
  failed: readonly Pick<RunResult, 'guarantees' | 'findings' | 'failedChecks' | 'counts'>[],
): Partial<Guarantees> | undefined {
  const causes = failed.flatMap(({ findings }) => findings.filter(({ causedBy }) => causedBy === undefined));
  const checks = new Set([...failed.flatMap(({ failedChecks }) => failedChecks), ...causes.map(({ check }) => check)]);
  // A run that is stuck, or ends while messages are in flight, may hide a message loss.
  const isExplained = failed.every(
    ({ findings, counts }) =>
      findings.length > 0 && !counts.exempted.some(({ reason }) => reason === 'unfinished' || reason === 'stuck'),
  );
  if (checks.size === 0 || !isExplained || [...checks].some((check) => !optionalChecks.has(check))) return undefined;
  const { delivery, order } = itemAt(failed, 0).guarantees;
  // Switching to at-least-once would allow the duplicates, but forbid the losses that at-most-once allows.
  if (checks.has('delivered-twice') && delivery === 'at-most-once') return undefined;
  const refuted = [...checks].flatMap((check) => refutedClaims.get(check) ?? []);
  return {
    ...(checks.has('delivered-twice') && { delivery: 'at-least-once' }),
    ...(refuted.length > 0 && { order: order.filter((claim) => !refuted.includes(claim)) }),
    ...(checks.has('uniformity') && { uniform: false }),
  };
}

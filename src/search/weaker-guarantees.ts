/** Finds the guarantees that a system could claim, so that its failed runs would pass. */
import { itemAt } from '../base/lists.ts';
import type { Guarantees, OrderClaim } from '../contract/index.ts';
import type { Counters } from './totals/counters.ts';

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

/** The changes to the guarantees with which all failed runs pass. Undefined if none are known. */
export function weakerGuarantees({ failures, checked }: Counters): Partial<Guarantees> | undefined {
  const checks = new Set(failures.checks);
  const areOptional = failures.checks.every((check) => optionalChecks.has(check));
  if (checks.size === 0 || failures.mayHideLoss > 0 || !areOptional) return undefined;
  const { delivery, order } = itemAt(checked.guarantees, 0);
  // Switching to at-least-once would allow the duplicates, but forbid the losses that at-most-once allows.
  if (checks.has('delivered-twice') && delivery === 'at-most-once') return undefined;
  const refuted = [...checks].flatMap((check) => refutedClaims.get(check) ?? []);
  return {
    ...(checks.has('delivered-twice') && { delivery: 'at-least-once' }),
    ...(refuted.length > 0 && { order: order.filter((claim) => !refuted.includes(claim)) }),
    ...(checks.has('uniformity') && { uniform: false }),
  };
}

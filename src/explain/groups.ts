import type { Finding, PathDifference } from '../judge/index.ts';

type Difference = PathDifference | undefined;

/**
 * Whether two messages went wrong in the same way, such as "not forwarded by the gateway". Returns false if the cause
 * is unknown for either message.
 */
function isSameDifference(one: Difference, other: Difference): boolean {
  if (one === undefined || other === undefined) return false;
  return one.step === other.step && one.program === other.program && one.output === other.output;
}

/**
 * Whether two messages went wrong in different ways, such as "not forwarded" and "not synced to disk". Returns false if
 * the cause is unknown for either message.
 */
export function isOtherDifference(one: Difference, other: Difference): boolean {
  return one !== undefined && other !== undefined && !isSameDifference(one, other);
}

export function differenceOf({ explanation }: Finding): Difference {
  return explanation?.difference;
}

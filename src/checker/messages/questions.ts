/**
 * The checker asks three questions about a message that a receiver lacks, and each has a folder:
 *
 * 1. `expected/`: Must the receiver get the message, and by when?
 * 2. `exempt/`: Does a disturbance explain the loss, and do the guarantees tolerate its effect?
 * 3. `doubt/`: Does the history show enough to decide?
 *
 * The answer is a reason, or else the miss is a violation.
 */
import { doubtAbout, doubtWithout } from './doubt/doubts.ts';
import { exemptionOfMiss } from './exempt/table.ts';
import { whyNotExpected } from './expected/expected.ts';
import type { Facts, Miss } from './facts.ts';
import type { Exemption } from './reasons.ts';

/** Returns undefined if the missing delivery is a violation. */
export function judgeMiss(miss: Miss, facts: Facts): Exemption | undefined {
  const absence = whyNotExpected(miss, facts);
  if (absence !== undefined) return absence;
  const exemption = exemptionOfMiss(miss, facts);
  return exemption === undefined ? doubtWithout(miss, facts) : (doubtAbout(exemption, miss, facts) ?? exemption);
}

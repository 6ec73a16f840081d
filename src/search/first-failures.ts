/**
 * A search shrinks one failure for each finding key of a suite. It takes the first in job order, so the
 * choice does not depend on the speed of the workers.
 */

import { groupBy } from '../base/lists.ts';
import { idOfKey } from '../contract/finding-key.ts';
import { isAllowedExit } from '../run/allowed-exits.ts';
import type { RecordedFailure } from './results.ts';

/** Returns the first failure of each finding key. `kept` must be sorted by suite and job. */
export function firstFailures(kept: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const causes = kept.filter(({ purpose }) => purpose.causeKey === undefined);
  return groupBy(causes, keyOfFailure).map(([first]) => first);
}

export function keyOfFailure({ suite, failure }: RecordedFailure): string {
  return `${suite} ${idOfKey(failure.violation.key)}`;
}

/** False for a program exit that the scenario allows. Such an exit gets a failure file, but is not a finding. */
export function isFinding({ failure }: RecordedFailure): boolean {
  return !isAllowedExit(failure.violation);
}

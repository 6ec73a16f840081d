/** The facts that show whether a situation has had its effect. */
import { isCutShort, type SituationFacts } from '../../judge/index.ts';
import type { RunResult } from '../result.ts';

/** A run with a single situation may list none. All its faults and refusals then belong to that one. */
export function factsOfSituation(result: RunResult, name?: string): SituationFacts {
  const own = result.situations.find((each) => each.name === name);
  const { faults, refused, failedCommands, confirmedChanges } = own ?? { ...result, refused: result.outcomes.refused };
  // Only the first situation of a run can meet a system that does not work yet.
  const isFirst = own === undefined || own === result.situations[0];
  return {
    faults,
    earlyFaults: isFirst ? result.faultsBeforeTraffic : new Map(),
    refused,
    failedCommands,
    confirmedChanges,
    isCutShort: isCutShort(result) && own?.hasRecovered !== true,
  };
}

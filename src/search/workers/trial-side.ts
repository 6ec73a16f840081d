/** The runs with which the change or the base tries a failure. */

import type { Side } from '../failures/trial.ts';
import { executeCase } from '../load/execute.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { TimeLimit } from './time-limit.ts';

/** Each run gets the whole timeout of `limit`. */
export function sideOf(system: PreparedScenario, limit: TimeLimit): Side {
  return {
    run(given, keepsTrace) {
      limit.onExtraRun();
      return executeCase(system, given, { onProgress: limit.onProgress, keepsTrace });
    },
    whyCutOff: () => limit.reached?.why,
  };
}

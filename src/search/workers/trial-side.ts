/** The runs with which the change or the base tries a failure. */

import type { Side } from '../failures/trial.ts';
import { explainableRun } from '../load/explainable-run.ts';
import type { PreparedScenario } from '../load/prepare.ts';
import type { TimeLimit } from './time-limit.ts';

/** Each run gets the whole timeout of `limit`. */
export function sideOf(system: PreparedScenario, limit: TimeLimit): Side {
  return {
    run(given, keepsTrace) {
      limit.onExtraRun();
      return explainableRun({ system, case: given, onProgress: limit.onProgress, keepsTrace });
    },
    whyCutOff: () => limit.reached?.why,
  };
}

/**
 * An allowed exit fails no run, but gets a failure file. The replay and the shrinking of that file treat the exit as
 * their finding.
 */

import type { Violation } from '../contract/index.ts';
import { judgeRun } from '../judge/index.ts';
import { allowedExitProperty } from '../simulator/diagnosis.ts';
import type { RunResult } from './result.ts';
import type { FinishedRun } from './run.ts';

/** For each allowed exit, the result as the replay of its file has it. */
export function resultsOfAllowedExits({ result, details, allowedExits }: FinishedRun): readonly RunResult[] {
  return allowedExits.map((exit) => {
    const facts = { ...result, findings: [exit, ...result.findings] };
    return { ...facts, ...judgeRun(facts, details.scenario.expect) };
  });
}

export function isAllowedExit({ property }: Pick<Violation, 'property'>): boolean {
  return property === allowedExitProperty;
}

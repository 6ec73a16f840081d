/**
 * A program exit that the scenario allows does not fail the run, but still gets a failure file. Replaying or shrinking
 * that file treats the exit as the finding to reproduce.
 */

import type { Violation } from '../contract/index.ts';
import { judgeRun } from '../judge/index.ts';
import { allowedExitProperty } from '../simulator/diagnosis.ts';
import type { RunResult } from './result.ts';
import type { FinishedRun } from './run.ts';

/**
 * Returns one copy of the run's result for each program exit that the scenario allows. That exit is the copy's first
 * finding, just as when its failure file is replayed.
 */
export function resultsOfAllowedExits({ result, details, allowedExits }: FinishedRun): readonly RunResult[] {
  return allowedExits.map((exit) => {
    const facts = { ...result, findings: [exit, ...result.findings] };
    return { ...facts, ...judgeRun(facts, details.scenario.expect) };
  });
}

export function isAllowedExit({ property }: Pick<Violation, 'property'>): boolean {
  return property === allowedExitProperty;
}

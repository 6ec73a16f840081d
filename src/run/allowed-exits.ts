/**
 * A program exit that the scenario allows does not fail the run, but still gets a failure file. Replaying or shrinking
 * that file treats the exit as the finding to reproduce.
 */

import { isSameKey } from '../contract/finding-key.ts';
import type { Violation } from '../contract/index.ts';
import { judgeRun } from '../judge/index.ts';
import { allowedExitProperty } from '../simulator/diagnosis.ts';
import type { FinishedRun } from './run.ts';

/** Judges the run as the failure file of `recorded` needs it: an allowed exit with its key counts as a finding. */
export function withRecordedExit<Run extends FinishedRun>(run: Run, recorded: Pick<Violation, 'key'> | undefined): Run {
  const { result, details, allowedExits } = run;
  const exits = allowedExits.filter(({ key }) => isSameKey(key, recorded?.key));
  if (exits.length === 0) return run;
  const facts = { ...result, findings: [...result.findings, ...exits] };
  return { ...run, result: { ...facts, ...judgeRun(facts, details.scenario.expect, details.scenario.known) } };
}

export function isAllowedExit({ property }: Pick<Violation, 'property'>): boolean {
  return property === allowedExitProperty;
}

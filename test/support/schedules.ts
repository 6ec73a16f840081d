/** Runs a scenario, and returns the decisions of the run. */
import { execute } from '../../src/run/execution.ts';
import { materializeExecution } from '../../src/run/materialize.ts';
import type { RunOptions } from '../../src/run/options.ts';
import type { RecordedDecision, Schedule } from '../../src/simulator/random/index.ts';

/** A schedule for the same run that needs no seed. */
export function materialize(options: RunOptions): Schedule {
  return materializeExecution(execute(options, { recordDecisions: true }));
}

/** The decisions of a run that differ from their defaults, in order. */
export function recordedDecisions(options: RunOptions): readonly RecordedDecision[] {
  return execute(options, { recordDecisions: true }).simulator.decisions.recorded ?? [];
}

/** The part of a search's results that the base revision reports. */
import { z } from 'zod';
import type { ExplorationResults } from './results.ts';
import type { TestedCode } from './tested-code.ts';

export type { Shard } from './results.ts';

export interface ScenarioReport {
  readonly code: TestedCode | null;
  readonly unfinished: readonly unknown[];
}

export interface Report extends Pick<ExplorationResults, 'ended' | 'isTimeLimited'> {
  readonly scenarios: readonly ScenarioReport[];
}

export const reportSchema = z.custom<Report>();

export function reportOf({ ended, isTimeLimited, code = [], runsWithoutResult }: ExplorationResults): Report {
  return { ended, isTimeLimited, scenarios: code.map((each) => ({ code: each, unfinished: runsWithoutResult })) };
}

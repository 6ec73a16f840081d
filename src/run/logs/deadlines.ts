/** The deadlines for the deliveries of a log. */

import type { Deadlines } from '../../contract/index.ts';
import { percentilesOf } from '../../scenario/deadlines.ts';
import type { Recording } from './recording.ts';

export interface LogDeadlines {
  readonly latencyMs?: number | undefined;
  readonly percentiles?: Deadlines['percentiles'];
}

/** Any deadline of the command line replaces all those of the log's `options` line. */
export function deadlinesOfLog(logged: Recording['options'], { latencyMs, percentiles }: LogDeadlines): LogDeadlines {
  if (latencyMs !== undefined || percentiles !== undefined) return { latencyMs, percentiles };
  return { latencyMs: logged?.latencyMs, percentiles: percentilesOf(logged?.percentilesMs, 1_000) };
}

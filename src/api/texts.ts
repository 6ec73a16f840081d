/** Formats results as text for API users. Control characters are escaped, as in the output of the commands. */

import { type Colors, colorsAt } from '../report/format.ts';
import { replaySummary } from '../report/replay-summary.ts';
import { runSummary } from '../report/run-summary.ts';
import { summaryText } from '../report/text.ts';
import { hasFinding } from '../run/index.ts';
import { failingReports, type Replay } from '../search/failures/replay.ts';
import { safeOutput, withTokens } from './safe-output.ts';
import type { Run } from './simulate.ts';

export interface ReportTextOptions {
  /** Default: no colours. */
  readonly colors?: Colors | undefined;
  /** Adds the details that `--verbose` prints. */
  readonly verbose?: boolean | undefined;
}

/**
 * Formats the result of `simulate()` or `replay()` as the commands do. The text has no trailing newline.
 *
 * @example
 * console.log(reportText(simulate('tutti.yaml')));
 */
export function reportText(result: Run | Replay, options: ReportTextOptions = {}): string {
  const { colors = colorsAt(0), verbose: isVerbose } = options;
  const summary =
    'answer' in result
      ? replaySummary(result, { shown: failingReports(result).map((report) => ({ report })), isVerbose })
      : runSummary(result, { shown: hasFinding(result) ? [{ report: result }] : [], isVerbose });
  return safeOutput(summaryText(summary, withTokens(colors)));
}

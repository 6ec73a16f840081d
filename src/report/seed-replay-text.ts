/** Formats the replay of a run that was selected by scenario and seed or test, instead of by a failure file. */

import { escapeLineBreaks } from '../base/escape.ts';
import { hasFinding, type RunReport, type RunResult, type TimelineStep } from '../run/index.ts';
import { countersOf } from '../search/totals/of-run.ts';
import { checkedLines } from './checked-lines.ts';
import type { Colors } from './format.ts';
import { timelineStepLines } from './replay-text.ts';
import { crashLines } from './run-sections.ts';
import { runTitle } from './run-text.ts';
import { section } from './sections.ts';
import { questionLines, verdictText } from './verdict.ts';
import { findingLines, timelineLines } from './violation.ts';

interface SeedReplayOptions {
  readonly colors: Colors;
  /** Events that the user asked to list. They are printed instead of the failure's timeline. */
  readonly listing: readonly TimelineStep[] | undefined;
  readonly command: string;
  readonly isVerbose: boolean;
}

/** The returned text has no trailing newline. */
export function seedReplayText(
  result: RunResult & RunReport,
  { colors, listing, command, isVerbose }: SeedReplayOptions,
): string {
  const shown = listing === undefined ? result : { ...result, timeline: [], stateTable: undefined };
  return [
    `${verdictText(result, colors)}  ${runTitle(result, colors)}`,
    ...questionLines(result, colors),
    '',
    ...(hasFinding(shown) ? findingLines(shown, colors) : timelineLines(shown, colors).map(escapeLineBreaks)),
    ...timelineStepLines(listing ?? [], colors),
    '',
    ...section('checked', checkedLines(countersOf(result), isVerbose), colors.strong),
    ...section('crashed', crashLines(countersOf(result)), colors.warn),
    ...section('digest', [result.digest], colors.strong),
    ...section('repeat', [command], colors.strong),
  ].join('\n');
}

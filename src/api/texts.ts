/** Formats reports as text for API users. Control characters are escaped, as in the output of the commands. */

import type { Colors } from '../report/format.ts';
import {
  type CounterexampleTextOptions,
  counterexampleText as unsafeCounterexampleText,
  runText as unsafeRunText,
} from '../report/run-text.ts';
import type { RunReport, RunResult } from '../run/index.ts';
import type { Replay } from '../search/failures/replay.ts';
import { safeOutput, withTokens } from './safe-output.ts';

/**
 * Formats one run: its verdict, its violations, and what it exercised. The text has no trailing newline.
 *
 * @example
 * console.log(runText(simulate('tutti.yaml')));
 */
export function runText(run: RunResult & Partial<RunReport>, colors?: Colors): string {
  return safeOutput(unsafeRunText(run, colors && withTokens(colors)));
}

/**
 * A replayed failure: the violation, the events that led to it, what remains after shrinking, and how to repeat it.
 *
 * @example
 * console.log(counterexampleText(replay('failures/lost.json')));
 */
export function counterexampleText(
  replayed: Pick<Replay, 'failure' | 'result' | 'report'>,
  { colors, file }: CounterexampleTextOptions = {},
): string {
  return safeOutput(unsafeCounterexampleText(replayed, { colors: colors && withTokens(colors), file }));
}

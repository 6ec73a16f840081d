/** Reports as text for the API. Users print them, so they pass the same filter as the output of commands. */
import type { Replay } from '../failures/replay.ts';
import type { Colors } from '../report/format.ts';
import {
  type CounterexampleTextOptions,
  counterexampleText as unsafeCounterexampleText,
  runText as unsafeRunText,
} from '../report/run-text.ts';
import type { RunResult } from '../run/index.ts';
import { safeOutput, withTokens } from './safe-output.ts';

/**
 * One run: verdict, violations, and what it exercised. Without a final line end.
 *
 * @example
 * console.log(runText(simulate('tutti.yaml')));
 */
export function runText(run: RunResult, colors?: Colors): string {
  return safeOutput(unsafeRunText(run, colors && withTokens(colors)));
}

/**
 * A replayed failure: the violation, the events that led to it, what remains after shrinking, and how to repeat it.
 *
 * @example
 * console.log(counterexampleText(replay('failures/lost.json')));
 */
export function counterexampleText(
  replayed: Pick<Replay, 'failure' | 'result'>,
  { colors, file }: CounterexampleTextOptions = {},
): string {
  return safeOutput(unsafeCounterexampleText(replayed, { colors: colors && withTokens(colors), file }));
}

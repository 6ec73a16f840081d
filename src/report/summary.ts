/**
 * The parts of a report. Each command fills a `Summary`, and has no layout of its own. `text.ts` prints it for the
 * terminal, and the other formats print the same parts.
 */

import type { Verdict } from '../judge/index.ts';
import type { FailureReport, TimelineStep } from '../run/index.ts';

/** The fields are in the order in which they are printed. */
export interface Summary {
  readonly findings: readonly FindingBlock[];
  /** The results of the tests, such as `network` and `21 passed`. */
  readonly counts: readonly { readonly name: string; readonly text: string }[];
  /** Says what was checked, and which gaps weaken that. */
  readonly facts: readonly Fact[];
  /** A command that works when pasted. */
  readonly next?: string | undefined;
  readonly verdict: VerdictLine;
}

export interface Fact {
  /** One capitalized word, such as `Checked`. */
  readonly label: string;
  readonly lines: readonly string[];
  /** A `warning` is coloured. A `command`, or a path, is never wrapped. */
  readonly kind?: 'warning' | 'command' | undefined;
}

/** `✗ chat failed: 2 findings, in 4 of 71 tests (41s)` */
export interface VerdictLine {
  readonly verdict: Verdict;
  /** Such as `chat` or `5 scenarios`. */
  readonly subject: string;
  /** Such as `2 findings, in 4 of 71 tests`. */
  readonly outcome: string;
  readonly wallMs?: number | undefined;
}

export interface FindingBlock extends Pick<FailureReport, 'stateTable' | 'source' | 'codeFrame'> {
  /** Such as `A message is lost after a power loss`. */
  readonly title: string;
  /** The guarantee that is violated, such as `persisted`. */
  readonly guarantee: string;
  /** The sentence that names the cause, and then any diagnoses. */
  readonly cause: readonly string[];
  readonly steps: readonly Step[];
  /** Such as `Fix`, `Replay` and `Also`. */
  readonly facts: readonly Fact[];
}

/** A step of a recorded log may lack a time. Its `source` is its line in the log. */
export type Step = Partial<TimelineStep> & Pick<TimelineStep, 'actor' | 'text' | 'mark'>;

/** Returns no fact if there are no lines, so that a list of facts can spread the result. */
export function fact(label: string, lines: readonly string[], kind?: Fact['kind']): Fact[] {
  return lines.length === 0 ? [] : [{ label, lines, kind }];
}

/**
 * The parts of a report. Each command fills a `Summary`, and has no layout of its own. `text.ts` prints it for the
 * terminal, and the other formats print the same parts.
 */

import { groupBy } from '../base/lists.ts';
import type { Verdict } from '../judge/index.ts';
import type { ConnectionNote, Custody, Evidence, RankedRow, TimelineRow } from '../run/evidence.ts';

/** The fields are in the order in which they are printed. */
export interface Summary {
  /** Warnings that change the meaning of all other parts, such as a weaker claim than the base's. */
  readonly preface?: readonly string[] | undefined;
  readonly findings: readonly FindingBlock[];
  /** The results of the tests, such as `network` and `21 passed`. */
  readonly counts: readonly { readonly name: string; readonly text: string }[];
  readonly tables?: readonly ResultTable[] | undefined;
  /** Says what was checked, and which gaps weaken that. */
  readonly facts: readonly Fact[];
  /** A command that works when pasted. */
  readonly next?: string | undefined;
  readonly verdict: VerdictLine;
}

/** The results of a test plan in full. */
export interface ResultTable {
  readonly title: string;
  /** `all` for tests of the whole system, and then the programs. */
  readonly columns: readonly string[];
  /** A row is a traffic pattern, a condition or an event. Rows in which no test has run are omitted. */
  readonly rows: readonly { readonly name: string; readonly cells: readonly TableCell[] }[];
}

export interface TableCell {
  /** Such as `✓ 3` or `#1 #2`. Empty if the plan has no test for this row and column. */
  readonly text: string;
  /** `warn`: some results are inconclusive, or all findings are waived. `faint`: no test of this cell has run. */
  readonly mark: 'good' | 'warn' | 'bad' | 'faint';
  /** The failure files of the findings whose numbers `text` has, in the same order. */
  readonly files: readonly string[];
}

export interface Fact {
  /** One capitalized word, such as `Checked`. */
  readonly label: string;
  readonly lines: readonly string[];
  /** A `warning` is coloured. A `command`, or a path, is never wrapped. */
  readonly kind?: 'warning' | 'command' | undefined;
  /** The terminal prints a detail only with `--verbose`, and a page folds it away. */
  readonly isDetail?: true;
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

export interface FindingBlock extends Pick<Evidence, 'paths' | 'race' | 'stateTable' | 'codeFrame'> {
  /** Such as `A message is lost after a power loss`. */
  readonly title: string;
  /** The guarantee that is violated, such as `persisted`. */
  readonly guarantee: string;
  /** The checker's sentence, and then further facts. */
  readonly sentences: readonly string[];
  readonly steps: readonly BlockRow[];
  /** The number of rows that did not fit. */
  readonly omitted: number;
  readonly custody: readonly Custody[];
  readonly connections: readonly ConnectionNote[];
  /** Such as `Fix`, `Replay` and `Also`. */
  readonly facts: readonly Fact[];
}

/** A row of a recorded log may lack a time. Its `source` is its line in the log. */
export type BlockRow = Partial<RankedRow> &
  Pick<TimelineRow, 'actor' | 'text'> & { readonly cells?: readonly string[] };

/** A node is the subject of the text, but a link such as `c1 → c2` is not. */
export function sentenceOf({ actor, text }: BlockRow): string {
  return `${actor}${/[→⇄]/.test(actor) ? ':' : ''} ${text}`.trimStart();
}

export function omissionText({ omitted }: FindingBlock): string | undefined {
  return omitted === 0 ? undefined : `${omitted} more ${omitted === 1 ? 'row' : 'rows'}; replay --verbose shows them.`;
}

/** Returns no fact if there are no lines, so that a list of facts can spread the result. */
export function fact(label: string, lines: readonly string[], kind?: Fact['kind']): Fact[] {
  return lines.length === 0 ? [] : [{ label, lines, kind }];
}

/** Gives each label once, and each line once. A line that is not true of all sources ends with the names of its own. */
export function mergeFacts<Source>(
  sources: readonly Source[],
  factsOf: (source: Source) => Fact[],
  namesOf: (some: readonly Source[]) => string,
): Fact[] {
  const lines = sources.flatMap((source) =>
    factsOf(source).flatMap(({ label, kind, lines }) => lines.map((text) => ({ label, kind, text, source }))),
  );
  return groupBy(lines, ({ label }) => label).map((ofLabel) => {
    const { label, kind } = ofLabel[0];
    const texts = groupBy(ofLabel, ({ text }) => text).map((equal) => {
      const own = [...new Set(equal.map(({ source }) => source))];
      return own.length === sources.length || kind === 'command' ? equal[0].text : `${equal[0].text} (${namesOf(own)})`;
    });
    return { label, kind, lines: texts };
  });
}

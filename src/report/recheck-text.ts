/** The report of `tutti replay` without a file: one line for each open failure, and the next command. */

import { groupBy, itemAt } from '../base/lists.ts';
import { incomplete, merge, type Verdict } from '../judge/index.ts';
import type { RecheckChoices, ReplayedFailure } from '../search/failures/recheck.ts';
import type { RecheckedFile } from '../search/recheck-files.ts';
import { editLines } from './changes-text.ts';
import { commandLine } from './command.ts';
import { type Colors, columnWidths, formatRow, pluralize } from './format.ts';
import { section } from './sections.ts';
import { questionText, verdictStyles } from './verdict.ts';

interface Row {
  readonly file: string;
  readonly verdict: Verdict;
  readonly outcome: string;
  readonly detail: string;
}

/** Formats the report, without a trailing newline. */
export function recheckText(
  folder: string,
  files: readonly RecheckedFile[],
  choices: RecheckChoices,
  colors: Colors,
): string {
  const rows = files.flatMap((each) => rowOf(each) ?? []);
  const closed = files.map(({ state }) => state).filter((state) => state === 'kept' || state === 'accepted');
  const skipped = closed.length === 0 ? '' : ` (${tally(closed)})`;
  const next = section('next', nextLines(rows, choices), colors.good);
  if (rows.length === 0) return [`there are no open failures in the folder ${folder}${skipped}`, ...next].join('\n');
  const edits = files.flatMap((each) => (each.state === 'replayed' ? editLines(each.edits, colors) : []));
  const widths = columnWidths(rows.map(({ outcome, file, detail }) => [outcome, file, detail]));
  const lines = rows.map(({ file, verdict, outcome, detail }) => {
    const { mark, color } = verdictStyles[verdict];
    return `${colors[color](mark)}  ${formatRow([outcome, file, detail], widths, [])}`;
  });
  const total = `${pluralize(rows.length, 'open failure')}: ${tally(rows.map(({ verdict }) => verdict))}${skipped}`;
  return [...new Set(edits), ...lines, '', total, ...next].join('\n');
}

function tally(words: readonly string[]): string {
  return groupBy(words, (word) => word)
    .map((group) => `${group.length} ${group[0]}`)
    .join(', ');
}

/** Returns undefined if the file is no open failure. */
function rowOf(rechecked: RecheckedFile): Row | undefined {
  const { file } = rechecked;
  const { verdict } = merge({ questions: [incomplete] });
  const notReplayed = (detail: string): Row => ({ file, verdict, outcome: 'not replayed', detail });
  switch (rechecked.state) {
    case 'replayed':
      return { file, verdict: rechecked.verdict, ...describeReplay(rechecked) };
    case 'invalid':
      return notReplayed(itemAt(rechecked.errors, 0).message);
    case 'unfinished':
      return notReplayed(rechecked.why);
    case 'bug':
      return notReplayed(`a bug in tutti: ${rechecked.message}`);
    default:
      return undefined;
  }
}

function describeReplay(replayed: ReplayedFailure): Pick<Row, 'outcome' | 'detail'> {
  const { verdict, questions, hasRecordedFinding, recorded, violation = recorded } = replayed;
  if (verdict === 'passed') return { outcome: 'no longer fails', detail: `was: ${recorded.description}` };
  if (verdict === 'inconclusive') return { outcome: verdict, detail: questionText(itemAt(questions, 0)) };
  return { outcome: hasRecordedFinding ? 'still fails' : 'another finding', detail: violation.description };
}

function nextLines(rows: readonly Row[], { protocol, set }: RecheckChoices): string[] {
  if (rows.length === 0) return [`search for failures: ${commandLine({ command: 'explore', file: [] })}`];
  const filesWith = (verdict: Verdict) => rows.filter((row) => row.verdict === verdict).map(({ file }) => file);
  const passed = filesWith('passed');
  const [file] = [...filesWith('failed'), ...filesWith('inconclusive')];
  const lines: string[] = [];
  if (passed.length > 0) {
    const keep = commandLine({ command: 'keep', file: passed, options: { protocol } });
    if (set !== undefined) lines.push('copy the --set values into your scenario');
    lines.push(`prove the fix, and keep it as a regression: ${keep}`);
  }
  if (file !== undefined)
    lines.push(`see the details: ${commandLine({ command: 'replay', file, options: { protocol, set } })}`);
  return lines;
}

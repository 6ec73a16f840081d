/** The report of `tutti keep`: whether the recorded run and its variations prove a fix. */

import { describeKeyUnder } from '../checker/index.ts';
import type { EntryId } from '../judge/index.ts';
import { type Judgement, occursIn } from '../judge/index.ts';
import type { Changes } from '../search/failures/changes.ts';
import type { ExplainedFailure } from '../search/failures/failure.ts';
import type { Replay } from '../search/failures/replay.ts';
import type { TriedVariation } from '../search/failures/variations.ts';
import { countersOf } from '../search/totals/of-run.ts';
import { editLines } from './changes-text.ts';
import { checkedLines } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { environmentLines, restoreCommands } from './environment-text.ts';
import { type FindingRecord, findingRecordOf } from './finding-record.ts';
import type { Colors } from './format.ts';
import { otherFindingLines } from './other-findings.ts';
import { headline, knownLines, shownFindings } from './replay-text.ts';
import { section } from './sections.ts';
import { questionLines } from './verdict.ts';
import { recordLines } from './violation.ts';

export interface SavedVariation extends ExplainedFailure {
  /** Names the variation, such as `variation 7-v2` or `larger messages`. */
  readonly source: string;
  readonly file: string;
}

interface KeepReport {
  /** The judgement of all runs together. */
  readonly judgement: Judgement;
  readonly replayed: Replay;
  readonly variations: readonly TriedVariation[];
  readonly harder: readonly TriedVariation[];
  readonly changes: Changes;
  readonly saved: readonly SavedVariation[];
  readonly next: string;
  readonly repeat: string;
}

/** Formats the report, without a trailing newline. */
export function keepText(report: KeepReport, colors: Colors): string {
  const { judgement, replayed, variations, harder, changes, next, repeat } = report;
  const { result, failure } = replayed;
  const { key } = failure.violation;
  const timelines = keepFindings(report).map(({ record, source }) => recordLines(record, colors, source));
  return [
    ...editLines(changes.edits, colors),
    headline(judgement, describeOutcome(report), result, colors),
    ...(judgement.verdict === 'inconclusive' ? questionLines(judgement, colors) : []),
    '',
    ...timelines.flatMap((lines) => [...lines, '']),
    ...section('finding', [describeKeyUnder(result.guarantees.to, key)], colors.strong),
    ...section('replay', [describeRun(replayed, failure.violation)], colors.strong),
    ...section('variations', variationLines(variations, failure.violation), colors.strong),
    ...section('harder', variationLines(harder, failure.violation), colors.strong),
    ...section('also', otherFindingLines(judgement, replayed), colors.warn),
    ...section('known', replayed.isKnown ? knownLines(judgement) : [], colors.warn),
    ...section('checked', checkedLines(countersOf(result), false), colors.strong),
    ...section('changed', environmentLines(changes), colors.warn),
    ...section('restore', changes.isOnlyEnvironment ? restoreCommands(changes, repeat) : [], colors.strong),
    ...section('next', [next], colors.good),
    ...section('repeat', [repeat], colors.strong),
  ].join('\n');
}

/** The findings that refute the fix: those of the variations, or else those of the recorded run. */
export function keepFindings({ saved, replayed }: KeepReport): { record: FindingRecord; source?: string }[] {
  if (saved.length === 0) return shownFindings(replayed).map((run) => ({ record: findingRecordOf(run) }));
  return saved.map(({ report, source, file }) => {
    return { record: findingRecordOf(report, commandLine({ command: 'replay', file })), source };
  });
}

function describeOutcome({ judgement, replayed }: KeepReport): string {
  if (judgement.verdict === 'passed') return 'fixed';
  if (judgement.verdict === 'inconclusive') return '';
  if (replayed.hasRecordedFinding) return 'not fixed';
  if (occursIn(judgement, replayed.failure.violation)) return 'not fixed: a variation has the recorded finding';
  return 'no run has the recorded finding, but there is another finding';
}

/** Variations with the same change and the same result share a line. */
function variationLines(variations: readonly TriedVariation[], recorded: EntryId): string[] {
  const lines = variations.map(
    (one) => `${one.change ?? 'the same faults, with other timing'}: ${describeRun(one, recorded)}`,
  );
  return [...new Set(lines)].map((line) => {
    const count = lines.filter((each) => each === line).length;
    return count === 1 ? line : `${line} (${count} runs)`;
  });
}

function describeRun(run: Judgement, recorded: EntryId): string {
  if (occursIn(run, recorded)) return 'failed';
  const [question] = run.questions;
  if (question !== undefined) return `did not test the fix, since ${question.reason}`;
  return run.verdict === 'passed' ? 'passed' : 'only another finding';
}

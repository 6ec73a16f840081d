/** Replays and shrunk failures as text. */

import { describeKeyUnder } from '../checker/index.ts';
import { isInDoubt, type Judgement } from '../judge/index.ts';
import type { FailureReport, RunResult, TimelineStep } from '../run/index.ts';
import { isOtherScenario } from '../search/failures/changes.ts';
import type { ExplainedFailure } from '../search/failures/failure.ts';
import type { Replay } from '../search/failures/replay.ts';
import { countersOf } from '../search/totals/of-run.ts';
import { type ChangesSinceRecording, changesSinceRecordingSection, editLines } from './changes-text.ts';
import { checkedLines } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { restoreCommands } from './environment-text.ts';
import { type Colors, columnWidths, formatCount, formatRow, formatTimestamp, pluralize } from './format.ts';
import { otherFindingLines } from './other-findings.ts';
import { crashLines } from './run-sections.ts';
import { runTitle } from './run-text.ts';
import { section } from './sections.ts';
import { questionLines, verdictStyles } from './verdict.ts';
import { checkedSection, counterexampleSection, countsSection, findingLines, violationLines } from './violation.ts';

export interface ReplayTextOptions {
  readonly colors: Colors;
  /** The failure file, as it was given. */
  readonly file: string;
  /** The value of `--protocol`. */
  readonly protocol?: string | undefined;
  /** Whether the failure is replayed as it was found, before shrinking. */
  readonly found?: boolean | undefined;
  /** Name and version of this tutti. */
  readonly toolVersion: string;
  /** Events that the user asked to list. They are printed instead of the failure's timeline. */
  readonly listing?: readonly TimelineStep[] | undefined;
  readonly isVerbose?: boolean | undefined;
  /** A text to print instead of the default advice on what to do next. */
  readonly next?: string | undefined;
}

/** Formats the report of a replay, without a trailing newline. */
export function replayText(
  replay: Replay,
  { colors, file, protocol, found, toolVersion, listing, next, isVerbose = false }: ReplayTextOptions,
): string {
  const { failure, result, sets: set } = replay;
  const repeat = commandLine({ command: 'replay', file, options: { protocol, found, set } });
  const keep = commandLine({ command: 'keep', file, options: { protocol } });
  const isSameRun = result.digest === failure.digest;
  const lines = [
    ...editLines(replay.edits, colors),
    replayHeadline(replay, colors),
    ...(replay.verdict === 'inconclusive' ? questionLines(replay, colors) : []),
    '',
  ];
  const shown = shownFindings(replay);
  for (const one of shown)
    lines.push(
      ...findingLines(listing === undefined ? one : { ...one, timeline: [], stateTable: undefined }, colors),
      '',
    );
  if (shown.length > 0) lines.push(...countsSection(result, colors));
  if (listing !== undefined && listing.length > 0) lines.push('', ...timelineStepLines(listing, colors), '');
  lines.push(
    ...section(
      'finding',
      replay.hasRecordedFinding ? [describeKeyUnder(result.guarantees.to, failure.violation.key)] : [],
      colors.strong,
    ),
    ...section('also', otherFindingLines(replay, replay), colors.warn),
    ...section('known', replay.isKnown ? knownLines(replay) : [], colors.warn),
    ...section('checked', checkedLines(countersOf(result), isVerbose), colors.strong),
    ...section('crashed', crashLines(countersOf(result)), colors.warn),
    ...section('recorded', recordedLines(replay), colors.strong),
    ...section('differs', divergenceLines(replay), colors.bad),
    ...divergenceSteps(replay, colors),
    ...changesSinceRecordingSection({ ...replay, toolVersion }, colors),
    ...section('restore', isSameRun ? [] : restoreCommands(replay, repeat), colors.strong),
    ...section('unused', unusedDecisionLines(replay), colors.warn),
    ...section('next', next === undefined ? nextStepLines(replay, keep) : [next], colors.good),
    ...(replay.verdict === 'passed' ? [] : counterexampleSection(failure, colors)),
    ...section('digest', [describeDigest(replay)], colors.strong),
    ...section('repeat', [repeat], colors.strong),
  );
  return lines.join('\n');
}

/** Chooses the findings that get a timeline: the recorded one, or else all that fail the run. */
export function shownFindings({ report, otherReports }: Replay): readonly FailureReport[] {
  return report?.verdict === 'failed' ? [report, ...otherReports] : [];
}

/** Formats timeline steps, with the time and the event number in columns. */
export function timelineStepLines(listed: readonly TimelineStep[], colors: Colors): string[] {
  const rows = listed.map(({ atUs, event }) => [formatTimestamp(atUs), formatCount(event)]);
  const widths = columnWidths(rows);
  return listed.map(({ text, mark }, index) => {
    const when = colors.faint(formatRow(rows[index] ?? [], widths, [{ align: 'right' }, { align: 'right' }]));
    if (mark === 'fault') return `  ${colors.warn('!')} ${when}  ${colors.warn(text)}`;
    return `  ${mark === 'violation' ? colors.bad('✗') : ' '} ${when}  ${text}`;
  });
}

/**
 * Says whether the recorded finding was reproduced. Returns an empty string if the reasons for an inconclusive
 * verdict already say that.
 */
function describeOutcome(replay: Replay): string {
  const { verdict, failure, divergence } = replay;
  const isRegression = failure.expect === 'passed';
  const range = divergence === undefined ? '' : ` ${describeRange(divergence)}`;
  if (verdict === 'passed') return 'this run no longer fails';
  if (replay.recordedAgain !== undefined) return 'reproduced, in another environment';
  if (verdict === 'inconclusive' && !hasDiverged(replay)) return '';
  if (isRegression && replay.hasRecordedFinding) return 'fails again';
  if (replay.isReproduced) return isOtherScenario(replay) ? 'still fails' : 'reproduced';
  if (replay.hasRecordedFinding) return `reproduced, but the run differs${range}`;
  if (!hasDiverged(replay)) return 'the recorded finding does not occur, but another one does';
  return range === '' ? 'not reproduced' : `not reproduced, the run differs${range}`;
}

function hasDiverged({ questions }: Replay): boolean {
  return questions.some(({ kind }) => kind === 'diverged');
}

/** The runs are the same up to event `after`, and have diverged by event `by`. */
function describeRange({ after, by }: NonNullable<Replay['divergence']>): string {
  return by - after === 1
    ? `from event ${formatCount(by)}`
    : `between events ${formatCount(after)} and ${formatCount(by)}`;
}

export function replayHeadline(replay: Replay, colors: Colors): string {
  return headline(replay, describeOutcome(replay), replay.result, colors);
}

export function headline({ verdict }: Judgement, outcome: string, result: RunResult, colors: Colors): string {
  const { mark, color } = verdictStyles[verdict];
  const words = [mark, verdict, outcome].filter(Boolean);
  return [...words.map((word) => colors[color](word)), runTitle(result, colors)].join('  ');
}

/**
 * Whether to print where the replay diverged from the recorded run. That is only useful if the two were expected to be
 * identical. It is impossible for a regression test, whose file has no digest checkpoints to compare with.
 */
function hasDifference(replay: Replay): boolean {
  const isOtherRun = isOtherScenario(replay) || replay.isOtherArchitecture || replay.failure.expect === 'passed';
  const isDecided = replay.isReproduced || replay.verdict === 'passed';
  return !isOtherRun && !isDecided;
}

export function knownLines({ verdict }: Judgement): string[] {
  if (verdict === 'passed')
    return ['remove this finding from `known` once a complete search reports its entry as stale'];
  return ['the recorded finding is known, so a search without --base accepts it; a replay still reports it'];
}

function nextStepLines(replay: Replay, keep: string): string[] {
  if (replay.hasRecordedFinding) return [];
  if (replay.isOnlyEnvironment) return [`to look for the finding with other timing: ${keep}`];
  if (isInDoubt(replay)) return [];
  if (replay.verdict === 'failed') return [`fix or accept the other finding, and then prove the fix: ${keep}`];
  return [
    'one run proves little, because any edit can change the timing and hide a race',
    ...(replay.sets.length > 0 ? ['copy the --set values into your scenario'] : []),
    `prove the fix with variations of this run, and keep it as a regression: ${keep}`,
  ];
}

/**
 * Describes the violation recorded in the failure file. Returns no lines if the replay reproduced it exactly, unless
 * the file is a regression test or its scenario has changed.
 */
function recordedLines(replay: Replay): string[] {
  const { failure, violation } = replay;
  const isRegression = failure.expect === 'passed';
  if (replay.isReproduced && !isRegression && !isOtherScenario(replay)) return [];
  const { key, description, explanation, event, atUs } = failure.violation;
  const lines = [
    `${describeKeyUnder(replay.result.guarantees.to, key)} at ${formatTimestamp(atUs)}, event ${formatCount(event)}`,
    description,
    ...(explanation ? [explanation.text] : []),
  ];
  const isOpen = replay.verdict === 'inconclusive' && !hasDiverged(replay);
  if (isOpen || replay.verdict === 'passed') return lines;
  if (replay.hasRecordedFinding) return violation?.description === description ? lines.slice(0, 1) : lines;
  if (violation === undefined) return [...lines, 'now there is no violation'];
  const [question] = replay.questions;
  const doubt = question ? [`the recorded bug may still be there, since ${question.reason}`] : [];
  return [...lines, 'now there is another violation', ...doubt];
}

function divergenceLines(replay: Replay): string[] {
  const { failure, divergence, result } = replay;
  if (!hasDifference(replay) || failure.digest === undefined) return [];
  if (result.digest === failure.digest)
    return ['the run is identical to the recorded one, but the checks now report a different result'];
  if (divergence === undefined && result.limit?.key === 'memory') return [];
  if (divergence === undefined)
    return [`at an unknown event: the file has ${failure.checkpoints === undefined ? 'no' : 'wrong'} checkpoints`];
  const { after, by, hadEnded, steps: nextSteps } = divergence;
  const sameUpTo = after === 0 ? '' : `; both runs are the same up to event ${formatCount(after)}`;
  if (by - after > 1) return [`between events ${formatCount(after)} and ${formatCount(by)}${sameUpTo}`];
  if (hadEnded) return [`at event ${formatCount(by)}: the recorded run had ended, and this run continues with`];
  return [
    `at event ${formatCount(by)}${sameUpTo}`,
    nextSteps.length === 0 ? 'this run has ended by then' : 'this run continues with',
  ];
}

function divergenceSteps(replay: Replay, colors: Colors): string[] {
  const { divergence } = replay;
  return !hasDifference(replay) || divergence === undefined ? [] : timelineStepLines(divergence.steps, colors);
}

const maxUnusedDecisions = 3;

/**
 * Lists the random decisions in the failure file that the replay never used. Returns no lines if the replay has passed,
 * because unused decisions are normal after a fix.
 */
function unusedDecisionLines({ unusedDecisions: all, verdict }: Replay): string[] {
  if (all.length === 0 || verdict === 'passed') return [];
  const [one = ''] = all;
  if (all.length === 1) return [`this run never used a decision in the failure file: ${one}`];
  const more = all.length > maxUnusedDecisions ? [`and ${formatCount(all.length - maxUnusedDecisions)} more`] : [];
  return [
    `this run never used ${formatCount(all.length)} decisions in the failure file:`,
    ...all.slice(0, maxUnusedDecisions),
    ...more,
  ];
}

function describeDigest({ failure, result }: Replay): string {
  if (failure.digest === undefined) return 'none, because a time limit ended the run';
  return result.digest === failure.digest ? result.digest : `${result.digest}, was ${failure.digest}`;
}

export interface ShrinkTextOptions {
  readonly colors: Colors;
  /** The file with the shrunk failure. */
  readonly out: string;
  /** `existing`: the file had the same counterexample before. `unwritten`: writing it failed. */
  readonly file: 'new' | 'existing' | 'unwritten';
  readonly isInterrupted: boolean;
  readonly changes: ChangesSinceRecording;
}

/**
 * Formats the result of shrinking, without a trailing newline. `report` may be missing if shrinking was interrupted.
 */
export function shrinkText(
  { failure, report }: Pick<ExplainedFailure, 'failure'> & Partial<ExplainedFailure>,
  { colors, out, file, isInterrupted, changes }: ShrinkTextOptions,
): string {
  const { counterexample } = failure;
  const effort = counterexample === undefined ? '' : `shrunk in ${pluralize(counterexample.runs, 'run')}`;
  const fileSections = [
    ...section('file', [file === 'new' ? out : `${out} had the same result already`], colors.strong),
    ...section('repeat', [commandLine({ command: 'replay', file: out })], colors.strong),
  ];
  const state = isInterrupted ? 'interrupted: ' : '';
  return [
    ...editLines(changes.edits, colors),
    `${colors.strong(String(failure.scenario.name))}  ${state}${effort}`,
    '',
    ...(report === undefined ? [] : [...violationLines(report, colors), ...checkedSection(report, colors)]),
    ...changesSinceRecordingSection(changes, colors),
    ...counterexampleSection(failure, colors),
    ...section('digest', [failure.digest ?? 'none, because a time limit ended the run'], colors.strong),
    ...(file === 'unwritten' ? [] : fileSections),
  ].join('\n');
}

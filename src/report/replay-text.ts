/** Replays and shrunk failures as text. */
import type { ExplainedFailure } from '../failures/failure.ts';
import type { Replay } from '../failures/replay.ts';
import type { TimelineStep } from '../run/index.ts';
import { commandLine } from './command.ts';
import { type Colors, columnWidths, formatCount, formatRow, formatTimestamp, pluralize } from './format.ts';
import { runTitle } from './run-text.ts';
import { type ChangesSinceRecording, changesSinceRecordingSection, checkedLines, section } from './sections.ts';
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
  /** Events that are printed instead of those that led to the violation. */
  readonly listing?: readonly TimelineStep[] | undefined;
}

/** Without a final line end. */
export function replayText(
  replay: Replay,
  { colors, file, protocol, found, toolVersion, listing }: ReplayTextOptions,
): string {
  const { failure, result, otherFindings, violation, sets: set } = replay;
  const lines = [replayHeadline(replay, colors), ''];
  if (violation !== undefined) {
    for (const one of [result, ...otherFindings])
      lines.push(...findingLines(listing === undefined ? one : { ...one, timeline: [] }, colors), '');
    lines.push(...countsSection(result, colors));
  }
  if (listing !== undefined && listing.length > 0) lines.push('', ...timelineStepLines(listing, colors), '');
  lines.push(
    ...section('checked', checkedLines([result]), colors.strong),
    ...section('recorded', recordedLines(replay), colors.strong),
    ...section('differs', divergenceLines(replay), colors.bad),
    ...divergenceSteps(replay, colors),
    ...changesSinceRecordingSection({ ...replay, toolVersion }, colors),
    ...section('unused', unusedDecisionLines(replay), colors.warn),
    ...section('next', nextStepLines(replay), colors.good),
    ...counterexampleSection(failure, colors),
    ...section('digest', [describeDigest(replay)], colors.strong),
    ...section('repeat', [commandLine({ command: 'replay', file, options: { protocol, found, set } })], colors.strong),
  );
  return lines.join('\n');
}

/** Steps with times and events in columns. */
function timelineStepLines(listed: readonly TimelineStep[], colors: Colors): string[] {
  const rows = listed.map(({ atUs, event }) => [formatTimestamp(atUs), formatCount(event)]);
  const widths = columnWidths(rows);
  return listed.map(({ text, mark }, index) => {
    const when = colors.faint(formatRow(rows[index] ?? [], widths, [{ align: 'right' }, { align: 'right' }]));
    if (mark === 'fault') return `  ${colors.warn('!')} ${when}  ${colors.warn(text)}`;
    return `  ${mark === 'violation' ? colors.bad('✗') : ' '} ${when}  ${text}`;
  });
}

function describeOutcome(replay: Replay): string {
  if (replay.isFixed) {
    const { violation, failure } = replay;
    return violation === undefined
      ? 'no longer fails'
      : `no longer ${failure.violation.kind ?? 'crashed'}; other findings remain`;
  }
  const { outcome, failure, divergence, violation, result, sets } = replay;
  switch (outcome) {
    case 'proves-nothing':
      return `proved nothing, the run is ${result.verdict === 'vacuous' ? 'vacuous' : 'cut short'}`;
    case 'reproduced':
      return sets.length > 0 ? 'still fails' : 'reproduced';
    case 'holds':
      return 'holds, as expected';
    case 'fails':
      return `fails${violation?.signature === failure.violation.signature ? ' again' : ''}, but should hold`;
    case 'not-reproduced':
      return `not reproduced${divergence === undefined ? '' : `, the run differs ${describeRange(divergence)}`}`;
    case 'diverged':
      return `reproduced, but the run differs${divergence === undefined ? '' : ` ${describeRange(divergence)}`}`;
  }
}

/** The runs are the same up to event `after`, and have diverged by event `by`. */
function describeRange({ after, by }: NonNullable<Replay['divergence']>): string {
  return by - after === 1
    ? `from event ${formatCount(by)}`
    : `between events ${formatCount(after)} and ${formatCount(by)}`;
}

function replayHeadline(replay: Replay, colors: Colors): string {
  const [mark, colour] = markOf(replay, colors);
  const words = [mark, describeOutcome(replay)].map((word) => colour(word));
  return [...words, runTitle(replay.result, colors)].join('  ');
}

function markOf(replay: Replay, colors: Colors) {
  if (replay.outcome === 'proves-nothing') return ['?', colors.warn] as const;
  return holds(replay) ? (['✓', colors.good] as const) : (['✗', colors.bad] as const);
}

function holds(replay: Replay): boolean {
  return replay.outcome === 'holds' || replay.isFixed;
}

/** A run that holds, or that equals the recorded one, has no difference worth printing. */
function hasDifference(replay: Replay): boolean {
  return replay.outcome !== 'reproduced' && !holds(replay) && replay.sets.length === 0 && !replay.isOtherArchitecture;
}

function nextStepLines(replay: Replay): string[] {
  if (!replay.isFixed || replay.violation !== undefined) return [];
  if (replay.sets.length > 0) return ['make the change in your scenario and explore it: other seeds may still fail'];
  return ['add "expect": "held" to the file and move it to scenarios/regressions: tutti run and explore then check it'];
}

/** The violation in the file, unless the replay reproduced it. */
function recordedLines({ outcome, failure, violation, result, sets }: Replay): string[] {
  if (outcome === 'reproduced' && sets.length === 0) return [];
  const { signature, description, event, atUs } = failure.violation;
  const isSameSignature = violation?.signature === signature;
  const lines = [`${signature} at ${formatTimestamp(atUs)}, event ${formatCount(event)}`, description];
  if (outcome === 'proves-nothing') return [...lines, `now ${result.reason}`];
  if (outcome !== 'not-reproduced')
    return isSameSignature && violation.description === description ? lines.slice(0, 1) : lines;
  if (violation !== undefined) return [...lines, 'now there is another violation'];
  return [...lines, 'now there is no violation'];
}

function divergenceLines(replay: Replay): string[] {
  const { failure, divergence, result } = replay;
  if (!hasDifference(replay) || failure.digest === undefined) return [];
  if (result.digest === failure.digest) return ['the run is the same, but the checks report something else'];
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

function unusedDecisionLines({ unusedDecisions: all }: Replay): string[] {
  if (all.length === 0) return [];
  const [one = ''] = all;
  if (all.length === 1) return [`this run never used a decision of the file: ${one}`];
  const more = all.length > maxUnusedDecisions ? [`and ${formatCount(all.length - maxUnusedDecisions)} more`] : [];
  return [
    `this run never used ${formatCount(all.length)} decisions of the file:`,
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

/** Without a final line end. After an interrupt there may be no report. */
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
    `${colors.strong(String(failure.scenario.name))}  ${state}${effort}`,
    '',
    ...(report === undefined ? [] : [...violationLines(report, colors), ...checkedSection(report, colors)]),
    ...changesSinceRecordingSection(changes, colors),
    ...counterexampleSection(failure, colors),
    ...section('digest', [failure.digest ?? 'none, because a time limit ended the run'], colors.strong),
    ...(file === 'unwritten' ? [] : fileSections),
  ].join('\n');
}

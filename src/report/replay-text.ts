/** Replays and shrunk failures as text. */

import { describeKeyUnder } from '../checker/index.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { asFound, type ExplainedFailure } from '../failures/failure.ts';
import type { Replay } from '../failures/replay.ts';
import { unwaivedKeys, type VariationCounts } from '../judge/index.ts';
import { firstKeyOf, type TimelineStep } from '../run/index.ts';
import { describeSeed, seedOf } from '../simulator/random/index.ts';
import { type ChangesSinceRecording, changesSinceRecordingSection } from './changes-text.ts';
import { checkedLines } from './checked-lines.ts';
import { commandLine } from './command.ts';
import { restoreCommands } from './environment-text.ts';
import { type Colors, columnWidths, formatCount, formatRow, formatTimestamp, pluralize } from './format.ts';
import { otherFindingLines } from './other-findings.ts';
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
  /** The path of the failure file that was saved for each failing variation (a rerun with other timing). */
  readonly saved?: ReadonlyMap<ExplainedFailure, string>;
  readonly isVerbose?: boolean | undefined;
  /** A text to print instead of the default advice on what to do next. */
  readonly next?: string | undefined;
}

/** Formats the report of a replay, without a trailing newline. */
export function replayText(
  replay: Replay,
  { colors, file, protocol, found, toolVersion, listing, saved, next, isVerbose = false }: ReplayTextOptions,
): string {
  const { failure, result, otherFindings, sets: set } = replay;
  const repeat = commandLine({ command: 'replay', file, options: { protocol, found, set } });
  const isSameRun = result.digest === failure.digest;
  const lines = [
    replayHeadline(replay, colors),
    ...(replay.verdict === 'inconclusive' ? questionLines(replay, colors) : []),
    '',
  ];
  const unwaived = unwaivedKeys(result);
  const shown = [result, ...otherFindings].filter((one) => unwaived.some((each) => isSameKey(each, firstKeyOf(one))));
  for (const one of shown)
    lines.push(...findingLines(listing === undefined ? one : { ...one, timeline: [] }, colors), '');
  if (shown.length > 0) lines.push(...countsSection(result, colors));
  for (const [variation, path] of saved ?? []) {
    const isHarder = seedOf(variation.failure.schedule) === seedOf(asFound(failure).schedule);
    const source = isHarder ? 'a harder variation' : `variation ${describeSeed(variation.failure.schedule)}`;
    lines.push(...findingLines(variation.report, colors, { source, repeat: { command: 'replay', file: path } }), '');
  }
  if (listing !== undefined && listing.length > 0) lines.push('', ...timelineStepLines(listing, colors), '');
  lines.push(
    ...section(
      'finding',
      replay.hasRecordedFinding ? [describeKeyUnder(result.guarantees.to, failure.violation.key)] : [],
      colors.strong,
    ),
    ...section('variations', variationLines(replay), colors.strong),
    ...section('harder', harderLines(replay), colors.strong),
    ...section('weak', weakLines(replay), colors.warn),
    ...section('also', otherFindingLines(replay, file), colors.warn),
    ...section('known', knownLines(replay), colors.warn),
    ...section('checked', checkedLines([result], isVerbose), colors.strong),
    ...section('recorded', recordedLines(replay), colors.strong),
    ...section('differs', divergenceLines(replay), colors.bad),
    ...divergenceSteps(replay, colors),
    ...changesSinceRecordingSection({ ...replay, toolVersion }, file, colors),
    ...section('restore', isSameRun ? [] : restoreCommands(replay, repeat), colors.strong),
    ...section('unused', unusedDecisionLines(replay), colors.warn),
    ...section('next', next === undefined ? nextStepLines(replay, file) : [next], colors.good),
    ...(replay.variations === undefined ? counterexampleSection(failure, colors) : []),
    ...section('digest', [describeDigest(replay)], colors.strong),
    ...section('repeat', [repeat], colors.strong),
  );
  return lines.join('\n');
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
 * Says whether the recorded finding was reproduced or fixed. Returns an empty string if the reasons for an inconclusive
 * verdict already say that.
 */
function describeOutcome(replay: Replay): string {
  const { verdict, failure, divergence, variations, sets } = replay;
  const isRegression = failure.expect === 'passed';
  const range = divergence === undefined ? '' : ` ${describeRange(divergence)}`;
  if (verdict === 'passed') return isRegression ? 'still fixed' : describeFix(replay);
  if (replay.isOnlyEnvironment && variations?.sameFinding !== undefined)
    return 'reproduced by a variation, in another environment';
  if (replay.isOnlyEnvironment && variations?.newFinding !== undefined)
    return 'not reproduced in another environment, but a variation has another finding';
  if (replay.recordedAgain !== undefined) return 'reproduced, in another environment';
  if (variations?.sameFinding !== undefined) return 'not fixed: the recorded run passes, but a variation fails';
  if (variations?.newFinding !== undefined) return 'the recorded finding is gone, but a variation has another one';
  if (verdict === 'inconclusive' && !hasDiverged(replay)) return '';
  if (variations !== undefined) return 'not fixed: another finding has become more frequent';
  if (isRegression) return replay.hasRecordedFinding ? 'fails again' : 'fails with another finding';
  if (replay.isReproduced) return sets.length > 0 ? 'still fails' : 'reproduced';
  if (replay.hasRecordedFinding) return `reproduced, but the run differs${range}`;
  if (!hasDiverged(replay)) return 'not reproduced, but there is a new finding';
  return range === '' ? 'not reproduced' : `not reproduced, the run differs${range}`;
}

function describeFix({ findings, variations }: Replay): string {
  const weak = variations?.isWeak ? ', but the evidence is weak' : '';
  return findings.length === 0 ? `no longer fails${weak}` : `the recorded finding is gone${weak}; others remain`;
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
  const { mark, color } = verdictStyles[replay.verdict];
  const paint = isFixed(replay) && replay.variations?.isWeak ? colors.warn : colors[color];
  const words = [mark, replay.verdict, describeOutcome(replay)].filter(Boolean);
  return [...words.map((word) => paint(word)), runTitle(replay.result, colors)].join('  ');
}

function isFixed({ verdict, failure }: Replay): boolean {
  return verdict === 'passed' && failure.expect === undefined;
}

/**
 * Whether to print where the replay diverged from the recorded run. That is only useful if the two were expected to be
 * identical. It is impossible for a regression test, whose file has no digest checkpoints to compare with.
 */
function hasDifference(replay: Replay): boolean {
  const isOtherRun = replay.sets.length > 0 || replay.isOtherArchitecture || replay.failure.expect === 'passed';
  const isDecided = replay.isReproduced || replay.verdict === 'passed' || replay.variations !== undefined;
  return !isOtherRun && !isDecided;
}

function countsText({ failed, counted }: VariationCounts): string {
  return `${failed} of ${counted}`;
}

export function variationLines({ variations, failure }: Replay): string[] {
  if (variations === undefined) return [];
  const { whyNotCounted, tried, counted } = variations;
  const before = failure.variations === undefined ? '' : `${countsText(failure.variations)} failed before, `;
  if (counted === 0) return [`none of the ${tried} counted: ${whyNotCounted}`];
  return [
    `${before}${countsText(variations)} ${before === '' ? 'fail now' : 'now'} (the same faults, with other timing)`,
    ...(counted < tried ? [`${tried - counted} more did not count: ${whyNotCounted}`] : []),
  ];
}

function harderLines({ variations }: Replay): string[] {
  const outcomes = { passed: 'passed', inconclusive: 'did not count', failed: 'failed' } as const;
  const lines = (variations?.harder ?? []).map(
    ({ change, verdict, whyNotCounted }) =>
      `${change}: ${[outcomes[verdict], whyNotCounted ?? []].flat().join(', since ')}`,
  );
  return [...new Set(lines)].map((line) => {
    const count = lines.filter((each) => each === line).length;
    return count === 1 ? line : `${line} (${count} runs)`;
  });
}

function weakLines({ variations, failure, verdict }: Replay): string[] {
  if (!variations?.isWeak || verdict !== 'passed') return [];
  return [
    failure.variations === undefined
      ? 'it is unknown how many variations failed before; run `tutti shrink` on the unfixed code to record that'
      : 'so few variations failed before that the bug may still be there',
    'explore the scenario again',
  ];
}

function knownLines({ isKnown, verdict }: Replay): string[] {
  if (!isKnown) return [];
  if (verdict === 'passed')
    return ['remove this finding from `known` once a complete search reports its entry as stale'];
  return ['the recorded finding is known, so a search without --base accepts it; a replay still reports it'];
}

function nextStepLines(replay: Replay, file: string): string[] {
  const { findings, sets } = replay;
  const hasOnlyKnownFindings = findings.every(({ waiver }) => waiver?.by === 'known');
  if (!isFixed(replay) || !hasOnlyKnownFindings) return [];
  const keep = `keep it as a regression: ${commandLine({ command: 'keep', file })}`;
  return [sets.length > 0 ? `copy the --set values into your scenario, and ${keep}` : keep];
}

/**
 * Describes the violation recorded in the failure file. Returns no lines if the replay reproduced it exactly, unless
 * the file is a regression test or `--set` was given.
 */
function recordedLines(replay: Replay): string[] {
  const { failure, violation, sets, variations } = replay;
  const isRegression = failure.expect === 'passed';
  if (replay.isReproduced && !isRegression && sets.length === 0) return [];
  const { key, description, explanation, event, atUs } = failure.violation;
  const hasSameKey = isSameKey(violation?.key, key);
  const lines = [
    `${describeKeyUnder(replay.result.guarantees.to, key)} at ${formatTimestamp(atUs)}, event ${formatCount(event)}`,
    description,
    ...(explanation ? [explanation.text] : []),
  ];
  const isOpen = replay.verdict === 'inconclusive' && !hasDiverged(replay);
  if (isOpen || variations !== undefined) return lines;
  if (replay.hasRecordedFinding || isRegression)
    return hasSameKey && violation?.description === description ? lines.slice(0, 1) : lines;
  return [...lines, violation === undefined ? 'now there is no violation' : 'now there is another violation'];
}

function divergenceLines(replay: Replay): string[] {
  const { failure, divergence, result } = replay;
  if (!hasDifference(replay) || failure.digest === undefined) return [];
  if (result.digest === failure.digest)
    return ['the run is identical to the recorded one, but the checks now report a different result'];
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
 * Lists the random decisions in the failure file that the replay never used. Returns no lines if the replay was testing
 * a fix by rerunning with other timing, because unused decisions are normal then.
 */
function unusedDecisionLines({ unusedDecisions: all, variations }: Replay): string[] {
  if (all.length === 0 || variations !== undefined) return [];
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
    `${colors.strong(String(failure.scenario.name))}  ${state}${effort}`,
    '',
    ...(report === undefined ? [] : [...violationLines(report, colors), ...checkedSection(report, colors)]),
    ...changesSinceRecordingSection(changes, out, colors),
    ...counterexampleSection(failure, colors),
    ...section('variations', failure.variations ? [`${countsText(failure.variations)} fail too`] : [], colors.strong),
    ...section('digest', [failure.digest ?? 'none, because a time limit ended the run'], colors.strong),
    ...(file === 'unwritten' ? [] : fileSections),
  ].join('\n');
}

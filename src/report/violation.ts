/** A failure as text: the violation, its timeline, and the shrunk counterexample. */

import { escapeLineBreaks } from '../base/escape.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { nounOf } from '../contract/groups.ts';
import { isLivenessKind } from '../contract/guarantees.ts';
import { type Finding, nameOfEntry } from '../judge/index.ts';
import { type FailureReport, findingsByKey, hasFinding, isAboutStuckRun, type RunReport } from '../run/index.ts';
import type { Counterexample, Failure, NodeCounts } from '../search/failures/failure.ts';
import { backlogLines } from './backlogs.ts';
import { countsLines, explanationLines, findingHeadline, findingTitle, guaranteesText } from './finding.ts';
import { alsoViolatedLines, type FindingRecord, findingRecordOf, usualFixLines } from './finding-record.ts';
import { type Colors, formatCount, pluralize } from './format.ts';
import { section, wrapItems } from './sections.ts';
import { stateTableLines } from './state-table.ts';
import { questionLines } from './verdict.ts';

/** A finding as one block: headline, timeline, and the command that repeats it. */
export function findingLines(run: FailureReport, colors: Colors, command?: string): string[] {
  return recordLines(findingRecordOf(run, command), colors);
}

/** `source` names the run, such as `chat, seed 7`. */
export function recordLines(record: FindingRecord, colors: Colors, source?: string): string[] {
  const { finding: violation, run, command } = record;
  const [first, ...rest] = findingHeadline(
    violation,
    colors,
    violation.kind !== undefined && !isAboutStuckRun(run.finding, run),
  );
  return [
    `  ${first}${source === undefined ? '' : `   ${colors.strong(escapeLineBreaks(source))}`}`,
    ...rest.map((line) => `  ${line}`),
    ...timelineLines(run, colors).map(escapeLineBreaks),
    ...stateTableLines(run.stateTable, colors),
    ...stateLines(run, colors),
    ...section('and', alsoViolatedLines(record), colors.strong),
    ...usualFixLines(record).map((line) => `  ${line}`),
    ...section('repeat', command === undefined ? [] : [command], colors.strong),
  ];
}

/**
 * Formats all findings of a run: `finding` in full, the others briefly, and then the message counts. Without findings,
 * lists the reasons for an inconclusive verdict.
 */
export function violationLines(run: RunReport, colors: Colors): string[] {
  if (!hasFinding(run)) return questionLines(run, colors);
  return [...findingLines(run, colors), '', ...remainderLines(run, colors)];
}

/** `violationLines` without the headline and the timeline. */
export function detailLines(run: RunReport, colors: Colors): string[] {
  if (!hasFinding(run)) return questionLines(run, colors);
  return [...stateLines(run, colors), ...remainderLines(run, colors)];
}

function stateLines(run: FailureReport, colors: Colors): string[] {
  const { kind } = run.finding;
  const isDelay = isLivenessKind(kind);
  return [
    ...section('backlog', isDelay ? backlogLines(run.backlogs) : [], colors.warn),
    ...(isAboutStuckRun(run.finding, run) ? lastOutputLines(run, colors) : []).map(escapeLineBreaks),
  ];
}

function remainderLines(run: FailureReport, colors: Colors): string[] {
  return [
    ...section('also', otherFindingLines(run), colors.strong),
    ...countsSection(run, colors),
    ...questionLines(run, colors),
  ];
}

export function countsSection({ counts }: Pick<FailureReport, 'counts'>, colors: Colors): string[] {
  return section('messages', countsLines(counts, ' (including any probe messages)'), colors.strong);
}

function lastOutputLines({ stuck }: FailureReport, colors: Colors): string[] {
  return (stuck?.output ?? []).flatMap(({ node, lines }) => [
    `  last output of ${node}:`,
    ...lines.map((line) => `    ${colors.faint(line)}`),
  ]);
}

export function checkedSection({ guarantees }: Pick<FailureReport, 'guarantees'>, colors: Colors): string[] {
  return section('checked', [guaranteesText(guarantees)], colors.strong);
}

type ShrunkFailure = Partial<Pick<Failure, 'counterexample' | 'cluster' | 'found'>>;

/**
 * Lists the faults, operations and random choices that a shrunk failure needs, and the failure before shrinking.
 * Returns no lines if it was not shrunk.
 */
export function counterexampleSection(failure: ShrunkFailure, colors: Colors): string[] {
  if (failure.counterexample === undefined) return [];
  const { cluster, found } = failure;
  const sizes = new Set([cluster, found?.cluster].flatMap((cluster) => (cluster ? [describeCluster(cluster)] : [])));
  return [
    ...section('shrunk', counterexampleLines(failure), colors.strong),
    ...section('cluster', cluster === undefined ? [] : [[...sizes].join(', found with ')], colors.strong),
    ...section(
      'unshrunk',
      found === undefined ? [] : [found.violation.description, found.violation.explanation?.text ?? []].flat(),
      colors.strong,
    ),
  ];
}

/** Wider than other sections, because the usual width would fit only one fault or operation per line. */
const neededColumns = 110;

const maxNeeded = 8;

/**
 * Lists what a shrunk failure needs, such as `lost after crashes needs: c1 sends c1-7; db crashes`. For more than
 * `maxNeeded` items, returns no lines.
 */
export function neededLines(finding: Finding, { elements, values = [], isMinimal }: Counterexample): string[] {
  // Shrinking keeps a fault even if the bug needs none, so the sentence is only true of the key with its classes.
  const title = finding.faults.length === 0 ? findingTitle(finding) : nameOfEntry(finding);
  const needs = `${title} needs${isMinimal ? '' : ' at most'}`;
  const [first, ...others] = elements.map(({ description }) => description);
  if (first === undefined) return [`${title} needs no fault and no operation`];
  if (elements.length > maxNeeded) return [];
  return wrapItems([`${needs}: ${first}`, ...others, ...values], ';', neededColumns);
}

/** `2 web servers, 3 replicas, 2 gateways and 5 clients`. */
function describeCluster(counts: NodeCounts): string {
  const roles = ['server', 'replica', 'gateway', 'client'];
  const groups = Object.entries(counts).sort(([one], [other]) => roles.indexOf(one) - roles.indexOf(other));
  return joinWords(groups.map(([name, count]) => pluralize(count, nounOf(name))));
}

/**
 * The maximum number of faults, operations and random choices to list. A failure can have more if shrinking was
 * interrupted.
 */
const maxElements = 30;

/**
 * The report of a partly shrunk failure lists at most this many sent messages. If there are more, it prints only their
 * number. A fully shrunk failure has no such limit, because it needs every message.
 */
const maxUnprovenMessages = 3;

function counterexampleLines(failure: ShrunkFailure): string[] {
  if (failure.counterexample === undefined) return [];
  const { elements, values = [], size = elements.length, sizeBeforeShrinking, isMinimal } = failure.counterexample;
  if (!isMinimal && elements.length >= sizeBeforeShrinking)
    return [
      `not yet: the run still has all ${pluralize(sizeBeforeShrinking, 'element')} (faults, operations, random choices)`,
    ];
  const minimal = isMinimal ? ', and each one is needed' : ', which may not all be needed';
  const needed =
    elements.length === 0
      ? `from ${pluralize(sizeBeforeShrinking, 'element')} to none: the run fails without any fault or client operation`
      : `from ${pluralize(sizeBeforeShrinking, 'element')} to ${formatCount(size)}${minimal}`;
  // Before shrinking is done there can be hundreds of delays and random numbers, and most of them do not matter.
  const others = elements.filter(({ kind }) => kind !== 'random');
  const listed = isMinimal || elements.length - others.length === 1 ? elements : others;
  // If shrinking is incomplete, most of the sent messages are irrelevant, and the timeline shows those that matter.
  const messages = listed.filter(({ isMessage }) => isMessage);
  const counted = isMinimal || messages.length <= maxUnprovenMessages ? [] : messages;
  const elementLines = listed
    .filter((element) => !counted.includes(element))
    .slice(0, maxElements)
    .map(({ description, resultWithout }) => {
      return resultWithout === undefined ? description : `${description} (without this: ${resultWithout})`;
    });
  const rest = elements.length - elementLines.length - counted.length;
  // The random choices are the last lines. Group them under a heading.
  if (isMinimal && size < elements.length) {
    const choices = elementLines.splice(others.length);
    elementLines.push('this timing:', ...choices.map((line) => `  ${line}`));
  }
  const countLines = counted.length === 0 ? [] : [pluralize(counted.length, 'message')];
  const restLines = rest === 0 ? [] : [`and ${formatCount(rest)} more`];
  const valueLines = values.map((value) => `${value} (without this: passed)`);
  return [needed, ...elementLines, ...countLines, ...restLines, ...valueLines];
}

/** The timeline: the events that led to the violation. */
export function timelineLines({ timeline: steps }: RunReport, colors: Colors): string[] {
  const last = steps.at(-1);
  if (last === undefined) return [];
  const timeText = (atUs: number) => `${(Math.floor(atUs / 1_000) / 1_000).toFixed(3)}s`;
  const width = timeText(last.atUs).length;
  return steps.map(({ text, mark, atUs }) => {
    const time = colors.faint(timeText(atUs).padStart(width));
    if (mark === 'fault') return `  ${colors.warn('!')} ${time}  ${colors.warn(text)}`;
    if (mark === 'violation') return `  ${colors.bad('✗')} ${time}  ${text}`;
    return `    ${time}  ${text}`;
  });
}

/** One line for each key that the block of the report's own finding does not name. */
function otherFindingLines(run: FailureReport): string[] {
  const { alsoViolated } = findingRecordOf(run);
  return findingsByKey(run).flatMap(([finding, ...repeated]) => {
    if (isSameKey(finding.key, run.finding.key)) return [];
    if (alsoViolated.some(({ key, event }) => isSameKey(key, finding.key) && event === finding.event)) return [];
    const otherTests = new Set(repeated.map(({ test }) => test).filter((test) => test !== finding.test));
    const others = otherTests.size === 0 ? '' : ` (and in ${pluralize(otherTests.size, 'more test')})`;
    const below = explanationLines(finding).map((line) => `  ${line}`);
    return [`${findingTitle(finding)}: ${finding.description}${others}`, ...below];
  });
}

function joinWords(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

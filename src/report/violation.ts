/** A failure as text: the violation, its timeline, the state of the disks, and the shrunk counterexample. */

import { escapeLineBreaks } from '../base/escape.ts';
import { itemAt } from '../base/lists.ts';
import { getOrCreate } from '../base/maps.ts';
import { describeKey } from '../checker/index.ts';
import { distinctKeys, idOfKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import type { Counterexample, Failure, NodeCounts } from '../failures/failure.ts';
import { type Finding, findingsToReport } from '../judge/index.ts';
import { type CopiesBeforeLoss, type FailureReport, leadsWithStuck } from '../run/index.ts';
import { backlogLines } from './backlogs.ts';
import { resultInWords } from './base.ts';
import { type CommandCall, commandLine } from './command.ts';
import { countsLines, findingHeadline, findingTitle, guaranteesText } from './finding.ts';
import { type Colors, formatCount, formatTimestamp, pluralize } from './format.ts';
import { section, wrapItems } from './sections.ts';
import { questionLines } from './verdict.ts';

interface FindingOptions {
  /** The run, such as `chat, seed 7`. */
  readonly source?: string | undefined;
  readonly repeat?: CommandCall | undefined;
}

/** The first finding of a failed run as one block: headline, timeline, and the command that repeats it. */
export function findingLines(run: FailureReport, colors: Colors, { source, repeat }: FindingOptions = {}): string[] {
  const violation = itemAt(run.findings, 0);
  const headline = leadsWithStuck(run)
    ? stuckHeadline(violation.description, colors)
    : findingHeadline(violation, colors);
  const [first, ...rest] = headline.split('\n');
  return [
    `  ${first}${source === undefined ? '' : `   ${colors.strong(escapeLineBreaks(source))}`}`,
    ...rest.map((line) => `    ${line}`),
    ...consequenceLines(run).map((line) => `    ${colors.faint(line)}`),
    ...timelineLines(run, colors).map(escapeLineBreaks),
    ...stateLines(run, colors),
    ...section('repeat', repeat === undefined ? [] : [commandLine(repeat)], colors.strong),
  ];
}

/** All findings of a run: the first as a block, the others by name, then the counts. Without one, its open questions. */
export function violationLines(run: FailureReport, colors: Colors): string[] {
  if (run.findings.length === 0) return questionLines(run, colors);
  return [...findingLines(run, colors), '', ...remainderLines(run, colors)];
}

/** `violationLines` without the headline and the timeline. */
export function detailLines(run: FailureReport, colors: Colors): string[] {
  if (run.findings.length === 0) return questionLines(run, colors);
  return [...stateLines(run, colors), ...remainderLines(run, colors)];
}

function stateLines(run: FailureReport, colors: Colors): string[] {
  const { kind } = itemAt(run.findings, 0);
  const isDelay = kind === 'stuck' || kind === 'late';
  return [
    ...section('backlog', isDelay ? backlogLines(run.backlogs) : [], colors.warn),
    ...(leadsWithStuck(run) ? lastOutputLines(run, colors) : []).map(escapeLineBreaks),
    ...section('on disk', run.copiesBeforeLoss ? describeCopiesBeforeLoss(run.copiesBeforeLoss) : [], colors.warn),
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
  return section('messages', countsLines(counts), colors.strong);
}

/** The description lists causes and symptoms, separated by semicolons. Each gets a line, as does each sentence. */
function stuckHeadline(description: string, colors: Colors): string {
  const title = '✗ stuck';
  const lines = description.split(/; |(?<=\.) (?=[A-Z])/);
  return `${colors.bad(title)}  ${lines.join(`\n${' '.repeat(title.length)}`)}`;
}

function lastOutputLines({ stuck }: FailureReport, colors: Colors): string[] {
  return (stuck?.output ?? []).flatMap(({ node, lines }) => [
    `  last output of ${node}:`,
    ...lines.map((line) => `    ${colors.faint(line)}`),
  ]);
}

/** The title of the first violation, such as `lost` or `not delivered to c2`. */
export function failureTitle({ findings }: FailureReport): string {
  return findingTitle(itemAt(findings, 0));
}

export function checkedSection({ guarantees }: Pick<FailureReport, 'guarantees'>, colors: Colors): string[] {
  return section('checked', [guaranteesText(guarantees)], colors.strong);
}

type ShrunkFailure = Partial<Pick<Failure, 'counterexample' | 'cluster' | 'found'>>;

/** The elements that a shrunk failure needs, and the failure as it was found. Empty if the failure was not shrunk. */
export function counterexampleSection(failure: ShrunkFailure, colors: Colors): string[] {
  if (failure.counterexample === undefined) return [];
  const { cluster, found } = failure;
  const sizes = new Set([cluster, found?.cluster].flatMap((cluster) => (cluster ? [describeCluster(cluster)] : [])));
  return [
    ...section('shrunk', counterexampleLines(failure), colors.strong),
    ...section('cluster', cluster === undefined ? [] : [[...sizes].join(', found with ')], colors.strong),
    ...section('unshrunk', found === undefined ? [] : [found.violation.description], colors.strong),
  ];
}

/** Elements are long, so that the usual width would fit only one. */
const neededColumns = 110;

const maxNeeded = 8;

/** The few elements that a shrunk failure needs, wrapped: `lost needs: c1 sends c1-7; db crashes`. Many are counted. */
export function neededLines(title: string, { elements, values = [], isMinimal }: Counterexample): string[] {
  const needs = `${title} needs${isMinimal ? '' : ' at most'}`;
  const [first, ...others] = elements.map(({ description }) => description);
  if (first === undefined) return [`${title} needs no fault and no operation`];
  const items =
    elements.length > maxNeeded
      ? [`${needs} ${pluralize(elements.length, 'element')}`]
      : [`${needs}: ${first}`, ...others];
  return wrapItems([...items, ...values], ';', neededColumns);
}

/** `3 replicas, 2 gateways and 5 clients`. */
function describeCluster(counts: NodeCounts): string {
  return joinWords(
    (['server', 'replica', 'gateway', 'client'] as const).flatMap((role) => {
      const count = counts[role];
      return count === undefined ? [] : [pluralize(count, role)];
    }),
  );
}

/** The most elements that are listed. A failure can have more if shrinking was interrupted. */
const maxElements = 30;

/** More messages are only counted, unless each one is known to be needed. */
const maxUnprovenMessages = 3;

function counterexampleLines(failure: ShrunkFailure): string[] {
  if (failure.counterexample === undefined) return [];
  const { elements, values = [], size = elements.length, sizeBeforeShrinking, isMinimal } = failure.counterexample;
  if (!isMinimal && elements.length >= sizeBeforeShrinking)
    return [`not yet: it has all ${pluralize(sizeBeforeShrinking, 'element')}`];
  const minimal = isMinimal ? ', and each one is needed' : ', which may not all be needed';
  const needed =
    elements.length === 0
      ? `from ${pluralize(sizeBeforeShrinking, 'element')} to none: the run fails without any fault or client operation`
      : `from ${pluralize(sizeBeforeShrinking, 'element')} to ${formatCount(size)}${minimal}`;
  // Before shrinking is done there can be hundreds of delays and random numbers, and most of them do not matter.
  const others = elements.filter(({ kind }) => kind !== 'random');
  const listed = isMinimal || elements.length - others.length === 1 ? elements : others;
  // The same holds for messages, and the timeline shows those that matter.
  const messages = listed.filter(({ isMessage }) => isMessage);
  const counted = isMinimal || messages.length <= maxUnprovenMessages ? [] : messages;
  const elementLines = listed
    .filter((element) => !counted.includes(element))
    .slice(0, maxElements)
    .map(({ description, resultWithout }) => {
      return resultWithout === undefined ? description : `${description} (without this: ${resultWithout})`;
    });
  const rest = elements.length - elementLines.length - counted.length;
  // Random choices come last.
  if (isMinimal && size < elements.length) {
    const choices = elementLines.splice(others.length);
    elementLines.push('this timing:', ...choices.map((line) => `  ${line}`));
  }
  const countLines = counted.length === 0 ? [] : [pluralize(counted.length, 'message')];
  const restLines = rest === 0 ? [] : [`and ${formatCount(rest)} more`];
  const valueLines = values.map((value) => `${value} (without this: held)`);
  return [needed, ...elementLines, ...countLines, ...restLines, ...valueLines];
}

/** The timeline: the events that led to the violation. */
export function timelineLines({ timeline: steps }: FailureReport, colors: Colors): string[] {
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

/** One line that names the consequences of the first finding, if it has any. */
function consequenceLines({ findings }: FailureReport): string[] {
  const keys = [itemAt(findings, 0).key];
  for (const cause of keys) {
    const effects = distinctKeys(findings.filter(({ causedBy }) => isSameKey(causedBy?.key, cause)));
    keys.push(...effects.filter((key) => !includesKey(keys, key)));
  }
  return keys.length === 1 ? [] : [`consequences: ${keys.slice(1).map(describeKey).join('; ')}`];
}

/** One line for each key but the first. A consequence gets one only if it fails the run by itself. */
function otherFindingLines(run: FailureReport): string[] {
  const causes = run.findings.filter(({ causedBy }, index) => index === 0 || causedBy === undefined);
  const byKey = new Map<string, Finding[]>();
  for (const finding of new Set([...causes, ...findingsToReport(run)]))
    getOrCreate(byKey, idOfKey(finding.key), () => []).push(finding);
  return [...byKey.values()].slice(1).map((findings) => {
    const first = itemAt(findings, 0);
    const others = findings.length === 1 ? '' : ` (and in ${pluralize(findings.length - 1, 'more situation')})`;
    const result = first.comparison === undefined ? '' : `${resultInWords(first.comparison)}: `;
    return `${result}${findingTitle(first)}: ${first.description}${others}`;
  });
}

type ReplicaState = CopiesBeforeLoss['replicas'][number];

/** Longer lists are shortened. */
const maxNames = 5;

/** Lists the nodes that had a copy of the message when it was lost: one to three lines. */
export function describeCopiesBeforeLoss({
  atUs,
  messageId,
  faults,
  affectedNodes,
  replicas,
}: CopiesBeforeLoss): string[] {
  const when = faults.length === 0 ? 'at the violation' : `when ${joinWords(faults)}`;
  const onDisk = replicas.filter((replica) => replica.onDisk);
  const others = replicas.filter((replica) => !replica.onDisk);
  const withoutCopy = replicas.length > 1 ? others.filter((replica) => !replica.inMemory) : [];
  const holderTexts = [
    ...describeHolders(others.filter(isInMemory), 'it in memory only'),
    ...describeHolders(withoutCopy, 'no copy'),
  ];
  const atRisk =
    affectedNodes.length === 0
      ? others.filter(isInMemory)
      : replicas.filter(({ node }) => affectedNodes.includes(node));
  const unsyncedTexts = atRisk.flatMap((replica) => describeUnsynced(replica));
  return [
    `at ${formatTimestamp(atUs)}, ${when}: ${describeDisks(messageId, onDisk, replicas)}`,
    ...(holderTexts.length > 0 ? [holderTexts.join('; ')] : []),
    ...(unsyncedTexts.length > 0 ? [`not synced: ${unsyncedTexts.join('; ')}`] : []),
  ];
}

function describeDisks(messageId: string, holders: readonly ReplicaState[], replicas: readonly ReplicaState[]): string {
  if (holders.length === 0) return `${messageId} is on no disk`;
  const of = holders.length < replicas.length ? ` ${holders.length === 1 ? 'alone' : 'only'}` : '';
  return `${messageId} is on the ${holders.length === 1 ? 'disk' : 'disks'} of ${replicaNames(holders)}${of}`;
}

function describeHolders(replicas: readonly ReplicaState[], what: string): string[] {
  return replicas.length === 0 ? [] : [`${replicaNames(replicas)} ${replicas.length === 1 ? 'has' : 'have'} ${what}`];
}

function isInMemory(replica: ReplicaState): boolean {
  return replica.inMemory;
}

function describeUnsynced({ node, unsynced, pendingOperations }: ReplicaState): string[] {
  const sectors = unsynced.reduce((sum, file) => sum + file.sectors, 0);
  const files = unsynced.map(({ file }) => file);
  const some = files.length > 3 ? `${files.slice(0, 3).join(', ')} and ${files.length - 3} more` : files.join(', ');
  const parts = [
    ...(files.length > 0 ? [`${pluralize(sectors, 'sector')} (${some})`] : []),
    ...(pendingOperations > 0 ? [`${pluralize(pendingOperations, 'disk operation')} in progress`] : []),
  ];
  return parts.length === 0 ? [] : [`on ${node} ${parts.join(', ')}`];
}

function replicaNames(replicas: readonly ReplicaState[]): string {
  return joinWords(replicas.map(({ node }) => node));
}

function joinWords(words: readonly string[]): string {
  const rest = words.length - maxNames;
  const shown = rest > 0 ? [...words.slice(0, maxNames), `${rest} more`] : words;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

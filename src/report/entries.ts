/** The list of findings with which the report of a search ends. */

import { escapeLineBreaks } from '../base/escape.ts';
import { describeKeyUnder } from '../checker/index.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { isOtherDifference } from '../explain/groups.ts';
import { type Extent, type FoundFailure, type KnownEntry, listedEntries, shownFinding } from '../search/entries.ts';
import type { Suite } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { fixedLines, resultInWords, sidesText } from './base.ts';
import { commandLine, pathInFolder } from './command.ts';
import { relationText } from './finding.ts';
import { type Colors, pluralize } from './format.ts';
import { failureTitle, neededLines } from './violation.ts';

export interface EntryOptions {
  readonly colors: Colors;
  /** The folder of failure files. */
  readonly out: string;
  /** Names of failure files that could not be written. */
  readonly unwritten: ReadonlySet<string>;
  readonly isVerbose?: boolean | undefined;
  /** The names of the screenshot files that were written. */
  readonly screens?: Pick<ReadonlySet<string>, 'has'> | undefined;
}

/** Returns the name of the screenshot SVG that is stored next to a failure file. */
export function screensFileOf(failureFile: string): string {
  return failureFile.replace(/(\.json)?$/, '.svg');
}

/**
 * Returns the path of a failure's screenshots, or else the command that creates them. Returns no lines for a run
 * without browser clients.
 */
export function screensLines(
  { file: { name, recorded } }: FoundFailure,
  { out, unwritten, screens }: EntryOptions,
): string[] {
  if (!recorded.failure.hasPages || unwritten.has(name)) return [];
  const picture = pathInFolder(out, screensFileOf(name));
  if (screens?.has(screensFileOf(name))) return [picture];
  return [commandLine({ command: 'replay', file: pathInFolder(out, name), options: { screens: picture } })];
}

/** `#2`, or `#2b` for a variant. */
export function entryLabel({ number, letter = '' }: { readonly number: number; readonly letter?: string }): string {
  return `#${number}${letter}`;
}

/**
 * Says how a finding relates to the first one in its group: `#3 shares a message with #1`. Returns no lines for that
 * first finding.
 */
export function linkLines(found: FoundFailure): string[] {
  const { link } = found;
  return link === undefined ? [] : [`${entryLabel(found)} ${relationText(link.by, entryLabel(link.first))}`];
}

/** Returns the label of an entry in the scenario's `known` list, such as `k2`. */
export function knownLabel(number: number): string {
  return `k${number}`;
}

/**
 * Lists the known findings, and then the new ones. Set `namesScenarios` if the search has several scenarios, to name
 * each finding's scenario.
 */
export function entryLines(
  failures: readonly FoundFailure[],
  known: readonly KnownEntry[],
  namesScenarios: boolean,
  options: EntryOptions,
): string[] {
  const { colors } = options;
  const scenarioOf = ({ name }: Suite) => (namesScenarios ? `   ${colors.strong(name)}` : '');
  const block = (label: string, paint: Colors['bad'], [first, ...rest]: readonly string[]) => [
    `  ${paint(`${label} `.padEnd(labelWidth))}${first}`,
    ...rest.map((line) => `  ${' '.repeat(labelWidth)}${line}`),
  ];
  const ofKnown = known.flatMap((entry) => {
    const title = escapeLineBreaks(describeKeyUnder(entry.suite.to, entry.finding)) + scenarioOf(entry.suite);
    return block(knownLabel(entry.number), colors.warn, [title, knownText(entry, colors)]);
  });
  const ofFailures = listedEntries(failures).flatMap((found) => {
    const title = colors.strong(escapeLineBreaks(entryTitle(found, found.suite))) + scenarioOf(found.suite);
    const lines = block(entryLabel(found), colors.bad, [title, ...detailLines(found, known, options)]);
    return found.link === undefined ? lines : lines.map((line) => ' '.repeat(labelWidth) + line);
  });
  const accept = `${commandLine({ command: 'accept', file: 'FILE' })} --reason TEXT`;
  const isCompared = failures.some(({ comparison }) => comparison !== undefined);
  const heading = isCompared
    ? 'New or worse than in the base:'
    : `Findings, worst first. To accept one as known: ${accept}`;
  return [
    ...(known.length === 0 ? [] : ['Known findings:', ...ofKnown]),
    ...(failures.length === 0 ? [] : [heading, ...ofFailures]),
  ];
}

const labelWidth = 4;

/**
 * Returns a title such as `a client gets a message twice`. When comparing with a base revision, adds a prefix such as
 * `worse:`.
 */
export function entryTitle(
  { key, comparison }: Pick<FoundFailure, 'key' | 'comparison'>,
  { to }: Pick<Suite, 'to'>,
): string {
  const phrase = describeKeyUnder(to, key);
  return comparison === undefined ? phrase : `${resultInWords(comparison)}: ${phrase}`;
}

/** Says how often the finding occurs in the changed code and in the base revision. Returns no lines without a base. */
export function sidesLines({ comparison, key }: FoundFailure): string[] {
  return comparison === undefined ? [] : [sidesText(comparison, key)];
}

/** Lists the halts that a change has fixed, and the findings that the comparison with its base revision has waived. */
export function existingLines(
  { results, existing }: ExplorationSummary,
  { colors, out, unwritten }: EntryOptions,
): string[] {
  const namesScenarios = results.suites.filter(({ hasBase }) => hasBase).length > 1;
  const lines = existing.flatMap((entry) => {
    const { suite, comparison, files } = entry;
    const scenario = namesScenarios ? ` of ${suite.name}` : '';
    const text = `  ${escapeLineBreaks(entryTitle(entry, suite))}, ${extentText(entry, suite)}${scenario}`;
    if (comparison.result === 'existing') return text;
    const remark = comparison.result === 'maybe-new' ? '; `tutti merge` decides whether it fails' : '';
    return [
      colors.warn(`${text}; ${sidesText(comparison, entry.key)}${remark}`),
      ...files.filter((name) => !unwritten.has(name)).map((name) => `    ${pathInFolder(out, name)}`),
    ];
  });
  return [...fixedLines(results), ...(lines.length === 0 ? [] : ['Not attributed to this change:', ...lines])];
}

function detailLines(found: FoundFailure, known: readonly KnownEntry[], options: EntryOptions): string[] {
  const { out, unwritten } = options;
  const { name, recorded } = found.file;
  const { counterexample } = recorded.failure;
  const file = pathInFolder(out, name);
  const namesakes = known.filter(({ suite, finding }) => suite === found.suite && isSameKey(finding, found.key));
  const remarks = [
    occurrenceText(found),
    ...namesakes.map(({ number }) => `${knownLabel(number)} accepts it only under other faults`),
  ];
  const isPartlyShrunk = counterexample?.isMinimal === false;
  const fileLine = isPartlyShrunk ? `to shrink further: ${commandLine({ command: 'shrink', file })}` : file;
  return [
    ...sidesLines(found),
    ...sentenceLines(found).map(escapeLineBreaks),
    ...linkLines(found),
    remarks.join('; '),
    ...(counterexample === undefined ? [] : neededLines(failureTitle(found.report), counterexample)),
    ...(unwritten.has(name) ? [] : [fileLine]),
    ...furtherFileLines(found, options),
    ...screensLines(found, options).map((line) => `screens: ${line}`),
  ];
}

/**
 * Returns the finding's description and explanation. Without an explanation, returns no lines, because the title says
 * enough.
 */
function sentenceLines(found: FoundFailure): string[] {
  const { description, explanation } = shownFinding(found);
  if (explanation === undefined) return [];
  const before = found.file.recorded.failure.found?.violation.explanation;
  const hasChanged = before !== undefined && isOtherDifference(before.difference, explanation.difference);
  return [description, explanation.text, ...(hasChanged ? [`before shrinking (replay --found): ${before.text}`] : [])];
}

function furtherFileLines({ furtherFiles, variants }: FoundFailure, { out, unwritten }: EntryOptions): string[] {
  return furtherFiles
    .filter(({ name }) => !unwritten.has(name) && !variants.some(({ file }) => file.name === name))
    .map(({ name, causeKey, faults }) => {
      const circumstances = faults.length === 0 ? 'without a fault' : `under ${faults.join('+')}`;
      return `${causeKey ? 'a likely consequence, ' : ''}${circumstances}: ${pathInFolder(out, name)}`;
    });
}

/** Says where a finding occurred, such as `in 12 tests and 3 random runs, under crashes, power-loss`. */
export function occurrenceText(found: FoundFailure): string {
  const { faults, number, letter } = found;
  const cause = faults === 'any' ? 'and needs no fault' : `under ${faults.join(', ')}`;
  const variant = letter === '' ? '' : `a variant of ${entryLabel({ number })}, `;
  return `${variant}${extentText(found, found.suite)}, ${cause}`;
}

function extentText({ tests, seeds }: Extent, { hasChaos }: Suite): string {
  const counts = [
    ...(tests.length === 0 ? [] : [`${pluralize(tests.length, 'test')} (${firstNames(tests)})`]),
    ...(seeds.length === 0 ? [] : [pluralize(seeds.length, hasChaos ? 'random run' : 'run')]),
  ];
  // Both counts can be zero. If the first run of the test plan is repeated with other senders, the original run
  // belongs to no test.
  return `in ${counts.join(' and ') || 'the first run'}`;
}

const maxNames = 2;

function firstNames(names: readonly string[]): string {
  return [...names.slice(0, maxNames), ...(names.length > maxNames ? ['…'] : [])].join(', ');
}

function knownText(entry: KnownEntry, colors: Colors): string {
  const { tests, seeds, suite, isStale } = entry;
  if (isStale)
    return colors.warn(
      `warning: stale entry, this finding did not occur. If the bug is fixed, remove the entry from ${suite.file}`,
    );
  const extent = tests.length + seeds.length === 0 ? 'not in this part of the search' : extentText(entry, suite);
  return `${extent}: ${entry.reason.replace(/\s+/g, ' ').trim()}`;
}

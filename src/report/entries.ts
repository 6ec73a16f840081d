/** The list of findings with which the report of a search ends. */

import { escapeLineBreaks } from '../base/escape.ts';
import { describeKeyUnder } from '../checker/index.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { isOtherDifference } from '../explain/groups.ts';
import {
  type Extent,
  existingEntriesOf,
  type FoundFailure,
  type KnownEntry,
  listedEntries,
  shownFinding,
} from '../search/entries.ts';
import type { ExplorationResults, Suite } from '../search/results.ts';
import { resultInWords, sidesText } from './base.ts';
import { commandLine, pathInFolder, repeatCall } from './command.ts';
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
  /** Names of the pictures with screens that were written. */
  readonly screens?: Pick<ReadonlySet<string>, 'has'> | undefined;
}

/** The name of the picture beside a failure file. */
export function screensFileOf(failureFile: string): string {
  return failureFile.replace(/(\.json)?$/, '.svg');
}

/** The picture with the screens of a failure, or else the command that draws it. Empty for a run without pages. */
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

/** `#3 shares a message with #1`. Empty for the first entry of a group. */
export function linkLines(found: FoundFailure): string[] {
  const { link } = found;
  return link === undefined ? [] : [`${entryLabel(found)} ${relationText(link.by, entryLabel(link.first))}`];
}

/** `k2` */
export function knownLabel(number: number): string {
  return `k${number}`;
}

/** Empty without findings and known entries. `namesScenarios`: the search has several. */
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
  const hasBase = failures.some(({ suite }) => suite.hasBase);
  const heading = hasBase ? 'New or worse than in the base:' : `Findings, worst first. To live with one: ${accept}`;
  return [
    ...(known.length === 0 ? [] : ['Known findings:', ...ofKnown]),
    ...(failures.length === 0 ? [] : [heading, ...ofFailures]),
  ];
}

const labelWidth = 4;

/** `a client gets a message twice`. With a base, `worse: a client gets a message twice`. */
export function entryTitle(
  { key, comparison }: Pick<FoundFailure, 'key' | 'comparison'>,
  { to }: Pick<Suite, 'to'>,
): string {
  const phrase = describeKeyUnder(to, key);
  return comparison === undefined ? phrase : `${resultInWords(comparison)}: ${phrase}`;
}

/** Empty without a base. */
export function sidesLines({ comparison, key }: FoundFailure): string[] {
  return comparison === undefined ? [] : [sidesText(comparison, key)];
}

/** A line for each key that the base has waived, under a heading. Empty if there is none. */
export function existingLines(results: ExplorationResults, colors: Colors): string[] {
  const namesScenarios = results.suites.filter(({ hasBase }) => hasBase).length > 1;
  const lines = existingEntriesOf(results).map((entry) => {
    const { suite, comparison } = entry;
    const scenario = namesScenarios ? ` of ${suite.name}` : '';
    const text = `  ${escapeLineBreaks(entryTitle(entry, suite))}, ${extentText(entry, suite)}${scenario}`;
    return comparison.result === 'existing' ? text : colors.warn(`${text}; ${sidesText(comparison, entry.key)}`);
  });
  return lines.length === 0 ? [] : ['Not attributed to this change:', ...lines];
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
    ...(found.needsOthers ? ['its test alone does not show it, so use the file'] : []),
  ];
  const isPartlyShrunk = counterexample?.isMinimal === false;
  const fileLine = isPartlyShrunk ? `to shrink further: ${commandLine({ command: 'shrink', file })}` : file;
  return [
    ...sidesLines(found),
    ...sentenceLines(found).map(escapeLineBreaks),
    ...linkLines(found),
    remarks.join('; '),
    ...(counterexample === undefined ? [] : neededLines(failureTitle(found.report), counterexample)),
    ...onlyAloneLines(found),
    ...(unwritten.has(name) ? [] : [fileLine]),
    ...furtherFileLines(found, options),
    ...screensLines(found, options).map((line) => `screens: ${line}`),
  ];
}

/** Without an explanation, the title says enough. */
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
    .map(({ name, causeKey, needs = [] }) => {
      const faults = needs === 'any' ? 'without a fault' : `under ${needs.join(' with ')}`;
      return `${causeKey ? 'a likely consequence' : faults}: ${pathInFolder(out, name)}`;
    });
}

function onlyAloneLines({ onlyAlone, suite, planned, seed }: FoundFailure): string[] {
  if (onlyAlone.length === 0) return [];
  const call = repeatCall(suite.file, { seed, planned: planned.slice(0, 1) }, { set: suite.sets });
  return [
    ...onlyAlone.map((key) => `alone, its test also shows: ${escapeLineBreaks(describeKeyUnder(suite.to, key))}`),
    `for the file: ${commandLine(call)}`,
  ];
}

/** `in 12 tests and 3 random runs, under crashes, power-loss` */
export function occurrenceText(found: FoundFailure): string {
  const { faults, number, letter } = found;
  if (letter !== '') return `a variant of ${entryLabel({ number })}, ${extentText(found, found.suite)}`;
  if (faults === null) return extentText(found, found.suite);
  const cause = faults === 'any' ? 'and needs no fault' : `under ${faults.join(', ')}`;
  return `${extentText(found, found.suite)}, ${cause}`;
}

function extentText({ tests, seeds }: Extent, { hasChaos }: Suite): string {
  const counts = [
    ...(tests.length === 0 ? [] : [`${pluralize(tests.length, 'test')} (${firstNames(tests)})`]),
    ...(seeds.length === 0 ? [] : [pluralize(seeds.length, hasChaos ? 'random run' : 'run')]),
  ];
  // The first run of a plan may be made again with other senders, and then decides no test.
  return `in ${counts.join(' and ') || 'the first run'}`;
}

const maxNames = 2;

function firstNames(names: readonly string[]): string {
  return [...names.slice(0, maxNames), ...(names.length > maxNames ? ['…'] : [])].join(', ');
}

function knownText(entry: KnownEntry, colors: Colors): string {
  const { tests, seeds, suite, isStale } = entry;
  if (isStale) return colors.warn(`warning: stale, it did not occur. If it is fixed, remove it from ${suite.file}`);
  const extent = tests.length + seeds.length === 0 ? 'not in this part of the search' : extentText(entry, suite);
  return `${extent}: ${entry.reason.replace(/\s+/g, ' ').trim()}`;
}

/** The list of findings with which the report of a search ends. */

import { escapeLineBreaks } from '../base/escape.ts';
import { describeKeyUnder } from '../checker/index.ts';
import { includesKey, isSameKey } from '../contract/finding-key.ts';
import { differenceOf, isOtherDifference } from '../explain/groups.ts';
import type { RunIdentity } from '../run/index.ts';
import type { Extent, FoundFailure, KnownEntry, SavedFailure } from '../search/entries.ts';
import { isVariationSeed } from '../search/failures/variations.ts';
import type { Suite } from '../search/results.ts';
import type { ExplorationSummary } from '../search/summary.ts';
import { type CommandCall, commandLine, pathInFolder, repeatCall, scenarioOptionsOf, shellQuoted } from './command.ts';
import { explanationLines, findingTitle } from './finding.ts';
import { type FindingRecord, findingRecordOf, usualFixLines } from './finding-record.ts';
import { type Colors, pluralize } from './format.ts';
import { section } from './sections.ts';
import { neededLines } from './violation.ts';

export interface FailureFiles {
  /** The folder of failure files. */
  readonly out: string;
  /** Names of failure files that could not be written. */
  readonly unwritten?: ReadonlySet<string> | undefined;
}

export interface EntryOptions extends FailureFiles {
  readonly colors: Colors;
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
function screensLines({ file: { name, recorded } }: FoundFailure, { out, unwritten, screens }: EntryOptions): string[] {
  if (!recorded.failure.hasPages || unwritten?.has(name)) return [];
  const picture = pathInFolder(out, screensFileOf(name));
  if (screens?.has(screensFileOf(name))) return [picture];
  return [commandLine({ command: 'replay', file: pathInFolder(out, name), options: { screens: picture } })];
}

export function entryLabel({ number }: Pick<FoundFailure, 'number'>): string {
  return `#${number}`;
}

/** The part of an entry that is known during the search. */
export type EntryDraft = Pick<FoundFailure, 'suite' | 'file' | 'furtherFiles'>;

export function entryRecordOf(entry: EntryDraft, { out, unwritten }: FailureFiles): FindingRecord {
  const { suite, file } = entry;
  const replay = { command: 'replay', file: pathInFolder(out, file.name) } as const;
  const command = commandLine(unwritten?.has(file.name) ? rerunCall(suite, file.recorded) : replay);
  return findingRecordOf(file.recorded.report, command);
}

/** A replay may pass although a variation of a regression fails. `keep` repeats that variation, and saves it. */
export function rerunCall(suite: Suite, run: RunIdentity): CommandCall {
  const { file, isRegression } = suite;
  if (!isRegression) return repeatCall(file, run, scenarioOptionsOf(suite));
  return { command: isVariationSeed(run.seed) ? 'keep' : 'replay', file };
}

/** The paths of those files that were written. */
export function pathsOf(files: readonly SavedFailure[], { out, unwritten }: FailureFiles): string[] {
  return files.filter(({ name }) => !unwritten?.has(name)).map(({ name }) => pathInFolder(out, name));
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
    const title = escapeLineBreaks(describeKeyUnder(entry.suite.to, entry.key)) + scenarioOf(entry.suite);
    return block(knownLabel(entry.number), colors.warn, [title, knownText(entry, colors)]);
  });
  const ofFailures = failures.flatMap((found) => {
    const record = entryRecordOf(found, options);
    const title = `${colors.strong(escapeLineBreaks(record.title))}, ${occurrenceText(found)}${scenarioOf(found.suite)}`;
    return block(entryLabel(found), colors.bad, [title, ...detailLines(found, record, known, options)]);
  });
  return [
    ...(known.length === 0 ? [] : ['Known findings:', ...ofKnown]),
    ...(failures.length === 0 ? [] : ['Findings, worst first:', ...ofFailures, ...nextStepLines(failures, options)]),
  ];
}

const labelWidth = 4;

function nextStepLines(failures: readonly FoundFailure[], options: EntryOptions): string[] {
  const saved = failures.map(({ file }) => file);
  if (pathsOf(saved, options).length === 0) return [];
  const unshrunk = saved.filter(({ recorded }) => !recorded.failure.counterexample?.isMinimal);
  const [file] = pathsOf(unshrunk, options);
  const recheck = `after a fix: ${commandLine({ command: 'replay', file: options.out })}`;
  const accept = `to accept an entry: ${commandLine({ command: 'accept', file: 'ALL-ITS-FILES' })} --reason TEXT`;
  const lines = [
    recheck,
    ...(file === undefined ? [] : [`for a smaller run: ${commandLine({ command: 'shrink', file })}`]),
    accept,
  ];
  return section('next', lines, options.colors.strong);
}

/** Lists the exits of programs that do not fail the search. */
export function allowedExitLines({ allowedExits }: ExplorationSummary, options: EntryOptions): string[] {
  const lines = allowedExits.flatMap((exit) => {
    const { finding, command = [] } = entryRecordOf(exit, options);
    return [finding.description, explanationLines(finding), command].flat();
  });
  return section('allowed', lines, options.colors.warn);
}

/** The list is an index: each entry has already been printed with its timeline. */
function detailLines(
  found: FoundFailure,
  record: FindingRecord,
  known: readonly KnownEntry[],
  options: EntryOptions,
): string[] {
  const { finding } = record;
  const keysOfFiles = found.furtherFiles.map(({ recorded }) => recorded.purpose.key);
  const alsoViolated = record.alsoViolated.filter(({ key }) => includesKey(keysOfFiles, key));
  const { counterexample, found: unshrunk } = found.file.recorded.failure;
  const before = unshrunk?.violation.explanation;
  const hasChanged = before !== undefined && isOtherDifference(before.difference, differenceOf(finding));
  const namesakes = known.filter((each) => each.suite === found.suite && isSameKey(each.key, found.key));
  const lines = [
    [finding.description, finding.explanation?.text ?? []].flat().join('; '),
    hasChanged ? `before shrinking (replay --found): ${before.text}` : '',
    alsoViolated.length === 0 ? '' : `and: ${alsoViolated.map(({ title }) => title).join('; ')}`,
    ...(counterexample?.isMinimal ? neededLines(findingTitle(finding), counterexample) : []),
    ...usualFixLines(record),
    ...namesakes.map(({ number }) => `${knownLabel(number)} accepts it only under other faults`),
    pathsOf([found.file, ...found.furtherFiles], options)
      .map(shellQuoted)
      .join(' '),
    ...screensLines(found, options).map((line) => `screens: ${line}`),
  ];
  return lines.filter(Boolean).map(escapeLineBreaks);
}

/** Says where a finding occurred, such as `in 12 tests and 3 random runs, under crashes, power-loss`. */
export function occurrenceText(found: FoundFailure): string {
  const cause = found.faults === 'any' ? 'and needs no fault' : `under ${found.faults.join(', ')}`;
  return `${extentText(found)}, ${cause}`;
}

function extentText({ tests, seeds }: Extent): string {
  const counts = [
    ...(tests.length === 0 ? [] : [`${pluralize(tests.length, 'test')} (${firstNames(tests)})`]),
    ...(seeds.length === 0 ? [] : [pluralize(seeds.length, tests.length > 0 ? 'random run' : 'run')]),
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
  const extent = tests.length + seeds.length === 0 ? 'not in this part of the search' : extentText(entry);
  return `${extent}: ${entry.reason.replace(/\s+/g, ' ').trim()}`;
}

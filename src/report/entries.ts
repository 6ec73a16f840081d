/** The list of entries with which the report of a search ends. */

import { escapeLineBreaks } from '../base/escape.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { differenceOf, isOtherDifference } from '../explain/groups.ts';
import { failsSearch } from '../judge/gate.ts';
import { nameOfEntry } from '../judge/index.ts';
import type { RunIdentity } from '../run/index.ts';
import type { Extent } from '../search/entries.ts';
import { isVariationSeed } from '../search/failures/variations.ts';
import type { ScenarioReport, Suite } from '../search/report.ts';
import {
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  joinedByCause,
  type KnownLine,
} from '../search/verdicts.ts';
import { type CommandCall, commandLine, pathInFolder, repeatCall, scenarioOptionsOf, shellQuoted } from './command.ts';
import { explanationLines } from './finding.ts';
import { type FindingRecord, findingRecordOf, usualFixLines } from './finding-record.ts';
import { type Colors, formatCount, pluralize } from './format.ts';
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

/** Entries with one key and one cause. A report shows the first, and names the others. */
export interface NumberedEntries {
  /** Such as `#1`. */
  readonly label: string;
  readonly entries: readonly [JudgedEntry, ...JudgedEntry[]];
}

export function entriesOf({ scenarios }: JudgedReport): readonly JudgedEntry[] {
  return scenarios.flatMap(({ entries }) => entries);
}

/** Whether the entry keeps its search from passing. */
export function isOpen(entry: JudgedEntry): boolean {
  return failsSearch(entry) || entry.status === 'undecided';
}

export function numberedEntriesOf(report: JudgedReport): readonly NumberedEntries[] {
  return joinedByCause(entriesOf(report).filter(isOpen)).map((entries, index) => ({ label: `#${index + 1}`, entries }));
}

/** Leaves out the scenarios that have nothing to show, such as those of another shard, or those that only have an error. */
export function shownScenarios({ scenarios }: JudgedReport): readonly JudgedScenario[] {
  return scenarios.filter(
    ({ counters, isAborted, verdict }) => verdict === 'failed' || (counters.runs > 0 && !isAborted),
  );
}

/** The path of the entry's failure file, if one was written. */
export function pathOf({ file }: JudgedEntry, { out, unwritten }: FailureFiles): string | undefined {
  return file === null || unwritten?.has(file) ? undefined : pathInFolder(out, file);
}

/** Returns the name of the screenshot SVG that is stored next to a failure file. */
export function screensFileOf(failureFile: string): string {
  return failureFile.replace(/(\.json)?$/, '.svg');
}

export function entryRecordOf(entry: JudgedEntry, files: FailureFiles): FindingRecord {
  return findingRecordOf(entry.report, commandOf(entry, files));
}

export function commandOf(entry: JudgedEntry, files: FailureFiles): string {
  const file = pathOf(entry, files);
  return commandLine(file === undefined ? rerunCall(entry.suite, entry.run) : { command: 'replay', file });
}

/** A replay may pass although a variation of a regression fails. `keep` repeats that variation, and saves it. */
export function rerunCall(suite: Suite, run: RunIdentity): CommandCall {
  const { file, isRegression } = suite;
  if (!isRegression) return repeatCall(file, run, scenarioOptionsOf(suite));
  return { command: isVariationSeed(run.seed) ? 'keep' : 'replay', file };
}

/** Such as `lost after power-loss`, or `new: lost after power-loss`. */
export function entryTitle({ status, name }: JudgedEntry): string {
  return escapeLineBreaks(status === 'failed' ? name : `${status}: ${name}`);
}

/** One line for each scenario that claims less than in the base revision. */
export function weakerClaimLines(scenarios: readonly ScenarioReport[]): string[] {
  const compared = scenarios.flatMap(({ suite, base }) => (base ? { suite, base } : []));
  return compared.flatMap(({ suite, base: { weakerClaims } }) => {
    const scenario = compared.length > 1 ? ` (${suite.name})` : '';
    return weakerClaims.length === 0 ? [] : `this change weakens ${weakerClaims.join('; and ')}${scenario}`;
  });
}

/** Lists the entries that do not fail the search, and the stale lines of `known`. */
export function waivedEntryLines(report: JudgedReport, options: EntryOptions): string[] {
  const { warn } = options.colors;
  const withStatus = (wanted: JudgedEntry['status']) => entriesOf(report).filter(({ status }) => status === wanted);
  const exits = joinedByCause(withStatus('allowed')).flatMap(([exit]) => {
    const { finding } = exit.report;
    return [finding.description, ...explanationLines(finding), commandOf(exit, options)];
  });
  const known = shownScenarios(report)
    .filter(({ suite }) => !suite.isRegression)
    .flatMap(({ known, suite }) => known.flatMap(knownLines).map((line) => line + scenarioSuffix(suite, report)));
  const old = withStatus('old').map(
    (entry) => `${entry.name}: ${comparisonText(entry)}${scenarioSuffix(entry.suite, report)}`,
  );
  return [...section('allowed', exits, warn), ...section('known', known, warn), ...section('old', old, warn)];
}

function knownLines(line: KnownLine): string[] {
  if (line.isStale) return [`${nameOfEntry(line)} did not occur; if the bug is fixed, remove this stale line`];
  if (line.checks.length === 0) return [];
  return [`${nameOfEntry(line)}, ${extentText(line)}: ${line.reason.replace(/\s+/g, ' ').trim()}`];
}

function scenarioSuffix({ name }: Suite, report: JudgedReport): string {
  return shownScenarios(report).length > 1 ? `   (${name})` : '';
}

const labelWidth = 4;

/** The list is an index: each entry has already been printed with its timeline. */
export function entryLines(report: JudgedReport, options: EntryOptions): string[] {
  const { colors } = options;
  const numbered = numberedEntriesOf(report);
  if (numbered.length === 0) return [];
  const lines = numbered.flatMap(({ label, entries: [entry, ...others] }) => {
    const title = `${colors.strong(entryTitle(entry))}, ${extentText(entry)}${scenarioSuffix(entry.suite, report)}`;
    const details = [...detailLines(entry, options), ...others.map((other) => alsoLine(other, options))];
    return [
      `  ${colors.bad(`${label} `.padEnd(labelWidth))}${title}`,
      ...details.map((line) => `  ${' '.repeat(labelWidth)}${escapeLineBreaks(line)}`),
    ];
  });
  return ['Findings, worst first:', ...lines, ...nextStepLines(numbered, options)];
}

function detailLines(entry: JudgedEntry, options: EntryOptions): string[] {
  const record = entryRecordOf(entry, options);
  const { finding } = record;
  const { counterexample, found: unshrunk } = entry.failure;
  const before = unshrunk?.violation.explanation;
  const hasChanged = before !== undefined && isOtherDifference(before.difference, differenceOf(finding));
  const hasNamesake =
    entry.status === 'failed' && entry.file !== null && entry.suite.known.some(({ key }) => isSameKey(key, entry.key));
  return [
    comparisonText(entry),
    [finding.description, finding.explanation?.text ?? []].flat().join('; '),
    hasChanged ? `before shrinking (replay --found): ${before.text}` : '',
    ...(counterexample?.isMinimal ? neededLines(finding, counterexample) : []),
    ...usualFixLines(record),
    hasNamesake ? '`known` accepts it only after other faults' : '',
    locationOf(entry, options),
    ...screensLines(entry, options).map((line) => `screens: ${line}`),
  ].filter(Boolean);
}

export function alsoLine(entry: JudgedEntry, files: FailureFiles): string {
  return `also ${entry.name}: ${locationOf(entry, files)}`;
}

/** The entry's file, or else the command that repeats it. */
export function locationOf(entry: JudgedEntry, files: FailureFiles): string {
  const file = pathOf(entry, files);
  return file === undefined ? commandOf(entry, files) : shellQuoted(file);
}

/** Returns the path of a failure's screenshots, or else the command that creates them. */
function screensLines(entry: JudgedEntry, options: EntryOptions): string[] {
  const file = pathOf(entry, options);
  if (!entry.failure.hasPages || entry.file === null || file === undefined) return [];
  const picture = screensFileOf(file);
  if (options.screens?.has(screensFileOf(entry.file))) return [picture];
  return [commandLine({ command: 'replay', file, options: { screens: picture } })];
}

function nextStepLines(numbered: readonly NumberedEntries[], options: EntryOptions): string[] {
  const shown = numbered.map(({ entries: [first] }) => first);
  const firstFile = (entries: readonly JudgedEntry[]) =>
    entries.flatMap((entry) => pathOf(entry, options) ?? []).slice(0, 1);
  if (firstFile(shown).length === 0) return [];
  // Neither command helps with a worse entry: `known` does not waive it, and a smaller run may show only the old bug.
  const others = shown.filter(({ status }) => status !== 'worse');
  const unshrunk = others.filter(({ failure }) => !failure.counterexample?.isMinimal);
  const lines = [
    `after a fix: ${commandLine({ command: 'replay', file: options.out })}`,
    ...firstFile(unshrunk).map((file) => `for a smaller run: ${commandLine({ command: 'shrink', file })}`),
    ...firstFile(others).map((file) => `to accept an entry: ${commandLine({ command: 'accept', file })} --reason TEXT`),
  ];
  return section('next', lines, options.colors.strong);
}

const trialTexts = {
  shown: 'the base shows it too, with this case or a variation of it',
  'not-shown': 'the base shows it neither in its search, nor with this case and its variations',
  'cannot-run': 'the base does not show it in its search, and cannot run this case',
  unfinished: 'the base has not finished trying this case',
};

/** Says how the entry compares with the base revision. Empty without a base. */
export function comparisonText({ damage, trial }: JudgedEntry): string {
  if (damage) return `affects ${pluralize(damage.change, 'message')}, and ${formatCount(damage.base)} in the base`;
  return trial ? [trialTexts[trial.outcome], trial.reason ?? []].flat().join(': ') : '';
}

/** Says where an entry has occurred, such as `in 12 tests (a, b, …) and 1 seed (7)`. */
export function extentText({ tests, seeds }: Extent): string {
  const names = tests.map(({ name }) => name);
  return `in ${[...countedNames(names, 'test'), ...countedNames(seeds, 'seed')].join(' and ')}`;
}

const maxNames = 2;

function countedNames(names: readonly string[], noun: string): string[] {
  const shown = [...names.slice(0, maxNames), ...(names.length > maxNames ? ['…'] : [])];
  return names.length === 0 ? [] : [`${pluralize(names.length, noun)} (${shown.join(', ')})`];
}

/** Describes the entries of a search: a block for each open one, and a fact for those that are waived. */

import { lastOf } from '../base/lists.ts';
import { shellQuoted } from '../base/shell.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { covers, describeFaults } from '../judge/entry.ts';
import { failsSearch, type LongerRuns, type Trial } from '../judge/gate.ts';
import { type Finding, nameOfEntry } from '../judge/index.ts';
import { knownScopeOf } from '../judge/known.ts';
import type { RunIdentity } from '../run/index.ts';
import type { KnownScope, Served } from '../scenario/known.ts';
import type { Extent } from '../search/entries.ts';
import { isVariationSeed } from '../search/failures/variations.ts';
import type { ScenarioReport, Suite } from '../search/report.ts';
import {
  type JudgedEntry,
  type JudgedReport,
  type JudgedScenario,
  joinedByPlace,
  type KnownLine,
} from '../search/verdicts.ts';
import type { CommandCall } from './arguments.ts';
import { blockOf } from './block.ts';
import { shrunkSizesText, sizeFacts } from './bounds.ts';
import { commandLine, pathInFolder, repeatCall, replayLine, scenarioOptionsOf } from './command.ts';
import { formatCount, pluralize } from './format.ts';
import { type Fact, type FindingBlock, fact } from './summary.ts';

export interface FailureFiles {
  /** The folder of failure files. */
  readonly out: string;
  /** Names of failure files that could not be written. */
  readonly unwritten?: ReadonlySet<string> | undefined;
}

export interface EntryOptions extends FailureFiles {
  readonly isVerbose?: boolean | undefined;
  /** The names of the screenshot files that were written. */
  readonly screens?: Pick<ReadonlySet<string>, 'has'> | undefined;
}

/** Entries with one key, whose messages stop between the same two programs. A report shows the first, and names the others. */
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
  return joinedByPlace(entriesOf(report).filter(isOpen)).map((entries, index) => ({ label: `#${index + 1}`, entries }));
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

export function commandOf(entry: JudgedEntry, files: FailureFiles): string {
  const file = pathOf(entry, files);
  return file === undefined ? commandLine(rerunCall(entry.suite, entry.run)) : replayLine(file, entry.failure);
}

/** A replay may pass although a variation of a regression fails. `keep` repeats that variation, and saves it. */
export function rerunCall(suite: Suite, run: RunIdentity): CommandCall {
  const { file, isRegression } = suite;
  if (!isRegression) return repeatCall(file, run, scenarioOptionsOf(suite));
  return { command: isVariationSeed(run.seed) ? 'keep' : 'replay', file };
}

/** Such as `lost after power-loss`, or `new: lost after power-loss`. */
export function entryTitle({ status, name }: JudgedEntry): string {
  return status === 'failed' ? name : `${status}: ${name}`;
}

/** One line for each scenario that claims less than in the base revision. */
export function weakerClaimLines(scenarios: readonly ScenarioReport[]): string[] {
  const compared = scenarios.flatMap(({ suite, base }) => (base ? { suite, base } : []));
  return compared.flatMap(({ suite, base: { weakerClaims } }) => {
    const scenario = compared.length > 1 ? ` (${suite.name})` : '';
    return weakerClaims.length === 0 ? [] : `this change weakens ${weakerClaims.join('; and ')}${scenario}`;
  });
}

/** The entries that do not fail the search, and the stale lines of `known`. */
export function waivedFacts({ suite, entries, known }: JudgedScenario, files: FailureFiles): Fact[] {
  const withStatus = (wanted: JudgedEntry['status']) => entries.filter(({ status }) => status === wanted);
  const exits = joinedByPlace(withStatus('allowed')).map(([exit]) => exit);
  const old = withStatus('old').map((entry) => `${entry.name}: ${comparisonLines(entry).join('; ')}`);
  return [
    ...fact('Known', suite.isRegression ? [] : known.flatMap(knownLines), 'warning'),
    ...fact('Old', old, 'warning'),
    ...fact(
      'Allowed',
      exits.flatMap(({ report }) => exitLines(report.finding)),
      'warning',
    ),
    ...fact(
      'Replay',
      exits.map((exit) => commandOf(exit, files)),
      'command',
    ),
    ...alsoFact(
      entries.filter((entry) => !isOpen(entry)).flatMap(({ also }) => also),
      ({ name }) => name,
      files,
    ),
  ];
}

function exitLines({ description, where, notes = [] }: Finding): string[] {
  return [where === undefined ? description : `${description} (${where})`, ...notes];
}

const servedTexts: Readonly<Record<Served, string>> = {
  some: 'some clients served',
  senders: 'only senders served',
  none: 'no client served',
};

/** Such as ` at db, server with no client served`. */
function scopeText({ at, served }: KnownScope): string {
  return `${at ? ` at ${at.join(', ')}` : ''}${served ? ` with ${servedTexts[served]}` : ''}`;
}

/** Says why an entry fails although `known` has a line with its key. */
function namesakeLines(entry: JudgedEntry): string[] {
  const namesakes = entry.suite.known.filter(({ key }) => isSameKey(key, entry.key));
  const narrower = namesakes.filter((line) => covers(line, entry));
  if (narrower.length === 0) return namesakes.length > 0 ? ['`known` accepts it only after other faults'] : [];
  const found = `${entry.name}${scopeText(knownScopeOf([entry]))}`;
  return [`this is ${found}, but \`known\` accepts it only${narrower.map(scopeText).join(', or')}`];
}

function knownLines(line: KnownLine): string[] {
  const name = `${nameOfEntry(line)}${scopeText(line)}`;
  if (line.isStale) return [`${name} did not occur; if the bug is fixed, remove this stale line`];
  if (line.checks.length === 0) return [];
  return [`${name}, ${extentText(line)}: ${line.reason.replace(/\s+/g, ' ').trim()}`];
}

const statusLabels: Partial<Record<JudgedEntry['status'], string>> = { new: 'New', worse: 'Worse', undecided: 'Open' };

/** Shows the first entry, and names the others. */
export function entryBlock([entry, ...others]: NumberedEntries['entries'], options: EntryOptions): FindingBlock {
  const { status } = entry;
  const file = pathOf(entry, options);
  const accept =
    status === 'new' && file !== undefined
      ? [`${commandLine({ command: 'accept', file, options: { set: entry.failure.set } })} --reason TEXT`]
      : [];
  return blockOf(entry.report, [
    ...sizeFacts(entry.failure),
    ...fact(statusLabels[status] ?? 'Base', comparisonLines(entry), 'warning'),
    ...fact('Note', status === 'failed' && file !== undefined ? namesakeLines(entry) : []),
    ...fact('Occurs', options.isVerbose ? [extentText(entry)] : []),
    ...fact('Cut off', file === undefined ? [] : cutOffShrinkingLines(entry), 'warning'),
    ...fact('Replay', [commandOf(entry, options)], 'command'),
    ...fact('Screens', screensLines(entry, options), 'command'),
    ...fact('Accept', accept, 'command'),
    ...alsoFact(
      [...others, ...[entry, ...others].flatMap(({ also }) => also)],
      ({ faults }) => describeFaults(faults),
      options,
    ),
  ]);
}

function cutOffShrinkingLines({ cutOffShrinking, failure: { counterexample } }: JudgedEntry): string[] {
  if (cutOffShrinking === undefined) return [];
  const { runs } = cutOffShrinking;
  const effort = runs === 0 ? 'before its first run' : `after ${pluralize(runs, 'run')}`;
  const gain = counterexample === undefined ? '' : `, ${shrunkSizesText(counterexample)}`;
  return [`shrinking, ${effort}${gain}; replay --shrink continues it`];
}

function alsoFact(entries: readonly JudgedEntry[], labelOf: (entry: JudgedEntry) => string, files: FailureFiles) {
  const lines = entries.map((entry) => `${labelOf(entry)}: ${locationOf(entry, files)}`);
  return fact('Also', lines, 'command');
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
  return [commandLine({ command: 'replay', file, options: { set: entry.failure.set, screens: picture } })];
}

/** Says how the entry compares with the base revision. Empty without a base. */
function comparisonLines({ damage, trial, longerRuns }: JudgedEntry): string[] {
  const ofDamage =
    damage && `affects ${pluralize(damage.change, 'message')}, and ${formatCount(damage.base)} in the base`;
  return [ofDamage ?? [], trial ? trialText(trial) : [], longerRuns ? longerRunsText(longerRuns) : []].flat();
}

function longerRunsText(longerRuns: LongerRuns): string {
  if (longerRuns.outcome !== 'measured') {
    const problem = longerRuns.outcome === 'cannot-run' ? 'do not fit the base' : 'have not finished';
    return `the longer runs ${problem}: ${longerRuns.reason}`;
  }
  // The last round decides, because the first one that is not far worse ends the comparison.
  const { change, base } = lastOf(longerRuns.rounds);
  const ofBase = base === null ? '' : `, and ${formatCount(base)} in the base`;
  return `in longer runs, it affects ${pluralize(change, 'message')}${ofBase}`;
}

function trialText(trial: Trial): string {
  if (trial.outcome === 'counted') {
    const { variations, base, change } = trial;
    const all = pluralize(variations, 'variation');
    if (change === null) return `the base shows it neither in its search, nor in ${all} of this case`;
    return `fails ${formatCount(change)} of ${all}, and ${formatCount(base)} in the base`;
  }
  return trial.outcome === 'cannot-run'
    ? `the base does not show it in its search, and cannot run this case: ${trial.reason}`
    : `the comparison with the base has not finished: ${trial.reason}`;
}

/** Says where an entry has occurred, such as `in 12 tests (a, b, …) and 1 seed (7)`. */
function extentText({ tests, seeds }: Extent): string {
  const names = tests.map(({ name }) => name);
  return `in ${[...countedNames(names, 'test'), ...countedNames(seeds, 'seed')].join(' and ')}`;
}

const maxNames = 2;

function countedNames(names: readonly string[], noun: string): string[] {
  const shown = [...names.slice(0, maxNames), ...(names.length > maxNames ? ['…'] : [])];
  return names.length === 0 ? [] : [`${pluralize(names.length, noun)} (${shown.join(', ')})`];
}

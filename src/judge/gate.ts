/**
 * The gate for pull requests: the difference between the report of a change and the report of its base revision.
 *
 * 1. An entry is old if the base's report covers it.
 * 2. It is worse, even if it is known, if it affects far more messages than in the base: in the search, or in each
 *    round of longer runs.
 * 3. Both sides try any other entry, with the same variations. It is old if the base fails at least one of them, and at
 *    least a third as many as the change. Otherwise it is new.
 * 4. A known entry is never new. It is worse if the base's scenario knows it too, and the change fails at least half of
 *    the variations, and three times as many as the base.
 */

import { defined } from '../base/assert.ts';
import { itemAt } from '../base/lists.ts';
import { optionTexts } from '../base/option-texts.ts';
import type { FindingKey } from '../contract/finding-key.ts';
import type { FaultSet, KnownFinding, KnownScope } from '../scenario/known.ts';
import { covers, excludes, nameOfEntry } from './entry.ts';
import { accepts } from './known.ts';
import { type Finding, type Judgement, merge, type OpenQuestion, type ScopeFacts } from './verdict.ts';

/** `allowed` marks the exit of a program that its scenario allows. */
export const entryWaivers = ['known', 'expected', 'allowed'] as const;

export interface WaivableEntry extends ScopeFacts {
  readonly key: FindingKey;
  readonly faults: FaultSet;
  readonly waiver: (typeof entryWaivers)[number] | null;
}

/** Counts the findings of a search that have this key and exactly these fault classes. */
export interface FindingCount extends WaivableEntry {
  /** The scope of the line of `known` that has accepted the findings. Each scope has its own count. */
  readonly scope?: KnownScope | undefined;
  checks: readonly string[];
  /** The checks that failed in each planned test. */
  tests: Readonly<Record<string, readonly string[]>>;
  /** The affected messages in each test of the plan. A finding without messages counts as one. */
  messagesByTest: Readonly<Record<string, number>>;
  /** The same for each other run. */
  readonly messagesBySeed: Record<string, number>;
}

/** The findings of one side, and the jobs that it has finished. */
export interface SearchedFindings {
  readonly findingCounts: readonly FindingCount[];
  readonly finishedTests: readonly string[];
  /** The search has started the seeds below this one. Null if both sides were given a list of seeds. */
  readonly nextSeed: number | null;
  readonly unfinishedSeeds: readonly string[];
}

export interface BaseFindings extends SearchedFindings {
  /** The lines of `known` in the base's scenario. */
  readonly known: readonly KnownFinding[];
}

/** The result of running the failure of an entry, and variations of it, on both sides. */
export type Trial = TrialCounts | NoCount;

interface TrialCounts {
  readonly outcome: 'counted';
  readonly variations: number;
  /** The number of variations that fail on the base. */
  readonly base: number;
  /** The same for the change. Null if the base's number has decided. */
  readonly change: number | null;
}

export interface NoCount {
  /** `cannot-run`: the case does not fit the base's system. */
  readonly outcome: 'cannot-run' | 'unfinished';
  readonly reason: string;
}

/** The result of running a longer case of an entry on both sides, in rounds of a few timings. */
export type LongerRuns = { readonly outcome: 'measured'; readonly rounds: readonly Round[] } | NoCount;

/** The affected messages in one round. `base` is null if the change has too few to be worse than any base. */
export interface Round {
  readonly change: number;
  readonly base: number | null;
}

/** The messages that an entry affects in one longer run. */
export interface RunDamage {
  readonly messages: number;
  /** Whether the run ended at a limit, or because the system stopped working. */
  readonly isCutShort: boolean;
}

interface TriedEntry extends WaivableEntry {
  readonly trial?: Trial | undefined;
  readonly longerRuns?: LongerRuns | undefined;
}

/** `failed` is the status of an entry without a waiver, if there is no base. */
export const entryStatuses = ['failed', 'new', 'worse', 'undecided', 'old', ...entryWaivers] as const;

export type EntryStatus = (typeof entryStatuses)[number];

/** The number of affected messages, in the jobs that both sides have finished. */
export interface Damage {
  readonly change: number;
  readonly base: number;
}

/** In experiments, a harmless change raised an entry from 2 messages to 16, and a harmful one from 82 to 526. */
const worseFactor = 3;
const worseMargin = 20;

/**
 * Both sides may have a race that affects many messages at once. By chance alone, the change is then far worse in up to
 * a quarter of the rounds, but in five rounds in a row only once in a thousand times.
 */
const roundsToBeWorse = 5;

interface Comparison {
  readonly status: EntryStatus;
  /** Set if the base's report covers the entry, or if the entry is worse. */
  readonly damage?: Damage;
  /** A shard knows only its part of the base's report, so it may have made runs that decide nothing. These hide them. */
  readonly trial?: undefined;
  readonly longerRuns?: undefined;
}

export function judgeEntry(entry: TriedEntry, change: SearchedFindings, base: SearchedFindings | null): Comparison {
  const { waiver } = entry;
  if (base === null || waiver === 'expected' || waiver === 'allowed') return { status: waiver ?? 'failed' };
  const entriesOfBase = base.findingCounts.filter((old) => coversInBase(old, entry));
  const damage = {
    change: messagesOf([entry], change, base),
    base: messagesOf(entriesOfBase, base, change),
  };
  if (entriesOfBase.length === 0) {
    const status = waiver === 'known' ? statusOfKnown(entry) : statusOfUnwaived(entry);
    return { status, ...(status === 'worse' && { damage }), longerRuns: undefined };
  }
  if (isFarMore(damage)) return { status: 'worse', damage, trial: undefined, longerRuns: undefined };
  return { status: statusOfCovered(entry), damage, trial: undefined };
}

function isFarMore({ change, base }: Round): boolean {
  return base !== null && change >= worseFactor * base && change >= base + worseMargin;
}

function statusOfCovered({ waiver, longerRuns }: TriedEntry): EntryStatus {
  if (longerRuns?.outcome === 'unfinished') return 'undecided';
  const rounds = longerRuns?.outcome === 'measured' ? longerRuns.rounds : [];
  return rounds.length === roundsToBeWorse && rounds.every(isFarMore) ? 'worse' : (waiver ?? 'old');
}

/** A shard cannot know what the whole search will decide, so it makes the longer runs for each entry. */
export function needsLongerRuns(
  entry: WaivableEntry,
  change: SearchedFindings,
  base: SearchedFindings | null,
  isShard: boolean,
): boolean {
  if (base === null || entry.waiver === 'expected' || entry.waiver === 'allowed') return false;
  return isShard || (isCovered(entry, base) && judgeEntry(entry, change, base).status !== 'worse');
}

export function needsAnotherRound(rounds: readonly Round[]): boolean {
  return rounds.length < roundsToBeWorse && rounds.every(isFarMore);
}

export function needsBaseRuns(ofChange: readonly RunDamage[]): boolean {
  return messagesIn(ofChange) >= worseMargin;
}

/**
 * Leaves out a timing in which only the base's run was cut short. Otherwise a change that merely keeps the system
 * running would be blamed for the damage that the base never got to.
 */
export function roundOf(change: readonly RunDamage[], base?: readonly RunDamage[]): Round {
  if (base === undefined) return { change: messagesIn(change), base: null };
  const isComparable = (_: RunDamage, nth: number) => itemAt(change, nth).isCutShort || !itemAt(base, nth).isCutShort;
  return { change: messagesIn(change.filter(isComparable)), base: messagesIn(base.filter(isComparable)) };
}

function messagesIn(runs: readonly RunDamage[]): number {
  return runs.reduce((total, { messages }) => total + messages, 0);
}

function statusOfUnwaived({ trial }: TriedEntry): EntryStatus {
  if (trial === undefined || trial.outcome === 'unfinished') return 'undecided';
  if (trial.outcome !== 'counted' || trial.base === 0) return 'new';
  return worseFactor * trial.base >= changeCountOf(trial) ? 'old' : 'new';
}

function statusOfKnown({ trial }: TriedEntry): EntryStatus {
  if (trial?.outcome === 'unfinished') return 'undecided';
  if (trial?.outcome !== 'counted') return 'known';
  const change = changeCountOf(trial);
  return 2 * change >= trial.variations && change >= worseFactor * trial.base ? 'worse' : 'known';
}

function changeCountOf({ change }: TrialCounts): number {
  return defined(change ?? undefined, "the change's count of a trial that needs it");
}

function isCovered(entry: WaivableEntry, base: SearchedFindings): boolean {
  return base.findingCounts.some((old) => coversInBase(old, entry));
}

/** A finding that the base accepts only within a scope says nothing about an entry outside that scope. */
function coversInBase(old: FindingCount, entry: WaivableEntry): boolean {
  return covers(old, entry) && !excludes(old.scope, entry);
}

/** A change that adds a line to `known` accepts the entry as it is, so that entry needs no trial. */
export function needsTrial(entry: WaivableEntry, base: BaseFindings | null): boolean {
  if (base === null || isCovered(entry, base)) return false;
  return entry.waiver === null || (entry.waiver === 'known' && base.known.some((line) => accepts(line, entry)));
}

/** An entry without a waiver is new if the base fails no variation, however many the change fails. */
export function needsChangeCount({ waiver }: WaivableEntry, failedOnBase: number): boolean {
  return waiver !== null || failedOnBase > 0;
}

/** Whether an entry may fail the search, whatever its damage turns out to be. */
export function isUncovered(entry: TriedEntry, base: SearchedFindings | null): boolean {
  if (base === null) return entry.waiver === null;
  if (isCovered(entry, base)) return false;
  return entry.waiver === null ? statusOfUnwaived(entry) !== 'old' : statusOfKnown(entry) === 'worse';
}

export function failsSearch({ status }: { readonly status: EntryStatus }): boolean {
  return status === 'failed' || status === 'new' || status === 'worse';
}

interface EntryWithStatus extends TriedEntry {
  readonly status: EntryStatus;
  readonly report: { readonly finding: Finding };
}

/** The verdict of a scenario or a test, as far as its entries decide it. Each entry contributes one finding. */
export function judgeEntries(entries: readonly EntryWithStatus[]): Judgement {
  const findings = entries
    .filter(({ status }) => status !== 'allowed')
    .map((entry): Finding => {
      const { finding } = entry.report;
      return { ...finding, waiver: failsSearch(entry) ? null : (finding.waiver ?? { by: 'base' }) };
    });
  return merge({ findings, questions: entries.filter(({ status }) => status === 'undecided').map(notCompared) });
}

function notCompared({ key, faults, waiver, trial, longerRuns }: TriedEntry): OpenQuestion {
  const runs = trial ?? longerRuns;
  const why = runs?.outcome === 'unfinished' ? `: ${runs.reason}` : '';
  const mayAccept = waiver === null && longerRuns === undefined;
  return {
    kind: 'base',
    reason: `the comparison of "${nameOfEntry({ key, faults })}" with the base has not finished${why}`,
    remedy: `${optionTexts.moreTimeForBase.command} ${mayAccept ? 'or accept ' : ''}the finding`,
  };
}

/** Adds up the messages that these entries affect on one side. */
function messagesOf(entries: readonly WaivableEntry[], side: SearchedFindings, other: SearchedFindings): number {
  const both = [side, other];
  const isCommonTest = (test: string) => both.every(({ finishedTests }) => finishedTests.includes(test));
  const isCommonSeed = (seed: string) => both.every((each) => hasFinishedSeed(each, seed));
  return side.findingCounts
    .filter((count) => entries.some((entry) => covers(entry, count)))
    .flatMap(({ messagesByTest, messagesBySeed }) => [
      ...Object.entries(messagesByTest).filter(([test]) => isCommonTest(test)),
      ...Object.entries(messagesBySeed).filter(([seed]) => isCommonSeed(seed)),
    ])
    .reduce((total, [, messages]) => total + messages, 0);
}

/** The seed of a large world is no number, so it never counts: the two sides may have climbed to different sizes. */
function hasFinishedSeed({ nextSeed, unfinishedSeeds }: SearchedFindings, seed: string): boolean {
  const hasStarted = nextSeed === null || Number(seed) < nextSeed;
  return hasStarted && !unfinishedSeeds.includes(seed);
}

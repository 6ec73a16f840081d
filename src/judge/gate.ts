/**
 * The gate for pull requests: the difference between the report of a change and the report of its base revision.
 *
 * 1. An entry is old if the base's report covers it.
 * 2. It is worse, even if it is known, if it affects far more messages than in the base.
 * 3. The base tries the failure of any other entry. The entry is old if that shows it, and otherwise new.
 */

import type { FindingKey } from '../contract/finding-key.ts';
import type { FaultSet } from '../scenario/known.ts';
import { covers, nameOfEntry } from './entry.ts';
import { type Finding, type Judgement, merge, type OpenQuestion } from './verdict.ts';

/** `allowed` marks the exit of a program that its scenario allows. */
export const entryWaivers = ['known', 'expected', 'allowed'] as const;

export interface WaivableEntry {
  readonly key: FindingKey;
  readonly faults: FaultSet;
  readonly waiver: (typeof entryWaivers)[number] | null;
}

/** Counts the findings of a search that have this key and exactly these fault classes. */
export interface FindingCount extends WaivableEntry {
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

export const trialOutcomes = ['shown', 'not-shown', 'cannot-run', 'unfinished'] as const;

/** The result of running the failure of an entry, and variations of it, on the base revision. */
export interface Trial {
  readonly outcome: (typeof trialOutcomes)[number];
  readonly reason?: string | undefined;
}

interface TriedEntry extends WaivableEntry {
  readonly trial?: Trial | undefined;
}

/** `failed` is the status of an entry without a waiver, if there is no base. */
export const entryStatuses = ['failed', 'new', 'worse', 'undecided', 'old', ...entryWaivers] as const;

export type EntryStatus = (typeof entryStatuses)[number];

const statusAfterTrial = { shown: 'old', 'not-shown': 'new', 'cannot-run': 'new', unfinished: 'undecided' } as const;

/** The number of affected messages, in the jobs that both sides have finished. */
export interface Damage {
  readonly change: number;
  readonly base: number;
}

/** In trials, a harmless change raised an entry from 2 messages to 16, and a harmful one from 82 to 526. */
const worseFactor = 3;
const worseMargin = 20;

/** `damage` is set if the base's report covers the entry. */
export function judgeEntry(
  entry: TriedEntry,
  change: SearchedFindings,
  base: SearchedFindings | null,
): { readonly status: EntryStatus; readonly damage?: Damage } {
  const { waiver, trial } = entry;
  if (base === null || waiver === 'expected' || waiver === 'allowed') return { status: waiver ?? 'failed' };
  const entriesOfBase = base.findingCounts.filter((old) => covers(old, entry));
  if (entriesOfBase.length === 0) return { status: waiver ?? statusAfterTrial[trial?.outcome ?? 'unfinished'] };
  const damage = {
    change: messagesOf([entry], change, base),
    base: messagesOf(entriesOfBase, base, change),
  };
  const isWorse = damage.change >= worseFactor * damage.base && damage.change >= damage.base + worseMargin;
  return { status: isWorse ? 'worse' : (waiver ?? 'old'), damage };
}

/** Whether an entry may fail the search, whatever its damage turns out to be. */
export function isUncovered(entry: TriedEntry, base: SearchedFindings | null): boolean {
  if (entry.waiver !== null || entry.trial?.outcome === 'shown') return false;
  return !base?.findingCounts.some((old) => covers(old, entry));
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

function notCompared({ key, faults, trial }: TriedEntry): OpenQuestion {
  return {
    kind: 'base',
    reason: `the base has not finished trying "${nameOfEntry({ key, faults })}"${trial?.reason ? `: ${trial.reason}` : ''}`,
    remedy: 'raise --timeout, or fix or accept the finding',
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

function hasFinishedSeed({ nextSeed, unfinishedSeeds }: SearchedFindings, seed: string): boolean {
  const hasStarted = nextSeed === null || Number(seed) < nextSeed;
  return hasStarted && !unfinishedSeeds.includes(seed);
}

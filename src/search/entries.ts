/**
 * The entries of a search report: its failures, the items of the scenario's `known` list, and the findings that the
 * base version waives. `failure-entries.ts` builds the first kind.
 */

import { type FindingKey, isSameKey } from '../contract/finding-key.ts';
import { type Finding, isUnwaived, type Judgement } from '../judge/index.ts';
import { finalCrashName, labelOfRun } from '../run/index.ts';
import type { KnownFinding } from '../scenario/index.ts';
import type { ExplorationResults, RecordedFailure, Suite } from './results.ts';

/** Where the findings of an entry have occurred. */
export interface Extent {
  /** The names of the tests of the test plan. */
  readonly tests: readonly string[];
  /** The labels of the runs that are not part of the test plan. */
  readonly seeds: readonly string[];
}

export interface SavedFailure {
  /** The name of the failure file. */
  readonly name: string;
  readonly recorded: RecordedFailure;
}

/**
 * A report entry: the unwaived findings about one message, and their recurrences in other runs. Also used for an allowed
 * program exit.
 */
export interface FoundFailure extends Extent {
  readonly suite: Suite;
  /** The entry's position in the report, from 1. 0 for a program exit that the scenario allows. */
  readonly number: number;
  /** The key of the worst finding. */
  readonly key: FindingKey;
  /** The minimal sets of fault classes that preceded the findings. `any` if one of them occurs without faults. */
  readonly faults: 'any' | readonly string[];
  /** The failure that the entry shows. */
  readonly file: SavedFailure;
  /** The failures for the entry's other keys and fault classes. Accepting the entry needs them too. */
  readonly furtherFiles: readonly SavedFailure[];
  /** Whether a finding of the suite counts toward this entry. */
  includes(finding: Finding): boolean;
}

export interface KnownEntry extends KnownFinding, Extent {
  readonly suite: Suite;
  /** The entry's position in the scenario's `known` list, from 1. */
  readonly number: number;
  /** Whether the search was complete and no finding matched this entry. */
  readonly isStale: boolean;
}

type Searched = Pick<ExplorationResults, 'runs' | 'plans'>;

export function extentOf({ runs, plans }: Searched, suite: number, isOfEntry: (finding: Finding) => boolean): Extent {
  const hasOccurred = ({ findings }: Judgement) => findings.some(isOfEntry);
  const plan = plans.find((each) => each.suite === suite);
  const others = runs.filter((ran) => ran.suite === suite && (!plan || ran.result.planned.length === 0));
  const names = plan?.outcomes.filter(hasOccurred).map(({ name }) => name) ?? [];
  const isAtFinalCrash = runs
    .filter((ran) => ran.suite === suite && plan !== undefined && ran.result.planned.length > 0)
    .some(({ result }) => result.findings.some((each) => each.test === finalCrashName && isOfEntry(each)));
  return {
    tests: isAtFinalCrash ? [...names, finalCrashName] : names,
    seeds: others.filter(({ result }) => hasOccurred(result)).map(({ result }) => labelOfRun(result)),
  };
}

export function isNewWith(key: FindingKey): (finding: Finding) => boolean {
  return (finding) => isSameKey(finding.key, key) && isUnwaived(finding) && !finding.causedBy?.isCertain;
}

export function knownEntriesOf(results: ExplorationResults, suite: Suite): readonly KnownEntry[] {
  // A regression test repeats a single run, so it cannot show whether an entry of `known` is still needed.
  if (suite.isRegression) return [];
  const index = results.suites.indexOf(suite);
  const isComplete = isSearchComplete(results, index);
  return suite.known.flatMap((known, entry) => {
    const isAccepted = ({ waiver }: Finding) => waiver?.by === 'known' && waiver.entry === entry;
    const extent = extentOf(results, index, isAccepted);
    const isUsed = extent.tests.length + extent.seeds.length > 0;
    return { ...known, ...extent, suite, number: entry + 1, isStale: isComplete && !isUsed };
  });
}

function isSearchComplete({ ended, shard, plans, runsWithoutResult }: ExplorationResults, suite: number): boolean {
  const plan = plans.find((each) => each.suite === suite);
  // Running the entire test plan takes hours, so a search with the default budget counts as complete.
  const hasWholePlan =
    plan === undefined ||
    (plan.selection === undefined && plan.outcomes.length >= (plan.defaultSize ?? Number.POSITIVE_INFINITY));
  const hasAllResults = runsWithoutResult.every((run) => run.suite !== suite);
  return ended === 'done' && shard === undefined && hasWholePlan && hasAllResults;
}

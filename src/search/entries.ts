/** The entries of a report: one for each key without a waiver, with its variants, and one for each entry of `known`. */

import { groupBy, itemAt } from '../base/lists.ts';
import { distinctKeys, type FindingKey, includesKey, isSameKey } from '../contract/finding-key.ts';
import {
  differenceOf,
  inGroups,
  isAboutSameMessage,
  isOtherDifference,
  isSameDifference,
  type Relation,
} from '../explain/groups.ts';
import { type BaseComparison, comparisonResults } from '../judge/comparison.ts';
import { type Finding, isUnwaived, type Judgement } from '../judge/index.ts';
import { type FailureReport, finalCrashName, labelOfRun } from '../run/index.ts';
import type { AcceptedFaults, KnownFinding } from '../scenario/index.ts';
import type { ExplorationResults, FilePurpose, RecordedFailure, Suite } from './results.ts';

/** Where the findings of an entry have occurred. */
export interface Extent {
  /** Of the plan. */
  readonly tests: readonly string[];
  /** The labels of the other runs. */
  readonly seeds: readonly string[];
}

/** The findings of one key that have no waiver, and their file. An allowed exit has the same form. */
export interface FoundFailure extends Extent {
  readonly suite: Suite;
  /** From 1 in each suite, in the order of the search. 0 for an allowed exit. */
  readonly number: number;
  /** `b` or `c` for a variant, which has the number of its entry. Else empty. */
  readonly letter: string;
  readonly key: FindingKey;
  /** The fault classes that its findings need. `any` if one needs no fault. Null if none was tested. */
  readonly faults: AcceptedFaults | null;
  /** With a base: the worst result among its findings. */
  readonly comparison?: BaseComparison | undefined;
  /** With its timeline; after shrinking, that of the shrunk run. */
  readonly report: FailureReport;
  readonly seed: string;
  readonly planned: RecordedFailure['planned'];
  /** Its test does not show it if it runs alone. */
  readonly needsOthers: boolean;
  /** Keys that only that run has shown. They have no entries, because the run is no part of the results. */
  readonly onlyAlone: readonly FindingKey[];
  readonly file: { readonly name: string; readonly recorded: RecordedFailure };
  /** For further fault classes, for variants, and for likely consequences. They are not shrunk. */
  readonly furtherFiles: readonly (FilePurpose & { readonly name: string })[];
  /** The parts of this entry that have another first difference than its file. */
  readonly variants: readonly FoundFailure[];
  /** Set by `listedEntries` if it stands in the group of another entry. */
  readonly link?: { readonly first: FoundFailure; readonly by: Relation } | undefined;
}

export interface KnownEntry extends KnownFinding, Extent {
  readonly suite: Suite;
  /** Its place in `known`, from 1. */
  readonly number: number;
  /** The whole search has run, and has not needed it. */
  readonly isStale: boolean;
}

/** The findings of one key that the comparison with the base has waived. */
export interface ExistingEntry extends Extent {
  readonly suite: Suite;
  readonly key: FindingKey;
  /** The worst result among them. */
  readonly comparison: BaseComparison;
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

export function factsOfRunAlone(
  { suite, failure, keysAlone }: RecordedFailure,
  { recorded }: Pick<ExplorationResults, 'recorded'>,
): Pick<FoundFailure, 'needsOthers' | 'onlyAlone'> {
  // The later findings of a mutant follow from its first.
  if (keysAlone === undefined || failure.mutant !== undefined) return { needsOthers: false, onlyAlone: [] };
  const listed = recorded.flatMap((each) => (each.suite === suite ? each.failure.violation.key : []));
  return {
    needsOthers: !includesKey(keysAlone, failure.violation.key),
    onlyAlone: keysAlone.filter((key) => !includesKey(listed, key)),
  };
}

export function isNewWith(key: FindingKey): (finding: Finding) => boolean {
  return (finding) => isSameKey(finding.key, key) && isUnwaived(finding) && !finding.causedBy?.isCertain;
}

function findingsOf({ runs }: Searched, suite: number): readonly Finding[] {
  return runs.flatMap((ran) => (ran.suite === suite ? ran.result.findings : []));
}

/** Undefined without a base. */
export function worstComparisonOf(
  results: Searched,
  suite: number,
  isOfEntry: (finding: Finding) => boolean,
): BaseComparison | undefined {
  const comparisons = findingsOf(results, suite)
    .filter(isOfEntry)
    .flatMap(({ comparison }) => comparison ?? []);
  const rankOf = ({ result }: BaseComparison) => comparisonResults.indexOf(result);
  return comparisons.sort((one, other) => rankOf(one) - rankOf(other))[0];
}

export function existingEntriesOf(results: ExplorationResults): readonly ExistingEntry[] {
  const isExisting = ({ waiver, comparison }: Finding) => waiver !== null && comparison !== undefined;
  return results.suites.flatMap((suite, index) =>
    distinctKeys(findingsOf(results, index).filter(isExisting)).flatMap((key) => {
      const isOfEntry = (finding: Finding) => isExisting(finding) && isSameKey(finding.key, key);
      const comparison = worstComparisonOf(results, index, isOfEntry);
      return comparison === undefined ? [] : { suite, key, comparison, ...extentOf(results, index, isOfEntry) };
    }),
  );
}

export function knownEntriesOf(results: ExplorationResults, suite: Suite): readonly KnownEntry[] {
  // A regression has only one run of its scenario, and no say about the scenario's entries.
  if (suite.isRegression) return [];
  // The base has judged the findings instead.
  if (suite.hasBase) return [];
  const index = results.suites.indexOf(suite);
  const isComplete = isSearchComplete(results, index);
  return suite.known.map((known, entry) => {
    const isAccepted = ({ waiver }: Finding) => waiver?.by === 'known' && waiver.entry === entry;
    const extent = extentOf(results, index, isAccepted);
    const isUsed = extent.tests.length + extent.seeds.length > 0;
    return { ...known, ...extent, suite, number: entry + 1, isStale: isComplete && !isUsed };
  });
}

function isSearchComplete({ ended, shard, plans, runsWithoutResult }: ExplorationResults, suite: number): boolean {
  const plan = plans.find((each) => each.suite === suite);
  // A whole plan takes hours. A search that has the default budget counts as whole.
  const hasWholePlan = plan === undefined || (plan.selection === undefined && plan.outcomes.length >= plan.defaultSize);
  const hasAllResults = runsWithoutResult.every((run) => run.suite !== suite);
  return ended === 'done' && shard === undefined && hasWholePlan && hasAllResults;
}

/** Irreparable damage comes first. A finding of another kind, such as a crash or a broken invariant, counts as `stuck`. */
const kindsFromWorst = [
  'lost',
  'lost-update',
  'altered',
  'unexpected',
  'stuck',
  'not-delivered',
  'diverged',
  'reverted',
  'out-of-order',
  'duplicated',
  'late',
];

/** 0 is the worst. */
export function rankOfKind({ kind = 'stuck' }: Finding): number {
  return kindsFromWorst.indexOf(kind);
}

/** By kind. Then a finding that needs no fault comes first, and then one that occurs more often. */
export function worstFirst(failures: readonly FoundFailure[]): readonly FoundFailure[] {
  const rankOf = (found: FoundFailure) => rankOfKind(shownFinding(found));
  const needsFault = ({ faults }: FoundFailure) => Number(faults !== 'any');
  const countOf = ({ tests, seeds }: FoundFailure) => tests.length + seeds.length;
  return failures.toSorted(
    (one, other) => rankOf(one) - rankOf(other) || needsFault(one) - needsFault(other) || countOf(other) - countOf(one),
  );
}

export function withVariants(failures: readonly FoundFailure[]): readonly FoundFailure[] {
  return failures.flatMap((found) => [found, ...found.variants]);
}

/** The finding that the timeline shows. Unfinished shrinking may have left a smaller run in the file. */
export function shownFinding({ report }: FoundFailure): Finding {
  return itemAt(report.findings, 0);
}

export function isOfVariant({ key, difference }: FilePurpose): (finding: Finding) => boolean {
  return (finding) => isNewWith(key)(finding) && isSameDifference(differenceOf(finding), difference);
}

/** Entries and variants in the order of a report: worst first, each followed by those that are related to it. */
export function listedEntries(failures: readonly FoundFailure[]): readonly FoundFailure[] {
  const sorted = withVariants(worstFirst(failures));
  const grouped = groupBy(sorted, ({ suite }) => suite).flatMap((own) =>
    inGroups(own, shownFinding, (one, other) => showsWithItsMessage(one, other) || showsWithItsMessage(other, one)),
  );
  const rankOf = ({ item, link }: (typeof grouped)[number]) => sorted.indexOf(link?.first ?? item);
  return grouped.sort((one, other) => rankOf(one) - rankOf(other)).map(({ item, link }) => ({ ...item, link }));
}

/** Whether the run of `entry` has a finding like that of `other`, about the message of its own finding. */
function showsWithItsMessage(entry: FoundFailure, other: FoundFailure): boolean {
  return entry.report.findings
    .filter(isNewWith(other.key))
    .filter((finding) => !isOtherDifference(differenceOf(finding), differenceOf(shownFinding(other))))
    .some((finding) => isAboutSameMessage(finding, shownFinding(entry)));
}

/**
 * Arranges the recorded failures of a search as a flat, numbered list. First, each key is split into its variants: one
 * for each step at which its messages went wrong. Then the variants that concern the same message become one entry.
 */

import { groupBy, itemAt } from '../base/lists.ts';
import { differenceOf, inGroups, isAboutSameMessage, isOtherDifference, isSameDifference } from '../explain/groups.ts';
import type { Finding, PathDifference } from '../judge/index.ts';
import { extentOf, type FoundFailure, isNewWith, type SavedFailure } from './entries.ts';
import type { Failure } from './failures/failure.ts';
import { failureFileName } from './failures/file-names.ts';
import { furtherFailuresOf } from './fault-files.ts';
import { firstFailures, isFinding } from './first-failures.ts';
import type { ExplorationResults, RecordedFailure, Suite } from './results.ts';

/** Saves a failure and returns its file name, which differs from `preferredName` if another failure has that name. */
export type SaveFailure = (preferredName: string, failure: Failure) => string;

type Variant = Pick<FoundFailure, 'file' | 'furtherFiles' | 'includes'>;

export function failureEntriesOf(results: ExplorationResults, save: SaveFailure) {
  const variants = firstFailures(results.recorded).flatMap((first) => variantsOf(first, results, save));
  const exits = variants.filter(({ file }) => !isFinding(file.recorded));
  const ofFindings = variants.filter((each) => !exits.includes(each));
  const entries = byMessage(ofFindings, ({ file }) => file.recorded).map((group) => entryOf(group, results));
  return {
    failures: numbered(groupBy(entries, ({ suite }) => suite).flatMap(worstFirst)),
    allowedExits: exits.map((exit) => entryOf([exit], results)),
  };
}

export function numbered(failures: readonly FoundFailure[]): readonly FoundFailure[] {
  return failures.map((found, index) => ({ ...found, number: index + 1 }));
}

/**
 * Groups the failures that concern one message, each group with its worst failure first. It uses the runs as they were
 * found, so that the time for shrinking does not change the groups.
 */
export function byMessage<Item>(items: readonly Item[], recordOf: (item: Item) => RecordedFailure) {
  const findingOf = (item: Item) => findingAsFound(recordOf(item));
  return groupBy(items, (item) => recordOf(item).suite).flatMap((own) => {
    const sorted = own.toSorted((one, other) => rankOfKind(findingOf(one)) - rankOfKind(findingOf(other)));
    return inGroups(sorted, findingOf, (item, first) => alsoShows(recordOf(item), findingOf(first)));
  });
}

/**
 * Whether the message of `found` also has a finding like `other`, in the same run. A failure that was found without
 * `other` may have its own cause, and so keeps its own entry.
 */
function alsoShows(found: RecordedFailure, other: Finding): boolean {
  const { report } = found.original ?? found;
  return report.findings
    .filter(isNewWith(other.key))
    .filter((finding) => !isOtherDifference(differenceOf(finding), differenceOf(other)))
    .some((finding) => isAboutSameMessage(finding, findingAsFound(found)));
}

function findingAsFound(found: RecordedFailure): Finding {
  return (found.original ?? found).report.finding;
}

/** Saves the failures of one key. A finding or a file that matches no later variant belongs to the first. */
function variantsOf(first: RecordedFailure, results: ExplorationResults, save: SaveFailure): readonly Variant[] {
  const suite = itemAt(results.suites, first.suite);
  const firstFile = { name: save(recordedFileName(first, suite), first.failure), recorded: first };
  const shown: SavedFailure[] = [firstFile];
  const others: SavedFailure[] = [];
  for (const { isVariant, ...recorded } of furtherFailuresOf(first, results.recorded)) {
    const letter = isVariant ? String.fromCharCode('a'.charCodeAt(0) + shown.length) : undefined;
    const name = save(furtherFileName(recorded, suite, letter), recorded.failure);
    (isVariant ? shown : others).push({ name, recorded });
  }
  const ownerOf = (difference: PathDifference | undefined) =>
    shown.find(({ recorded }) => isSameDifference(recorded.purpose.difference, difference)) ?? firstFile;
  return shown.map((file) => ({
    file,
    furtherFiles: others.filter(({ recorded }) => ownerOf(recorded.purpose.difference) === file),
    includes: (finding) => isNewWith(first.purpose.key)(finding) && ownerOf(differenceOf(finding)) === file,
  }));
}

function entryOf(group: readonly Variant[], results: ExplorationResults): FoundFailure {
  const { file } = itemAt(group, 0);
  const { suite, failure } = file.recorded;
  const files = group.flatMap((each) => [each.file, ...each.furtherFiles]);
  const causes = files.filter(({ recorded }) => recorded.purpose.causeKey === undefined);
  const includes = (finding: Finding) => group.some((each) => each.includes(finding));
  return {
    suite: itemAt(results.suites, suite),
    number: 0,
    key: failure.violation.key,
    faults: causes.map(({ recorded }) => recorded.failure.violation.faults.join('+') || 'no-fault'),
    ...extentOf(results, suite, includes),
    file,
    furtherFiles: files.slice(1),
    includes,
  };
}

/**
 * Finding kinds by severity, irreparable damage first. A finding without a kind, such as a crash or a broken invariant,
 * ranks as `stuck`.
 */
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
  'unresolved',
  'late',
];

/** Ranks a finding by the severity of its kind. 0 is the most severe. */
function rankOfKind({ kind = 'stuck' }: Finding): number {
  return kindsFromWorst.indexOf(kind);
}

/** Sorts by the severity of the kind. Ties put findings that need no fault first, and then more frequent ones. */
function worstFirst(failures: readonly FoundFailure[]): readonly FoundFailure[] {
  const rankOf = (found: FoundFailure) => rankOfKind(findingAsFound(found.file.recorded));
  const needsFault = ({ faults }: FoundFailure) => Number(faults !== 'any');
  const countOf = ({ tests, seeds }: FoundFailure) => tests.length + seeds.length;
  return failures.toSorted(
    (one, other) => rankOf(one) - rankOf(other) || needsFault(one) - needsFault(other) || countOf(other) - countOf(one),
  );
}

/** The name of the failure file. */
export function recordedFileName(
  { failure }: RecordedFailure,
  { protocol, inputHash }: Pick<Suite, 'protocol' | 'inputHash'>,
): string {
  return failureFileName(failure, { protocol, inputHash });
}

export function furtherFileName(
  { failure, purpose }: RecordedFailure,
  { protocol, inputHash }: Suite,
  variant?: string,
): string {
  const { causeKey, faults } = purpose;
  const words = [
    ...(causeKey ? ['consequence'] : []),
    ...(variant ? ['variant', variant] : []),
    ...(faults.length === 0 ? ['no-fault'] : faults),
  ];
  return failureFileName(failure, { protocol, inputHash, run: words.join('-') });
}

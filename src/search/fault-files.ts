/**
 * Chooses the findings that get a failure file:
 * - the first finding of each key;
 * - a later finding with that key, if accepting the earlier files would not waive it;
 * - a likely consequence of another finding, because accepting the cause as known does not waive the consequence;
 * - a later finding with that key, if its message went wrong at a different step (a variant);
 *
 * So if the user runs `tutti accept` on all files of a search, the same search then passes.
 */

import { itemAt } from '../base/lists.ts';
import { isSameKey } from '../contract/finding-key.ts';
import { differenceOf, variantsAmong } from '../explain/groups.ts';
import { covers as coversFinding, type Finding, findingsToReport, isUnwaived } from '../judge/index.ts';
import type { RunResult } from '../run/index.ts';
import type { FilePurpose, RecordedFailure } from './results.ts';

interface Candidate {
  readonly finding: Finding;
  readonly purpose: FilePurpose;
}

interface FindingToRecord extends Candidate {
  /** False if the report only lists the file, so that the finding needs no timeline. */
  readonly isShown: boolean;
}

/** Returns the findings of this run that need a new failure file. `seen` describes the files of earlier runs. */
export function findingsToRecord(result: RunResult, seen: readonly FilePurpose[]): readonly FindingToRecord[] {
  const reported = findingsToReport(result);
  const consequences = result.findings.filter(
    (finding) => isUnwaived(finding) && !finding.causedBy?.isCertain && !reported.includes(finding),
  );
  const purposeOf = (finding: Finding): FilePurpose => {
    const { key, faults, causedBy } = finding;
    const cause = reported.find((each) => isSameKey(each.key, causedBy?.key)) ?? itemAt(reported, 0);
    const difference = differenceOf(finding);
    return {
      key,
      faults,
      ...(!reported.includes(finding) && { causeKey: cause.key }),
      ...(difference && { difference }),
    };
  };
  // A mutant has exactly one seeded bug. So each key gets one file, which stands for all faults.
  const candidates: readonly Candidate[] =
    result.mutant === null
      ? [...reported, ...consequences].map((finding) => ({ finding, purpose: purposeOf(finding) }))
      : reported.map((finding) => ({ finding, purpose: { key: finding.key, faults: [] } }));
  const purposes = [...seen];
  return candidates.flatMap(({ finding, purpose }) => {
    if (!needsFile(purpose, purposes)) return [];
    const isShown = addsVariant(purpose, purposes);
    purposes.push(purpose);
    return { finding, purpose, isShown };
  });
}

/** Drops the failures that earlier ones cover. Sorts by suite and job first, so that worker speed does not matter. */
export function failuresToKeep(found: readonly RecordedFailure[]): readonly RecordedFailure[] {
  const inOrder = found.toSorted((one, other) => one.suite - other.suite || one.jobIndex - other.jobIndex);
  return inOrder.filter(({ suite, purpose }, index) => {
    const earlier = inOrder.slice(0, index).flatMap((each) => (each.suite === suite ? each.purpose : []));
    return needsFile(purpose, earlier);
  });
}

function needsFile(purpose: FilePurpose, earlier: readonly FilePurpose[]): boolean {
  return !earlier.some((each) => covers(each, purpose)) || addsVariant(purpose, earlier);
}

function addsVariant(purpose: FilePurpose, earlier: readonly FilePurpose[]): boolean {
  const own = [...earlier, purpose].filter(({ key, causeKey }) => isSameKey(key, purpose.key) && !causeKey);
  return variantsAmong(own, ({ difference }) => difference).includes(purpose);
}

/**
 * Whether accepting the file of `one` waives the finding of `other`. The file of a consequence does not stand for a
 * finding that occurs on its own.
 */
function covers(one: FilePurpose, other: FilePurpose): boolean {
  if (one.causeKey !== undefined && other.causeKey === undefined) return false;
  return coversFinding(one, other);
}

interface FurtherFailure extends RecordedFailure {
  readonly isVariant: boolean;
}

/** Returns the other failures of the report entry of `first`: its variants, and one for each minimal set of faults. */
export function furtherFailuresOf(first: RecordedFailure, all: readonly RecordedFailure[]): readonly FurtherFailure[] {
  const own = all.filter(({ suite }) => suite === first.suite);
  const purposes = own.map(({ purpose }) => purpose);
  // Shrinking may have removed fault classes.
  const ofFirstFile = { ...first.purpose, faults: first.failure.violation.faults };
  return own.flatMap((each, index): FurtherFailure[] => {
    const { purpose } = each;
    if (each === first || !isSameKey(purpose.causeKey ?? purpose.key, first.purpose.key)) return [];
    const further = { ...each, ...each.original, isVariant: addsVariant(purpose, purposes.slice(0, index)) };
    if (further.isVariant) return [further];
    if ([ofFirstFile, ...purposes.slice(index + 1)].some((other) => covers(other, purpose))) return [];
    // Such a finding may have been explained only because an earlier job had not finished yet.
    const { explanation: _, ...violation } = further.failure.violation;
    return [{ ...further, failure: { ...further.failure, violation } }];
  });
}

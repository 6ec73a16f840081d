/**
 * Chooses the findings that get a failure file:
 * - the first finding of each key;
 * - a later finding with that key, if it needs a fault class that no earlier file covers;
 * - a likely consequence of another finding, because accepting the cause as known does not waive the consequence;
 * - a later finding with that key, if its message went wrong at a different step (a variant).
 *
 * So if the user runs `tutti accept` on all files of a search, the same search then passes.
 */

import { itemAt } from '../base/lists.ts';
import { type FindingKey, isSameKey } from '../contract/finding-key.ts';
import { differenceOf, variantsAmong } from '../explain/groups.ts';
import { unlessAborted } from '../harness/deadline.ts';
import { type ControlRuns, isSubset } from '../judge/control-runs.ts';
import { type Finding, findingsToReport, isUnwaived } from '../judge/index.ts';
import { faultsOfBaseline, neededFaults } from '../judge/known.ts';
import type { RunResult } from '../run/index.ts';
import { type AcceptedFaults, joinFaults } from '../scenario/known.ts';
import type { FilePurpose, RecordedFailure } from './results.ts';

/**
 * Returns the findings of this run that need a new failure file. `seen` describes the files of earlier runs. Without
 * `controls`, fault classes cannot be tested, so only the first finding of each key and variant gets a file.
 */
export function findingsToRecord(
  result: RunResult,
  seen: readonly FilePurpose[],
  controls: ControlRuns | undefined,
): readonly { readonly finding: Finding; readonly purpose: FilePurpose }[] {
  const reported = findingsToReport(result);
  const consequences = result.findings.filter(
    (finding) => isUnwaived(finding) && !finding.causedBy?.isCertain && !reported.includes(finding),
  );
  // A mutant has exactly one seeded bug, so only its first finding gets a file. Later findings are consequences.
  const isMutant = result.mutant !== null;
  const candidates = isMutant ? reported.slice(0, 1) : [...reported, ...(controls ? consequences : [])];
  const purposes = [...seen];
  return candidates.flatMap((finding) => {
    const cause = reported.find(({ key }) => isSameKey(key, finding.causedBy?.key)) ?? itemAt(reported, 0);
    const subject = { key: finding.key, ...(!reported.includes(finding) && { causeKey: cause.key }) };
    const covered = coveredFaults(subject, purposes);
    if (isMutant && covered !== undefined) return [];
    const isOpen = controls !== undefined && covered !== 'any';
    const needs = isOpen ? unlessAborted(() => testUnlessCovered(finding, covered ?? [], controls)) : undefined;
    const difference = isMutant ? undefined : differenceOf(finding);
    const purpose = { ...subject, ...(needs && { needs }), ...(difference && { difference }) };
    if (!needsFile(purpose, purposes)) return [];
    purposes.push(purpose);
    return { finding, purpose };
  });
}

/**
 * Makes control runs to find out which fault classes the finding needs. If existing files already cover every class
 * injected before the finding, it checks only whether the finding also occurs without any fault.
 */
function testUnlessCovered(finding: Finding, covered: Finding['faults'], controls: ControlRuns) {
  return isSubset(finding.faults, covered) ? faultsOfBaseline(finding, controls) : neededFaults(finding, controls);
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
  return addsFaults(purpose, earlier) || addsVariant(purpose, earlier);
}

function addsVariant(purpose: FilePurpose, earlier: readonly FilePurpose[]): boolean {
  const own = [...earlier, purpose].filter(({ key, causeKey }) => isSameKey(key, purpose.key) && !causeKey);
  return variantsAmong(own, ({ difference }) => difference).includes(purpose);
}

function addsFaults(purpose: FilePurpose, earlier: readonly FilePurpose[]): boolean {
  const { needs = [] } = purpose;
  const covered = coveredFaults(purpose, earlier);
  if (covered === undefined) return true;
  return covered !== 'any' && (needs === 'any' || !isSubset(needs, covered));
}

/**
 * Returns the fault classes that earlier failure files with this finding key cover, or undefined if there is no such
 * file. For a finding that occurs on its own, files in which that key was caused by another finding do not count.
 */
function coveredFaults({ key, causeKey }: FilePurpose, earlier: readonly FilePurpose[]): AcceptedFaults | undefined {
  const own = earlier.filter((each) => isSameKey(each.key, key) && (causeKey !== undefined || !each.causeKey));
  return own.length === 0 ? undefined : own.map(({ needs = [] }) => needs).reduce(joinFaults);
}

interface FurtherFailure extends RecordedFailure {
  readonly isVariant: boolean;
}

/** Returns the other failures that belong to the same report entry as `first`. */
export function furtherFailuresOf(first: RecordedFailure, all: readonly RecordedFailure[]): readonly FurtherFailure[] {
  const isOfEntry = (key: FindingKey | undefined) => isSameKey(key, first.purpose.key);
  // Shrinking may have shown that the finding needs no fault.
  const needsFault = first.failure.faults !== 'any';
  const own = all.filter(({ suite }) => suite === first.suite);
  return own.flatMap((each, index): FurtherFailure[] => {
    const { purpose } = each;
    if (each === first || !isOfEntry(purpose.causeKey ?? purpose.key)) return [];
    const earlier = own.slice(0, index).map((other) => other.purpose);
    const isVariant = addsVariant(purpose, earlier);
    const further = { ...each, ...each.original, isVariant };
    if (purpose.causeKey || (needsFault && addsFaults(purpose, earlier))) return [further];
    return isVariant ? [withoutTestedFaults(further)] : [];
  });
}

/**
 * Removes from a failure the result of testing which fault classes it needs. If an earlier job covers these classes,
 * the test was made only because that job had not finished yet. Results must not depend on such timing.
 */
function withoutTestedFaults(further: FurtherFailure): FurtherFailure {
  const { needs, ...purpose } = further.purpose;
  const { faults, ...failure } = further.failure;
  return { ...further, purpose, failure };
}

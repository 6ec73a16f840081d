/**
 * Chooses the findings that get a failure file:
 * - the first finding of each key;
 * - for each key, the first finding that needs a further fault class;
 * - likely consequences of another finding, because accepting the cause does not waive them;
 * - the first finding of each variant, which costs no control run.
 *
 * So once the user has accepted all files of a search as known, the search passes.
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
 * `seen` describes the files of earlier runs. Without `controls`, only the first finding of each variant gets a file.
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
  // A mutant has one bug. Its run continues after the first finding, and all later findings are consequences.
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
 * Tests which fault classes the finding needs. If files already cover all its fault classes, the only new information
 * would be that it needs no fault at all, so only that is tested.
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
 * Returns the fault classes that earlier files with this key cover, or undefined if there is no such file. A file
 * written for a consequence does not cover a finding that occurs on its own.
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
 * Drops the tested fault classes. A worker retests classes that an earlier job covers only if that job has not finished
 * yet, and results must not depend on such timing.
 */
function withoutTestedFaults(further: FurtherFailure): FurtherFailure {
  const { needs, ...purpose } = further.purpose;
  const { faults, ...failure } = further.failure;
  return { ...further, purpose, failure };
}

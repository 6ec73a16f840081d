/**
 * Decides whether an entry in the scenario's `known` list waives a finding. An entry applies only to certain fault
 * classes, so the run is repeated with fewer faults to find the classes that cause the finding.
 *
 * Invariant: an entry that lists the classes from `neededFaults` waives the finding. `tutti accept` writes such an
 * entry, so the finding does not fail the next search.
 */
import { isSameKey } from '../contract/finding-key.ts';
import { distinctClasses } from '../scenario/control.ts';
import type { AcceptedFaults, KnownFinding } from '../scenario/index.ts';
import { type Classes, type ControlRuns, isSubset } from './control-runs.ts';
import type { Finding, OpenQuestion, Waiver } from './verdict.ts';

/**
 * Returns a waiver if the scenario's `known` list covers the finding. If several entries have the finding's key, their
 * fault classes are combined. Without `controls` (reruns with fewer faults), only an entry with `faults: any` applies.
 */
export function knownWaiver(known: readonly KnownFinding[], finding: Finding, controls?: ControlRuns): Waiver | null {
  const entries = known.filter((entry) => isSameKey(entry.finding, finding.key));
  const waiverBy = (entry: KnownFinding): Waiver => ({ by: 'known', entry: known.indexOf(entry) });
  const unconditional = entries.find(({ faults }) => faults === 'any');
  if (unconditional !== undefined) return waiverBy(unconditional);
  const entryWithOneOf = (classes: Classes) =>
    entries.find(({ faults }) => classes.some((faultClass) => faults.includes(faultClass)));
  const first = entryWithOneOf(finding.faults);
  if (first === undefined || controls === undefined) return null;
  const accepted = distinctClasses(entries.flatMap(({ faults }) => (faults === 'any' ? [] : faults)));
  if (!isCausedBy(accepted, finding, controls)) return null;
  const needed = entries.length > 1 ? neededFaults(finding, controls) : undefined;
  return waiverBy(typeof needed === 'object' ? (entryWithOneOf(needed) ?? first) : first);
}

/** The reason for an inconclusive verdict if the reruns that `knownWaiver` needs do not finish. */
export function untestedWaiver({ description, test }: Finding): OpenQuestion {
  return {
    kind: 'no-result',
    reason: `${description}; this may be a known finding, but a timeout or an interrupt stopped the reruns that check this`,
    remedy: 'search again, if necessary with a longer --timeout',
    ...(test !== null && { test }),
  };
}

/** Whether the accepted fault classes are enough to cause the finding. The cheapest checks come first. */
function isCausedBy(accepted: Classes, finding: Finding, controls: ControlRuns): boolean {
  const ofFinalCrash = faultsOfBaseline(finding, controls);
  if (ofFinalCrash === undefined || ofFinalCrash === 'any' || !isSubset(ofFinalCrash, accepted)) return false;
  if (isSubset(finding.faults, accepted) || controls.recurs(finding, [], 'all')) return true;
  if (controls.recurs(finding, accepted, 'related') || isSubset(fewestClasses(finding, controls), accepted))
    return true;
  return controls.recurs(finding, accepted, 'all') || controls.recursAboutAsOften(finding, accepted);
}

/**
 * Returns fault classes that are enough to cause the finding, reduced until no single class can be removed. Returns
 * `any` if the finding needs no fault, and undefined if the run without faults ended at a limit.
 */
export function neededFaults(finding: Finding, controls: ControlRuns): AcceptedFaults | undefined {
  const ofFinalCrash = faultsOfBaseline(finding, controls);
  if (ofFinalCrash === undefined || ofFinalCrash === 'any') return ofFinalCrash;
  return distinctClasses([...ofFinalCrash, ...fewestClasses(finding, controls)]);
}

/**
 * Repeats the run without any fault except the final crash of all servers. Returns `any` if the finding occurs before
 * that crash, `crashes` if it occurs after it, and an empty list if it does not occur. Returns undefined if the run
 * ended at a limit.
 */
export function faultsOfBaseline(finding: Finding, controls: ControlRuns): AcceptedFaults | undefined {
  if (finding.faults.length === 0) return 'any';
  const similar = controls.similarTo(finding, []);
  if (similar === 'cut-off') return undefined;
  if (similar.some(({ faults }) => faults.length === 0)) return 'any';
  return distinctClasses(similar.flatMap(({ faults }) => faults));
}

/**
 * Minimizes the fault classes. Starts with the classes of the finding's own test if they reproduce it, and then tries
 * to remove one class at a time, harshest first.
 */
function fewestClasses(finding: Finding, controls: ControlRuns): Classes {
  if (controls.recurs(finding, [], 'all')) return [];
  const nearby = controls.nearbyClassesOf(finding).filter(({ length }) => 0 < length && length < finding.faults.length);
  const enough =
    nearby.find((classes) => controls.recurs(finding, classes, 'related')) ??
    nearby.slice(0, 1).find((classes) => controls.recursAboutAsOften(finding, classes));
  let needed = enough ?? finding.faults;
  for (const removed of needed.toReversed()) {
    const others = needed.filter((faultClass) => faultClass !== removed);
    if (areEnough(others, finding, controls)) needed = others;
  }
  return needed;
}

/**
 * Whether these fault classes alone cause the finding. Runs with further seeds are expensive, so they are tried only if
 * the first rerun shows the same finding, but for other messages.
 */
function areEnough(classes: Classes, finding: Finding, controls: ControlRuns): boolean {
  const similar = controls.similarTo(finding, classes);
  if (similar === 'cut-off' || similar.length === 0) return false;
  return controls.recurs(finding, classes, 'all') || controls.recursAboutAsOften(finding, classes);
}

/**
 * Decides by control runs which fault classes a finding needs, and whether `known` accepts it.
 *
 * Invariant: an entry with the classes of `neededFaults` waives the finding. So a search passes after `tutti accept`.
 */
import { isSameKey } from '../contract/finding-key.ts';
import { distinctClasses } from '../scenario/control.ts';
import type { AcceptedFaults, KnownFinding } from '../scenario/index.ts';
import { type Classes, type ControlRuns, isSubset } from './control-runs.ts';
import type { Finding, OpenQuestion, Waiver } from './verdict.ts';

/** The entries of one key accept their classes together. Without `controls`, only an entry with `any` waives. */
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

/** The question that is left if the control runs of `knownWaiver` do not finish. */
export function untestedWaiver({ description, test }: Finding): OpenQuestion {
  return {
    kind: 'no-result',
    reason: `${description}; this may be a known finding, but a timeout or an interrupt has ended its control runs`,
    remedy: 'search again, if necessary with a longer --timeout',
    ...(test !== null && { test }),
  };
}

/** The cheapest tests come first. */
function isCausedBy(accepted: Classes, finding: Finding, controls: ControlRuns): boolean {
  const ofFinalCrash = faultsOfBaseline(finding, controls);
  if (ofFinalCrash === undefined || ofFinalCrash === 'any' || !isSubset(ofFinalCrash, accepted)) return false;
  if (isSubset(finding.faults, accepted) || controls.recurs(finding, [], 'all')) return true;
  if (controls.recurs(finding, accepted, 'related') || isSubset(fewestClasses(finding, controls), accepted))
    return true;
  return controls.recurs(finding, accepted, 'all') || controls.recursAboutAsOften(finding, accepted);
}

/**
 * The classes that are enough for the finding, and of which the control runs could remove none. `any` if it needs no
 * fault. Undefined if a limit has ended the run without faults.
 */
export function neededFaults(finding: Finding, controls: ControlRuns): AcceptedFaults | undefined {
  const ofFinalCrash = faultsOfBaseline(finding, controls);
  if (ofFinalCrash === undefined || ofFinalCrash === 'any') return ofFinalCrash;
  return distinctClasses([...ofFinalCrash, ...fewestClasses(finding, controls)]);
}

/**
 * The baseline has no fault except the final crash. The result is `any` if the baseline shows the finding before that
 * crash, `crashes` if it does so after it, and else empty. Undefined if the baseline was cut off.
 */
export function faultsOfBaseline(finding: Finding, controls: ControlRuns): AcceptedFaults | undefined {
  if (finding.faults.length === 0) return 'any';
  const similar = controls.similarTo(finding, []);
  if (similar === 'cut-off') return undefined;
  if (similar.some(({ faults }) => faults.length === 0)) return 'any';
  return distinctClasses(similar.flatMap(({ faults }) => faults));
}

/** Begins with the classes near the finding if those are enough. Then removes one class after another, harshest first. */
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

/** Variations are expensive, so they run only if the control run has the finding for other messages. */
function areEnough(classes: Classes, finding: Finding, controls: ControlRuns): boolean {
  const similar = controls.similarTo(finding, classes);
  if (similar === 'cut-off' || similar.length === 0) return false;
  return controls.recurs(finding, classes, 'all') || controls.recursAboutAsOften(finding, classes);
}

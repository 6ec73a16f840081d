/**
 * The shrinking passes that remove elements. A finding names one or two messages. The closer in time an element is to
 * those messages or to the finding, the more likely the failure needs it. A bad estimate (prior) costs extra runs, but
 * never gives a wrong result.
 */

import { defined } from '../../../base/assert.ts';
import { groupBy } from '../../../base/lists.ts';
import { isAboutStuckRun, nodeNamerOf } from '../../../run/index.ts';
import { nameOfFault, type RecordedFault, targetsOf } from '../../../scenario/index.ts';
import { isObservation } from '../../../simulator/index.ts';
import { type Decision, idOf, isPattern, patternOf } from '../../../simulator/random/index.ts';
import type { FailingRun } from './candidate-runner.ts';
import { afterDeparture, messagesOf, withSameDepartures } from './departures.ts';
import { awaitsTrigger, changeFaults, type Edit, type Proposal, propose, recordedFaultsOf, withTime } from './edit.ts';
import { type CaseElement, isChoice, withoutElements } from './elements.ts';
import type { Removable } from './next-removal.ts';
import type { Pass } from './pass.ts';

/**
 * The prior probability that the failure needs an element is `nearest / n ** decay`, where n ranks similar elements by
 * their distance in time from the finding or its messages.
 */
const nearest = 0.6;
const decay = 1.5;

/** The prior probability that the failure needs a category of decisions, such as packet losses. */
const groupPrior = 0.25;

/** The weight and prior probability of edits that remove nothing themselves, but make later removals possible. */
const loosening = { weight: 6, prior: 0.15 } as const;

/** The prior probability that the failure needs an element that comes after the finding. */
const latePrior = 0.001;

/** A fault weighs more than an operation, because removing it simplifies the explanation of the failure more. */
const faultWeight = 3;

/** Removes faults and operations. */
export const removeElements: Pass = (run, needed) => [
  removals(
    run,
    run.elements.filter((element) => !isChoice(element)),
    needed,
  ),
  ...earlyHeal(run),
  ...widestDataLoss(run),
  ...faultsAtFixedTimes(run),
];

/** Removes random choices that are not faults, such as latencies. */
export const removeChoices: Pass = (run, needed) => [removals(run, run.elements.filter(isChoice), needed)];

/**
 * Removes elements, and keeps the times of the others. A fault may have to hit a message in flight, but in a smaller run
 * that message leaves at a slightly different time. So each fault that follows one of the finding's messages waits for
 * that message's departure, unless it already waits for the event of its rule.
 */
export function removal(run: FailingRun, removed: ReadonlySet<string>): Edit {
  const { namedMessages, departures } = run;
  return (given) => {
    const smaller = withSameDepartures(withoutElements(given, removed), given, departures);
    const kept = messagesOf(smaller).filter((id) => namedMessages.includes(id));
    return changeFaults((fault) => {
      if (awaitsTrigger(fault)) return fault;
      const atUs = timeOfFault(run, fault);
      return withTime(fault, afterDeparture(atUs, kept, departures) ?? { atUs });
    })(smaller);
  };
}

function timeOfFault({ timesUs }: FailingRun, fault: RecordedFault): number {
  return defined(timesUs.get(nameOfFault(fault)), 'the time of a fault');
}

/** Decisions are removed by category, e.g. all packet losses at once, and one by one only if the category is needed. */
function removals(run: FailingRun, elements: readonly CaseElement[], needed: ReadonlySet<string>): Proposal {
  const isDecision = ({ decision }: CaseElement) => decision !== undefined;
  let singles = elements.filter((element) => !isDecision(element));
  const groups: Removable[] = [];
  for (const members of groupBy(elements.filter(isDecision), ({ category }) => category)) {
    const name = members[0].category;
    // Use the square root of the members' total weight. With the full weight, a large category would look so rewarding
    // that every candidate would try to remove it.
    const weight = Math.sqrt(faultWeight * weightOf(members));
    if (needed.has(name)) singles = singles.concat(members);
    else groups.push({ name, weight, prior: groupPrior });
  }
  return {
    parts: [...groups, ...singleRemovals(run, singles)],
    editOf(chosen) {
      const removed = elements.filter(({ name, category }) => chosen.has(name) || chosen.has(category));
      return removal(run, new Set(removed.map(({ name }) => name)));
    },
  };
}

function weightOf(elements: readonly CaseElement[]): number {
  return elements.reduce((sum, { kind }) => sum + (kind === 'fault' ? faultWeight : 1), 0);
}

function singleRemovals(run: FailingRun, elements: readonly CaseElement[]): readonly Removable[] {
  const timeUsOf = ({ name }: CaseElement) => run.timesUs.get(name) ?? Number.POSITIVE_INFINITY;
  const focusUs = focusOf(run);
  const distanceUs = (element: CaseElement) => Math.min(...focusUs.map((us) => Math.abs(timeUsOf(element) - us)));
  const isNamed = ({ name }: CaseElement) => run.namedMessages.includes(run.messageIds.get(name) ?? '');
  const counts = new Map<string, number>();
  const rankOf = ({ category }: CaseElement) => {
    const rank = (counts.get(category) ?? 0) + 1;
    counts.set(category, rank);
    return rank;
  };
  const priorOf = (element: CaseElement) => {
    if (isNamed(element)) return nearest;
    return timeUsOf(element) > findingUsOf(run) ? latePrior : nearest / rankOf(element) ** decay;
  };
  return elements
    .map((element) => ({ element, us: distanceUs(element) }))
    .sort((one, other) => one.us - other.us)
    .map(({ element }) => ({
      name: element.name,
      weight: weightOf([element]),
      prior: priorOf(element),
    }));
}

function findingUsOf({ violation, workloadStartUs }: FailingRun): number {
  return violation.atUs - workloadStartUs;
}

/**
 * Returns the times near which elements are most likely needed: those of the finding and of the messages that it names.
 * A stuck run is detected long after its cause, so its last delivery is used instead of the finding.
 */
function focusOf(run: FailingRun): readonly number[] {
  const { messageIds, timesUs, result, trace, details, workloadStartUs } = run;
  const namedUs = [...messageIds].flatMap(([name, id]) =>
    run.namedMessages.includes(id) ? (timesUs.get(name) ?? []) : [],
  );
  if (!isAboutStuckRun(run.violation, result)) return [...namedUs, findingUsOf(run)];
  const deliveries = trace.entries.filter((entry) => isObservation(entry, 'delivered'));
  const nameOf = nodeNamerOf(details);
  const toStuck = deliveries.filter(({ node }) => result.stuck?.nodes.includes(nameOf(node)));
  return [...namedUs, ((toStuck.at(-1) ?? deliveries.at(-1))?.atUs ?? 0) - workloadStartUs];
}

/**
 * Ends the fault-injection phase soon after the finding, which shortens all later runs. The 25% margin allows the
 * finding to occur a little later in those runs.
 */
function earlyHeal(run: FailingRun): readonly Proposal[] {
  const healAtUs = Math.ceil(1.25 * findingUsOf(run));
  if (healAtUs >= (run.case.healAtUs ?? 0)) return [];
  const late = new Set(run.elements.flatMap(({ name }) => ((run.timesUs.get(name) ?? 0) > healAtUs ? name : [])));
  const edit: Edit = (given) => ({ ...(late.size === 0 ? given : removal(run, late)(given)), healAtUs });
  return [propose({ name: 'early heal', weight: 1, prior: latePrior }, edit)];
}

/**
 * Replaces the numbers in `write s2 log #7 sector 1 kept` and in `sync s2 log #9 lie` with wildcards. A power loss then
 * discards all unsynced data of similarly named files, regardless of which writes a smaller run makes.
 */
function widestDataLoss(run: FailingRun): readonly Proposal[] {
  const isLoss = (decision: Decision) =>
    decision.about === 'disk' && (decision.what === 'kept' || decision.what === 'lie') && !isPattern(decision);
  if (!run.case.pins.some(({ decision }) => isLoss(decision))) return [];
  const edit: Edit = (given) => {
    const widened = given.pins.map(({ decision, value }) => ({
      decision: isLoss(decision) ? patternOf(decision) : decision,
      value,
    }));
    return { ...given, pins: [...new Map(widened.map((one) => [idOf(one.decision), one])).values()] };
  };
  return [propose({ name: 'widest data loss', ...loosening }, edit)];
}

/** Moves event-triggered faults to fixed times, so that the elements that cause the trigger can be removed too. */
function faultsAtFixedTimes(run: FailingRun): readonly Proposal[] {
  const canMove = (fault: RecordedFault) => awaitsTrigger(fault) && !needsEventNode(fault);
  if (!recordedFaultsOf(run.case).some(canMove)) return [];
  const edit = changeFaults((fault) => (canMove(fault) ? withTime(fault, { atUs: timeOfFault(run, fault) }) : fault));
  return [propose({ name: 'fixed times', ...loosening }, edit)];
}

/** Whether the fault has the target `it`, which means the node on which the triggering event happened. */
function needsEventNode(fault: RecordedFault): boolean {
  return targetsOf(fault).some(([target, [key]]) => key === fault.verb && target.kind === 'it');
}

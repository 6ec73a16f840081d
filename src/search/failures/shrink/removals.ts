/**
 * The shrinking passes that remove elements. A finding names one or two messages. The closer in time an element is to
 * those messages or to the finding, the more likely the failure needs it. A bad estimate (prior) costs extra runs, but
 * never gives a wrong result.
 */

import { defined } from '../../../base/assert.ts';
import { groupBy } from '../../../base/lists.ts';
import { isAboutStuckRun, nodeNamerOf } from '../../../run/index.ts';
import { isObservation } from '../../../simulator/index.ts';
import { type Decision, faultName, idOf, isPattern, patternOf } from '../../../simulator/random/index.ts';
import { type Edit, hasTrigger, needsEventNode, type Pass } from './edit.ts';
import { isChoice, type ScheduleElement } from './elements.ts';
import type { FailingRun } from './trials.ts';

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
  ...removals(
    run,
    run.elements.filter((element) => !isChoice(element)),
    needed,
  ),
  ...earlyHeal(run),
  ...widestDataLoss(run),
  ...faultsAtFixedTimes(run),
];

/** Removes random choices that are not faults, such as latencies. */
export const removeChoices: Pass = (run, needed) => removals(run, run.elements.filter(isChoice), needed);

/** Decisions are removed by category, e.g. all packet losses at once, and one by one only if the category is needed. */
function removals(run: FailingRun, elements: readonly ScheduleElement[], needed: ReadonlySet<string>): readonly Edit[] {
  const isDecision = ({ kind, fault }: ScheduleElement) => kind !== 'operation' && fault === undefined;
  let singles = elements.filter((element) => !isDecision(element));
  const groups: Edit[] = [];
  for (const members of groupBy(elements.filter(isDecision), ({ category }) => category)) {
    const name = members[0].category;
    // Use the square root of the members' total weight. With the full weight, a large category would look so rewarding
    // that every trial would try to remove it.
    const weight = Math.sqrt(faultWeight * weightOf(members));
    if (needed.has(name)) singles = singles.concat(members);
    else groups.push({ name, removes: members.map((each) => each.name), weight, prior: groupPrior });
  }
  return [...groups, ...singleRemovals(run, singles)];
}

function weightOf(elements: readonly ScheduleElement[]): number {
  return elements.reduce((sum, { kind }) => sum + (kind === 'fault' ? faultWeight : 1), 0);
}

function singleRemovals(run: FailingRun, elements: readonly ScheduleElement[]): readonly Edit[] {
  const timeUsOf = ({ name }: ScheduleElement) => run.timesUs.get(name) ?? Number.POSITIVE_INFINITY;
  const focusUs = focusOf(run);
  const distanceUs = (element: ScheduleElement) => Math.min(...focusUs.map((us) => Math.abs(timeUsOf(element) - us)));
  const isNamed = ({ name }: ScheduleElement) => run.namedMessages.includes(run.messageIds.get(name) ?? '');
  const counts = new Map<string, number>();
  const rankOf = ({ fault, category }: ScheduleElement) => {
    const similar = fault === undefined ? category : 'rule';
    const rank = (counts.get(similar) ?? 0) + 1;
    counts.set(similar, rank);
    return rank;
  };
  const priorOf = (element: ScheduleElement) => {
    if (isNamed(element)) return nearest;
    return timeUsOf(element) > findingUsOf(run) ? latePrior : nearest / rankOf(element) ** decay;
  };
  return elements
    .map((element) => ({ element, us: distanceUs(element) }))
    .sort((one, other) => one.us - other.us)
    .map(({ element }) => ({
      name: element.name,
      removes: [element.name],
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
function earlyHeal(run: FailingRun): readonly Edit[] {
  const healAtUs = Math.ceil(1.25 * findingUsOf(run));
  if (healAtUs >= (run.schedule.healAtUs ?? 0)) return [];
  const removes = run.elements.flatMap(({ name }) => ((run.timesUs.get(name) ?? 0) > healAtUs ? name : []));
  const change: Edit['change'] = ({ schedule }) => ({ schedule: { ...schedule, healAtUs } });
  return [{ name: 'early heal', weight: 1, prior: latePrior, removes, change }];
}

/**
 * Replaces the numbers in `write s2 log #7 sector 1 kept` and in `sync s2 log #9 lie` with wildcards. A power loss then
 * discards all unsynced data of similarly named files, regardless of which writes a smaller run makes.
 */
function widestDataLoss({ schedule }: FailingRun): readonly Edit[] {
  const isLoss = (decision: Decision) =>
    decision.about === 'disk' && (decision.what === 'kept' || decision.what === 'lie') && !isPattern(decision);
  if (!schedule.overrides.some(({ decision }) => isLoss(decision))) return [];
  const change: Edit['change'] = (draft) => {
    const widened = draft.schedule.overrides.map(({ decision, value }) => ({
      decision: isLoss(decision) ? patternOf(decision) : decision,
      value,
    }));
    const overrides = [...new Map(widened.map((one) => [idOf(one.decision), one])).values()];
    return { schedule: { ...draft.schedule, overrides } };
  };
  return [{ name: 'widest data loss', ...loosening, change }];
}

/** Moves event-triggered faults to fixed times, so that the elements that cause the trigger can be removed too. */
function faultsAtFixedTimes(run: FailingRun): readonly Edit[] {
  const waiting = (run.schedule.faults ?? []).flatMap(({ fault, when }) =>
    'after' in when && hasTrigger(run, fault) && !needsEventNode(run, fault) ? faultName(fault) : [],
  );
  const change: Edit['change'] = (draft) => {
    const faults = (draft.schedule.faults ?? []).map(({ fault, when }) => {
      const name = faultName(fault);
      if (!waiting.includes(name)) return { fault, when };
      return { fault, when: { atUs: defined(run.timesUs.get(name), 'the time of a fault') } };
    });
    return { schedule: { ...draft.schedule, faults } };
  };
  return waiting.length === 0 ? [] : [{ name: 'fixed times', ...loosening, change }];
}

/**
 * The shrinking pass that simplifies the remaining elements: default values, empty messages, round times, and an
 * earlier end of the fault-injection phase.
 */

import { defined } from '../../../base/assert.ts';
import { groupBy } from '../../../base/lists.ts';
import { makeMessage } from '../../../contract/index.ts';
import { nodeNamerOf } from '../../../run/index.ts';
import type { InjectedFault } from '../../../run/nemesis/nemesis.ts';
import { EventNames } from '../../../run/nemesis/triggers.ts';
import {
  type FaultDecision,
  faultName,
  idOf,
  isOfFault,
  isPattern,
  type Override,
  patternOf,
  type Schedule,
  type ScheduledOperation,
} from '../../../simulator/random/index.ts';
import { type Edit, isOfAdversary, type Pass } from './edit.ts';
import { elementOf, isLength } from './elements.ts';
import type { FailingRun } from './trials.ts';

const detailPrior = 0.15;

export const simplifyDetails: Pass = (run) => [
  ...defaultDetails(run),
  ...mergedDecisions(run),
  ...changedOperations(run, 'empty messages', withEmptyMessage),
  ...changedOperations(run, 'round times', (timed) => ({ ...timed, atUs: Math.floor(timed.atUs / 1_000) * 1_000 })),
  ...healAfterLastElement(run),
  // The adversary's faults keep their times, because one ends exactly when the next begins.
  ...run.details.injectedFaults.flatMap((each) => (isOfAdversary(run, each.fault) ? [] : faultAfterEvent(run, each))),
];

function detail(name: string, change: (schedule: Schedule) => Partial<Schedule>): Edit {
  return {
    name,
    weight: 1,
    prior: detailPrior,
    change: ({ schedule }) => ({ schedule: { ...schedule, ...change(schedule) } }),
  };
}

/**
 * Removes single decisions of an element, such as the duration of a fault. The target of a fault must stay. A fault of
 * the adversary instead keeps its duration, and loses some of its nodes.
 */
function defaultDetails(run: FailingRun): readonly Edit[] {
  const { overrides } = run.schedule;
  const mustStay = (decision: FaultDecision) =>
    isOfAdversary(run, decision.fault) ? isLength(decision) : decision.what === 'target';
  const names = overrides.map(({ decision }) => elementOf(decision).name);
  return overrides.flatMap(({ decision }, nth) => {
    const isShared = names.some((name, other) => other !== nth && name === names[nth]);
    if (decision.about === 'fault' ? mustStay(decision) : !isShared) return [];
    const id = idOf(decision);
    return detail(id, (schedule) => ({ overrides: schedule.overrides.filter((one) => idOf(one.decision) !== id) }));
  });
}

/** Replaces similar decisions by one pattern, such as "every packet of this kind on this link is lost". */
function mergedDecisions({ schedule: { overrides } }: FailingRun): readonly Edit[] {
  const patternIdOf = ({ decision }: Override) => idOf(patternOf(decision));
  const mergeable = overrides.filter(({ decision }) => {
    // Preempting a thread after every system call would need too much single-stepping.
    if (decision.about === 'preemption') return false;
    return !isOfFault(decision) && isPattern(patternOf(decision));
  });
  return groupBy(mergeable, patternIdOf).flatMap((matches) => {
    if (matches.length === 1) return [];
    const [first] = matches;
    const id = patternIdOf(first);
    const value = Math.max(...matches.map((match) => Number(match.value)));
    const merged = { decision: patternOf(first.decision), value };
    return detail(id, (schedule) => ({
      overrides: [...schedule.overrides.filter((one) => patternIdOf(one) !== id), merged],
    }));
  });
}

function changedOperations(
  { schedule: { operations = [] } }: FailingRun,
  name: string,
  change: (timed: ScheduledOperation) => ScheduledOperation,
): readonly Edit[] {
  if (JSON.stringify(operations.map(change)) === JSON.stringify(operations)) return [];
  return [detail(name, (schedule) => ({ operations: (schedule.operations ?? []).map(change) }))];
}

function withEmptyMessage(timed: ScheduledOperation): ScheduledOperation {
  const { operation } = timed;
  if (operation.kind !== 'broadcast') return timed;
  return { ...timed, operation: { ...operation, message: makeMessage(operation.message.id, '') } };
}

function healAfterLastElement({ schedule, timesUs }: FailingRun): readonly Edit[] {
  const healAtUs = Math.max(0, ...timesUs.values()) + 1;
  return healAtUs < (schedule.healAtUs ?? 0) ? [detail('heal', () => ({ healAtUs }))] : [];
}

/**
 * Schedules a fault after the last event on its node, instead of at a fixed time. The failure then survives code
 * changes that shift times.
 */
function faultAfterEvent({ trace: { entries }, details }: FailingRun, injected: InjectedFault): readonly Edit[] {
  const { fault, when, atUs, after, until } = injected;
  const nodes = new Set(entries.flatMap(({ event, node }) => (event > after && event <= until ? node : [])));
  const cause = entries.findLastIndex(({ event, node }) => event <= after && node !== 0 && nodes.has(node));
  if ('after' in when || cause < 0) return [];
  const names = new EventNames(nodeNamerOf(details));
  for (const entry of entries.slice(0, cause + 1)) names.onEvent(entry);
  const delayUs = atUs - defined(entries[cause], 'the event before a fault').atUs;
  const relative = { fault, when: { after: names.latest, delayUs } };
  const name = faultName(fault);
  return [
    detail(name, ({ faults = [] }) => ({
      faults: faults.map((one) => (faultName(one.fault) === name ? relative : one)),
    })),
  ];
}

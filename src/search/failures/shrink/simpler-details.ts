/**
 * The shrinking pass that simplifies the remaining elements: default values, empty messages, round times, and an
 * earlier end of the fault-injection phase.
 */

import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../../base/assert.ts';
import { groupBy } from '../../../base/lists.ts';
import { makeMessage } from '../../../contract/index.ts';
import { nodeNamerOf } from '../../../run/index.ts';
import type { InjectedFault } from '../../../run/nemesis/nemesis.ts';
import { EventNames } from '../../../run/nemesis/triggers.ts';
import { isLength } from '../../../scenario/faults/decisions.ts';
import {
  type FaultChoice,
  nameOfFault,
  originOf,
  type RecordedFault,
  type RecordedOperation,
} from '../../../scenario/index.ts';
import { faultName, idOf, isPattern, type Override, patternOf } from '../../../simulator/random/index.ts';
import type { FailingRun } from './candidate-runner.ts';
import {
  changeFaults,
  changeOperations,
  type Edit,
  isOfAdversary,
  type Proposal,
  propose,
  recordedFaultsOf,
  recordedOperationsOf,
  withTime,
} from './edit.ts';
import { elementOf } from './elements.ts';
import type { Pass } from './pass.ts';

const detailPrior = 0.15;

export const simplifyDetails: Pass = (run) => [
  ...recordedFaultsOf(run.case).flatMap(defaultChoices),
  ...defaultDecisions(run),
  ...mergedDecisions(run),
  ...changedOperations(run, 'empty messages', withEmptyMessage),
  ...changedOperations(run, 'round times', (action) => ({ ...action, atUs: Math.floor(action.atUs / 1_000) * 1_000 })),
  ...healAfterLastElement(run),
  ...run.details.injectedFaults.flatMap((each) => faultAfterEvent(run, each)),
];

function detail(name: string, edit: Edit): Proposal {
  return propose({ name, weight: 1, prior: detailPrior }, edit);
}

function changeFault(name: string, change: (fault: RecordedFault) => RecordedFault): Edit {
  return changeFaults((fault) => (nameOfFault(fault) === name ? change(fault) : fault));
}

/**
 * Removes single choices of a fault, such as its length. Its target must stay. A fault of the adversary instead keeps its
 * length, and loses some of its nodes.
 */
function defaultChoices(fault: RecordedFault): readonly Proposal[] {
  const name = nameOfFault(fault);
  const mustStay = (choice: FaultChoice) => (isOfAdversary(fault) ? isLength(choice) : choice.what === 'target');
  const without = (removed: FaultChoice) =>
    changeFault(name, (each) => {
      const choices = each.timing.choices.filter((choice) => choice !== removed);
      return { ...each, timing: { ...each.timing, choices } };
    });
  return fault.timing.choices
    .filter((choice) => !mustStay(choice))
    .map((choice) => detail(`${name} ${choice.what} ${choice.part}`, without(choice)));
}

/** Removes single decisions of an element that has several, such as the latency of a duplicate. */
function defaultDecisions({ case: { pins } }: FailingRun): readonly Proposal[] {
  return groupBy(pins, ({ decision }) => elementOf(decision).name)
    .filter((ofElement) => ofElement.length > 1)
    .flat()
    .map((pin) =>
      detail(idOf(pin.decision), (given) => ({ ...given, pins: given.pins.filter((each) => each !== pin) })),
    );
}

/** Replaces similar decisions by one pattern, such as "every packet of this kind on this link is lost". */
function mergedDecisions({ case: { pins } }: FailingRun): readonly Proposal[] {
  const patternIdOf = ({ decision }: Override) => idOf(patternOf(decision));
  const mergeable = pins.filter(({ decision }) => {
    // Preempting a thread after every system call would need too much single-stepping.
    if (decision.about === 'preemption') return false;
    return isPattern(patternOf(decision));
  });
  return groupBy(mergeable, patternIdOf).flatMap((matches) => {
    if (matches.length === 1) return [];
    const [first] = matches;
    const id = patternIdOf(first);
    const value = Math.max(...matches.map((match) => Number(match.value)));
    const merged = { decision: patternOf(first.decision), value };
    return detail(id, (given) => ({
      ...given,
      pins: [...given.pins.filter((one) => patternIdOf(one) !== id), merged],
    }));
  });
}

function changedOperations(
  run: FailingRun,
  name: string,
  change: (action: RecordedOperation) => RecordedOperation,
): readonly Proposal[] {
  const hasEffect = recordedOperationsOf(run.case).some((action) => !isDeepStrictEqual(change(action), action));
  return hasEffect ? [detail(name, changeOperations(change))] : [];
}

function withEmptyMessage(timed: RecordedOperation): RecordedOperation {
  const { operation } = timed;
  if (operation.kind !== 'broadcast') return timed;
  return { ...timed, operation: { ...operation, message: makeMessage(operation.message.id, '') } };
}

function healAfterLastElement({ case: best, timesUs }: FailingRun): readonly Proposal[] {
  const healAtUs = Math.max(0, ...timesUs.values()) + 1;
  return healAtUs < (best.healAtUs ?? 0) ? [detail('heal', (given) => ({ ...given, healAtUs }))] : [];
}

/**
 * Injects a fault after the last event on its node, instead of at a fixed time. The failure then survives code
 * changes that shift times.
 */
function faultAfterEvent({ trace: { entries }, details }: FailingRun, injected: InjectedFault): readonly Proposal[] {
  const { action, fault, when, atUs, after, until } = injected;
  // The adversary's faults keep their times, because one ends exactly when the next begins.
  if ('after' in when || originOf(action.timing) === 'adversary') return [];
  const nodes = new Set(entries.flatMap(({ event, node }) => (event > after && event <= until ? node : [])));
  const cause = entries.findLastIndex(({ event, node }) => event <= after && node !== 0 && nodes.has(node));
  if (cause < 0) return [];
  const names = new EventNames(nodeNamerOf(details));
  for (const entry of entries.slice(0, cause + 1)) names.onEvent(entry);
  const delayUs = atUs - defined(entries[cause], 'the event before a fault').atUs;
  const name = faultName(fault);
  return [
    detail(
      name,
      changeFault(name, (each) => withTime(each, { after: names.latest, delayUs })),
    ),
  ];
}

/**
 * Makes a case long enough to tell a bounded loss from an unbounded one. The case is stretched, and one client sends a
 * steady stream of messages before its faults and during them.
 */

import { lengthOf } from '../../../scenario/faults/action.ts';
import { isLength } from '../../../scenario/faults/decisions.ts';
import {
  type Case,
  isRecordedFault,
  isRepeated,
  mapFaults,
  type PhasePlan,
  type PlannedOperation,
  type ScheduledFault,
  type TestPlan,
  type Timing,
} from '../../../scenario/index.ts';
import { withMessageNumbers } from '../../../scenario/message-numbers.ts';
import { duration } from '../../../scenario/values/units.ts';
import { type LoadSender, loadOf, withAnyRejections } from './load.ts';
import { scale, startOf } from './scale.ts';

/** `count` messages come before the faults. More follow during a fault, at this rate or a lower one. */
export interface Stream extends LoadSender {
  readonly count: number;
  readonly everyUs: number;
}

const maxCountDuringFault = 100;

/** The stream goes into the last test, if the case has tests. */
export function lengthen(given: Case, factor: number, stream: Stream): Case {
  const scaled = scale(given, factor, given.limits.absenceUs);
  const last = scaled.tests.at(-1);
  const streamed =
    last === undefined ? withStream(scaled, stream) : { ...scaled, tests: scaled.tests.with(-1, ofTest(last, stream)) };
  // The last third of the virtual time is reserved for the recovery.
  const virtualUs = Math.min(scaled.limits.virtualUs + 3 * leadUsOf(stream), duration.max);
  return withAnyRejections(withMessageNumbers({ ...streamed, limits: { ...scaled.limits, virtualUs } }));
}

/** Lets each power loss take all unsynced data, because a random part hides how much was at risk. */
export function withFullPowerLosses(given: Case): Case {
  return {
    ...given,
    ...mapFaults(given, (action) => (action.verb === 'power-loss' ? { ...action, loses: 'all' } : action)),
  };
}

function leadUsOf({ count, everyUs }: Stream): number {
  return count * everyUs;
}

/** The stream gets a phase of its own, so the timing between the other phases stays. */
function ofTest({ name, phases }: TestPlan, stream: Stream): TestPlan {
  const lead: PhasePlan = {
    lastsUs: leadUsOf(stream),
    trips: 0,
    until: undefined,
    patienceUs: undefined,
    operations: [loadOf(stream, 0, stream)],
    faults: [],
  };
  const later = phases.map((phase) => ({
    ...phase,
    operations: [...phase.operations, ...duringLongestOf(phase.faults, stream)],
    faults: phase.faults.map((action) =>
      action.through === undefined ? action : { ...action, through: action.through + 1 },
    ),
  }));
  return { name, phases: [lead, ...later] };
}

/** Delays the actions outside tests, so that the stream ends when the first fault begins. */
function withStream(given: Case, stream: Stream): Case {
  if (given.faults.length === 0) return { ...given, operations: [...given.operations, loadOf(stream, 0, stream)] };
  const { workload, healAtUs } = given;
  const leadUs = leadUsOf(stream);
  const firstUs = given.faults.reduce((first, action) => Math.min(first, startOf(action)), duration.max);
  const faults = given.faults.map((action) =>
    action.isInStartup ? action : { ...action, timing: delayed(action.timing, leadUs) },
  );
  // Generated messages keep their start. They need longer gaps, or they would end before the faults.
  const furtherGapUs = Math.ceil(leadUs / Math.max(1, workload.broadcasts));
  const everyUs = { min: workload.everyUs.min + furtherGapUs, max: workload.everyUs.max + furtherGapUs };
  return {
    ...given,
    workload: { ...workload, everyUs },
    operations: [
      ...given.operations.map((action) => ({ ...action, atUs: action.atUs + leadUs })),
      loadOf(stream, firstUs, stream),
      ...duringLongestOf(faults, stream),
    ],
    faults,
    ...(healAtUs !== undefined && { healAtUs: healAtUs + leadUs }),
  };
}

function delayed(timing: Timing, delayUs: number): Timing {
  switch (timing.kind) {
    case 'adversary':
      return timing;
    case 'at':
      return { ...timing, atUs: timing.atUs + delayUs };
    case 'recorded':
      return 'atUs' in timing.when ? { ...timing, when: { atUs: timing.when.atUs + delayUs } } : timing;
    default: {
      const { fromUs = 0, untilUs } = timing;
      return { ...timing, fromUs: fromUs + delayUs, ...(untilUs && { untilUs: untilUs + delayUs }) };
    }
  }
}

/** The part of the stream that is sent while the longest of these faults lasts. */
function duringLongestOf(faults: readonly ScheduledFault[], stream: Stream): readonly PlannedOperation[] {
  const [longest] = faults.toSorted((one, other) => lengthUsOf(other) - lengthUsOf(one));
  if (longest === undefined) return [];
  const lengthUs = lengthUsOf(longest);
  const everyUs = Math.max(stream.everyUs, Math.ceil(lengthUs / maxCountDuringFault));
  const count = Math.floor(lengthUs / everyUs);
  return count === 0 ? [] : [loadOf(stream, startOf(longest) + everyUs, { count, everyUs })];
}

/** 0 for a rule that repeats, because the times of its faults are not known before the run. */
function lengthUsOf(action: ScheduledFault): number {
  const recorded = isRecordedFault(action) ? action.timing.choices.find(isLength) : undefined;
  if (recorded !== undefined) return Number(recorded.value);
  return isRepeated(action.timing) || action.isInStartup ? 0 : (lengthOf(action)?.max ?? 0);
}

/**
 * Edits that reduce extreme values, so that a shrunk failure keeps a week-long outage or a 1 MB message only if needed.
 */

import { makeMessage } from '../../../contract/index.ts';
import { unusualCharacters } from '../../../run/workload/body.ts';
import { lengthOf, withLength } from '../../../scenario/faults/action.ts';
import { formatDuration, nameOfFault, type RecordedFault, type RecordedOperation } from '../../../scenario/index.ts';
import { exactly } from '../../../scenario/values/units.ts';
import type { FailingRun } from './candidate-runner.ts';
import {
  awaitsTrigger,
  changeFaults,
  changeOperations,
  chosenLengthUs,
  type Edit,
  recordedFaultsOf,
  recordedOperationsOf,
  withChosenLengths,
  withTime,
} from './edit.ts';

const timesUs = [30e6, 300e6, 3_600e6, 86_400e6];
const sizesBytes = [1_000, 10_000, 100_000, 1_000_000];

interface MilderValue {
  readonly edit: Edit;
  /** Describes the extreme value that the edit removes, such as `a text above 1000 bytes`. */
  readonly value: string;
}

type MilderValues = (run: FailingRun) => readonly MilderValue[];

/**
 * One function for each kind of extreme value, such as message size. Each returns edits that cap that value in the
 * given run, ordered from the lowest cap to the highest.
 */
export const milderValues: readonly MilderValues[] = [
  (run) =>
    sizesBytes.flatMap((bytes) =>
      named(
        `a text above ${bytes} bytes`,
        changedBodies(run, (body) => prefixOf(body, bytes)),
      ),
    ),
  ...unusualCharacters.map(({ name, pattern }): MilderValues => {
    // Keep the size in bytes, because it determines where socket reads split the text.
    const replace = (body: string) => body.replace(pattern, (found) => '.'.repeat(Buffer.byteLength(found)));
    return (run) => named(`a text with ${name}`, changedBodies(run, replace));
  }),
  (run) =>
    timesUs.flatMap((us) => named(`a fault or an idle period longer than ${formatDuration(us)}`, shorterGaps(run, us))),
  (run) => timesUs.flatMap((us) => named(`a clock step above ${formatDuration(us)}`, smallerClockSteps(run, us))),
];

function named(value: string, edit: Edit | undefined): MilderValue[] {
  return edit === undefined ? [] : [{ edit, value }];
}

/** Truncates the body to at most `bytes`, without splitting a character or leaving trailing white space. */
function prefixOf(body: string, bytes: number): string {
  const { read } = new TextEncoder().encodeInto(body, new Uint8Array(bytes));
  return read === body.length ? body : body.slice(0, read).trimEnd();
}

function changedBodies(run: FailingRun, change: (body: string) => string): Edit | undefined {
  const withBody = (action: RecordedOperation) => {
    const { operation } = action;
    if (operation.kind !== 'broadcast') return action;
    const { id, bytes } = operation.message;
    const body = new TextDecoder().decode(bytes.subarray(id.length + 1));
    const changed = change(body);
    return changed === body ? action : { ...action, operation: { ...operation, message: makeMessage(id, changed) } };
  };
  return recordedOperationsOf(run.case).some((action) => withBody(action) !== action)
    ? changeOperations(withBody)
    : undefined;
}

/**
 * Shortens every idle period, in which no operation happens and no fault begins or ends, to at most `maxGapUs`. The time
 * before `workload.from` stays. Otherwise the clients would connect under the capacities, which is a storm of its own.
 */
function shorterGaps({ case: best, timesUs }: FailingRun, maxGapUs: number): Edit | undefined {
  const spanOf = (fault: RecordedFault) => {
    const fromUs = timesUs.get(nameOfFault(fault)) ?? 0;
    return { fromUs, untilUs: fromUs + (chosenLengthUs(fault) ?? lengthOf(fault)?.min ?? 0) };
  };
  const { healAtUs = 0 } = best;
  const busyTimesUs = [
    0,
    healAtUs,
    ...recordedOperationsOf(best).map(({ atUs }) => atUs),
    ...recordedFaultsOf(best).flatMap((fault) => Object.values(spanOf(fault))),
  ];
  const idleSinceUs = (nth: number) => Math.max(best.workload.fromUs, busyTimesUs[nth - 1] ?? 0);
  const cuts = busyTimesUs
    .sort((a, b) => a - b)
    .map((untilUs, nth) => ({ untilUs, us: untilUs - idleSinceUs(nth) - maxGapUs }))
    .filter(({ us }) => us > 0);
  if (cuts.length === 0) return undefined;
  const moved = (atUs: number) => cuts.reduce((rest, { untilUs, us }) => (untilUs <= atUs ? rest - us : rest), atUs);
  const moveOperations = changeOperations((action) => ({ ...action, atUs: moved(action.atUs) }));
  const moveFaults = changeFaults((fault) => {
    const { fromUs, untilUs } = spanOf(fault);
    const lengthUs = moved(untilUs) - moved(fromUs);
    const shorter = lengthUs < untilUs - fromUs ? shortenedTo(fault, lengthUs) : fault;
    return moved(fromUs) === fromUs || awaitsTrigger(fault) ? shorter : withTime(shorter, { atUs: moved(fromUs) });
  });
  return (given) => ({ ...moveFaults(moveOperations(given)), healAtUs: moved(healAtUs) });
}

function shortenedTo(fault: RecordedFault, maxUs: number): RecordedFault {
  const withShorterRule = withLength(fault, ({ max }) => exactly(Math.min(max, maxUs)));
  return withChosenLengths(withShorterRule, (lengthUs) => Math.min(lengthUs, maxUs));
}

function smallerClockSteps(run: FailingRun, maxUs: number): Edit | undefined {
  const capped = (fault: RecordedFault) =>
    fault.verb === 'clock-step' && fault.by.min > maxUs ? { ...fault, by: exactly(maxUs) } : fault;
  return recordedFaultsOf(run.case).some((fault) => capped(fault) !== fault) ? changeFaults(capped) : undefined;
}

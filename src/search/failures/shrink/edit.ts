/**
 * Every change that shrinking tries is an `Edit`. A pass proposes edits, and one candidate combines several of them.
 */

import { isLength } from '../../../scenario/faults/decisions.ts';
import {
  type Case,
  type FaultTime,
  isRecordedFault,
  isRecordedOperation,
  type RecordedFault,
  type RecordedOperation,
} from '../../../scenario/index.ts';
import type { Removable } from './next-removal.ts';

export type Edit = (given: Case) => Case;

/** An edit whose parts can be tried in any combination. One call removes thousands of parts in linear time. */
export interface Proposal {
  readonly parts: readonly Removable[];
  /** `chosen` has the name of at least one part. */
  editOf(chosen: ReadonlySet<string>): Edit;
}

/** Proposes an edit that has only one part. */
export function propose(part: Removable, edit: Edit): Proposal {
  return { parts: [part], editOf: () => edit };
}

/** Applies the chosen parts, in the order of their proposals. */
export function combined(proposals: readonly Proposal[], parts: readonly Removable[]): Edit {
  const chosen = new Set(parts.map(({ name }) => name));
  const edits = proposals
    .filter((proposal) => proposal.parts.some(({ name }) => chosen.has(name)))
    .map((proposal) => proposal.editOf(chosen));
  return (given) => edits.reduce((edited, edit) => edit(edited), given);
}

export function recordedFaultsOf({ faults }: Case): readonly RecordedFault[] {
  return faults.filter(isRecordedFault);
}

export function recordedOperationsOf({ operations }: Case): readonly RecordedOperation[] {
  return operations.filter(isRecordedOperation);
}

export function changeFaults(change: (fault: RecordedFault) => RecordedFault): Edit {
  return (given) => ({ ...given, faults: given.faults.map((each) => (isRecordedFault(each) ? change(each) : each)) });
}

export function changeOperations(change: (action: RecordedOperation) => RecordedOperation): Edit {
  return (given) => ({
    ...given,
    operations: given.operations.map((each) => (isRecordedOperation(each) ? change(each) : each)),
  });
}

export function withTime(fault: RecordedFault, when: FaultTime): RecordedFault {
  return { ...fault, timing: { ...fault.timing, when } };
}

/** If the fault hits several nodes, the longest time counts. Undefined if the fault has its default length. */
export function chosenLengthUs({ timing }: RecordedFault): number | undefined {
  const lengthsUs = timing.choices.filter(isLength).map(({ value }) => Number(value));
  return lengthsUs.length === 0 ? undefined : lengthsUs.reduce((one, other) => Math.max(one, other));
}

export function withChosenLengths(fault: RecordedFault, change: (lengthUs: number) => number): RecordedFault {
  const choices = fault.timing.choices.map((choice) =>
    isLength(choice) ? { ...choice, value: change(Number(choice.value)) } : choice,
  );
  return { ...fault, timing: { ...fault.timing, choices } };
}

/** Whether the fault waits for the event that its rule names. */
export function awaitsTrigger({ timing }: RecordedFault): boolean {
  return timing.origin === 'after' && 'after' in timing.when;
}

export function isOfAdversary({ timing }: RecordedFault): boolean {
  return timing.origin === 'adversary';
}

/** Leaves latencies and the other random decisions to the seed. Without a seed, they have their defaults. */
export function withTimingOf(seed: string | undefined): Edit {
  return (given) => ({ ...given, seed, pins: [] });
}

/** The result of the determinism check, which executes a run twice, and its description for reports. */

import { formatDuration } from '../scenario/index.ts';
import { nameOfRun, type RunIdentity } from './result.ts';

export interface SelfCheck extends RunIdentity {
  /** Undefined if both executions were the same. */
  readonly divergence: NonDeterminism | undefined;
}

/** How two executions of one run differ. */
export interface NonDeterminism {
  /**
   * Why the two executions differ.
   * - `shared`: a variable in a module or in the protocol's `layout()` is shared by processes, or survives a restart.
   * - `unrepeatable`: executions differ even with identical inputs.
   */
  readonly cause: 'shared' | 'unrepeatable';
  /** Undefined if the difference could not be reproduced. */
  readonly firstDifference: FirstDifference | undefined;
  /** A property of the real machine that the simulator cannot hide from the programs. */
  readonly likelyCause?: string | undefined;
}

export interface FirstDifference {
  readonly event: number;
  /** The event in each execution; null if that execution had already ended. */
  readonly first: DescribedEvent | null;
  readonly second: DescribedEvent | null;
}

export function describeNonDeterminism(
  run: RunIdentity,
  { cause, firstDifference, likelyCause }: NonDeterminism,
): string {
  const what =
    cause === 'shared'
      ? `${nameOfRun(run)} runs differently if each process loads its own copy of the protocol: a variable in the module or in layout() is shared between processes, or survives a restart`
      : `${nameOfRun(run)} gives two different runs: the result depends on something other than the code, the scenario and the seed`;
  const where = firstDifference && describeDifference(firstDifference);
  return [what, where, likelyCause && `a likely cause is ${likelyCause}`].filter(Boolean).join('; ');
}

function describeDifference({ event, first, second }: FirstDifference): string {
  const one = describeSide(first);
  const other = describeSide(second);
  return `at event ${event}, ${one === other ? `${one}, but the event's data differs between the two runs` : `${one}; in the other run, ${other}`}`;
}

function describeSide(side: DescribedEvent | null): string {
  return side === null ? 'the run is over' : `${side.text} (${formatDuration(side.atUs)})`;
}

/** A trace entry in words. One event may have several entries. */
export interface DescribedEvent {
  readonly atUs: number;
  readonly text: string;
}

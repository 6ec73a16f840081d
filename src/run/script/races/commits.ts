/**
 * Finds the steps at which a message is written, but not yet committed. A hold there makes a late commit:
 *
 * 1. A inserts its row, which gets the number 7, and is held.
 * 2. B inserts the row 8, and commits.
 * 3. A reader gets the row 8, and moves its cursor there.
 * 4. A commits, and the reader never gets the row 7.
 */
import type { ProgramStep } from '../../../simulator/index.ts';

/**
 * Each of the two steps covers a gap of the other: a store may commit without a disk call, and a message may be
 * encrypted. `carriers` are the arrivals that contain the message.
 */
export function stepsBeforeCommit(
  steps: readonly ProgramStep[],
  carriers: ReadonlySet<ProgramStep>,
): readonly ProgramStep[] {
  const first = steps.find(({ arrival }) => arrival !== undefined);
  // A hold of the very first request only swaps the two operations.
  return [answerToWrite(steps, carriers), requestToDisk(steps)].flatMap((step) => (step && step !== first ? step : []));
}

/** The first answer to a request with the message, if the asker goes on with that connection: INSERT, then COMMIT. */
function answerToWrite(steps: readonly ProgramStep[], carriers: ReadonlySet<ProgramStep>): ProgramStep | undefined {
  const replies = [...carriers].map((carrier) => replyTo(carrier, steps));
  const answer = steps.find((step) => replies.includes(step));
  return answer && replyTo(answer, steps) ? answer : undefined;
}

/** The next arrival in the other direction of the same connection. */
function replyTo(step: ProgramStep, steps: readonly ProgramStep[]): ProgramStep | undefined {
  return steps
    .slice(steps.indexOf(step) + 1)
    .find(({ node, arrival }) => node === step.arrival?.from && arrival?.connection === step.arrival.connection);
}

/** The last request that a node gets before the operation's first disk call there, such as COMMIT. */
function requestToDisk(steps: readonly ProgramStep[]): ProgramStep | undefined {
  const index = steps.findIndex(({ kind }) => kind === 'disk');
  if (index < 0) return undefined;
  return steps.slice(0, index).findLast(({ node, arrival }) => node === steps[index]?.node && arrival !== undefined);
}

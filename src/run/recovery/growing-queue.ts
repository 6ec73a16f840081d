/**
 * Finds the queue of a protocol's node that grows without end. Such a system may still deliver each message, only ever
 * later, so the probes do not notice it. A node that is never idle is no finding by itself: a token in a ring, or
 * clients that wait for each answer, keep it busy with a queue of constant length.
 */
import { itemAt, lastOf } from '../../base/lists.ts';
import { formatDuration } from '../../scenario/index.ts';
import type { SimNode, Simulator } from '../../simulator/index.ts';
import type { Coroutine } from '../coroutine.ts';
import type { StuckSymptom } from '../stuck.ts';
import type { RecoveryWait } from './wait.ts';

export type Drain =
  | { readonly outcome: 'idle' }
  | { readonly outcome: 'saturated'; readonly nodes: readonly SimNode[] }
  | { readonly outcome: 'growing'; readonly symptom: StuckSymptom };

/** Waits until each node with a capacity has been idle once. */
export function* awaitDrain(simulator: Simulator, wait: RecoveryWait): Coroutine<Drain> {
  const startUs = simulator.nowUs;
  const paced = simulator.participants.filter(({ pacer }) => pacer !== undefined);
  if (paced.length === 0) return { outcome: 'idle' };
  const backlogsByNode = new Map(paced.map((node): [SimNode, number[]] => [node, []]));
  const hasDrained = yield* wait.until(() => {
    for (const [node, backlogs] of backlogsByNode) {
      const busySinceUs = node.capacity?.busySinceUs(simulator.nowUs) ?? Number.POSITIVE_INFINITY;
      if (node.pacer === undefined || busySinceUs > startUs) backlogsByNode.delete(node);
      else backlogs.push(node.pacer.backlog);
    }
    return backlogsByNode.size === 0;
  });
  if (hasDrained) return { outcome: 'idle' };
  const growing = [...backlogsByNode].find(([, backlogs]) => isGrowing(backlogs));
  if (growing === undefined) return { outcome: 'saturated', nodes: [...backlogsByNode.keys()] };
  const [{ id, name }, backlogs] = growing;
  const growth = `from ${itemAt(backlogs, 0)} to ${lastOf(backlogs)} events`;
  const duration = formatDuration(simulator.nowUs - startUs);
  const reason = `the queue of ${name} grew ${growth} in ${duration} without faults or new messages`;
  return { outcome: 'growing', symptom: { cause: 'overloaded', nodes: [id], reason } };
}

/** A queue varies from moment to moment, so each length in the last third must exceed each in the first. */
function isGrowing(backlogs: readonly number[]): boolean {
  const third = Math.ceil(backlogs.length / 3);
  return Math.min(...backlogs.slice(-third)) > Math.max(...backlogs.slice(0, third));
}

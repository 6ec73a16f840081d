/**
 * Finds the turns of Node's event loop at which a second request can get into the middle of the first:
 *
 * 1. The request A is ready, and the turn is held.
 * 2. The request B arrives, and the turn goes on.
 * 3. A picks a job, and awaits `setImmediate`. B picks the same job.
 * 4. The immediates run, and both take the job.
 */
import type { NodeId } from '../../../contract/index.ts';
import type { ProgramStep } from '../../../simulator/index.ts';

/**
 * The turns that open a window, in the order of the steps. Each node with a window also has the turn that reads its first
 * input, because the second request may need several round trips beside the first to reach that window.
 */
export function turnsToHold(steps: readonly ProgramStep[]): readonly ProgramStep[] {
  const windows = turnsWithWindow(steps);
  const nodes = new Set([...windows].map(({ node }) => node));
  const firstTurns = [...nodes].map((node) => {
    const own = steps.filter((step) => step.node === node);
    const firstInput = own.findIndex(({ arrival }) => arrival !== undefined);
    return own.find(({ kind }, index) => kind === 'turn' && index > firstInput);
  });
  return steps.filter((step) => windows.has(step) || firstTurns.includes(step));
}

/** The turns that run immediates, or that set a timer for which the operation waits. */
function turnsWithWindow(steps: readonly ProgramStep[]): ReadonlySet<ProgramStep> {
  const eventsOf = (kind: ProgramStep['kind']) =>
    new Set(steps.filter((step) => step.kind === kind).map(({ node, cause }) => `${node} ${cause}`));
  // The result of the thread pool also comes by a timer, but that work has its own hold.
  const withWork = eventsOf('thread-pool');
  const withTimer = eventsOf('timer');
  const latestTurns = new Map<NodeId, ProgramStep>();
  const turns = new Set<ProgramStep>();
  for (const step of steps) {
    if (step.kind === 'turn') {
      latestTurns.set(step.node, step);
      const event = `${step.node} ${step.cause}`;
      if (withTimer.delete(event) && !withWork.has(event)) turns.add(step);
    }
    const turn = step.kind === 'immediate' ? latestTurns.get(step.node) : undefined;
    if (turn !== undefined) turns.add(turn);
  }
  return turns;
}

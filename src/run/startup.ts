/** Waits for the programs that start `after` others: before the workload, and again after all faults have ended. */
import { formatDuration } from '../scenario/index.ts';
import type { Diagnosis, SimNode, Simulator } from '../simulator/index.ts';
import type { Symptom } from './stuck.ts';

const pollIntervalUs = 10_000;

/** The nodes that cannot start yet. */
export function waitingNodes({ participants, nodeControl }: Simulator): readonly SimNode[] {
  return participants.filter(({ id }) => nodeControl.unmetDependenciesOf(id).length > 0);
}

/** Calls `done` when all waiting nodes have started, or with the reason (`symptom`) after `limitUs` or a crash loop. */
export function awaitStartup(
  simulator: Simulator,
  diagnosis: Diagnosis,
  limitUs: number,
  done: (symptom?: Symptom) => void,
): void {
  const waiting = waitingNodes(simulator).map((node) => ({ node, incarnation: node.incarnation }));
  const startUs = simulator.nowUs;
  // Exits before this call do not count towards a crash loop.
  diagnosis.onProgress();
  const poll = () => {
    const waitedUs = simulator.nowUs - startUs;
    const symptom = waitedUs < limitUs ? diagnosis.findCrashLoop(waitedUs) : findNotListening(simulator, limitUs);
    if (waiting.every(({ node, incarnation }) => node.incarnation > incarnation)) done();
    else if (symptom !== undefined) done(symptom);
    else simulator.schedule(simulator.nowUs + pollIntervalUs, poll);
  };
  poll();
}

/** Names the end of a chain of waiting programs. */
function findNotListening(simulator: Simulator, limitUs: number): Symptom | undefined {
  const { nodeControl } = simulator;
  for (const { id, name } of waitingNodes(simulator)) {
    const awaited = nodeControl
      .unmetDependenciesOf(id)
      .find((other) => nodeControl.unmetDependenciesOf(other).length === 0);
    if (awaited === undefined) continue;
    const reason = `${simulator.node(awaited).name} has no port open to other machines after ${formatDuration(limitUs)}, so ${name} cannot start (see \`after\`); a server must listen on 0.0.0.0, not on localhost`;
    return { cause: 'not-listening', nodes: [awaited], reason };
  }
  return undefined;
}

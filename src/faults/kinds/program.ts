/** Faults that apply only to programs: signals, and rolling deploys. */
import type { NodeId } from '../../contract/index.ts';
import type { DeployAction, SignalAction, Target } from '../../scenario/types.ts';
import { drawInRange, type FaultContext, type FaultTarget, type Injectors, isRunning, parameterId } from './context.ts';

const readinessPollUs = 10_000;

/** A node can be up without a process: its program may be a one-off job that has finished. */
function hasProcess(node: FaultTarget): boolean {
  return isRunning(node) && node.spec.program?.isRunning === true;
}

export class ProgramInjector {
  readonly #context: FaultContext;
  /** The nodes of all deploys in progress. A second deploy leaves them out. */
  readonly #deploying = new Set<NodeId>();
  readonly injectors: Injectors<SignalAction | DeployAction> = {
    signal: (action, decisionId) => this.#signal(action, decisionId),
    deploy: (action, decisionId) => this.#deploy(action, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /** Decision `lasts` is the time until the restart. */
  #signal(action: SignalAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const targetIds = targets.resolve(action.target, `${decisionId} target`, hasProcess);
    for (const id of targetIds) {
      const durationId = parameterId(decisionId, 'lasts', action.target, this.#context.node(id));
      simulator.nodeControl.signal(id, action.name, drawInRange(simulator, durationId, action.durationUs));
    }
    return targetIds.length > 0;
  }

  /** Restarts the target's nodes one at a time. The name of a program means all its copies. */
  #deploy(action: DeployAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    // For other faults, a `copy` target is one random node of the program.
    const target: Target =
      action.target.kind === 'copy' ? { kind: 'named', names: action.target.names } : action.target;
    const ids = targets.resolve(
      target,
      `${decisionId} target`,
      (node) => hasProcess(node) && !this.#deploying.has(node.id),
    );
    if (ids.length === 0) return false;
    simulator.counters.count('deploy');
    const graceUs = drawInRange(simulator, `${decisionId} grace`, action.graceUs);
    const restartUs = this.#context.drawDurationUs(decisionId, action.durationUs);
    for (const id of ids) this.#deploying.add(id);
    const roll = ([next, ...rest]: readonly NodeId[]) => {
      if (next === undefined) for (const id of ids) this.#deploying.delete(id);
      else this.#replace(next, graceUs, restartUs, () => roll(rest));
    };
    roll(ids);
    return true;
  }

  /** Calls `done` when a new process runs, and listens if the old one did. */
  #replace(id: NodeId, graceUs: number, restartUs: number, done: () => void): void {
    const node = this.#context.node(id);
    const { incarnation } = node;
    const wasReady = node.spec.program?.isReady;
    this.#context.simulator.nodeControl.terminate(id, graceUs, restartUs);
    const poll = () => {
      const isReplaced = node.incarnation > incarnation && (!wasReady || node.spec.program?.isReady);
      // A retired node never restarts.
      if (isReplaced || node.retired) done();
      else this.#context.runAfter(readinessPollUs, poll);
    };
    poll();
  }
}

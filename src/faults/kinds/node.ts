/**
 * Faults of nodes: crashes, power losses, pauses and wiped disks. When a fault ends, a node that has restarted in the
 * meantime is left alone.
 */
import type { NodeId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { NodeAction, SlowdownAction, WipeAction } from '../../scenario/types.ts';
import {
  anyNode,
  drawInRange,
  type FaultContext,
  type FaultTarget,
  type Injectors,
  isRunning,
  parameterId,
} from './context.ts';

export class NodeInjector {
  readonly #context: FaultContext;
  readonly injectors: Injectors<NodeAction | WipeAction> = {
    crash: (action, decisionId) => this.#inject(action, decisionId),
    'power-loss': (action, decisionId) => this.#inject(action, decisionId),
    pause: (action, decisionId) => this.#inject(action, decisionId),
    wipe: (action, decisionId) => this.#wipe(action, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /** Decision IDs: `target` and `lasts`. In a group, each node has its own duration: `lasts s1`. */
  #inject(action: NodeAction, decisionId: string): boolean {
    const { targets } = this.#context;
    const isEligible = (node: FaultTarget) => (action.verb === 'pause' ? node.state === 'up' : isRunning(node));
    let targetIds = targets.resolve(action.target, `${decisionId} target`, isEligible);
    if (targetIds.length === 0) return false;
    if (action.verb === 'power-loss' && (action.target.kind === 'all' || action.target.kind === 'named')) {
      // The target is all nodes of a role, or a list of names. A power loss then includes nodes that are already down:
      // their disks lose unsynced data too.
      targetIds = targets.resolve(action.target, `${decisionId} target`, anyNode);
    }
    this.#injectAll(action.verb, targetIds);
    if (action.isPermanent === true) {
      for (const id of targetIds) this.#context.simulator.nodeControl.retire(id);
      return true;
    }
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const durationId = parameterId(decisionId, 'lasts', action.target, node);
      this.#context.runAfter(drawInRange(this.#context.simulator, durationId, action.durationUs), () =>
        this.#undo(action.verb, id, incarnation),
      );
    }
    return true;
  }

  /** Erases disks. Decision ID: `target`. Includes nodes that are down, but not retired ones. */
  #wipe({ target }: WipeAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const targetIds = targets.resolve(target, `${decisionId} target`, ({ retired }) => !retired);
    for (const id of targetIds) simulator.nodeControl.wipe(id);
    return targetIds.length > 0;
  }

  #injectAll(verb: NodeAction['verb'], targetIds: readonly NodeId[]): void {
    const { nodeControl } = this.#context.simulator;
    if (verb === 'power-loss') nodeControl.powerLoss(targetIds);
    else for (const id of targetIds) nodeControl[verb](id);
  }

  /** `incarnation` is the one that the fault hit. */
  #undo(verb: NodeAction['verb'], id: NodeId, incarnation: number): void {
    const { simulator } = this.#context;
    const node = this.#context.node(id);
    if (node.incarnation !== incarnation) return;
    if (verb === 'pause') simulator.nodeControl.resume(id);
    else if (node.state === 'down') simulator.nodeControl.restart(id);
  }
}

/**
 * Faults that slow down running processes: slow nodes, and clients that read slowly or not at all.
 * A restart ends each of them.
 */
export class SlowdownInjector {
  readonly #context: FaultContext;
  /** By verb, the nodes that a fault has slowed down, with their incarnation. */
  readonly #slowedByVerb = new Map<SlowdownAction['verb'], Map<NodeId, number>>();
  readonly injectors: Injectors<SlowdownAction> = {
    slow: (action, decisionId) => this.#inject(action, decisionId),
    'stop-reading': (action, decisionId) => this.#inject(action, decisionId),
    'slow-reader': (action, decisionId) => this.#inject(action, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /**
   * Decision IDs: `target`, `cost` (the time per event handler or packet; not for `stop-reading`) and `lasts`. For a
   * group, the last two end with the name of the node.
   */
  #inject(action: SlowdownAction, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const slowed = getOrCreate(this.#slowedByVerb, action.verb, () => new Map());
    const isEligible = (node: FaultTarget) =>
      isRunning(node) &&
      slowed.get(node.id) !== node.incarnation &&
      (action.verb === 'slow' || node.spec.role === 'client');
    const targetIds = targets.resolve(action.target, `${decisionId} target`, isEligible);
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const idOf = (parameter: string) => parameterId(decisionId, parameter, action.target, node);
      slowed.set(id, incarnation);
      if (action.verb === 'stop-reading') simulator.nodeControl.slowDown(id, action.verb);
      else simulator.nodeControl.slowDown(id, action.verb, drawInRange(simulator, idOf('cost'), action.costUs));
      this.#context.runAfter(drawInRange(simulator, idOf('lasts'), action.durationUs), () => {
        if (slowed.get(id) !== incarnation || this.#context.node(id).incarnation !== incarnation) return;
        slowed.delete(id);
        simulator.nodeControl.endSlowdown(id, action.verb);
      });
    }
    return targetIds.length > 0;
  }
}

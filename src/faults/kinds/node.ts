/**
 * Faults of nodes: crashes, power losses, pauses and wiped disks. An act only undoes what it did
 * itself: a node that something else has restarted or resumed since is left alone.
 */
import type { NodeId } from '../../contract/index.ts';
import { getOrCreate } from '../../contract/maps.ts';
import type { NodeAct, SlowdownAct, WipeAct } from '../../scenario/types.ts';
import {
  anyNode,
  aspectId,
  drawInRange,
  type FaultContext,
  type FaultTarget,
  type Injectors,
  isRunning,
} from './context.ts';

export class NodeInjector {
  readonly #context: FaultContext;
  readonly injectors: Injectors<NodeAct | WipeAct> = {
    crash: (act, decisionId) => this.#inject(act, decisionId),
    'power-loss': (act, decisionId) => this.#inject(act, decisionId),
    pause: (act, decisionId) => this.#inject(act, decisionId),
    wipe: (act, decisionId) => this.#wipe(act, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /** Decision IDs: `target`, and `lasts`, or `lasts s1` for each node of a group. */
  #inject(act: NodeAct, decisionId: string): boolean {
    const { targets } = this.#context;
    const isEligible = (node: FaultTarget) => (act.verb === 'pause' ? node.state === 'up' : isRunning(node));
    let targetIds = targets.resolve(act.target, `${decisionId} target`, isEligible);
    if (targetIds.length === 0) return false;
    if (act.verb === 'power-loss' && (act.target.kind === 'all' || act.target.kind === 'named')) {
      // A power loss of a group includes nodes that are already down: their disks lose unsynced
      // data too.
      targetIds = targets.resolve(act.target, `${decisionId} target`, anyNode);
    }
    this.#injectAll(act.verb, targetIds);
    if (act.forGood === true) {
      for (const id of targetIds) this.#context.simulator.nodeControl.retire(id);
      return true;
    }
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const durationId = aspectId(decisionId, 'lasts', act.target, node);
      this.#context.undoAfter(drawInRange(this.#context.simulator, durationId, act.durationUs), () =>
        this.#undo(act.verb, id, incarnation),
      );
    }
    return true;
  }

  /** Decision ID: `target`. Includes nodes that are down, but not retired ones. */
  #wipe({ target }: WipeAct, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const targetIds = targets.resolve(target, `${decisionId} target`, ({ retired }) => !retired);
    for (const id of targetIds) simulator.nodeControl.wipe(id);
    return targetIds.length > 0;
  }

  #injectAll(verb: NodeAct['verb'], targetIds: readonly NodeId[]): void {
    const { nodeControl } = this.#context.simulator;
    if (verb === 'power-loss') nodeControl.powerLoss(targetIds);
    else for (const id of targetIds) nodeControl[verb](id);
  }

  /** `incarnation` is the one that the act hit. */
  #undo(verb: NodeAct['verb'], id: NodeId, incarnation: number): void {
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
  /** By verb, the nodes that an act has slowed down, with their incarnation. */
  readonly #slowedByVerb = new Map<SlowdownAct['verb'], Map<NodeId, number>>();
  readonly injectors: Injectors<SlowdownAct> = {
    slow: (act, decisionId) => this.#inject(act, decisionId),
    'stop-reading': (act, decisionId) => this.#inject(act, decisionId),
    'slow-reader': (act, decisionId) => this.#inject(act, decisionId),
  };

  constructor(context: FaultContext) {
    this.#context = context;
  }

  /**
   * Decision IDs: `target`, `cost` (not for `stop-reading`) and `lasts`. For a group, the last two
   * end with the name of the node.
   */
  #inject(act: SlowdownAct, decisionId: string): boolean {
    const { targets, simulator } = this.#context;
    const slowed = getOrCreate(this.#slowedByVerb, act.verb, () => new Map());
    const isEligible = (node: FaultTarget) =>
      isRunning(node) &&
      slowed.get(node.id) !== node.incarnation &&
      (act.verb === 'slow' || node.spec.role === 'client');
    const targetIds = targets.resolve(act.target, `${decisionId} target`, isEligible);
    for (const id of targetIds) {
      const node = this.#context.node(id);
      const { incarnation } = node;
      const idOf = (aspect: string) => aspectId(decisionId, aspect, act.target, node);
      slowed.set(id, incarnation);
      if (act.verb === 'stop-reading') simulator.nodeControl.slowDown(id, act.verb);
      else simulator.nodeControl.slowDown(id, act.verb, drawInRange(simulator, idOf('cost'), act.costUs));
      this.#context.undoAfter(drawInRange(simulator, idOf('lasts'), act.durationUs), () => {
        if (slowed.get(id) !== incarnation || this.#context.node(id).incarnation !== incarnation) return;
        slowed.delete(id);
        simulator.nodeControl.endSlowdown(id, act.verb);
      });
    }
    return targetIds.length > 0;
  }
}
